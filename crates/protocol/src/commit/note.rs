//! Notes emitted during atomic commit, and the rules each one cites.

use faultscope_core::{CitedRules, NodeId, Shaped, cite};
use serde::Serialize;

use super::{Ballot, Decision, NoVoteReason, Rule, TransactionId};

/// The reason for a decision.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, Serialize, Shaped)]
#[serde(rename_all = "kebab-case")]
pub enum DecisionReason {
    /// All voted YES. Only the coordinator may safely decide for this reason.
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
    /// Participant: aborted unilaterally, on a timeout or a restart. This is unsafe after voting YES.
    Heuristic,
    /// One-phase commit, coordinator: every participant has committed.
    AllCommitted,
    /// One-phase commit: this participant failed or did not respond. Others may have committed.
    Failed(NodeId),
    /// One-phase commit, participant: the coordinator was silent for too long.
    Abandoned,
    /// Coordinator without a log: all voted YES.
    AllYesUnlogged,
    /// Coordinator: this participant did not acknowledge COMMIT in time. Aborting then is unsafe.
    NoAck(NodeId),
}

/// An observable protocol event. Notes are deferred until earlier forced writes are durable.
#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize, faultscope_core::Note)]
#[expect(missing_docs, reason = "fields are documented where their names do not suffice")]
pub enum Note {
    /// The coordinator requested votes.
    #[note(cites(Begin))]
    Began { transaction: TransactionId },
    /// The coordinator declined a BEGIN addressed to an earlier incarnation.
    #[note(name = "stale BEGIN", cites(BeginOnce))]
    StaleBegin { transaction: TransactionId },
    /// A participant durably prepared and voted YES, becoming uncertain. Emitted again for each duplicate
    /// PREPARE.
    #[note(name = "voted YES", cites(VoteYes))]
    VotedYes { transaction: TransactionId },
    /// A participant voted NO.
    #[note(name = "voted NO", cites = no_vote_rules(*refusal))]
    VotedNo { transaction: TransactionId, refusal: NoVoteReason },
    /// A participant ignored a PREPARE below the client's low-water mark.
    #[note(name = "stale PREPARE", cites(StalePrepare))]
    StalePrepare { transaction: TransactionId },
    /// A node decided, durably if the protocol requires it. AC1 to AC3 are checked against these notes.
    #[note(name = if *decision == Decision::Commit { "decided COMMIT" } else { "decided ABORT" })]
    #[note(decision, cites = decision_rule(*decision, *cause))]
    Decided {
        transaction: TransactionId,
        /// The outcome at this node.
        decision: Decision,
        cause: DecisionReason,
    },
    /// A participant released a transaction's locks.
    #[note(cites(KeepLocks))]
    ReleasedLocks {
        /// The former lock holder.
        transaction: TransactionId,
        accounts: Vec<u32>,
    },
    /// A participant timed out after voting YES. It cannot decide unilaterally, so it keeps inquiring.
    #[note(cites(UncertainAsks))]
    Blocked {
        transaction: TransactionId,
        /// Number of inquiries so far.
        asked: u32,
    },
    /// The coordinator answered ABORT for a transaction it has no record of.
    #[note(cites(PresumedAbort))]
    PresumedAbort {
        transaction: TransactionId,
        /// The participant that inquired or voted late.
        asker: NodeId,
    },
    /// The coordinator resent COMMIT.
    #[note(name = "resent COMMIT", cites(ResendCommit))]
    ResentCommit {
        transaction: TransactionId,
        /// Number of outstanding acknowledgements.
        missing: u32,
    },
    /// The coordinator received all acknowledgements.
    #[note(cites(EndAfterAcks))]
    Ended { transaction: TransactionId },
    /// The coordinator restarted.
    #[note(name = "recovered", cites(RecoverCoordinator))]
    CoordinatorRecovered {
        incarnation: u32,
        /// Number of transactions with a commit record but no end record, for which COMMIT is resent.
        committing: u32,
    },
    /// A participant restarted with prepared but undecided transactions.
    #[note(name = "recovered", cites(RecoverParticipant))]
    ParticipantRecovered {
        /// The in-doubt transactions, whose locks have been reacquired.
        uncertain: Vec<TransactionId>,
    },
    /// An uncertain participant timed out and queried its peers.
    #[note(name = "asked the others", cites(AskPeers))]
    AskedPeers { transaction: TransactionId },
    /// 3PC: the coordinator announced, or a participant learned, that all voted YES.
    #[note(name = "pre-committed", cites(PreCommit))]
    PreCommitted { transaction: TransactionId },
    /// 3PC: a participant with the lowest ID among the responders became the backup coordinator.
    #[note(cites(ElectBackup))]
    BecameBackup {
        transaction: TransactionId,
        /// Number of other nodes that responded.
        answers: u32,
    },
    /// 3PC: the coordinator restarted without a decision and is querying the participants.
    #[note(cites(RecoverUndecided))]
    Undecided { transaction: TransactionId },
    /// Paxos Commit: a node started a ballot above 0 to finish a transaction.
    #[note(cites(TakeOver))]
    TookOver { transaction: TransactionId, ballot: Ballot },
    /// Paxos Commit: an acceptor promised.
    #[note(cites(Phase1))]
    Promised { transaction: TransactionId, ballot: Ballot },
    /// Paxos Commit: an acceptor accepted votes.
    #[note(cites(Phase2))]
    Accepted {
        transaction: TransactionId,
        /// The ballot in which the votes were accepted.
        ballot: Ballot,
        /// Number of instances with an accepted vote.
        votes: u32,
    },
    /// A participant received COMMIT after aborting unilaterally, so atomicity is violated.
    #[note(cites(HeuristicAbort))]
    HeuristicDamage { transaction: TransactionId },
    /// A client ran out of attempts.
    GaveUp { transaction: TransactionId },
    /// The coordinator learned that a participant aborted a committed transaction on its own.
    #[note(cites(HeuristicReport))]
    HeuristicOutcome { transaction: TransactionId, participant: NodeId },
    /// One-phase commit: the coordinator sent the participants their changes.
    #[note(cites(OnePhase))]
    Opened { transaction: TransactionId },
    /// One-phase commit: the coordinator told the next participant to commit.
    #[note(cites(OnePhase))]
    CommitsNext { transaction: TransactionId, participant: NodeId },
    /// One-phase commit: a participant could not execute or commit.
    #[note(cites(OnePhase))]
    Failed { transaction: TransactionId, refusal: NoVoteReason },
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

/// Returns the rules behind a NO vote.
fn no_vote_rules(refusal: NoVoteReason) -> CitedRules {
    match refusal {
        NoVoteReason::AskedByPeer => cite![Rule::AbortBeforeVote],
        _ => cite![Rule::VoteNo],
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
        (DecisionReason::AllYesUnlogged, _) => cite![Rule::CommitOnAllYes],
        (DecisionReason::NoAck(_), _) => cite![Rule::RollbackOnError],
        (DecisionReason::AllCommitted | DecisionReason::Failed(_) | DecisionReason::Abandoned, _) => {
            cite![Rule::OnePhase]
        }
    }
}
