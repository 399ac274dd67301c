//! Undo and redo, in the displayed run and in the run that it is compared with.

use faultscope_framework::run::move_log::MoveKind;
use faultscope_framework::run::session::Session;

use super::EditResult;
use crate::comparison::ComparisonRun;
use crate::puzzle::STEPS_PARAM;
use crate::state::SharedState;

pub(super) fn undo(state: &mut SharedState) -> EditResult {
    let before = state.run.read().run().actions().to_vec();
    if !step_history(state, Session::undo, ComparisonRun::undo) {
        return EditResult::NotEdited;
    }
    EditResult::Edited(Some(MoveKind::undo(&before, &state.run.read(), &state.moves.narrated.log)))
}

pub(super) fn undo_all(state: &mut SharedState) -> EditResult {
    state.run.edit(|session| {
        while session.undo() {}
        session.seek_step(session.boot_steps());
    });
    state.reset_for_run();
    EditResult::NotEdited
}

/// Undoes or redoes an edit in both runs, and returns whether there was one.
pub(super) fn step_history(
    state: &mut SharedState,
    step: fn(&mut Session) -> bool,
    mirror: fn(&mut ComparisonRun),
) -> bool {
    let before = state.run.read().spec_without_cursor();
    if !state.run.edit(step) {
        return false;
    }
    state.notice = None;
    // With its switch off, *Play* cannot go on from a stopped clock. All that was done step by step is one edit.
    while state.shows_play_panel() && !state.is_inspecting() && state.run.read().world().is_manual() {
        if !state.run.edit(step) {
            state.switch_activity(Some(STEPS_PARAM));
            break;
        }
    }
    if state.run.read().has_setup_of(&before) {
        if let Some(comparison) = &mut state.comparison {
            mirror(comparison);
        }
    } else {
        state.moves.narrated.log.forget_changes();
        state.live_region.reset();
        state.open_comparison();
    }
    true
}
