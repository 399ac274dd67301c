//! The client, which runs one operation at a time and tries replicas in turn until one responds.

use std::collections::VecDeque;
use std::sync::Arc;

use faultscope_core::collections::VecSet;
use faultscope_core::{Effects, Input, NodeId};

use super::message::{Command, Item, Message, Note, RejectReason, Reply, Timer, Version};
use super::view::View;
use super::{Ring, Rule, Stable, StableClient, coordinator_id};

type NodeEffects<'a> = Effects<'a, Ring>;

/// The volatile state of a client.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub struct Client {
    view: Arc<View>,
    stable: StableClient,
    requests: u64,
    call: Option<Operation>,
    queue: VecDeque<(u64, Command)>,
    missed: Option<u32>,
}

/// A client operation in progress.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub struct Operation {
    op: u64,
    request: u64,
    key: u32,
    item: Option<Item>,
    tries: u32,
    target: Option<NodeId>,
    missing: VecSet<NodeId>,
}

impl Operation {
    /// Returns the key being read or written.
    pub fn key(&self) -> u32 {
        self.key
    }

    /// Returns the item being written, or `None` for a read.
    pub fn item(&self) -> Option<Item> {
        self.item
    }

    /// Returns the number of retries after timeouts.
    pub fn tries(&self) -> u32 {
        self.tries
    }

    /// Returns the replica most recently contacted.
    pub fn target(&self) -> Option<NodeId> {
        self.target
    }

    /// Returns the replicas that reported the key missing.
    pub fn missing(&self) -> &VecSet<NodeId> {
        &self.missing
    }
}

impl Client {
    /// Returns the view used to route requests.
    pub fn view(&self) -> &Arc<View> {
        &self.view
    }

    /// Returns the operation in progress.
    pub fn call(&self) -> Option<&Operation> {
        self.call.as_ref()
    }

    /// Returns the key of the last read if it missed, until the next operation starts.
    pub fn missed(&self) -> Option<u32> {
        self.missed
    }

    /// Returns the queued commands.
    pub fn queue(&self) -> &VecDeque<(u64, Command)> {
        &self.queue
    }

    /// Starts a client with the initial view. It learns newer views from servers.
    pub(super) fn boot(mut stable: StableClient, fx: &mut NodeEffects<'_>) -> Self {
        stable.boots += 1;
        let view = View::initial(fx.node_config());
        let client = Self { view, stable, requests: 0, call: None, queue: VecDeque::new(), missed: None };
        client.persist(fx);
        client
    }

    pub(super) fn handle(&mut self, input: Input<Ring>, fx: &mut NodeEffects<'_>) {
        match input {
            Input::Command { op, body: body @ (Command::Get { .. } | Command::Put { .. }) } => {
                self.queue.push_back((op, body));
                self.start_next(fx);
            }
            Input::Command { op, .. } => fx.reply(op, Reply::Refused { why: RejectReason::WrongNode }),
            Input::Timer(Timer::Request) => self.retry(fx),
            Input::Timer(_) => {}
            Input::Message { from, body } => self.on_message(from, body, fx),
        }
    }

    fn on_message(&mut self, from: NodeId, body: Message, fx: &mut NodeEffects<'_>) {
        match body {
            Message::Value { request, item } => self.on_value(request, item, fx),
            Message::Missing { request, view } => self.on_missing(from, request, view, fx),
            Message::Stored { request } => self.on_stored(request, fx),
            Message::WrongOwner { ring, .. } | Message::RingView { ring } => self.adopt_view(ring, fx),
            Message::RingViewRequest => self.on_view_request(from, fx),
            // Only servers handle these.
            Message::Get { .. }
            | Message::Put { .. }
            | Message::Replicate { .. }
            | Message::ReplicateAck { .. }
            | Message::Transfer { .. }
            | Message::TransferAck { .. }
            | Message::JoinRequest
            | Message::LeaveRequest
            | Message::RingViewAck { .. } => {}
        }
    }

    /// Starts the next queued operation unless one is in progress.
    fn start_next(&mut self, fx: &mut NodeEffects<'_>) {
        if self.call.is_some() {
            return;
        }
        let Some((op, command)) = self.queue.pop_front() else { return };
        let (key, item) = match command {
            Command::Put { key, value } => (key, Some(self.new_item(value, fx))),
            Command::Get { key } => (key, None),
            Command::Join | Command::Leave | Command::Remove { .. } => return,
        };
        (self.requests, self.missed) = (self.requests + 1, None);
        // The boot count keeps request IDs unique across restarts.
        let request = (self.stable.boots << 32) + self.requests;
        let missing = VecSet::new();
        self.call = Some(Operation { op, request, key, item, tries: 0, target: None, missing });
        self.send_request(fx);
    }

