//! The `miss` and `dead-end` lines of a goal.

use faultscope_framework::run::session::Session;
use faultscope_i18n::Entry;
use faultscope_lab::i18n::LocalizedString;

use crate::language::condition::{Condition, MOVED, Span, Topic};
use crate::language::scope::Scope;
use crate::language::syntax::{EntryExt, parse_translations};
use crate::{LessonError, LessonErrorKind};

/// The explanation of a wrong attempt at a goal.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Miss {
    /// The explanation, with placeholders.
    pub text: LocalizedString,
    /// The one-based line number in the file.
    line: usize,
    /// The conditions under which it applies.
    conditions: Vec<Condition>,
    /// Whether the lesson states that no further move reaches the goal once the conditions hold.
    pub(crate) is_dead_end: bool,
}

impl Miss {
    /// Parses a `miss` or `dead-end` line with its text.
    pub(crate) fn parse(entry: &Entry<'_>, scope: &Scope, is_dead_end: bool) -> Result<Self, LessonError> {
        if is_dead_end && entry.rest.is_empty() {
            return Err(entry.error(LessonErrorKind::Syntax("dead-end CONDITIONS")));
        }
        let mut scope = scope.clone();
        scope.declare(MOVED);
        let conditions =
            Condition::parse_all(entry.rest, Topic::Span, &mut scope).map_err(|kind| entry.error(kind))?;
        Ok(Self { text: parse_translations(entry, "")?, line: entry.line, conditions, is_dead_end })
    }

    /// Checks every name in the conditions against a run.
    pub(crate) fn validate(&self, session: &Session) -> Result<(), LessonError> {
        let result = self.conditions.iter().try_for_each(|condition| condition.validate(session));
        result.map_err(|kind| LessonError::new(self.line, kind))
    }

    /// Returns whether the line has no conditions, and so applies to every attempt.
    pub(crate) const fn is_unconditional(&self) -> bool {
        self.conditions.is_empty()
    }

    /// Returns whether the line applies to an attempt.
    pub(crate) fn holds(&self, attempt: &Span<'_>) -> bool {
        attempt.test(&self.conditions).is_some()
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
            ("made step.n1.5", false),
            ("made crash >= 2", false),
            ("not made pause and made cut.$MOVED", true),
            ("made crash before cut", true),
            ("made cut before crash", false),
            ("made cut before pause", true),
            ("n2.status = down", false),
            ("once n2.status = down and n2.status = up", true),
            ("once event restart at n2", true),
            ("not once event pause", true),
            ("never event pause", true),
            ("never event crash", false),
            ("once event restart as R and made crash.$R", true),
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
            for action in ["step.n1.50", "crash.n2", "restart.n2", "cut.n3"] {
                session.apply_action(Action::parse(action).unwrap()).unwrap();
            }
            assert_eq!(exercise.applicable_miss(&session, true).is_some(), is_expected, "{condition}");
        }
    }
}
