//! Monitors of convergence, which compare replicas with each other, and of intent, which compare each with its edits.
//!
//! They read disks, because a crash can undo an edit that is only in memory.

mod specification;

use faultscope_lab::prelude::*;
use faultscope_protocol::crdt::{
    Character, Command, Data, REPLICAS, Replica, Rule, Tag, VersionVector, WINDOW,
};

use self::specification::{EditLog, Specification};
use super::query::{current_state, durable_state, durable_version, edits};
use super::strings::{evidence, property, setting, value_text};
use super::{Step, World};

/// Returns the properties of all variants.
pub(super) fn all(settings: &Settings) -> Vec<Property> {
    let state = |specification| (specification, EditLog::default());
    vec![
        property::STRONG_CONVERGENCE.always((), strong_convergence),
        property::ADD_WINS.always(state(Specification::AddWins), intent),
        property::COUNTS_EVERY_UPDATE.always(state(Specification::Counter), intent),
        property::LAST_WRITER_WINS.always(state(Specification::LastWriterWins), intent),
        property::KEEPS_CONCURRENT_WRITES.always(state(Specification::MultiValue), intent),
        property::NO_INTERLEAVING.always(VecMap::new(), no_interleaving),
        property::EVENTUAL_DELIVERY.eventually_on_request(
            (round_us(settings), Batch::default()),
            eventual_delivery,
            |(_, batch), _| (batch.missing > 0).then_some(batch.due_us),
        ),
    ]
}

/// Returns the replica whose disk changed in `step`, and what the disk now holds.
fn written<'a>(world: World<'a>, step: Step<'_>) -> Option<(NodeId, &'a Replica)> {
    let id = step.node.filter(|_| step.changes_disk)?;
    Some((id, durable_state(world.node(id)?)?))
}

/// Returns the updates that a replica has applied although its version excludes them.
fn applied_early(world: World<'_>, replica: &Replica) -> impl Iterator<Item = Tag> {
    let is_applied = world.params().is_some_and(|params| !params.is_enabled(Rule::CausalDelivery));
    replica.early.iter().filter(move |_| is_applied).map(|operation| operation.tag)
}

fn strong_convergence((): &mut (), world: World<'_>, step: Step<'_>) -> Observation {
    let Some((id, replica)) = written(world, step) else { return Observation::NotApplicable };
    Observation::most_severe(world.servers().filter(|node| node.id != id).filter_map(|node| {
        let other = durable_state(node).filter(|other| {
            other.state.version == replica.state.version
                && applied_early(world, other).eq(applied_early(world, replica))
        })?;
        // Equivalent states can differ in the tombstones that they have collected.
        let (value, other_value) = (replica.state.value(), other.state.value());
        Some(if value == other_value {
            Observation::Held
        } else {
            Observation::violated(evidence::StrongConvergence {
                replica: &id,
                value: &value_text(&value, Lang::En),
                value_zh: &value_text(&value, Lang::Zh),
                other_replica: &node.id,
                other_value: &value_text(&other_value, Lang::En),
                other_value_zh: &value_text(&other_value, Lang::Zh),
            })
        })
    }))
}

/// Checks that a replica's value is the one that the specification gives for the updates that it has applied.
fn intent(
    (specification, log): &mut (Specification, EditLog),
    world: World<'_>,
    step: Step<'_>,
) -> Observation {
    edits(step).for_each(|operation| log.record(world, operation));
    let Some((id, Replica { state, .. })) =
        written(world, step).filter(|(_, replica)| applied_early(world, replica).next().is_none())
    else {
        return Observation::NotApplicable;
    };
    let Some(expected) = log.value_at(state.version, *specification) else {
        return Observation::NotApplicable;
    };
    if state.value() == expected {
        return Observation::Held;
    }
    // Evidence is recorded before a language is chosen, so it names items in both.
    let (value_zh, expected_zh) = (&value_text(&state.value(), Lang::Zh), &value_text(&expected, Lang::Zh));
    let (replica, value, expected) =
        (&id, &value_text(&state.value(), Lang::En), &value_text(&expected, Lang::En));
    match specification {
        Specification::AddWins => {
            Observation::violated(evidence::AddWins { replica, value, expected, value_zh, expected_zh })
        }
        Specification::Counter => {
            Observation::violated(evidence::CountsEveryUpdate { replica, value, expected })
        }
        Specification::LastWriterWins => {
            Observation::violated(evidence::LastWriterWins { replica, value, expected })
        }
        Specification::MultiValue => {
            Observation::violated(evidence::KeepsConcurrentWrites { replica, value, expected })
        }
    }
}

