//! Plans passages: the transitions that continuous playback chains, each of which starts at the speed of the one before.

use std::ops::RangeInclusive;

use super::{CursorTransition, find_cues};
use crate::run::pacing::Pace;
use crate::run::pacing::schedule::{self, Segment, Subject, scale, total_us};
use crate::run::session::{CursorPosition, Session};

/// The percentages of their planned time that flights may take for the sake of a usual duration. They are close to 100, so
/// that a message keeps its speed from one passage to the next.
const FLIGHT_PERCENT: RangeInclusive<u64> = 85..=115;
/// The same for the time between flights.
const GAP_PERCENT: RangeInclusive<u64> = 60..=115;
/// The range for a part of a passage that would otherwise be too long.
const HURRIED_PERCENT: RangeInclusive<u64> = 30..=100;
/// The range for a passage with flights, after it has been eased.
const EASED_PERCENT: RangeInclusive<u64> = 80..=100;
/// The range for a part that may take any time.
const ANY_PERCENT: RangeInclusive<u64> = 0..=u64::MAX;

/// The real time that a passage may take, in microseconds.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct TimeLimits {
    /// What it takes unless messages would have to crawl or race.
    pub usual_us: RangeInclusive<u64>,
    /// The most that it takes unless messages would be too fast to follow. It lies within `required_us`.
    pub hurried_us: u64,
    /// What it takes in any case.
    pub required_us: RangeInclusive<u64>,
}

impl TimeLimits {
    /// Creates limits that hold in any case.
    pub fn required(required_us: RangeInclusive<u64>) -> Self {
        Self { usual_us: required_us.clone(), hurried_us: *required_us.end(), required_us }
    }
}

impl CursorTransition {
    /// Plans the movement from the cursor to the next step that the narrator tells. It reaches `to` within `limits`, and then
    /// ends, unless it stops there for a deciding event.
    ///
    /// `entry_speed` is the ratio of virtual to real time at which messages are moving, if any are.
    pub fn towards(
        session: &Session,
        to: CursorPosition,
        limits: &TimeLimits,
        entry_speed: Option<f64>,
    ) -> Self {
        let from = session.cursor_position();
        let mut transition = Self::through(session, from, &[to], Pace::Unlimited, find_cues);
        let segments = &mut transition.segments;
        segments.retain(|segment| segment.from < to || segment.is_decision());
        let mut moving = segments.partition_point(|segment| segment.from < to);
        let (min_us, max_us) = (*limits.required_us.start(), *limits.required_us.end());
        let usual_us =
            total_us(&segments[..moving]).max(*limits.usual_us.start()).min(*limits.usual_us.end());
        let is_flight = |segment: &Segment| segment.has_message && !segment.is_decision();
        let is_gap = |segment: &Segment| !segment.has_message && !segment.is_decision();
        resize(&mut segments[..moving], &is_gap, usual_us, GAP_PERCENT);
        resize(&mut segments[..moving], &is_flight, usual_us, FLIGHT_PERCENT);

        // Without messages, nothing is seen to stall.
        let min_us = if segments.iter().any(is_flight) { min_us } else { min_us.max(usual_us) };
        for part in [&is_gap as &dyn Fn(&Segment) -> bool, &is_flight] {
            let target_us = total_us(&segments[..moving]).max(min_us);
            resize(&mut segments[..moving], part, target_us, ANY_PERCENT);
        }
        if total_us(&segments[..moving]) == 0 {
            segments.insert(0, Segment::hold(from, min_us, Subject::Hold));
            moving += 1;
        }
        let bounded_us = total_us(&segments[..moving]).min(limits.hurried_us);
        resize(&mut segments[..moving], &is_gap, bounded_us, HURRIED_PERCENT);
        resize(&mut segments[..moving], &|segment| !segment.is_decision(), bounded_us, HURRIED_PERCENT);

        schedule::ease(segments, entry_speed);
        // Scaling keeps the speed continuous within the passage, but not at its start.
        let percent = if segments.iter().any(is_flight) { EASED_PERCENT } else { ANY_PERCENT };
        let bounded_us = total_us(&segments[..moving]).min(limits.hurried_us);
        resize(&mut segments[..moving], &|_| true, bounded_us, percent);
        let bounded_us = total_us(&segments[..moving]).max(min_us).min(max_us);
        resize(&mut segments[..moving], &|_| true, bounded_us, ANY_PERCENT);
        transition.is_passage = true;
        transition
    }

    /// Makes a passage of a transition that has yet to be eased. See [`Self::towards`] for `entry_speed`.
    pub(in crate::run::pacing) fn into_passage(mut self, entry_speed: Option<f64>) -> Self {
        // The last changes stay visible in the next passage, so they need not hold up a message.
        let end = self.end;
        self.segments.retain(|segment| segment.from < end || segment.is_decision() || !segment.has_message);
        schedule::ease(&mut self.segments, entry_speed);
        self.is_passage = true;
        self
    }

    /// Returns the ratio of virtual to real time `elapsed_us` after the start, or at the end, if a message is in flight then.
    pub(in crate::run) fn message_speed_at(&self, elapsed_us: u64) -> Option<f64> {
        let last = || self.segments.iter().rfind(|it| it.real_us > 0).map(|it| (it, it.real_us));
        let (segment, elapsed_us) = self.segment_at(elapsed_us).or_else(last)?;
        segment.has_message.then(|| segment.speed_at(elapsed_us))
    }
}

/// Scales the segments of a `part`, by a percentage within `percent`, so that all take as nearly `target_us` as possible.
fn resize(
    segments: &mut [Segment],
    part: &dyn Fn(&Segment) -> bool,
    target_us: u64,
    percent: RangeInclusive<u64>,
) {
    let part_us: u64 = segments.iter().filter(|segment| part(segment)).map(|segment| segment.real_us).sum();
    let wanted_us = target_us.saturating_sub(total_us(segments) - part_us);
    let new_us =
        wanted_us.max(scale(part_us, *percent.start(), 100)).min(scale(part_us, *percent.end(), 100));
    // Each end is rounded, and not each duration, so that the sum is exact.
    let (mut old_end_us, mut new_end_us) = (0, 0);
    for segment in segments.iter_mut().filter(|segment| part(segment)) {
        old_end_us += segment.real_us;
        segment.real_us = scale(old_end_us, new_us, part_us) - new_end_us;
        new_end_us += segment.real_us;
    }
}
