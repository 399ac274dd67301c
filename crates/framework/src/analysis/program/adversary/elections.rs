//! Sequences of elections that chance rarely provides: a tie, late votes, two leaders in turn, and a successor after
//! reordered messages. They need to know exactly when a server stands and when it wins.

use faultscope_core::NodeId;
use faultscope_lab::coding_task::{ProbeKind, RoleChange};
use faultscope_sim::Action;

use super::Adversary;
use super::traffic::Event;
use crate::analysis::program::FaultLevel;

impl Adversary<'_> {
    /// Silences a leader, which can still vote later, and makes two servers stand for one term.
    pub(super) fn disturb_election(&mut self, leader: NodeId) {
        self.heal();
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
    pub(super) fn alternate_leaders(&mut self, first: NodeId) {
        self.separate(self.peers(first));
        self.update(first);
        let Some(second) = self.await_takeover() else { return };
        let mut voters = self.shuffle(self.peers(first));
        voters.retain(|&server| server != second);
        voters.truncate(self.servers.len() / 2);
        self.separate([&voters[..], &[first]].concat());
        self.update(second);
        if self.await_takeover().is_some() {
            // Without a new request, the leader only passes on what it has inherited.
            self.wait_between(3 * self.round_trip_us..8 * self.round_trip_us);
            self.separate([&voters[..], &[second]].concat());
            self.query_successor();
        }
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

    fn await_takeover(&mut self) -> Option<NodeId> {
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
        self.wait_for(self.round_trip_us, &mut exclude_loser);
        // The voters may or may not hear from the winner first.
        let lead_us = self.draws.in_range(0..self.round_trip_us / 2);
        self.wait_for(lead_us, &mut exclude_loser);
        if self.level == FaultLevel::Crashes && self.draws.one_in(2) {
            self.peers(loser).into_iter().for_each(|server| self.restart(server));
            self.wait_for(self.round_trip_us / 4, &mut exclude_loser);
        }
        self.release(&|message| message.from == loser);
        self.wait(self.round_trip_us);
    }
}
