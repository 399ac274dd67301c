//! Makes the user's moves, goes back among them, and keeps the hints and what follows a win.

mod playout;
mod view;

use std::ops::RangeInclusive;
use std::rc::Rc;

use faultscope_framework::run::move_log::MoveKind;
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
use crate::controller::Controller;
use crate::controller::embed::MAX_SEEK_STEPS;
use crate::effect::Effect;
use crate::intent::{Intent, Overlay, Selection, Tool};
use crate::lesson::LessonState;
use crate::puzzle::{PuzzleIntent, PuzzleView};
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
    pub(super) view: Rc<PuzzleView>,
    /// The language of the view, or `None` if that is out of date.
    lang: Option<Lang>,
}

/// Calls `change` with the game, if one has started.
fn with_game(page: &mut Controller, change: &mut dyn FnMut(&mut Game, &mut Controller)) {
    let mut erased = page.stepping.game.take();
    if let Some(game) = erased.as_mut().and_then(|it| it.downcast_mut()) {
        change(game, page);
    }
    page.stepping.game = erased;
}

pub(super) fn on_intent(page: &mut Controller, intent: &Intent) -> bool {
    let mut is_handled = false;
    with_game(page, &mut |game, page| {
        is_handled = game.on_intent(page, intent);
        game.lang.take_if(|_| is_handled);
    });
    is_handled
}

/// Returns whether the open puzzle, if any, would accept a hotspot.
pub(super) fn allows(page: &Controller, interaction: &Interaction) -> bool {
    let game = page.stepping.game.as_ref().and_then(|it| it.downcast_ref::<Game>());
    let Some(Game { puzzle: Some(puzzle), standing: Some(standing), .. }) = game else { return true };
    match interaction {
        _ if standing.outcome == GameStatus::Won => false,
        Interaction::Act(actions) => puzzle.permits(standing, actions).is_ok(),
        other => matches!(other, Interaction::Select(_)),
    }
}

/// Takes the worker's answer, unless the user has moved on.
pub(super) fn on_hint(page: &mut Controller, answer: &Response) {
    with_game(page, &mut |game, page| {
        let next = match game.hint {
            HintState::Idea(Some(_)) => HintState::Idea(None),
            HintState::Searching(_) => HintState::Shown,
            _ => return,
        };
        (game.hint, game.lang) = (HintState::Hidden, None);
        match parse_hint(answer) {
            Ok(hint) => {
                let kept = game.made.iter().take(hint.kept_moves).map(|(made, _)| made.actions.clone());
                game.winning_line = kept.chain(hint.moves).collect();
                game.hint = next;
            }
            Err(reason) => {
                game.refusal = Some(fill!(strings::GAME_HINT_FAILED, page.environment.lang, reason));
            }
        }
    });
}

/// Returns the hint in the worker's answer. The error is the worker's reason, or else the text that is not a hint.
fn parse_hint(answer: &Response) -> Result<Hint, &str> {
    match answer {
        Ok(text) => text.parse().map_err(|_| text.as_str()),
        Err(reason) => Err(reason),
    }
}

/// Starts the game if that is due, and brings its view up to date.
pub(super) fn sync(page: &mut Controller) {
    if let Some((source, is_resumed)) = page.lesson.puzzle_source.take() {
        if let Err(error) = open_puzzle(page, source, is_resumed) {
            page.lesson.state = LessonState::Failed(error.message(page.environment.lang));
        }
    } else if page.stepping.game.is_none() && !page.run.read().is_loading() {
        page.hasten_fault(&[]);
        page.run.edit(stepping::begin);
        page.record_move(None);
        page.player.stop();
        page.selection.select(Selection::Nothing, false);
        page.notice = None;
        page.stepping.game = Some(Box::new(Game::default()));
    }
    with_game(page, &mut Game::refresh);
}

/// Displays a puzzle at its start or, if it `is_resumed` from a link, after the moves of the displayed run.
fn open_puzzle(page: &mut Controller, source: String, is_resumed: bool) -> Result<(), LessonError> {
    let puzzle = Puzzle::open(page.run.read().lab(), &source)?;
    if page.lesson.user_text.is_some() {
        puzzle.verify()?;
    }
    let run = page.run.read().spec_without_cursor();
    let restored =
        if is_resumed && !run.actions.is_empty() { puzzle.restore(&run).ok() } else { Some(puzzle.start()) };
    let refusal = restored.is_none().then(|| strings::GAME_BAD_LINK.get(page.environment.lang).to_owned());
    page.replace_run(restored.unwrap_or_else(|| puzzle.start()));
    let winning_line = puzzle.solution().to_vec();
    page.stepping.game =
        Some(Box::new(Game { puzzle: Some(puzzle), source, refusal, winning_line, ..Game::default() }));
    Ok(())
}

