//! Membership views: the members, the pending change and the resulting key placement.

use std::borrow::Cow;
use std::cmp::Ordering;
use std::fmt;
use std::hash::{Hash, Hasher};
use std::sync::{Arc, OnceLock};

use faultscope_core::collections::VecSet;
use faultscope_core::{NodeConfig, NodeId, Shaped};
use serde::Serialize;

use super::names::{FIRST_NAMED_KEY, key_index, key_name};
use super::placement::{Algorithm, MovedKey, Placement, PlacementScheme, Proxy, VirtualNode};
use super::range::{Orders, RangeTable};
use super::tokens::TokenTable;
use super::{Layout, Params, Rule};

/// The type of a membership change.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Shaped)]
#[serde(rename_all = "lowercase")]
pub enum ChangeKind {
    /// A new node takes over key ranges from the members.
    Join,
    /// A member hands off its key ranges and leaves.
    Leave,
    /// A member is declared dead, and the surviving replicas re-replicate its keys.
    Remove,
    /// A range is split, and a node takes over its upper part. The node joins if it is not a member.
    Split {
        /// The first key of the upper part.
        at: u32,
    },
    /// A new node joins with its first token at a chosen position.
    Add {
        /// The position, below the [`RingSize`](super::RingSize).
        position: u32,
    },
    /// One token of a member moves.
    Move {
        /// The zero-based number of the token among the member's.
        token: u32,
        /// The new position, below the [`RingSize`](super::RingSize).
        position: u32,
    },
}

/// The phase of a membership change. Members are at most one phase apart, because the coordinator starts a
/// phase only after all have acknowledged the previous one.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize)]
#[serde(rename_all = "lowercase")]
pub enum Phase {
    /// Keys are copied. Reads go to the old replicas, writes to old and new ones (pending ranges).
    Copy,
    /// Copying is complete. Reads go to the new replicas, and writes still go to both.
    Switch,
    /// Naive: reads and writes go to the new replicas immediately, while keys are still being copied.
    Move,
}

/// A membership change in progress.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize)]
pub struct MembershipChange {
    /// The type of change.
    pub kind: ChangeKind,
    /// The node that is joining, leaving, moving, being removed or taking over a range.
    pub node: NodeId,
    /// The current phase.
    pub phase: Phase,
}

/// A numbered membership state. Nodes adopt only newer views.
///
/// Comparison, hashing and formatting use only the version and membership. The lookup tables are derived from
/// those and the run's [`Params`].
#[derive(Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize)]
pub struct View {
    version: u64,
    #[serde(flatten)]
    membership: Membership,
    #[serde(skip)]
    tables: CachedValue<PlacementTables>,
}

/// A cache of a run's initial view, which costs more to build than thousands of steps. A clone starts empty,
/// since the parameters that the view derives from may then change.
#[derive(Debug, Default, PartialEq, Eq, Hash)]
pub struct InitialViewCache(CachedValue<OnceLock<Arc<View>>>);

impl Clone for InitialViewCache {
    fn clone(&self) -> Self {
        Self::default()
    }
}

/// The part of a view that the coordinator decides.
#[derive(Clone, Debug, Default, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize)]
pub struct Membership {
    /// The members before the pending change, in join order.
    pub members: Vec<NodeId>,
    /// The members declared dead whose removal is incomplete.
    pub dead: VecSet<NodeId>,
    /// The nodes that left, were removed or had their join aborted. IDs are never reused, so a delayed join
    /// request cannot readmit them.
    pub retired: VecSet<NodeId>,
    /// The pending change, if any.
    pub change: Option<MembershipChange>,
    /// The assignment of hash slots to members.
    #[serde(skip_serializing_if = "SlotTable::is_empty")]
    pub slots: SlotTable,
    /// The assignment of key ranges to members before the pending change.
    #[serde(skip_serializing_if = "RangeTable::is_empty")]
    pub ranges: RangeTable,
    /// The explicit tokens before the pending change.
    #[serde(skip_serializing_if = "TokenTable::is_empty")]
    pub tokens: TokenTable,
}

