//! The texts of the questions, compiled from `balance.i18n`.

include!(concat!(env!("OUT_DIR"), "/balance/balance.rs"));
