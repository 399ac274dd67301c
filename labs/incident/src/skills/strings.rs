//! The strings of `incident.i18n`.

include!(concat!(env!("OUT_DIR"), "/incident/incident.rs"));
