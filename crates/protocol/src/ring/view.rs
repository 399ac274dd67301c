//! The view of the ring: who is a member, what change is under way, and where that puts each key.

use std::borrow::Cow;
use std::cmp::Ordering;
use std::fmt;
use std::hash::{Hash, Hasher};
use std::sync::{Arc, OnceLock};

use serde::Serialize;

use super::placement::{Algorithm, Moved, Placement, Point, Proxy, Scheme};
use super::{Rule, Setup};
use crate::ordered::Set;
use crate::{NodeId, Seat};

/// What a change does to the membership.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize)]
#[serde(rename_all = "lowercase")]
pub enum ChangeKind {
    /// A newcomer takes its arcs from the members.
    Join,
    /// A member hands its arcs over and goes.
    Leave,
    /// A failed member was declared gone; the other replicas copy its keys.
    Remove,
}

/// How far a change is. Members may be in two neighbouring phases at a time, never further apart: the steward
/// begins a phase when every member has acknowledged the one before.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize)]
#[serde(rename_all = "lowercase")]
pub enum Phase {
    /// Keys are copied. Reads go to the old replicas, writes to old and new ones (pending ranges).
    Copy,
    /// All is copied. Reads go to the new replicas, writes still to both.
    Switch,
    /// The naive way: reads and writes go to the new replicas at once, while keys are still on their way.
    Move,
}

/// A change of the membership under way.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize)]
pub struct Change {
    /// What it does.
    pub kind: ChangeKind,
    /// Who joins, leaves or is removed.
    pub node: NodeId,
    /// How far it is.
    pub phase: Phase,
}

/// One numbered state of the membership. Nodes adopt newer ones only.
///
/// Views are compared, hashed and printed by what the steward decided; the tables behind them follow from that
/// and from the [`Setup`], which is the same for all nodes of a run.
#[derive(Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize)]
pub struct View {
    version: u64,
    #[serde(flatten)]
    membership: Membership,
    #[serde(skip)]
    tables: Memo<Tables>,
}

/// The first view of a run, once a node has worked it out: with its tables it takes longer than thousands of steps. It follows
/// from the knobs beside it, and a copy, whose knobs may be changed, begins without.
#[derive(Debug, Default, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub struct FirstView(Memo<OnceLock<Arc<View>>>);

impl Clone for FirstView {
    fn clone(&self) -> Self {
        Self::default()
    }
}

/// What the steward decides.
#[derive(Clone, Debug, Default, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize)]
pub struct Membership {
    /// The members before the change under way, in the order in which they joined.
    pub members: Vec<NodeId>,
    /// The members that were declared gone, and whose removal is not finished.
    pub gone: Set<NodeId>,
    /// Those who left, were removed, or were given up while they joined. Ids are never used again, so that a
    /// request to join that comes very late lets nobody in again.
    pub retired: Set<NodeId>,
    /// The change under way.
    pub change: Option<Change>,
    /// Which member has which hash slots.
    #[serde(skip_serializing_if = "SlotTable::is_empty")]
    pub slots: SlotTable,
}

/// The hash slots of the members: the last slot of each run, and whose it is. It is empty where there are no slots,
/// and as long as they lie as they were dealt to the first members; then it leaves no trace in a run's fingerprint.
#[derive(Clone, Debug, Default, PartialEq, Eq, PartialOrd, Ord, Serialize)]
pub struct SlotTable(Vec<(u64, NodeId)>);

impl SlotTable {
    fn is_empty(&self) -> bool {
        self.0.is_empty()
    }

    fn of(placement: &Placement, members: &[NodeId]) -> Self {
        if placement.scheme().algorithm != Algorithm::Slots {
            return Self::default();
        }
        let run = |point: &Point| Some((point.position, *members.get(point.node as usize)?));
        Self(placement.points().iter().filter_map(run).collect())
    }

    fn placement(&self, scheme: Scheme, members: &[NodeId]) -> Placement {
        let ends_of = |member| self.0.iter().filter(move |(_, node)| *node == member).map(|&(end, _)| end);
        let ends = members.iter().map(|&member| ends_of(member).collect()).collect();
        Placement::with_points(scheme, members.iter().map(NodeId::to_string).collect(), ends)
    }
}

impl Hash for SlotTable {
    fn hash<H: Hasher>(&self, state: &mut H) {
        if !self.is_empty() {
            self.0.hash(state);
        }
    }
}

