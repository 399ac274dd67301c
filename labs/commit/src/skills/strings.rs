//! The strings of `commit.i18n`.

include!(concat!(env!("OUT_DIR"), "/commit/commit.rs"));
