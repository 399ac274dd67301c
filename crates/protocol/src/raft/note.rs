//! Trace events of Raft, and the rules that each refers to.

use faultscope_core::{CitedRules, NodeId, cite};
use serde::Serialize;

use super::Rule;

/// The reason for denying a vote.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize)]
#[serde(rename_all = "kebab-case")]
pub enum VoteDenialReason {
    /// The candidate's term is out of date.
    StaleTerm,
    /// The server has already voted for another candidate in this term.
    VotedForAnother,
    /// The candidate's log is less up to date than the server's.
    LogBehind,
    /// The server had contact with a leader within the minimum election timeout.
    HearsLeader,
}

/// A trace event of a Raft node.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize)]
pub enum Note {
    /// The server timed out and started an election.
    BecameCandidate {
        /// The new term.
        term: u64,
    },
    /// The server granted its vote.
    Voted {
        /// The term of the vote.
        term: u64,
        /// The recipient of the vote.
        candidate: NodeId,
    },
    /// The server denied its vote.
    Refused {
        /// The term of the request.
        term: u64,
        /// The rejected candidate.
        candidate: NodeId,
        /// The reason for the denial.
        refusal: VoteDenialReason,
    },
    /// The server won an election.
    BecameLeader {
        /// The term that the server leads.
        term: u64,
        /// The number of votes received.
        votes: u32,
    },
    /// The server reverted to follower, for example on seeing a higher term or the current leader.
    SteppedDown {
        /// The server's term after stepping down.
        term: u64,
    },
    /// The server rejected AppendEntries because the consistency check failed.
    LogMismatch {
        /// The index of the missing or conflicting entry.
        index: u64,
    },
    /// The server removed entries that conflict with the leader's.
    Truncated {
        /// The first removed index.
        index: u64,
    },
    /// The leader appended an entry to its log.
    Appended {
        /// The index of the entry.
        index: u64,
        /// The term of the entry.
        term: u64,
    },
    /// The leader advanced its commit index.
    Committed {
        /// The new commit index.
        index: u64,
    },
    /// A follower learned a higher commit index from the leader.
    LearnedCommit {
        /// The new commit index.
        index: u64,
    },
    /// A client timed out and retried.
    ClientRetried {
        /// The serial number of the command.
        serial: u64,
        /// The recipient of the retry.
        server: NodeId,
    },
    /// The server timed out and started a PreVote round.
    AskedFirst {
        /// The term in which the server would campaign.
        term: u64,
    },
    /// The server granted a pre-vote.
    WouldVote {
        /// The term of the request.
        term: u64,
        /// The recipient of the pre-vote.
        candidate: NodeId,
    },
    /// The leader served a read directly from its state machine.
    ReadFromState {
        /// The last applied index.
        index: u64,
    },
    /// The server compacted its log into a snapshot.
    TookSnapshot {
        /// The last index covered by the snapshot.
        index: u64,
    },
    /// The server installed the leader's snapshot.
    InstalledSnapshot {
        /// The last index covered by the snapshot.
        index: u64,
    },
    /// The server adopted a new configuration.
    ConfigAdopted {
        /// The index of the configuration entry.
        index: u64,
    },
    /// The leader started catching up a new server before making it a voter.
    CatchingUp {
        /// The new server.
        server: NodeId,
    },
    /// The leader stepped down because no majority responded within an election timeout.
    HeardNoMajority {
        /// The term that the server led.
        term: u64,
    },
    /// The leader cannot commit entries that are replicated on a majority, because they are from an earlier
    /// term.
    AwaitsOwnTerm {
        /// The highest index replicated on a majority.
        index: u64,
        /// The leader's term. Committing an entry from it also commits the earlier ones.
        term: u64,
    },
}

impl faultscope_core::Note for Note {
    fn name(&self) -> &'static str {
        match self {
            Self::BecameCandidate { .. } => "became candidate",
            Self::Voted { .. } => "voted",
            Self::Refused { .. } => "refused vote",
            Self::BecameLeader { .. } => "became leader",
            Self::SteppedDown { .. } => "stepped down",
            Self::LogMismatch { .. } => "log mismatch",
            Self::Truncated { .. } => "truncated",
            Self::Appended { .. } => "appended",
            Self::Committed { .. } => "committed",
            Self::LearnedCommit { .. } => "learned commit",
            Self::ClientRetried { .. } => "client retried",
            Self::AskedFirst { .. } => "asked first",
            Self::WouldVote { .. } => "would vote",
            Self::ReadFromState { .. } => "read from state",
            Self::TookSnapshot { .. } => "took snapshot",
            Self::InstalledSnapshot { .. } => "installed snapshot",
            Self::ConfigAdopted { .. } => "adopted configuration",
            Self::CatchingUp { .. } => "catching up",
            Self::HeardNoMajority { .. } => "heard no majority",
            Self::AwaitsOwnTerm { .. } => "awaits own term",
        }
    }

    fn rules(&self) -> CitedRules {
        match self {
            Self::BecameCandidate { .. } => cite![Rule::Candidates1, Rule::Followers2, Rule::RandomTimeout],
            Self::Voted { .. } => cite![Rule::RequestVote2, Rule::PersistentVote],
            Self::Refused { refusal: VoteDenialReason::StaleTerm, .. } => cite![Rule::RequestVote1],
            Self::Refused { refusal: VoteDenialReason::HearsLeader, .. } => cite![Rule::LeaderMemory],
            Self::Refused { refusal: VoteDenialReason::LogBehind, .. } => cite![Rule::UpToDate],
            Self::Refused { .. } => cite![Rule::RequestVote2],
            Self::BecameLeader { .. } => cite![Rule::Candidates2],
            Self::SteppedDown { .. } => cite![Rule::Servers2],
            Self::LogMismatch { .. } => cite![Rule::AppendEntries2],
            Self::Truncated { .. } => cite![Rule::AppendEntries3],
            Self::Appended { .. } => cite![Rule::Leaders2],
            Self::Committed { .. } => cite![Rule::Leaders4],
            Self::LearnedCommit { .. } => cite![Rule::AppendEntries5],
            Self::ClientRetried { .. } => cite![Rule::ClientRetry],
            Self::AskedFirst { .. } => cite![Rule::PreVote, Rule::Followers2, Rule::RandomTimeout],
            Self::WouldVote { .. } => cite![Rule::PreVote],
            Self::ReadFromState { .. } => cite![Rule::Read],
            Self::TookSnapshot { .. } => cite![Rule::Snapshot],
            Self::InstalledSnapshot { .. } => cite![Rule::InstallSnapshot],
            Self::ConfigAdopted { .. } => cite![Rule::Config, Rule::ConfigOwnTerm],
            Self::CatchingUp { .. } => cite![Rule::CatchUp],
            Self::HeardNoMajority { .. } => cite![Rule::CheckQuorum],
            Self::AwaitsOwnTerm { .. } => cite![Rule::OwnTerm],
        }
    }

    fn is_decision(&self) -> bool {
        matches!(self, Self::BecameLeader { .. } | Self::Committed { .. })
    }

    fn is_unhashed(&self) -> bool {
        matches!(self, Self::AwaitsOwnTerm { .. })
    }
}
