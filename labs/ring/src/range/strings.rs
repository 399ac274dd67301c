//! Localised strings generated from `range.i18n`.

use faultscope_protocol::ring::{FIRST_ORDER, KeyPrefix, MAX_ORDER, Params};

include!(concat!(env!("OUT_DIR"), "/range/range.rs"));
