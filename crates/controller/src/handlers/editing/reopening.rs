//! Edits that change the run's variant, seed or a setting.
//!
//! These cannot be applied to a running simulation, so the run is *reopened*: a new session repeats its actions from the start,
//! and omits those that no longer apply. [`adopt_reopened`] gives that session the user's branches and undo history. It is then
//! displayed in one of two ways:
//!
//! - [`reopen_at_same_time`] returns to the cursor's time and keeps the browser's history entry, as a slider needs.
//! - [`reopen()`] opens it at its start, in a new history entry.

use faultscope_framework::run::comparison::ComparisonSpec;
use faultscope_framework::run::move_log::{MoveKind, VARIANT_KEY};
use faultscope_framework::run::playback::{MAX_STEPS_PER_FRAME, PlaybackTarget};
use faultscope_framework::run::session::Session;
use faultscope_lab::control::{Control, ControlKind};
use faultscope_lab::open_error::OpenError;
use faultscope_lesson::narrator::reopen::{self, ReopenedRun};

use super::omissions::describe_omissions;
use super::{EditResult, omission_notice, push_run};
use crate::activity::Activity;
use crate::effect::Effect;
use crate::notice::Notice;
use crate::session_handle::SessionHandle;
use crate::state::{SelectionState, SharedState};

pub(super) fn adjust_setting(state: &mut SharedState, key: &'static str, value: &str) -> EditResult {
    let session = state.run.read();
    let is_slider_or_field = |control: &Control| {
        control.setting_key() == Some(key) && !matches!(control.kind, ControlKind::Switch(_))
    };
    let is_gradual =
        session.variant().controls(session.world(), session.settings()).iter().any(is_slider_or_field);
    let reopened = reopen::with_setting(&session, key, value);
    drop(session);
    if state.moves.adjusted != Some(key) {
        state.moves.adjusted = None;
    }
    let result = reopen_at_same_time(state, reopened, key);
    state.moves.adjusted = is_gradual.then_some(key);
    result
}

/// Reopens the run with another variant. In *Play*, the settings of its start become those of the other's.
pub(super) fn with_variant(state: &SharedState, id: &str) -> Result<ReopenedRun, OpenError> {
    reopen::with_variant(&state.run.read(), id, state.script())
}

pub(super) fn switch_variant(activity: &mut dyn Activity, state: &mut SharedState, id: &str) -> EditResult {
    let reopened = with_variant(state, id);
    let Some(script) = state.script() else {
        return reopen(state, reopened, Some(VARIANT_KEY));
    };
    let has_moved = script.start_actions(&state.run.read()) != state.run.read().run().actions().len();
    if has_moved {
        state.layout.overlay = None;
        state.selection = SelectionState::default();
        return reopen_at_same_time(state, reopened, VARIANT_KEY);
    }
    if let Some(mut session) = adopt_reopened(state, reopened) {
        if let Some(script) = state.script() {
            // Under the user's own settings the warm-up may never end, and the run then plays from its beginning.
            let _ = script.warm_up(&mut session);
        }
        state.layout.overlay = None;
        push_run(activity, state, session);
        state.play_if_motion_is_welcome();
    }
    EditResult::NotEdited
}

/// Replaces the displayed run by a reopened one and returns to the same time. A slider does this many times a
/// second, so it adds no history entry. `key` names what has changed.
pub(super) fn reopen_at_same_time(
    state: &mut SharedState,
    reopened: Result<ReopenedRun, OpenError>,
    key: &'static str,
) -> EditResult {
    let now_us = match state.player.playback.target() {
        PlaybackTarget::Time(at_us) => *at_us,
        _ => state.run.read().now_us(),
    };
    let Some(mut session) = adopt_reopened(state, reopened) else { return EditResult::NotEdited };
    let now_us = state.script().map_or(now_us, |script| reopen::resume_us(&session, script, now_us));
    if !session.advance(now_us, session.step_budget(MAX_STEPS_PER_FRAME)) {
        state.player.playback.set_target(PlaybackTarget::Time(now_us));
    }
    session.set_custom_names(state.run.read().custom_names().to_vec());
    let change = MoveKind::change(key, &state.run.read());
    state.run.edit(|current| *current = session);
    state.hide_future();
    state.live_region.reset();
    state.open_comparison();
    EditResult::Edited(Some(change))
}

/// Displays a reopened run, which plays if the displayed one did, or a notice if reopening failed. `key` names the
/// setting that has changed, if any, or the variant.
pub(super) fn reopen(
    state: &mut SharedState,
    reopened: Result<ReopenedRun, OpenError>,
    key: Option<&'static str>,
) -> EditResult {
    if let Some(session) = adopt_reopened(state, reopened) {
        state.moves.carry_over(key.map(|key| MoveKind::change(key, &state.run.read())), &session);
        let replays_moves = state.shows_play_panel() && state.player.is_idle;
        state.resumes_playback =
            (state.player.is_continuous() || replays_moves) && state.lesson.state.active().is_none();
        state.is_reopening = true;
        state.effects.push(Effect::ShowRun(SessionHandle::new(session)));
    }
    EditResult::NotEdited
}

/// Gives a reopened run the displayed run's branches, undo history and comparison, and reports errors and omissions.
fn adopt_reopened(state: &mut SharedState, reopened: Result<ReopenedRun, OpenError>) -> Option<Session> {
    let reopened = match state.script() {
        Some(_) => reopened.and_then(|it| it.retargeted(&state.run.read())),
        None => reopened,
    };
    let ReopenedRun { mut session, mut omitted } =
        reopened.inspect_err(|error| state.report_rejection(error)).ok()?;
    session.set_perspective(state.run.read().perspective());
    omitted.extend(session.restore_branches(state.run.read().saved_branches()));
    // A reopened comparison has no undo history, and would fall out of step.
    if state.comparison.is_none() {
        session.inherit_undo(&state.run.read(), state.moves.adjusted.is_some());
    }
    // Keep the comparison unless the run would be compared with itself.
    let versus = state.run.read().comparison().cloned();
    let own = ComparisonSpec::Variant(session.variant().info().id.to_owned());
    session.set_comparison(versus.filter(|versus| *versus != own));
    state.notice = match state.script() {
        // A student has chosen moves, but knows neither their syntax nor the settings of the start.
        Some(script) => {
            describe_omissions(script, &state.run.read(), &session, state.is_figure, state.environment.lang)
                .map(Notice::from)
        }
        None => omission_notice(state, &omitted),
    };
    Some(session)
}
