//! The properties under Maelstrom's conventions, which demand no more than the original challenge does.

use faultscope_core::Reply as _;
use faultscope_framework::lab::prelude::*;
use faultscope_history::workload::counter::{Convergence, CounterChecker};
use faultscope_history::workload::set::SetChecker;
use faultscope_history::workload::transactions::Model;

use super::kafka::NoLossGoal;
use super::{Goal, eventually};
use crate::playground::protocol::client::{expected_reply, request_body};
use crate::playground::protocol::maelstrom::QUIET_US;
use crate::playground::protocol::{Answer, Challenge, Operation, Params, Reply};
use crate::playground::strings::{evidence, property};
use crate::playground::{Step, World};

/// The playground's properties that Maelstrom lacks, or judges by the final reads alone.
const STRICTER: &[PropertyId] = &[
    property::AVAILABLE,
    property::RESPONSIVE,
    property::MAJORITY_SERVES,
    property::INTEGRITY,
    property::NO_OVERCOUNT,
    property::MONOTONIC_MESSAGES,
    property::MONOTONIC_VALUE,
    property::DELIVERED,
    property::CONVERGES,
    property::POLLED,
    property::VALID_COMMITS,
    property::COMMITS_KEPT,
    property::REPLICATED,
];

/// Returns the properties of a run with this many clients.
pub(in crate::playground) fn all(params: &Params, clients: u16, model: Option<Model>) -> Vec<Property> {
    let mut properties = super::all(params.challenge, model);
    if matches!(params.challenge, Challenge::Echo | Challenge::UniqueIds) {
        properties.push(property::TOTAL_AVAILABILITY.always(false, totally_available));
    }
    let is_total = properties.iter().any(|it| it.id == property::TOTAL_AVAILABILITY.as_str());
    // A malformed reply is a request of unknown outcome, which only total availability forbids.
    let replies = (params.is_finite() && !is_total).then_some(&property::VALID_REPLIES);
    properties.retain(|it| !STRICTER.iter().chain(replies).any(|id| id.as_str() == it.id));
    properties.extend(match params.challenge {
        Challenge::Broadcast => Some(property::DELIVERED.always(Default::default(), delivered)),
        Challenge::Counter => Some(property::CONVERGES.always(Default::default(), converges)),
        Challenge::Kafka => Some(eventually(property::NO_LOST_WRITES, NoLossGoal::default())),
        _ => None,
    });
    if params.is_finite() {
        let remaining = u64::from(clients) * params.update_window;
        properties.push(eventually(property::SUCCEEDS, SuccessGoal { remaining, ..SuccessGoal::default() }));
    }
    if params.final_read().is_some() {
        properties.push(eventually(property::FINAL_READS, FinalReadGoal::default()));
    }
    properties
}

/// Checks that every request succeeds, until a fault other than a partition between servers.
pub(super) fn totally_available(is_excused: &mut bool, world: World<'_>, step: Step<'_>) -> Observation {
    *is_excused |= match &step.action {
        Some(Action::Partition { from, to, .. }) => {
            to.is_empty() || !from.iter().chain(to).all(|id| world.config().servers.contains(id))
        }
        Some(Action::Heal | Action::HealPartition(_)) => false,
        _ => super::is_fault(step),
    };
    match step.reply().filter(|_| !*is_excused && !world.is_manual()) {
        Some(reply) if reply.is_ok() => Observation::Held,
        Some(reply)
            if reply.answer != Answer::Malformed && !world.active_faults().contains(&ActiveFault::Lossy) =>
        {
            Observation::violated(evidence::TotalAvailability {
                node: &reply.request.server,
                request: &request_body(reply.request.operation, reply.msg_id),
            })
        }
        _ => Observation::NotApplicable,
    }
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
#[derive(Clone, Default, Hash)]
struct SuccessGoal {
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
        if self.failures.get(&kind) != Some(&None) {
            self.failures.insert(kind, (!reply.is_ok()).then(|| reply.clone()));
        }
        let is_running = self.remaining > 0;
        self.remaining -= u64::from(is_running);
        is_running
    }

    fn obligation(&self, _: World<'_>) -> Option<Evidence> {
        let failure =
            self.failures.values().flatten().next().map(|Reply { request, msg_id, excerpt, .. }| {
                evidence::Succeeds {
                    operation: &request.operation.kind(),
                    node: &request.server,
                    reply: &if excerpt.is_empty() { "∅" } else { excerpt },
                    expected: &expected_reply(request.operation, *msg_id),
                }
                .into_evidence()
            });
        failure.or((self.remaining > 0).then(Evidence::default))
    }
}

/// The goal that every server has answered a final read.
#[derive(Clone, Default, Hash)]
struct FinalReadGoal {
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
        let evidence = unread.map(|server| evidence::FinalReads { node: &server.id }.into_evidence());
        // Reads are not judged while a fault lasts.
        evidence.or_else(|| (!is_healed(world)).then(Evidence::default))
    }
}
