//! Formats and bins run statistics.

const HISTOGRAM_BINS: usize = 24;

/// Formats a value in per mille as a percentage.
pub fn format_percent(permille: u64) -> String {
    match permille % 10 {
        0 => format!("{} %", permille / 10),
        tenths => format!("{}.{tenths} %", permille / 10),
    }
}

/// Counts the latencies in logarithmically spaced bins from `low_us` to `high_us`.
///
/// Each of the `buckets` has a lowest latency, a highest latency and a count. It goes into the bin of its middle.
pub fn bin_latencies(buckets: &[(u64, u64, u32)], low_us: u64, high_us: u64) -> Vec<u32> {
    let log = |us: u64| (us.max(1) as f64).ln();
    let first = log(low_us);
    let span = (log(high_us) - log(low_us)).max(0.001);
    let mut bins = vec![0; HISTOGRAM_BINS];
    for &(low, high, count) in buckets {
        let middle = log(low.midpoint(high));
        let index = ((middle - first) / span * HISTOGRAM_BINS as f64).clamp(0.0, HISTOGRAM_BINS as f64 - 1.0);
        bins[index as usize] += count;
    }
    bins
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn formats_percentages() {
        assert_eq!(
            (format_percent(1_000), format_percent(982), format_percent(0)),
            ("100 %".into(), "98.2 %".into(), "0 %".into())
        );
    }

    #[test]
    fn binning_preserves_total_count() {
        let buckets = [(1_000, 1_000, 3), (10_000, 10_200, 5), (900_000, 1_000_000, 1)];
        let bins = bin_latencies(&buckets, 1_000, 1_000_000);
        assert_eq!((bins.len(), bins.iter().sum::<u32>(), bins[0]), (HISTOGRAM_BINS, 9, 3));
        assert_eq!(bin_latencies(&[(7, 7, 2)], 7, 7).iter().sum::<u32>(), 2);
    }
}
