//! Warnings about the actions that a run has reached, but that did nothing.

use faultscope_lab::i18n::{Lang, LocalizedText, fill};
use faultscope_sim::{Action, Run, SimState, Status, StepKind, World};

use super::moves::has_effect;
use crate::strings;

/// Returns a warning for each action without effect after step `start`, up to step `last`. This replays those steps, as far
/// as the last action.
pub fn warnings(run: &Run, start: u64, last: u64, lang: Lang) -> Vec<String> {
    let mut warnings = Vec::new();
    let Some(last_action) = run.actions().last() else { return warnings };
    let mut next = NextAction::of(run, &run.state_after(start));
    run.replay(start + 1, last.min(run.steps_until(last_action.time.at_us)), |state, step| {
        let NextAction { index, reason } = std::mem::replace(&mut next, NextAction::of(run, state));
        let reason = match (&step.action, step.kind) {
            (Some(Action::Join(_)), StepKind::Fault) => Some(strings::IGNORED_CANNOT_JOIN),
            (Some(Action::Load(_)), StepKind::Fault) => Some(strings::IGNORED_CANNOT_REQUEST),
            _ => reason,
        };
        let has_applied_action = state.actions_applied() > index;
        if has_applied_action && let Some(reason) = reason {
            let action = run.actions()[index].to_string();
            let reason = reason.get(lang);
            warnings.push(fill!(strings::IGNORED_ACTION, lang, action, reason));
        }
    });
    warnings
}

/// The action that a run applies next. Whether it does anything shows only in the state before it.
struct NextAction {
    /// Its index among the run's actions.
    index: usize,
    /// Why it would do nothing, if that is so.
    reason: Option<LocalizedText>,
}

impl NextAction {
    fn of(run: &Run, state: &SimState) -> Self {
        let index = state.actions_applied();
        let reason = run.actions().get(index).and_then(|it| obstacle(&it.action, &state.world));
        Self { index, reason }
    }
}

/// Returns why an action would do nothing in `world`, if that is so.
fn obstacle(action: &Action, world: &World) -> Option<LocalizedText> {
    if has_effect(action, world) {
        return None;
    }
    let status = action.node().map(|id| world.node(id).map_or(Status::Absent, |node| node.status));
    Some(match (action, status) {
        (Action::Heal | Action::HealPartition(_), _) => strings::IGNORED_NO_PARTITION,
        (Action::Partition { .. }, _) => strings::IGNORED_SEPARATED,
        (Action::Zone { .. }, _) => strings::IGNORED_ZONE,
        (Action::Release(_), _) => strings::IGNORED_NOT_HELD,
        (Action::Hold(_), _) => strings::IGNORED_HELD,
        (_, None) => strings::IGNORED_NO_MESSAGE,
        (_, Some(Status::Absent)) => strings::IGNORED_NOT_STARTED,
        (_, Some(Status::Down)) => strings::IGNORED_DOWN,
        (Action::FinishWrite(_), _) => strings::IGNORED_NO_WRITE,
        (_, Some(Status::Paused)) => strings::IGNORED_PAUSED,
        (Action::Fire { .. }, _) => strings::IGNORED_NO_TIMER,
        (_, Some(Status::Up)) => strings::IGNORED_RUNNING,
    })
}
