//! Puzzles, and *Step by step* in *Play*: time stands still, and the user makes each move.
//!
//! A [`Game`] makes those moves, goes back among them, and keeps the hints and what follows a win.

mod playout;
mod view;

use std::any::Any;
use std::ops::RangeInclusive;
use std::rc::Rc;

use faultscope_framework::render::diagram::Board;
use faultscope_framework::run::pacing::{CursorTransition, TimeLimits};
use faultscope_framework::run::session::Session;
use faultscope_framework::run::{buttons, link};
use faultscope_lab::i18n::{Lang, fill};
use faultscope_lab::interaction::Interaction;
use faultscope_lesson::LessonError;
use faultscope_lesson::puzzle::move_line;
use faultscope_lesson::puzzle::stepping::{self, MadeMove, Move, Refusal};
use faultscope_lesson::puzzle::{GameStatus, Hint, Puzzle, Standing, format_moves};
use faultscope_sim::{Action, InFlightMessage, RunSpec};

use self::playout::Playout;
use crate::activity::{Activity, Event, PanelChange};
use crate::effect::Effect;
use crate::handlers::editing::{self, Edit};
use crate::handlers::{intents, playback};
use crate::input::Input;
use crate::intent::{Intent, Overlay, Selection, Tool};
use crate::lesson::LessonState;
use crate::puzzle::{PuzzleIntent, PuzzlePanel};
use crate::state::SharedState;
use crate::state::embed::MAX_SEEK_STEPS;
use crate::strings;
use crate::worker::request::{Request, Response};

/// The least and the most real time for which the clock runs after a win against availability, in microseconds.
const RESUMED_CLOCK_US: RangeInclusive<u64> = 1_000_000..=6_000_000;

/// How much of a hint is shown at the current position.
#[derive(Default, PartialEq, Eq)]
enum HintState {
    #[default]
    Hidden,
    /// The idea, with the request that tests the position, until that is answered.
    Idea(Option<String>),
    /// The worker has yet to answer this request.
    Searching(String),
    /// The next move of the winning line, or the way back to that line.
    Shown,
}

/// The state of a puzzle or of *Step by step*, besides the run.
#[derive(Default)]
pub(super) struct Game {
    /// Whether the clock has been stopped, which waits until the run has loaded.
    has_started: bool,
    /// Whether the input being handled has made a move, which the picture animates.
    has_moved: bool,
    /// The puzzle, or `None` in *Play*.
    puzzle: Option<Puzzle>,
    /// Its file, for the worker.
    source: String,
    /// The verdict on the user's own position.
    standing: Option<Standing>,
    /// The moves that the panel lists, with their lines.
    made: Vec<(MadeMove, String)>,
    /// The number of those that are before the cursor.
    position: usize,
    /// The moves that can be made now.
    legal: Vec<Move>,
    /// The user's run, while the page shows a playout or the resumed clock.
    own_run: Option<Session>,
    /// The user's run before they started again, which an undo restores until they make a move.
    abandoned_run: Option<Session>,
    /// What the displayed run adds to a win.
    playout: Option<Playout>,
    /// The toggle that changes the next tap on a message, if one is pressed.
    toggle: Option<PuzzleIntent>,
    refusal: Option<String>,
    hint: HintState,
    has_seen_idea: bool,
    /// Moves that win from the start. Hints keep to them for as long as the user does, and so cannot go in circles.
    winning_line: Vec<Move>,
    panel: PuzzlePanel,
    /// The language of the view, or `None` if that is out of date.
    lang: Option<Lang>,
}

impl Activity for Game {
    fn on_intent(&mut self, state: &mut SharedState, intent: Intent) {
        if self.has_started && self.handle(state, &intent) {
            self.lang = None;
        } else {
            intents::handle(self, state, intent);
        }
    }

    fn on_input(&mut self, state: &mut SharedState, input: &Input) -> bool {
        match input {
            Input::Tap(target) => self.on_intent(state, Intent::Puzzle(PuzzleIntent::Tap(*target))),
            Input::HintFound(answer) => self.on_hint(answer, state.environment.lang),
            _ => return false,
        }
        true
    }

