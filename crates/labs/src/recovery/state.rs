//! Node state as JSON for traces and the inspector, and accessors used by rendering and properties.

use faultscope_framework::lab::ConservedQuantity;
use faultscope_protocol::recovery::{
    Account, BankBranch, BranchStorage, CheckpointMethod, Client, Event, RecoveryNode,
};
use serde_json::{Map, Value, json};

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

/// Returns a node's state as JSON fields.
pub(super) fn state(node: Node<'_>) -> Map<String, Value> {
    let mut state = Map::new();
    let mut put = |key: &str, value: Value| drop(state.insert(key.to_owned(), value));
    match node.machine() {
        Some(RecoveryNode::Client(Client { orders, cash, queue })) => {
            put("role", json!("client"));
            put("cash", json!(cash));
            put("orders", json!(orders));
            put("queue", json!(queue.len() as u64));
            return state;
        }
        Some(RecoveryNode::Branch(branch)) => {
            put("balance", json!(branch.account.balance));
            put("paid_out", json!(branch.account.paid_out));
            put("phase", json!(phase(node, branch)));
            for (peer, link) in &branch.account.links {
                put(&format!("{peer}"), json!({ "sent": link.sent, "received": link.received }));
            }
        }
        None => {}
    }
    put("role", json!(if node.id.is_client() { "client" } else { "branch" }));
    if let Some(saved) = storage(node) {
        put("life", json!(saved.incarnation));
        put("line", json!(saved.recovery_line));
        put(
            "checkpoints",
            saved.checkpoints.iter().map(|checkpoint| json!(checkpoint.restored().balance)).collect(),
        );
        let in_flight = saved.checkpoints.last().map(|checkpoint| checkpoint.channels.values().sum::<u32>());
        put("moving", json!(in_flight));
        put("log", saved.log.iter().map(|event| json!(format_event(event))).collect());
    }
    state
}

/// Returns the name of a branch's checkpointing phase.
pub(super) fn phase(node: Node<'_>, branch: &BankBranch) -> &'static str {
    let is_two_phase = node.params().is_some_and(|params| params.method == CheckpointMethod::TwoPhase);
    match branch {
        BankBranch { recording: Some(_), .. } => "recording",
        BankBranch { tentative: Some(_), .. } if is_two_phase => "silent",
        _ => "open",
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

/// Returns a branch's share of the conserved total: its balance plus the cash withdrawn.
pub(super) fn conserved_quantity(node: Node<'_>) -> Option<ConservedQuantity> {
    let account = match branch(node) {
        Some(branch) => branch.account.clone(),
        None => recoverable_account(storage(node)?)?,
    };
    let links = account.links.iter().map(|(&peer, link)| (peer, link.sent.into(), link.received.into()));
    Some(ConservedQuantity {
        balance: u64::from(account.balance) + u64::from(account.paid_out),
        transfers: links.collect(),
    })
}
