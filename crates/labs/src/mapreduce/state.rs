//! A node's state as traces print it and the inspector shows it, and what pictures and verdicts ask of the world.

use std::sync::Arc;

use faultscope_protocol::NodeId;
use faultscope_protocol::mapreduce::{
    BlockId, Lines, MapReduce, Master, Outcome, Stable, Task, Work, Worker, part_name,
};
use faultscope_protocol::ordered::Map as OrderedMap;
use faultscope_sim::{Node, World};
use serde_json::{Map, Value, json};

use crate::lab::fields;

/// The state of a node.
pub(super) fn state(node: &Node) -> Map<String, Value> {
    let value = match node.machine::<MapReduce>() {
        Some(MapReduce::Master(master)) => master_state(master),
        Some(MapReduce::Worker(worker)) => worker_state(worker),
        None => node.durable::<Stable>().map_or_else(|| json!({}), |disk| disk_state(node, disk)),
    };
    let role = if node.id == MASTER { "master" } else { "worker" };
    fields([json!({ "role": role }), value])
}

/// The master stands first.
pub(super) const MASTER: NodeId = NodeId::server(1);

/// The master's machine, if it is up.
pub(super) fn master(world: &World) -> Option<&Master> {
    match world.node(MASTER)?.machine::<MapReduce>()? {
        MapReduce::Master(master) => Some(master),
        MapReduce::Worker(_) => None,
    }
}

/// The machine of a worker that is up.
pub(super) fn worker_of(node: &Node) -> Option<&Worker> {
    match node.machine::<MapReduce>()? {
        MapReduce::Worker(worker) => Some(worker),
        MapReduce::Master(_) => None,
    }
}

/// The machines of the workers that are up.
pub(super) fn workers(world: &World) -> impl Iterator<Item = &Worker> {
    world.servers().filter_map(worker_of)
}

/// What stands in a block on any disk, whether its worker runs or not.
fn block_on_disks(world: &World, block: BlockId) -> Option<&Lines> {
    world.servers().find_map(|node| node.durable::<Stable>()?.blocks.get(&block))
}

/// Everything that a job has come to: counted words, such as `sea 3`.
pub(super) fn result<'a>(world: &'a World, outcome: &'a Outcome) -> impl Iterator<Item = &'a Arc<str>> {
    let files = outcome.files.iter().flatten();
    let lines = files.filter_map(|block| block_on_disks(world, *block)).chain(&outcome.counts);
    lines.flat_map(|lines| lines.iter())
}

/// Counted words by their names. What stands there twice counts twice.
pub(super) fn counts_of<'a>(lines: impl Iterator<Item = &'a Arc<str>>) -> OrderedMap<&'a str, u64> {
    let mut counts = OrderedMap::new();
    for (word, count) in lines.filter_map(|line| line.rsplit_once(' ')) {
        *counts.entry(word).or_insert(0) += count.parse::<u64>().unwrap_or(0);
    }
    counts
}

fn tasks(works: &[Work], name: impl Fn(u16) -> Task) -> Map<String, Value> {
    let state = |work: &Work| match (work.done, &work.runs[..]) {
        (Some(worker), _) => json!({ "done": worker }),
        (None, []) => json!("idle"),
        (None, runs) => json!({ "runs": runs.iter().map(|run| run.worker).collect::<Vec<_>>() }),
    };
    (0..).zip(works).map(|(place, work)| (name(place).to_string(), state(work))).collect()
}

fn master_state(master: &Master) -> Value {
    let done = |works: &[Work]| works.iter().filter(|work| work.done.is_some()).count() as u64;
    let mut all = tasks(&master.maps, Task::Map);
    all.extend(tasks(&master.reduces, Task::Reduce));
    let started = master.maps.iter().chain(&master.reduces).map(|work| u64::from(work.attempts)).sum::<u64>();
    json!({
        "job": master.turn,
        "running": master.is_running,
        "maps": done(&master.maps),
        "reduces": done(&master.reduces),
        "started": started,
        "pieces": master.reduces.iter().map(|work| work.file.len() as u64).sum::<u64>(),
        "tasks": all,
        "workers": master.workers.keys().collect::<Vec<_>>(),
        "missing": master.missing.iter().map(|split| BlockId::Text(*split)).collect::<Vec<_>>(),
        "finished": master.outcome.turn,
        "counts": master.outcome.counts.iter().flat_map(|lines| lines.iter()).collect::<Vec<_>>(),
    })
}

fn worker_state(worker: &Worker) -> Value {
    let words: Map<String, Value> =
        worker.maps.iter().map(|(split, words)| (BlockId::Text(*split).to_string(), json!(words))).collect();
    let counts: Map<String, Value> = (worker.reduced.iter())
        .map(|(part, reduced)| (part_name(*part).to_string(), json!(reduced.counts)))
        .collect();
    let tasks = worker.map.iter().map(|map| Task::Map(map.split));
    let tasks = tasks.chain(worker.reduce.iter().map(|reduce| Task::Reduce(reduce.part)));
    json!({
        "boots": worker.life,
        "blocks": worker.blocks.keys().collect::<Vec<_>>(),
        "task": tasks.map(|task| task.to_string()).collect::<Vec<_>>().join(", "),
        "words": words,
        "counts": counts,
    })
}

fn disk_state(node: &Node, disk: &Stable) -> Value {
    match node.id {
        MASTER => json!({ "job": disk.turn, "finished": disk.outcome.turn }),
        _ => json!({ "boots": disk.life, "blocks": disk.blocks.keys().collect::<Vec<_>>() }),
    }
}
