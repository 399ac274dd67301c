//! Skills of load balancing.

mod health_checks;
mod least_connections;
mod strings;

use faultscope_practice::prelude::*;
use faultscope_protocol::balance::Balance;

/// The practice skills, easiest first. They are not part of [`LAB`](crate::LAB), so that the page loads them on demand.
pub const SKILLS: &[Skill] = &[
    Skill {
        id: "health-checks",
        title: strings::HEALTH_TITLE,
        lesson: "health-checks",
        propose: health_checks::propose,
    },
    Skill {
        id: "least-connections",
        title: strings::LEAST_TITLE,
        lesson: "least-connections",
        propose: least_connections::propose,
    },
];

/// The one-way latency, in microseconds.
const LATENCY_US: u64 = 10_000;

/// Boots `spec` with three or four servers, which it also returns. There is no workload, and requests neither queue nor
/// time out.
fn boot(generator: &mut Generator, spec: &str) -> Result<(Simulation<Balance>, Vec<NodeId>), Rejection> {
    let count = generator.in_range(3..5) as u16;
    let simulation = generator.simulate(&format!(
        "{spec};servers={count};clients=1;requests=0;workers=6;server_timeout_us=5000000;\
         client_timeout_us=20000000;latency_us={LATENCY_US}-{LATENCY_US};disk_us=0-0"
    ))?;
    // The first node is the balancer.
    Ok((simulation, (2..2 + count).map(NodeId::server).collect()))
}
