//! Practice questions whose answer key is the simulator.
//!
//! A [`Skill`] turns a seed into a [`Question`]. It runs a [`Simulation`] to an interesting moment, copies what a
//! student needs to know into a [`Figure`], and continues the run to find the [`Answer`]. A question is plain data in
//! every language, so the page, the exports and the tests all read the same facts.
//!
//! This crate knows no protocol. The skills themselves are in `faultscope_skills`.

pub mod export;
pub mod figure;
mod link;
mod marking;
mod picture;
mod question;
mod simulation;
mod skill;
mod strings;
pub mod text;

pub use figure::Figure;
pub use link::PracticeLink;
pub use marking::{ChoiceState, Feedback, Remark, Response};
pub use picture::{Picture, draw_choice_state};
pub use question::{Answer, Choice, Question, Replay};
pub use simulation::Simulation;
pub use skill::{GenerateError, Generator, OrReject, Rejection, STREAK_TO_COMPLETE, Skill, require};
pub use text::Text;
