//! Consistency properties, checked after every step against client histories and stored data.

use faultscope_core::Reply as _;
use faultscope_lab::linearizability::HistoryAdapter;
use faultscope_lab::prelude::*;
use faultscope_protocol::quorum::{
    Command, Note, Quorum, Records, Reply, Versioning, dominates, items, merge,
};
use faultscope_sim::stable_hash;

use super::query::{Hints, Store, replicas, storage};
use super::strings::{evidence, format_items, format_value, property, setting};
use super::{Step, World};

/// The consistency guarantee that a variant is checked for.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum ConsistencyGuarantee {
    /// Reads see every write that completed before they began.
    Fresh,
    /// Reads also see whatever an earlier read returned.
    Linearizable,
    /// No write is lost unless another supersedes it.
    NoLostUpdates,
}

/// Returns the properties that express a guarantee.
pub(super) fn for_guarantee(guarantee: ConsistencyGuarantee, settings: &Settings) -> Vec<Property> {
    let divergence = DivergentKeys {
        timeout_us: convergence_timeout_us(settings),
        since_us: VecMap::new(),
        agreed: VecMap::new(),
        is_pending: false,
    };
    let mut all = vec![
        property::CONVERGES.eventually_on_request(divergence, converges, |divergence, _| {
            divergence.since_us.values().min().copied()
        }),
        property::SIBLINGS_READ.sometimes((), siblings_read),
    ];
    if guarantee != ConsistencyGuarantee::NoLostUpdates {
        all.insert(0, property::FRESH.always(WriteHistory::default(), reads_are_fresh));
        all.push(property::OLDER_AGAIN.sometimes(ReadHistory::default(), read_inversion));
    }
    if guarantee == ConsistencyGuarantee::Linearizable {
        all.insert(0, linearizability::property(REGISTER_ADAPTER));
    }
    if guarantee == ConsistencyGuarantee::NoLostUpdates
        || settings.read(setting::VERSIONS) == Versioning::Clock
    {
        all.insert(0, property::NO_UPDATE_LOST.always(LiveItems::default(), no_update_lost));
    }
    all
}

/// Returns how long replicas may diverge: enough for every pair to run anti-entropy and every hinted handoff
/// to be attempted.
pub(super) fn convergence_timeout_us(settings: &Settings) -> u64 {
    let rounds = u64::from(settings.read(setting::SERVERS)).saturating_add(1);
    let waits_us = settings.read(setting::ANTI_ENTROPY_US).max(settings.read(setting::HANDOFF_US));
    waits_us.saturating_mul(rounds).saturating_add(settings.round_trip_us().saturating_mul(4))
}

/// Returns the successful reply delivered in this step, and its client.
fn successful_reply(step: Step<'_>) -> Option<(&Reply, NodeId)> {
    let reply = step.reply().filter(|reply| reply.outcome() == Outcome::Ok)?;
    Some((reply, step.node?))
}

fn issued_command(step: Step<'_>) -> Option<Command> {
    step.command().copied()
}

/// The write history needed to detect stale reads.
#[derive(Clone, Default, Hash)]
struct WriteHistory {
    /// The writes of each value, by key and value. All deletes write the empty value.
    writes: PersistentMap<(u8, Vec<u32>), Writes>,
    /// The latest start time of any completed write, by key.
    newest_us: VecMap<u8, u64>,
    /// The value of `newest_us` when each pending read began, by operation, if a write had completed.
    reads: VecMap<u64, u64>,
}

/// The writes of one value.
#[derive(Clone, Copy, Default, Hash)]
struct Writes {
    /// The number that have not succeeded, and so may still take effect.
    pending: u32,
    /// The time at which one last succeeded, or 0.
    ended_us: u64,
}

impl WriteHistory {
    fn update(&mut self, key: u8, items: Vec<u32>, change: impl FnOnce(&mut Writes)) {
        let value = (key, items);
        let mut writes = self.writes.get(&value).copied().unwrap_or_default();
        change(&mut writes);
        self.writes.insert(value, writes);
    }
}

