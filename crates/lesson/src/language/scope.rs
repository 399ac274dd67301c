//! The names that `as NAME` binds, and the predicates and actions that refer to them as `$NAME`.
//!
//! After `until any.role = leader as L`, a later line may say `do crash.$L`. Which node that is becomes known only when
//! the run plays, so parsing yields a *template*: the text, which has been checked with some server in place of each
//! name. A [`Scope`] has the names that may be used while parsing, and [`Bindings`] have their nodes while playing.

use std::fmt;

use faultscope_core::NodeId;
use faultscope_framework::run::names::NodeNames;
use faultscope_framework::run::predicate::Predicate;
use faultscope_framework::run::session::Session;
use faultscope_lab::i18n::{LocalizedString, fill};
use faultscope_sim::Action;

use crate::{LessonError, LessonErrorKind, strings};

/// The node that stands for every name before the run plays.
pub(crate) const PLACEHOLDER: NodeId = NodeId::server(1);

/// The number of servers that can stand for the names in one action.
const MAX_EXAMPLE_SERVERS: u16 = 1_000;

/// The names that have been bound in a run, with their nodes. A later entry replaces an earlier one.
pub type Bindings = Vec<(String, NodeId)>;

/// The names that a line may use, given the lines before it.
#[derive(Clone, Debug, Default)]
pub struct Scope {
    /// Each name, bound to [`PLACEHOLDER`].
    pub(crate) declared: Bindings,
    /// The names that stand for nodes without a `$`.
    pub(crate) nodes: NodeNames,
    /// Those of them that are also parts or message types, which is what they mean on a line that takes either.
    pub(crate) lab_words: Vec<&'static str>,
}

/// A well-formed predicate that may contain `$NAME`.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub(crate) struct PredicateTemplate {
    source: String,
    /// The names that stand for nodes without a `$`.
    names: NodeNames,
}

/// A well-formed action that may contain `$NAME`.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) struct ActionTemplate(String);

impl Scope {
    /// Creates the scope that has the names of a run's nodes.
    pub fn of(session: &Session) -> Self {
        Self { nodes: session.node_names(), ..Self::default() }
    }

    /// Reads the run's names again, because a lab names a server only once it has joined.
    pub fn update_names(&mut self, session: &Session) {
        self.nodes = session.node_names();
    }

    /// Returns the id of the node that a word of a line such as `focus` names, or else the word.
    pub(crate) fn word(&self, word: &str) -> String {
        match self.nodes.node(word) {
            Some(node) if !self.lab_words.contains(&word) => node.to_string(),
            _ => word.to_owned(),
        }
    }

    pub(crate) fn declare(&mut self, name: &str) {
        self.declared.push((name.to_owned(), PLACEHOLDER));
    }

    /// Parses a predicate, and declares the name that it binds.
    pub(crate) fn predicate(&mut self, text: &str) -> Result<PredicateTemplate, LessonErrorKind> {
        let (template, _) = self.template_and_example(text)?;
        Ok(template)
    }

    fn template_and_example(
        &mut self,
        text: &str,
    ) -> Result<(PredicateTemplate, Predicate), LessonErrorKind> {
        let template = PredicateTemplate { source: self.nodes.hyphenate(text), names: self.nodes.clone() };
        let example = template.resolve(&self.declared)?;
        if let Some(name) = example.binding() {
            self.declare(name);
        }
        Ok((template, example))
    }

    /// Like [`Scope::predicate`], for one that is tested on a state, in which an event would never hold.
    pub(crate) fn state_predicate(&mut self, text: &str) -> Result<PredicateTemplate, LessonErrorKind> {
        let (template, example) = self.template_and_example(text)?;
        if example.tests_any_step() {
            return Err(LessonErrorKind::EventInState);
        }
        Ok(template)
    }

    /// Parses actions that spaces separate.
    pub(crate) fn actions(&self, text: &str) -> Result<Vec<ActionTemplate>, LessonErrorKind> {
        let text = self.nodes.hyphenate(text);
        let parsed: Result<Vec<_>, _> = text.split_whitespace().map(|word| self.action(word)).collect();
        parsed.map_err(|error| self.spelling_advice(&text).unwrap_or(error))
    }

    fn action(&self, word: &str) -> Result<ActionTemplate, LessonErrorKind> {
        let source = self.nodes.in_action(word);
        substitute_bindings(&source, &self.declared)?;
        self.nodes.parse_action(&example_action(&source)?).map_err(LessonErrorKind::Name)?;
        Ok(ActionTemplate(source))
    }

    /// Returns an error that suggests `pause.n1` if an author has copied a menu item, such as `freeze n1`.
    fn spelling_advice(&self, text: &str) -> Option<LessonErrorKind> {
        let action = text.replace(' ', ".").replace("freeze.", "pause.").replace("isolate.", "cut.");
        if text.starts_with("do.") || self.action(&action).is_err() {
            return None;
        }
        let advice = |lang| fill!(strings::BLOCK_ACTION_SPELLING, lang, action);
        Some(LessonErrorKind::InvalidValue(LocalizedString::from_fn(&advice)))
    }
}

impl PredicateTemplate {
    /// Creates the predicate that holds from this virtual time on.
    pub(crate) fn from_time(at_us: u64) -> Self {
        Self { source: format!("time >= {at_us}us"), names: NodeNames::default() }
    }

    pub(crate) fn as_str(&self) -> &str {
        &self.source
    }

