//! The faults for a program with a leader: one leader after another, each with a quorum of the adversary's choice.
//!
//! Replication bugs need several changes of leader, each within milliseconds of an event, which independent random
//! faults almost never provide. As in Twins (Bano et al., OPODIS 2021), a run is therefore a series of terms. Each draws
//! whom its leader reaches, how far it gets, how it is deposed and who should succeed it.

use faultscope_core::NodeId;
use faultscope_lab::coding_task::{ProbeKind, RoleChange};

use super::Adversary;
use super::traffic::Event;
use crate::FaultLevel;

/// The most updates that a deposed leader gets. They make its log longer than its successor's.
pub(super) const MAX_LAST_UPDATES: u64 = 7;

impl Adversary<'_> {
    /// Plays the term of the current leader, until it has a successor. `former` is its predecessor. Returns that leader.
    pub(super) fn play_term(&mut self, former: Option<NodeId>) -> NodeId {
        let leader = self.traffic.leader.unwrap_or_else(|| self.any_server());
        // A leader that is deposed at once has told nobody of its victory.
        let has_led = !self.draws.one_in(3);
        if has_led {
            self.lead(leader, former);
            if self.draws.one_in(5) {
                self.lead(leader, former);
            }
        }
        let is_scripted = match self.traffic.has_exact_role_changes() {
            true => self.draws.in_range(0..5) < 2,
            false => self.is_mixed() && self.draws.one_in(5),
        };
        if is_scripted {
            match self.draws.in_range(0..5) {
                0 => self.alternate_leaders(leader, 0),
                1 => self.reorder_updates(leader),
                _ => self.disturb_election(leader),
            }
            return leader;
        }
        let favorite = match self.level == FaultLevel::Crashes && self.draws.one_in(5) {
            true => {
                self.restart(leader);
                self.connect(leader);
                None
            }
            false => self.depose(leader, former, has_led),
        };
        self.await_successor(favorite);
        leader
    }

    /// Lets a leader work with the servers that elected it, with another majority, or with all servers.
    fn lead(&mut self, leader: NodeId, former: Option<NodeId>) {
        match self.draws.in_range(0..8) {
            0 => self.heal(),
            1..4 => self.connect(leader),
            _ => {}
        }
        if self.draws.one_in(4) {
            let idle_us = self.draws.log_uniform(self.round_trip_us..5 * self.round_trip_us);
            self.wait(idle_us);
        }
        if self.draws.one_in(3) {
            self.hold_round(leader);
        }
        if self.draws.one_in(5) {
            let items = self.items.len().saturating_sub(3)..self.items.len();
            let queries: Vec<u64> =
                items.filter_map(|item| self.probe(leader, item, ProbeKind::Query)).collect();
            self.await_reply(queries.last().copied());
        }
        if self.draws.one_in(4) {
            // Without a new request, a leader only passes on what it has inherited.
            return self.wait(2 * self.round_trip_us);
        }
        let server = self.draws.choose(&self.quorum).filter(|_| self.draws.one_in(6)).unwrap_or(leader);
        let update = self.update(server);
        self.await_reply(update);
        // The predecessor may still believe that it leads, especially if late answers reach it now.
        if let Some(former) = former.filter(|&former| former != leader)
            && (self.holds_message_to(former) || self.draws.one_in(2))
        {
            let kind = if self.draws.one_in(4) { ProbeKind::Update } else { ProbeKind::Query };
            self.request(former, kind);
            self.wait(self.round_trip_us / 2);
            self.release(&|message| message.to == former);
        }
    }

    /// Holds about half of the leader's next messages and of their answers.
    fn hold_round(&mut self, leader: NodeId) {
        let mut hold_some = |adversary: &mut Self, event: &Event| {
            for &message in event.sent.iter().filter(|message| [message.from, message.to].contains(&leader)) {
                if adversary.draws.one_in(2) {
                    adversary.hold(message);
                }
            }
            false
        };
        let mut is_round = |_: &mut Self, event: &Event| event.node == Some(leader) && !event.sent.is_empty();
        if let Some(round) = self.wait_for(3 * self.round_trip_us, &mut is_round) {
            hold_some(self, &round);
            self.wait_for(self.round_trip_us / 2 + self.round_trip_us / 16, &mut hold_some);
        }
    }

    /// Leaves a leader without a majority, and with updates that it cannot commit. Returns the server that should
    /// succeed it, if that matters.
    fn depose(&mut self, leader: NodeId, former: Option<NodeId>, has_led: bool) -> Option<NodeId> {
        let mut quorum = self.rank_peers(leader);
        if !self.draws.one_in(4) {
            quorum.truncate(self.servers.len().div_ceil(2));
        }
        // A server that leads twice must not rely on what it knew the first time.
        let returning = former.filter(|former| quorum.contains(former) && !self.draws.one_in(3));
        let favorite = returning.or_else(|| self.draws.choose(&quorum)).filter(|_| !self.draws.one_in(4));
        let restarts_quorum = self.level == FaultLevel::Crashes && self.draws.one_in(3);
        if let Some(favorite) = favorite.filter(|_| has_led && !restarts_quorum && self.draws.one_in(2)) {
            self.provoke_campaign(favorite, leader);
        }
        self.separate(quorum);
        if self.draws.one_in(2) {
            self.release(&|message| message.from == leader);
        }
        // A series of updates matters most if the leader can still pass it on to a minority.
        let has_followers = self.quorum.len() + 1 < self.servers.len();
        let is_series = self.draws.in_range(0..3) <= u64::from(has_followers);
        let updates = if is_series { 3..MAX_LAST_UPDATES + 1 } else { 1..2 };
        if !self.draws.one_in(4) {
            for _ in 0..self.draws.in_range(updates) {
                self.update(leader);
            }
        }
        if self.level == FaultLevel::Crashes && self.draws.one_in(4) {
            let delay_us = self.draws.log_uniform(self.round_trip_us / 2..3 * self.round_trip_us);
            self.wait(delay_us);
            self.restart(leader);
        }
        let restarts_all = !self.draws.one_in(3);
        for server in self.quorum.clone() {
            if restarts_quorum && (restarts_all || self.draws.one_in(2)) {
                self.restart(server);
            }
        }
        favorite
    }

    /// Makes a server the first to lose the leader, and so the first to time out. Firing its timer would be clock skew.
    pub(super) fn provoke_campaign(&mut self, server: NodeId, leader: NodeId) {
        self.heal();
        self.partition(vec![leader], vec![server]);
        self.wait_for(self.election_timeout_us, &mut |_, event| {
            event.node == Some(server) && event.role_change == Some(RoleChange::Campaign)
        });
    }

    /// Waits until a member of the quorum takes over. May hold the votes for the first rival of the favourite.
    pub(super) fn await_successor(&mut self, favorite: Option<NodeId>) {
        let (mut may_veto, mut rival) = (favorite.is_some() && self.draws.one_in(2), None);
        let takeover = self.wait_for(self.election_timeout_us, &mut |adversary, event| {
            let change =
                event.role_change.filter(|_| event.node.is_some_and(|it| adversary.quorum.contains(&it)));
            if change == Some(RoleChange::Campaign) {
                rival = event.node.filter(|_| may_veto && event.node != favorite);
                may_veto &= rival.is_none();
            }
            for &vote in event.sent.iter().filter(|message| Some(message.to) == rival) {
                adversary.hold(vote);
            }
            change == Some(RoleChange::Takeover)
        });
        if takeover.is_none() {
            self.traffic.leader = self.draws.choose(&self.quorum);
        }
    }
}
