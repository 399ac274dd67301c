//! Plays the part of a run that decides a question, paced like a lesson step.

use faultscope_framework::run::pacing::{CursorTransition, Emphasis, FastForward, Pace};
use faultscope_framework::run::session::{CursorPosition, Session};
use faultscope_lab::Lab;
use faultscope_lab::i18n::Lang;
use faultscope_practice::{Choice, ChoiceState, Replay, Text, draw_choice_state};
use faultscope_scene::{HitTarget, MarkRole, Rect, Scene, Shape, digest};

use crate::motion_clock::MotionClock;
use crate::speed::FrameClock;

/// What a replay is doing.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum ReplayStatus {
    /// It is playing.
    Playing,
    /// It waits before its end.
    Paused,
    /// It shows the answer.
    Ended,
}

/// The state of *Watch it happen*.
pub struct ReplayPlayer {
    session: Session,
    start: CursorPosition,
    transition: CursorTransition,
    status: ReplayStatus,
    /// The real time played since the start, in microseconds.
    elapsed_us: u64,
    clock: FrameClock,
    motion: MotionClock,
}

impl ReplayPlayer {
    /// Opens a replay, paused at its start.
    ///
    /// # Errors
    /// Returns a message for the user if `lab` does not accept the run.
    pub fn new(lab: &'static Lab, replay: &Replay) -> Result<Self, Text> {
        let mut session =
            Session::open(lab, &replay.spec).map_err(|error| Text::from_fn(&|lang| error.message(lang)))?;
        session.go_to(replay.start, u64::MAX);
        Ok(Self {
            transition: CursorTransition::new(&session, replay.start, &[replay.end], Pace::Normal)
                .with_lead_in(),
            session,
            start: replay.start,
            status: ReplayStatus::Paused,
            elapsed_us: 0,
            clock: FrameClock::default(),
            motion: MotionClock::default(),
        })
    }

    /// Pauses, resumes or starts again. Under reduced motion, it instead jumps between the start and the end.
    pub fn toggle(&mut self, prefers_reduced_motion: bool) {
        self.clock.reset();
        self.motion.stop();
        if self.status == ReplayStatus::Ended {
            self.session.go_to(self.start, 0);
            self.elapsed_us = 0;
        }
        self.status = match (self.status, prefers_reduced_motion) {
            (ReplayStatus::Playing, _) | (ReplayStatus::Ended, true) => ReplayStatus::Paused,
            (_, false) => ReplayStatus::Playing,
            (ReplayStatus::Paused, true) => {
                self.session.go_to(self.transition.end(), u64::MAX);
                ReplayStatus::Ended
            }
        };
    }

    /// Advances to an animation frame's timestamp, in milliseconds.
    pub fn on_frame(&mut self, now_ms: f64) {
        let real_us = self.clock.tick(now_ms);
        let is_playing = self.status == ReplayStatus::Playing;
        self.motion.tick(real_us, is_playing);
        if is_playing {
            self.elapsed_us += real_us;
            if self.transition.seek(&mut self.session, self.elapsed_us) {
                self.status = ReplayStatus::Ended;
            }
        }
    }

    /// Returns whether anything is moving.
    pub fn needs_frame(&self) -> bool {
        self.status == ReplayStatus::Playing || self.motion.is_settling()
    }

    /// Returns the real time for the diagram's movements, in microseconds, or `None` for the exact frame.
    pub fn motion_time_us(&self) -> Option<u64> {
        self.motion.is_settling().then(|| self.motion.now_us())
    }

    /// Returns what playback dims or withholds in the current frame.
    pub fn emphasis(&self) -> Emphasis {
        self.transition.emphasis(&self.session, self.elapsed_us)
    }

    /// Returns the passage that is being accelerated, if any.
    pub fn fast_forward(&self) -> Option<FastForward> {
        if self.status != ReplayStatus::Playing {
            return None;
        }
        self.transition.fast_forward(&self.session, self.elapsed_us)
    }

    /// Returns the run, whose cursor is at the picture to show.
    pub const fn session(&self) -> &Session {
        &self.session
    }

    /// Returns what the replay is doing.
    pub const fn status(&self) -> ReplayStatus {
        self.status
    }
}

/// Draws the state of each choice on its counterpart in a lab's diagram, where that is visible.
pub fn mark_targets(scene: &mut Scene, choices: &[Choice], states: &[ChoiceState]) {
    for (choice, state) in choices.iter().zip(states) {
        if let Some(area) = target_area(scene, choice) {
            draw_choice_state(scene, area, *state);
        }
    }
}

fn target_area(scene: &Scene, choice: &Choice) -> Option<Rect> {
    match choice.target {
        HitTarget::None => None,
        HitTarget::Key(_) => key_chip_area(scene, choice.label.get(Lang::En)),
        target => scene.body_of(target),
    }
}

/// Finds the chip that depicts a key. It has no hit target, so it is found by its label, which is the same in every language.
fn key_chip_area(scene: &Scene, label: &str) -> Option<Rect> {
    let datum = digest(label);
    for mark in scene.marks() {
        let is_chip_of_key = mark.hit_target == HitTarget::None
            && mark.identity.role == MarkRole::Chip
            && mark.identity.datum == datum;
        // A dashed chip only holds the place for a key that has not arrived.
        let is_placeholder = mark.style.dash.is_some();
        if is_chip_of_key
            && !is_placeholder
            && let Shape::Rect { rect, .. } = mark.shape
        {
            return Some(rect);
        }
    }
    None
}
