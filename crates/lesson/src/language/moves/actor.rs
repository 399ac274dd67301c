//! What executing an instruction needs of a run, and how a plain session provides that.

use faultscope_core::NodeId;
use faultscope_framework::run::predicate::{Predicate, PredicateMatcher};
use faultscope_framework::run::session::Session;
use faultscope_sim::{Action, SimState};

use super::InstructionContext;
use crate::{LessonErrorKind, MAX_UNTIL_STEPS, MAX_UNTIL_US};

/// The number of steps replayed at a time.
const CHUNK_STEPS: u64 = 256;

/// A run in which moves are made: a lesson's session, or a simulated user's page.
///
/// By default, it refuses the instructions that [`InstructionContext::Lesson`] lacks.
pub trait Actor {
    /// Returns the run, with its cursor at the present.
    fn session(&self) -> &Session;

    /// Applies actions as one move.
    ///
    /// # Errors
    /// Returns why the run rejects them.
    fn apply(&mut self, actions: &[Action]) -> Result<(), LessonErrorKind>;

    /// Plays until a predicate holds. Returns `None` if it does not within the actor's limits; the inner option is the
    /// node that satisfied it.
    fn play_until(&mut self, predicate: &Predicate) -> Option<Option<NodeId>>;

    /// Gives a viewer time to see the present state, without taking a step.
    fn show_state(&mut self) {}

    /// Presses the button with this id.
    ///
    /// # Errors
    /// Fails if there is no such button now.
    fn press(&mut self, _id: &str) -> Result<(), LessonErrorKind> {
        Err(InstructionContext::Lesson.unknown_verb("press"))
    }

    /// Changes a setting, or the variant, to a value that is written as in a run spec.
    ///
    /// # Errors
    /// Fails if the user could not make that change.
    fn set(&mut self, _key: &'static str, _value: &str) -> Result<(), LessonErrorKind> {
        Err(InstructionContext::Lesson.unknown_verb("set"))
    }

    /// Takes back the latest move.
    ///
    /// # Errors
    /// Fails if there is none.
    fn undo(&mut self) -> Result<(), LessonErrorKind> {
        Err(InstructionContext::Lesson.unknown_verb("undo"))
    }

    /// Plays until the narrator has told the effects of the latest move.
    ///
    /// # Errors
    /// Fails if the run does not come to rest.
    fn wait_for_rest(&mut self) -> Result<(), LessonErrorKind> {
        Err(LessonErrorKind::Syntax("wait TIME"))
    }
}

impl Actor for Session {
    fn session(&self) -> &Session {
        self
    }

    fn apply(&mut self, actions: &[Action]) -> Result<(), LessonErrorKind> {
        if has_waiting_action(self) {
            return Err(LessonErrorKind::ActsInThePast);
        }
        // Discard the search's lookahead so that the action does not fork a branch.
        self.discard_future();
        self.apply_actions(actions).map_err(LessonErrorKind::Run)
    }

    fn play_until(&mut self, predicate: &Predicate) -> Option<Option<NodeId>> {
        if let Some(at_us) = predicate.time_us() {
            let is_near = at_us.saturating_sub(self.now_us()) <= MAX_UNTIL_US;
            let has_arrived = at_us <= self.now_us() || (is_near && self.advance(at_us, MAX_UNTIL_STEPS));
            return has_arrived.then_some(None);
        }
        let start = self.step();
        let until_us = self.now_us().saturating_add(MAX_UNTIL_US);
        if let Some(node) = predicate.holds(self, &self.run().state_after(start), None) {
            return Some(node);
        }
        // Simulate a chunk ahead of the cursor, search it, and move the cursor only once the step is found.
        let mut from = start;
        while from < start + MAX_UNTIL_STEPS {
            if from >= self.len() && self.play_ahead(until_us, CHUNK_STEPS) == 0 {
                return None;
            }
            let last = self.len().min(from + CHUNK_STEPS);
            if let Some((step, node)) = next_match(self, predicate, from, last) {
                self.seek_step(step);
                return (self.now_us() <= until_us).then_some(node);
            }
            from = last;
        }
        None
    }
}

/// Returns whether an action is scheduled after the cursor. Acting earlier would drop it.
fn has_waiting_action(session: &Session) -> bool {
    let now_us = session.now_us();
    let steps = session.world().steps_at(session.now_us());
    session
        .run()
        .actions()
        .iter()
        .any(|scheduled| (scheduled.time.at_us, scheduled.time.after_steps) > (now_us, steps))
}

/// Finds the first step in `start..=last` at which a predicate holds, and the node that satisfies it.
pub fn first_match(
    session: &Session,
    predicate: &Predicate,
    start: u64,
    last: u64,
) -> Option<(u64, Option<NodeId>)> {
    let sim_state = session.run().state_after(start);
    match predicate.holds(session, &sim_state, None) {
        Some(node) => Some((start, node)),
        None => next_match(session, predicate, start, last),
    }
}

/// Finds the first step after `from`, up to `last`, at which a predicate holds.
fn next_match(
    session: &Session,
    predicate: &Predicate,
    from: u64,
    last: u64,
) -> Option<(u64, Option<NodeId>)> {
    let mut found = None;
    let mut matcher = PredicateMatcher::new(predicate, session);
    let mut first = from + 1;
    while found.is_none() && first <= last {
        let chunk_last = last.min(first + CHUNK_STEPS - 1);
        session.run().replay(first, chunk_last, |sim_state: &SimState, step| {
            // The nodes of a zone fail one step at a time, but at the same instant.
            if found.is_none()
                && let Some(node) = matcher.holds(sim_state, Some(step))
                && !sim_state.is_within_action()
            {
                found = Some((step.number, node));
            }
        });
        first = chunk_last + 1;
    }
    found
}
