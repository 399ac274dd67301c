//! The logs of the coordinator and the banks in one form.

use faultscope_practice::prelude::*;
use faultscope_protocol::commit::{Commit, Decision, Log, Record, Stable, TransactionId};
use faultscope_sim::TypedWorld;

use super::strings;

#[derive(Clone, Copy, PartialEq, Eq)]
pub(super) enum Kind {
    Prepared,
    Commit,
    Abort,
    End,
}

impl Kind {
    pub(super) fn name(self) -> &'static str {
        match self {
            Self::Prepared => "prepared",
            Self::Commit => "commit",
            Self::Abort => "abort",
            Self::End => "end",
        }
    }

    fn tint(self) -> Tint {
        match self {
            Self::Prepared | Self::End => Tint::Neutral,
            Self::Commit => Tint::Ok,
            Self::Abort => Tint::Danger,
        }
    }
}

pub(super) struct Entry {
    pub(super) transaction: TransactionId,
    pub(super) kind: Kind,
    pub(super) is_durable: bool,
}

/// Returns a node's records, oldest first, including those that have not reached its disk.
pub(super) fn entries(world: TypedWorld<'_, Commit>, id: NodeId) -> Vec<Entry> {
    let Some(node) = world.node(id) else { return Vec::new() };
    let durable_lsn = match node.durable() {
        Some(Stable::Coordinator(disk)) => disk.log.last_retained_lsn(),
        Some(Stable::Participant(disk)) => disk.log.last_retained_lsn(),
        _ => 0,
    };
    match node.newest_stable() {
        Some(Stable::Coordinator(disk)) => convert(&disk.log, durable_lsn, Kind::End),
        Some(Stable::Participant(disk)) => convert(&disk.log, durable_lsn, Kind::Prepared),
        _ => Vec::new(),
    }
}

/// Converts a log. In 2PC, each role has one kind of record that is not a decision, `other`.
fn convert<R: Record>(log: &Log<R>, durable_lsn: u64, other: Kind) -> Vec<Entry> {
    let entry = |(lsn, record): (u64, &R)| {
        let kind = match record.decision() {
            Some(Decision::Commit) => Kind::Commit,
            Some(Decision::Abort) => Kind::Abort,
            None => other,
        };
        Entry { transaction: record.transaction(), kind, is_durable: lsn <= durable_lsn }
    };
    log.iter().map(entry).collect()
}

/// Returns the last record of a transaction on a node's disk.
pub(super) fn last_durable(
    world: TypedWorld<'_, Commit>,
    id: NodeId,
    transaction: TransactionId,
) -> Option<Kind> {
    let is_relevant = |entry: &Entry| entry.is_durable && entry.transaction == transaction;
    entries(world, id).into_iter().rfind(is_relevant).map(|entry| entry.kind)
}

/// Shows a log of one transaction. Records that have not reached the disk are dashed.
pub(super) fn items(world: TypedWorld<'_, Commit>, id: NodeId) -> Vec<Item> {
    let chip = |entry: &Entry| Item::chip(entry.kind.name(), entry.kind.tint()).dashed(!entry.is_durable);
    match entries(world, id).as_slice() {
        [] => vec![Item::plain(strings::NO_RECORD)],
        entries => entries.iter().map(chip).collect(),
    }
}
