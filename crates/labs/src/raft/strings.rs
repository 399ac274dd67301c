//! Localised strings generated from `raft.i18n`.

use faultscope_protocol::raft::{Command, Message, Note, Op, Refusal, Reply, Value as Found, key_name};

use super::appearance::{format_members, format_op_short};

include!(concat!(env!("OUT_DIR"), "/raft/raft.rs"));
