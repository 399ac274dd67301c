//! Evaluates the current step's goal against the reader's run, and plays and verifies its stored solution.

use faultscope_framework::run::playback::{CursorTransition, Pace};
use faultscope_framework::run::predicate::Predicate;
use faultscope_framework::run::session::{CursorPosition, Session};
use faultscope_lab::Lab;
use faultscope_lab::i18n::LocalizedString;

use super::{Player, rewind};
use crate::language::moves::first_match;
use crate::lesson::model::{Goal, GoalStatus, Lesson, Referee};
use crate::{LessonError, LessonErrorKind, MAX_UNTIL_STEPS, is_free_action};

impl Player {
    /// Returns whether the run matches the lesson's up to the current step, with all other actions coming
    /// later.
    pub(crate) fn has_lesson_prefix(&self, session: &Session) -> bool {
        self.checkpoints.last().is_none_or(|checkpoint| {
            let reader_actions = session.run().actions().strip_prefix(&checkpoint.run.actions[..]);
            reader_actions.is_some_and(|reader_actions| {
                reader_actions.iter().all(|scheduled| scheduled.time >= checkpoint.earliest_action)
            })
        })
    }

    /// Evaluates the current goal, if any, from the lesson's position up to the session's cursor.
    pub fn evaluate_goal(&self, session: &Session) -> Option<GoalStatus> {
        self.evaluate_goal_from(session, 0)
    }

    /// Evaluates the goal, skipping steps before `checked_until`, which were already checked. Rechecking long
    /// runs is slow.
    pub(crate) fn evaluate_goal_from(&self, session: &Session, checked_until: u64) -> Option<GoalStatus> {
        let goal = self.goal()?;
        let checkpoint = self.checkpoints.last()?;
        let condition = self.goal_condition()?;
        let usage = self.goal_usage(session);
        // Stop at the cursor so that the status does not reveal the future.
        let until_us = checkpoint.position.now_us.saturating_add(goal.within_us);
        let last = session.run().steps_until(until_us).min(session.step());
        let from = checkpoint.position.step.max(checked_until.min(last));
        let reached = first_match(session, &condition, from, last).map(|(step, _)| step);
        let is_expired = session.now_us() > until_us;
        let has_altered_start = !self.has_lesson_prefix(session);
        let objection = match reached {
            Some(step) if self.referee.is_some() => {
                self.objection(session, session.run().state_after(step).world.now_us())
            }
            _ => None,
        };
        Some(GoalStatus { reached, is_expired, has_altered_start, objection, usage })
    }

    /// Returns a copy of the session at `step`, without the reader's later moves.
    pub(crate) fn session_at(&self, session: &Session, step: u64) -> Option<Session> {
        let mut then = session.fork();
        then.seek_step(step);
        let position = then.cursor_position();
        let count = then.state().actions_applied().max(self.checkpoints.last()?.run.actions.len());
        then.rewrite(session.run().actions().get(..count)?.to_vec()).ok()?;
        then.go_to(position, u64::MAX);
        Some(then)
    }

    /// Sets the referee, who may disqualify a run that reaches a goal.
    pub(crate) fn set_referee(&mut self, referee: Option<Referee>) {
        self.referee = referee;
    }

    /// Returns the referee's objection to a run that reached the current goal at `at_us`.
    pub(crate) fn objection(&self, session: &Session, at_us: u64) -> Option<LocalizedString> {
        let referee = self.referee?;
        let condition = self.goal_condition()?;
        let property = condition.properties().next()?;
        referee(session, property, at_us)
    }

    /// Returns the condition that reaches the current goal, if there is one.
    pub(crate) fn goal_condition(&self) -> Option<Predicate> {
        self.goal()?.condition.resolve(self.bindings()).ok()
    }

    /// Returns each verb that the current goal allows or the reader has used, with its used and allowed counts.
    pub(crate) fn goal_usage(&self, session: &Session) -> Vec<(String, u32, u32)> {
        let Some((goal, checkpoint)) = self.goal().zip(self.checkpoints.last()) else { return Vec::new() };
        let actions = session.run().actions().iter().skip(checkpoint.run.actions.len());
        let mut usage: Vec<(String, u32, u32)> =
            goal.allowed.iter().map(|(verb, allowed)| (verb.clone(), 0, *allowed)).collect();
        for scheduled in actions {
            let verb = scheduled.action.verb();
            let cost = goal.cost(&scheduled.action, session.run().config());
            match usage.iter_mut().find(|(listed, ..)| *listed == verb) {
                Some((_, count, _)) => *count += cost,
                None if is_free_action(verb) => {}
                None => usage.push((verb.to_owned(), cost, 0)),
            }
        }
        usage
    }

