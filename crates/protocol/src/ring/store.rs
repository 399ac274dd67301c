//! The storage node, which holds keys, coordinates writes and migrates keys when membership changes.

pub(super) mod coordinator;

use std::sync::Arc;

use faultscope_core::collections::{PersistentMap, VecMap, VecSet, sort_by_key};
use faultscope_core::{Effects, Input, NodeConfig, NodeId};

use self::coordinator::ViewCoordinator;
use super::message::{Command, Item, Message, Note, RejectReason, Reply, Timer, Version};
use super::range::Orders;
use super::view::{ChangeKind, Phase, View};
use super::{Params, Ring, Rule, Stable, StableClient, StableStore, coordinator_id};

type NodeEffects<'a> = Effects<'a, Ring>;

/// Items by key. Clones share storage, so persisting a snapshot is cheap.
pub type Items = PersistentMap<u32, Item>;

/// The volatile state of a storage node.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub struct Store {
    pub(super) view: Arc<View>,
    items: Items,
    outgoing: VecMap<NodeId, OutgoingTransfer>,
    writes: VecMap<NodeId, PendingWrite>,
    pending_change: Option<PendingChange>,
    refused: Option<RejectReason>,
    pub(super) coordinator: Option<ViewCoordinator>,
}

/// A batched key transfer to one recipient.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub struct OutgoingTransfer {
    keys: Arc<[u32]>,
    acknowledged: u32,
}

impl OutgoingTransfer {
    /// Returns the number of keys in the transfer, as planned when the view was adopted or the node
    /// restarted.
    pub fn total(&self) -> u32 {
        u32::try_from(self.keys.len()).unwrap_or(u32::MAX)
    }

    /// Returns the number of keys acknowledged.
    pub fn acknowledged(&self) -> u32 {
        self.acknowledged
    }

    /// Returns the unacknowledged keys in ring order. The first batch is in flight.
    pub fn waiting(&self) -> &[u32] {
        self.keys.get(self.acknowledged as usize..).unwrap_or(&[])
    }

    fn batch(&self, params: &Params) -> &[u32] {
        let waiting = self.waiting();
        &waiting[..waiting.len().min(params.batch_keys.max(1) as usize)]
    }
}

/// A write coordinated by this node that is awaiting replica acknowledgements.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
struct PendingWrite {
    request: u64,
    key: u32,
    item: Item,
    waiting: VecSet<NodeId>,
}

/// This node's pending request to join or leave.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
struct PendingChange {
    /// The command to reply to, or `None` for a scheduled change.
    op: Option<u64>,
    kind: ChangeKind,
}

impl Store {
    /// Returns the node's current view.
    pub fn view(&self) -> &Arc<View> {
        &self.view
    }

    /// Returns the stored items.
    pub fn items(&self) -> &Items {
        &self.items
    }

    /// Returns the unfinished transfers, by recipient.
    pub fn outgoing(&self) -> &VecMap<NodeId, OutgoingTransfer> {
        &self.outgoing
    }

    /// Returns the number of coordinated writes awaiting replica acknowledgements.
    pub fn writes_pending(&self) -> u32 {
        u32::try_from(self.writes.len()).unwrap_or(u32::MAX)
    }

    /// Returns why the last command was rejected, until another is accepted or the view changes.
    pub fn refused(&self) -> Option<RejectReason> {
        self.refused
    }

    /// Returns the coordinator state, if this node is the coordinator.
    pub fn coordinator(&self) -> Option<&ViewCoordinator> {
        self.coordinator.as_ref()
    }

    /// Starts a storage node. On first boot it preloads its keys of the initial view.
    pub(super) fn boot(stable: Option<StableStore>, fx: &mut NodeEffects<'_>) -> Self {
        let is_first_boot = stable.is_none();
        let StableStore { view, items, queue } = stable.unwrap_or_else(|| initial_state(fx.node_config()));
        let coordinator = (coordinator_id(fx.node_config()) == fx.id()).then(|| ViewCoordinator::new(queue));
        let (outgoing, writes) = (VecMap::new(), VecMap::new());
        let mut store =
            Self { view, items, outgoing, writes, pending_change: None, refused: None, coordinator };
        if is_first_boot {
            store.persist(fx);
            store.schedule_change(fx);
        }
        store.start_transfers(fx);
        store.update_membership_timer(fx);
        store.resume_coordinator(fx);
        store
    }

