//! Finds the moment at which a button acts.
//!
//! A button often lacks its actions for a moment: the client is busy, or there is no leader to crash. A press then skips
//! to the first step after which it has some. They become ordinary actions of the run, so a link does not depend on
//! when the press was made.

use faultscope_framework::run::buttons;
use faultscope_framework::run::session::{CursorPosition, Session};
use faultscope_lab::i18n::Lang;
use faultscope_lab::liveness_timeout_us;
use faultscope_sim::{SimState, Step};

use super::Script;
use super::condition::Role;
use super::slices::Slices;

/// The maximum number of steps that a press skips.
const MAX_WAIT_STEPS: u64 = 2_000;

/// The most virtual time by which a move follows the step for which it has waited, in microseconds.
const MAX_DELAY_US: u64 = 20_000;

impl Script {
    /// Returns the position at which a press of the button at `index` acts, or `None` if it is refused. That is the cursor's,
    /// or else the first at which the button can act, unless the script has a condition under which it cannot.
    pub(super) async fn press_position(
        &self,
        session: &Session,
        index: usize,
        slices: &Slices,
    ) -> Option<CursorPosition> {
        let number = self.refusal(session, index, Lang::En).and_then(|it| it.line);
        if self.line(Role::Refusal, number, session).is_some_and(|line| !line.conditions.is_empty()) {
            return None;
        }
        first_position(session, &mut |state, _| !buttons::actions(session, state, index).is_empty(), slices)
            .await
    }
}

/// Returns the first position at which `is_ready` holds. That is tested at the cursor, without a step, and then after every step.
/// Returns `None` if there is none within the variant's settling time and [`MAX_WAIT_STEPS`].
pub(super) async fn first_position(
    session: &Session,
    is_ready: &mut dyn FnMut(&SimState, Option<&Step>) -> bool,
    slices: &Slices,
) -> Option<CursorPosition> {
    if is_ready(session.state(), None) {
        return Some(session.cursor_position());
    }
    let until_us =
        session.now_us().saturating_add(liveness_timeout_us(session.variant(), session.settings()));
    let mut run = session.run().clone();
    run.rewind(session.step());
    let mut found = None;
    // The step that is found does not count, so the search ends with fewer steps than it was given.
    let mut search = |max_steps: u64| {
        let mut passed = 0;
        run.play_until_found(until_us, |state, step| {
            if is_ready(state, Some(step)) && !state.is_within_action() {
                found = Some(CursorPosition { step: step.number, now_us: step.at_us });
            } else {
                passed += 1;
            }
            (found.is_some() || passed == max_steps).then_some(())
        });
        passed
    };
    slices.play(session.step_budget(MAX_WAIT_STEPS), &mut search).await;
    found
}

/// Moves to a time between the cursor and the next step, so that the reader sees that state before a move changes it.
pub(crate) fn go_past(session: &mut Session) {
    let position = session.cursor_position();
    let next_us = if session.step_forward() { session.now_us() } else { u64::MAX };
    let now_us = position.now_us.midpoint(next_us).min(position.now_us + MAX_DELAY_US);
    session.go_to(CursorPosition { now_us, ..position }, 0);
}
