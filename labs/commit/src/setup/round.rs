//! One transfer without faults, and a run for each moment at which a node can crash during it.

use faultscope_core::Message as _;
use faultscope_lab::Lab;
use faultscope_lab::cursor::CursorPosition;
use faultscope_practice::Replay;
use faultscope_practice::prelude::*;
use faultscope_protocol::commit::{
    Commit, CoordinatorRecord, Decision, Message, PARTICIPANT, ParticipantRecord, Record, Stable, State,
    TransactionId,
};
use faultscope_sim::{MessageId, RunSpec, SentMessage, StepKind};

use crate::Node;
use crate::strings::bank_letter;

type Run = Simulation<Commit>;

pub(crate) const COORDINATOR: NodeId = NodeId::server(1);
pub(crate) const FIRST_BANK: NodeId = NodeId::server(2);

/// Delays are constant, so that an event has the same time in every run that contains it.
const SETTINGS: &str =
    "clients=1;transfers=0;accounts=1;prepare_work_us=0;latency_us=10000-10000;disk_us=4000-4000";
pub(super) const TRANSFER: TransactionId = TransactionId { client: NodeId::client(1), serial: 1 };
/// Long enough for a forced write, but not for a message.
const WRITE_US: u64 = 5_000;
/// Long enough for a 2PC participant to time out, ask and be answered.
const INQUIRY_US: u64 = 200_000;
/// Long enough for a message and the forced write that it causes.
const HOP_US: u64 = 15_000;
/// Long enough for every variant's timeouts and termination protocol.
const SETTLE_US: u64 = 1_200_000;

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

/// What a node finds and does when it restarts.
pub(crate) struct Recovery {
    pub(crate) node: NodeId,
    /// The records on its disk, oldest first.
    pub(crate) log: Vec<&'static str>,
    /// The transfer's state as it is rebuilt from them.
    pub(crate) state: Option<State>,
    pub(crate) has_locks: bool,
    /// The messages that it sends before it receives any, with their receivers.
    pub(crate) sends: Vec<(&'static str, NodeId)>,
    /// If its first message is a reply, the names of the request and the reply.
    pub(crate) reply: Option<(&'static str, &'static str)>,
}

impl Recovery {
    /// Restarts a node in a copy of the run where nothing reaches it. `later` are the events after its real restart.
    fn observe(mut run: Run, node: NodeId, later: &[Event]) -> Result<Self, Rejection> {
        let log = records(run.world().node(node).or_reject()?);
        let inbound = run.world().messages_in_flight().filter(|message| message.to == node);
        let inbound: Vec<_> = inbound.map(|message| message.message_id()).collect();
        for id in inbound {
            run.act(Action::Drop(id))?;
        }
        run.act(Action::Restart(node))?;
        run.run_for(WRITE_US)?;
        let outbound = run.world().messages_in_flight().filter(|message| message.from == node);
        let mut sends: Vec<_> = outbound.map(|message| (message.body.name(), message.to)).collect();
        sort_by_key(&mut sends, |&(_, to)| to);
        let machine = run.world().node(node).and_then(TypedNode::machine).or_reject()?;
        let has_locks = machine.as_participant().is_some_and(|bank| !bank.locks.is_empty());
        Ok(Self {
            node,
            log,
            state: machine.state(TRANSFER),
            has_locks,
            sends,
            reply: first_reply(node, later),
        })
    }
}

fn first_reply(node: NodeId, events: &[Event]) -> Option<(&'static str, &'static str)> {
    let mut requests = VecMap::new();
    for event in events.iter().filter(|event| event.node == node) {
        match event.kind {
            EventKind::Receipt(id) => {
                requests.insert(id.from, event.name);
            }
            EventKind::Send(id) => return Some((*requests.get(&id.to)?, event.name)),
            EventKind::ForcedWrite => {}
        }
    }
    None
}

/// What a crash does to a message of the round, until the restart.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(crate) enum Sending {
    OnTime,
    Later,
    Never,
}

impl Crash {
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
    names: VecMap<NodeId, Text>,
    /// The names that the user has given to the first nodes.
    pub(super) own_names: Vec<String>,
}

impl Round {
    /// Runs the round with a crash at every moment.
    pub(crate) fn simulate(lab: &'static Lab, choices: Choices) -> Result<Self, Rejection> {
        let faultless = Faultless::simulate(lab, choices)?;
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
        faultless.events.retain(|event| match event.kind {
            EventKind::Receipt(id) => given().any(|send| send.kind == EventKind::Send(id)),
            _ => given().any(|other| other == event),
        });
        Ok(faultless.into_round(vec![crash]))
    }

    pub(crate) fn name(&self, node: NodeId) -> Text {
        self.own_name(node)
            .map(Localize::to_text)
            .or_else(|| self.names.get(&node).cloned())
            .unwrap_or_default()
    }

    fn own_name(&self, node: NodeId) -> Option<&String> {
        let index = [COORDINATOR].into_iter().chain(self.choices.banks()).position(|it| it == node)?;
        self.own_names.get(index)
    }

    /// Returns the user's name for a bank, or else its letter.
    pub(super) fn short_name(&self, bank: NodeId) -> String {
        self.own_names.get(usize::from(bank.number()) - 1).cloned().unwrap_or_else(|| bank_letter(bank))
    }
}

/// A moment within the round. The fields are those of [`Crash`].
#[derive(Clone)]
struct Moment {
    after: usize,
    peers: Vec<NodeId>,
    is_between_sends: bool,
}

/// The run from which every crash branches.
struct Faultless {
    choices: Choices,
    events: Vec<Event>,
    /// The step number of each event.
    steps: Vec<u64>,
    /// The run just after the client's request.
    start: Run,
}

