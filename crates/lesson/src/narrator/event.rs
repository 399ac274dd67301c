//! Finds the events that follow a move, merges equal ones, and chooses those that are told.
//!
//! An [`Event`] is a line of the script that applies at some step. If it applies again soon, with the same words, the
//! occurrences merge: "n2 votes" and "n3 votes" become "n2 and n3 vote".
//!
//! [`choose`] scans the move's effects for events, and then scans the same time in a run without the move. What happens
//! in both is routine, like a heartbeat, and no consequence of the move. Of all the events, it keeps the outcome and
//! the few most important.

use std::cmp::Reverse;
use std::ops::Range;

use faultscope_core::NodeId;
use faultscope_core::collections::sort_by_key;
use faultscope_framework::run::focus::FocusNote;
use faultscope_framework::run::move_log::{Move, MoveKind, Request, VARIANT_KEY};
use faultscope_framework::run::session::{CursorPosition, Session};
use faultscope_lab::i18n::{Lang, LocalizedString, fill, format_list};
use faultscope_sim::{Action, Payload, Run, SimState, Step, StepKind};

use super::condition::{Context, EVENT_NODES, Line, Role, Transition, Trigger};
use super::evaluator::Evaluator;
use super::forecast::{Forecast, is_repair, violation_step};
use super::general;
use super::script::Script;
use crate::language::placeholders;
use crate::strings;

/// The maximum number of events that are told after a move, besides its outcomes.
const MAX_EVENTS: usize = 3;
/// The time within which equal events merge, in latencies. A later one is a repetition, and is not told.
const MERGED_LATENCIES: u64 = 3;
/// The maximum number of nodes that a merged event lists.
const MAX_LISTED_NODES: usize = 8;
/// The number of steps after a move at each of which `becomes` is tested. Later, only steps with a note or a reply are,
/// because the test serialises states.
const TESTED_STEPS: u64 = 400;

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
    /// Likewise, and the user has made another request since.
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
            Some(Prefix::Replay) => fill!(strings::NARRATOR_EARLIER, lang, event),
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