/// Where keys lie before and after the change under way.
struct Tables {
    scheme: Scheme,
    replication_factor: u32,
    /// Whether the replicas of a key lie on different nodes, and not just at the next points, whoever has them.
    on_distinct_nodes: bool,
    /// Whether writes go to old and new replicas while keys are copied.
    writes_both: bool,
    /// Whether only the last member can leave or be removed.
    only_last_can_go: bool,
    keys: u32,
    now: Placement,
    next: Option<(Vec<NodeId>, Placement)>,
    moves: OnceLock<Vec<Transferal>>,
    /// The replicas of each preloaded key, before and after the change: every request asks for them.
    replicas: [OnceLock<Vec<Vec<NodeId>>>; 2],
}

/// One copy of one key that a change makes necessary.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize)]
pub struct Transferal {
    /// Which key.
    pub key: u32,
    /// Who sends it: the replica that gives its place up, or, where that one is gone, the first that is left.
    pub from: NodeId,
    /// The new replica.
    pub to: NodeId,
}

impl View {
    /// The first view of a run: the members of the beginning, and no change.
    pub fn initial(seat: &Seat<Setup>) -> Arc<Self> {
        let count = if seat.setup.members == 0 { seat.servers.len() } else { seat.setup.members as usize };
        let members = &seat.servers[..count.min(seat.servers.len())];
        let new =
            || Self::new(&seat.setup, 1, Membership { members: members.to_vec(), ..Membership::default() });
        let known = seat.setup.first_view.0.0.get_or_init(new);
        if known.members() == members { known.clone() } else { new() }
    }

    /// A view with its tables.
    pub(super) fn new(setup: &Setup, version: u64, membership: Membership) -> Arc<Self> {
        let scheme = setup.scheme();
        let keys = setup.key_count();
        let place = |nodes: &[NodeId]| {
            let placement = Placement::new(scheme, nodes.iter().map(NodeId::to_string));
            if scheme.algorithm != Algorithm::BoundedLoad {
                return placement;
            }
            placement.holding(&(0..keys).map(|key| key_position(scheme, key)).collect::<Vec<_>>())
        };
        let members = &membership.members;
        let now = if membership.slots.is_empty() {
            place(members)
        } else {
            membership.slots.placement(scheme, members)
        };
        let next = membership.change.map(|change| changed(members, change));
        let tables = Tables {
            scheme,
            replication_factor: setup.replication_factor.max(1),
            on_distinct_nodes: setup.keeps(Rule::DistinctNodes),
            writes_both: setup.keeps(Rule::PendingRanges),
            only_last_can_go: setup.only_last_can_go(),
            keys,
            next: next.map(|nodes| (nodes.clone(), now.followed_by(place(&nodes)))),
            now,
            moves: OnceLock::new(),
            replicas: Default::default(),
        };
        Arc::new(Self { version, membership, tables: Memo(tables) })
    }

    /// Its number, from 1.
    pub fn version(&self) -> u64 {
        self.version
    }

    /// What the steward decided.
    pub fn membership(&self) -> &Membership {
        &self.membership
    }

    /// The members before the change under way, in the order in which they joined.
    pub fn members(&self) -> &[NodeId] {
        &self.membership.members
    }

    /// The members after the change under way; without one, the members.
    pub fn members_next(&self) -> &[NodeId] {
        self.tables.0.next.as_ref().map_or(self.members(), |(members, _)| members)
    }

    /// The members that were declared gone, and whose removal is not finished.
    pub fn gone(&self) -> &Set<NodeId> {
        &self.membership.gone
    }

    /// The change under way.
    pub fn change(&self) -> Option<Change> {
        self.membership.change
    }

    /// Where keys lie before the change under way. Its nodes are [`View::members`], by index.
    pub fn placement(&self) -> &Placement {
        &self.tables.0.now
    }

    /// Where keys lie after the change under way. Its nodes are [`View::members_next`], by index.
    pub fn placement_next(&self) -> &Placement {
        self.tables.0.next.as_ref().map_or(&self.tables.0.now, |(_, placement)| placement)
    }

    /// The hash slots of the members after the change under way.
    pub(super) fn slots_next(&self) -> SlotTable {
        SlotTable::of(self.placement_next(), self.members_next())
    }

    /// Where `key` lies on the circle (or the number whose remainder counts).
    pub fn position(&self, key: u32) -> u64 {
        key_position(self.tables.0.scheme, key)
    }

