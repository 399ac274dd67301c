//! Localised strings generated from `lock.i18n`.

use faultscope_protocol::coordination::Params as ServiceParams;
use faultscope_protocol::lock::{Command, Fsync, Message, Note, Params, Phase, Reply, StoreCommand};

use crate::coordination::strings as coordination;

include!(concat!(env!("OUT_DIR"), "/lock/lock.rs"));

/// Formats a fencing token, such as "token 33".
pub(super) fn token_label(token: u64, lang: faultscope_framework::lab::i18n::Lang) -> String {
    TOKEN_NUMBER.fill(lang, &[("token", &token.to_string())])
}
