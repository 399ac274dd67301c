//! The logic of the diagram.

pub mod batching;
pub mod damage;
pub mod geometry;
pub mod gesture;
pub mod hotspots;
pub mod popover;
