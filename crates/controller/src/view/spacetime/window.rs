//! Panning, zooming and cursor following for the space-time diagram's time window.
//!
//! The window is the span of virtual time that is in view. `end_us` is the time up to which the run has been simulated.

use faultscope_framework::render::spacetime::TimeWindow;

const MIN_WINDOW_US: u64 = 200;
/// The cursor's position after the window scrolls during playback, as a fraction of the width.
const PLAYBACK_ANCHOR: f64 = 0.2;
/// The cursor's position after a seek, as a fraction of the width.
const SEEK_ANCHOR: f64 = 0.7;

/// Shifts a window, keeping at least a quarter of it within the run.
pub fn panned(window: TimeWindow, by_us: i64, end_us: u64) -> TimeWindow {
    let length_us = window.length_us();
    let max_start_us = end_us.saturating_sub(length_us / 4);
    let from_us = window.from_us.saturating_add_signed(by_us).min(max_start_us);
    starting_at(from_us, length_us)
}

/// Scales a window's duration, keeping `around_us` at the same screen position.
pub fn zoomed(window: TimeWindow, around_us: u64, factor: f64, end_us: u64) -> TimeWindow {
    // Zoomed out fully, the window shows the run and 5 % more.
    let max_length_us = end_us.saturating_add(end_us / 20).max(MIN_WINDOW_US);
    let scaled_us = (window.length_us() as f64 * factor).round() as u64;
    let length_us = scaled_us.clamp(MIN_WINDOW_US, max_length_us);
    // The same fraction of the window lies before `around_us` as before the zoom.
    let fraction = (around_us as f64 - window.from_us as f64) / window.length_us() as f64;
    let from_us = (around_us as f64 - fraction * length_us as f64).round().max(0.0) as u64;
    // A window longer than the run starts at zero.
    let max_start_us = max_length_us.saturating_sub(length_us);
    panned(starting_at(from_us.min(max_start_us), length_us), 0, end_us)
}

fn starting_at(from_us: u64, length_us: u64) -> TimeWindow {
    TimeWindow { from_us, until_us: 0 }.with_length(length_us)
}

/// Scrolls a window if needed to contain `at_us`, leaving space ahead during playback.
pub fn scrolled_to(window: TimeWindow, at_us: u64, is_playing: bool) -> TimeWindow {
    let length_us = window.length_us();
    let ahead_us = if is_playing { length_us / 12 } else { 0 };
    if window.from_us <= at_us && at_us <= window.until_us.saturating_sub(ahead_us) {
        return window;
    }
    let fraction = if is_playing { PLAYBACK_ANCHOR } else { SEEK_ANCHOR };
    let from_us = at_us.saturating_sub((length_us as f64 * fraction) as u64);
    starting_at(from_us, length_us)
}

/// Extends a window by half its length on each side, to prefetch data for panning.
pub fn with_margins(window: TimeWindow) -> TimeWindow {
    let margin_us = window.length_us() / 2;
    let from_us = window.from_us.saturating_sub(margin_us);
    TimeWindow { from_us, until_us: window.until_us.saturating_add(margin_us) }
}

#[cfg(test)]
mod tests {
    use super::*;

    const RUN_US: u64 = 10_000_000;

    fn window(from_us: u64, until_us: u64) -> TimeWindow {
        TimeWindow { from_us, until_us }
    }

    #[test]
    fn pan_is_clamped_to_run() {
        assert_eq!(panned(window(100, 500), 300, RUN_US), window(400, 800));
        assert_eq!(panned(window(100, 500), -300, RUN_US), window(0, 400));
        let furthest = panned(window(100, 500), i64::MAX, RUN_US);
        assert_eq!(
            furthest,
            window(RUN_US - 100, RUN_US + 300),
            "a quarter of the window should stay within the run"
        );
        assert_eq!(panned(window(0, 400), 1_000, 0), window(0, 400));
    }

    #[test]
    fn zoom_keeps_anchor_fixed() {
        let zoomed_in = zoomed(window(1_000_000, 2_000_000), 1_250_000, 0.5, RUN_US);
        assert_eq!(zoomed_in, window(1_125_000, 1_625_000));
        assert_eq!(zoomed(zoomed_in, 1_250_000, 2.0, RUN_US), window(1_000_000, 2_000_000));
        assert_eq!(zoomed(zoomed_in, 0, 0.0, RUN_US).length_us(), MIN_WINDOW_US);
        assert_eq!(zoomed(zoomed_in, 0, 1e12, RUN_US), window(0, RUN_US + RUN_US / 20));
        assert_eq!(zoomed(zoomed_in, 0, 1.0, 0).from_us, 0);
    }

    #[test]
    fn window_scrolls_to_contain_target() {
        let initial = window(1_000_000, 2_000_000);
        assert_eq!(scrolled_to(initial, 1_950_000, false), initial);
        assert_eq!(
            scrolled_to(initial, 1_950_000, true),
            window(1_750_000, 2_750_000),
            "playback should leave space ahead of the cursor"
        );
        assert_eq!(scrolled_to(initial, 5_000_000, false), window(4_300_000, 5_300_000));
        assert_eq!(scrolled_to(initial, 100, false), window(0, 1_000_000));
        for at_us in [0, 999_999, 2_000_001, 7_777_777] {
            for is_playing in [false, true] {
                assert!(scrolled_to(initial, at_us, is_playing).contains(at_us));
            }
        }
    }

    #[test]
    fn margins_extend_window_on_both_sides() {
        assert_eq!(with_margins(window(1_000, 2_000)), window(500, 2_500));
        assert_eq!(with_margins(window(0, 10)), window(0, 15));
    }
}
