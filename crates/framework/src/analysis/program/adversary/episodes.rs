//! Short sequences of faults around the leader.
//!
//! Replication bugs need several faults in the right order, each within milliseconds of an event, which independent
//! random faults almost never provide. Each episode sets up one situation that every protocol must survive, draws the
//! timing at random, and repairs its faults.

use std::ops::Range;

use faultscope_core::NodeId;
use faultscope_sim::{Action, Latency, LinkSelector, MessageId, Step};

use super::traffic::Traffic;
use super::{Adversary, REQUEST_US};
use crate::analysis::program::FaultLevel;
use crate::lab::coding_task::Probe;

/// The delay of a late message, in microseconds.
const LATE_US: Range<u64> = 300_000..1_500_000;
/// The time that a quick restart takes, in microseconds.
const RESTART_US: Range<u64> = 1_000..20_000;
/// The number of operations after which a log no longer fits in a typical batch.
const LONG_LOG: u64 = 56;

#[derive(Clone, Copy)]
enum Episode {
    SlowLinks,
    LateMessages,
    DeposedLeader,
    ShortTerms,
    LateAnswers,
    ForgetfulVoter,
    StaleReplica,
}

/// Returns the messages that a server sent to servers in a step.
fn messages_to_servers(step: &Step) -> impl Iterator<Item = MessageId> {
    let messages =
        step.sent.iter().map(|sent| MessageId { from: sent.from, to: sent.to, ordinal: sent.ordinal });
    messages.filter(|message| !message.from.is_client() && !message.to.is_client())
}

