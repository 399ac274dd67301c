//! Playback: moves a session's cursor towards a target as real time passes.
//!
//! Every automatic cursor movement is a target here: continuous play, loading a link, scrubbing, running to a
//! condition and an animated [`CursorTransition`]. The caller supplies elapsed time, so no clock is read.

use faultscope_sim::{Run, StepKind};

use crate::run::session::{CursorPosition, ForwardSearch, Session};

/// The maximum number of new steps simulated per frame, to keep the page responsive.
pub const MAX_STEPS_PER_FRAME: u64 = 4_000;
/// The number of frames without a step after which playback checks whether the run has ended.
const MAX_IDLE_FRAMES: u32 = 20;
const SECOND_US: u64 = 1_000_000;

/// The destination of playback.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub enum PlaybackTarget {
    /// The cursor does not move.
    #[default]
    Paused,
    /// Plays indefinitely at the selected speed.
    Continuous,
    /// Fast-forwards to the cursor given in the opened link.
    LinkCursor,
    /// Fast-forwards to a virtual time in microseconds.
    Time(u64),
    /// Searches for a matching step, one batch per frame, and jumps to it.
    Search(ForwardSearch),
    /// Animates to a position at a watchable pace.
    Transition(CursorTransition),
}

/// The result of advancing playback.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum TickOutcome {
    /// Playback is paused.
    Idle,
    /// The cursor moved and playback continues.
    Advanced,
    /// The target was reached and playback paused.
    ReachedTarget,
    /// A search found no match, so playback paused without moving the cursor.
    NotFound,
    /// No events remain, so playback paused.
    RunEnded,
}

/// The playback state of a session.
#[derive(Clone, Debug, Default)]
pub struct Playback {
    target: PlaybackTarget,
    /// Whether the current transition is paused part-way.
    is_suspended: bool,
    /// The sub-microsecond remainder of virtual time, in millionths of a microsecond.
    carry: u64,
    idle_frames: u32,
    /// The run length at which events were last found to be pending.
    pending_at_len: Option<u64>,
}

impl Playback {
    /// Returns the current target.
    pub const fn target(&self) -> &PlaybackTarget {
        &self.target
    }

    /// Returns whether playback is moving the cursor.
    pub const fn is_moving(&self) -> bool {
        !self.is_suspended && !matches!(self.target, PlaybackTarget::Paused)
    }

    /// Returns whether playback is animating, as opposed to paused or fast-forwarding.
    pub const fn is_playing(&self) -> bool {
        !self.is_suspended
            && matches!(self.target, PlaybackTarget::Continuous | PlaybackTarget::Transition(_))
    }

    /// Returns whether a transition is skipping over time faster than messages can be followed.
    pub fn is_fast_forwarding(&self) -> bool {
        let PlaybackTarget::Transition(transition) = &self.target else { return false };
        !self.is_suspended
            && transition.segments.get(transition.current).is_some_and(|segment| segment.is_fast_forward)
    }

    /// Pauses or resumes the current transition. Returns whether there is one.
    pub const fn toggle_transition(&mut self) -> bool {
        let is_transition = matches!(self.target, PlaybackTarget::Transition(_));
        self.is_suspended = is_transition && !self.is_suspended;
        is_transition
    }

    /// Replaces the current target.
    pub fn set_target(&mut self, target: PlaybackTarget) {
        *self = Self { target, pending_at_len: self.pending_at_len, ..Self::default() };
    }

    /// Resets end-of-run detection. Call this after modifying the run.
    pub const fn reset_end_detection(&mut self) {
        (self.pending_at_len, self.idle_frames) = (None, 0);
    }

    /// Advances by `real_us` of real time at `rate` virtual microseconds per real second.
    pub fn advance_by(&mut self, session: &mut Session, real_us: u64, rate: u64) -> TickOutcome {
        let has_arrived = match &mut self.target {
            PlaybackTarget::Paused => return TickOutcome::Idle,
            PlaybackTarget::Continuous => return self.play_continuously(session, real_us, rate),
            PlaybackTarget::LinkCursor => session.continue_loading(MAX_STEPS_PER_FRAME),
            PlaybackTarget::Time(at_us) if *at_us > session.end_us() => {
                session.advance(*at_us, MAX_STEPS_PER_FRAME)
            }
            PlaybackTarget::Time(at_us) => {
                session.seek_time(*at_us);
                true
            }
            PlaybackTarget::Search(search) => match search.advance(session, MAX_STEPS_PER_FRAME) {
                Some(false) => {
                    self.set_target(PlaybackTarget::Paused);
                    return TickOutcome::NotFound;
                }
                outcome => outcome.is_some(),
            },
            PlaybackTarget::Transition(_) if self.is_suspended => return TickOutcome::Idle,
            PlaybackTarget::Transition(transition) => transition.advance_by(session, real_us),
        };
        if has_arrived {
            self.set_target(PlaybackTarget::Paused);
        }
        if has_arrived { TickOutcome::ReachedTarget } else { TickOutcome::Advanced }
    }

