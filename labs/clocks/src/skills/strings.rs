//! The strings of `clocks.i18n`.

include!(concat!(env!("OUT_DIR"), "/clocks/clocks.rs"));