    /// The node that owns `key` for readers.
    pub fn owner(&self, key: u32) -> Option<NodeId> {
        let (members, placement) = self.readable();
        members.get(placement.owner_of(u64::from(key), self.position(key))? as usize).copied()
    }

    /// The replicas of `key` before the change under way, the owner first.
    pub fn replicas(&self, key: u32) -> Vec<NodeId> {
        self.known_replicas(0, (self.members(), &self.tables.0.now), key).into_owned()
    }

    /// Whether `node` is one of the [`View::replicas`] of `key`.
    pub(super) fn is_replica(&self, node: NodeId, key: u32) -> bool {
        self.known_replicas(0, (self.members(), &self.tables.0.now), key).contains(&node)
    }

    /// The replicas of `key` after the change under way, the owner first.
    pub fn replicas_next(&self, key: u32) -> Vec<NodeId> {
        match &self.tables.0.next {
            Some((members, placement)) => self.known_replicas(1, (members, placement), key).into_owned(),
            None => self.replicas(key),
        }
    }

    /// The nodes that may answer a read of `key`, the owner first.
    pub fn read_set(&self, key: u32) -> Vec<NodeId> {
        self.without_gone(match self.phase() {
            None | Some(Phase::Copy) => self.replicas(key),
            Some(Phase::Switch | Phase::Move) => self.replicas_next(key),
        })
    }

    /// The nodes that must store a write of `key` before it is acknowledged: during a change, old and new ones.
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
        let mut seen = Set::new();
        nodes.retain(|&node| seen.insert(node));
        self.without_gone(nodes)
    }

    /// The copies of `key` that the change under way makes necessary.
    ///
    /// The i-th new replica gets the key from the i-th that gives it up, so that a leaver sends its own keys and
    /// a newcomer is served by those whose place it takes. A copy whose replicas are all gone has no sender, and
    /// is left out: that key is lost.
    pub fn transferals(&self, key: u32) -> Vec<Transferal> {
        if self.change().is_none() {
            return Vec::new();
        }
        let (before, after) = (self.replicas(key), self.replicas_next(key));
        let is_live = |node: &NodeId| !self.gone().contains(node);
        let survivor = before.iter().copied().find(is_live);
        let mut leaving = before.iter().copied().filter(|node| !after.contains(node));
        let mut found = Vec::new();
        for &to in after.iter().filter(|node| !before.contains(node)) {
            let sender = leaving.next().filter(is_live).or(survivor);
            found.extend(sender.filter(|_| is_live(&to)).map(|from| Transferal { key, from, to }));
        }
        found
    }

    /// The copies of all preloaded keys that the change under way makes necessary, by key. Reckoned once a view.
    pub fn moves(&self) -> &[Transferal] {
        let tables = &self.tables.0;
        tables.moves.get_or_init(|| (0..tables.keys).flat_map(|key| self.transferals(key)).collect())
    }

    /// The preloaded keys whose owner for readers differs in `after`.
    pub fn owners_changed(&self, after: &Self) -> Vec<Moved<u32, NodeId>> {
        let change = |key| {
            let (from, to) = (self.owner(key)?, after.owner(key)?);
            (from != to).then_some(Moved { key, from, to })
        };
        (0..self.tables.0.keys).filter_map(change).collect()
    }

    /// Whether `node` can go: where nodes are numbered buckets, only the last one can.
    pub(super) fn can_go(&self, node: NodeId) -> bool {
        !self.tables.0.only_last_can_go || self.members_next().last() == Some(&node)
    }

    /// Whether `node` takes part: as a member, or as the one that joins.
    pub fn involves(&self, node: NodeId) -> bool {
        self.members().contains(&node) || self.members_next().contains(&node)
    }

    /// Whether keys are copied in this phase of the change under way.
    pub fn copies(&self) -> bool {
        self.phase().is_some_and(|phase| phase != Phase::Switch)
    }

    fn phase(&self) -> Option<Phase> {
        self.change().map(|change| change.phase)
    }

    fn readable(&self) -> (&[NodeId], &Placement) {
        match self.phase() {
            None | Some(Phase::Copy) => (self.members(), &self.tables.0.now),
            Some(Phase::Switch | Phase::Move) => (self.members_next(), self.placement_next()),
        }
    }

    fn known_replicas(
        &self,
        table: usize,
        (members, placement): (&[NodeId], &Placement),
        key: u32,
    ) -> Cow<'_, [NodeId]> {
        let of = |key| self.replicas_in(members, placement, key);
        let known = self.tables.0.replicas[table].get_or_init(|| (0..self.tables.0.keys).map(of).collect());
        known.get(key as usize).map_or_else(|| of(key).into(), Cow::from)
    }

    fn replicas_in(&self, members: &[NodeId], placement: &Placement, key: u32) -> Vec<NodeId> {
        let (position, count) = (self.position(key), self.tables.0.replication_factor as usize);
        let mut indices = if self.tables.0.on_distinct_nodes {
            placement.replicas(position, count)
        } else {
            placement.next_points(position, count)
        };
        if let (Algorithm::BoundedLoad, Some(owner)) =
            (self.tables.0.scheme.algorithm, placement.owner_of(u64::from(key), position))
        {
            indices.retain(|&index| index != owner);
            indices.insert(0, owner);
            indices.truncate(count);
        }
        indices.into_iter().filter_map(|index| members.get(index as usize).copied()).collect()
    }

    fn without_gone(&self, mut nodes: Vec<NodeId>) -> Vec<NodeId> {
        nodes.retain(|node| !self.gone().contains(node));
        nodes
    }
}

