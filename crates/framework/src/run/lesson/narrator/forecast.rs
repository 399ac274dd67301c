//! Simulates the effects of a move ahead of the cursor, and tests conditions on them.

use std::cell::OnceCell;

use faultscope_core::NodeId;
use faultscope_lab::i18n::{Lang, LocalizedString};
use faultscope_lab::liveness_timeout_us;
use faultscope_sim::{Action, MonitorStatus, Payload, Property, ScheduledAction, SimState, Step, StepKind};
use serde_json::Value;

use super::script::{Condition, Test};
use crate::run::lesson::miss::MOVED;
use crate::run::lesson::placeholders::{self, Placeholder};
use crate::run::move_log::{Move, MoveKind};
use crate::run::predicate::{Predicate, PredicateMatcher, Query};
use crate::run::session::Session;

/// The maximum number of steps for which effects are followed.
const MAX_STEPS: u64 = 2_000;
/// That number for a run whose earlier states are costly to restore.
const MAX_COSTLY_STEPS: u64 = 400;
/// Costly tests are made at every step at first, and later at intervals of this fraction of the steps since the move.
const SAMPLING_DIVISOR: u64 = 32;

/// The effects of one move, up to the variant's settling time. A move without effects has only the present.
pub(super) struct Forecast<'a> {
    /// The run, with its cursor at the end of the effects.
    session: &'a Session,
    /// The move, and then the earlier ones.
    moves: &'a [&'a Move],
    /// The state just before the move.
    before: SimState,
    steps: OnceCell<Vec<Step>>,
}

/// The way in which some conditions hold.
pub(super) struct Match {
    bindings: Vec<(String, NodeId)>,
    /// The step by which every awaited event has happened.
    step: u64,
    /// The predicates on the final state, each with its value and the node that it binds.
    finals: Vec<(Predicate, Option<Option<NodeId>>)>,
}

/// Returns whether the conditions on the move itself hold, which needs no simulation.
pub(super) fn may_apply(conditions: &[Condition], made: &Move) -> bool {
    let bindings = moved_binding(Some(made));
    conditions
        .iter()
        .all(|it| test_move(&it.test, Some(made), &bindings).is_none_or(|value| value == it.is_expected))
}

fn test_move(test: &Test, made: Option<&Move>, bindings: &[(String, NodeId)]) -> Option<bool> {
    match test {
        Test::Made(pattern) => pattern.evaluate(made.map(Move::actions).unwrap_or_default(), bindings),
        Test::Changed(key) => {
            Some(made.is_some_and(|it| matches!(it.kind, MoveKind::Change(changed, _) if changed == key)))
        }
        _ => None,
    }
}

/// Binds `MOVED` to the first node that the move's last action names.
fn moved_binding(made: Option<&Move>) -> Vec<(String, NodeId)> {
    let last = made.and_then(|it| it.actions().last());
    Vec::from_iter(last.and_then(|it| Some((MOVED.to_owned(), *it.action.nodes().first()?))))
}

/// Returns whether an action brings back a node or a link.
const fn is_repair(action: &Action) -> bool {
    matches!(
        action,
        Action::Restart(_)
            | Action::Resume(_)
            | Action::Heal
            | Action::HealPartition(_)
            | Action::Restore
            | Action::RepairAll
    )
}

/// Returns the step at which an invariant was violated, if it has been.
pub(super) fn violation_step(property: &Property) -> Option<u64> {
    match property.status {
        MonitorStatus::Triggered { step, .. } if property.is_violated() => Some(step),
        _ => None,
    }
}

impl<'a> Forecast<'a> {
    /// Simulates the effects of the first of `moves` in `session`, and moves its cursor. `present_step` is the user's cursor.
    pub(super) fn new(session: &'a mut Session, moves: &'a [&'a Move], present_step: u64) -> Self {
        let (mut start, mut end) = (present_step, present_step);
        if let Some(made) = moves.first().filter(|it| it.kind.has_effects()) {
            let moved_step = session.run().steps_until(made.at_us);
            let earlier = made.history.iter().take_while(|action| Some(*action) != made.actions().first());
            let earlier = &made.history[..earlier.count()];
            start = match made.actions() {
                [] => moved_step,
                _ => session.run().common_prefix_len(earlier).min(moved_step),
            };
            let max_steps = if session.traits().restores_by_replay { MAX_COSTLY_STEPS } else { MAX_STEPS };
            let last_step = moved_step + session.step_budget(max_steps);
            let until_us =
                made.at_us.saturating_add(liveness_timeout_us(session.variant(), session.settings()));
            session.play_ahead(until_us, last_step.saturating_sub(session.len()));
            end = session.run().steps_until(until_us).min(last_step);
        }
        session.seek_step(end);
        Self { before: session.run().state_after(start), session, moves, steps: OnceCell::new() }
    }

    /// Returns the run, with its cursor at the end of the effects.
    pub(super) const fn session(&self) -> &'a Session {
        self.session
    }

