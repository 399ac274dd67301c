//! The strings of `isolation.i18n`.

include!(concat!(env!("OUT_DIR"), "/isolation/isolation.rs"));
