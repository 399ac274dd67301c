//! The strings of `skills.i18n`.

include!(concat!(env!("OUT_DIR"), "/skills/skills.rs"));
