//! Localised strings, generated from the catalogues in `locales/`, and those shared with the controller.

pub(crate) use faultscope_controller::strings::shared::*;

include!(concat!(env!("OUT_DIR"), "/strings.rs"));
