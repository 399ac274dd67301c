//! Localised strings generated from `lock.i18n`.

use faultscope_protocol::lock::{Command, Message, Note, Phase, Reply, StoreCommand};

use crate::lock::coordination;

include!(concat!(env!("OUT_DIR"), "/lock/lock.rs"));
