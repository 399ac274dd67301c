//! The properties of the `kafka` challenge.

use faultscope_core::Reply as _;
use faultscope_history::CompletionStatus;
use faultscope_history::workload::kafka::{self, Anomaly, AnomalyKind, Poll, Record, Send};
use faultscope_lab::prelude::*;

use super::{Goal, eventually, history_outcome, translations};
use crate::protocol::kafka::Offsets;
use crate::protocol::{Answer, Operation, PlaygroundNode, Reply, Request, message_id};
use crate::strings::{self, evidence, property};
use crate::{Step, World};

pub(super) fn all() -> Vec<Property> {
    vec![
        property::VALID_LOGS.always(Logs::default(), valid_logs),
        property::VALID_COMMITS.always(Offsets::default(), valid_commits),
        eventually(property::POLLED, PollGoal::default()),
        eventually(property::COMMITS_KEPT, CommitGoal::default()),
    ]
}

/// The sends and distinct polls of a run, by operation id. The workload bounds their number.
#[derive(Clone, Default, Hash)]
pub(crate) struct Logs {
    sends: Vec<Send>,
    polls: Vec<Poll>,
    /// The producer of each pending send.
    pending: VecMap<u64, u64>,
}

impl Logs {
    /// Records a step, and returns whether it completed a send or a poll unlike any before.
    pub(crate) fn record(&mut self, step: Step<'_>) -> bool {
        let (Some(id), Some(client)) = (step.op, step.node) else { return false };
        if let Some(&Request { server, operation: Operation::Send { key } }) = step.command() {
            // A Maelstrom client uses one server, and waits for each reply.
            let producer = u64::from(client.number()) << 48 | u64::from(server.number()) << 32;
            let process = if self.pending.values().any(|&other| other == producer) { id } else { producer };
            let message = message_id(id) as i64;
            self.pending.insert(id, process);
            self.sends.push(Send {
                id,
                process,
                key,
                message,
                outcome: CompletionStatus::Unknown,
                offset: None,
            });
        }
        let Some(reply) = step.reply() else { return false };
        if let Some(send) =
            self.pending.remove(&id).and_then(|_| self.sends.iter_mut().rfind(|it| it.id == id))
        {
            send.outcome = history_outcome(reply.outcome());
            send.offset = if let Answer::Offset(offset) = reply.answer { Some(offset) } else { None };
            return true;
        }
        let count = self.polls.len();
        if let (Operation::Poll { offsets }, Answer::Records(logs)) = (reply.request.operation, &reply.answer)
        {
            for ((records, from), key) in logs.iter().zip(offsets.0).zip(0..) {
                // Maelstrom lets a consumer's first poll start anywhere.
                let after = from.filter(|&from| from > 0).map(|from| from - 1);
                let is_same = |poll: &Poll| (poll.key, poll.after, &poll.records) == (key, after, records);
                if !records.is_empty() && !self.polls.iter().any(is_same) {
                    self.polls.push(Poll { id, key, after, records: records.clone() });
                }
            }
        }
        self.polls.len() > count
    }

    pub(crate) fn anomaly(&self) -> Option<Anomaly> {
        kafka::check(&self.sends, &self.polls)
    }
}

fn valid_logs(logs: &mut Logs, _: World<'_>, step: Step<'_>) -> Observation {
    if !logs.record(step) {
        return Observation::NotApplicable;
    }
    let Some(anomaly) = logs.anomaly() else { return Observation::Held };
    let [detail, detail_zh] = &describe(anomaly);
    Observation::violated(evidence::ValidLogs { anomaly: &anomaly.kind.name(), detail, detail_zh })
}

/// Names an anomaly's record and what it conflicts with, in both [`translations`].
fn describe(Anomaly { record, kind }: Anomaly) -> [String; 2] {
    let (text, other) = match kind {
        AnomalyKind::GarbageRead => (strings::LOG_GARBAGE, record),
        AnomalyKind::AbortedRead(_) => (strings::LOG_ABORTED, record),
        AnomalyKind::InconsistentOffsets(other) => (strings::LOG_INCONSISTENT, other),
        AnomalyKind::Duplicate(other) => (strings::LOG_DUPLICATE, other),
        AnomalyKind::NonmonotonicSend(other) => (strings::LOG_SEND_ORDER, other),
        AnomalyKind::NonmonotonicPoll(offset) => (strings::LOG_POLL_ORDER, Record { offset, ..record }),
        AnomalyKind::PollSkip(other) => (strings::LOG_SKIP, other),
        AnomalyKind::LostWrite(other) => (strings::LOG_LOST, other),
        AnomalyKind::Unseen => (strings::LOG_UNSEEN, record),
    };
    let Record { key, offset, message, .. } = record;
    translations(&|lang| {
        fill!(text, lang, key, offset, message, other_offset = other.offset, other_message = other.message)
    })
}

