//! The roles of a run's nodes, for deciding whether an action keeps its meaning in another run.

use faultscope_core::NodeId;
use faultscope_lab::Lab;
use faultscope_sim::{Action, RunSpec};

use super::Session;

/// The nodes of a run, and the display ids of those that [never fail](faultscope_sim::SimConfig::may_fail).
///
/// Those are numbered after the servers. After a change of variant or setting, an id can therefore belong to one of them
/// instead of a server, or to another of them.
#[derive(Clone, Debug, Default)]
pub struct NodeRoles(Vec<(NodeId, Option<String>)>);

impl NodeRoles {
    /// Returns the roles in an open run.
    pub fn new(session: &Session) -> Self {
        let nodes = session.run().config().nodes.iter();
        Self(nodes.map(|node| (node.id, (!node.may_fail()).then(|| session.display_id(node.id)))).collect())
    }

    /// Returns the roles in a run of `lab`. There are none if its settings are invalid, or it has no display ids.
    pub fn of_run(lab: &'static Lab, spec: &RunSpec) -> Self {
        Session::for_display_ids(lab, spec).as_ref().map(Self::new).unwrap_or_default()
    }

    /// Returns whether the run starts with this node.
    pub fn contains(&self, id: NodeId) -> bool {
        self.0.iter().any(|(node, _)| *node == id)
    }

    /// Returns the display id of a node that never fails, and `None` for any other.
    pub fn name(&self, id: NodeId) -> Option<&str> {
        self.0.iter().find(|(node, _)| *node == id)?.1.as_deref()
    }

    /// Returns the first node of `action` that this run has, but whose [name](Self::name) differs in the run `after`.
    pub fn changed_node(&self, after: &Self, action: &Action) -> Option<NodeId> {
        action.nodes().into_iter().find(|&id| self.contains(id) && self.name(id) != after.name(id))
    }
}
