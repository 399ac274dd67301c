//! Linearizable reads that bypass the log (§8; dissertation §6.4).
//!
//! A leader may serve a read from its state machine if it has applied everything committed before the read,
//! which requires committing an entry from its own term, and if it was still leader when the read arrived.
//! ReadIndex confirms leadership with a round of heartbeats. A lease instead relies on clocks to rule out
//! another election since the last round began.

use faultscope_core::NodeId;
use faultscope_core::collections::VecMap;
use serde::Serialize;

use super::{Role, Server};
use crate::raft::log::Value;
use crate::raft::message::{Message, Reply};
use crate::raft::note::Note;
use crate::raft::{NodeEffects, ReadMode, Rule};

/// A read that the leader cannot serve yet.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, Serialize)]
pub struct PendingRead {
    /// The issuing client, or the server itself for a command that the user submitted directly.
    pub client: NodeId,
    /// The session serial number, or the operation id of a direct command.
    pub serial: u64,
    /// The key to read.
    pub key: u8,
    /// The log index that must be applied first.
    pub read_index: u64,
    /// The round of heartbeats that must be acknowledged first.
    pub round: u64,
}

/// The leader's state for ReadIndex and lease reads.
#[derive(Clone, Debug, Default, PartialEq, Eq, Hash, Serialize)]
pub struct ReadState {
    /// The index of the first entry of the leader's term.
    pub first_own_index: u64,
    /// The latest round of heartbeats.
    pub round: u64,
    /// The latest round that each follower acknowledged.
    pub acknowledged: VecMap<NodeId, u64>,
    /// The start time of each round that could still extend the lease, in microseconds on the leader's wall
    /// clock.
    pub began_us: VecMap<u64, i64>,
    /// The expiry of the lease, in microseconds on the leader's wall clock, or `None` before the first lease.
    pub lease_until_us: Option<i64>,
    /// The pending reads, oldest first.
    pub waiting: Vec<PendingRead>,
}

/// Returns the lease duration from the start of a round, in microseconds on the leader's clock. Even on the
/// slowest clock, the lease ends no later than the minimum election timeout on the fastest.
pub fn lease_us(election_timeout_us: u64, drift_bound_ppm: u32) -> u64 {
    let (million, drift) = (1_000_000_u64, u64::from(drift_bound_ppm));
    election_timeout_us.saturating_mul(million.saturating_sub(drift)) / (million + drift)
}

impl Server {
    /// Serves or queues a read. Returns `false` if reads must go through the log.
    pub(super) fn try_read_without_log(
        &mut self,
        client: NodeId,
        serial: u64,
        key: u8,
        fx: &mut NodeEffects<'_>,
    ) -> bool {
        let can_serve_now = match fx.params().reads {
            ReadMode::Log => return false,
            _ if !fx.params().is_enabled(Rule::Read) => true,
            ReadMode::ReadIndex => false,
            ReadMode::Lease => self.has_lease(fx) && self.last_applied >= self.reads.first_own_index,
        };
        if can_serve_now {
            self.serve_read(client, serial, key, fx);
            return true;
        }
        let read_index = self.commit_index.max(self.reads.first_own_index);
        let is_duplicate = |other: &PendingRead| (other.client, other.serial) == (client, serial);
        if !self.reads.waiting.iter().any(is_duplicate) {
            let round = self.reads.round + 1;
            self.reads.waiting.push(PendingRead { client, serial, key, read_index, round });
        }
        self.start_heartbeat_round(fx);
        true
    }

    fn has_lease(&mut self, fx: &mut NodeEffects<'_>) -> bool {
        Some(fx.now_us()) < self.reads.lease_until_us
    }

    /// Starts a round that renews the lease, and sends entries to the followers that lack some.
    pub(super) fn send_lease_heartbeats(&mut self, fx: &mut NodeEffects<'_>) {
        // Up-to-date followers need only the round's heartbeat.
        let last_index = self.log.last_index();
        let is_lagging = |matched: Option<&u64>| matched.is_some_and(|&index| index < last_index);
        let lagging: Vec<NodeId> =
            self.peers(fx.id()).filter(|peer| is_lagging(self.match_index.get(peer))).collect();
        for peer in lagging {
            self.replicate_to(peer, fx);
        }
        self.acknowledge_own_entries(fx);
        self.start_heartbeat_round(fx);
    }

    /// Starts another round if ReadIndex reads are still waiting, since the last may have been lost.
    pub(super) fn retry_waiting_reads(&mut self, fx: &mut NodeEffects<'_>) {
        if fx.params().reads == ReadMode::ReadIndex && !self.reads.waiting.is_empty() {
            self.start_heartbeat_round(fx);
        }
    }

