//! Point estimates with 95% confidence intervals, allowing for right-censored samples.

use faultscope_lab::experiment::Statistic;

/// A point estimate with its 95% confidence interval.
#[derive(Clone, Copy, Debug, PartialEq)]
pub struct Estimate {
    /// The point estimate.
    pub value: f64,
    /// The interval's lower end.
    pub low: f64,
    /// The interval's upper end. Infinite if it depends on censored samples.
    pub high: f64,
    /// Whether the estimate is only a lower bound because it depends on censored samples.
    pub is_lower_bound: bool,
}

impl Estimate {
    const fn new(value: f64, low: f64, high: f64) -> Self {
        Self { value, low, high, is_lower_bound: false }
    }

    fn into_lower_bound(self) -> Self {
        Self { high: f64::INFINITY, is_lower_bound: true, ..self }
    }
}

/// The standard normal quantile for a two-sided 95% interval.
const Z_95: f64 = 1.959_964;

/// Samples in ascending order, with censored ones represented by their lower bounds.
#[derive(Clone, Copy, Debug)]
pub(super) struct SortedSamples<'a> {
    pub(super) samples: &'a [f64],
    /// The index of the first censored sample, or the length if there is none.
    pub(super) first_censored: usize,
}

/// Estimates `statistic`, or returns `None` if there are no samples. `is_binary` means that every sample is 0
/// or 1.
pub(super) fn estimate(statistic: Statistic, sorted: SortedSamples<'_>, is_binary: bool) -> Option<Estimate> {
    let max = *sorted.samples.last()?;
    let overall = match statistic {
        // Censored samples above a quantile do not affect it.
        Statistic::Quantile(thousandths) => return Some(quantile(sorted, f64::from(thousandths) / 1_000.0)),
        Statistic::Mean if is_binary => proportion(sorted.samples),
        Statistic::Mean => mean(sorted.samples),
        Statistic::Max => Estimate::new(max, max, max),
        Statistic::RootMean => {
            let Estimate { value, low, high, .. } = mean(sorted.samples);
            Estimate::new(root(value), root(low), root(high))
        }
    };
    Some(if sorted.first_censored < sorted.samples.len() { overall.into_lower_bound() } else { overall })
}

fn root(value: f64) -> f64 {
    value.max(0.0).sqrt()
}

/// Estimates the mean, with a normal-approximation interval.
fn mean(samples: &[f64]) -> Estimate {
    let count = samples.len() as f64;
    let value = samples.iter().sum::<f64>() / count;
    let squares: f64 = samples.iter().map(|sample| (sample - value) * (sample - value)).sum();
    let variance = if samples.len() > 1 { squares / (count - 1.0) } else { 0.0 };
    let margin = Z_95 * (variance / count).sqrt();
    Estimate::new(value, value - margin, value + margin)
}

/// Estimates a proportion with the Wilson score interval (1927), which remains valid near 0 and 1.
fn proportion(samples: &[f64]) -> Estimate {
    let count = samples.len() as f64;
    let value = samples.iter().sum::<f64>() / count;
    let square = Z_95 * Z_95;
    let middle = (value + square / (2.0 * count)) / (1.0 + square / count);
    let margin = Z_95 / (1.0 + square / count)
        * (value * (1.0 - value) / count + square / (4.0 * count * count)).sqrt();
    // Clamp so that rounding errors near 0 and 1 cannot exclude the estimate.
    Estimate::new(value, (middle - margin).clamp(0.0, value), (middle + margin).clamp(value, 1.0))
}

/// Estimates a quantile, with an interval between two order statistics (normal approximation to the binomial
/// ranks). A censored sample affects only ranks at or above its own.
fn quantile(SortedSamples { samples, first_censored }: SortedSamples<'_>, fraction: f64) -> Estimate {
    let count = samples.len() as f64;
    let index = |rank: f64| (rank.max(1.0) as usize).min(samples.len()) - 1;
    let margin = Z_95 * (count * fraction * (1.0 - fraction)).sqrt();
    let rank = count * fraction;
    let (last, value) = if fraction == 0.5 && samples.len().is_multiple_of(2) {
        let last = index(rank + 1.0);
        (last, (samples[index(rank)] + samples[last]) / 2.0)
    } else {
        let last = index(rank.ceil());
        (last, samples[last])
    };
    let highest = index((rank + margin).ceil() + 1.0);
    let high = if highest < first_censored { samples[highest] } else { f64::INFINITY };
    Estimate {
        value,
        low: samples[index((rank - margin).floor())],
        high,
        is_lower_bound: last >= first_censored,
    }
}

