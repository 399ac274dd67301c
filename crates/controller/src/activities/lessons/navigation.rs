//! Moves through the steps and beats of the open lesson.
//!
//! A lesson consists of steps, and a step may consist of *beats*: single sentences, each with the event that it describes.

use faultscope_framework::run::focus::Focus;
use faultscope_framework::run::playback::{CursorTransition, PlaybackTarget};
use faultscope_framework::run::session::{CursorPosition, Session};
use faultscope_lab::i18n::{LocalizedText, fill};
use faultscope_lesson::LessonError;
use faultscope_lesson::lesson::progress::LessonProgress;

use crate::activity::Activity;
use crate::effect::Effect;
use crate::handlers::playback;
use crate::intent::{Intent, LessonIntent};
use crate::lesson::LessonState;
use crate::state::SharedState;
use crate::strings;

/// A move to another step of a lesson, which returns the transition to it.
type Navigation = dyn Fn(&mut LessonProgress, &mut Session) -> Result<CursorTransition, LessonError>;

/// Opens or navigates a lesson.
pub(crate) fn on_lesson_intent(activity: &mut dyn Activity, state: &mut SharedState, intent: LessonIntent) {
    let current = &mut state.lesson.state;
    match intent {
        LessonIntent::Open(_)
        | LessonIntent::Next
        | LessonIntent::Back
        | LessonIntent::PreviousStep
        | LessonIntent::GoTo(_)
        | LessonIntent::Leave
            if state.lesson.is_only_exercise => {}
        LessonIntent::Open(id) => state.open_lesson(id),
        LessonIntent::Next if current.active().is_some_and(LessonProgress::is_question_open) => {
            state.effects.push(Effect::FocusQuestion);
        }
        LessonIntent::Next if current.lesson().is_some_and(|lesson| !lesson.has_next()) => {
            end_lesson(state);
        }
        LessonIntent::Next => {
            navigate_lesson(activity, state, &LessonProgress::next);
            let told = state.lesson.state.active().map(LessonProgress::told_beats);
            if state.player.playback.told_beats().or(told) == Some(0) {
                announce_position(state, strings::ANNOUNCE_BEAT);
            }
        }
        LessonIntent::Back => match current.active().and_then(LessonProgress::previous_beat) {
            Some(index) => return_to_beat(state, index),
            None => activity.on_intent(state, Intent::Lesson(LessonIntent::PreviousStep)),
        },
        LessonIntent::Replay => replay_step(activity, state),
        LessonIntent::GoTo(index) => {
            navigate_lesson(activity, state, &move |lesson, session| lesson.go_to_step(index, session));
        }
        LessonIntent::Solve => navigate_lesson(activity, state, &LessonProgress::solve),
        // The activity with the exercises handles these.
        LessonIntent::Wait | LessonIntent::Retry | LessonIntent::ShowHint => {}
        LessonIntent::PreviousStep if current.lesson().is_some_and(|lesson| lesson.position() == 0) => {
            // An embed has no list of lessons from which to reopen this one.
            if state.clip.is_none() {
                state.leave_lesson();
            }
        }
        LessonIntent::PreviousStep => navigate_lesson(activity, state, &LessonProgress::back),
        LessonIntent::Leave => state.leave_lesson(),
        LessonIntent::Choose(choice) => {
            if let Some(lesson) = current.lesson_mut() {
                lesson.choose(choice);
            }
            state.notice = None;
        }
        LessonIntent::RevealAnswers => {
            if let Some(lesson) = current.lesson_mut() {
                lesson.reveal();
            }
            state.notice = None;
        }
        LessonIntent::RevealDiagram => {
            if let Some(lesson) = current.lesson_mut() {
                lesson.reveal_diagram();
            }
        }
    }
}

/// Plays the current step again. Reduced motion, which skips to a step's end at first, now shows the last frame of
/// each beat in turn.
fn replay_step(activity: &mut dyn Activity, state: &mut SharedState) {
    let stills_lang = state.environment.prefers_reduced_motion.then_some(state.environment.lang);
    let Some(animation) = move_lesson(state, &LessonProgress::replay_step) else { return };
    match stills_lang.and_then(|lang| animation.end_frames(lang)) {
        Some(stills) => {
            state.start_playback(PlaybackTarget::Transition(stills));
            playback::advance_playback(activity, state, 0);
        }
        None => playback::play_animation(activity, state, animation),
    }
}

/// Skips to the playing step's next event or sentence, or else to its end. Returns whether that shows anything new.
pub(crate) fn hurry_step(activity: &mut dyn Activity, state: &mut SharedState) -> bool {
    state.player.playback.set_lang(state.environment.lang);
    let told = state.player.playback.told_beats();
    if state.player.playback.hurry() {
        playback::advance_playback(activity, state, 0);
        if state.player.playback.told_beats() == told {
            announce_position(state, strings::ANNOUNCE_BEAT);
        }
        return true;
    }
    let has_shown_all = state.player.playback.has_shown_all();
    playback::skip_animation(activity, state);
    let Some(lesson) = state.lesson.state.active() else { return !has_shown_all };
    let has_goal = lesson.has_open_goal();
    if !has_shown_all && lesson.has_beats() && !has_goal && !lesson.is_question_open() {
        announce_position(state, strings::ANNOUNCE_STEP_END);
    }
    !has_shown_all || has_goal
}

