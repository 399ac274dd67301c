//! The properties of each challenge. Apart from program errors and what a program reports, they judge only
//! what clients observe.

pub(super) mod failure;
pub(super) mod gossip_glomers;
pub(super) mod kafka;
pub(super) mod maelstrom;
mod majority;
pub(super) mod monotonic;
pub(super) mod program_kind;
mod raft;
mod stable_latency;
pub(super) mod transactions;

use std::hash::Hash;
use std::sync::Arc;

use faultscope_core::Reply as _;
use faultscope_history::workload::counter::{Convergence, CounterChecker};
use faultscope_history::workload::set::{ReadAnomaly, SetChecker};
use faultscope_history::workload::transactions::Model;
use faultscope_history::workload::unique_ids::IdChecker;
use faultscope_lab::linearizability::HistoryAdapter;
use faultscope_lab::prelude::*;
use faultscope_sim::{Monitor, StableHasher};

use super::protocol::client::{expected_reply, request_body};
use super::protocol::{
    Answer, Challenge, Note, Operation, Params, PlaygroundNode, Reply, Request, abbreviate, is_same_json,
    message_id,
};
use super::strings::{self, evidence, property};
use super::{Step, World};

/// The time without a success after which a server or a kind of operation counts as stalled, in microseconds.
const STALL_US: u64 = 3_000_000;

/// Creates all properties of a challenge. Only transactions have a consistency model.
///
/// A store may refuse requests while it has no leader, and a send or a transaction may lose a conflict, so these need not
/// be `available`. Some challenges have no `monotonic` property: payloads and ids have no order, the consistency model
/// decides what a transaction may read, and Raft has stronger properties.
pub(super) fn all(params: &Params, model: Option<Model>) -> Vec<Property> {
    match params.challenge {
        Challenge::Echo => after_basic([vec![
            property::AVAILABLE.always(false, available),
            eventually(property::RESPONSIVE, AvailabilityGoal::of_each_server()),
        ]]),
        Challenge::UniqueIds => after_basic([vec![
            property::AVAILABLE.always(false, available),
            property::UNIQUE.always(IdChecker::default(), unique),
            eventually(property::RESPONSIVE, AvailabilityGoal::of_each_server()),
            majority_serves(),
        ]]),
        Challenge::Broadcast => after_basic([vec![
            property::AVAILABLE.always(false, available),
            property::INTEGRITY.always(SetChecker::default(), integrity),
            eventually(property::DELIVERED, BroadcastDeliveryGoal::default()),
            majority_serves(),
            monotonic(property::MONOTONIC_MESSAGES),
        ]]),
        Challenge::Counter => after_basic([vec![
            property::AVAILABLE.always(false, available),
            property::NO_OVERCOUNT.always(CounterChecker::default(), no_overcount),
            eventually(property::CONVERGES, CounterConvergenceGoal::default()),
            majority_serves(),
            monotonic(property::MONOTONIC_VALUE),
        ]]),
        Challenge::Kafka => {
            after_basic([kafka::all(), vec![majority_serves(), monotonic(property::MONOTONIC_OFFSETS)]])
        }
        Challenge::Transactions => {
            after_basic([model.map(transactions::all).unwrap_or_default(), vec![majority_serves()]])
        }
        Challenge::LeaderElection => after_basic([vec![
            property::AVAILABLE.always(false, available),
            property::ONE_LEADER.always(PersistentMap::default(), one_leader),
            property::FAILOVER.always((), majority::failover),
            eventually(property::AGREEMENT, LeaderAgreementGoal::default()),
            property::MAJORITY_ELECTS.always(VecMap::new(), majority::elects),
            monotonic(property::MONOTONIC_TERM),
        ]]),
        Challenge::KeyValue => {
            let entries = property::SAME_ENTRIES.always(PersistentMap::default(), same_entries);
            after_basic([store(), vec![majority_serves(), entries]])
        }
        Challenge::Raft => after_basic([raft::all(params.part), vec![majority_serves()]]),
    }
}

/// Returns the properties of every challenge, followed by these.
fn after_basic<const N: usize>(lists: [Vec<Property>; N]) -> Vec<Property> {
    let mut properties =
        vec![property::NO_ERRORS.always((), no_errors), property::VALID_REPLIES.always((), valid_replies)];
    for list in lists {
        properties.extend(list);
    }
    properties
}

fn majority_serves() -> Property {
    property::MAJORITY_SERVES.always(majority::Service::default(), majority::serves)
}

fn monotonic(id: PropertyId) -> Property {
    id.always(monotonic::Answers::default(), monotonic::advances)
}

