//! Monitors for AC1 to AC5 (Bernstein, Hadzilacos and Goodman 1987, 7.3), conservation of money, and the
//! drawbacks of 2PC: blocked participants and long-held locks.

mod transaction_tracker;

use faultscope_lab::prelude::*;
use faultscope_protocol::commit::{
    Commit, Decision, Message, Note, Params, Participant, Rule, Stable, TransactionId, Variant,
};
use faultscope_sim::TypedMonitor;
use serde::Serialize;

use self::transaction_tracker::{TRACKER_BYTES, TransactionEvent, TransactionHistory, TransactionTracker};
use super::query::{blocked_totals, decision_name};
use super::strings::{evidence, property, setting};
use super::{Node, Step, World};

/// Minimum hold time that the `long-locks` property reports.
pub(super) const LONG_LOCK_US: u64 = 300_000;

/// Time after a fault during which new transactions are exempt from AC4. It is extended while work delayed by
/// the fault is still pending.
const FAULT_GRACE_US: u64 = 2_000_000;

/// Returns the lab's properties, including `nonblocking` only for variants that claim it, and those about votes
/// or money only if there are any.
pub(super) fn all(settings: &Settings, params: &Params) -> Vec<Property> {
    let termination = TerminationMonitor {
        tracker: TransactionTracker::timed(),
        timeout_us: decision_timeout_us(settings),
        ..TerminationMonitor::default()
    };
    let always = |id, monitor| Property::new(id, PropertyKind::Always, monitor);
    let mut with_tracker = vec![
        always(property::AC1, TypedMonitor::serializable(TransactionTracker::default(), agreement)),
        always(property::AC2, TypedMonitor::serializable(TransactionTracker::default(), no_reversal)),
        always(property::AC3, TypedMonitor::serializable(TransactionTracker::default(), all_voted_yes)),
        always(
            property::AC4,
            TypedMonitor::serializable(FaultFreeCommitMonitor::default(), commits_without_faults),
        ),
        always(
            property::MONEY_CONSERVED,
            TypedMonitor::serializable(MoneyConservation::default(), money_conserved),
        ),
        property::AC5.eventually_on_request(termination, everyone_decides, |termination, _| {
            termination.open.values().min().copied()
        }),
    ];
    if params.variant == Variant::ThreePhase {
        let state = NonBlockingMonitor {
            tracker: TransactionTracker::timed(),
            bound_us: termination_bound_us(settings),
            ..NonBlockingMonitor::default()
        };
        with_tracker.insert(5, property::NONBLOCKING.always(state, nonblocking));
    }
    with_tracker.retain(|property| params.has_money || property.id != property::MONEY_CONSERVED.as_str());
    let sometimes = |id, monitor| Property::new(id, PropertyKind::Sometimes, monitor);
    let mut examples = vec![
        sometimes(property::BLOCKED, TypedMonitor::serializable((), blocked)),
        sometimes(property::LONG_LOCKS, TypedMonitor::serializable(LockHolders::new(), long_locks)),
    ];
    if params.variant == Variant::OnePhase {
        with_tracker
            .retain(|property| ![property::AC3.as_str(), property::AC4.as_str()].contains(&property.id));
        examples.clear();
    } else if !params.is_enabled(Rule::UncertainAsks) {
        examples
            .push(sometimes(property::HEURISTIC_OUTCOME, TypedMonitor::serializable((), heuristic_outcome)));
    }
    with_tracker
        .into_iter()
        .map(|property| property.with_snapshot_bytes(TRACKER_BYTES))
        .chain(examples)
        .collect()
}

/// Returns the time within which a 3PC participant that stays up must decide, allowing each peer in turn to
/// become the backup and crash.
fn termination_bound_us(settings: &Settings) -> u64 {
    let [vote_us, inquiry_us] = [setting::VOTE_TIMEOUT_US, setting::INQUIRY_US].map(|key| settings.read(key));
    let round_us = vote_us.saturating_add(inquiry_us.saturating_mul(3)).saturating_mul(2);
    round_us
        .saturating_mul(u64::from(settings.read(setting::PARTICIPANTS)) + 1)
        .saturating_add(decision_timeout_us(settings))
}