    /// Skips to the end of the current transition. Returns whether there was one.
    pub fn finish(&mut self, session: &mut Session) -> bool {
        let PlaybackTarget::Transition(transition) = &self.target else { return false };
        session.go_to(transition.end, u64::MAX);
        self.set_target(PlaybackTarget::Paused);
        true
    }

    fn play_continuously(&mut self, session: &mut Session, real_us: u64, rate: u64) -> TickOutcome {
        let due = real_us.saturating_mul(rate).saturating_add(self.carry);
        self.carry = due % SECOND_US;
        let before = session.step();
        session.advance(session.now_us().saturating_add(due / SECOND_US), MAX_STEPS_PER_FRAME);
        self.idle_frames = if session.step() == before { self.idle_frames + 1 } else { 0 };
        if self.idle_frames > MAX_IDLE_FRAMES && self.is_over(session) {
            self.set_target(PlaybackTarget::Paused);
            return TickOutcome::RunEnded;
        }
        TickOutcome::Advanced
    }

    /// Returns whether the cursor is at the last step and no events remain.
    fn is_over(&mut self, session: &Session) -> bool {
        self.idle_frames = 0;
        let len = session.len();
        if session.step() < len || self.pending_at_len == Some(len) {
            return false;
        }
        let is_over = session.is_over();
        self.pending_at_len = (!is_over).then_some(len);
        is_over
    }
}

/// The duration of a transition.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub enum Pace {
    /// About a second per message hop, and one to ten seconds in total.
    #[default]
    Normal,
    /// Two to fifteen seconds, for busy passages.
    Slow,
    /// At most a second, for familiar passages.
    Quick,
    /// No animation.
    Instant,
}

impl Pace {
    /// The keywords that select a non-default pace in a lesson file.
    pub const KEYWORDS: [(&str, Self); 4] =
        [("slow", Self::Slow), ("quick", Self::Quick), ("instant", Self::Instant), ("cut", Self::Instant)];

    /// Returns the minimum and maximum duration, in microseconds of real time.
    const fn bounds_us(self) -> (u64, u64) {
        match self {
            Self::Normal => (SECOND_US, 10 * SECOND_US),
            Self::Slow => (2 * SECOND_US, 15 * SECOND_US),
            Self::Quick => (SECOND_US / 3, SECOND_US),
            Self::Instant => (0, 0),
        }
    }
}

/// The real time that one message latency takes near a waypoint, in microseconds.
const REAL_US_PER_LATENCY: u64 = SECOND_US;
/// The maximum number of message latencies before a waypoint that play in slow motion: two round trips.
const SLOW_MOTION_LATENCIES: u64 = 4;
/// The real time between showing a text and starting its animation, in microseconds.
const LEAD_IN_US: u64 = SECOND_US;
/// The real time added by each doubling of the distance from a waypoint, in microseconds.
const REAL_US_PER_DOUBLING: u64 = 200_000;
/// The real time per step when several steps share one instant, in microseconds.
const REAL_US_PER_INSTANT_STEP: u64 = 250_000;

/// An animated cursor movement of a few seconds that slows down as it approaches each waypoint.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct CursorTransition {
    segments: Vec<TransitionSegment>,
    /// The index of the segment being played.
    current: usize,
    elapsed_us: u64,
    end: CursorPosition,
}

/// A constant-speed part of a transition.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
struct TransitionSegment {
    from: CursorPosition,
    to: CursorPosition,
    real_us: u64,
    is_fast_forward: bool,
}

