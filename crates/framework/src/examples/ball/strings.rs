//! Localised strings and typed names generated from `ball.i18n`.

use super::protocol::{Message, Note};

include!(concat!(env!("OUT_DIR"), "/examples/ball/ball.rs"));
