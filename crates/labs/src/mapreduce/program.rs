//! A table of the word count program, showing each partition's contents after each statement.
//!
//! Contents are read from live workers, so a cell is empty if its data is lost or not yet computed.

use std::sync::Arc;

use faultscope_core::collections::sort;
use faultscope_protocol::mapreduce::{BlockId, Lines, Master, Output, Params, Rule, part_name};
use faultscope_scene::{ColorToken, HitTarget, Layer, Point, Rect, Style, TextStyle};

use super::state::{master, workers};
use super::{World, strings};

/// The height of the table.
pub(super) const HEIGHT: f64 = 5.0 * ROW_HEIGHT + 14.0;
const ROW_HEIGHT: f64 = 18.0;
const LABEL: TextStyle = TextStyle::sans(11.0);
const CODE: TextStyle = TextStyle::mono(11.0);
/// The gap between cells, and the padding inside them.
const GAP: f64 = 4.0;

/// One partition's contents after a statement.
struct PartitionCell {
    name: String,
    /// `None` if no live node holds the data.
    contents: Option<String>,
}

/// Returns each statement of the program with its partitions.
fn rows(world: World<'_>, params: &Params) -> Vec<(&'static str, Vec<PartitionCell>)> {
    let blocks = || 0..params.text.len() as u16;
    let parts = || 0..params.reducers;
    let is_flat = params.is_enabled(Rule::FlatMap);
    let in_memory = params.output == Output::Memory;
    let block_cell =
        |split: u16, contents| PartitionCell { name: BlockId::Text(split).to_string(), contents };
    let partition_cell = |part: u16, contents| PartitionCell { name: part_name(part).to_string(), contents };
    let list = |words: &[Arc<str>]| words.join(", ");
    let pairs =
        |words: &[Arc<str>]| words.iter().map(|word| format!("{word} 1")).collect::<Vec<_>>().join(", ");
    let job = master(world).map_or_else(|| workers(world).map(|it| it.job).max().unwrap_or(0), |it| it.job);
    let has_pairs = params.is_enabled(Rule::Pairs);
    let mut lines = vec![
        (
            "lines  = read(text)",
            blocks()
                .map(|it| block_cell(it, input_lines(world, params, it).map(|lines| lines.join(" / "))))
                .collect(),
        ),
        (
            if is_flat { "words  = lines.flatMap(split)" } else { "words  = lines.map(split)" },
            blocks().map(|it| block_cell(it, map_output(world, job, it).map(|words| list(&words)))).collect(),
        ),
        (
            "pairs  = words.map(w → (w, 1))",
            blocks()
                .map(|it| block_cell(it, map_output(world, job, it).map(|words| pairs(&words))))
                .collect(),
        ),
        (
            if has_pairs { "counts = pairs.reduceByKey(+)" } else { "counts = words.reduceByKey(+)" },
            parts()
                .map(|it| partition_cell(it, reduce_output(world, job, it).map(|counts| list(counts))))
                .collect(),
        ),
        (
            if in_memory { "counts.collect()" } else { "counts.save()" },
            parts()
                .map(|it| {
                    partition_cell(
                        it,
                        master(world).and_then(|master| final_output(world, master, params, it)),
                    )
                })
                .collect(),
        ),
    ];
    if !has_pairs {
        lines.remove(2);
    }
    lines
}

/// Returns the contents of a block from any live worker.
fn live_block(world: World<'_>, block: BlockId) -> Option<&Lines> {
    workers(world).find_map(|worker| worker.blocks.get(&block))
}

/// Returns an input block from a live worker, or from the master before the input is distributed.
fn input_lines<'a>(world: World<'a>, params: &'a Params, split: u16) -> Option<&'a Lines> {
    let master_has_input = master(world).is_some_and(|master| !master.is_placed);
    live_block(world, BlockId::Text(split))
        .or_else(|| params.text.get(usize::from(split)).filter(|_| master_has_input))
}

/// Returns a map task's output, which is partial if the task is still running.
fn map_output(world: World<'_>, job: u32, split: u16) -> Option<Vec<Arc<str>>> {
    let job_workers = || workers(world).filter(|worker| worker.job == job);
    let complete = job_workers().find_map(|worker| worker.maps.get(&split)).map(|words| words.to_vec());
    let partial = || job_workers().filter_map(|worker| worker.map.as_ref()).find(|map| map.split == split);
    complete.or_else(|| partial().map(|map| map.words.clone()).filter(|words| !words.is_empty()))
}

fn reduce_output(world: World<'_>, job: u32, part: u16) -> Option<&Lines> {
    workers(world).filter(|worker| worker.job == job).find_map(|worker| {
        let running = worker.reduce.as_ref().filter(|reduce| reduce.part == part);
        let done = worker.reduced.get(&part).map(|reduced| &reduced.counts);
        done.or_else(|| running?.counts.as_ref())
    })
}

/// Returns the sorted output of the last statement: the file as a reader would see it, or the collected
/// counts.
fn final_output(world: World<'_>, master: &Master, params: &Params, part: u16) -> Option<String> {
    let work = master.reduces.get(usize::from(part))?;
    let is_visible = work.is_finalized || !params.is_enabled(Rule::AtomicRename);
    let chunks = work.file.iter().filter(|_| is_visible).filter_map(|chunk| live_block(world, *chunk));
    let mut lines: Vec<Arc<str>> =
        chunks.chain(&work.counts).flat_map(|lines| lines.iter().cloned()).collect();
    sort(&mut lines);
    (work.is_finalized || !lines.is_empty()).then(|| lines.join(", "))
}

/// Truncates text with an ellipsis to fit `width`.
fn truncate_to_width(text: &str, width: f64) -> String {
    /// An upper bound on the characters that fit in any cell.
    const MAX_CHARS: usize = 120;
    if text.len() <= MAX_CHARS && LABEL.width_of(text) <= width {
        return text.to_owned();
    }
    let mut truncated: String = text.chars().take(MAX_CHARS).collect();
    while !truncated.is_empty() && LABEL.width_of(&truncated) + LABEL.width_of("…") > width {
        truncated.pop();
    }
    if truncated.is_empty() { truncated } else { truncated + "…" }
}
