//! Typed reads of the nodes' state, shared by the properties, the view and the experiments.

use faultscope_protocol::recovery::{
    Account, BankBranch, BranchStorage, CheckpointMethod, Event, RecoveryNode,
};
use serde::Serialize;

use super::Node;

/// Returns a branch's durable state, including writes still in progress.
pub(super) fn storage(node: Node<'_>) -> Option<&BranchStorage> {
    match node.machine() {
        Some(RecoveryNode::Branch(branch)) => Some(&branch.saved),
        Some(RecoveryNode::Client(_)) => None,
        None => node.durable().map(|stable| &stable.saved).filter(|_| !node.id.is_client()),
    }
}

/// Returns the node's state if it is a running branch.
pub(super) fn branch(node: Node<'_>) -> Option<&BankBranch> {
    match node.machine() {
        Some(RecoveryNode::Branch(branch)) => Some(branch),
        _ => None,
    }
}

/// Returns whether a running branch has sent money since its latest checkpoint.
pub(super) fn has_unsaved_transfer(node: Node<'_>) -> bool {
    let Some(branch) = branch(node) else { return false };
    let Some(latest) = branch.saved.checkpoints.last() else { return false };
    branch.account.links.iter().any(|(&peer, link)| link.sent > latest.account.link(peer).sent)
}

/// Returns whether a running branch's account differs from its latest checkpoint.
pub(super) fn has_unsaved_work(node: Node<'_>) -> bool {
    branch(node).is_some_and(|branch| {
        branch.saved.checkpoints.last().is_some_and(|latest| latest.restored() != branch.account)
    })
}

/// A branch's progress in taking a checkpoint.
#[derive(Serialize)]
#[serde(rename_all = "lowercase")]
pub(super) enum Phase {
    Recording,
    Tentative,
    Running,
}

/// Returns a branch's checkpointing phase.
pub(super) fn phase(node: Node<'_>, branch: &BankBranch) -> Phase {
    let is_two_phase = node.params().is_some_and(|params| params.method == CheckpointMethod::TwoPhase);
    match branch {
        BankBranch { recording: Some(_), .. } => Phase::Recording,
        BankBranch { tentative: Some(_), .. } if is_two_phase => Phase::Tentative,
        _ => Phase::Running,
    }
}

/// Formats a logged event: `−20` for an order and `+20` for an incoming transfer.
pub(super) fn format_event(event: &Event) -> String {
    match event {
        Event::Order { order, .. } => format!("−{}", order.amount()),
        Event::Money { amount, .. } => format!("+{amount}"),
    }
}

/// Returns the account that a branch would recover from its newest checkpoint and log.
pub(super) fn recoverable_account(saved: &BranchStorage) -> Option<Account> {
    let mut account = saved.checkpoints.last()?.restored();
    saved.log.iter().for_each(|&event| account.apply(event));
    Some(account)
}
