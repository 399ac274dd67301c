//! Localised strings generated from `snowflake.i18n`.

use faultscope_protocol::clocks::snowflake::{self, Message, Note, Params};

include!(concat!(env!("OUT_DIR"), "/snowflake/snowflake.rs"));
