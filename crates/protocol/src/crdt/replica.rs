//! A replica: local edits, the exchange of states or operations, and anti-entropy.

use std::sync::Arc;

use faultscope_core::{Effects, Input, NodeId, Protocol};

use super::message::{Message, Reply, Timer};
use super::note::Note;
use super::operation::{Command, Item, Operation, Refusal};
use super::params::{DataType, MAX_TEXT_LENGTH, Params, Rule, WINDOW};
use super::state::{Data, State};
use super::version::{REPLICAS, Tag, VersionVector, index_of};

/// An estimate of the heap bytes of one stored operation.
const BYTES_PER_OPERATION: usize = 96;

/// The state machine of one of the [`REPLICAS`]. All of its state is durable. State-based types use only `state`.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub struct Replica {
    /// The replica's copy of the data.
    pub state: State,
    /// The applied operations that another replica may lack, in causal order. Disk writes and repairs share them.
    pub log: Vec<Arc<Operation>>,
    /// The operations that arrived before part of their context, ordered by tag. They are held back, or already applied
    /// if [`Rule::CausalDelivery`] is disabled. In both cases the state's version excludes them.
    pub early: Vec<Arc<Operation>>,
    /// For each other replica, updates that it had applied before making any operation that this one has yet to apply.
    pub acknowledged: [VersionVector; REPLICAS.len()],
    /// The value that a command has chosen in place of [`Params::is_automatic`].
    pub automatic_override: Option<bool>,
}

impl Protocol for Replica {
    type Message = Message;
    type Timer = Timer;
    type Command = Command;
    type Reply = Reply;
    type Note = Note;
    type Params = Params;
    type Stable = Option<Self>;

    fn boot(stable: Option<Self>, fx: &mut Effects<'_, Self>) -> Self {
        // The replicas take turns, so that their rounds do not coincide.
        let turn_us = fx.params().sync_us / REPLICAS.len() as u64;
        fx.set_timer(Timer::Sync, turn_us.saturating_mul(fx.id().number().into()));
        let replica = stable.unwrap_or_else(|| Self::new(fx.params().data_type));
        replica.schedule_edit(fx);
        replica
    }

    fn handle(&mut self, input: Input<Self>, fx: &mut Effects<'_, Self>) {
        match input {
            Input::Message { from, body } => self.on_message(from, body, fx),
            Input::Command { op, body: body @ (Command::Manual | Command::Automatic) } => {
                self.automatic_override = Some(body == Command::Automatic);
                fx.cancel_timer(Timer::Edit);
                self.schedule_edit(fx);
                fx.persist_forced(Some(self.clone()));
                fx.reply(op, Reply::Switched);
            }
            Input::Command { op, body } => {
                let reply = self.edit(body, fx).map_or_else(Reply::Refused, Reply::Edited);
                fx.reply(op, reply);
            }
            Input::Timer(Timer::Edit) => {
                // A full window skips this edit, and there is no caller to tell.
                _ = self.edit(random_command(&self.state, fx), fx);
                self.schedule_edit(fx);
            }
            Input::Timer(Timer::Sync) => {
                if fx.params().data_type.is_operation_based() {
                    send_to_peers(&Message::Digest { version: self.state.version }, fx);
                } else if fx.params().is_enabled(Rule::AntiEntropy) {
                    send_to_peers(&Message::Gossip { state: self.state.clone() }, fx);
                }
                fx.set_timer(Timer::Sync, fx.params().sync_us);
            }
        }
    }

    fn unshared_bytes(&self, _later: &Self) -> usize {
        // The disk holds a second copy.
        2 * BYTES_PER_OPERATION * (self.log.len() + self.early.len())
    }
}

impl Replica {
    /// Creates a replica that has seen no update.
    pub fn new(data_type: DataType) -> Self {
        Self {
            state: State::new(data_type),
            log: Vec::new(),
            early: Vec::new(),
            acknowledged: Default::default(),
            automatic_override: None,
        }
    }