    pub(super) fn handle(&mut self, input: Input<Ring>, fx: &mut NodeEffects<'_>) {
        match input {
            Input::Message { from, body } => self.on_message(from, body, fx),
            Input::Timer(Timer::Transfer { to }) => self.send_batch(to, fx),
            Input::Timer(Timer::RingView) => self.resend_view(fx),
            Input::Timer(Timer::Membership) => self.send_change_request(fx),
            Input::Timer(Timer::Planned) => self.start_scheduled_change(fx),
            Input::Timer(Timer::Split) => self.start_scheduled_split(fx),
            Input::Timer(Timer::Request) => {}
            Input::Command { op, body: Command::Join } => self.join(op, fx),
            Input::Command { op, body: Command::Leave } => self.leave(op, fx),
            Input::Command { op, body: Command::Remove { node } } => self.remove_node(op, node, fx),
            Input::Command { op, body: Command::Split { at, node } } => self.split(op, at, node, fx),
            Input::Command { op, body: Command::Add { node, position } } => {
                self.place_token(op, node, None, position, fx);
            }
            Input::Command { op, body: Command::Move { node, token, position } } => {
                self.place_token(op, node, Some(token), position, fx);
            }
            Input::Command {
                op,
                body:
                    Command::Get { .. } | Command::Put { .. } | Command::Insert { .. } | Command::Scan { .. },
            } => {
                fx.reply(op, Reply::Refused { why: RejectReason::WrongNode });
            }
        }
    }

    fn on_message(&mut self, from: NodeId, body: Message, fx: &mut NodeEffects<'_>) {
        match body {
            Message::Get { request, view, key } => self.on_get(from, request, view, key, fx),
            Message::Put { request, view, key, item } => self.on_put(from, request, view, key, item, fx),
            Message::Replicate { view, key, item } => self.on_replicate(from, view, key, item, fx),
            Message::ReplicateAck { view, key, stamp } => self.on_replicate_ack(from, view, key, stamp, fx),
            Message::Transfer { view, items } => self.on_transfer(from, view, items, fx),
            Message::TransferAck { view, keys } => self.on_transfer_ack(from, view, &keys, fx),
            Message::JoinRequest => self.on_change_request(ChangeKind::Join, from, fx),
            Message::LeaveRequest => self.on_change_request(ChangeKind::Leave, from, fx),
            Message::RingViewRequest => self.on_view_request(from, fx),
            Message::RingView { ring } => self.on_view(from, ring, fx),
            Message::RingViewAck { view, copied } => self.on_view_ack(from, view, copied, fx),
            Message::Scan { request, view, orders } => self.on_scan(from, request, view, orders, fx),
            // Only clients handle these.
            Message::Value { .. }
            | Message::Keys { .. }
            | Message::Missing { .. }
            | Message::Stored { .. }
            | Message::WrongOwner { .. } => {}
        }
    }

    // Reads and writes.

    fn on_get(&mut self, from: NodeId, request: u64, view: u64, key: u32, fx: &mut NodeEffects<'_>) {
        if !self.check_request_view(from, request, view, fx) {
            return;
        }
        if !self.view.read_set(key).contains(&fx.id()) {
            return fx.send(from, Message::WrongOwner { request, ring: self.view.clone() });
        }
        fx.send(
            from,
            match self.items.get(&key) {
                Some(&item) => Message::Value { request, item },
                None => Message::Missing { request, view },
            },
        );
    }

    /// Answers for the keys that this node owns. During a move it may also store others, for which their owner answers.
    fn on_scan(&self, from: NodeId, request: u64, view: u64, orders: Orders, fx: &mut NodeEffects<'_>) {
        if !self.check_request_view(from, request, view, fx) {
            return;
        }
        let mut keys: Vec<u32> = self.items.keys().copied().filter(|&key| orders.covers(key)).collect();
        if fx.params().is_enabled(Rule::ScanOwned) {
            keys.retain(|&key| self.view.owner(key) == Some(fx.id()));
        }
        fx.note(Note::ScanAnswered { keys: u32::try_from(keys.len()).unwrap_or(u32::MAX) });
        fx.send(from, Message::Keys { request, view, keys });
    }

