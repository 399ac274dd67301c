//! Events that nodes report, and the rules that each one illustrates.

use faultscope_core::{CitedRules, NodeId, Shaped, cite};
use serde::Serialize;

use super::{Rule, TopicPartition};

/// The reason a broker qualified as leader.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, Serialize, Shaped)]
#[serde(rename_all = "kebab-case")]
pub enum ElectionReason {
    /// The broker is in the ISR.
    InSync,
    /// The broker is an eligible leader replica.
    Eligible,
    /// The broker was the last leader, and no replica is known to hold every committed record.
    LedLast,
    /// The broker is alive but may lack committed records (unclean election).
    Unclean,
}

/// A protocol event reported by a node.
#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize, faultscope_core::Note)]
#[expect(missing_docs, reason = "the fields match those of the messages")]
pub enum Note {
    /// The controller elected a leader.
    #[note(decision, cites = election_rules(*why))]
    Elected { partition: TopicPartition, leader: NodeId, epoch: u32, why: ElectionReason },
    /// The controller fenced a broker whose session expired.
    #[note(cites(Fence))]
    Fenced { broker: NodeId },
    /// A broker rejoined, possibly without its unflushed records.
    #[note(cites(Restart))]
    Registered { broker: NodeId },
    /// The ISR shrank or grew.
    #[note(name = if *has_shrunk { "ISR shrank" } else { "ISR grew" })]
    #[note(cites = if *has_shrunk { cite![Rule::IsrShrinks] } else { cite![Rule::IsrGrows] })]
    IsrChanged { partition: TopicPartition, isr: Vec<NodeId>, has_shrunk: bool },
    /// A broker learned that it leads a partition.
    BecameLeader { partition: TopicPartition, epoch: u32 },
    /// A follower truncated records that its leader lacks.
    #[note(cites(TruncateByEpoch))]
    Truncated { partition: TopicPartition, offset: u64, count: u64 },
    /// A leader advanced the high watermark.
    #[note(decision, cites(HighWatermark))]
    Committed { partition: TopicPartition, high_watermark: u64 },
    /// A leader detected a duplicate record.
    #[note(cites(Deduplicate))]
    Duplicate { client: NodeId, value: u32, offset: u64 },
    /// A leader rejected a record because the ISR is too small.
    #[note(cites(MinIsr))]
    NotEnoughReplicas { client: NodeId, value: u32, in_sync: u64 },
    /// A leader rejected a record with a stale producer epoch.
    #[note(name = "stale producer", cites(EpochPerTransaction))]
    Stale { client: NodeId, value: u32 },
    /// A producer resent unacknowledged records.
    Retried { client: NodeId, count: u64 },
    /// A producer treated records as stored on sending them (`acks=0`).
    SentOff { client: NodeId, count: u64 },
    /// The coordinator decided a transaction's outcome.
    #[note(name = if *is_commit { "transaction committed" } else { "transaction aborted" })]
    #[note(decision, cites(AtomicCommit))]
    Decided { client: NodeId, is_commit: bool },
    /// A producer treated a timed-out commit as a failure.
    #[note(cites(CommitIsRetried))]
    GaveUp { client: NodeId },
    /// A member's assignment changed.
    #[note(cites(Rebalance))]
    Assigned { member: NodeId, epoch: u32, partitions: Vec<TopicPartition> },
    /// The coordinator removed a member from the group.
    Expelled { member: NodeId },
    /// A consumer left the group after exceeding the poll interval.
    #[note(cites(PollInterval))]
    LeftGroup { member: NodeId },
    /// The coordinator accepted an offset commit.
    OffsetCommitted { member: NodeId, partition: TopicPartition, offset: u64 },
    /// The coordinator rejected an offset commit from a stale or non-owning member.
    #[note(cites(MemberEpoch))]
    CommitRefused { member: NodeId, partition: TopicPartition, offset: u64 },
    /// A consumer processed a record.
    Processed { partition: TopicPartition, offset: u64, client: NodeId, value: u32 },
}

/// Returns the rules by which the controller elected a leader.
fn election_rules(why: ElectionReason) -> CitedRules {
    match why {
        ElectionReason::InSync => cite![Rule::Elect],
        ElectionReason::Eligible => cite![Rule::EligibleLeader],
        _ => cite![Rule::UncleanElection],
    }
}
