//! A student's answers, and the seeds that they belong to.
//!
//! A seed is a hash of the assignment's id, the student's name, the task and the attempt. Each attempt has a
//! fingerprint of what was asked, so changing a skill makes older answers unverifiable rather than wrong.

use std::fmt;

use faultscope_practice::Response;
use faultscope_sim::hash_text;
use serde::{Deserialize, Serialize};

use crate::{Assignment, Name};

/// The one-based numbers of an item and of a task within it.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct TaskId(pub u8, pub u8);

impl fmt::Display for TaskId {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "{}.{}", self.0, self.1)
    }
}

/// What a student did in one attempt.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
pub enum Answer {
    /// Selected the choices with these zero-based indices.
    Choices(Vec<u16>),
    /// Entered a number.
    Number(u64),
    /// Reached the goal of an exercise in the run with this spec.
    Run(String),
    /// Missed an exercise's goal. Only the first miss is recorded.
    Missed,
    /// Wrote a program.
    Program(String),
    /// Viewed the solution instead of answering.
    SolutionShown,
    /// Had a puzzle's hint show a move. Only the first is recorded.
    HintShown,
    /// Won a puzzle with these [moves](faultscope_lesson::puzzle::format_moves). Its run would be many times as long.
    Solved(String),
    /// Made these moves in a puzzle, without winning yet. This uses no attempt: the next answer replaces it.
    Unfinished(String),
}

impl Answer {
    /// Returns the response to a question, if this is one.
    pub fn response(&self) -> Option<Response> {
        match self {
            Self::Choices(indices) => Some(Response::Choices(indices.iter().map(|&it| it.into()).collect())),
            Self::Number(number) => Some(Response::Number(*number)),
            _ => None,
        }
    }
}

impl From<Response> for Answer {
    fn from(response: Response) -> Self {
        match response {
            Response::Choices(indices) => Self::Choices(indices.iter().map(|&index| index as u16).collect()),
            Response::Number(number) => Self::Number(number),
        }
    }
}

/// One attempt at a task. Its number is its position among the attempts at that task, so none can be skipped.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Attempt {
    /// The task.
    pub task: TaskId,
    /// A hash of the seed and of what was asked. It reveals neither the seed nor the answer.
    pub fingerprint: u32,
    /// What the student did.
    pub answer: Answer,
}

/// Everything that one student has done for one assignment.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Work {
    /// The assignment.
    pub assignment: Assignment,
    /// The student.
    pub name: Name,
    /// The attempts, oldest first.
    pub attempts: Vec<Attempt>,
}

impl Work {
    /// Starts an assignment.
    pub const fn new(assignment: Assignment, name: Name) -> Self {
        Self { assignment, name, attempts: Vec::new() }
    }

    /// Returns the attempts at a task, oldest first.
    pub fn attempts_at(&self, task: TaskId) -> Vec<&Attempt> {
        self.attempts.iter().filter(|attempt| attempt.task == task).collect()
    }

    /// Returns the seed of a zero-based attempt. Never show it to the student, who could open it in *Practice*.
    pub fn seed(&self, task: TaskId, attempt: usize) -> u64 {
        hash_text(&format!("{}/{}/{task}/{attempt}", self.assignment.id(), self.name.key()))
    }

    /// Returns how often the student has viewed a task's solution. Each time replaces an exercise's seed.
    pub(crate) fn solutions_shown(&self, task: TaskId) -> usize {
        self.attempts_at(task).iter().filter(|attempt| attempt.answer == Answer::SolutionShown).count()
    }

    /// Returns whether both are by the same student and for the same assignment.
    pub fn has_owner_of(&self, other: &Self) -> bool {
        self.name == other.name && self.assignment == other.assignment
    }

    /// Adds the attempts of `other` that follow the known ones. A known attempt is never undone, so an older copy cannot
    /// take back a wrong answer. Only programs and unfinished puzzles, which use no attempt, are replaced. Work of
    /// another student or assignment is ignored.
    pub fn merge(&mut self, other: &Self) {
        if !self.has_owner_of(other) {
            return;
        }
        for attempt in &other.attempts {
            let is_behind = other.attempts_at(attempt.task).len() < self.attempts_at(attempt.task).len();
            self.attempts.retain(|known| {
                let is_replaceable = matches!(known.answer, Answer::Program(_) | Answer::Unfinished(_));
                known.task != attempt.task || other.attempts.contains(known) || is_behind || !is_replaceable
            });
            let known = self.attempts_at(attempt.task);
            let all = other.attempts_at(attempt.task);
            if all.starts_with(&known) && all.get(known.len()) == Some(&attempt) {
                self.attempts.push(attempt.clone());
            }
        }
    }

    /// Returns whether this is `earlier`, or a continuation of it.
    pub(crate) fn continues(&self, earlier: &Self) -> bool {
        let is_kept = |it: &Attempt| {
            let new = self.attempts_at(it.task);
            let old = earlier.attempts_at(it.task);
            new.len() >= old.len()
                && new
                    .iter()
                    .zip(&old)
                    .all(|(new, old)| new == old || matches!(old.answer, Answer::Unfinished(_)))
        };
        self.has_owner_of(earlier) && earlier.attempts.iter().all(is_kept)
    }
}
