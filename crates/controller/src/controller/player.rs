//! Playback: starting, pausing and animating the run, and advancing it in each frame.

use faultscope_framework::run::playback::{CursorTransition, Playback, PlaybackTarget, TickOutcome};
use faultscope_framework::run::session::Session;
use faultscope_lesson::language::ignored_actions;

use super::Controller;
use super::publish::Cause;
use super::run_until::PendingSearch;
use crate::lesson::LessonState;
use crate::motion_clock::MotionClock;
use crate::notice::Notice;
use crate::speed::{self, FrameClock};
use crate::view::violations;

/// The factor by which playback slows while the mouse approaches a message.
const SLOWDOWN: u64 = 6;
/// The real time for which that outlasts the movement, in microseconds. A resting mouse must not hold up the run.
const SLOWDOWN_US: u64 = 1_000_000;
/// The number of actions without effect that a notice names.
const MAX_WARNINGS: usize = 3;

/// What follows once a run has loaded up to its link's cursor.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(super) enum AfterLoading {
    Stay,
    /// Playback starts, if the cursor is at the start.
    Play,
    /// Playback starts, wherever the cursor is.
    Resume,
    /// The cursor moves back to this step.
    Seek(u64),
}

/// The movement of the cursor and its timing.
pub(super) struct Player {
    pub(super) playback: Playback,
    pub(super) pending_search: Option<PendingSearch>,
    pub(super) speed: i32,
    /// Whether the user has set the speed. Until then, playback is paced.
    pub(super) is_speed_chosen: bool,
    /// Whether playback stands still although the user has not paused it: at a link's cursor, during a drag, or after the last
    /// event. A move in *Play* then starts it.
    pub(super) is_idle: bool,
    /// Whether playback was stopped by picking something up in the picture, which must then stay as it is.
    pub(super) is_held: bool,
    /// The real time for which playback remains slowed, in microseconds.
    pub(super) slowed_us: u64,
    after_loading: AfterLoading,
    /// Whether the run being loaded comes from a link, rather than from the user's earlier moves on this page.
    pub(super) is_new_link: bool,
    pub(super) clock: FrameClock,
    pub(super) motion: MotionClock,
    /// Whether the page has been asked for a frame that has not yet come.
    pub(super) is_frame_pending: bool,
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
    pub(super) fn stop(&mut self) {
        self.playback.set_target(PlaybackTarget::Paused);
        self.clock.reset();
        (self.is_idle, self.is_held) = (false, false);
    }

    pub(super) const fn slow_down(&mut self) {
        self.slowed_us = SLOWDOWN_US;
    }

    pub(super) const fn is_continuous(&self) -> bool {
        matches!(self.playback.target(), PlaybackTarget::Continuous)
    }

    /// Returns whether continuous playback chooses its own speed, which it does until one is set.
    pub(super) const fn is_paced(&self) -> bool {
        !self.is_speed_chosen && self.speed == speed::DEFAULT_SPEED
    }

    pub(super) const fn is_searching(&self) -> bool {
        matches!(self.playback.target(), PlaybackTarget::Search(_))
    }

    const fn is_animating(&self) -> bool {
        matches!(self.playback.target(), PlaybackTarget::Transition(_))
    }
}

impl Controller {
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

    /// Simulates up to the link's cursor, over several frames if necessary.
    pub(super) fn start_loading(&mut self, next: AfterLoading) {
        self.player.after_loading = next;
        self.player.playback.set_target(PlaybackTarget::LinkCursor);
        self.advance_playback(0);
    }

    /// Leaves the cursor to the user if they have moved it while loading a run that restores by replay, which can take
    /// seconds.
    pub(super) fn cancel_interrupted_loading(&mut self) {
        let is_loading = self.run.read().is_loading() && self.run.read().traits().restores_by_replay;
        if is_loading && !matches!(self.player.playback.target(), PlaybackTarget::LinkCursor) {
            self.run.edit(Session::cancel_loading);
        }
    }

    /// Starts playback.
    pub(super) fn play(&mut self) {
        self.start_playback(PlaybackTarget::Continuous);
    }

    /// Animates the run to a target position, or jumps there under reduced motion.
    pub(super) fn play_animation(&mut self, animation: CursorTransition) {
        self.start_playback(PlaybackTarget::Transition(animation));
        // A lesson step's text is shown during the animation, so highlight the nodes that it refers to.
        if self.is_step_playing() {
            self.highlight_step_nodes();
        }
        if self.environment.prefers_reduced_motion {
            self.skip_animation();
        }
    }

    pub(super) fn start_playback(&mut self, target: PlaybackTarget) {
        self.player.playback.set_target(target);
        (self.player.is_idle, self.player.is_held) = (false, false);
        self.selection.lesson_nodes.clear();
        self.live_region.on_playback_start(self.run.read().step());
    }

    pub(super) fn pause(&mut self) {
        if self.player.playback.is_playing() {
            self.announce_summary();
        }
        self.player.stop();
    }

