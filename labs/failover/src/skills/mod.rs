//! Skills of disaster recovery: the data that a failover loses (RPO), and the time that it takes (RTO).

mod data_loss;
mod recovery_time;
mod strings;

use faultscope_practice::prelude::*;
use faultscope_protocol::failover::{Failover, SITES, Site};

type Simulation = faultscope_practice::Simulation<Failover>;

/// The practice skills, easiest first. They are not part of [`LAB`](crate::LAB), so that the page loads them on demand.
pub const SKILLS: &[Skill] = &[recovery_time::SKILL, data_loss::SKILL];

const SECOND_US: u64 = 1_000_000;

/// Boots two sites and an idle client. `durations_s` pairs keys of settings with their values in seconds, next to
/// which the network's latency is negligible.
fn boot(generator: &mut Generator, spec: &str, durations_s: &[(&str, u64)]) -> Result<Simulation, Rejection> {
    let durations =
        String::from_iter(durations_s.iter().map(|(key, seconds)| format!(";{key}={}", seconds * SECOND_US)));
    generator.simulate(&format!("{spec};clients=1;operations=0;latency_us=1000-1000;disk_us=0-0{durations}"))
}

/// Runs until the virtual time `at_us`.
fn run_to(simulation: &mut Simulation, at_us: u64) -> Result<(), Rejection> {
    simulation.run_for(at_us.saturating_sub(simulation.now_us()))
}

/// Returns the site that starts as the standby.
fn second_site(simulation: &Simulation) -> Result<&Site, Rejection> {
    match simulation.world().node(SITES[1]).and_then(TypedNode::machine).or_reject()? {
        Failover::Site(site) => Ok(site),
        _ => Err(Rejection::Unsuitable),
    }
}

fn failure(at_s: u64) -> (u64, u64, Item) {
    (at_s, at_s, Item::chip(strings::FAILS, Tint::Danger))
}
