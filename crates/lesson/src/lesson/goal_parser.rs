//! Parses and validates the `goal` of a lesson step.

use faultscope_core::NodeId;
use faultscope_i18n::Entry;
use faultscope_lab::units::parse_duration_us;
use faultscope_sim::{Action, ParseErrorKind};

use super::model::{Goal, Offer};
use crate::language::moves::{Instruction, InstructionContext};
use crate::language::scope::Scope;
use crate::language::syntax::{EntryExt, parse_translations, set_once};
use crate::{LessonError, LessonErrorKind, MAX_UNTIL_US, Miss};

/// The time limit of a goal that specifies none, in microseconds.
const DEFAULT_LIMIT_US: u64 = 10_000_000;

const KEYWORDS: &[&str] =
    &["reach", "within", "allow", "offer", "progress", "miss", "dead-end", "hint", "solve", "explanation"];

pub(crate) fn parse_goal(block: &Entry<'_>, scope: &Scope) -> Result<Goal, LessonError> {
    block.expect_no_argument()?;
    let mut goal = Goal { line: block.line, ..Goal::default() };
    let mut condition = None;
    let mut within_us = None;
    // Names bound in a solution are local to it.
    let mut local_scope = scope.clone();
    for entry in &block.children {
        match entry.keyword {
            "reach" => {
                let source = entry.expect_argument("reach PREDICATE")?;
                let predicate = scope.clone().predicate(source).map_err(|kind| entry.error(kind))?;
                set_once(&mut condition, predicate, entry)?;
                goal.reach_line = entry.line;
            }
            "within" => set_once(&mut within_us, parse_time_limit(entry)?, entry)?,
            "allow" => goal.allowed.push(parse_fault_budget(entry)?),
            "offer" => goal.offers.push(parse_offer(entry, scope)?),
            "progress" => set_once(&mut goal.progress, parse_translations(entry, entry.rest)?, entry)?,
            "miss" => goal.misses.push(Miss::parse(entry, scope, false)?),
            "dead-end" => goal.misses.push(Miss::parse(entry, scope, true)?),
            "hint" => goal.hints.push(parse_translations(entry, entry.rest)?),
            "solve" => {
                let text = entry.expect_argument("solve INSTRUCTION")?;
                goal.solution.push(Instruction::parse(
                    text,
                    entry.line,
                    InstructionContext::Lesson,
                    &mut local_scope,
                )?);
            }
            "explanation" => set_once(&mut goal.explanation, parse_translations(entry, entry.rest)?, entry)?,
            _ => return Err(entry.unknown_keyword(KEYWORDS)),
        }
    }
    goal.condition = condition.ok_or_else(|| block.error(LessonErrorKind::Missing("reach")))?;
    goal.within_us = within_us.unwrap_or(DEFAULT_LIMIT_US);
    if goal.solution.is_empty() {
        return Err(block.error(LessonErrorKind::Missing("solve")));
    }
    for offer in &goal.offers {
        let mut actions = offer.actions.iter().filter_map(|action| action.resolve(&scope.declared).ok());
        if let Some(action) = actions.find(|action| !goal.allows_action(action)) {
            return Err(LessonError::new(offer.line, LessonErrorKind::OfferNotAllowed(action.verb())));
        }
    }
    Ok(goal)
}

/// Parses a `within` line, in microseconds.
pub(crate) fn parse_time_limit(entry: &Entry<'_>) -> Result<u64, LessonError> {
    const SYNTAX: &str = "within 10s";
    let limit_us = parse_duration_us(entry.expect_argument(SYNTAX)?).filter(|&us| us <= MAX_UNTIL_US);
    limit_us.ok_or_else(|| entry.error(LessonErrorKind::Syntax(SYNTAX)))
}

