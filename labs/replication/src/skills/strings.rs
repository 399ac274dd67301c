//! The strings of `replication.i18n`.

include!(concat!(env!("OUT_DIR"), "/replication/replication.rs"));
