//! The strings of `broadcast.i18n`.

include!(concat!(env!("OUT_DIR"), "/broadcast/broadcast.rs"));
