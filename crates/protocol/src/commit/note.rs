//! Notes emitted during atomic commit, and the rules each one cites.

use faultscope_core::{CitedRules, NodeId, cite};
use serde::Serialize;

use super::{Ballot, Decision, NoVoteReason, Rule, TransactionId};

/// The reason for a decision.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize)]
#[serde(rename_all = "kebab-case")]
pub enum DecisionReason {
    /// Coordinator: all voted YES.
    AllYes,
    /// Coordinator: this participant voted NO.
    VotedNo(NodeId),
    /// Coordinator: the vote timeout expired.
    VoteTimeout,
    /// Coordinator: the vote timeout expired and missing votes were counted as YES. This is unsafe.
    Silence,
    /// Participant: its own vote was NO.
    OwnNo,
    /// Participant: received the decision from the coordinator.
    Told,
    /// Received the decision from this peer.
    Peer(NodeId),
    /// 3PC coordinator: every participant has pre-committed or is assumed down.
    AllReady,
    /// 3PC termination: decided by an elected backup from the responders' states, or by a recovered
    /// coordinator from all states.
    Backup,
    /// Paxos Commit, leader: the acceptors have chosen Prepared for all participants, or Aborted for one.
    Chosen,
    /// Participant: timed out and aborted unilaterally. This is unsafe after voting YES.
    Heuristic,
    /// One-phase commit, coordinator: every participant has committed.
    AllCommitted,
    /// One-phase commit: this participant failed or did not respond. Others may have committed.
    Failed(NodeId),
    /// One-phase commit, participant: the coordinator was silent for too long.
    Abandoned,
}

