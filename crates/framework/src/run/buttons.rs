//! What a lab's button does.

use faultscope_lab::control::{Control, ControlKind};
use faultscope_sim::{Action, SimState};

use crate::run::session::Session;

/// Returns the actions of the control at `index` in a state of the session's run. There are none if it is no button, or cannot act.
pub fn actions(session: &Session, state: &SimState, index: usize) -> Vec<Action> {
    match session.variant().controls(&state.world, session.settings()).into_iter().nth(index) {
        Some(Control { kind: ControlKind::Button(actions), .. }) => actions,
        _ => Vec::new(),
    }
}
