//! Skills of message queues: what a consumer may read, and what its crash repeats or skips.

mod consumer_crash;
mod high_watermark;
mod strings;

use faultscope_practice::prelude::*;
use faultscope_protocol::queue::{Note, Queue, Replica};

type Simulation = faultscope_practice::Simulation<Queue>;

/// The practice skills, easiest first. They are not part of [`LAB`](crate::LAB), so that the page loads them on demand.
pub const SKILLS: &[Skill] = &[high_watermark::SKILL, consumer_crash::SKILL];

const LEADER: NodeId = NodeId::server(2);
const CONSUMER: NodeId = NodeId::client(2);
/// A time in which any exchange of messages ends, in microseconds.
const SETTLE_US: u64 = 50_000;

/// Boots one partition with an idle producer and consumer, and without periodic messages.
fn boot(generator: &mut Generator, settings: &str) -> Result<Simulation, Rejection> {
    let mut simulation = generator.simulate(&format!(
        "eligible-leader-replicas;sends=0;idempotence=false;heartbeat_us=20000000;session_us=60000000;\
         fetch_us=20000000;poll_interval_us=60000000;latency_us=2000-2000;disk_us=0-0;{settings}"
    ))?;
    simulation.run_for(SETTLE_US)?;
    Ok(simulation)
}

fn replica(simulation: &Simulation, broker: NodeId) -> Option<&Replica> {
    match simulation.world().node(broker)?.machine()? {
        Queue::Broker(broker) => broker.replicas.first(),
        _ => None,
    }
}

fn log_end(simulation: &Simulation, broker: NodeId) -> u64 {
    replica(simulation, broker).map_or(0, |replica| replica.log.end())
}

/// Appends `count` records, whose values are their offsets.
fn produce(simulation: &mut Simulation, count: u64) -> Result<(), Rejection> {
    simulation.act(format!("do.c1.send.{}.{count}", log_end(simulation, LEADER)))?;
    simulation.run_for(SETTLE_US)
}

/// Runs one poll until it ends or `limit` records are processed, and returns their offsets.
fn poll(simulation: &mut Simulation, limit: Option<u64>) -> Result<Vec<u64>, Rejection> {
    let mut processed = Vec::new();
    simulation.act(format!("do.{CONSUMER}.poll"))?;
    simulation.run_until(4 * SETTLE_US, |_, step| {
        for note in step.notes() {
            if let Note::Processed { offset, .. } = note {
                processed.push(*offset);
            }
        }
        step.reply().is_some() || limit == Some(processed.len() as u64)
    })?;
    Ok(processed)
}
