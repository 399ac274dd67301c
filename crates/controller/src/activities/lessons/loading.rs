//! Fetches a lesson's text and starts it: at its beginning, at a link's step, or in part for an embed.
//!
//! Such a part is either one exercise or a *clip*, which plays some of the lesson's steps like a video.

use std::rc::Rc;

use faultscope_lab::i18n::{LocalizedString, fill};
use faultscope_lesson::block::exercise_step;
use faultscope_lesson::lesson::counterexample_lessons;
use faultscope_lesson::lesson::progress::LessonProgress;
use faultscope_lesson::{Lesson, LessonClip, LessonError, Player, puzzle};

use super::navigation::{pause_step_at, show_recap};
use crate::activity::Activity;
use crate::effect::Effect;
use crate::handlers::playback;
use crate::intent::{Intent, LessonIntent};
use crate::lesson::LessonState;
use crate::state::SharedState;
use crate::state::beat_clip::BeatClip;
use crate::state::linked_view::{exercise_stop_in, pause_in};
use crate::strings;
use crate::url::HistoryEntry;

/// Requests the text of the lesson that is loading, which may be generated, compiled in or fetched from the site.
pub(super) fn request_text(state: &mut SharedState) {
    if !std::mem::take(&mut state.lesson.needs_text) {
        return;
    }
    let LessonState::Loading(source, _) = state.lesson.state else { return };
    let session = state.run.read();
    match counterexample_lessons::lesson_text(session.lab(), session.variant(), source) {
        Some(text) => state.lesson.available_text = Some((source.id, text)),
        None if source.text.is_empty() => {
            state.effects.push(Effect::FetchLesson(session.lab().id, source.id));
        }
        None => state.lesson.available_text = Some((source.id, source.text.to_owned())),
    }
}

/// Starts or resumes a lesson once its source has loaded. An error carries the path that failed.
pub(crate) fn on_lesson_loaded(
    activity: &mut dyn Activity,
    state: &mut SharedState,
    id: &str,
    text: Result<String, String>,
) {
    let lang = state.environment.lang;
    // The user may have navigated away in the meantime.
    let (source, step) = match &state.lesson.state {
        LessonState::Loading(source, step) if source.id == id => (*source, *step),
        _ => return,
    };
    let result = match (text, step) {
        (Err(path), _) => Err(strings::LESSON_NOT_FETCHED.fill(lang, &[("path", &path)])),
        (Ok(text), _) if puzzle::is_puzzle(&text) => {
            state.player.stop();
            state.lesson.state = LessonState::Puzzle(source);
            let is_linked = std::mem::take(&mut state.lesson.is_linked);
            state.lesson.puzzle_source = Some((text, step.is_some() && !is_linked));
            Ok(())
        }
        (Ok(text), Some(step)) => resume_lesson(state, &text, step).map_err(|error| error.message(lang)),
        (Ok(text), None) => begin_lesson(activity, state, &text).map_err(|error| error.message(lang)),
    };
    if let Err(message) = result {
        state.lesson.state = LessonState::Failed(message);
    }
}

fn begin_lesson(activity: &mut dyn Activity, state: &mut SharedState, text: &str) -> Result<(), LessonError> {
    let (session, lesson, animation) = LessonProgress::begin(state.run.read().lab(), text)?;
    if state.lesson.user_text.is_some() {
        // The current history entry carries the lesson, so going back to it would start it again.
        state.replace_run(session);
    } else if std::mem::take(&mut state.lesson.is_linked) {
        state.replace_run(session);
        state.effects.push(Effect::ReplaceUrl(HistoryEntry::new(&state.run.read())));
    } else {
        state.push_run(session);
    }
    state.lesson.has_own_runs = true;
    state.lesson.state = LessonState::Open(Rc::new(lesson));
    playback::play_animation(activity, state, animation);
    Ok(())
}

fn resume_lesson(state: &mut SharedState, text: &str, step: usize) -> Result<(), LessonError> {
    let view = state.linked_view.clone().unwrap_or_default();
    state.lesson.has_own_runs = std::mem::take(&mut state.lesson.is_linked);
    if state.lesson.has_own_runs {
        let (start, _) = Player::new(state.run.read().lab(), &Lesson::parse(text)?)?;
        state.replace_run(start);
    }
    let mut lesson = state.run.edit(|session| LessonProgress::resume(text, step, session))?;
    state.run.edit(|session| lesson.restore_hidden_run(&view, session))?;
    lesson.restore_view(&view, &state.run.read())?;
    let has_ended = lesson.has_ended();
    state.lesson.exercise_stop = exercise_stop_in(&view);
    state.lesson.state = LessonState::Open(Rc::new(lesson));
    state.hide_future();
    state.highlight_step_nodes();
    if has_ended {
        show_recap(state);
    } else if let Some((position, beat)) = pause_in(&view) {
        pause_step_at(state, position, beat);
    }
    Ok(())
}

/// Replaces the open lesson by a paused clip of `steps`, which [`LessonClip::parse_steps`] reads. An error is
/// localised.
pub(crate) fn open_beat_clip(state: &mut SharedState, steps: &str) -> Result<(), String> {
    let lang = state.environment.lang;
    let lesson = match &state.lesson.state {
        LessonState::Open(progress) => progress.lesson(),
        LessonState::Failed(reason) => return Err(reason.clone()),
        _ => return Err(strings::CLIP_NEEDS_LESSON.get(lang).to_owned()),
    };
    let count = lesson.steps.len();
    let range = LessonClip::parse_steps(steps, count)
        .ok_or_else(|| fill!(strings::INVALID_CLIP_STEPS, lang, steps, count))?;
    let clip = LessonClip::new(state.run.read().lab(), lesson, &range)
        .map_err(|error| error.message(lang))?
        .ok_or_else(|| strings::CLIP_HAS_ONLY_EXERCISES.get(lang).to_owned())?;
    let title = LocalizedString::from_fn(&|lang| state.lesson.state.title(lang).unwrap_or_default());
    state.player.stop();
    state.lesson.state = LessonState::About;
    state.beat_clip = Some(BeatClip::new(clip, title));
    state.seek_beats(0, false);
    Ok(())
}

/// Shows the task that the value of an `exercise` attribute names, and closes the ways to the lesson's other steps.
pub(crate) fn show_only_exercise(
    activity: &mut dyn Activity,
    state: &mut SharedState,
    value: &str,
) -> Result<(), String> {
    let lang = state.environment.lang;
    let step = match &state.lesson.state {
        LessonState::Open(progress) => exercise_step(progress.lesson(), value, lang)?,
        LessonState::Failed(reason) => return Err(reason.clone()),
        _ => return Err(strings::EXERCISE_NEEDS_LESSON.get(lang).to_owned()),
    };
    activity.on_intent(state, Intent::Lesson(LessonIntent::GoTo(step - 1)));
    playback::skip_animation(activity, state);
    state.lesson.is_only_exercise = true;
    Ok(())
}
