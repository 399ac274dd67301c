//! The texts of the questions, compiled from `skills.i18n`.

include!(concat!(env!("OUT_DIR"), "/skills/skills.rs"));