impl Membership {
    /// Returns the membership once the pending change and then the `queued` ones are complete. Slots and ranges are left as
    /// they are.
    #[must_use]
    pub fn after(&self, queued: &[(ChangeKind, NodeId)]) -> Self {
        let mut next = self.clone();
        let pending = next.change.take().map(|change| (change.kind, change.node));
        for &(kind, node) in pending.iter().chain(queued) {
            match kind {
                ChangeKind::Leave | ChangeKind::Remove => {
                    next.members.retain(|&member| member != node);
                    next.dead.remove(&node);
                    next.retired.insert(node);
                }
                ChangeKind::Move { token, position } => next.tokens.set(node, token, position),
                _ if next.members.contains(&node) => {}
                ChangeKind::Join | ChangeKind::Split { .. } => next.members.push(node),
                ChangeKind::Add { position } => {
                    next.members.push(node);
                    next.tokens.set(node, 0, position);
                }
            }
        }
        next
    }

    /// Returns the placement that the members' names and tokens give.
    pub fn placement(&self, params: &Params) -> Placement {
        self.tokens.apply(params.placement(&self.members), &self.members)
    }
}

/// The assignment of hash slots, as the last slot and the owner of each contiguous range.
///
/// Empty if the algorithm has no slots or the initial assignment still applies. An empty table does not
/// affect a run's fingerprint.
#[derive(Clone, Debug, Default, PartialEq, Eq, PartialOrd, Ord, Serialize)]
pub struct SlotTable(Vec<(u64, NodeId)>);

impl SlotTable {
    fn is_empty(&self) -> bool {
        self.0.is_empty()
    }

    fn from_placement(placement: &Placement, members: &[NodeId]) -> Self {
        if placement.scheme().algorithm != Algorithm::Slots {
            return Self::default();
        }
        let run = |point: &VirtualNode| Some((point.position, *members.get(point.node as usize)?));
        Self(placement.points().iter().filter_map(run).collect())
    }

    fn placement(&self, params: &Params, members: &[NodeId]) -> Placement {
        let ends_of = |member| self.0.iter().filter(move |(_, node)| *node == member).map(|&(end, _)| end);
        let ends = members.iter().map(|&member| ends_of(member).collect()).collect();
        let names = members.iter().map(|&member| params.server_name(member)).collect();
        Placement::with_points(params.scheme(), names, ends)
    }
}

impl Hash for SlotTable {
    fn hash<H: Hasher>(&self, state: &mut H) {
        if !self.is_empty() {
            self.0.hash(state);
        }
    }
}

/// Key placement before and after the pending change.
struct PlacementTables {
    scheme: PlacementScheme,
    replication_factor: u32,
    /// Whether replicas are the next distinct nodes rather than the owners of the next points.
    on_distinct_nodes: bool,
    /// Whether writes go to old and new replicas while keys are copied.
    writes_both: bool,
    /// Whether only the last member can leave or be removed.
    only_last_can_leave: bool,
    /// The IDs of the preloaded keys.
    keys: Vec<u32>,
    layout: Layout,
    current: Placement,
    next: Option<(Membership, Placement)>,
    ranges_next: RangeTable,
    moves: OnceLock<Vec<KeyTransfer>>,
    /// Cached replicas of each preloaded key before and after the change, since every request needs them.
    replicas: [OnceLock<Vec<Vec<NodeId>>>; 2],
}

/// One key copy required by a membership change.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub struct KeyTransfer {
    /// The key to copy.
    pub key: u32,
    /// The sender: the replica being replaced or, if it is dead, the first survivor.
    pub from: NodeId,
    /// The new replica.
    pub to: NodeId,
}

