//! Localised strings generated from `paxos.i18n`.

use faultscope_protocol::paxos::{Command, Message, Note, Reply};

include!(concat!(env!("OUT_DIR"), "/paxos/paxos.rs"));
