//! Finds the `faultscope` blocks and elements of a document, reads them as `static/js/fault-scope.js` does, runs their
//! checks and draws their stills. Errors are in English.

mod attributes;
mod block;
mod check_file;
mod elements;
mod fences;
mod outcome;
pub mod reader;
mod still;

pub use self::attributes::split_attribute;
pub use self::block::{BlockContent, Check, FencedBlock, FileReader, omitted_lab, read_blocks};
pub use self::check_file::attach_checks;
pub use self::fences::is_document;
pub use self::outcome::{BlockEnding, PlayedBlock};
pub use self::still::{measure, play_to, stills};
