//! Measures of a placement: how evenly it spreads keys, and which keys a change moves.

use std::collections::BTreeMap;

use super::Placement;

impl Placement {
    /// Returns each node's share of the ring in parts per billion, or `None` without a ring.
    ///
    /// For `n` nodes with `v` points each, the coefficient of variation over many rings is √((n−1)/(nv+1)).
    pub fn shares_ppb(&self) -> Option<Vec<u64>> {
        let circle = 1u128 << self.scheme.algorithm.ring_bits()?;
        let mut lengths = vec![0u128; self.nodes.len()];
        let mut previous = self.points.last().map_or(0, |point| u128::from(point.position));
        for (index, point) in self.points.iter().enumerate() {
            let position = u128::from(point.position);
            let wrap = if index == 0 { circle } else { 0 };
            if let Some(length) = lengths.get_mut(point.node as usize) {
                *length += position + wrap - previous;
            }
            previous = position;
        }
        Some(lengths.into_iter().map(|length| saturate_u64(length * 1_000_000_000 / circle)).collect())
    }

    /// Counts the keys of each node in `owners`, by node index.
    pub fn loads<K>(&self, owners: &BTreeMap<K, &str>) -> Vec<u64> {
        let mut counts: BTreeMap<&str, u64> = BTreeMap::new();
        for &owner in owners.values() {
            *counts.entry(owner).or_default() += 1;
        }
        self.nodes.iter().map(|node| counts.get(node.as_str()).copied().unwrap_or(0)).collect()
    }
}

/// A key that changed owner.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub struct MovedKey<K, N> {
    /// The key that moved.
    pub key: K,
    /// The previous owner.
    pub from: N,
    /// The new owner.
    pub to: N,
}

/// Returns the keys present in both placements whose owner changed, in key order.
pub fn moved<K: Ord + Clone, N: PartialEq + Clone>(
    before: &BTreeMap<K, N>,
    after: &BTreeMap<K, N>,
) -> Vec<MovedKey<K, N>> {
    let changed = |(key, from): (&K, &N)| {
        let to = after.get(key).filter(|&to| to != from)?;
        Some(MovedKey { key: key.clone(), from: from.clone(), to: to.clone() })
    };
    before.iter().filter_map(changed).collect()
}

/// Load balance statistics in fixed-point integers.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub struct BalanceStats {
    /// The number of nodes.
    pub nodes: u32,
    /// The sum of all loads.
    pub total: u64,
    /// The smallest load.
    pub min: u64,
    /// The greatest load.
    pub max: u64,
    /// The mean load, in thousandths, rounded down.
    pub mean_milli: u64,
    /// The ratio of maximum to mean load, in millionths; 0 if there is no load.
    pub max_to_mean_ppm: u64,
    /// The coefficient of variation (standard deviation of the population over the mean), in millionths.
    pub variation_ppm: u64,
}

impl BalanceStats {
    /// Computes statistics from per-node key counts or ring shares. Supports fewer than 2²⁰ nodes.
    pub fn from_loads(loads: &[u64]) -> Self {
        let nodes = loads.len() as u128;
        let total: u128 = loads.iter().copied().map(u128::from).sum();
        let max = loads.iter().copied().max().unwrap_or(0);
        let per_mean =
            |load: u128, unit: u128| saturate_u64((load * nodes * unit).checked_div(total).unwrap_or(0));
        Self {
            nodes: u32::try_from(nodes).unwrap_or(u32::MAX),
            total: saturate_u64(total),
            min: loads.iter().copied().min().unwrap_or(0),
            max,
            mean_milli: saturate_u64((total * 1000).checked_div(nodes).unwrap_or(0)),
            max_to_mean_ppm: per_mean(u128::from(max), 1_000_000),
            variation_ppm: variation_ppm(loads, total),
        }
    }
}

/// Computes the coefficient of variation, √(n Σx² / (Σx)² − 1), in millionths, scaling large loads down to
/// fit in 128 bits.
fn variation_ppm(loads: &[u64], total: u128) -> u64 {
    let shift = (128 - total.leading_zeros()).saturating_sub(32);
    let scaled: Vec<u128> = loads.iter().map(|&load| u128::from(load) >> shift).collect();
    let sum: u128 = scaled.iter().sum();
    let squares: u128 = scaled.iter().map(|load| load * load).sum();
    let spread = (squares * scaled.len() as u128).saturating_sub(sum * sum);
    saturate_u64((spread * 1_000_000_000_000).checked_div(sum * sum).unwrap_or(0).isqrt())
}

fn saturate_u64(number: u128) -> u64 {
    u64::try_from(number).unwrap_or(u64::MAX)
}