/// An observable protocol event. Notes are deferred until earlier forced writes are durable.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize)]
pub enum Note {
    /// The coordinator requested votes.
    Began {
        /// The new transaction.
        transaction: TransactionId,
    },
    /// The coordinator declined a BEGIN addressed to an earlier incarnation.
    StaleBegin {
        /// The transaction that was not started.
        transaction: TransactionId,
    },
    /// A participant durably prepared and voted YES, becoming uncertain. Emitted again for each duplicate
    /// PREPARE.
    VotedYes {
        /// The transaction voted on.
        transaction: TransactionId,
    },
    /// A participant voted NO.
    VotedNo {
        /// The transaction voted on.
        transaction: TransactionId,
        /// The reason for the vote.
        refusal: NoVoteReason,
    },
    /// A participant ignored a PREPARE below the client's low-water mark.
    StalePrepare {
        /// The closed transaction.
        transaction: TransactionId,
    },
    /// A node decided, durably if the protocol requires it. AC1 to AC3 are checked against these notes.
    Decided {
        /// The decided transaction.
        transaction: TransactionId,
        /// The outcome at this node.
        decision: Decision,
        /// The reason for the decision.
        cause: DecisionReason,
    },
    /// A participant released a transaction's locks.
    ReleasedLocks {
        /// The former lock holder.
        transaction: TransactionId,
        /// The unlocked accounts.
        accounts: Vec<u32>,
    },
    /// A participant timed out after voting YES. It cannot decide unilaterally, so it keeps inquiring.
    Blocked {
        /// The in-doubt transaction.
        transaction: TransactionId,
        /// Number of inquiries so far.
        asked: u32,
    },
    /// The coordinator answered ABORT for a transaction it has no record of.
    PresumedAbort {
        /// The unknown transaction.
        transaction: TransactionId,
        /// The participant that inquired or voted late.
        asker: NodeId,
    },
    /// The coordinator resent COMMIT.
    ResentCommit {
        /// The committed transaction.
        transaction: TransactionId,
        /// Number of outstanding acknowledgements.
        missing: u32,
    },
    /// The coordinator received all acknowledgements.
    Ended {
        /// The finished transaction.
        transaction: TransactionId,
    },
    /// The coordinator restarted.
    CoordinatorRecovered {
        /// The new incarnation number.
        incarnation: u32,
        /// Number of transactions with a commit record but no end record, for which COMMIT is resent.
        committing: u32,
    },
    /// A participant restarted with prepared but undecided transactions.
    ParticipantRecovered {
        /// The in-doubt transactions, whose locks have been reacquired.
        uncertain: Vec<TransactionId>,
    },
    /// An uncertain participant timed out and queried its peers.
    AskedPeers {
        /// The in-doubt transaction.
        transaction: TransactionId,
    },
    /// 3PC: the coordinator announced, or a participant learned, that all voted YES.
    PreCommitted {
        /// The pre-committed transaction.
        transaction: TransactionId,
    },
    /// 3PC: a participant with the lowest ID among the responders became the backup coordinator.
    BecameBackup {
        /// The transaction to terminate.
        transaction: TransactionId,
        /// Number of other nodes that responded.
        answers: u32,
    },
    /// 3PC: the coordinator restarted without a decision and is querying the participants.
    Undecided {
        /// The transaction under recovery.
        transaction: TransactionId,
    },
    /// Paxos Commit: a node started a ballot above 0 to finish a transaction.
    TookOver {
        /// The transaction being decided.
        transaction: TransactionId,
        /// The new ballot.
        ballot: Ballot,
    },
    /// Paxos Commit: an acceptor promised.
    Promised {
        /// The transaction being decided.
        transaction: TransactionId,
        /// The promised ballot.
        ballot: Ballot,
    },
    /// Paxos Commit: an acceptor accepted votes.
    Accepted {
        /// The transaction being decided.
        transaction: TransactionId,
        /// The ballot in which the votes were accepted.
        ballot: Ballot,
        /// Number of instances with an accepted vote.
        votes: u32,
    },
    /// A participant received COMMIT after aborting unilaterally, so atomicity is violated.
    HeuristicDamage {
        /// The partially committed transaction.
        transaction: TransactionId,
    },
    /// A client ran out of attempts.
    GaveUp {
        /// The transaction whose outcome is unknown.
        transaction: TransactionId,
    },
    /// The coordinator learned that a participant aborted a committed transaction on its own.
    HeuristicOutcome {
        /// The transaction that is not atomic.
        transaction: TransactionId,
        /// The participant that aborted.
        participant: NodeId,
    },
    /// One-phase commit: the coordinator sent the participants their changes.
    Opened {
        /// The new transaction.
        transaction: TransactionId,
    },
    /// One-phase commit: the coordinator told the next participant to commit.
    CommitsNext {
        /// The transaction being committed.
        transaction: TransactionId,
        /// The participant whose turn it is.
        participant: NodeId,
    },
    /// One-phase commit: a participant could not execute or commit.
    Failed {
        /// The transaction that was rolled back.
        transaction: TransactionId,
        /// The reason for the failure.
        refusal: NoVoteReason,
    },
}

impl Note {
    /// Returns the decision this note reports, if any.
    pub fn decision(&self) -> Option<(TransactionId, Decision)> {
        if let Self::Decided { transaction, decision, .. } = *self {
            Some((transaction, decision))
        } else {
            None
        }
    }
}

