//! Playback: animating the run, and advancing it in each frame.
//!
//! Playback heads for a [`PlaybackTarget`], such as a link's cursor, the match of a search, or the end of an animation. Each frame
//! calls [`advance_playback`], which moves the cursor and, once playback stops, does what follows from that kind of target.
//!
//! A *beat* is one sentence of a lesson with the event that it describes, and a *clip* is the part of a run or lesson that an embed
//! plays. Beats are played as an animation.

pub(crate) mod search;

use faultscope_framework::run::playback::{CursorTransition, PlaybackTarget, TickOutcome};
use faultscope_framework::run::session::Session;

use crate::activity::{Activity, Event, FrameUse};
use crate::intent::{Intent, LessonIntent};
use crate::notice::Notice;
use crate::speed;
use crate::state::SharedState;
use crate::state::player::AfterLoading;
use crate::state::reports::Report;
use crate::view::violations;

/// The factor by which playback slows while the mouse approaches a message.
const SLOWDOWN: u64 = 6;

/// How much of the page a frame has changed.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(crate) enum FrameChange {
    /// Nothing that may be shown.
    Hidden,
    /// At most the comparison run, or marks of the diagram that are still moving.
    Marks,
    /// The cursor.
    Cursor { is_refresh_due: bool },
}

/// Advances playback to a frame's timestamp, in milliseconds.
pub(crate) fn on_frame(activity: &mut dyn Activity, state: &mut SharedState, now_ms: f64) -> FrameChange {
    state.player.is_frame_pending = false;
    let real_us = state.player.clock.tick(now_ms);
    let is_moving = state.player.playback.is_playing() && !state.environment.prefers_reduced_motion;
    state.player.motion.tick(real_us, is_moving);
    match activity.begin_frame(state, real_us) {
        FrameUse::Playback => {}
        FrameUse::Wait => return FrameChange::Marks,
        FrameUse::Search { is_done } => return FrameChange::Cursor { is_refresh_due: is_done },
    }
    state.player.slowed_us = state.player.slowed_us.saturating_sub(real_us);
    let is_slowed = state.player.slowed_us > 0 && state.player.is_continuous();
    let played_us = if is_slowed { real_us / SLOWDOWN } else { real_us };
    let outcome = if state.waits_for_menu() {
        TickOutcome::Advanced
    } else {
        advance_playback(activity, state, played_us)
    };
    activity.on_event(state, Event::Played(played_us, outcome));
    let is_refresh_due = match outcome {
        TickOutcome::ReachedTarget | TickOutcome::NotFound | TickOutcome::RunEnded => true,
        // The steps that a search simulates may be discarded, so do not show them.
        TickOutcome::Advanced if state.player.is_searching() => return FrameChange::Hidden,
        TickOutcome::Advanced => state.player.clock.should_refresh_panels(now_ms, is_bare(state)),
        TickOutcome::Idle => return FrameChange::Marks,
    };
    // Playback that the user did not start must not talk over a screen reader, nor may any over a beat or the narrator.
    let is_silent = state.opening.is_some() || state.are_beats_playing() || state.shows_play_panel();
    if is_refresh_due && state.player.playback.is_playing() && !is_silent {
        state.report(Report::StepDuringPlayback(now_ms));
    }
    FrameChange::Cursor { is_refresh_due }
}

/// Returns whether an intent never interrupts an animation.
pub(crate) const fn spares_animation(intent: &Intent) -> bool {
    let leads_to_another =
        matches!(intent, Intent::Interact { .. } | Intent::PauseAndSelect(_) | Intent::SeekClip(_));
    let leaves_run_alone = matches!(
        intent,
        Intent::PanelLoaded
            | Intent::Notify(_)
            | Intent::Title(_)
            | Intent::MarkSteps(_)
            | Intent::Explain(_)
            | Intent::SetPanelFact(..)
            | Intent::NodeNames(_)
            | Intent::Lang(_)
            | Intent::Theme(_)
            | Intent::Highlight(_)
            | Intent::SetViewMode(_)
            | Intent::ShowMoreControls(_)
            | Intent::AutomaticSpeed
            | Intent::Lesson(LessonIntent::ShowHint)
            | Intent::Speed(_)
    );
    leads_to_another || leaves_run_alone
}

