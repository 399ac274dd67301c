//! The Raft server: its state, the dispatch of its inputs, and the rules of Figure 2 that apply in every role.
//!
//! | Rules | Where |
//! |---|---|
//! | On seeing a higher term, adopt it and become a follower (§5.1) | [`Server::observe_term`] |
//! | Persist the term, vote and log before responding | [`Server::persist_if_dirty`] |
//! | Leader election and RequestVote (§5.2, §5.4.1) | [`election`] |
//! | Log replication and AppendEntries (§5.3) | [`replication`] |
//! | Committing and applying entries (§5.3, §5.4.2) | [`commitment`] |
//! | Client requests (§8) | [`clients`] |
//!
//! The other modules are not part of basic Raft; see [`extensions`].

mod check_quorum;
mod clients;
mod commitment;
mod direct_commands;
mod election;
mod extensions;
mod initial_state;
pub(super) mod membership;
mod prevote;
pub(super) mod reads;
mod replication;
mod snapshot;

use std::sync::Arc;

use faultscope_core::collections::{VecMap, VecSet};
use faultscope_core::{Input, NodeId};
use serde::Serialize;

use self::membership::MembershipChange;
use self::reads::ReadState;
use super::log::{Log, Snapshot, Value};
use super::membership_config::MembershipConfig;
use super::message::{Message, Reply, Timer};
use super::note::Note;
use super::{NodeEffects, Raft, Rule, Stable};

/// The role of a server (§5.1).
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, Serialize)]
#[serde(rename_all = "lowercase")]
pub enum Role {
    /// Responds to leaders and candidates.
    Follower,
    /// Requests votes.
    Candidate,
    /// Handles all client commands in its term.
    Leader,
    /// Requests pre-votes (dissertation §9.6).
    #[serde(rename = "pre-candidate")]
    PreCandidate,
}

/// A server's state (Figure 2, "State").
#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize)]
pub struct Server {
    /// The current role.
    pub role: Role,
    /// The latest term seen (persistent).
    pub current_term: u64,
    /// The candidate that received this server's vote in the current term (persistent).
    pub voted_for: Option<NodeId>,
    /// The log (persistent).
    pub log: Log,
    /// The highest index known to be committed.
    pub commit_index: u64,
    /// The highest index applied to the state machine.
    pub last_applied: u64,
    /// The leader of the current term, if known.
    pub leader_id: Option<NodeId>,
    /// Candidate: the servers that granted their vote, including this one.
    pub votes_granted: VecSet<NodeId>,
    /// Leader: the highest index found on a majority that could not be committed because it is from an
    /// earlier term.
    pub held_index: u64,
    /// Leader: the servers that have responded in the current CheckQuorum period.
    pub heard_from: VecSet<NodeId>,
    /// Leader: the next index to send to each follower.
    pub next_index: VecMap<NodeId, u64>,
    /// Leader: the highest index known to be replicated on each follower.
    pub match_index: VecMap<NodeId, u64>,
    /// The key-value state machine.
    pub values: VecMap<u8, u32>,
    /// The serial number and result of each client's latest applied command (§8).
    pub sessions: VecMap<NodeId, (u64, Value)>,
    /// The operation ids of commands that the user submitted directly, by the index of their first entry.
    pub direct: VecMap<u64, u64>,
    /// The active configuration, which is the latest in the log.
    pub config: MembershipConfig,
    /// The snapshot that replaces the compacted log prefix, if any (persistent).
    pub snapshot: Option<Arc<Snapshot>>,
    /// The last index of the latest snapshot received from a leader, and the commit index before it was
    /// installed.
    pub installed: Option<(u64, u64)>,
    /// Whether there was leader contact within the minimum election timeout. Only tracked by variants that
    /// need it.
    pub heard_leader: bool,
    /// Leader: the state of reads that bypass the log.
    pub reads: ReadState,
    /// Leader: the membership change waiting to be appended.
    pub change: Option<MembershipChange>,
    /// The operation id of this server's pending join command.
    pub entering: Option<u64>,
    /// Whether persistent state has changed since the last write. Always `false` between inputs.
    #[serde(skip)]
    pub(super) is_dirty: bool,
}

impl Server {
    /// Starts or restarts the server as a follower. Only `stable` survives a crash.
    pub(super) fn boot(stable: Stable, fx: &mut NodeEffects<'_>) -> Self {
        let snapshot = stable.snapshot.as_deref().cloned().unwrap_or_default();
        let commit_index = stable.log.snapshot_index();
        let mut server = Self {
            role: Role::Follower,
            current_term: stable.current_term,
            voted_for: stable.voted_for,
            commit_index,
            last_applied: commit_index,
            log: stable.log,
            leader_id: None,
            votes_granted: VecSet::new(),
            held_index: 0,
            heard_from: VecSet::new(),
            next_index: VecMap::new(),
            match_index: VecMap::new(),
            values: snapshot.values,
            sessions: snapshot.sessions,
            direct: VecMap::new(),
            config: MembershipConfig::default(),
            snapshot: stable.snapshot,
            installed: None,
            heard_leader: false,
            reads: ReadState::default(),
            change: None,
            entering: None,
            is_dirty: false,
        };
        server.load_initial_state(fx);
        server.config = server.config_at(server.log.last_index(), fx);
        server.persist_if_dirty(fx);
        // A server that joined later is not a member yet and must not start elections.
        if server.can_campaign(fx.id()) {
            server.reset_election_timer(fx);
        }
        if fx.params().has_leases() {
            // The server may have acknowledged a leader just before crashing, and must honour that lease.
            server.remember_leader(fx);
        }
        server
    }

