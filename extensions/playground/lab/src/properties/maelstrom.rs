//! The properties under Maelstrom's conventions. Those that demand more than the original challenge are not claimed, so
//! their violation is reported without ending a check.

use faultscope_core::Reply as _;
use faultscope_history::workload::counter::{Convergence, CounterChecker};
use faultscope_history::workload::set::SetChecker;
use faultscope_history::workload::transactions::Model;
use faultscope_lab::prelude::*;

use super::kafka::NoLossGoal;
use super::{Goal, describe_response, eventually, totally_available, transactions};
use crate::protocol::client::expected_reply;
use crate::protocol::maelstrom::QUIET_US;
use crate::protocol::{Answer, Challenge, Operation, Params, Reply};
use crate::strings::{evidence, property};
use crate::{Step, World};

/// The playground's properties that Maelstrom lacks, or judges more leniently.
const REPLACED: &[PropertyId] = &[
    property::AVAILABLE,
    property::RESPONSIVE,
    property::MAJORITY_SERVES,
    property::INTEGRITY,
    property::NO_OVERCOUNT,
    property::MONOTONIC_MESSAGES,
    property::MONOTONIC_VALUE,
    property::MONOTONIC_OFFSETS,
    property::DELIVERED,
    property::CONVERGES,
    property::POLLED,
    property::VALID_COMMITS,
    property::COMMITS_KEPT,
    property::ISOLATED,
    property::REPLICATED,
];

/// Creates a challenge's own replacements for its properties.
fn replacements(challenge: Challenge, model: Option<Model>) -> Vec<Property> {
    match challenge {
        Challenge::Broadcast => vec![property::DELIVERED.always(Default::default(), delivered)],
        Challenge::Counter => vec![property::CONVERGES.always(Default::default(), converges)],
        Challenge::Kafka => vec![eventually(property::NO_LOST_WRITES, NoLossGoal::default())],
        Challenge::Transactions => model.into_iter().flat_map(transactions::split_isolation).collect(),
        _ => Vec::new(),
    }
}

/// Returns the properties of a run with this many clients.
pub(crate) fn all(params: &Params, clients: u16, model: Option<Model>) -> Vec<Property> {
    let mut properties = super::all(params, model);
    if matches!(params.challenge, Challenge::Echo | Challenge::UniqueIds) {
        properties.push(property::TOTAL_AVAILABILITY.always(false, totally_available));
    }
    let is_total = properties.iter().any(|it| it.id == property::TOTAL_AVAILABILITY.as_str());
    // A malformed reply is a request of unknown outcome, which only total availability forbids.
    let replies = (params.is_finite() && !is_total).then_some(&property::VALID_REPLIES);
    properties.retain(|it| !REPLACED.iter().chain(replies).any(|id| id.as_str() == it.id));
    properties.extend(replacements(params.challenge, model));
    let remaining = u64::from(clients) * params.update_window;
    let success = |is_listing| SuccessGoal { is_listing, remaining, failures: VecMap::new() };
    if params.is_finite() {
        properties.push(eventually(property::SUCCEEDS, success(false)));
    }
    if params.challenge == Challenge::Kafka {
        properties.push(eventually(property::OFFSETS_LISTED, success(true)));
    }
    if params.final_read().is_some() {
        properties.push(eventually(property::FINAL_READS, FinalReadGoal::default()));
        let every = FinalReadGoal { needs_every_server: true, ..FinalReadGoal::default() };
        properties.push(eventually(property::EVERY_FINAL_READ, every));
    }
    if params.program.uses_stdio() {
        properties.push(property::OWN_SOURCE.always((), own_source));
    }
    properties
}

/// Checks that a server sends messages only under its own id.
fn own_source((): &mut (), _: World<'_>, step: Step<'_>) -> Observation {
    let Some(node) = step.node.filter(|node| !node.is_client()) else { return Observation::NotApplicable };
    Observation::most_severe(step.sent().map(|sent| match &sent.body.origin {
        Some(origin) => Observation::violated(evidence::OwnSource { node: &node, to: &sent.to, origin }),
        None => Observation::Held,
    }))
}

/// The time of the latest update or fault, in microseconds.
#[derive(Clone, Default, Hash)]
struct Quiet(u64);

impl Quiet {
    /// Records a step. Returns its reply if that ends a successful read which was sent after a quiet period.
    fn record<'a>(&mut self, step: Step<'a>) -> Option<&'a Reply> {
        let request = step.command().or(step.reply().map(|reply| &reply.request));
        if super::is_fault(step) || request.is_some_and(|it| it.operation.kind() != "read") {
            self.0 = step.at_us;
        }
        step.reply().filter(|reply| reply.is_ok() && step.called_us >= Some(self.0 + QUIET_US))
    }
}

fn is_healed(world: World<'_>) -> bool {
    !world.is_manual() && world.active_faults().is_empty()
}

