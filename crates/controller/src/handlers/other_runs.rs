//! Replaces the displayed run by one that is given as a run spec, or by the same run with another program of the user's.

use faultscope_framework::run::playback::{CursorTransition, MAX_STEPS_PER_FRAME, Pace};
use faultscope_framework::run::session::Session;
use faultscope_lab::code_setting;
use faultscope_lesson::narrator::reopen;
use faultscope_sim::RunSpec;

use super::editing::{finish_edit, omission_notice, push_run};
use super::playback;
use crate::activity::Activity;
use crate::state::SharedState;
use crate::state::lesson::CurrentLesson;
use crate::state::player::AfterLoading;

/// Opens a run and animates it to its cursor, starting where it diverges from the displayed run.
pub(crate) fn open_and_play(activity: &mut dyn Activity, state: &mut SharedState, text: &str) {
    let session = match faultscope_catalogue::open(text) {
        Ok(session) => session,
        Err(error) => return state.report_rejection(&error),
    };
    let shared_steps = state.run.read().divergence_step(&session).unwrap_or_default();
    let step = shared_steps.max(session.boot_steps()).min(session.step());
    state.layout.overlay = None;
    state.lesson = CurrentLesson::default();
    push_run(activity, state, session);
    let animation = state.run.edit(|session| {
        let end = session.cursor_position();
        session.seek_step(step);
        CursorTransition::new(session, session.cursor_position(), &[end], Pace::Normal)
    });
    playback::play_animation(activity, state, animation);
}

/// Opens a run and loads it up to its cursor. It then moves back to `step`, or else plays if it is at the start.
pub(crate) fn show_spec(activity: &mut dyn Activity, state: &mut SharedState, text: &str, step: Option<u64>) {
    state.notice = None;
    let mut session = match faultscope_catalogue::open_at_start(text) {
        Ok(session) => session,
        Err(error) => return state.report_rejection(&error),
    };
    // Most runs load at once, and then their history entry has a fingerprint.
    session.continue_loading(session.step_budget(MAX_STEPS_PER_FRAME));
    state.lesson = CurrentLesson::default();
    push_run(activity, state, session);
    playback::start_loading(activity, state, step.map_or(AfterLoading::Play, AfterLoading::Seek));
    finish_edit(activity, state, None);
}

/// Plays the displayed run with another program, and reports the actions that no longer apply.
pub(crate) fn run_program(activity: &mut dyn Activity, state: &mut SharedState, code: String) {
    let (spec, omitted) = spec_with_program(&state.run.read(), code);
    show_spec(activity, state, &spec.to_string(), None);
    state.notice = state.notice.take().or(omission_notice(state, &omitted));
}

/// Returns the run spec with another value of the code setting, and the actions that it omits. A JavaScript program has
/// only the services that it names, so an edit can renumber or remove them.
fn spec_with_program(session: &Session, code: String) -> (RunSpec, Vec<String>) {
    let mut spec = session.spec_without_cursor();
    code_setting::set(&mut spec, code);
    let uses_stdio = |session: &Session| session.variant().uses_stdio(session.settings());
    let without_actions = RunSpec { actions: Vec::new(), ..spec.clone() };
    let omitted = match Session::at_start(session.lab(), &without_actions) {
        // A program for Node.js has a different cluster and workload from one with handlers.
        Ok(new) if uses_stdio(&new) != uses_stdio(session) => {
            std::mem::take(&mut spec.actions).iter().map(|it| it.action.to_string()).collect()
        }
        _ => reopen::remove_stale_actions(session, &mut spec),
    };
    (spec, omitted)
}
