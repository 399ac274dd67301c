//! What all parts of one frame read from the run.

use faultscope_lab::prelude::*;
use faultscope_protocol::crdt::{Command, Item, Params, REPLICAS, Replica, Tag};

use super::history::Edits;
use crate::World;
use crate::query::{current_state, replica_index};

pub(super) struct Frame<'a> {
    pub(super) world: World<'a>,
    pub(super) params: &'a Params,
    pub(super) edits: &'a Edits,
    pub(super) lang: Lang,
    pub(super) wording: Wording<'a>,
    /// The state of each of the [`REPLICAS`], which is that on its disk while it is down.
    pub(super) replicas: [&'a Replica; 3],
}

impl<'a> Frame<'a> {
    /// Creates a frame in which a replica that has no state yet is `empty`.
    pub(super) fn new(
        world: World<'a>,
        params: &'a Params,
        edits: &'a Edits,
        wording: Wording<'a>,
        empty: &'a Replica,
    ) -> Self {
        let replicas = REPLICAS.map(|id| world.node(id).and_then(current_state).unwrap_or(empty));
        Self { world, params, edits, lang: wording.lang, wording, replicas }
    }

    /// Returns how many different values the replicas have, from 1 to 3.
    pub(super) fn distinct_values(&self) -> u32 {
        let [a, b, c] = self.replicas.map(|replica| replica.state.value());
        1 + u32::from(b != a) + u32::from(c != a && c != b)
    }

    pub(super) fn replica(&self, id: NodeId) -> &Replica {
        self.replicas[replica_index(id)]
    }

    /// Returns whether partitions keep `id` from sending to any other replica.
    pub(super) fn is_offline(&self, id: NodeId) -> bool {
        REPLICAS.into_iter().all(|peer| peer == id || self.world.is_partitioned(id, peer))
    }

    /// Returns the replica that is offline, if there is exactly one.
    pub(super) fn only_offline(&self) -> Option<NodeId> {
        let mut offline = REPLICAS.into_iter().filter(|&id| self.is_offline(id));
        offline.next().filter(|_| offline.next().is_none())
    }

    /// Returns whether all replicas have received the same edits.
    pub(super) fn has_same_edits(&self) -> bool {
        let version = self.replicas[0].state.version;
        self.replicas.iter().all(|replica| replica.state.version == version && replica.early.is_empty())
    }

    /// Returns whether `id` has yet to apply an edit that another replica has.
    pub(super) fn is_lagging(&self, id: NodeId) -> bool {
        self.replicas.iter().any(|other| !self.replica(id).state.version.covers(other.state.version))
    }

    /// Returns whether two replicas each have an edit that the other lacks.
    pub(super) fn has_concurrent_edits(&self) -> bool {
        let [a, b, c] = self.replicas.map(|replica| replica.state.version);
        [(a, b), (b, c), (a, c)].into_iter().any(|(one, other)| !one.covers(other) && !other.covers(one))
    }

    /// Returns an item whose latest edit is a remove, but which is on the list of a replica that has applied that remove.
    pub(super) fn revived_item(&self) -> Option<Item> {
        Item::ALL.into_iter().find(|&item| {
            let is_edit_of_item = |command| command == Command::Add(item) || command == Command::Remove(item);
            let latest = self.edits.0.iter().rfind(|(_, command)| is_edit_of_item(*command));
            let Some(&(tag, Command::Remove(_))) = latest else { return false };
            self.replicas
                .iter()
                .any(|replica| replica.state.version.contains(tag) && replica.state.contains(item))
        })
    }

    /// Returns the item that `id` has removed with its latest edit, if some replica lacks that edit.
    pub(super) fn unsynced_remove(&self, id: NodeId) -> Option<Item> {
        match self.unsynced_edits().into_iter().rfind(|(tag, _)| tag.replica == id) {
            Some((_, Command::Remove(item))) => Some(item),
            _ => None,
        }
    }

    /// Returns the recent edits that some replica lacks, the oldest first.
    pub(super) fn unsynced_edits(&self) -> Vec<(Tag, Command)> {
        let is_lacking = |tag| self.replicas.iter().any(|replica| !replica.state.version.contains(tag));
        self.edits.0.iter().copied().filter(|&(tag, _)| is_lacking(tag)).collect()
    }
}
