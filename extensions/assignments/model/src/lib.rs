//! Assignments, hand-ins and grading, without I/O.
//!
//! An [`Assignment`] is a list of items that travels in a link. A [`TaskList`] resolves the items to tasks, each worth
//! one point. A student's [`Work`] holds a name and answers, but no seeds and no scores: seeds are derived, and a
//! [`Scorecard`] finds the scores by replay. A [`Gradebook`] does so for a class.
//!
//! Everything runs on the student's device, so checksums reveal damage and casual edits, not determined forgery.

mod assignment;
mod attempt;
mod csv;
mod error;
pub mod exercise;
mod gradebook;
mod grading;
mod hand_in;
mod lab_run;
mod limits;
mod mark;
mod name;
mod offer;
pub mod program;
mod route;
mod saved;
mod scorecard;
pub mod scorm;
mod strings;
mod task;
mod versions;
mod work;

pub use assignment::{Assignment, Item, ItemKind};
pub use attempt::{Answer, Attempt, TaskId};
pub use csv::{escape_controls, tab_separated};
pub use error::Error;
pub use gradebook::{Gradebook, MissedItem, RefusedFile, Row};
pub use hand_in::CompactWork;
pub use lab_run::Visit;
pub use limits::{MAX_FILE_BYTES, MAX_ITEMS};
pub use mark::{Mark, Points, Status};
pub use name::{Name, NameFinder};
pub use offer::Offer;
pub use route::AssignmentRoute;
pub use saved::SavedAssignments;
pub use scorecard::Scorecard;
pub use task::{LoadedItem, Task, TaskKind, TaskList};
pub use versions::VersionedSite;
pub use work::Work;
