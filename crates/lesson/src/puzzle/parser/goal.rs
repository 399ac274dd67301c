//! Reads the lines of a puzzle's `goal` that decide a game, and a `result` line.

use std::sync::Arc;

use faultscope_framework::run::predicate::Predicate;
use faultscope_framework::run::session::Session;
use faultscope_i18n::Entry;
use faultscope_lab::i18n::{LocalizedString, excerpt, fill};

use super::Block;
use crate::language::scope::Scope;
use crate::language::syntax::{EntryExt, Translations, parse_translations};
use crate::lesson::beat_parser::parse_words;
use crate::lesson::goal_parser::{parse_time_limit, targets};
use crate::lesson::step_focus::{Named, check_hidden};
use crate::puzzle::conditions::Conditions;
use crate::puzzle::epilogue::Epilogue;
use crate::puzzle::filled;
use crate::puzzle::game::{Allowance, Game, Goal};
use crate::puzzle::pattern::{Pattern, read_actions};
use crate::{LessonError, LessonErrorKind, strings};

const RESULT_KEYWORDS: &[&str] = &["text:", "en:", "zh:", "do", "show"];

/// The time for which the clock resumes unless the goal gives one, in microseconds.
const DEFAULT_CLOCK_US: u64 = 2_000_000;

pub(super) fn parse_goal(block: Block<'_>, session: &Session) -> Result<Goal, LessonError> {
    let mut goal = Goal { within_us: DEFAULT_CLOCK_US, ..Goal::default() };
    let mut event_names = Vec::new();
    let mut conditions =
        |entry: &Entry<'_>, text: &str| parse_conditions(entry, text, session, &mut event_names);
    for entry in block.entries {
        match entry.keyword {
            "reach" => goal.reach.push(conditions(entry, entry.expect_argument("reach CONDITIONS")?)?),
            "miss" => goal.misses.push((conditions(entry, entry.rest)?, parse_translations(entry, "")?)),
            "allow" => {
                let allowance = parse_allowance(entry, session)?;
                if let Some(name) = &allowance.pattern.name {
                    goal.event_names.push((entry.line, name.clone()));
                }
                goal.allowances.push(allowance);
            }
            "auto" => {
                let pattern = parse_auto(entry, session)?;
                if let Some(name) = &pattern.name {
                    goal.event_names.push((entry.line, name.clone()));
                }
                goal.automatic.push((entry.line, pattern));
            }
            _ => {}
        }
    }
    for entry in block.entries.iter().filter(|entry| entry.keyword == "offer") {
        add_offers(entry, &mut goal, session)?;
    }
    if let Some(entry) = block.optional("afterwards")? {
        goal.afterwards = Some(conditions(entry, entry.expect_argument("afterwards CONDITIONS")?)?);
    }
    goal.event_names.append(&mut event_names);
    if let Some(entry) = block.optional("within")? {
        block.required("afterwards")?;
        goal.within_us = parse_time_limit(entry)?;
    }
    if goal.reach.is_empty() { Err(block.missing("reach")) } else { Ok(goal) }
}

/// Parses the conditions in `text`, and adds the message types, notes and timers that they name to `event_names`.
fn parse_conditions(
    entry: &Entry<'_>,
    text: &str,
    session: &Session,
    event_names: &mut Vec<(usize, String)>,
) -> Result<Conditions, LessonError> {
    let conditions = Conditions::parse(text, session).map_err(|kind| entry.error(kind))?;
    for name in conditions.predicates().flat_map(Predicate::event_names) {
        event_names.push((entry.line, name.to_owned()));
    }
    Ok(conditions)
}

fn parse_auto(entry: &Entry<'_>, session: &Session) -> Result<Pattern, LessonError> {
    const SYNTAX: &str = "auto deliver … | auto drop … | auto fire …";
    let pattern =
        Pattern::parse(entry.expect_argument(SYNTAX)?, session).map_err(|kind| entry.error(kind))?;
    if !matches!(pattern.prefix.as_str(), "deliver" | "drop" | "fire") {
        return Err(entry.error(LessonErrorKind::Syntax(SYNTAX)));
    }
    Ok(pattern)
}

