//! The cluster state shared by all parts of the diagram.

use faultscope_lab::prelude::*;
use faultscope_protocol::ring::placement::Placement;
use faultscope_protocol::ring::{
    Command, FIRST_NAMED_KEY, KEY_NAMES, Membership, Params, Phase, TokenTable, View,
};

use super::ownership::{KeyOwners, KeyTable, MAX_NAMED_KEYS, Ownership, RingHistory};
use crate::World;
use crate::model::HOT_KEY;
use crate::query::{
    has_load_bound, items_of, newest_view, queued_changes, read_members, span_percent, spans, view_of,
};
use crate::strings::{evidence, setting};

/// Returns a server's colour.
pub(crate) fn tint(server: NodeId) -> Tint {
    Tint::owner(usize::from(server.number().saturating_sub(1)))
}

/// A key whose lookup the diagram traces.
pub(super) struct KeyLookup {
    pub(super) name: String,
    /// The key's numeric ID, if it is one of the preloaded keys.
    pub(super) key: Option<u32>,
    pub(super) position: u64,
    pub(super) owner: NodeId,
    /// Whether the key has too few replicas.
    pub(super) is_violation: bool,
}

impl KeyLookup {
    pub(super) fn chip(&self) -> Chip {
        let state = if self.is_violation { ChipState::Lost } else { ChipState::Emphasized };
        Chip::new(self.name.as_str(), tint(self.owner)).with_state(state)
    }
}

/// The number of keys of which a server is the primary replica or, in [`Cluster::stored_loads`], any replica.
pub(super) struct ServerLoad {
    pub(super) server: NodeId,
    /// The number of keys that it holds. A moving key counts for both of its owners while both store it.
    pub(super) held: u64,
    /// The number of keys that it has yet to receive.
    pub(super) awaited: u64,
    /// The number of keys assigned to it after the latest membership change.
    pub(super) assigned: u64,
    /// The number of keys that it gains in the latest membership change.
    pub(super) gained: u64,
    /// The number of keys that it loses in the latest membership change.
    pub(super) lost: u64,
}

impl ServerLoad {
    /// Returns whether the server gains or loses a key in the latest membership change.
    pub(super) const fn changes(&self) -> bool {
        self.gained + self.lost > 0
    }
}

/// The cluster under the newest view.
pub(super) struct Cluster<'a> {
    pub(super) world: World<'a>,
    pub(super) params: &'a Params,
    pub(super) history: &'a RingHistory,
    pub(super) view: &'a View,
    pub(super) ownership: &'a Ownership,
    pub(super) table: &'a KeyTable,
    /// The moving keys that their new owner does not have, in the table's order.
    pub(super) absent: Vec<&'a KeyOwners>,
    /// The keys of which no participant has a copy.
    pub(super) lost: VecSet<u32>,
    pub(super) lookup: Option<KeyLookup>,
    /// The membership after the pending change and all queued ones.
    pub(super) planned: Membership,
    /// Whether the view is only what a drag would lead to.
    pub(super) is_preview: bool,
}

impl<'a> Cluster<'a> {
    /// Reads the cluster without tracing a key. Returns `None` until the first server has booted.
    pub(super) fn new(world: World<'a>, history: &'a RingHistory) -> Option<Self> {
        let (params, view, ownership) = (world.params()?, newest_view(world)?, history.ownership.as_deref()?);
        let table = ownership.keys(params);
        let planned = view.membership().after(queued_changes(world));
        let mut cluster = Self {
            world,
            params,
            history,
            view,
            ownership,
            table,
            absent: Vec::new(),
            lost: VecSet::new(),
            lookup: None,
            planned,
            is_preview: false,
        };
        cluster.absent = table.keys.iter().filter(|key| !cluster.has_arrived(key)).collect();
        if cluster.may_lack_keys() {
            let servers: Vec<NodeId> = cluster.participants().collect();
            let is_lost = |&key: &u32| !servers.iter().any(|&server| cluster.stores(server, key));
            cluster.lost = params.key_ids().filter(is_lost).collect();
        }
        Some(cluster)
    }

    /// Returns whether a server has departed or lost its disk. Until then no key can be lost.
    pub(super) fn may_lack_keys(&self) -> bool {
        self.history.has_wipe || !self.view.dead().is_empty() || !self.view.membership().retired.is_empty()
    }

