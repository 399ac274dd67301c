//! Gives the names in a chapter's text the colours of the nodes in the nearest figure.

use std::collections::BTreeSet;

use faultscope_core::NodeId;
use faultscope_framework::render::annotated_text::{TextSegment, split_segments};
use pulldown_cmark::Event;
use serde::{Deserialize, Serialize};

/// A node of a figure.
#[derive(Deserialize, Serialize)]
pub(crate) struct NamedNode {
    pub(crate) id: String,
    pub(crate) name: String,
    /// The CSS declarations for its name beside the first frame.
    pub(crate) first_colors: String,
    /// The same beside the still of the result.
    pub(crate) result_colors: String,
}

/// Returns whether a lab's name for a node differs from a common noun. In English its capital does that, but the Chinese
/// for "cache" is also part of many other terms.
pub(crate) fn is_proper_name(name: &str) -> bool {
    name.contains(|ch: char| ch.is_ascii_alphanumeric())
}

/// Returns the nodes whose role an English text uses as a name, as in "the Commander". Chinese has no capital to show
/// that, so the translation follows the English.
pub(crate) fn roles_used_as_names(english: &str, names: &[(NodeId, String)]) -> Vec<NodeId> {
    let segments = split_segments(english, &[], &mut Vec::new(), names, |_| false);
    let nodes = segments.iter().zip(segments.iter().skip(1)).filter_map(|pair| match pair {
        (TextSegment::Plain(before), TextSegment::Node(id, _)) => {
            before.split_whitespace().next_back()?.eq_ignore_ascii_case("the").then_some(*id)
        }
        _ => None,
    });
    nodes.collect()
}

/// The CSS rules for the names that a chapter uses. The Content Security Policy forbids style attributes.
#[derive(Default)]
pub(crate) struct NameStyles {
    first: BTreeSet<String>,
    result: BTreeSet<String>,
}

impl NameStyles {
    /// Returns the events for a text in which the names of `nodes` refer to the figure with a one-based number.
    pub(crate) fn mark(&mut self, text: &str, figure: usize, nodes: &[NamedNode]) -> Vec<Event<'static>> {
        let names: Vec<(NodeId, String)> =
            nodes.iter().filter_map(|it| Some((it.id.parse().ok()?, it.name.clone()))).collect();
        let (mut events, mut offset) = (Vec::new(), 0);
        for segment in split_segments(text, &[], &mut Vec::new(), &names, |_| true) {
            let (id, words) = match segment {
                TextSegment::Node(id, words) => (id.to_string(), words),
                TextSegment::Plain(words) | TextSegment::Term(_, words) => (String::new(), words),
            };
            let node = nodes.iter().find(|it| it.id == id).filter(|_| !may_be_article(text, offset));
            offset += words.len();
            let words = Event::Text(words.to_owned().into());
            let Some(node) = node else {
                events.push(words);
                continue;
            };
            let selector = format!("[data-figure=\"{figure}\"][data-node={id}]");
            self.first.insert(format!("{selector}{{{}}}", node.first_colors));
            // These outrank the colours that the page's script takes from the live figure.
            self.result.insert(format!("{selector}{{{}}}", node.result_colors.replace(';', "!important;")));
            let start = format!("<span class=\"node-name\" data-figure=\"{figure}\" data-node=\"{id}\">");
            events.extend([Event::InlineHtml(start.into()), words, Event::InlineHtml("</span>".into())]);
        }
        events
    }

    pub(crate) fn into_css(self) -> String {
        format!(
            "{}@media print, (scripting: none) {{{}}}",
            String::from_iter(self.first),
            String::from_iter(self.result)
        )
    }
}

/// Returns whether an English sentence starts with "A" at a byte offset.
fn may_be_article(text: &str, offset: usize) -> bool {
    let (before, rest) = (text[..offset].trim_end(), &text[offset..]);
    let is_first_word = before.is_empty() || before.ends_with(['.', '?', '!', '“', '”']);
    is_first_word
        && rest.strip_prefix("A ").is_some_and(|next| next.chars().next().is_none_or(|ch| ch.is_ascii()))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn role_is_a_name_only_with_an_article_and_a_capital() {
        let names = [(NodeId::server(1), "Commander".to_owned()), (NodeId::server(2), "Cache".to_owned())];
        let text = "Cache misses fill the cache. The\nCommander attacks.";
        assert_eq!(roles_used_as_names(text, &names), [NodeId::server(1)]);
    }
}