fn parse_fault_budget(entry: &Entry<'_>) -> Result<(String, u32), LessonError> {
    const SYNTAX: &str = "allow VERB TIMES";
    let to_error = || entry.error(LessonErrorKind::Syntax(SYNTAX));
    let (verb, times) = entry
        .expect_argument(SYNTAX)?
        .split_once(' ')
        .filter(|(verb, _)| !verb.contains('.'))
        .ok_or_else(to_error)?;
    // Reject unknown verbs, which would silently allow nothing.
    if let Err(kind @ ParseErrorKind::UnknownVerb(..)) = Action::parse(verb) {
        return Err(entry.error(LessonErrorKind::Action(kind)));
    }
    Ok((verb.to_owned(), times.trim().parse().map_err(|_| to_error())?))
}

fn parse_offer(entry: &Entry<'_>, scope: &Scope) -> Result<Offer, LessonError> {
    let actions = scope.actions(entry.rest).map_err(|kind| entry.error(kind))?;
    if actions.is_empty() {
        return Err(entry.error(LessonErrorKind::Syntax("offer ACTION…")));
    }
    for (index, action) in actions.iter().enumerate() {
        if actions[..index].iter().any(|other| targets(other.as_str()).eq(targets(action.as_str()))) {
            return Err(entry.error(LessonErrorKind::AmbiguousOffer));
        }
    }
    Ok(Offer { label: parse_translations(entry, "")?, actions, line: entry.line })
}

/// Returns the nodes, zones and bound names in the source of an action, in order.
pub(crate) fn targets(source: &str) -> impl Iterator<Item = &str> {
    source.split(['.', '_', '-']).filter(|word| {
        let is_zone = word.strip_prefix('z').is_some_and(|number| number.parse::<u16>().is_ok());
        is_zone || word.starts_with('$') || word.parse::<NodeId>().is_ok()
    })
}

#[cfg(test)]
mod tests {
    use faultscope_lab::i18n::Lang;

    use crate::Lesson;

    const LESSON: &str = "\
run x:y
step
  until any.role = leader as L
  text: Go
  goal
    reach $L.role = left
    offer do.$L.leave do.n2.leave
      text: Remove
    allow do 1
    progress {L} stays
    miss $MOVED.role = left
      text: {MOVED} left
    miss
      text: No
    hint First
    hint
      en: Second
    solve do do.$L.leave
";

    #[test]
    fn parses_offers_and_feedback() {
        let goal = Lesson::parse(LESSON).unwrap().steps.remove(0).goal.unwrap();
        assert_eq!((goal.offers[0].actions.len(), goal.offers[0].label.get(Lang::En)), (2, "Remove"));
        assert_eq!(goal.progress.unwrap().get(Lang::En), "{L} stays");
        assert_eq!(
            goal.misses.iter().map(|miss| !miss.is_unconditional()).collect::<Vec<_>>(),
            [true, false]
        );
        assert_eq!(goal.hints[1].get(Lang::En), "Second");
    }

    #[test]
    fn errors_name_the_line() {
        for (from, to, line, part) in [
            ("allow do 1", "allow cut 1", 7, "allow do 1"),
            ("do.$L.leave do.n2", "do.n2.join do.n2", 7, "its own “offer”"),
            ("offer do.$L.leave do.n2.leave", "offer", 7, "offer ACTION"),
            ("offer do.$L", "offer do.$MOVED", 7, "as MOVED"),
            ("$MOVED.role = left", "$MOVED.role is left", 11, "unexpected “is”"),
            ("miss $MOVED.role = left", "dead-end", 11, "dead-end CONDITIONS"),
            ("$MOVED.role = left", "made do after cut", 11, "made ACTION"),
            ("$MOVED.role = left", "made do before crush", 11, "crush"),
            ("$MOVED.role = left", "once reply yes", 11, "unexpected “yes”"),
            ("      text: No\n", "", 13, "“text:” is missing"),
        ] {
            let error = Lesson::parse(&LESSON.replacen(from, to, 1)).expect_err(to);
            assert!(error.line == line && error.message(Lang::En).contains(part), "{to}: {error}");
        }
    }
}
