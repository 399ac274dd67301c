//! Sequences of elections that chance rarely provides: a tie, late votes, two leaders in turn, and a successor after
//! reordered messages. They work best if servers report when they stand and when they win.

use faultscope_core::NodeId;
use faultscope_lab::coding_task::{ProbeKind, RoleChange};
use faultscope_sim::Action;

use super::Adversary;
use super::terms::MAX_LAST_UPDATES;
use super::traffic::Event;
use crate::FaultLevel;

impl Adversary<'_> {
    /// Silences a leader, which can still vote later, and makes two servers stand for one term.
    pub(super) fn disturb_election(&mut self, mut leader: NodeId) {
        self.heal();
        if self.is_mixed() {
            // A server that is behind can win no election. Its return may itself cause one.
            self.wait(4 * self.round_trip_us);
            let item = self.current_item();
            self.insist(item, ProbeKind::Query);
            self.wait(2 * self.round_trip_us);
            leader = self.serving_member();
        }
        self.act(Action::Partition { from: vec![leader], to: self.peers(leader), one_way: true });
        let campaign = self.wait_for(self.election_timeout_us, &mut |_, event| {
            event.role_change == Some(RoleChange::Campaign) && event.node != Some(leader)
        });
        if let Some((first, campaign)) = campaign.and_then(|event| Some((event.node?, event))) {
            if self.draws.one_in(3) { self.delay_votes(first) } else { self.delay_requests(first, &campaign) }
        }
        self.heal();
        self.release(&|_| true);
    }

    /// Gives a leader and its successor an update each that they cannot pass on, and then lets each lead again, as in
    /// Figure 8 of Ongaro and Ousterhout (2014). A bare majority can elect only its most up-to-date member.
    ///
    /// With a `backlog` of further updates, the first passes on only one batch, which may end before any entry of its new term.
    pub(super) fn alternate_leaders(&mut self, first: NodeId, backlog: u64) {
        self.separate(self.peers(first));
        for _ in 0..=backlog {
            self.update(first);
        }
        let Some(second) = self.await_takeover() else { return };
        let mut voters = self.shuffle(self.peers(first));
        voters.retain(|&server| server != second);
        voters.truncate(self.servers.len() / 2);
        self.separate([&voters[..], &[first]].concat());
        self.update(second);
        if self.await_takeover().is_some() {
            if backlog == 0 {
                // Without a new request, the leader only passes on what it has inherited.
                self.wait_between(3 * self.round_trip_us..8 * self.round_trip_us);
            } else {
                let mut waiting = voters.clone();
                self.wait_for(8 * self.round_trip_us, &mut |_, event| {
                    waiting.retain(|&voter| !event.has_written || event.node != Some(voter));
                    waiting.is_empty()
                });
                self.silence(first);
            }
            self.separate([&voters[..], &[second]].concat());
            self.query_successor();
        }
    }

    /// Lets a leader pass updates on to one follower only, lose them to a successor, and lead again with another
    /// follower. What it knew about the first no longer holds. Returns that leader.
    pub(super) fn reelect_leader(&mut self) -> NodeId {
        let leader = self.serving_member();
        let mut peers = self.shuffle(self.peers(leader));
        self.separate(peers[1..].to_vec());
        for _ in 0..MAX_LAST_UPDATES {
            self.update(leader);
        }
        let Some(successor) = self.await_takeover().filter(|&it| it != leader) else { return leader };
        self.heal();
        self.update(successor);
        self.wait(5 * self.round_trip_us);
        self.provoke_campaign(leader, successor);
        if self.await_takeover() == Some(leader) {
            peers.pop();
            self.separate(peers);
            self.update(leader);
            self.query_successor();
        }
        leader
    }

    /// Delivers the messages that carry an update only after a later one has succeeded, and the leader is gone.
    pub(super) fn reorder_updates(&mut self, leader: NodeId) {
        self.heal();
        self.update(leader);
        self.wait_for(2 * self.round_trip_us, &mut |adversary, event| {
            adversary.hold_around(leader, event);
            false
        });
        let update = self.update(leader);
        self.await_reply(update);
        self.separate(self.peers(leader));
        self.release(&|message| message.from == leader);
        self.query_successor();
    }

    fn query_successor(&mut self) {
        let query = self.await_takeover().and_then(|leader| self.request(leader, ProbeKind::Query));
        self.await_reply(query);
    }

    pub(super) fn await_takeover(&mut self) -> Option<NodeId> {
        let is_takeover = &mut |_: &mut Self, event: &Event| event.role_change == Some(RoleChange::Takeover);
        self.wait_for(2 * self.election_timeout_us, is_takeover)?.node
    }

    /// Holds the messages that a step sends to or from a server.
    fn hold_around(&mut self, server: NodeId, event: &Event) {
        for &message in event.sent.iter().filter(|message| [message.from, message.to].contains(&server)) {
            self.hold(message);
        }
    }

    /// Delivers a candidate's votes only once it stands for the next term, which another server wins.
    fn delay_votes(&mut self, candidate: NodeId) {
        self.wait_for(self.round_trip_us / 2, &mut |adversary, event| {
            if event.node != Some(candidate) {
                adversary.hold_around(candidate, event);
            }
            false
        });
        self.heal();
        let (mut has_retried, mut has_rival) = (false, false);
        self.wait_for(2 * self.election_timeout_us, &mut |adversary, event| {
            let is_own = event.node == Some(candidate);
            if is_own
                && event.role_change == Some(RoleChange::Campaign)
                && !std::mem::replace(&mut has_retried, true)
            {
                adversary.release(&|message| message.to == candidate);
            }
            adversary.hold_around(candidate, event);
            has_rival |= !is_own && event.role_change == Some(RoleChange::Takeover);
            has_retried && has_rival
        });
        let rival = self.traffic.leader.filter(|&leader| leader != candidate);
        if let Some(rival) = rival.filter(|_| !self.traffic.has_exact_role_changes()) {
            self.partition(vec![candidate], vec![rival]);
            self.update_both(candidate, rival);
        }
    }

    /// Gives an update to each of two servers that may lead the same term. Without reports, only that shows them.
    fn update_both(&mut self, first: NodeId, second: NodeId) {
        self.update(first);
        let update = self.update(second);
        self.await_reply(update);
    }

    /// Holds a candidate's requests until a rival stands too. The rival's arrive only after the first has won, and
    /// perhaps after the voters have restarted.
    fn delay_requests(&mut self, winner: NodeId, campaign: &Event) {
        self.hold_around(winner, campaign);
        let rival = self.wait_for(self.election_timeout_us, &mut |adversary, event| {
            let is_rival = event.role_change == Some(RoleChange::Campaign) && event.node != Some(winner);
            adversary.hold_around(event.node.filter(|_| is_rival).unwrap_or(winner), event);
            is_rival
        });
        let Some(loser) = rival.and_then(|event| event.node) else { return };
        let mut exclude_loser = |adversary: &mut Self, event: &Event| {
            adversary.hold_around(loser, event);
            event.role_change == Some(RoleChange::Takeover)
        };
        self.heal();
        self.release(&|message| message.from == winner && message.to != loser);
        let takeover = self.wait_for(self.round_trip_us, &mut exclude_loser);
        let needs_commits = !self.traffic.has_exact_role_changes();
        if let Some(takeover) = takeover.filter(|_| needs_commits) {
            self.hold_around(winner, &takeover);
        }
        // The voters may or may not hear from the winner first.
        let lead_us = self.draws.in_range(0..self.round_trip_us / 2);
        self.wait_for(lead_us, &mut exclude_loser);
        if self.level == FaultLevel::Crashes && (needs_commits || self.draws.one_in(2)) {
            let voters = self.peers(loser).into_iter().filter(|&server| server != winner || !needs_commits);
            voters.for_each(|server| self.restart(server));
            self.wait_for(self.round_trip_us / 4, &mut exclude_loser);
        }
        if needs_commits {
            self.partition(vec![winner], vec![loser]);
        }
        self.release(&|message| message.from == loser);
        self.wait(self.round_trip_us);
        if needs_commits {
            self.update_both(winner, loser);
        }
    }
}
