//! Finds the delivered and randomly lost messages in a step's causal past.

use faultscope_core::NodeId;
use faultscope_core::collections::{VecMap, VecSet, sort_by_key};
use faultscope_sim::{Action, ActionTime, DeliveryOutcome, MessageId, Run, ScheduledAction, StepKind};

use super::{CauseFactor, CounterfactualEdit};

const MAX_LOOKBACK_STEPS: u64 = 20_000;

struct StepRecord {
    step: u64,
    at_us: u64,
    kind: StepKind,
    node: Option<NodeId>,
    message: Option<u64>,
    is_action: bool,
    is_random_loss: bool,
    has_note: bool,
    sent: Vec<u64>,
}

/// Returns the messages that may have caused step `last`, each as its receiver and an edit that reverses its
/// outcome.
///
/// The nodes in `evidence_nodes` count as part of the causal past even if they sent nothing, and messages to them
/// come first. Ties favour messages that produced a note or were lost, then the most recent.
pub(super) fn messages(run: &Run, last: u64, evidence_nodes: &[NodeId]) -> Vec<(NodeId, CauseFactor)> {
    let first = last.saturating_sub(MAX_LOOKBACK_STEPS) + 1;
    let mut names: VecMap<u64, MessageId> = VecMap::new();
    names.extend(
        run.state_after(first - 1)
            .world
            .messages_in_flight()
            .map(|message| (message.id, message.message_id())),
    );
    let mut recorded = Vec::new();
    run.replay(first, last, |state, step| {
        for sent in &step.sent {
            names.insert(sent.id, MessageId { from: sent.from, to: sent.to, ordinal: sent.ordinal });
        }
        recorded.push(StepRecord {
            step: step.number,
            at_us: step.at_us,
            kind: step.kind,
            node: step.node,
            message: step.message,
            is_action: step.action.is_some(),
            is_random_loss: step.kind == StepKind::Lost
                && state
                    .world
                    .recently_dropped()
                    .last()
                    .is_some_and(|lost| lost.message.outcome == DeliveryOutcome::Lost),
            has_note: !step.notes.is_empty(),
            sent: step.sent.iter().map(|sent| sent.id).collect(),
        });
    });
    let mut nodes: VecSet<NodeId> = evidence_nodes.iter().copied().collect();
    let mut messages: VecSet<u64> = VecSet::new();
    let mut found = Vec::new();
    for recorded in recorded.iter().rev() {
        let is_in_causal_past = recorded.step == last
            || recorded.node.is_some_and(|node| nodes.contains(&node))
            || recorded.sent.iter().any(|id| messages.contains(id));
        if !is_in_causal_past {
            continue;
        }
        if recorded.kind != StepKind::Lost {
            nodes.extend(recorded.node);
            messages.extend(recorded.message);
        }
        let is_candidate =
            !recorded.is_action && (recorded.kind == StepKind::Deliver || recorded.is_random_loss);
        let Some(name) = recorded.message.filter(|_| is_candidate).and_then(|id| names.get(&id)) else {
            continue;
        };
        let rank = (!evidence_nodes.contains(&name.to), !(recorded.has_note || recorded.is_random_loss));
        found.push((rank, name.to, reversing_factor(run, recorded, *name)));
    }
    sort_by_key(&mut found, |(rank, ..)| *rank);
    found.into_iter().map(|(_, node, factor)| (node, factor)).collect()
}

/// Builds the edit that reverses a message's outcome, scheduled just before its step.
fn reversing_factor(run: &Run, recorded: &StepRecord, name: MessageId) -> CauseFactor {
    let earlier = run.index().partition_point(|entry| entry.at_us < recorded.at_us) as u64;
    let time = ActionTime { at_us: recorded.at_us, after_steps: (recorded.step - 1 - earlier) as u32 };
    let change = match recorded.kind {
        StepKind::Lost => {
            CounterfactualEdit::DeliverMessage(ScheduledAction { time, action: Action::Deliver(name) })
        }
        _ => CounterfactualEdit::DropMessage(ScheduledAction { time, action: Action::Drop(name) }),
    };
    CauseFactor { step: recorded.step, at_us: recorded.at_us, change }
}
