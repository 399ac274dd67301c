//! Localised strings generated from `two_generals.i18n`.

use faultscope_protocol::byzantine::two_generals::{Message, Note, Params};

include!(concat!(env!("OUT_DIR"), "/two_generals/two_generals.rs"));
