//! Localised strings generated from `playground.i18n`.

use super::protocol::{Note, Operation};

include!(concat!(env!("OUT_DIR"), "/playground/playground.rs"));
