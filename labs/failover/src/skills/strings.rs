//! The strings of `failover.i18n`.

include!(concat!(env!("OUT_DIR"), "/failover/failover.rs"));
