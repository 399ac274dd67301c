//! Node state as JSON for traces and the inspector, and accessors shared by the diagram and the properties.

use std::sync::Arc;

use faultscope_core::NodeId;
use faultscope_core::collections::VecMap as OrderedMap;
use faultscope_framework::lab::merge_fields;
use faultscope_protocol::mapreduce::{
    BlockId, JobResult, Lines, MapReduce, Master, Stable, Task, TaskState, Worker, part_name,
};
use serde_json::{Map, Value, json};

use super::{Node, World};

/// Returns a node's state as JSON, or its durable state if it is down.
pub(super) fn state(node: Node<'_>) -> Map<String, Value> {
    let value = match node.machine() {
        Some(MapReduce::Master(master)) => master_state(master),
        Some(MapReduce::Worker(worker)) => worker_state(worker),
        None => node.durable().map_or_else(|| json!({}), |disk| disk_state(node, disk)),
    };
    let role = if node.id == MASTER { "master" } else { "worker" };
    merge_fields([json!({ "role": role }), value])
}

/// The id of the master, which is always the first server.
pub(super) const MASTER: NodeId = NodeId::server(1);

/// Returns the master's state, if it is up.
pub(super) fn master(world: World<'_>) -> Option<&Master> {
    match world.node(MASTER)?.machine()? {
        MapReduce::Master(master) => Some(master),
        MapReduce::Worker(_) => None,
    }
}

/// Returns the node's state, if it is a live worker.
pub(super) fn as_worker(node: Node<'_>) -> Option<&Worker> {
    match node.machine()? {
        MapReduce::Worker(worker) => Some(worker),
        MapReduce::Master(_) => None,
    }
}

/// Returns the tasks that a worker is running.
pub(super) fn running_tasks(worker: &Worker) -> impl Iterator<Item = Task> {
    let map = worker.map.iter().map(|map| Task::Map(map.split));
    map.chain(worker.reduce.iter().map(|reduce| Task::Reduce(reduce.part)))
}

/// Lists the tasks that a worker is running.
pub(super) fn task_list(worker: &Worker) -> String {
    running_tasks(worker).map(|task| task.to_string()).collect::<Vec<_>>().join(", ")
}

/// Returns the contents of a block from any disk, including those of crashed workers.
pub(super) fn block_on_disks(world: World<'_>, block: BlockId) -> Option<&Lines> {
    world.servers().find_map(|node| node.durable()?.blocks.get(&block))
}

/// Returns all output lines of a job, such as `sea 3`.
pub(super) fn output_lines<'a>(
    world: World<'a>,
    outcome: &'a JobResult,
) -> impl Iterator<Item = &'a Arc<str>> {
    let files = outcome.files.iter().flatten();
    let lines = files.filter_map(move |block| block_on_disks(world, *block)).chain(&outcome.counts);
    lines.flat_map(|lines| lines.iter())
}

/// Parses output lines into counts by word, summing duplicate entries.
pub(super) fn parse_counts<'a>(lines: impl Iterator<Item = &'a Arc<str>>) -> OrderedMap<&'a str, u64> {
    let mut counts = OrderedMap::new();
    for (word, count) in lines.filter_map(|line| line.rsplit_once(' ')) {
        *counts.entry(word).or_insert(0) += count.parse::<u64>().unwrap_or(0);
    }
    counts
}

fn task_states(states: &[TaskState], name: impl Fn(u16) -> Task) -> Map<String, Value> {
    let state = |work: &TaskState| match (work.completed_by, &work.runs[..]) {
        (Some(worker), _) => json!({ "done": worker }),
        (None, []) => json!("idle"),
        (None, runs) => json!({ "runs": runs.iter().map(|run| run.worker).collect::<Vec<_>>() }),
    };
    (0..).zip(states).map(|(index, work)| (name(index).to_string(), state(work))).collect()
}

fn master_state(master: &Master) -> Value {
    let done = |states: &[TaskState]| states.iter().filter(|work| work.completed_by.is_some()).count() as u64;
    let mut all = task_states(&master.maps, Task::Map);
    all.extend(task_states(&master.reduces, Task::Reduce));
    let started = master.maps.iter().chain(&master.reduces).map(|work| u64::from(work.attempts)).sum::<u64>();
    json!({
        "job": master.jobs_started,
        "running": master.is_running,
        "maps": done(&master.maps),
        "reduces": done(&master.reduces),
        "started": started,
        "pieces": master.reduces.iter().map(|work| work.file.len() as u64).sum::<u64>(),
        "tasks": all,
        "workers": master.workers.keys().collect::<Vec<_>>(),
        "missing": master.missing.iter().map(|split| BlockId::Text(*split)).collect::<Vec<_>>(),
        "finished": master.outcome.job,
        "counts": master.outcome.counts.iter().flat_map(|lines| lines.iter()).collect::<Vec<_>>(),
    })
}

fn worker_state(worker: &Worker) -> Value {
    let words: Map<String, Value> =
        worker.maps.iter().map(|(split, words)| (BlockId::Text(*split).to_string(), json!(words))).collect();
    let counts: Map<String, Value> = (worker.reduced.iter())
        .map(|(part, reduced)| (part_name(*part).to_string(), json!(reduced.counts)))
        .collect();
    json!({
        "boots": worker.incarnation,
        "blocks": worker.blocks.keys().collect::<Vec<_>>(),
        "task": task_list(worker),
        "words": words,
        "counts": counts,
    })
}

fn disk_state(node: Node<'_>, disk: &Stable) -> Value {
    match node.id {
        MASTER => json!({ "job": disk.jobs_started, "finished": disk.outcome.job }),
        _ => json!({ "boots": disk.incarnation, "blocks": disk.blocks.keys().collect::<Vec<_>>() }),
    }
}
