//! The phi accrual suspicion level, computed in integers from a table of the normal distribution.

use super::Params;

/// The number of heartbeat intervals kept.
const WINDOW_LEN: usize = 20;

/// Entry `i` is −log10 of the probability that a normal variable exceeds its mean by `i / 4` standard
/// deviations, in thousandths.
const PHI_TABLE: [u32; 49] = [
    301, 397, 511, 645, 800, 976, 1175, 1397, 1643, 1913, 2207, 2526, 2870, 3239, 3633, 4053, 4499, 4971,
    5469, 5993, 6543, 7119, 7721, 8350, 9006, 9688, 10396, 11131, 11893, 12681, 13496, 14338, 15206, 16101,
    17023, 17972, 18947, 19950, 20979, 22035, 23118, 24228, 25365, 26528, 27719, 28936, 30181, 31452, 32750,
];

/// Returns phi for a period of silence, in thousandths.
///
/// For normally distributed intervals, 8,000 means that one in 100 million is longer. Linear interpolation
/// between table entries has an error of at most 0.004.
pub fn phi(silence_us: u64, mean_us: u64, deviation_us: u64) -> u32 {
    let excess_us = silence_us.saturating_sub(mean_us);
    // The position is in thousandths of a table step. A silence shorter than the mean maps to the first entry.
    let position = (excess_us * 4_000).checked_div(deviation_us).unwrap_or(0);
    let (entry, fraction) = ((position / 1_000) as usize, (position % 1_000) as u32);
    match PHI_TABLE.get(entry..entry + 2) {
        Some(&[low, high]) => low + (high - low) * fraction / 1_000,
        _ => PHI_TABLE[PHI_TABLE.len() - 1],
    }
}

/// Returns how long after the mean phi reaches `threshold`, which is in thousandths. This is the inverse of
/// [`phi`].
pub fn margin_us(threshold: u32, deviation_us: u64) -> u64 {
    let entry = PHI_TABLE.partition_point(|&phi| phi <= threshold).clamp(1, PHI_TABLE.len() - 1) - 1;
    let (low, high) = (PHI_TABLE[entry], PHI_TABLE[entry + 1]);
    let fraction = (u64::from(threshold.saturating_sub(low)) * 1_000).div_ceil(u64::from(high - low));
    ((entry as u64 * 1_000 + fraction) * deviation_us).div_ceil(4_000)
}

/// A peer's heartbeat arrival history, measured in ticks.
#[derive(Clone, Debug, Default, PartialEq, Eq, Hash)]
pub struct ArrivalWindow {
    /// The most recent intervals, oldest first.
    pub intervals: Vec<u32>,
    /// The number of ticks since the last heartbeat.
    pub silent_ticks: u32,
    /// Phi at the last tick, in thousandths.
    pub phi: u32,
}

impl ArrivalWindow {
    /// Seeds the history with the expected interval plus and minus a quarter, as Akka does.
    pub(super) fn with_expected_interval(interval_us: u64, tick_us: u64) -> Self {
        let ticks = (interval_us / tick_us.max(1)) as u32;
        Self { intervals: vec![ticks - ticks / 4, ticks + ticks / 4], silent_ticks: 0, phi: 0 }
    }

    /// Records a heartbeat.
    ///
    /// As in Akka, an interval that ends a suspicion is not sampled. An estimate that is too low therefore
    /// never recovers, so the settings must allow for a full interval whatever the history.
    pub(super) fn record_heartbeat(&mut self, should_sample: bool) {
        if should_sample {
            self.intervals.push(self.silent_ticks);
            let excess = self.intervals.len().saturating_sub(WINDOW_LEN);
            self.intervals.drain(..excess);
        }
        self.silent_ticks = 0;
        self.phi = 0;
    }

    /// Advances the silence by one tick and recomputes phi.
    pub(super) fn tick(&mut self, tick_us: u64, min_deviation_us: u64, pause_us: u64) {
        self.silent_ticks = self.silent_ticks.saturating_add(1);
        let (silence_us, mean_us) = (u64::from(self.silent_ticks) * tick_us, self.mean_us(tick_us));
        // Until a heartbeat is late, phi does not depend on the deviation, which is slow to compute.
        self.phi = if silence_us <= mean_us + pause_us {
            PHI_TABLE[0]
        } else {
            phi(silence_us, mean_us + pause_us, self.deviation_us(tick_us, min_deviation_us))
        };
    }

    /// Returns the silence at which phi reaches the threshold.
    pub fn tolerated_silence_us(&self, params: &Params) -> u64 {
        let deviation_us = self.deviation_us(params.tick_us, params.deviation_us);
        self.mean_us(params.tick_us) + params.pause_us + margin_us(params.threshold * 100, deviation_us)
    }

    fn mean_us(&self, tick_us: u64) -> u64 {
        let ticks: u64 = self.intervals.iter().copied().map(u64::from).sum();
        ticks * tick_us / self.intervals.len().max(1) as u64
    }

    /// Returns the standard deviation of the recorded intervals, but at least `min_deviation_us`.
    fn deviation_us(&self, tick_us: u64, min_deviation_us: u64) -> u64 {
        let (count, mean_us) = (self.intervals.len().max(1) as u64, self.mean_us(tick_us));
        let square = |ticks: &u32| (u64::from(*ticks) * tick_us).abs_diff(mean_us).saturating_pow(2);
        (self.intervals.iter().map(square).fold(0, u64::saturating_add) / count).isqrt().max(min_deviation_us)
    }
}
