//! The rules, parameters and quorum sizes.

use faultscope_core::{NodeId, params};

faultscope_core::rules! {
    /// The rules of PBFT.
    switchable {
        ByzantineQuorum = "byzantine-quorum",
        CommitPhase = "commit-phase",
        MatchingReplies = "matching-replies",
        DistinctSenders = "distinct-senders",
        ViewChange = "view-change",
        VerifyCertificates = "verify-certificates",
        VerifyNewView = "verify-new-view",
    }
    descriptive { PrePrepare = "pre-prepare", Checkpoint = "checkpoint", }
}

/// How often the view timeout may double. The paper has no limit; this one bounds the time to recover.
pub const MAX_DOUBLINGS: u8 = 3;

params! {
    /// The parameters of a run.
    pub struct Params for Rule {
        /// n, the number of replicas.
        replicas: u16 = 4,
        /// The replicas that lie. They know each other, and no loyal node uses this list.
        traitors: Vec<NodeId> = Vec::new(),
        /// Whether a traitor chooses random tactics until its first command.
        has_random_lies: bool = true,
        /// A quorum size to use instead of the computed one.
        quorum_override: Option<u16> = None,
        /// The distance between checkpoints, in sequence numbers. The log holds twice as many.
        checkpoint_interval: u64 = 4,
        /// How long a node waits without progress before it retransmits.
        retransmit_us: u64 = 100_000,
        /// How long a replica waits for a request to execute before it starts a view change.
        view_timeout_us: u64 = 250_000,
    }
}

impl Params {
    /// Returns f = ⌊(n − 1) / 3⌋, the number of traitors tolerated.
    pub const fn tolerated(&self) -> usize {
        self.replicas.saturating_sub(1) as usize / 3
    }

    /// Returns the quorum size, normally ⌈(n + f + 1) / 2⌉. That is 2f + 1 if n = 3f + 1.
    pub fn quorum(&self) -> usize {
        let margin = if self.is_enabled(Rule::ByzantineQuorum) { self.tolerated() } else { 0 };
        self.quorum_override.map_or((usize::from(self.replicas) + margin + 1).div_ceil(2), usize::from)
    }

    /// Returns the number of matching replies that a client needs, normally f + 1.
    pub const fn reply_quorum(&self) -> usize {
        if self.is_enabled(Rule::MatchingReplies) { self.tolerated() + 1 } else { 1 }
    }

    /// Returns the primary of `view`. That of view 0 is n1.
    pub fn primary(&self, view: u64) -> NodeId {
        NodeId::server((view % u64::from(self.replicas.max(1))) as u16 + 1)
    }

    /// Returns whether `node` is a traitor.
    pub fn is_traitor(&self, node: NodeId) -> bool {
        self.traitors.contains(&node)
    }

    /// Returns whether a replica with this low water mark accepts messages for `sequence`.
    pub(super) fn is_in_window(&self, sequence: u64, low_water_mark: u64) -> bool {
        (1..=2 * self.checkpoint_interval).contains(&sequence.saturating_sub(low_water_mark))
    }

    /// Returns how many messages of one sender a tally counts.
    pub(super) fn votes_per_sender(&self) -> usize {
        if self.is_enabled(Rule::DistinctSenders) { 1 } else { self.quorum() }
    }
}