/// The circumstances in which a character was typed.
#[derive(Clone, Hash)]
struct Insertion {
    /// The updates that its author had applied.
    context: VersionVector,
    /// The character to its left, if that has the same author.
    follows: Option<Tag>,
}

fn characters(replica: Option<&Replica>) -> Vec<&Character> {
    match replica.map(|replica| &replica.state.data) {
        Some(Data::Text(text)) => text.visible().collect(),
        _ => Vec::new(),
    }
}

fn no_interleaving(insertions: &mut VecMap<Tag, Insertion>, world: World<'_>, step: Step<'_>) -> Observation {
    for operation in edits(step).filter(|operation| matches!(operation.command, Command::Insert { .. })) {
        let shown: Vec<_> = world.servers().flat_map(|node| characters(durable_state(node))).collect();
        insertions.retain(|&tag, _| {
            shown.iter().any(|character| character.timestamp.tag == tag)
                || world.servers().any(|node| !durable_version(node).contains(tag))
        });
        let follows = operation.targets.first().copied().filter(|left| left.replica == operation.tag.replica);
        insertions.insert(operation.tag, Insertion { context: operation.context, follows });
    }
    let Some((id, replica)) = written(world, step) else { return Observation::NotApplicable };
    let text = characters(Some(replica));
    Observation::most_severe(text.iter().enumerate().filter_map(|(end, right)| {
        let left = insertions.get(&right.timestamp.tag)?.follows?;
        let start = text[..end].iter().rposition(|character| character.timestamp.tag == left)?;
        let concurrent = text[start + 1..end].iter().find(|character| {
            insertions.get(&character.timestamp.tag).is_some_and(|other| !other.context.contains(left))
        });
        Some(concurrent.map_or(Observation::Held, |character| {
            Observation::violated(evidence::NoInterleaving {
                replica: &id,
                value: &value_text(&replica.state.value(), Lang::En),
                character: &character.value,
                pair: &String::from_iter([text[start].value, right.value]),
            })
        }))
    }))
}

/// The updates that had been made at some time. Under continuous edits there may always be a newer one in flight, so
/// delivery is checked one batch at a time.
#[derive(Clone, Default, Hash)]
struct Batch {
    updates: VersionVector,
    /// When the batch becomes overdue.
    due_us: u64,
    /// The number of its updates that a disk lacks, summed over all disks.
    missing: u64,
}

/// Returns the duration of a round of anti-entropy that waits behind a disk write for every outstanding operation.
pub(super) fn round_us(settings: &Settings) -> u64 {
    let writes_us = (WINDOW * REPLICAS.len()) as u64 * settings.read(engine::DISK_US).1;
    writes_us + settings.read(setting::SYNC_US) + settings.round_trip_us()
}

/// Returns whether any replica edits by itself, because of either the setting or a command.
fn has_automatic_edits(world: World<'_>) -> bool {
    let mut replicas = world.servers().filter_map(current_state);
    world.params().is_some_and(|params| replicas.any(|replica| replica.is_automatic(params)))
}

fn eventual_delivery((round_us, batch): &mut (u64, Batch), world: World<'_>, step: Step<'_>) -> Observation {
    if !step.changes_disk {
        let is_overdue = batch.missing > 0 && step.at_us >= batch.due_us;
        return if is_overdue { Observation::Pending } else { Observation::NotApplicable };
    }
    let versions = || world.servers().map(durable_version);
    let delivered = versions().reduce(VersionVector::intersection).unwrap_or_default();
    let mut observation = Observation::NotApplicable;
    if delivered.covers(batch.updates) {
        if batch.updates.total() > 0 {
            observation = Observation::Held;
        }
        batch.updates = versions().fold(delivered, VersionVector::union);
        // With automatic edits, batches that were due at once would form one endless obligation. Without them, the
        // next step in which to notice a deadline may be far off.
        batch.due_us = if has_automatic_edits(world) { step.at_us + *round_us } else { 0 };
    }
    let missing = versions().map(|version| version.union(batch.updates).total() - version.total()).sum();
    let missing_before = std::mem::replace(&mut batch.missing, missing);
    if missing == 0 || step.at_us < batch.due_us {
        observation
    } else if missing < missing_before {
        // The backlog of writes after a pause is finite, but grows with the length of the pause.
        Observation::Progress
    } else {
        Observation::Pending
    }
}
