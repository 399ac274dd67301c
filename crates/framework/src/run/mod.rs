//! Interactive runs: opening a run spec, playback, actions, branches and links.
//!
//! This layer does no rendering and no catalogue lookup. The caller supplies the lab.

pub mod buttons;
pub mod comparison;
pub mod end_time;
pub mod focus;
pub mod lesson_link;
pub mod link;
pub mod link_recovery;
pub mod move_log;
pub mod names;
pub mod opening;
pub mod pacing;
pub mod perspective;
pub mod playback;
pub mod predicate;
pub(crate) mod renaming;
pub mod session;
pub mod step_range;
pub mod vector_clock;
pub mod view;
