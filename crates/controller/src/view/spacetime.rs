//! The logic of the space-time diagram.

pub mod gesture;
pub mod window;