/// Checks regular register semantics: no read returns a value that was overwritten before it began.
fn reads_are_fresh(monitor: &mut WriteHistory, _: World<'_>, step: Step<'_>) -> Observation {
    if let (Some(command), Some(op)) = (issued_command(step), step.op) {
        let key = command.key();
        match command {
            Command::Read { .. } => {
                if let Some(&newest_us) = monitor.newest_us.get(&key) {
                    monitor.reads.insert(op, newest_us);
                }
            }
            Command::Write { value, .. } => monitor.update(key, vec![value], |writes| writes.pending += 1),
            Command::Delete { .. } => monitor.update(key, Vec::new(), |writes| writes.pending += 1),
            // The resulting value is known only on completion.
            Command::Add { .. } => {}
        }
    }
    let newest_us = step.op.filter(|_| step.kind == StepKind::Reply).and_then(|op| monitor.reads.remove(&op));
    match (successful_reply(step), newest_us) {
        (Some((Reply::Written { key, items }, _)), _) => {
            monitor.update(*key, items.clone(), |writes| {
                *writes = Writes { pending: writes.pending.saturating_sub(1), ended_us: step.at_us };
            });
            let begun_us = step.called_us.unwrap_or(0);
            let newest = monitor.newest_us.entry(*key).or_default();
            *newest = begun_us.max(*newest);
            Observation::NotApplicable
        }
        (Some((Reply::Value { key, records }, node)), Some(newest_us)) => {
            // The initial empty value precedes every write, even one at time 0.
            let is_overwritten = |items: &[u32]| match monitor.writes.get(&(*key, items.to_vec())) {
                Some(writes) => writes.pending == 0 && writes.ended_us < newest_us,
                None => items.is_empty(),
            };
            let is_stale = match &records[..] {
                [] => is_overwritten(&[]),
                siblings => siblings.iter().all(|record| is_overwritten(&record.items)),
            };
            let value = format_value(records);
            if is_stale {
                let of_key = monitor.writes.iter().filter(|((other, _), _)| other == key);
                let latest =
                    of_key.max_by_key(|(_, writes)| writes.ended_us).map(|((_, items), _)| &items[..]);
                let latest = format_items(latest.unwrap_or_default());
                Observation::violated(evidence::Fresh { node: &node, key, value: &value, latest: &latest })
            } else {
                Observation::Held
            }
        }
        _ => Observation::NotApplicable,
    }
}

/// The acknowledged items that no write has superseded.
#[derive(Clone, Default, Hash)]
struct LiveItems {
    items: Vec<(u8, u32)>,
    /// The superseded items. An item can be superseded before its own write is acknowledged.
    replaced: PersistentMap<(u8, u32), ()>,
}

/// Checks that an acknowledged item stays on some server until a client that has seen it replaces it.
fn no_update_lost(monitor: &mut LiveItems, world: World<'_>, step: Step<'_>) -> Observation {
    for note in step.notes() {
        if let Note::Writes { key, items, replaces } = note {
            for &item in items {
                monitor.replaced.remove(&(*key, item));
            }
            for &item in replaces {
                monitor.replaced.insert((*key, item), ());
            }
            monitor.items.retain(|(other_key, item)| other_key != key || !replaces.contains(item));
        }
    }
    let stored = successful_reply(step).and_then(|(reply, _)| match reply {
        Reply::Written { key, items } => Some((*key, items)),
        _ => None,
    });
    for item in stored.into_iter().flat_map(|(key, items)| items.iter().map(move |&item| (key, item))) {
        if !monitor.replaced.contains_key(&item) && !monitor.items.contains(&item) {
            monitor.items.push(item);
        }
    }
    let is_server = step.node.is_some_and(|node| !node.is_client());
    if stored.is_none() && !(is_server && (step.changes_disk || step.kind == StepKind::Deliver)) {
        return Observation::NotApplicable;
    }
    let is_stored = |&(key, item): &(u8, u32)| {
        let contains_item =
            |other_key: u8, records: &Records| other_key == key && items(records).contains(&item);
        world.servers().filter_map(storage).any(|(store, hints)| {
            store.iter().any(|(&other_key, records)| contains_item(other_key, records))
                || hints.iter().any(|(&(_, other_key), records)| contains_item(other_key, records))
        })
    };
    match monitor.items.iter().find(|item| !is_stored(item)).copied() {
        Some((key, item)) => Observation::violated(evidence::NoUpdateLost { key: &key, value: &item }),
        None if stored.is_some() => Observation::Held,
        None => Observation::NotApplicable,
    }
}

/// The time since which each key has had divergent replicas or undelivered hints.
#[derive(Clone, Hash)]
struct DivergentKeys {
    timeout_us: u64,
    since_us: VecMap<u8, u64>,
    /// A digest of the latest value on which each key's replicas agreed while a hint was outstanding.
    agreed: VecMap<u8, u64>,
    /// Whether the last applicable observation was `Pending` or `Progress`.
    is_pending: bool,
}

