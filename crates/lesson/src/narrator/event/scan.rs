//! Replays some steps of a run, and collects the events at which the script's lines apply.
//!
//! Each thing that a step does, such as emitting a note or sending a message, is a [`Fact`]. It goes to the first line
//! whose trigger and conditions match. A line is told once: a further match merges with its event or is dropped, except
//! that a later outcome may replace an earlier one.

use std::ops::Range;

use faultscope_framework::run::focus::FocusNote;
use faultscope_framework::run::session::{CursorPosition, Session};
use faultscope_lab::i18n::LocalizedString;
use faultscope_sim::{Payload, Run, SimState, Step, StepKind};

use super::{Event, Nodes, Occurrence, Prefix};
use crate::narrator::condition::{Context, Line, Role, Transition, Trigger};
use crate::narrator::evaluator::Evaluator;
use crate::narrator::forecast::Forecast;
use crate::narrator::slices::Slices;

/// The time within which equal events merge, in latencies. A later one is a repetition, and is not told.
const MERGED_LATENCIES: u64 = 3;

/// The number of steps after a move at each of which `becomes` is tested. Later, only steps with a note or a reply are,
/// because the test serialises states.
pub(super) const TESTED_STEPS: u64 = 400;

/// Returns the time within which equal events merge, in microseconds.
pub(super) fn merged_us(state: &SimState) -> u64 {
    MERGED_LATENCIES.saturating_mul(state.world.network().latency.range_us.end)
}

/// The result of [`scan`].
pub(super) struct Scan {
    pub(super) events: Vec<Event>,
    /// The outcomes that later ones of the same line have replaced.
    pub(super) replaced: Vec<Event>,
}

/// Finds the first event of each line after step `steps.start` of `run`, up to and including `steps.end`. An outcome
/// counts as new once a reply has ended one request, while the user waits for another.
pub(super) async fn scan(forecast: &Forecast<'_>, lines: &[&Line], run: &Run, steps: Range<u64>) -> Scan {
    let mut scanner = Scanner {
        evaluator: Evaluator::new(forecast.session()),
        lines,
        events: Vec::new(),
        replaced: Vec::new(),
        closed_step: 0,
    };
    let mut state = forecast.slices.state_after(run, steps.start).await;
    let mut before = state.clone();
    // Copying a state takes longer than a step.
    let reads_before = lines.iter().any(|line| line.reads_earlier_state());
    let mut observe = |state: &SimState, step: &Step| {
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
    };
    forecast.slices.advance(run, &mut state, steps.end, &mut observe).await;
    Scan { events: scanner.events, replaced: scanner.replaced }
}

/// Returns the event of the first line that is about the violation of `property` at `step`.
pub(super) async fn violation(
    session: &Session,
    lines: &[&Line],
    property: &str,
    step: u64,
    slices: &Slices,
) -> Option<Event> {
    let before = slices.state_after(session.run(), step.saturating_sub(1)).await;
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
