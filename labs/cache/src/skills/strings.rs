//! The strings of `cache.i18n`.

include!(concat!(env!("OUT_DIR"), "/cache/cache.rs"));
