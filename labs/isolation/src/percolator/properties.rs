//! The monitors of snapshots, atomicity, write conflicts and termination.

use faultscope_lab::prelude::*;
use faultscope_protocol::isolation::percolator::{CLIENTS, Client, Note, ROWS};

use super::query::{self, TOTAL, row_key};
use super::{Node, Step, World};
use crate::strings::{evidence, property};

/// The least time for which a client may be busy before it counts as an outstanding obligation.
const MIN_OVERDUE_US: u64 = 500_000;

/// The number of requests of a transfer that cleans up a lock on each row.
pub(super) const MAX_TRANSFER_REQUESTS: u64 = 16;

pub(super) fn all(settings: &Settings) -> Vec<Property> {
    // With a fixed limit, one of the clients would always be overdue on a slow network.
    let overdue_us = (MAX_TRANSFER_REQUESTS * settings.round_trip_us()).max(MIN_OVERDUE_US);
    vec![
        property::CONSISTENT_SNAPSHOTS.always((), consistent_snapshots),
        property::ATOMIC_COMMIT.always((), atomic_commit),
        property::FIRST_COMMITTER_WINS.always((), first_committer_wins),
        property::TRANSACTIONS_FINISH.eventually_on_request(
            (overdue_us, [None; 2]),
            transactions_finish,
            |(_, since_us), _| since_us.iter().flatten().min().copied(),
        ),
    ]
}

fn consistent_snapshots((): &mut (), _: World<'_>, step: Step<'_>) -> Observation {
    Observation::most_severe(step.notes().map(|note| match note {
        Note::SnapshotRead { balances: [bob, joe], .. } if bob + joe == TOTAL => Observation::Held,
        Note::SnapshotRead { start_ts, balances: [bob, joe] } => {
            Observation::violated(evidence::ConsistentSnapshots { ts: start_ts, bob, joe, total: &TOTAL })
        }
        _ => Observation::NotApplicable,
    }))
}

/// Returns both row servers if `step` changed the disk of either, or crashed one that had only its memory.
fn changed_rows<'a>(world: World<'a>, step: Step<'_>) -> Option<[Node<'a>; 2]> {
    let node = world.node(step.node.filter(|id| ROWS.contains(id))?)?;
    let loses_row = step.kind == StepKind::Crash && node.durable().is_none();
    if !step.changes_disk && !loses_row {
        return None;
    }
    Some([world.node(ROWS[0])?, world.node(ROWS[1])?])
}

/// Checks that the other row has the same record as each write record, or still has that transaction's lock.
fn atomic_commit((): &mut (), world: World<'_>, step: Step<'_>) -> Observation {
    let Some([bob, joe]) = changed_rows(world, step) else { return Observation::NotApplicable };
    for (node, other_node) in [(bob, joe), (joe, bob)] {
        let (row, other) = (query::row(node), query::row(other_node));
        for (commit_ts, start_ts) in &row.write {
            let is_collected = other.write.keys().all(|ts| ts > commit_ts);
            if !is_collected && other.write.get(commit_ts) != Some(start_ts) && !other.is_locked_by(*start_ts)
            {
                let (committed, missing) = (&row_key(node.id), &row_key(other_node.id));
                return Observation::violated(evidence::AtomicCommit { ts: start_ts, committed, missing });
            }
        }
    }
    Observation::Held
}

/// Checks that each writer of a row started after the previous one committed.
fn first_committer_wins((): &mut (), world: World<'_>, step: Step<'_>) -> Observation {
    let Some(nodes) = changed_rows(world, step) else { return Observation::NotApplicable };
    for node in nodes {
        let row = query::row(node);
        if let Some((commit, start)) =
            row.write.keys().zip(row.write.values().skip(1)).find(|(commit, start)| commit > start)
        {
            return Observation::violated(evidence::FirstCommitterWins {
                row: &row_key(node.id),
                start,
                commit,
            });
        }
    }
    Observation::Held
}

/// Checks that no client stays busy. `since_us` is when each became busy. The end of the oldest work satisfies the
/// obligation, so one client's progress cannot hide that the other is stuck.
fn transactions_finish(
    (overdue_us, since_us): &mut (u64, [Option<u64>; 2]),
    world: World<'_>,
    step: Step<'_>,
) -> Observation {
    let oldest_us = since_us.iter().flatten().min().copied();
    for (since_us, id) in since_us.iter_mut().zip(CLIENTS) {
        let is_busy = query::client(world, id).is_some_and(Client::is_busy);
        *since_us = is_busy.then(|| since_us.unwrap_or(step.at_us));
    }
    match oldest_us {
        Some(_) if !since_us.contains(&oldest_us) => Observation::work_ended(&step),
        Some(oldest_us) if step.at_us.saturating_sub(oldest_us) > *overdue_us => Observation::Pending,
        _ => Observation::NotApplicable,
    }
}
