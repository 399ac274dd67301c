//! The conditions of the narrator's lines, and how they and the placeholders are evaluated in one state.

use faultscope_core::NodeId;
use faultscope_framework::run::move_log::{Move, MoveKind};
use faultscope_framework::run::predicate::{BodyTest, value_at};
use faultscope_framework::run::session::Session;
use faultscope_i18n::Entry;
use faultscope_lab::i18n::{Lang, LocalizedString};
use faultscope_lab::units::parse_duration_us;
use faultscope_sim::{Action, Payload, SimState};
use serde_json::{Map, Value};

use super::words::{self, Alternative};
use crate::directive::{Bindings, Directive, DirectiveKind, build_directive, substitute_bindings};
use crate::miss::{MOVED, Made};
use crate::placeholders::Placeholder;
use crate::syntax::EntryExt;
use crate::{LessonError, LessonErrorKind, placeholders};

/// The names of the node at which an event happens, and of the sender and the receiver of its message.
pub(super) const EVENT_NODES: [&str; 3] = ["NODE", "FROM", "TO"];
/// The prefix of a field of the note, message, command or reply that a line is about.
const BODY: &str = "body.";

/// The occasion for which a sentence is written.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Role {
    /// Before the first move.
    Opening,
    /// As soon as a move has been made.
    Move,
    /// At one step.
    Event,
    /// Says what an event concerns, where that is not what the picture shows.
    Scope,
    /// Once the run rests.
    Situation,
    /// After a press of a button that has nothing to act on.
    Refusal,
    /// A move towards a challenge.
    Suggestion,
    /// What can be touched in the picture.
    Hint,
}

/// A clause with its conditions.
#[derive(Clone, Debug)]
pub(super) struct Line {
    /// The one-based line number in the file.
    pub(super) number: usize,
    pub(super) role: Role,
    /// What an event's line is about.
    pub(super) trigger: Option<Trigger>,
    pub(super) conditions: Vec<Condition>,
    pub(super) text: LocalizedString,
    pub(super) alternative: Option<Alternative>,
    /// The English label of the button that a suggestion needs, or that a refusal explains.
    pub(super) button: Option<String>,
    /// Whether its event sums up a move, so that a figure ends with it.
    pub(super) is_outcome: bool,
}

/// What a step must do for an event's line to apply. The name `any` matches every note, message, outcome or timer.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(super) enum Trigger {
    Note(String),
    Sends(String),
    Receives(String),
    Loses(String),
    Reply(String),
    Timer(String),
    /// It violates the invariant with this id.
    Violates(String),
    /// It makes this predicate true.
    Becomes(Directive),
}

/// A test, and the value that it must have.
#[derive(Clone, Debug)]
pub(super) struct Condition {
    pub(super) test: Test,
    pub(super) is_expected: bool,
}

/// What a [`Condition`] asks.
#[derive(Clone, Debug)]
pub(super) enum Test {
    /// The predicate holds now. For a challenge, that is when the move's effects have played out.
    Now(Directive),
    /// The predicate held just before the move or the event.
    Was(Directive),
    /// A field of the body compares so. Holds the text after `body.`.
    Body(String),
    /// Binds the name to the node in this field of the body.
    BodyNode(String, String),
    /// The move has such actions.
    Made(Made),
    /// The move changed the setting with this key.
    Changed(String),
    /// The command that the move sent gets a reply, with this outcome if one is given.
    Answered(Option<String>),
    /// The predicate holds at some step of the move's effects.
    Once(Directive),
    /// The predicate holds at some step from that by which the earlier conditions' events have happened.
    Then(Directive),
    /// This virtual time has passed since the move, in microseconds.
    After(u64),
}

impl Test {
    /// Returns whether a line with this role may have the test. `None` stands for a challenge's `reach`.
    const fn suits(&self, role: Option<Role>) -> bool {
        match self {
            Self::Now(_) => true,
            Self::Was(_) => matches!(role, None | Some(Role::Move | Role::Event)),
            Self::Body(_) | Self::BodyNode(..) => matches!(role, Some(Role::Move | Role::Event)),
            Self::Made(_) | Self::Changed(_) => matches!(role, None | Some(Role::Move)),
            Self::Answered(_) | Self::Once(_) | Self::Then(_) | Self::After(_) => role.is_none(),
        }
    }

