//! Localised strings generated from `sessions.i18n`.

use faultscope_protocol::crdt::sessions::{
    Command, Guarantee, Key, Message, Note, Operation, Params, Reply, Versions,
};

include!(concat!(env!("OUT_DIR"), "/sessions/sessions.rs"));
