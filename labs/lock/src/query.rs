//! Typed reads of the nodes' state, shared by the properties and the view.

use faultscope_core::elapsed_us;
use faultscope_lab::prelude::*;
use faultscope_protocol::coordination::{Server, SessionId, State, Zxid};
use faultscope_protocol::lock::{
    Client, LOCK_ROOT, Lock, LockAttemptId, RESOURCE, Resource, SERVICE, Stable, Store, Variant,
};

use super::{Node, World};

pub(super) fn lock_variant(node: Node<'_>) -> Option<Variant> {
    node.params().map(|params| params.variant)
}

/// Returns a store's state, from disk if it is down.
pub(super) fn as_store(node: Node<'_>) -> Option<&Store> {
    match (node.machine(), node.durable()) {
        (Some(Lock::Store(store)), _) | (None, Some(Stable::Store(store))) => Some(store),
        _ => None,
    }
}

/// Returns the resource's state, from disk if it is down.
pub(super) fn as_resource(node: Node<'_>) -> Option<&Resource> {
    match (node.machine(), node.durable()) {
        (Some(Lock::Resource(resource)), _) | (None, Some(Stable::Resource(resource))) => Some(resource),
        _ => None,
    }
}

/// Returns the state of a running or paused client.
pub(super) fn as_client(node: Node<'_>) -> Option<&Client> {
    if let Some(Lock::Client(client)) = node.machine() { Some(client) } else { None }
}

/// Returns the state of a running or paused coordination server.
pub(super) fn as_server(node: Node<'_>) -> Option<&Server> {
    if let Some(Lock::Service(server)) = node.machine() { Some(server) } else { None }
}

/// Returns the fencing token of the service's current grant, if it has one.
pub(super) fn granted_token(world: World<'_>) -> Option<u64> {
    let variant = world.params()?.variant;
    if variant.uses_service() {
        return znode_grant(newest_state(world)?, variant)?.token;
    }
    let running = world.servers().filter(|node| node.status != Status::Down);
    let primaries = running.filter_map(|node| as_store(node).filter(|store| store.is_primary(node.id)));
    primaries.max_by_key(|store| store.epoch)?.lock?.token
}

/// Returns the holder according to this store or mutex alone.
pub(super) fn holder_at(node: Node<'_>) -> Option<LockAttemptId> {
    match node.machine() {
        Some(Lock::Store(store)) => store.lock.map(|key| key.owner),
        Some(Lock::Mutex(mutex)) => mutex.holder,
        _ => None,
    }
}

/// Returns the holders according to the service: the latest primary or leader, a majority of masters, or each
/// mutex separately.
pub(super) fn holders(world: World<'_>) -> Vec<NodeId> {
    let servers = || world.servers().filter(|node| node.role() != RESOURCE && node.status != Status::Down);
    let variant = world.servers().next().and_then(lock_variant);
    let mut holders: Vec<NodeId> = match variant {
        Some(Variant::LocalMutex) => servers().filter_map(holder_at).map(|owner| owner.client).collect(),
        Some(Variant::Redlock) => {
            let votes: Vec<LockAttemptId> = servers().filter_map(holder_at).collect();
            let masters = world.servers().filter(|node| node.role() != RESOURCE).count();
            let has_majority =
                |owner: &&LockAttemptId| votes.iter().filter(|vote| *vote == *owner).count() * 2 > masters;
            votes.iter().find(has_majority).map(|owner| owner.client).into_iter().collect()
        }
        Some(variant) if variant.uses_service() => {
            newest_state(world).and_then(znode_holder).into_iter().collect()
        }
        _ => {
            let stores = servers().filter_map(|node| Some((as_store(node)?, node)));
            let primaries = stores.filter(|(store, node)| store.is_primary(node.id));
            let newest = primaries.max_by_key(|(store, _)| store.epoch);
            newest.and_then(|(store, _)| Some(store.lock?.owner.client)).into_iter().collect()
        }
    };
    sort(&mut holders);
    holders.dedup();
    holders
}

/// Returns the [`holders`] that have been granted the lock. Chubby's grant begins only when the holder has also
/// taken a generation number, and a key that `SETEX` has set grants nothing.
pub(super) fn grantees(world: World<'_>) -> Vec<NodeId> {
    let is_pending = match world.params().map(|params| params.variant) {
        Some(Variant::Chubby) => granted_token(world).is_none(),
        _ => world.servers().any(has_setex_key),
    };
    if is_pending { Vec::new() } else { holders(world) }
}

/// A grant that depends on the disk of a store that is down.
pub(super) struct DurableGrant {
    pub(super) client: NodeId,
    pub(super) token: Option<u64>,
    /// The virtual time at which its lease ends, or `u64::MAX` if it has none.
    pub(super) until_us: u64,
}

/// Returns the grant that [`holders`] omits because the latest primary, or part of a majority of masters, is down.
pub(super) fn durable_grant(world: World<'_>) -> Option<DurableGrant> {
    let stores = world.servers().filter_map(|node| Some((node, as_store(node)?)));
    let (voters, quorum) = if world.params()?.variant == Variant::Redlock {
        (Vec::from_iter(stores), world.servers().filter(|node| node.role() != RESOURCE).count() / 2 + 1)
    } else {
        let primaries = stores.filter(|(node, store)| store.is_primary(node.id));
        (Vec::from_iter(primaries.max_by_key(|(_, store)| store.epoch)), 1)
    };
    let keys = || voters.iter().filter_map(|&(node, store)| Some((node, store.lock?)));
    let now_us = world.now_us();
    let end_us = |node: Node<'_>, expires_us: Option<i64>| {
        expires_us.map_or(u64::MAX, |it| now_us.saturating_add(elapsed_us(node.clock.wall_us(now_us), it)))
    };
    keys().filter(|&(node, _)| node.status == Status::Down && !has_setex_key(node)).find_map(|(_, key)| {
        let copies = keys().filter(|(_, copy)| copy.owner == key.owner);
        let mut ends_us = Vec::from_iter(copies.map(|(node, copy)| end_us(node, copy.expires_us)));
        sort(&mut ends_us);
        let until_us = *ends_us.iter().nth_back(quorum - 1)?;
        Some(DurableGrant { client: key.owner.client, token: key.token, until_us })
    })
}

