//! Plays an exercise's stored solution once, and records its moves, what each waits for, and how long they take.
//!
//! An attempt uses the record to stop playback where the solution acts, and to give a wrong move as much time as the
//! right one needs.

use faultscope_core::NodeId;
use faultscope_framework::run::predicate::Predicate;
use faultscope_framework::run::session::{CursorPosition, Session};
use faultscope_sim::Action;

use crate::LessonErrorKind;
use crate::language::condition::Span;
use crate::language::moves::Actor;
use crate::language::scope::Bindings;
use crate::lesson::model::Goal;
use crate::lesson::player::Player;

/// The stored solution, as it plays in the lesson's run.
#[derive(Default)]
pub(crate) struct Solution {
    pub(crate) moves: Vec<SolutionMove>,
    /// The virtual time from the start to the last move, in microseconds.
    pub(crate) moves_us: u64,
    /// The virtual time from the last move to the goal, in microseconds.
    pub(crate) effects_us: u64,
    /// The indices of the goal's misses that apply before one of the moves. They describe an unfinished attempt
    /// rather than a mistake.
    pub(super) unfinished_misses: Vec<usize>,
}

/// One action of a solution, with the waits before it.
pub(crate) struct SolutionMove {
    /// The conditions to wait for, in order.
    pub(crate) cues: Vec<Predicate>,
    /// Whether the run advances while the solution waits for them.
    pub(crate) is_delayed: bool,
    pub(crate) action: Action,
}

impl Solution {
    /// Plays the goal's solution from the start of the exercise. With a seed other than the lesson's it may fail,
    /// and then only the moves before the failure are known.
    pub(super) fn play(goal: &Goal, player: &Player, session: &mut Session) -> Self {
        let start = session.cursor_position();
        let mut bindings = player.bindings().to_vec();
        let mut recorder = SolutionRecorder {
            goal,
            start_step: start.step,
            lesson_actions: session.run().actions().len(),
            session,
            bindings: Vec::new(),
            cues: Vec::new(),
            last_move: start,
            solution: Self::default(),
        };
        for instruction in &goal.solution {
            recorder.bindings.clone_from(&bindings);
            // The move after a failed wait is still offered, unless it needs a name that the wait binds.
            if instruction.execute(&mut recorder, &mut bindings).is_err() && instruction.is_move() {
                break;
            }
        }
        let SolutionRecorder { session, last_move, mut solution, .. } = recorder;
        if goal.wait().execute(session, &mut bindings).is_ok() {
            solution.effects_us = session.now_us().saturating_sub(last_move.now_us);
        }
        solution.moves_us = last_move.now_us.saturating_sub(start.now_us);
        solution
    }
}

/// A session that records the moves of a goal's solution.
struct SolutionRecorder<'a> {
    goal: &'a Goal,
    session: &'a mut Session,
    /// The step after which the exercise starts.
    start_step: u64,
    /// The number of actions in the lesson's own run.
    lesson_actions: usize,
    bindings: Bindings,
    /// What the solution has waited for since its last move.
    cues: Vec<Predicate>,
    /// The position after that move, or else the start.
    last_move: CursorPosition,
    solution: Solution,
}

impl Actor for SolutionRecorder<'_> {
    fn session(&self) -> &Session {
        self.session
    }

    fn apply(&mut self, actions: &[Action]) -> Result<(), LessonErrorKind> {
        // The learner applies one action at a time.
        for action in actions {
            let session = &*self.session;
            let misses = &self.goal.misses;
            let attempt = Span {
                session,
                run: session.run(),
                state: session.state(),
                start_step: self.start_step,
                moves: session.run().actions().get(self.lesson_actions..).unwrap_or_default(),
                bindings: self.bindings.clone(),
            };
            self.solution
                .unfinished_misses
                .extend((0..misses.len()).filter(|&it| misses[it].holds(&attempt)));
            let cues = std::mem::take(&mut self.cues);
            let is_delayed = session.cursor_position() != self.last_move;
            self.session.apply(std::slice::from_ref(action))?;
            self.solution.moves.push(SolutionMove { cues, is_delayed, action: action.clone() });
            self.last_move = self.session.cursor_position();
        }
        Ok(())
    }

    fn play_until(&mut self, predicate: &Predicate) -> Option<Option<NodeId>> {
        self.cues.push(predicate.clone());
        self.session.play_until(predicate)
    }
}
