//! The language that lessons, puzzles, narrators and blocks share.
//!
//! [`moves`] has the instructions, such as `do crash.n1`, and [`condition`] the tests of a run. Both may use the names that
//! `as NAME` binds. [`settings`] reads `set` lines, and a [`sentence`] is text with markup and filled placeholders.

pub mod condition;
pub mod ignored_actions;
pub(crate) mod linked_actions;
pub mod moves;
pub(crate) mod name_colors;
pub(crate) mod perspective;
pub(crate) mod placeholders;
pub(crate) mod scope;
pub mod sentence;
pub mod settings;
pub(crate) mod syntax;
pub(crate) mod unused_names;
