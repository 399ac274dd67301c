//! Seeking to the next message, note, decision or match of a predicate.

use faultscope_core::NodeId;
use faultscope_lab::Variant;
use faultscope_lab::i18n::Lang;
use faultscope_lab::schema::Settings;
use faultscope_sim::{IndexEntry, Step, StepKind, World};

use super::Session;
use crate::run::predicate::{Predicate, PredicateMatcher, RunDefinition};

/// A kind of step at which seeking stops.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Breakpoint {
    /// The next message that arrives or is lost.
    Message,
    /// The next message to this node that arrives or is lost.
    MessageTo(NodeId),
    /// The next message from this node that arrives or is lost.
    MessageFrom(NodeId),
    /// The next step of this node.
    StepAt(NodeId),
    /// The next step that is [in the foreground](Session::foreground_steps).
    Foreground,
    /// The next step that emits a note.
    Note,
    /// The next decision.
    Decision,
    /// The next property violation.
    Violation,
    /// The next step that applies the rule with this id.
    Rule(&'static str),
}

/// The number of steps replayed at a time.
const CHUNK_STEPS: u64 = 512;

/// The condition that ends a [`ForwardSearch`].
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum StopAt {
    /// The next step of this kind.
    Breakpoint(Breakpoint),
    /// The next step at which the predicate changes from false to true.
    Predicate(Predicate),
}

/// An incremental search for the next matching step after the cursor. Changing the run's actions or cursor
/// invalidates it.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct ForwardSearch {
    stop: StopAt,
    /// The last step examined.
    examined: u64,
    remaining_steps: u64,
    /// The length of the run before the search.
    initial_len: u64,
    /// Whether the predicate has held ever since the cursor.
    has_held: bool,
}

impl ForwardSearch {
    /// Starts a search of at most `max_steps` steps.
    pub fn new(session: &Session, stop: StopAt, max_steps: u64) -> Self {
        let has_held = match &stop {
            StopAt::Breakpoint(_) => false,
            StopAt::Predicate(predicate) => {
                PredicateMatcher::new(predicate, session).holds(&session.active.cursor, None).is_some()
            }
        };
        Self {
            stop,
            examined: session.step(),
            remaining_steps: max_steps,
            initial_len: session.len(),
            has_held,
        }
    }

    /// Examines at most `batch_steps` more steps. Returns whether a step matched, or `None` if the search is
    /// unfinished. Only a match moves the cursor. Steps simulated unnecessarily are discarded at the end.
    pub fn advance(&mut self, session: &mut Session, batch_steps: u64) -> Option<bool> {
        session.loading = None;
        let steps = batch_steps.min(self.remaining_steps);
        self.remaining_steps -= steps;
        let outcome = if let StopAt::Predicate(predicate) = &self.stop
            && let Some(at_us) = predicate.time_us()
        {
            Self::approach_time(session, at_us, steps)
        } else {
            self.scan(session, steps)
        };
        let is_found = outcome.or((self.remaining_steps == 0).then_some(false))?;
        session.discard_after(self.initial_len.max(session.step()));
        Some(is_found)
    }

    fn approach_time(session: &mut Session, at_us: u64, steps: u64) -> Option<bool> {
        if at_us <= session.now_us() {
            return Some(false);
        }
        (session.play_ahead(at_us, steps) < steps).then(|| session.advance(at_us, steps))
    }

    fn scan(&mut self, session: &mut Session, steps: u64) -> Option<bool> {
        let end = self.examined.saturating_add(steps);
        while self.examined < end {
            let chunk_end = end.min(self.examined + CHUNK_STEPS);
            if self.examined >= session.len() {
                session.play_ahead(u64::MAX, chunk_end - session.len());
            }
            let last = chunk_end.min(session.len());
            if last <= self.examined {
                return Some(false);
            }
            if let Some(step) = self.first_match(session, last) {
                session.seek_step(step);
                return Some(true);
            }
            self.examined = last;
        }
        None
    }

    /// Returns the first match among the unexamined steps up to `last`.
    fn first_match(&mut self, session: &Session, last: u64) -> Option<u64> {
        let (first, mut found) = (self.examined + 1, None);
        match &self.stop {
            StopAt::Breakpoint(breakpoint) => session.for_each_match(*breakpoint, first, last, |step| {
                found.get_or_insert(step);
            }),
            StopAt::Predicate(predicate) => {
                let mut matcher = PredicateMatcher::new(predicate, session);
                session.run().replay(first, last, |sim_state, step| {
                    if found.is_none() {
                        let holds = matcher.holds(sim_state, Some(step)).is_some();
                        found = (holds && !self.has_held).then_some(step.number);
                        self.has_held &= holds;
                    }
                });
            }
        }
        found
    }
}

impl RunDefinition for Session {
    fn variant(&self) -> &dyn Variant {
        self.variant
    }

    fn settings(&self) -> &Settings {
        &self.settings
    }
}

