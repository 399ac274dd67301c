//! Finds the moment at which the stored solution would make its next move.
//!
//! A *cue* is a condition for which the solution waits. In `until message Commit; do crash.n1`, the cue of the crash is
//! that a Commit is sent. A learner cannot act at such an instant unaided, so playback stops there.

use faultscope_framework::run::predicate::Predicate;
use faultscope_framework::run::session::{CursorPosition, Session};
use faultscope_sim::{Action, ScheduledAction, SimState, Step, World};

use crate::exercise::Exercise;
use crate::exercise::solution::SolutionMove;
use crate::is_free_action;

/// The conditions that the solution waits for before its next move.
pub(super) struct Cues {
    /// The move that follows them.
    action: Action,
    pending: Vec<Predicate>,
    /// The position at which the latest of the others held.
    position: CursorPosition,
}

/// The solution's next move, and the position at which its last cue held.
pub(super) struct CuedMove {
    pub(super) position: CursorPosition,
    pub(super) action: Action,
}

impl Cues {
    /// Starts to follow the cues at `position`, where `moves` have led to `state`. Returns `None` if the learner can
    /// make none of the solution's further moves.
    pub(super) fn new(
        exercise: &Exercise,
        session: &Session,
        moves: &[ScheduledAction],
        state: &SimState,
        position: CursorPosition,
    ) -> Option<Self> {
        let next = next_move(exercise, moves, &state.world)?;
        let mut cues = Self { action: next.action.clone(), pending: next.cues.clone(), position };
        cues.skip_satisfied(session, state);
        Some(cues)
    }

    /// Returns whether every cue has held.
    pub(super) const fn is_finished(&self) -> bool {
        self.pending.is_empty()
    }

    /// Returns the next move, if every cue has held in a run of `steps` steps that ends at `end_us`.
    pub(super) fn finish(mut self, steps: u64, end_us: u64) -> Option<CuedMove> {
        self.pass_time(steps, end_us);
        if self.is_finished() {
            Some(CuedMove { position: self.position, action: self.action })
        } else {
            None
        }
    }

    /// Removes the leading cues that hold in `state`, which is the state at `position`.
    fn skip_satisfied(&mut self, session: &Session, state: &SimState) {
        while let Some(cue) = self.pending.first() {
            let holds = match cue.time_us() {
                Some(at_us) => at_us <= self.position.now_us,
                None => cue.holds(session, state, None).is_some(),
            };
            if !holds {
                break;
            }
            self.pending.remove(0);
        }
    }

    /// Removes the leading cues that wait for a time up to `now_us`, by which `steps` steps have been executed.
    fn pass_time(&mut self, steps: u64, now_us: u64) {
        while let Some(at_us) = self.pending.first().and_then(Predicate::time_us)
            && at_us <= now_us
        {
            self.position = CursorPosition { step: steps, now_us: at_us.max(self.position.now_us) };
            self.pending.remove(0);
        }
    }

    /// Takes note of the next step, which led to `state`.
    pub(super) fn observe(&mut self, session: &Session, state: &SimState, step: &Step) {
        self.pass_time(step.number - 1, step.at_us.saturating_sub(1));
        let Some(cue) = self.pending.first().filter(|cue| cue.time_us().is_none()) else { return };
        if !state.is_within_action() && cue.holds(session, state, Some(step)).is_some() {
            self.position = CursorPosition { step: step.number, now_us: step.at_us };
            self.pending.remove(0);
            self.skip_satisfied(session, state);
        }
    }
}

/// Returns the solution's first move that the learner has yet to make and still can, if there is one.
///
/// Moves are matched by verb only, so that playback stops alike after a right move and a wrong one.
fn next_move<'a>(
    exercise: &'a Exercise,
    moves: &[ScheduledAction],
    world: &World,
) -> Option<&'a SolutionMove> {
    let mut made: Vec<&str> = moves.iter().map(|scheduled| scheduled.action.verb()).collect();
    let repairs = exercise.repairs(world);
    for next in &exercise.solution.moves {
        let verb = next.action.verb();
        if let Some(index) = made.iter().position(|other| *other == verb) {
            made.swap_remove(index);
            continue;
        }
        let is_possible = if is_free_action(verb) && !exercise.goal.allows(verb) {
            repairs.iter().any(|repair| repair.verb() == verb)
        } else {
            exercise.remaining(verb, moves, world) > 0
        };
        if is_possible {
            return Some(next);
        }
    }
    None
}
