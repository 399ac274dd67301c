//! The logic of the diagram.

pub mod batching;
pub mod damage;
pub mod geometry;
mod gesture;
pub mod popover;
pub mod surface;
