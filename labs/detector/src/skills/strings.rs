//! The strings of `detector.i18n`.

include!(concat!(env!("OUT_DIR"), "/detector/detector.rs"));
