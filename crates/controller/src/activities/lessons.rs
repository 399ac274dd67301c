//! Lessons, and any run that has no narrator, such as an embed's.
//!
//! A lab draws its diagram before the code of the exercises has loaded. Until then [`Lessons`] is open, and afterwards the
//! activity in `exercises`, which uses the functions of this module for everything else.
//!
//! A lesson consists of steps, and a step may consist of *beats*: single sentences, each with the event that it describes.

mod loading;
mod navigation;

use faultscope_lesson::lesson::progress::LessonProgress;
use faultscope_sim::Action;

pub(super) use self::navigation::record_completion;
use self::navigation::{hurry_step, on_lesson_intent};
use crate::activity::{Activity, Event, PanelChange};
use crate::handlers::{gestures, intents, playback};
use crate::input::Input;
use crate::intent::{Intent, LessonIntent, Selection};
use crate::state::SharedState;
use crate::strings;

/// Lessons without the code of their exercises. A step with a goal takes no move, and its time stands still.
pub(super) struct Lessons;

impl Activity for Lessons {
    fn on_intent(&mut self, state: &mut SharedState, intent: Intent) {
        if interrupt(self, state, &intent) {
            return;
        }
        let would_let_time_pass = intent == Intent::TogglePlay && !state.player.playback.is_playing();
        if !(would_let_time_pass && has_open_goal(state)) {
            apply(self, state, intent);
        }
    }

    fn on_input(&mut self, state: &mut SharedState, input: &Input) -> bool {
        on_input(self, state, input)
    }

    fn on_command(
        &mut self,
        state: &mut SharedState,
        verb: &str,
        argument: &str,
    ) -> Option<Result<(), String>> {
        on_command(self, state, verb, argument)
    }

    fn permits(&mut self, state: &mut SharedState, _: &[Action]) -> bool {
        let is_permitted = !has_open_goal(state);
        if !is_permitted {
            report_forbidden_move(state);
        }
        is_permitted
    }

    fn on_event(&mut self, state: &mut SharedState, event: Event<'_>) {
        if matches!(event, Event::AnimationEnded) {
            finish_step(state);
        }
    }

    fn update(&mut self, state: &mut SharedState, _: bool) -> PanelChange {
        update(state)
    }
}

pub(super) fn has_open_goal(state: &SharedState) -> bool {
    state.lesson.state.active().is_some_and(LessonProgress::has_open_goal)
}

pub(super) fn report_forbidden_move(state: &mut SharedState) {
    state.notice = Some(strings::MOVE_NOT_ALLOWED.get(state.environment.lang).to_owned().into());
}

/// Pauses, stops or skips the step or clip that is playing, as the intent requires. Returns whether that is all that the
/// intent does.
pub(super) fn interrupt(activity: &mut dyn Activity, state: &mut SharedState, intent: &Intent) -> bool {
    match intent {
        Intent::TogglePlay if state.have_beats_ended() => {
            state.seek_beats(0, true);
            true
        }
        Intent::TogglePlay if state.is_in_beat_clip() => state.player.playback.toggle_transition(),
        Intent::Lesson(LessonIntent::Next) if state.is_step_playing() => hurry_step(activity, state),
        // Looking at something must not cost the reader the rest of the step.
        Intent::Select(_)
        | Intent::SelectWithoutPopover(_)
        | Intent::Tool(_)
        | Intent::Overlay(_)
        | Intent::Tab(_)
        | Intent::TogglePane(_)
        | Intent::ViewChanged
        | Intent::Lesson(LessonIntent::Back)
            if state.are_beats_playing() =>
        {
            false
        }
        Intent::Pause if state.are_beats_playing() => {
            if state.player.playback.is_playing() {
                state.player.playback.toggle_transition();
            }
            true
        }
        Intent::TogglePlay
            if state.lesson.state.active().is_some() && state.player.playback.toggle_transition() =>
        {
            true
        }
        // An action must not apply before the start of an exercise.
        Intent::Act(_) | Intent::ActAndPlay(_) | Intent::Press(_) if has_open_goal(state) => {
            playback::skip_animation(activity, state);
            false
        }
        _ => playback::interrupt(activity, state, intent),
    }
}

/// Applies an intent after [`interrupt`].
pub(super) fn apply(activity: &mut dyn Activity, state: &mut SharedState, intent: Intent) {
    let is_in_lesson = state.lesson.state.active().is_some();
    match intent {
        Intent::TogglePlay
            if is_in_lesson && !state.player.playback.is_playing() && !has_open_goal(state) =>
        {
            on_lesson_intent(activity, state, LessonIntent::Next);
        }
        Intent::Play if is_in_lesson => {}
        Intent::Restart if state.lesson.state.lesson().is_some() => {
            on_lesson_intent(activity, state, LessonIntent::GoTo(0));
        }
        Intent::Lesson(intent) => on_lesson_intent(activity, state, intent),
        _ => intents::apply(activity, state, intent),
    }
}

/// See [`Activity::on_input`].
pub(super) fn on_input(activity: &mut dyn Activity, state: &mut SharedState, input: &Input) -> bool {
    match input {
        Input::LessonLoaded(id, text) => loading::on_lesson_loaded(activity, state, id, text.clone()),
        Input::Tap(target) if state.are_beats_playing() && state.selection.tool.is_none() => {
            on_tap_during_beats(activity, state, *target);
        }
        _ => return false,
    }
    true
}

/// Pauses instead of skipping, since looking at something must not cost the reader the rest of the step.
fn on_tap_during_beats(activity: &mut dyn Activity, state: &mut SharedState, target: Selection) {
    if state.layout.overlay.is_none() && !state.have_beats_ended() {
        if target == Selection::Nothing {
            activity.on_intent(state, Intent::TogglePlay);
        } else if !state.environment.is_phone {
            activity.on_intent(state, Intent::Pause);
        }
    }
    gestures::use_tap(activity, state, target);
}

/// See [`Activity::on_command`].
pub(super) fn on_command(
    activity: &mut dyn Activity,
    state: &mut SharedState,
    verb: &str,
    argument: &str,
) -> Option<Result<(), String>> {
    match verb {
        "clip" => Some(loading::open_beat_clip(state, argument)),
        "exercise" => Some(loading::show_only_exercise(activity, state, argument)),
        _ => None,
    }
}

/// Shows a step's task and highlighted nodes once the run has reached it.
pub(super) fn finish_step(state: &mut SharedState) {
    if let Some(lesson) = state.lesson.state.lesson_mut().filter(|lesson| lesson.is_in_transition()) {
        lesson.finish_transition();
        state.highlight_step_nodes();
    }
    state.lesson.state.sync(&state.run.handle);
}

/// See [`Activity::update`].
pub(super) fn update(state: &mut SharedState) -> PanelChange {
    loading::request_text(state);
    PanelChange::text_if(follow_beats(state) || state.follow_beat_clip())
}

/// Brings the lesson's sentences and the diagram's focus up to date with playback. Returns whether a beat has
/// begun or a sentence has appeared.
pub(crate) fn follow_beats(state: &mut SharedState) -> bool {
    let Some(lesson) = state.lesson.state.active() else { return false };
    state.run.handle.write(|session| lesson.update_focus(session));
    let playback = &state.player.playback;
    let (shown_beat, _) = lesson.beat_position();
    let shown = (shown_beat, lesson.played_beats());
    let new_beat = playback.beat().zip(playback.told_beats()).filter(|&now| now != shown);
    if let Some((beat, told)) = new_beat
        && let Some(lesson) = state.lesson.state.lesson_mut()
    {
        lesson.set_beat(beat, told);
    }
    new_beat.is_some()
}