/// Returns whether a store's key was set by `SETEX`, which in its variant is the only source of an expiry time.
pub(super) fn has_setex_key(node: Node<'_>) -> bool {
    lock_variant(node) == Some(Variant::SetExFirst)
        && as_store(node).and_then(|store| store.lock?.expires_us).is_some()
}

/// Returns whether the service's holder is unaware of its lock. A client that is acquiring or releasing the
/// lock counts as unaware only if it has restarted.
pub(super) fn has_forgotten_lock(node: Node<'_>) -> bool {
    let has_restarted = node.crash_count() > 0;
    as_client(node).is_some_and(|client| client.holding.is_none() && (has_restarted || client.job.is_none()))
}

/// Returns a coordination server's accepted state, from disk if it is down.
fn accepted_state(node: Node<'_>) -> Option<&State> {
    match (node.machine(), node.durable()) {
        (Some(Lock::Service(server)), _) => Some(&server.state),
        (None, Some(Stable::Service(stable))) if !node.id.is_client() => Some(&stable.state),
        _ => None,
    }
}

/// Returns the latest leader's committed state or, without a leader, the newest accepted state.
pub(super) fn newest_state(world: World<'_>) -> Option<&State> {
    let served = world.servers().filter_map(|node| as_server(node)?.serving_state());
    let newest = served.max_by_key(|state| state.zxid);
    newest.or_else(|| world.servers().filter_map(accepted_state).max_by_key(|state| state.zxid))
}

/// Returns the clients with lock znodes, in queue order. The first is the holder.
pub(super) fn queued_clients(state: &State) -> Vec<NodeId> {
    let names = state.children(LOCK_ROOT).into_iter();
    let data = names.filter_map(|name| state.znodes.get(&format!("{LOCK_ROOT}/{name}")));
    data.filter_map(|znode| LockAttemptId::parse(&znode.data)).map(|owner| owner.client).collect()
}

pub(super) fn znode_holder(state: &State) -> Option<NodeId> {
    queued_clients(state).first().copied()
}

/// Returns the owner and creation zxid of each lock znode, in queue order.
pub(super) fn queued_znodes(state: &State) -> Vec<(LockAttemptId, Zxid)> {
    let names = state.children(LOCK_ROOT).into_iter();
    let znodes = names.filter_map(|name| state.znodes.get(&format!("{LOCK_ROOT}/{name}")));
    znodes.filter_map(|znode| Some((LockAttemptId::parse(&znode.data)?, znode.created))).collect()
}

/// A grant derived from the coordination service's state.
#[derive(Clone, Copy, Debug)]
pub(super) struct ZnodeGrant {
    pub(super) owner: LockAttemptId,
    /// The fencing token, in variants that issue them.
    pub(super) token: Option<u64>,
    /// The owning session, if the znode is ephemeral.
    pub(super) session: Option<SessionId>,
}

/// Returns the grant in `state`. With Chubby, the znode's owner must also have incremented the generation
/// number.
pub(super) fn znode_grant(state: &State, variant: Variant) -> Option<ZnodeGrant> {
    let name = state.children(LOCK_ROOT).into_iter().next()?;
    let (parent, znode) = (state.znodes.get(LOCK_ROOT)?, state.znodes.get(&format!("{LOCK_ROOT}/{name}"))?);
    let token = match variant {
        Variant::Znode => Some(name.trim_start_matches("n_").parse().ok()?),
        Variant::Chubby if parent.modified < znode.created => return None,
        Variant::Chubby => Some(u64::from(parent.version)),
        _ => None,
    };
    Some(ZnodeGrant { owner: LockAttemptId::parse(&znode.data)?, token, session: znode.owner })
}

/// Returns the newest state persisted by a majority, if it supersedes `last_committed`. It counts as
/// committed even before the leader or any client knows.
pub(super) fn newly_committed(world: World<'_>, last_committed: Zxid) -> Option<&State> {
    let servers = || world.servers().filter(|node| node.role() == SERVICE);
    let states = || servers().filter_map(durable_state);
    let is_majority = |count: usize| count * 2 > servers().count();
    // Durable state only advances. If no majority has the committed state, disks were wiped, so start over.
    let is_lost = !is_majority(states().filter(|state| state.zxid >= last_committed).count());
    // Within an epoch, holding a later entry implies holding this one.
    let contains_entry =
        |entry: Zxid| move |state: &&State| state.zxid.epoch == entry.epoch && state.zxid >= entry;
    let candidates =
        states().filter(|state| state.zxid > last_committed || is_lost && state.zxid < last_committed);
    candidates
        .filter(|state| is_majority(states().filter(contains_entry(state.zxid)).count()))
        .max_by_key(|state| state.zxid)
}

fn durable_state(node: Node<'_>) -> Option<&State> {
    if let Some(Stable::Service(stable)) = node.durable() { Some(&stable.state) } else { None }
}
