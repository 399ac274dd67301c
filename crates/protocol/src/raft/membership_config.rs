//! Cluster configurations: the sets of servers whose majorities decide (dissertation ch. 4).

use faultscope_core::{NodeId, Shaped};
use serde::{Serialize, Serializer};

use super::NodeEffects;

/// A bit set of the servers `n1` to `n16`. Other ids are ignored.
#[derive(Clone, Copy, Default, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub struct MemberSet(u16);

impl MemberSet {
    /// The highest server number that the set can hold.
    pub const MAX_SERVER_NUMBER: u16 = 16;

    /// Returns `true` if the set contains `server`.
    pub const fn contains(self, server: NodeId) -> bool {
        self.0 & Self::bit(server) != 0
    }

    /// Returns `true` if the set has no servers.
    pub const fn is_empty(self) -> bool {
        self.0 == 0
    }

    /// Returns the number of servers.
    pub const fn len(self) -> u32 {
        self.0.count_ones()
    }

    /// Iterates over the servers in id order.
    pub fn iter(self) -> impl Iterator<Item = NodeId> {
        let mut remaining = self.0;
        std::iter::from_fn(move || {
            let bit = remaining.trailing_zeros() as u16;
            remaining &= remaining.checked_sub(1)?;
            Some(NodeId::server(bit + 1))
        })
    }

    /// Returns the set with `server` added.
    #[must_use]
    pub const fn with(self, server: NodeId) -> Self {
        Self(self.0 | Self::bit(server))
    }

    /// Returns the set with `server` removed.
    #[must_use]
    pub const fn without(self, server: NodeId) -> Self {
        Self(self.0 & !Self::bit(server))
    }

    /// Returns the servers in either set.
    #[must_use]
    pub const fn union(self, other: Self) -> Self {
        Self(self.0 | other.0)
    }

    const fn bit(server: NodeId) -> u16 {
        let number = server.number();
        if server.is_client() || number > Self::MAX_SERVER_NUMBER { 0 } else { 1 << (number - 1) }
    }
}

impl FromIterator<NodeId> for MemberSet {
    fn from_iter<I: IntoIterator<Item = NodeId>>(servers: I) -> Self {
        servers.into_iter().fold(Self::default(), Self::with)
    }
}

impl std::fmt::Debug for MemberSet {
    fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        f.debug_set().entries(self.iter()).finish()
    }
}

impl Serialize for MemberSet {
    fn serialize<S: Serializer>(&self, serializer: S) -> Result<S::Ok, S::Error> {
        serializer.collect_seq(self.iter())
    }
}

/// A cluster configuration and the index of the entry that introduced it.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Shaped)]
pub struct MembershipConfig {
    /// The voting servers.
    pub members: MemberSet,
    /// The servers of the old configuration during joint consensus, otherwise empty.
    pub outgoing: MemberSet,
    /// The log index of the configuration entry, or 0 for the initial configuration.
    pub index: u64,
}

impl MembershipConfig {
    /// Returns the initial configuration, which is empty for a server that joined later.
    pub(super) fn initial(fx: &NodeEffects<'_>) -> Self {
        let servers = &fx.node_config().servers;
        if !servers.contains(&fx.id()) {
            return Self::default();
        }
        Self { members: servers.iter().copied().collect(), ..Self::default() }
    }

    /// Returns all voting servers, including outgoing ones.
    pub fn voters(&self) -> MemberSet {
        self.members.union(self.outgoing)
    }

    /// Returns whether the servers matching `agrees` form a majority. Joint consensus requires one of both
    /// the old and new servers.
    pub fn is_majority(&self, agrees: impl Fn(NodeId) -> bool) -> bool {
        let has_majority = |members: MemberSet| {
            members.iter().filter(|&server| agrees(server)).count() * 2 > members.len() as usize
        };
        has_majority(self.members) && (self.outgoing.is_empty() || has_majority(self.outgoing))
    }
}