/// Checks that a consumer that resumed at the listed offsets would miss nothing that it has not processed.
fn valid_commits(committed: &mut Offsets, world: World<'_>, step: Step<'_>) -> Observation {
    if let Some(PlaygroundNode::Client(client)) =
        step.command().and_then(|_| world.node(step.node?)?.machine())
    {
        for request in client.pending.values() {
            if let Operation::CommitOffsets { offsets } = request.operation {
                committed.advance(offsets);
            }
        }
    }
    let Some(Reply { request, answer: Answer::Offsets(listed), .. }) = step.reply() else {
        return Observation::NotApplicable;
    };
    let limits = committed.0.map(|offset| Some(offset.map_or(0, |offset| offset.saturating_add(1))));
    if listed.0.into_iter().zip(limits).all(|(offset, limit)| offset <= limit) {
        return Observation::Held;
    }
    Observation::violated(evidence::ValidCommits { node: &request.server, listed, committed })
}

/// The goal that every server returns every acknowledged message.
#[derive(Clone, Default, Hash)]
struct PollGoal {
    /// Each acknowledged message and its log.
    acknowledged: VecMap<u64, u64>,
    polled: VecSet<(u64, NodeId)>,
}

impl Goal for PollGoal {
    fn forget(&mut self) {
        self.polled.clear();
    }

    /// A poll may return a single message, so each new one restarts the deadline.
    fn record(&mut self, step: Step<'_>) -> bool {
        let Some(Reply { request, msg_id, answer, .. }) = step.reply() else { return false };
        let count = self.acknowledged.len() + self.polled.len();
        match (request.operation, answer) {
            (Operation::Send { key }, Answer::Offset(_)) => drop(self.acknowledged.insert(*msg_id, key)),
            (_, Answer::Records(logs)) => {
                self.polled.extend(logs.iter().flatten().map(|record| (record.1 as u64, request.server)));
            }
            _ => {}
        }
        self.acknowledged.len() + self.polled.len() > count
    }

    fn obligation(&self, world: World<'_>) -> Option<Evidence> {
        let missing = self.acknowledged.iter().find_map(|(message, key)| {
            let node = world.servers().find(|server| !self.polled.contains(&(*message, server.id)))?.id;
            Some(evidence::Polled { node: &node, message, key }.into_evidence())
        });
        missing.or(self.acknowledged.is_empty().then(Evidence::default))
    }
}

/// Maelstrom's weaker goal, that some poll returns each acknowledged message.
#[derive(Clone, Default, Hash)]
pub(super) struct NoLossGoal(Logs);

impl Goal for NoLossGoal {
    fn forget(&mut self) {}

    fn record(&mut self, step: Step<'_>) -> bool {
        if step.kind == StepKind::Crash {
            self.0.polls.clear();
        }
        self.0.record(step)
    }

    fn obligation(&self, _: World<'_>) -> Option<Evidence> {
        let missing = kafka::missing(&self.0.sends, &self.0.polls)?;
        let (message, [detail, detail_zh]) = (&missing.record.message, &describe(missing));
        Some(
            evidence::NoLostWrites { message, anomaly: &missing.kind.name(), detail, detail_zh }
                .into_evidence(),
        )
    }
}

/// The goal that every server lists at least the highest acknowledged commit of each log.
#[derive(Clone, Default, Hash)]
struct CommitGoal {
    committed: Offsets,
    listed: VecMap<NodeId, Offsets>,
}

impl Goal for CommitGoal {
    fn forget(&mut self) {
        self.listed.clear();
    }

    fn record(&mut self, step: Step<'_>) -> bool {
        let Some(Reply { request, answer, .. }) = step.reply() else { return false };
        let before = self.committed;
        match (request.operation, answer) {
            (Operation::CommitOffsets { offsets }, Answer::Done) => self.committed.advance(offsets),
            (_, Answer::Offsets(listed)) => drop(self.listed.insert(request.server, *listed)),
            _ => {}
        }
        self.committed != before
    }

    fn obligation(&self, world: World<'_>) -> Option<Evidence> {
        let committed = &self.committed;
        let is_behind =
            |listed: &Offsets| listed.0.iter().zip(&committed.0).any(|(listed, least)| listed < least);
        let behind = world.servers().find(|server| self.listed.get(&server.id).is_none_or(is_behind));
        if *committed == Offsets::default() {
            return Some(Evidence::default());
        }
        let node = &behind?.id;
        let listed = &self.listed.get(node).map_or_else(|| "?".to_owned(), Offsets::to_string);
        Some(evidence::CommitsKept { committed, node, listed }.into_evidence())
    }
}
