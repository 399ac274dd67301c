//! Localised strings generated from `two_generals.i18n`.

use faultscope_protocol::byzantine::two_generals::{Command, Message, Note, Params, Reply};

include!(concat!(env!("OUT_DIR"), "/two_generals/two_generals.rs"));
