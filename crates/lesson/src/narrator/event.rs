//! Finds the events that follow a move, merges equal ones, and chooses those that are told.
//!
//! An [`Event`] is a line of the script that applies at some step. If it applies again soon, with the same words, the
//! occurrences merge: "n2 votes" and "n3 votes" become "n2 and n3 vote".
//!
//! [`choose`] scans the move's effects for events, and then scans the same time in a run without the move. What happens
//! in both is routine, like a heartbeat, and no consequence of the move. Of all the events, it keeps the outcome and
//! the few most important.

mod candidates;
mod replay;
mod scan;

use faultscope_core::NodeId;
use faultscope_core::collections::sort_by_key;
use faultscope_framework::run::focus::FocusNote;
use faultscope_framework::run::move_log::{MoveKind, Request};
use faultscope_framework::run::session::{CursorPosition, Session};
use faultscope_lab::i18n::{Lang, LocalizedString, fill, format_list};

use self::candidates::{Candidates, main_outcome};
pub(super) use self::replay::step_before_last_action;
use self::replay::{explain, replayed_events};
use self::scan::{Scan, TESTED_STEPS, merged_us, scan, violation};
use super::condition::{EVENT_NODES, Line, Role};
use super::forecast::{Forecast, violation_step};
use super::general;
use super::remark::nodes_in;
use super::script::Script;
use crate::language::placeholders;
use crate::strings;

/// The maximum number of nodes that a merged event lists.
const MAX_LISTED_NODES: usize = 8;

/// The nodes of [`EVENT_NODES`] in one occurrence of an event.
type Nodes = [Option<NodeId>; 3];

/// One step at which an event happened.
#[derive(Clone, Copy, Debug)]
struct Occurrence {
    step: u64,
    nodes: Nodes,
}

impl Occurrence {
    /// Returns the node at which it happened.
    const fn node(&self) -> Option<NodeId> {
        let [node, _from, _to] = self.nodes;
        node
    }
}

/// Says that an event is not about what the picture shows now.
#[derive(Clone, Debug, PartialEq)]
enum Prefix {
    /// The text of a `scope` line.
    Scope(LocalizedString),
    /// It happened before the move, in the replay.
    Replay,
    /// Likewise, and it is a violation whose state has not lasted.
    PastViolation,
    /// The user has made another request since, which the picture shows instead.
    ReplacedRequest,
}

/// Something that happened at one step, or equally at several that are close together.
#[derive(Clone, Debug)]
pub(super) struct Event {
    /// The line of the script that tells it, or `None` for a violation that has none.
    pub(super) line: Option<usize>,
    /// The position after the first occurrence.
    pub(super) position: CursorPosition,
    pub(super) is_violation: bool,
    /// Whether it is the main one of the move's consequences that the script marks as an `outcome`.
    pub(super) is_outcome: bool,
    /// Whether it is no result of the move, like a heartbeat after a crash. Usually that means that its line would have been
    /// told without the move too. After a request, it must also have been told at the same time.
    pub(super) is_routine: bool,
    /// Its words in the picture, beside the node of the first occurrence.
    pub(super) label: Option<FocusNote>,
    /// The clause, which still has the placeholders of [`EVENT_NODES`].
    text: LocalizedString,
    /// What is put before the clause. There is at most one, because two would be hard to read.
    prefix: Option<Prefix>,
    /// The occurrences that have been merged, in order.
    occurrences: Vec<Occurrence>,
    /// The first later step at which its node emits another note, which may undo what the clause says.
    pub(super) superseded_step: Option<u64>,
}

impl Event {
    /// Returns the step of the first occurrence.
    pub(super) const fn step(&self) -> u64 {
        self.position.step
    }

    /// Returns the node of the first occurrence.
    pub(super) fn node(&self) -> Option<NodeId> {
        self.occurrences.first()?.node()
    }

    /// Returns the step of the last occurrence, from which the clause is complete.
    pub(super) fn last_step(&self) -> u64 {
        self.occurrences.last().map_or_else(|| self.step(), |it| it.step)
    }

    /// Returns whether one of `nodes` has any role in it.
    fn involves(&self, nodes: &[NodeId]) -> bool {
        self.occurrences.iter().flat_map(|it| &it.nodes).flatten().any(|node| nodes.contains(node))
    }

    /// Returns whether one of `others` has the same line and time.
    fn is_among(&self, others: &[Self]) -> bool {
        others.iter().any(|it| it.line == self.line && it.position.now_us == self.position.now_us)
    }

    /// Returns whether it happened before the move, in the replay of a request that the picture still shows.
    pub(super) fn is_replayed(&self) -> bool {
        self.prefix == Some(Prefix::Replay)
    }

    /// Makes the clause of a violation say that it came earlier in the replay, even as a move's result.
    pub(super) fn mark_as_past(&mut self) {
        self.prefix.get_or_insert(Prefix::PastViolation);
    }

