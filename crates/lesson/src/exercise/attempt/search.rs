//! Decides whether further moves can still reach a goal, by trying them on copies of the run.
//!
//! The search is limited. It tries the likeliest moves first and the others breadth-first, and rules the goal out
//! only if it tries all its candidates within the limit and every one fails.
//!
//! A [`Candidate`] is a move to make at one position of a run. A [`Trial`] makes it and plays on to the time limit. If
//! the goal does not come, the trial queues the candidates that could follow its move, so that longer sequences are
//! tried later. All work is counted in simulated steps, so that a search can be spread over frames and has the same
//! result on every device.

use std::collections::VecDeque;
use std::rc::Rc;

use faultscope_framework::run::predicate::PredicateMatcher;
use faultscope_framework::run::session::{CursorPosition, Session};
use faultscope_sim::{Action, ActionTime, Payload, Run, ScheduledAction, Step, StepKind};

use super::cues::{CuedMove, Cues};
use crate::exercise::Exercise;
use crate::is_free_action;
use crate::language::moves::has_effect;

/// The number of steps simulated between checks for the end of a simulation.
pub(super) const CHUNK_STEPS: u64 = 128;
/// The number of steps after which the search gives up, which takes about half a second of frames.
const MAX_SEARCH_STEPS: u64 = 160_000;
/// The cost of copying a run, in steps.
const COPY_STEPS: u64 = 24;
/// The cost of restoring an earlier state of a run, in steps.
const RESTORE_STEPS: u64 = 128;
/// The number of repairs above which there are too many orders to try.
const MAX_REPAIRS: usize = 5;
/// The gap between two repairs is the time left, divided by this.
const GAP_DIVISOR: u64 = 6;
/// The later times at which moves are tried, in 32nds of the time left.
const DELAYS: [u64; 4] = [1, 4, 12, 22];

/// What a search has established.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Reachability {
    /// A sequence of moves reaches the goal.
    Reachable,
    /// Every candidate has failed.
    Unreachable,
    /// There are too many candidates to try.
    Unknown,
}

/// The moves that a search tries.
#[derive(Clone, Copy, PartialEq, Eq)]
enum Scope {
    /// The rest of the stored solution, with each move at its cue.
    Solution,
    /// [`MoveSearch::repairs`] in every order, together or a while apart.
    Repairs,
    /// Every permitted move, at the solution's cue and at several times. If the limit allows, also after every
    /// event that is not routine.
    All,
}

/// A search over sequences of moves.
pub(super) struct MoveSearch {
    scope: Scope,
    repairs: Vec<Action>,
    /// The virtual time by which the goal must be reached, in microseconds.
    end_us: u64,
    /// The candidates, starting with the `likely` ones.
    queue: VecDeque<Candidate>,
    /// The number of likely candidates in the queue.
    likely: usize,
    /// Whether there were too many candidates, so that only the likely ones are tried.
    is_partial: bool,
    current: Option<Trial>,
    /// The work done so far, in simulated steps or their equivalent.
    steps: u64,
}

/// Moves to make at one position of a run.
struct Candidate {
    /// The run, simulated up to `position` and no further.
    run: Rc<Run>,
    position: CursorPosition,
    moves: Vec<Action>,
    /// The repairs that may follow, as a bit mask over [`MoveSearch::repairs`].
    remaining: u32,
}

/// A candidate that is being simulated.
struct Trial {
    /// The run before its first step in this trial.
    start: Run,
    run: Run,
    position: CursorPosition,
    remaining: u32,
    /// The positions after the candidate's moves and after each later event that is not routine.
    events: Vec<CursorPosition>,
    cues: Option<Cues>,
}

/// The result of simulating a part of a trial.
struct Chunk {
    /// The number of steps, which is less than [`CHUNK_STEPS`] if the trial has ended.
    played: u64,
    /// Whether the goal held at any of them.
    is_reached: bool,
}

