//! The strings of `crdt.i18n`.

include!(concat!(env!("OUT_DIR"), "/crdt/crdt.rs"));