/// Returns the time after which an undecided process is overdue, allowing two expiries of each timer plus
/// message and disk latency.
fn decision_timeout_us(settings: &Settings) -> u64 {
    let timers_us =
        [setting::VOTE_TIMEOUT_US, setting::RETRY_US, setting::INQUIRY_US].map(|key| settings.read(key));
    let latencies_us = [engine::LATENCY_US, engine::DISK_US].map(|key| settings.read(key).1);
    2 * timers_us.iter().sum::<u64>()
        + 10 * latencies_us.iter().sum::<u64>()
        + settings.read(setting::PREPARE_WORK_US)
}

// ---------------------------------------------------------------------------------------------------------------
// AC1 to AC3

fn agreement(tracker: &mut TransactionTracker, world: World<'_>, step: Step<'_>) -> Observation {
    let check = |transaction, history: &TransactionHistory, event: TransactionEvent| {
        let (TransactionEvent::Decided(node, decision) | TransactionEvent::Reversed(node, decision)) = event
        else {
            return Observation::NotApplicable;
        };
        let decisions = history.decided.iter().chain(history.reversed.iter());
        let mut others = decisions.filter(|(other, _)| **other != node).peekable();
        if others.peek().is_none() {
            return Observation::NotApplicable;
        }
        match others.find(|(_, opposite)| **opposite != decision) {
            None => Observation::Held,
            Some((other, opposite)) => Observation::violated(evidence::Ac1 {
                transaction: &transaction,
                node: &node,
                decision: &decision_label(decision),
                other: &other,
                opposite: &decision_label(*opposite),
            }),
        }
    };
    check_events(tracker, world, step, check)
}

fn no_reversal(tracker: &mut TransactionTracker, world: World<'_>, step: Step<'_>) -> Observation {
    let check = |transaction, _: &TransactionHistory, event: TransactionEvent| match event {
        TransactionEvent::Decided(..) => Observation::Held,
        TransactionEvent::Reversed(node, decision) => Observation::violated(evidence::Ac2 {
            transaction: &transaction,
            node: &node,
            decision: &decision_label(decision),
        }),
        TransactionEvent::Began | TransactionEvent::VotedYes(_) => Observation::NotApplicable,
    };
    check_events(tracker, world, step, check)
}

fn all_voted_yes(tracker: &mut TransactionTracker, world: World<'_>, step: Step<'_>) -> Observation {
    let check = |transaction, history: &TransactionHistory, event: TransactionEvent| {
        let TransactionEvent::Decided(node, Decision::Commit) = event else {
            return Observation::NotApplicable;
        };
        match history.missing_yes() {
            None => Observation::Held,
            Some(missing) => Observation::violated(evidence::Ac3 {
                transaction: &transaction,
                node: &node,
                missing: &missing,
            }),
        }
    };
    check_events(tracker, world, step, check)
}

/// Records a step in the tracker and checks each resulting event against its transaction's history.
fn check_events(
    tracker: &mut TransactionTracker,
    world: World<'_>,
    step: Step<'_>,
    check: impl Fn(TransactionId, &TransactionHistory, TransactionEvent) -> Observation,
) -> Observation {
    let mut worst = Observation::NotApplicable;
    for (transaction, event) in tracker.observe(world, step) {
        let Some(history) = tracker.history(transaction) else { continue };
        worst = worst.combine(check(transaction, history, event));
    }
    worst
}

fn decision_label(decision: Decision) -> String {
    decision_name(decision).to_ascii_uppercase()
}

// ---------------------------------------------------------------------------------------------------------------
// AC4

/// Monitor state for AC4, which applies only to transactions unaffected by faults.
///
/// Timeouts are not faults, so a vote timeout shorter than a round trip violates AC4.
#[derive(Clone, Debug, Default, Hash, Serialize)]
struct FaultFreeCommitMonitor {
    tracker: TransactionTracker,
    exempt: VecSet<TransactionId>,
    last_fault_us: Option<u64>,
}

fn commits_without_faults(
    state: &mut FaultFreeCommitMonitor,
    world: World<'_>,
    step: Step<'_>,
) -> Observation {
    let events = state.tracker.observe(world, step);
    state.track_faults(world, step);
    let mut worst = Observation::NotApplicable;
    for (transaction, event) in events {
        if event == TransactionEvent::Began {
            state.begin(transaction, world, step.at_us);
        } else if !state.exempt.contains(&transaction)
            && let Some(history) = state.tracker.history(transaction)
        {
            worst = worst.combine(check_fault_free(transaction, history, event));
        }
    }
    worst
}