    /// Returns the members and the joining server, without those that have been declared dead.
    pub(super) fn participants(&self) -> impl Iterator<Item = NodeId> {
        let servers = self.world.servers().map(|node| node.id);
        servers.filter(|id| self.view.involves(*id) && !self.view.dead().contains(id))
    }

    /// Counts the lost keys that change owner, for which there is nothing to copy.
    pub(super) fn lost_moves(&self) -> u64 {
        self.table.keys.iter().filter(|key| key.moves() && self.lost.contains(&key.key)).count() as u64
    }

    /// Returns the cluster as it would be in `view`, after the change that `ownership` describes.
    pub(super) fn preview(&self, view: &'a View, ownership: &'a Ownership) -> Self {
        let (table, planned) = (ownership.keys(self.params), view.membership().clone());
        let (absent, lost) = (Vec::new(), self.lost.clone());
        Self { view, ownership, table, absent, lost, lookup: None, planned, is_preview: true, ..*self }
    }

    /// Returns whether the previewed change would remove the last copy of a key.
    pub(super) fn would_lose(&self, key: &KeyOwners) -> bool {
        self.is_preview
            && self.is_down(key.before)
            && self.stores(key.before, key.key)
            && !self.members().iter().any(|&server| self.stores(server, key.key))
    }

    /// Returns whether each server has one position, which commands can choose.
    pub(super) fn has_free_positions(&self) -> bool {
        self.params.accepts_tokens() && self.has_single_points()
    }

    /// Returns whether no server has several virtual nodes.
    pub(super) fn has_single_points(&self) -> bool {
        let layout = &self.params.layout;
        self.params.virtual_nodes == 1
            && layout.tokens.iter().chain([&layout.joining_tokens]).all(|tokens| tokens.len() <= 1)
    }

    /// Returns the number of positions.
    pub(super) fn size(&self) -> u32 {
        self.params.layout.size.0
    }

    /// Returns the position at which a hash value is drawn, however many bits the algorithm's hashes have.
    pub(super) fn position_of(&self, hash: u64) -> u32 {
        self.params.layout.size.position_of(hash << (u64::BITS - self.ownership.ring_bits()))
    }

    /// Returns whether a key has the number of a server that it has passed, which rounding makes possible.
    pub(super) fn is_just_past(&self, lookup: &KeyLookup) -> bool {
        let number = self.position_of(lookup.position);
        let mut points = self.placement().points().iter();
        points.any(|point| point.position < lookup.position && self.position_of(point.position) == number)
    }

    /// Returns whether positions are the subject, because the user can choose them or has done so.
    pub(super) fn shows_positions(&self, diagram: &Diagram<'_>) -> bool {
        self.has_free_positions() && (diagram.accepts_gestures() || !self.planned.tokens.is_empty())
    }

    /// Returns whether the user only places servers, as in a puzzle that hides the client, and can tap each position.
    pub(super) fn is_placing(&self, diagram: &Diagram<'_>) -> bool {
        const MAX_POSITIONS: u32 = 32;
        diagram.is_step_by_step()
            && diagram.is_node_hidden(NodeId::client(1))
            && self.has_free_positions()
            && self.size() <= MAX_POSITIONS
    }

    /// Returns the hash value of a server's only point under `tokens`, whether or not it is a member.
    pub(super) fn token(&self, tokens: &TokenTable, server: NodeId) -> u64 {
        let hashed = Placement::new(self.params.scheme(), [self.params.server_name(server)]);
        tokens.apply(hashed, &[server]).points().first().map_or(0, |point| point.position)
    }

    /// Returns the position that a server's only point has after all queued changes.
    pub(super) fn planned_position(&self, server: NodeId) -> u32 {
        self.position_of(self.token(&self.planned.tokens, server))
    }

    /// Returns the first and last position of each of a member's arcs.
    pub(super) fn spans(&self, server: NodeId) -> Vec<(u32, u32)> {
        spans(self.params.layout.size, self.placement(), self.members(), server)
    }

    /// Chooses the key whose lookup the diagram traces.
    pub(super) fn trace(&mut self, diagram: &Diagram<'_>) {
        self.lookup = self.traced_key(diagram).and_then(|(name, is_violation)| {
            self.look_up(name).map(|lookup| KeyLookup { is_violation, ..lookup })
        });
    }

