//! Typed reads of the nodes' state, shared by the properties, the view and the experiments.

use std::sync::Arc;

use faultscope_core::NodeId;
use faultscope_core::collections::VecMap as OrderedMap;
use faultscope_protocol::mapreduce::{BlockId, JobResult, Lines, MapReduce, Master, Task, Worker};

use super::{Node, World};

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

/// Returns a worker's blocks, from disk if it is down.
pub(super) fn held_blocks(node: Node<'_>) -> impl Iterator<Item = (&BlockId, &Lines)> {
    let blocks = as_worker(node).map(|worker| &worker.blocks).or_else(|| Some(&node.durable()?.blocks));
    blocks.into_iter().flat_map(|blocks| blocks.iter())
}

/// Returns the contents of a block from any disk, including those of crashed workers.
fn block_on_disks(world: World<'_>, block: BlockId) -> Option<&Lines> {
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