    /// Jumps to the end of the current animation. Returns whether there was one. A clip of beats is left where it
    /// is instead.
    pub(super) fn skip_animation(&mut self) -> bool {
        let was_animating = !self.leave_beat_clip() && self.player.is_animating();
        if was_animating {
            self.run.edit(|session| self.player.playback.finish(session));
            self.on_animation_end();
        }
        was_animating
    }

    /// Stops the current animation where it is, so that an action applies at the displayed time.
    pub(super) fn stop_animation(&mut self) {
        if self.player.is_animating() {
            self.player.stop();
            (self.lesson_code.on_lesson_step_reached)(self);
        }
    }

    fn on_animation_end(&mut self) {
        // The sentences of beats have already said what happened.
        if !self.are_beats_playing() {
            self.announce_summary();
        }
        (self.lesson_code.on_lesson_step_reached)(self);
        // The intent that skipped the animation must see the state of the step's goal.
        (self.lesson_code.sync_lesson)(self);
    }

    /// Pauses and announces the current step after the user moved the cursor.
    pub(super) fn on_cursor_moved(&mut self, notice: Option<Notice>) {
        self.player.stop();
        self.align_beats_with_cursor();
        self.notice = notice;
        self.announce_step();
    }

    /// Advances playback to a frame's timestamp, and returns how to show the result.
    pub(super) fn on_frame(&mut self, now_ms: f64) -> Cause {
        self.player.is_frame_pending = false;
        let real_us = self.player.clock.tick(now_ms);
        let is_moving = self.player.playback.is_playing() && !self.environment.prefers_reduced_motion;
        self.player.motion.tick(real_us, is_moving);
        if self.is_planning() && !self.player.playback.is_moving() {
            (self.exercise_code.plan_attempt)(self, real_us);
            return Cause::Frame { is_refresh_due: !self.is_planning() };
        }
        self.plan_next_stop();
        // A frame for each of several stops in one instant would make the messages in flight falter.
        while !self.waits_for_menu()
            && self.run.handle.write(|session| self.player.playback.skip_empty_passage(session))
        {
            self.continue_press();
            self.plan_next_stop();
        }
        self.player.slowed_us = self.player.slowed_us.saturating_sub(real_us);
        let is_slowed = self.player.slowed_us > 0 && self.player.is_continuous();
        let real_us = if is_slowed { real_us / SLOWDOWN } else { real_us };
        self.moves.played_us += real_us;
        let outcome =
            if self.waits_for_menu() { TickOutcome::Advanced } else { self.advance_playback(real_us) };
        if let Some(figure) = self.figure.as_ref().filter(|_| outcome != TickOutcome::Idle) {
            (figure.on_frame)(self, real_us);
        }
        let is_refresh_due = match outcome {
            TickOutcome::ReachedTarget | TickOutcome::NotFound | TickOutcome::RunEnded => true,
            // The steps that a search simulates may be discarded, so do not show them.
            TickOutcome::Advanced if self.player.is_searching() => return Cause::Invisible,
            TickOutcome::Advanced => self.player.clock.should_refresh_panels(now_ms, self.is_bare()),
            TickOutcome::Idle => return Cause::IdleFrame,
        };
        // Playback that the user did not start must not talk over a screen reader, nor may any over a beat or the narrator.
        let is_silent = self.opening.is_some() || self.are_beats_playing() || self.shows_play_panel();
        if is_refresh_due && self.player.playback.is_playing() && !is_silent {
            (self.lesson_code.announce_throttled)(
                &mut self.live_region,
                &self.run.read(),
                now_ms,
                self.environment.lang,
            );
        }
        Cause::Frame { is_refresh_due }
    }

    /// Returns whether no panel follows the cursor. A new sentence refreshes the page by itself.
    fn is_bare(&self) -> bool {
        let is_bare_embed = self.environment.is_embedded && self.lesson.state.active().is_none();
        is_bare_embed || (self.shows_play_panel() && !self.is_inspecting())
    }

