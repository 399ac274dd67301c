//! Derives the [`Focus`] of a lesson step from its `watch`, `ignore`, `highlight` and `until` lines and its text.

use faultscope_core::NodeId;

use super::directive::{DirectiveKind, resolve_node};
use super::model::LessonStep;
use super::{LessonError, LessonErrorKind};
use crate::run::focus::{Focus, spells_type};
use crate::run::session::Session;

impl LessonStep {
    /// Returns the step's focus, given the names bound at its end.
    pub(super) fn focus(&self, session: &Session, bindings: &[(String, NodeId)]) -> Focus {
        let nodes = |names: &[String]| {
            names.iter().filter_map(|name| resolve_node(name, bindings, self.line).ok()).collect()
        };
        let names = |types: &[(usize, String)]| types.iter().map(|(_, name)| name.clone()).collect();
        let mut watched_types: Vec<String> = names(&self.watched_types);
        for directive in self.directives.iter().filter(|directive| directive.kind == DirectiveKind::Until) {
            if let Ok(predicate) = directive.predicate(bindings) {
                watched_types.extend(predicate.message_types().map(str::to_owned));
            }
        }
        let known = session.lab().kinds.iter().map(|kind| kind.name);
        watched_types.extend(known.filter(|name| spells_type(&self.narration.en, name)).map(str::to_owned));
        Focus {
            watched_types,
            ignored_types: names(&self.ignored_types),
            ignored_nodes: nodes(&self.ignored_nodes),
            highlighted_nodes: nodes(&self.highlighted_nodes),
        }
    }

    /// Rejects `watch` and `ignore` lines that name a message type that the lab does not have.
    pub(super) fn check_message_types(&self, session: &Session) -> Result<(), LessonError> {
        if session.traits().is_untested {
            return Ok(());
        }
        let known: Vec<&'static str> = session.lab().kinds.iter().map(|kind| kind.name).collect();
        let mut named = self.watched_types.iter().chain(&self.ignored_types);
        match named.find(|(_, name)| !known.contains(&name.as_str())) {
            Some((line, name)) => {
                Err(LessonError::new(*line, LessonErrorKind::UnknownMessageType(name.clone(), known)))
            }
            None => Ok(()),
        }
    }
}
