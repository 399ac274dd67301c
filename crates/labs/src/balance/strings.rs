//! Localised strings generated from `balance.i18n`.

use faultscope_protocol::balance::{Algorithm, Command, Message, Note, Reply, Status};

include!(concat!(env!("OUT_DIR"), "/balance/balance.rs"));