impl MoveSearch {
    const fn new(scope: Scope, repairs: Vec<Action>, end_us: u64) -> Self {
        let queue = VecDeque::new();
        Self { scope, repairs, end_us, queue, likely: 0, is_partial: false, current: None, steps: 0 }
    }

    /// Starts to try the rest of the solution, whose next move is `action`, from `from` in `run`.
    pub(super) fn of_solution(run: &Run, from: CursorPosition, end_us: u64, action: Action) -> Self {
        let mut search = Self::new(Scope::Solution, Vec::new(), end_us);
        search.push_solution_move(run, from, action);
        search
    }

    fn push_solution_move(&mut self, run: &Run, position: CursorPosition, action: Action) {
        let run = Rc::new(run.fork(position.step));
        if has_effect(&action, &run.head().world) {
            self.queue.push_back(Candidate { run, position, moves: vec![action], remaining: 0 });
        }
    }

    /// Starts a search over all permitted moves from `from` in `run`, up to the virtual time `end_us`.
    pub(super) fn of_all_moves(run: &Run, from: CursorPosition, end_us: u64) -> Self {
        let mut search = Self::new(Scope::All, Vec::new(), end_us);
        let run = Rc::new(run.fork(from.step));
        search.queue.push_back(Candidate { run, position: from, moves: Vec::new(), remaining: 0 });
        search
    }

    /// Starts a search over `repairs` from `from` in `run`, which must be simulated up to `end_us`.
    pub(super) fn of_repairs(run: &Run, from: CursorPosition, end_us: u64, repairs: Vec<Action>) -> Self {
        let mut search = Self::new(Scope::Repairs, repairs, end_us);
        if search.repairs.len() > MAX_REPAIRS {
            search.is_partial = true;
            return search;
        }
        // A set of repairs is a bit mask, with one bit for each.
        let all = (1 << search.repairs.len()) - 1;
        search.push_subsets(run, from, all);
        // At later times, only each repair alone and all of them together are tried.
        for position in search.delayed_positions(run, from) {
            let run = Rc::new(run.fork(position.step));
            for applied in (1..=all).filter(|set: &u32| set.is_power_of_two() || *set == all) {
                search.push_repairs(&run, position, applied, 0);
            }
        }
        search
    }

    /// Returns the position at each of the [`DELAYS`] after `from`.
    fn delayed_positions(&self, run: &Run, from: CursorPosition) -> [CursorPosition; DELAYS.len()] {
        DELAYS.map(|delay| {
            let now_us = from.now_us + self.end_us.saturating_sub(from.now_us) * delay / 32;
            CursorPosition { step: run.steps_until(now_us).max(from.step), now_us }
        })
    }

    /// Queues each non-empty subset of the repairs in the bit mask `set`. The others remain for later.
    fn push_subsets(&mut self, run: &Run, position: CursorPosition, set: u32) {
        if set == 0 {
            return;
        }
        let run = Rc::new(run.fork(position.step));
        self.steps += RESTORE_STEPS;
        for applied in (1..=set).filter(|subset| subset & !set == 0) {
            self.push_repairs(&run, position, applied, set & !applied);
        }
    }

    /// Queues the repairs in the bit mask `applied` as one candidate.
    fn push_repairs(&mut self, run: &Rc<Run>, position: CursorPosition, applied: u32, remaining: u32) {
        let chosen = self.repairs.iter().enumerate().filter(|(index, _)| applied & (1 << index) != 0);
        let moves = chosen.map(|(_, action)| action.clone()).collect();
        self.queue.push_back(Candidate { run: run.clone(), position, moves, remaining });
    }

