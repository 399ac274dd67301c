//! The commands that an embedding page may send, and the state that it receives. Only embeds load this code.
//!
//! A command is a verb and its arguments, separated by spaces. Times are microseconds. `static/fault-scope.js`
//! presents commands as methods and derives its events from changes of the state.

use faultscope_framework::analysis::verdict::PropertyResult;
use faultscope_framework::lab::i18n::{Lang, describe_syntax_error_kind};
use faultscope_framework::render::export::property_kind_name;
use faultscope_framework::run::lesson_progress::LessonProgress;
use faultscope_framework::run::session::{CursorPosition, Session};
use faultscope_sim::{Action, Property};
use serde_json::{Value, json};
use yew::Context;

use super::LabPage;
use super::embedded::MAX_SEEK_STEPS;
use crate::state::intent::{Intent, LessonIntent};
use crate::state::lesson::LessonState;
use crate::strings;

/// The entry points of the script API, as function pointers so that its code stays in a lazily loaded chunk.
pub(crate) struct ScriptApi {
    /// Runs a command, or returns a localised error.
    pub(super) execute: fn(&mut LabPage, &Context<LabPage>, &str) -> Result<(), String>,
    /// Returns the state as JSON.
    pub(super) state: fn(&LabPage, Lang) -> String,
}

pub(super) static SCRIPT_API: ScriptApi = ScriptApi { execute, state };

fn execute(page: &mut LabPage, ctx: &Context<LabPage>, command: &str) -> Result<(), String> {
    let lang = ctx.props().lang;
    let invalid = || strings::INVALID_COMMAND.fill(lang, &[("command", command)]);
    let (verb, argument) = command.split_once(' ').unwrap_or((command, ""));
    let number = || argument.parse::<u64>().map_err(|_| invalid());
    let step_count = page.lesson_state.lesson().map(|lesson| lesson.lesson().steps.len() as u64);
    let intent = match verb {
        "play" | "pause" if page.playback.is_playing() == (verb == "play") => return Ok(()),
        "play" | "pause" => Intent::TogglePlay,
        "next" if step_count.is_some() => Intent::Lesson(LessonIntent::Next),
        "previous" if step_count.is_some() => Intent::Lesson(LessonIntent::Back),
        "next" => Intent::StepForward,
        "previous" => Intent::StepBack,
        "reset" => Intent::Restart,
        "speed" => Intent::Speed(argument.parse().map_err(|_| invalid())?),
        "choose" => Intent::Lesson(LessonIntent::Choose(number()? as usize)),
        "lesson-step" if (1..=step_count.unwrap_or(0)).contains(&number()?) => {
            Intent::Lesson(LessonIntent::GoTo(number()? as usize - 1))
        }
        "skip" => Intent::Lesson(LessonIntent::Skip),
        "act" => {
            let action = Action::parse(argument).map_err(|kind| describe_syntax_error_kind(&kind, lang))?;
            // Try the action on a fork first, since `handle_intent` would report a rejection only in a notice.
            page.handle.read().fork().apply_action(action.clone()).map_err(|error| error.message(lang))?;
            Intent::Act(action)
        }
        "step" | "time" => {
            let target = number()?;
            return seek(page, ctx, |session| {
                if verb == "time" {
                    return session.advance(target, MAX_SEEK_STEPS);
                }
                session.play_ahead(u64::MAX, target.saturating_sub(session.len()).min(MAX_SEEK_STEPS));
                session.seek_step(target);
                session.step() == target
            });
        }
        "restore" => {
            let (spec, position) = parse_position(argument).ok_or_else(invalid)?;
            if page.handle.read().spec_without_cursor().to_string() != spec {
                let mut session = faultscope_labs::open(spec).map_err(|error| error.message(lang))?;
                session.set_custom_names(page.handle.read().custom_names().to_vec());
                page.handle.write(|current| *current = session);
            }
            return seek(page, ctx, |session| session.go_to(position, u64::MAX));
        }
        "start" | "end" | "loop" => return set_clip(page, ctx, verb, number()?),
        _ => return Err(invalid()),
    };
    page.handle_intent(ctx, intent);
    match &page.lesson_state {
        LessonState::Failed(reason) => Err(reason.clone()),
        _ => Ok(()),
    }
}

/// Parses `SPEC STEP TIME`.
fn parse_position(argument: &str) -> Option<(&str, CursorPosition)> {
    let (rest, now_us) = argument.rsplit_once(' ')?;
    let (spec, step) = rest.rsplit_once(' ')?;
    Some((spec, CursorPosition { step: step.parse().ok()?, now_us: now_us.parse().ok()? }))
}

/// Pauses and moves the cursor. `move_cursor` returns whether it reached its target.
fn seek(
    page: &mut LabPage,
    ctx: &Context<LabPage>,
    move_cursor: impl FnOnce(&mut Session) -> bool,
) -> Result<(), String> {
    page.skip_animation(ctx);
    let has_arrived = page.handle.write(move_cursor);
    page.hide_future();
    let notice = page.notice.take();
    page.on_cursor_moved(ctx, notice);
    let step = page.handle.read().step().to_string();
    if has_arrived { Ok(()) } else { Err(strings::SEEK_STOPPED.fill(ctx.props().lang, &[("step", &step)])) }
}

fn set_clip(page: &mut LabPage, ctx: &Context<LabPage>, verb: &str, value: u64) -> Result<(), String> {
    let Some(embed) = &mut page.embed else { return Ok(()) };
    match verb {
        "start" => {
            embed.start_us = Some(value);
            return seek(page, ctx, |session| session.advance(value, MAX_SEEK_STEPS));
        }
        "end" => embed.end_us = Some(value),
        _ => {
            embed.is_looping = value != 0;
            // Most runs never end, so loop over the span that opening simulates.
            embed.end_us.get_or_insert(page.handle.read().end_us());
        }
    }
    Ok(())
}

fn state(page: &LabPage, lang: Lang) -> String {
    let (session, lesson) = (page.handle.read(), page.lesson_state.lesson());
    let is_run_over = session.step() == session.len() && !page.playback.is_playing() && session.is_over();
    let verdicts = session.state().properties.iter().map(|property| verdict(&session, property, lang));
    json!({
        "run": session.spec_without_cursor().to_string(),
        "step": session.step(),
        "timeUs": session.now_us(),
        "paused": !page.playback.is_playing(),
        "ended": lesson.map_or_else(|| is_run_over || page.has_clip_ended(), LessonProgress::has_ended),
        "speed": page.is_speed_chosen.then_some(page.speed),
        "verdicts": verdicts.collect::<Value>(),
        "lesson": lesson.map(|lesson| json!({
            "step": lesson.position() + 1,
            "count": lesson.lesson().steps.len(),
            "text": lesson.narration(lang),
            "isAnimating": lesson.is_in_transition(),
            "choice": lesson.choice(),
            "isGoalReached": lesson.goal().is_some_and(|(_, status)| status.is_achieved()),
        })),
    })
    .to_string()
}

/// Returns a property's verdict at the cursor, using the same names as `faultscope run --json`.
fn verdict(session: &Session, property: &Property, lang: Lang) -> Value {
    let is_over = session.step() == session.len() && !session.run().has_pending_action();
    let context = (session.variant(), session.settings());
    let result = PropertyResult::new(context, property, session.state(), session.now_us(), is_over);
    json!({
        "property": result.id,
        "mode": property_kind_name(result.mode),
        "verdict": result.verdict.name(result.mode),
        "violated": result.is_violated(),
        "finding": session.describe_violation(property, lang),
    })
}
