//! Events that nodes report, and the rules that each one illustrates.

use faultscope_core::{CitedRules, NodeId, cite};
use serde::Serialize;

use super::{Rule, TopicPartition};

/// The reason a broker qualified as leader.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize)]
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
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize)]
#[expect(missing_docs, reason = "the fields match those of the messages")]
pub enum Note {
    /// The controller elected a leader.
    Elected { partition: TopicPartition, leader: NodeId, epoch: u32, why: ElectionReason },
    /// The controller fenced a broker whose session expired.
    Fenced { broker: NodeId },
    /// A broker rejoined, possibly without its unflushed records.
    Registered { broker: NodeId },
    /// The ISR shrank or grew.
    IsrChanged { partition: TopicPartition, isr: Vec<NodeId>, has_shrunk: bool },
    /// A broker learned that it leads a partition.
    BecameLeader { partition: TopicPartition, epoch: u32 },
    /// A follower truncated records that its leader lacks.
    Truncated { partition: TopicPartition, offset: u64, count: u64 },
    /// A leader advanced the high watermark.
    Committed { partition: TopicPartition, high_watermark: u64 },
    /// A leader detected a duplicate record.
    Duplicate { client: NodeId, value: u32, offset: u64 },
    /// A leader rejected a record because the ISR is too small.
    NotEnoughReplicas { client: NodeId, value: u32, in_sync: u64 },
    /// A leader rejected a record with a stale producer epoch.
    Stale { client: NodeId, value: u32 },
    /// A producer resent unacknowledged records.
    Retried { client: NodeId, count: u64 },
    /// A producer treated records as stored on sending them (`acks=0`).
    SentOff { client: NodeId, count: u64 },
    /// The coordinator decided a transaction's outcome.
    Decided { client: NodeId, is_commit: bool },
    /// A producer treated a timed-out commit as a failure.
    GaveUp { client: NodeId },
    /// A member's assignment changed.
    Assigned { member: NodeId, epoch: u32, partitions: Vec<TopicPartition> },
    /// The coordinator removed a member from the group.
    Expelled { member: NodeId },
    /// A consumer left the group after exceeding the poll interval.
    LeftGroup { member: NodeId },
    /// The coordinator accepted an offset commit.
    OffsetCommitted { member: NodeId, partition: TopicPartition, offset: u64 },
    /// The coordinator rejected an offset commit from a stale or non-owning member.
    CommitRefused { member: NodeId, partition: TopicPartition, offset: u64 },
    /// A consumer processed a record.
    Processed { partition: TopicPartition, offset: u64, client: NodeId, value: u32 },
}

impl faultscope_core::Note for Note {
    fn name(&self) -> &'static str {
        match self {
            Self::Elected { .. } => "elected",
            Self::Fenced { .. } => "fenced",
            Self::Registered { .. } => "registered",
            Self::IsrChanged { has_shrunk: true, .. } => "ISR shrank",
            Self::IsrChanged { .. } => "ISR grew",
            Self::BecameLeader { .. } => "became leader",
            Self::Truncated { .. } => "truncated",
            Self::Committed { .. } => "committed",
            Self::Duplicate { .. } => "duplicate",
            Self::NotEnoughReplicas { .. } => "not enough replicas",
            Self::Stale { .. } => "stale producer",
            Self::Retried { .. } => "retried",
            Self::SentOff { .. } => "sent off",
            Self::Decided { is_commit: true, .. } => "transaction committed",
            Self::Decided { .. } => "transaction aborted",
            Self::GaveUp { .. } => "gave up",
            Self::Assigned { .. } => "assigned",
            Self::Expelled { .. } => "expelled",
            Self::LeftGroup { .. } => "left group",
            Self::OffsetCommitted { .. } => "offset committed",
            Self::CommitRefused { .. } => "commit refused",
            Self::Processed { .. } => "processed",
        }
    }

    fn rules(&self) -> CitedRules {
        match self {
            Self::Elected { why: ElectionReason::InSync, .. } => cite![Rule::Elect],
            Self::Elected { why: ElectionReason::Eligible, .. } => cite![Rule::EligibleLeader],
            Self::Elected { .. } => cite![Rule::UncleanElection],
            Self::Fenced { .. } => cite![Rule::Fence],
            Self::Registered { .. } => cite![Rule::Restart],
            Self::IsrChanged { has_shrunk: true, .. } => cite![Rule::IsrShrinks],
            Self::IsrChanged { .. } => cite![Rule::IsrGrows],
            Self::Truncated { .. } => cite![Rule::TruncateByEpoch],
            Self::Committed { .. } => cite![Rule::HighWatermark],
            Self::Duplicate { .. } => cite![Rule::Deduplicate],
            Self::NotEnoughReplicas { .. } => cite![Rule::MinIsr],
            Self::Stale { .. } => cite![Rule::EpochPerTransaction],
            Self::Decided { .. } => cite![Rule::AtomicCommit],
            Self::GaveUp { .. } => cite![Rule::CommitIsRetried],
            Self::Assigned { .. } => cite![Rule::Rebalance],
            Self::CommitRefused { .. } => cite![Rule::MemberEpoch],
            Self::LeftGroup { .. } => cite![Rule::PollInterval],
            Self::BecameLeader { .. }
            | Self::Retried { .. }
            | Self::SentOff { .. }
            | Self::Expelled { .. }
            | Self::OffsetCommitted { .. }
            | Self::Processed { .. } => CitedRules::NONE,
        }
    }

    fn is_decision(&self) -> bool {
        matches!(self, Self::Elected { .. } | Self::Committed { .. } | Self::Decided { .. })
    }
}
