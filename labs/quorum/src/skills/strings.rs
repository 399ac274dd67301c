//! The texts of the questions, compiled from `quorum.i18n`.

include!(concat!(env!("OUT_DIR"), "/quorum/quorum.rs"));
