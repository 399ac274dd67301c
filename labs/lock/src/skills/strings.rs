//! The strings of `lock.i18n`.

include!(concat!(env!("OUT_DIR"), "/lock/lock.rs"));
