//! Chooses orders of the steps of readers and writers, and plays them in the lab.

use faultscope_practice::prelude::*;
use faultscope_protocol::cache::orders::{Faults, Move, Orders};
use faultscope_protocol::cache::{
    CACHE, CacheAside, Note, Operation, PRIMARY, Params, Role, State, Version, price,
};

use super::strings;

/// More orders than any question has.
const MAX_ORDERS: u64 = 2_000;
/// The time between two steps, within which the messages of the first arrive.
const STEP_US: u64 = 10_000;

/// A cluster whose readers and writers make one request each.
pub(super) struct Race {
    pub(super) params: Params,
    faults: Faults,
    pub(super) orders: Orders,
}

/// The end of one order.
pub(super) struct RaceResult {
    pub(super) cached: Option<Version>,
    /// The primary's version.
    pub(super) current: Version,
    /// Names the step that decided what the cache holds.
    pub(super) explanation: Text,
    pub(super) run: Simulation<CacheAside>,
    pub(super) replay: Replay,
}

impl Race {
    pub(super) fn new(params: Params, faults: Faults) -> Result<Self, Rejection> {
        let orders = Orders::explore(&params, faults, MAX_ORDERS).ok().or_reject()?;
        Ok(Self { params, faults, orders })
    }

    /// Returns the orders that end stale, or else all others, shuffled.
    pub(super) fn shuffled(&self, generator: &mut Generator, is_stale: bool) -> Vec<Vec<Move>> {
        let all = (0..self.orders.counts().orders).map(|index| self.orders.get(index));
        let mut orders = Vec::from_iter(all.filter(|order| order.1 == is_stale).map(|order| order.0));
        generator.shuffle(&mut orders);
        orders
    }

    /// Returns a sentence that lists a writer's steps.
    pub(super) fn program(&self) -> Text {
        let steps = self.params.strategy.program().iter().map(|operation| operation.keyword());
        text!(strings::PROGRAM, steps = Vec::from_iter(steps).join(" → "))
    }

    /// Returns a step's chip, in the colour of its node.
    pub(super) fn chip(&self, step: Move, label: impl Localize) -> Item {
        let tint = match self.params.role(step.node) {
            Role::Reader | Role::Writer => Tint::owner(usize::from(step.node.number() - 1)),
            _ => Tint::Neutral,
        };
        Item::chip(label, tint)
    }

    pub(super) fn play(&self, generator: &mut Generator, order: &[Move]) -> Result<RaceResult, Rejection> {
        let Params { strategy, readers, writers, has_replica, .. } = self.params;
        let (variant, replica) = (strategy.id(), if has_replica { "on" } else { "off" });
        let spec = format!("{variant};readers={readers};writers={writers};replica={replica};automatic=off");
        let mut run: Simulation<CacheAside> = generator.simulate(&spec)?;
        let (start, mut explanation) = (run.position(), Text::default());
        for (index, &Move { node, operation }) in order.iter().enumerate() {
            let (before, is_eviction) = (run.position(), operation == Operation::Evict);
            run.act(format!("do.{node}.{}", if is_eviction { "evict" } else { "next" }))?;
            run.run_for(STEP_US)?;
            run.steps_since(before, |_, step| {
                if let Some(text) = step.notes().find_map(|&note| explain(note, &order[..index], node)) {
                    explanation = text;
                }
            });
            if self.faults.has_crash && operation == Operation::Commit {
                run.act(Action::crash(node))?;
            }
        }
        let state = |id| Some(&run.world().node(id)?.machine()?.state);
        let (Some(State::Store(store)), Some(State::Database(primary))) = (state(CACHE), state(PRIMARY))
        else {
            return Err(Rejection::Invalid(format!("`{spec}` has no cache or no primary")));
        };
        let (cached, current) = (store.price(), primary.stable.version);
        let mut outcome = RaceResult { cached, current, explanation, replay: run.replay(start), run };
        if outcome.is_stale() {
            outcome.explanation =
                text!(strings::STALE, cause = outcome.explanation, current = price(current));
        }
        Ok(outcome)
    }
}

impl RaceResult {
    pub(super) fn is_stale(&self) -> bool {
        self.cached.is_some_and(|cached| cached < self.current)
    }
}

/// Explains the step that `node` takes after those in `earlier`, as if it were the last to write to the cache. Returns
/// `None` if the note is not about such a write.
fn explain(note: Note, earlier: &[Move], node: NodeId) -> Option<Text> {
    let step = earlier.len() + 1;
    let (template, version) = match note {
        Note::Stored { version, .. } => (strings::STORED, version?),
        Note::Refused { version, .. } => (strings::REFUSED, version?),
        Note::Ignored { version, .. } => (strings::IGNORED, version?),
        Note::Deleted { .. } | Note::Evicted => return Some(text!(strings::EMPTIED, step)),
        _ => return None,
    };
    let source = earlier.iter().rposition(|it| it.node == node)? + 1;
    Some(text!(template, step, value = price(version), source))
}
