//! Names and sentences in the diagram.

use faultscope_core::NodeId;
use faultscope_framework::lab::i18n::{Lang, LocalizedText};

/// Returns a client's name, or `∅` for the null request.
pub(super) fn buyer_name(client: Option<NodeId>) -> &'static str {
    client.map_or("∅", |client| if client.number() == 1 { "Ann" } else { "Ben" })
}

/// Fills the placeholders of `text` with values of any type.
pub(super) fn fill(text: LocalizedText, lang: Lang, values: &[(&str, &dyn std::fmt::Display)]) -> String {
    let values = Vec::from_iter(values.iter().map(|&(key, value)| (key, value.to_string())));
    text.fill(lang, &Vec::from_iter(values.iter().map(|(key, value)| (*key, value.as_str()))))
}
