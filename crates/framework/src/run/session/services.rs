//! The services of a run, for deciding whether an action keeps its meaning in another run.

use faultscope_core::NodeId;
use faultscope_sim::{Action, RunSpec};

use super::Session;
use crate::lab::{Lab, Variant};

/// The nodes of a run, and the names of those that are services. Only a coding task has services.
///
/// Services are numbered after the servers. After a change of variant, setting or program, an id can therefore belong
/// to a service instead of a server, or to another service.
#[derive(Clone, Debug, Default)]
pub struct Services(Vec<(NodeId, Option<String>)>);

impl Services {
    /// Returns the services of a run of `lab`, or none if its settings are invalid. Its binary need not be loaded.
    pub fn of_run(lab: &'static Lab, spec: &RunSpec) -> Self {
        let task = lab.variant(&spec.variant).and_then(Variant::coding_task);
        let bare = || RunSpec { actions: Vec::new(), cursor: None, ..spec.clone() };
        task.and_then(|_| Session::create(lab, &bare()).ok()).map(|it| it.services()).unwrap_or_default()
    }

    /// Returns the name of the service with this id, if there is one.
    pub fn name(&self, id: NodeId) -> Option<&str> {
        self.0.iter().find(|(node, _)| *node == id)?.1.as_deref()
    }

    /// Returns the first node of `action` that both runs have, but that is a service in only one, or a different one in each.
    pub fn changed_node(&self, other: &Self, action: &Action) -> Option<NodeId> {
        let is_shared = |id| [self, other].iter().all(|run| run.0.iter().any(|(node, _)| *node == id));
        action.nodes().into_iter().find(|&id| is_shared(id) && self.name(id) != other.name(id))
    }
}

impl Session {
    /// Returns the run's services.
    pub fn services(&self) -> Services {
        let (config, aliases) = (self.run().config(), self.aliases());
        let ids = config.nodes.iter().map(|node| node.id);
        Services(ids.map(|id| (id, config.is_service(id).then(|| aliases.get(id)))).collect())
    }
}
