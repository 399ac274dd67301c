//! What the page shows once a puzzle is won.
//!
//! The winning move rarely shows the damage yet, so a [`Playout`] makes the further moves that lead to it. If the goal was to stop
//! all progress, the clock runs instead. A puzzle that has changed a rule of the protocol can also replay the user's moves under the
//! real rule. Meanwhile, the user's run is set aside in `Game::own_run`.

use std::ops::RangeInclusive;

use faultscope_framework::run::pacing::{CursorTransition, TimeLimits};
use faultscope_framework::run::session::Session;
use faultscope_framework::run::view::View;
use faultscope_lesson::puzzle::stepping;

use super::Game;
use super::playout::Playout;
use crate::effect::Effect;
use crate::handlers::playback;
use crate::lesson::LessonState;
use crate::state::SharedState;
use crate::state::embed::MAX_SEEK_STEPS;

/// The least and the most real time for which the clock runs after a win against availability, in microseconds.
const RESUMED_CLOCK_US: RangeInclusive<u64> = 1_000_000..=6_000_000;

/// The fact of a link that the clock has run on after the win.
const WAITED: &str = "waited";
/// The fact that the replay under the real rule is displayed.
const REPLAY: &str = "replay";
/// The number of moves at which the user has stopped a playout before its end.
const STOPPED: &str = "stopped";

impl Game {
    /// Returns what the page shows after a win, as facts of the link. What is still playing counts as having ended.
    pub(super) fn ending_view(&self) -> View {
        let mut view = View::default();
        view.add_if(WAITED, self.own_run.is_some() && self.playout.is_none());
        view.add_if(REPLAY, self.is_replay());
        if !self.is_playing()
            && self.playout.as_ref().is_some_and(|playout| self.position != playout.total_moves)
        {
            view.add(STOPPED, &[self.position as u64]);
        }
        view
    }

    /// Restores [`Self::ending_view`] in a game that a link has won.
    pub(super) fn restore_ending(&mut self, state: &mut SharedState, view: &View) {
        if view.has(REPLAY) {
            self.toggle_replay(state);
        } else if view.has(WAITED) && self.own_run.is_none() {
            self.show_result(state, true);
            playback::skip_animation(self, state);
        }
        if let Some(total_moves) = self.playout.as_ref().map(|playout| playout.total_moves) {
            let stopped = view.get(STOPPED).and_then(|numbers| usize::try_from(*numbers.first()?).ok());
            self.go_to(state, stopped.unwrap_or(total_moves).min(total_moves));
        }
        self.lang = None;
    }

    /// Records the win that a move has just made.
    pub(super) fn on_win(&mut self, state: &mut SharedState) {
        self.toggle = None;
        if let (LessonState::Puzzle(source), None) = (&state.lesson.state, &state.lesson.user_text) {
            state.effects.push(Effect::StoreCompletedLesson(state.run.read().lab(), source.id));
        }
    }

    /// Continues the displayed win to its result. Unless the win `is_new`, that is shown at once.
    pub(super) fn show_result(&mut self, state: &mut SharedState, is_new: bool) {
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
    pub(super) fn advance_playout(&mut self, state: &mut SharedState) {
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

    pub(super) fn toggle_replay(&mut self, state: &mut SharedState) {
        let is_wanted = !self.is_replay() && self.is_won();
        self.show_own_run(state);
        if !is_wanted {
            return;
        }
        let Some(puzzle) = &self.puzzle else { return };
        let replay = Playout::with_real_rule(puzzle, &state.run.read());
        if let Some((playout, session)) = replay {
            self.start_playout(state, playout, session, 0);
        }
    }
}
