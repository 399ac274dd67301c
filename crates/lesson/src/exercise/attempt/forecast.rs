//! Simulates ahead from a move, a slice at a time, to find where playback must stop and why.
//!
//! A [`Forecast`] works in two phases, each of which may take several frames:
//!
//! 1. It plays the run to the time limit without any further move. If that reaches the goal, the exercise is solved. Otherwise
//!    it chooses a *pause*: the moment at which the stored solution would move next, or else the end of the move's effects.
//! 2. It searches for further moves that reach the goal from there: first the rest of the solution, and then any others. If a
//!    search succeeds, playback stops at the pause for the learner's next move. If all fail, the move was a miss, and playback
//!    goes on until its effects have been shown.

use faultscope_core::NodeId;
use faultscope_framework::run::pacing::{CursorTransition, last_effect};
use faultscope_framework::run::predicate::PredicateMatcher;
use faultscope_framework::run::session::{CursorPosition, Session};
use faultscope_sim::{Action, Run, Step};

use super::LONG_US;
use super::cues::{CuedMove, Cues};
use super::search::{CHUNK_STEPS, MoveSearch, Reachability, is_event};
use crate::MAX_UNTIL_STEPS;
use crate::exercise::Exercise;

/// The number of times that the learner can let time pass before the time limit expires, at most.
const MAX_WAITS: u64 = 10;
/// A wait for a timer is named only if it lasts at least the time limit divided by this.
const NAMED_WAIT_DIVISOR: u64 = 100;

/// The reason why playback stops.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum StopReason {
    /// The exercise starts here.
    Ready,
    /// The stored solution acts at such a moment, or playing on would leave too little time.
    Turn,
    /// The effects have ended, and a further move may reach the goal.
    Settled,
    Solved,
    /// Neither waiting nor any further move reaches the goal.
    Missed,
    /// The time limit has been reached.
    Expired,
    /// The run has an action that the exercise does not allow, as an edited link may.
    Invalid,
}

impl StopReason {
    pub(super) const fn is_miss(self) -> bool {
        matches!(self, Self::Missed | Self::Expired | Self::Invalid)
    }
}

/// The next stop of playback.
pub(super) struct Plan {
    pub(super) stop: CursorPosition,
    /// The end of the animation. Only routine events follow it, and playback jumps over them.
    pub(super) last_shown: CursorPosition,
    pub(super) outcome: StopReason,
    /// The longest wait for a timer before the stop. Naming every wait would make the status flicker.
    pub(super) wait: Option<Wait>,
    /// Whether the attempt is open only because there were too many moves to try.
    pub(super) is_undecided: bool,
}

impl Plan {
    pub(super) const fn new(stop: CursorPosition, outcome: StopReason) -> Self {
        Self { stop, last_shown: stop, outcome, wait: None, is_undecided: false }
    }
}

/// A time with only routine events, which ends when a timer causes a note or a write.
#[derive(Clone, Copy)]
pub(super) struct Wait {
    length_us: u64,
    pub(super) end: CursorPosition,
    pub(super) node: NodeId,
    pub(super) name: &'static str,
}

impl Wait {
    /// Returns the wait since `last_event`, if `step` is a timer that ends one.
    fn ended_by(step: &Step, last_event: CursorPosition) -> Option<Self> {
        if step.writes == 0 && step.notes.is_empty() {
            return None;
        }
        Some(Self {
            length_us: step.at_us.saturating_sub(last_event.now_us),
            end: CursorPosition { step: step.number, now_us: step.at_us },
            node: step.node?,
            name: step.timer?,
        })
    }
}

/// The search for the next stop.
pub(super) struct Forecast {
    /// A copy of the learner's run, without further moves.
    run: Run,
    /// The position after the learner's last move or wait.
    from: CursorPosition,
    /// Whether the learner chose to let time pass, in which case the stop must be later than `from`.
    has_waited: bool,
    cues: Option<Cues>,
    /// The last effect that is not routine.
    settled: CursorPosition,
    /// The last step that was not routine traffic, or else `from`.
    last_event: CursorPosition,
    /// The waits that were longer than every earlier one, in order.
    waits: Vec<Wait>,
    /// Where the goal is reached without a further move, if it is.
    reached: Option<CursorPosition>,
    /// The searches for further moves that reach the goal, each with the plan for its success. The last runs first.
    searches: Vec<(MoveSearch, Plan)>,
    /// The plan if every search fails.
    miss: Option<Plan>,
}