impl Game {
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
    fn on_intent(&mut self, page: &mut Controller, intent: &Intent) -> bool {
        let lang = page.environment.lang;
        match intent {
            // A puzzle heals all partitions at once.
            Intent::Act(Action::HealPartition(_)) if self.puzzle.is_some() => {
                self.make_move(page, &[Action::Heal]);
            }
            Intent::Act(action) => self.make_move(page, std::slice::from_ref(action)),
            Intent::ActAndPlay(actions) => self.make_move(page, actions),
            Intent::Press(index) => {
                let session = page.run.read();
                let actions = buttons::actions(&session, session.state(), *index);
                self.refusal =
                    page.script().and_then(|it| it.refusal(&session, *index, lang)).map(|it| it.text());
                drop(session);
                if !actions.is_empty() {
                    self.make_move(page, &actions);
                }
            }
            Intent::Undo if self.playout.as_ref().is_some_and(|playout| !playout.is_replay) => {
                let own_moves = self.standing.as_ref().map_or(0, |standing| standing.move_count);
                self.go_to(page, own_moves.saturating_sub(1));
            }
            Intent::Undo if self.abandoned_run.is_some() => {
                self.own_run = self.abandoned_run.take();
                self.show_own_run(page);
            }
            Intent::Undo | Intent::StepBack => self.go_to(page, self.position.saturating_sub(1)),
            Intent::Redo | Intent::StepForward => self.go_to(page, self.position + 1),
            Intent::Restart | Intent::StartOver => {
                if self.puzzle.is_some() && self.position > 0 {
                    self.abandoned_run = Some(self.own_run.as_ref().unwrap_or(&page.run.read()).fork());
                }
                self.go_to(page, 0);
                self.own_run = self.puzzle.as_ref().map(Puzzle::start);
                self.show_own_run(page);
            }
            Intent::Puzzle(PuzzleIntent::GoTo(count)) => self.go_to(page, *count),
            Intent::Puzzle(PuzzleIntent::Hint) => self.give_hint(page),
            Intent::Puzzle(PuzzleIntent::Tap(target)) => self.tap(page, *target),
            Intent::Puzzle(PuzzleIntent::Skip) => self.go_to(page, self.made.len()),
            Intent::Puzzle(PuzzleIntent::ToggleReplay) => self.toggle_replay(page),
            Intent::Puzzle(toggle @ (PuzzleIntent::ToggleDrop | PuzzleIntent::ToggleDuplicate)) => {
                let has_messages = page.run.read().world().messages_in_flight().next().is_some();
                self.toggle = Some(*toggle).filter(|it| has_messages && self.toggle != Some(*it));
                self.refusal = None;
            }
            Intent::Puzzle(PuzzleIntent::StepByStep(false)) if self.puzzle.is_none() => {
                page.stepping.is_on = false;
                page.run.edit(stepping::resume_clock);
                let kind = MoveKind::latest_actions(1, None, &page.run.read());
                page.after_edit(Some(kind));
                page.play();
            }
            Intent::Tool(Some(Tool::Drop)) => self.toggle = Some(PuzzleIntent::ToggleDrop),
            Intent::Select(item) => page.selection.select(*item, false),
            Intent::Overlay(Some(Overlay::Actions)) => {
                if let item @ Selection::Message(_) = page.selection.item {
                    self.tap(page, item);
                }
            }
            // A step that *Inspect* points at stands for its whole move.
            Intent::SeekStep(step) if page.is_inspecting() => {
                self.go_to(page, self.made.iter().filter(|(made, _)| made.first_step <= *step).count());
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

    fn tap(&mut self, page: &mut Controller, target: Selection) {
        let (toggle, was_selected) = (self.toggle.take(), page.selection.item == target);
        self.refusal = None;
        page.selection.select(Selection::Nothing, false);
        match target {
            Selection::Message(id) => {
                let id = page.run.read().world().message_in_flight(id).map(InFlightMessage::message_id);
                let action = id.map(match toggle {
                    None => Action::Deliver,
                    Some(PuzzleIntent::ToggleDrop) => Action::Drop,
                    Some(_) => Action::Duplicate,
                });
                self.make_move(page, action.as_slice());
                // Messages are often dropped in a row, and a second tap must not deliver one by surprise.
                let has_more = page.run.read().world().messages_in_flight().next().is_some();
                self.toggle = toggle.filter(|it| has_more && *it == PuzzleIntent::ToggleDrop);
            }
            Selection::Node(node) if !was_selected && !self.is_won() => {
                page.selection.item = target;
                // A node without moves says why it cannot crash.
                if !self.legal.iter().any(|it| it.last().and_then(Action::node) == Some(node))
                    && let Some((puzzle, standing)) = self.puzzle.as_ref().zip(self.standing.as_ref())
                    && let Err(refusal) = puzzle.permits(standing, &[Action::crash(node)])
                {
                    self.refusal = Some(refusal.message(page.environment.lang));
                }
            }
            _ => {}
        }
    }

    /// Returns whether the puzzle's solution moves an existing server.
    fn moves_servers(&self, page: &Controller) -> bool {
        let mut moves = self.puzzle.iter().flat_map(Puzzle::solution);
        moves.any(|actions| move_line::reconfigured_server(&page.run.read(), &actions[0]).is_some())
    }

    fn make_move(&mut self, page: &mut Controller, actions: &[Action]) {
        if self.is_won() || actions.is_empty() {
            return;
        }
        let result = page.run.edit(|session| match &self.puzzle {
            Some(puzzle) => puzzle.make_move(session, actions),
            None => stepping::make_move(session, actions),
        });
        self.refusal = result.err().map(|refusal| match (refusal, actions) {
            // A tap on a free position adds a server unless one is selected.
            (Refusal::NotAllowed | Refusal::BudgetSpent, [Action::Join(_), _])
                if self.moves_servers(page) =>
            {
                strings::GAME_SELECT_FIRST.get(page.environment.lang).to_owned()
            }
            _ => refusal.message(page.environment.lang),
        });
        if result.is_ok() {
            self.abandoned_run = None;
            (self.hint, self.toggle, page.notice, page.stepping.has_moved) =
                (HintState::Hidden, None, None, true);
            page.selection.select(Selection::Nothing, false);
        }
    }

    /// Records the win that a move has just made.
    fn on_win(&mut self, page: &mut Controller) {
        self.toggle = None;
        if let (LessonState::Puzzle(source), None) = (&page.lesson.state, &page.lesson.user_text) {
            page.effects.push(Effect::StoreCompletedLesson(page.run.read().lab(), source.id));
        }
    }

    /// Continues the displayed win to its result. Unless the win `is_new`, that is shown at once.
    fn show_result(&mut self, page: &mut Controller, is_new: bool) {
        let Some(puzzle) = &self.puzzle else { return };
        if let Some(clock_us) = puzzle.clock_us() {
            if is_new {
                self.resume_clock(page, clock_us);
            }
            return;
        }
        let (playout, session) = Playout::to_result(puzzle, &page.run.read());
        let start = if is_new { playout.own_moves } else { playout.total_moves };
        self.start_playout(page, playout, session, start);
    }

    /// Displays `session` in place of the user's run, and plays its moves from the position after `start` of them.
    fn start_playout(&mut self, page: &mut Controller, mut playout: Playout, session: Session, start: usize) {
        let start = if page.environment.prefers_reduced_motion { playout.total_moves } else { start };
        self.own_run = Some(page.run.edit(|displayed| std::mem::replace(displayed, session)));
        playout.schedule(start, "", page.player.motion.now_us());
        self.playout = Some(playout);
        self.read_run(page);
        self.seek(page, start);
    }

    /// Shows the next move of the playout, if that is due.
    fn advance_playout(&mut self, page: &mut Controller) {
        let now_us = page.player.motion.now_us();
        if let Some(playout) = &mut self.playout
            && playout.next_move_us.is_some_and(|due_us| due_us <= now_us)
        {
            let line = self.made.get(self.position).map_or("", |(_, line)| line);
            playout.schedule(self.position + 1, line, now_us);
            self.seek(page, self.position + 1);
            page.stepping.has_moved = true;
        }
    }

    /// Plays on from the displayed position for `clock_us` of virtual time, to show that waiting does not help.
    fn resume_clock(&mut self, page: &mut Controller, clock_us: u64) {
        self.own_run = Some(page.run.read().fork());
        let transition = page.run.edit(|session| {
            stepping::resume_clock(session);
            let from = session.cursor_position();
            session.advance(from.now_us + clock_us, MAX_SEEK_STEPS);
            let to = session.cursor_position();
            session.go_to(from, 0);
            CursorTransition::towards(session, to, &TimeLimits::required(RESUMED_CLOCK_US), None)
        });
        page.play_animation(transition);
    }

    fn go_to(&mut self, page: &mut Controller, count: usize) {
        self.toggle = None;
        match &mut self.playout {
            Some(playout) if playout.is_replay || count >= playout.own_moves => playout.next_move_us = None,
            _ => self.show_own_run(page),
        }
        // Whoever goes back as a hint has offered also wants its move.
        let is_offered = self.hint == HintState::Shown && count == self.followed_moves();
        (self.hint, self.refusal) = (if is_offered { HintState::Shown } else { HintState::Hidden }, None);
        page.player.stop();
        page.selection.in_picture.clear();
        page.selection.select(Selection::Nothing, false);
        self.seek(page, count);
    }

    /// Moves the cursor to the position after `count` of the listed moves, if there are as many.
    fn seek(&self, page: &mut Controller, count: usize) {
        let step = match count.checked_sub(1) {
            Some(index) => self.made.get(index).map(|(made, _)| made.last_step),
            None => self.made.first().map(|(made, _)| made.first_step - 1),
        };
        page.run.edit(|session| session.seek_step(step.unwrap_or(session.step())));
    }

    fn show_own_run(&mut self, page: &mut Controller) {
        self.playout = None;
        if let Some(own) = self.own_run.take() {
            page.player.stop();
            page.run.edit(|session| *session = own);
        }
    }

    fn toggle_replay(&mut self, page: &mut Controller) {
        let is_wanted = !self.is_replay() && self.is_won();
        self.show_own_run(page);
        let Some(puzzle) = self.puzzle.as_ref().filter(|_| is_wanted) else { return };
        let replay = Playout::with_real_rule(puzzle, &page.run.read());
        if let Some((playout, session)) = replay {
            self.start_playout(page, playout, session, 0);
        }
    }

    fn give_hint(&mut self, page: &mut Controller) {
        let Some(puzzle) = self.puzzle.as_ref().filter(|_| !self.is_won()) else { return };
        (self.refusal, self.toggle) = (None, None);
        // An open envelope could cover what the hint lights.
        page.selection.select(Selection::Nothing, false);
        let request = (self.followed_moves() < self.position && !self.should_go_back()).then(|| {
            let request =
                Request::Hint { run: puzzle.spec(&page.run.read()).to_string(), puzzle: self.source.clone() };
            serde_json::to_string(&request).expect("two strings should serialise")
        });
        self.hint = if std::mem::replace(&mut self.has_seen_idea, true) {
            request.map_or(HintState::Shown, HintState::Searching)
        } else {
            HintState::Idea(request)
        };
    }

    /// Reads the moves from the displayed run and, if that is the user's own, judges them.
    fn read_run(&mut self, page: &mut Controller) {
        let (session, lang) = (page.run.read(), page.environment.lang);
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
                let (standing, spec) = (puzzle.standing(&session), puzzle.spec(&session));
                page.stepping.solution = (standing.outcome == GameStatus::Won).then(|| spec.clone());
                let moves = self.made[..self.position].iter().map(|(made, _)| made.actions.clone());
                page.stepping.moves = format_moves(&Vec::from_iter(moves));
                let panels = Vec::from_iter(page.lesson.state.url_param());
                page.stepping.link = Some(link::encode_link(&RunSpec { panels, ..spec }));
                (self.legal, self.standing) = (standing.moves.clone(), Some(standing));
            }
        }
    }

    fn refresh(&mut self, page: &mut Controller) {
        let lang = page.environment.lang;
        self.advance_playout(page);
        if let Some(refusal) = page.stepping.refusal.take() {
            self.refusal = Some(refusal).filter(|_| !self.is_won());
        } else if self.lang == Some(lang) && !page.run.is_edited {
            return;
        }
        (self.lang, page.run.is_edited) = (Some(lang), true);
        self.read_run(page);
        if self.is_won() && self.own_run.is_none() {
            let is_new = page.stepping.has_moved;
            if is_new {
                self.on_win(page);
            }
            self.show_result(page, is_new);
            self.read_run(page);
        }
        page.stepping.is_playing = self.is_playing();
        page.stepping.has_used_hint |= self.hint == HintState::Shown;
        page.store_panels();
        let (view, board) = view::describe(self, page);
        if let Some(news) = view.news_since(&self.view) {
            page.live_region.announce(news);
        }
        (self.view, page.stepping.board) = (Rc::new(view), board.map(Rc::new));
    }
}
