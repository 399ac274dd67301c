//! Finds the final reads of a run: one per client, after Maelstrom has healed the network and waited.

use std::collections::BTreeSet;

use super::{Judgment, Obstacle, StoredOperation};
use crate::CompletionStatus;

/// The time for which Maelstrom waits before the final reads, in nanoseconds.
const RECOVERY_NS: i64 = 10_000_000_000;

/// Returns the index from which operations are final reads, and records why they cannot support a pass, if so.
pub(super) fn find(operations: &[StoredOperation], judgment: &mut Judgment) -> usize {
    let is_marked = operations.iter().any(|operation| operation.is_final.is_some());
    let mut readers = BTreeSet::new();
    let is_final = |operation: &&'_ StoredOperation| {
        operation.function == "read" && (!is_marked || operation.is_final == Some(true))
    };
    let last_reads = operations.iter().rev().take_while(is_final);
    let mut start =
        operations.len() - last_reads.take_while(|read| readers.insert(&read.process) || is_marked).count();
    if !is_marked {
        start = after_recovery(operations, start).unwrap_or(operations.len());
    }
    let (earlier, reads) = operations.split_at(start);
    // A process ends with its first unknown outcome, and another takes its place.
    let ended = earlier.iter().filter(|operation| operation.outcome == CompletionStatus::Unknown);
    let accounted: BTreeSet<_> = ended.chain(reads).map(|operation| &operation.process).collect();
    if reads.is_empty() || earlier.iter().any(|operation| !accounted.contains(&operation.process)) {
        judgment.obstacle.get_or_insert(Obstacle::NoFinalReads);
        return if is_marked { start } else { operations.len() };
    }
    if !is_marked && reads[0].invoked_ns.is_none() {
        if judgment.obstacle == Some(Obstacle::Truncated) {
            return operations.len();
        }
        judgment.assumed_final_line = Some(reads[0].invoked.location);
    }
    if let Some(failed) = reads.iter().find(|read| read.outcome != CompletionStatus::Ok) {
        judgment.obstacle.get_or_insert(Obstacle::FailedFinalRead(failed.line()));
    }
    start
}

/// Returns the first index from `start` on before which Maelstrom may have waited.
fn after_recovery(operations: &[StoredOperation], start: usize) -> Option<usize> {
    let mut last_completion = 0;
    (1..operations.len()).find(|&index| {
        let (previous, next) = (&operations[index - 1], &operations[index]);
        last_completion = previous.completed.map_or(u32::MAX, |event| event.order).max(last_completion);
        let times_ns = previous.invoked_ns.zip(next.invoked_ns);
        index >= start
            && last_completion < next.invoked.order
            && times_ns.is_none_or(|(previous, next)| next.saturating_sub(previous) >= RECOVERY_NS)
    })
}
