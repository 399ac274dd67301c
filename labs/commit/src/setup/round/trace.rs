//! Reads a simulation: the servers' events, the records on their disks, and the status of each bank.

use faultscope_core::Message as _;
use faultscope_lab::cursor::CursorPosition;
use faultscope_practice::prelude::*;
use faultscope_protocol::commit::{
    CoordinatorRecord, Decision, Message, PARTICIPANT, ParticipantRecord, Record, Stable, State,
};
use faultscope_sim::StepKind;

use super::{Event, EventKind, Run, Status, message_id};
use crate::Node;

/// Returns the servers' events since `start`, without garbage collection, and the step number of each.
pub(super) fn trace(run: &Run, start: CursorPosition) -> (Vec<Event>, Vec<u64>) {
    let mut events = Vec::new();
    let mut steps = Vec::new();
    let mut sent = Vec::new();
    let mut forcing = VecSet::new();
    run.steps_since(start, |world, step| {
        let Some(node) = step.node.filter(|id| !id.is_client()).and_then(|id| world.node(id)) else { return };
        let mut push = |kind, name| {
            events.push(Event {
                node: node.id,
                kind,
                name,
                is_locked: status(node) == Status::Locked,
                at_us: step.at_us,
            });
            steps.push(step.number);
        };
        if let Some(body) = step.delivered()
            && let Some(&(_, id)) = sent.iter().find(|(number, _)| step.message == Some(*number))
        {
            push(EventKind::Receipt(id), body.name());
        }
        if step.kind == StepKind::Durable
            && forcing.contains(&node.id)
            && let Some(name) = records(node).pop()
        {
            push(EventKind::ForcedWrite, name);
        }
        for message in step.sent() {
            if message.to != node.id
                && !matches!(message.body, Message::Outcome { .. } | Message::Forget { .. })
            {
                sent.push((message.id, message_id(&message)));
                push(EventKind::Send(message_id(&message)), message.body.name());
            }
        }
        if node.pending_writes().any(|write| write.force) {
            forcing.insert(node.id);
        } else {
            forcing.remove(&node.id);
        }
    });
    (events, steps)
}

/// Names the records on a node's disk, oldest first.
pub(super) fn records(node: Node<'_>) -> Vec<&'static str> {
    let decided = |decision| if decision == Some(Decision::Commit) { "commit" } else { "abort" };
    let mut names = match node.durable() {
        Some(Stable::Coordinator(disk)) => disk
            .log
            .iter()
            .map(|(_, record)| match record {
                CoordinatorRecord::Start { .. } => "start",
                CoordinatorRecord::Promised { .. } => "promised",
                CoordinatorRecord::Accepted { .. } => "accepted",
                CoordinatorRecord::End { .. } => "end",
                _ => decided(record.decision()),
            })
            .collect::<Vec<_>>(),
        Some(Stable::Participant(disk)) => disk
            .log
            .iter()
            .map(|(_, record)| match record {
                ParticipantRecord::Prepared { .. } => "prepared",
                ParticipantRecord::PreCommitted { .. } => "pre-commit",
                _ => decided(record.decision()),
            })
            .collect::<Vec<_>>(),
        _ => Vec::new(),
    };
    names.dedup();
    names
}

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
