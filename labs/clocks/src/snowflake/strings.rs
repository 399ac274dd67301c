//! Localised strings generated from `snowflake.i18n`.

use faultscope_protocol::clocks::snowflake::{self, Command, Message, Note, Params, Reply};

include!(concat!(env!("OUT_DIR"), "/snowflake/snowflake.rs"));
