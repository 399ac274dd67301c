//! `faultscope quiz`: prints generated questions as text, JSON, a worksheet, its key or Moodle XML.

use std::io;

use faultscope_framework::run::link::encode_link;
use faultscope_lab::i18n::excerpt;
use faultscope_practice::export::{Entry, Quiz};
use faultscope_practice::{Answer, Question, Skill, Text};
use futures_lite::future::block_on;

use crate::arguments::{QuizArgs, QuizFormat};
use crate::prelude::*;
use crate::run::unknown_lab_error;

/// The greatest number of seeds, since all questions are held in memory.
const MAX_SEEDS: u64 = 10_000;

/// Prints one question per skill and seed.
pub(crate) fn execute(args: &QuizArgs, out: &mut dyn Write) -> Result<CliOutcome, CliError> {
    let lab = faultscope_catalogue::lab(&args.lab).ok_or_else(|| unknown_lab_error(&args.lab))?;
    if args.seeds.end - args.seeds.start > MAX_SEEDS {
        return Err(CliError::Input(format!(
            "--seeds: a quiz has at most {MAX_SEEDS} seeds; use a shorter range"
        )));
    }
    let quiz = block_on(Quiz::generate(lab, select_skills(lab, &args.skill)?, args.seeds.clone()))
        .map_err(|error| CliError::Input(error.to_string()))?;
    let lang = Lang::from(args.lang);
    match args.format {
        QuizFormat::Text if args.json => {
            writeln!(out, "{}", Value::from_iter(quiz.entries().iter().map(|entry| entry_json(entry, lang))))
        }
        QuizFormat::Text => {
            quiz.entries().iter().try_for_each(|entry| write_entry(entry, args.answers, lang, out))
        }
        QuizFormat::Worksheet => write!(out, "{}", block_on(quiz.worksheet(lang))),
        QuizFormat::Key => write!(out, "{}", block_on(quiz.key(lang))),
        QuizFormat::Moodle => {
            write!(
                out,
                "{}",
                block_on(quiz.moodle_xml(lang)).map_err(|error| CliError::Input(error.to_string()))?
            )
        }
    }?;
    Ok(CliOutcome::Passed)
}

/// Returns the skills with these ids, or all if there are no ids, in the lab's order.
fn select_skills(lab: &Lab, ids: &[String]) -> Result<Vec<&'static Skill>, CliError> {
    let skills = faultscope_catalogue::skills(lab.id);
    if skills.is_empty() {
        return Err(CliError::Input(format!(
            "{} has no skills; `faultscope labs LAB` lists those of another lab",
            lab.id
        )));
    }
    let known = Vec::from_iter(skills.iter().map(|skill| skill.id));
    if let Some(id) = ids.iter().find(|id| faultscope_catalogue::skill(lab.id, id).is_none()) {
        return Err(CliError::Input(format!(
            "unknown skill “{}”; {} has {}",
            excerpt(id),
            lab.id,
            known.join(", ")
        )));
    }
    if ids.is_empty() {
        return Ok(skills.iter().collect());
    }
    let chosen = known.iter().chain(lab.retired.skills).filter(|known| ids.iter().any(|id| id == *known));
    Ok(chosen.filter_map(|id| faultscope_catalogue::skill(lab.id, id)).collect())
}

fn write_entry(entry: &Entry, with_answer: bool, lang: Lang, out: &mut dyn Write) -> io::Result<()> {
    writeln!(out, "{}  #{}\n{}", entry.name().get(lang), entry.link, entry.question_text(lang))?;
    if with_answer {
        writeln!(out, "{}", entry.answer_line().get(lang))?;
        for line in entry.explanations() {
            writeln!(out, "  {}", line.get(lang))?;
        }
    }
    writeln!(out)
}

fn entry_json(entry: &Entry, lang: Lang) -> Value {
    let Question { prompt, assumptions, figure, answer, replay } = &entry.question;
    let lines = |texts: &[Text]| Value::from_iter(texts.iter().map(|text| text.get(lang)));
    let choices = answer.choices().iter().map(|choice| {
        json!({"label": choice.label.get(lang), "correct": choice.is_correct, "explanation": choice.explanation.get(lang)})
    });
    let kind = match answer {
        Answer::One(_) => "one",
        Answer::AtMostOne(_) => "at-most-one",
        Answer::Many(_) => "many",
        Answer::Number { .. } => "number",
    };
    json!({
        "skill": entry.skill.id,
        "seed": entry.seed,
        "question": entry.question_text(lang),
        "answer": answer.summary().get(lang),
        "link": format!("#{}", entry.link),
        "kind": kind,
        "prompt": prompt.get(lang),
        "assumptions": assumptions.get(lang),
        "figure": lines(&figure.describe()),
        "choices": Value::from_iter(choices),
        "explanations": lines(&entry.explanations()),
        "run": encode_link(&replay.spec),
    })
}
