//! The logic of the timeline.

pub mod marks;
pub mod scale;