    fn parse(source: &str, entry: &Entry<'_>, bindings: &mut Bindings) -> Result<Self, LessonError> {
        let syntax = |expected| entry.error(LessonErrorKind::Syntax(expected));
        if let Some(field) = source.strip_prefix(BODY) {
            if let Some((path, name)) = field.split_once(" as ") {
                bindings.0.push((name.to_owned(), NodeId::server(1)));
                return Ok(Self::BodyNode(path.to_owned(), name.to_owned()));
            }
            let text = substitute_bindings(field, &bindings.0).map_err(|kind| entry.error(kind))?;
            BodyTest::parse(&text).map_err(|error| entry.error(LessonErrorKind::Predicate(error)))?;
            return Ok(Self::Body(field.to_owned()));
        }
        Ok(match source.split_once(' ') {
            Some(("was", rest)) => Self::Was(state_predicate(rest, entry, bindings)?),
            Some(("once", rest)) => {
                Self::Once(build_directive(DirectiveKind::Assert, rest, entry, bindings)?)
            }
            Some(("then", rest)) => {
                Self::Then(build_directive(DirectiveKind::Assert, rest, entry, bindings)?)
            }
            Some(("made", rest)) => {
                Self::Made(Made::parse(rest, bindings).map_err(|kind| entry.error(kind))?)
            }
            None if source == "answered" => Self::Answered(None),
            Some(("answered", outcome @ ("ok" | "fail" | "info"))) => {
                Self::Answered(Some(outcome.to_owned()))
            }
            Some(("answered", _)) => return Err(syntax("answered [ok | fail | info]")),
            Some(("changed", key)) => Self::Changed(key.to_owned()),
            Some(("after", time)) => {
                Self::After(parse_duration_us(time).ok_or_else(|| syntax("after 500ms"))?)
            }
            _ => Self::Now(state_predicate(source, entry, bindings)?),
        })
    }

    /// Tests the move itself, which needs no simulation. Returns `None` for any other test, and for an unbound node.
    pub(super) fn of_move(&self, made: Option<&Move>, bindings: &[(String, NodeId)]) -> Option<bool> {
        match self {
            Self::Made(pattern) => pattern.evaluate(made.map(Move::actions).unwrap_or_default(), bindings),
            Self::Changed(key) => {
                Some(made.is_some_and(|it| matches!(it.kind, MoveKind::Change(changed, _) if changed == key)))
            }
            _ => None,
        }
    }
}

/// Parses a predicate that is tested on a state, and so must not be about a step.
fn state_predicate(
    source: &str,
    entry: &Entry<'_>,
    bindings: &mut Bindings,
) -> Result<Directive, LessonError> {
    let directive = build_directive(DirectiveKind::Assert, source, entry, bindings)?;
    if directive.predicate(&bindings.0)?.tests_only_steps() {
        return Err(entry.error(LessonErrorKind::Syntax("event EVENT and … | reach … and once EVENT")));
    }
    Ok(directive)
}

impl Trigger {
    fn parse(source: &str, entry: &Entry<'_>, bindings: &mut Bindings) -> Result<Self, LessonError> {
        const SYNTAX: &str = "event note NAME | message TYPE | arrives TYPE | lost TYPE | reply OUTCOME | timer NAME | \
                              breaks PROPERTY | becomes PREDICATE";
        let (keyword, rest) = source.split_once(' ').unwrap_or_default();
        if keyword == "becomes" {
            return state_predicate(rest, entry, bindings).map(Self::Becomes);
        }
        let quoted = rest.strip_prefix('"').and_then(|rest| rest.strip_suffix('"'));
        let name = quoted.or_else(|| (!rest.contains([' ', '"'])).then_some(rest)).map(str::to_owned);
        Ok(match (keyword, name) {
            ("note", Some(name)) => Self::Note(name),
            ("message", Some(name)) => Self::Sends(name),
            ("arrives", Some(name)) => Self::Receives(name),
            ("lost", Some(name)) => Self::Loses(name),
            ("reply", Some(name)) if ["ok", "fail", "info", "any"].contains(&name.as_str()) => {
                Self::Reply(name)
            }
            ("timer", Some(name)) => Self::Timer(name),
            ("breaks", Some(id)) => Self::Violates(id),
            _ => return Err(entry.error(LessonErrorKind::Syntax(SYNTAX))),
        })
    }
}

