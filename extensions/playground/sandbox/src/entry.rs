//! The tree of a node's inputs and their results, and the accounting of its work and memory.

use std::hash::{DefaultHasher, Hash, Hasher};
use std::sync::{Arc, Mutex, Weak};

use crate::clock::ClockReading;
use crate::effect::{Effect, Failure, FailureKind};
use crate::limits::{self, MAX_RETAINED_BYTES};
use crate::program::{Program, SMALL_INPUT_FUEL};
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
pub(crate) struct InputResult {
    pub(crate) effects: Vec<Effect>,
    pub(crate) input_bytes: usize,
    pub(crate) output_bytes: usize,
    /// The fuel left, which is negative if it ran out.
    pub(crate) fuel: i64,
    pub(crate) failure: Option<Failure>,
}

/// An instance of a program, in the state after some entry.
pub(crate) trait LiveNode {
    /// Handles the input of an entry that continues the last one. A boot discards all state.
    fn execute(&mut self, entry: &Entry) -> InputResult;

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
    pub(crate) clock: ClockReading,
    /// The monotonic time.
    pub(crate) at_us: u64,
    /// The fuel that the program gets for this input.
    pub(crate) fuel_before: i64,
    /// The levels of the budget's two buckets, from which [`Entry::record`] takes the input's charges.
    work_fuel: i64,
    event_fuel: i64,
    pub(crate) effects: Vec<Effect>,
    pub(crate) failure: Option<Failure>,
    /// The memory that is charged for this entry, its ancestors and the node's earlier starts.
    pub(crate) retained_bytes: usize,
}

impl Entry {
    /// Creates the entry of an input that has not been handled yet.
    pub(crate) fn new(
        start: Arc<Start>,
        parent: Option<&Arc<Self>>,
        clock: ClockReading,
        input: Input,
    ) -> Self {
        let at_us = clock.monotonic_us().max(parent.map_or(0, |parent| parent.at_us));
        let budget = start.program.budget();
        let (work_fuel, event_fuel) = parent.map_or((budget.work.max, budget.events.max), |parent| {
            let elapsed_us = at_us.saturating_sub(parent.at_us);
            (
                budget.work.refill(parent.work_fuel, elapsed_us),
                budget.events.refill(parent.event_fuel, elapsed_us),
            )
        });
        let mut hasher = DefaultHasher::new();
        let origin = (&start.program, &start.id, &start.node_ids, start.seed);
        (parent.map(|parent| parent.hash).ok_or(origin), clock, &input).hash(&mut hasher);
        Self {
            retained_bytes: parent.map_or(start.retained_bytes, |parent| parent.retained_bytes),
            start,
            parent: parent.cloned(),
            children: Mutex::default(),
            input,
            hash: hasher.finish(),
            clock,
            at_us,
            fuel_before: work_fuel.min(budget.max_per_input),
            work_fuel,
            event_fuel,
            effects: Vec::new(),
            failure: None,
        }
    }

    /// Records the result of handling the input, and charges for it.
    pub(crate) fn record(&mut self, outcome: InputResult) {
        let InputResult { mut effects, input_bytes, output_bytes, fuel, mut failure } = outcome;
        self.retained_bytes += limits::retained_bytes(input_bytes, output_bytes, effects.len());
        if self.retained_bytes > MAX_RETAINED_BYTES {
            failure.get_or_insert(FailureKind::TooMuchRetained.into());
        }
        let budget = self.start.program.budget();
        let used = self.fuel_before - fuel;
        self.work_fuel -= used + output_bytes as i64 * budget.per_output_byte;
        self.event_fuel -=
            used.min(SMALL_INPUT_FUEL) + budget.per_input + effects.len() as i64 * budget.per_effect;
        // Only a program that had the whole allowance for this input is suspected of a loop.
        if fuel < 0 && self.fuel_before == budget.max_per_input {
            failure = Some(match self.start.program.is_binary() {
                true => FailureKind::Binary(Stop::BusyLoop).into(),
                false => Failure { kind: FailureKind::TooSlow, line: failure.and_then(|it| it.line) },
            });
        } else if self.work_fuel < 0 {
            failure = Some(FailureKind::TooMuchWork.into());
        } else if self.event_fuel < 0 {
            failure = Some(FailureKind::TooManyEvents.into());
        }
        if failure.is_some() {
            effects.retain(|effect| matches!(effect, Effect::Log(_)));
        }
        effects.shrink_to_fit();
        self.effects = effects;
        self.failure = failure;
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

#[cfg(test)]
mod tests {
    use super::*;

    /// Simulates bursts of inputs that each need `fuel` and send one message, for up to 30 s. Returns the first failure
    /// and the number of inputs before it.
    fn first_failure(
        program: &Program,
        burst: u64,
        interval_us: u64,
        fuel: i64,
    ) -> Option<(FailureKind, u64)> {
        let (id, node_ids, program) = (String::new(), Vec::new(), program.clone());
        let start = Arc::new(Start { seed: 0, id, node_ids, program, retained_bytes: 0 });
        let mut parent = None;
        (0..burst * 30_000_000 / interval_us).find_map(|index| {
            let at_us = index / burst * interval_us;
            let mut entry =
                Entry::new(start.clone(), parent.as_ref(), at_us.into(), Input::Timer("0".into()));
            let send = Effect::Send {
                src: None,
                dest: String::new(),
                kind: String::new(),
                is_reply: false,
                body: "".into(),
            };
            let fuel = (entry.fuel_before - fuel).max(-1);
            entry.record(InputResult {
                effects: vec![send],
                input_bytes: 0,
                output_bytes: 0,
                fuel,
                failure: None,
            });
            let failure = entry.failure.clone();
            parent = Some(Arc::new(entry));
            Some((failure?.kind, index))
        })
    }

    #[test]
    fn large_messages_are_allowed_and_loops_are_stopped_soon() {
        for (program, endless) in [
            (Program::new(""), FailureKind::TooSlow),
            (Program::binary(""), FailureKind::Binary(Stop::BusyLoop)),
        ] {
            // A hub gets a set of 1,000 numbers from 24 peers, ten times a second, and parses each several times.
            assert_eq!(first_failure(&program, 24, 100_000, 1_000_000), None);
            assert_eq!(first_failure(&program, 1, 1_000, i64::MAX), Some((endless, 0)));
            let small_loop = first_failure(&program, 10, 1_000, SMALL_INPUT_FUEL);
            assert!(matches!(small_loop, Some((FailureKind::TooManyEvents, ..1_500))), "{small_loop:?}");
            // Each of these handlers would end, so none is called a loop.
            let overload = first_failure(&program, 1, 1_000, 15_000_000);
            assert!(matches!(overload, Some((FailureKind::TooMuchWork, ..10))), "{overload:?}");
        }
    }
}