impl Faultless {
    fn simulate(lab: &'static Lab, choices: Choices) -> Result<Self, Rejection> {
        let spec =
            format!("{}:{};r1;s1;participants={};{SETTINGS}", lab.id, choices.variant, choices.votes.len());
        let mut run = Run::boot(lab, &spec)?;
        run.run_for(HOP_US)?;
        for (bank, _) in choices.banks().zip(&choices.votes).filter(|(_, is_yes)| !**is_yes) {
            run.act(format!("do.{bank}.refuse"))?;
        }
        let banks: String = choices.banks().map(|bank| format!(".{bank}")).collect();
        run.act(format!("do.c1.transfer.20{banks}"))?;
        let start = run.clone();
        run.run_for(SETTLE_US)?;
        let (events, steps) = trace(&run, start.position());
        Ok(Self { choices, events, steps, start })
    }

    fn into_round(self, crashes: Vec<Crash>) -> Round {
        let names = self.start.world().servers().map(|node| (node.id, self.start.name(node.id))).collect();
        Round { choices: self.choices, events: self.events, crashes, names, own_names: Vec::new() }
    }

    fn moments(&self) -> Vec<Moment> {
        let events = &self.events;
        let own: Vec<_> =
            (0..events.len()).filter(|&index| events[index].node == self.choices.victim.first()).collect();
        let is_same_batch = |&one: &usize, &next: &usize| match (events[one].kind, events[next].kind) {
            (EventKind::Receipt(_), EventKind::Receipt(_)) | (EventKind::Send(_), EventKind::Send(_)) => {
                events[one].name == events[next].name
            }
            _ => false,
        };
        let mut moments = Vec::new();
        for batch in own.chunk_by(is_same_batch) {
            // A crash can fall between the sends of a broadcast, whereas a batch of receipts is one moment.
            let first = if matches!(events[batch[0]].kind, EventKind::Send(_)) { 1 } else { batch.len() };
            for count in first..=batch.len() {
                let peers: VecSet<_> =
                    batch[..count].iter().filter_map(|&index| events[index].peer()).collect();
                let peers = peers.iter().copied().collect();
                moments.push(Moment {
                    after: batch[count - 1],
                    peers,
                    is_between_sends: count < batch.len(),
                });
            }
        }
        moments
    }

    fn crash_at(&self, Moment { after, peers, is_between_sends }: Moment) -> Result<Crash, Rejection> {
        let (run, unsent) = self.run_to(self.events[after], self.steps[after])?;
        Ok(Crash { after: Some(after), peers, is_between_sends, ..self.crash(run, &unsent)? })
    }

    /// Runs to the end of an event's step, and also returns the messages that the step sends after that event.
    fn run_to(&self, event: Event, step_number: u64) -> Result<(Run, Vec<MessageId>), Rejection> {
        let mut run = self.start.clone();
        let mut sent = Vec::new();
        run.run_until(SETTLE_US, |_, step| {
            sent = step.sent.iter().map(message_id).collect();
            step.number == step_number
        })?;
        let position = sent.iter().position(|&id| event.kind == EventKind::Send(id));
        Ok((run, sent.split_off(position.map_or(0, |index| index + 1))))
    }

    /// Crashes the victim now and restarts it later. Steps are atomic, so `unsent` are dropped instead.
    fn crash(&self, mut run: Run, unsent: &[MessageId]) -> Result<Crash, Rejection> {
        let victim = self.choices.victim;
        let start = self.start.position();
        let crashed_at = run.position();
        let mut down = vec![victim.first()];
        run.act(Action::Crash { node: victim.first(), keep: 0 })?;
        for &id in unsent {
            run.act(Action::Drop(id))?;
        }
        if victim == Victim::Both {
            run.run_for(HOP_US)?;
            run.act(Action::Crash { node: FIRST_BANK, keep: 0 })?;
            down.push(FIRST_BANK);
        }
        let outage = settle(&mut run, crashed_at)?;
        let waiting = run.clone();
        for &node in down.iter().rev() {
            run.act(Action::Restart(node))?;
        }
        let repair = settle(&mut run, waiting.position())?;

        let (mut events, steps) = trace(&run, start);
        let later = events.split_off(steps.partition_point(|&step| step <= waiting.position().step));
        events.retain(|event| !matches!(event.kind, EventKind::Send(id) if unsent.contains(&id)));
        let recoveries = down.iter().map(|&node| Recovery::observe(waiting.clone(), node, &later));
        let spec = RunSpec { cursor: Some(start.step), ..repair.spec.clone() };
        Ok(Crash {
            after: None,
            peers: Vec::new(),
            is_between_sends: false,
            events,
            meanwhile: statuses(&waiting),
            finally: statuses(&run),
            recoveries: recoveries.collect::<Result<_, _>>()?,
            outage: outage.with_setup(spec.clone()),
            repair: repair.with_setup(spec.clone()),
            spec,
        })
    }
}

/// Lets every timeout expire. Returns the part from `start` until 2PC only repeats itself.
fn settle(run: &mut Run, start: CursorPosition) -> Result<Replay, Rejection> {
    run.run_for(INQUIRY_US)?;
    let replay = run.replay(start);
    run.run_for(SETTLE_US - INQUIRY_US)?;
    Ok(replay)
}

pub(super) fn message_id(message: &SentMessage) -> MessageId {
    MessageId { from: message.from, to: message.to, ordinal: message.ordinal }
}

/// Returns the servers' events since `start`, without garbage collection, and the step number of each.
fn trace(run: &Run, start: CursorPosition) -> (Vec<Event>, Vec<u64>) {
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
fn records(node: Node<'_>) -> Vec<&'static str> {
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

fn statuses(run: &Run) -> Vec<(NodeId, Status)> {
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
