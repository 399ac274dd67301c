//! Rollback recovery properties, checked after every step against durable state, live state and client
//! responses.

use faultscope_lab::prelude::*;
use faultscope_protocol::recovery::{
    Account, BranchStorage, CheckpointMethod, Message, OPENING_BALANCE, Reply,
};

use super::query::{branch, recoverable_account};
use super::strings::{evidence, property};
use super::{Node, Step, World};

/// Returns the properties shared by all variants.
pub(super) fn all() -> Vec<Property> {
    vec![
        property::CUT_CONSISTENT.always(0, cut_consistent),
        property::MONEY_CONSERVED.always(0, money_conserved),
        property::NO_ORPHAN.always((), no_orphan),
        property::PERMANENT_KEPT.always(VecMap::new(), permanent_kept),
        property::ANSWERS_KEPT.always(VecMap::new(), answers_kept),
        property::MONEY_MOVING.sometimes(0, money_in_flight),
        property::OTHERS_GO_BACK.sometimes(VecMap::new(), cascading_rollback),
    ]
}

/// A global checkpoint: one account per branch, and the amount in flight between them.
struct GlobalCheckpoint {
    accounts: Vec<(NodeId, Account)>,
    in_flight: u64,
}

fn durable_storage(node: Node<'_>) -> Option<&BranchStorage> {
    node.durable().map(|stable| &stable.saved).filter(|saved| !saved.checkpoints.is_empty())
}

/// Returns the cut that `step` made durable, if any.
///
/// With coordination this is a new permanent checkpoint; otherwise it is the state from which each branch
/// would recover. `line` is the number of the last checkpoint examined.
fn completed_cut(line: &mut u32, world: World<'_>, step: Step<'_>) -> Option<GlobalCheckpoint> {
    let node = step.node.filter(|id| step.changes_disk && !id.is_client())?;
    let params = world.node(node)?.params()?;
    let mut accounts = Vec::new();
    if !params.is_coordinated() {
        for server in world.servers() {
            accounts.push((server.id, recoverable_account(durable_storage(server)?)?));
        }
        let in_flight = in_flight_amount(&accounts);
        return Some(GlobalCheckpoint { accounts, in_flight });
    }
    let coordinator = world.servers().next().filter(|coordinator| coordinator.id == node)?;
    let newest = durable_storage(coordinator)?.recovery_line;
    if newest <= *line {
        return None;
    }
    *line = newest;
    let mut channel_state = 0;
    for server in world.servers() {
        let saved = durable_storage(server)?;
        let checkpoint = saved.checkpoints.iter().find(|checkpoint| checkpoint.number == newest)?;
        channel_state += checkpoint.channels.values().map(|&amount| u64::from(amount)).sum::<u64>();
        accounts.push((server.id, checkpoint.account.clone()));
    }
    // With markers, use the recorded channel state. Otherwise senders retransmit whatever was not received.
    let in_flight =
        if params.method == CheckpointMethod::Markers { channel_state } else { in_flight_amount(&accounts) };
    Some(GlobalCheckpoint { accounts, in_flight })
}

/// Returns the amount sent but not received according to `accounts`.
fn in_flight_amount(accounts: &[(NodeId, Account)]) -> u64 {
    channel_totals(accounts).map(|(_, _, sent, received)| u64::from(sent.saturating_sub(received))).sum()
}

/// Returns `(sender, receiver, sent, received)` for every channel.
fn channel_totals(accounts: &[(NodeId, Account)]) -> impl Iterator<Item = (NodeId, NodeId, u32, u32)> {
    accounts.iter().flat_map(move |(from, sender)| {
        let others = accounts.iter().filter(move |(to, _)| to != from);
        others.map(move |(to, receiver)| (*from, *to, sender.link(*to).sent, receiver.link(*from).received))
    })
}

/// Checks that no cut records a transfer as received but not as sent.
fn cut_consistent(line: &mut u32, world: World<'_>, step: Step<'_>) -> Observation {
    let Some(cut) = completed_cut(line, world, step) else { return Observation::NotApplicable };
    match channel_totals(&cut.accounts).find(|(_, _, sent, received)| received > sent) {
        Some((from, to, sent, received)) => Observation::violated(evidence::CutConsistent {
            from: &from,
            to: &to,
            amount: &(received - sent),
        }),
        None => Observation::Held,
    }
}