    /// Obtains the updates of `other` as a round of anti-entropy would, but without a network.
    pub fn sync_from(&mut self, other: &Self, params: &Params) {
        if params.data_type.is_operation_based() {
            for operation in other.operations_after(self.state.version) {
                self.receive(operation, params, &mut Vec::new());
            }
        } else if self.accepts_gossip(&other.state, params) {
            self.state.merge(&other.state, params);
        }
    }

    /// Returns whether the replica edits without a command.
    pub fn is_automatic(&self, params: &Params) -> bool {
        self.automatic_override.unwrap_or(params.is_automatic)
    }

    /// Returns whether this replica, whose id is `id`, refuses edits because [`WINDOW`] of its own are unacknowledged.
    pub fn is_window_full(&self, id: NodeId) -> bool {
        self.log.iter().filter(|operation| operation.tag.replica == id).count() >= WINDOW
    }

    fn schedule_edit(&self, fx: &mut Effects<'_, Self>) {
        if self.is_automatic(fx.params()) {
            let (low_us, high_us) = fx.params().interval_us;
            let delay_us = fx.delay_us("next edit", low_us..high_us);
            fx.set_timer(Timer::Edit, delay_us);
        }
    }

    fn edit(&mut self, command: Command, fx: &mut Effects<'_, Self>) -> Result<Tag, Refusal> {
        let params = fx.params();
        if self.is_window_full(fx.id()) {
            return Err(Refusal::WindowFull);
        }
        let now_ms = if params.uses_wall_clock { fx.now_us().div_euclid(1000) } else { 0 };
        let operation = self.state.edit(fx.id(), command, now_ms, params)?;
        let tag = operation.tag;
        let message = if params.data_type.is_operation_based() {
            self.log.push(Arc::new(operation.clone()));
            Message::Operation { operation: operation.clone() }
        } else {
            Message::Update { state: self.state.clone() }
        };
        // A tag that left the replica before it was durable could be used again after a crash.
        fx.persist_forced(Some(self.clone()));
        fx.note(Note::Edited { operation, value: self.state.value() });
        send_to_peers(&message, fx);
        Ok(tag)
    }

    fn on_message(&mut self, from: NodeId, message: Message, fx: &mut Effects<'_, Self>) {
        match message {
            Message::Update { state } => {
                if !self.merge(from, &state, fx) {
                    fx.note(Note::Unchanged { from });
                }
            }
            Message::Gossip { state } => {
                if self.accepts_gossip(&state, fx.params()) {
                    self.merge(from, &state, fx);
                }
            }
            Message::Operation { operation } => self.on_operations(vec![Arc::new(operation)], fx),
            Message::Repair { operations } => self.on_operations(operations, fx),
            Message::Digest { version } => self.on_digest(from, version, fx),
        }
    }

    /// A sum skips gossip without new updates, because it would otherwise multiply in every round, even when idle.
    fn accepts_gossip(&self, state: &State, params: &Params) -> bool {
        params.data_type != DataType::SumCounter || !self.state.version.covers(state.version)
    }

    /// Merges a received state, and returns whether that changed anything.
    fn merge(&mut self, from: NodeId, state: &State, fx: &mut Effects<'_, Self>) -> bool {
        let before = self.state.clone();
        self.state.merge(state, fx.params());
        let has_changed = self.state != before;
        if has_changed {
            fx.persist_forced(Some(self.clone()));
            fx.note(Note::Merged { from, version: self.state.version, value: self.state.value() });
        }
        has_changed
    }

    fn on_operations(&mut self, operations: Vec<Arc<Operation>>, fx: &mut Effects<'_, Self>) {
        let mut notes = Vec::new();
        operations.into_iter().for_each(|operation| self.receive(operation, fx.params(), &mut notes));
        // A write for each duplicate would let repairs overload a slow disk.
        if notes.iter().any(|note| !matches!(note, Note::Duplicate { .. })) {
            fx.persist_forced(Some(self.clone()));
        }
        notes.into_iter().for_each(|note| fx.note(note));
    }

