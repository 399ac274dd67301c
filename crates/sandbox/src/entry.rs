//! The tree of a node's inputs and their results, and the accounting of its work and memory.

use std::hash::{DefaultHasher, Hash, Hasher};
use std::sync::{Arc, Mutex, Weak};

use crate::effect::{Effect, Failure, FailureKind};
use crate::limits::{self, MAX_RETAINED_BYTES};
use crate::program::Program;
use crate::stop::Stop;

/// What stays the same from a node's boot to its crash. See [`crate::BootParams`].
#[derive(PartialEq, Eq)]
pub(crate) struct Start {
    pub(crate) seed: u32,
    pub(crate) id: String,
    pub(crate) node_ids: Vec<String>,
    pub(crate) program: Program,
    pub(crate) retained_bytes: usize,
}

/// A boot, or an owned [`crate::Event`].
#[derive(PartialEq, Eq, Hash)]
pub(crate) enum Input {
    Boot { stored: Option<Box<str>> },
    Message { src: Box<str>, body: Box<str> },
    Timer(Box<str>),
}

/// What a live node did with an input.
pub(crate) struct Outcome {
    pub(crate) effects: Vec<Effect>,
    pub(crate) input_bytes: usize,
    pub(crate) output_bytes: usize,
    /// The fuel left, which is at most 0 if it ran out.
    pub(crate) fuel: i64,
    pub(crate) failure: Option<Failure>,
}

/// An instance of a program, in the state after some entry.
pub(crate) trait LiveNode {
    /// Handles the input of an entry that continues the last one. A boot discards all state.
    fn execute(&mut self, entry: &Entry) -> Outcome;

    /// Returns the program's state as JSON, if it has any to show.
    fn inspect(&mut self) -> Option<String> {
        None
    }
}

/// An input and its result, in a tree of the input sequences that have been tried.
pub(crate) struct Entry {
    pub(crate) start: Arc<Start>,
    pub(crate) parent: Option<Arc<Self>>,
    /// The entries that continue this one. Replaying a run finds its results here.
    pub(crate) children: Mutex<Vec<Weak<Self>>>,
    pub(crate) input: Input,
    pub(crate) hash: u64,
    pub(crate) at_us: u64,
    pub(crate) fuel_before: i64,
    fuel_after: i64,
    pub(crate) effects: Vec<Effect>,
    pub(crate) failure: Option<Failure>,
    /// The memory that is charged for this entry, its ancestors and the node's earlier starts.
    pub(crate) retained_bytes: usize,
}

impl Entry {
    /// Creates the entry of an input that has not been handled yet.
    pub(crate) fn new(start: Arc<Start>, parent: Option<&Arc<Self>>, at_us: u64, input: Input) -> Self {
        let budget = start.program.budget();
        let available = parent.map_or(budget.max, |parent| {
            let gained = at_us.saturating_sub(parent.at_us).saturating_mul(budget.gain_per_us);
            parent.fuel_after.saturating_add_unsigned(gained).min(budget.max)
        });
        let mut hasher = DefaultHasher::new();
        let origin = (&start.program, &start.id, &start.node_ids, start.seed);
        (parent.map(|parent| parent.hash).ok_or(origin), at_us, &input).hash(&mut hasher);
        Self {
            retained_bytes: parent.map_or(start.retained_bytes, |parent| parent.retained_bytes),
            start,
            parent: parent.cloned(),
            children: Mutex::default(),
            input,
            hash: hasher.finish(),
            at_us,
            fuel_before: available,
            fuel_after: available,
            effects: Vec::new(),
            failure: None,
        }
    }

    /// Records the result of handling the input, and charges for it.
    pub(crate) fn record(&mut self, outcome: Outcome) {
        let Outcome { mut effects, input_bytes, output_bytes, fuel, mut failure } = outcome;
        self.retained_bytes += limits::retained_bytes(input_bytes, output_bytes, effects.len());
        if self.retained_bytes > MAX_RETAINED_BYTES {
            failure.get_or_insert(FailureKind::TooMuchRetained.into());
        }
        let budget = self.start.program.budget();
        let remaining = fuel
            - budget.per_input
            - effects.len() as i64 * budget.per_effect
            - output_bytes as i64 * budget.per_output_byte;
        if remaining < 0 {
            let line = failure.and_then(|failure| failure.line);
            failure =
                Some(match (self.fuel_before - fuel > budget.max / 4, self.start.program.is_binary()) {
                    (true, true) => FailureKind::Binary(Stop::BusyLoop).into(),
                    (true, false) => Failure { kind: FailureKind::TooSlow, line },
                    (false, _) => FailureKind::Overloaded.into(),
                });
        }
        if failure.is_some() {
            effects.retain(|effect| matches!(effect, Effect::Log(_)));
        }
        effects.shrink_to_fit();
        (self.effects, self.fuel_after, self.failure) = (effects, remaining.max(0), failure);
    }

    /// Returns this entry and its ancestors, ending with the boot.
    pub(crate) fn ancestors(self: &Arc<Self>) -> impl Iterator<Item = &Arc<Self>> {
        std::iter::successors(Some(self), |entry| entry.parent.as_ref())
    }
}

impl Drop for Entry {
    /// Frees the ancestors in a loop, because recursion would overflow the stack in a long run.
    fn drop(&mut self) {
        let mut parent = self.parent.take();
        while let Some(mut entry) = parent.and_then(Arc::into_inner) {
            parent = entry.parent.take();
        }
    }
}
