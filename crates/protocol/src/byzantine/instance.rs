//! What a general has heard in one instance, and the decision that follows from it.

use faultscope_core::NodeId;
use faultscope_core::collections::{VecMap, VecSet};

use super::message::{InstanceId, Order, Report};
use super::params::{COMMANDER, Params};

/// One general's record of one execution of the algorithm.
#[derive(Clone, Debug, Default, PartialEq, Eq, Hash)]
pub struct Instance {
    /// The id, whose number is 0 until the general hears of an instance.
    pub id: InstanceId,
    /// Whether the last round has yet to end.
    pub is_running: bool,
    /// The accepted messages, at most one for each path.
    pub heard: VecSet<Report>,
    /// The senders of messages with an invalid signature.
    pub forgers: VecSet<NodeId>,
    /// The latest order sent to each lieutenant.
    pub sent: VecMap<NodeId, Order>,
    /// A loyal commander's order, or a loyal lieutenant's decision. A traitor has none.
    pub decision: Option<Order>,
}

impl Instance {
    /// Returns the order that arrived along `path`, if any.
    pub fn heard_via(&self, path: &[NodeId]) -> Option<Order> {
        self.heard.iter().find(|report| report.path == path).map(|report| report.order)
    }

    /// Returns whether any accepted message carries `order`. In SM(m), such orders form the set V.
    pub fn has_heard(&self, order: Order) -> bool {
        self.heard.iter().any(|report| report.order == order)
    }

    /// Returns the value that lieutenant `me` has for `source`, or `None` if nothing has arrived through it.
    ///
    /// For the commander, that is its message. For another lieutenant, it is the result of that one's OM(m − 1), or in
    /// SM(m) an order that it has sent.
    pub fn value_from(&self, source: NodeId, me: NodeId, params: &Params) -> Option<Order> {
        if source == COMMANDER || params.is_signed {
            return self
                .heard
                .iter()
                .find(|report| report.path.last() == Some(&source))
                .map(|report| report.order);
        }
        let path = [COMMANDER, source];
        self.heard
            .iter()
            .any(|report| report.path.starts_with(&path))
            .then(|| self.majority(&path, me, params))
    }

    /// Returns the order that lieutenant `me` obeys if it hears no more.
    pub(super) fn decide(&self, me: NodeId, params: &Params) -> Order {
        if !params.is_signed {
            self.majority(&[COMMANDER], me, params)
        } else if self.has_heard(Order::Attack) && !self.has_heard(Order::Retreat) {
            Order::Attack
        } else {
            Order::Retreat
        }
    }

    /// Returns the result of the recursive call in which the last general of `path` acts as the commander.
    fn majority(&self, path: &[NodeId], me: NodeId, params: &Params) -> Order {
        let direct = self.heard_via(path).unwrap_or_default();
        if path.len() >= params.rounds() {
            return direct;
        }
        let others = params.lieutenants().filter(|id| *id != me && !path.contains(id));
        let values = others.map(|id| self.majority(&[path, &[id]].concat(), me, params)).chain([direct]);
        let lead: i32 = values.map(|order| if order == Order::Attack { 1 } else { -1 }).sum();
        if lead > 0 { Order::Attack } else { Order::Retreat }
    }
}
