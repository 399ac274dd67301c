//! Node appearance in the diagram.
//!
//! Solid cells are blocks on a worker's disk, and dashed cells are unreplicated map output and counts. Colour
//! identifies the job.

use faultscope_core::collections::{VecMap, VecSet};
use faultscope_framework::lab::appearance::{Cell, Edge, NodeAppearance, Severity};
use faultscope_framework::lab::i18n::Lang;
use faultscope_protocol::mapreduce::{BlockId, MapReduce, Master, Output, Task, Worker, part_name};

use super::{Node, strings};

pub(super) fn appearance(node: Node<'_>, lang: Lang) -> NodeAppearance {
    match node.machine() {
        Some(MapReduce::Master(master)) => master_appearance(master, lang),
        Some(MapReduce::Worker(worker)) => {
            let in_memory = node.params().is_some_and(|params| params.output == Output::Memory);
            worker_appearance(worker, in_memory)
        }
        None => node.durable().map_or_else(NodeAppearance::default, |disk| {
            let cells = block_cells(&disk.blocks, 0);
            NodeAppearance { cells, ..NodeAppearance::default() }
        }),
    }
}

/// Returns a label such as `J2`, or an empty string before the first job.
pub(super) fn job_label(job: u64) -> String {
    if job == 0 { String::new() } else { format!("J{job}") }
}

fn master_appearance(master: &Master, lang: Lang) -> NodeAppearance {
    let count = |states: &[faultscope_protocol::mapreduce::TaskState]| {
        let done = states.iter().filter(|work| work.completed_by.is_some()).count();
        [done.to_string(), states.len().to_string()]
    };
    let (remark, severity) = if let Some(split) = master.missing.iter().next() {
        (strings::NOBODY_HAS.fill(lang, &[("block", &BlockId::Text(*split).to_string())]), Severity::Danger)
    } else if master.is_in_safe_mode {
        (strings::SAFE_MODE.get(lang).to_owned(), Severity::Warn)
    } else if master.has_given_up {
        (strings::GIVEN_UP.get(lang).to_owned(), Severity::Danger)
    } else if !master.is_running {
        (strings::NO_JOB.get(lang).to_owned(), Severity::Normal)
    } else {
        let maps_done = master.maps.iter().all(|work| work.completed_by.is_some());
        let ([done, total], text) = if maps_done {
            (count(&master.reduces), strings::REDUCES)
        } else {
            (count(&master.maps), strings::MAPS)
        };
        (text.fill(lang, &[("done", &done), ("all", &total)]), Severity::Normal)
    };
    let job = u64::from(master.jobs_started);
    NodeAppearance {
        epoch: job,
        epoch_label: job_label(job),
        edge: Edge::Thick,
        role: strings::MASTER.get(lang).to_owned(),
        remark,
        severity,
        timer_arc: Some(if master.is_running { "backup" } else { "next job" }),
        is_blocked: !master.missing.is_empty(),
        ..NodeAppearance::default()
    }
}

fn worker_appearance(worker: &Worker, in_memory: bool) -> NodeAppearance {
    let job = u64::from(worker.job);
    let mut cells = block_cells(&worker.blocks, job);
    let volatile_cell = |label: String| Cell { label, epoch: job, is_tentative: true };
    cells.extend(worker.maps.keys().map(|split| volatile_cell(format!("w{}", BlockId::Text(*split)))));
    if in_memory {
        cells.extend(worker.reduced.keys().map(|part| volatile_cell(part_name(*part).to_string())));
    }
    let map = worker.map.as_ref().map(|map| Task::Map(map.split));
    let reduce = worker.reduce.as_ref().map(|reduce| Task::Reduce(reduce.part));
    let role = map.or(reduce).map_or_else(String::new, |task| task.to_string());
    NodeAppearance {
        role,
        cells,
        timer_arc: Some(if map.is_some() { "map" } else { "reduce" }),
        ..NodeAppearance::default()
    }
}

/// Returns the cells for a disk, labelling input blocks by number and output blocks by partition.
fn block_cells(disk: &VecMap<BlockId, faultscope_protocol::mapreduce::Lines>, job: u64) -> Vec<Cell> {
    let name = |block: &BlockId| match block {
        BlockId::Text(_) => (0, block.to_string()),
        BlockId::Output { job, part, .. } => (u64::from(*job), part_name(*part).to_string()),
    };
    let names: VecSet<(u64, String)> =
        disk.keys().map(name).filter(|(block_job, _)| *block_job == 0 || *block_job >= job).collect();
    names.into_iter().map(|(epoch, label)| Cell { label, epoch, is_tentative: false }).collect()
}
