//! A member of the group: broadcasting, relaying, agreeing on a total order and retransmitting.

use faultscope_core::collections::VecMap;
use faultscope_core::{Effects, Input, NodeId, Protocol};

use super::message::{BroadcastId, Command, Message, Priority, Reply, Stamp, Timer};
use super::note::Note;
use super::params::{Order, Params, Reliability, Rule, SEQUENCER, WINDOW};
use super::queue::HoldBackQueue;

/// An estimate of the heap bytes of one queued or unacknowledged message.
const BYTES_PER_MESSAGE: usize = 128;

/// A message that is resent until it is acknowledged.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub struct Transmission {
    message: Message,
    /// The recipients that have yet to acknowledge the message.
    pub recipients: Vec<NodeId>,
    /// The current retry interval.
    retry_us: u64,
}

/// The state machine of one process. All of its state is durable.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub struct Process {
    /// The number of messages that this process has broadcast.
    pub sent: u32,
    /// The received and delivered messages.
    pub queue: HoldBackQueue,
    /// The latest message sent for each broadcast, until all recipients have acknowledged it.
    pub unacknowledged: VecMap<BroadcastId, Transmission>,
    /// The highest ISIS priority number proposed or agreed here.
    pub highest_priority: u32,
}

impl Protocol for Process {
    type Message = Message;
    type Timer = Timer;
    type Command = Command;
    type Reply = Reply;
    type Note = Note;
    type Params = Params;
    type Stable = Option<Self>;

    fn boot(stable: Option<Self>, fx: &mut Effects<'_, Self>) -> Self {
        let mut process = stable.unwrap_or_else(|| Self {
            sent: 0,
            queue: HoldBackQueue::new(fx.node_config().servers.len()),
            unacknowledged: VecMap::new(),
            highest_priority: 0,
        });
        process.unacknowledged.values_mut().for_each(|transmission| transmission.resend(fx));
        schedule_broadcast(0, fx);
        process
    }

    fn handle(&mut self, input: Input<Self>, fx: &mut Effects<'_, Self>) {
        let mut step = Step { process: self, fx, notes: Vec::new(), sends: Vec::new() };
        match input {
            Input::Message { from, body } => step.receive(from, body),
            Input::Command { op, body: Command::Broadcast } => {
                let reply = step.broadcast();
                fx.reply(op, reply);
            }
            Input::Timer(Timer::Broadcast) => {
                // A full window skips this message. Trying again before it can drain would only poll.
                let is_full = step.broadcast() == Reply::WindowFull;
                schedule_broadcast(if is_full { fx.params().max_ack_delay_us } else { 0 }, fx);
            }
            Input::Timer(Timer::Retry(id)) => {
                if let Some(transmission) = self.unacknowledged.get_mut(&id) {
                    transmission.resend(fx);
                }
            }
        }
    }

    fn unshared_bytes(&self, _later: &Self) -> usize {
        // The disk holds a second copy.
        2 * BYTES_PER_MESSAGE * (self.unacknowledged.len() + self.queue.held_back().count())
    }
}

impl Transmission {
    fn resend(&mut self, fx: &mut Effects<'_, Process>) {
        let id = self.message.id();
        fx.note(Note::Retransmitted { id });
        self.recipients.iter().for_each(|&to| fx.send(to, self.message.clone()));
        self.retry_us = self.retry_us.saturating_mul(2).min(fx.params().max_ack_delay_us).max(self.retry_us);
        fx.set_timer(Timer::Retry(id), self.retry_us);
    }
}

fn schedule_broadcast(min_delay_us: u64, fx: &mut Effects<'_, Process>) {
    let &Params { is_automatic, interval_us: (low_us, high_us), .. } = fx.params();
    if is_automatic {
        let delay_us = fx.delay_us("next broadcast", low_us..high_us);
        fx.set_timer(Timer::Broadcast, delay_us.max(min_delay_us));
    }
}

/// The handling of one input. Its notes and messages are buffered so that they follow the write of the new state.
struct Step<'a, 'b> {
    process: &'a mut Process,
    fx: &'a mut Effects<'b, Process>,
    notes: Vec<Note>,
    sends: Vec<(NodeId, Message)>,
}

