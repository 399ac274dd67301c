//! Reads a simulation: the servers' events, the records on their disks, and the status of each bank.

use faultscope_core::Message as _;
use faultscope_lab::cursor::CursorPosition;
use faultscope_practice::prelude::*;
use faultscope_protocol::commit::{
    CoordinatorRecord, Decision, Message, PARTICIPANT, ParticipantRecord, Record, Stable, State,
};
use faultscope_sim::StepKind;

use super::{Event, EventKind, Run, Status, message_id};
use crate::{Node, Step};

/// The servers' events in a part of a run. Replies to the client and garbage collection are left out.
pub(super) struct Trace {
    pub(super) events: Vec<Event>,
    /// The step number of each event.
    pub(super) steps: Vec<u64>,
}

impl Trace {
    pub(super) fn since(run: &Run, start: CursorPosition) -> Self {
        let mut trace = Self { events: Vec::new(), steps: Vec::new() };
        // A delivery gives only the number of its message, so this holds the number and the id of each send.
        let mut sent = Vec::new();
        // The nodes that are waiting for a forced write.
        let mut forcing = VecSet::new();
        run.steps_since(start, |world, step| {
            let Some(node) = step.node.filter(|id| !id.is_client()).and_then(|id| world.node(id)) else {
                return;
            };
            if let Some(body) = step.delivered()
                && let Some(&(_, id)) = sent.iter().find(|(number, _)| step.message == Some(*number))
            {
                trace.push(node, &step, EventKind::Receipt(id), body.name());
            }
            if step.kind == StepKind::Durable
                && forcing.contains(&node.id)
                && let Some(newest_record) = records(node).pop()
            {
                trace.push(node, &step, EventKind::ForcedWrite, newest_record);
            }
            for message in step.sent() {
                let is_left_out = matches!(message.body, Message::Outcome { .. } | Message::Forget { .. });
                if message.to != node.id && !is_left_out {
                    let id = message_id(&message);
                    sent.push((message.id, id));
                    trace.push(node, &step, EventKind::Send(id), message.body.name());
                }
            }
            if node.pending_writes().any(|write| write.force) {
                forcing.insert(node.id);
            } else {
                forcing.remove(&node.id);
            }
        });
        trace
    }

    fn push(&mut self, node: Node<'_>, step: &Step<'_>, kind: EventKind, name: &'static str) {
        let is_locked = status(node) == Status::Locked;
        self.events.push(Event { node: node.id, kind, name, is_locked, at_us: step.at_us });
        self.steps.push(step.number);
    }
}

/// Names the records on a node's disk, oldest first.
pub(super) fn records(node: Node<'_>) -> Vec<&'static str> {
    let mut names = match node.durable() {
        Some(Stable::Coordinator(disk)) => {
            disk.log.iter().map(|(_, record)| coordinator_record(record)).collect()
        }
        Some(Stable::Participant(disk)) => {
            disk.log.iter().map(|(_, record)| participant_record(record)).collect()
        }
        _ => Vec::new(),
    };
    names.dedup();
    names
}

fn coordinator_record(record: &CoordinatorRecord) -> &'static str {
    match record {
        CoordinatorRecord::Start { .. } => "start",
        CoordinatorRecord::Promised { .. } => "promised",
        CoordinatorRecord::Accepted { .. } => "accepted",
        CoordinatorRecord::End { .. } => "end",
        _ => decision_record(record.decision()),
    }
}

fn participant_record(record: &ParticipantRecord) -> &'static str {
    match record {
        ParticipantRecord::Prepared { .. } => "prepared",
        ParticipantRecord::PreCommitted { .. } => "pre-commit",
        _ => decision_record(record.decision()),
    }
}

fn decision_record(decision: Option<Decision>) -> &'static str {
    if decision == Some(Decision::Commit) { "commit" } else { "abort" }
}

/// Returns how the transfer stands at each bank.
pub(super) fn statuses(run: &Run) -> Vec<(NodeId, Status)> {
    run.world()
        .servers()
        .filter(|node| node.role() == PARTICIPANT)
        .map(|node| (node.id, status(node)))
        .collect()
}

fn status(node: Node<'_>) -> Status {
    let Some(machine) = node.machine() else { return Status::Down };
    let transaction = machine.as_participant().and_then(|bank| bank.transactions.values().next());
    match transaction.map(|transaction| transaction.state) {
        None => Status::NotBegun,
        Some(State::Committed) => Status::Committed,
        Some(State::Aborted) => Status::Aborted,
        Some(_) => Status::Locked,
    }
}