fn check_fault_free(
    transaction: TransactionId,
    history: &TransactionHistory,
    event: TransactionEvent,
) -> Observation {
    if !history.all_voted_yes() {
        return Observation::NotApplicable;
    }
    let abort = history.decided.iter().find(|(_, decision)| **decision == Decision::Abort);
    match (abort, event) {
        (Some((node, _)), _) => {
            Observation::violated(evidence::Ac4 { transaction: &transaction, node: &node })
        }
        (None, TransactionEvent::Decided(..)) => Observation::Held,
        _ => Observation::NotApplicable,
    }
}

impl FaultFreeCommitMonitor {
    fn track_faults(&mut self, world: World<'_>, step: Step<'_>) {
        if step.action.as_ref().is_some_and(|action| is_failure(action, world)) {
            self.last_fault_us = Some(step.at_us);
            self.exempt.extend(self.tracker.histories().map(|(transaction, _)| transaction));
        }
        if step.kind == StepKind::Lost
            && let Some(message) = step.message_body()
        {
            self.exempt.insert(message.transaction());
        }
    }

    fn begin(&mut self, transaction: TransactionId, world: World<'_>, at_us: u64) {
        let in_grace_period = self.last_fault_us.is_some_and(|fault_us| {
            at_us < fault_us + FAULT_GRACE_US || has_pending_work_from(world, fault_us)
        });
        // Configured background loss exempts only the transactions that actually lose a message.
        if in_grace_period || world.active_faults().iter().any(|fault| *fault != ActiveFault::Lossy) {
            self.exempt.insert(transaction);
        }
        let tracker = &self.tracker;
        self.exempt.retain(|&id| tracker.history(id).is_some());
    }
}

/// Returns whether a message or forced write from before `fault_us` is still pending, or any node is still
/// busy.
fn has_pending_work_from(world: World<'_>, fault_us: u64) -> bool {
    world.messages_in_flight().any(|flight| flight.sent_us <= fault_us)
        || world.nodes().any(|node| {
            node.busy_until_us() > world.now_us()
                || node.pending_writes().any(|write| write.force && write.issued_us <= fault_us)
        })
}

/// Returns whether `action` counts as a failure for AC4. This differs from [`Action::is_benign`], because firing
/// a timer early, or overriding a delay outside manual mode, can make a vote time out.
fn is_failure(action: &Action, world: World<'_>) -> bool {
    match action {
        Action::Fire { .. } => true,
        Action::Deliver(_) | Action::FinishWrite(_) => !world.is_manual(),
        Action::SetInboxOrder { .. } | Action::Automatic => false,
        _ => !action.is_benign(),
    }
}

// ---------------------------------------------------------------------------------------------------------------
// Money

/// Monitor state for conservation of money: each node's net durable balance change, and the share due to
/// partially decided transactions.
#[derive(Clone, Debug, Default, Hash, Serialize)]
struct MoneyConservation {
    tracker: TransactionTracker,
    changes: VecMap<NodeId, i128>,
    partial_changes: VecMap<TransactionId, i128>,
}

/// Returns whether no undecided participant can still commit. In one-phase commit, a crash loses a participant's changes
/// without any decision.
fn is_abandoned(world: World<'_>, transaction: TransactionId, history: &TransactionHistory) -> bool {
    let has_lost_changes = |id: &NodeId| {
        let participant = world.node(*id).and_then(|node| node.machine()?.as_participant());
        participant.is_none_or(|participant| !participant.transactions.contains_key(&transaction))
    };
    let restores_changes = |message: &Message| {
        matches!(message, Message::Execute { .. }) && message.transaction() == transaction
    };
    world.params().is_some_and(|params| params.variant == Variant::OnePhase)
        && history.parts.keys().filter(|id| !history.decided.contains_key(id)).all(has_lost_changes)
        && !world.messages_in_flight().any(|flight| restores_changes(flight.body))
}