    /// Simulates about `max_steps` steps. Returns the result once the search has ended.
    pub(super) fn advance(
        &mut self,
        exercise: &Exercise,
        session: &Session,
        max_steps: u64,
    ) -> Option<Reachability> {
        let cost = u64::from(session.variant().step_cost(session.settings()).max(1));
        let last_step = self.steps + max_steps.div_ceil(cost);
        let limit = MAX_SEARCH_STEPS / cost;
        while self.steps < limit {
            if self.steps >= last_step {
                return None;
            }
            let Some(mut trial) = self.current.take() else {
                let Some(candidate) = self.queue.pop_front() else {
                    let result =
                        if self.is_partial { Reachability::Unknown } else { Reachability::Unreachable };
                    return Some(result);
                };
                self.likely = self.likely.saturating_sub(1);
                self.steps += COPY_STEPS;
                self.current = Some(Trial::new(candidate, exercise, session));
                continue;
            };
            let Chunk { played, is_reached } = trial.play_chunk(exercise, session, self.end_us);
            self.steps += played;
            if is_reached {
                return Some(Reachability::Reachable);
            }
            let is_due = self.scope == Scope::Solution && trial.cues.as_ref().is_some_and(Cues::is_finished);
            if played == CHUNK_STEPS && !is_due {
                self.current = Some(trial);
                continue;
            }
            if self.push_successors(trial, exercise, limit).is_none() {
                break;
            }
        }
        Some(Reachability::Unknown)
    }

    /// Queues the candidates that may follow a failed trial. Returns `None` if there are too many to list.
    fn push_successors(&mut self, trial: Trial, exercise: &Exercise, limit: u64) -> Option<()> {
        match self.scope {
            Scope::Solution => self.push_next_solution_move(trial),
            Scope::Repairs => self.push_remaining_repairs(&trial),
            Scope::All => self.push_next_moves(trial, exercise, limit)?,
        }
        Some(())
    }

    /// Queues the solution's move after a trial, if the trial has reached its cue.
    fn push_next_solution_move(&mut self, trial: Trial) {
        if let Some(cues) = trial.cues
            && let Some(CuedMove { position, action }) = cues.finish(trial.run.len(), self.end_us)
        {
            self.push_solution_move(&trial.run, position, action);
        }
    }

    /// Queues the repairs that a failed trial has left, a while after its own.
    fn push_remaining_repairs(&mut self, trial: &Trial) {
        let start_us = trial.position.now_us;
        let now_us = start_us + self.end_us.saturating_sub(start_us) / GAP_DIVISOR;
        let position = CursorPosition { step: trial.run.steps_until(now_us), now_us };
        self.push_subsets(&trial.run, position, trial.remaining);
    }

    /// Queues the moves that may follow a failed trial, as far as they can be tried within `limit` steps. Returns
    /// `None` if there are too many to list.
    fn push_next_moves(&mut self, trial: Trial, exercise: &Exercise, limit: u64) -> Option<()> {
        let Trial { mut start, run, position, events: mut moments, cues, .. } = trial;
        let made = exercise.moves_in(&run);
        let world = &run.head().world;
        if !exercise.has_budget(made, world) && exercise.repairs(world).is_empty() {
            return Some(());
        }

        // The number of further trials that fit within the limit, if each is as long as this one.
        let trial_steps = COPY_STEPS + run.len() - start.len();
        let room = (limit.saturating_sub(self.steps) / trial_steps) as usize;
        let choice_count = exercise.choices(made, world)?.len().max(1);
        if self.is_partial || self.queue.len() + (moments.len() + DELAYS.len()) * choice_count > room {
            // There is no time to try a move after every event.
            moments.truncate(1);
        }

        // A position before the trial's own move would discard that move.
        let first = *moments.first().unwrap_or(&position);
        let cue =
            cues.and_then(|cues| cues.finish(run.len(), self.end_us)).map(|cued| cued.position.max(first));
        for moment in self.distinct_delayed_positions(&run, position).into_iter().chain(cue) {
            insert_in_order(&mut moments, moment.max(first));
        }

        for position in moments {
            self.steps += COPY_STEPS + start.play_until(u64::MAX, position.step.saturating_sub(start.len()));
            let run = Rc::new(start.clone());
            for action in exercise.choices(made, &run.head().world)? {
                let is_likely = position == cue.unwrap_or(first)
                    && (is_free_action(action.verb())
                        || exercise.solution.moves.iter().any(|it| it.action == action));
                let candidate = Candidate { run: run.clone(), position, moves: vec![action], remaining: 0 };
                self.push_candidate(candidate, is_likely);
            }
        }

        // Later trials are shorter, so twice the estimate may still fit.
        self.is_partial |= self.queue.len() > 2 * room;
        if self.is_partial {
            self.queue.truncate(self.likely);
        }
        Some(())
    }

