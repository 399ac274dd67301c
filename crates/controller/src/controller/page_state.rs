//! What a history entry keeps besides the link and the branches, so that Back and a reload find the page as it was left.
//!
//! The state is a list of words, each a name and its numbers, as in `playing undo.1.40.250000`. Unknown words, which may
//! come from another build, are skipped.

use faultscope_framework::run::move_log::MAX_MOVES;
use faultscope_framework::run::session::CursorPosition;
use faultscope_lesson::LessonError;

use super::Controller;
use crate::lesson::LessonState;

/// Returns the name and the numbers of each word.
fn words(state: &str) -> impl Iterator<Item = (&str, Vec<u64>)> {
    state.split(' ').map(|word| {
        let mut parts = word.split('.');
        (parts.next().unwrap_or_default(), parts.map_while(|part| part.parse().ok()).collect())
    })
}

impl Controller {
    /// Brings the session's state up to date, unless that has yet to be restored.
    pub(super) fn store_page_state(&self) {
        let (session, mut state) = (self.run.read(), String::new());
        if self.environment.is_embedded
            || session.is_loading()
            || matches!(self.lesson.state, LessonState::Loading(..))
        {
            return;
        }
        if let Some(lesson) = self.lesson.state.lesson() {
            for (step, choice) in lesson.choices() {
                state += &choice
                    .map_or_else(|| format!("choice.{step} "), |choice| format!("choice.{step}.{choice} "));
            }
            state += if lesson.has_ended() { "ended" } else { "" };
        } else if self.shows_play_panel() && self.opening.is_none() {
            for (count, CursorPosition { step, now_us }) in session.undo_points().take(MAX_MOVES) {
                state += &format!("undo.{count}.{step}.{now_us} ");
            }
            state += if self.moves.log.is_own_setup { "setup " } else { "" };
            state += if self.player.is_continuous() { "playing" } else { "" };
        }
        drop(session);
        self.run.handle.write(|session| session.page_state = state);
    }

    /// Restores the user's moves in a run that has just been opened, and returns whether it was playing.
    pub(super) fn restore_moves(&mut self) -> bool {
        let (state, mut was_playing) = (self.run.read().page_state.clone(), false);
        for (name, numbers) in words(&state) {
            match (name, &numbers[..]) {
                ("undo", &[count, step, now_us]) => {
                    self.run
                        .handle
                        .write(|it| it.restore_undo_point(count as usize, CursorPosition { step, now_us }));
                }
                ("setup", _) => self.moves.log.is_own_setup = true,
                ("playing", _) => was_playing = true,
                _ => {}
            }
        }
        self.moves.log.restore(&self.run.read());
        was_playing
    }

    /// Restores the reader's answers in a lesson that has just been resumed, and its recap if they had reached that.
    pub(super) fn restore_answers(&mut self, state: &str) -> Result<(), LessonError> {
        for (name, numbers) in words(state) {
            match (name, &numbers[..], self.lesson.state.lesson_mut()) {
                ("choice", [step, choice @ ..], Some(lesson)) => {
                    lesson.restore_choice(
                        *step as usize,
                        choice.first().map(|&it| it as usize),
                        &self.run.read(),
                    )?;
                }
                ("ended", ..) => self.show_recap(),
                _ => {}
            }
        }
        Ok(())
    }
}
