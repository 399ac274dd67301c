//! The texts of `raft.i18n`.

include!(concat!(env!("OUT_DIR"), "/raft/raft.rs"));
