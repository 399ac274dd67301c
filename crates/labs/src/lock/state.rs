//! A node's state as traces print it and the inspector shows it.
//!
//! Mutual exclusion can be judged by two fields: `holds`, what a client believes, and `holder`, what the service says.
//! The resource tells what the counter is and how many increments it has acknowledged, which is what it should be.

use faultscope_protocol::NodeId;
use faultscope_protocol::coordination::{SessionId, State, Zxid};
use faultscope_protocol::lock::{
    Client, Held, Lock, MUTEX, Mutex, Owner, PARENT, RESOURCE, Resource, SERVICE, Setup, Stable, Store,
    Variant,
};
use faultscope_protocol::ordered;
use faultscope_sim::{Node, Status, World};
use serde_json::{Map, Value, json};

use super::words;
use crate::answered::Cause;
use crate::lab::fields;
use crate::lock::coordination;

/// The state of a node.
pub(super) fn state(node: &Node) -> Map<String, Value> {
    let value = match (node.machine::<Lock>(), node.durable::<Stable>()) {
        (Some(Lock::Resource(resource)), _) | (None, Some(Stable::Resource(resource))) => {
            resource_state(resource)
        }
        (Some(Lock::Store(store)), _) | (None, Some(Stable::Store(store))) => store_state(store),
        (Some(Lock::Mutex(mutex)), _) => mutex_state(mutex),
        (Some(Lock::Client(client)), _) => client_state(node.id, client),
        (Some(Lock::Service(server)), _) => {
            let mut state = coordination::server_state(server);
            state["holder"] = json!(holder_in(&server.state));
            state["queue"] = json!(queue_in(&server.state));
            state
        }
        (None, Some(Stable::Service(stable))) if !node.id.is_client() => json!({
            "zxid": stable.state.zxid,
            "holder": holder_in(&stable.state),
            "queue": queue_in(&stable.state),
        }),
        (None, Some(Stable::Service(stable))) => json!({ "incarnation": stable.incarnation }),
        (None, _) => json!({}),
    };
    fields([json!({ "role": role_word(node) }), value])
}

/// What a node is in the lab's words of traces.
pub(super) fn role_word(node: &Node) -> &'static str {
    match node.role() {
        _ if node.id.is_client() => "client",
        RESOURCE => "resource",
        MUTEX => "mutex",
        SERVICE => "server",
        _ if rules_of(node) == Some(Variant::Redlock) => "master",
        _ => match store_of(node) {
            Some(store) if store.is_primary(node.id) => "primary",
            _ => "replica",
        },
    }
}

/// Which rules the nodes of the run follow.
pub(super) fn rules_of(node: &Node) -> Option<Variant> {
    node.setup::<Setup>().map(|setup| setup.variant)
}

/// A store's state, in memory or on its disk.
pub(super) fn store_of(node: &Node) -> Option<&Store> {
    match (node.machine::<Lock>(), node.durable::<Stable>()) {
        (Some(Lock::Store(store)), _) | (None, Some(Stable::Store(store))) => Some(store),
        _ => None,
    }
}

/// The resource's state, in memory or on its disk.
pub(super) fn resource_of(node: &Node) -> Option<&Resource> {
    match (node.machine::<Lock>(), node.durable::<Stable>()) {
        (Some(Lock::Resource(resource)), _) | (None, Some(Stable::Resource(resource))) => Some(resource),
        _ => None,
    }
}

/// The client's state, if the node is one that runs, or stands still.
pub(super) fn client_of(node: &Node) -> Option<&Client> {
    if let Some(Lock::Client(client)) = node.machine::<Lock>() { Some(client) } else { None }
}

/// Who holds the lock by what this node says alone, if it gives locks.
pub(super) fn holder_at(node: &Node) -> Option<Owner> {
    match node.machine::<Lock>() {
        Some(Lock::Store(store)) => store.lock.map(|held| held.owner),
        Some(Lock::Mutex(mutex)) => mutex.holder,
        _ => None,
    }
}

