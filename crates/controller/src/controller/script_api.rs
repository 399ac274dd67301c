//! The commands that an embedding page may send, and the state that it receives. Only embeds load this code.
//!
//! A command is a verb and its arguments, separated by spaces. Times are microseconds. `static/js/fault-scope.js`
//! presents commands as methods and derives its events from changes of the state.

mod status;

use faultscope_framework::run::session::{CursorPosition, Session};
use faultscope_lab::i18n::fill;
use faultscope_lesson::block::{Block, BlockKind, check_attributes};
use faultscope_lesson::lesson::progress::LessonProgress;

pub use self::status::state;
use super::Controller;
use super::publish::Cause;
use crate::activity::Event;
use crate::effect::Effect;
use crate::handlers::playback;
use crate::highlight::Highlight;
use crate::intent::{Intent, LessonIntent};
use crate::lesson::LessonState;
use crate::state::embed::MAX_SEEK_STEPS;
use crate::strings;

/// Runs a command. Returns its outcome, with a localised error, and what the page must do.
pub fn execute(controller: &mut Controller, command: &str) -> (Result<(), String>, Vec<Effect>) {
    controller.finish_pending_press();
    controller.select_activity();
    let before = controller.snapshot();
    let result = run(controller, command);
    controller.publish(&before, Cause::Request);
    (result, controller.take_effects())
}

fn run(controller: &mut Controller, command: &str) -> Result<(), String> {
    let lang = controller.state.environment.lang;
    let invalid = || fill!(strings::INVALID_COMMAND, lang, command);
    let (verb, argument) = command.split_once(' ').unwrap_or((command, ""));
    if let Some(result) = controller.activity.on_command(&mut controller.state, verb, argument) {
        return result;
    }
    let number = || argument.parse::<u64>().map_err(|_| invalid());
    let step_count = controller.state.lesson.state.lesson().map(|lesson| lesson.lesson().steps.len() as u64);
    let intent = match verb {
        "next" | "previous" | "lesson-step" if controller.state.lesson.is_only_exercise => {
            return Err(invalid());
        }
        "lesson-step" if controller.state.has_puzzle() && number()? == 1 => return Ok(()),
        "step" | "time" if controller.state.has_puzzle() => {
            return Err(strings::GAME_STANDS_STILL.get(lang).to_owned());
        }
        "restore" if controller.state.has_puzzle() => {
            let (spec, _) = parse_position(argument).ok_or_else(invalid)?;
            return restore_puzzle(controller, spec);
        }
        "reset" if controller.state.lesson.is_only_exercise => Intent::Lesson(LessonIntent::Retry),
        "play" | "pause" if controller.state.player.playback.is_playing() == (verb == "play") => {
            return Ok(());
        }
        "play" | "pause" => Intent::TogglePlay,
        "next" if step_count.is_some() => {
            // A script moves by whole steps.
            playback::skip_animation(&mut *controller.activity, &mut controller.state);
            if controller.state.lesson.state.active().is_some_and(LessonProgress::is_question_open) {
                return Err(strings::ANSWER_FIRST.get(lang).to_owned());
            }
            Intent::Lesson(LessonIntent::Next)
        }
        "previous" if step_count.is_some() => Intent::Lesson(LessonIntent::PreviousStep),
        "next" => Intent::StepForward,
        "previous" => Intent::StepBack,
        "reset" => Intent::Restart,
        "highlight" if argument.is_empty() => Intent::Highlight(Highlight::Nothing),
        "highlight" => Intent::Highlight(Highlight::Node(argument.parse().map_err(|_| invalid())?)),
        "speed" => Intent::Speed(argument.parse().map_err(|_| invalid())?),
        "choose" => Intent::Lesson(LessonIntent::Choose(number()? as usize)),
        "reveal" => Intent::Lesson(LessonIntent::RevealAnswers),
        "lesson-step" if (1..=step_count.unwrap_or(0)).contains(&number()?) => {
            Intent::Lesson(LessonIntent::GoTo(number()? as usize - 1))
        }
        "lesson-step" => {
            Intent::SeekClip(controller.state.clip_step_start_us(number()?).ok_or_else(invalid)?)
        }
        "skip" => {
            playback::skip_animation(&mut *controller.activity, &mut controller.state);
            return Ok(());
        }
        "act" => Intent::Act(
            controller.state.run.read().parse_action(argument).map_err(|error| error.message(lang))?,
        ),
        "step" | "time" => return seek_step_or_time(controller, verb, number()?),
        "restore" => {
            let (spec, position) = parse_position(argument).ok_or_else(invalid)?;
            return restore_run(controller, spec, position);
        }
        "check-attributes" => return check_block(controller, argument),
        "clip" => return Err(strings::CLIP_NEEDS_LESSON.get(lang).to_owned()),
        "exercise" => return Err(strings::EXERCISE_NEEDS_LESSON.get(lang).to_owned()),
        "clip-time" => Intent::SeekClip(number()?),
        "start" => return set_clip(controller, ClipOption::Start, number()?),
        "end" => return set_clip(controller, ClipOption::End, number()?),
        "loop" => return set_clip(controller, ClipOption::Loop, number()?),
        _ => return Err(invalid()),
    };
    controller.activity.on_intent(&mut controller.state, intent);
    match &controller.state.lesson.state {
        LessonState::Failed(reason) => Err(reason.clone()),
        _ => Ok(()),
    }
}