#[cfg(test)]
mod tests {
    use faultscope_sim::KeyedRandom;

    use super::*;

    fn uncensored(samples: &[f64]) -> SortedSamples<'_> {
        SortedSamples { samples, first_censored: samples.len() }
    }

    /// Returns the percentage of repetitions whose interval contains `truth`.
    fn coverage_percent(
        statistic: Statistic,
        truth: f64,
        is_binary: bool,
        sample: impl Fn(u64, u64) -> f64,
    ) -> usize {
        let covering = (0..400).filter(|&repetition| {
            let mut samples: Vec<f64> = (0..300).map(|trial| sample(repetition, trial)).collect();
            samples.sort_by(f64::total_cmp);
            let Estimate { value, low, high, .. } =
                estimate(statistic, uncensored(&samples), is_binary).unwrap();
            assert!(low <= value && value <= high, "{low} {value} {high}");
            low <= truth && truth <= high
        });
        covering.count() / 4
    }

    fn uniform(repetition: u64, trial: u64) -> f64 {
        KeyedRandom::new(7, "estimate", repetition, trial).in_range(&(0..1_000_000)) as f64 / 1e6
    }

    #[test]
    fn intervals_have_nominal_coverage() {
        let near = |covered: usize| (92..=98).contains(&covered);
        assert!(near(coverage_percent(Statistic::Mean, 0.5, false, uniform)));
        assert!(near(coverage_percent(Statistic::MEDIAN, 0.5, false, uniform)));
        assert!(near(coverage_percent(Statistic::Quantile(900), 0.9, false, uniform)));
        let bernoulli = |repetition, trial| f64::from(u8::from(uniform(repetition, trial) < 0.1));
        assert!(near(coverage_percent(Statistic::Mean, 0.1, true, bernoulli)));
        // For X uniform on 0..1, the mean of X² is 1/3.
        let square = |repetition, trial| uniform(repetition, trial) * uniform(repetition, trial);
        assert!(near(coverage_percent(Statistic::RootMean, (1.0_f64 / 3.0).sqrt(), false, square)));
    }

    #[test]
    fn handles_very_small_samples() {
        for statistic in [Statistic::Mean, Statistic::MEDIAN, Statistic::Max, Statistic::RootMean] {
            assert_eq!(estimate(statistic, uncensored(&[]), false), None);
            assert_eq!(estimate(statistic, uncensored(&[4.0]), false).map(|estimate| estimate.high), {
                Some(if statistic == Statistic::RootMean { 2.0 } else { 4.0 })
            });
        }
        let median = |samples: &[f64]| {
            estimate(Statistic::MEDIAN, uncensored(samples), false).map(|median| median.value)
        };
        assert_eq!((median(&[1.0, 2.0]), median(&[1.0, 2.0, 9.0])), (Some(1.5), Some(2.0)));
        let none = estimate(Statistic::Mean, uncensored(&[0.0; 10]), true).unwrap();
        assert!(none.low == 0.0 && none.high > 0.2, "{none:?}");
    }

    /// The last ten of the samples 1..=100 are censored at 90, which affects the mean but not the median.
    #[test]
    fn censored_samples_give_lower_bounds() {
        let samples: Vec<f64> = (1..=100).map(|sample| f64::from(sample.min(90))).collect();
        let estimate_for = |statistic| {
            estimate(statistic, SortedSamples { samples: &samples, first_censored: 90 }, false).unwrap()
        };
        let median = estimate_for(Statistic::MEDIAN);
        assert!(!median.is_lower_bound && median.value == 50.5 && median.high < 65.0, "{median:?}");
        for statistic in [Statistic::Mean, Statistic::Max, Statistic::Quantile(990), Statistic::RootMean] {
            let Estimate { high, is_lower_bound, .. } = estimate_for(statistic);
            assert!(is_lower_bound && high == f64::INFINITY, "{statistic:?}");
        }
        // The quantile is exact, but the upper end of its interval is censored.
        let near = estimate_for(Statistic::Quantile(880));
        assert!(!near.is_lower_bound && near.value == 88.0 && near.high == f64::INFINITY, "{near:?}");
    }
}
