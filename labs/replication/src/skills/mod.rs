//! Skills of primary–backup replication: what waiting for standbys costs, and what it protects.

mod commit_latency;
mod lost_writes;
mod strings;

use faultscope_practice::prelude::*;
use faultscope_protocol::replication::Replication;

type Simulation = faultscope_practice::Simulation<Replication>;

/// The practice skills, easiest first. They are not part of [`LAB`](crate::LAB), so that the page loads them on demand.
pub const SKILLS: &[Skill] = &[lost_writes::SKILL, commit_latency::SKILL];

const PRIMARY: NodeId = NodeId::server(1);

/// Boots an idle cluster in which nothing is retransmitted and writes to disk take no time.
fn boot(
    generator: &mut Generator,
    standbys: usize,
    wait_for: usize,
    settings: &str,
) -> Result<Simulation, Rejection> {
    let variant = if wait_for == 0 { "async" } else { "quorum-ack" };
    generator.simulate(&format!(
        "{variant};standbys={standbys};wait_for={wait_for};operations=0;ping_us=400000;resend_us=60000000;\
         client_retry_us=60000000;latency_us=5000-5000;disk_us=0-0;{settings}"
    ))
}

/// Returns the standby with this zero-based index.
const fn standby(index: usize) -> NodeId {
    NodeId::server(index as u16 + 2)
}

/// States when the primary acknowledges a write.
fn policy(wait_for: usize, standbys: usize) -> Text {
    match wait_for {
        0 => text!(strings::WAITS_FOR_NONE),
        _ if wait_for == standbys => text!(strings::WAITS_FOR_ALL),
        _ => text!(strings::WAITS_FOR_SOME, wait_for),
    }
}