    /// Stores a write locally, then replicates it. Client retries drive retransmission.
    fn on_put(
        &mut self,
        from: NodeId,
        request: u64,
        view: u64,
        key: u32,
        item: Item,
        fx: &mut NodeEffects<'_>,
    ) {
        if !self.check_request_view(from, request, view, fx) {
            return;
        }
        let mut waiting: VecSet<NodeId> = self.view.write_set(key).into_iter().collect();
        if !waiting.remove(&fx.id()) {
            return fx.send(from, Message::WrongOwner { request, ring: self.view.clone() });
        }
        match self.writes.get(&from) {
            Some(write) if write.item.stamp > item.stamp => return, // A delayed older write.
            Some(write) if write.item.stamp == item.stamp => waiting.clone_from(&write.waiting),
            _ => {}
        }
        if self.merge_items([(key, item)]) > 0 {
            self.persist(fx);
        }
        for &node in &waiting {
            fx.send(node, Message::Replicate { view, key, item });
        }
        self.writes.insert(from, PendingWrite { request, key, item, waiting });
        self.finish_write(from, fx);
    }

    fn on_replicate(&mut self, from: NodeId, view: u64, key: u32, item: Item, fx: &mut NodeEffects<'_>) {
        if !self.check_view(from, view, fx) {
            return;
        }
        if self.merge_items([(key, item)]) > 0 {
            self.persist(fx);
        }
        fx.send(from, Message::ReplicateAck { view, key, stamp: item.stamp });
    }

    fn on_replicate_ack(
        &mut self,
        from: NodeId,
        view: u64,
        key: u32,
        stamp: Version,
        fx: &mut NodeEffects<'_>,
    ) {
        if view != self.view.version() {
            return;
        }
        let is_match = |write: &&mut PendingWrite| (write.key, write.item.stamp) == (key, stamp);
        let Some(client) = stamp.writer else { return };
        if let Some(write) = self.writes.get_mut(&client).filter(is_match) {
            write.waiting.remove(&from);
            self.finish_write(client, fx);
        }
    }

    fn finish_write(&mut self, client: NodeId, fx: &mut NodeEffects<'_>) {
        if let Some(write) = self.writes.get(&client).filter(|write| write.waiting.is_empty()) {
            fx.send(client, Message::Stored { request: write.request });
            self.writes.remove(&client);
        }
    }

    /// Restarts all pending writes against the new view's replicas.
    fn restart_writes(&mut self, fx: &mut NodeEffects<'_>) {
        for (client, mut write) in std::mem::take(&mut self.writes) {
            write.waiting = self.view.write_set(write.key).into_iter().collect();
            if !write.waiting.remove(&fx.id()) {
                let ring = self.view.clone();
                fx.send(client, Message::WrongOwner { request: write.request, ring });
                continue;
            }
            let (view, key, item) = (self.view.version(), write.key, write.item);
            for &node in &write.waiting {
                fx.send(node, Message::Replicate { view, key, item });
            }
            self.writes.insert(client, write);
            self.finish_write(client, fx);
        }
    }

    /// Stores each item that is newer than the local copy, and returns the number stored.
    fn merge_items(&mut self, items: impl IntoIterator<Item = (u32, Item)>) -> u32 {
        let mut merged = 0;
        for (key, item) in items {
            if self.items.get(&key).is_none_or(|old| old.stamp < item.stamp) {
                self.items.insert(key, item);
                merged += 1;
            }
        }
        merged
    }

    // Key migration.

    /// Plans this node's transfers for the current view and sends the first batches.
    fn start_transfers(&mut self, fx: &mut NodeEffects<'_>) {
        let mut plan: VecMap<NodeId, Vec<u32>> = VecMap::new();
        if self.view.is_copying() {
            for &key in self.items.keys() {
                for transfer in self.view.key_transfers(key) {
                    if transfer.from == fx.id() {
                        plan.entry(transfer.to).or_default().push(key);
                    }
                }
            }
        }
        let view = &self.view;
        let in_order = |(to, mut keys): (NodeId, Vec<u32>)| {
            sort_by_key(&mut keys, |&key| (view.position(key), key)); // Transfer in ring order.
            (to, OutgoingTransfer { keys: keys.into(), acknowledged: 0 })
        };
        self.outgoing = plan.into_iter().map(in_order).collect();
        for to in self.outgoing.keys().copied().collect::<Vec<_>>() {
            self.send_batch(to, fx);
        }
    }

