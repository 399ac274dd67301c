//! Names moves by what they act on.
//!
//! The action `deliver.n1-n2.3` has only the number of its message, which depends on every earlier move. An author
//! writes a [`Pattern`] instead, such as `deliver Prepare to n2`. Likewise, a [`NamedMove`] remembers a move's message
//! type or timer and its nodes, so that the same move can be found in another game.

use std::mem::discriminant;

use faultscope_core::{NodeId, Shape};
use faultscope_framework::run::names::NameError;
use faultscope_framework::run::predicate::{BodyTest, Predicate};
use faultscope_framework::run::session::Session;
use faultscope_lab::fields::FieldGroup;
use faultscope_lab::i18n::{Lang, fill};
use faultscope_sim::{Action, Payload, World, stable_hash};

use super::format_move;
use super::stepping::{Move, scheduling_actions};
use crate::language::scope::Scope;
use crate::lesson::goal_parser::targets;
use crate::narrator::body::check_message_field;
use crate::{LessonErrorKind, strings};

const SYNTAX: LessonErrorKind = LessonErrorKind::Syntax(
    "deliver|drop|duplicate [TYPE] [from NODE] [to NODE] [and body.FIELD = VALUE] | fire [\"TIMER\"] [at NODE]",
);

/// The message or timer on which an action acts.
struct Target<'a> {
    verb: &'static str,
    name: &'static str,
    /// The sender, or the timer's node.
    from: NodeId,
    /// The receiver, or the timer's node.
    to: NodeId,
    body: Option<&'a Payload>,
}

impl<'a> Target<'a> {
    fn of(action: &Action, world: &'a World) -> Option<Self> {
        let (verb, id) = match *action {
            Action::Deliver(id) => ("deliver", id),
            Action::Drop(id) => ("drop", id),
            Action::Duplicate(id) => ("duplicate", id),
            Action::Fire { node, index } => {
                let owner = world.node(node)?;
                let name = owner.timer_name(owner.timers().nth(index as usize)?);
                return Some(Self { verb: "fire", name, from: node, to: node, body: None });
            }
            _ => return None,
        };
        let body = &world.messages_in_flight().find(|it| it.message_id() == id)?.body;
        Some(Self { verb, name: body.name(), from: id.from, to: id.to, body: Some(body) })
    }
}

const fn has_target(action: &Action) -> bool {
    matches!(action, Action::Deliver(_) | Action::Drop(_) | Action::Duplicate(_) | Action::Fire { .. })
}

/// Writes a move in `world` as a `solve` line has it, followed by the body of its message, if any.
pub fn write_move(actions: &[Action], world: &World) -> String {
    match actions.first().and_then(|action| Target::of(action, world)) {
        Some(Target { verb, name, from, to, body: Some(body) }) => {
            format!("{verb} {name} from {from} to {to}  {}", body.fields())
        }
        Some(Target { name, from: node, .. }) => format!("fire \"{name}\" at {node}"),
        None => format!("do {}", format_move(actions)),
    }
}

/// A move, with what identifies it in another position or under another rule.
#[derive(Clone)]
pub(super) struct NamedMove {
    pub(super) actions: Move,
    /// The hash of the verb, and of the message type, the timer, or the command without its last argument.
    kind: u64,
    pub(super) nodes: Vec<NodeId>,
    /// The hash of the message's body, or else of the actions.
    pub(super) content: u64,
}

impl NamedMove {
    /// Names a move that has at least one action.
    pub(super) fn new(actions: Move, world: &World) -> Self {
        let last = &actions[actions.len() - 1];
        let target = Target::of(last, world);
        let name = target.as_ref().map(|it| it.name);
        let words = match last {
            // Commands that differ only in their last argument, such as a position on a ring, are alike.
            Action::Command { tokens, .. } => tokens.get(..tokens.len().max(2) - 1),
            _ => None,
        };
        let content =
            target.and_then(|it| it.body).map_or_else(|| stable_hash(&actions), Payload::content_hash);
        Self {
            kind: stable_hash(&(actions.len(), discriminant(last), name, words)),
            nodes: last.nodes(),
            content,
            actions,
        }
    }

    /// Returns whether the moves differ at most in their content, such as a message's term.
    pub(super) fn is_like(&self, other: &Self) -> bool {
        self.kind == other.kind && self.nodes == other.nodes
    }

