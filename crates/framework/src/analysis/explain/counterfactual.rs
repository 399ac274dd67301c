//! Counterfactual edits to a run spec.

use faultscope_lab::Lab;
use faultscope_sim::{Action, RunSpec, ScheduledAction, sort_by_time};

/// An edit that removes one possible cause from a run.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum CounterfactualEdit {
    /// Removes an action. Its repair remains as a no-op.
    RemoveAction(ScheduledAction),
    /// Lets pending writes survive a crash.
    KeepWrites {
        /// The crash action to modify.
        crash: ScheduledAction,
        /// The number of pending writes that survive.
        writes: u32,
    },
    /// Adds this action to drop a message that was delivered.
    DropMessage(ScheduledAction),
    /// Adds this action to deliver a message that was lost.
    DeliverMessage(ScheduledAction),
    /// Resets the setting with this key to its default.
    ResetSetting(String),
    /// Switches to the variant with this id.
    SwitchVariant(&'static str),
}

/// Applies `changes` to a run spec, or returns `None` if one does not apply.
pub(super) fn apply_changes(lab: &Lab, spec: &RunSpec, changes: &[CounterfactualEdit]) -> Option<RunSpec> {
    let mut spec = spec.clone();
    for change in changes {
        match change {
            CounterfactualEdit::RemoveAction(scheduled) => {
                let index = spec.actions.iter().position(|existing| existing == scheduled)?;
                let removed = spec.actions.remove(index);
                // Also remove the actions on a node that no longer joins.
                if let Action::Join(node) = removed.action {
                    spec.actions.retain(|later| later.action.node() != Some(node));
                }
            }
            CounterfactualEdit::KeepWrites { crash, writes } => {
                let existing = spec.actions.iter_mut().find(|existing| *existing == crash)?;
                if let Action::Crash { keep, .. } = &mut existing.action {
                    *keep = *writes;
                }
            }
            CounterfactualEdit::DropMessage(scheduled) | CounterfactualEdit::DeliverMessage(scheduled) => {
                spec.actions.push(scheduled.clone());
                sort_by_time(&mut spec.actions);
            }
            CounterfactualEdit::ResetSetting(key) => spec.settings.retain(|(existing, _)| existing != key),
            CounterfactualEdit::SwitchVariant(variant) => {
                let schema = lab.variant(variant)?.settings();
                // Drop the settings that the other variant lacks.
                spec.settings.retain(|(key, _)| schema.iter().any(|setting| setting.key == key));
                spec.variant = (*variant).to_owned();
            }
        }
    }
    Some(spec)
}
