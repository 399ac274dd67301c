//! The properties that say that a server's answers only move forwards, unless a server crashes.
//!
//! Without them, a program could collect the answer to each read from whichever servers respond and replicate nothing,
//! or derive the term from the leader's id and hold no election.
//!
//! An answer is compared with all those that had arrived when its request was sent. Concurrent requests may be answered
//! in either order.

use faultscope_lab::prelude::*;

use super::translations;
use crate::protocol::kafka::{LOG_COUNT, Offsets};
use crate::protocol::{Answer, Operation, Request};
use crate::strings::{self, evidence};
use crate::{Step, World};

/// The offset that stands for a log without a commit.
const UNCOMMITTED: i64 = -1;

/// What one server's answers have reached.
#[derive(Clone, Default, PartialEq, Eq, Hash)]
pub(crate) struct Progress {
    messages: VecSet<u64>,
    value: Option<u64>,
    /// The highest term for which it named a leader.
    term: Option<u64>,
    /// The highest offsets that it has assigned.
    sent: Offsets,
    /// The highest committed offsets that it has listed.
    listed: Offsets,
    /// The lowest offset that it has returned from each log. `valid-logs` finds a poll that skips any other.
    first_polled: [Option<i64>; LOG_COUNT],
}

impl Progress {
    /// Records an answer. Returns whether it is of a kind that has an order.
    pub(crate) fn record(&mut self, request: Request, answer: &Answer) -> bool {
        match (request.operation, answer) {
            (_, Answer::Messages(messages)) => self.messages.extend(messages.iter().copied()),
            (_, &Answer::Value(value)) => self.value = self.value.max(Some(value)),
            // A server without a leader may report a term that it only intends to begin, as with a pre-vote.
            (_, &Answer::Leader { term, leader: Some(_) }) => self.term = self.term.max(Some(term)),
            (Operation::Send { key }, &Answer::Offset(offset)) => {
                self.sent.advance(Offsets(std::array::from_fn(|log| (log as u64 == key).then_some(offset))));
            }
            (_, &Answer::Offsets(listed)) => self.listed.advance(listed),
            (_, Answer::Records(logs)) => {
                for (first, log) in self.first_polled.iter_mut().zip(logs) {
                    *first = log.iter().map(|record| record.0).chain(*first).min();
                }
            }
            _ => return false,
        }
        true
    }

    /// Describes how a later answer falls short of this progress, if it does.
    pub(crate) fn regression(&self, request: Request, answer: &Answer) -> Option<Evidence> {
        let node = &request.server;
        match answer {
            Answer::Messages(messages) => {
                let message = self.messages.iter().find(|message| !messages.contains(message))?;
                Some(evidence::MonotonicMessages { node, message }.into_evidence())
            }
            Answer::Value(value) => {
                let earlier = &self.value.filter(|earlier| earlier > value)?;
                Some(evidence::MonotonicValue { node, earlier, value }.into_evidence())
            }
            Answer::Leader { term, leader: Some(_) } => {
                let earlier = &self.term.filter(|earlier| earlier > term)?;
                Some(evidence::MonotonicTerm { node, earlier, term }.into_evidence())
            }
            _ => (0..LOG_COUNT).find_map(|key| {
                let (text, earlier, later) = self.log_regression(key, request.operation, answer)?;
                let later = later.map_or_else(|| "∅".to_owned(), |offset| offset.to_string());
                let [detail, detail_zh] = &translations(&|lang| fill!(text, lang, earlier, later));
                Some(evidence::MonotonicOffsets { key: &key, node, detail, detail_zh }.into_evidence())
            }),
        }
    }

    /// Returns the description of a regression in one log, with the earlier and the later offset.
    fn log_regression(
        &self,
        key: usize,
        operation: Operation,
        answer: &Answer,
    ) -> Option<(LocalizedText, i64, Option<i64>)> {
        match (operation, answer) {
            (Operation::Send { key: log }, &Answer::Offset(later)) if log == key as u64 => {
                let earlier = self.sent.0[key]?;
                (later < earlier).then_some((strings::SENT_BACKWARDS, earlier, Some(later)))
            }
            (_, Answer::Offsets(listed)) => {
                let (earlier, later) = (self.listed.0[key]?, listed.0[key]);
                (later.unwrap_or(UNCOMMITTED) < earlier).then_some((
                    strings::LISTED_BACKWARDS,
                    earlier,
                    later,
                ))
            }
            // A poll may stop early, even before its first message.
            (Operation::Poll { offsets }, Answer::Records(logs)) => {
                let (earlier, later) = (self.first_polled[key]?, logs[key].iter().map(|it| it.0).min()?);
                let is_skipped = (offsets.0[key]?..later).contains(&earlier);
                is_skipped.then_some((strings::POLLED_BACKWARDS, earlier, Some(later)))
            }
            _ => None,
        }
    }
}

/// The answers since the last crash.
#[derive(Clone, Default, Hash)]
pub(super) struct Answers {
    servers: VecMap<NodeId, Progress>,
    /// For each pending operation, the progress of its server when it began.
    pending: VecMap<u64, Progress>,
}

/// Checks that an answer is no regression from the server's earlier ones.
pub(super) fn advances(answers: &mut Answers, _: World<'_>, step: Step<'_>) -> Observation {
    if step.kind == StepKind::Crash && step.node.is_some_and(|node| !node.is_client()) {
        // This includes the pending requests, which may have been answered from memory that is now lost.
        *answers = Answers::default();
    }
    let Some(op) = step.op else { return Observation::NotApplicable };
    if let Some(request) = step.command() {
        answers.pending.insert(op, answers.servers.get(&request.server).cloned().unwrap_or_default());
    }
    let Some((reply, earlier)) = step.reply().and_then(|reply| Some((reply, answers.pending.remove(&op)?)))
    else {
        return Observation::NotApplicable;
    };
    let is_ordered =
        answers.servers.entry(reply.request.server).or_default().record(reply.request, &reply.answer);
    if !is_ordered || earlier == Progress::default() {
        return Observation::NotApplicable;
    }
    earlier.regression(reply.request, &reply.answer).map_or(Observation::Held, Observation::Violated)
}