impl CursorTransition {
    /// Creates a transition that starts at `from`, visits the waypoints in order and ends at the last.
    /// The pace follows the messages in `run`, which should be simulated up to the last waypoint.
    pub fn new(run: &Run, from: CursorPosition, waypoints: &[CursorPosition], pace: Pace) -> Self {
        let latency_us = run.config().network.latency.range_us.end.max(1);
        let mut segments = Vec::new();
        let mut previous = from;
        for &waypoint in waypoints.iter().filter(|_| pace != Pace::Instant) {
            if waypoint.now_us > previous.now_us {
                push_approach_segments(&mut segments, run, previous, waypoint, latency_us);
            } else if waypoint.step > previous.step {
                let real_us = (waypoint.step - previous.step).saturating_mul(REAL_US_PER_INSTANT_STEP);
                segments.push(TransitionSegment {
                    from: previous,
                    to: waypoint,
                    real_us,
                    is_fast_forward: false,
                });
            } else {
                continue;
            }
            previous = waypoint;
        }
        let (min_us, max_us) = pace.bounds_us();
        let total_us: u64 = segments.iter().map(|segment| segment.real_us).sum();
        let target_us = total_us.clamp(min_us, max_us);
        for segment in &mut segments {
            segment.real_us =
                (u128::from(segment.real_us) * u128::from(target_us) / u128::from(total_us.max(1))) as u64;
        }
        Self { segments, current: 0, elapsed_us: 0, end: waypoints.last().copied().unwrap_or(from) }
    }

    /// Delays the movement, if there is any, so that the reader can start on the accompanying text.
    #[must_use]
    pub fn with_lead_in(mut self) -> Self {
        if let Some(&TransitionSegment { from, .. }) = self.segments.first() {
            self.segments
                .insert(0, TransitionSegment { from, to: from, real_us: LEAD_IN_US, is_fast_forward: false });
        }
        self
    }

    /// Returns the total duration, in microseconds of real time.
    pub fn real_us(&self) -> u64 {
        self.segments.iter().map(|segment| segment.real_us).sum()
    }

    /// Advances by `real_us` and returns whether the transition has ended.
    fn advance_by(&mut self, session: &mut Session, real_us: u64) -> bool {
        self.elapsed_us = self.elapsed_us.saturating_add(real_us);
        while let Some(segment) = self.segments.get(self.current) {
            if self.elapsed_us < segment.real_us {
                segment.seek(session, self.elapsed_us);
                return false;
            }
            self.elapsed_us -= segment.real_us;
            self.current += 1;
        }
        session.go_to(self.end, MAX_STEPS_PER_FRAME)
    }
}

/// Returns the virtual time before `to` that plays in slow motion: one latency, extended to cover the
/// unbroken exchange of messages that leads up to it.
fn slow_motion_us(run: &Run, to: CursorPosition, latency_us: u64) -> u64 {
    let max_us = latency_us.saturating_mul(SLOW_MOTION_LATENCIES);
    let (entries, mut span_us) = (run.index(), latency_us);
    for index in (0..to.step.min(run.len()) as usize).rev() {
        let entry = &entries[index];
        let age_us = to.now_us.saturating_sub(entry.at_us);
        if age_us > span_us || span_us == max_us {
            break;
        }
        if matches!(entry.kind, StepKind::Deliver | StepKind::Lost) {
            span_us = age_us.saturating_add(latency_us).min(max_us);
        }
    }
    span_us
}

/// Appends segments that decelerate towards `to`: each halves the remaining distance in the same real time.
fn push_approach_segments(
    segments: &mut Vec<TransitionSegment>,
    run: &Run,
    from: CursorPosition,
    to: CursorPosition,
    latency_us: u64,
) {
    let distance_us = to.now_us - from.now_us;
    let near_us = slow_motion_us(run, to, latency_us).min(distance_us);
    let first = segments.len();
    let mut segment = TransitionSegment {
        from,
        to,
        real_us: (near_us as u128 * u128::from(REAL_US_PER_LATENCY) / u128::from(latency_us)) as u64,
        is_fast_forward: false,
    };
    let mut far_us = near_us;
    while far_us < distance_us {
        segment.from = CursorPosition { now_us: to.now_us - far_us, ..from };
        segments.push(segment);
        far_us = far_us.saturating_mul(2).min(distance_us);
        segment = TransitionSegment {
            from,
            to: segment.from,
            real_us: REAL_US_PER_DOUBLING,
            is_fast_forward: true,
        };
    }
    segments.push(segment);
    segments[first..].reverse();
}

