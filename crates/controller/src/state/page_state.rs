//! What a history entry keeps besides the link and the branches: the undo history, and whether the run was playing. Whatever
//! is on the screen belongs in the [link](super::linked_view) instead.
//!
//! The state is a list of words, each a name and its numbers, as in `playing undo.1.40.250000`. Unknown words, which may
//! come from another build, are skipped. Each earlier run to which *Undo* leads follows as three fields, each after a
//! tab: its run spec, its virtual time in microseconds, and its own words.

use faultscope_framework::run::move_log::MAX_MOVES;
use faultscope_framework::run::session::{CursorPosition, Session};
use faultscope_sim::RunSpec;

use super::SharedState;
use crate::lesson::LessonState;

/// Returns the name and the numbers of each word.
fn words(state: &str) -> impl Iterator<Item = (&str, Vec<u64>)> {
    state.split(' ').map(|word| {
        let mut parts = word.split('.');
        (parts.next().unwrap_or_default(), parts.map_while(|part| part.parse().ok()).collect())
    })
}

/// Restores the undo history of `session` from the part of the state that begins with its words.
fn restore_undo(session: &mut Session, state: &str) {
    let fields: Vec<&str> = state.splitn(4, '\t').collect();
    for (name, numbers) in words(fields[0]) {
        if let ("undo", &[count, step, now_us]) = (name, &numbers[..]) {
            session.restore_undo_point(count as usize, CursorPosition { step, now_us });
        }
    }
    if let [_, spec, now_us, rest] = fields[..]
        && let (Ok(spec), Ok(now_us)) = (spec.parse::<RunSpec>(), now_us.parse())
        && let Ok(mut earlier) = Session::at_start(session.lab(), &spec)
    {
        restore_undo(&mut earlier, rest);
        session.restore_undo_session(earlier, now_us);
    }
}

impl SharedState {
    /// Implements [`Self::store_page_state`].
    pub(super) fn write_page_state(&self) {
        let session = self.run.read();
        let mut state = String::new();
        if self.environment.is_embedded
            || session.is_loading()
            || matches!(self.lesson.state, LessonState::Loading(..))
        {
            return;
        }
        if self.shows_play_panel() && self.opening.is_none() {
            if self.player.is_continuous() {
                state += "playing ";
            }
            for (index, run) in session.undo_sessions().enumerate() {
                if index > 0 {
                    state += &format!("\t{}\t{}\t", run.spec_at_cursor(), run.now_us());
                }
                for (count, CursorPosition { step, now_us }) in run.undo_points().take(MAX_MOVES) {
                    state += &format!("undo.{count}.{step}.{now_us} ");
                }
            }
        }
        drop(session);
        self.run.handle.write(|session| session.page_state = state);
    }

    /// Implements [`Self::restore_moves`].
    pub(super) fn read_page_state(&mut self) -> bool {
        let state = self.run.read().page_state.clone();
        if !state.is_empty() {
            self.run.handle.write(|session| restore_undo(session, &state));
            self.moves.narrated.log.restore(&self.run.read());
        }
        words(&state).any(|(name, _)| name == "playing")
    }
}