    fn apply_actions(&mut self, state: &mut SharedState, actions: &[Action]) -> Option<bool> {
        self.has_started.then(|| self.try_move(state, actions))
    }

    /// A puzzle omits the hotspots that it would refuse.
    fn lists_hotspot(&self, interaction: &Interaction) -> bool {
        let (Some(puzzle), Some(standing)) = (&self.puzzle, &self.standing) else { return true };
        match interaction {
            _ if self.is_won() => false,
            Interaction::Act(actions) => puzzle.permits(standing, actions).is_ok(),
            other => matches!(other, Interaction::Select(_)),
        }
    }

    fn refuse(&mut self, _: &mut SharedState, reason: String) {
        self.refusal = if self.is_won() { None } else { Some(reason) };
        self.lang = None;
    }

    fn on_event(&mut self, state: &mut SharedState, event: Event<'_>) {
        if matches!(event, Event::RunReplaced | Event::Closed) {
            *self = Self::default();
            state.puzzle_link = None;
        }
    }

    fn needs_frames(&self, _: &SharedState) -> bool {
        self.is_playing()
    }

    fn update(&mut self, state: &mut SharedState, _: bool) -> PanelChange {
        if state.shows_play_panel() {
            state.request_narrator();
        }
        if let Some((source, is_resumed)) = state.lesson.puzzle_source.take() {
            if let Err(error) = self.open_puzzle(state, source, is_resumed) {
                state.lesson.state = LessonState::Failed(error.message(state.environment.lang));
            }
        } else if !self.has_started && !state.run.read().is_loading() {
            self.stop_clock(state);
        }
        if self.has_started {
            self.refresh(state);
        }
        if std::mem::take(&mut self.has_moved) { PanelChange::Move } else { PanelChange::None }
    }

    fn panel(&self) -> Option<&dyn Any> {
        if self.has_started { Some(&self.panel) } else { None }
    }

    fn board(&self) -> Option<&Rc<Board>> {
        self.panel.board.as_ref()
    }
}

/// Returns the hint in the worker's answer. The error is the worker's reason, or else the text that is not a hint.
fn parse_hint(answer: &Response) -> Result<Hint, &str> {
    match answer {
        Ok(text) => text.parse().map_err(|_| text.as_str()),
        Err(reason) => Err(reason),
    }
}

impl Game {
    /// Starts *Step by step* in the displayed run.
    fn stop_clock(&mut self, state: &mut SharedState) {
        editing::edit(self, state, Edit::StopClock(stepping::begin));
        state.player.stop();
        state.selection.select(Selection::Nothing, false);
        state.notice = None;
        self.has_started = true;
    }

    /// Displays a puzzle at its start or, if it `is_resumed` from a link, after the moves of the displayed run.
    fn open_puzzle(
        &mut self,
        state: &mut SharedState,
        source: String,
        is_resumed: bool,
    ) -> Result<(), LessonError> {
        let puzzle = Puzzle::open(state.run.read().lab(), &source)?;
        if state.lesson.user_text.is_some() {
            puzzle.verify()?;
        }
        let run = state.run.read().spec_without_cursor();
        let mut refusal = None;
        let session = if is_resumed && !run.actions.is_empty() {
            puzzle.restore(&run).unwrap_or_else(|_| {
                refusal = Some(strings::GAME_BAD_LINK.get(state.environment.lang).to_owned());
                puzzle.start()
            })
        } else {
            puzzle.start()
        };
        state.replace_run(session);
        let winning_line = puzzle.solution().to_vec();
        *self = Self {
            has_started: true,
            puzzle: Some(puzzle),
            source,
            refusal,
            winning_line,
            ..Self::default()
        };
        Ok(())
    }

    /// Takes the worker's answer, unless the user has moved on.
    fn on_hint(&mut self, answer: &Response, lang: Lang) {
        let next = match self.hint {
            HintState::Idea(Some(_)) => HintState::Idea(None),
            HintState::Searching(_) => HintState::Shown,
            _ => return,
        };
        self.lang = None;
        match parse_hint(answer) {
            Ok(hint) => {
                let kept = self.made.iter().take(hint.kept_moves).map(|(made, _)| made.actions.clone());
                self.winning_line = kept.chain(hint.moves).collect();
                self.hint = next;
            }
            Err(reason) => {
                self.hint = HintState::Hidden;
                self.refusal = Some(fill!(strings::GAME_HINT_FAILED, lang, reason));
            }
        }
    }

