//! The owner of the work that a user's browser stores, without I/O.
//!
//! Each kind of work is declared once, as a [`Kind`]: a key, and a type whose [`Format`] says how it is stored and merged. A
//! [`Store`] does the rest. It reads the device before every change, so that tabs do not overwrite each other, holds what
//! the device refuses, and moves everything in and out of a [`ProgressFile`].
//!
//! Every release of the site shares the same storage, so a key and its format never change their meaning.

mod document;
mod file;
mod kind;
mod preference;
mod store;

pub use document::{Document, Version};
pub use file::{FileError, ProgressFile};
pub use kind::{Format, Kind, Registration, Stored};
pub use preference::Preference;
pub use store::{Device, Store};