/// Checks that each key's replicas eventually agree. Triggers while they have diverged for too long, or
/// diverge in an idle system.
fn converges(monitor: &mut DivergentKeys, world: World<'_>, step: Step<'_>) -> Observation {
    let mut has_converged = false;
    if step.node.is_some_and(|node| !node.is_client()) {
        let held_by = |id: NodeId| world.node(id).and_then(storage);
        let keys = world.servers().filter_map(storage).flat_map(|(store, hints)| {
            store.keys().next_back().into_iter().chain(hints.keys().map(|(_, key)| key)).copied()
        });
        // A key whose tombstones have expired is on no server any more.
        for key in 1..=keys.chain(monitor.since_us.keys().copied()).max().unwrap_or(0) {
            let has_hint = |(_, hints): (&Store, &Hints)| hints.keys().any(|(_, hint_key)| *hint_key == key);
            let records =
                |id| held_by(id).and_then(|(store, _)| store.get(&key)).filter(|records| !records.is_empty());
            let mut stores = replicas(world, key).map(records);
            let first = stores.next().flatten();
            // Under steady load some hint always exists, so agreement on a newer value also counts.
            let mut is_current = || {
                let digest = stable_hash(&first);
                !world.servers().filter_map(storage).any(has_hint)
                    || monitor.agreed.insert(key, digest) != Some(digest)
            };
            if stores.all(|other| other == first) && is_current() {
                let is_unreplicated = replicas(world, key).nth(1).is_none();
                has_converged |=
                    monitor.since_us.remove(&key).is_some() || is_unreplicated && first.is_some();
            } else {
                monitor.since_us.entry(key).or_insert(step.at_us);
            }
        }
    }
    let is_idle = || {
        world.messages_in_flight().next().is_none()
            && world.nodes().all(|node| node.pending_writes().len() == 0)
    };
    let is_late = |since_us: &u64| step.at_us.saturating_sub(*since_us) > monitor.timeout_us;
    let observation = match monitor.since_us.values().any(is_late) {
        true => Observation::Pending,
        // A hint that was only just stored is not overdue, however long ago the last fault was.
        false if !monitor.since_us.is_empty() && is_idle() => match monitor.is_pending {
            true => Observation::Pending,
            false => Observation::Progress,
        },
        false if has_converged => Observation::Held,
        false => return Observation::NotApplicable,
    };
    monitor.is_pending = observation != Observation::Held;
    observation
}

/// Detects when a read returns concurrent versions.
fn siblings_read((): &mut (), _: World<'_>, step: Step<'_>) -> Observation {
    match successful_reply(step) {
        Some((Reply::Value { key, records }, node)) if records.len() > 1 => {
            let values: Vec<String> = records.iter().map(|record| format_items(&record.items)).collect();
            Observation::witnessed(evidence::SiblingsRead { node: &node, key, values: &values.join(" | ") })
        }
        _ => Observation::NotApplicable,
    }
}

/// The newest versions read of each key, and a snapshot of them for each pending read.
#[derive(Clone, Default, Hash)]
struct ReadHistory {
    newest: VecMap<u8, Records>,
    reads: VecMap<u64, Records>,
}

/// Detects when a read returns an older version than a read that completed before it began.
fn read_inversion(monitor: &mut ReadHistory, _: World<'_>, step: Step<'_>) -> Observation {
    if let (Some(Command::Read { key }), Some(op)) = (issued_command(step), step.op) {
        monitor.reads.insert(op, monitor.newest.get(&key).cloned().unwrap_or_default());
    }
    let before = step.op.filter(|_| step.kind == StepKind::Reply).and_then(|op| monitor.reads.remove(&op));
    let (Some((Reply::Value { key, records }, node)), Some(before)) = (successful_reply(step), before) else {
        return Observation::NotApplicable;
    };
    merge(monitor.newest.entry(*key).or_default(), records);
    if dominates(records, &before) {
        return Observation::NotApplicable;
    }
    Observation::witnessed(evidence::OlderAgain {
        node: &node,
        key,
        value: &format_value(records),
        newer: &format_value(&before),
    })
}

/// Maps commands and replies to register operations for the linearizability checker.
const REGISTER_ADAPTER: HistoryAdapter<Quorum> = HistoryAdapter {
    operation: |&command| {
        let operation = match command {
            Command::Read { .. } => KeyOperation::Read,
            Command::Write { value, .. } => KeyOperation::Write(u64::from(value)),
            Command::Delete { .. } => KeyOperation::Delete,
            Command::Add { .. } => return None,
        };
        Some((command.key().to_string(), operation))
    },
    result: |reply| match reply {
        Reply::Written { .. } => Some(KeyResult::Written),
        Reply::Value { records, .. } => match &records[..] {
            [] => Some(KeyResult::Found(None)),
            [record] if record.items.len() < 2 => {
                Some(KeyResult::Found(record.items.first().map(|&item| u64::from(item))))
            }
            _ => None,
        },
        _ => None,
    },
};