fn navigate_lesson(activity: &mut dyn Activity, state: &mut SharedState, navigate: &Navigation) {
    if let Some(animation) = move_lesson(state, navigate) {
        playback::play_animation(activity, state, animation);
    }
}

/// Pauses the current step at the sentence of the beat with this zero-based index.
fn return_to_beat(state: &mut SharedState, index: usize) {
    let Some(transition) = move_lesson(state, &move |lesson, session| lesson.return_to_beat(index, session))
    else {
        return;
    };
    let transition = state.plan_beats(&transition);
    let at_us = transition.sentence_start_us(index).unwrap_or(0);
    state.enter_beats(transition, at_us, false);
}

/// Pauses the current step with its cursor at `position`. `beat` has the zero-based index of the beat there, and the number of
/// sentences told. Unlike the real time since the step's start, these do not depend on the reader's language.
pub(super) fn pause_step_at(state: &mut SharedState, position: CursorPosition, beat: (u64, u64)) {
    let Some(mut transition) =
        move_lesson(state, &|lesson, session| Ok(lesson.replay_step(session)?.with_lead_in()))
    else {
        return;
    };
    transition.set_lang(state.environment.lang, 0);
    let position = position.min(transition.end());
    // The cursor stands still both before and after a sentence appears, so its position alone is ambiguous.
    let from_us = first_moment_us(&transition, &|shown| shown >= beat);
    let until_us = first_moment_us(&transition, &|shown| shown > beat);
    let at_us = match transition.beat_at(0) {
        Some(_) => transition.elapsed_us_at(position).min(until_us.saturating_sub(1)).max(from_us),
        None => transition.elapsed_us_at(position),
    };
    let step = position.step.min(transition.end().step);
    state.enter_beats(transition, at_us, false);
    state.run.edit(|session| {
        session.go_to(CursorPosition { step, now_us: 0 }, u64::MAX);
        session.wait_before_next_step(position.now_us);
    });
}

/// Returns the real time from which the beat's index and the number of sentences told meet a condition, in microseconds.
fn first_moment_us(transition: &CursorTransition, holds: &dyn Fn((u64, u64)) -> bool) -> u64 {
    let (mut from_us, mut until_us) = (0, transition.real_us());
    while from_us < until_us {
        let middle_us = from_us.midpoint(until_us);
        let shown = transition.beat_at(middle_us).zip(transition.told_beats_at(middle_us));
        if shown.is_none_or(|(beat, told)| holds((beat as u64, told as u64))) {
            until_us = middle_us;
        } else {
            from_us = middle_us + 1;
        }
    }
    from_us
}

/// Tells a screen reader where *Next* has led, when it changed only the picture.
fn announce_position(state: &mut SharedState, template: LocalizedText) {
    let Some(lesson) = state.lesson.state.active() else { return };
    let (beat, count) = lesson.beat_position();
    let lang = state.environment.lang;
    let beat = state.player.playback.beat().unwrap_or(beat);
    state.live_region.announce(fill!(template, lang, step = lesson.position() + 1, beat = beat + 1, count));
}

/// Moves the open lesson and returns the transition to play. If that fails, the panel shows why.
fn move_lesson(state: &mut SharedState, navigate: &Navigation) -> Option<CursorTransition> {
    state.lesson.exercise_stop = None;
    let lesson = state.lesson.state.lesson_mut()?;
    let run_start = |lesson: &LessonProgress| lesson.lesson().run_start(lesson.position());
    let before = run_start(lesson);
    let result = state.run.edit(|session| navigate(lesson, session));
    if run_start(lesson) != before {
        state.reset_for_run();
    }
    match &result {
        Ok(_) => state.notice = None,
        Err(error) => state.lesson.state = LessonState::Failed(error.message(state.environment.lang)),
    }
    result.ok()
}

/// Ends the lesson and, if no task was skipped, records it as completed.
fn end_lesson(state: &mut SharedState) {
    if state.lesson.recorded_run.is_some() {
        return state.leave_lesson();
    }
    if state.lesson.state.lesson().is_some_and(LessonProgress::is_solved) {
        record_completion(state);
    }
    show_recap(state);
}

pub(crate) fn show_recap(state: &mut SharedState) {
    let Some(lesson) = state.lesson.state.lesson_mut() else { return };
    lesson.end();
    state.run.edit(|session| session.set_focus(Focus::default()));
    state.selection.lesson_nodes.clear();
    state.run.edit(Session::play_initial_span);
}

/// Records the open lesson as completed, if it is one of the lab's own.
pub(crate) fn record_completion(state: &mut SharedState) {
    let Some(lesson) = state.lesson.state.lesson() else { return };
    if state.lesson.user_text.is_some() {
        return;
    }
    let lab = state.run.read().lab();
    let source = lab.lessons.iter().find(|source| source.id == lesson.lesson().id);
    if let Some(source) = source {
        state.effects.push(Effect::StoreCompletedLesson(lab, source.id));
    }
}
