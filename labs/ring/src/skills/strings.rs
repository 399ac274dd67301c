//! The texts of the questions, compiled from `ring.i18n`.

include!(concat!(env!("OUT_DIR"), "/ring/ring.rs"));