    fn receive(&mut self, operation: Arc<Operation>, params: &Params, notes: &mut Vec<Note>) {
        let tag = operation.tag;
        if self.state.version.contains(tag) {
            let is_ignored = params.is_enabled(Rule::Deduplicate);
            return notes.push(if is_ignored {
                Note::Duplicate { tag }
            } else {
                self.apply(&operation, params)
            });
        }
        let Err(index) = self.early.binary_search_by_key(&tag, |early| early.tag) else { return };
        let is_causal = params.is_enabled(Rule::CausalDelivery);
        if !is_causal {
            notes.push(self.apply(&operation, params));
        } else if let Some(waits_for) = operation.context.difference(self.state.version).next() {
            notes.push(Note::HeldBack { tag, waits_for });
        }
        self.early.insert(index, operation);
        while let Some(index) = self.early.iter().position(|early| self.state.version.covers(early.context)) {
            let ready = self.early.remove(index);
            // A replica that lost its disk may have used the tag again in the meantime.
            if self.state.version.contains(ready.tag) {
                continue;
            }
            if is_causal {
                notes.push(self.apply(&ready, params));
            }
            self.state.version.increment(ready.tag.replica);
            self.log.push(ready);
        }
    }

    fn apply(&mut self, operation: &Operation, params: &Params) -> Note {
        self.state.update_data(operation, params);
        Note::Applied { tag: operation.tag, command: operation.command, value: self.state.value() }
    }

    fn on_digest(&mut self, from: NodeId, version: VersionVector, fx: &mut Effects<'_, Self>) {
        let operations = self.operations_after(version);
        if !operations.is_empty() && fx.params().is_enabled(Rule::AntiEntropy) {
            fx.send(from, Message::Repair { operations });
        }
        // A digest may overtake an operation of its sender that still needs a tombstone.
        if version.get(from) <= self.state.version.get(from)
            && let Some(acknowledged) = self.acknowledged.get_mut(index_of(from))
        {
            *acknowledged = acknowledged.union(version);
        }
        // Garbage collection needs no write, because it is repeated after a crash.
        let peers = fx.node_config().peers().filter_map(|peer| self.acknowledged.get(index_of(peer)));
        let stable = peers.copied().fold(self.state.version, VersionVector::intersection);
        self.log.retain(|operation| !stable.contains(operation.tag));
        if let Data::Text(text) = &mut self.state.data {
            text.collect_tombstones(stable);
        }
    }

    fn operations_after(&self, version: VersionVector) -> Vec<Arc<Operation>> {
        self.log.iter().filter(|operation| !version.contains(operation.tag)).cloned().collect()
    }
}

fn send_to_peers(message: &Message, fx: &mut Effects<'_, Replica>) {
    fx.node_config().peers().for_each(|peer| fx.send(peer, message.clone()));
}

/// Chooses an edit that applies to `state`.
fn random_command(state: &State, fx: &mut Effects<'_, Replica>) -> Command {
    let mut choose = |label, count: usize| fx.choose(label, count as u32) as u8;
    match &state.data {
        Data::TaggedSet(_) | Data::PlainSet(_) => {
            let item = Item::ALL[usize::from(choose("item", Item::ALL.len())) % Item::ALL.len()];
            // Drawn in any case, so that every type of set edits the same items under one seed.
            let prefers_remove = choose("edit", 3) > 0;
            if prefers_remove && state.contains(item) { Command::Remove(item) } else { Command::Add(item) }
        }
        Data::Counter { .. } | Data::Number(_) => {
            if choose("edit", 3) < 2 {
                Command::Increment
            } else {
                Command::Decrement
            }
        }
        Data::Register(_) => Command::Set(1 + u32::from(choose("value", 9))),
        Data::Text(text) => {
            // Longer texts get more deletions, which keeps the length near half of the limit.
            let length = text.visible().count();
            let index = choose("edit", MAX_TEXT_LENGTH);
            if usize::from(index) < length {
                return Command::Delete { index };
            }
            let character = char::from(b'a' + (state.version.total() % 26) as u8);
            // Most typing appends, which is also where concurrent words meet.
            let index = if choose("append", 3) > 0 { length as u8 } else { choose("index", length + 1) };
            Command::Insert { index, character }
        }
    }
}