    fn is_won(&self) -> bool {
        self.standing.as_ref().is_some_and(|it| it.outcome == GameStatus::Won)
    }

    fn is_replay(&self) -> bool {
        self.playout.as_ref().is_some_and(|playout| playout.is_replay)
    }

    /// Returns whether the page is making moves by itself.
    fn is_playing(&self) -> bool {
        self.playout.as_ref().is_some_and(|playout| playout.next_move_us.is_some())
    }

    /// Returns whether a hint has found a win only from an earlier position.
    fn should_go_back(&self) -> bool {
        matches!(self.hint, HintState::Idea(None) | HintState::Shown) && self.followed_moves() < self.position
    }

    /// Returns the number of the user's moves that follow the winning line.
    fn followed_moves(&self) -> usize {
        let pairs = self.made.iter().take(self.position).zip(&self.winning_line);
        pairs.take_while(|((made, _), winning)| made.actions == **winning).count()
    }

    /// Returns whether the intent needs no further handling.
    fn handle(&mut self, state: &mut SharedState, intent: &Intent) -> bool {
        let lang = state.environment.lang;
        match intent {
            // A puzzle heals all partitions at once.
            Intent::Act(Action::HealPartition(_)) if self.puzzle.is_some() => {
                self.make_move(state, &[Action::Heal]);
            }
            Intent::Act(action) => self.make_move(state, std::slice::from_ref(action)),
            Intent::ActAndPlay(actions) => self.make_move(state, actions),
            Intent::Press(index) => {
                let session = state.run.read();
                let actions = buttons::actions(&session, session.state(), *index);
                self.refusal =
                    state.script().and_then(|it| it.refusal(&session, *index, lang)).map(|it| it.text());
                drop(session);
                if !actions.is_empty() {
                    self.make_move(state, &actions);
                }
            }
            Intent::Undo if self.playout.as_ref().is_some_and(|playout| !playout.is_replay) => {
                let own_moves = self.standing.as_ref().map_or(0, |standing| standing.move_count);
                self.go_to(state, own_moves.saturating_sub(1));
            }
            Intent::Undo if self.abandoned_run.is_some() => {
                self.own_run = self.abandoned_run.take();
                self.show_own_run(state);
            }
            Intent::Undo | Intent::StepBack => self.go_to(state, self.position.saturating_sub(1)),
            Intent::Redo | Intent::StepForward => self.go_to(state, self.position + 1),
            Intent::Restart | Intent::StartOver => {
                if self.puzzle.is_some() && self.position > 0 {
                    self.abandoned_run = Some(self.own_run.as_ref().unwrap_or(&state.run.read()).fork());
                }
                self.go_to(state, 0);
                self.own_run = self.puzzle.as_ref().map(Puzzle::start);
                self.show_own_run(state);
            }
            Intent::Puzzle(PuzzleIntent::GoTo(count)) => self.go_to(state, *count),
            Intent::Puzzle(PuzzleIntent::Hint) => self.give_hint(state),
            Intent::Puzzle(PuzzleIntent::Tap(target)) => self.tap(state, *target),
            Intent::Puzzle(PuzzleIntent::Skip) => self.go_to(state, self.made.len()),
            Intent::Puzzle(PuzzleIntent::ToggleReplay) => self.toggle_replay(state),
            Intent::Puzzle(toggle @ (PuzzleIntent::ToggleDrop | PuzzleIntent::ToggleDuplicate)) => {
                let has_messages = state.run.read().world().messages_in_flight().next().is_some();
                let is_pressed = self.toggle == Some(*toggle);
                self.toggle = if has_messages && !is_pressed { Some(*toggle) } else { None };
                self.refusal = None;
            }
            Intent::SwitchActivity(None) if self.puzzle.is_none() => {
                state.switch_activity(None);
                editing::edit(self, state, Edit::ResumeClock(stepping::resume_clock));
                state.play();
            }
            Intent::Tool(Some(Tool::Drop)) => self.toggle = Some(PuzzleIntent::ToggleDrop),
            Intent::Select(item) => state.selection.select(*item, false),
            Intent::Overlay(Some(Overlay::Actions)) => {
                if let item @ Selection::Message(_) = state.selection.item {
                    self.tap(state, item);
                }
            }
            // A step that *Inspect* points at stands for its whole move.
            Intent::SeekStep(step) if state.is_inspecting() => {
                self.go_to(state, self.made.iter().filter(|(made, _)| made.first_step <= *step).count());
            }
            // Only a move lets time pass.
            Intent::TogglePlay
            | Intent::Play
            | Intent::SeekStep(_)
            | Intent::SeekTime(_)
            | Intent::RunTo(_)
            | Intent::RewindTo(_)
            | Intent::Tool(_) => {}
            Intent::Interact { interaction: Interaction::Insert(_), .. }
            | Intent::RunUntil(_)
            | Intent::RandomFaults(_) => {
                self.refusal = Some(strings::GAME_STANDS_STILL.get(lang).to_owned());
            }
            Intent::Interact { interaction: Interaction::Variant(_), .. }
            | Intent::AdjustSetting(..)
            | Intent::ReplaceActions(_)
            | Intent::Branch(_)
            | Intent::Overlay(Some(
                Overlay::Faults | Overlay::Search | Overlay::Compare | Overlay::Branches,
            )) if self.puzzle.is_some() => {
                self.refusal = Some(Refusal::NotAllowed.message(lang));
            }
            _ => return false,
        }
        true
    }

