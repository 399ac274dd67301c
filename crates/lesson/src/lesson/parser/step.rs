//! Parses a `step` block and its question.
//!
//! Its beats and instructions are read first, because its other lines may use the names that those bind with `as`.

use faultscope_framework::run::names::NameError;
use faultscope_framework::run::playback::Pace;
use faultscope_i18n::Entry;
use faultscope_lab::i18n::LocalizedString;

use super::queries;
use crate::language::moves::{Instruction, InstructionContext};
use crate::language::scope::{Scope, resolve_node};
use crate::language::sentence::append_sentence;
use crate::language::syntax::{EntryExt, Translations, parse_translations, set_once};
use crate::lesson::beat_parser::{parse_beat, parse_words};
use crate::lesson::goal_parser::parse_goal;
use crate::lesson::model::{Beat, Choice, LessonStep, Question, Spotlight, Word};
use crate::{LessonError, LessonErrorKind};

/// The keywords of a step's lines.
const STEP_KEYWORDS: &[&str] = &[
    "beat",
    "until",
    "do",
    "drop",
    "wait",
    "assert",
    "watch",
    "ignore",
    "highlight",
    "mask",
    "pace",
    "hide-diagram",
    "control",
    "constant",
    "text:",
    "en:",
    "zh:",
    "result",
    "ask",
    "goal",
    "run",
];

pub(super) fn parse_step(block: &Entry<'_>, scope: &mut Scope) -> Result<LessonStep, LessonError> {
    block.expect_no_argument()?;
    let mut step = LessonStep { line: block.line, ..LessonStep::default() };
    let others = parse_events(block, &mut step, scope)?;
    let mut pace = None;
    let mut result = None;
    let mut translations = Translations::default();
    for entry in others {
        if translations.accept(entry)? {
            continue;
        }
        match entry.keyword {
            "watch" => {
                let names = entry.expect_argument("watch TYPE…")?.split_whitespace();
                step.watched_types.extend(names.map(|name| (entry.line, name.to_owned())));
            }
            "ignore" => parse_ignored(entry, scope, &mut step)?,
            "highlight" => step.highlighted_nodes.extend(parse_node_list(entry, scope)?),
            "mask" => step.masked.extend(parse_words(entry, "mask NODE… PART… | mask none", scope)?),
            "pace" => set_once(&mut pace, parse_pace(entry)?, entry)?,
            "result" => {
                entry.expect_no_argument()?;
                set_once(&mut result, parse_translations(entry, "")?, entry)?;
            }
            "hide-diagram" => {
                entry.expect_no_argument()?;
                step.hides_diagram = true;
            }
            "control" => {
                step.controls
                    .extend(entry.expect_argument("control KEY")?.split_whitespace().map(str::to_owned));
            }
            // Only `unchecked_numerals` reads constants.
            "constant" => _ = entry.expect_argument("constant NUMBER")?,
            "ask" => set_once(&mut step.question, parse_question(entry, step.has_beats, scope)?, entry)?,
            "goal" => set_once(&mut step.goal, parse_goal(entry, scope)?, entry)?,
            _ => return Err(entry.unknown_keyword(STEP_KEYWORDS)),
        }
    }
    if step.hides_diagram && step.goal.is_none() {
        return Err(block.error(LessonErrorKind::Missing("goal")));
    }
    if step.goal.is_some() && !step.controls.is_empty() {
        return Err(block.error(LessonErrorKind::ControlInExercise));
    }
    if !step.has_beats {
        add_implicit_beat(block, &mut step, translations, result)?;
    }
    step.queries = block.children.iter().flat_map(|entry| queries(entry, scope)).collect();
    step.pace = pace.unwrap_or_default();
    Ok(step)
}

/// Makes the text, `result` and instructions of a step without `beat` lines its only beat.
fn add_implicit_beat(
    block: &Entry<'_>,
    step: &mut LessonStep,
    translations: Translations,
    result: Option<LocalizedString>,
) -> Result<(), LessonError> {
    // A step with a `result` needs no other text.
    if result.is_none() || !translations.is_empty() {
        step.narration = translations.finish(block)?;
    }
    let text = step.narration.clone();
    if let Some(result) = &result {
        append_sentence(&mut step.narration.en, &result.en);
        append_sentence(&mut step.narration.zh, &result.zh);
    }
    step.beats.push(Beat {
        line: block.line,
        text,
        result: result.unwrap_or_default(),
        instructions: 0..step.instructions.len(),
        ..Beat::default()
    });
    Ok(())
}

