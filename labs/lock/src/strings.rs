//! Localised strings generated from `lock.i18n`.

use faultscope_lab::fill;
use faultscope_lab_shared::coordination::strings as coordination;
use faultscope_protocol::coordination::Params as ServiceParams;
use faultscope_protocol::lock::{
    self as protocol, Command, Fsync, Message, Note, Params, Phase, Reply, StoreCommand,
};

include!(concat!(env!("OUT_DIR"), "/lock.rs"));

/// Formats a fencing token, such as "token 33".
pub(super) fn token_label(token: u64, lang: faultscope_lab::i18n::Lang) -> String {
    fill!(TOKEN_NUMBER, lang, token)
}
