//! Seeking to the next message, note, decision or match of a predicate.

use faultscope_core::NodeId;
use faultscope_sim::{IndexEntry, Status, Step, StepKind};

use super::Session;
use crate::lab::i18n::{Lang, unknown_name_message};
use crate::run::predicate::{ParsePredicateError, Predicate, PredicateMatcher};
use crate::strings;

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
    /// The next step that emits a note.
    Note,
    /// The next decision.
    Decision,
    /// The next property violation.
    Violation,
    /// The next step that applies the rule with this id.
    Rule(&'static str),
}

/// An error from parsing a predicate or validating it against a run.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum PredicateError {
    /// The predicate has a syntax error.
    Syntax(ParsePredicateError),
    /// The predicate names a node that the run does not have.
    UnknownNode(NodeId),
    /// An unknown state field, and the known fields.
    UnknownField(String, Vec<String>),
    /// An unknown property, and the properties that the variant checks.
    UnknownProperty(String, Vec<&'static str>),
}

impl PredicateError {
    /// Returns a localised error message.
    pub fn message(&self, lang: Lang) -> String {
        match self {
            Self::Syntax(error) => error.message(lang),
            Self::UnknownNode(node) => strings::UNKNOWN_NODE.fill(lang, &[("node", &node.to_string())]),
            Self::UnknownField(word, known) => {
                let known: Vec<&str> = known.iter().map(String::as_str).collect();
                unknown_name_message(strings::UNKNOWN_FIELD, word, &known, lang)
            }
            Self::UnknownProperty(word, known) => {
                unknown_name_message(strings::UNKNOWN_PROPERTY, word, known, lang)
            }
        }
    }
}

/// The number of steps replayed at a time.
const CHUNK_STEPS: u64 = 512;

impl Session {
    /// Seeks to the next matching step within `max_steps` steps, simulating as needed. Returns `false` and
    /// leaves the cursor unchanged if there is none.
    pub fn run_to(&mut self, breakpoint: Breakpoint, max_steps: u64) -> bool {
        self.search_forward(max_steps, |session, first, last| {
            let mut found = None;
            session.for_each_match(breakpoint, first, last, |step| {
                found.get_or_insert(step);
            });
            found
        })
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

    /// Parses a predicate and checks that its nodes, properties and top-level fields exist in this run.
    ///
    /// # Errors
    /// Returns [`PredicateError`] with the offending token.
    pub fn parse_predicate(&self, text: &str) -> Result<Predicate, PredicateError> {
        let predicate = Predicate::parse(text).map_err(PredicateError::Syntax)?;
        if let Some(node) = predicate.nodes().find(|&node| self.run().head().world.node(node).is_none()) {
            return Err(PredicateError::UnknownNode(node));
        }
        let properties: Vec<&'static str> = self.properties().iter().map(|property| property.id).collect();
        if let Some(id) = predicate.properties().find(|id| !properties.contains(id)) {
            return Err(PredicateError::UnknownProperty(id.to_owned(), properties));
        }
        let fields = self.state_keys();
        let is_unknown = |key: &&str| !fields.is_empty() && fields.iter().all(|known| known != key);
        let unknown_key = predicate.fields().find(is_unknown).map(str::to_owned);
        match unknown_key {
            Some(key) => Err(PredicateError::UnknownField(key, fields)),
            None => Ok(predicate),
        }
    }

    /// Returns the top-level state keys at the last simulated step. Empty if no node has started.
    fn state_keys(&self) -> Vec<String> {
        let mut fields = Vec::new();
        let world = &self.run().head().world;
        let nodes = world.nodes().filter(|node| node.status != Status::Absent);
        for node in nodes {
            for (key, _) in self.variant.state(node) {
                if !fields.contains(&key) {
                    fields.push(key);
                }
            }
        }
        if !fields.is_empty() {
            fields.push("status".to_owned());
        }
        fields
    }

    /// Seeks to the next step at which a predicate becomes true, within `max_steps` steps and simulating as
    /// needed.
    ///
    /// A predicate that holds at the cursor must first become false. Returns `false` and leaves the cursor
    /// unchanged if there is no match.
    pub fn run_until(&mut self, predicate: &Predicate, max_steps: u64) -> bool {
        if let Some(at_us) = predicate.time_us() {
            return self.run_until_time(at_us, max_steps);
        }
        let mut matcher = PredicateMatcher::new(predicate, self.variant);
        let mut held = matcher.holds(&self.active.cursor, None).is_some();
        self.search_forward(max_steps, |session, first, last| {
            let mut found = None;
            session.run().replay(first, last, |sim_state, step| {
                if found.is_none() {
                    let holds = matcher.holds(sim_state, Some(step)).is_some();
                    found = (holds && !held).then_some(step.number);
                    held &= holds;
                }
            });
            found
        })
    }

    fn run_until_time(&mut self, at_us: u64, max_steps: u64) -> bool {
        let (len, position) = (self.len(), self.active.position());
        if at_us <= position.now_us {
            return false;
        }
        let has_arrived = self.advance(at_us, max_steps);
        if !has_arrived {
            self.active.rewind(len);
            self.active.set_position(position);
        }
        has_arrived
    }

    /// Passes chunks of steps after the cursor to `find` until it matches, then discards steps simulated
    /// unnecessarily.
    fn search_forward(
        &mut self,
        max_steps: u64,
        mut find: impl FnMut(&Self, u64, u64) -> Option<u64>,
    ) -> bool {
        self.loading = None;
        let (start, len) = (self.step(), self.len());
        let end = start.saturating_add(max_steps);
        let mut from = start;
        while from < end {
            if from >= self.len() && self.play_ahead(u64::MAX, CHUNK_STEPS.min(end - from)) == 0 {
                break;
            }
            let last = self.len().min(from + CHUNK_STEPS).min(end);
            if let Some(step) = find(self, from + 1, last) {
                self.discard_after(len.max(step));
                self.seek_step(step);
                return true;
            }
            from = last;
        }
        self.discard_after(len);
        false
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
        Breakpoint::Decision => entry.has_decision(),
        Breakpoint::Violation => entry.has_violation(),
    }
}