    /// Returns the delayed positions, of which only the latest is kept where no step lies between them. A partial
    /// search has none.
    fn distinct_delayed_positions(&self, run: &Run, from: CursorPosition) -> Vec<CursorPosition> {
        if self.is_partial {
            return Vec::new();
        }
        let mut delayed = self.delayed_positions(run, from).to_vec();
        delayed.reverse();
        delayed.dedup_by_key(|position| position.step);
        delayed
    }

    fn push_candidate(&mut self, candidate: Candidate, is_likely: bool) {
        if is_likely {
            self.likely += 1;
            self.queue.push_front(candidate);
        } else {
            self.queue.push_back(candidate);
        }
    }
}

/// Adds a position to a sorted list, unless it is there already.
fn insert_in_order(positions: &mut Vec<CursorPosition>, position: CursorPosition) {
    if !positions.contains(&position) {
        let index = positions.partition_point(|other| *other < position);
        positions.insert(index, position);
    }
}

impl Trial {
    fn new(candidate: Candidate, exercise: &Exercise, session: &Session) -> Self {
        let Candidate { run, position, moves, remaining } = candidate;
        let events = if moves.is_empty() { vec![position] } else { Vec::new() };
        let time = ActionTime { at_us: position.now_us, after_steps: 0 };
        let mut run = Rc::unwrap_or_clone(run);
        run.schedule_actions(moves.into_iter().map(|action| ScheduledAction { time, action }).collect());
        // If there are moves, the cues start after them.
        let cues = Cues::new(exercise, session, exercise.moves_in(&run), run.head(), position);
        Self { start: run.clone(), run, position, remaining, events, cues }
    }

    /// Simulates up to [`CHUNK_STEPS`] steps, no further than `end_us`, and records their events and cues.
    fn play_chunk(&mut self, exercise: &Exercise, session: &Session, end_us: u64) -> Chunk {
        let mut goal = PredicateMatcher::new(&exercise.condition, session);
        let mut is_reached = false;
        let played = self.run.play_with_observer(end_us, CHUNK_STEPS, |state, step| {
            is_reached |= goal.holds(state, Some(step)).is_some();
            if let Some(cues) = &mut self.cues {
                cues.observe(session, state, step);
            }
            if !state.is_within_action() && (self.events.is_empty() || is_event(exercise, step)) {
                let here = CursorPosition { step: step.number, now_us: step.at_us };
                // The first such step ends the candidate's own moves, so the solution's next cues count from here.
                if self.events.is_empty() {
                    self.cues = Cues::new(exercise, session, exercise.moves_in(&self.start), state, here);
                }
                self.events.push(here);
            }
        });
        Chunk { played, is_reached }
    }
}

/// Returns whether a move may have a different result after this step than before it, other than by its timing.
pub(super) fn is_event(exercise: &Exercise, step: &Step) -> bool {
    let is_notable = |body: &Payload| !exercise.routine_types.contains(&body.name());
    step.writes > 0
        || !step.notes.is_empty()
        || step.kind == StepKind::Reply
        || step.sent.iter().any(|message| is_notable(&message.body))
        || (step.message.is_some() && step.body.as_ref().is_some_and(is_notable))
}
