//! How fast virtual time runs: the log scale of speeds, and how much real time goes by between frames of the screen.

/// The slowest speed: one thousandth of real time, in hundredths of a power of ten.
pub(crate) const SLOWEST: i32 = -300;
/// The fastest speed: ten times real time.
pub(crate) const FASTEST: i32 = 100;
/// The speed at the start: about one twentieth of real time.
pub(crate) const USUAL: i32 = -130;
/// One press of a key changes the speed by so much: a quarter of a power of ten.
pub(crate) const SPEED_STEP: i32 = 25;

/// The longest stretch of real time that one frame makes up for, in milliseconds: after a stall the run goes on where
/// it was, it does not leap.
const FRAME_MS_MAX: f64 = 50.0;
/// Panels look again at most so often while the run plays, in milliseconds.
const PANELS_MS: f64 = 100.0;
/// And not before so many frames: where each is slow, most of the time is the run's.
const PANELS_FRAMES: u32 = 4;

/// Virtual microseconds for each real microsecond at this speed.
pub(crate) fn factor(speed: i32) -> f64 {
    10_f64.powf(f64::from(speed) / 100.0)
}

/// Virtual microseconds for each second of real time at this speed.
pub(crate) fn rate(speed: i32) -> u64 {
    (factor(speed) * 1_000_000.0).round() as u64
}

/// The speed at which so many virtual microseconds are over before a reader's patience is; never below the usual one.
pub(crate) fn speed_for(span_us: u64) -> i32 {
    const PATIENCE_SECONDS: u64 = 15;
    let mut speeds = [USUAL, -100, -70, -30, 0, 30].into_iter();
    speeds.find(|&speed| rate(speed) * PATIENCE_SECONDS >= span_us).unwrap_or(FASTEST)
}

/// A speed within its bounds.
pub(crate) fn clamp(speed: i32) -> i32 {
    speed.clamp(SLOWEST, FASTEST)
}

/// A speed as a fraction or a multiple of real time: `1/20`, `1`, `10`.
pub(crate) fn speed_words(speed: i32) -> String {
    let factor = factor(speed);
    if factor >= 9.95 {
        return format!("{factor:.0}");
    }
    if factor > 0.95 {
        let tenths = (factor * 10.0).round();
        return if tenths % 10.0 == 0.0 { format!("{:.0}", tenths / 10.0) } else { format!("{factor:.1}") };
    }
    let parts = 1.0 / factor;
    // Two digits say enough: 1/23, not 1/22.4; 1/360, not 1/355.
    let grain = 10_f64.powf((parts.log10().floor() - 1.0).max(0.0));
    format!("1/{:.0}", (parts / grain).round() * grain)
}

/// The clock of the screen, while something moves.
#[derive(Clone, Debug, Default)]
pub(crate) struct Clock {
    last_frame_ms: Option<f64>,
    last_panels_ms: f64,
    frames_since: u32,
}

impl Clock {
    /// How much real time went by until the frame at `now_ms`, in microseconds.
    pub(crate) fn tick(&mut self, now_ms: f64) -> u64 {
        let real_ms = self.last_frame_ms.map_or(0.0, |last| (now_ms - last).clamp(0.0, FRAME_MS_MAX));
        self.last_frame_ms = Some(now_ms);
        (real_ms * 1_000.0) as u64
    }

    /// Whether it is time for the panels to look again.
    pub(crate) fn panels_are_due(&mut self, now_ms: f64) -> bool {
        // Clocks of pages may be reset by the browser: a time before the last one counts as due.
        let is_due = !(0.0..PANELS_MS).contains(&(now_ms - self.last_panels_ms));
        self.frames_since += 1;
        if !is_due || self.frames_since < PANELS_FRAMES {
            return false;
        }
        (self.last_panels_ms, self.frames_since) = (now_ms, 0);
        true
    }

    /// The run stood still in between: the next frame starts anew.
    pub(crate) fn rest(&mut self) {
        self.last_frame_ms = None;
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn speeds_read_like_fractions() {
        let cases = [
            (SLOWEST, "1/1000"),
            (-200, "1/100"),
            (USUAL, "1/20"),
            (-100, "1/10"),
            (-30, "1/2"),
            (0, "1"),
            (30, "2"),
            (50, "3.2"),
            (FASTEST, "10"),
        ];
        for (speed, words) in cases {
            assert_eq!(speed_words(speed), words, "{speed}");
        }
    }

    #[test]
    fn speeds_are_whole_microseconds_a_second() {
        assert_eq!([SLOWEST, -100, 0, FASTEST].map(rate), [1_000, 100_000, 1_000_000, 10_000_000]);
    }

    #[test]
    fn a_stall_is_not_made_up_for() {
        let mut clock = Clock::default();
        clock.tick(0.0);
        assert_eq!(clock.tick(60_000.0), 50_000);
        clock.rest();
        assert_eq!(clock.tick(70_000.0), 0);
        assert_eq!(clock.tick(69_000.0), 0, "a clock that goes back moves nothing");
    }

    #[test]
    fn panels_look_ten_times_a_second() {
        let mut clock = Clock::default();
        let looks = (0..600).filter(|frame| clock.panels_are_due(1_000.0 + f64::from(*frame) * 16.0)).count();
        assert!((80..=100).contains(&looks), "{looks} in 9.6 s");
        let slow = (0..40).filter(|frame| clock.panels_are_due(20_000.0 + f64::from(*frame) * 300.0)).count();
        assert_eq!(slow, 10, "where a frame takes longer, every fourth one");
    }
}