impl faultscope_core::Note for Note {
    fn name(&self) -> &'static str {
        match self {
            Self::Began { .. } => "began",
            Self::StaleBegin { .. } => "stale BEGIN",
            Self::VotedYes { .. } => "voted YES",
            Self::VotedNo { .. } => "voted NO",
            Self::StalePrepare { .. } => "stale PREPARE",
            Self::Decided { decision: Decision::Commit, .. } => "decided COMMIT",
            Self::Decided { decision: Decision::Abort, .. } => "decided ABORT",
            Self::ReleasedLocks { .. } => "released locks",
            Self::Blocked { .. } => "blocked",
            Self::PresumedAbort { .. } => "presumed abort",
            Self::ResentCommit { .. } => "resent COMMIT",
            Self::Ended { .. } => "ended",
            Self::CoordinatorRecovered { .. } | Self::ParticipantRecovered { .. } => "recovered",
            Self::AskedPeers { .. } => "asked the others",
            Self::PreCommitted { .. } => "pre-committed",
            Self::BecameBackup { .. } => "became backup",
            Self::Undecided { .. } => "undecided",
            Self::TookOver { .. } => "took over",
            Self::Promised { .. } => "promised",
            Self::Accepted { .. } => "accepted",
            Self::HeuristicDamage { .. } => "heuristic damage",
            Self::GaveUp { .. } => "gave up",
            Self::HeuristicOutcome { .. } => "heuristic outcome",
            Self::Opened { .. } => "opened",
            Self::CommitsNext { .. } => "commits next",
            Self::Failed { .. } => "failed",
        }
    }

    fn rules(&self) -> CitedRules {
        match self {
            Self::Began { .. } => cite![Rule::Begin],
            Self::StaleBegin { .. } => cite![Rule::BeginOnce],
            Self::VotedYes { .. } => cite![Rule::VoteYes],
            Self::VotedNo { refusal: NoVoteReason::AskedByPeer, .. } => cite![Rule::AbortBeforeVote],
            Self::VotedNo { .. } => cite![Rule::VoteNo],
            Self::StalePrepare { .. } => cite![Rule::StalePrepare],
            Self::Decided { decision, cause, .. } => decision_rule(*decision, *cause),
            Self::ReleasedLocks { .. } => cite![Rule::KeepLocks],
            Self::Blocked { .. } => cite![Rule::UncertainAsks],
            Self::PresumedAbort { .. } => cite![Rule::PresumedAbort],
            Self::ResentCommit { .. } => cite![Rule::ResendCommit],
            Self::Ended { .. } => cite![Rule::EndAfterAcks],
            Self::CoordinatorRecovered { .. } => cite![Rule::RecoverCoordinator],
            Self::ParticipantRecovered { .. } => cite![Rule::RecoverParticipant],
            Self::AskedPeers { .. } => cite![Rule::AskPeers],
            Self::PreCommitted { .. } => cite![Rule::PreCommit],
            Self::BecameBackup { .. } => cite![Rule::ElectBackup],
            Self::Undecided { .. } => cite![Rule::RecoverUndecided],
            Self::TookOver { .. } => cite![Rule::TakeOver],
            Self::Promised { .. } => cite![Rule::Phase1],
            Self::Accepted { .. } => cite![Rule::Phase2],
            Self::HeuristicDamage { .. } => cite![Rule::HeuristicAbort],
            Self::GaveUp { .. } => CitedRules::NONE,
            Self::HeuristicOutcome { .. } => cite![Rule::HeuristicReport],
            Self::Opened { .. } | Self::CommitsNext { .. } | Self::Failed { .. } => cite![Rule::OnePhase],
        }
    }

    fn is_decision(&self) -> bool {
        matches!(self, Self::Decided { .. })
    }
}

fn decision_rule(decision: Decision, cause: DecisionReason) -> CitedRules {
    match (cause, decision) {
        (DecisionReason::AllYes, _) => cite![Rule::CommitOnAllYes, Rule::ForceCommit],
        (DecisionReason::VotedNo(_), _) => cite![Rule::AbortOnNo],
        (DecisionReason::VoteTimeout, _) => cite![Rule::VoteTimeout],
        (DecisionReason::Silence, _) => cite![Rule::SilenceIsConsent],
        (DecisionReason::OwnNo, _) => cite![Rule::VoteNo],
        (DecisionReason::Peer(_), _) => cite![Rule::PeerDecides],
        (DecisionReason::AllReady, _) => cite![Rule::CommitOnAcks, Rule::ForceCommit],
        (DecisionReason::Backup, _) => cite![Rule::BackupDecides],
        (DecisionReason::Chosen, _) => cite![Rule::Chosen],
        (DecisionReason::Told, Decision::Commit) => cite![Rule::ObeyCommit],
        (DecisionReason::Told, Decision::Abort) => cite![Rule::ObeyAbort],
        (DecisionReason::Heuristic, _) => cite![Rule::HeuristicAbort],
        (DecisionReason::AllCommitted | DecisionReason::Failed(_) | DecisionReason::Abandoned, _) => {
            cite![Rule::OnePhase]
        }
    }
}
