//! The logic of the code panel: running a user's program, and checking it in a worker.

pub mod binary;
pub mod bug_search;
pub mod efficiency;
pub mod failure;
pub mod program_file;
pub mod request;
mod strings;
pub mod worker;

use faultscope_framework::run::session::Session;
use faultscope_lab::coding_task::HandlerCall;
use faultscope_lab::i18n::Lang;
use faultscope_program_check::CheckPlan;
use faultscope_sim::{RunSpec, StepKind};

/// Returns the plan for checking `spec`, whose program may select other conventions than the displayed one. If it does
/// not open, the check's first run reports why.
pub fn check_plan(displayed: &Session, spec: &RunSpec) -> CheckPlan {
    let opened = Session::at_start(displayed.lab(), &RunSpec { actions: Vec::new(), ..spec.clone() });
    CheckPlan::new(displayed.variant(), opened.as_ref().unwrap_or(displayed).settings())
}

/// Returns the number and the call of the latest step up to the cursor in which a server ran the program, so that
/// it stays on display while clients act. Once a server has stopped, the call is the one that stopped it.
pub fn latest_call(session: &Session, lang: Lang) -> Option<(u64, HandlerCall)> {
    /// Each step is replayed, so only a few are tried.
    const MAX_STEPS: usize = 4;
    let task = session.variant().coding_task()?;
    let run = session.run();
    let may_call = |step: &u64| {
        let entry = run.index().get(*step as usize - 1);
        *step == session.step()
            || entry.is_some_and(|entry| {
                entry.kind != StepKind::Lost
                    && session.world().servers().any(|node| entry.node() == Some(node.id))
            })
    };
    (1..=session.step()).rev().filter(may_call).take(MAX_STEPS).find_map(|number| {
        let mut call = None;
        run.replay(number, number, |state, step| call = (task.handler_call)(&state.world, step, lang));
        Some((number, call?))
    })
}
