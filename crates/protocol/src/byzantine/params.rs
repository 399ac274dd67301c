//! The parameters and rules of OM(m) and SM(m).

use faultscope_core::collections::VecSet;
use faultscope_core::{NodeId, params};

/// The general that gives the orders. All others are lieutenants.
pub const COMMANDER: NodeId = NodeId::server(1);

faultscope_core::rules! {
    switchable {
        Relay = "relay",
        RoundDeadline = "round-deadline",
        VerifySignatures = "verify-signatures",
    }
    descriptive {
        Majority = "majority",
        Choice = "choice",
    }
}

params! {
    /// The parameters that all generals share.
    pub struct Params for Rule {
        /// Whether to run SM(m) instead of OM(m).
        is_signed: bool = false,
        /// The number of generals, including the commander.
        generals: u16 = 4,
        /// The paper's m: how often an order is relayed, and so how many traitors are tolerated.
        depth: u16 = 1,
        /// The traitors, which know each other and share their keys. A loyal general knows only that it is loyal.
        traitors: VecSet<NodeId> = VecSet::new(),
        /// Whether the commander keeps giving orders, and the traitors start with random tactics.
        is_automatic: bool = true,
        /// The length of a round, in microseconds.
        round_us: u64 = 11_000,
        /// The time from the end of an instance to the next automatic order, in microseconds.
        interval_us: u64 = 20_000,
    }
}

impl Params {
    /// Returns whether `id` is a traitor.
    pub fn is_traitor(&self, id: NodeId) -> bool {
        self.traitors.contains(&id)
    }

    /// Returns all generals but the commander.
    pub fn lieutenants(&self) -> impl Iterator<Item = NodeId> + use<> {
        (2..=self.generals).map(NodeId::server)
    }

    /// Returns the number of rounds in an instance.
    pub fn rounds(&self) -> usize {
        if self.is_enabled(Rule::Relay) { usize::from(self.depth) + 1 } else { 1 }
    }

    /// Returns the length of that many rounds, in microseconds.
    pub(super) fn duration_us(&self, rounds: usize) -> u64 {
        self.round_us.saturating_mul(rounds as u64)
    }
}
