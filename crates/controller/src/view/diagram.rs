//! The logic of the diagram.

pub mod batching;
pub mod geometry;
pub mod gesture;
pub mod popover;
