//! One transfer without faults, and a run for each moment at which a node can crash during it.
//!
//! The run without faults is reduced to [events](Event): receipts, forced writes and sends. The *victim* can crash after
//! almost any of its own. For each such *moment*, a copy of the run crashes it there, waits until every timeout has expired,
//! and restarts it. A [`Crash`] records who was blocked meanwhile, and how the transfer ended.

mod faultless;
mod recovery;
mod trace;

use faultscope_lab::Lab;
use faultscope_practice::Replay;
use faultscope_practice::prelude::*;
use faultscope_protocol::commit::{Commit, TransactionId};
use faultscope_sim::{MessageId, RunSpec, SentMessage};

use self::faultless::Faultless;
pub(crate) use self::recovery::Recovery;
use crate::strings::bank_letter;

type Run = Simulation<Commit>;

pub(crate) const COORDINATOR: NodeId = NodeId::server(1);
pub(crate) const FIRST_BANK: NodeId = NodeId::server(2);

pub(super) const TRANSFER: TransactionId = TransactionId { client: NodeId::client(1), serial: 1 };
/// Long enough for a forced write, but not for a message.
const WRITE_US: u64 = 5_000;
/// Long enough for a message and the forced write that it causes.
const HOP_US: u64 = 15_000;

/// What the user chooses, apart from the moment.
#[derive(Clone)]
pub(crate) struct Choices {
    pub(crate) variant: String,
    /// Whether each bank votes YES.
    pub(crate) votes: Vec<bool>,
    pub(crate) victim: Victim,
}

impl Choices {
    pub(crate) fn banks(&self) -> impl Iterator<Item = NodeId> + use<> {
        bank_ids().take(self.votes.len())
    }

    /// Returns the coordinator and the banks.
    pub(super) fn nodes(&self) -> impl Iterator<Item = NodeId> + use<> {
        [COORDINATOR].into_iter().chain(self.banks())
    }
}

pub(crate) fn bank_ids() -> impl Iterator<Item = NodeId> {
    (FIRST_BANK.number()..).map(NodeId::server)
}

/// Who crashes.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(crate) enum Victim {
    One(NodeId),
    /// The coordinator, and then the first bank once it has acted on what it was sent. That bank may thus be the only
    /// one to know the decision, which is the case that blocks cooperative termination.
    Both,
}

impl Victim {
    /// Returns the node that crashes first, whose events define the moments.
    pub(crate) fn first(self) -> NodeId {
        match self {
            Self::One(node) => node,
            Self::Both => COORDINATOR,
        }
    }
}

#[derive(Clone, Copy, PartialEq, Eq)]
pub(crate) enum EventKind {
    Receipt(MessageId),
    ForcedWrite,
    Send(MessageId),
}

/// Something that a server does. One step can have several events.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(crate) struct Event {
    pub(crate) node: NodeId,
    pub(crate) kind: EventKind,
    /// The name of the message or log record.
    pub(crate) name: &'static str,
    /// Whether the node holds a lock afterwards.
    pub(crate) is_locked: bool,
    at_us: u64,
}

impl Event {
    /// Returns the other end of a message.
    pub(crate) fn peer(&self) -> Option<NodeId> {
        match self.kind {
            EventKind::Receipt(message) => Some(message.from),
            EventKind::Send(message) => Some(message.to),
            EventKind::ForcedWrite => None,
        }
    }
}

/// How the transfer stands at one bank, or at all of them.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(crate) enum Status {
    NotBegun,
    Locked,
    Committed,
    Aborted,
    Down,
    /// Some banks have committed, and others never will.
    Split,
}

/// The run with a crash at one moment.
pub(crate) struct Crash {
    /// The index in [`Round::events`] of the victim's last event, if it has any.
    pub(crate) after: Option<usize>,
    /// The nodes with which the victim has just exchanged messages of that event's type.
    pub(crate) peers: Vec<NodeId>,
    /// Whether the crash interrupts a broadcast, so that only `peers` get the message.
    pub(crate) is_between_sends: bool,
    /// The events before the restart.
    pub(crate) events: Vec<Event>,
    /// Each bank's status just before the restart.
    pub(crate) meanwhile: Vec<(NodeId, Status)>,
    /// Each bank's status after recovery.
    pub(crate) finally: Vec<(NodeId, Status)>,
    /// One for each node that crashes, in that order.
    pub(crate) recoveries: Vec<Recovery>,
    pub(crate) spec: RunSpec,
    /// The crash and the first inquiries.
    pub(crate) outage: Replay,
    /// The restart and what follows it.
    pub(crate) repair: Replay,
}