fn money_conserved(money: &mut MoneyConservation, world: World<'_>, step: Step<'_>) -> Observation {
    let events = money.tracker.observe(world, step);
    if step.changes_disk
        && let Some(node) = step.node.and_then(|id| world.node(id))
    {
        money.changes.insert(node.id, change_on_disk(node));
    }
    let mut settled = None;
    for (transaction, event) in events {
        let Some(history) = money.tracker.history(transaction) else { continue };
        match history.partial_change() {
            0 => money.partial_changes.remove(&transaction),
            change => money.partial_changes.insert(transaction, change),
        };
        if matches!(event, TransactionEvent::Decided(..)) && history.is_settled() {
            settled = Some(transaction);
        }
    }
    for note in step.notes() {
        if let Note::Ended { transaction } = note {
            // All have acknowledged, so any participant still undecided will stay so.
            money.partial_changes.remove(transaction);
            settled = Some(*transaction);
        }
    }
    let is_abandoned = |transaction: &TransactionId| {
        money.tracker.history(*transaction).is_some_and(|history| is_abandoned(world, *transaction, history))
    };
    for transaction in Vec::from_iter(money.partial_changes.keys().copied().filter(is_abandoned)) {
        money.partial_changes.remove(&transaction);
        settled = Some(transaction);
    }
    let Some(transaction) = settled else { return Observation::NotApplicable };
    let partial_change: i128 = money.partial_changes.values().sum();
    match money.changes.values().sum::<i128>() - partial_change {
        0 => Observation::Held,
        change => Observation::violated(evidence::MoneyConserved {
            transaction: &transaction,
            change: &format!("{change:+}"),
        }),
    }
}

/// Returns the net change in a participant's durable balances since the run started.
fn change_on_disk(node: Node<'_>) -> i128 {
    let initial = node.params().map_or(0, |params| params.initial_balance);
    match node.durable() {
        Some(Stable::Participant(disk)) => {
            disk.balances.values().map(|&balance| i128::from(balance) - i128::from(initial)).sum()
        }
        _ => 0,
    }
}

// ---------------------------------------------------------------------------------------------------------------
// AC5

/// Monitor state for AC5.
#[derive(Clone, Debug, Default, Hash)]
struct TerminationMonitor {
    tracker: TransactionTracker,
    timeout_us: u64,
    /// The start time of each unfinished transaction, in microseconds.
    open: VecMap<TransactionId, u64>,
}

fn everyone_decides(termination: &mut TerminationMonitor, world: World<'_>, step: Step<'_>) -> Observation {
    let events = termination.tracker.observe(world, step);
    for (transaction, _) in &events {
        let history = termination.tracker.history(*transaction);
        match history.filter(|history| history.undecided().is_some()) {
            Some(history) => termination.open.insert(*transaction, history.began_us),
            None => termination.open.remove(transaction),
        };
    }
    let has_decided = events.iter().any(|(_, event)| matches!(event, TransactionEvent::Decided(..)));
    let timeout_us = termination.timeout_us;
    if step.kind == StepKind::Restart {
        // A restarted Paxos Commit coordinator need not decide the transactions it began.
        let tracker = &termination.tracker;
        termination
            .open
            .retain(|&open, _| tracker.history(open).is_some_and(|history| history.undecided().is_some()));
    }
    // In Paxos Commit another leader may finish a transaction, which its first coordinator then only forgets.
    let (tracker, open_count) = (&termination.tracker, termination.open.len());
    termination.open.retain(|&open, _| {
        let waiting = tracker.history(open).filter(|history| history.is_settled()).and_then(TransactionHistory::undecided);
        let machine = waiting.and_then(|id| world.node(id)).and_then(Node::machine);
        !matches!(machine, Some(Commit::Coordinator(coordinator)) if coordinator.disk.forgotten.contains(open))
    });
    match termination.open.values().find(|&&began_us| began_us + timeout_us < step.at_us) {
        Some(_) => Observation::Pending,
        _ if has_decided || termination.open.len() < open_count => Observation::Held,
        _ => Observation::NotApplicable,
    }
}

// Non-blocking termination

/// Monitor state holding the vote time of each uncertain participant that has not crashed since.
#[derive(Clone, Debug, Default, Hash)]
struct NonBlockingMonitor {
    tracker: TransactionTracker,
    bound_us: u64,
    waiting: VecMap<(TransactionId, NodeId), u64>,
}

