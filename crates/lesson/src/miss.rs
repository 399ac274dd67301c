//! The `miss` and `dead-end` lines of a goal, whose conditions can also test the learner's moves and the past.

use faultscope_core::NodeId;
use faultscope_framework::run::predicate::PredicateMatcher;
use faultscope_framework::run::session::Session;
use faultscope_i18n::Entry;
use faultscope_lab::i18n::LocalizedString;
use faultscope_sim::{Action, ParseErrorKind, Run, ScheduledAction, SimState};

use super::directive::{
    Bindings, Directive, DirectiveKind, build_directive, parse_predicate, substitute_bindings,
};
use super::syntax::{EntryExt, parse_translations};
use super::{LessonError, LessonErrorKind};

/// The name that a `miss` binds to the node of the learner's last move.
pub(super) const MOVED: &str = "MOVED";

/// The explanation of a wrong attempt at a goal.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Miss {
    /// The explanation, with placeholders.
    pub text: LocalizedString,
    /// The conditions under which it applies, each with the value that it must have.
    conditions: Vec<(Condition, bool)>,
    /// Whether the lesson states that no further move reaches the goal once the conditions hold.
    pub(super) is_dead_end: bool,
}

#[derive(Clone, Debug, PartialEq, Eq)]
enum Condition {
    /// The predicate holds in the latest state.
    Now(Directive),
    /// The predicate has held at some step of the attempt.
    Once(Directive),
    Made(Made),
}

/// The condition that at least `count` moves start with `prefix`, and precede every move that starts with `before`.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(super) struct Made {
    prefix: String,
    count: usize,
    before: Option<String>,
}

/// An attempt up to one step of a run.
pub(super) struct Situation<'a> {
    /// The session that defines the run. Its cursor is not used.
    pub(super) session: &'a Session,
    pub(super) run: &'a Run,
    /// The latest state.
    pub(super) state: &'a SimState,
    /// The step after which the exercise starts.
    pub(super) start_step: u64,
    pub(super) moves: &'a [ScheduledAction],
    pub(super) bindings: Vec<(String, NodeId)>,
}

impl Miss {
    /// Parses a `miss` or `dead-end` line with its text.
    pub(super) fn parse(
        entry: &Entry<'_>,
        bindings: &Bindings,
        is_dead_end: bool,
    ) -> Result<Self, LessonError> {
        if is_dead_end && entry.rest.is_empty() {
            return Err(entry.error(LessonErrorKind::Syntax("dead-end PREDICATE")));
        }
        let mut bindings = Bindings(bindings.0.clone());
        bindings.0.push((MOVED.to_owned(), NodeId::server(1)));
        let (mut conditions, mut present) = (Vec::new(), Vec::new());
        for source in entry.rest.split(" and ").map(str::trim).filter(|_| !entry.rest.is_empty()) {
            let positive = source.strip_prefix("not ").unwrap_or(source);
            let condition = match positive.split_once(' ') {
                Some(("made", rest)) => {
                    Condition::Made(Made::parse(rest, &bindings).map_err(|kind| entry.error(kind))?)
                }
                Some(("once", rest)) => {
                    Condition::Once(build_directive(DirectiveKind::Until, rest, entry, &mut bindings)?)
                }
                _ => {
                    present.push(source);
                    continue;
                }
            };
            conditions.push((condition, positive.len() == source.len()));
        }
        if !present.is_empty() {
            let directive =
                build_directive(DirectiveKind::Assert, &present.join(" and "), entry, &mut bindings)?;
            // It is cheaper than a replay.
            conditions.insert(0, (Condition::Now(directive), true));
        }
        Ok(Self { text: parse_translations(entry, "")?, conditions, is_dead_end })
    }

    /// Returns whether the line has no predicate, and so applies to every attempt.
    pub(super) const fn is_unconditional(&self) -> bool {
        self.conditions.is_empty()
    }

    /// Returns the predicates over the run that the conditions contain.
    pub(super) fn predicates(&self) -> impl Iterator<Item = &Directive> {
        self.conditions.iter().filter_map(|(condition, _)| match condition {
            Condition::Now(directive) | Condition::Once(directive) => Some(directive),
            Condition::Made(_) => None,
        })
    }

    /// Returns whether every condition has its value. One that names an unbound node has neither value.
    pub(super) fn holds(&self, situation: &Situation<'_>) -> bool {
        self.conditions.iter().all(|(condition, value)| condition.evaluate(situation) == Some(*value))
    }
}

