//! The editors of *Your case*, the panel in which a user types a ring of their own.
//!
//! - `positions` takes the small rings of exercises, such as `A: 10, B: 40, C: 75`.
//! - `server_list` takes the servers of a real system, or its config.
//! - `clients` computes where real libraries and proxies put keys, for `server_list` and the command-line tool.

pub(crate) mod clients;
pub(crate) mod positions;
mod server_list;
mod strings;

use faultscope_practice::setup::Editor;

/// The lab's editors. The first is the default.
pub static EDITORS: &[Editor] = &[positions::EDITOR, server_list::EDITOR];