    fn send_batch(&self, to: NodeId, fx: &mut NodeEffects<'_>) {
        let Some(outgoing) = self.outgoing.get(&to) else { return };
        let with_item = |&key: &u32| Some((key, *self.items.get(&key)?));
        let items = outgoing.batch(fx.params()).iter().filter_map(with_item).collect();
        fx.send(to, Message::Transfer { view: self.view.version(), items });
        fx.set_timer(Timer::Transfer { to }, fx.params().retry_us());
    }

    fn on_transfer(&mut self, from: NodeId, view: u64, items: Vec<(u32, Item)>, fx: &mut NodeEffects<'_>) {
        // Require the same view: a node that is behind could drop the keys when it adopts an intermediate view.
        if !self.check_view(from, view, fx) {
            return;
        }
        let keys: Vec<u32> = items.iter().map(|&(key, _)| key).collect();
        let merged = self.merge_items(items);
        if merged > 0 {
            self.persist(fx);
            fx.note(Note::KeysReceived { from, keys: merged });
        }
        fx.send(from, Message::TransferAck { view, keys });
    }

    fn on_transfer_ack(&mut self, from: NodeId, view: u64, keys: &[u32], fx: &mut NodeEffects<'_>) {
        let Some(outgoing) = self.outgoing.get_mut(&from) else { return };
        if view != self.view.version() || outgoing.batch(fx.params()) != keys {
            return;
        }
        outgoing.acknowledged += u32::try_from(keys.len()).unwrap_or(u32::MAX);
        if !outgoing.waiting().is_empty() {
            return self.send_batch(from, fx);
        }
        let keys = outgoing.total();
        self.outgoing.remove(&from);
        fx.cancel_timer(Timer::Transfer { to: from });
        fx.note(Note::ArcHandedOver { to: from, keys });
        if self.outgoing.is_empty() {
            self.report_progress(fx);
        }
    }

    /// Drops the keys that this node does not replicate, and returns how many there were.
    fn drop_unowned_keys(&mut self, own_id: NodeId) -> u32 {
        let is_unowned = |key: &u32| !self.view.new_replicas(*key).contains(&own_id);
        let unowned: Vec<u32> = self.items.keys().copied().filter(is_unowned).collect();
        for key in &unowned {
            self.items.remove(key);
        }
        u32::try_from(unowned.len()).unwrap_or(u32::MAX)
    }

    // Views.

    /// Returns whether `from` is in the same view. If not, starts updating whichever side is stale.
    fn check_view(&self, from: NodeId, view: u64, fx: &mut NodeEffects<'_>) -> bool {
        if view < self.view.version() {
            fx.send(from, Message::RingView { ring: self.view.clone() });
        } else if view > self.view.version() {
            fx.send(from, Message::RingViewRequest);
        }
        view == self.view.version()
    }

    fn check_request_view(&self, from: NodeId, request: u64, view: u64, fx: &mut NodeEffects<'_>) -> bool {
        if view < self.view.version() {
            fx.send(from, Message::WrongOwner { request, ring: self.view.clone() });
            return false;
        }
        self.check_view(from, view, fx)
    }

    /// Sends the view, then resends the messages that `from` ignored without it.
    fn on_view_request(&self, from: NodeId, fx: &mut NodeEffects<'_>) {
        fx.send(from, Message::RingView { ring: self.view.clone() });
        if self.outgoing.contains_key(&from) {
            self.send_batch(from, fx);
        }
        for write in self.writes.values().filter(|write| write.waiting.contains(&from)) {
            let (view, key, item) = (self.view.version(), write.key, write.item);
            fx.send(from, Message::Replicate { view, key, item });
        }
    }

    fn on_view(&mut self, from: NodeId, ring: Arc<View>, fx: &mut NodeEffects<'_>) {
        if ring.version() > self.view.version() {
            self.adopt_view(ring, fx);
            self.advance(fx);
        } else if from == coordinator_id(fx.node_config()) {
            self.report_progress(fx);
        }
    }

