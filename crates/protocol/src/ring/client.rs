//! The client, which runs one operation at a time and tries replicas in turn until one responds.

use std::collections::VecDeque;
use std::sync::Arc;

use faultscope_core::collections::{VecMap, VecSet, sort};
use faultscope_core::{Effects, Input, NodeId};

use super::message::{Command, Item, Message, Note, RejectReason, Reply, Timer, Version};
use super::range::Orders;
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
    scan: Option<PendingScan>,
    queue: VecDeque<(u64, Command)>,
    missed: Option<u32>,
}

/// A scan in progress.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
struct PendingScan {
    op: u64,
    request: u64,
    orders: Orders,
    tries: u32,
    /// The keys that each server has returned in the client's current view.
    answers: VecMap<NodeId, Vec<u32>>,
}

/// A read or write in progress.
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

impl PendingScan {
    fn message(&self, view: u64) -> Message {
        Message::Scan { request: self.request, view, orders: self.orders }
    }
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

    /// Returns the read or write in progress.
    pub fn call(&self) -> Option<&Operation> {
        self.call.as_ref()
    }

    /// Returns the orders being scanned.
    pub fn scanning(&self) -> Option<Orders> {
        self.scan.as_ref().map(|scan| scan.orders)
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
        let client =
            Self { view, stable, requests: 0, call: None, scan: None, queue: VecDeque::new(), missed: None };
        client.persist(fx);
        client
    }

    pub(super) fn handle(&mut self, input: Input<Ring>, fx: &mut NodeEffects<'_>) {
        match input {
            Input::Command {
                op,
                body:
                    body @ (Command::Get { .. }
                    | Command::Put { .. }
                    | Command::Insert { .. }
                    | Command::Scan { .. }),
            } => {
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
            Message::Keys { request, view, keys } => self.on_keys(from, request, view, keys, fx),
            Message::WrongOwner { ring, .. } | Message::RingView { ring } => self.adopt_view(ring, fx),
            Message::RingViewRequest => self.on_view_request(from, fx),
            // Only servers handle these.
            Message::Get { .. }
            | Message::Put { .. }
            | Message::Scan { .. }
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
        if self.call.is_some() || self.scan.is_some() {
            return;
        }
        let Some((op, command)) = self.queue.pop_front() else { return };
        self.requests += 1;
        self.missed = None;
        // The boot count keeps request IDs unique across restarts.
        let request = (self.stable.boots << 32) + self.requests;
        let (key, item) = match command {
            Command::Put { key, value } => (key, Some(self.new_item(value, fx))),
            Command::Get { key } => (key, None),
            Command::Insert { orders } => {
                if orders.first < orders.last {
                    let rest = Orders { first: orders.first + 1, ..orders };
                    self.queue.push_front((op, Command::Insert { orders: rest }));
                }
                (orders.prefix.key(orders.first), Some(self.new_item(orders.first.into(), fx)))
            }
            Command::Scan { orders } => {
                self.scan = Some(PendingScan { op, request, orders, tries: 0, answers: VecMap::new() });
                return self.send_request(fx);
            }
            Command::Join
            | Command::Leave
            | Command::Remove { .. }
            | Command::Split { .. }
            | Command::Add { .. }
            | Command::Move { .. } => return,
        };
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
    /// miss. A scan goes to all of its servers that have not answered.
    fn send_request(&mut self, fx: &mut NodeEffects<'_>) {
        if let Some(scan) = &self.scan {
            for to in self.view.scan_set(scan.orders).into_iter().filter(|to| !scan.answers.contains_key(to))
            {
                fx.send(to, scan.message(self.view.version()));
            }
            fx.set_timer(Timer::Request, fx.params().retry_us());
        }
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
        let (tries, key, write) = match (&mut self.call, &mut self.scan) {
            (Some(call), _) => (&mut call.tries, call.key, call.item.is_some()),
            (None, Some(scan)) => (&mut scan.tries, scan.orders.prefix.key(scan.orders.first), false),
            (None, None) => return,
        };
        *tries += 1;
        if *tries >= fx.params().tries.max(1) {
            return self.finish(Reply::Unavailable { key, write }, fx);
        }
        if *tries > 1 {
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

    fn on_keys(&mut self, from: NodeId, request: u64, view: u64, keys: Vec<u32>, fx: &mut NodeEffects<'_>) {
        let is_current = view == self.view.version();
        let Some(scan) = self.scan.as_mut().filter(|scan| scan.request == request && is_current) else {
            return;
        };
        scan.answers.insert(from, keys);
        if self.view.scan_set(scan.orders).iter().all(|node| scan.answers.contains_key(node)) {
            let mut keys: Vec<u32> = scan.answers.values().flatten().copied().collect();
            sort(&mut keys);
            let (orders, servers) = (scan.orders, u32::try_from(scan.answers.len()).unwrap_or(u32::MAX));
            self.finish(Reply::Scanned { orders, keys, servers }, fx);
        }
    }

    fn adopt_view(&mut self, ring: Arc<View>, fx: &mut NodeEffects<'_>) {
        if ring.version() <= self.view.version() {
            return;
        }
        self.view = ring;
        if let Some(call) = &mut self.call {
            call.missing.clear();
        }
        if let Some(scan) = &mut self.scan {
            scan.answers.clear();
        }
        self.send_request(fx);
    }

    /// Sends the current view to a stale server, then repeats the request.
    fn on_view_request(&self, from: NodeId, fx: &mut NodeEffects<'_>) {
        fx.send(from, Message::RingView { ring: self.view.clone() });
        if let Some(call) = self.call.as_ref().filter(|call| call.target == Some(from)) {
            fx.send(from, request_message(call, self.view.version()));
        }
        if let Some(scan) = self.scan.as_ref().filter(|scan| self.view.scan_set(scan.orders).contains(&from))
        {
            fx.send(from, scan.message(self.view.version()));
        }
    }

    fn finish(&mut self, reply: Reply, fx: &mut NodeEffects<'_>) {
        let Some(op) = self.call.take().map(|call| call.op).or(self.scan.take().map(|scan| scan.op)) else {
            return;
        };
        fx.cancel_timer(Timer::Request);
        // The rest of an insert waits in the queue, under the same operation.
        if !matches!(reply, Reply::Stored { .. }) {
            self.queue.retain(|&(queued, _)| queued != op);
        }
        if self.queue.front().is_none_or(|&(queued, _)| queued != op) {
            fx.reply(op, reply);
        }
        self.start_next(fx);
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