/// Checks that a cut's balances, in-flight transfers and withdrawals sum to the initial total.
fn money_conserved(line: &mut u32, world: World<'_>, step: Step<'_>) -> Observation {
    let Some(cut) = completed_cut(line, world, step) else { return Observation::NotApplicable };
    let saved = |(_, account): &(NodeId, Account)| u64::from(account.balance) + u64::from(account.paid_out);
    let sum = cut.accounts.iter().map(saved).sum::<u64>() + cut.in_flight;
    let initial_total = u64::from(OPENING_BALANCE) * cut.accounts.len() as u64;
    if sum == initial_total {
        Observation::Held
    } else {
        Observation::violated(evidence::MoneyConserved { sum: &sum, all: &initial_total })
    }
}

/// Checks that a branch which knows a peer's current incarnation has not received more than that peer has
/// sent.
fn no_orphan((): &mut (), world: World<'_>, step: Step<'_>) -> Observation {
    let Some(id) = step.node.filter(|id| !id.is_client()) else { return Observation::NotApplicable };
    let Some(receiver) = world.node(id).and_then(branch) else { return Observation::NotApplicable };
    for other in world.servers().filter(|other| other.id != id) {
        let Some(sender) = branch(other) else { continue };
        let knows_incarnation =
            receiver.saved.peer_incarnations.get(&other.id).copied().unwrap_or(0) == sender.saved.incarnation;
        let (sent, received) = (sender.account.link(id).sent, receiver.account.link(other.id).received);
        if knows_incarnation && received > sent {
            return Observation::violated(evidence::NoOrphan {
                node: &id,
                from: &other.id,
                amount: &(received - sent),
            });
        }
    }
    let message = step.message_body();
    if matches!(message, Some(Message::Money { .. })) {
        Observation::Held
    } else {
        Observation::NotApplicable
    }
}

/// Checks that no branch rolls back past a durable permanent checkpoint.
fn permanent_kept(lines: &mut VecMap<NodeId, u32>, world: World<'_>, step: Step<'_>) -> Observation {
    let Some(node) = step.node.filter(|id| !id.is_client()).and_then(|id| world.node(id)) else {
        return Observation::NotApplicable;
    };
    let known = lines.entry(node.id).or_default();
    if let Some(branch) = branch(node).filter(|branch| branch.saved.recovery_line < *known) {
        return Observation::violated(evidence::PermanentKept {
            node: &node.id,
            from: known,
            to: &branch.saved.recovery_line,
        });
    }
    match durable_storage(node).map(|saved| saved.recovery_line) {
        Some(line) if line > *known => {
            *known = line;
            Observation::Held
        }
        _ => Observation::NotApplicable,
    }
}

/// Checks that a branch never forgets an order that it answered, which would allow double spending.
fn answers_kept(
    answered: &mut VecMap<(NodeId, NodeId), u32>,
    world: World<'_>,
    step: Step<'_>,
) -> Observation {
    let reply = step.reply();
    if let (Some(Reply::Done { branch, number }), Some(client)) = (reply, step.node) {
        answered.insert((*branch, client), *number);
    }
    let branch_id = match reply {
        Some(Reply::Done { branch, .. }) => Some(*branch),
        _ => step.node,
    };
    let Some(branch) = branch_id.and_then(|id| world.node(id)).and_then(branch) else {
        return Observation::NotApplicable;
    };
    let has_forgotten = |&(&(known, client), &number): &(&(NodeId, NodeId), &u32)| {
        Some(known) == branch_id
            && branch.account.served.get(&client).is_none_or(|served| served.number < number)
    };
    match answered.iter().find(has_forgotten) {
        Some((&(node, client), _)) => {
            Observation::violated(evidence::AnswersKept { node: &node, client: &client })
        }
        None if reply.is_some() => Observation::Held,
        None => Observation::NotApplicable,
    }
}

/// Detects when a cut contains money in flight.
fn money_in_flight(line: &mut u32, world: World<'_>, step: Step<'_>) -> Observation {
    match completed_cut(line, world, step) {
        Some(cut) if cut.in_flight > 0 => {
            Observation::witnessed(evidence::MoneyMoving { amount: &cut.in_flight })
        }
        _ => Observation::NotApplicable,
    }
}

/// Detects when a branch rolls back without having crashed.
fn cascading_rollback(
    incarnations: &mut VecMap<NodeId, u32>,
    world: World<'_>,
    step: Step<'_>,
) -> Observation {
    let Some(node) = step.node.and_then(|id| world.node(id)) else { return Observation::NotApplicable };
    let Some(incarnation) = branch(node).map(|branch| branch.saved.incarnation) else {
        return Observation::NotApplicable;
    };
    let known = incarnations.insert(node.id, incarnation).unwrap_or(0);
    if incarnation > known && step.kind == StepKind::Deliver {
        Observation::witnessed(evidence::OthersGoBack { node: &node.id })
    } else {
        Observation::NotApplicable
    }
}
