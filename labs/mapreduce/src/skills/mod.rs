//! Skills of `MapReduce` (Dean and Ghemawat, OSDI 2004).

mod shuffle;
mod strings;
mod worker_failure;

use faultscope_practice::prelude::*;
use faultscope_protocol::mapreduce::{MapReduce, Master};
use faultscope_sim::TypedWorld;

/// The practice skills, easiest first. They are not part of [`LAB`](crate::LAB), so that the page loads them on demand.
pub const SKILLS: &[Skill] = &[
    Skill { id: "shuffle", title: strings::SHUFFLE_TITLE, lesson: "word-count", propose: shuffle::propose },
    Skill {
        id: "worker-failure",
        title: strings::FAILURE_TITLE,
        lesson: "worker-failure",
        propose: worker_failure::propose,
    },
];

const WORDS: [&str; 12] =
    ["sea", "sun", "sky", "sand", "wave", "fish", "ship", "wind", "rain", "crab", "salt", "reef"];
const WORDS_PER_SPLIT: u64 = 4;
/// A time within which every job ends, in microseconds.
const JOB_US: u64 = 10_000_000;

/// Boots a cluster with `settings`, distributes a random text, and starts to count its words.
fn start_job(
    generator: &mut Generator,
    splits: u64,
    settings: &str,
) -> Result<Simulation<MapReduce>, Rejection> {
    let mut words = WORDS;
    generator.shuffle(&mut words);
    let mut text = words[0].to_owned();
    for _ in 1..splits * WORDS_PER_SPLIT {
        // A map task's duration depends on its number of lines.
        text += if generator.one_in(3) { "+-+" } else { "+" };
        text += generator.choose(&words[..6])?;
    }
    let mut simulation = generator.simulate(&format!(
        "mapreduce;text={text};blocks={splits};{settings};replicas=2;zones=1;jobs=0;map_us=60000;reduce_us=60000;\
         heartbeat_us=500000;dead_us=1100000;backup_us={JOB_US};retry_us={JOB_US};latency_us=5000-5000;disk_us=0-0"
    ))?;
    simulation.run_for(50_000)?;
    simulation.act("do.n1.count")?;
    Ok(simulation)
}

fn master(world: TypedWorld<'_, MapReduce>) -> Option<&Master> {
    match world.node(NodeId::server(1))?.machine()? {
        MapReduce::Master(master) => Some(master),
        MapReduce::Worker(_) => None,
    }
}
