//! A student's attempts, and the seeds that they belong to.
//!
//! The attempts are a set that only grows, so copies from any tabs, devices and files merge in any order. A
//! [`Scorecard`](crate::Scorecard) decides which of them count.

use faultscope_sim::hash_text;

use crate::{Answer, Assignment, Attempt, Name, TaskId};

/// The number of equal attempts that namesakes are unlikely to have made, and no other, by the time of an update.
const MIN_SHARED_ATTEMPTS: usize = 3;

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

    /// Returns whether the work has this attempt, a dated copy of it, or one that replaces it.
    fn includes(&self, attempt: &Attempt) -> bool {
        // An undated miss or hint must stay ahead of the undated win that follows it.
        let is_undated = attempt.time_s == 0 && !matches!(attempt.answer, Answer::Missed | Answer::HintShown);
        let is_copy = |known: &Attempt| {
            is_undated
                && (known.task, known.round, &known.answer) == (attempt.task, attempt.round, &attempt.answer)
        };
        self.attempts.iter().any(|known| known == attempt || is_copy(known) || attempt.is_replaced_by(known))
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
            if self.has_answer_of(attempt) {
                continue;
            }
            let has_dated = self.attempts_at(attempt.task).iter().any(|known| known.time_s > 0);
            let time_s = if has_dated { self.next_time_s(attempt.task, 0) } else { 0 };
            self.insert(Attempt { time_s, ..attempt.clone() });
        }
    }

    /// Like [`Self::includes`], but any miss or hint stands for an undated one.
    fn has_answer_of(&self, attempt: &Attempt) -> bool {
        let is_copy = |known: &&Attempt| {
            attempt.time_s == 0 && known.answer == attempt.answer && known.round == attempt.round
        };
        self.includes(attempt) || self.attempts_at(attempt.task).iter().any(is_copy)
    }

    /// Returns whether this is `earlier`, or a continuation of it. An undated program may precede any other undated one.
    pub(crate) fn continues(&self, earlier: &Self) -> bool {
        let is_kept = |attempt: &Attempt| {
            let has_undated_program = self.attempts_at(attempt.task).into_iter().any(is_undated_program);
            self.has_answer_of(attempt) || is_undated_program(attempt) && has_undated_program
        };
        self.has_owner_of(earlier) && earlier.attempts.iter().all(is_kept)
    }

    /// Returns whether both are one person's. `is_provided` tells whether the page gives a program to every student. They are if
    ///
    /// - they share an attempt that was made at a recorded time;
    /// - one has all of the other, but for a program that was submitted again;
    /// - one has all undated attempts of the other, and those include a program of the student's own;
    /// - or both have the same undated attempts, and at least [`MIN_SHARED_ATTEMPTS`].
    pub(crate) fn has_common_origin(&self, other: &Self, is_provided: &dyn Fn(&str) -> bool) -> bool {
        let covers = |one: &Self, two: &Self| {
            let is_resubmitted =
                |it: &Attempt| is_undated_program(it) && !one.attempts_at(it.task).is_empty();
            !two.attempts.is_empty()
                && two.attempts.iter().all(|it| one.has_answer_of(it) || is_resubmitted(it))
        };
        let shares_attempt = self.attempts.iter().any(|it| it.time_s > 0 && other.attempts.contains(it));
        let has_undated_of = |one: &Self, two: &Self| two.undated().all(|it| one.has_answer_of(it));
        let is_own_program =
            |it: &Attempt| matches!(&it.answer, Answer::Program(source) if !is_provided(source));
        let descends = |one: &Self, two: &Self| {
            covers(one, two) || (has_undated_of(one, two) && two.undated().any(is_own_program))
        };
        let has_same_start = has_undated_of(self, other)
            && has_undated_of(other, self)
            && self.undated().count() >= MIN_SHARED_ATTEMPTS;
        self.has_owner_of(other)
            && (shares_attempt || has_same_start || descends(self, other) || descends(other, self))
    }

    /// Returns the attempts from version 1 of the hand-in's format.
    fn undated(&self) -> impl Iterator<Item = &Attempt> {
        self.attempts.iter().filter(|attempt| attempt.time_s == 0)
    }
}

const fn is_undated_program(attempt: &Attempt) -> bool {
    attempt.time_s == 0 && matches!(attempt.answer, Answer::Program(_))
}
