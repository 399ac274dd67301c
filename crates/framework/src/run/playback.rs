//! Playback: moves a session's cursor towards a target as real time passes.
//!
//! Every automatic cursor movement is a target here: continuous play, loading a link, scrubbing, running to a
//! condition and an animated [`CursorTransition`]. The caller supplies elapsed time, so no clock is read.

use faultscope_lab::i18n::Lang;

use crate::run::pacing::{self, Emphasis, FastForward, Subject, TimeLimits};
pub use crate::run::pacing::{CursorTransition, MAX_STEPS_PER_FRAME, Pace};
use crate::run::session::{CursorPosition, ForwardSearch, Session};

/// The number of frames without a step after which playback checks whether the run has ended.
const MAX_IDLE_FRAMES: u32 = 20;
const SECOND_US: u64 = 1_000_000;
/// The number of frames over which the end of a passage is aligned with a frame.
const ALIGNING_FRAMES: u64 = 12;

/// The destination of playback.
#[derive(Clone, Debug, Default, PartialEq)]
pub enum PlaybackTarget {
    /// The cursor does not move.
    #[default]
    Paused,
    /// Plays indefinitely, either paced or at a constant speed. See [`Playback::set_paced`].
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
    /// Whether continuous playback is paced by what happens.
    is_paced: bool,
    /// Whether a narrator finds the effects of each action, and has playback [head for](Self::head_for) them.
    is_narrated: bool,
    /// The passage that paced continuous playback is in, and the position at which it left the cursor.
    passage: Option<(CursorTransition, CursorPosition)>,
    /// The real time for which the transition or passage has played, in microseconds.
    elapsed_us: u64,
    /// The ratio of virtual to real time at the latest frame of a passage, if a message was in flight.
    message_speed: Option<f64>,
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

    /// Returns the passage that is playing faster than messages can be followed, if any.
    pub fn fast_forward(&self, session: &Session) -> Option<FastForward> {
        self.playing()?.fast_forward(session, self.elapsed_us)
    }

    /// Returns what is dimmed or withheld in the current frame of `session`, or of another run that shares its clock.
    pub fn emphasis(&self, session: &Session) -> Emphasis {
        // The observer may not know of the event that would be lit.
        let transition = self.playing().filter(|_| session.perspective().seen_by.is_none());
        transition.map(|transition| transition.emphasis(session, self.elapsed_us)).unwrap_or_default()
    }

    /// Returns whether time stands still at a deciding event.
    pub fn is_at_decision(&self) -> bool {
        matches!(self.playing().and_then(|it| it.subject_at(self.elapsed_us)), Some(Subject::Decision(_)))
    }

    /// Returns the transition or passage that is playing.
    fn playing(&self) -> Option<&CursorTransition> {
        match &self.target {
            PlaybackTarget::Transition(transition) if !self.is_suspended => Some(transition),
            _ => self.passage.as_ref().map(|(passage, _)| passage),
        }
    }

    /// Selects whether continuous playback is [paced](pacing) by what happens. Otherwise it has a constant
    /// speed.
    pub fn set_paced(&mut self, is_paced: bool) {
        self.is_paced = is_paced;
        self.passage.take_if(|_| !is_paced);
    }

    /// Sets whether a narrator finds the effects of each action, so that continuous playback need not search for them.
    pub const fn set_narrated(&mut self, is_narrated: bool) {
        self.is_narrated = is_narrated;
    }

    /// Makes paced continuous playback go from the session's cursor to `to` within `limits`, instead of planning its own
    /// passage.
    pub fn head_for(&mut self, session: &Session, to: CursorPosition, limits: &TimeLimits) {
        let passage = CursorTransition::towards(session, to, limits, self.message_speed);
        self.passage = Some((passage, session.cursor_position()));
        self.elapsed_us = 0;
    }

    /// Goes to the end of the planned passage if it takes no real time. Returns whether that moved the cursor.
    pub fn skip_empty_passage(&mut self, session: &mut Session) -> bool {
        let from = session.cursor_position();
        let empty = self.passage.take_if(|(passage, left_at)| *left_at == from && passage.real_us() == 0);
        empty.is_some_and(|(passage, _)| passage.seek(session, 0) && session.cursor_position() != from)
    }