impl View {
    /// Returns the first view of a run, with the initial members and no pending change.
    pub fn initial(node_config: &NodeConfig<Params>) -> Arc<Self> {
        let count = if node_config.params.members == 0 {
            node_config.servers.len()
        } else {
            node_config.params.members as usize
        };
        let members = &node_config.servers[..count.min(node_config.servers.len())];
        let new = || {
            let params = &node_config.params;
            let ranges = if params.by_range { RangeTable::initial(members) } else { RangeTable::default() };
            let tokens = params.layout.token_table(members);
            Self::new(
                params,
                1,
                Membership { members: members.to_vec(), ranges, tokens, ..Membership::default() },
            )
        };
        let cached = node_config.params.initial_view.0.0.get_or_init(new);
        if cached.members() == members { cached.clone() } else { new() }
    }

    /// Creates a view and builds its lookup tables.
    pub fn new(params: &Params, version: u64, membership: Membership) -> Arc<Self> {
        let members = &membership.members;
        let current = if membership.slots.is_empty() {
            membership.placement(params)
        } else {
            membership.slots.placement(params, members)
        };
        let next = membership.change.map(|_| membership.after(&[]));
        let tables = PlacementTables {
            scheme: params.scheme(),
            replication_factor: params.replication_factor.max(1),
            on_distinct_nodes: params.is_enabled(Rule::DistinctNodes),
            writes_both: params.is_enabled(Rule::PendingRanges),
            only_last_can_leave: params.only_last_can_leave(),
            keys: params.key_ids().collect(),
            layout: params.layout.clone(),
            next: next.map(|next| (next.clone(), current.rebalance_to(next.placement(params)))),
            current,
            ranges_next: ranges_after_change(&membership),
            moves: OnceLock::new(),
            replicas: Default::default(),
        };
        Arc::new(Self { version, membership, tables: CachedValue(tables) })
    }

    /// Returns the view number, starting at 1.
    pub fn version(&self) -> u64 {
        self.version
    }

    /// Returns the membership that the coordinator decided.
    pub fn membership(&self) -> &Membership {
        &self.membership
    }

    /// Returns the members before the pending change, in join order.
    pub fn members(&self) -> &[NodeId] {
        &self.membership.members
    }

    /// Returns the members after the pending change, or the current members if there is none.
    pub fn members_next(&self) -> &[NodeId] {
        self.tables.0.next.as_ref().map_or(self.members(), |(next, _)| &next.members)
    }

    /// Returns the explicit tokens after the pending change.
    pub fn tokens_next(&self) -> &TokenTable {
        self.tables.0.next.as_ref().map_or(&self.membership.tokens, |(next, _)| &next.tokens)
    }

    /// Returns the explicit tokens of the placement that reads use.
    pub fn read_tokens(&self) -> &TokenTable {
        if self.phase() == Some(Phase::Copy) { &self.membership.tokens } else { self.tokens_next() }
    }

    /// Returns the members declared dead whose removal is incomplete.
    pub fn dead(&self) -> &VecSet<NodeId> {
        &self.membership.dead
    }

    /// Returns the pending change, if any.
    pub fn change(&self) -> Option<MembershipChange> {
        self.membership.change
    }

    /// Returns the placement before the pending change. Node indices refer to [`View::members`].
    pub fn placement(&self) -> &Placement {
        &self.tables.0.current
    }

    /// Returns the placement after the pending change. Node indices refer to [`View::members_next`].
    pub fn placement_next(&self) -> &Placement {
        self.tables.0.next.as_ref().map_or(&self.tables.0.current, |(_, placement)| placement)
    }

    /// Returns the slot assignment after the pending change.
    pub(super) fn slots_next(&self) -> SlotTable {
        SlotTable::from_placement(self.placement_next(), self.members_next())
    }

    /// Returns the ranges after the pending change.
    pub fn ranges_next(&self) -> &RangeTable {
        &self.tables.0.ranges_next
    }

