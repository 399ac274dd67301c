//! The lines of a lesson that act on a run or test it, and the node names that they bind.

use faultscope_core::NodeId;
use faultscope_framework::run::predicate::Predicate;
use faultscope_i18n::Entry;
use faultscope_sim::Action;

use super::syntax::EntryExt;
use super::{LessonError, LessonErrorKind};

/// An `until`, `do` or `assert` line. It is kept as source text because names are bound only during playback.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(super) struct Directive {
    pub(super) line: usize,
    pub(super) kind: DirectiveKind,
    pub(super) source: String,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum DirectiveKind {
    Until,
    Do,
    Assert,
}

impl Directive {
    pub(super) fn predicate(&self, bindings: &[(String, NodeId)]) -> Result<Predicate, LessonError> {
        parse_predicate(&self.source, bindings).map_err(|kind| LessonError::new(self.line, kind))
    }

    pub(super) fn action(&self, bindings: &[(String, NodeId)]) -> Result<Action, LessonError> {
        let to_error = |kind| LessonError::new(self.line, kind);
        let source = substitute_bindings(&self.source, bindings).map_err(to_error)?;
        Action::parse(&source).map_err(|kind| to_error(LessonErrorKind::Action(kind)))
    }
}

/// The names bound so far. During parsing, each maps to a placeholder node.
#[derive(Default)]
pub(super) struct Bindings(pub(super) Vec<(String, NodeId)>);

/// Parses an `until`, `do` or `assert` line, or returns `None` for any other.
pub(super) fn parse_directive(
    entry: &Entry<'_>,
    bindings: &mut Bindings,
) -> Result<Option<Directive>, LessonError> {
    let (kind, syntax) = match entry.keyword {
        "until" => (DirectiveKind::Until, "until PREDICATE"),
        "do" => (DirectiveKind::Do, "do ACTION"),
        "assert" => (DirectiveKind::Assert, "assert PREDICATE"),
        _ => return Ok(None),
    };
    build_directive(kind, entry.expect_argument(syntax)?, entry, bindings).map(Some)
}

pub(super) fn build_directive(
    kind: DirectiveKind,
    argument: &str,
    entry: &Entry<'_>,
    bindings: &mut Bindings,
) -> Result<Directive, LessonError> {
    let directive = Directive { line: entry.line, kind, source: argument.to_owned() };
    if kind == DirectiveKind::Do {
        directive.action(&bindings.0)?;
    } else if let Some(name) = directive.predicate(&bindings.0)?.binding() {
        bindings.0.push((name.to_owned(), NodeId::server(1)));
    }
    Ok(directive)
}

pub(super) fn resolve_node(
    name: &str,
    bindings: &[(String, NodeId)],
    line: usize,
) -> Result<NodeId, LessonError> {
    let word = substitute_bindings(name, bindings).map_err(|kind| LessonError::new(line, kind))?;
    word.parse().map_err(|_| LessonError::new(line, LessonErrorKind::Syntax("highlight n1")))
}

/// Replaces each `$NAME` with the id of the bound node.
pub(super) fn substitute_bindings(
    source: &str,
    bindings: &[(String, NodeId)],
) -> Result<String, LessonErrorKind> {
    let mut parts = source.split('$');
    let mut filled = parts.next().unwrap_or_default().to_owned();
    for part in parts {
        let end = part.bytes().take_while(u8::is_ascii_alphanumeric).count();
        let (name, after) = part.split_at(end);
        let known = bindings.iter().rev().find(|(known, _)| known == name);
        let (_, node) = known.ok_or_else(|| LessonErrorKind::UnknownName(name.to_owned()))?;
        filled.push_str(&node.to_string());
        filled.push_str(after);
    }
    Ok(filled)
}

pub(super) fn parse_predicate(
    source: &str,
    bindings: &[(String, NodeId)],
) -> Result<Predicate, LessonErrorKind> {
    Predicate::parse(&substitute_bindings(source, bindings)?).map_err(LessonErrorKind::Predicate)
}
