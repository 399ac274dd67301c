//! Localised strings generated from `balance.i18n`.

use faultscope_protocol::balance::{
    self as protocol, Algorithm, BreakerPosition, Command, HealthChecking, LimiterKind, Message, Note,
    Params, Reply, Status,
};

include!(concat!(env!("OUT_DIR"), "/balance.rs"));
