//! The editors of *Your case*.

pub(crate) mod clients;
pub(crate) mod positions;
mod server_list;
mod strings;

use faultscope_practice::setup::Editor;

/// The lab's editors. The first is the default.
pub static EDITORS: &[Editor] = &[positions::EDITOR, server_list::EDITOR];