/// What is told after a move.
pub(super) struct Selection {
    /// The events, in order.
    pub(super) events: Vec<Event>,
    /// Another outcome to tell with the result, such as that of another move of a burst.
    pub(super) second_outcome: Option<Event>,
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
pub(super) fn choose(
    script: &Script,
    forecast: &Forecast<'_>,
    present: &Session,
    changed: Option<&Request>,
) -> Selection {
    let session = forecast.session();
    let lines: Vec<&Line> =
        script.lines(Role::Event, session).chain(script.lines(Role::Scope, session)).collect();
    let steps = forecast.before().world.steps()..session.step();
    let Scan { mut events, replaced } = scan_with_replaced(session, &lines, session.run(), steps);
    let reasons = changed.map(|request| explain(forecast, &lines, request)).unwrap_or_default();
    if events.is_empty() && reasons.is_empty() {
        events = replayed_events(script, forecast, &lines);
    }
    add_violations(&mut events, &lines, forecast, present);
    let unrelated = events_without_move(forecast, &lines, &events);
    remove_leftovers(&mut events, &unrelated, script, forecast);

    let mut candidates = Candidates { forecast, lines: &lines, events, replaced, unrelated };
    candidates.mark_routine();
    let main_line = main_outcome(&candidates.outcomes(), candidates.is_request());
    let second_outcome = candidates.second_outcome(main_line);
    for event in &mut candidates.events {
        event.is_outcome = main_line.is_some() && event.line == main_line;
    }
    Selection { events: candidates.most_important(reasons), second_outcome }
}

/// Returns the events since the request that a switch of variant has [replayed](replayed_request), if there is one.
fn replayed_events(script: &Script, forecast: &Forecast<'_>, lines: &[&Line]) -> Vec<Event> {
    let Some(request_step) = replayed_request(script, forecast) else { return Vec::new() };
    let session = forecast.session();
    let mut events = scan(session, lines, session.run(), request_step..session.step());
    for event in &mut events {
        event.prefix.get_or_insert(Prefix::Replay);
    }
    events
}

/// Adds the violations in the forecast, and those that the user's session has reached beyond it. Each that has a line is
/// added. Otherwise only the first is, because one cause often breaks many guarantees.
fn add_violations(events: &mut Vec<Event>, lines: &[&Line], forecast: &Forecast<'_>, present: &Session) {
    let ended = forecast.session();
    let later = present.state().properties.iter().filter(|it| violation_step(it) > Some(ended.step()));
    let violations = forecast.violations().map(|it| (it, ended)).chain(later.map(|it| (it, present)));
    for (property, session) in violations {
        let step = violation_step(property).unwrap_or_default();
        if let Some(written) = violation(session, lines, property.id, step) {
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

/// All the events that could be told after a move.
struct Candidates<'a> {
    forecast: &'a Forecast<'a>,
    lines: &'a [&'a Line],
    events: Vec<Event>,
    /// The outcomes that later ones of the same line have replaced.
    replaced: Vec<Event>,
    /// The events that would happen without the move.
    unrelated: Vec<Event>,
}

impl Candidates<'_> {
    /// Returns whether the move gives a node a command.
    fn is_request(&self) -> bool {
        self.forecast.made().is_some_and(|made| general::has_command(made.actions()))
    }

    /// Sets [`Event::is_routine`].
    fn mark_routine(&mut self) {
        let is_request = self.is_request();
        let has_consequence = self.events.iter().any(|event| !event.is_among(&self.unrelated));
        for event in &mut self.events {
            event.is_routine = if event.prefix == Some(Prefix::Replay) {
                event.step() <= step_before_last_action(self.forecast)
            } else if is_request {
                has_consequence && event.is_among(&self.unrelated)
            } else {
                self.unrelated.iter().any(|it| it.line == event.line)
            };
        }
    }

    /// Returns the consequences of the move whose lines are marked as an `outcome`.
    fn outcomes(&self) -> Vec<&Event> {
        let is_marked =
            |event: &Event| self.lines.iter().any(|it| it.is_outcome && Some(it.number) == event.line);
        let is_consequence =
            |event: &Event| !event.is_among(&self.unrelated) && event.prefix != Some(Prefix::Replay);
        self.events.iter().filter(|it| is_marked(it) && is_consequence(it)).collect()
    }

    /// Returns an event to tell together with the outcome of `main_line`, if there is one.
    fn second_outcome(&self, main_line: Option<usize>) -> Option<Event> {
        if general::is_burst_with_request(self.forecast) {
            self.second_outcome_of_burst(main_line)
        } else if self.is_request() {
            None
        } else {
            second_outcome_of_move(&self.outcomes(), main_line, self.forecast).cloned()
        }
    }

    /// Looks for it among the consequences of all the moves of a burst.
    fn second_outcome_of_burst(&self, main_line: Option<usize>) -> Option<Event> {
        let session = self.forecast.session();
        let earlier_steps = self.forecast.rest_step()..self.forecast.before().world.steps();
        let earlier = scan(session, self.lines, session.run(), earlier_steps);
        let all = earlier.iter().chain(&self.replaced).chain(&self.events);
        let consequences: Vec<&Event> =
            all.filter(|it| !it.is_among(&self.unrelated) && !it.is_violation).collect();
        // A violation takes the place of the main outcome.
        let main = if self.events.iter().any(|event| event.is_violation) {
            None
        } else {
            self.outcomes().into_iter().find(|event| event.line == main_line)
        };
        second_result_of_burst(&consequences, self.lines, main, self.forecast).cloned()
    }

    /// Returns, in order of time, the outcome and up to [`MAX_EVENTS`] others. The move's first consequence ranks highest, then
    /// violations, then further consequences, and among equals the earlier line.
    ///
    /// The `reasons` why a replayed request has ended differently displace all but violations and the outcome.
    fn most_important(self, mut reasons: Vec<Event>) -> Vec<Event> {
        let Self { events, unrelated, .. } = self;
        let first_consequence =
            (0..events.len()).min_by_key(|&index| (events[index].is_among(&unrelated), events[index].step()));
        // The indices restore the order of the events at one step.
        let mut ranked: Vec<(usize, Event)> = events.into_iter().enumerate().collect();
        sort_by_key(&mut ranked, |(index, event)| {
            let is_first_consequence = Some(*index) == first_consequence;
            let is_consequence = !event.is_among(&unrelated);
            (Reverse(is_first_consequence), Reverse(event.is_violation), Reverse(is_consequence), event.line)
        });

        let violation_count = ranked.iter().filter(|(_, event)| event.is_violation).count();
        reasons.truncate(MAX_EVENTS.saturating_sub(violation_count));
        if !reasons.is_empty() {
            sort_by_key(&mut ranked, |(_, event)| Reverse(event.is_violation));
        }

        let room = MAX_EVENTS - reasons.len();
        let untold = ranked.split_off(ranked.len().min(room));
        ranked.extend(untold.into_iter().filter(|(_, event)| event.is_outcome));
        ranked.extend(reasons.into_iter().enumerate());
        sort_by_key(&mut ranked, |(index, event)| (event.step(), *index));
        ranked.into_iter().map(|(_, event)| event).collect()
    }
}

/// Returns the line of the outcome that answers a move. A request ends with its last. Otherwise each node's latest outcome
/// replaces its earlier ones, and the first in the file is the most important.
fn main_outcome(outcomes: &[&Event], is_request: bool) -> Option<usize> {
    let is_replaced = |event: &Event| {
        outcomes.iter().any(|it| it.step() > event.step() && (is_request || it.node() == event.node()))
    };
    outcomes.iter().filter(|it| !is_replaced(it)).filter_map(|it| it.line).min()
}

/// Returns a burst's result besides `main`. That is the latest other outcome, preferably one about a request. If there is none,
/// it is an ordinary event about the request that `main` does not concern.
fn second_result_of_burst<'a>(
    consequences: &[&'a Event],
    lines: &[&Line],
    main: Option<&Event>,
    forecast: &Forecast<'_>,
) -> Option<&'a Event> {
    let burst = forecast.burst();
    let (first_moves, last_move) = burst.split_at(burst.len().checked_sub(1)?);
    let line_of = |event: &Event| lines.iter().find(|line| Some(line.number) == event.line);
    let note_of = |event: &Event| match &line_of(event)?.trigger {
        Some(Trigger::Note(name)) => Some(name),
        _ => None,
    };
    let has_one_request = burst.iter().filter(|made| general::has_command(made.actions())).count() == 1;
    // Several nodes may emit the same note about one request, as when each learns the chosen value.
    let is_main = |event: &Event| {
        main.is_some_and(|main| {
            (event.line == main.line && event.step() == main.step())
                || (has_one_request && note_of(event).is_some() && note_of(event) == note_of(main))
        })
    };
    let others = consequences.iter().copied().filter(|event| !is_main(event));
    let all_requesters = requesters(&burst);
    let outcomes = others.clone().filter(|event| line_of(event).is_some_and(|line| line.is_outcome));
    let outcome = outcomes.max_by_key(|event| (event.involves(&all_requesters), event.step()));
    if outcome.is_some() || forecast.has_unanswered_request() {
        return outcome;
    }
    event_of_other_request(others, main, &requesters(first_moves), &requesters(last_move))
}

