//! Finds the fenced `faultscope` blocks of a Markdown file, reads them as `static/js/fault-scope.js` does, and draws their
//! first frames. Errors are in English.

mod attributes;
mod block;
mod fences;
mod still;

pub use self::attributes::split_attribute;
pub use self::block::{BlockContent, FencedBlock, FileReader, read_blocks};
pub use self::fences::{blocks, is_markdown};
pub use self::still::{measure, play_to, stills};
