//! The logic of the code panel: running a user's program, and checking it in a worker.

pub mod binary;
pub mod bug_search;
pub mod efficiency;
pub mod failure;

use faultscope_framework::lab::code_setting;
use faultscope_framework::run::session::Session;
use faultscope_sim::RunSpec;

use crate::reopen::remove_stale_actions;

/// Returns the run spec with another value of the code setting, and the actions that it omits. A JavaScript program has
/// only the services that it names, so an edit can renumber or remove them.
pub(crate) fn spec_with_program(session: &Session, code: String) -> (RunSpec, Vec<String>) {
    let mut spec = session.spec_without_cursor();
    code_setting::set(&mut spec, code);
    let omitted = remove_stale_actions(session, &mut spec);
    (spec, omitted)
}