/// Returns the most important of `events` about the request that `main` does not concern, if the last move of a burst and
/// the earlier ones have given commands to different nodes.
fn event_of_other_request<'a>(
    events: impl Iterator<Item = &'a Event>,
    main: Option<&Event>,
    earlier_requesters: &[NodeId],
    last_requesters: &[NodeId],
) -> Option<&'a Event> {
    if earlier_requesters.iter().all(|node| last_requesters.contains(node)) {
        return None;
    }
    let is_about_last = |event: &Event| event.involves(last_requesters);
    let is_omitted = |event: &&Event| match main {
        None => !is_about_last(event),
        Some(main) if is_about_last(main) => !is_about_last(event) && event.step() < main.step(),
        Some(_) => is_about_last(event),
    };
    events.filter(is_omitted).min_by_key(|event| event.line)
}

/// Returns an outcome of a fault or a repair besides that of `main_line`, if one is worth telling.
fn second_outcome_of_move<'a>(
    outcomes: &[&'a Event],
    main_line: Option<usize>,
    forecast: &Forecast<'_>,
) -> Option<&'a Event> {
    // A server that wins an election and then commits a write has two outcomes, of which the first matters more.
    let more_important = outcomes.iter().filter(|it| it.line < main_line).min_by_key(|it| it.line);
    if more_important.is_some() {
        return more_important.copied();
    }
    // After a repair, the work that was held up may end later than the main outcome.
    if !forecast.made()?.actions().iter().any(|it| is_repair(&it.action)) {
        return None;
    }
    let main = outcomes.iter().find(|it| it.line == main_line)?;
    outcomes.iter().rfind(|it| it.step() > main.step()).copied()
}