/// Parses the rest of a line with this role, or of a challenge's `reach`. An event's starts with its trigger. Each condition
/// may use the names that earlier ones bind.
pub(super) fn parse_conditions(
    entry: &Entry<'_>,
    role: Option<Role>,
) -> Result<(Option<Trigger>, Vec<Condition>), LessonError> {
    let (names, syntax): (&[&str], _) = match role {
        None => (&[MOVED], "made | changed | was | once | then | answered | after | PREDICATE"),
        Some(Role::Move) => (&[MOVED], "made | changed | was | body.FIELD | PREDICATE"),
        Some(Role::Event) => (&EVENT_NODES, "was | body.FIELD | PREDICATE"),
        Some(_) => (&[], "PREDICATE"),
    };
    let mut bindings = Bindings(names.iter().map(|name| ((*name).to_owned(), NodeId::server(1))).collect());
    let mut sources = entry.rest.split(" and ").map(str::trim).filter(|_| !entry.rest.is_empty());
    let trigger = match role {
        Some(Role::Event) => Some(Trigger::parse(sources.next().unwrap_or_default(), entry, &mut bindings)?),
        _ => None,
    };
    let mut conditions = Vec::new();
    for source in sources {
        let positive = source.strip_prefix("not ").unwrap_or(source);
        let test = Test::parse(positive, entry, &mut bindings)?;
        if !test.suits(role) {
            return Err(entry.error(LessonErrorKind::Syntax(syntax)));
        }
        conditions.push(Condition { test, is_expected: positive.len() == source.len() });
    }
    Ok((trigger, conditions))
}

/// Binds `MOVED` to the first node that the move's last action names.
pub(super) fn moved_binding(made: Option<&Move>) -> Vec<(String, NodeId)> {
    let last = made.and_then(|it| it.actions().last());
    Vec::from_iter(last.and_then(|it| Some((MOVED.to_owned(), *it.action.nodes().first()?))))
}

/// What the conditions and placeholders of one line refer to.
pub(super) struct Context<'a> {
    session: &'a Session,
    state: &'a SimState,
    /// The state before the move or the event, or else `state`.
    before: &'a SimState,
    made: Option<&'a Move>,
    body: Option<Payload>,
    bindings: Vec<(String, NodeId)>,
}

impl<'a> Context<'a> {
    /// Creates the context of a state of the session's run.
    pub(super) const fn new(session: &'a Session, state: &'a SimState) -> Self {
        Self { session, state, before: state, made: None, body: None, bindings: Vec::new() }
    }

    /// Creates the context of a move that led from `before` to `state`. Its body is its last command.
    pub(super) fn of_move(
        session: &'a Session,
        state: &'a SimState,
        before: &'a SimState,
        made: &'a Move,
    ) -> Self {
        let body = made.actions().iter().rev().find_map(|scheduled| match &scheduled.action {
            Action::Command { tokens, .. } => session.parse_command(tokens),
            _ => None,
        });
        Self {
            before,
            made: Some(made),
            body,
            bindings: moved_binding(Some(made)),
            ..Self::new(session, state)
        }
    }

