//! Typed reads of the nodes' state, shared by the properties and the view.

use faultscope_lab::prelude::*;
use faultscope_protocol::balance::{
    Backend, Balance, Balancer, HealthChecking, Job, Limiter, Params, PendingRequest,
};

use super::{Node, World, strings};

/// Returns the number of servers that may receive requests.
pub(super) fn available_count(balancer: &Balancer) -> u64 {
    balancer.backends.iter().filter(|backend| backend.is_available()).count() as u64
}

/// Returns the running balancer that holds the virtual address, if any.
pub(super) fn active_balancer(world: World<'_>) -> Option<(NodeId, &Balancer)> {
    let balancers = world.servers().filter_map(|node| match node.machine()? {
        Balance::Balancer(balancer) => Some((node.id, balancer)),
        _ => None,
    });
    balancers.into_iter().find(|(_, balancer)| balancer.is_active)
}

/// Returns a node's rate limiter, if it is a running balancer that has one.
pub(super) fn limiter(node: Node<'_>) -> Option<Limiter> {
    match node.machine()? {
        Balance::Balancer(balancer) => balancer.limiter,
        _ => None,
    }
}

/// Returns the active balancer's view of a server.
pub(super) fn backend(world: World<'_>, server: NodeId) -> Option<&Backend> {
    active_balancer(world)?.1.backends.iter().find(|backend| backend.id == server)
}

/// Returns whether a node is running and not hung, regardless of the balancer's view.
pub(super) fn is_responsive(node: Node<'_>) -> bool {
    node.status == Status::Up && !matches!(node.machine(), Some(Balance::Server(server)) if server.hangs)
}

/// Returns the reason why a server is out of rotation, if it is.
pub(super) fn exclusion(backend: &Backend, params: &Params) -> Option<LocalizedText> {
    match backend {
        Backend { is_ejected: true, .. } => Some(strings::EJECTED),
        Backend { is_up: true, .. } => None,
        _ if params.checks == HealthChecking::Registry => Some(strings::NOT_LISTED),
        _ => Some(strings::MARKED_DOWN),
    }
}

/// Returns the request with this number, if `balancer` is still waiting for its response.
pub(super) fn pending_request(world: World<'_>, balancer: NodeId, number: u64) -> Option<&PendingRequest> {
    match world.node(balancer)?.machine()? {
        Balance::Balancer(balancer) => balancer.calls.get(&number),
        _ => None,
    }
}

/// Returns whether a server's work on a request is wasted, because the balancer no longer waits for it.
pub(super) fn is_abandoned(world: World<'_>, job: &Job) -> bool {
    pending_request(world, job.from, job.number).is_none()
}
