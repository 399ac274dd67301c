//! Messages, timers, commands and replies of Raft.

use faultscope_core::NodeId;
use serde::Serialize;

use super::log::{Entry, LogOperation, Snapshot, Value};

/// A Raft message: the requests and responses of the two RPCs in Figure 2, of clients, and of the extensions.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, faultscope_core::Message)]
#[expect(missing_docs, reason = "fields are documented where their names do not suffice")]
pub enum Message {
    /// Invoked by candidates to gather votes (§5.2).
    RequestVote {
        term: u64,
        candidate_id: NodeId,
        /// The index of the candidate's last log entry (§5.4).
        last_log_index: u64,
        /// The term of the candidate's last log entry (§5.4).
        last_log_term: u64,
    },
    /// The result of RequestVote.
    #[message(reply)]
    RequestVoteReply {
        /// The receiver's current term, for the candidate to update itself.
        term: u64,
        vote_granted: bool,
    },
    /// Invoked by the leader to replicate entries (§5.3), and as heartbeat (§5.2).
    AppendEntries {
        term: u64,
        /// The leader, so that followers can redirect clients.
        leader_id: NodeId,
        /// The index of the entry immediately preceding the new ones.
        prev_log_index: u64,
        /// The term of the entry at `prev_log_index`.
        prev_log_term: u64,
        /// The entries to store, empty for a heartbeat.
        entries: Vec<Entry>,
        leader_commit: u64,
    },
    /// The result of AppendEntries.
    #[message(reply)]
    AppendEntriesReply {
        /// The receiver's current term, for the leader to update itself.
        term: u64,
        /// Whether the receiver had an entry matching `prev_log_index` and `prev_log_term`.
        success: bool,
        /// On success, the last index known to match the leader's log.
        match_index: u64,
        /// On failure, the next index that the leader should try (the optimisation at the end of §5.3).
        retry_index: u64,
    },
    /// A client's command (§8).
    ClientRequest {
        /// The serial number within the client's session.
        serial: u64,
        op: LogOperation,
    },
    /// The result of an applied command, or a redirect from a server that is not the leader.
    #[message(reply)]
    ClientReply {
        serial: u64,
        /// The result, or `None` if the server is not the leader.
        value: Option<Value>,
        /// The leader, if the server knows it.
        leader_hint: Option<NodeId>,
    },
    /// Asks whether the receiver would grant its vote in the given term (dissertation §9.6).
    PreVote {
        /// The term in which the sender would campaign.
        term: u64,
        candidate_id: NodeId,
        /// The index of the sender's last log entry.
        last_log_index: u64,
        /// The term of the sender's last log entry.
        last_log_term: u64,
    },
    /// The result of PreVote, which is not binding.
    #[message(reply)]
    PreVoteReply {
        /// The receiver's current term, for the requester to update itself.
        term: u64,
        /// The term in the request.
        asked_term: u64,
        /// Whether the candidate would receive the vote.
        vote_granted: bool,
    },
    /// Asks followers to confirm the sender's leadership, for ReadIndex and leases (§8; dissertation §6.4). The
    /// ordinary heartbeat is an empty [`Message::AppendEntries`].
    Heartbeat {
        term: u64,
        leader_id: NodeId,
        /// The number of this round in the leader's term.
        round: u64,
        /// The leader's commit index, capped at the receiver's match index.
        leader_commit: u64,
    },
    /// The result of Heartbeat.
    #[message(reply)]
    HeartbeatReply {
        /// The receiver's current term, for the leader to update itself.
        term: u64,
        round: u64,
    },
    /// Invoked by the leader when a follower needs compacted entries (§7).
    InstallSnapshot {
        term: u64,
        leader_id: NodeId,
        /// The complete snapshot, which is not split into chunks.
        snapshot: Snapshot,
    },
    /// The result of InstallSnapshot.
    #[message(reply)]
    InstallSnapshotReply {
        /// The receiver's current term, for the leader to update itself.
        term: u64,
        /// The last index known to match the leader's log, or 0 if the snapshot was rejected.
        match_index: u64,
    },
    /// Requests the addition of a server. Sent by a client or by the new server itself (dissertation §4.1).
    AddServer {
        /// The serial number within the client's session.
        serial: u64,
        server: NodeId,
    },
    /// Requests the removal of a server (dissertation §4.1).
    RemoveServer {
        /// The serial number within the client's session.
        serial: u64,
        server: NodeId,
    },
    /// Requests an addition and a removal in one change (dissertation §4.3).
    ReplaceServer {
        /// The serial number within the client's session.
        serial: u64,
        old: NodeId,
        new: NodeId,
    },
}

/// A Raft timer.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, faultscope_core::Timer)]
pub enum Timer {
    /// The election timeout (§5.2).
    #[timer(name = "election timeout")]
    Election,
    /// The leader's next heartbeat (§5.2).
    Heartbeat,
    /// The next retry of a client or a joining server (§8).
    #[timer(name = "client retry")]
    Retry,
    /// The end of the minimum election timeout after the last leader contact (dissertation §4.2.3).
    LeaderMemory,
    /// A former leader's deadline for learning the outcome of the direct command with this operation id.
    #[timer(name = "command timeout")]
    Command(u64),
}

/// A command from the workload or the user. One submitted to a server instead of a client is a *direct
/// command*, which has no session.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, Serialize, faultscope_core::Command)]
#[serde(rename_all = "lowercase")]
#[expect(missing_docs, reason = "fields are documented where their names do not suffice")]
pub enum Command {
    /// Sets a key.
    Write {
        /// The key index, serialised by name.
        #[serde(serialize_with = "super::log::key_by_name")]
        key: u8,
        /// The new value.
        value: u32,
    },
    /// Reads a key.
    Read {
        /// The key index, serialised by name.
        #[serde(serialize_with = "super::log::key_by_name")]
        key: u8,
    },
    /// Adds a server to the cluster.
    Add { server: NodeId },
    /// Removes a server from the cluster.
    Remove { server: NodeId },
    /// Replaces one server with another.
    Replace { old: NodeId, new: NodeId },
    /// Makes a newly started server request its own addition.
    Enter,
}

/// The response to a command.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, Serialize, faultscope_core::Reply)]
#[serde(rename_all = "snake_case")]
pub enum Reply {
    /// The command was applied, with this result.
    #[reply(ok)]
    Done(Value),
    /// The server rejected a direct command because it is not the leader.
    #[reply(fail)]
    NotLeader {
        /// The leader, if the server knows it.
        leader_hint: Option<NodeId>,
    },
    /// The entry was overwritten on the server that appended it. Another server may still commit it.
    #[reply(info)]
    Overwritten,
    /// A leader's snapshot replaced the entry, so the outcome is unknown.
    #[reply(info)]
    Covered,
    /// The server lost its leadership and did not learn the outcome in time. The entry may still commit.
    #[reply(info)]
    TimedOut,
}