/// Returns the properties that the clients of a key-value store can observe.
fn store() -> Vec<Property> {
    let adapter = HistoryAdapter::<PlaygroundNode> { operation: key_operation, result: key_result };
    vec![
        linearizability::property(adapter),
        eventually(property::PROGRESS, AvailabilityGoal::of_each(&["write", "read", "cas"])),
    ]
}

/// Checks that every report for an index has the same value. Keeps each index's value and who first reported it.
fn same_entries(
    entries: &mut PersistentMap<u64, (Arc<str>, NodeId)>,
    _: World<'_>,
    step: Step<'_>,
) -> Observation {
    let mut observation = Observation::NotApplicable;
    for note in step.notes() {
        let (Note::Applied { index, value, .. }, Some(node)) = (note, step.node) else { continue };
        match entries.get(index) {
            Some((other, first)) if !is_same_json(other, value) => {
                return Observation::violated(evidence::SameEntries {
                    index,
                    first,
                    other: &differing_part(other, value),
                    node: &node,
                    value: &differing_part(value, other),
                });
            }
            Some(_) => observation = Observation::Held,
            None => drop(entries.insert(*index, (value.clone(), node))),
        }
    }
    observation
}

/// Checks that every request succeeds, until a fault other than a partition between servers.
fn totally_available(is_excused: &mut bool, world: World<'_>, step: Step<'_>) -> Observation {
    *is_excused |= match &step.action {
        Some(Action::Partition { from, to, .. }) => {
            to.is_empty() || !from.iter().chain(to).all(|id| world.config().servers.contains(id))
        }
        Some(Action::Heal | Action::HealPartition(_)) => false,
        _ => is_fault(step),
    };
    match step.reply().filter(|_| !*is_excused && !world.is_manual()) {
        Some(reply) if reply.is_ok() => Observation::Held,
        Some(reply)
            if reply.answer != Answer::Malformed && !world.active_faults().contains(&ActiveFault::Lossy) =>
        {
            let [outcome, outcome_zh] = &describe_response(reply);
            Observation::violated(evidence::TotalAvailability {
                outcome,
                outcome_zh,
                node: &reply.request.server,
                request: &request_body(reply.request.operation, reply.msg_id),
            })
        }
        _ => Observation::NotApplicable,
    }
}

/// Shortens `text`, but keeps the place where it first differs from `other`.
fn differing_part(text: &str, other: &str) -> String {
    const MAX_CHARS: usize = 80;
    let common = text.chars().zip(other.chars()).take_while(|(one, other)| one == other).count();
    let skipped = if common < MAX_CHARS - 10 { 0 } else { common - MAX_CHARS / 2 };
    let rest: String = text.chars().skip(skipped).collect();
    format!("{}{}", if skipped > 0 { "…" } else { "" }, abbreviate(&rest, MAX_CHARS))
}

/// Returns a part of some evidence in English and in Chinese, because a monitor does not know the reader's language.
fn translations(describe: &dyn Fn(Lang) -> String) -> [String; 2] {
    [Lang::En, Lang::Zh].map(describe)
}

/// Says how a server responded to a request that did not succeed, in both [`translations`].
fn describe_response(reply: &Reply) -> [String; 2] {
    let text = if reply.answer == Answer::Timeout { strings::NO_REPLY } else { strings::REPLIED };
    translations(&|lang| fill!(text, lang, reply = reply.excerpt))
}

fn key_operation(request: &Request) -> Option<(String, KeyOperation)> {
    let (key, operation) = match request.operation {
        Operation::ReadKey { key } => (key, KeyOperation::Read),
        Operation::Write { key, value } => (key, KeyOperation::Write(value)),
        Operation::CompareAndSet { key, from, to } => (key, KeyOperation::CompareAndSet(from, to)),
        _ => return None,
    };
    Some((format!("k{key}"), operation))
}

const fn key_result(reply: &Reply) -> Option<KeyResult> {
    match reply.answer {
        Answer::Value(value) => Some(KeyResult::Found(Some(value))),
        Answer::Missing => Some(KeyResult::Found(None)),
        Answer::Mismatch => Some(KeyResult::Mismatch),
        Answer::Done => Some(KeyResult::Written),
        _ => None,
    }
}

const fn history_outcome(outcome: Outcome) -> faultscope_history::CompletionStatus {
    match outcome {
        Outcome::Ok => faultscope_history::CompletionStatus::Ok,
        Outcome::Fail => faultscope_history::CompletionStatus::Failed,
        Outcome::Info => faultscope_history::CompletionStatus::Unknown,
    }
}