    /// Returns whether its node has done more by `step`.
    pub(super) fn is_superseded_at(&self, step: u64) -> bool {
        self.superseded_step.is_some_and(|superseded| superseded <= step)
    }

    /// Returns the clause about the occurrences up to `step`.
    pub(super) fn clause(&self, step: u64, session: &Session, lang: Lang) -> String {
        let event = self.text.get(lang);
        let text = match &self.prefix {
            Some(Prefix::Scope(scope)) => {
                fill!(strings::NARRATOR_SCOPED, lang, scope = scope.get(lang), event)
            }
            Some(Prefix::Replay | Prefix::PastViolation) => fill!(strings::NARRATOR_EARLIER, lang, event),
            Some(Prefix::ReplacedRequest) => fill!(strings::NARRATOR_EARLIER_REQUEST, lang, event),
            None => event.to_owned(),
        };
        placeholders::fill(&text, &|key| {
            let nodes = self.nodes(role_of(key)?, step);
            if let Some(aside) = placeholders::aside(key, &nodes, session, lang) {
                return Some(aside);
            }
            if let Some(form) = placeholders::plural_form(key, nodes.len() == 1) {
                return Some(form.to_owned());
            }
            let names: Vec<String> = nodes.iter().map(|node| format!("{{{node}}}")).collect();
            Some(format_list(&names, lang))
        })
    }

    /// Returns whether both events have the same words as results, given their occurrences up to `step`.
    pub(super) fn says_same(&self, other: &Self, step: u64, session: &Session) -> bool {
        self.as_result().clauses(step, session) == other.as_result().clauses(step, session)
    }

    fn clauses(&self, step: u64, session: &Session) -> LocalizedString {
        LocalizedString::from_fn(&|lang| self.clause(step, session, lang))
    }

    /// Returns the nodes that its clause names at `step`.
    pub(super) fn named_nodes(&self, step: u64, session: &Session) -> Vec<NodeId> {
        nodes_in(&self.clauses(step, session)).collect()
    }

    /// Returns the event as the result of a change, which need not say that it was replayed.
    pub(super) fn as_result(&self) -> Self {
        Self { prefix: self.prefix.clone().filter(|it| *it != Prefix::Replay), ..self.clone() }
    }

    /// Returns the distinct nodes that have had the role with this index in [`EVENT_NODES`] by `step`.
    fn nodes(&self, role: usize, step: u64) -> Vec<NodeId> {
        let earlier = self.occurrences.iter().filter(|it| it.step <= step);
        let mut nodes: Vec<NodeId> = earlier.filter_map(|it| it.nodes[role]).collect();
        sort_by_key(&mut nodes, |node| *node);
        nodes.dedup();
        nodes
    }

    /// Adds an occurrence, unless the sentence would then have two lists and so not say who did what.
    fn merge(&mut self, step: u64, nodes: Nodes) {
        self.occurrences.push(Occurrence { step, nodes });
        let mut roles: Vec<usize> = placeholders::keys(self.text.get(Lang::En)).filter_map(role_of).collect();
        roles.retain(|&role| self.nodes(role, step).len() > 1);
        let has_two_lists = roles.windows(2).any(|pair| pair[0] != pair[1]);
        if has_two_lists || roles.iter().any(|&role| self.nodes(role, step).len() > MAX_LISTED_NODES) {
            self.occurrences.pop();
        }
    }
}

/// Returns the index in [`EVENT_NODES`] of the name in a placeholder.
fn role_of(key: &str) -> Option<usize> {
    EVENT_NODES.iter().position(|name| key.split('|').next() == Some(name))
}

/// Returns the event that is a move's result: the violation that comes first in the file, or else the outcome.
pub(super) fn result_event(events: &[Event]) -> Option<&Event> {
    let violation = events.iter().filter(|it| it.is_violation).min_by_key(|it| it.line);
    violation.or_else(|| events.iter().find(|it| it.is_outcome))
}

/// What is told after a move.
pub(super) struct Selection {
    /// The events, in order.
    pub(super) events: Vec<Event>,
    /// Another outcome to tell with the result, such as that of another move of a burst.
    pub(super) second_outcome: Option<Event>,
    /// See [`Forecast::has_unanswered_request`].
    pub(super) has_unanswered_request: bool,
}

impl Selection {
    /// Returns the step by which everything has been told, or 0 if there is nothing.
    pub(super) fn last_step(&self) -> u64 {
        self.events.iter().chain(&self.second_outcome).map(Event::last_step).max().unwrap_or(0)
    }

    /// Makes an ordinary event of the outcome, so that the situation is the result. In a burst with a request, it becomes
    /// the second outcome.
    pub(super) fn demote_outcome(&mut self, forecast: &Forecast<'_>) {
        for event in self.events.iter_mut().filter(|event| event.is_outcome) {
            if general::is_burst_with_request(forecast) {
                self.second_outcome = Some(event.clone());
            }
            event.is_outcome = false;
        }
    }
}