impl Session {
    /// Seeks to the next matching step within `max_steps` steps, simulating as needed. Returns `false` and
    /// leaves the cursor unchanged if there is none.
    pub fn run_to(&mut self, breakpoint: Breakpoint, max_steps: u64) -> bool {
        ForwardSearch::new(self, StopAt::Breakpoint(breakpoint), max_steps).advance(self, u64::MAX)
            == Some(true)
    }

    /// Seeks to the previous matching step. Returns whether there was one.
    pub fn run_back(&mut self, breakpoint: Breakpoint) -> bool {
        let mut last = self.step().saturating_sub(1);
        while last > 0 {
            let first = last.saturating_sub(CHUNK_STEPS) + 1;
            let mut found = None;
            self.for_each_match(breakpoint, first, last, |step| found = Some(step));
            if let Some(step) = found {
                self.seek_step(step);
                return true;
            }
            last = first - 1;
        }
        false
    }

    /// Seeks to the next step at which a predicate becomes true, within `max_steps` steps and simulating as
    /// needed.
    ///
    /// A predicate that holds at the cursor must first become false. Returns `false` and leaves the cursor
    /// unchanged if there is no match.
    pub fn run_until(&mut self, predicate: &Predicate, max_steps: u64) -> bool {
        let stop = StopAt::Predicate(predicate.clone());
        ForwardSearch::new(self, stop, max_steps).advance(self, u64::MAX) == Some(true)
    }

    /// Returns the steps in `first..=last` that are not background events, by replaying them.
    ///
    /// Background events are the messages that the lab draws as routine traffic, timers and disk writes, unless they send
    /// another kind of message, emit a note or violate a property.
    pub fn foreground_steps(&self, first: u64, last: u64) -> Vec<u64> {
        let add_messages = |ids: &mut Vec<u64>, world: &World, first_id: u64| {
            for message in world.messages_in_flight().filter(|message| message.id >= first_id) {
                if !self.variant.message_style(world, message, Lang::En.into()).is_background {
                    ids.push(message.id);
                }
            }
        };
        let (mut steps, mut in_flight) = (Vec::new(), Vec::new());
        add_messages(&mut in_flight, &self.run().state_after(first.saturating_sub(1)).world, 0);
        self.run().replay(first, last, |state, step| {
            let count = in_flight.len();
            if let Some(sent) = step.sent.first() {
                add_messages(&mut in_flight, &state.world, sent.id);
            }
            let sends = in_flight.len() > count;
            let arrived = in_flight
                .iter()
                .position(|id| Some(*id) == step.message)
                .map(|index| in_flight.swap_remove(index));
            let may_be_routine = is_message(step) || matches!(step.kind, StepKind::Timer | StepKind::Durable);
            let entry = self.run().index().get(step.number as usize - 1);
            let is_notable = entry.is_some_and(|it| it.is_action() || it.has_note() || it.has_violation());
            if sends || arrived.is_some() || is_notable || !may_be_routine {
                steps.push(step.number);
            }
        });
        steps
    }

    fn discard_after(&mut self, step: u64) {
        if step < self.len() {
            self.active.rewind(step);
        }
    }

    /// Visits the matching steps in `first..=last`, in order.
    fn for_each_match(&self, breakpoint: Breakpoint, first: u64, last: u64, mut visit: impl FnMut(u64)) {
        match breakpoint {
            Breakpoint::MessageFrom(node) => {
                let is_match = |step: &Step| is_message(step) && step.from == Some(node);
                return self.replay_matches(first, last, is_match, visit);
            }
            Breakpoint::Foreground => return self.foreground_steps(first, last).into_iter().for_each(visit),
            Breakpoint::Rule(id) => {
                let is_match = |step: &Step| step.notes.iter().any(|note| note.rules().contains(&id));
                return self.replay_matches(first, last, is_match, visit);
            }
            _ => {}
        }
        let entries = self.run().index().range(first as usize - 1..last as usize);
        for (offset, entry) in entries.iter().enumerate() {
            if stops_at(breakpoint, entry) {
                visit(first + offset as u64);
            }
        }
    }

    /// Visits matching steps by replaying them, for conditions that the index cannot answer.
    fn replay_matches(
        &self,
        first: u64,
        last: u64,
        is_match: impl Fn(&Step) -> bool,
        mut visit: impl FnMut(u64),
    ) {
        self.run().replay(first, last, |_, step| {
            if is_match(step) {
                visit(step.number);
            }
        });
    }
}

fn is_message(step: &Step) -> bool {
    matches!(step.kind, StepKind::Deliver | StepKind::Lost)
}

fn stops_at(breakpoint: Breakpoint, entry: &IndexEntry) -> bool {
    let is_message = matches!(entry.kind, StepKind::Deliver | StepKind::Lost);
    match breakpoint {
        Breakpoint::Message | Breakpoint::MessageFrom(_) => is_message,
        Breakpoint::MessageTo(node) => is_message && entry.node() == Some(node),
        Breakpoint::StepAt(node) => entry.node() == Some(node),
        Breakpoint::Note | Breakpoint::Rule(_) => entry.has_note(),
        Breakpoint::Foreground => true,
        Breakpoint::Decision => entry.has_decision(),
        Breakpoint::Violation => entry.has_violation(),
    }
}
