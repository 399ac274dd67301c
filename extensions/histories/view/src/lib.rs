//! Explains and draws the result of checking a history for linearizability.
//!
//! The history comes from a file, through `faultscope_history`, or from a run, through [`RunHistory`]. A
//! [`Report`] turns it and its verdict into sentences and a [`Picture`], for both the page and the CLI. A [`StoredReport`]
//! explains the verdict on a run of one of Maelstrom's other workloads.

mod picture;
mod report;
mod run;
mod stored;
mod strings;

pub use picture::{Picture, Window};
pub use report::{Origin, Report, describe_error};
pub use run::RunHistory;
pub use stored::{AnomalyText, StoredReport};
