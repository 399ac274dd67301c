//! Server selection algorithms, as functions of the backend table and a source of randomness.

use faultscope_core::NodeId;

use super::Algorithm;

/// The `slow_start_tenths` of a server that has completed slow start.
pub const SLOW_START_DONE_TENTHS: u32 = 10;

/// A balancer's view of one server.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub struct Backend {
    /// The server's node id.
    pub id: NodeId,
    /// Whether active checks or the registry report the server as healthy.
    pub is_up: bool,
    /// Whether passive checks have ejected the server.
    pub is_ejected: bool,
    /// The number of outstanding requests, as counted by the balancer.
    pub open: u32,
    /// The total number of requests forwarded to the server.
    pub total_requests: u64,
    /// The configured weight.
    pub weight: u32,
    /// The fraction of the weight in effect, in tenths. Reduced during slow start.
    pub slow_start_tenths: u32,
    /// The accumulated credit in smooth weighted round robin.
    pub credit: i64,
    /// The sequence number of the outstanding health check, if any.
    pub check: Option<u64>,
    /// Whether the server has ever passed a health check.
    pub was_seen: bool,
    /// The number of consecutive check results that contradict `is_up`.
    pub streak: u32,
    /// The number of failed requests that count towards ejection.
    pub errors: u32,
}

impl Backend {
    /// Creates a backend that is assumed healthy until checked.
    pub const fn new(id: NodeId, weight: u32) -> Self {
        Self {
            id,
            is_up: true,
            is_ejected: false,
            open: 0,
            total_requests: 0,
            weight,
            slow_start_tenths: SLOW_START_DONE_TENTHS,
            credit: 0,
            check: None,
            was_seen: false,
            streak: 0,
            errors: 0,
        }
    }

    /// Returns whether the server is neither marked down nor ejected.
    pub const fn is_available(&self) -> bool {
        self.is_up && !self.is_ejected
    }

    const fn effective_weight(&self) -> u32 {
        self.weight * self.slow_start_tenths
    }

    /// Returns whether this backend would have the lower weighted load after one more request. An idle server
    /// has load zero regardless of its weight.
    fn is_less_loaded_than(&self, other: &Self) -> bool {
        let load = |backend: &Self| if backend.open == 0 { 0 } else { backend.open as u64 + 1 };
        load(self) * (other.effective_weight() as u64) < load(other) * (self.effective_weight() as u64)
    }
}

/// Selects a backend that satisfies `is_eligible`, returning its index and the number of load counters read.
///
/// `last_picked` is the index of the previous pick, and `choose(n)` returns a random number below `n`.
/// Returns `None` if no backend is eligible.
pub fn pick(
    algorithm: Algorithm,
    backends: &mut [Backend],
    last_picked: usize,
    is_eligible: impl Fn(&Backend) -> bool,
    mut choose: impl FnMut(u32) -> u32,
) -> Option<(usize, u32)> {
    let mut candidates: Vec<usize> =
        (0..backends.len()).filter(|&index| is_eligible(&backends[index])).collect();
    let count = candidates.len() as u32;
    if count < 2 {
        return candidates.first().map(|&index| (index, 0));
    }
    match algorithm {
        Algorithm::Random => Some((weighted_random(backends, &candidates, choose), 0)),
        Algorithm::RoundRobin => Some((smooth_round_robin(backends, &candidates), 0)),
        Algorithm::LeastConnections => {
            // Break ties in round-robin order.
            let next = candidates.partition_point(|&index| index <= last_picked);
            candidates.rotate_left(next);
            let least_loaded =
                candidates.into_iter().reduce(|best, index| less_loaded(backends, best, index));
            least_loaded.map(|index| (index, count))
        }
        Algorithm::TwoChoices => {
            let first = choose(count);
            let second = (first + 1 + choose(count - 1)) % count;
            Some((less_loaded(backends, candidates[first as usize], candidates[second as usize]), 2))
        }
    }
}

/// Returns the less loaded of two backends, or `first` on a tie.
fn less_loaded(backends: &[Backend], first: usize, second: usize) -> usize {
    if backends[second].is_less_loaded_than(&backends[first]) { second } else { first }
}

fn weighted_random(backends: &[Backend], candidates: &[usize], mut choose: impl FnMut(u32) -> u32) -> usize {
    let has_equal_weights = candidates
        .iter()
        .all(|&index| backends[index].effective_weight() == backends[candidates[0]].effective_weight());
    if has_equal_weights {
        return candidates[choose(candidates.len() as u32) as usize];
    }
    let mut sample = choose(candidates.iter().map(|&index| backends[index].effective_weight()).sum());
    let selected = candidates.iter().copied().find(|&index| {
        let weight = backends[index].effective_weight();
        let is_selected = sample < weight;
        sample = sample.wrapping_sub(weight);
        is_selected
    });
    selected.unwrap_or(candidates[0])
}

/// Implements nginx's smooth weighted round robin.
///
/// Every candidate gains its weight as credit; the one with the most credit is picked and loses the total
/// weight. With equal weights this is plain round robin.
fn smooth_round_robin(backends: &mut [Backend], candidates: &[usize]) -> usize {
    let (mut best, mut total) = (candidates[0], 0);
    for &index in candidates {
        let weight = i64::from(backends[index].effective_weight());
        backends[index].credit += weight;
        total += weight;
        if backends[index].credit > backends[best].credit {
            best = index;
        }
    }
    backends[best].credit -= total;
    best
}