/// The members once `change` is done.
fn changed(members: &[NodeId], change: Change) -> Vec<NodeId> {
    let mut members = members.to_vec();
    members.retain(|&member| member != change.node);
    if change.kind == ChangeKind::Join {
        members.push(change.node);
    }
    members
}

/// A value that follows from the fields beside it: it takes no part in comparing, ordering, hashing or printing.
#[derive(Default)]
struct Memo<T>(T);

impl<T> fmt::Debug for Memo<T> {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str("..")
    }
}

impl<T> PartialEq for Memo<T> {
    fn eq(&self, _: &Self) -> bool {
        true
    }
}

impl<T> Eq for Memo<T> {}

impl<T> PartialOrd for Memo<T> {
    fn partial_cmp(&self, other: &Self) -> Option<Ordering> {
        Some(self.cmp(other))
    }
}

impl<T> Ord for Memo<T> {
    fn cmp(&self, _: &Self) -> Ordering {
        Ordering::Equal
    }
}

impl<T> Hash for Memo<T> {
    fn hash<H: Hasher>(&self, _: &mut H) {}
}

/// The position of the key with id `key`. Its name is `key` in decimal, and its index in the list of keys is `key`.
///
/// A pure function of its arguments. The first ten thousand are remembered, in blocks, for the life of the
/// process: nodes ask for them all the time, and a hash costs as much as a whole look-up.
fn key_position(scheme: Scheme, key: u32) -> u64 {
    const BLOCK: u32 = 256;
    const BLOCKS: usize = Setup::KEYS_MAX.div_ceil(BLOCK) as usize;
    type Blocks = [OnceLock<Vec<u64>>; BLOCKS];
    static RING: Blocks = [const { OnceLock::new() }; BLOCKS];
    static KETAMA: Blocks = [const { OnceLock::new() }; BLOCKS];
    static OFF_BY_RING: Blocks = [const { OnceLock::new() }; BLOCKS];
    static UNMIXED: Blocks = [const { OnceLock::new() }; BLOCKS];
    static SLOTS: Blocks = [const { OnceLock::new() }; BLOCKS];

    let compute = |key: u32| scheme.position(&key.to_string(), u64::from(key));
    if scheme.proxy != Proxy::None {
        return compute(key); // Cheap hashes, all of them.
    }
    let blocks = match scheme.algorithm {
        Algorithm::Ring
        | Algorithm::Jump
        | Algorithm::Rendezvous
        | Algorithm::BoundedLoad
        | Algorithm::ByPosition => &RING,
        Algorithm::ModN if scheme.hashed_keys => &RING,
        Algorithm::Ketama => &KETAMA,
        Algorithm::OffByRing => &OFF_BY_RING,
        Algorithm::Unmixed => &UNMIXED,
        Algorithm::Slots => &SLOTS,
        Algorithm::ModN | Algorithm::Mod360 => return u64::from(key),
    };
    let Some(block) = blocks.get((key / BLOCK) as usize) else { return compute(key) };
    let first = key - key % BLOCK;
    let known = block.get_or_init(|| (first..first + BLOCK).map(compute).collect());
    known.get((key % BLOCK) as usize).copied().unwrap_or_else(|| compute(key))
}