/// Stops or skips the current animation, as the intent requires. Returns whether that is all that the intent does.
pub(crate) fn interrupt(activity: &mut dyn Activity, state: &mut SharedState, intent: &Intent) -> bool {
    match intent {
        _ if spares_animation(intent) => false,
        // An action applies at the displayed time.
        Intent::Act(_) | Intent::ActAndPlay(_) | Intent::Press(_) => {
            if state.player.is_animating() {
                state.player.stop();
                activity.on_event(state, Event::AnimationEnded);
            }
            false
        }
        _ => skip_animation(activity, state) && matches!(intent, Intent::TogglePlay | Intent::Pause),
    }
}

fn on_animation_end(activity: &mut dyn Activity, state: &mut SharedState) {
    // The sentences of beats have already said what happened.
    if !state.are_beats_playing() {
        state.report(Report::Summary);
    }
    activity.on_event(state, Event::AnimationEnded);
}

/// Simulates up to the link's cursor, over several frames if necessary.
pub(crate) fn start_loading(activity: &mut dyn Activity, state: &mut SharedState, next: AfterLoading) {
    state.player.after_loading = next;
    state.player.playback.set_target(PlaybackTarget::LinkCursor);
    advance_playback(activity, state, 0);
}

/// Animates the run to a target position, or jumps there under reduced motion.
pub(crate) fn play_animation(
    activity: &mut dyn Activity,
    state: &mut SharedState,
    animation: CursorTransition,
) {
    state.start_playback(PlaybackTarget::Transition(animation));
    // A lesson step's text is shown during the animation, so highlight the nodes that it refers to.
    if state.is_step_playing() {
        state.highlight_step_nodes();
    }
    if state.environment.prefers_reduced_motion {
        skip_animation(activity, state);
    }
}

/// Jumps to the end of the current animation. Returns whether there was one. A clip of beats is left where it
/// is instead.
pub(crate) fn skip_animation(activity: &mut dyn Activity, state: &mut SharedState) -> bool {
    let was_animating = !state.leave_beat_clip() && state.player.is_animating();
    if was_animating {
        state.run.edit(|session| state.player.playback.finish(session));
        on_animation_end(activity, state);
    }
    was_animating
}

/// What playback is doing. It forgets its target on reaching it, so this must be noted beforehand.
#[derive(Clone, Copy, PartialEq, Eq)]
enum Task {
    BeatClip,
    Animation,
    Search,
    LoadLink(AfterLoading),
    /// Seeking to a time, playing continuously, or nothing.
    Other,
}

impl Task {
    fn current(state: &SharedState) -> Self {
        if state.is_in_beat_clip() {
            return Self::BeatClip;
        }
        match state.player.playback.target() {
            PlaybackTarget::Transition(_) => Self::Animation,
            PlaybackTarget::Search(_) => Self::Search,
            PlaybackTarget::LinkCursor => Self::LoadLink(state.player.after_loading),
            PlaybackTarget::Time(_) | PlaybackTarget::Continuous | PlaybackTarget::Paused => Self::Other,
        }
    }
}

/// Advances playback by `real_us` of wall-clock time and reports the outcome to the user.
pub(crate) fn advance_playback(
    activity: &mut dyn Activity,
    state: &mut SharedState,
    real_us: u64,
) -> TickOutcome {
    state.player.playback.set_lang(state.environment.lang);
    let task = Task::current(state);
    let real_us = apply_speed_to_lesson(state, task, real_us);
    state.player.playback.set_paced(state.player.is_paced());
    state.player.playback.set_narrated(state.shows_play_panel() && state.moves.narrated.story().is_some());
    let rate = speed::rate(state.player.speed);
    let clip_end_us = state.upcoming_clip_end_us();
    let watches_for_failure = state.player.is_continuous() && stops_at_failures(state);
    let step_before = state.run.read().step();

    let outcome = state.run.handle.write(|session| state.player.playback.advance_by(session, real_us, rate));

    if let Some(end_us) = clip_end_us
        && (outcome == TickOutcome::RunEnded || state.run.read().now_us() >= end_us)
    {
        return state.on_clip_end(end_us);
    }
    if watches_for_failure && stop_at_failure(state, step_before) {
        return TickOutcome::ReachedTarget;
    }
    match outcome {
        TickOutcome::ReachedTarget => on_target_reached(activity, state, task),
        TickOutcome::NotFound => search::on_search_end(activity, state, false),
        TickOutcome::RunEnded => on_run_end(state),
        TickOutcome::Advanced | TickOutcome::Idle => {}
    }
    outcome
}

