//! Puzzles, and *Step by step* in *Play*: time stands still, and the user makes each move.
//!
//! A [`Game`] makes those moves, goes back among them, and keeps the hints and what follows a win. A *playout* is the series of
//! moves that the page then makes by itself.

mod ending;
mod hints;
mod input;
mod playout;
mod view;

use std::any::Any;
use std::rc::Rc;

use faultscope_framework::render::diagram::Board;
use faultscope_framework::run::session::Session;
use faultscope_framework::run::view::View;
use faultscope_lab::i18n::Lang;
use faultscope_lab::interaction::Interaction;
use faultscope_lesson::LessonError;
use faultscope_lesson::puzzle::stepping::{self, MadeMove, Move};
use faultscope_lesson::puzzle::{GameStatus, Puzzle, Standing, format_moves, move_line};
use faultscope_sim::{Action, RunSpec};

use self::hints::HintState;
use self::playout::Playout;
use crate::activity::{Activity, Event, PanelChange};
use crate::handlers::editing::{self, Edit};
use crate::handlers::intents;
use crate::input::Input;
use crate::intent::{Intent, Selection};
use crate::lesson::LessonState;
use crate::puzzle::{PuzzleIntent, PuzzlePanel};
use crate::state::SharedState;
use crate::strings;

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
        match event {
            Event::RunReplaced | Event::Closed => {
                *self = Self::default();
                state.puzzle_link = None;
            }
            Event::ViewLinked(view) if self.is_won() => self.restore_ending(state, view),
            _ => {}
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

    /// Goes to the position after `count` moves at the user's request, which interrupts a playout.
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

    /// Ends a playout or the resumed clock, and displays the user's run again.
    fn show_own_run(&mut self, state: &mut SharedState) {
        self.playout = None;
        if let Some(own) = self.own_run.take() {
            state.player.stop();
            state.run.edit(|session| *session = own);
        }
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
                state.puzzle_link = Some((RunSpec { panels, ..spec }, View::default()));
                self.legal = standing.moves.clone();
                self.standing = Some(standing);
            }
        }
    }

    /// Advances a playout, continues a new win to its result, and rebuilds the panel if it is out of date.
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
        if let Some((_, view)) = &mut state.puzzle_link {
            *view = self.ending_view();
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