    /// Installs `view`, restarting writes and transfers under it.
    pub(super) fn adopt_view(&mut self, view: Arc<View>, fx: &mut NodeEffects<'_>) {
        let previous = std::mem::take(&mut self.outgoing);
        for to in previous.into_keys() {
            fx.cancel_timer(Timer::Transfer { to });
        }
        self.view = view;
        self.refused = None;
        let is_switched = self.view.change().is_some_and(|change| change.phase == Phase::Switch);
        let is_early = is_switched && !fx.params().is_enabled(Rule::DropLast);
        let drops = self.view.change().is_none() || is_early;
        let dropped = if drops { self.drop_unowned_keys(fx.id()) } else { 0 };
        self.write_state(fx.params().is_enabled(Rule::NewerView), fx);
        let members = u32::try_from(self.view.members().len()).unwrap_or(u32::MAX);
        fx.note(Note::ViewInstalled { view: self.view.version(), members });
        if dropped > 0 {
            fx.note(Note::KeysDropped { keys: dropped });
        }
        self.restart_writes(fx);
        self.start_transfers(fx);
        self.resolve_pending_change(fx);
        self.update_membership_timer(fx);
        if self.coordinator.is_none() {
            self.report_progress(fx);
        }
    }

    /// Reports this node's view and transfer progress to the coordinator.
    fn report_progress(&mut self, fx: &mut NodeEffects<'_>) {
        if self.coordinator.is_some() {
            return self.advance(fx);
        }
        let copied = self.transfers_done();
        fx.send(coordinator_id(fx.node_config()), Message::RingViewAck { view: self.view.version(), copied });
    }

    /// Returns whether all of this node's transfers in the current view are complete.
    pub(super) fn transfers_done(&self) -> bool {
        self.outgoing.is_empty()
    }

    /// Persists all state synchronously, holding back later effects until it is durable.
    pub(super) fn persist(&self, fx: &mut NodeEffects<'_>) {
        self.write_state(true, fx);
    }

    fn write_state(&self, is_forced: bool, fx: &mut NodeEffects<'_>) {
        let queue =
            self.coordinator.as_ref().map_or_else(Vec::new, |coordinator| coordinator.queue().to_vec());
        let store = StableStore { view: self.view.clone(), items: self.items.clone(), queue };
        fx.persist(Stable { store: Some(store), client: StableClient::default() }, is_forced);
    }

    // Joining and leaving.

    fn join(&mut self, op: u64, fx: &mut NodeEffects<'_>) {
        let rejection = self.join_rejection(fx.id());
        self.request_change(op, ChangeKind::Join, rejection, fx);
    }

    fn leave(&mut self, op: u64, fx: &mut NodeEffects<'_>) {
        let rejection = self.leave_rejection(fx.id());
        self.request_change(op, ChangeKind::Leave, rejection, fx);
    }

    fn join_rejection(&self, own_id: NodeId) -> Option<RejectReason> {
        if self.pending_change.is_some() {
            Some(RejectReason::Busy)
        } else if self.coordinator.is_some() || self.view.members().contains(&own_id) {
            Some(RejectReason::AlreadyAMember)
        } else if self.view.membership().retired.contains(&own_id) {
            Some(RejectReason::Retired)
        } else {
            None
        }
    }

    fn leave_rejection(&self, own_id: NodeId) -> Option<RejectReason> {
        if self.coordinator.is_some() {
            Some(RejectReason::Coordinator)
        } else if self.pending_change.is_some() {
            Some(RejectReason::Busy)
        } else if !self.view.members().contains(&own_id) {
            Some(RejectReason::NotAMember)
        } else if !self.view.can_leave(own_id) {
            Some(RejectReason::NotTheLast)
        } else {
            None
        }
    }

    /// Starts the timer for this node's scheduled change. A crash before it fires cancels the change.
    fn schedule_change(&self, fx: &mut NodeEffects<'_>) {
        let node_config = fx.node_config();
        if let Some((_, after_us)) = node_config.params.scheduled_change(node_config.id, &node_config.servers)
        {
            fx.set_timer(Timer::Planned, after_us);
        }
    }

