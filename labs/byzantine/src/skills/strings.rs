//! The strings of `byzantine.i18n`.

include!(concat!(env!("OUT_DIR"), "/byzantine/byzantine.rs"));
