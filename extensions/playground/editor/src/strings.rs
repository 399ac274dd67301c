//! Localised strings, generated from the catalogues in `locales/`.

include!(concat!(env!("OUT_DIR"), "/strings.rs"));
