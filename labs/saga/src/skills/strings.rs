//! The strings of `saga.i18n`.

include!(concat!(env!("OUT_DIR"), "/saga/saga.rs"));