    /// Returns the ring position of `key`, its dividend under a modulo algorithm, or its ID if keys are placed by range.
    pub fn position(&self, key: u32) -> u64 {
        let PlacementTables { scheme, layout, .. } = &self.tables.0;
        match layout.word(key) {
            _ if !self.membership.ranges.is_empty() => key.into(),
            Some(word) => scheme.position(word, 0),
            None => layout.fixed_hash(key).unwrap_or_else(|| key_position(*scheme, key)),
        }
    }

    /// Returns the servers that a scan must ask. Hashing keeps no order, so it needs every member.
    pub fn scan_set(&self, orders: Orders) -> VecSet<NodeId> {
        match self.read_ranges() {
            ranges if ranges.is_empty() => self.read_placement().0.iter().copied().collect(),
            ranges => orders.spans().flat_map(|span| ranges.owners(&span)).collect(),
        }
    }

    /// Returns the owner of `key` in the placement that reads use.
    pub fn owner(&self, key: u32) -> Option<NodeId> {
        if let Some(owner) = self.read_ranges().owner(key) {
            return Some(owner);
        }
        let (members, placement) = self.read_placement();
        members.get(placement.owner_of(key_index(key), self.position(key))? as usize).copied()
    }

    /// Returns the replicas of `key` before the pending change, owner first.
    pub fn replicas(&self, key: u32) -> Vec<NodeId> {
        self.old_replicas(key).into_owned()
    }

    /// Returns whether `node` is among the [`View::replicas`] of `key`.
    pub(super) fn is_replica(&self, node: NodeId, key: u32) -> bool {
        self.old_replicas(key).contains(&node)
    }

    /// Returns the replicas of `key` after the pending change, owner first.
    pub fn replicas_next(&self, key: u32) -> Vec<NodeId> {
        self.new_replicas(key).into_owned()
    }