    fn tap(&mut self, state: &mut SharedState, target: Selection) {
        let toggle = self.toggle.take();
        let was_selected = state.selection.item == target;
        self.refusal = None;
        state.selection.select(Selection::Nothing, false);
        match target {
            Selection::Message(id) => {
                let id = state.run.read().world().message_in_flight(id).map(InFlightMessage::message_id);
                let action = id.map(match toggle {
                    None => Action::Deliver,
                    Some(PuzzleIntent::ToggleDrop) => Action::Drop,
                    Some(_) => Action::Duplicate,
                });
                self.make_move(state, action.as_slice());
                // Messages are often dropped in a row, and a second tap must not deliver one by surprise.
                let has_more = state.run.read().world().messages_in_flight().next().is_some();
                self.toggle = toggle.filter(|it| has_more && *it == PuzzleIntent::ToggleDrop);
            }
            Selection::Node(node) if !was_selected && !self.is_won() => {
                state.selection.item = target;
                // A node without moves says why it cannot crash.
                if !self.legal.iter().any(|it| it.last().and_then(Action::node) == Some(node))
                    && let Some((puzzle, standing)) = self.puzzle.as_ref().zip(self.standing.as_ref())
                    && let Err(refusal) = puzzle.permits(standing, &[Action::crash(node)])
                {
                    self.refusal = Some(refusal.message(state.environment.lang));
                }
            }
            _ => {}
        }
    }

    /// Returns whether the puzzle's solution moves an existing server.
    fn moves_servers(&self, state: &SharedState) -> bool {
        let mut moves = self.puzzle.iter().flat_map(Puzzle::solution);
        moves.any(|actions| move_line::reconfigured_server(&state.run.read(), &actions[0]).is_some())
    }

    fn make_move(&mut self, state: &mut SharedState, actions: &[Action]) {
        editing::edit(self, state, Edit::Act(actions, None));
    }

    /// Applies a move if the rules allow it, and returns whether they do.
    fn try_move(&mut self, state: &mut SharedState, actions: &[Action]) -> bool {
        if self.is_won() || actions.is_empty() {
            return false;
        }
        let result = state.run.edit(|session| match &self.puzzle {
            Some(puzzle) => puzzle.make_move(session, actions),
            None => stepping::make_move(session, actions),
        });
        self.refusal = result.err().map(|refusal| match (refusal, actions) {
            // A tap on a free position adds a server unless one is selected.
            (Refusal::NotAllowed | Refusal::BudgetSpent, [Action::Join(_), _])
                if self.moves_servers(state) =>
            {
                strings::GAME_SELECT_FIRST.get(state.environment.lang).to_owned()
            }
            _ => refusal.message(state.environment.lang),
        });
        if result.is_ok() {
            self.abandoned_run = None;
            self.hint = HintState::Hidden;
            self.toggle = None;
            state.notice = None;
            self.has_moved = true;
            state.selection.select(Selection::Nothing, false);
        }
        result.is_ok()
    }

