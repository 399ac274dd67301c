//! The texts of `paxos.i18n`.

include!(concat!(env!("OUT_DIR"), "/paxos/paxos.rs"));