/// Scales a frame's time by the user's speed while a lesson plays. Its pauses for reading keep their length.
fn apply_speed_to_lesson(state: &SharedState, task: Task, real_us: u64) -> u64 {
    let is_lesson =
        task == Task::BeatClip || (task == Task::Animation && state.lesson.state.active().is_some());
    if is_lesson && state.player.is_speed_chosen && !state.player.playback.is_reading() {
        speed::scale_animation_us(real_us, state.player.speed)
    } else {
        real_us
    }
}

/// Pauses at the first violation that playback has passed since step `from`. Returns whether there is one.
fn stop_at_failure(state: &mut SharedState, from: u64) -> bool {
    let Some(step) = failure_after(&state.run.read(), from) else { return false };
    state.run.edit(|session| session.seek_step(step));
    state.player.stop();
    state.report(Report::Summary);
    true
}

fn on_run_end(state: &mut SharedState) {
    state.player.is_idle = true;
    if !state.shows_play_panel() {
        state.report(Report::Summary);
    }
    // Outside manual mode, running out of events is a normal ending, and a notice would cover the
    // result. A lesson explains manual mode itself.
    if state.run.read().world().is_manual() && state.lesson.state.active().is_none() {
        state.notice = Some(Notice::run_ended(state.environment.lang, &state.run.read()));
    }
}

fn on_target_reached(activity: &mut dyn Activity, state: &mut SharedState, task: Task) {
    match task {
        Task::BeatClip => state.on_beats_end(),
        Task::Animation => on_animation_end(activity, state),
        Task::Search => search::on_search_end(activity, state, true),
        Task::LoadLink(next) => on_link_loaded(state, next),
        Task::Other => on_seek_end(state),
    }
}

fn on_seek_end(state: &mut SharedState) {
    state.hide_future();
    if let Some(notification) = state.take_notifications() {
        state.notice = Some(notification.into());
    }
}

/// Does what comes `next`, now that the run has been simulated up to its link's cursor.
fn on_link_loaded(state: &mut SharedState, next: AfterLoading) {
    on_seek_end(state);
    // In *Play*, the first move then starts playback.
    if state.shows_play_panel() && !state.is_inspecting() && !state.environment.prefers_reduced_motion {
        state.player.is_idle = true;
    }
    if std::mem::take(&mut state.player.is_new_link) {
        state.report(Report::IgnoredActions);
    }
    match next {
        AfterLoading::Stay => {}
        AfterLoading::Seek(step) => state.run.edit(|session| session.seek_step(step)),
        AfterLoading::Resume => state.play(),
        AfterLoading::Play => {
            let has_failed = stops_at_failures(state) && failure_after(&state.run.read(), 0).is_some();
            let is_at_start = state.run.read().step() <= state.run.read().boot_steps();
            if is_at_start && !has_failed {
                state.play();
            }
        }
    }
}

/// Returns whether no panel follows the cursor. A new sentence refreshes the page by itself.
fn is_bare(state: &SharedState) -> bool {
    let is_bare_embed = state.environment.is_embedded && state.lesson.state.active().is_none();
    is_bare_embed || (state.shows_play_panel() && !state.is_inspecting())
}

/// Returns whether playback should stop where an invariant is violated, as a debugger does. That is so for an
/// untested protocol, but not for a run that is being presented or narrated.
fn stops_at_failures(state: &SharedState) -> bool {
    let is_presented =
        state.environment.is_embedded || state.opening.is_some() || state.lesson.state.active().is_some();
    !is_presented && !state.shows_play_panel() && state.run.read().traits().is_untested
}

/// Returns the first step after `from`, and up to the cursor, that violates an invariant.
fn failure_after(session: &Session, from: u64) -> Option<u64> {
    violations::first_within(session, from + 1..=session.step()).map(|(_, step)| step)
}