fn nonblocking(state: &mut NonBlockingMonitor, world: World<'_>, step: Step<'_>) -> Observation {
    let mut has_decided = false;
    for (transaction, event) in state.tracker.observe(world, step) {
        match event {
            TransactionEvent::VotedYes(node) => {
                let history = state.tracker.history(transaction);
                if history.is_some_and(|history| history.yes_votes.get(&node) == Some(&step.at_us)) {
                    state.waiting.insert((transaction, node), step.at_us);
                }
            }
            TransactionEvent::Decided(node, _) => {
                has_decided |= state.waiting.remove(&(transaction, node)).is_some();
            }
            TransactionEvent::Began | TransactionEvent::Reversed(..) => {}
        }
    }
    if step.kind == StepKind::Crash {
        state.waiting.retain(|(_, node), _| Some(*node) != step.node);
    }
    let late = state.waiting.iter().find(|(_, since_us)| **since_us + state.bound_us < step.at_us);
    match late {
        Some((&(transaction, node), since_us)) => {
            let waited_ms = (step.at_us - since_us) / 1000;
            Observation::violated(evidence::Nonblocking {
                transaction: &transaction,
                node: &node,
                waited_ms: &waited_ms,
            })
        }
        None if has_decided => Observation::Held,
        None => Observation::NotApplicable,
    }
}

// Drawbacks of two-phase commit

/// Returns the step's node if it is a running participant.
fn step_participant<'a>(world: World<'a>, step: Step<'_>) -> Option<(NodeId, &'a Participant)> {
    let node = world.node(step.node?)?;
    Some((node.id, node.machine()?.as_participant()?))
}

fn blocked((): &mut (), world: World<'_>, step: Step<'_>) -> Observation {
    let notes = step.notes();
    let Some((id, participant)) = step_participant(world, step) else { return Observation::NotApplicable };
    notes.fold(Observation::NotApplicable, |worst, note| match *note {
        Note::Blocked { transaction, .. } => {
            let locks = participant.locked_by(transaction).len();
            if locks == 0 {
                return worst; // The decision arrived while the note waited for a disk write.
            }
            let (count, total_locks) = blocked_totals(world);
            let example = Observation::witnessed(evidence::Blocked {
                node: &id,
                transaction: &transaction,
                locks: &locks,
                count: &count,
                all: &total_locks,
            });
            worst.combine(example)
        }
        Note::VotedYes { .. } => worst.combine(Observation::Held),
        _ => worst,
    })
}

fn heuristic_outcome((): &mut (), _: World<'_>, step: Step<'_>) -> Observation {
    let report = step.notes().find_map(|note| match note {
        Note::HeuristicOutcome { transaction, participant } => {
            Some(Observation::witnessed(evidence::HeuristicOutcome { transaction, node: participant }))
        }
        _ => None,
    });
    report.unwrap_or(Observation::NotApplicable)
}

/// The YES vote time of each participant that still holds locks, by transaction.
type LockHolders = VecMap<TransactionId, VecMap<NodeId, u64>>;

/// Detects long-held locks. Reads the lock table rather than notes, because locks are released before the
/// outcome is durable.
fn long_locks(holders: &mut LockHolders, world: World<'_>, step: Step<'_>) -> Observation {
    let Some((id, participant)) = step_participant(world, step) else { return Observation::NotApplicable };
    let mut blocked = VecSet::new();
    for note in step.notes() {
        match *note {
            Note::VotedYes { transaction } => {
                holders.entry(transaction).or_default().entry(id).or_insert(step.at_us);
            }
            Note::Blocked { transaction, .. } => _ = blocked.insert(transaction),
            _ => {}
        }
    }
    let mut worst = Observation::NotApplicable;
    for (&transaction, since) in &mut *holders {
        let Some(&since_us) = since.get(&id) else { continue };
        let is_free = participant.locked_by(transaction).is_empty();
        if is_free {
            since.remove(&id);
        }
        if is_free || blocked.contains(&transaction) {
            worst = worst.combine(check_hold_time(transaction, id, step.at_us.saturating_sub(since_us)));
        }
    }
    holders.retain(|_, since| !since.is_empty());
    worst
}

fn check_hold_time(transaction: TransactionId, node: NodeId, held_us: u64) -> Observation {
    if held_us < LONG_LOCK_US {
        return Observation::Held;
    }
    Observation::witnessed(evidence::LongLocks {
        transaction: &transaction,
        node: &node,
        held_ms: &(held_us / 1000),
    })
}
