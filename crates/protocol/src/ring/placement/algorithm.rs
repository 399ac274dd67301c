//! The list of placement algorithms, with the exact definition of each.

use serde::Serialize;

use super::SLOTS;

/// An algorithm for placing keys on nodes.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Hash, Serialize)]
#[serde(rename_all = "kebab-case")]
pub enum Algorithm {
    /// A hash ring with virtual nodes (Karger et al., STOC 1997).
    ///
    /// Point `i` (zero-based, in decimal) of node `N` is the first 8 bytes, big-endian, of SHA-1(`N#i`). A
    /// key's position is the first 8 bytes, big-endian, of SHA-1(key). Its owner has the first point at or
    /// after that position, wrapping around. Ties are broken by node name.
    #[default]
    Ring,
    /// The libketama ring with equal weights, which has 160 points per node.
    ///
    /// For `k` in 0..40, MD5(`N-k`) yields four points: the little-endian `u32` of bytes 0–3, 4–7, 8–11 and
    /// 12–15. A key's position is the little-endian `u32` of the first four bytes of MD5(key), and its owner
    /// is found as in [`Algorithm::Ring`]. Use [`Placement::ketama`](super::Placement::ketama) for weighted servers.
    Ketama,
    /// Naive: `k mod n` indexes the node list.
    ///
    /// `k` is the key itself if it is a decimal `u64` and the scheme does not hash keys. Otherwise it is the
    /// key's [`Algorithm::Ring`] position.
    ModN,
    /// Naive, from a published tutorial: keys are hashed to 360 degrees, but the `i`-th key in the list then
    /// goes to node `i mod n`. Since the hash is unused, prepending one key moves all the others.
    Mod360,
    /// Naive, from a published tutorial that wrongly calls it a ring: `((SHA-1(key) mod 128000) + 1) mod n`
    /// indexes the node list, with the digest read as a 160-bit big-endian number.
    OffByRing,
    /// Rendezvous hashing (Thaler and Ravishankar, IEEE/ACM ToN 6(1), 1998): the node with the highest score
    /// for a key owns it.
    ///
    /// The score is the SplitMix64 mixer applied to the XOR of the node's and the key's [`Algorithm::Ring`]
    /// positions. Ties are broken by node index.
    Rendezvous,
    /// Naive: like [`Algorithm::Ring`], but a server's points derive from its one-based list position instead
    /// of its name. A widely used load balancer does this unless servers have explicit IDs.
    ByPosition,
    /// Jump consistent hash (Lamping and Veach, arXiv 1406.2294). Nodes are buckets numbered in list order,
    /// so only the last can leave. The input is the key's [`Algorithm::Ring`] position. If the scheme does not hash
    /// keys, a decimal `u64` or `i64` is its own input, as in Guava's `Hashing.consistentHash(long, int)`.
    ///
    /// The paper places a single copy. Here each replica has its own input, the first being the key's. If its
    /// bucket is taken, it is placed again among the lower buckets. A joining node therefore takes replicas
    /// from others without moving any between them.
    Jump,
    /// Consistent hashing with bounded loads (Mirrokni, Thorup and Zadimoghaddam, SODA 2018): like
    /// [`Algorithm::Ring`], but no node owns more than [`PlacementScheme::bound`](super::PlacementScheme::bound) keys.
    ///
    /// Existing keys are placed in list order. A key whose node is full, including any key added later, goes
    /// to the next node clockwise with spare capacity. Additional replicas go to the next nodes clockwise
    /// regardless of load.
    BoundedLoad,
    /// Redis Cluster hash slots: a key belongs to slot CRC16(key) mod 16384 (polynomial 0x1021, initial value
    /// 0), and a table maps slots to nodes. If the key has a hash tag in braces, only the tag is hashed.
    ///
    /// Slots start evenly divided, as by `redis-cli --cluster create`, and are then rebalanced incrementally
    /// ([`Placement::rebalance_to`](super::Placement::rebalance_to)). Additional replicas go to the next nodes in the list.
    Slots,
    /// Naive: like [`Algorithm::Ring`], but the upper half of a key's position is its 32-bit djb2 hash (start
    /// at 5381; multiply by 33 and add each byte). Without a mixing step, sequentially numbered keys cluster.
    Unmixed,
    /// Naive: like [`Algorithm::Ring`], but the nodes share [`FIXED_TOTAL_POINTS`](super::FIXED_TOTAL_POINTS) points, as in Envoy's
    /// `ring_hash`. Every node gains or loses points when their number changes.
    FixedTotal,
}

impl Algorithm {
    /// All algorithms, with the correct ones first.
    pub const ALL: [Self; 12] = [
        Self::Ring,
        Self::Ketama,
        Self::Jump,
        Self::Rendezvous,
        Self::BoundedLoad,
        Self::Slots,
        Self::ModN,
        Self::Mod360,
        Self::OffByRing,
        Self::ByPosition,
        Self::Unmixed,
        Self::FixedTotal,
    ];

    /// Returns the name used in the CLI and UI, such as `mod-n`.
    pub const fn name(self) -> &'static str {
        match self {
            Self::Ring => "ring",
            Self::Ketama => "ketama",
            Self::ModN => "mod-n",
            Self::Mod360 => "mod-360",
            Self::OffByRing => "off-by-ring",
            Self::Rendezvous => "rendezvous",
            Self::ByPosition => "by-position",
            Self::Jump => "jump",
            Self::BoundedLoad => "bounded-load",
            Self::Slots => "slots",
            Self::Unmixed => "unmixed",
            Self::FixedTotal => "fixed-total",
        }
    }

    /// Returns whether keys are copied before reads switch to the new placement. Algorithms that move nearly
    /// all keys switch immediately.
    pub const fn copies_first(self) -> bool {
        !matches!(self, Self::ModN | Self::Mod360 | Self::OffByRing | Self::ByPosition)
    }

    /// Returns whether the algorithm uses [`PlacementScheme::virtual_nodes`](super::PlacementScheme::virtual_nodes).
    pub const fn has_virtual_nodes(self) -> bool {
        matches!(self, Self::Ring | Self::BoundedLoad | Self::ByPosition | Self::Unmixed)
    }

    /// Returns whether a [`Proxy`](super::Proxy) can supply the algorithm's points and key hash.
    pub const fn supports_proxy(self) -> bool {
        matches!(self, Self::Ring | Self::ByPosition | Self::Unmixed)
    }

    /// Returns whether nodes are numbered buckets, so that only the last can leave without renumbering
    /// others.
    pub const fn only_last_can_leave(self) -> bool {
        matches!(self, Self::Jump)
    }

    /// Returns the base-2 logarithm of the ring size, or `None` if the algorithm has no ring.
    pub const fn ring_bits(self) -> Option<u32> {
        match self {
            Self::Ring | Self::BoundedLoad | Self::ByPosition | Self::Unmixed | Self::FixedTotal => Some(64),
            Self::Ketama => Some(32),
            Self::Slots => Some(SLOTS.ilog2()),
            Self::Jump | Self::Rendezvous | Self::ModN | Self::Mod360 | Self::OffByRing => None,
        }
    }
}
