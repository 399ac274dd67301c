//! The initial configuration of a run.

use std::sync::Arc;

use faultscope_core::NodeId;

use crate::monitor::Property;
use crate::network::NetworkConfig;
use crate::node::DiskConfig;
use crate::type_erasure::{Factory, NodeSpec};

/// The initial configuration of a run.
#[derive(Clone)]
pub struct SimConfig {
    /// The seed of all randomness.
    pub seed: u64,
    /// The initial nodes: servers, then clients, each sorted by number.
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
