//! Conditions: predicates, and tests of the user's moves and of the past, such as `made crash and once reply ok`.
//!
//! A goal's `miss`, a narrator's lines and a `check`'s `assert` all use them, and `docs/reference/moves.md` describes
//! them. The narrator evaluates them on the effects of one move, and the others on a [`Span`].

use faultscope_core::NodeId;
use faultscope_framework::run::move_log::VARIANT_KEY;
use faultscope_framework::run::names::NameError;
use faultscope_framework::run::predicate::{BodyTest, PredicateMatcher};
use faultscope_framework::run::session::Session;
use faultscope_lab::units::parse_duration_us;
use faultscope_sim::{Action, ParseErrorKind, Run, ScheduledAction, SimState};

use super::scope::{Bindings, PredicateTemplate, Scope, bind, example_action, substitute_bindings};
use super::settings::unknown_setting;
use crate::LessonErrorKind;

/// The name that is bound to the node of the user's last move.
pub(crate) const MOVED: &str = "MOVED";
/// The prefix of a field of the note, message, command or reply that a line is about.
pub(crate) const BODY: &str = "body.";

/// What a condition is about, which limits what it can test.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Topic {
    /// One state.
    State,
    /// One step, and the states before and after it.
    Event,
    /// A move, as soon as it has been made.
    Move,
    /// A move, and its effects until they have played out.
    Effects,
    /// A [`Span`] of a run.
    Span,
}

impl Topic {
    const fn allows(self, test: &Test) -> bool {
        match test {
            Test::Now(_) => true,
            Test::Was(_) => matches!(self, Self::Event | Self::Move | Self::Effects),
            Test::Body(_) | Test::BodyNode(..) => matches!(self, Self::Event | Self::Move),
            Test::Made(_) => matches!(self, Self::Move | Self::Effects | Self::Span),
            Test::Changed(_) => matches!(self, Self::Move | Self::Effects),
            Test::Once(_) => matches!(self, Self::Effects | Self::Span),
            Test::Answered(_) | Test::Then(_) | Test::After(_) => matches!(self, Self::Effects),
        }
    }

    const fn syntax(self) -> &'static str {
        match self {
            Self::State => "PREDICATE",
            Self::Event => "was | body.FIELD | PREDICATE",
            Self::Move => "made | changed | was | body.FIELD | PREDICATE",
            Self::Effects => "made | changed | was | once | never | then | answered | after | PREDICATE",
            Self::Span => "made | once | never | PREDICATE",
        }
    }
}

/// A test, and the value that it must have.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Condition {
    pub(crate) test: Test,
    pub(crate) is_expected: bool,
}

/// What a [`Condition`] asks.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) enum Test {
    /// The predicate holds in the latest state.
    Now(PredicateTemplate),
    /// The predicate held just before the move or the event.
    Was(PredicateTemplate),
    /// The predicate holds at some step.
    Once(PredicateTemplate),
    /// The predicate holds at some step from that by which the earlier conditions' events have happened.
    Then(PredicateTemplate),
    /// A field of the body compares so. Holds the text after `body.`.
    Body(String),
    /// Binds the name to the node in this field of the body.
    BodyNode(String, String),
    /// The moves have such actions.
    Made(Made),
    /// The move changed the setting with this key.
    Changed(String),
    /// The command that the move sent gets a reply, with this outcome if one is given.
    Answered(Option<String>),
    /// This virtual time has passed since the move, in microseconds.
    After(u64),
}

/// The condition that at least `count` moves start with `prefix`, and precede every move that starts with `before`.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) struct Made {
    prefix: String,
    count: usize,
    before: Option<String>,
}

impl Condition {
    /// Parses one condition, and declares in `scope` the name that it binds.
    ///
    /// # Errors
    /// Fails if it is malformed, does not suit the topic, or uses a name that is not in scope.
    pub fn parse(text: &str, topic: Topic, scope: &mut Scope) -> Result<Self, LessonErrorKind> {
        let positive = text.strip_prefix("not ").unwrap_or(text);
        let is_expected = !text.starts_with("not ");
        let condition = if let Some(predicate) = positive.strip_prefix("never ") {
            Self { test: Test::Once(scope.predicate(predicate)?), is_expected: !is_expected }
        } else if let Some(test) = Test::parse(positive, scope)? {
            Self { test, is_expected }
        } else {
            // A predicate has its own `not`.
            Self { test: Test::Now(scope.state_predicate(text)?), is_expected: true }
        };
        if topic.allows(&condition.test) {
            Ok(condition)
        } else {
            Err(LessonErrorKind::Syntax(topic.syntax()))
        }
    }

