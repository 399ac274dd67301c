//! Localised strings and typed names generated from `ball.i18n`.

use super::protocol::{Message, Note, Params, Rule};

include!(concat!(env!("OUT_DIR"), "/ball.rs"));
