//! Playback speed and frame timing. A speed of n means 10^(n/100) times real time.

/// One thousandth of real time.
pub const SLOWEST: i32 = -300;
/// Ten times real time.
pub const FASTEST: i32 = 100;
/// About one twentieth of real time. Until the user chooses a speed, it applies only under manual scheduling.
pub const DEFAULT_SPEED: i32 = -130;
/// The change per key press: a quarter of a power of ten.
pub(crate) const SPEED_STEP: i32 = 25;

/// The maximum real time credited to one frame, so that playback does not jump after a stall.
const MAX_FRAME_MS: f64 = 50.0;
/// The minimum time between panel refreshes during playback.
const REFRESH_INTERVAL_MS: f64 = 100.0;
/// The same for a page on which no panel follows the cursor. It is the longest that HTML allows between `timeupdate` events.
const BARE_REFRESH_INTERVAL_MS: f64 = 250.0;
/// The minimum number of frames between panel refreshes, so that slow devices spend most of their time on the
/// run.
const MIN_FRAMES_PER_REFRESH: u32 = 4;

/// Returns the ratio of virtual time to real time.
pub fn factor(speed: i32) -> f64 {
    10_f64.powf(f64::from(speed) / 100.0)
}

/// Returns the virtual microseconds per real second.
pub(crate) fn rate(speed: i32) -> u64 {
    (factor(speed) * 1_000_000.0).round() as u64
}

/// Scales the time that a lesson's animation advances by the ratio of `speed` to the default.
pub(crate) fn scale_animation_us(real_us: u64, speed: i32) -> u64 {
    real_us * rate(speed) / rate(DEFAULT_SPEED)
}

/// Clamps a speed to the supported range.
pub(crate) fn clamp(speed: i32) -> i32 {
    speed.clamp(SLOWEST, FASTEST)
}

/// Formats a speed as a fraction or multiple of real time, such as `1/20`, `1` or `10`.
pub fn format_speed(speed: i32) -> String {
    let factor = factor(speed);
    if factor > 0.95 {
        return match (factor * 10.0).round() as u32 {
            tenths if tenths.is_multiple_of(10) => (tenths / 10).to_string(),
            tenths => format!("{}.{}", tenths / 10, tenths % 10),
        };
    }
    let denominator = 1.0 / factor;
    // Round to two significant digits.
    let precision = 10_f64.powf((denominator.log10().floor() - 1.0).max(0.0));
    format!("1/{}", ((denominator / precision).round() * precision).round() as u32)
}

/// Measures the time between animation frames and throttles panel refreshes.
#[derive(Clone, Debug, Default)]
pub struct FrameClock {
    last_frame_ms: Option<f64>,
    last_refresh_ms: f64,
    frames_since_refresh: u32,
}

impl FrameClock {
    /// Returns the real time since the previous frame in microseconds, capped after a stall.
    pub fn tick(&mut self, now_ms: f64) -> u64 {
        let real_ms = self.last_frame_ms.map_or(0.0, |last| (now_ms - last).clamp(0.0, MAX_FRAME_MS));
        self.last_frame_ms = Some(now_ms);
        (real_ms * 1_000.0) as u64
    }

    /// Counts a frame and returns whether the panels should refresh. A page that `is_bare` has only its text view,
    /// status line, controls and script API to refresh.
    pub(crate) fn should_refresh_panels(&mut self, now_ms: f64, is_bare: bool) -> bool {
        let interval_ms = if is_bare { BARE_REFRESH_INTERVAL_MS } else { REFRESH_INTERVAL_MS };
        // The browser may reset the page's clock, so an earlier timestamp also counts as due.
        let is_due = !(0.0..interval_ms).contains(&(now_ms - self.last_refresh_ms));
        self.frames_since_refresh += 1;
        if !is_due || self.frames_since_refresh < MIN_FRAMES_PER_REFRESH {
            return false;
        }
        self.last_refresh_ms = now_ms;
        self.frames_since_refresh = 0;
        true
    }

    /// Forgets the previous frame, so that time spent paused is not counted.
    pub fn reset(&mut self) {
        self.last_frame_ms = None;
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn bare_embed_refreshes_four_times_a_second() {
        let mut clock = FrameClock::default();
        let is_due = |frame: &i32| clock.should_refresh_panels(f64::from(*frame) * 10.0, true);
        assert_eq!((1..=100).filter(is_due).count(), 4);
    }

    #[test]
    fn formats_speeds_as_fractions() {
        let cases = [
            (SLOWEST, "1/1000"),
            (-200, "1/100"),
            (DEFAULT_SPEED, "1/20"),
            (-100, "1/10"),
            (-30, "1/2"),
            (0, "1"),
            (30, "2"),
            (50, "3.2"),
            (FASTEST, "10"),
        ];
        for (speed, expected) in cases {
            assert_eq!(format_speed(speed), expected, "{speed}");
        }
    }

    #[test]
    fn rate_is_virtual_micros_per_second() {
        assert_eq!([SLOWEST, -100, 0, FASTEST].map(rate), [1_000, 100_000, 1_000_000, 10_000_000]);
    }

    #[test]
    fn frame_time_is_capped_after_stall() {
        let mut clock = FrameClock::default();
        clock.tick(0.0);
        assert_eq!(clock.tick(60_000.0), 50_000);
        clock.reset();
        assert_eq!(clock.tick(70_000.0), 0);
        assert_eq!(clock.tick(69_000.0), 0, "a backwards clock should not advance the run");
    }

    #[test]
    fn panels_refresh_at_most_ten_times_per_second() {
        let mut clock = FrameClock::default();
        let refreshes = (0..600)
            .filter(|frame| clock.should_refresh_panels(1_000.0 + f64::from(*frame) * 16.0, false))
            .count();
        assert!((80..=100).contains(&refreshes), "{refreshes} in 9.6 s");
        let slow = (0..40)
            .filter(|frame| clock.should_refresh_panels(20_000.0 + f64::from(*frame) * 300.0, false))
            .count();
        assert_eq!(slow, 10, "slow frames should refresh every fourth frame");
    }
}
