//! Rounds aimed at what a leader wrongly takes for granted: that it still leads, or that a follower has its snapshot.
//!
//! Any other fault or request tends to correct the leader, so they play without interference, before a lasting fault.

use faultscope_core::NodeId;
use faultscope_core::collections::VecSet;
use faultscope_lab::coding_task::{ProbeKind, RoleChange};
use faultscope_sim::Action;

use super::Adversary;
use super::handovers::MAX_SNAPSHOT_INTERVAL;
use crate::variation::FIRST_VARIED_SEED;
use crate::{CheckPlan, DEFAULT_SEEDS, FaultLevel};

impl Adversary<'_> {
    /// Returns whether the run's rounds are these. The varied seeds suit them, because most have few other requests.
    pub(super) fn is_aimed(&self) -> bool {
        let (seed, plan) = (self.trial.seed, CheckPlan::new(self.trial.variant, &self.trial.settings));
        self.task.search.has_keys
            && self.level >= FaultLevel::Partitions
            && self.servers.len() >= 3
            && seed.is_multiple_of(4)
            && (seed % DEFAULT_SEEDS >= FIRST_VARIED_SEED || plan.seeds <= FIRST_VARIED_SEED)
    }

    /// Lets the servers agree, and plays one of these rounds. Returns the server that led at first.
    pub(super) fn play_aimed_round(&mut self) -> NodeId {
        let (item, leader) = (self.reunite(), self.serving_member());
        let may_take_snapshots =
            self.traffic.takes_snapshots || (self.traffic.successes.len() as u64) < MAX_SNAPSHOT_INTERVAL;
        if self.level == FaultLevel::Crashes && self.trial.seed.is_multiple_of(8) && may_take_snapshots {
            self.restart_after_snapshot(leader, item);
        } else if self.draws.one_in(4) {
            self.read_stranded_update(leader, item);
        } else {
            self.read_at_deposed_leader(leader, item);
        }
        leader
    }

    /// Reads an update that the leader cannot pass on, while any lease lasts, and then reads at its successor.
    fn read_stranded_update(&mut self, leader: NodeId, item: usize) {
        self.separate(self.peers(leader));
        self.probe(leader, item, ProbeKind::Update);
        self.wait(self.round_trip_us / 2);
        self.probe(leader, item, ProbeKind::Query);
        self.await_successor(None);
        self.insist(item, ProbeKind::Query);
    }

    /// Reads at a leader just after its successor's first update. Either the successor is early, or the last
    /// acknowledgements are late.
    fn read_at_deposed_leader(&mut self, leader: NodeId, item: usize) {
        if self.draws.one_in(2) {
            self.await_early_rival(leader);
        } else {
            let mut followers = VecSet::new();
            self.wait_for(self.election_timeout_us / 2, &mut |adversary, event| {
                for &message in event.sent.iter().filter(|it| event.is_answer && it.to == leader) {
                    adversary.hold(message);
                    followers.insert(message.from);
                }
                followers.len() >= adversary.servers.len() / 2
            });
        }
        self.separate(self.peers(leader));
        self.await_successor(None);
        self.insist(item, ProbeKind::Update);
        self.release(&|_| true);
        let query = self.probe(leader, item, ProbeKind::Query);
        self.await_reply(query);
    }

    /// Makes one follower stand for election while the others renew the lease. They may then restart, and forget it.
    fn await_early_rival(&mut self, leader: NodeId) {
        let mut voters = self.shuffle(self.peers(leader));
        let rival = voters.pop();
        self.partition(vec![leader], Vec::from_iter(rival));
        self.wait_for(self.election_timeout_us, &mut |_, event| {
            event.node == rival && event.role_change == Some(RoleChange::Campaign)
        });
        if self.level == FaultLevel::Crashes {
            voters.into_iter().for_each(|voter| self.restart(voter));
        }
    }

    /// Restarts a follower as soon as it has acknowledged a snapshot, and makes the same leader depend on it.
    fn restart_after_snapshot(&mut self, leader: NodeId, item: usize) {
        // Behind a partition, the minority would raise its term, and a new leader would send the snapshot again.
        let minority = self.shuffle(self.peers(leader)).split_off(self.servers.len() / 2);
        minority.iter().for_each(|&server| self.act(Action::crash(server)));
        self.quorum.retain(|server| !minority.contains(server));
        self.traffic.compacted.clear();
        self.count_until(MAX_SNAPSHOT_INTERVAL, Some(leader));
        self.join_minority(leader, leader);
        minority.iter().for_each(|&server| self.act(Action::Restart(server)));
        let (witness, mut is_sent) = (minority[0], false);
        self.wait_for(self.election_timeout_us / 2, &mut |_, event| {
            is_sent |= event.rare.iter().any(|(message, _)| message.to == witness);
            is_sent && event.is_answer && event.node == Some(witness)
        });
        self.restart(witness);
        self.insist(item, ProbeKind::Update);
    }
}
