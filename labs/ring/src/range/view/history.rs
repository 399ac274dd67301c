//! What the diagram remembers: where the latest writes went, and the latest scan.

use faultscope_lab::prelude::*;
use faultscope_protocol::ring::{Command, Message, Note, Orders, Reply, Ring};

use crate::query::items_of;
use crate::{Step, World};

/// The number of writes that are remembered, and of orders that a button adds or scans.
pub(super) const RECENT_WRITES: usize = 6;

/// The history that the diagram records during a run.
#[derive(Clone, Default)]
pub(crate) struct RangeHistory {
    /// The keys that were written last, oldest first, each with the server that accepted it.
    pub(super) writes: Vec<(u32, NodeId)>,
    /// The orders of the latest scan, until a split makes its cost out of date.
    pub(super) scanned: Option<Orders>,
    /// The numbers of keys and of servers in its result, once it has one.
    pub(super) scan_result: Option<(usize, usize)>,
    /// Whether that scan is more recent than the latest write.
    pub(super) is_scan_latest: bool,
}

impl History<Ring> for RangeHistory {
    fn record(&mut self, world: World<'_>, step: Step<'_>) {
        if let Some(&Command::Scan { orders }) = step.command() {
            self.scanned = Some(orders);
            self.scan_result = None;
            self.is_scan_latest = true;
        }
        if step.notes().any(|note| matches!(note, Note::ChangeFinished { .. })) {
            self.scanned = None;
        }
        if let Some(Reply::Scanned { orders, keys, servers }) = step.reply() {
            self.scanned = Some(*orders);
            self.scan_result = Some((keys.len(), *servers as usize));
        }
        if let (Some(&Message::Put { key, item, .. }), Some(server)) = (step.delivered(), step.node)
            && world.node(server).and_then(items_of).is_some_and(|items| items.get(&key) == Some(&item))
        {
            self.writes.retain(|&(written, _)| written != key);
            self.writes.push_bounded((key, server), RECENT_WRITES);
            self.is_scan_latest = false;
        }
    }
}