    /// Returns where the passage that is playing at the session's cursor ends, if there is one.
    pub fn passage_end(&self, session: &Session) -> Option<CursorPosition> {
        let (passage, left_at) = self.passage.as_ref()?;
        (*left_at == session.cursor_position()).then(|| passage.end())
    }

    /// Pauses or resumes the current transition. Returns whether there is one.
    pub const fn toggle_transition(&mut self) -> bool {
        let is_transition = matches!(self.target, PlaybackTarget::Transition(_));
        self.is_suspended = is_transition && !self.is_suspended;
        is_transition
    }

    /// Returns the real time for which the current transition has played, in microseconds.
    pub const fn elapsed_us(&self) -> u64 {
        self.elapsed_us
    }

    /// Makes the current transition continue from `elapsed_us` of real time after its start.
    pub const fn set_elapsed_us(&mut self, elapsed_us: u64) {
        self.elapsed_us = elapsed_us;
    }

    /// Returns the transition that is playing or paused, if any.
    pub const fn transition(&self) -> Option<&CursorTransition> {
        match &self.target {
            PlaybackTarget::Transition(transition) => Some(transition),
            _ => None,
        }
    }

    /// Returns the zero-based index of the lesson's beat that is playing or paused, if any.
    pub fn beat(&self) -> Option<usize> {
        self.transition()?.beat_at(self.elapsed_us)
    }

    /// Returns the number of sentences that have appeared, if a beat is playing or paused.
    pub fn told_beats(&self) -> Option<usize> {
        self.transition()?.told_beats_at(self.elapsed_us)
    }

    /// Returns whether the picture stands still while a beat's sentence is read.
    pub fn is_reading(&self) -> bool {
        self.transition().and_then(|it| it.subject_at(self.elapsed_us)) == Some(Subject::Reading)
    }

    /// Returns whether the current transition, if any, has nothing left to show.
    pub fn has_shown_all(&self) -> bool {
        self.transition().is_none_or(|transition| transition.has_shown_all(self.elapsed_us))
    }

    /// Sets the language in which the beats of the current transition are read.
    pub fn set_lang(&mut self, lang: Lang) {
        if let PlaybackTarget::Transition(transition) = &mut self.target {
            self.elapsed_us = transition.set_lang(lang, self.elapsed_us);
        }
    }

    /// Skips to the next sentence or the start of the next event, and plays from there. Returns `false`, and
    /// does nothing, if there is neither.
    pub fn hurry(&mut self) -> bool {
        let Some(start_us) = self.transition().and_then(|it| it.next_start_us(self.elapsed_us)) else {
            return false;
        };
        self.elapsed_us = start_us;
        self.is_suspended = false;
        true
    }

    /// Replaces the current target.
    pub fn set_target(&mut self, target: PlaybackTarget) {
        *self =
            Self { target, is_paced: self.is_paced, pending_at_len: self.pending_at_len, ..Self::default() };
    }

    /// Forgets what was learnt by looking ahead. Call this after modifying the run.
    pub fn reset_end_detection(&mut self) {
        self.pending_at_len = None;
        self.idle_frames = 0;
        self.passage = None;
    }

