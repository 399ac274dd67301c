//! Localised strings and typed names generated from `ball.i18n`.

use super::protocol::{Message, Note, Params};

include!(concat!(env!("OUT_DIR"), "/examples/ball/ball.rs"));
