//! The language of moves, such as `press transfer; drop Commit to n4; wait 20ms`.
//!
//! Lessons, solutions, a narrator's controls, a figure's own buttons and `check` lines all use it, and
//! `docs/reference/moves.md` describes it. An [`Instruction`] is parsed without a run, validated against one, and then
//! executed by an [`Actor`].

mod actor;
mod execution;

use std::fmt;

use faultscope_core::NodeId;
use faultscope_framework::run::move_log::VARIANT_KEY;
use faultscope_framework::run::session::Session;
use faultscope_i18n::Entry;
use faultscope_lab::units::{format_scaled, parse_duration_us};
use faultscope_sim::{Action, MessageId, Status, World};

pub use self::actor::{Actor, first_match};
pub(crate) use self::execution::{Move, Wait};
use super::scope::{ActionTemplate, PredicateTemplate};
pub use super::scope::{Bindings, Scope};
use super::settings::{SIZE_KEY, find_setting, read_value_for, size_setting, unknown_setting};
use super::syntax::EntryExt;
use crate::{LessonError, LessonErrorKind, MAX_UNTIL_US};

/// The start of the predicate that selects the message of a `drop`.
const MESSAGE: &str = "message ";

/// Where an instruction stands, which limits what it can do.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum InstructionContext {
    /// A lesson's step or solution. A lesson has neither the lab's buttons nor its narrator.
    Lesson,
    /// A figure's button, whose moves are planned within one run.
    Button,
    /// A challenge's solution or a `check`, which can do whatever the user can.
    Play,
}

impl InstructionContext {
    /// Returns the words with which an instruction can start.
    pub const fn verbs(self) -> &'static [&'static str] {
        match self {
            Self::Lesson => &["do", "drop", "until", "wait", "assert"],
            Self::Button => &["do", "drop", "until", "wait", "press"],
            Self::Play => &["do", "drop", "until", "wait", "press", "set", "undo"],
        }
    }

    fn unknown_verb(self, verb: &str) -> LessonErrorKind {
        LessonErrorKind::UnknownKeyword(verb.to_owned(), self.verbs())
    }
}

/// A move, a wait or a lesson's assertion.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Instruction {
    /// The one-based line number in its file, or 0 if it was generated.
    pub(crate) line: usize,
    pub(crate) kind: InstructionKind,
}

#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) enum InstructionKind {
    /// Applies actions, all at once.
    Do(Vec<ActionTemplate>),
    /// Drops a message that this `message` predicate describes: one in flight, or else the next.
    Drop(PredicateTemplate),
    /// Presses the button with this id.
    Press(String),
    /// Changes a setting, or the variant, given as key and value.
    Set(String, String),
    /// Takes back the latest move.
    Undo,
    /// Plays until the predicate holds, which may be at once.
    Until(PredicateTemplate),
    /// Plays for this virtual time, in microseconds.
    Wait(u64),
    /// Plays until the narrator has told the effects of the latest move.
    WaitForRest,
    /// Fails unless the predicate holds.
    Assert(PredicateTemplate),
}

impl Instruction {
    /// Parses an instruction on a one-based `line`, and declares in `scope` the name that it binds.
    ///
    /// # Errors
    /// Returns [`LessonError`] if it is malformed, does not suit its place, or uses a name that is not in scope.
    pub fn parse(
        text: &str,
        line: usize,
        context: InstructionContext,
        scope: &mut Scope,
    ) -> Result<Self, LessonError> {
        match InstructionKind::parse(text.trim(), context, scope) {
            Ok(kind) => Ok(Self { line, kind }),
            Err(kind) => Err(LessonError::new(line, kind)),
        }
    }

    /// Parses instructions that semicolons separate.
    pub(crate) fn parse_all(
        text: &str,
        line: usize,
        context: InstructionContext,
        mut scope: Scope,
    ) -> Result<Vec<Self>, LessonError> {
        text.split(';').map(|text| Self::parse(text, line, context, &mut scope)).collect()
    }

    /// Parses a line of a lesson, or returns `None` if it is no instruction.
    pub(crate) fn parse_entry(entry: &Entry<'_>, scope: &mut Scope) -> Result<Option<Self>, LessonError> {
        if !InstructionContext::Lesson.verbs().contains(&entry.keyword) {
            return Ok(None);
        }
        if let Some(child) = entry.children.first() {
            return Err(child.error(LessonErrorKind::Indentation));
        }
        Self::parse(
            &format!("{} {}", entry.keyword, entry.rest),
            entry.line,
            InstructionContext::Lesson,
            scope,
        )
        .map(Some)
    }

    /// Creates the instruction that applies an action.
    pub(crate) fn act(action: &Action) -> Self {
        InstructionKind::Do(vec![action.into()]).into()
    }