impl Forecast {
    pub(super) fn new(exercise: &Exercise, session: &Session, has_waited: bool) -> Box<Self> {
        let mut run = session.run().clone();
        let mut from = session.cursor_position();
        run.rewind(from.step);
        let moves = exercise.moves(session);
        // A link may have moves after its cursor.
        while !moves.is_empty() && run.has_pending_action() && run.play(exercise.deadline_us()) {
            from = CursorPosition { step: run.len(), now_us: run.head().world.now_us() };
        }
        let cues = Cues::new(exercise, session, exercise.moves_in(&run), run.head(), from);
        Box::new(Self {
            run,
            from,
            has_waited,
            cues,
            settled: last_effect(session, exercise.deadline_us().saturating_sub(session.now_us())).max(from),
            last_event: from,
            waits: Vec::new(),
            reached: None,
            searches: Vec::new(),
            miss: None,
        })
    }

    /// Simulates about `max_steps` steps. Returns the plan once it is known.
    pub(super) fn advance(&mut self, exercise: &Exercise, session: &Session, max_steps: u64) -> Option<Plan> {
        let mut plan = if self.searches.is_empty() {
            let end_us = self.simulate(exercise, session, max_steps)?;
            self.decide(exercise, session, end_us)?
        } else {
            self.advance_search(exercise, session, max_steps)?
        };
        while let Some(stop) = self.earlier_stop(exercise, session, &plan) {
            plan = Plan::new(stop, StopReason::Missed);
        }
        plan.wait = self.waits.iter().rfind(|wait| wait.end <= plan.stop).copied();
        Some(plan)
    }

    /// Continues the current search for further moves. Returns the plan once a search succeeds or the last one ends.
    fn advance_search(&mut self, exercise: &Exercise, session: &Session, max_steps: u64) -> Option<Plan> {
        let (search, _) = self.searches.last_mut()?;
        let reachability = search.advance(exercise, session, max_steps)?;
        let (_, pause) = self.searches.pop()?;
        if reachability == Reachability::Reachable {
            return Some(pause);
        }
        if !self.searches.is_empty() {
            return None;
        }
        // A search that gave up counts in the learner's favour, unless the lesson says that the attempt is hopeless.
        if reachability == Reachability::Unknown
            && !exercise.is_dead_end(session, &self.run, &self.run.state_after(pause.stop.step))
        {
            return Some(Plan { is_undecided: true, ..pause });
        }
        self.miss.take()
    }

    /// Returns a stop halfway through the playback of a miss, if that playback would be long and one of the lesson's
    /// `dead-end` lines already applies there.
    fn earlier_stop(&self, exercise: &Exercise, session: &Session, plan: &Plan) -> Option<CursorPosition> {
        let stop = self.position_at(self.from.now_us.midpoint(plan.last_shown.now_us));
        let is_better = plan.outcome == StopReason::Missed
            && stop.now_us > self.from.now_us
            && exercise.is_dead_end(session, &self.run, &self.run.state_after(stop.step))
            && CursorTransition::to_last_effect(session, plan.last_shown).moving_us() > LONG_US;
        is_better.then_some(stop)
    }

    /// Simulates without further moves. Once that is finished, returns the virtual time up to which the run is
    /// known, in microseconds.
    fn simulate(&mut self, exercise: &Exercise, session: &Session, max_steps: u64) -> Option<u64> {
        let mut goal = PredicateMatcher::new(&exercise.condition, session);
        for _ in 0..max_steps.div_ceil(CHUNK_STEPS) {
            let played = self.run.play_with_observer(exercise.deadline_us(), CHUNK_STEPS, |state, step| {
                let here = CursorPosition { step: step.number, now_us: step.at_us };
                if self.reached.is_none()
                    && goal.holds(state, Some(step)).is_some()
                    && !state.is_within_action()
                {
                    self.reached = Some(here);
                }
                if let Some(cues) = &mut self.cues {
                    cues.observe(session, state, step);
                }
                if let Some(wait) = Wait::ended_by(step, self.last_event) {
                    let least_us = exercise.goal.within_us / NAMED_WAIT_DIVISOR;
                    if wait.length_us > self.waits.last().map_or(least_us, |longest| longest.length_us) {
                        self.waits.push(wait);
                    }
                }
                if is_event(exercise, step) {
                    self.last_event = here;
                }
            });
            if played < CHUNK_STEPS || self.reached.is_some() {
                return Some(exercise.deadline_us());
            }
            // Grading gives up at the same point.
            if self.run.len() >= exercise.start.step + MAX_UNTIL_STEPS {
                return Some(self.run.head().world.now_us().saturating_sub(1));
            }
        }
        None
    }