    /// Verifies a lesson by playing every step and every goal's solution.
    ///
    /// # Errors
    /// Returns the first failure.
    pub fn verify(lab: &'static Lab, lesson: &Lesson) -> Result<(), LessonError> {
        let (mut session, mut player) = Self::new(lab, lesson)?;
        while player.next(&mut session)? {
            player.verify_goal(&session)?;
        }
        Ok(())
    }

    /// Verifies the current goal, if any, on copies of the session.
    ///
    /// # Errors
    /// Returns [`LessonError`] if the solution misses the goal, or the goal is reached without any action.
    pub fn verify_goal(&self, session: &Session) -> Result<(), LessonError> {
        let Some(goal) = self.goal() else { return Ok(()) };
        self.verify_goal_needs_action(session)?;
        let until_us = session.now_us().saturating_add(goal.within_us);
        let mut solved = session.fork();
        self.play_solution(goal, &mut solved)?;
        solved.advance(until_us, MAX_UNTIL_STEPS);
        if self.evaluate_goal(&solved).is_some_and(|status| status.is_achieved()) {
            Ok(())
        } else {
            Err(LessonError::new(goal.line, LessonErrorKind::SolutionFails))
        }
    }

    /// Verifies on a copy of the session that the goal requires an action.
    ///
    /// # Errors
    /// Returns [`LessonError`] if the step has no goal, or the goal is reached without any action.
    pub fn verify_goal_needs_action(&self, session: &Session) -> Result<(), LessonError> {
        let line = self.step().map_or(self.lesson.run_line, |step| step.line);
        let goal = self.goal().ok_or(LessonError::new(line, LessonErrorKind::Missing("goal")))?;
        let mut idle = session.fork();
        idle.advance(session.now_us().saturating_add(goal.within_us), MAX_UNTIL_STEPS);
        if self.evaluate_goal(&idle).is_some_and(|status| status.is_achieved()) {
            return Err(LessonError::new(goal.line, LessonErrorKind::TrivialGoal));
        }
        Ok(())
    }

    /// Applies the stored solution from the current step and returns its transition, or `None` if there is no
    /// goal. The reader's attempt is kept as a branch.
    ///
    /// # Errors
    /// Returns [`LessonError`] if the solution fails.
    pub fn solve(&mut self, session: &mut Session) -> Result<Option<CursorTransition>, LessonError> {
        let Some(goal) = self.goal() else { return Ok(None) };
        self.restore(session)?;
        let from = session.cursor_position();
        let waypoints = self.play_solution(goal, session)?;
        self.solution_actions = session.run().actions().to_vec();
        let transition = CursorTransition::new(session, from, &waypoints, Pace::Slow);
        rewind(session, from);
        Ok(Some(transition))
    }

    /// Returns a copy of the session in which the current goal's solution, if there is a goal, has reached it.
    ///
    /// # Errors
    /// Returns [`LessonError`] if the solution fails.
    pub fn solved_session(&self, session: &Session) -> Result<Session, LessonError> {
        let mut solved = session.fork();
        self.restore(&mut solved)?;
        if let Some(goal) = self.goal() {
            self.play_solution(goal, &mut solved)?;
        }
        Ok(solved)
    }

    /// Plays the solution until the goal is reached, and returns the waypoints.
    fn play_solution(&self, goal: &Goal, session: &mut Session) -> Result<Vec<CursorPosition>, LessonError> {
        let mut bindings = self.bindings().to_vec();
        let mut waypoints = Vec::new();
        let start = session.step();
        for instruction in &goal.solution {
            instruction.execute(session, &mut bindings)?;
            waypoints.push(session.cursor_position());
        }
        // The goal may be an event that has already happened, such as the last move itself.
        let condition =
            goal.condition.resolve(&bindings).map_err(|kind| LessonError::new(goal.reach_line, kind))?;
        if first_match(session, &condition, start, session.step()).is_none() {
            goal.wait().execute(session, &mut bindings)?;
            waypoints.push(session.cursor_position());
        }
        Ok(waypoints)
    }
}
