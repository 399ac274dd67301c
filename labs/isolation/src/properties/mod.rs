//! Monitors for the guarantees of the isolation levels, for durability, and for termination.

pub(super) mod schedule;
mod tracker;

use faultscope_lab::prelude::*;
use faultscope_protocol::isolation::{Engine, Key, Note, TxnId};

use self::tracker::Tracker;
use super::checker::{Anomaly, Finding};
use super::strings::{evidence, property};
use super::{Step, World, query};

/// The most transactions that a monitor remembers. It needs this many only if one stays open during all the others.
/// Beyond it, the verdict is that the monitor gave up, which counts as undecided.
const MAX_TRANSACTIONS: u32 = 200;

/// Returns the properties in `checked`. If they allow anomalies, a further property reports the first.
pub(super) fn select(checked: &[PropertyId], timeout_us: u64) -> Vec<Property> {
    let mut properties = vec![
        property::SERIALIZABLE.always(Tracker::default(), serializable),
        property::SNAPSHOT_ISOLATION.always(Tracker::default(), snapshot_isolation),
        property::NO_DIRTY_READS.always(Vec::new(), no_dirty_reads),
        property::DURABLE.always(LastWrites::default(), durable),
        property::TRANSACTIONS_FINISH.eventually_on_request(
            Deadlines { timeout_us, open: Vec::new() },
            transactions_finish,
            |deadlines, _| {
                deadlines.open.iter().map(|open| open.1.saturating_sub(deadlines.timeout_us)).min()
            },
        ),
    ];
    properties.retain(|property| checked.iter().any(|id| id.as_str() == property.id));
    if !checked.contains(&property::SERIALIZABLE) {
        properties.push(property::ANOMALY.sometimes(Tracker::default(), anomaly));
    }
    properties
}

/// Returns a property that reports where a schedule is malformed, given the position in characters.
pub(super) fn malformed_schedule(position: u32) -> Property {
    property::MALFORMED_SCHEDULE.sometimes(position, |position: &mut u32, _: World<'_>, _: Step<'_>| {
        Observation::witnessed(evidence::MalformedSchedule { position })
    })
}

/// Records a step. If it completes an anomaly up to `last`, reports its phenomenon and dependencies.
fn check_history(
    tracker: &mut Tracker,
    step: Step<'_>,
    last: Anomaly,
    report: fn(&str, String) -> Observation,
) -> Observation {
    let mut found = None;
    let mut observation = Observation::NotApplicable;
    for note in step.notes() {
        found = found.or(tracker.record(note).filter(|finding| finding.anomaly <= last));
        if matches!(note, Note::Committed { .. }) {
            observation = Observation::Held;
        }
    }
    match found {
        Some(finding) => report(finding.anomaly.phenomenon(), path(&finding)),
        None if tracker.history.transactions.len() > MAX_TRANSACTIONS as usize => {
            Observation::LimitExceeded(MAX_TRANSACTIONS)
        }
        None => observation,
    }
}

/// Formats the dependencies of a finding, such as `T1 → T2 → T1`.
fn path(finding: &Finding) -> String {
    let ids = finding.edges.iter().map(|edge| edge.from).chain(finding.edges.last().map(|edge| edge.to));
    ids.map(|id| query::txn_id(id).to_string()).collect::<Vec<_>>().join(" → ")
}

fn serializable(tracker: &mut Tracker, _: World<'_>, step: Step<'_>) -> Observation {
    check_history(tracker, step, Anomaly::ReadOnly, |phenomenon, path| {
        Observation::violated(evidence::Serializable { phenomenon: &phenomenon, path: &path })
    })
}

/// Checks that every cycle has two consecutive anti-dependencies, which characterises snapshot isolation (Cerone and
/// Gotsman, *Analysing Snapshot Isolation*, 2016).
fn snapshot_isolation(tracker: &mut Tracker, _: World<'_>, step: Step<'_>) -> Observation {
    check_history(tracker, step, Anomaly::LongFork, |phenomenon, path| {
        Observation::violated(evidence::SnapshotIsolation { phenomenon: &phenomenon, path: &path })
    })
}

