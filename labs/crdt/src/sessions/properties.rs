//! The monitors of the four session guarantees, freshness and termination. They trust no vector that a client sends.

use faultscope_lab::prelude::*;
use faultscope_protocol::crdt::sessions::{CLIENTS, Guarantee, Key, Note, REPLICAS, Versions};

use super::{Step, World, query};
use crate::strings::{evidence, property};

/// The least time that a request may take before it counts as an outstanding obligation.
const MIN_OVERDUE_US: u64 = 500_000;
/// The number of recent writes that a monitor remembers. Forgetting one can hide a violation, but not cause one.
const REMEMBERED_WRITES: usize = 32;

pub(super) fn all(settings: &Settings) -> Vec<Property> {
    // With a fixed limit, one of the clients would always be overdue on a slow network.
    let overdue_us = (4 * settings.round_trip_us()).max(MIN_OVERDUE_US);
    vec![
        property::READ_YOUR_WRITES
            .always(Past::default(), |past, _, step| past.check_reads(Guarantee::Own, step)),
        property::MONOTONIC_READS
            .always(Past::default(), |past, _, step| past.check_reads(Guarantee::Monotonic, step)),
        property::MONOTONIC_WRITES
            .always(Past::default(), |past, _, step| past.check_order(Guarantee::Own, step)),
        property::WRITES_FOLLOW_READS
            .always(Past::default(), |past, _, step| past.check_order(Guarantee::Monotonic, step)),
        property::FRESH_READS.always(Freshness::default(), fresh_reads),
        property::REQUESTS_FINISH.eventually_on_request(
            (overdue_us, [None; 3]),
            requests_finish,
            |(_, pending), _| pending.iter().flatten().map(|&(since_us, _)| since_us).min(),
        ),
    ]
}

/// What each session has written (for [`Guarantee::Own`]) or read (for [`Guarantee::Monotonic`]).
#[derive(Clone, Default, Hash)]
pub(super) struct Past {
    pub(super) sessions: [Versions; 3],
    /// The recent writes, each with its session's past when it started.
    writes: Vec<(Key, u32, Versions)>,
}

impl Past {
    pub(super) fn record(&mut self, kind: Guarantee, id: NodeId, note: &Note) {
        let session = &mut self.sessions[query::index(id)];
        match *note {
            Note::WriteDone { key, version } if kind == Guarantee::Own => session.raise(key, version),
            Note::ReadDone { versions, .. } if kind == Guarantee::Monotonic => session.merge(versions),
            Note::WriteStarted { key, version } => {
                self.writes.push_bounded((key, version, *session), REMEMBERED_WRITES);
            }
            _ => {}
        }
    }

    /// Returns the past of a write that `versions` includes, if `versions` does not cover that past.
    pub(super) fn missing_from(&self, versions: Versions) -> Option<Versions> {
        let mut writes = self.writes.iter();
        writes.find_map(|&(key, version, past)| {
            (version <= versions.get(key) && !versions.covers(past)).then_some(past)
        })
    }

    fn check_reads(&mut self, kind: Guarantee, step: Step<'_>) -> Observation {
        let Some(node) = &step.node else { return Observation::NotApplicable };
        Observation::most_severe(step.notes().map(|note| {
            let past = &{ self.sessions[query::index(*node)] };
            self.record(kind, *node, note);
            match note {
                Note::ReadDone { guarantee, versions } if guarantee.includes(kind) => match kind {
                    _ if versions.covers(*past) => Observation::Held,
                    Guarantee::Own => {
                        Observation::violated(evidence::ReadYourWrites { node, versions, past })
                    }
                    _ => Observation::violated(evidence::MonotonicReads { node, versions, past }),
                },
                _ => Observation::NotApplicable,
            }
        }))
    }

    /// Checks the states that replicas apply, and the results of reads that ask for a consistent prefix.
    fn check_order(&mut self, kind: Guarantee, step: Step<'_>) -> Observation {
        let Some(node) = &step.node else { return Observation::NotApplicable };
        Observation::most_severe(step.notes().map(|note| {
            self.record(kind, *node, note);
            let versions = match note {
                Note::Applied { versions } => versions,
                Note::ReadDone { guarantee, versions } if guarantee.includes(Guarantee::Prefix) => versions,
                _ => return Observation::NotApplicable,
            };
            match (&self.missing_from(*versions), kind) {
                (None, _) => Observation::Held,
                (Some(past), Guarantee::Own) => {
                    Observation::violated(evidence::MonotonicWrites { node, versions, past })
                }
                (Some(past), _) => {
                    Observation::violated(evidence::WritesFollowReads { node, versions, past })
                }
            }
        }))
    }
}

#[derive(Clone, Default, Hash)]
struct Freshness {
    completed: Versions,
    /// The writes that completed longer ago than the staleness bound.
    old: Versions,
    /// The values of `completed` within the bound, with their times.
    recent: Vec<(u64, Versions)>,
    /// The values of `completed` and `old` when each client's read started.
    at_start: [(Versions, Versions); 3],
    /// Whether a replica's clock has been changed, after which the bound is not promised.
    has_clock_fault: bool,
}

fn fresh_reads(state: &mut Freshness, world: World<'_>, step: Step<'_>) -> Observation {
    let Some(node) = &step.node else { return Observation::NotApplicable };
    state.has_clock_fault |= REPLICAS.contains(node)
        && matches!(step.action, Some(Action::Clock { .. } | Action::StepClock { .. }));
    Observation::most_severe(step.notes().map(|note| {
        let at_start = &mut state.at_start[query::index(*node)];
        match note {
            &Note::WriteDone { key, version } => {
                state.completed.raise(key, version);
                state.recent.truncate(REMEMBERED_WRITES - 1);
                state.recent.push((step.at_us, state.completed));
            }
            Note::ReadStarted { .. } => {
                let bound_us = world.params().map_or(0, |params| params.staleness_us);
                while state.recent.first().is_some_and(|(at_us, _)| at_us + bound_us < step.at_us) {
                    state.old = state.recent.remove(0).1;
                }
                *at_start = (state.completed, state.old);
            }
            Note::ReadDone { guarantee, versions } => {
                let required = match guarantee {
                    Guarantee::Strong => &at_start.0,
                    Guarantee::Bounded if !state.has_clock_fault => &at_start.1,
                    _ => return Observation::NotApplicable,
                };
                return match versions.covers(*required) {
                    true => Observation::Held,
                    false => Observation::violated(evidence::FreshReads { node, versions, required }),
                };
            }
            _ => {}
        }
        Observation::NotApplicable
    }))
}

/// Checks that the oldest request ends. `pending` has the start time and number of each client's request.
fn requests_finish(
    (overdue_us, pending): &mut (u64, [Option<(u64, u64)>; 3]),
    world: World<'_>,
    step: Step<'_>,
) -> Observation {
    let oldest = pending.iter().flatten().min().copied();
    for (pending, id) in pending.iter_mut().zip(CLIENTS) {
        *pending = query::client(world, id).filter(|client| client.pending.is_some()).map(|client| {
            pending
                .filter(|&(_, number)| number == client.completed)
                .unwrap_or((step.at_us, client.completed))
        });
    }
    match oldest {
        Some(_) if !pending.contains(&oldest) => Observation::work_ended(&step),
        Some((since_us, _)) if step.at_us.saturating_sub(since_us) > *overdue_us => Observation::Pending,
        _ => Observation::NotApplicable,
    }
}