/// Returns the nodes to which the moves have given commands.
fn requesters(moves: &[&Move]) -> Vec<NodeId> {
    let commands = moves.iter().flat_map(|made| made.actions()).filter(|it| general::is_command(it));
    commands.flat_map(|it| it.action.nodes()).collect()
}

/// Returns the events before the move that tell how a replayed request ended: the most important one while it was open, and
/// its reply.
fn explain(forecast: &Forecast<'_>, lines: &[&Line], request: &Request) -> Vec<Event> {
    let session = forecast.session();
    let move_step = forecast.move_step();
    let events_in = |steps| scan(session, lines, session.run(), steps).into_iter();
    let reply_step = request.reply_step.filter(|&step| step <= move_step);
    let open_steps = request.step - 1..reply_step.map_or(move_step, |step| step - 1);
    let cause = events_in(open_steps).min_by_key(|event| event.line);
    let reply = reply_step.and_then(|step| events_in(step - 1..step).next());
    let mut events: Vec<Event> = cause.into_iter().chain(reply).collect();
    // A lab with `scope` lines draws only the latest request, so the picture no longer shows the events of an earlier one.
    let history = forecast.made().map_or(&[][..], |made| &made.history);
    let is_request = |action: &Action| {
        matches!(action, Action::Command { .. }) && action.nodes().iter().any(|node| node.is_client())
    };
    let latest = history.iter().rposition(|it| is_request(&it.action));
    let latest_step = latest.map_or(0, |index| session.run().common_prefix_len(&history[..index]));
    let has_scopes = lines.iter().any(|line| line.role == Role::Scope);
    for event in &mut events {
        event.is_routine = request.step <= step_before_last_action(forecast);
        if has_scopes && event.step() <= latest_step {
            event.prefix = Some(Prefix::ReplacedRequest);
        } else {
            event.prefix.get_or_insert(Prefix::Replay);
        }
    }
    events
}