fn anomaly(tracker: &mut Tracker, _: World<'_>, step: Step<'_>) -> Observation {
    let observation = check_history(tracker, step, Anomaly::ReadOnly, |phenomenon, path| {
        Observation::witnessed(evidence::Anomaly { phenomenon: &phenomenon, path: &path })
    });
    if observation == Observation::Held { Observation::NotApplicable } else { observation }
}

/// Checks that no read returns a version of another transaction that is `active` or did not commit.
fn no_dirty_reads(active: &mut Vec<TxnId>, _: World<'_>, step: Step<'_>) -> Observation {
    let mut observation = Observation::NotApplicable;
    for note in step.notes() {
        match note {
            Note::Began { txn } => active.push(*txn),
            Note::Committed { txn, .. } | Note::Aborted { txn, .. } => active.retain(|other| other != txn),
            Note::Recovered { .. } => active.clear(),
            Note::Read { txn, versions } => {
                for version in versions {
                    if let Some(writer) = version.writer.filter(|writer| writer != txn)
                        && (active.contains(&writer) || version.commit_ts.is_none())
                    {
                        return Observation::violated(evidence::NoDirtyReads {
                            reader: txn,
                            key: &version.key,
                            writer: &writer,
                        });
                    }
                }
                observation = Observation::Held;
            }
            _ => {}
        }
    }
    observation
}

/// For each row, the last transaction to write it, and the last to commit a write, with its timestamp.
type LastWrites = VecMap<Key, (Option<TxnId>, Option<(TxnId, u64)>)>;

/// Checks after each commit and recovery that no row is older than its last reported commit.
fn durable(rows: &mut LastWrites, world: World<'_>, step: Step<'_>) -> Observation {
    let mut is_due = false;
    for note in step.notes() {
        match *note {
            Note::Wrote { txn, version } => rows.entry(version.key).or_default().0 = Some(txn),
            Note::Committed { txn, commit_ts } => {
                for row in rows.values_mut().filter(|row| row.0 == Some(txn)) {
                    *row = (None, Some((txn, commit_ts)));
                }
                is_due = true;
            }
            Note::Recovered { .. } => is_due = true,
            _ => {}
        }
    }
    let Some(engine) = is_due.then(|| query::engine(world)).flatten() else {
        return Observation::NotApplicable;
    };
    for (&key, &(_, committed)) in &*rows {
        if let Some((txn, commit_ts)) = committed
            && engine.committed(key).commit_ts < Some(commit_ts)
        {
            return Observation::violated(evidence::Durable { txn: &txn, key: &key });
        }
    }
    Observation::Held
}

/// The transactions that should advance without a command, each with the time at which it becomes overdue.
#[derive(Clone, Hash)]
struct Deadlines {
    timeout_us: u64,
    open: Vec<(TxnId, u64)>,
}

/// Follows the wait-for graph from `txn` to a transaction that is not waiting. Returns `None` in a deadlock.
fn root_blocker(engine: &Engine, mut txn: TxnId) -> Option<TxnId> {
    for _ in 0..=engine.active.len() {
        match engine.locks.blockers(txn).into_iter().next() {
            Some(blocker) => txn = blocker,
            None => return Some(txn),
        }
    }
    None
}

/// Checks that no transaction is deadlocked or overdue. One that waits for the user, even indirectly, is exempt.
fn transactions_finish(deadlines: &mut Deadlines, world: World<'_>, step: Step<'_>) -> Observation {
    let (engine, repeats) = (query::engine(world), query::repeats(world));
    let previous = std::mem::take(&mut deadlines.open);
    let mut is_stalled = false;
    for session in world.clients().filter_map(query::session) {
        if session.steps.is_empty() || session.has_ended() {
            continue;
        }
        let txn = session.txn;
        let root = engine.map_or(Some(txn), |engine| root_blocker(engine, txn));
        if repeats || (session.is_pending() && root.is_none_or(|root| root == txn)) {
            let known = previous.iter().find(|open| open.0 == txn);
            let due_us = known.map_or(step.at_us.saturating_add(deadlines.timeout_us), |open| open.1);
            is_stalled |= root.is_none() || step.at_us > due_us;
            deadlines.open.push((txn, due_us));
        }
    }
    if is_stalled {
        Observation::Pending
    } else if previous.iter().any(|open| !deadlines.open.contains(open)) {
        Observation::work_ended(&step)
    } else {
        Observation::NotApplicable
    }
}