/// Returns whether a step injects or repairs a fault.
fn is_fault(step: Step<'_>) -> bool {
    step.action.as_ref().is_some_and(|action| !matches!(action, Action::Command { .. } | Action::Load(_)))
}

fn no_errors((): &mut (), world: World<'_>, step: Step<'_>) -> Observation {
    let Some((id, server)) = step.node.and_then(|id| Some((id, world.node(id)?.machine()?.server()?))) else {
        return Observation::NotApplicable;
    };
    let Some(failure) = server.failure() else { return Observation::Held };
    let line = failure.line.map(|line| format!(" (node.js:{line})")).unwrap_or_default();
    let uses_stdio = world.params().is_some_and(|it| it.program.uses_stdio());
    // Maelstrom's libraries have a handler for each type of message.
    let handler = server.call.message_type().filter(|_| uses_stdio);
    let location = format!("{}{line}", handler.as_deref().unwrap_or(server.call.handler(uses_stdio)));
    Observation::violated(evidence::NoErrors {
        node: &id,
        location: &location,
        step: &step.number,
        error: &failure::describe(failure, Lang::En),
        error_zh: &failure::describe(failure, Lang::Zh),
    })
}

fn valid_replies((): &mut (), _: World<'_>, step: Step<'_>) -> Observation {
    match step.reply() {
        Some(Reply { request, msg_id, answer: Answer::Malformed, excerpt }) => {
            Observation::violated(evidence::ValidReplies {
                node: &request.server,
                reply: excerpt,
                expected: &expected_reply(request.operation, *msg_id),
            })
        }
        Some(reply) if reply.answer != Answer::Timeout => Observation::Held,
        _ => Observation::NotApplicable,
    }
}

/// Checks that every request succeeds until the first fault.
fn available(had_fault: &mut bool, world: World<'_>, step: Step<'_>) -> Observation {
    *had_fault |= is_fault(step);
    let Some(reply) = step.reply().filter(|_| !*had_fault && !world.is_manual()) else {
        return Observation::NotApplicable;
    };
    match reply.answer {
        // The settings may lose messages too.
        Answer::Timeout | Answer::Error(_) if world.active_faults().is_empty() => {
            let [outcome, outcome_zh] = &describe_response(reply);
            Observation::violated(evidence::Available {
                outcome,
                outcome_zh,
                node: &reply.request.server,
                request: &request_body(reply.request.operation, reply.msg_id),
            })
        }
        _ if reply.is_ok() => Observation::Held,
        _ => Observation::NotApplicable,
    }
}

fn unique(ids: &mut IdChecker<NodeId>, _: World<'_>, step: Step<'_>) -> Observation {
    let Some(Reply { request, answer: Answer::Id(id), .. }) = step.reply() else {
        return Observation::NotApplicable;
    };
    if let Some(first) = &ids.record(id, request.server) {
        return Observation::violated(evidence::Unique {
            node: &request.server,
            first,
            id: &abbreviate(id, 60),
        });
    }
    Observation::Held
}

/// Checks that a read returns only messages that were broadcast, each once.
fn integrity(set: &mut SetChecker<NodeId>, _: World<'_>, step: Step<'_>) -> Observation {
    if let (Some(Request { operation: Operation::Broadcast, .. }), Some(op)) = (step.command(), step.op) {
        set.invoke(message_id(op));
    }
    let Some(Reply { request, answer: Answer::Messages(messages), .. }) = step.reply() else {
        return Observation::NotApplicable;
    };
    let (message, flaw) = match set.check_read(messages) {
        Some(ReadAnomaly::Unexpected(message)) => (message, strings::READ_UNEXPECTED),
        Some(ReadAnomaly::Duplicate(message)) => (message, strings::READ_DUPLICATE),
        None => return Observation::Held,
    };
    Observation::violated(evidence::Integrity {
        node: &request.server,
        message: &message,
        flaw: &flaw.get(Lang::En),
        flaw_zh: &flaw.get(Lang::Zh),
    })
}

/// Records the invocation or completion of an addition. Returns whether the step invokes one.
fn record_addition(counter: &mut CounterChecker, step: Step<'_>) -> bool {
    if let (Some(Request { operation: Operation::Add { delta }, .. }), Some(op)) = (step.command(), step.op) {
        counter.invoke(message_id(op), i64::try_from(*delta).unwrap_or(i64::MAX));
        return true;
    }
    match step.reply().map(|reply| (reply.outcome(), reply.msg_id)) {
        Some((Outcome::Ok, id)) => counter.acknowledge(id),
        Some((Outcome::Fail, id)) => counter.fail(id),
        _ => {}
    }
    false
}