    /// Records the win that a move has just made.
    fn on_win(&mut self, state: &mut SharedState) {
        self.toggle = None;
        if let (LessonState::Puzzle(source), None) = (&state.lesson.state, &state.lesson.user_text) {
            state.effects.push(Effect::StoreCompletedLesson(state.run.read().lab(), source.id));
        }
    }

    /// Continues the displayed win to its result. Unless the win `is_new`, that is shown at once.
    fn show_result(&mut self, state: &mut SharedState, is_new: bool) {
        let Some(puzzle) = &self.puzzle else { return };
        if let Some(clock_us) = puzzle.clock_us() {
            if is_new {
                self.resume_clock(state, clock_us);
            }
            return;
        }
        let (playout, session) = Playout::to_result(puzzle, &state.run.read());
        let start = if is_new { playout.own_moves } else { playout.total_moves };
        self.start_playout(state, playout, session, start);
    }

    /// Displays `session` in place of the user's run, and plays its moves from the position after `start` of them.
    fn start_playout(
        &mut self,
        state: &mut SharedState,
        mut playout: Playout,
        session: Session,
        start: usize,
    ) {
        let start = if state.environment.prefers_reduced_motion { playout.total_moves } else { start };
        self.own_run = Some(state.run.edit(|displayed| std::mem::replace(displayed, session)));
        playout.schedule(start, "", state.player.motion.now_us());
        self.playout = Some(playout);
        self.read_run(state);
        self.seek(state, start);
    }

    /// Shows the next move of the playout, if that is due.
    fn advance_playout(&mut self, state: &mut SharedState) {
        let now_us = state.player.motion.now_us();
        if let Some(playout) = &mut self.playout
            && playout.next_move_us.is_some_and(|due_us| due_us <= now_us)
        {
            let line = self.made.get(self.position).map_or("", |(_, line)| line);
            playout.schedule(self.position + 1, line, now_us);
            self.seek(state, self.position + 1);
            self.has_moved = true;
        }
    }

    /// Plays on from the displayed position for `clock_us` of virtual time, to show that waiting does not help.
    fn resume_clock(&mut self, state: &mut SharedState, clock_us: u64) {
        self.own_run = Some(state.run.read().fork());
        let transition = state.run.edit(|session| {
            stepping::resume_clock(session);
            let from = session.cursor_position();
            session.advance(from.now_us + clock_us, MAX_SEEK_STEPS);
            let to = session.cursor_position();
            session.go_to(from, 0);
            CursorTransition::towards(session, to, &TimeLimits::required(RESUMED_CLOCK_US), None)
        });
        playback::play_animation(self, state, transition);
    }

    fn go_to(&mut self, state: &mut SharedState, count: usize) {
        self.toggle = None;
        match &mut self.playout {
            Some(playout) if playout.is_replay || count >= playout.own_moves => playout.next_move_us = None,
            _ => self.show_own_run(state),
        }
        // Whoever goes back as a hint has offered also wants its move.
        let is_offered = self.hint == HintState::Shown && count == self.followed_moves();
        self.hint = if is_offered { HintState::Shown } else { HintState::Hidden };
        self.refusal = None;
        state.player.stop();
        state.selection.in_picture.clear();
        state.selection.select(Selection::Nothing, false);
        self.seek(state, count);
    }

    /// Moves the cursor to the position after `count` of the listed moves, if there are as many.
    fn seek(&self, state: &mut SharedState, count: usize) {
        let step = match count.checked_sub(1) {
            Some(index) => self.made.get(index).map(|(made, _)| made.last_step),
            None => self.made.first().map(|(made, _)| made.first_step - 1),
        };
        state.run.edit(|session| session.seek_step(step.unwrap_or(session.step())));
    }