    /// Versions a write, persisting the serial so that no later incarnation uses a lower one.
    fn new_item(&mut self, value: u64, fx: &mut NodeEffects<'_>) -> Item {
        self.stable.clock += 1;
        self.persist(fx);
        Item { stamp: Version { serial: self.stable.clock, writer: Some(fx.id()) }, value }
    }

    /// Sends the request to the next replica, starting with the owner and skipping those that reported a
    /// miss.
    fn send_request(&mut self, fx: &mut NodeEffects<'_>) {
        let Some(call) = &mut self.call else { return };
        let mut replicas = self.view.read_set(call.key);
        replicas.retain(|node| !call.missing.contains(node));
        call.target = replicas.get(call.tries as usize % replicas.len().max(1)).copied();
        if let Some(to) = call.target {
            fx.send(to, request_message(call, self.view.version()));
        }
        fx.set_timer(Timer::Request, fx.params().retry_us());
    }

    fn retry(&mut self, fx: &mut NodeEffects<'_>) {
        let Some(call) = &mut self.call else { return };
        call.tries += 1;
        if call.tries >= fx.params().tries.max(1) {
            let reply = Reply::Unavailable { key: call.key, write: call.item.is_some() };
            return self.finish(reply, fx);
        }
        if call.tries > 1 {
            // Every replica in the client's view may have left.
            fx.send(coordinator_id(fx.node_config()), Message::RingViewRequest);
        }
        self.send_request(fx);
    }

    fn on_value(&mut self, request: u64, item: Item, fx: &mut NodeEffects<'_>) {
        self.stable.clock = self.stable.clock.max(item.stamp.serial);
        if let Some(call) = self.call.as_ref().filter(|call| call.request == request) {
            self.finish(Reply::Value { key: call.key, item }, fx);
        }
    }

    fn on_stored(&mut self, request: u64, fx: &mut NodeEffects<'_>) {
        let Some(call) = self.call.as_ref().filter(|call| call.request == request) else { return };
        let Some(item) = call.item else { return };
        self.finish(Reply::Stored { key: call.key, stamp: item.stamp }, fx);
    }

    /// Handles a miss. The key is absent only if all replicas in one view report it missing.
    fn on_missing(&mut self, from: NodeId, request: u64, view: u64, fx: &mut NodeEffects<'_>) {
        let Some(call) = self.call.as_mut().filter(|call| call.request == request) else { return };
        if view != self.view.version() {
            return;
        }
        call.missing.insert(from);
        let key = call.key;
        let one_miss_suffices = !fx.params().is_enabled(Rule::AllMiss);
        if one_miss_suffices || self.view.read_set(key).iter().all(|node| call.missing.contains(node)) {
            fx.note(Note::ReadMissed { key });
            self.missed = Some(key);
            return self.finish(Reply::NotFound { key }, fx);
        }
        self.send_request(fx);
    }

    fn adopt_view(&mut self, ring: Arc<View>, fx: &mut NodeEffects<'_>) {
        if ring.version() <= self.view.version() {
            return;
        }
        self.view = ring;
        if let Some(call) = &mut self.call {
            call.missing.clear();
        }
        self.send_request(fx);
    }

    /// Sends the current view to a stale server, then repeats the request.
    fn on_view_request(&self, from: NodeId, fx: &mut NodeEffects<'_>) {
        fx.send(from, Message::RingView { ring: self.view.clone() });
        if let Some(call) = self.call.as_ref().filter(|call| call.target == Some(from)) {
            fx.send(from, request_message(call, self.view.version()));
        }
    }

    fn finish(&mut self, reply: Reply, fx: &mut NodeEffects<'_>) {
        if let Some(call) = self.call.take() {
            fx.cancel_timer(Timer::Request);
            fx.reply(call.op, reply);
            self.start_next(fx);
        }
    }

    fn persist(&self, fx: &mut NodeEffects<'_>) {
        fx.persist_forced(Stable { store: None, client: self.stable });
    }
}

fn request_message(call: &Operation, view: u64) -> Message {
    match call.item {
        Some(item) => Message::Put { request: call.request, view, key: call.key, item },
        None => Message::Get { request: call.request, view, key: call.key },
    }
}