/// Checks that a read does not exceed the sum of the additions that may have happened.
fn no_overcount(counter: &mut CounterChecker, _: World<'_>, step: Step<'_>) -> Observation {
    record_addition(counter, step);
    let Some(Reply { request, answer: Answer::Value(value), .. }) = step.reply() else {
        return Observation::NotApplicable;
    };
    let bounds = counter.bounds();
    if bounds.contains(&i128::from(*value)) {
        return Observation::Held;
    }
    Observation::violated(evidence::NoOvercount {
        node: &request.server,
        value,
        max: &bounds.end().to_string(),
    })
}

/// Checks that all servers name the same leader for a term. Keeps each term's leader and who first named it.
fn one_leader(
    leaders: &mut PersistentMap<u64, (NodeId, NodeId)>,
    _: World<'_>,
    step: Step<'_>,
) -> Observation {
    let Some(&Reply { request, answer: Answer::Leader { term, leader: Some(leader) }, .. }) = step.reply()
    else {
        return Observation::NotApplicable;
    };
    match leaders.get(&term) {
        Some((other, first)) if *other != leader => Observation::violated(evidence::OneLeader {
            term: &term,
            first,
            other,
            node: &request.server,
            leader: &leader,
        }),
        Some(_) => Observation::Held,
        None => {
            leaders.insert(term, (leader, request.server));
            Observation::Held
        }
    }
}

pub(super) fn leader_name(leader: Option<NodeId>) -> String {
    leader.map_or_else(|| "null".to_owned(), |leader| leader.to_string())
}

/// A condition on the clients' observations since the last fault, which must become true and stay true.
trait Goal: Clone + Hash + Send + Sync + 'static {
    /// Discards the observations, because a fault may have invalidated them.
    fn forget(&mut self);
    /// Records a step. Returns whether it gave the servers new work, which restarts the liveness deadline.
    fn record(&mut self, step: Step<'_>) -> bool;
    /// Describes what is missing, or returns `None` if the condition holds.
    fn obligation(&self, world: World<'_>) -> Option<Evidence>;
}

/// The monitor of a [`Goal`], and its latest obligation.
#[derive(Clone, Hash)]
struct GoalMonitor<G>(G, Option<Evidence>);

fn eventually(id: PropertyId, goal: impl Goal) -> Property {
    Property::new(id, PropertyKind::Eventually, Box::new(GoalMonitor(goal, Some(Evidence::default()))))
}

impl<G: Goal> Monitor for GoalMonitor<G> {
    fn observe(&mut self, world: &faultscope_sim::World, step: &faultscope_sim::Step) -> Observation {
        let step = Step::from(step);
        if is_fault(step) {
            self.0.forget();
        } else if step.command().is_none() && step.reply().is_none() {
            return Observation::NotApplicable;
        }
        let has_new_work = self.0.record(step);
        let was_met = std::mem::replace(&mut self.1, self.0.obligation(world.into())).is_none();
        match self.1 {
            None => Observation::Held,
            Some(_) if has_new_work || was_met => Observation::Progress,
            Some(_) => Observation::Pending,
        }
    }

    fn obligation(&self) -> Option<Evidence> {
        self.1.clone().filter(|evidence| !evidence.is_empty())
    }

    fn clone_box(&self) -> Box<dyn Monitor> {
        Box::new(self.clone())
    }

    fn hash_into(&self, hasher: &mut StableHasher) {
        self.hash(hasher);
    }
}

/// The goal that requests keep succeeding at every server, or for every kind of operation.
#[derive(Clone, Hash)]
struct AvailabilityGoal {
    /// The kinds of operation, or none if the goal is for each server.
    kinds: &'static [&'static str],
    /// The time of the latest success, by server or by kind.
    latest_us: VecMap<String, u64>,
}

impl AvailabilityGoal {
    const fn of_each_server() -> Self {
        Self::of_each(&[])
    }

    const fn of_each(kinds: &'static [&'static str]) -> Self {
        Self { kinds, latest_us: VecMap::new() }
    }
}

impl Goal for AvailabilityGoal {
    fn forget(&mut self) {
        self.latest_us.clear();
    }

    fn record(&mut self, step: Step<'_>) -> bool {
        let Some(reply) = step.reply() else { return false };
        let request = reply.request;
        let key = if self.kinds.is_empty() {
            request.server.to_string()
        } else {
            request.operation.kind().to_owned()
        };
        if reply.is_ok() {
            self.latest_us.insert(key, step.at_us);
        } else if self.latest_us.get(&key).is_some_and(|at_us| step.at_us > at_us + STALL_US) {
            self.latest_us.remove(&key);
        }
        false
    }

