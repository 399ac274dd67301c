//! Skills of quorum replication (DeCandia et al., "Dynamo", SOSP 2007, §4.5).

mod partition;
mod read;
mod strings;

use faultscope_practice::prelude::*;
use faultscope_protocol::quorum::Quorum;

/// The practice skills, easiest first. They are not part of [`LAB`](crate::LAB), so that the page loads them on demand.
pub const SKILLS: &[Skill] = &[
    Skill { id: "read", title: strings::READ_TITLE, lesson: "quorum-overlap", propose: read::propose },
    Skill {
        id: "partition",
        title: strings::PARTITION_TITLE,
        lesson: "cap-theorem",
        propose: partition::propose,
    },
];

/// The one-way latency, in microseconds.
const LATENCY_US: u64 = 5_000;
/// The time after which an operation fails, in microseconds.
const TIMEOUT_US: u64 = 100_000;

/// N, R and W.
#[derive(Clone, Copy)]
struct Sizes {
    replicas: u64,
    read: u64,
    write: u64,
}

impl Sizes {
    /// Boots a variant without a workload, retries or anti-entropy.
    fn boot(self, generator: &mut Generator, variant: &str) -> Result<Simulation<Quorum>, Rejection> {
        let Self { replicas, read, write } = self;
        let mut simulation = generator.simulate(&format!(
            "{variant};servers={replicas};replicas={replicas};read_quorum={read};write_quorum={write};commands=0;\
             patience_us=1000000;timeout_us={TIMEOUT_US};anti_entropy_us=60000000;\
             latency_us={LATENCY_US}-{LATENCY_US};disk_us=0-0"
        ))?;
        simulation.run_for(LATENCY_US)?;
        Ok(simulation)
    }

    fn servers(self) -> Vec<NodeId> {
        (1..=self.replicas as u16).map(NodeId::server).collect()
    }
}

/// Returns the action that partitions `client` and `servers` from all other nodes.
fn cut(client: NodeId, servers: &[NodeId]) -> String {
    servers.iter().fold(format!("cut.{client}"), |action, server| format!("{action}_{server}"))
}
