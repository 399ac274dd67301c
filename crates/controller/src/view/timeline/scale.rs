//! Converts between virtual time and positions on the timeline.

use faultscope_lab::units::format_thousands;

/// The distance past the right end at which a drag reaches about twice the span.
const OVERSHOOT_PX: f64 = 24.0;

/// The shortest span shown.
const MIN_SPAN_US: u64 = 10_000;

/// A linear mapping from virtual time to x positions.
#[derive(Clone, Copy, Debug, Default, PartialEq)]
pub struct Scale {
    /// The x position of time zero.
    pub left: f64,
    /// The width of the whole span, in pixels.
    pub width: f64,
    /// The time at the right end, in microseconds.
    pub span_us: u64,
}

impl Scale {
    /// Creates the scale for a run simulated up to `end_us`. The span is rounded up so that it rarely
    /// changes.
    pub fn new(end_us: u64, left: f64, width: f64) -> Self {
        Self { left, width: width.max(1.0), span_us: round_span(end_us) }
    }

    /// Converts a time to an x position.
    pub fn x(&self, at_us: u64) -> f64 {
        self.left + self.width * (at_us.min(self.span_us) as f64 / self.span_us.max(1) as f64)
    }

    /// Converts an x position to a time in microseconds, clamped to the span.
    pub fn time(&self, x: f64) -> u64 {
        let fraction = ((x - self.left) / self.width).clamp(0.0, 1.0);
        (fraction * self.span_us as f64).round() as u64
    }

    /// Converts an x position to a time in microseconds, growing quadratically past the right end so that a
    /// drag can seek far ahead.
    pub fn extrapolated_time(&self, x: f64) -> u64 {
        let overshoot = (x - self.left - self.width).max(0.0) / OVERSHOOT_PX;
        let factor = 1.0 + overshoot + overshoot * overshoot / 8.0;
        (self.time(x) as f64 * factor).round() as u64
    }

    /// Returns round tick times about `spacing_px` pixels from each other.
    pub fn ticks(&self, spacing_px: f64) -> Vec<u64> {
        let tick_count = (self.width / spacing_px).max(1.0);
        let step = round_up((self.span_us as f64 / tick_count) as u64, &[10, 20, 50]).max(1);
        (0..)
            .map_while(|count: u64| count.checked_mul(step))
            .take_while(|at_us| *at_us <= self.span_us)
            .collect()
    }
}

/// Returns a round span slightly longer than `end_us`.
fn round_span(end_us: u64) -> u64 {
    let padded_us = end_us.saturating_add(end_us / 50).max(MIN_SPAN_US);
    round_up(padded_us, &[10, 12, 15, 20, 25, 30, 40, 50, 60, 80])
}

/// Rounds up to the nearest m × 10^k / 10, where m is one of `mantissas` (ascending, from 10 to 99).
///
/// With `[10, 20, 50]`, the round numbers are 1, 2, 5, 10, 20, 50, 100 and so on, so 230 becomes 500.
fn round_up(number: u64, mantissas: &[u64]) -> u64 {
    let mut power = 1_u64;
    loop {
        let found = mantissas
            .iter()
            .map(|mantissa| mantissa.saturating_mul(power) / 10)
            .find(|round| *round >= number);
        match (found, power.checked_mul(10)) {
            (Some(round), _) => return round,
            (None, Some(next)) => power = next,
            (None, None) => return number,
        }
    }
}

/// Formats a tick's time, using one unit for the whole scale.
pub fn format_tick(at_us: u64, scale: &Scale) -> String {
    if scale.span_us >= 10_000_000 {
        let whole = format_thousands(at_us / 1_000_000);
        let rest = at_us / 100_000 % 10;
        return if rest == 0 { format!("{whole} s") } else { format!("{whole}.{rest} s") };
    }
    match (at_us / 1_000, at_us % 1_000) {
        (whole, 0) => format!("{} ms", format_thousands(whole)),
        (whole, rest) => format!("{} ms", format!("{whole}.{rest:03}").trim_end_matches('0')),
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn span_is_round_and_covers_run() {
        let cases = [
            (0, 10_000),
            (9_000, 10_000),
            (2_000_000, 2_500_000),
            (1_900_000, 2_000_000),
            (7_000_000, 8_000_000),
            (864_000_000_000, 1_000_000_000_000),
        ];
        for (end_us, span_us) in cases {
            assert_eq!(round_span(end_us), span_us, "{end_us}");
        }
        assert_eq!(round_span(u64::MAX), u64::MAX);
    }

    #[test]
    fn time_round_trips_through_position() {
        let scale = Scale::new(2_000_000, 24.0, 1_000.0);
        for at_us in [0, 1, 500_000, 1_234_567, 2_500_000] {
            let back = scale.time(scale.x(at_us));
            assert!(back.abs_diff(at_us) <= 1, "{at_us} round-tripped to {back}");
        }
        assert_eq!(scale.time(-50.0), 0);
        assert_eq!(scale.time(9_999.0), 2_500_000);
        assert_eq!(scale.x(u64::MAX), 1_024.0);
    }

    #[test]
    fn time_accelerates_past_right_end() {
        let scale = Scale::new(2_000_000, 24.0, 1_000.0);
        assert_eq!(scale.extrapolated_time(524.0), scale.time(524.0));
        assert_eq!(scale.extrapolated_time(1_024.0), 2_500_000);
        let reached: Vec<u64> =
            [12.0, 24.0, 48.0, 360.0].map(|more| scale.extrapolated_time(1_024.0 + more)).to_vec();
        assert!(reached.windows(2).all(|pair| pair[0] < pair[1]) && reached[0] > 2_500_000, "{reached:?}");
        assert!(reached[1] > 5_000_000 && reached[3] > 100_000_000, "{reached:?}");
        assert_eq!(scale.extrapolated_time(-99.0), 0);
    }

    #[test]
    fn ticks_are_round_and_spaced() {
        let scale = Scale::new(2_000_000, 0.0, 1_000.0);
        assert_eq!(scale.ticks(100.0), [0, 500_000, 1_000_000, 1_500_000, 2_000_000, 2_500_000]);
        for end_us in [0, 17, 999_999, 123_456_789, u64::MAX] {
            let scale = Scale::new(end_us, 0.0, 800.0);
            let ticks = scale.ticks(80.0);
            assert!((2..=11).contains(&ticks.len()), "{end_us}: {} ticks", ticks.len());
            assert!(ticks.windows(2).all(|pair| scale.x(pair[1]) - scale.x(pair[0]) >= 79.0));
        }
    }

    #[test]
    fn tick_labels_share_a_unit() {
        let short = Scale::new(9_000, 0.0, 900.0);
        let long = Scale::new(60_000_000, 0.0, 900.0);
        assert_eq!(format_tick(2_500, &short), "2.5 ms");
        assert_eq!(format_tick(2_000, &short), "2 ms");
        assert_eq!(format_tick(2_500_000, &long), "2.5 s");
        assert_eq!(format_tick(0, &long), "0 s");
    }
}
