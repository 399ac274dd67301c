//! A student's attempts, and the seeds that they belong to.
//!
//! The attempts are a set that only grows, so copies from any tabs, devices and files merge in any order. A
//! [`Scorecard`](crate::Scorecard) decides which of them count.

use faultscope_sim::hash_text;

use crate::{Answer, Assignment, Attempt, Name, TaskId};

/// Everything that one student has done for one assignment.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Work {
    /// The assignment.
    pub assignment: Assignment,
    /// The student.
    pub name: Name,
    /// The attempts, ordered by task and then as they were made.
    pub attempts: Vec<Attempt>,
}

impl Work {
    /// Starts an assignment.
    pub const fn new(assignment: Assignment, name: Name) -> Self {
        Self { assignment, name, attempts: Vec::new() }
    }

    /// Returns the attempts at a task, whether they count or not, oldest first.
    pub fn attempts_at(&self, task: TaskId) -> Vec<&Attempt> {
        self.attempts.iter().filter(|attempt| attempt.task == task).collect()
    }

    /// Returns the seed of a [round](Attempt::round). Never show it to the student, who could open it in *Practice*.
    pub fn seed(&self, task: TaskId, round: usize) -> u64 {
        hash_text(&format!("{}/{}/{task}/{round}", self.assignment.id(), self.name.key()))
    }

    /// Returns whether both are by the same student and for the same assignment.
    pub fn has_owner_of(&self, other: &Self) -> bool {
        self.name == other.name && self.assignment == other.assignment
    }

    /// Adds an attempt, and removes the provisional answers that it replaces.
    pub(crate) fn insert(&mut self, attempt: Attempt) {
        if self.includes(&attempt) {
            return;
        }
        self.attempts.retain(|known| !known.is_replaced_by(&attempt));
        // An unfinished game follows the hint that it was played with. Of two attempts without a time, the known one stays first.
        let position = |it: &Attempt| (it.task, it.round, it.answer.is_provisional(), it.time_s);
        let index = self.attempts.partition_point(|known| position(known) <= position(&attempt));
        self.attempts.insert(index, attempt);
    }

    /// Returns whether the work has this attempt, or one that replaces it.
    fn includes(&self, attempt: &Attempt) -> bool {
        self.attempts.iter().any(|known| known == attempt || attempt.is_replaced_by(known))
    }

    /// Returns the time of an attempt at `task` that is made now, by a clock that may be behind another device's.
    pub(crate) fn next_time_s(&self, task: TaskId, now_s: u32) -> u32 {
        let latest_s = self.attempts_at(task).iter().map(|attempt| attempt.time_s).max().unwrap_or(0);
        now_s.max(latest_s.saturating_add(1))
    }

    /// Adds the attempts of `other`. Work of another student or assignment is ignored.
    pub fn merge(&mut self, other: &Self) {
        if self.has_owner_of(other) {
            for attempt in &other.attempts {
                self.insert(attempt.clone());
            }
        }
    }

    /// Adds the attempts of a tab that still runs a release without times. Those that are new were made after the known ones.
    pub(crate) fn merge_as_later(&mut self, undated: &Self) {
        for attempt in &undated.attempts {
            let is_dated_copy = |it: &&Attempt| it.round == attempt.round && it.answer == attempt.answer;
            if self.includes(attempt) || self.attempts_at(attempt.task).iter().any(is_dated_copy) {
                continue;
            }
            let has_dated = self.attempts_at(attempt.task).iter().any(|known| known.time_s > 0);
            let time_s = if has_dated { self.next_time_s(attempt.task, 0) } else { 0 };
            self.insert(Attempt { time_s, ..attempt.clone() });
        }
    }

    /// Returns whether this is `earlier`, or a continuation of it. A program without a time may precede any other.
    pub(crate) fn continues(&self, earlier: &Self) -> bool {
        let is_kept = |attempt: &Attempt| {
            let is_resubmitted = is_undated_program(attempt) && !self.attempts_at(attempt.task).is_empty();
            is_resubmitted || self.includes(attempt)
        };
        self.has_owner_of(earlier) && earlier.attempts.iter().all(is_kept)
    }

    /// Returns whether both have an attempt that was made at the same recorded time, and so are one person's.
    pub(crate) fn has_common_origin(&self, other: &Self) -> bool {
        self.has_owner_of(other)
            && self.attempts.iter().any(|it| it.time_s > 0 && other.attempts.contains(it))
    }
}

const fn is_undated_program(attempt: &Attempt) -> bool {
    attempt.time_s == 0 && matches!(attempt.answer, Answer::Program(_))
}