/// Checks that a final read has every acknowledged message.
fn delivered(
    (quiet, set): &mut (Quiet, SetChecker<NodeId>),
    world: World<'_>,
    step: Step<'_>,
) -> Observation {
    if let Some(Reply { request, msg_id, answer: Answer::Done, .. }) = step.reply() {
        set.acknowledge(*msg_id, request.server);
    }
    let Some(Reply { request, answer: Answer::Messages(read), .. }) =
        quiet.record(step).filter(|_| is_healed(world))
    else {
        return Observation::NotApplicable;
    };
    set.missing(read).next().map_or(Observation::Held, |(message, origin)| {
        Observation::violated(evidence::Delivered {
            node: &request.server,
            message: &message,
            origin: &origin,
        })
    })
}

/// Checks that a final read is a possible sum. Servers may differ about additions of unknown outcome.
fn converges(
    (quiet, counter): &mut (Quiet, CounterChecker),
    world: World<'_>,
    step: Step<'_>,
) -> Observation {
    match (step.op, step.command().map(|request| request.operation), step.reply().map(Reply::outcome)) {
        (Some(op), Some(Operation::Add { delta }), _) => counter.invoke(op, delta as i64),
        // Maelstrom's counter client takes every error as an unknown outcome, whatever its code.
        (Some(op), _, Some(Outcome::Ok)) => counter.acknowledge(op),
        _ => {}
    }
    let Some(&Reply { request, answer: Answer::Value(value), .. }) =
        quiet.record(step).filter(|_| is_healed(world))
    else {
        return Observation::NotApplicable;
    };
    match counter.check_final_reads(&[value.into()]) {
        Convergence::Converged => Observation::Held,
        Convergence::Undecided => Observation::LimitExceeded(u32::MAX),
        Convergence::Impossible(_) | Convergence::Diverged(_) => Observation::violated(evidence::Converges {
            reads: &format!("{}: {value}", request.server),
            sum: &counter.acknowledged_sum(),
        }),
    }
}

/// The goal that each kind of request has succeeded once by the end of the workload, as in Jepsen's `stats` checker.
#[derive(Clone, Hash)]
struct SuccessGoal {
    /// Whether this concerns the requests for committed offsets, or all others. Maelstrom counts those as `assign`
    /// operations, of which the final ones succeed without a request.
    is_listing: bool,
    /// The number of requests before the final reads that have yet to end.
    remaining: u64,
    /// The latest reply to each kind of request, or `None` once one has succeeded.
    failures: VecMap<&'static str, Option<Reply>>,
}

impl Goal for SuccessGoal {
    fn forget(&mut self) {}

    fn record(&mut self, step: Step<'_>) -> bool {
        let Some(reply) = step.reply() else { return false };
        let kind = reply.request.operation.kind();
        let is_counted = (reply.request.operation == Operation::ListOffsets) == self.is_listing;
        if is_counted && self.failures.get(&kind) != Some(&None) {
            self.failures.insert(kind, (!reply.is_ok()).then(|| reply.clone()));
        }
        let is_running = self.remaining > 0;
        self.remaining -= u64::from(is_running);
        is_running
    }

    fn obligation(&self, _: World<'_>) -> Option<Evidence> {
        let failure = self.failures.values().flatten().next().map(|reply| {
            let (node, operation) = (&reply.request.server, &reply.request.operation.kind());
            let expected = &expected_reply(reply.request.operation, reply.msg_id);
            let [outcome, outcome_zh] = &describe_response(reply);
            match self.is_listing {
                true => {
                    evidence::OffsetsListed { operation, node, outcome, outcome_zh, expected }.into_evidence()
                }
                false => {
                    evidence::Succeeds { operation, node, outcome, outcome_zh, expected }.into_evidence()
                }
            }
        });
        failure.or((self.remaining > 0).then(Evidence::default))
    }
}

/// The goal that some or every server has answered a final read.
#[derive(Clone, Default, Hash)]
struct FinalReadGoal {
    needs_every_server: bool,
    quiet: Quiet,
    answered: VecSet<NodeId>,
}

impl Goal for FinalReadGoal {
    fn forget(&mut self) {
        self.answered.clear();
    }

    fn record(&mut self, step: Step<'_>) -> bool {
        self.answered.extend(self.quiet.record(step).map(|reply| reply.request.server));
        let has_changed = self.quiet.0 == step.at_us;
        if has_changed {
            self.forget();
        }
        has_changed
    }

    fn obligation(&self, world: World<'_>) -> Option<Evidence> {
        let unread = world.servers().find(|server| !self.answered.contains(&server.id));
        let evidence = unread.and_then(|server| match self.needs_every_server {
            true => Some(evidence::EveryFinalRead { node: &server.id }.into_evidence()),
            false => {
                self.answered.is_empty().then(|| evidence::FinalReads { node: &server.id }.into_evidence())
            }
        });
        // Reads are not judged while a fault lasts.
        evidence.or_else(|| (!is_healed(world)).then(Evidence::default))
    }
}