    pub(crate) fn resolve(&self, bindings: &[(String, NodeId)]) -> Result<Predicate, LessonErrorKind> {
        parse_predicate(&self.source, bindings, &self.names)
    }

    /// Checks that the run has everything that the predicate names.
    pub(crate) fn validate(&self, session: &Session) -> Result<(), LessonErrorKind> {
        self.check_spelling(session)?
            .event_names()
            .try_for_each(|name| crate::language::unused_names::check(session, name))
    }

    /// Like [`Self::validate`], but accepts the message types and notes of the lab's other variants.
    pub(crate) fn check_spelling(&self, session: &Session) -> Result<Predicate, LessonErrorKind> {
        let predicate = parse_predicate(&substitute_all(&self.source, PLACEHOLDER)?, &[], &self.names)?;
        let placeholder = self.source.contains('$').then_some(PLACEHOLDER);
        session.check_predicate(&predicate, placeholder).map_err(LessonErrorKind::Name)?;
        Ok(predicate)
    }
}

impl ActionTemplate {
    pub(crate) fn as_str(&self) -> &str {
        &self.0
    }

    pub(crate) fn resolve(&self, bindings: &[(String, NodeId)]) -> Result<Action, LessonErrorKind> {
        Action::parse(&substitute_bindings(&self.0, bindings)?).map_err(LessonErrorKind::Action)
    }

    /// Returns the action with some servers in place of its names.
    pub(crate) fn example(&self) -> Result<Action, LessonErrorKind> {
        Action::parse(&example_action(&self.0)?).map_err(LessonErrorKind::Action)
    }

    /// Returns the action with every name bound to `node`.
    pub(crate) fn with_node(&self, node: NodeId) -> Result<Action, LessonErrorKind> {
        Action::parse(&substitute_all(&self.0, node)?).map_err(LessonErrorKind::Action)
    }

    /// Checks that the run has everything that the action names.
    pub(crate) fn validate(&self, session: &Session) -> Result<(), LessonErrorKind> {
        session.check_action(&self.example()?).map_err(LessonErrorKind::Name)?;
        session.check_recipient(&self.0).map_err(LessonErrorKind::Name)
    }
}

impl From<&Action> for ActionTemplate {
    fn from(action: &Action) -> Self {
        Self(action.to_string())
    }
}

impl fmt::Display for PredicateTemplate {
    fn fmt(&self, formatter: &mut fmt::Formatter<'_>) -> fmt::Result {
        formatter.write_str(&self.source)
    }
}

/// Binds the name in a predicate's `as NAME`, if it has one, to the node that satisfied it.
pub(crate) fn bind(bindings: &mut Bindings, predicate: &Predicate, node: Option<NodeId>) {
    if let (Some(name), Some(node)) = (predicate.binding(), node) {
        bindings.push((name.to_owned(), node));
    }
}

pub(crate) fn resolve_node(
    name: &str,
    bindings: &[(String, NodeId)],
    line: usize,
) -> Result<NodeId, LessonError> {
    let word = substitute_bindings(name, bindings).map_err(|kind| LessonError::new(line, kind))?;
    word.parse().map_err(|_| LessonError::new(line, LessonErrorKind::Syntax("highlight n1")))
}

/// Replaces each `$NAME` with the id of the bound node.
pub(crate) fn substitute_bindings(
    source: &str,
    bindings: &[(String, NodeId)],
) -> Result<String, LessonErrorKind> {
    substitute(source, &mut |name| bindings.iter().rfind(|(known, _)| known == name).map(|(_, node)| *node))
}

/// Replaces each `$NAME` with the id of `node`.
fn substitute_all(source: &str, node: NodeId) -> Result<String, LessonErrorKind> {
    substitute(source, &mut |_| Some(node))
}

/// Replaces each `$NAME` in an action, or in its first words, with a server. The nodes of a fault must differ, as in
/// `cut.$L.n1`, so each gets the first that the action does not name yet.
pub(crate) fn example_action(source: &str) -> Result<String, LessonErrorKind> {
    if source.starts_with("do.") {
        return substitute_all(source, PLACEHOLDER);
    }
    let named: Vec<NodeId> = source.split(['.', '_', '-']).filter_map(|word| word.parse().ok()).collect();
    let mut others = (1..=MAX_EXAMPLE_SERVERS).map(NodeId::server).filter(|node| !named.contains(node));
    substitute(source, &mut |_| others.next())
}

fn substitute(
    source: &str,
    node_of: &mut dyn FnMut(&str) -> Option<NodeId>,
) -> Result<String, LessonErrorKind> {
    let mut parts = source.split('$');
    let mut filled = parts.next().unwrap_or_default().to_owned();
    for part in parts {
        let end = part.bytes().take_while(u8::is_ascii_alphanumeric).count();
        let (name, after) = part.split_at(end);
        let node = node_of(name).ok_or_else(|| LessonErrorKind::UnknownName(name.to_owned()))?;
        filled.push_str(&node.to_string());
        filled.push_str(after);
    }
    Ok(filled)
}

pub(crate) fn parse_predicate(
    source: &str,
    bindings: &[(String, NodeId)],
    names: &NodeNames,
) -> Result<Predicate, LessonErrorKind> {
    Predicate::parse_with_names(&substitute_bindings(source, bindings)?, names)
        .map_err(LessonErrorKind::Predicate)
}
