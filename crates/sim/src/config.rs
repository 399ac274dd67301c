//! The initial configuration of a run.

use std::sync::Arc;

use faultscope_core::NodeId;

use crate::monitor::Property;
use crate::network::NetworkConfig;
use crate::node::DiskConfig;
use crate::type_erasure::{Factory, NodeSpec};

/// The role of a service: a reliable node that the servers use, but that is not under test.
///
/// Services are numbered after the servers but do not count as servers, and no server can join a cluster that has
/// any. Random faults, faults of a zone, and network-wide loss, duplication and reordering spare them.
pub const SERVICE_ROLE: u8 = u8::MAX;

/// The initial configuration of a run.
#[derive(Clone)]
pub struct SimConfig {
    /// The seed of all randomness.
    pub seed: u64,
    /// The initial nodes: servers, then services, then clients, each sorted by number.
    pub nodes: Vec<NodeSpec>,
    /// The servers that every node knows about at boot.
    pub servers: Arc<[NodeId]>,
    /// The ids of the client nodes.
    pub clients: Arc<[NodeId]>,
    /// The maximum number of servers, including those that join later with role 0.
    pub max_servers: usize,
    /// The factory that creates nodes and parses commands.
    pub factory: Arc<dyn Factory>,
    /// The default link behaviour.
    pub network: NetworkConfig,
    /// The default disk behaviour.
    pub disk: DiskConfig,
    /// Whether the notes that wait for a forced write describe that write. If it survives a crash, the crash step
    /// then emits them. Otherwise they describe what the node does afterwards, and a crash discards them.
    pub has_durable_notes: bool,
    /// Whether scheduling is manual after boot, so that every delivery, timer and write completion requires
    /// an action.
    pub manual: bool,
    /// The properties to check.
    pub properties: Vec<Property>,
    /// Groups of interchangeable nodes: permuting a group's ids maps any execution to another valid one.
    pub symmetry: Vec<Vec<NodeId>>,
}

impl SimConfig {
    /// Returns whether a node has the [`SERVICE_ROLE`].
    pub fn is_service(&self, id: NodeId) -> bool {
        // A client's code is beyond the end of the list.
        self.nodes.get(usize::from(id.code()) - 1).is_some_and(|node| node.role == SERVICE_ROLE)
    }
}