    /// Advances by `real_us` of real time at `rate` virtual microseconds per real second.
    pub fn advance_by(&mut self, session: &mut Session, real_us: u64, rate: u64) -> TickOutcome {
        let max_steps = session.step_budget(MAX_STEPS_PER_FRAME);
        let has_arrived = match &mut self.target {
            PlaybackTarget::Paused => return TickOutcome::Idle,
            PlaybackTarget::Continuous => return self.play_continuously(session, real_us, rate),
            PlaybackTarget::LinkCursor => session.continue_loading(max_steps),
            PlaybackTarget::Time(at_us) if *at_us > session.end_us() => session.advance(*at_us, max_steps),
            PlaybackTarget::Time(at_us) => {
                session.seek_time(*at_us);
                true
            }
            PlaybackTarget::Search(search) => match search.advance(session, max_steps) {
                Some(false) => {
                    self.set_target(PlaybackTarget::Paused);
                    return TickOutcome::NotFound;
                }
                outcome => outcome.is_some(),
            },
            PlaybackTarget::Transition(_) if self.is_suspended => return TickOutcome::Idle,
            PlaybackTarget::Transition(transition) => {
                self.elapsed_us = self.elapsed_us.saturating_add(real_us);
                transition.seek(session, self.elapsed_us)
            }
        };
        if has_arrived {
            self.set_target(PlaybackTarget::Paused);
        }
        if has_arrived { TickOutcome::ReachedTarget } else { TickOutcome::Advanced }
    }

    /// Skips to the end of the current transition. Returns whether there was one.
    pub fn finish(&mut self, session: &mut Session) -> bool {
        let PlaybackTarget::Transition(transition) = &self.target else { return false };
        // Seeking alone simulates a bounded number of steps.
        session.go_to(transition.end(), u64::MAX);
        transition.seek(session, u64::MAX);
        self.set_target(PlaybackTarget::Paused);
        true
    }

    fn play_continuously(&mut self, session: &mut Session, real_us: u64, rate: u64) -> TickOutcome {
        if self.is_paced && self.play_passage(session, real_us) {
            return TickOutcome::Advanced;
        }
        let due = real_us.saturating_mul(rate).saturating_add(self.carry);
        self.carry = due % SECOND_US;
        let before = session.step();
        session.advance(
            session.now_us().saturating_add(due / SECOND_US),
            session.step_budget(MAX_STEPS_PER_FRAME),
        );
        self.idle_frames = if session.step() == before { self.idle_frames + 1 } else { 0 };
        if self.idle_frames > MAX_IDLE_FRAMES && self.is_over(session) {
            self.set_target(PlaybackTarget::Paused);
            return TickOutcome::RunEnded;
        }
        TickOutcome::Advanced
    }

    /// Advances through the current passage, or plans the next. Returns `false` if there is none.
    fn play_passage(&mut self, session: &mut Session, real_us: u64) -> bool {
        let current = self.passage.take().filter(|(_, left_at)| *left_at == session.cursor_position());
        if current.is_none() {
            self.elapsed_us = 0;
        }
        let next = || pacing::next_passage(session, self.message_speed, self.is_narrated);
        let Some(passage) = current.map(|(passage, _)| passage).or_else(next) else { return false };
        self.elapsed_us += aligned_frame_us(real_us, passage.real_us().saturating_sub(self.elapsed_us));
        self.message_speed = passage.message_speed_at(self.elapsed_us);
        if !passage.seek(session, self.elapsed_us) {
            self.passage = Some((passage, session.cursor_position()));
        }
        true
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

/// Returns the real time by which a frame of `frame_us` advances a passage that has `remaining_us` left. The last frames are
/// stretched or shrunk alike, because a shorter last one would make every message falter.
fn aligned_frame_us(frame_us: u64, remaining_us: u64) -> u64 {
    match remaining_us.saturating_add(frame_us / 2).checked_div(frame_us) {
        Some(frames @ 1..=ALIGNING_FRAMES) => remaining_us.div_ceil(frames),
        _ => frame_us,
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::examples::open;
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
        let transition = CursorTransition::new(session, session.cursor_position(), &[end], pace);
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
    fn transition_waits_for_its_lead_in_and_can_be_paused() {
        let mut session = open_session();
        let (mut playback, end) = start_transition(&mut session, 90, Pace::Normal);
        let transition = CursorTransition::new(&session, session.cursor_position(), &[end], Pace::Normal);
        playback.set_target(PlaybackTarget::Transition(transition.with_lead_in()));
        playback.advance_by(&mut session, SECOND_US - 1, RATE);
        assert_eq!(session.step(), 0);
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
        let mut opened = Session::at_start(&lab_ball::LAB, &text).unwrap();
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