/// Returns the step before the run's last action. The picture shows what followed that, so nothing earlier in a replay is its
/// result.
fn step_before_last_action(forecast: &Forecast<'_>) -> u64 {
    let earlier = forecast.made().and_then(|made| made.history.split_last());
    earlier.map_or(0, |(_, earlier)| forecast.session().run().common_prefix_len(earlier))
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
                && other.clause(other.step(), session, Lang::En)
                    == event.clause(event.step(), session, Lang::En)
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

/// Returns the time within which equal events merge, in microseconds.
fn merged_us(state: &SimState) -> u64 {
    MERGED_LATENCIES.saturating_mul(state.world.network().latency.range_us.end)
}

/// Returns the first event of each line after step `steps.start` of `run`, up to and including `steps.end`. An outcome
/// counts as new once a reply has ended one request, while the user waits for another.
fn scan(session: &Session, lines: &[&Line], run: &Run, steps: Range<u64>) -> Vec<Event> {
    scan_with_replaced(session, lines, run, steps).events
}

/// The result of [`scan_with_replaced`].
struct Scan {
    events: Vec<Event>,
    /// The outcomes that later ones of the same line have replaced.
    replaced: Vec<Event>,
}

/// Like [`scan`], but also returns the outcomes that later ones of the same line have replaced.
fn scan_with_replaced(session: &Session, lines: &[&Line], run: &Run, steps: Range<u64>) -> Scan {
    let mut scanner = Scanner {
        evaluator: Evaluator::new(session),
        lines,
        events: Vec::new(),
        replaced: Vec::new(),
        closed_step: 0,
    };
    let mut before = run.state_after(steps.start);
    // Copying a state takes longer than a step.
    let reads_before = lines.iter().any(|line| line.reads_earlier_state());
    run.replay(steps.start + 1, steps.end, |state, step| {
        let is_notable = step.number - steps.start <= TESTED_STEPS
            || !step.notes.is_empty()
            || step.kind == StepKind::Reply;
        scanner.observe(Transition { before: &before, after: state }, step, is_notable);
        if step.kind == StepKind::Reply {
            scanner.observe_reply(run, state, step);
        }
        if reads_before {
            before = state.clone();
        }
    });
    Scan { events: scanner.events, replaced: scanner.replaced }
}

/// Returns the events that would happen without the actions of the move or its burst, up to the last of `events`.
fn events_without_move(forecast: &Forecast<'_>, lines: &[&Line], events: &[Event]) -> Vec<Event> {
    let session = forecast.session();
    let start = forecast.rest_step();
    if forecast.made().is_none_or(|made| made.actions().is_empty()) || session.traits().restores_by_replay {
        return Vec::new();
    }
    let mut run = session.run().clone();
    run.rewind(start);
    run.schedule_actions(Vec::new());
    let until_us = events.iter().map(|event| event.position.now_us).max().unwrap_or(0);
    run.play_with_observer(until_us, TESTED_STEPS, |_, _| {});
    scan(session, lines, &run, start..run.len())
}

/// Returns the step before the user's latest command, if the move has replayed that in another variant and the run is over.
/// Only those events can explain why the picture has changed.
fn replayed_request(script: &Script, forecast: &Forecast<'_>) -> Option<u64> {
    let session = forecast.session();
    let made = forecast.made().filter(|it| matches!(it.kind, MoveKind::Change(VARIANT_KEY, _)))?;
    let index = made.history.iter().rposition(|it| matches!(it.action, Action::Command { .. }))?;
    (index >= script.start_actions(session) && session.world().is_quiescent())
        .then(|| session.run().common_prefix_len(&made.history[..index]))
}

/// Returns the event of the first line that is about the violation of `property` at `step`.
fn violation(session: &Session, lines: &[&Line], property: &str, step: u64) -> Option<Event> {
    let before = session.run().state_after(step.saturating_sub(1));
    let evaluator = Evaluator::new(session);
    let mut found = None;
    session.run().replay(step, step, |state, step| {
        let fact = Fact::of_input(Transition { before: &before, after: state }, step);
        let is_about = |line: &&&Line| matches!(&line.trigger, Some(Trigger::Violates(id)) if id == property);
        found = lines.iter().filter(is_about).find_map(|line| {
            let text = fact.apply(line, &evaluator)?;
            let prefix = scope(&evaluator, lines, state);
            Some(Event { is_violation: true, prefix, ..first_occurrence(line, text, fact) })
        });
    });
    found
}

/// Returns the first scope that holds in `state`.
fn scope(evaluator: &Evaluator<'_>, lines: &[&Line], state: &SimState) -> Option<Prefix> {
    let mut scopes = lines.iter().filter(|line| line.role == Role::Scope);
    scopes.find_map(|line| Context::new(evaluator, state).apply(line)).map(Prefix::Scope)
}

fn first_occurrence(line: &Line, text: LocalizedString, fact: Fact<'_>) -> Event {
    let occurrence = fact.occurrence();
    Event {
        line: Some(line.number),
        position: CursorPosition { step: fact.step.number, now_us: fact.step.at_us },
        is_violation: false,
        is_outcome: false,
        is_routine: false,
        label: line.label.clone().map(|text| FocusNote {
            node: occurrence.node(),
            part: None,
            text,
            is_label: true,
        }),
        text,
        prefix: None,
        occurrences: vec![occurrence],
        superseded_step: None,
    }
}

/// One thing that a step does, such as sending a message, which a line may tell.
#[derive(Clone, Copy)]
struct Fact<'a> {
    states: Transition<'a>,
    step: &'a Step,
    nodes: Nodes,
    /// The message, note, command or reply.
    body: Option<&'a Payload>,
}