impl Step<'_, '_> {
    fn broadcast(&mut self) -> Reply {
        let params = self.fx.params();
        let id = BroadcastId { sender: self.fx.id(), sequence: self.process.sent.saturating_add(1) };
        if !self.has_room_for(id) {
            return Reply::WindowFull;
        }
        self.process.sent = id.sequence;
        self.notes.push(Note::Broadcast { id });
        let mut stamp = match params.order {
            Order::Causal => Stamp::Vector(self.process.queue.vector_for(id)),
            _ => Stamp::None,
        };
        let data = Message::Data { id, stamp: stamp.clone() };
        match params.order {
            Order::Sequencer if self.is_sequencer() => {}
            Order::Sequencer => self.send(vec![SEQUENCER], data),
            _ => self.send_to_peers(data),
        }
        if params.order == Order::Isis {
            stamp = Stamp::Proposed(self.next_priority());
        }
        self.process.queue.insert(id, stamp, id.sender);
        if !params.is_enabled(Rule::SenderWaits) {
            self.deliver(id);
        }
        self.deliver_ready(Some(id));
        self.commit(true);
        Reply::Sent(id)
    }

    fn receive(&mut self, from: NodeId, message: Message) {
        let id = message.id();
        let ack = (!matches!(message, Message::Ack { .. })).then(|| (from, message.ack()));
        let entry_before = self.process.queue.entry_mut(id).cloned();
        let mut new_entry = None;
        match message {
            // Without an acknowledgement, the message will be sent again.
            Message::Data { .. } if !self.has_room_for(id) => return,
            Message::Data { stamp, .. } => new_entry = self.on_data(id, stamp).then_some(id),
            Message::Propose { priority, .. } => self.on_propose(from, id, priority),
            Message::Agreed { priority, .. } => self.on_agreed(id, priority),
            Message::Ack { .. } => self.on_ack(from, &message),
        }
        // A process relays a message before acknowledging it, so either proves that it has relayed.
        if self.fx.params().order != Order::Isis
            && let Some(entry) = self.process.queue.entry_mut(id)
        {
            entry.witnesses.insert(from);
        }
        // Duplicates and most acknowledgements change nothing, and so cannot release a message.
        let has_entry_changed = self.process.queue.entry_mut(id).as_deref() != entry_before.as_ref();
        if has_entry_changed {
            self.deliver_ready(new_entry);
        }
        self.sends.extend(ack);
        self.commit(has_entry_changed || !self.notes.is_empty());
    }

    /// Queues and relays a message, and returns whether it was new.
    fn on_data(&mut self, id: BroadcastId, mut stamp: Stamp) -> bool {
        let params = self.fx.params();
        let is_delivered = self.process.queue.has_delivered(id);
        let is_new = match self.process.queue.entry_mut(id) {
            // The sequencer returns a process's own message with its position.
            Some(entry) => entry.stamp == Stamp::None && stamp != Stamp::None,
            None => !is_delivered,
        };
        if !is_new {
            if is_delivered && !params.is_enabled(Rule::Deduplicate) {
                self.deliver(id);
            }
            return false;
        }
        // The window could only advance this far once every process had the older messages.
        self.process.unacknowledged.retain(|&older, _| {
            let is_obsolete = older.is_before(id, WINDOW);
            if is_obsolete {
                self.fx.cancel_timer(Timer::Retry(older));
            }
            !is_obsolete
        });
        if params.order == Order::Isis {
            let priority = self.next_priority();
            stamp = Stamp::Proposed(priority);
            self.send(vec![id.sender], Message::Propose { id, priority });
        } else if params.reliability != Reliability::BestEffort && !self.is_sequencer() {
            self.send_to_peers(Message::Data { id, stamp: stamp.clone() });
        }
        self.process.queue.insert(id, stamp, self.fx.id());
        true
    }