/// Reopens a puzzle as from its link, which checks each move.
fn restore_puzzle(controller: &mut Controller, spec: &str) -> Result<(), String> {
    let lang = controller.state.environment.lang;
    let mut session = faultscope_catalogue::open(spec).map_err(|error| error.message(lang))?;
    let panels: Vec<String> = controller.state.lesson.state.url_param().into_iter().collect();
    session.set_panels(panels);
    session.set_user_lesson(controller.state.lesson.user_text.clone());
    controller.state.linked_view = Some(session.view().clone());
    controller.state.replace_run(session);
    controller.activity.on_event(&mut controller.state, Event::RunReplaced);
    controller.state.open_requested_lesson(None);
    Ok(())
}

/// Displays the run with this spec at a position.
fn restore_run(controller: &mut Controller, spec: &str, position: CursorPosition) -> Result<(), String> {
    let lang = controller.state.environment.lang;
    if controller.state.run.read().spec_without_cursor().to_string() != spec {
        let mut session = faultscope_catalogue::open(spec).map_err(|error| error.message(lang))?;
        session.set_custom_names(controller.state.run.read().custom_names().to_vec());
        session.set_perspective(controller.state.run.read().perspective());
        controller.state.run.edit(|current| *current = session);
    }
    seek(controller, |session| session.go_to(position, u64::MAX))
}

/// Runs the command `step` or `time`. The cursor cannot pass a question that awaits its answer.
fn seek_step_or_time(controller: &mut Controller, verb: &str, target: u64) -> Result<(), String> {
    let lang = controller.state.environment.lang;
    let previous = controller.state.run.read().cursor_position();
    let result = seek(controller, |session| {
        if verb == "time" {
            return session.advance(target, MAX_SEEK_STEPS);
        }
        session.play_ahead(u64::MAX, target.saturating_sub(session.len()).min(MAX_SEEK_STEPS));
        session.seek_step(target);
        session.step() == target
    });
    let was_stopped = controller.state.stop_at_question(previous);
    if was_stopped { Err(strings::ANSWER_FIRST.get(lang).to_owned()) } else { result }
}

/// Checks the embed's attributes, which `argument` gives as the lines of a block.
fn check_block(controller: &Controller, argument: &str) -> Result<(), String> {
    let lang = controller.state.environment.lang;
    // The lines may not say so: a link can name a lesson, and only the lab knows which ids are puzzles.
    let kind = match controller.state.lesson.state {
        LessonState::Puzzle(_) => BlockKind::Puzzle,
        LessonState::Open(_) => BlockKind::Lesson,
        _ => Block::kind(argument),
    };
    let result = check_attributes(argument).and_then(|()| Block::check_lines(argument, kind));
    result.map_err(|error| error.what.get(lang).to_owned())
}

/// Parses `SPEC STEP TIME`.
fn parse_position(argument: &str) -> Option<(&str, CursorPosition)> {
    let (rest, now_us) = argument.rsplit_once(' ')?;
    let (spec, step) = rest.rsplit_once(' ')?;
    Some((spec, CursorPosition { step: step.parse().ok()?, now_us: now_us.parse().ok()? }))
}

/// Pauses and moves the cursor. `move_cursor` returns whether it reached its target.
fn seek(controller: &mut Controller, move_cursor: impl FnOnce(&mut Session) -> bool) -> Result<(), String> {
    playback::skip_animation(&mut *controller.activity, &mut controller.state);
    let has_arrived = controller.state.run.edit(move_cursor);
    controller.state.hide_future();
    let notice = controller.state.notice.take();
    controller.state.on_cursor_moved(notice);
    if has_arrived {
        Ok(())
    } else {
        Err(fill!(
            strings::SEEK_STOPPED,
            controller.state.environment.lang,
            step = controller.state.run.read().step()
        ))
    }
}

enum ClipOption {
    Start,
    End,
    Loop,
}

fn set_clip(controller: &mut Controller, option: ClipOption, value: u64) -> Result<(), String> {
    let Some(clip) = &mut controller.state.clip else { return Ok(()) };
    match option {
        ClipOption::Start => {
            clip.start_us = Some(value);
            return seek(controller, |session| session.advance(value, MAX_SEEK_STEPS));
        }
        ClipOption::End => {
            clip.end_us = Some(value);
            // The end may lie within the warm-up that the opening scenario skips.
            if controller.state.environment.is_lab_link && clip.start_us.is_none() {
                return set_clip(controller, ClipOption::Start, 0);
            }
        }
        ClipOption::Loop => {
            clip.is_looping = value != 0;
            // Most runs never end, so loop over the span that opening simulates.
            if controller.state.beat_clip.is_none() {
                clip.end_us.get_or_insert(controller.state.run.read().end_us());
            }
        }
    }
    Ok(())
}