impl<'a> Fact<'a> {
    /// Returns the fact that the step handles its input.
    const fn of_input(states: Transition<'a>, step: &'a Step) -> Self {
        Self { states, step, nodes: [step.node, step.from, step.node], body: step.body.as_ref() }
    }

    const fn occurrence(self) -> Occurrence {
        Occurrence { step: self.step.number, nodes: self.nodes }
    }

    /// Returns a line's clause about this fact, if its conditions hold.
    fn apply(self, line: &Line, evaluator: &Evaluator<'_>) -> Option<LocalizedString> {
        Context::of_event(evaluator, self.states, self.nodes, self.body.cloned()).apply(line)
    }

    /// Returns whether this comes too long after `event` to merge with it.
    fn is_long_after(self, event: &Event) -> bool {
        self.step.at_us - event.position.now_us > merged_us(self.states.after)
    }

    /// Returns whether this happens at another node than `event`, whose own node has done more since. Once a leader has
    /// stepped down, for example, the election of another is news.
    fn succeeds(self, event: &Event) -> bool {
        event.superseded_step.is_some() && event.node() != self.occurrence().node()
    }
}

/// Collects the first event of each line.
struct Scanner<'a> {
    evaluator: Evaluator<'a>,
    lines: &'a [&'a Line],
    events: Vec<Event>,
    /// The outcomes whose lines have been told again.
    replaced: Vec<Event>,
    /// The step up to which outcomes belong to an earlier request, and so can be replaced.
    closed_step: u64,
}

impl<'a> Scanner<'a> {
    /// Offers each thing that a step does to the lines: its input, its notes, its messages and its change of state.
    fn observe(&mut self, states: Transition<'_>, step: &Step, tests_changes: bool) {
        let is_named = |name: &str, actual: &str| name == "any" || name == actual;
        let has_body = |name: &str| step.body.as_ref().is_some_and(|body| is_named(name, body.name()));
        let input = Fact::of_input(states, step);
        self.offer(input, &|trigger| match trigger {
            Trigger::Receives(name) => step.kind == StepKind::Deliver && has_body(name),
            Trigger::Loses(name) => step.kind == StepKind::Lost && step.action.is_none() && has_body(name),
            Trigger::Reply(name) => step.kind == StepKind::Reply && has_body(name),
            Trigger::Timer(name) => step.timer.is_some_and(|timer| is_named(name, timer)),
            _ => false,
        });
        for note in &step.notes {
            let is_match =
                |trigger: &Trigger| matches!(trigger, Trigger::Note(name) if is_named(name, note.name()));
            self.offer(Fact { body: Some(note), ..input }, &is_match);
        }
        for sent in &step.sent {
            let is_match = |trigger: &Trigger| matches!(trigger, Trigger::Sends(name) if is_named(name, sent.body.name()));
            let nodes = [Some(sent.from), Some(sent.from), Some(sent.to)];
            self.offer(Fact { nodes, body: Some(&sent.body), ..input }, &is_match);
        }
        if tests_changes {
            self.offer(input, &|trigger| matches!(trigger, Trigger::Becomes(_)));
        }
        if !step.notes.is_empty() {
            self.supersede_events(step);
        }
    }

