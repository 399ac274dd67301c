//! The state of playback.

use faultscope_framework::run::pacing::FastForward;
use faultscope_framework::run::playback::{Playback, PlaybackTarget};
use faultscope_framework::run::session::{Breakpoint, CursorPosition, Session};

use super::SharedState;
use super::reports::Report;
use crate::intent::{Overlay, Selection};
use crate::motion_clock::MotionClock;
use crate::notice::Notice;
use crate::speed::{self, FrameClock};

/// The real time for which playback stays slow after the mouse has approached a message, in microseconds. A resting mouse must
/// not hold up the run.
const SLOWDOWN_US: u64 = 1_000_000;

/// The details needed to report the outcome of a search.
pub(crate) struct PendingSearch {
    pub(crate) from: CursorPosition,
    pub(crate) breakpoint: Option<Breakpoint>,
    pub(crate) description: String,
}

/// What follows once a run has loaded up to its link's cursor.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(crate) enum AfterLoading {
    Stay,
    /// Playback starts, if the cursor is at the start.
    Play,
    /// Playback starts, wherever the cursor is.
    Resume,
    /// The cursor moves back to this step.
    Seek(u64),
}

/// The movement of the cursor and its timing.
pub(crate) struct Player {
    pub(crate) playback: Playback,
    pub(crate) pending_search: Option<PendingSearch>,
    pub(crate) speed: i32,
    /// Whether the user has set the speed. Until then, playback is paced.
    pub(crate) is_speed_chosen: bool,
    /// Whether playback stands still although the user has not paused it: at a link's cursor, during a drag, or after the last
    /// event. A move in *Play* then starts it.
    pub(crate) is_idle: bool,
    /// Whether playback was stopped by picking something up in the picture, which must then stay as it is.
    pub(crate) is_held: bool,
    /// The real time for which playback remains slowed, in microseconds.
    pub(crate) slowed_us: u64,
    pub(crate) after_loading: AfterLoading,
    /// Whether the run being loaded comes from a link, rather than from the user's earlier moves on this page.
    pub(crate) is_new_link: bool,
    pub(crate) clock: FrameClock,
    pub(crate) motion: MotionClock,
    /// Whether the page has been asked for a frame that has not yet come.
    pub(crate) is_frame_pending: bool,
}

impl Default for Player {
    fn default() -> Self {
        Self {
            playback: Playback::default(),
            pending_search: None,
            speed: speed::DEFAULT_SPEED,
            is_speed_chosen: false,
            is_idle: false,
            is_held: false,
            slowed_us: 0,
            after_loading: AfterLoading::Stay,
            is_new_link: false,
            clock: FrameClock::default(),
            motion: MotionClock::default(),
            is_frame_pending: false,
        }
    }
}

impl Player {
    pub(crate) fn stop(&mut self) {
        self.playback.set_target(PlaybackTarget::Paused);
        self.clock.reset();
        self.is_idle = false;
        self.is_held = false;
    }

    pub(crate) const fn slow_down(&mut self) {
        self.slowed_us = SLOWDOWN_US;
    }

    pub(crate) const fn is_continuous(&self) -> bool {
        matches!(self.playback.target(), PlaybackTarget::Continuous)
    }

    /// Returns whether continuous playback chooses its own speed, which it does until one is set.
    pub(crate) const fn is_paced(&self) -> bool {
        !self.is_speed_chosen && self.speed == speed::DEFAULT_SPEED
    }

    pub(crate) const fn is_searching(&self) -> bool {
        matches!(self.playback.target(), PlaybackTarget::Search(_))
    }

    pub(crate) const fn is_animating(&self) -> bool {
        matches!(self.playback.target(), PlaybackTarget::Transition(_))
    }
}

impl SharedState {
    /// Returns the real time for the diagram's movements, in microseconds from an arbitrary start, or `None` if the
    /// diagram must show the exact frame: after a pause or a seek, and under reduced motion.
    pub const fn motion_time_us(&self) -> Option<u64> {
        let is_running = self.player.playback.is_playing() || self.player.motion.is_settling();
        if is_running && !self.environment.prefers_reduced_motion {
            Some(self.player.motion.now_us())
        } else {
            None
        }
    }

    /// Leaves the cursor to the user if they have moved it while loading a run that restores by replay, which can take
    /// seconds.
    pub(crate) fn cancel_interrupted_loading(&mut self) {
        let is_loading = self.run.read().is_loading() && self.run.read().traits().restores_by_replay;
        if is_loading && !matches!(self.player.playback.target(), PlaybackTarget::LinkCursor) {
            self.run.edit(Session::cancel_loading);
        }
    }

    /// Starts playback.
    pub(crate) fn play(&mut self) {
        self.start_playback(PlaybackTarget::Continuous);
    }

    pub(crate) fn start_playback(&mut self, target: PlaybackTarget) {
        self.player.playback.set_target(target);
        self.player.is_idle = false;
        self.player.is_held = false;
        self.selection.lesson_nodes.clear();
        self.live_region.on_playback_start(self.run.read().step());
    }

    pub(crate) fn pause(&mut self) {
        if self.player.playback.is_playing() {
            self.report(Report::Summary);
        }
        self.player.stop();
    }

    /// Pauses and announces the current step after the user moved the cursor.
    pub(crate) fn on_cursor_moved(&mut self, notice: Option<Notice>) {
        self.player.stop();
        if let Some(clip) = &mut self.clip {
            clip.exchange = None;
        }
        self.align_beats_with_cursor();
        self.notice = notice;
        self.report(Report::Step);
    }

    /// Takes the session's pending notifications and formats them as one message.
    pub(crate) fn take_notifications(&self) -> Option<String> {
        let events = self.run.handle.write(Session::drain_events);
        let messages: Vec<String> = events.iter().map(|event| event.message(self.environment.lang)).collect();
        (!messages.is_empty()).then(|| messages.join(" · "))
    }

    /// Starts playback, unless the user prefers reduced motion.
    pub(crate) fn play_if_motion_is_welcome(&mut self) {
        if !self.environment.prefers_reduced_motion {
            self.play();
        }
    }

    /// Returns whether playback waits because the menu of a message is open in *Play*.
    pub fn waits_for_menu(&self) -> bool {
        let Selection::Message(id) = self.selection.item else { return false };
        let is_open = self.selection.shows_popover || self.layout.overlay == Some(Overlay::Actions);
        is_open
            && self.player.is_continuous()
            && self.shows_play_panel()
            && !self.is_inspecting()
            && self.run.read().world().message_in_flight(id).is_some()
    }

    /// Returns the passage that is playing faster than messages can be followed, if any.
    pub fn fast_forward(&self) -> Option<FastForward> {
        self.player.playback.fast_forward(&self.run.read()).filter(|_| !self.waits_for_menu())
    }
}
