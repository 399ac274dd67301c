//! What a student did at one task, at one time.

use std::fmt;

use faultscope_practice::Response;
use faultscope_sim::hash_text;
use serde::{Deserialize, Serialize};

/// The one-based numbers of an item and of a task within it.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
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

    /// Returns whether the student has seen the solution afterwards, so that the next attempt needs another seed.
    pub const fn ends_round(&self) -> bool {
        matches!(self, Self::Choices(_) | Self::Number(_) | Self::SolutionShown)
    }

    /// Returns whether it uses no attempt, so that a later answer replaces it.
    pub(crate) const fn is_provisional(&self) -> bool {
        matches!(self, Self::Program(_) | Self::Unfinished(_))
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

/// One attempt at a task. It never changes once it is made.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Attempt {
    /// The task.
    pub task: TaskId,
    /// The number of the task's solutions that the student had seen. It selects the [seed](crate::Work::seed).
    #[serde(default)]
    pub round: u8,
    /// The number of attempts at the task that the page knew to be used up. Version 1 of the format has none.
    #[serde(default)]
    pub number: u8,
    /// When it was made, in seconds since 1970, and later than every attempt at the task that the page knew of. It is 0 for
    /// an attempt from version 1 of the format.
    #[serde(default)]
    pub time_s: u32,
    /// A hash of the seed and the answer key, which shows whether the task has changed since. Version 1 of the format has none.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub key_hash: Option<u16>,
    /// What the student did.
    pub answer: Answer,
    /// For a program, the hashes of those that the student had submitted before it.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub replaces: Vec<u32>,
}

impl Attempt {
    /// Returns the hash by which a later program [replaces](Self::replaces) this one, if this is a program.
    pub(crate) fn program_hash(&self) -> Option<u32> {
        let Answer::Program(source) = &self.answer else { return None };
        Some(hash_text(source) as u32)
    }

    /// Returns whether `later` makes this provisional answer obsolete. Neither of two programs does so to the other unless it
    /// was submitted in the other's place.
    pub(crate) fn is_replaced_by(&self, later: &Self) -> bool {
        if self.task != later.task {
            return false;
        }
        match (&self.answer, &later.answer) {
            (Answer::Unfinished(old), Answer::Unfinished(new)) => {
                (self.time_s, old.len(), old) < (later.time_s, new.len(), new)
            }
            (Answer::Unfinished(_), Answer::Solved(_)) => true,
            (Answer::Program(_), Answer::Program(_)) => {
                self.time_s < later.time_s
                    && self.program_hash().is_some_and(|it| later.replaces.contains(&it))
            }
            _ => false,
        }
    }
}