    pub(super) fn made(&self) -> Option<&'a Move> {
        self.moves.first().copied()
    }

    /// Returns the state just before the move.
    pub(super) const fn before(&self) -> &SimState {
        &self.before
    }

    /// Returns the last step at the instant of the move, or the present one if the move has no effects.
    pub(super) fn move_step(&self) -> u64 {
        self.step_after(0).max(self.start())
    }

    /// Returns the last step of the effects within `delay_us` of the move.
    pub(super) fn step_after(&self, delay_us: u64) -> u64 {
        let at_us = self.made().map_or(0, |it| it.at_us).saturating_add(delay_us);
        self.session.run().steps_until(at_us).min(self.session.step())
    }

    fn start(&self) -> u64 {
        self.before.world.steps()
    }

    /// Returns the steps of the move and its effects.
    pub(super) fn steps(&self) -> &[Step] {
        self.steps.get_or_init(|| {
            let mut steps = Vec::new();
            self.replay(&mut |_, step| steps.push(step.clone()));
            steps
        })
    }

    fn replay(&self, observer: &mut dyn FnMut(&SimState, &Step)) {
        self.session.run().replay(self.start() + 1, self.session.step(), observer);
    }

    /// Like [`Forecast::replay`], but skips more and more steps.
    fn sample(&self, observer: &mut dyn FnMut(&SimState, &Step)) {
        let mut next = 0;
        self.replay(&mut |state, step| {
            if step.number >= next {
                next = step.number + 1 + (step.number - self.start()) / SAMPLING_DIVISOR;
                observer(state, step);
            }
        });
    }

    /// Returns the step at which the move's last command is answered, if it has one and that is. For a repair, it
    /// is the [`late_reply`](Self::late_reply).
    pub(super) fn reply(&self) -> Option<&Step> {
        let is_command = |it: &&ScheduledAction| matches!(it.action, Action::Command { .. });
        let Some(command) = self.made()?.actions().iter().rfind(is_command) else { return self.late_reply() };
        let op = self.steps().iter().find(|step| step.action.as_ref() == Some(&command.action))?.op?;
        self.steps().iter().find(|step| step.kind == StepKind::Reply && step.op == Some(op))
    }

    /// Returns the step at which a client answers the user's earlier request, if the move is a repair that it outlasted.
    pub(super) fn late_reply(&self) -> Option<&Step> {
        let (made, earlier) = self.moves.split_first()?;
        made.actions().last().filter(|it| is_repair(&it.action))?;
        let is_reply_to = |step: &Step, request: &ScheduledAction| {
            matches!(request.action, Action::Command { node, .. } if node.is_client() && step.node == Some(node))
                && step.called_us == Some(request.time.at_us)
        };
        let requests = earlier.iter().flat_map(|it| it.actions());
        self.steps().iter().find(|step| requests.clone().any(|request| is_reply_to(step, request)))
    }

    /// Returns the invariants that are violated by the end of the effects, and were not before the move.
    pub(super) fn violations(&self) -> impl Iterator<Item = &Property> {
        let is_new = move |property: &&Property| match self.made().map(|it| &it.kind) {
            None => true,
            Some(MoveKind::Change(_, known)) => !known.contains(&property.id),
            Some(MoveKind::Actions(..)) => violation_step(property) > Some(self.start()),
            Some(_) => violation_step(property) > Some(self.step_after(0)),
        };
        let violated = self.session.state().properties.iter().filter(|property| property.is_violated());
        violated.filter(is_new)
    }

    /// Returns an invariant that `present` has violated after the effects had played out.
    pub(super) fn later_violation<'b>(&self, present: &'b Session) -> Option<&'b Property> {
        present
            .state()
            .properties
            .iter()
            .find(|property| violation_step(property) > Some(self.session.step()))
    }

    /// Tests the conditions in order. One that names an unbound node has neither value.
    pub(super) fn test(&self, conditions: &[Condition]) -> Option<Match> {
        let mut found = Match { bindings: moved_binding(self.made()), step: 0, finals: Vec::new() };
        for Condition { test, is_expected } in conditions {
            let holds = match test {
                Test::Made(_) | Test::Changed(_) => test_move(test, self.made(), &found.bindings)?,
                Test::Answered(outcome) => {
                    let name = |step: &Step| step.body.as_ref().map(Payload::name);
                    let reply =
                        self.reply().filter(|step| outcome.is_none() || name(step) == outcome.as_deref());
                    found.step = found.step.max(reply.map_or(0, |step| step.number));
                    reply.is_some()
                }
                Test::After(delay_us) => {
                    found.step = found.step.max(self.step_after(*delay_us));
                    true
                }
                Test::Was(directive)
                | Test::Once(directive)
                | Test::Then(directive)
                | Test::Finally(directive) => {
                    let predicate = directive.predicate(&found.bindings).ok()?;
                    let value = match test {
                        Test::Was(_) => predicate.holds(self.session, &self.before, None),
                        Test::Once(_) | Test::Then(_) => {
                            let from_step = if matches!(test, Test::Then(_)) { found.step } else { 0 };
                            self.first_match(&predicate, from_step).map(|(step, node)| {
                                found.step = found.step.max(step);
                                node
                            })
                        }
                        _ => predicate.holds(self.session, self.session.state(), None),
                    };
                    found.bindings.extend(predicate.binding().map(str::to_owned).zip(value.flatten()));
                    if matches!(test, Test::Finally(_)) {
                        found.finals.push((predicate, value));
                    }
                    value.is_some()
                }
            };
            if holds != *is_expected {
                return None;
            }
        }
        Some(found)
    }

    /// Returns the first step of the effects, from `from_step` on, at which a predicate holds, and the node that satisfies it.
    fn first_match(&self, predicate: &Predicate, from_step: u64) -> Option<(u64, Option<NodeId>)> {
        let session = self.session;
        let mut found: Option<(u64, Option<NodeId>)> = None;
        let mut matcher = PredicateMatcher::new(predicate, session);
        let mut observe = |state: &SimState, step: &Step| {
            if found.is_none() {
                let node = matcher.holds(state, Some(step)).filter(|_| step.number >= from_step);
                found = node.map(|node| (step.number, node));
            }
        };
        if predicate.tests_only_steps() {
            self.steps().iter().for_each(|step| observe(session.state(), step));
        } else if predicate.summary_keys().next().is_some() {
            self.sample(&mut observe);
        } else {
            self.replay(&mut observe);
        }
        found.or_else(|| Some((session.step(), predicate.holds(session, session.state(), None)?)))
    }

    /// Returns the step from which a match stays true, and the placeholders in `texts` have their final values.
    pub(super) fn settled_step(&self, found: &Match, texts: &[&str]) -> u64 {
        let session = self.session;
        let resolve = |name: &str| {
            let bound = found.bindings.iter().rfind(|(bound, _)| bound == name);
            bound.map(|&(_, node)| node).or_else(|| name.parse().ok())
        };
        let value =
            |query: &Query, state: &SimState| query.value(session.variant(), session.settings(), state);
        let mut values: Vec<(Query, Option<Value>)> = Vec::new();
        for key in texts.iter().flat_map(|text| placeholders::keys(text)) {
            let query = Query::parse(key.split('|').next().unwrap_or(key), &resolve);
            if let Some(query) = query.filter(|query| values.iter().all(|(known, _)| known != query)) {
                let last = value(&query, session.state());
                values.push((query, last));
            }
        }
        if values.is_empty() && found.finals.is_empty() {
            return found.step;
        }
        let is_final = |state: &SimState| {
            let keeps = |(predicate, last): &(Predicate, Option<Option<NodeId>>)| {
                let now = predicate.holds(session, state, None);
                if predicate.binding().is_some() { now == *last } else { now.is_some() == last.is_some() }
            };
            found.finals.iter().all(keeps) && values.iter().all(|(query, last)| value(query, state) == *last)
        };
        self.step_since(&is_final).max(found.step)
    }

    /// Returns the step from which `is_final` holds until the end of the effects, where it must hold.
    pub(super) fn step_since(&self, is_final: &dyn Fn(&SimState) -> bool) -> u64 {
        let mut since = is_final(&self.before).then(|| self.start());
        self.sample(&mut |state, step| since = is_final(state).then_some(since.unwrap_or(step.number)));
        since.unwrap_or_else(|| self.session.step())
    }

    /// Fills a text from the final state, and `{move}` from `describe_move`. Returns `None` if a placeholder has no value.
    pub(super) fn fill(
        &self,
        text: &LocalizedString,
        found: &Match,
        describe_move: &dyn Fn(Lang) -> String,
    ) -> Option<LocalizedString> {
        let value = |key: &str, lang| match Placeholder::evaluate(key, self.session, &found.bindings, lang) {
            Placeholder::Filled(text) => Some(text),
            _ => (key == "move" && self.made().is_some()).then(|| describe_move(lang)),
        };
        let is_complete = |lang| placeholders::keys(text.get(lang)).all(|key| value(key, lang).is_some());
        let filled = |lang| placeholders::fill(text.get(lang), &|key| value(key, lang));
        Lang::ALL.into_iter().all(is_complete).then(|| LocalizedString::from_fn(&filled))
    }
}
