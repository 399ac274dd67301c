//! The ids that a program sees. A Maelstrom program's servers count from `n0`, and services have names.

use faultscope_core::NodeId;

use super::Params;
use super::service::ServiceKind;

impl Params {
    /// Returns the servers that run the program.
    pub(crate) fn server_ids(&self) -> impl Iterator<Item = NodeId> + use<> {
        (1..=self.servers).map(NodeId::server)
    }

    /// Returns the service that a node runs, if any. Services are numbered after the servers.
    pub(crate) fn service_at(&self, id: NodeId) -> Option<ServiceKind> {
        let index = id.number().checked_sub(self.servers + 1).filter(|_| !id.is_client())?;
        self.services.get(usize::from(index)).copied()
    }

    /// Returns a node's id in the program's messages.
    pub(crate) fn name_of(&self, id: NodeId) -> String {
        match self.service_at(id) {
            Some(service) => service.name().to_owned(),
            None if self.program.uses_stdio() && !id.is_client() => format!("n{}", id.number() - 1),
            None => id.to_string(),
        }
    }

    /// Returns the node that the program calls `name`: a server or service of this run, or any client.
    pub(crate) fn node_named(&self, name: &str) -> Option<NodeId> {
        let mut ids = (1..=self.servers + self.services.len() as u16).map(NodeId::server);
        let client = name.parse().ok().filter(|id: &NodeId| id.is_client());
        client.or_else(|| ids.find(|&id| self.name_of(id) == name))
    }
}
