//! Rounds that test whether a follower keeps the updates that it has acknowledged.
//!
//! A leader soon resends whatever a follower has lost. Each round therefore removes the leader just after a follower
//! has rewritten its log: for a snapshot of its own, for the leader's, in a conflict, or in a change of leader.

use std::ops::Range;

use faultscope_core::NodeId;
use faultscope_lab::coding_task::{ProbeKind, RoleChange};
use faultscope_sim::Action;

use super::Adversary;
use super::handovers::MAX_SNAPSHOT_INTERVAL;
use super::terms::MAX_LAST_UPDATES;
use super::traffic::Event;
use crate::FaultLevel;

/// The most updates that a pipeline has in progress. Each has its own item, so that none hides the loss of another.
const PIPELINE_DEPTH: usize = 4;
/// The number of updates that are sent without waiting for a snapshot. With more, a correct program that retries each
/// of them and resends its log each time can exceed the sandbox's limit on output.
const BURST_LENGTH: Range<u64> = 4..MAX_LAST_UPDATES + 1;

impl Adversary<'_> {
    /// Ends all faults, and waits until the update of a new item succeeds. Returns that item.
    pub(super) fn reunite(&mut self) -> usize {
        self.heal();
        self.release(&|_| true);
        self.wait(3 * self.round_trip_us);
        let item = self.new_item();
        self.insist(item, ProbeKind::Update);
        item
    }

    /// Lets the servers agree, and plays one of these rounds. Returns the server that led at first.
    pub(super) fn play_acknowledgements(&mut self) -> NodeId {
        self.reunite();
        let leader = self.serving_member();
        if !self.task.search.only_leader_serves && self.traffic.takes_snapshots && self.draws.one_in(5) {
            self.interrupt_forwarder(leader);
            return leader;
        }
        // Only an overwrite needs a restart, so the level below covers the other rounds as well.
        match self.draws.in_range(0..if self.level == FaultLevel::Crashes { 8 } else { 5 }) {
            0 => self.interrupt_pipeline(leader),
            1 => self.delay_acknowledgements(leader),
            2 => self.interrupt_takeover(leader),
            3 => self.alternate_leaders(leader, MAX_LAST_UPDATES - 1),
            _ => self.overwrite_updates(leader),
        }
        leader
    }

    /// Keeps several updates in progress until a follower takes a snapshot, which thus covers only a part of its log.
    fn interrupt_pipeline(&mut self, leader: NodeId) {
        self.connect(leader);
        let witness = self.quorum[0];
        let mut slots = [(); PIPELINE_DEPTH].map(|()| (self.new_item(), None));
        let gap_us = self.draws.log_uniform(self.round_trip_us / 16..self.round_trip_us / 3);
        let length = match self.traffic.takes_snapshots {
            true => MAX_SNAPSHOT_INTERVAL,
            false => self.draws.in_range(BURST_LENGTH),
        };
        self.traffic.compacted.clear();
        let has_compacted = |it: &Self| it.traffic.compacted.contains(&witness);
        for turn in 0..length as usize {
            let (item, latest) = &mut slots[turn % PIPELINE_DEPTH];
            let is_free = |it: &Self| latest.is_none_or(|op| it.traffic.successes.contains(&op));
            self.wait_until(4 * self.round_trip_us, &|it| is_free(it) || has_compacted(it));
            if has_compacted(self) || !is_free(self) {
                break;
            }
            *latest = self.probe(leader, *item, ProbeKind::Update);
            self.wait_until(gap_us, &has_compacted);
        }
        self.silence(leader);
        self.rely_on(witness);
    }

    /// Makes a leader take its most advanced followers for the least advanced, and send them what they already have.
    fn delay_acknowledgements(&mut self, leader: NodeId) {
        let mut hold_answers = |adversary: &mut Self, event: &Event| {
            event.sent.iter().filter(|message| message.to == leader).for_each(|&it| adversary.hold(it));
            false
        };
        for _ in 0..self.draws.in_range(BURST_LENGTH) {
            self.request(leader, ProbeKind::Update);
        }
        self.wait_for(2 * self.round_trip_us, &mut hold_answers);
        self.connect(leader);
        let (quorum, item) = (self.quorum.clone(), self.new_item());
        self.probe(leader, item, ProbeKind::Update);
        self.wait_for(2 * self.round_trip_us, &mut hold_answers);
        self.release(&|message| !quorum.contains(&message.from));
        self.wait_for(4 * self.round_trip_us, &mut |adversary, event| {
            hold_answers(adversary, event);
            event.has_written && event.node == Some(quorum[0])
        });
        self.silence(leader);
        self.rely_on(quorum[0]);
    }

    /// Has a successor replace a leader's last updates with about as many, which the successor's voters never get.
    fn overwrite_updates(&mut self, leader: NodeId) {
        self.separate(self.peers(leader));
        let count = if self.draws.one_in(4) { 2 } else { 1 };
        for _ in 0..count {
            self.update(leader);
        }
        let Some(successor) = self.await_takeover() else { return };
        self.join_minority(successor, successor);
        // A new leader may add an entry of its own.
        for _ in self.draws.in_range(0..2)..count {
            self.update(successor);
        }
        self.wait(5 * self.round_trip_us);
        self.rely_on(leader);
    }

    /// Removes a successor as soon as a follower has written something for it. The first of each kind of rare message may
    /// be late, so that a follower misses a step of the change. Or a follower is far behind, and gets only a snapshot.
    fn interrupt_takeover(&mut self, leader: NodeId) {
        let has_laggard = self.traffic.takes_snapshots && self.draws.one_in(2);
        if has_laggard {
            self.connect(leader);
            self.advance(leader);
        }
        self.separate(self.peers(leader));
        let (mut kinds, mut successor) = (Vec::new(), None);
        self.wait_for(2 * self.election_timeout_us, &mut |adversary, event| {
            if let Some(&(_, name)) = event.rare.first().filter(|(_, name)| !kinds.contains(name)) {
                kinds.push(name);
                if !has_laggard && adversary.draws.one_in(2) {
                    event.rare.iter().for_each(|&(message, _)| adversary.hold(message));
                }
            }
            successor = event.node.filter(|_| event.role_change == Some(RoleChange::Takeover));
            successor.is_some()
        });
        let Some(successor) = successor else { return };
        self.wait_for(6 * self.round_trip_us, &mut |_, event| {
            event.has_written && event.node != Some(successor) && event.node != Some(leader)
        });
        self.separate(self.peers(successor));
        self.await_successor(None);
    }

    /// Cuts off a follower that has forwarded an update, until that is overwritten and in a snapshot. The follower may
    /// then forward it again.
    fn interrupt_forwarder(&mut self, leader: NodeId) {
        let Some(follower) = self.shuffle(self.peers(leader)).pop() else { return };
        let item = self.new_item();
        self.probe(follower, item, ProbeKind::Update);
        self.wait_for(2 * self.round_trip_us, &mut |_, event| {
            event.has_written && event.node == Some(leader)
        });
        self.separate(self.peers(follower));
        self.insist(item, ProbeKind::Query);
        self.insist(item, ProbeKind::Update);
        self.advance(leader);
        self.heal();
        self.wait(self.election_timeout_us / 4);
        let query = self.probe(follower, item, ProbeKind::Query);
        self.await_reply(query);
    }

    /// Lets a leader receive the outstanding acknowledgements and answer its clients, but reach no other server.
    pub(super) fn silence(&mut self, leader: NodeId) {
        if self.servers.len() > 1 {
            self.act(Action::Partition { from: vec![leader], to: self.peers(leader), one_way: true });
        }
        self.release(&|message| message.to == leader);
        self.wait(self.round_trip_us);
    }
}
