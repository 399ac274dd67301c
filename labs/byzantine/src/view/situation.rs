//! The latest instance as an observer sees it: who heard what, and whether the loyal generals agree.

use faultscope_lab::prelude::*;
use faultscope_protocol::byzantine::{COMMANDER, General, Instance, InstanceId, Order, Params};

use crate::{Node, World};

/// The result of an instance.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(super) enum InstanceResult {
    /// This many loyal generals do the same.
    Agreed(usize),
    /// A loyal lieutenant disobeys a loyal commander.
    Disobeyed(NodeId),
    /// Loyal lieutenants differ.
    Split,
}

impl InstanceResult {
    pub(super) const fn is_violation(self) -> bool {
        !matches!(self, Self::Agreed(_))
    }
}

#[derive(Clone, Copy)]
pub(super) struct Situation<'a> {
    world: World<'a>,
    pub(super) params: &'a Params,
    pub(super) latest: InstanceId,
    pub(super) is_over: bool,
}

/// Returns the latest instance, which after the commander's crash only some lieutenants, or only its disk, may know.
fn latest_instance(world: World<'_>) -> InstanceId {
    let known = |node: Node<'_>| Some(node.machine()?.instance.id).filter(|id| id.number > 0);
    let commander = world.node(COMMANDER);
    commander.and_then(known).unwrap_or_else(|| {
        let number = commander.and_then(|node| node.durable().copied()).unwrap_or(0);
        let heard = world.servers().filter_map(known).filter(|id| id.number >= number);
        let newest = heard.reduce(|newest, id| if id.supersedes(newest) { id } else { newest });
        newest.unwrap_or(InstanceId { number, start_us: 0 })
    })
}

impl<'a> Situation<'a> {
    pub(super) fn new(world: World<'a>) -> Option<Self> {
        let instances = || world.servers().filter_map(|node| Some(&node.machine()?.instance));
        let latest = latest_instance(world);
        let is_on_its_way = !instances().any(|known| known.id == latest)
            && world.messages_in_flight().any(|sent| {
                !sent.held && !sent.waiting && sent.body.report().instance.number == latest.number
            });
        let is_running = is_on_its_way || instances().any(|known| known.id == latest && known.is_running);
        let is_over = latest.number > 0 && !is_running;
        Some(Self { world, params: world.params()?, latest, is_over })
    }

    pub(super) fn generals(self) -> impl Iterator<Item = NodeId> {
        (1..=self.params.generals).map(NodeId::server)
    }

    pub(super) fn loyal_lieutenants(self) -> impl Iterator<Item = NodeId> {
        self.params.lieutenants().filter(move |&id| !self.params.is_traitor(id))
    }

    /// Returns the traitor, if there is exactly one.
    pub(super) fn sole_traitor(self) -> Option<NodeId> {
        self.params.traitors.iter().next().copied().filter(|_| self.params.traitors.len() == 1)
    }

    pub(super) fn general(self, id: NodeId) -> Option<&'a General> {
        self.world.node(id)?.machine()
    }

    pub(super) fn is_up(self, id: NodeId) -> bool {
        self.world.node(id).is_some_and(|node| node.status == Status::Up)
    }

    /// Returns a general's record of the latest instance, if it has heard of that.
    pub(super) fn instance(self, id: NodeId) -> Option<&'a Instance> {
        Some(&self.general(id)?.instance).filter(|instance| instance.id == self.latest)
    }

    pub(super) fn sent(self, from: NodeId, to: NodeId) -> Option<Order> {
        self.instance(from)?.sent.get(&to).copied()
    }

    /// Returns the generals whose word counts for lieutenant `id`.
    pub(super) fn sources(self, id: NodeId) -> impl Iterator<Item = NodeId> {
        self.generals().filter(move |&from| from != id && (from == COMMANDER || self.params.rounds() > 1))
    }

    pub(super) fn heard(self, from: NodeId, to: NodeId) -> Option<Order> {
        self.instance(to)?.value_from(from, to, self.params)
    }

    pub(super) fn is_forged(self, from: NodeId, to: NodeId) -> bool {
        self.instance(to).is_some_and(|instance| instance.forgers.contains(&from))
    }

    /// Returns a lieutenant's votes for and against `order`. A missing value counts as retreat.
    pub(super) fn votes(self, id: NodeId, order: Order) -> (usize, usize) {
        let matching =
            self.sources(id).filter(|&from| self.heard(from, id).unwrap_or_default() == order).count();
        (matching, self.sources(id).count() - matching)
    }

    /// Returns what a loyal general does. A lieutenant that has heard nothing by the end retreats.
    pub(super) fn decision(self, id: NodeId) -> Option<Order> {
        self.general(id).filter(|_| !self.params.is_traitor(id))?;
        match self.instance(id) {
            Some(instance) => instance.decision,
            None => (self.is_over && id != COMMANDER).then_some(Order::Retreat),
        }
    }

    /// Returns whether a traitor withheld or changed the order, or as commander gave different ones.
    pub(super) fn has_lied(self, traitor: NodeId) -> bool {
        let truth = match traitor {
            COMMANDER => Some(self.sent(traitor, NodeId::server(2)).unwrap_or_default()),
            _ => self.heard(COMMANDER, traitor).filter(|_| self.params.rounds() > 1),
        };
        self.params.lieutenants().any(|to| to != traitor && self.sent(traitor, to) != truth)
    }

    /// Returns whether a fault, rather than a traitor's silence, has left a loyal lieutenant without an order.
    pub(super) fn has_lost_orders(self) -> bool {
        let has_arrived = |from, to| {
            let mut reports = self.instance(to).into_iter().flat_map(|instance| instance.heard.iter());
            self.is_forged(from, to) || reports.any(|report| report.path.last() == Some(&from))
        };
        // A restarted commander has forgotten what it sent.
        let has_forgotten = |from| from == COMMANDER && self.instance(from).is_none();
        let is_due = |from, to| self.sent(from, to).is_some() || !self.is_up(from) || has_forgotten(from);
        self.loyal_lieutenants()
            .any(|to| self.sources(to).any(|from| is_due(from, to) && !has_arrived(from, to)))
    }

    pub(super) fn outcome(self) -> Option<InstanceResult> {
        if !self.is_over {
            return None;
        }
        let decisions = || self.generals().filter_map(|id| Some((id, self.decision(id)?)));
        let (first, expected) = decisions().next()?;
        Some(match decisions().find(|&(_, order)| order != expected) {
            None => InstanceResult::Agreed(decisions().count()),
            Some((id, _)) if first == COMMANDER => InstanceResult::Disobeyed(id),
            Some(_) => InstanceResult::Split,
        })
    }
}