impl Adversary<'_> {
    /// Plays the level's episodes in turn until `window_us` has passed.
    pub(super) fn play_episodes(&mut self, window_us: u64) {
        use Episode::{
            DeposedLeader, ForgetfulVoter, LateAnswers, LateMessages, ShortTerms, SlowLinks, StaleReplica,
        };
        // The lengths are odd, so that the seeds of this strategy begin with each episode in turn.
        let episodes: &[Episode] = match self.level {
            FaultLevel::None | FaultLevel::Loss => &[SlowLinks, LateMessages, SlowLinks],
            FaultLevel::Partitions => &[
                DeposedLeader,
                ShortTerms,
                LateMessages,
                DeposedLeader,
                LateAnswers,
                DeposedLeader,
                SlowLinks,
            ],
            FaultLevel::Crashes => &[
                ForgetfulVoter,
                LateMessages,
                StaleReplica,
                ForgetfulVoter,
                ShortTerms,
                LateAnswers,
                DeposedLeader,
            ],
        };
        let end_us = self.now_us + window_us;
        for episode in episodes.iter().cycle().skip((self.trial.seed % episodes.len() as u64) as usize) {
            self.wait_between(REQUEST_US..2 * REQUEST_US);
            match episode {
                SlowLinks => self.slow_links(),
                LateMessages => self.late_messages(),
                DeposedLeader => self.deposed_leader(),
                ShortTerms => self.short_terms(),
                LateAnswers => self.late_answers(),
                ForgetfulVoter => self.forgetful_voter(),
                StaleReplica => self.stale_replica(),
            }
            if self.now_us >= end_us {
                break;
            }
        }
    }

    /// Makes about half of the links between servers slow and erratic.
    fn slow_links(&mut self) {
        let latency_us = 0..self.draws.in_range(LATE_US);
        for from in self.servers.clone() {
            for to in self.peers(from) {
                if self.draws.one_in(2) {
                    self.slow_link(from, to, latency_us.clone());
                }
            }
        }
        self.wait_between(1_000_000..2_000_000);
        self.act(Action::Restore);
    }

    /// Delays one round of the leader's messages. If the level allows, the leader fails just before they arrive.
    fn late_messages(&mut self) {
        let leader = self.leader();
        self.update(leader);
        let is_round = |step: &Step| messages_to_servers(step).any(|message| message.from == leader);
        let Some(step) = self.wait_for(self.patience_us, &|_, step| is_round(step)) else { return };
        let by_us = self.draws.in_range(LATE_US.start..LATE_US.end / 2);
        for message in messages_to_servers(&step) {
            self.act(Action::Delay { message, by_us });
        }
        self.update(leader);
        self.wait_between(by_us - REQUEST_US / 2..by_us);
        if self.level >= FaultLevel::Partitions {
            let updated_us = self.now_us;
            let repair = self.remove(leader);
            let successor = self.await_takeover();
            self.probe(successor, updated_us, Probe::Query);
            self.wait(REQUEST_US);
            self.act(repair);
        }
    }

    /// Isolates the leader after it has passed on an update, and lets it return as soon as it has a successor.
    fn deposed_leader(&mut self) {
        let (leader, updated_us) = (self.leader(), self.now_us);
        self.update(leader);
        self.await_replication(leader);
        self.isolate(leader);
        let successor = self.await_takeover();
        self.probe(successor, updated_us, Probe::Query);
        if self.draws.one_in(3) {
            self.update(successor);
            self.wait(REQUEST_US);
            self.probe(leader, self.now_us, Probe::Query);
            self.wait(REQUEST_US);
        }
        self.act(Action::Heal);
    }

    /// Isolates one leader after another, each with an update that it cannot pass on. The third gets time to repair
    /// its followers' logs. Figure 8 of Ongaro and Ousterhout (2014) is such a run.
    fn short_terms(&mut self) {
        let mut leader = self.leader();
        for term in 0..3 {
            if term == 2 {
                // A new request would commit the older entries with it.
                self.partition(self.execution.run.config().clients.to_vec(), self.servers.clone());
                self.await_replication(leader);
                self.wait(self.trial.settings.round_trip_us());
            }
            self.act(Action::Heal);
            self.isolate(leader);
            self.update(leader);
            leader = self.await_takeover();
        }
        self.update(leader);
        self.wait(REQUEST_US);
        self.act(Action::Heal);
    }

    /// Deposes the leader, and withholds the answers to the first candidate until its next attempt.
    fn late_answers(&mut self) {
        let leader = self.leader();
        self.isolate(leader);
        let is_campaign = |step: &Step| step.node != Some(leader) && messages_to_servers(step).count() > 1;
        let candidate =
            self.wait_for(self.patience_us, &|_, step| is_campaign(step)).and_then(|step| step.node);
        self.act(Action::Heal);
        let Some(candidate) = candidate else { return };
        let (end_us, mut held) = (self.now_us + self.trial.settings.round_trip_us(), Vec::new());
        let answer = |step: &Step| messages_to_servers(step).find(|message| message.to == candidate);
        while let Some(step) =
            self.wait_for(end_us.saturating_sub(self.now_us), &|_, step| answer(step).is_some())
        {
            held.extend(answer(&step).inspect(|&message| self.act(Action::Hold(message))));
        }
        self.isolate(candidate);
        self.wait_for(self.patience_us, &|_, step| step.node == Some(candidate) && is_campaign(step));
        for message in held {
            self.act(Action::Release(message));
        }
        for _ in 0..2 {
            self.probe_all(self.now_us, Probe::Update);
            self.wait(REQUEST_US);
        }
        self.act(Action::Heal);
    }

    /// Makes the restarted leader the only connection between two halves of the other servers. It restarts again once it
    /// has answered one half, and hears from the other half next.
    fn forgetful_voter(&mut self) {
        let voter = self.leader();
        let peers = self.peers(voter);
        let (left, right) = peers.split_at(peers.len() / 2);
        self.restart(voter);
        self.partition(left.to_vec(), right.to_vec());
        let answer = |step: &Step| messages_to_servers(step).find(|message| message.from == voter);
        let step = self.wait_for(self.patience_us, &|_, step| answer(step).is_some());
        if let Some(message) = step.as_ref().and_then(answer) {
            self.slow_link(message.to, voter, LATE_US.start..2 * REQUEST_US);
        }
        self.restart(voter);
        self.wait(2 * REQUEST_US);
        self.act(Action::Restore);
        self.probe_all(self.now_us, Probe::Update);
        self.wait(REQUEST_US);
        self.act(Action::Heal);
    }

    /// Keeps a leader with an unfinished update away for two terms of a long log, and then restarts it.
    fn stale_replica(&mut self) {
        self.wait_for(4_000_000, &|traffic, _| traffic.successes >= LONG_LOG);
        let stale = self.leader();
        self.isolate(stale);
        self.update(stale);
        let successor = self.await_takeover();
        self.update(successor);
        self.wait(REQUEST_US);
        self.restart(successor);
        let successor = self.await_takeover();
        self.update(successor);
        self.wait(REQUEST_US);
        self.restart(stale);
        self.act(Action::Heal);
    }

    /// Waits until another server has stored something from `leader`.
    fn await_replication(&mut self, leader: NodeId) {
        self.wait_for(3 * REQUEST_US, &|_, step| step.from == Some(leader) && step.writes > 0);
    }

    /// Returns the leader or the busiest server, or any server if they do not communicate.
    fn leader(&mut self) -> NodeId {
        let any = self.servers[self.draws.in_range(0..self.servers.len() as u64) as usize];
        self.traffic.leader().unwrap_or(any)
    }

    /// Waits for a server to take over, and returns it. If none does in time, returns any server.
    fn await_takeover(&mut self) -> NodeId {
        let step = self.wait_for(self.patience_us, &Traffic::is_takeover);
        let any = self.servers[self.draws.in_range(0..self.servers.len() as u64) as usize];
        step.and_then(|step| step.node).unwrap_or(any)
    }

    fn update(&mut self, server: NodeId) {
        self.probe(server, self.now_us, Probe::Update);
    }

    fn restart(&mut self, node: NodeId) {
        self.act(Action::Crash { node, keep: 0 });
        self.wait_between(RESTART_US);
        self.act(Action::Restart(node));
    }

    pub(super) fn slow_link(&mut self, from: NodeId, to: NodeId, latency_us: Range<u64>) {
        self.act(Action::Latency {
            links: LinkSelector::One { from, to },
            latency: Latency::uniform(latency_us),
        });
    }
}
