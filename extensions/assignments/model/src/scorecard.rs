//! One student's work and the marks that replaying it gives.
//!
//! The replay proceeds in bounded steps, and is the same for the student, the teacher and the CLI.

use std::sync::Arc;

use faultscope_practice::Question;

use crate::grading::Grading;
use crate::{Answer, Attempt, Error, LoadedItem, Mark, Points, Status, TaskKind, TaskList, Work};

/// A student's work, graded incrementally. Tasks are named by their index in [`TaskList::tasks`].
pub struct Scorecard {
    list: Arc<TaskList>,
    work: Work,
    gradings: Vec<Grading>,
    /// The time that the next attempt gets, in seconds since 1970.
    now_s: u32,
}

impl Scorecard {
    /// Prepares to grade `work`.
    ///
    /// # Errors
    /// Returns [`Error::Foreign`] if it belongs to another assignment.
    pub fn new(list: Arc<TaskList>, work: Work) -> Result<Self, Error> {
        if work.assignment != list.assignment {
            return Err(Error::Foreign(work.assignment.title().to_owned()));
        }
        let gradings = list.tasks.iter().map(|task| Grading::new(task, &work)).collect();
        Ok(Self { list, work, gradings, now_s: 0 })
    }

    /// Sets the time of the following attempts, in seconds since 1970.
    pub const fn set_time(&mut self, now_s: u32) {
        self.now_s = now_s;
    }

    /// Returns the assignment's tasks.
    pub const fn list(&self) -> &Arc<TaskList> {
        &self.list
    }

    /// Returns the work.
    pub const fn work(&self) -> &Work {
        &self.work
    }

    /// Grades one question or simulates one run. Returns `false` if nothing was left to do.
    pub fn step(&mut self) -> bool {
        // Every task starts before any continues, so that a slow program does not delay the other marks.
        let waiting = self.gradings.iter().position(|it| it.mark().is_none() && !it.is_running());
        let Some(task) = waiting.or_else(|| self.gradings.iter().position(Grading::is_running)) else {
            return false;
        };
        self.gradings[task].step(&self.list.tasks[task], &self.work);
        true
    }

    /// Returns a task's mark, once it has been graded.
    pub fn mark(&self, task: usize) -> Option<&Mark> {
        self.gradings.get(task)?.mark()
    }

    /// Returns the attempts at a task that count, oldest first. They are complete once the task has been graded.
    pub fn counted_attempts(&self, task: usize) -> &[Attempt] {
        self.gradings.get(task).map(Grading::counted).unwrap_or_default()
    }

    /// Returns the answer that a task's mark is for. While that is not known, returns the latest.
    pub(crate) fn marked_answer(&self, task: usize) -> Option<&Answer> {
        let latest = self.work.attempts_at(self.list.tasks.get(task)?.id).pop();
        let is_verified = self.mark(task).is_some_and(|mark| mark.status != Status::Unverified);
        let attempt = if is_verified { self.counted_attempts(task).last() } else { latest };
        Some(&attempt?.answer)
    }

    /// Returns whether a task has an answer or a program that does not count, because it was done in two places.
    pub fn has_conflict(&self, task: usize) -> bool {
        self.gradings.get(task).is_some_and(Grading::has_conflict)
    }

    /// Returns the number of a graded task's solutions that the student has seen.
    pub(crate) fn round(&self, task: usize) -> usize {
        self.gradings.get(task).map_or(0, Grading::round)
    }

    /// Returns an item's score, once it has been graded.
    pub fn item_points(&self, item: &LoadedItem) -> Option<Points> {
        item.tasks.clone().map(|task| Some(self.mark(task)?.points)).sum()
    }

    /// Returns the number of an item's tasks that the student has not attempted.
    pub fn unattempted_count(&self, item: &LoadedItem) -> usize {
        self.list.tasks[item.tasks.clone()]
            .iter()
            .filter(|task| self.work.attempts_at(task.id).is_empty())
            .count()
    }

    /// Returns the total score, once everything has been graded.
    pub fn points(&self) -> Option<Points> {
        self.list.items.iter().map(|item| self.item_points(item)).sum()
    }

    /// Returns the zero-based number of the attempt that the student may make now. A program can always be replaced, and
    /// an attempt that cannot be verified is not used up.
    pub fn next_attempt(&self, index: usize) -> Option<usize> {
        let task = self.list.tasks.get(index)?;
        if matches!(task.kind, TaskKind::Challenge(..)) {
            return Some(0);
        }
        let is_open = self.mark(index)?.status != Status::Right && self.round(index) < task.max_rounds();
        is_open.then(|| self.gradings[index].used_count())
    }

    /// Returns whether a task is right or has no attempts left.
    pub fn is_task_finished(&self, task: usize) -> bool {
        self.mark(task).is_some_and(|mark| mark.status == Status::Right || self.next_attempt(task).is_none())
    }

    /// Returns whether every task is finished.
    pub fn is_finished(&self) -> bool {
        (0..self.gradings.len()).all(|task| self.is_task_finished(task))
    }

    /// Generates the question of a zero-based attempt. Returns `None` unless the task is a skill's.
    pub fn question(&self, task: usize, attempt: usize) -> Option<Question> {
        let task = self.list.tasks.get(task)?;
        task.pose(self.work.seed(task.id, attempt)).ok()?.1
    }

    /// Records the [next attempt](Self::next_attempt) and starts grading it. Returns `false` if there is none.
    pub fn submit(&mut self, index: usize, answer: Answer) -> bool {
        let Some(number) = self.next_attempt(index) else { return false };
        let task = &self.list.tasks[index];
        let round = self.round(index);
        let Ok((key_hash, _)) = task.pose(self.work.seed(task.id, round)) else { return false };
        let mut replaces = Vec::new();
        for earlier in self.work.attempts_at(task.id) {
            for hash in earlier.replaces.iter().copied().chain(earlier.program_hash()) {
                replaces.retain(|known| *known != hash);
                replaces.push(hash);
            }
        }
        let time_s = self.work.next_time_s(task.id, self.now_s);
        let key_hash = Some(key_hash);
        let (round, number) = (round as u8, number as u8);
        self.work.insert(Attempt { task: task.id, round, number, time_s, key_hash, answer, replaces });
        self.regrade(index);
        true
    }

    /// Adds another copy of the work, such as another tab's, and starts grading the tasks that change. Returns whether any do.
    pub fn merge(&mut self, other: &Work) -> bool {
        let old = self.work.clone();
        self.work.merge(other);
        for (index, task) in self.list.clone().tasks.iter().enumerate() {
            if old.attempts_at(task.id) != self.work.attempts_at(task.id) {
                self.regrade(index);
            }
        }
        old != self.work
    }

    fn regrade(&mut self, index: usize) {
        let task = &self.list.tasks[index];
        self.gradings[index] = Grading::new(task, &self.work);
        self.gradings[index].step(task, &self.work);
    }
}