    pub(super) fn handle(&mut self, input: Input<Raft>, fx: &mut NodeEffects<'_>) {
        // Extension: snapshots.
        self.compact_if_needed(fx);
        match input {
            Input::Message { from, body } => self.on_message(from, body, fx),
            // Extension: CheckQuorum. Otherwise a leader has no election timer.
            Input::Timer(Timer::Election) if self.role == Role::Leader => self.on_quorum_timeout(fx),
            Input::Timer(Timer::Election) => self.on_election_timeout(fx),
            Input::Timer(Timer::Heartbeat) => self.send_heartbeats(fx),
            Input::Timer(Timer::LeaderMemory) => self.heard_leader = false,
            Input::Timer(Timer::Retry) => self.request_join(fx),
            Input::Timer(Timer::Command(op)) => self.reply_to_direct_command(op, Reply::TimedOut, fx),
            Input::Command { op, body } => self.on_command(op, body, fx),
        }
        self.persist_if_dirty(fx);
    }

    fn on_message(&mut self, from: NodeId, body: Message, fx: &mut NodeEffects<'_>) {
        match body {
            Message::RequestVote { term, .. }
            | Message::AppendEntries { term, .. }
            | Message::Heartbeat { term, .. }
            | Message::InstallSnapshot { term, .. }
                if term < self.current_term && !fx.params().is_enabled(Rule::AnswerStaleTerm) => {}
            Message::RequestVote { term, candidate_id, last_log_index, last_log_term } => {
                self.on_request_vote(from, term, candidate_id, (last_log_term, last_log_index), fx);
            }
            Message::RequestVoteReply { term, vote_granted } => {
                self.observe_term(term, fx);
                self.on_vote_reply(from, term, vote_granted, fx);
            }
            Message::AppendEntries {
                term,
                leader_id,
                prev_log_index,
                prev_log_term,
                entries,
                leader_commit,
            } => {
                self.observe_term(term, fx);
                let prev_log = (prev_log_index, prev_log_term);
                self.on_append_entries(from, term, leader_id, prev_log, entries, leader_commit, fx);
            }
            Message::AppendEntriesReply { term, success, match_index, retry_index } => {
                self.observe_term(term, fx);
                self.on_append_reply(from, term, success, match_index, retry_index, fx);
            }
            Message::ClientRequest { serial, op } => self.on_client_request(from, serial, op, fx),
            Message::ClientReply { .. } => {}
            extension => self.on_extension_message(from, extension, fx),
        }
    }

    /// Adopts `term` and reverts to follower if it is higher than the current term (§5.1).
    fn observe_term(&mut self, term: u64, fx: &mut NodeEffects<'_>) {
        if term > self.current_term && fx.params().is_enabled(Rule::Servers2) {
            self.current_term = term;
            self.voted_for = None;
            self.is_dirty = true;
            self.leader_id = None;
            // Extension: etcd's timer reset.
            if fx.params().restarts_by_term && self.role != Role::Leader && self.can_campaign(fx.id()) {
                self.reset_election_timer(fx);
            }
            self.become_follower(fx);
        }
    }

    fn become_follower(&mut self, fx: &mut NodeEffects<'_>) {
        if self.role == Role::Follower {
            return;
        }
        if self.role == Role::Leader {
            fx.cancel_timer(Timer::Heartbeat);
            self.reset_election_timer(fx);
            self.cancel_change(fx);
            self.cancel_reads(fx);
            self.start_direct_command_timeouts(fx);
        }
        self.role = Role::Follower;
        self.votes_granted.clear();
        self.heard_from.clear();
        self.next_index.clear();
        self.match_index.clear();
        self.note(Note::SteppedDown { term: self.current_term }, fx);
    }

    /// Returns whether this server is a majority on its own. Its vote and entries still count only once
    /// durable, so such a server sends itself a response, which is held until the write completes.
    fn is_sole_voter(&self, id: NodeId) -> bool {
        self.config.is_majority(|server| server == id)
    }

    /// Returns the voters other than `id`.
    fn peers(&self, id: NodeId) -> impl Iterator<Item = NodeId> + use<> {
        self.config.voters().without(id).iter()
    }

    // Persistence. State is written before any message or note that depends on it.

    fn persist_if_dirty(&mut self, fx: &mut NodeEffects<'_>) {
        if !std::mem::take(&mut self.is_dirty) {
            return;
        }
        let persists_vote = fx.params().is_enabled(Rule::PersistentVote);
        fx.persist_forced(Stable {
            current_term: self.current_term,
            voted_for: self.voted_for.filter(|_| persists_vote),
            log: self.log.clone(),
            snapshot: self.snapshot.clone(),
            last_serial: 0,
        });
    }

    fn send(&mut self, to: NodeId, message: Message, fx: &mut NodeEffects<'_>) {
        self.persist_if_dirty(fx);
        fx.send(to, message);
    }

    fn note(&mut self, note: Note, fx: &mut NodeEffects<'_>) {
        self.persist_if_dirty(fx);
        fx.note(note);
    }
}