    /// Returns the name of the key to trace, and whether it has too few replicas.
    fn traced_key(&self, diagram: &Diagram<'_>) -> Option<(String, bool)> {
        let typed = diagram.settings().read(setting::LOOK_UP);
        if !typed.is_empty() {
            return Some((typed.to_owned(), false));
        }
        if let Some(key) = diagram.evidence(evidence::distinct_replicas::KEY) {
            return Some((key.to_owned(), true));
        }
        let is_hot = diagram.settings().read(setting::READS) == setting::Reads::Hot;
        let requested = self.history.requested_key.filter(|_| self.has_few_keys() && !self.is_changing());
        let hot = is_hot.then_some(self.params.key_id(HOT_KEY));
        self.history.written_key.or(hot).or(requested).map(|key| (self.params.key_name(key), false))
    }

    /// Finds the owner of any key in the placement that reads use.
    pub(super) fn look_up(&self, name: String) -> Option<KeyLookup> {
        let named = (FIRST_NAMED_KEY..).zip(KEY_NAMES).find(|(_, word)| *word == name).map(|(key, _)| key);
        let own = self.params.layout.key_ids().find(|&key| self.params.key_name(key) == name);
        let key = own
            .or(named)
            .or_else(|| name.parse().ok())
            .filter(|key| self.params.is_preloaded(*key) && self.params.key_name(*key) == name);
        let (position, owner) = match key {
            Some(key) => (self.view.position(key), self.view.owner(key)?),
            None => {
                let fixed = name.parse().ok().and_then(|number| self.params.layout.fixed_hash(number));
                let position = fixed.unwrap_or_else(|| {
                    self.params.scheme().position(&name, u64::from(self.params.key_count()))
                });
                (position, *self.members().get(self.placement().owner(position)? as usize)?)
            }
        };
        Some(KeyLookup { name, key, position, owner, is_violation: false })
    }

    /// Returns the servers from which a key is read, its owner first.
    pub(super) fn replicas(&self, key: u32) -> Vec<NodeId> {
        if self.is_switched() { self.view.replicas_next(key) } else { self.view.replicas(key) }
    }