/// Who holds the lock by what the service says: its primary of the newest failover, a majority of its masters, or each
/// mutex for itself.
pub(super) fn holders(world: &World) -> Vec<NodeId> {
    let servers = || world.servers().filter(|node| node.role() != RESOURCE && node.status != Status::Down);
    let rules = world.servers().next().and_then(rules_of);
    let mut holders: Vec<NodeId> = match rules {
        Some(Variant::LocalMutex) => servers().filter_map(holder_at).map(|owner| owner.client).collect(),
        Some(Variant::Redlock) => {
            let votes: Vec<Owner> = servers().filter_map(holder_at).collect();
            let all = world.servers().filter(|node| node.role() != RESOURCE).count();
            let has_majority = |owner: &&Owner| votes.iter().filter(|vote| *vote == *owner).count() * 2 > all;
            votes.iter().find(has_majority).map(|owner| owner.client).into_iter().collect()
        }
        Some(rules) if rules.uses_service() => newest_state(world).and_then(holder_in).into_iter().collect(),
        _ => {
            let stores = servers().filter_map(|node| Some((store_of(node)?, node)));
            let primaries = stores.filter(|(store, node)| store.is_primary(node.id));
            let newest = primaries.max_by_key(|(store, _)| store.epoch);
            newest.and_then(|(store, _)| Some(store.lock?.owner.client)).into_iter().collect()
        }
    };
    ordered::sort(&mut holders);
    holders.dedup();
    holders
}

/// Why nobody is given the lock: the service has it down for a client that is away, or that forgot it in a crash.
pub(super) fn unanswered(world: &World) -> Option<Cause> {
    holders(world).into_iter().find_map(|id| {
        let text = match world.node(id)?.status {
            Status::Down => words::CRASHED_WITH_THE_LOCK,
            Status::Paused => words::FROZEN_WITH_THE_LOCK,
            _ if client_of(world.node(id)?)?.holding.is_none() => words::HOLDER_FORGOT,
            _ => return None,
        };
        Some(Cause::new(text, &[("node", &id)]))
    })
}

/// What a server of the coordination service has accepted, in memory or on its disk.
fn accepted(node: &Node) -> Option<&State> {
    match (node.machine::<Lock>(), node.durable::<Stable>()) {
        (Some(Lock::Service(server)), _) => Some(&server.state),
        (None, Some(Stable::Service(stable))) if !node.id.is_client() => Some(&stable.state),
        _ => None,
    }
}

/// What the newest leader serves; where nobody leads, the newest that any server has accepted.
pub(super) fn newest_state(world: &World) -> Option<&State> {
    let served = world.servers().filter_map(|node| match node.machine::<Lock>() {
        Some(Lock::Service(server)) => server.served(),
        _ => None,
    });
    let newest = served.max_by_key(|state| state.zxid);
    newest.or_else(|| world.servers().filter_map(accepted).max_by_key(|state| state.zxid))
}

/// The clients whose znodes wait for the lock in a state, in order; the first holds it.
pub(super) fn queue_in(state: &State) -> Vec<NodeId> {
    let names = state.children(PARENT).into_iter();
    let data = names.filter_map(|name| state.znodes.get(&format!("{PARENT}/{name}")));
    data.filter_map(|znode| Owner::read(&znode.data)).map(|owner| owner.client).collect()
}

/// Who holds the lock in a state.
fn holder_in(state: &State) -> Option<NodeId> {
    queue_in(state).first().copied()
}

/// The znodes that wait for the lock in a state, in order: whose each is, and which entry made it.
pub(super) fn line_in(state: &State) -> Vec<(Owner, Zxid)> {
    let names = state.children(PARENT).into_iter();
    let znodes = names.filter_map(|name| state.znodes.get(&format!("{PARENT}/{name}")));
    znodes.filter_map(|znode| Some((Owner::read(&znode.data)?, znode.created))).collect()
}

/// A grant of the coordination service, as its state tells.
#[derive(Clone, Copy, Debug)]
pub(super) struct First {
    /// Whose.
    pub(super) owner: Owner,
    /// The fencing token, where the variant has tokens.
    pub(super) token: Option<u64>,
    /// The session that it goes with, if it does.
    pub(super) session: Option<SessionId>,
}

