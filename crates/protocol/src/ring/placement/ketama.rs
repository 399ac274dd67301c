//! The points and key hash of libketama. Lookup is that of the plain ring. See [`Algorithm::Ketama`].

use md5::{Digest, Md5};

use super::{Algorithm, Placement, PlacementScheme};

/// The number of MD5 digests per node in libketama when weights are equal.
pub const KETAMA_DIGESTS: u32 = 40;

impl Placement {
    /// Creates a weighted libketama ring from server names and digest counts. Each digest yields four points.
    pub fn ketama(nodes: Vec<(String, u32)>) -> Self {
        let positions = nodes.iter().map(|(name, digests)| ketama_node_points(name, *digests)).collect();
        let names = nodes.into_iter().map(|(name, _)| name).collect();
        Self::with_points(PlacementScheme::new(Algorithm::Ketama), names, positions)
    }
}

/// Returns the position of `key`, which is below 2³².
pub(super) fn position(key: &str) -> u64 {
    u64::from(ketama_points(key)[0])
}

/// Returns a node's points on the libketama ring.
pub fn ketama_node_points(node: &str, digests: u32) -> Vec<u64> {
    (0..digests).flat_map(|digest| ketama_points(&format!("{node}-{digest}"))).map(u64::from).collect()
}

/// Splits the MD5 digest into four little-endian `u32` values.
fn ketama_points(text: &str) -> [u32; 4] {
    let digest: [u8; 16] = Md5::digest(text.as_bytes()).into();
    [0, 4, 8, 12]
        .map(|at| digest[at..at + 4].iter().rev().fold(0, |number, &byte| number << 8 | u32::from(byte)))
}
