//! Localised strings generated from `raft.i18n`.

use faultscope_protocol::raft::{
    Command, LogOperation, Message, Note, Reply, Value as Found, VoteDenialReason, key_name,
};

use super::node_appearance::{format_members, format_op_short};

include!(concat!(env!("OUT_DIR"), "/raft/raft.rs"));
