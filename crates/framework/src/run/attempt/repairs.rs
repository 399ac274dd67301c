//! Decides whether free repairs can still reach a goal.
//!
//! The search tries every order of the repairs, each either together with the previous one or a while
//! after it. It also tries each repair, and all at once, at several later times.

use std::collections::VecDeque;
use std::rc::Rc;

use faultscope_sim::{Action, ActionTime, Run, ScheduledAction};

use crate::run::lesson::Exercise;
use crate::run::predicate::PredicateMatcher;
use crate::run::session::{CursorPosition, Session};

/// The number of steps simulated between checks for the end of a simulation.
pub(super) const CHUNK_STEPS: u64 = 128;
/// The number of steps after which the search gives up, which takes about half a second of frames.
const MAX_SEARCH_STEPS: u64 = 160_000;
/// The number of repairs above which there are too many orders to try.
const MAX_REPAIRS: usize = 5;
/// The gap between two repairs is the time left, divided by this.
const GAP_DIVISOR: u64 = 6;
/// The later times at which repairs are tried, in 32nds of the time left.
const DELAYS: [u64; 4] = [1, 4, 12, 22];

/// A breadth-first search over sequences of repairs.
pub(super) struct RepairSearch {
    repairs: Vec<Action>,
    /// The virtual time by which the goal must be reached, in microseconds.
    end_us: u64,
    queue: VecDeque<Candidate>,
    current: Option<Trial>,
    steps: u64,
}

/// A set of repairs to apply at one position of a run. Sets are bit masks over [`RepairSearch::repairs`].
struct Candidate {
    run: Rc<Run>,
    position: CursorPosition,
    applied: u32,
    /// The repairs that may follow.
    remaining: u32,
}

/// A candidate that is being simulated.
struct Trial {
    run: Run,
    position: CursorPosition,
    remaining: u32,
}

impl RepairSearch {
    /// Starts a search at `from` in `run`, which must be simulated up to `end_us`.
    pub(super) fn new(run: Run, from: CursorPosition, end_us: u64, repairs: Vec<Action>) -> Self {
        let mut search = Self { repairs, end_us, queue: VecDeque::new(), current: None, steps: 0 };
        if search.repairs.len() > MAX_REPAIRS {
            search.steps = MAX_SEARCH_STEPS;
            return search;
        }
        let (run, all) = (Rc::new(run), (1 << search.repairs.len()) - 1);
        search.push_subsets(&run, from, all);
        for delay in DELAYS {
            let now_us = from.now_us + end_us.saturating_sub(from.now_us) * delay / 32;
            let position = CursorPosition { step: run.steps_until(now_us).max(from.step), now_us };
            for applied in (1..=all).filter(|set: &u32| set.is_power_of_two() || *set == all) {
                search.queue.push_back(Candidate { run: run.clone(), position, applied, remaining: 0 });
            }
        }
        search
    }

    fn push_subsets(&mut self, run: &Rc<Run>, position: CursorPosition, set: u32) {
        for applied in (1..=set).filter(|subset| subset & !set == 0) {
            self.queue.push_back(Candidate {
                run: run.clone(),
                position,
                applied,
                remaining: set & !applied,
            });
        }
    }

    /// Simulates about `max_steps` steps. Returns `false` once every candidate has failed, and `true` if one
    /// succeeds or there are too many to rule that out.
    pub(super) fn advance(&mut self, exercise: &Exercise, session: &Session, max_steps: u64) -> Option<bool> {
        for _ in 0..max_steps.div_ceil(CHUNK_STEPS) {
            if self.steps >= MAX_SEARCH_STEPS {
                return Some(true);
            }
            self.steps += CHUNK_STEPS;
            let Some(mut trial) = self.current.take() else {
                let Some(candidate) = self.queue.pop_front() else { return Some(false) };
                self.current = Some(self.begin(&candidate));
                continue;
            };
            let (mut goal, mut is_reached) = (PredicateMatcher::new(&exercise.condition, session), false);
            let played = trial.run.play_with_observer(self.end_us, CHUNK_STEPS, |state, step| {
                is_reached |= goal.holds(state, Some(step)).is_some();
            });
            if is_reached {
                return Some(true);
            } else if played == CHUNK_STEPS {
                self.current = Some(trial);
            } else {
                let now_us =
                    trial.position.now_us + self.end_us.saturating_sub(trial.position.now_us) / GAP_DIVISOR;
                let position = CursorPosition { step: trial.run.steps_until(now_us), now_us };
                self.push_subsets(&Rc::new(trial.run), position, trial.remaining);
            }
        }
        None
    }

    fn begin(&self, candidate: &Candidate) -> Trial {
        let Candidate { position, applied, remaining, .. } = *candidate;
        let time = ActionTime { at_us: position.now_us, after_steps: 0 };
        let chosen = self.repairs.iter().enumerate().filter(|(index, _)| applied >> index & 1 == 1);
        let mut run = candidate.run.fork(position.step);
        run.schedule_actions(
            chosen.map(|(_, action)| ScheduledAction { time, action: action.clone() }).collect(),
        );
        Trial { run, position, remaining }
    }
}
