//! Records the terms, elections and entries that the servers of the Raft challenge report, for its diagram.

use std::collections::VecDeque;
use std::sync::Arc;

use faultscope_lab::prelude::*;
use faultscope_sandbox::Role;

use crate::protocol::Note;
use crate::{Node, Step, World};

/// The number of entries kept in each list, which exceeds that of any visible log.
const MAX_ENTRIES: usize = 32;
/// The index that stands for any higher one, so that the diagram's arithmetic cannot overflow.
const MAX_INDEX: u64 = 1 << 53;

/// An applied entry, shared by the servers that agree on it.
pub(super) struct Entry {
    pub(super) index: u64,
    /// The value as JSON.
    pub(super) value: Arc<str>,
    /// The term in which it was created, if the program has reported that.
    pub(super) term: Option<u64>,
    at_us: u64,
}

/// An election that a server has won.
#[derive(Clone)]
pub(super) struct Win {
    pub(super) term: u64,
    pub(super) at_us: u64,
    pub(super) voters: Vec<NodeId>,
}

/// What one server has reported. Only its latest win outlasts a restart.
#[derive(Clone, Default)]
pub(super) struct Record {
    pub(super) started_us: u64,
    pub(super) term: Option<u64>,
    pub(super) win: Option<Win>,
    /// The last index of the snapshot that it loaded most recently, or 0.
    pub(super) snapshot_index: u64,
    /// The highest index that it has applied or loaded since then, or 0.
    pub(super) last_index: u64,
    /// The entries that it has applied most recently, in that order.
    entries: VecDeque<Arc<Entry>>,
}

impl Record {
    pub(super) fn entry(&self, index: u64) -> Option<&Entry> {
        find(&self.entries, index).map(|entry| &**entry)
    }

    /// Returns whether `index` precedes the entries that are kept, so that it is unknown what was applied there.
    pub(super) fn has_forgotten(&self, index: u64) -> bool {
        self.entries.len() == MAX_ENTRIES && self.entries.front().is_some_and(|oldest| index < oldest.index)
    }
}

fn find(entries: &VecDeque<Arc<Entry>>, index: u64) -> Option<&Arc<Entry>> {
    entries.iter().rfind(|entry| entry.index == index)
}

/// The reports of all servers.
#[derive(Clone, Default)]
pub(super) struct Reports {
    /// Each server's record, in the order of their ids.
    pub(super) servers: Vec<Record>,
    /// The first entry that was applied at each of the highest indexes, in index order.
    newest: VecDeque<Arc<Entry>>,
}

impl Reports {
    /// Returns whether some server had applied an entry at `index` or beyond before the time `at_us`.
    pub(super) fn was_applied(&self, index: u64, at_us: u64) -> bool {
        let is_forgotten =
            self.newest.len() == MAX_ENTRIES && self.newest.front().is_some_and(|it| index < it.index);
        is_forgotten || self.newest.iter().any(|entry| entry.index >= index && entry.at_us < at_us)
    }

    pub(super) fn record(&mut self, world: World<'_>, step: Step<'_>) {
        self.servers.resize_with(world.servers().len(), Record::default);
        let Some(node) = step.node.filter(|id| !id.is_client()).and_then(|id| world.node(id)) else { return };
        let Some(record) = self.servers.get_mut(usize::from(node.id.number() - 1)) else { return };
        if step.kind == StepKind::Restart {
            *record = Record { started_us: step.at_us, win: record.win.take(), ..Record::default() };
        }
        record.term = status_of(node).map(|status| status.term).or(record.term);
        for note in step.notes() {
            match *note {
                Note::BecameLeader { term } => {
                    let voters = if record.term == Some(term) { voters(node) } else { Vec::new() };
                    record.win = Some(Win { term, at_us: step.at_us, voters });
                }
                Note::Restored { index } => {
                    record.snapshot_index = index.min(MAX_INDEX);
                    record.last_index = index.min(MAX_INDEX);
                    record.entries.clear();
                }
                Note::Applied { index, ref value, term } => {
                    let index = index.min(MAX_INDEX);
                    let is_same = |first: &&Arc<Entry>| first.value == *value && first.term == term;
                    let first = find(&self.newest, index).filter(is_same).cloned();
                    let entry = first.unwrap_or_else(|| {
                        Arc::new(Entry { index, value: value.clone(), term, at_us: step.at_us })
                    });
                    if self.newest.back().is_none_or(|newest| newest.index < index) {
                        self.newest.push_bounded(entry.clone(), MAX_ENTRIES);
                    }
                    record.entries.push_bounded(entry, MAX_ENTRIES);
                    record.last_index = record.last_index.max(index);
                }
                _ => {}
            }
        }
    }
}

/// Returns the latest report of a server whose program is running.
pub(super) fn status_of(node: Node<'_>) -> Option<&faultscope_sandbox::Status> {
    node.machine()?.server().filter(|server| server.failure().is_none())?.status.as_ref()
}

/// Returns the servers that have voted for a candidate or leader. It is taken to have voted for itself first.
pub(super) fn voters(node: Node<'_>) -> Vec<NodeId> {
    let status = status_of(node).filter(|status| status.role != Role::Follower);
    let Some((status, params)) = status.zip(node.params()) else { return Vec::new() };
    let others = status.votes.iter().filter_map(|name| params.node_named(name)).filter(|&id| id != node.id);
    std::iter::once(node.id).chain(others).collect()
}
