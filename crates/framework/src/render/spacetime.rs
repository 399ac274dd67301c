//! The space-time diagram: one lane per node, time from left to right, and an arrow per message. It is a pure
//! function of a run and a time window, and replays only that window.
//!
//! It shares the main diagram's conventions. A lane's tint is the node's epoch; a thick band marks a leader,
//! a dashed one a tentative role and a hatched one a node that is down. Messages are coloured by type,
//! responses are dashed and a cross marks a loss. A network partition is a red dashed line between lanes.

mod arrows;
mod canvas;
mod cone;
mod density;
mod draw;
mod frontier;
mod labels;
mod lanes;
mod model;
mod navigation;
mod panel;

pub use cone::{CausalCone, cone, describe_cone};
pub use density::{MessageDensity, density, sampled};
use faultscope_lab::i18n::{Lang, fill};
use faultscope_lab::units::{format_millis, round_up};
use faultscope_scene::Scene;
pub use frontier::{CrossingMessage, CutFrontier, CutState};
pub use lanes::{LanePlacement, LaneRow, THIN_LANE_HEIGHT, lane_rows, place_lanes, total_height};
pub use model::{
    EventMarker, Intervention, InterventionEffect, Lane, LaneSegment, MarkKind, MessageArrow, MessageOutcome,
    SpacetimeChart, chart,
};
pub use navigation::{adjacent_step, nearest_step, receiving_step, sending_step};
pub use panel::{PanelContent, PanelOptions, draw_frontier, panel};

use crate::run::session::Session;
use crate::run::step_range::StepRange;
use crate::strings;

/// The maximum number of steps in one diagram. More would be unreadable and slow to paint.
pub const MAX_STEPS: u64 = 4_000;

/// An inclusive range of virtual time.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub struct TimeWindow {
    /// The start, in microseconds.
    pub from_us: u64,
    /// The end, in microseconds.
    pub until_us: u64,
}

/// The default window length, in microseconds.
pub const DEFAULT_WINDOW_US: u64 = 400_000;

/// The minimum and maximum length of a window sized by step count, in microseconds.
const WINDOW_BOUNDS_US: (u64, u64) = (1_000, 20_000_000);

impl TimeWindow {
    /// Returns the length in microseconds, which is at least 1.
    pub fn length_us(self) -> u64 {
        self.until_us.saturating_sub(self.from_us).max(1)
    }

    /// Returns whether `at_us` is inside the window.
    pub fn contains(self, at_us: u64) -> bool {
        (self.from_us..=self.until_us).contains(&at_us)
    }

    /// Returns a window of round length that holds about `steps` steps around the cursor. Most of it precedes
    /// the cursor, to show causes.
    pub fn fitting_steps(session: &Session, steps: u64) -> Self {
        let index = session.run().index();
        let last = (session.step() + steps / 4).max(steps).min(session.len());
        let at = |step: u64| index.get(step as usize).map_or(session.end_us(), |entry| entry.at_us);
        let span_us = at(last.saturating_sub(1)).saturating_sub(at(last.saturating_sub(steps)));
        let length_us = round_up(span_us.clamp(WINDOW_BOUNDS_US.0, WINDOW_BOUNDS_US.1));
        Self { from_us: session.now_us().saturating_sub(length_us / 4 * 3), until_us: 0 }
            .with_length(length_us)
    }

    /// Returns a window with the same start and the given length.
    #[must_use]
    pub fn with_length(self, length_us: u64) -> Self {
        Self { until_us: self.from_us.saturating_add(length_us), ..self }
    }

    /// Returns the number of simulated steps in the window.
    pub fn steps(self, session: &Session) -> u64 {
        let span = StepRange::from_times(session, self.from_us, self.until_us);
        (span.last + 1).saturating_sub(span.first)
    }

    /// Returns a default-length window around the cursor. Most of it precedes the cursor, to show causes.
    pub fn around_cursor(session: &Session) -> Self {
        let until_us =
            (session.now_us() + DEFAULT_WINDOW_US / 4).min(session.end_us()).max(DEFAULT_WINDOW_US / 4);
        Self { from_us: until_us.saturating_sub(DEFAULT_WINDOW_US), until_us }
    }
}