    /// Returns the same move in `world`, or else the oldest that is like it.
    pub(super) fn counterpart(&self, world: &World) -> Option<Self> {
        if !has_target(&self.actions[0]) {
            return Some(self.clone());
        }
        let mut oldest = None;
        for action in scheduling_actions(world) {
            let candidate = Self::new(vec![action], world);
            if !candidate.is_like(self) {
                continue;
            }
            if candidate.content == self.content {
                return Some(candidate);
            }
            oldest.get_or_insert(candidate);
        }
        oldest
    }
}

/// A set of actions, such as `deliver Prepare to n2` or `crash.n1`.
#[derive(Default)]
pub(super) struct Pattern {
    /// The verb of an action on a message or timer, or the first parts of any other action.
    pub(super) prefix: String,
    /// The message type or the timer.
    pub(super) name: Option<String>,
    /// The sender, or the timer's node.
    from: Option<NodeId>,
    /// The receiver.
    to: Option<NodeId>,
    /// The tests of the message, each with its text after `body.`.
    body: Vec<(BodyTest, String)>,
}

impl Pattern {
    /// Parses a pattern, and checks its names against a run.
    pub(super) fn parse(text: &str, session: &Session) -> Result<Self, LessonErrorKind> {
        let names = session.node_names();
        let text = names.hyphenate(text);
        let mut clauses = text.split(" and ");
        let head = clauses.next().unwrap_or_default();
        let (verb, rest) = head.split_once(' ').unwrap_or((head, ""));
        let mut pattern = Self { prefix: names.in_action(verb), ..Self::default() };
        if !pattern.has_target() {
            session.check_action_prefix(&pattern.prefix).map_err(LessonErrorKind::Name)?;
            session.check_recipient(&pattern.prefix).map_err(LessonErrorKind::Name)?;
            let is_numbered = Action::parse(&pattern.prefix).is_ok_and(|it| has_target(&it));
            return if verb == text && !is_numbered { Ok(pattern) } else { Err(SYNTAX) };
        }
        let is_timer = verb == "fire";
        let (name, nodes) = split_name(rest)?;
        pattern.parse_nodes(nodes, is_timer, session)?;
        if !name.is_empty() {
            if is_timer {
                check_timer(name, session)?;
            } else {
                Scope::of(session).predicate(&format!("message {name} {nodes}"))?.check_spelling(session)?;
            }
            pattern.name = Some(name.to_owned());
        }
        for clause in clauses {
            if is_timer {
                return Err(SYNTAX);
            }
            let test = clause.strip_prefix("body.").ok_or(SYNTAX)?;
            pattern.body.push((BodyTest::parse(test).map_err(LessonErrorKind::Predicate)?, test.to_owned()));
        }
        // The web build lacks the shapes of messages. It checks fields with `Names` instead.
        if cfg!(not(target_family = "wasm"))
            && let Some([messages, ..]) = session.variant().bodies()
        {
            pattern.check_body(*messages).map_err(LessonErrorKind::Name)?;
        }
        Ok(pattern)
    }

    /// Reads `at NODE` for a timer, or `from NODE` and `to NODE` for a message. Each is optional.
    fn parse_nodes(&mut self, text: &str, is_timer: bool, session: &Session) -> Result<(), LessonErrorKind> {
        let names = session.node_names();
        let words: Vec<&str> = text.split_whitespace().collect();
        for pair in words.chunks(2) {
            let (slot, word) = match *pair {
                ["at", word] if is_timer => (&mut self.from, word),
                ["from", word] if !is_timer => (&mut self.from, word),
                ["to", word] if !is_timer => (&mut self.to, word),
                _ => return Err(SYNTAX),
            };
            let node = names.node(word).filter(|&node| session.check_node(node).is_ok());
            let node = node.ok_or_else(|| LessonErrorKind::Name(NameError::unknown_node(word, &names)))?;
            if slot.replace(node).is_some() {
                return Err(SYNTAX);
            }
        }
        Ok(())
    }

    pub(super) fn check_body(&self, messages: Shape) -> Result<(), NameError> {
        let name = self.name.as_deref().unwrap_or("any");
        self.body.iter().try_for_each(|(_, text)| check_message_field(text, name, messages))
    }

    pub(super) fn check_roles(&self, session: &Session, roles: &[FieldGroup]) -> Result<(), NameError> {
        if self.prefix == "fire" {
            return Ok(());
        }
        let Some(name) = &self.name else { return Ok(()) };
        let id_or_any = |node: Option<NodeId>| node.map_or_else(|| "any".to_owned(), |it| it.to_string());
        let from = id_or_any(self.from);
        let to = id_or_any(self.to);
        session.check_roles(&Predicate::parse(&format!("message {name} from {from} to {to}"))?, roles)
    }