    fn old_replicas(&self, key: u32) -> Cow<'_, [NodeId]> {
        self.cached_replicas(0, (self.members(), &self.tables.0.current), key)
    }

    /// Returns [`View::replicas_next`], without allocating if the key is preloaded.
    pub(super) fn new_replicas(&self, key: u32) -> Cow<'_, [NodeId]> {
        match &self.tables.0.next {
            Some((next, placement)) => self.cached_replicas(1, (&next.members, placement), key),
            None => self.old_replicas(key),
        }
    }

    /// Returns the nodes that may serve a read of `key`, owner first.
    pub fn read_set(&self, key: u32) -> Vec<NodeId> {
        self.without_dead(match self.phase() {
            None | Some(Phase::Copy) => self.replicas(key),
            Some(Phase::Switch | Phase::Move) => self.replicas_next(key),
        })
    }

    /// Returns the nodes that must store a write of `key` before it is acknowledged. During a change, these
    /// are both the old and the new replicas.
    pub fn write_set(&self, key: u32) -> Vec<NodeId> {
        let mut nodes = match self.phase() {
            None => self.replicas(key),
            Some(Phase::Copy) if !self.tables.0.writes_both => self.replicas(key),
            Some(Phase::Move) => self.replicas_next(key),
            Some(Phase::Copy | Phase::Switch) => {
                let mut both = self.replicas(key);
                both.extend(self.replicas_next(key));
                both
            }
        };
        let mut seen = VecSet::new();
        nodes.retain(|&node| seen.insert(node));
        self.without_dead(nodes)
    }

    /// Returns the transfers of `key` that the pending change requires.
    ///
    /// The i-th new replica receives the key from the i-th departing one, so a leaving node sends its own
    /// keys and a joining node receives from those it replaces. If all old replicas are dead, there is no
    /// transfer and the key is lost.
    pub fn key_transfers(&self, key: u32) -> Vec<KeyTransfer> {
        if self.change().is_none() {
            return Vec::new();
        }
        let (before, after) = (self.old_replicas(key), self.new_replicas(key));
        if before == after {
            return Vec::new();
        }
        let is_live = |node: &NodeId| !self.dead().contains(node);
        let survivor = before.iter().copied().find(is_live);
        let mut leaving = before.iter().copied().filter(|node| !after.contains(node));
        let mut transfers = Vec::new();
        for &to in after.iter().filter(|node| !before.contains(node)) {
            let sender = leaving.next().filter(is_live).or(survivor);
            transfers.extend(sender.filter(|_| is_live(&to)).map(|from| KeyTransfer { key, from, to }));
        }
        transfers
    }

    /// Returns the transfers of all preloaded keys, in key order. Computed once per view.
    pub fn all_transfers(&self) -> &[KeyTransfer] {
        let tables = &self.tables.0;
        tables
            .moves
            .get_or_init(|| tables.keys.iter().copied().flat_map(|key| self.key_transfers(key)).collect())
    }

    /// Returns the preloaded keys whose read owner differs in `after`.
    pub fn owners_changed(&self, after: &Self) -> Vec<MovedKey<u32, NodeId>> {
        let change = |key| {
            let (from, to) = (self.owner(key)?, after.owner(key)?);
            (from != to).then_some(MovedKey { key, from, to })
        };
        self.tables.0.keys.iter().copied().filter_map(change).collect()
    }

    /// Returns whether `node` may leave. With numbered buckets, only the last one may.
    pub fn can_leave(&self, node: NodeId) -> bool {
        !self.tables.0.only_last_can_leave || self.members_next().last() == Some(&node)
    }

    /// Returns whether `node` is a member or is joining.
    pub fn involves(&self, node: NodeId) -> bool {
        self.members().contains(&node) || self.members_next().contains(&node)
    }

    /// Returns whether keys are copied in the current phase.
    pub fn is_copying(&self) -> bool {
        self.phase().is_some_and(|phase| phase != Phase::Switch)
    }

    fn phase(&self) -> Option<Phase> {
        self.change().map(|change| change.phase)
    }

    fn read_placement(&self) -> (&[NodeId], &Placement) {
        match self.phase() {
            None | Some(Phase::Copy) => (self.members(), &self.tables.0.current),
            Some(Phase::Switch | Phase::Move) => (self.members_next(), self.placement_next()),
        }
    }

    fn read_ranges(&self) -> &RangeTable {
        if self.phase() == Some(Phase::Copy) { &self.membership.ranges } else { self.ranges_next() }
    }

    fn cached_replicas(
        &self,
        table: usize,
        (members, placement): (&[NodeId], &Placement),
        key: u32,
    ) -> Cow<'_, [NodeId]> {
        if let Some(owner) = [&self.membership.ranges, self.ranges_next()][table].owner(key) {
            return vec![owner].into();
        }
        let compute = |key| self.compute_replicas(members, placement, key);
        let keys = &self.tables.0.keys;
        let cached =
            self.tables.0.replicas[table].get_or_init(|| keys.iter().copied().map(compute).collect());
        // IDs are consecutive, except for the few of a layout, which need no cache.
        let index = keys.first().and_then(|&first| key.checked_sub(first)).map(|index| index as usize);
        let found = index.filter(|&index| keys.get(index) == Some(&key)).and_then(|index| cached.get(index));
        found.map_or_else(|| compute(key).into(), Cow::from)
    }

    fn compute_replicas(&self, members: &[NodeId], placement: &Placement, key: u32) -> Vec<NodeId> {
        let (position, count) = (self.position(key), self.tables.0.replication_factor as usize);
        let mut indices = if self.tables.0.on_distinct_nodes {
            placement.replicas(position, count)
        } else {
            placement.next_points(position, count)
        };
        if let (Algorithm::BoundedLoad, Some(owner)) =
            (self.tables.0.scheme.algorithm, placement.owner_of(key_index(key), position))
        {
            indices.retain(|&index| index != owner);
            indices.insert(0, owner);
            indices.truncate(count);
        }
        indices.into_iter().filter_map(|index| members.get(index as usize).copied()).collect()
    }

    fn without_dead(&self, mut nodes: Vec<NodeId>) -> Vec<NodeId> {
        nodes.retain(|node| !self.dead().contains(node));
        nodes
    }
}