    /// Marks the earlier events of the step's node as superseded.
    fn supersede_events(&mut self, step: &Step) {
        for event in &mut self.events {
            let is_own = event.occurrences.iter().any(|it| it.node() == step.node);
            if is_own && step.number > event.last_step() && step.at_us > event.position.now_us {
                event.superseded_step.get_or_insert(step.number);
            }
        }
    }

    /// Updates `closed_step` after a reply. If that ends one of the user's requests while its node has another open, the
    /// outcomes so far belong to the first.
    fn observe_reply(&mut self, run: &Run, state: &SimState, step: &Step) {
        let is_users = |called_us: u64| run.actions().iter().any(|it| it.time.at_us == called_us);
        let has_open_request = state
            .world
            .pending_commands()
            .any(|(_, it)| step.node == Some(it.node) && is_users(it.called_us));
        if !has_open_request {
            self.closed_step = 0;
        } else if step.called_us.is_some_and(is_users) {
            self.closed_step = step.number;
        }
    }

    /// Records an occurrence for the first line that has a matching trigger and applies.
    fn offer(&mut self, fact: Fact<'_>, is_match: &dyn Fn(&Trigger) -> bool) {
        let Some((line, text)) = self.first_line(fact, is_match) else { return };
        let prefix = scope(&self.evaluator, self.lines, fact.states.after);
        if let Some(index) = self.standing_event(line, fact) {
            let event = &mut self.events[index];
            if event.text == text && event.prefix == prefix {
                event.merge(fact.step.number, fact.nodes);
                return;
            }
            if !line.is_outcome || !fact.succeeds(event) {
                return;
            }
        }
        self.replaced.extend(self.events.extract_if(.., |it| it.line == Some(line.number)));
        self.events.push(Event { prefix, ..first_occurrence(line, text, fact) });
    }

    /// Returns the first line that has a matching trigger and applies, and its clause. Returns `None` if that line has been told
    /// too long ago to merge.
    fn first_line(
        &self,
        fact: Fact<'_>,
        is_match: &dyn Fn(&Trigger) -> bool,
    ) -> Option<(&'a Line, LocalizedString)> {
        let lines = self.lines.iter().copied().filter(|line| line.trigger.as_ref().is_some_and(is_match));
        let is_repetition = |line: &Line| {
            self.standing_event(line, fact).is_some_and(|index| fact.is_long_after(&self.events[index]))
        };
        let apply = |line: &Line| fact.apply(line, &self.evaluator);
        // Routine traffic repeats the same events, so testing their lines is put off until a later line applies.
        let (line, text) =
            lines.clone().filter(|line| !is_repetition(line)).find_map(|line| Some((line, apply(line)?)))?;
        let mut earlier = lines.take_while(|other| !std::ptr::eq(*other, line));
        if earlier.any(|other| is_repetition(other) && apply(other).is_some()) {
            return None;
        }
        Some((line, text))
    }

    /// Returns the index of the event that a line has already told, unless that is an outcome which `fact` may replace.
    fn standing_event(&self, line: &Line, fact: Fact<'_>) -> Option<usize> {
        let index = self.events.iter().position(|it| it.line == Some(line.number))?;
        let event = &self.events[index];
        let is_of_earlier_request = event.step() <= self.closed_step;
        let has_successor = fact.succeeds(event) && fact.is_long_after(event);
        if line.is_outcome && (is_of_earlier_request || has_successor) { None } else { Some(index) }
    }
}