    /// Creates the context of a step that led from `before` to `state`. `nodes` are those of [`EVENT_NODES`].
    pub(super) fn of_event(
        session: &'a Session,
        [before, state]: [&'a SimState; 2],
        nodes: [Option<NodeId>; 3],
        body: Option<Payload>,
    ) -> Self {
        let bound =
            EVENT_NODES.into_iter().zip(nodes).filter_map(|(name, node)| Some((name.to_owned(), node?)));
        Self { before, body, bindings: bound.collect(), ..Self::new(session, state) }
    }

    /// Returns a line's text if its conditions hold and its placeholders have values. Nodes become placeholders such as
    /// `{n1}`. Those of [`EVENT_NODES`] stay as they are, because equal events merge.
    pub(super) fn apply(mut self, line: &Line) -> Option<LocalizedString> {
        if let Some(Trigger::Becomes(directive)) = &line.trigger
            && (!self.holds(directive, self.state)? || self.holds(directive, self.before)?)
        {
            return None;
        }
        for Condition { test, is_expected } in &line.conditions {
            if self.test(test)? != *is_expected {
                return None;
            }
        }
        let fill = |lang| {
            let source = words::choose(&line.text, line.alternative.as_ref(), self.session, lang);
            let template = self.session.template(source, lang);
            let value = |key: &str| self.value(key, &template, lang);
            let is_complete = placeholders::keys(&template).all(|key| value(key).is_some());
            is_complete.then(|| placeholders::fill(&template, &value))
        };
        Some(LocalizedString { en: fill(Lang::En)?, zh: fill(Lang::Zh)? })
    }

    /// Returns the value of a test, or `None` if it names an unbound node.
    fn test(&mut self, test: &Test) -> Option<bool> {
        match test {
            Test::Now(directive) => self.holds(directive, self.state),
            Test::Was(directive) => self.holds(directive, self.before),
            Test::Body(source) => {
                let test = BodyTest::parse(&substitute_bindings(source, &self.bindings).ok()?).ok()?;
                Some(test.holds(&self.fields()))
            }
            Test::BodyNode(path, name) => {
                let node = self.field(path).and_then(|value| value.as_str()?.parse().ok());
                self.bindings.extend(node.map(|node| (name.clone(), node)));
                Some(node.is_some())
            }
            _ => test.of_move(self.made, &self.bindings),
        }
    }

    fn holds(&mut self, directive: &Directive, state: &SimState) -> Option<bool> {
        let predicate = directive.predicate(&self.bindings).ok()?;
        let value = predicate.holds(self.session, state, None);
        self.bindings.extend(predicate.binding().map(str::to_owned).zip(value.flatten()));
        Some(value.is_some())
    }

    /// Returns the fields of the body as in a trace, with its Rust variant as `variant`, and an unnamed field as `value`.
    fn fields(&self) -> Map<String, Value> {
        let Some(body) = &self.body else { return Map::new() };
        let mut fields = match body.fields() {
            Value::Object(fields) => fields,
            other => Map::from_iter([("value".to_owned(), other)]),
        };
        let variant = match body.value() {
            Value::Object(map) => map.into_iter().next().map_or(Value::Null, |(name, _)| name.into()),
            name => name,
        };
        fields.entry("variant").or_insert(variant);
        fields
    }

    fn field(&self, path: &str) -> Option<Value> {
        value_at(&self.fields(), &Vec::from_iter(path.split('.').map(str::to_owned)))
    }

    /// Returns the text for a placeholder of `template`. One in quotation marks is data, in which no id stands for a node.
    fn value(&self, key: &str, template: &str, lang: Lang) -> Option<String> {
        let name = key.split('|').next().unwrap_or(key);
        if EVENT_NODES.contains(&name) {
            return placeholders::named_node(name, &self.bindings).map(|_| format!("{{{key}}}"));
        }
        let is_quoted = template.contains(&format!("“{{{key}}}”"));
        let with_names = |text: &str| match is_quoted {
            true => placeholders::escape(text),
            false => self.session.template(&self.session.with_node_placeholders(text), lang),
        };
        let text = if let Some(path) = name.strip_prefix(BODY) {
            placeholders::describe(&self.field(path)?, path.ends_with("_us"), &with_names, lang)
        } else if let Some(node) = placeholders::named_node(name, &self.bindings) {
            placeholders::aside(key, &[node], self.session, lang).unwrap_or_else(|| format!("{{{node}}}"))
        } else {
            match Placeholder::query(name, self.session, self.state, &self.bindings, &with_names, lang) {
                Placeholder::Filled(text) => text,
                _ => return None,
            }
        };
        Some(placeholders::plural_form(key, text == "1").map_or(text, str::to_owned))
    }
}
