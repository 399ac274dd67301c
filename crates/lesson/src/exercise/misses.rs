//! Finds what the lesson has to say about an attempt that has not reached the goal.
//!
//! A goal's `miss` lines each have conditions and an explanation, and the first that holds is shown. A `dead-end` is a
//! miss from which no move reaches the goal.

use faultscope_core::NodeId;
use faultscope_framework::run::session::Session;
use faultscope_lab::i18n::{Lang, LocalizedString, fill};
use faultscope_sim::{Run, ScheduledAction, SimState};

use super::Exercise;
use crate::language::condition::{MOVED, Span};
use crate::language::placeholders::{self, Placeholder};
use crate::language::scope::parse_predicate;
use crate::lesson::goal_parser::targets;
use crate::lesson::miss::Miss;
use crate::strings;

/// A condition of a goal that a node's field does not meet.
pub(crate) struct UnmetField {
    /// Such as `n1.term`.
    pub(crate) field: String,
    /// Such as `>= 2`.
    pub(crate) requirement: String,
}

impl Exercise {
    /// Fills a clause from the state at the cursor. If a node has lost a field that it reads, the clause says instead
    /// that the node is down. Returns `None` if a field does not exist.
    pub(crate) fn fill_completely(
        &self,
        text: &LocalizedString,
        session: &Session,
        lang: Lang,
    ) -> Option<String> {
        for key in placeholders::keys(text.get(lang)) {
            match Placeholder::evaluate(key, session, self.player.bindings(), lang) {
                Placeholder::Lost(node) => {
                    return Some(fill!(strings::NODE_IS_DOWN, lang, node = session.node_name(node, lang)));
                }
                Placeholder::Unknown => return None,
                Placeholder::Filled(_) | Placeholder::Literal => {}
            }
        }
        Some(self.player.fill(text, lang, session, &[]))
    }

    /// Returns the lesson's names for nodes, and `MOVED` for the node of the last of `moves` that has one.
    fn bindings_after(&self, moves: &[ScheduledAction]) -> Vec<(String, NodeId)> {
        let node_of = |scheduled: &ScheduledAction| {
            let offered = self.button(&scheduled.action).and_then(|(_, button)| button.node);
            offered.or_else(|| scheduled.action.nodes().first().copied())
        };
        let mut bindings = self.player.bindings().to_vec();
        if let Some(node) = moves.iter().rev().find_map(node_of) {
            bindings.push((MOVED.to_owned(), node));
        }
        bindings
    }

    fn span<'a>(&self, session: &'a Session, run: &'a Run, state: &'a SimState) -> Span<'a> {
        let moves = run.actions().get(self.lesson_actions..state.actions_applied()).unwrap_or_default();
        let bindings = self.bindings_after(moves);
        Span { session, run, state, start_step: self.start.step, moves, bindings }
    }

    /// Returns the first `miss` that applies at the cursor.
    ///
    /// While budget is left or the attempt is not over, a dead end takes precedence. Other misses were written for a
    /// complete attempt, so one that also holds halfway through the solution does not count then.
    pub(crate) fn applicable_miss(&self, session: &Session, is_over: bool) -> Option<&Miss> {
        let span = self.span(session, session.run(), session.state());
        let has_moved = span.bindings.iter().any(|(name, _)| name == MOVED);
        let applies =
            |miss: &Miss| (has_moved || !miss.text.get(Lang::En).contains(MOVED)) && miss.holds(&span);
        let misses = &self.goal.misses;
        if is_over && !self.has_budget(span.moves, session.world()) {
            return misses.iter().find(|miss| applies(miss));
        }
        if let Some(dead_end) = misses.iter().find(|miss| miss.is_dead_end && applies(miss)) {
            return Some(dead_end);
        }
        for (index, miss) in misses.iter().enumerate() {
            if !self.solution.unfinished_misses.contains(&index) && applies(miss) {
                return Some(miss);
            }
        }
        None
    }

    /// Returns the text of the first `miss` that applies at the cursor.
    pub(crate) fn explain_miss(&self, session: &Session, is_over: bool) -> Option<LocalizedString> {
        let miss = self.applicable_miss(session, is_over)?;
        let bindings = self.bindings_after(self.moves(session));
        Some(LocalizedString::from_fn(&|lang| self.player.fill(&miss.text, lang, session, &bindings)))
    }

    /// Returns whether the lesson explains a miss at the cursor from the run: by a line that has a predicate or a
    /// placeholder.
    pub fn has_specific_reason(&self, session: &Session) -> bool {
        let is_specific = |miss: &Miss| !miss.is_unconditional() || miss.text.get(Lang::En).contains('{');
        self.applicable_miss(session, true).is_some_and(is_specific)
    }

    /// Returns the indices of the `miss` lines that have a predicate and apply at the cursor.
    pub(crate) fn holding_misses(&self, session: &Session) -> Vec<usize> {
        let span = self.span(session, session.run(), session.state());
        let misses = &self.goal.misses;
        let applies = |index: &usize| !misses[*index].is_unconditional() && misses[*index].holds(&span);
        (0..misses.len()).filter(applies).collect()
    }

    /// Returns whether the lesson states that the goal cannot be reached from `state`, which is a state of `run`.
    pub(crate) fn is_dead_end(&self, session: &Session, run: &Run, state: &SimState) -> bool {
        let span = self.span(session, run, state);
        self.goal.misses.iter().any(|miss| miss.is_dead_end && miss.holds(&span))
    }

    /// Returns the goal's first condition on a field of one node that is false at the cursor.
    pub(crate) fn unmet_field(&self, session: &Session) -> Option<UnmetField> {
        for source in self.goal.condition.as_str().split(" and ") {
            let Some((field, requirement)) = source.split_once(' ') else { continue };
            let Some((node, _)) = field.split_once('.') else { continue };
            let is_of_one_node =
                targets(node).count() == 1 || session.authors_names().strip_name(field, ".").is_some();
            if is_of_one_node && !holds(source, self.player.bindings(), session, session.state()) {
                let field = field.trim_start_matches('$').to_owned();
                return Some(UnmetField { field, requirement: requirement.to_owned() });
            }
        }
        None
    }
}

/// Returns whether the predicate with this source holds in `state`.
fn holds(source: &str, bindings: &[(String, NodeId)], session: &Session, state: &SimState) -> bool {
    parse_predicate(source, bindings, &session.authors_names())
        .is_ok_and(|it| it.holds(session, state, None).is_some())
}