/// Options for rendering a standalone space-time diagram.
#[derive(Clone, Copy, Debug, PartialEq)]
pub struct SpacetimeOptions {
    /// The width in CSS pixels. The height depends on the lanes.
    pub width: f64,
    /// The language of labels.
    pub lang: Lang,
    /// The virtual time of the playhead, or `None` to omit it.
    pub playhead_us: Option<u64>,
    /// The step whose causal cone is highlighted, if any.
    pub cone_step: Option<u64>,
}

/// The error for a window with more than [`MAX_STEPS`] steps.
#[derive(Clone, Copy, Debug, PartialEq, Eq, thiserror::Error)]
#[error("{}", self.message(Lang::En))]
pub struct TooManySteps {
    /// The number of steps in the window.
    pub steps: u64,
    /// The latest end time that would fit, in microseconds.
    pub fits_until_us: u64,
}

impl TooManySteps {
    /// Returns a localised message that suggests a shorter window.
    pub fn message(self, lang: Lang) -> String {
        fill!(
            strings::SPACETIME_TOO_LARGE,
            lang,
            steps = self.steps,
            limit = MAX_STEPS,
            until = format_millis(self.fits_until_us)
        )
    }
}

/// Renders the simulated part of `window`.
///
/// # Errors
/// Returns [`TooManySteps`] if the window has more than [`MAX_STEPS`] steps.
pub fn render(
    session: &Session,
    window: TimeWindow,
    options: &SpacetimeOptions,
) -> Result<Scene, TooManySteps> {
    let chart = chart(session, window, options.lang)?;
    let cone = options.cone_step.map(|step| cone(session, step, window));
    Ok(draw::scene(session, &chart, cone.as_ref(), options, None))
}

/// Renders `window` with a cut across the lanes.
///
/// # Errors
/// Returns [`TooManySteps`] if the window has more than [`MAX_STEPS`] steps.
pub fn render_with_cut(
    session: &Session,
    window: TimeWindow,
    options: &SpacetimeOptions,
    frontier: &CutFrontier,
) -> Result<Scene, TooManySteps> {
    let chart = chart(session, window, options.lang)?;
    Ok(draw::scene(session, &chart, None, options, Some(frontier)))
}

/// Maps a virtual time to an x coordinate in the diagram that [`render`] draws. Times outside the window are
/// extrapolated.
#[must_use]
pub fn x_at(session: &Session, window: TimeWindow, options: &SpacetimeOptions, at_us: u64) -> f64 {
    x_within(window, (draw::lanes_left(session, options.lang), options.width - draw::RIGHT_MARGIN), at_us)
}

/// Maps a virtual time to an x coordinate between `left` and `right`. Times outside the window are
/// extrapolated.
#[must_use]
pub fn x_within(window: TimeWindow, (left, right): (f64, f64), at_us: u64) -> f64 {
    let since_us = at_us as f64 - window.from_us as f64;
    left + since_us / window.length_us() as f64 * (right - left)
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::examples::open;

    #[test]
    fn window_holds_about_the_requested_steps() {
        let mut session = open("ball:again;r1;s7").unwrap();
        session.play_ahead(5_000_000, 100_000);
        let window = TimeWindow::fitting_steps(&session, 100);
        assert_eq!(window.from_us, 0, "{window:?}");
        for at_us in [1_000_000, 2_500_000, 5_000_000] {
            session.seek_time(at_us);
            let window = TimeWindow::fitting_steps(&session, 100);
            assert!(window.contains(at_us), "{window:?}");
            assert!((50..500).contains(&window.steps(&session)), "{window:?} has {}", window.steps(&session));
            assert_eq!(round_up(window.length_us()), window.length_us());
        }
        assert_eq!([0, 1, 3, 5, 11, 501].map(round_up), [1, 1, 5, 5, 20, 1_000]);
        assert!(round_up(u64::MAX) == u64::MAX);
    }
}