impl TransitionSegment {
    /// Moves the cursor to its interpolated position within the segment.
    fn seek(&self, session: &mut Session, elapsed_us: u64) {
        let lerp = |from: u64, to: u64| {
            from + (u128::from(to - from) * u128::from(elapsed_us) / u128::from(self.real_us.max(1))) as u64
        };
        if self.to.now_us > self.from.now_us {
            session.advance(lerp(self.from.now_us, self.to.now_us), MAX_STEPS_PER_FRAME);
        } else {
            let step = lerp(self.from.step, self.to.step);
            session.go_to(CursorPosition { step, now_us: self.from.now_us }, MAX_STEPS_PER_FRAME);
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::examples::{ball, open};
    use crate::run::session::StopAt;

    const RATE: u64 = 50_000;
    const FRAME_US: u64 = 16_667;

    fn open_session() -> Session {
        open("ball:again;r1;s7;latency_us=10000-15000").unwrap()
    }

    /// Plays until playback pauses. Returns the real time taken and the cursor at each frame.
    fn play_until_paused(playback: &mut Playback, session: &mut Session) -> (u64, Vec<CursorPosition>) {
        let mut positions = vec![session.cursor_position()];
        for frame in 1..10_000 {
            let outcome = playback.advance_by(session, FRAME_US, RATE);
            positions.push(session.cursor_position());
            if outcome != TickOutcome::Advanced {
                return (frame * FRAME_US, positions);
            }
        }
        panic!("playback should eventually pause");
    }

    /// Rewinds the session and starts a transition to `step`.
    fn start_transition(session: &mut Session, step: u64, pace: Pace) -> (Playback, CursorPosition) {
        session.seek_step(step);
        let end = session.cursor_position();
        session.seek_step(0);
        let transition = CursorTransition::new(session.run(), session.cursor_position(), &[end], pace);
        let mut playback = Playback::default();
        playback.set_target(PlaybackTarget::Transition(transition));
        (playback, end)
    }

    #[test]
    fn continuous_playback_does_not_drift() {
        let mut session = open_session();
        let mut playback = Playback::default();
        playback.set_target(PlaybackTarget::Continuous);
        for _ in 0..600 {
            assert_eq!(playback.advance_by(&mut session, 16_501, 1_000), TickOutcome::Advanced);
        }
        assert_eq!(session.now_us(), 600 * 16_501 / 1_000);
    }

    #[test]
    fn transition_decelerates_towards_its_end() {
        let mut session = open_session();
        let (mut playback, end) = start_transition(&mut session, 90, Pace::Normal);
        let (real_us, positions) = play_until_paused(&mut playback, &mut session);
        assert_eq!(session.cursor_position(), end);
        assert!((1_000_000..5_500_000).contains(&real_us), "{real_us} µs");
        assert!(positions.is_sorted_by_key(|position| position.now_us), "time should never move backwards");
        let moved = |at: usize| positions[at + 1].now_us - positions[at].now_us;
        assert!(
            moved(1) > 10 * moved(positions.len() - 4),
            "{} and {} µs a frame",
            moved(1),
            moved(positions.len() - 4)
        );
        // The last message must be visible in flight, so many frames must fall within one latency of the end.
        let latency_us = session.run().config().network.latency.range_us.end;
        let near = positions.iter().filter(|position| position.now_us + latency_us > end.now_us).count();
        assert!(near > 50, "{near} frames");
    }

    #[test]
    fn transition_duration_stays_within_pace_bounds() {
        let mut session = open_session();
        session.advance(60_000_000, u64::MAX);
        for step in [9, session.len()] {
            for pace in [Pace::Normal, Pace::Slow, Pace::Quick] {
                let (mut playback, end) = start_transition(&mut session, step, pace);
                let (min_us, max_us) = pace.bounds_us();
                let (real_us, _) = play_until_paused(&mut playback, &mut session);
                assert!((min_us..max_us + 2 * FRAME_US).contains(&real_us), "{step} {pace:?}: {real_us} µs");
                assert_eq!(session.cursor_position(), end);
            }
        }
        let (mut playback, end) = start_transition(&mut session, 40, Pace::Instant);
        assert_eq!(playback.advance_by(&mut session, 0, RATE), TickOutcome::ReachedTarget);
        assert_eq!(session.cursor_position(), end);
    }

    #[test]
    fn simultaneous_steps_are_shown_one_by_one() {
        let mut session = open("ball:again;r1;s1;manual;@0+5fire.n1.0;@0+6deliver.n1-n2.1").unwrap();
        session.play_ahead(u64::MAX, 100);
        let len = session.len();
        assert!(len >= 6 && session.end_us() == 0, "{len} steps, {} µs", session.end_us());
        let (mut playback, _) = start_transition(&mut session, len, Pace::Normal);
        let (_, positions) = play_until_paused(&mut playback, &mut session);
        let mut steps: Vec<u64> = positions.iter().map(|position| position.step).collect();
        steps.dedup();
        assert_eq!(steps, (0..=len).collect::<Vec<_>>());
    }

    #[test]
    fn transition_waits_then_fast_forwards_and_can_be_paused() {
        let mut session = open_session();
        let (mut playback, end) = start_transition(&mut session, 90, Pace::Normal);
        let transition =
            CursorTransition::new(session.run(), session.cursor_position(), &[end], Pace::Normal);
        playback.set_target(PlaybackTarget::Transition(transition.with_lead_in()));
        playback.advance_by(&mut session, LEAD_IN_US - 1, RATE);
        assert_eq!((session.step(), playback.is_fast_forwarding()), (0, false));
        playback.advance_by(&mut session, FRAME_US, RATE);
        assert!(playback.is_fast_forwarding());
        assert!(playback.toggle_transition() && !playback.is_playing());
        assert_eq!(playback.advance_by(&mut session, SECOND_US, RATE), TickOutcome::Idle);
        assert!(playback.toggle_transition());
        play_until_paused(&mut playback, &mut session);
        assert_eq!(session.cursor_position(), end);
    }

    #[test]
    fn search_spans_frames_and_moves_only_on_a_match() {
        let mut reference = open_session();
        reference.play_ahead(u64::MAX, 3 * MAX_STEPS_PER_FRAME);
        let at_ms = reference.end_us() / 1_000;
        for (max_steps, is_found) in [(u64::MAX, true), (2 * MAX_STEPS_PER_FRAME, false)] {
            let mut session = open_session();
            let before = (session.cursor_position(), session.len());
            let stop = StopAt::Predicate(session.parse_predicate(&format!("time >= {at_ms}ms")).unwrap());
            let mut playback = Playback::default();
            playback.set_target(PlaybackTarget::Search(ForwardSearch::new(&session, stop, max_steps)));
            assert_eq!(playback.advance_by(&mut session, FRAME_US, RATE), TickOutcome::Advanced);
            assert_eq!(session.cursor_position(), before.0);
            play_until_paused(&mut playback, &mut session);
            if is_found {
                assert_eq!(session.now_us(), at_ms * 1_000);
            } else {
                assert_eq!((session.cursor_position(), session.len()), before);
            }
        }
    }

    #[test]
    fn finish_skips_to_end_of_transition() {
        let mut session = open_session();
        let (mut playback, end) = start_transition(&mut session, 60, Pace::Normal);
        playback.advance_by(&mut session, FRAME_US, RATE);
        assert!(session.step() < 60);
        assert!(playback.finish(&mut session));
        assert_eq!((session.cursor_position(), playback.is_moving()), (end, false));
        assert!(!playback.finish(&mut session), "the transition should already be finished");
    }

    #[test]
    fn scrubbing_and_loading_fast_forward() {
        let mut session = open_session();
        let end_us = session.end_us();
        let mut playback = Playback::default();
        for at_us in [end_us / 2, end_us + 70_000] {
            playback.set_target(PlaybackTarget::Time(at_us));
            play_until_paused(&mut playback, &mut session);
            assert_eq!(session.now_us(), at_us);
        }
        let text = "ball:again;r1;s7;t9000".parse().unwrap();
        let mut opened = Session::at_start(&ball::LAB, &text).unwrap();
        playback.set_target(PlaybackTarget::LinkCursor);
        let (_, positions) = play_until_paused(&mut playback, &mut opened);
        assert!(positions.len() > 3, "loading should span several frames");
        assert_eq!(opened.step(), 9_000);
    }

    #[test]
    fn playback_pauses_when_run_ends() {
        let mut session = open("ball:again;r1;s1;manual").unwrap();
        let mut playback = Playback::default();
        playback.set_target(PlaybackTarget::Continuous);
        while playback.advance_by(&mut session, FRAME_US, RATE) == TickOutcome::Advanced {}
        assert!(!playback.is_moving());
        assert!(session.now_us() < 1_000_000, "the end of the run should be detected promptly");
    }
}