/// Parses a step's beats and instructions, and returns its other lines, which may use the names that those bind.
fn parse_events<'block, 'text>(
    block: &'block Entry<'text>,
    step: &mut LessonStep,
    scope: &mut Scope,
) -> Result<Vec<&'block Entry<'text>>, LessonError> {
    step.has_beats = block.children.iter().any(|entry| entry.keyword == "beat");
    let mut others = Vec::new();
    let mut run = None;
    for entry in &block.children {
        let is_misplaced = match entry.keyword {
            verb if InstructionContext::Lesson.verbs().contains(&verb) => !step.beats.is_empty(),
            "text:" | "en:" | "zh:" | "result" | "highlight" | "pace" => step.has_beats,
            "focus" | "note" | "hold" => true,
            // A misspelt `until` would otherwise be reported later, where the name that it binds is missing.
            other if !STEP_KEYWORDS.contains(&other) && !other.contains(':') => {
                return Err(entry.unknown_keyword(STEP_KEYWORDS));
            }
            _ => false,
        };
        if is_misplaced {
            return Err(entry.error(LessonErrorKind::OutsideBeat(entry.keyword.to_owned())));
        }
        if entry.keyword == "run" {
            if !step.beats.is_empty() || !step.instructions.is_empty() {
                return Err(entry.error(LessonErrorKind::StepRun));
            }
            set_once(&mut run, (), entry)?;
            step.run_line = entry.line;
        } else if entry.keyword == "beat" {
            step.beats.push(parse_beat(entry, &mut step.instructions, &mut step.narration, scope)?);
        } else if let Some(instruction) = Instruction::parse_entry(entry, scope)? {
            step.instructions.push(instruction);
        } else {
            others.push(entry);
        }
    }
    Ok(others)
}

fn parse_ignored(entry: &Entry<'_>, scope: &Scope, step: &mut LessonStep) -> Result<(), LessonError> {
    let names = scope.nodes.hyphenate(entry.expect_argument("ignore TYPE… | ignore NODE…")?);
    for name in names.split_whitespace() {
        match resolve_node(&scope.word(name), &scope.declared, entry.line) {
            Ok(_) => step.ignored_nodes.push((entry.line, scope.word(name))),
            Err(error) if name.starts_with('$') => return Err(error),
            Err(_) => step.ignored_types.push((entry.line, name.to_owned())),
        }
    }
    Ok(())
}

fn parse_pace(entry: &Entry<'_>) -> Result<Pace, LessonError> {
    const SYNTAX: &str = "pace slow | pace quick | pace instant";
    let word = entry.expect_argument(SYNTAX)?;
    let known = Pace::KEYWORDS.iter().find(|(known, _)| *known == word);
    known.map(|(_, pace)| *pace).ok_or_else(|| entry.error(LessonErrorKind::Syntax(SYNTAX)))
}

fn parse_node_list(entry: &Entry<'_>, scope: &Scope) -> Result<Vec<Word>, LessonError> {
    let parse = |word: &str| match scope.nodes.node(word) {
        Some(node) => Ok((entry.line, node.to_string())),
        None if word.starts_with('$') || scope.nodes.all().is_empty() => {
            resolve_node(word, &scope.declared, entry.line).map(|_| (entry.line, word.to_owned()))
        }
        None => Err(entry.error(LessonErrorKind::Name(NameError::unknown_node(word, &scope.nodes)))),
    };
    scope.nodes.hyphenate(entry.expect_argument("highlight NODE…")?).split_whitespace().map(parse).collect()
}

fn parse_question(block: &Entry<'_>, has_beats: bool, scope: &Scope) -> Result<Question, LessonError> {
    block.expect_no_argument()?;
    let mut translations = Translations::default();
    let mut options = Vec::new();
    let mut spotlight = Spotlight::default();
    for entry in &block.children {
        if translations.accept(entry)? || (has_beats && spotlight.accept(entry, scope)?) {
            continue;
        }
        match entry.keyword {
            "correct" | "wrong" => options.push(parse_choice(entry)?),
            _ => return Err(entry.unknown_keyword(&["text:", "en:", "zh:", "correct", "wrong"])),
        }
    }
    if options.len() < 2 || options.iter().filter(|option| option.is_correct).count() != 1 {
        return Err(block.error(LessonErrorKind::Options));
    }
    Ok(Question { text: translations.finish(block)?, options, spotlight })
}

fn parse_choice(block: &Entry<'_>) -> Result<Choice, LessonError> {
    block.expect_no_argument()?;
    let mut translations = Translations::default();
    let mut explanation = None;
    for entry in &block.children {
        if translations.accept(entry)? {
            continue;
        }
        match entry.keyword {
            "explanation" => set_once(&mut explanation, parse_translations(entry, entry.rest)?, entry)?,
            _ => return Err(entry.unknown_keyword(&["text:", "en:", "zh:", "explanation"])),
        }
    }
    let explanation = explanation.ok_or_else(|| block.error(LessonErrorKind::Missing("explanation")))?;
    Ok(Choice { is_correct: block.keyword == "correct", text: translations.finish(block)?, explanation })
}