/// Returns the ranges after the pending change. The coordinator inherits those of a departing member.
fn ranges_after_change(membership: &Membership) -> RangeTable {
    let mut ranges = membership.ranges.clone();
    if let (Some(change), Some(&coordinator)) = (membership.change, membership.members.first()) {
        match change.kind {
            ChangeKind::Split { at } => ranges.split(at, change.node),
            ChangeKind::Leave | ChangeKind::Remove => ranges.reassign(change.node, coordinator),
            ChangeKind::Join | ChangeKind::Add { .. } | ChangeKind::Move { .. } => {}
        }
    }
    ranges
}

/// A derived value that is ignored by comparison, hashing and formatting.
#[derive(Default)]
struct CachedValue<T>(T);

impl<T> fmt::Debug for CachedValue<T> {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str("..")
    }
}

impl<T> PartialEq for CachedValue<T> {
    fn eq(&self, _: &Self) -> bool {
        true
    }
}

impl<T> Eq for CachedValue<T> {}

impl<T> PartialOrd for CachedValue<T> {
    fn partial_cmp(&self, other: &Self) -> Option<Ordering> {
        Some(self.cmp(other))
    }
}

impl<T> Ord for CachedValue<T> {
    fn cmp(&self, _: &Self) -> Ordering {
        Ordering::Equal
    }
}

impl<T> Hash for CachedValue<T> {
    fn hash<H: Hasher>(&self, _: &mut H) {}
}

/// Returns the position of a key, which depends on its name or its list index.
///
/// The function is pure. The positions of preloaded keys are cached in blocks for the life of the process,
/// because they are needed constantly and a hash costs as much as a lookup.
pub(super) fn key_position(scheme: PlacementScheme, key: u32) -> u64 {
    const BLOCK: u32 = 256;
    const BLOCKS: usize = (FIRST_NAMED_KEY + Params::MAX_KEYS).div_ceil(BLOCK) as usize;
    type Blocks = [OnceLock<Vec<u64>>; BLOCKS];
    static RING: Blocks = [const { OnceLock::new() }; BLOCKS];
    static KETAMA: Blocks = [const { OnceLock::new() }; BLOCKS];
    static OFF_BY_RING: Blocks = [const { OnceLock::new() }; BLOCKS];
    static UNMIXED: Blocks = [const { OnceLock::new() }; BLOCKS];
    static SLOTS: Blocks = [const { OnceLock::new() }; BLOCKS];

    // Mod-n shares the ring's cache, so force hashing even for the decimal keys in a block.
    let compute =
        |key: u32| PlacementScheme { hashed_keys: true, ..scheme }.position(&key_name(key), key_index(key));
    if scheme.proxy != Proxy::None {
        return compute(key); // The proxy hashes are too cheap to cache.
    }
    let blocks = match scheme.algorithm {
        Algorithm::Ring
        | Algorithm::Jump
        | Algorithm::Rendezvous
        | Algorithm::BoundedLoad
        | Algorithm::ByPosition
        | Algorithm::FixedTotal => &RING,
        Algorithm::ModN if scheme.hashed_keys || key >= FIRST_NAMED_KEY => &RING,
        Algorithm::Ketama => &KETAMA,
        Algorithm::OffByRing => &OFF_BY_RING,
        Algorithm::Unmixed => &UNMIXED,
        Algorithm::Slots => &SLOTS,
        Algorithm::ModN | Algorithm::Mod360 => return key_index(key),
    };
    let Some(block) = blocks.get((key / BLOCK) as usize) else { return compute(key) };
    let first = key - key % BLOCK;
    let cached = block.get_or_init(|| (first..first + BLOCK).map(compute).collect());
    cached.get((key % BLOCK) as usize).copied().unwrap_or_else(|| compute(key))
}
