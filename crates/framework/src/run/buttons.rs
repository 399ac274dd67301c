//! When a lab's button can act.
//!
//! A button often lacks its actions for a moment: the client is busy, or there is no leader to crash. A press then skips
//! to the first step after which it has some. They become ordinary actions of the run, so a link does not depend on
//! when the press was made.

use faultscope_lab::control::{Control, ControlKind};
use faultscope_lab::liveness_timeout_us;
use faultscope_sim::{Action, SimState, Step};

use crate::run::session::{CursorPosition, Session};

/// The maximum number of steps that a press skips.
const MAX_WAIT_STEPS: u64 = 2_000;

/// Returns the actions of the control at `index` in a state of the session's run. There are none if it is no button.
pub fn actions(session: &Session, state: &SimState, index: usize) -> Vec<Action> {
    match session.variant().controls(&state.world, session.settings()).into_iter().nth(index) {
        Some(Control { kind: ControlKind::Button(actions), .. }) => actions,
        _ => Vec::new(),
    }
}

/// Returns the first position, from the cursor on, at which the button at `index` has actions. Returns `None` if there is
/// none within the variant's settling time and 2,000 steps.
pub fn ready_position(session: &Session, index: usize) -> Option<CursorPosition> {
    first_position(session, &mut |state, _| !actions(session, state, index).is_empty())
}

/// Like [`ready_position`], for any condition. That is tested at the cursor, without a step, and then after every step.
pub fn first_position(
    session: &Session,
    is_ready: &mut dyn FnMut(&SimState, Option<&Step>) -> bool,
) -> Option<CursorPosition> {
    if is_ready(session.state(), None) {
        return Some(session.cursor_position());
    }
    let until_us =
        session.now_us().saturating_add(liveness_timeout_us(session.variant(), session.settings()));
    let last_step = session.step() + session.step_budget(MAX_WAIT_STEPS);
    let mut run = session.run().clone();
    run.rewind(session.step());
    let search = run.play_until_found(until_us, |state, step| {
        let position = CursorPosition { step: step.number, now_us: step.at_us };
        let found = (is_ready(state, Some(step)) && !state.is_within_action()).then_some(position);
        (found.is_some() || step.number >= last_step).then_some(found)
    });
    search.flatten()
}
