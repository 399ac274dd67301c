//! Tests the predicates of many lines on many states, without repeating the work that they share.

use std::cell::{Cell, RefCell};
use std::rc::Rc;

use faultscope_core::NodeId;
use faultscope_framework::run::predicate::{Predicate, RunDefinition};
use faultscope_framework::run::session::Session;
use faultscope_lab::Variant;
use faultscope_lab::schema::Settings;
use faultscope_sim::SimState;
use serde_json::{Map, Value};

use crate::language::scope::{PredicateTemplate, bind, substitute_bindings};

type Summary = Rc<Map<String, Value>>;

/// The caches for one script and one run. States are told apart only by their step.
pub(super) struct Evaluator<'a> {
    pub(super) session: &'a Session,
    /// The predicates so far, each with its source after substitution.
    parsed: RefCell<Vec<(String, Predicate)>>,
    /// The latest summary and its step.
    summary: Cell<Option<(u64, Summary)>>,
}

impl<'a> Evaluator<'a> {
    pub(super) const fn new(session: &'a Session) -> Self {
        Self { session, parsed: RefCell::new(Vec::new()), summary: Cell::new(None) }
    }

    /// Tests a predicate and binds its name, if it has one. Returns `None` if it names an unbound node.
    pub(super) fn holds(
        &self,
        template: &PredicateTemplate,
        state: &SimState,
        bindings: &mut Vec<(String, NodeId)>,
    ) -> Option<bool> {
        let source = substitute_bindings(template.as_str(), bindings).ok()?;
        let mut parsed = self.parsed.borrow_mut();
        let index = match parsed.iter().position(|(known, _)| *known == source) {
            Some(index) => index,
            None => {
                parsed.push((source, template.resolve(bindings).ok()?));
                parsed.len() - 1
            }
        };
        let (_, predicate) = &parsed[index];
        let value = predicate.holds(self, state, None);
        bind(bindings, predicate, value.flatten());
        Some(value.is_some())
    }
}

impl RunDefinition for Evaluator<'_> {
    fn variant(&self) -> &dyn Variant {
        self.session.variant()
    }

    fn settings(&self) -> &Settings {
        self.session.settings()
    }

    fn summary(&self, state: &SimState) -> Summary {
        let summary = match self.summary.take() {
            Some((step, summary)) if step == state.world.steps() => summary,
            _ => self.session.summary(state),
        };
        self.summary.set(Some((state.world.steps(), summary.clone())));
        summary
    }
}