    /// Sends a round of heartbeats.
    fn start_heartbeat_round(&mut self, fx: &mut NodeEffects<'_>) {
        self.reads.round += 1;
        let round = self.reads.round;
        if fx.params().has_leases() {
            let now_us = fx.now_us();
            let lease_us = lease_us(fx.params().election_timeout_us.0, fx.params().drift_bound_ppm);
            self.reads.began_us.retain(|_, began_us| began_us.saturating_add_unsigned(lease_us) > now_us);
            self.reads.began_us.insert(round, now_us);
        }
        for peer in self.peers(fx.id()) {
            let matched = self.match_index.get(&peer).copied().unwrap_or(0);
            let heartbeat = Message::Heartbeat {
                term: self.current_term,
                leader_id: fx.id(),
                round,
                leader_commit: self.commit_index.min(matched),
            };
            self.send(peer, heartbeat, fx);
        }
        self.process_confirmed_round(fx);
    }

    /// Acknowledges a heartbeat and adopts its commit index, if the leader is current.
    pub(super) fn on_heartbeat(
        &mut self,
        from: NodeId,
        term: u64,
        round: u64,
        leader_commit: u64,
        fx: &mut NodeEffects<'_>,
    ) {
        if !self.rejects_leader(term) {
            self.on_leader_contact(from, fx);
            self.learn_commit(leader_commit.min(self.log.last_index()), fx);
        }
        self.send(from, Message::HeartbeatReply { term: self.current_term, round }, fx);
    }

    pub(super) fn on_heartbeat_reply(
        &mut self,
        from: NodeId,
        term: u64,
        round: u64,
        fx: &mut NodeEffects<'_>,
    ) {
        if self.role == Role::Leader && term == self.current_term {
            let latest = self.reads.acknowledged.entry(from).or_insert(0);
            *latest = round.max(*latest);
            self.process_confirmed_round(fx);
        }
    }

    /// Extends the lease and serves pending reads, based on the latest round that a majority has
    /// acknowledged.
    fn process_confirmed_round(&mut self, fx: &mut NodeEffects<'_>) {
        let confirmed = self.confirmed_round(fx.id());
        if fx.params().has_leases() {
            let lease_us = lease_us(fx.params().election_timeout_us.0, fx.params().drift_bound_ppm);
            if let Some((_, &began_us)) = self.reads.began_us.range(..=confirmed).next_back() {
                self.reads.lease_until_us =
                    self.reads.lease_until_us.max(Some(began_us.saturating_add_unsigned(lease_us)));
            }
            self.reads.began_us.retain(|&round, _| round > confirmed);
        }
        self.serve_confirmed_reads(confirmed, fx);
    }

    fn confirmed_round(&self, id: NodeId) -> u64 {
        let acknowledged = |server: NodeId| match self.reads.acknowledged.get(&server) {
            _ if server == id => self.reads.round,
            latest => latest.copied().unwrap_or(0),
        };
        let rounds = self.config.voters().iter().map(acknowledged);
        let is_confirmed = |&round: &u64| self.config.is_majority(|server| acknowledged(server) >= round);
        rounds.filter(is_confirmed).max().unwrap_or(0)
    }

    /// Serves the pending reads that are ready. Called after entries are applied.
    pub(super) fn serve_ready_reads(&mut self, fx: &mut NodeEffects<'_>) {
        if !self.reads.waiting.is_empty() {
            self.serve_confirmed_reads(self.confirmed_round(fx.id()), fx);
        }
    }

    fn serve_confirmed_reads(&mut self, confirmed: u64, fx: &mut NodeEffects<'_>) {
        let applied = self.last_applied;
        let (ready, rest) = std::mem::take(&mut self.reads.waiting)
            .into_iter()
            .partition(|read| read.round <= confirmed && read.read_index <= applied);
        self.reads.waiting = rest;
        let ready: Vec<PendingRead> = ready;
        for read in ready {
            self.serve_read(read.client, read.serial, read.key, fx);
        }
    }

    fn serve_read(&mut self, client: NodeId, serial: u64, key: u8, fx: &mut NodeEffects<'_>) {
        let value = Value::Read(self.values.get(&key).copied());
        self.note(Note::ReadFromState { index: self.last_applied }, fx);
        if client.is_client() {
            self.send_client_reply(client, serial, Some(value), fx);
        } else {
            fx.reply(serial, Reply::Done(value));
        }
    }

    /// Discards pending reads on losing leadership. Clients will retry, and direct commands are rejected.
    pub(super) fn cancel_reads(&mut self, fx: &mut NodeEffects<'_>) {
        let reads = std::mem::take(&mut self.reads);
        for read in reads.waiting.iter().filter(|read| !read.client.is_client()) {
            fx.reply(read.serial, Reply::NotLeader { leader_hint: None });
        }
    }
}
