//! The logic of the home page.

pub mod cards;
pub mod preview;
