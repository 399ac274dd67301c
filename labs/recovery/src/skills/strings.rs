//! The strings of `recovery.i18n`.

include!(concat!(env!("OUT_DIR"), "/recovery/recovery.rs"));