    /// Parses any number of conditions that `and` joins. Each may use the names that earlier ones bind.
    ///
    /// # Errors
    /// Fails like [`Condition::parse`].
    pub fn parse_all(mut text: &str, topic: Topic, scope: &mut Scope) -> Result<Vec<Self>, LessonErrorKind> {
        let mut conditions = Vec::new();
        while !text.is_empty() {
            let (first, rest) = split_first(text);
            conditions.push(Self::parse(first, topic, scope)?);
            text = rest;
        }
        Ok(conditions)
    }

    /// Like [`Condition::validate`], for a condition that is tested at once, with these `bindings`.
    ///
    /// # Errors
    /// Also fails if it names a server that has not joined.
    pub fn validate_now(
        &self,
        session: &Session,
        bindings: &[(String, NodeId)],
    ) -> Result<(), LessonErrorKind> {
        match &self.test {
            Test::Now(predicate) | Test::Once(predicate) | Test::Then(predicate) => {
                session.check_assertion(&predicate.resolve(bindings)?).map_err(LessonErrorKind::Name)
            }
            Test::Made(made) => {
                made.validate(session)?;
                session.check_recipient(&made.prefix).map_err(LessonErrorKind::Name)?;
                match made.absent_node(session) {
                    Some(node) => Err(LessonErrorKind::Name(NameError::no_node(&node))),
                    None => Ok(()),
                }
            }
            _ => self.validate(session),
        }
    }

    /// Checks every name in the condition against a run.
    ///
    /// # Errors
    /// Returns the first unknown name, with the valid choices.
    pub fn validate(&self, session: &Session) -> Result<(), LessonErrorKind> {
        match &self.test {
            Test::Now(predicate) | Test::Was(predicate) | Test::Once(predicate) | Test::Then(predicate) => {
                predicate.validate(session)
            }
            Test::Made(made) => made.validate(session),
            Test::Changed(key) if key != VARIANT_KEY && session.schema().iter().all(|it| it.key != key) => {
                Err(unknown_setting(session, key))
            }
            // The narrator's check resolves the field, because that depends on the line's event.
            Test::Body(test) => {
                let node = test.rsplit(' ').next().and_then(|value| value.parse().ok());
                node.map_or(Ok(()), |node| session.check_node(node)).map_err(LessonErrorKind::Name)
            }
            Test::Changed(_) | Test::BodyNode(..) | Test::Answered(_) | Test::After(_) => Ok(()),
        }
    }
}

impl Test {
    /// Parses a test that starts with a keyword, or returns `None` for a plain predicate.
    fn parse(text: &str, scope: &mut Scope) -> Result<Option<Self>, LessonErrorKind> {
        use LessonErrorKind::Syntax;
        if let Some(field) = text.strip_prefix(BODY) {
            if let Some((path, name)) = field.split_once(" as ") {
                scope.declare(name);
                return Ok(Some(Self::BodyNode(path.to_owned(), name.to_owned())));
            }
            BodyTest::parse(&substitute_bindings(field, &scope.declared)?)
                .map_err(LessonErrorKind::Predicate)?;
            return Ok(Some(Self::Body(field.to_owned())));
        }
        Ok(Some(match text.split_once(' ').unwrap_or((text, "")) {
            ("was", rest) => Self::Was(scope.state_predicate(rest)?),
            ("once", rest) => Self::Once(scope.predicate(rest)?),
            ("then", rest) => Self::Then(scope.predicate(rest)?),
            ("made", rest) => Self::Made(Made::parse(&scope.nodes.hyphenate(rest), scope)?),
            ("answered", "") => Self::Answered(None),
            ("answered", outcome @ ("ok" | "fail" | "info")) => Self::Answered(Some(outcome.to_owned())),
            ("answered", _) => return Err(Syntax("answered [ok | fail | info]")),
            ("changed", key) => Self::Changed(key.to_owned()),
            ("after", time) => Self::After(parse_duration_us(time).ok_or(Syntax("after 500ms"))?),
            _ => return Ok(None),
        }))
    }
}

/// Splits a text at its first `and` outside quotation marks.
pub(crate) fn split_first(text: &str) -> (&str, &str) {
    let is_unquoted = |(at, _): &(usize, &str)| text[..*at].matches('"').count().is_multiple_of(2);
    let separator = text.match_indices(" and ").find(is_unquoted);
    separator.map_or((text, ""), |(at, and)| (text[..at].trim(), text[at + and.len()..].trim()))
}

