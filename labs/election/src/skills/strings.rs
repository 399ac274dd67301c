//! The texts of `election.i18n`.

include!(concat!(env!("OUT_DIR"), "/election/election.rs"));
