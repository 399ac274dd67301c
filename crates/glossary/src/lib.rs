//! Derives the glossary and the search index from the labs and their lessons, for the CLI and the site generator.

mod error;
mod index;
mod terms;

pub use error::GlossaryError;
pub use index::search_index;
pub use terms::{ParsedLesson, Term, english_form, lessons, terms};