impl Made {
    /// Parses the words after `made`.
    fn parse(source: &str, scope: &Scope) -> Result<Self, LessonErrorKind> {
        const SYNTAX: LessonErrorKind = LessonErrorKind::Syntax("made ACTION [>= COUNT | before ACTION]");
        let words: Vec<&str> = source.split_whitespace().collect();
        let (prefix, count, before) = match words[..] {
            [prefix] => (prefix, 1, None),
            [prefix, ">=", count] => {
                (prefix, count.parse().ok().filter(|&count| count > 0).ok_or(SYNTAX)?, None)
            }
            [prefix, "before", other] => (prefix, 1, Some(other)),
            _ => return Err(SYNTAX),
        };
        for prefix in [prefix, before.unwrap_or(prefix)] {
            if let Err(kind @ ParseErrorKind::UnknownVerb(..)) =
                Action::parse(&substitute_bindings(prefix, &scope.declared)?)
            {
                return Err(LessonErrorKind::Action(kind));
            }
        }
        Ok(Self {
            prefix: scope.nodes.in_action(prefix),
            count,
            before: before.map(|it| scope.nodes.in_action(it)),
        })
    }

    /// Tests the moves, which are in order. Returns `None` if the condition names an unbound node.
    pub(crate) fn evaluate(&self, moves: &[ScheduledAction], bindings: &[(String, NodeId)]) -> Option<bool> {
        let resolve = |prefix: &str| {
            // A complete action may have several spellings.
            let prefix = substitute_bindings(prefix, bindings).ok()?;
            Some(Action::parse(&prefix).map_or(prefix, |action| action.to_string()) + ".")
        };
        let prefix = resolve(&self.prefix)?;
        let before = match &self.before {
            Some(before) => Some(resolve(before)?),
            None => None,
        };
        let mut count = 0;
        for scheduled in moves {
            // Both sides end with a dot, so that `crash.n1` does not match `crash.n10`.
            let source = format!("{}.", scheduled.action);
            if before.as_ref().is_some_and(|before| source.starts_with(before)) {
                break;
            }
            if source.starts_with(&prefix) {
                count += 1;
            }
        }
        Some(count >= self.count)
    }

    /// Returns a node that the condition names and that is not in the run at the cursor. Only a `join` may name one.
    fn absent_node(&self, session: &Session) -> Option<NodeId> {
        self.prefixes()
            .filter(|prefix| !prefix.starts_with("join"))
            .flat_map(|prefix| prefix.split(['.', '_', '-']))
            .filter_map(|word| word.parse::<NodeId>().ok())
            .find(|node| session.world().node(*node).is_none())
    }

    fn prefixes(&self) -> impl Iterator<Item = &String> {
        std::iter::once(&self.prefix).chain(&self.before)
    }

    fn validate(&self, session: &Session) -> Result<(), LessonErrorKind> {
        self.prefixes().try_for_each(|prefix| {
            session.check_action_prefix(&example_action(prefix)?).map_err(LessonErrorKind::Name)
        })
    }
}

/// The steps of a run from the start of an exercise or a figure to a later state.
pub struct Span<'a> {
    /// The session that defines the run. Its cursor is not used.
    pub session: &'a Session,
    /// The run, which may be a trial on a copy of the session's.
    pub run: &'a Run,
    /// The latest state.
    pub state: &'a SimState,
    /// The step after which the span starts.
    pub start_step: u64,
    /// The user's moves since then, in order.
    pub moves: &'a [ScheduledAction],
    /// The names that conditions may use.
    pub bindings: Bindings,
}

impl Span<'_> {
    /// Tests conditions of [`Topic::Span`] in order. If all hold, returns the span's bindings with those that they add. One
    /// that names an unbound node does not hold, even after `not`.
    pub fn test(&self, conditions: &[Condition]) -> Option<Bindings> {
        let mut bindings = self.bindings.clone();
        let holds =
            conditions.iter().all(|it| self.evaluate(&it.test, &mut bindings) == Some(it.is_expected));
        holds.then_some(bindings)
    }

    fn evaluate(&self, test: &Test, bindings: &mut Bindings) -> Option<bool> {
        let predicate = match test {
            Test::Made(made) => return made.evaluate(self.moves, bindings),
            Test::Now(template) | Test::Once(template) => template.resolve(bindings).ok()?,
            _ => return None,
        };
        let mut matcher = PredicateMatcher::new(&predicate, self.session);
        let mut found = matcher.holds(self.state, None);
        // If a `once` holds in the latest state, no replay is needed, unless `as NAME` asks for the node of its first match.
        if matches!(test, Test::Once(_)) && (found.is_none() || predicate.binding().is_some()) {
            found = matcher.holds(&self.run.state_after(self.start_step), None);
            self.run.replay(self.start_step + 1, self.state.world.steps(), |state, step| {
                found = found.or_else(|| matcher.holds(state, Some(step)));
            });
        }
        bind(bindings, &predicate, found.flatten());
        Some(found.is_some())
    }
}