/// To whom a state grants the lock. With Chubby that is whoever has its znode *and* has raised the generation number.
pub(super) fn first_in(state: &State, rules: Variant) -> Option<First> {
    let name = state.children(PARENT).into_iter().next()?;
    let (parent, znode) = (state.znodes.get(PARENT)?, state.znodes.get(&format!("{PARENT}/{name}"))?);
    let token = match rules {
        Variant::Znode => Some(name.trim_start_matches("n_").parse().ok()?),
        Variant::Chubby if parent.modified < znode.created => return None,
        Variant::Chubby => Some(u64::from(parent.version)),
        _ => None,
    };
    Some(First { owner: Owner::read(&znode.data)?, token, session: znode.owner })
}

/// The newest state that the coordination service has committed, if it is news for whoever knows the one of `known`: a
/// majority of the disks has all of it. When the leader hears of that, or a client, changes nothing.
pub(super) fn committed(world: &World, known: Zxid) -> Option<&State> {
    let servers = || world.servers().filter(|node| node.role() == SERVICE);
    let states = || servers().filter_map(durable_state);
    let is_majority = |count: usize| count * 2 > servers().count();
    // Disks only grow; where no majority has what was committed they were lost, and all begins anew.
    let is_lost = !is_majority(states().filter(|state| state.zxid >= known).count());
    // Within an epoch there is one order: whoever has a later entry has this one.
    let has = |entry: Zxid| move |state: &&State| state.zxid.epoch == entry.epoch && state.zxid >= entry;
    let news = states().filter(|state| state.zxid > known || is_lost && state.zxid < known);
    news.filter(|state| is_majority(states().filter(has(state.zxid)).count())).max_by_key(|state| state.zxid)
}

fn durable_state(node: &Node) -> Option<&State> {
    if let Some(Stable::Service(stable)) = node.durable() { Some(&stable.state) } else { None }
}

fn resource_state(resource: &Resource) -> Value {
    let applied = resource
        .applied
        .iter()
        .map(|(client, (op, value))| (client.to_string(), json!({ "op": op, "value": value })));
    json!({
        "counter": resource.counter,
        "acknowledged": resource.acknowledged,
        "lost": resource.acknowledged.saturating_sub(resource.counter),
        "highest_token": resource.highest_token,
        "last_writer": resource.last_writer.map(|owner| owner.client),
        "applied": applied.collect::<Map<_, _>>(),
    })
}

fn store_state(store: &Store) -> Value {
    json!({
        "holder": store.lock.map(|held| held.owner.client),
        "owner": store.lock.map(|held| held.owner.to_string()),
        "token": store.lock.and_then(|held: Held| held.token),
        "expires_us": store.lock.and_then(|held| held.expires_us),
        "next_token": store.next_token,
        "epoch": store.epoch,
        "primary": store.primary,
        "offset": store.offset,
    })
}

fn mutex_state(mutex: &Mutex) -> Value {
    json!({
        "holder": mutex.holder.map(|owner| owner.client),
        "owner": mutex.holder.map(|owner| owner.to_string()),
        "queue": mutex.queue.iter().map(|owner| owner.client).collect::<Vec<_>>(),
    })
}

fn client_state(id: NodeId, client: &Client) -> Value {
    let job = client.job.as_ref();
    let mut state = json!({
        "holds": client.holding.is_some(),
        "phase": job.map_or(json!("idle"), |job| json!(job.phase)),
        "owner": client.owner(id).map(|owner| owner.to_string()),
        "op": job.map(|job| job.op),
        "attempt": job.map(|job| job.attempt),
        "token": client.token,
        "read": job.map(|job| job.read),
        "granted_by": job.map(|job| &job.granted),
        "denied_by": job.map(|job| &job.denied),
        "done": client.done,
        "waiting": client.queue.len() as u64,
        "primary": client.primary,
    });
    if let Some(service) = &client.service {
        if let (Value::Object(all), Value::Object(more)) =
            (&mut state, coordination::client_state(&service.client))
        {
            all.extend(more);
        }
        state["service_step"] = json!(service.step);
        state["znode"] = json!(service.znode);
        state["watching"] = json!(service.watching);
        state["in_jeopardy"] = json!(service.in_jeopardy.is_some());
    }
    state
}