    /// Returns the members that serve reads.
    pub(super) fn members(&self) -> &'a [NodeId] {
        read_members(self.view)
    }

    /// Returns the placement that reads use. Its indices refer to [`Cluster::members`].
    pub(super) fn placement(&self) -> &'a Placement {
        if self.is_switched() { self.view.placement_next() } else { self.view.placement() }
    }

    /// Returns the percentage of the ring that a member owns. A numbered arc is measured in whole positions, so that the two
    /// agree.
    pub(super) fn share_percent(&self, server: NodeId) -> Option<u32> {
        let index = self.members().iter().position(|&member| member == server)?;
        if self.has_free_positions() {
            return Some(span_percent(self.params.layout.size, &self.spans(server)));
        }
        Some(((self.placement().shares_ppb()?.get(index)? + 5_000_000) / 10_000_000) as u32)
    }

    /// Returns the smallest and largest percentage of the ring that a member owns.
    pub(super) fn share_range_percent(&self) -> (u32, u32) {
        let percents = self.members().iter().filter_map(|&server| self.share_percent(server));
        percents.fold((100, 0), |(low, high), percent| (low.min(percent), high.max(percent)))
    }

    pub(super) fn has_few_keys(&self) -> bool {
        self.params.key_count() <= MAX_NAMED_KEYS
    }

    /// Returns whether a membership change is in progress.
    pub(super) fn is_changing(&self) -> bool {
        self.view.change().is_some()
    }

    /// Returns whether there is a change to report, in progress or complete.
    pub(super) fn has_change(&self) -> bool {
        self.ownership.members_before() != self.ownership.members_after()
            || self.ownership.moved_token().is_some()
    }

    /// Returns whether a server's removal has been requested, even if it has not begun.
    pub(super) fn is_leaving(&self, server: NodeId) -> bool {
        let mut own = self.world.live_commands().filter(|it| it.node == server);
        self.planned.retired.contains(&server) || own.any(|it| it.body.get() == Some(&Command::Leave))
    }

    /// Returns whether a member's removal has not begun, or a server that is not running may be delaying it.
    pub(super) fn awaits_removal(&self, server: NodeId) -> bool {
        let is_delayed =
            self.view.members_next().contains(&server) || self.participants().any(|it| !self.is_running(it));
        is_delayed && self.view.involves(server) && self.is_leaving(server)
    }

    /// Returns whether reads go to the owners after the change.
    pub(super) fn is_switched(&self) -> bool {
        self.view.change().is_none_or(|change| change.phase != Phase::Copy)
    }

    /// Returns whichever of a key's old and new owners currently serves reads.
    pub(super) fn serving(&self, before: NodeId, after: NodeId) -> NodeId {
        if self.is_switched() { after } else { before }
    }

    pub(super) fn stores(&self, server: NodeId, key: u32) -> bool {
        self.world.node(server).and_then(items_of).is_some_and(|items| items.contains_key(&key))
    }

    /// Returns whether a key keeps its owner or is already stored on its new one.
    pub(super) fn has_arrived(&self, key: &KeyOwners) -> bool {
        !key.moves() || self.stores(key.after, key.key)
    }

    /// Returns whether a running server has yet to learn of the newest view and delete replicas that it has lost.
    pub(super) fn has_old_copies(&self) -> bool {
        self.world.servers().any(|node| {
            let is_lost = |key: &KeyOwners| {
                self.stores(node.id, key.key) && !self.view.replicas(key.key).contains(&node.id)
            };
            node.status != Status::Down
                && view_of(node).is_some_and(|own| own.version() < self.view.version())
                && self.table.keys.iter().any(is_lost)
        })
    }

    /// Counts the moving keys that reads look for on a server that does not have them.
    pub(super) fn missing_keys(&self) -> u64 {
        if self.is_switched() { self.absent.len() as u64 } else { 0 }
    }

    /// Counts the keys that are missing after the latest change, or were lost at any time.
    pub(super) fn missing_or_lost_keys(&self) -> u64 {
        let late = self.absent.iter().filter(|key| self.is_switched() && !self.lost.contains(&key.key));
        (self.lost.len() + late.count()) as u64
    }

    /// Counts the keys that move between servers that neither join, leave nor move in the latest change.
    pub(super) fn needless_moves(&self) -> u64 {
        let (old, new) = (self.ownership.members_before(), self.ownership.members_after());
        let mover = self.ownership.moved_token().map(|(server, _)| server);
        let stays = |server| old.contains(&server) && new.contains(&server) && Some(server) != mover;
        self.table.count(&|before, after| before != after && stays(before) && stays(after))
    }

    /// Returns the largest number of keys that a server may own, if the algorithm limits it. When a server leaves, the
    /// higher bound applies as soon as its keys start to move.
    pub(super) fn load_bound(&self) -> Option<u64> {
        let keys = u64::from(self.params.key_count());
        let members = self.members().len().min(self.view.members_next().len()) as u64;
        has_load_bound(self.params.algorithm).then(|| self.params.scheme().bound(keys, members))
    }

    pub(super) fn has_left(&self, server: NodeId) -> bool {
        self.view.membership().retired.contains(&server)
    }

    pub(super) fn is_running(&self, id: NodeId) -> bool {
        self.world.node(id).is_some_and(|node| node.status == Status::Up)
    }

    pub(super) fn is_down(&self, server: NodeId) -> bool {
        self.world.node(server).is_none_or(|node| node.status == Status::Down)
    }

    /// Returns a key's chip, in the colour of the owner that serves reads.
    pub(super) fn chip(&self, key: &KeyOwners) -> Chip {
        let is_traced = self.lookup.as_ref().is_some_and(|lookup| lookup.key == Some(key.key));
        let owner = self.serving(key.before, key.after);
        let items = self.world.node(owner).and_then(items_of).filter(|_| !self.is_preview);
        let state = match self.is_switched() {
            _ if self.lost.contains(&key.key) => ChipState::Lost,
            _ if items.is_some_and(|items| !items.contains_key(&key.key)) => ChipState::Lost,
            true if key.moves() => ChipState::Emphasized,
            _ if is_traced => ChipState::Emphasized,
            _ => ChipState::Stored,
        };
        Chip::new(self.params.key_name(key.key), tint(owner)).with_state(state)
    }

    pub(super) fn load(&self, server: NodeId) -> ServerLoad {
        let gained = self.table.count(&|before, after| before != server && after == server);
        let lost = self.table.count(&|before, after| before == server && after != server);
        let awaited = self.absent.iter().filter(|key| key.after == server).count() as u64;
        let assigned = self.table.count(&|_, after| after == server);
        let held = if self.is_preview {
            assigned
        } else {
            let own = self.table.keys.iter().filter(|key| key.before == server || key.after == server);
            own.filter(|key| self.holds(server, key)).count() as u64
        };
        ServerLoad { server, held, awaited, assigned, gained, lost }
    }

    /// Returns whether keys are replicated, and few enough for the panel to show every replica.
    pub(super) fn shows_replicas(&self) -> bool {
        self.has_few_keys() && self.params.replication_factor > 1
    }

    /// Returns [`Cluster::loads`], including secondary replicas if those are shown.
    pub(super) fn stored_loads(&self) -> Vec<ServerLoad> {
        let mut loads = self.loads();
        for load in loads.iter_mut().filter(|_| self.shows_replicas()) {
            *load = self.replica_load(load.server);
        }
        loads
    }

    fn replica_load(&self, server: NodeId) -> ServerLoad {
        let mut load = ServerLoad { server, held: 0, awaited: 0, assigned: 0, gained: 0, lost: 0 };
        for key in self.params.key_ids() {
            let (was_replica, is_replica) = self.ownership.is_replica(server, key);
            let is_assigned = is_replica && !self.lost.contains(&key);
            let is_stored = self.stores(server, key);
            load.held += u64::from(if self.is_preview { is_assigned } else { is_stored });
            load.awaited += u64::from(is_assigned && !was_replica && !is_stored);
            load.assigned += u64::from(is_assigned);
            load.gained += u64::from(is_assigned && !was_replica);
            load.lost += u64::from(was_replica && !is_replica);
        }
        load
    }

    /// Counts the replicas that the latest change has copied so far, if replicas are shown.
    pub(super) fn copied_replicas(&self) -> Option<u64> {
        self.shows_replicas().then(|| self.stored_loads().iter().map(|load| load.gained - load.awaited).sum())
    }

    /// Returns whether an author has named any server.
    pub(super) fn has_custom_names(&self, diagram: &Diagram<'_>) -> bool {
        self.world.servers().any(|node| diagram.custom_name(node.id).is_some())
    }

    /// Returns whether a key counts towards the load of `server`, which is its old or its new owner.
    pub(super) fn holds(&self, server: NodeId, key: &KeyOwners) -> bool {
        if !key.moves() {
            return !self.may_lack_keys() || self.stores(server, key.key);
        }
        let is_secondary = || self.is_switched() && self.view.replicas_next(key.key).contains(&server);
        let counts =
            self.serving(key.before, key.after) == server || (self.counts_copies() && !is_secondary());
        let has_arrived = server == key.after && self.absent.is_empty() && !self.is_preview;
        counts && (has_arrived || self.stores(server, key.key))
    }

    /// Returns whether loads include the copies of moving keys that reads do not use. Long bars that are measured against a
    /// bound do not, because that limits only the keys that a server owns.
    pub(super) fn counts_copies(&self) -> bool {
        self.has_few_keys() || (self.is_changing() && !has_load_bound(self.params.algorithm))
    }

    /// Returns how a key appears in a server that stores it, awaits it, lacks it or has just handed it off.
    pub(super) fn copy_state(&self, server: NodeId, key: &KeyOwners) -> Option<ChipState> {
        let is_serving = self.serving(key.before, key.after) == server;
        match self.stores(server, key.key) {
            _ if self.is_preview && !self.view.replicas(key.key).contains(&server) => None,
            false if self.lost.contains(&key.key) => is_serving.then_some(ChipState::Lost),
            false if self.is_preview => Some(ChipState::Pending),
            true if key.moves() && key.after == server => Some(ChipState::Emphasized),
            true => Some(ChipState::Stored),
            false if is_serving => Some(ChipState::Lost),
            false if key.after == server => Some(ChipState::Pending),
            false => (key.before == server).then_some(ChipState::Absent),
        }
    }

    /// Returns the loads of the members before and after the latest change, in ID order.
    pub(super) fn loads(&self) -> Vec<ServerLoad> {
        self.loaded_servers().map(|id| self.load(id)).collect()
    }

    /// Returns the servers of [`Cluster::loads`].
    pub(super) fn loaded_servers(&self) -> impl Iterator<Item = NodeId> {
        self.world.servers().map(|node| node.id).filter(|&id| self.ownership.involves(id))
    }
}
