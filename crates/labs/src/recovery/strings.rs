//! Localised strings generated from `recovery.i18n`.

use faultscope_protocol::recovery::{Message, Note, Order, Reply};

include!(concat!(env!("OUT_DIR"), "/recovery/recovery.rs"));