    fn show_own_run(&mut self, state: &mut SharedState) {
        self.playout = None;
        if let Some(own) = self.own_run.take() {
            state.player.stop();
            state.run.edit(|session| *session = own);
        }
    }

    fn toggle_replay(&mut self, state: &mut SharedState) {
        let is_wanted = !self.is_replay() && self.is_won();
        self.show_own_run(state);
        let Some(puzzle) = self.puzzle.as_ref().filter(|_| is_wanted) else { return };
        let replay = Playout::with_real_rule(puzzle, &state.run.read());
        if let Some((playout, session)) = replay {
            self.start_playout(state, playout, session, 0);
        }
    }

    fn give_hint(&mut self, state: &mut SharedState) {
        let Some(puzzle) = self.puzzle.as_ref().filter(|_| !self.is_won()) else { return };
        self.refusal = None;
        self.toggle = None;
        // An open envelope could cover what the hint lights.
        state.selection.select(Selection::Nothing, false);
        let request = (self.followed_moves() < self.position && !self.should_go_back()).then(|| {
            let request = Request::Hint {
                run: puzzle.spec(&state.run.read()).to_string(),
                puzzle: self.source.clone(),
            };
            serde_json::to_string(&request).expect("two strings should serialise")
        });
        self.hint = if std::mem::replace(&mut self.has_seen_idea, true) {
            request.map_or(HintState::Shown, HintState::Searching)
        } else {
            HintState::Idea(request)
        };
    }

    /// Reads the moves from the displayed run and, if that is the user's own, judges them.
    fn read_run(&mut self, state: &mut SharedState) {
        let session = state.run.read();
        let lang = state.environment.lang;
        let (listed, start_step) = match &self.playout {
            Some(playout) => (&*session, playout.start_step),
            None => (
                self.own_run.as_ref().unwrap_or(&session),
                self.puzzle.as_ref().map_or(0, Puzzle::start_step),
            ),
        };
        let made = stepping::made_moves(listed, start_step);
        let lines = match &self.puzzle {
            Some(puzzle) if !self.is_replay() => puzzle.describe_moves(listed, lang),
            _ => made.iter().map(|made| move_line::describe(listed, made, lang)).collect(),
        };
        self.made = made.into_iter().zip(lines).collect();
        self.position = self.made.iter().filter(|(made, _)| made.last_step <= listed.step()).count();
        match &self.puzzle {
            None => self.legal = stepping::possible_moves(session.world()),
            Some(_) if self.own_run.is_some() => {}
            Some(puzzle) => {
                let standing = puzzle.standing(&session);
                let spec = puzzle.spec(&session);
                self.panel.solution = (standing.outcome == GameStatus::Won).then(|| spec.clone());
                let moves: Vec<Move> =
                    self.made[..self.position].iter().map(|(made, _)| made.actions.clone()).collect();
                self.panel.moves = format_moves(&moves);
                let panels = state.lesson.state.url_param().into_iter().collect();
                state.puzzle_link = Some(link::encode_link(&RunSpec { panels, ..spec }));
                self.legal = standing.moves.clone();
                self.standing = Some(standing);
            }
        }
    }

    fn refresh(&mut self, state: &mut SharedState) {
        let lang = state.environment.lang;
        self.advance_playout(state);
        if self.lang == Some(lang) && !state.run.is_edited {
            return;
        }
        self.lang = Some(lang);
        state.run.is_edited = true;
        self.read_run(state);
        if self.is_won() && self.own_run.is_none() {
            let is_new = self.has_moved;
            if is_new {
                self.on_win(state);
            }
            self.show_result(state, is_new);
            self.read_run(state);
        }
        self.panel.has_used_hint |= self.hint == HintState::Shown;
        state.store_panels();
        let (view, board) = view::describe(self, state);
        if let Some(news) = view.news_since(&self.panel.view) {
            state.live_region.announce(news);
        }
        self.panel.view = Rc::new(view);
        self.panel.board = board.map(Rc::new);
    }
}
