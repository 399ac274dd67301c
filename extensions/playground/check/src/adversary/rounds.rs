//! Chooses the kind and the number of rounds in a run that explores.

use faultscope_core::NodeId;

use super::Adversary;
use crate::FaultLevel;

/// The messages per server and second of its window after which a run begins no further round. A heartbeat every 50 ms
/// needs a third of them.
const MAX_MESSAGE_RATE: u64 = 100;
/// The size of a server's durable data beyond which a run gets no extra time. A program writes all of it every time.
const MAX_CHEAP_BYTES: usize = 3_000;

/// When a run stops beginning rounds.
pub(super) struct Budget {
    end_us: u64,
    /// The later end that applies while steps are cheap, in microseconds.
    extended_end_us: u64,
    max_messages: u64,
}

impl Adversary<'_> {
    /// Returns the budget for rounds that begin now, and should take `window_us / divisor`.
    pub(super) fn budget(&self, window_us: u64, divisor: u64) -> Budget {
        let duration_us = window_us / divisor;
        // Without partitions, a leader rarely changes, and more time would find little.
        let is_extended = self.is_mixed() && (self.has_leader || self.traffic.has_leader() != Some(true));
        let messages = window_us / 1_000 * self.servers.len() as u64 * MAX_MESSAGE_RATE / 1_000;
        Budget {
            end_us: self.now_us + if self.seeks_snapshots() { duration_us / 2 } else { duration_us },
            extended_end_us: self.now_us + duration_us + if is_extended { duration_us / 2 } else { 0 },
            max_messages: self.execution.run.head().world.messages_sent() + messages,
        }
    }

    pub(super) fn can_afford_round(&self, budget: &Budget) -> bool {
        let is_cheap = self.traffic.durable_bytes.values().all(|&bytes| bytes <= MAX_CHEAP_BYTES);
        self.now_us < if is_cheap { budget.extended_end_us } else { budget.end_us }
            && self.execution.run.head().world.messages_sent() < budget.max_messages
    }

    /// Plays one round. `former` is the server that led in the round before; returns the one that led in this.
    pub(super) fn play_round(&mut self, former: Option<NodeId>) -> Option<NodeId> {
        if self.is_aimed() {
            return Some(self.play_aimed_round());
        }
        let search = &self.task.search;
        if self.is_mixed() && search.has_keys && self.level >= FaultLevel::Partitions {
            if self.has_leader && self.tests_acknowledgements() {
                return Some(self.play_acknowledgements());
            }
            let handovers_in_16 = match (self.has_leader, self.traffic.takes_snapshots) {
                (true, true) => 8,
                (true, false) if self.seeks_snapshots() => 8,
                _ => 1,
            };
            if self.draws.in_range(0..16) < handovers_in_16 {
                return Some(self.play_handover());
            }
            if self.has_leader && self.draws.one_in(12) {
                return Some(self.interrupt_leader());
            }
            if self.has_leader && self.servers.len() >= 5 && self.draws.one_in(6) {
                return Some(self.reelect_leader());
            }
        }
        if self.has_leader {
            return Some(self.play_term(former));
        }
        if search.has_keys
            && self.level == FaultLevel::Crashes
            && self.tests_acknowledgements()
            && self.draws.one_in(3)
        {
            self.restart_acceptors();
            return None;
        }
        // Without keys of its own, a duel is often disturbed by the other clients.
        let choices = if search.has_keys { 21 } else { 64 };
        match (self.is_mixed() && !search.only_leader_serves).then(|| self.draws.in_range(0..choices)) {
            Some(0..12) => self.play_duel(),
            Some(12..16) => self.replay_answers(),
            Some(16) if self.level >= FaultLevel::Partitions => self.strand_update(),
            Some(17) if search.has_keys => self.abandon_updates(),
            Some(40..) => self.overtake_server(),
            _ => self.play_race(),
        }
        None
    }

    /// Returns whether the run has rounds other than terms and races. Those let the servers agree again, whereas some
    /// bugs need differences that have grown over many rounds.
    pub(super) const fn is_mixed(&self) -> bool {
        self.trial.seed % 4 != 1 && !self.task.search.is_election
    }

    /// Returns whether the run tests that servers have the updates that they claim to have.
    pub(super) fn tests_acknowledgements(&self) -> bool {
        self.trial.seed % 8 == 6 && self.level >= FaultLevel::Partitions
    }

    /// Returns whether the run sends many requests to a program that has taken no snapshot yet. Few runs do, because a
    /// long log makes every later step slow.
    pub(super) const fn seeks_snapshots(&self) -> bool {
        self.task.search.has_keys && self.trial.seed % 8 == 7 && matches!(self.level, FaultLevel::Crashes)
    }
}
