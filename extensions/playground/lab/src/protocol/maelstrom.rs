//! The clients under Maelstrom's conventions: a finite workload, a quiet period, and final reads.
//!
//! The sources are `core.clj` and `client.clj` in jepsen-io/maelstrom.

use std::any::Any;

use faultscope_core::{Environment, NodeId};
use faultscope_sim::{Status, hash_parts};

use super::server::Server;
use super::{Challenge, Operation, Params, Request, client};
use crate::World;

/// The time without a request or a change of faults before the final reads, in microseconds.
pub(crate) const QUIET_US: u64 = 10_000_000;
/// The interval at which clients look whether all servers are set up, in microseconds.
const SETUP_POLL_US: u64 = 50_000;
/// The time between two final polls of the logs, in microseconds.
const FINAL_POLL_US: u64 = 200_000;

impl Challenge {
    /// Returns whether this is a Gossip Glomers challenge. Only those have a finite workload.
    pub(crate) const fn is_gossip_glomers(self) -> bool {
        !matches!(self, Self::LeaderElection | Self::KeyValue | Self::Raft)
    }
}

impl Params {
    /// Returns whether each client stops after `update_window` requests.
    pub(crate) const fn is_finite(&self) -> bool {
        self.is_maelstrom && self.challenge.is_gossip_glomers()
    }

    /// Returns the request that every server gets after the quiet period, if there is one.
    pub(crate) const fn final_read(&self) -> Option<Operation> {
        match self.challenge {
            Challenge::Broadcast => Some(Operation::ReadMessages),
            Challenge::Counter => Some(Operation::ReadCounter),
            _ => None,
        }
    }
}

/// The workload's [`faultscope_sim::WorkloadGate`]. The first client repeats the final reads after each quiet period,
/// so that they also follow a fault that the user injects later.
pub(crate) fn gate(world: &dyn Any, client: NodeId, number: u64, due_us: u64) -> Option<u64> {
    let world = World::from(world.downcast_ref::<faultscope_sim::World>()?);
    let params = world.params()?;
    let running = world.servers().filter(|node| node.status == Status::Up);
    if number == 0 && running.filter_map(|node| node.machine()?.server()).any(Server::is_starting) {
        return Some(due_us + SETUP_POLL_US);
    }
    let Some(index) = number.checked_sub(params.update_window).filter(|_| params.is_finite()) else {
        // Each request has a slot of time, and a random place within it.
        let slot = number * world.clients().len() as u64 + u64::from(client.number());
        let offset = hash_parts(&[world.config().seed, slot], &[]) % 1_000_000;
        return Some((slot * 1_000_000 + offset).checked_div(params.rate).unwrap_or(due_us));
    };
    // A poll may return only a part of a log, so one client keeps polling.
    if params.challenge == Challenge::Kafka {
        return (client.number() == 1).then(|| world.last_reply_us() + FINAL_POLL_US);
    }
    params.final_read().filter(|_| client.number() == 1)?;
    Some(match index % u64::from(params.servers) {
        0 => world.last_reply_us().max(world.last_intervention_us()) + QUIET_US,
        _ => due_us,
    })
}

/// Generates a client's request with this 0-based number. Half of those before the final reads are updates.
pub(crate) fn next_request(
    params: &Params,
    client: NodeId,
    number: u64,
    env: &mut dyn Environment,
) -> Request {
    let Some(read) = params.final_read().filter(|_| params.is_maelstrom) else {
        return client::next_request(params, client, number, env);
    };
    if let Some(index) = number.checked_sub(params.update_window) {
        return Request {
            server: NodeId::server((index % u64::from(params.servers)) as u16 + 1),
            operation: read,
        };
    }
    let operation = match (env.choose("update", 2), params.challenge) {
        (0, _) => read,
        (_, Challenge::Broadcast) => Operation::Broadcast,
        _ => Operation::Add { delta: (1 + env.choose("delta", client::MAX_DELTA)).into() },
    };
    Request { server: NodeId::server(env.choose("server", params.servers.into()) as u16 + 1), operation }
}
