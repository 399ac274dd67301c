//! Records the latest election for the diagram: its messages, how far each id has travelled around the ring,
//! and which candidates the last znode deletion notified. It also counts the elections through the service.

use faultscope_lab::prelude::*;
use faultscope_protocol::coordination::{Note as ServiceNote, WatchedChange};
use faultscope_protocol::election::{Election, Message, Note};

use crate::{Step, World};

/// The progress of one id around the ring.
#[derive(Clone, Copy, Debug)]
pub(super) struct IdProgress {
    /// The node that owns the id.
    pub(super) origin: NodeId,
    pub(super) id: u32,
    /// The number of links that the id has crossed.
    pub(super) hops: u16,
    pub(super) is_discarded: bool,
}

/// A summary of the latest election.
#[derive(Clone, Debug, Default)]
pub(crate) struct History {
    /// The highest epoch in which an election message has been sent, or a candidate of the service has led.
    pub(super) epoch: u32,
    /// The number of `ELECTION` messages sent in that epoch.
    pub(super) elections: u32,
    /// The number of `OK` messages sent in that epoch.
    pub(super) oks: u32,
    /// The number of `COORDINATOR` or `ELECTED` messages sent in that epoch.
    pub(super) announcements: u32,
    /// The ids sent around the ring in that epoch, at most one per node.
    pub(super) trails: Vec<IdProgress>,
    /// The random number that each node last drew, which a crashed node has forgotten.
    pub(super) numbers: VecMap<NodeId, u32>,
    /// The number with which each node last compared its own, if the nodes compare pairwise.
    pub(super) compared: VecMap<NodeId, u32>,
    /// The last deleted znode that was being watched.
    pub(super) deleted_path: String,
    /// The candidates that were notified of its deletion.
    pub(super) woken: VecSet<NodeId>,
    /// The number of epochs in which a candidate of the service has become leader.
    pub(super) leaderships: u32,
}

impl History {
    /// Resets the history if `epoch` is new, and returns whether `epoch` is the latest.
    fn enter(&mut self, epoch: u32) -> bool {
        if epoch > self.epoch {
            *self = Self { epoch, ..Self::default() };
        }
        epoch == self.epoch
    }

    fn record_note(&mut self, node: NodeId, note: &Note) {
        match *note {
            Note::Drew { number } => {
                self.numbers.insert(node, number);
                self.compared.remove(&node);
            }
            Note::Leads { epoch } if epoch > self.epoch => {
                self.epoch = epoch;
                self.leaderships = self.leaderships.saturating_add(1);
            }
            Note::StartedRing { epoch, id } if self.enter(epoch) => {
                self.trails.retain(|trail| trail.origin != node);
                self.trails.push(IdProgress { origin: node, id, hops: 0, is_discarded: false });
            }
            Note::Service(ServiceNote::WatchFired {
                client,
                ref path,
                change: WatchedChange::Deleted,
                ..
            }) => {
                if *path != self.deleted_path {
                    self.deleted_path = path.clone();
                    self.woken = VecSet::new();
                }
                self.woken.insert(client);
            }
            _ => {}
        }
    }
}

impl faultscope_sim::History<Election> for History {
    fn record(&mut self, world: World<'_>, step: Step<'_>) {
        let Some(node) = step.node else { return };
        for note in step.notes() {
            self.record_note(node, note);
            if let (Note::Overwrote { .. }, Some(&Message::Number { value })) = (note, step.delivered()) {
                self.compared.insert(node, value);
            }
        }
        for sent in step.sent() {
            let count = match *sent.body {
                Message::Election { epoch, .. } if self.enter(epoch) => &mut self.elections,
                Message::Ok { epoch } if self.enter(epoch) => &mut self.oks,
                Message::Coordinator { epoch } | Message::Elected { epoch, .. } if self.enter(epoch) => {
                    &mut self.announcements
                }
                _ => continue,
            };
            *count = count.saturating_add(1);
        }
        if let Some(&Message::Election { epoch, id }) = step.delivered()
            && epoch == self.epoch
            && let Some(trail) = self.trails.iter_mut().find(|trail| trail.id == id)
        {
            // Measure the distance instead of counting deliveries, which duplicates would inflate.
            let count = world.servers().len() as u16;
            trail.hops =
                trail.hops.max((node.number() + count - 1).saturating_sub(trail.origin.number()) % count + 1);
            trail.is_discarded |= step.notes().any(|note| matches!(note, Note::Swallowed { .. }));
        }
    }
}
