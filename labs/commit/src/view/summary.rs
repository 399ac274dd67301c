//! The figures of a run that lessons and the narrator test and quote.

use std::cmp::Ordering;

use faultscope_lab::prelude::*;
use faultscope_protocol::commit::{ACCEPTOR, CoordinatorTransaction, Decision, PARTICIPANT, Phase, State};

use super::history::TransferHistory;
use super::money::Money;
use crate::{Node, World, query};

/// Returns these figures. A list of nodes is `null` if it is empty.
///
/// - `total`, `missing`: the banks' money, and what it lacks of the original, in dollars. Services lack nothing.
/// - `blocked`, `in_doubt`: the numbers of banks that are blocked, and that have an undecided YES on disk.
/// - `blocked_banks`: the banks that have timed out in doubt, and the running ones in the same position.
/// - `committed`, `aborted`: the numbers of banks that have decided so on the transfer in focus, and not lost that.
/// - `committed_banks`, `committed_down`: the banks that have committed it, and whether they are all down.
/// - `no_votes`: the banks that voted NO on it.
/// - `declined`: whether it was not begun, because it was addressed to an earlier incarnation of the coordinator.
/// - `without_coordinator`: `COMMIT` or `ABORT`, if the latest transfer that began was decided without the coordinator.
/// - `begun`, `decision`, `resending`: whether the coordinator began it, what it decided, and whether its COMMIT lacks an ACK.
/// - `resent`: whether the coordinator has sent its COMMIT more than once.
/// - `resending_any`, `blocked_on_other`: whether any COMMIT lacks one, and the banks blocked on a transfer that is not in focus.
/// - `subject`: `earlier` or `later`, if the latest step concerned another transfer than the current one, or `several`.
///   It is `outgoing` if that is still in focus, although the user has requested another.
/// - `taken_over`: whether a backup or an acceptor has decided the transfer in focus.
/// - `missing_votes`, `missing_acks`: the nodes that the coordinator has not heard from about that step's transfer.
/// - `waiting`: the banks that hold a lock for that step's transfer, and have no decision.
/// - `down_in_doubt`: the banks that are down with an undecided YES.
/// - `unreachable`: the banks that are not running, or are partitioned from the coordinator.
/// - `has_majority`: whether a running acceptor reaches a majority of them. The coordinator counts as one.
/// - `unsaved`: the servers whose log survives only in memory, because their disk was wiped.
/// - `erased_banks`, `erased_coordinator`: the banks that have lost both memory and disk, and whether the coordinator has.
/// - `reused_id`: whether a client that lost both gave its latest request the ID of a finished transfer.
/// - `repeat`: whether the latest step delivered a message that its receiver already had.
/// - `late_decision`: whether a bank decided in that step, after it had had to ask.
pub(super) fn figures(world: World<'_>, history: &TransferHistory, money: &Money) -> Map<String, Value> {
    let focus = history.focus(world);
    let banks = |test: &dyn Fn(Node<'_>) -> bool| -> VecSet<NodeId> {
        world.servers().filter(|&node| node.role() == PARTICIPANT && test(node)).map(|node| node.id).collect()
    };
    let list = |nodes: VecSet<NodeId>| if nodes.is_empty() { Value::Null } else { json!(nodes) };
    let decision = |bank: Node<'_>| {
        focus.filter(|it| !it.forgotten_by.contains(&bank.id))?.decisions.get(&bank.id).copied()
    };
    let has_committed = |bank: Node<'_>| decision(bank) == Some(Decision::Commit);
    let is_in_doubt = |bank: Node<'_>| !query::in_doubt_on_disk(bank).is_empty();
    let is_cut_off = |bank: Node<'_>| !world.is_connected(NodeId::server(1), bank.id);
    let coordinator = world.servers().next().and_then(|node| node.machine()?.as_coordinator());
    let coordinated = |id| coordinator?.transactions.get(&id);
    let is_resending = |txn: &CoordinatorTransaction| txn.phase == Phase::Committing;
    let subject = history.subject.and_then(coordinated);
    let votes = banks(&|bank| subject.is_some_and(|txn| txn.votes.get(&bank.id) == Some(&None)));
    let acks = subject.into_iter().flat_map(CoordinatorTransaction::missing_acks).collect();
    let is_waiting = |bank: Node<'_>| {
        history.subject.and_then(|id| bank.machine()?.state(id)).is_some_and(State::is_uncertain)
    };
    let is_blocked_on_other = |bank: Node<'_>| {
        query::blocked_transaction(world, bank).zip(focus).is_some_and(|(id, shown)| id != shown.id)
    };
    let order = match history.subject_order(world) {
        Some(Ordering::Less) if history.subject == focus.map(|it| it.id) => Some("outgoing"),
        Some(Ordering::Less) => Some("earlier"),
        Some(Ordering::Greater) => Some("later"),
        _ => history.has_several_subjects.then_some("several"),
    };
    let has_taken_over = |node: Node<'_>| {
        decision(node).is_some()
            && (node.role() == ACCEPTOR || focus.is_some_and(|it| it.backups.contains(&node.id)))
    };
    let unsaved = world.servers().filter(|&node| node.has_lost_disk() && !query::entries(node).is_empty());
    let name = |decision| if decision == Decision::Commit { "COMMIT" } else { "ABORT" };
    merge_fields([json!({
        "total": money.total(),
        "missing": if query::has_money(world) { money.expected() - money.total() } else { 0 },
        "blocked": blocked_count(world),
        "blocked_banks": list(banks(&|bank| query::blocked_transaction(world, bank).is_some())),
        "in_doubt": banks(&is_in_doubt).len() as u64,
        "committed": banks(&has_committed).len() as u64,
        "aborted": banks(&|bank| decision(bank) == Some(Decision::Abort)).len() as u64,
        "committed_banks": list(banks(&has_committed)),
        "committed_down": banks(&|bank| has_committed(bank) && bank.status != Status::Down).is_empty(),
        "no_votes": list(banks(&|bank| focus.is_some_and(|it| it.no_votes.contains(&bank.id)))),
        "declined": focus.is_some_and(|transfer| transfer.is_stale && !transfer.has_begun),
        "without_coordinator": history.decision_without_coordinator().map(name),
        "begun": focus.is_some_and(|transfer| transfer.has_begun),
        "decision": focus.and_then(|it| it.decisions.get(&NodeId::server(1)).copied()).map(name),
        "resending": focus.and_then(|it| coordinated(it.id)).is_some_and(is_resending),
        "resent": focus.is_some_and(|it| it.has_resent),
        "resending_any": coordinator.is_some_and(|it| it.transactions.values().any(is_resending)),
        "blocked_on_other": list(banks(&is_blocked_on_other)),
        "taken_over": world.servers().any(has_taken_over),
        "subject": order,
        "waiting": list(banks(&is_waiting)),
        "missing_votes": list(votes),
        "missing_acks": list(acks),
        "down_in_doubt": list(banks(&|bank| bank.status == Status::Down && is_in_doubt(bank))),
        "unreachable": list(banks(&|bank| bank.status != Status::Up || is_cut_off(bank))),
        "has_majority": has_majority(world),
        "unsaved": list(unsaved.map(|node| node.id).collect()),
        "erased_banks": list(banks(&|bank| history.erased.contains(&bank.id))),
        "erased_coordinator": history.erased.contains(&NodeId::server(1)),
        "reused_id": history.is_id_reused,
        "repeat": history.is_repeat,
        "late_decision": history.is_late_decision,
    })])
}

fn has_majority(world: World<'_>) -> bool {
    let acceptors = || world.servers().filter(|node| node.role() != PARTICIPANT);
    let running = || acceptors().filter(|node| node.status == Status::Up).map(|node| node.id);
    running().any(|one| {
        2 * running().filter(|&other| world.is_connected(one, other)).count() > acceptors().count()
    })
}

pub(super) fn blocked_count(world: World<'_>) -> u64 {
    world.servers().filter_map(|node| query::blocked_transaction(world, node)).count() as u64
}