    /// Returns whether the instruction changes the run.
    pub(crate) const fn is_move(&self) -> bool {
        use InstructionKind::{Do, Drop, Press, Set, Undo};
        matches!(self.kind, Do(_) | Drop(_) | Press(_) | Set(..) | Undo)
    }

    /// Returns the actions of a `do`. Other instructions have none.
    pub(crate) fn actions(&self) -> &[ActionTemplate] {
        if let InstructionKind::Do(actions) = &self.kind { actions } else { &[] }
    }

    /// Returns whether `repair` may undo a fault that the instruction causes in `world`. A bound name may be any node.
    pub(crate) fn is_repaired_by(&self, repair: &Action, world: &World) -> bool {
        let undoes = |fault: &Action| match (fault, repair) {
            (Action::Crash { node, .. }, Action::Restart(other))
            | (Action::Pause(node), Action::Resume(other)) => node == other,
            (Action::Partition { .. }, Action::Heal) => true,
            _ => false,
        };
        let parse = |action: &ActionTemplate| {
            repair.node().map_or_else(|| action.example(), |node| action.with_node(node))
        };
        self.actions().iter().filter_map(|action| parse(action).ok()).any(|fault| match fault {
            Action::Zone { zone, node_action } => {
                world.nodes_in_zone(zone).any(|member| undoes(&node_action.for_node(member.id)))
            }
            _ => undoes(&fault),
        })
    }

    /// Checks every name in the instruction against a run, and the ids of the buttons that can be pressed in it.
    ///
    /// # Errors
    /// Returns the first unknown name, with the valid choices.
    pub fn validate(&self, session: &Session, button_ids: &[String]) -> Result<(), LessonError> {
        use InstructionKind::{Assert, Do, Drop, Press, Set, Undo, Until, Wait, WaitForRest};
        let result = match &self.kind {
            Do(actions) => actions.iter().try_for_each(|action| action.validate(session)),
            Drop(predicate) | Until(predicate) | Assert(predicate) => predicate.validate(session),
            Press(id) => find_button_id(id, button_ids).map(drop),
            Set(key, value) => resolve_setting(session, key, value).map(drop),
            Undo | Wait(_) | WaitForRest => Ok(()),
        };
        result.map_err(|kind| LessonError::new(self.line, kind))
    }
}

impl InstructionKind {
    fn parse(text: &str, context: InstructionContext, scope: &mut Scope) -> Result<Self, LessonErrorKind> {
        use LessonErrorKind::Syntax;
        let (verb, argument) = split_word(text);
        let required = |syntax| if argument.is_empty() { Err(Syntax(syntax)) } else { Ok(argument) };
        match verb {
            _ if !context.verbs().contains(&verb) => Err(context.unknown_verb(verb)),
            "do" => scope.actions(required("do ACTION")?).map(Self::Do),
            "drop" if argument.is_empty() || argument.contains(" and ") || argument.contains(" as ") => {
                Err(Syntax("drop TYPE [from NODE] [to NODE]"))
            }
            "drop" => scope.predicate(&format!("{MESSAGE}{argument}")).map(Self::Drop),
            "press" => Ok(Self::Press(required("press ID")?.to_owned())),
            "set" => match split_word(argument) {
                (_, "") => Err(Syntax("set KEY VALUE")),
                (key, value) => Ok(Self::Set(key.to_owned(), value.to_owned())),
            },
            "undo" if argument.is_empty() => Ok(Self::Undo),
            "undo" => Err(Syntax("undo")),
            "until" => scope.predicate(required("until PREDICATE")?).map(Self::Until),
            "assert" => scope.state_predicate(required("assert PREDICATE")?).map(Self::Assert),
            "wait" if argument.is_empty() && context != InstructionContext::Lesson => Ok(Self::WaitForRest),
            "wait" => {
                // Nobody who writes `wait 1` means a microsecond.
                let wait_us = parse_duration_us(argument)
                    .filter(|&us| us <= MAX_UNTIL_US && argument.ends_with(['s', 'm']));
                wait_us.map(Self::Wait).ok_or(Syntax("wait 1us … wait 60s"))
            }
            _ => Err(context.unknown_verb(verb)),
        }
    }
}

impl From<InstructionKind> for Instruction {
    fn from(kind: InstructionKind) -> Self {
        Self { line: 0, kind }
    }
}

impl fmt::Display for Instruction {
    fn fmt(&self, formatter: &mut fmt::Formatter<'_>) -> fmt::Result {
        use InstructionKind::{Assert, Do, Drop, Press, Set, Undo, Until, Wait, WaitForRest};
        match &self.kind {
            Do(actions) => {
                let words: Vec<&str> = actions.iter().map(ActionTemplate::as_str).collect();
                write!(formatter, "do {}", words.join(" "))
            }
            Drop(message) => write!(formatter, "drop {}", &message.as_str()[MESSAGE.len()..]),
            Press(id) => write!(formatter, "press {id}"),
            Set(key, value) => write!(formatter, "set {key} {value}"),
            Undo => formatter.write_str("undo"),
            Until(predicate) => write!(formatter, "until {predicate}"),
            Wait(wait_us) => write!(formatter, "wait {}ms", format_scaled(*wait_us, 3)),
            WaitForRest => formatter.write_str("wait"),
            Assert(predicate) => write!(formatter, "assert {predicate}"),
        }
    }
}