impl Made {
    /// Parses the words after `made`.
    pub(super) fn parse(source: &str, bindings: &Bindings) -> Result<Self, LessonErrorKind> {
        const SYNTAX: LessonErrorKind = LessonErrorKind::Syntax("made ACTION [>= COUNT | before ACTION]");
        let words: Vec<&str> = source.split_whitespace().collect();
        let (prefix, count, before) = match words[..] {
            [prefix] => (prefix, 1, None),
            [prefix, ">=", count] => (prefix, count.parse().map_err(|_| SYNTAX)?, None),
            [prefix, "before", other] => (prefix, 1, Some(other)),
            _ => return Err(SYNTAX),
        };
        for prefix in [prefix, before.unwrap_or(prefix)] {
            if let Err(kind @ ParseErrorKind::UnknownVerb(..)) =
                Action::parse(&substitute_bindings(prefix, &bindings.0)?)
            {
                return Err(LessonErrorKind::Action(kind));
            }
        }
        Ok(Self { prefix: prefix.to_owned(), count, before: before.map(str::to_owned) })
    }

    /// Tests the moves, which are in order. Returns `None` if the condition names an unbound node.
    pub(super) fn evaluate(&self, moves: &[ScheduledAction], bindings: &[(String, NodeId)]) -> Option<bool> {
        let resolve = |prefix: &str| {
            // A complete action may have several spellings.
            let prefix = substitute_bindings(prefix, bindings).ok()?;
            Some(Action::parse(&prefix).map_or(prefix, |action| action.to_string()) + ".")
        };
        // No action starts with a dot.
        let (prefix, before) = (resolve(&self.prefix)?, resolve(self.before.as_deref().unwrap_or_default())?);
        let sources = moves.iter().map(|scheduled| format!("{}.", scheduled.action));
        let earlier = sources.take_while(|source| !source.starts_with(&before));
        Some(earlier.filter(|source| source.starts_with(&prefix)).count() >= self.count)
    }
}

impl Condition {
    fn evaluate(&self, situation: &Situation<'_>) -> Option<bool> {
        let &Situation { session, run, state, start_step, moves, ref bindings } = situation;
        match self {
            Self::Now(directive) | Self::Once(directive) => {
                let predicate = parse_predicate(&directive.source, bindings).ok()?;
                let mut holds = predicate.holds(session, state, None).is_some();
                if !holds && matches!(self, Self::Once(_)) {
                    let mut matcher = PredicateMatcher::new(&predicate, session);
                    run.replay(start_step + 1, state.world.steps(), |state, step| {
                        holds = holds || matcher.holds(state, Some(step)).is_some();
                    });
                }
                Some(holds)
            }
            Self::Made(made) => made.evaluate(moves, bindings),
        }
    }
}

#[cfg(test)]
mod tests {
    use faultscope_sim::Action;
    use lab_ball::LAB;

    use crate::exercise::Exercise;
    use crate::{Lesson, Player};

    #[test]
    fn conditions_see_moves_partitions_and_the_past() {
        for (condition, is_expected) in [
            ("made crash", true),
            ("made crash.n2.0", true),
            ("made crash.n1", false),
            ("made crash.n", false),
            ("made crash >= 2", false),
            ("not made pause and made cut.$MOVED", true),
            ("made crash before cut", true),
            ("made cut before crash", false),
            ("made cut before pause", true),
            ("n2.status = down", false),
            ("once n2.status = down and n2.status = up", true),
            ("once event restart at n2", true),
            ("not once event pause", true),
            ("connected n1 n2", true),
            ("connected n1 n3", false),
            ("connected n1 any and not connected n1 all and not connected n3 any", true),
        ] {
            let source = format!(
                "run ball:again;r1;s1;players=3\nstep\n  until time >= 1ms\n  text: Go\n  goal\n    \
                 reach n1.status = down\n    allow crash 1\n    allow cut 1\n    miss {condition}\n      \
                 text: No\n    solve do crash.n1"
            );
            let (mut session, mut player) = Player::new(&LAB, &Lesson::parse(&source).unwrap()).unwrap();
            player.next(&mut session).unwrap();
            let exercise = Exercise::new(&player, &session).unwrap();
            for action in ["crash.n2", "restart.n2", "cut.n3"] {
                session.apply_action(Action::parse(action).unwrap()).unwrap();
            }
            assert_eq!(exercise.applicable_miss(&session, true).is_some(), is_expected, "{condition}");
        }
    }
}