    fn on_propose(&mut self, from: NodeId, id: BroadcastId, proposal: Priority) {
        let Some(entry) = self.process.queue.entry_mut(id) else { return };
        let Stamp::Proposed(highest) = entry.stamp else { return };
        let priority = highest.max(proposal);
        entry.stamp = Stamp::Proposed(priority);
        entry.witnesses.insert(from);
        if entry.witnesses.len() == self.fx.node_config().servers.len() {
            self.on_agreed(id, priority);
            self.send_to_peers(Message::Agreed { id, priority });
        }
    }

    fn on_agreed(&mut self, id: BroadcastId, priority: Priority) {
        self.process.highest_priority = self.process.highest_priority.max(priority.number);
        if let Some(entry) = self.process.queue.entry_mut(id) {
            entry.stamp = Stamp::Agreed(priority);
        }
    }

    fn on_ack(&mut self, from: NodeId, ack: &Message) {
        let id = ack.id();
        let Some(Transmission { message, recipients, .. }) = self.process.unacknowledged.get_mut(&id) else {
            return;
        };
        if message.ack() == *ack {
            recipients.retain(|&recipient| recipient != from);
        }
        if recipients.is_empty() {
            self.process.unacknowledged.remove(&id);
            self.fx.cancel_timer(Timer::Retry(id));
        }
    }

    /// Delivers every message that waits for nothing, and reports `new_entry` if it stays in the queue.
    fn deliver_ready(&mut self, new_entry: Option<BroadcastId>) {
        while let Some(id) = self.process.queue.pop_ready(self.fx.node_config()) {
            if self.is_sequencer() {
                self.send_to_peers(Message::Data { id, stamp: Stamp::Position(self.process.queue.position) });
            }
            if !self.process.queue.has_delivered(id) {
                self.deliver(id);
            }
        }
        if let Some((id, _, waits_for)) =
            self.process.queue.held_back().find(|&(id, ..)| Some(id) == new_entry)
        {
            self.notes.push(Note::HeldBack { id, waits_for });
        }
    }

    fn deliver(&mut self, id: BroadcastId) {
        self.process.queue.record_delivery(id);
        self.notes.push(Note::Delivered { id });
    }

    fn is_sequencer(&self) -> bool {
        self.fx.params().order == Order::Sequencer && self.fx.id() == SEQUENCER
    }

    /// Returns whether the window admits `id`. The process that first sends it to the group also waits for
    /// acknowledgements.
    fn has_room_for(&self, id: BroadcastId) -> bool {
        let is_source =
            if self.fx.params().order == Order::Sequencer { SEQUENCER } else { id.sender } == self.fx.id();
        let is_blocked =
            is_source && self.process.unacknowledged.keys().any(|older| older.is_before(id, WINDOW));
        !is_blocked && self.process.queue.has_room_for(id)
    }

    fn next_priority(&mut self) -> Priority {
        self.process.highest_priority = self.process.highest_priority.saturating_add(1);
        Priority { number: self.process.highest_priority, proposer: self.fx.id() }
    }

    fn send_to_peers(&mut self, message: Message) {
        self.send(self.fx.node_config().peers().collect(), message);
    }

    /// Sends a message until it is acknowledged or a later one for the same broadcast replaces it.
    fn send(&mut self, recipients: Vec<NodeId>, message: Message) {
        self.sends.extend(recipients.iter().map(|&to| (to, message.clone())));
        if self.fx.params().is_enabled(Rule::Retransmit) {
            let retry_us = self.fx.params().retry_us;
            self.fx.set_timer(Timer::Retry(message.id()), retry_us);
            self.process.unacknowledged.insert(message.id(), Transmission { message, recipients, retry_us });
        }
    }

    /// Emits the output, after writing the state if the queue changed. Acknowledgements are safe to forget, and a write
    /// for each duplicate would let retransmissions overload a slow disk.
    fn commit(&mut self, has_queue_changed: bool) {
        if has_queue_changed {
            self.fx.persist_forced(Some(self.process.clone()));
        }
        self.notes.drain(..).for_each(|note| self.fx.note(note));
        self.sends.drain(..).for_each(|(to, message)| self.fx.send(to, message));
    }
}