fn split_word(text: &str) -> (&str, &str) {
    text.split_once(char::is_whitespace).map_or((text, ""), |(word, rest)| (word, rest.trim()))
}

/// Returns whether the action would have an effect in `world`.
pub fn has_effect(action: &Action, world: &World) -> bool {
    let status = |id: &NodeId| world.node(*id).map_or(Status::Absent, |node| node.status);
    let message = |id: &MessageId| world.messages_in_flight().find(|it| it.message_id() == *id);
    match action {
        Action::Crash { node, .. } => matches!(status(node), Status::Up | Status::Paused),
        Action::Restart(node) => status(node) == Status::Down,
        Action::Pause(node) | Action::Command { node, .. } => status(node) == Status::Up,
        Action::Fire { node, index } => world
            .node(*node)
            .is_some_and(|it| it.status == Status::Up && (*index as usize) < it.timers().len()),
        Action::Partition { from, to, one_way } => cuts_open_link(from, to, *one_way, world),
        Action::Resume(node) => status(node) == Status::Paused,
        Action::Heal => !world.partitions().is_empty(),
        Action::HealPartition(id) => world.partitions().iter().any(|partition| partition.id == *id),
        Action::FinishWrite(node) => world.node(*node).is_some_and(|it| it.pending_writes().next().is_some()),
        Action::Release(id) => message(id).is_some_and(|it| it.held),
        Action::Hold(id) => message(id).is_some_and(|it| !it.held),
        Action::Drop(id)
        | Action::Deliver(id)
        | Action::Delay { message: id, .. }
        | Action::Duplicate(id) => message(id).is_some(),
        Action::Zone { zone, node_action } => {
            world.nodes_in_zone(*zone).any(|node| has_effect(&node_action.for_node(node.id), world))
        }
        _ => true,
    }
}

/// Returns whether a partition would cut a link that is still open. An empty `to` stands for all nodes outside `from`.
fn cuts_open_link(from: &[NodeId], to: &[NodeId], one_way: bool, world: &World) -> bool {
    let is_across = |id: &NodeId| if to.is_empty() { !from.contains(id) } else { to.contains(id) };
    let is_open = |a, b| !world.is_partitioned(a, b) || (!one_way && !world.is_partitioned(b, a));
    let mut others = world.nodes().map(|node| node.id).filter(is_across);
    others.any(|other| from.iter().any(|&id| is_open(id, other)))
}

/// Returns whether an action picks a timer, message, partition or write, which only playing the run can find.
pub(crate) const fn needs_target(action: &Action) -> bool {
    use Action::{Delay, Deliver, Drop, Duplicate, FinishWrite, Fire, HealPartition, Hold, Release};
    matches!(action, Drop(_) | Hold(_) | Release(_) | Deliver(_) | Duplicate(_) | Delay { .. })
        || matches!(action, Fire { .. } | HealPartition(_) | FinishWrite(_))
}

/// Returns the position of `id` among the ids of some buttons.
///
/// # Errors
/// Returns [`LessonErrorKind::UnknownButton`] if it is not among them.
pub fn find_button_id(id: &str, ids: &[String]) -> Result<usize, LessonErrorKind> {
    let position = ids.iter().position(|known| known == id);
    position.ok_or_else(|| LessonErrorKind::UnknownButton(id.to_owned(), ids.to_vec()))
}

/// Returns the key and the value of a `set` as a run spec has them.
fn resolve_setting(
    session: &Session,
    key: &str,
    value: &str,
) -> Result<(&'static str, String), LessonErrorKind> {
    if key == VARIANT_KEY {
        let known: Vec<_> = session.lab().variants.iter().map(|variant| variant.info().id).collect();
        if !known.contains(&value) {
            return Err(LessonErrorKind::UnknownVariant(value.to_owned(), known));
        }
        return Ok((VARIANT_KEY, value.to_owned()));
    }
    let size = if key == SIZE_KEY { size_setting(session.variant(), session.settings()) } else { None };
    let setting =
        find_setting(session.schema(), size.as_ref(), key).ok_or_else(|| unknown_setting(session, key))?;
    let value =
        read_value_for(session.variant(), setting, key, value).map_err(LessonErrorKind::InvalidValue)?;
    Ok((setting.key, value.to_string()))
}

#[cfg(test)]
mod tests;