    fn has_target(&self) -> bool {
        matches!(self.prefix.as_str(), "deliver" | "drop" | "duplicate" | "fire")
    }

    pub(super) fn matches(&self, action: &Action, world: &World) -> bool {
        if !self.has_target() {
            let ends_part = |rest: &str| rest.is_empty() || rest.starts_with('.');
            return !has_target(action)
                && action.to_string().strip_prefix(&self.prefix).is_some_and(ends_part);
        }
        Target::of(action, world).is_some_and(|target| {
            let holds = |(test, _): &(BodyTest, String)| {
                target.body.is_some_and(|it| it.fields().as_object().is_some_and(|fields| test.holds(fields)))
            };
            target.verb == self.prefix
                && self.name.as_ref().is_none_or(|name| name == target.name)
                && self.from.is_none_or(|from| from == target.from)
                && self.to.is_none_or(|to| to == target.to)
                && self.body.iter().all(holds)
        })
    }

    /// Returns the name of a budget for these actions, such as "Election timeouts of n1".
    pub(super) fn label(&self, session: &Session, lang: Lang) -> String {
        let kind = match self.prefix.split('.').next().unwrap_or_default() {
            "fire" => strings::ALLOWANCE_TIMERS.get(lang),
            "crash" => strings::ALLOWANCE_CRASHES.get(lang),
            "drop" => strings::ALLOWANCE_DROPS.get(lang),
            "duplicate" => strings::ALLOWANCE_DUPLICATES.get(lang),
            "cut" | "oneway" => strings::ALLOWANCE_PARTITIONS.get(lang),
            "do" => strings::ALLOWANCE_REQUESTS.get(lang),
            verb => verb,
        };
        let timer = session
            .lab()
            .timers
            .iter()
            .find(|(timer, _)| self.prefix == "fire" && self.name.as_deref() == Some(*timer));
        let mut label = match (timer.map(|(_, label)| label.get(lang)), &self.name) {
            (Some(timer), _) if timer.ends_with("timeout") => format!("{timer}s"),
            (Some(timer), _) => timer.to_owned(),
            (None, Some(name)) => fill!(strings::ALLOWANCE_OF, lang, label = kind, name),
            (None, None) => kind.to_owned(),
        };
        if let Some(initial) = label.get_mut(..1) {
            initial.make_ascii_uppercase();
        }
        let owner = targets(&self.prefix).find_map(|word| word.parse().ok()).or(self.from);
        match owner {
            Some(node) => fill!(strings::ALLOWANCE_OF, lang, label, name = session.node_name(node, lang)),
            None => label,
        }
    }
}

/// Splits the optional message type or quoted timer from the start of a text such as `Prepare to n2`.
fn split_name(text: &str) -> Result<(&str, &str), LessonErrorKind> {
    if let Some(quoted) = text.strip_prefix('"') {
        return quoted.split_once('"').ok_or(SYNTAX);
    }
    let (first, rest) = text.split_once(' ').unwrap_or((text, ""));
    if matches!(first, "from" | "to" | "at") { Ok(("", text)) } else { Ok((first, rest)) }
}

fn check_timer(name: &str, session: &Session) -> Result<(), LessonErrorKind> {
    let timers: Vec<_> = session.lab().timers.iter().map(|(timer, _)| *timer).collect();
    if timers.contains(&name) || session.traits().is_untested {
        return Ok(());
    }
    Err(LessonErrorKind::Name(NameError::unknown(strings::PUZZLE_UNKNOWN_TIMER, name, &timers)))
}

/// Returns the move that a line such as `deliver Prepare` or `do crash.n1` means in `world`, or `None` if it names a
/// message or timer that is not there.
pub(super) fn read_move(
    text: &str,
    session: &Session,
    world: &World,
) -> Result<Option<Move>, LessonErrorKind> {
    if let Some(actions) = text.strip_prefix("do ") {
        return read_actions(actions, session).map(Some);
    }
    let pattern = Pattern::parse(text, session)?;
    if !pattern.has_target() {
        return Err(SYNTAX);
    }
    Ok(scheduling_actions(world).into_iter().find(|it| pattern.matches(it, world)).map(|action| vec![action]))
}

/// Parses at least one action, and checks the names against a run.
pub(super) fn read_actions(text: &str, session: &Session) -> Result<Vec<Action>, LessonErrorKind> {
    let templates = Scope::of(session).actions(text)?;
    if templates.is_empty() {
        return Err(LessonErrorKind::Syntax("ACTION…"));
    }
    templates.iter().map(|it| it.validate(session).and_then(|()| it.resolve(&[]))).collect()
}
