//! Playback: animating the run, and advancing it in each frame.

pub(crate) mod search;

use faultscope_framework::run::playback::{CursorTransition, PlaybackTarget, TickOutcome};
use faultscope_framework::run::session::Session;

use crate::activity::{Activity, Event, FrameUse};
use crate::intent::{Intent, LessonIntent};
use crate::notice::Notice;
use crate::speed;
use crate::state::SharedState;
use crate::state::player::{AfterLoading, Player};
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
    if let FrameUse::Search { is_done } = activity.begin_frame(state, real_us) {
        return FrameChange::Cursor { is_refresh_due: is_done };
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

/// Advances playback by `real_us` of wall-clock time and reports the outcome to the user.
pub(crate) fn advance_playback(
    activity: &mut dyn Activity,
    state: &mut SharedState,
    real_us: u64,
) -> TickOutcome {
    let Player { speed, is_speed_chosen, .. } = state.player;
    let was_animating = state.player.is_animating();
    let was_searching = state.player.is_searching();
    let was_loading = matches!(state.player.playback.target(), PlaybackTarget::LinkCursor);
    let next = if was_loading { state.player.after_loading } else { AfterLoading::Stay };
    state.player.playback.set_lang(state.environment.lang);
    let was_in_beat_clip = state.is_in_beat_clip();
    let is_lesson = was_in_beat_clip || (was_animating && state.lesson.state.active().is_some());
    let follows_speed = is_lesson && is_speed_chosen && !state.player.playback.is_reading();
    let real_us = if follows_speed { speed::scale_animation_us(real_us, speed) } else { real_us };
    state.player.playback.set_paced(state.player.is_paced());
    let rate = speed::rate(speed);
    let clip_end_us = state.upcoming_clip_end_us();
    let watched_from =
        (state.player.is_continuous() && stops_at_failures(state)).then(|| state.run.read().step());
    let outcome = state.run.handle.write(|session| state.player.playback.advance_by(session, real_us, rate));
    if let Some(end_us) = clip_end_us
        && (outcome == TickOutcome::RunEnded || state.run.read().now_us() >= end_us)
    {
        return state.on_clip_end(end_us);
    }
    if let Some(step) = watched_from.and_then(|from| failure_after(&state.run.read(), from)) {
        state.run.edit(|session| session.seek_step(step));
        state.player.stop();
        state.report(Report::Summary);
        return TickOutcome::ReachedTarget;
    }
    match outcome {
        TickOutcome::ReachedTarget if was_in_beat_clip => state.on_beats_end(),
        TickOutcome::NotFound => search::on_search_end(activity, state, false),
        TickOutcome::ReachedTarget if was_searching => search::on_search_end(activity, state, true),
        TickOutcome::ReachedTarget if was_animating => on_animation_end(activity, state),
        TickOutcome::ReachedTarget => on_target_reached(state, was_loading, next),
        TickOutcome::RunEnded => {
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
        TickOutcome::Advanced | TickOutcome::Idle => {}
    }
    outcome
}

/// Ends a seek, or the loading of a link, which `next` follows.
fn on_target_reached(state: &mut SharedState, was_loading: bool, next: AfterLoading) {
    state.hide_future();
    state.player.is_idle |= was_loading
        && state.shows_play_panel()
        && !state.is_inspecting()
        && !state.environment.prefers_reduced_motion;
    if let Some(notification) = state.take_notifications() {
        state.notice = Some(notification.into());
    }
    if was_loading && std::mem::take(&mut state.player.is_new_link) {
        state.report(Report::IgnoredActions);
    }
    let has_failed = stops_at_failures(state) && failure_after(&state.run.read(), 0).is_some();
    if let AfterLoading::Seek(step) = next {
        state.run.edit(|session| session.seek_step(step));
    } else if next == AfterLoading::Resume
        || (next == AfterLoading::Play
            && !has_failed
            && state.run.read().step() <= state.run.read().boot_steps())
    {
        state.play();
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