/// Reads the `result` line of `block`, if it has one, for a run at the prepared position of `goal`.
pub(super) fn parse_result(
    block: Block<'_>,
    goal: Block<'_>,
    session: &Session,
) -> Result<Option<Epilogue>, LessonError> {
    let Some(entry) = block.optional("result")? else { return Ok(None) };
    let conditions = Conditions::parse(entry.rest, session).map_err(|kind| entry.error(kind))?;
    // An `auto drop` line only keeps distracting messages off the board. The result may need those messages.
    let mut automatic = parse_goal(goal, session)?.automatic;
    automatic.retain(|(_, pattern)| pattern.prefix == "deliver");
    let mut translations = Translations::default();
    let mut requests = Vec::new();
    let mut shown_parts = Vec::new();
    for line in Block::new(entry.line, &entry.children, RESULT_KEYWORDS)?.entries {
        match line.keyword {
            "do" => requests.extend(read_actions(&line.text(), session).map_err(|kind| line.error(kind))?),
            "show" => {
                let words = parse_words(line, "show PART…", &Scope::of(session))?;
                check_hidden(&words, std::slice::from_ref(session))?;
                shown_parts.extend(Named::resolve(&words, session, &[]).parts);
            }
            _ => {
                translations.accept(line)?;
            }
        }
    }
    let goal = Goal { reach: vec![conditions], automatic, ..Goal::default() };
    Ok(Some(Epilogue {
        line: entry.line,
        game: Game { session: session.fork(), goal: Arc::new(goal), real: None },
        requests,
        shown_parts,
        text: translations.finish(entry)?,
    }))
}

fn parse_allowance(entry: &Entry<'_>, session: &Session) -> Result<Allowance, LessonError> {
    // The last word is a limit in `allow crash 2`, but a field's value in `allow drop Vote and body.term = 2`.
    let last_word = entry.rest.rsplit_once(' ').filter(|(text, _)| !text.ends_with(['=', '<', '>']));
    let (text, limit) = match last_word.map(|(text, word)| (text, word.parse::<u32>())) {
        Some((text, Ok(limit))) => (text, Some(limit)),
        _ => (entry.rest, None),
    };
    let pattern = Pattern::parse(text, session)
        .map_err(|kind| entry.error(blame_last_word(kind, last_word, session)))?;
    let label = if entry.children.is_empty() {
        LocalizedString::from_fn(&|lang| pattern.label(session, lang))
    } else {
        filled(&parse_translations(entry, "")?, session)
    };
    Ok(Allowance { pattern, limit, label })
}

/// Makes a syntax error more precise if the last word of an `allow` line is all that is wrong, as in `allow crash two`.
/// `last_word` is that word, after the text before it.
fn blame_last_word(
    kind: LessonErrorKind,
    last_word: Option<(&str, &str)>,
    session: &Session,
) -> LessonErrorKind {
    let (LessonErrorKind::Syntax(_), Some((text, word))) = (&kind, last_word) else { return kind };
    if ["from", "to", "at", "and"].contains(&word) || Pattern::parse(text, session).is_err() {
        return kind;
    }
    let advice = |lang| fill!(strings::PUZZLE_INVALID_COUNT, lang, pattern = text, word = excerpt(word));
    LessonErrorKind::InvalidValue(LocalizedString::from_fn(&advice))
}

fn add_offers(entry: &Entry<'_>, goal: &mut Goal, session: &Session) -> Result<(), LessonError> {
    let actions = read_actions(entry.rest, session).map_err(|kind| entry.error(kind))?;
    let text = filled(&parse_translations(entry, "")?, session);
    for action in &actions {
        if !goal.allowances.iter().any(|it| it.pattern.matches(action, session.world())) {
            return Err(entry.error(LessonErrorKind::OfferNotAllowed(action.verb())));
        }
        let nodes = targets(&action.to_string()).collect::<Vec<_>>().join(", ");
        let label = LocalizedString::from_fn(&|lang| match actions.len() {
            1 => text.get(lang).to_owned(),
            _ => fill!(
                strings::OFFER_WITH_NAME,
                lang,
                label = text.get(lang),
                name = session.with_node_names(&nodes, lang)
            ),
        });
        if goal.offers.iter().any(|(other, offered)| *other == label && offered.node() == action.node()) {
            return Err(entry.error(LessonErrorKind::AmbiguousOffer));
        }
        goal.offers.push((label, action.clone()));
    }
    Ok(())
}