    fn start_scheduled_change(&mut self, fx: &mut NodeEffects<'_>) {
        let node_config = fx.node_config();
        let Some((kind, _)) = node_config.params.scheduled_change(node_config.id, &node_config.servers)
        else {
            return;
        };
        let rejection = match kind {
            ChangeKind::Join => self.join_rejection(node_config.id),
            _ => self.leave_rejection(node_config.id),
        };
        if rejection.is_none() {
            self.pending_change = Some(PendingChange { op: None, kind });
            self.send_change_request(fx);
        }
    }

    fn request_change(
        &mut self,
        op: u64,
        kind: ChangeKind,
        rejection: Option<RejectReason>,
        fx: &mut NodeEffects<'_>,
    ) {
        match rejection {
            Some(reason) => self.reject(op, reason, fx),
            None => {
                self.refused = None;
                self.pending_change = Some(PendingChange { op: Some(op), kind });
                self.send_change_request(fx);
            }
        }
    }

    /// Sends this node's pending request to the coordinator and schedules a retry.
    fn send_change_request(&self, fx: &mut NodeEffects<'_>) {
        let body = match self.pending_change.map(|pending| pending.kind) {
            Some(ChangeKind::Join) => Message::JoinRequest,
            Some(_) => Message::LeaveRequest,
            None if self.is_own_change(fx.id()) => Message::RingViewRequest,
            None => return,
        };
        fx.send(coordinator_id(fx.node_config()), body);
        fx.set_timer(Timer::Membership, self.membership_retry_us(fx));
    }

    /// Polls while this node is joining or leaving, since the coordinator does not resend views to
    /// non-members.
    fn update_membership_timer(&self, fx: &mut NodeEffects<'_>) {
        if self.pending_change.is_some() || self.is_own_change(fx.id()) {
            fx.set_timer(Timer::Membership, self.membership_retry_us(fx));
        } else {
            fx.cancel_timer(Timer::Membership);
        }
    }

    fn is_own_change(&self, own_id: NodeId) -> bool {
        self.coordinator.is_none() && self.view.change().is_some_and(|change| change.node == own_id)
    }

    /// Returns the polling interval. It is long because polling only backs up the coordinator's own
    /// retransmissions.
    fn membership_retry_us(&self, fx: &NodeEffects<'_>) -> u64 {
        fx.params().retry_us().saturating_mul(4)
    }

    fn resolve_pending_change(&mut self, fx: &mut NodeEffects<'_>) {
        let Some(PendingChange { op, kind }) = self.pending_change else { return };
        let is_member = self.view.members().contains(&fx.id());
        let is_done = is_member == (kind == ChangeKind::Join);
        let is_retired = self.view.membership().retired.contains(&fx.id());
        // Another node may have joined while this request was queued.
        let is_no_longer_last =
            kind == ChangeKind::Leave && self.view.change().is_none() && !self.view.can_leave(fx.id());
        let reply = match (is_done, is_retired, is_no_longer_last) {
            (true, _, _) => Reply::Changed { view: self.view.version() },
            (_, true, _) => Reply::Refused { why: RejectReason::Retired },
            (_, _, true) => Reply::Refused { why: RejectReason::NotTheLast },
            (false, false, false) => return,
        };
        self.pending_change = None;
        match (op, reply) {
            (Some(op), Reply::Refused { why: reason }) => self.reject(op, reason, fx),
            (Some(op), reply) => fx.reply(op, reply),
            (None, _) => {}
        }
    }

    pub(super) fn reject(&mut self, op: u64, reason: RejectReason, fx: &mut NodeEffects<'_>) {
        self.refused = Some(reason);
        fx.reply(op, Reply::Refused { why: reason });
    }
}

/// Returns a node's state on first boot.
fn initial_state(node_config: &NodeConfig<Params>) -> StableStore {
    let view = View::initial(node_config);
    let mut items = Items::new();
    if view.members().contains(&node_config.id) {
        for key in node_config.params.key_ids().filter(|&key| view.is_replica(node_config.id, key)) {
            items.insert(key, Item::preloaded(key));
        }
    }
    StableStore { view, items, queue: Vec::new() }
}