    /// Chooses the stop, or starts the search for further moves on which it depends.
    fn decide(&mut self, exercise: &Exercise, session: &Session, end_us: u64) -> Option<Plan> {
        if let Some(reached) = self.reached {
            return Some(Plan::new(reached, StopReason::Solved));
        }
        let has_next_move = self.cues.is_some();
        let cued = self.cues.take().and_then(|cues| cues.finish(self.run.len(), end_us));
        // A learner who has chosen to wait must not be stopped again at once.
        let cued = cued.filter(|cued| cued.position != self.from || !self.has_waited);
        let pause = match &cued {
            // Even if the solution no longer works, the learner should see a command's messages leave.
            Some(cued) if cued.position == self.from => {
                Plan::new(self.departure(exercise, session, end_us).unwrap_or(self.from), StopReason::Turn)
            }
            Some(cued) => Plan::new(cued.position, StopReason::Turn),
            None => self.pause(exercise, end_us),
        };
        if pause.outcome == StopReason::Expired {
            return Some(pause);
        }
        let stop = pause.stop;
        let miss = self.plan_miss(exercise, stop, end_us);
        let world = self.run.state_after(stop.step).world;
        let search = if has_next_move || exercise.has_budget(exercise.moves(session), &world) {
            MoveSearch::of_all_moves(&self.run, stop, end_us)
        } else {
            let repairs = exercise.repairs(&world);
            if repairs.is_empty() {
                return Some(miss);
            }
            MoveSearch::of_repairs(&self.run, stop, end_us, repairs)
        };
        self.searches.push((search, pause));
        self.miss = Some(miss);
        if let Some(CuedMove { position, action }) = cued {
            for turn in self.turns(exercise, session, position, end_us) {
                let search = MoveSearch::of_solution(&self.run, turn, end_us, action.clone());
                self.searches.push((search, Plan::new(turn, StopReason::Turn)));
            }
        }
        None
    }

    /// Returns the plan for the case that no further move from `pause` reaches the goal.
    fn plan_miss(&self, exercise: &Exercise, pause: CursorPosition, end_us: u64) -> Plan {
        let earliest = pause.max(self.settled);
        // A wrong move gets as long as the right one needs, so that the feedback describes its full result.
        let mut judged_us = self.from.now_us + exercise.solution.effects_us;
        if earliest.now_us.max(judged_us) == self.from.now_us {
            // The learner must see that nothing comes of the move.
            judged_us += exercise.solution.moves_us;
        }
        let judged = self.position_at(judged_us.min(end_us));
        Plan { last_shown: self.settled, ..Plan::new(earliest.max(judged), StopReason::Missed) }
    }

    /// Returns the positions at which playback may stop for the move that the solution makes at `cue`, in order.
    /// It stops at the last from which the solution still works, so that the learner sees as much as is safe.
    fn turns(
        &self,
        exercise: &Exercise,
        session: &Session,
        cue: CursorPosition,
        end_us: u64,
    ) -> Vec<CursorPosition> {
        let mut turns = vec![cue];
        if cue == self.from {
            turns.extend(self.departure(exercise, session, end_us));
            if turns.iter().all(|turn| *turn < self.settled)
                && self.pause(exercise, end_us).outcome == StopReason::Settled
                && CursorTransition::to_last_effect(session, self.settled).moving_us() <= LONG_US
            {
                turns.push(self.settled);
            }
        }
        turns
    }

    /// If the last move is a command, which shows nothing by itself, returns the position at which the messages that
    /// it sends are on their way.
    fn departure(&self, exercise: &Exercise, session: &Session, end_us: u64) -> Option<CursorPosition> {
        let is_command = matches!(exercise.moves(session).last()?.action, Action::Command { .. });
        let now_us = self.from.now_us + session.world().network().latency.range_us.start / 2;
        (is_command && now_us < end_us).then(|| self.position_at(now_us))
    }

    /// Chooses the stop for a learner who can still reach the goal, if the solution does not determine it.
    fn pause(&self, exercise: &Exercise, end_us: u64) -> Plan {
        let settled = self.settled;
        let left_us = end_us.saturating_sub(self.from.now_us);
        let solution_us = exercise.solution.moves_us + exercise.solution.effects_us;
        // A learner with moves left needs time for them. Playback may use half of the time that the solution can spare,
        // or else a quarter of all that is left.
        let latest_us = self.from.now_us + (left_us.saturating_sub(solution_us) / 2).max(left_us / 4);
        let earliest_us = if self.has_waited {
            self.from.now_us + exercise.goal.within_us.div_ceil(MAX_WAITS)
        } else if settled == self.from {
            // The learner must see that nothing comes of the move.
            (self.from.now_us + exercise.solution.moves_us).min(latest_us)
        } else {
            self.from.now_us
        };
        let pause_us = settled.now_us.min(latest_us).max(earliest_us);
        if self.has_waited && pause_us >= end_us {
            return Plan::new(self.position_at(end_us), StopReason::Expired);
        }
        let stop = if pause_us == settled.now_us { settled } else { self.position_at(pause_us) };
        Plan::new(stop, if pause_us < settled.now_us { StopReason::Turn } else { StopReason::Settled })
    }

    fn position_at(&self, now_us: u64) -> CursorPosition {
        CursorPosition { step: self.run.steps_until(now_us).max(self.from.step), now_us }
    }
}