/// Chooses what to tell about the forecast's move.
///
/// `present` is the user's session, whose cursor may be beyond the forecast. `changed` is a request that the move has
/// replayed with another outcome, if there is one.
pub(super) async fn choose(
    script: &Script,
    forecast: &Forecast<'_>,
    present: &Session,
    changed: Option<&Request>,
) -> Selection {
    let session = forecast.session();
    let lines: Vec<&Line> =
        script.lines(Role::Event, session).chain(script.lines(Role::Scope, session)).collect();
    let steps = forecast.before().world.steps()..session.step();
    let Scan { mut events, replaced } = scan(forecast, &lines, session.run(), steps).await;
    let reasons = match changed {
        Some(request) => explain(forecast, &lines, request).await,
        None => Vec::new(),
    };
    if events.is_empty() && reasons.is_empty() {
        events = replayed_events(script, forecast, &lines).await;
    }
    add_violations(&mut events, &lines, forecast, present).await;
    let unrelated = events_without_move(forecast, &lines, &events).await;
    remove_leftovers(&mut events, &unrelated, script, forecast);

    let has_unanswered_request = forecast.has_unanswered_request().await;
    let mut candidates =
        Candidates { forecast, lines: &lines, events, replaced, unrelated, has_unanswered_request };
    candidates.mark_routine();
    let main_line = main_outcome(&candidates.outcomes(), candidates.is_request());
    let second_outcome = candidates.second_outcome(main_line).await;
    for event in &mut candidates.events {
        event.is_outcome = main_line.is_some() && event.line == main_line;
    }
    Selection { events: candidates.most_important(reasons), second_outcome, has_unanswered_request }
}

/// Adds the violations in the forecast, and those that the user's session has reached beyond it. Each that has a line is
/// added. Otherwise only the first is, because one cause often breaks many guarantees.
async fn add_violations(
    events: &mut Vec<Event>,
    lines: &[&Line],
    forecast: &Forecast<'_>,
    present: &Session,
) {
    let ended = forecast.session();
    let later = present.state().properties.iter().filter(|it| violation_step(it) > Some(ended.step()));
    let violations = forecast.violations().map(|it| (it, ended)).chain(later.map(|it| (it, present)));
    for (property, session) in violations {
        let step = violation_step(property).unwrap_or_default();
        if let Some(written) = violation(session, lines, property.id, step, forecast.slices).await {
            events.retain(|event| !event.is_violation || event.line.is_some());
            events.push(written);
        } else if !events.iter().any(|event| event.is_violation) {
            events.push(Event {
                line: None,
                position: session.position_after(step),
                is_violation: true,
                is_outcome: false,
                is_routine: false,
                label: None,
                text: general::describe_violation(session, property),
                prefix: None,
                occurrences: Vec::new(),
                superseded_step: None,
            });
        }
    }
}

/// Removes the events before the move's first consequence that were coming anyway, because they would pass for its effects.
/// If it has no consequence and the run goes on for ever, only the situation is left to tell.
fn remove_leftovers(events: &mut Vec<Event>, unrelated: &[Event], script: &Script, forecast: &Forecast<'_>) {
    let session = forecast.session();
    let is_undo = forecast.made().is_some_and(|made| matches!(made.kind, MoveKind::Undo(..)));
    let is_leftover = |event: &Event| {
        let latest_us = event.position.now_us.saturating_add(merged_us(forecast.before()));
        let is_same = |other: &Event| {
            other.position.now_us <= latest_us
                && other.clauses(other.step(), session) == event.clauses(event.step(), session)
        };
        let was_coming = || event.step() > forecast.move_step() && unrelated.iter().any(is_same);
        !event.is_violation && (is_undo || was_coming())
    };
    match events.iter().filter(|event| !is_leftover(event)).map(Event::step).min() {
        Some(first_step) => events.retain(|event| event.step() >= first_step),
        None if session.world().is_quiescent() || script.situation(session, Lang::En).is_none() => {}
        None => events.clear(),
    }
}

/// Returns the events that would happen without the actions of the move or its burst, up to the last of `events`.
async fn events_without_move(forecast: &Forecast<'_>, lines: &[&Line], events: &[Event]) -> Vec<Event> {
    let session = forecast.session();
    let start = forecast.rest_step();
    if forecast.made().is_none_or(|made| made.actions().is_empty()) || session.traits().restores_by_replay {
        return Vec::new();
    }
    // Rewinding would otherwise replay these steps at once.
    forecast.slices.state_after(session.run(), start).await;
    let mut run = session.run().clone();
    run.rewind(start);
    run.schedule_actions(Vec::new());
    let until_us = events.iter().map(|event| event.position.now_us).max().unwrap_or(0);
    forecast.slices.play(TESTED_STEPS, &mut |steps| run.play_until(until_us, steps)).await;
    scan(forecast, lines, &run, start..run.len()).await.events
}