    /// Advances playback by `real_us` of wall-clock time and reports the outcome to the user.
    pub(super) fn advance_playback(&mut self, real_us: u64) -> TickOutcome {
        let Player { speed, is_speed_chosen, .. } = self.player;
        let (was_animating, was_searching) = (self.player.is_animating(), self.player.is_searching());
        let was_loading = matches!(self.player.playback.target(), PlaybackTarget::LinkCursor);
        let next = if was_loading { self.player.after_loading } else { AfterLoading::Stay };
        self.player.playback.set_lang(self.environment.lang);
        let was_in_beat_clip = self.is_in_beat_clip();
        let is_lesson = was_in_beat_clip || (was_animating && self.lesson.state.active().is_some());
        let follows_speed = is_lesson && is_speed_chosen && !self.player.playback.is_reading();
        let real_us = if follows_speed { speed::scale_animation_us(real_us, speed) } else { real_us };
        self.player.playback.set_paced(self.player.is_paced());
        let rate = speed::rate(speed);
        let clip_end_us = self.upcoming_clip_end_us();
        let watched_from =
            (self.player.is_continuous() && self.stops_at_failures()).then(|| self.run.read().step());
        let outcome =
            self.run.handle.write(|session| self.player.playback.advance_by(session, real_us, rate));
        if let Some(end_us) = clip_end_us
            && (outcome == TickOutcome::RunEnded || self.run.read().now_us() >= end_us)
        {
            return self.on_clip_end(end_us);
        }
        if let Some(step) = watched_from.and_then(|from| failure_after(&self.run.read(), from)) {
            self.run.edit(|session| session.seek_step(step));
            self.player.stop();
            self.announce_summary();
            return TickOutcome::ReachedTarget;
        }
        match outcome {
            TickOutcome::ReachedTarget if was_in_beat_clip => self.on_beats_end(),
            TickOutcome::NotFound => self.on_search_end(false),
            TickOutcome::ReachedTarget if was_searching => self.on_search_end(true),
            TickOutcome::ReachedTarget if was_animating => self.on_animation_end(),
            TickOutcome::ReachedTarget => {
                self.hide_future();
                self.player.is_idle |= was_loading
                    && self.shows_play_panel()
                    && !self.is_inspecting()
                    && !self.environment.prefers_reduced_motion;
                if let Some(notification) = self.take_notifications() {
                    self.notice = Some(notification.into());
                }
                if was_loading && std::mem::take(&mut self.player.is_new_link) {
                    (self.lesson_code.report_ignored_actions)(self);
                }
                let has_failed = self.stops_at_failures() && failure_after(&self.run.read(), 0).is_some();
                if let AfterLoading::Seek(step) = next {
                    self.run.edit(|session| session.seek_step(step));
                } else if next == AfterLoading::Resume
                    || (next == AfterLoading::Play
                        && !has_failed
                        && self.run.read().step() <= self.run.read().boot_steps())
                {
                    self.play();
                }
            }
            TickOutcome::RunEnded => {
                self.player.is_idle = true;
                if !self.shows_play_panel() {
                    self.announce_summary();
                }
                // Outside manual mode, running out of events is a normal ending, and a notice would cover the
                // result. A lesson explains manual mode itself.
                if self.run.read().world().is_manual() && self.lesson.state.active().is_none() {
                    self.notice = Some(Notice::run_ended(self.environment.lang, &self.run.read()));
                }
            }
            TickOutcome::Advanced | TickOutcome::Idle => {}
        }
        outcome
    }

    /// Returns whether playback should stop where an invariant is violated, as a debugger does. That is so for an
    /// untested protocol, but not for a run that is being presented or narrated.
    fn stops_at_failures(&self) -> bool {
        let is_presented =
            self.environment.is_embedded || self.opening.is_some() || self.lesson.state.active().is_some();
        !is_presented && !self.shows_play_panel() && self.run.read().traits().is_untested
    }

    /// Takes the session's pending notifications and formats them as one message.
    pub(super) fn take_notifications(&self) -> Option<String> {
        let events = self.run.handle.write(Session::drain_events);
        let messages: Vec<String> = events.iter().map(|event| event.message(self.environment.lang)).collect();
        (!messages.is_empty()).then(|| messages.join(" · "))
    }

    /// Adds the first few of a link's actions that have no effect to the notice.
    pub(super) fn report_ignored_actions(&mut self) {
        let session = self.run.read();
        // A lesson checks its own moves. A run without snapshots would block the page for a second replay.
        if self.lesson.state != LessonState::About || session.traits().restores_by_replay {
            return;
        }
        let (run, mut warnings) = (session.run(), Vec::new());
        // Replaying each instant from its snapshot skips the steps between actions.
        for actions in run.actions().chunk_by(|one, next| one.time.at_us == next.time.at_us) {
            let at_us = actions[0].time.at_us;
            let start = at_us.checked_sub(1).map_or(0, |before_us| run.steps_until(before_us));
            warnings.extend(ignored_actions::warnings(
                run,
                start,
                run.steps_until(at_us),
                self.environment.lang,
            ));
            if warnings.len() > MAX_WARNINGS {
                warnings.truncate(MAX_WARNINGS);
                warnings.push("…".to_owned());
                break;
            }
        }
        if !warnings.is_empty() {
            warnings.extend(self.notice.as_ref().map(|notice| notice.message().to_owned()));
            self.notice = Some(warnings.join(" · ").into());
        }
    }

    pub(super) fn announce_step(&mut self) {
        (self.lesson_code.announce_step)(&mut self.live_region, &self.run.read(), self.environment.lang);
    }

    fn announce_summary(&mut self) {
        (self.lesson_code.announce_summary)(&mut self.live_region, &self.run.read(), self.environment.lang);
    }
}

/// Returns the first step after `from`, and up to the cursor, that violates an invariant.
fn failure_after(session: &Session, from: u64) -> Option<u64> {
    violations::first_within(session, from + 1..=session.step()).map(|(_, step)| step)
}
