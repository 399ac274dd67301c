//! Records the results that the clients have observed, for the diagram.

use std::sync::Arc;

use faultscope_lab::operation_cost::OperationCost;
use faultscope_lab::prelude::*;

use super::reports::Reports;
use crate::protocol::{Answer, Challenge, Note, Operation, PlaygroundNode, Reply};
use crate::{Step, World};

/// The clients' view of the run.
#[derive(Clone, Default)]
pub(crate) struct Observations {
    pub(super) cost: OperationCost,
    /// Each server's latest reply, excluding acknowledgements of broadcasts and additions. In the Raft challenge, it
    /// is each client's instead.
    pub(super) latest: VecMap<NodeId, Observation>,
    /// Each server's latest line on standard error since it started, apart from the Go library's log of messages.
    pub(super) logged: VecMap<NodeId, Arc<str>>,
    /// The messages that each server has acknowledged since it started, or returned in its latest read.
    pub(super) confirmed: VecMap<NodeId, VecSet<u64>>,
    /// What the servers of the Raft challenge have reported.
    pub(super) reports: Reports,
    /// The messages whose broadcast was acknowledged. The workload bounds their number.
    acknowledged: VecSet<u64>,
    /// The sum of the acknowledged additions.
    sum: u64,
}

/// A reply, and what the server should eventually return as of that time.
#[derive(Clone)]
pub(super) struct Observation {
    pub(super) reply: Reply,
    /// The acknowledged messages that the reply lacks.
    pub(super) missing: Vec<u64>,
    /// The sum of the acknowledged additions.
    pub(super) sum: u64,
}

impl Observations {
    fn record_confirmation(&mut self, reply: &Reply) {
        let server = reply.request.server;
        let messages = match (reply.request.operation, &reply.answer) {
            (Operation::Broadcast, Answer::Done) => {
                let mut messages = self.confirmed.remove(&server).unwrap_or_default();
                messages.insert(reply.msg_id);
                messages
            }
            (_, Answer::Messages(read)) => read.iter().copied().collect(),
            _ => return,
        };
        self.confirmed.insert(server, messages);
    }

    fn record_log(&mut self, step: Step<'_>) {
        let Some(node) = step.node else { return };
        if step.kind == StepKind::Crash {
            self.logged.remove(&node);
            self.confirmed.remove(&node);
        }
        for note in step.notes() {
            let Note::Logged { text } = note else { continue };
            let line = without_time(text);
            if !line.is_empty() {
                self.logged.insert(node, line.into());
            }
        }
    }
}

impl History<PlaygroundNode> for Observations {
    fn record(&mut self, world: World<'_>, step: Step<'_>) {
        self.cost.record(&step);
        self.record_log(step);
        let is_raft = world.params().is_some_and(|params| params.challenge == Challenge::Raft);
        if is_raft {
            self.reports.record(world, step);
        }
        let Some(reply) = step.reply() else { return };
        if world.node(reply.request.server).is_some_and(|node| node.status != Status::Down) {
            self.record_confirmation(reply);
        }
        match (reply.request.operation, &reply.answer) {
            (Operation::Broadcast, Answer::Done) => drop(self.acknowledged.insert(reply.msg_id)),
            (Operation::Add { delta }, Answer::Done) => self.sum += delta,
            (_, answer) => {
                let is_missing =
                    |message: &u64| matches!(answer, Answer::Messages(read) if !read.contains(message));
                let missing = self.acknowledged.iter().copied().filter(is_missing).collect();
                self.latest.insert(
                    step.node.filter(|_| is_raft).unwrap_or(reply.request.server),
                    Observation { reply: reply.clone(), missing, sum: self.sum },
                );
            }
        }
    }
}

/// Removes the dates and times with which a log line starts, since they would fill a server's label.
fn without_time(mut line: &str) -> &str {
    while let Some((word, rest)) = line.split_once([' ', '\t', ']']) {
        let count = |separators: &[u8]| word.bytes().filter(|byte| separators.contains(byte)).count();
        let digits = count(b"0123456789");
        // Ten digits are a Unix time.
        let is_time = digits >= 10 || digits >= 5 && (count(b":") >= 2 || count(b"-/") == 2);
        if !is_time || digits + count(b"[()-/:.,+TZ") < word.len() {
            break;
        }
        line = rest.trim_start_matches([' ', '\t', ':']);
    }
    line
}