    fn obligation(&self, world: World<'_>) -> Option<Evidence> {
        let is_stalled = |key: &String| !self.latest_us.contains_key(key);
        Some(match self.kinds.is_empty() {
            true => {
                let node = world.servers().map(|server| server.id.to_string()).find(is_stalled)?;
                evidence::Responsive { node: &node }.into_evidence()
            }
            false => {
                let operation = self.kinds.iter().map(|kind| (*kind).to_owned()).find(is_stalled)?;
                evidence::Progress { operation: &operation }.into_evidence()
            }
        })
    }
}

/// The goal that every server's latest read has every acknowledged message.
#[derive(Clone, Default, Hash)]
struct BroadcastDeliveryGoal {
    set: SetChecker<NodeId>,
    reads: VecMap<NodeId, Arc<[u64]>>,
}

impl Goal for BroadcastDeliveryGoal {
    fn forget(&mut self) {
        self.reads.clear();
    }

    fn record(&mut self, step: Step<'_>) -> bool {
        let Some(Reply { request, msg_id, answer, .. }) = step.reply() else { return false };
        match answer {
            Answer::Done => self.set.acknowledge(*msg_id, request.server),
            Answer::Messages(messages) => drop(self.reads.insert(request.server, messages.clone())),
            _ => {}
        }
        *answer == Answer::Done
    }

    fn obligation(&self, world: World<'_>) -> Option<Evidence> {
        let first_missing = |node: NodeId| {
            let (message, origin) =
                self.set.missing(self.reads.get(&node).map_or(&[], |read| read)).next()?;
            Some((message, node, origin))
        };
        let missing = world.servers().filter_map(|server| first_missing(server.id)).min();
        let missing = missing
            .as_ref()
            .map(|(message, node, origin)| evidence::Delivered { node, message, origin }.into_evidence());
        // Without a single acknowledgement, nothing has been shown to work.
        missing.or((!self.set.has_acknowledged()).then(Evidence::default))
    }
}

/// The goal that every server's latest read is the same sum: that of all acknowledged additions and some of those
/// with an unknown outcome.
#[derive(Clone, Default, Hash)]
struct CounterConvergenceGoal {
    counter: CounterChecker,
    reads: VecMap<NodeId, u64>,
}

impl Goal for CounterConvergenceGoal {
    fn forget(&mut self) {
        self.reads.clear();
    }

    fn record(&mut self, step: Step<'_>) -> bool {
        if let Some(Reply { request, answer: Answer::Value(value), .. }) = step.reply() {
            self.reads.insert(request.server, *value);
        }
        record_addition(&mut self.counter, step)
    }

    fn obligation(&self, world: World<'_>) -> Option<Evidence> {
        let read = |id: NodeId| self.reads.get(&id).copied();
        let values: Option<Vec<i128>> =
            world.servers().map(|server| read(server.id).map(i128::from)).collect();
        let is_met =
            values.is_some_and(|values| self.counter.check_final_reads(&values) == Convergence::Converged);
        let describe =
            |id| format!("{id}: {}", read(id).map_or_else(|| "?".to_owned(), |value| value.to_string()));
        let reads = || world.servers().map(|server| describe(server.id)).collect::<Vec<_>>().join(", ");
        (!is_met).then(|| {
            evidence::Converges { reads: &reads(), sum: &self.counter.acknowledged_sum().to_string() }
                .into_evidence()
        })
    }
}

/// The goal that every server's latest answer names the same leader and term.
#[derive(Clone, Default, Hash)]
struct LeaderAgreementGoal(VecMap<NodeId, (Option<NodeId>, u64)>);

impl Goal for LeaderAgreementGoal {
    fn forget(&mut self) {
        self.0.clear();
    }

    fn record(&mut self, step: Step<'_>) -> bool {
        if let Some(&Reply { request, answer: Answer::Leader { term, leader }, .. }) = step.reply() {
            self.0.insert(request.server, (leader, term));
        }
        false
    }

    fn obligation(&self, world: World<'_>) -> Option<Evidence> {
        let first = self.0.values().next().filter(|(leader, _)| leader.is_some());
        let is_met = first.is_some() && world.servers().all(|server| self.0.get(&server.id) == first);
        let describe = |id| match self.0.get(&id) {
            Some(&(leader, term)) => format!("{id}: {} (T{term})", leader_name(leader)),
            None => format!("{id}: ?"),
        };
        let answers = || world.servers().map(|server| describe(server.id)).collect::<Vec<_>>().join(", ");
        (!is_met).then(|| evidence::Agreement { answers: &answers() }.into_evidence())
    }
}