/// What a crash does to a message of the round, until the restart.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(crate) enum Sending {
    OnTime,
    Later,
    Never,
}

impl Crash {
    /// Returns what becomes of a `send` of the round without faults.
    pub(crate) fn sending(&self, send: &Event) -> Sending {
        let is_late_copy = |event: &Event| {
            matches!(event.kind, EventKind::Send(_))
                && (event.node, event.peer(), event.name) == (send.node, send.peer(), send.name)
                && event.at_us > send.at_us
        };
        if self.events.contains(send) {
            Sending::OnTime
        } else if self.events.iter().any(is_late_copy) {
            Sending::Later
        } else {
            Sending::Never
        }
    }

    /// Sums up the statuses of all banks after recovery.
    pub(crate) fn ending(&self) -> Status {
        let has = |status| banks_with(&self.finally, status).next().is_some();
        if has(Status::Committed) && (has(Status::Aborted) || has(Status::NotBegun)) {
            return Status::Split;
        }
        // A crash can erase every trace of work that was not logged.
        let has_begun = self.events.iter().any(|event| matches!(event.kind, EventKind::Send(_)));
        [Status::Locked, Status::Committed, Status::Aborted]
            .into_iter()
            .find(|&status| has(status))
            .unwrap_or(if has_begun { Status::Aborted } else { Status::NotBegun })
    }
}

pub(crate) fn banks_with(banks: &[(NodeId, Status)], wanted: Status) -> impl Iterator<Item = NodeId> {
    banks.iter().filter(move |(_, status)| *status == wanted).map(|&(bank, _)| bank)
}

/// The round without faults, and its crashes.
pub(crate) struct Round {
    pub(crate) choices: Choices,
    pub(crate) events: Vec<Event>,
    /// In order of time, and never empty. A question has exactly one.
    pub(crate) crashes: Vec<Crash>,
    /// The lab's names for the servers.
    names: VecMap<NodeId, Text>,
    /// The names that the user has given to the first nodes.
    pub(super) own_names: Vec<String>,
}

impl Round {
    /// Runs the round with a crash at every moment.
    pub(crate) fn simulate(lab: &'static Lab, choices: Choices) -> Result<Self, Rejection> {
        let faultless = Faultless::simulate(lab, choices)?;
        // The first crash comes before any event.
        let mut crashes = vec![faultless.crash(faultless.start.clone(), &[])?];
        for moment in faultless.moments() {
            crashes.push(faultless.crash_at(moment)?);
        }
        Ok(faultless.into_round(crashes))
    }

    /// Runs the round with one random crash, and keeps only the events that a question gives.
    pub(crate) fn for_question(generator: &mut Generator, choices: Choices) -> Result<Self, Rejection> {
        let mut faultless = Faultless::simulate(generator.lab(), choices)?;
        let moment = generator.choose(&faultless.moments())?;
        let last = faultless.events[moment.after];
        let crash = faultless.crash_at(moment)?;
        // The banks still act on what they were sent, but the coordinator's next step would give the answer away.
        let until_us = last.at_us + if last.node == COORDINATOR { HOP_US } else { WRITE_US };
        let given = || crash.events.iter().filter(|event| event.at_us <= until_us);
        // An arrow needs both of its ends, so a receipt stays whenever its send does.
        faultless.events.retain(|event| match event.kind {
            EventKind::Receipt(id) => given().any(|send| send.kind == EventKind::Send(id)),
            _ => given().any(|other| other == event),
        });
        Ok(faultless.into_round(vec![crash]))
    }

    /// Returns the user's name for a node, or else the lab's.
    pub(crate) fn name(&self, node: NodeId) -> Text {
        self.own_name(node)
            .map(Localize::to_text)
            .or_else(|| self.names.get(&node).cloned())
            .unwrap_or_default()
    }

    fn own_name(&self, node: NodeId) -> Option<&String> {
        let index = self.choices.nodes().position(|it| it == node)?;
        self.own_names.get(index)
    }

    /// Returns the user's name for a bank, or else its letter.
    pub(super) fn short_name(&self, bank: NodeId) -> String {
        self.own_names.get(usize::from(bank.number()) - 1).cloned().unwrap_or_else(|| bank_letter(bank))
    }
}

pub(super) fn message_id(message: &SentMessage) -> MessageId {
    MessageId { from: message.from, to: message.to, ordinal: message.ordinal }
}
