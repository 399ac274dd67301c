//! Skills of failure detection: whom a timeout suspects, and whom SWIM does.

mod heartbeat_timeout;
mod indirect_probe;
mod strings;

use faultscope_core::Timer as _;
use faultscope_practice::prelude::*;
use faultscope_protocol::detector::{Member, Note, Timer};
use faultscope_sim::TypedStep;

type Simulation = faultscope_practice::Simulation<Member>;

/// The practice skills, easiest first. They are not part of [`LAB`](crate::LAB), so that the page loads them on demand.
pub const SKILLS: &[Skill] = &[heartbeat_timeout::SKILL, indirect_probe::SKILL];

/// The member whose view the lab's diagram shows.
const OBSERVER: NodeId = NodeId::server(1);

/// Makes a member send its next heartbeats or probe now, rather than at a random time.
fn start_round(simulation: &mut Simulation, member: NodeId) -> Result<(), Rejection> {
    let node = simulation.world().node(member).or_reject()?;
    let index = node.timers().position(|timer| node.timer_name(timer) == Timer::Round.name()).or_reject()?;
    simulation.act(format!("fire.{member}.{index}"))
}

/// Returns the peers that the observer starts to suspect in this step.
fn new_suspects(step: TypedStep<'_, Member>) -> impl Iterator<Item = NodeId> {
    step.notes().filter_map(move |note| match note {
        Note::Suspects { peer, .. } if step.node == Some(OBSERVER) => Some(*peer),
        _ => None,
    })
}
