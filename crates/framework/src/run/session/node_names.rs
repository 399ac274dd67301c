//! Role names, such as "Bank A", in place of node ids in text.
//!
//! If a variant [has display ids](faultscope_lab::VariantTraits::has_display_ids), such as `n0` and `seq-kv`, they also
//! replace the ids in exports and in the CLI. A display id may be the id of another node, so text must pass through either
//! [`Session::with_display_ids`] or [`Session::with_node_names`], exactly once. Links, arguments and the id fields of JSON
//! keep the simulator's ids.

use faultscope_core::NodeId;
use faultscope_lab::i18n::{Lang, LocalizedString};
use faultscope_lab::{Lab, node_name};
use faultscope_sim::{MonitorStatus, Property, RunSpec};

use super::{BranchInfo, Session};

/// A custom name that a lesson's author gave to a node.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct NodeName {
    /// The id of the named node.
    pub node: NodeId,
    /// The name that replaces the lab's own.
    pub name: LocalizedString,
    /// The one-based line of the lesson file that gives the name, or 0 if there is no file.
    pub(crate) line: usize,
}

impl Session {
    /// Returns the names that a lesson's author gave to nodes.
    pub fn custom_names(&self) -> &[NodeName] {
        &self.custom_names
    }

    /// Replaces the author's names for nodes.
    pub fn set_custom_names(&mut self, names: Vec<NodeName>) {
        self.custom_names = names;
    }

    /// Returns the name by which text refers to a node: the author's if there is one, "Bank A" if the lab's name
    /// is unique, "Client c1" if other nodes share it, and the id if the node has none.
    pub fn node_name(&self, id: NodeId, lang: Lang) -> String {
        if let Some(custom) = self.custom_names.iter().find(|custom| custom.node == id) {
            return custom.name.get(lang).to_owned();
        }
        // Use the last simulated state, which includes nodes that join later, so that the name does not depend on
        // the cursor.
        node_name(self.variant, &self.run().head().world, id, lang)
    }

    /// Replaces the node ids in generated text by [`Session::node_name`]. Ids within longer identifiers, such as
    /// `c1.2` and `/lock/n1`, are kept. If there are display ids, so is quoted text.
    pub fn with_node_names(&self, text: &str, lang: Lang) -> String {
        replace_ids(text, self.traits().has_display_ids, &|id| self.node_name(id, lang))
    }

    /// Like [`Session::with_node_names`], but puts each id in braces, so that a sentence can give its name a colour.
    pub(crate) fn with_node_placeholders(&self, text: &str) -> String {
        replace_ids(text, self.traits().has_display_ids, &|id| format!("{{{id}}}"))
    }

    /// Returns the id by which the protocol knows a node. Unless the variant has display ids, that is the simulator's.
    pub fn display_id(&self, id: NodeId) -> String {
        let world = &self.run().head().world;
        let node = world.node(id).filter(|_| self.traits().has_display_ids && !id.is_client());
        let name = node.map(|node| self.variant.node_name(world, node, Lang::En));
        name.filter(|name| !name.is_empty()).unwrap_or_else(|| id.to_string())
    }

    /// Replaces the ids in generated text by display ids. Quoted text is kept, because the protocol wrote it.
    pub fn with_display_ids(&self, text: &str) -> String {
        replace_ids(text, true, &|id| self.display_id(id))
    }

    /// Returns whether the servers' display ids differ from their ids in the run spec.
    pub fn renumbers_servers(&self) -> bool {
        self.run().config().servers.iter().any(|&id| self.display_id(id) != id.to_string())
    }

    /// Opens a run only to ask for display ids. Returns `None` if its variant has none, or its settings are invalid.
    pub(super) fn for_display_ids(lab: &'static Lab, spec: &RunSpec) -> Option<Self> {
        lab.variant(&spec.variant).filter(|variant| variant.info().traits.has_display_ids)?;
        Self::create(lab, &RunSpec { actions: Vec::new(), cursor: None, ..spec.clone() }).ok()
    }

    /// Returns a branch's name, or else a description in which nodes are called by their names.
    pub fn branch_title(&self, branch: &BranchInfo, lang: Lang) -> String {
        branch.name.clone().unwrap_or_else(|| self.with_node_names(&branch.title(lang), lang))
    }

    /// Describes how an invariant was violated, or returns `None` if it was not.
    pub fn describe_violation(&self, property: &Property, lang: Lang) -> Option<String> {
        let MonitorStatus::Triggered { evidence, .. } = &property.status else { return None };
        let sentence =
            property.is_violated().then(|| self.lab.describe_evidence(property.id, evidence, lang))?;
        Some(self.with_node_names(&sentence, lang))
    }
}

/// Like [`Session::with_display_ids`], for a run that is not open.
pub fn with_display_ids(lab: &'static Lab, spec: &RunSpec, text: &str) -> String {
    Session::for_display_ids(lab, spec).map_or_else(|| text.to_owned(), |it| it.with_display_ids(text))
}

/// Returns the length in bytes of the quotation that starts `text`: either “…”, which may be nested, or a JSON string,
/// which may be cut short by an ellipsis.
fn quotation_len(text: &str) -> usize {
    let (is_json, mut depth, mut is_escaped) = (text.starts_with('"'), 1, false);
    for (at, ch) in text.char_indices().skip(1) {
        match (is_json, ch) {
            (true, '"') if is_escaped => {}
            (true, '"' | '…') | (false, '”') => depth -= 1,
            (false, '“') => depth += 1,
            _ => {}
        }
        if depth == 0 {
            return at + ch.len_utf8();
        }
        is_escaped = ch == '\\' && !is_escaped;
    }
    text.len()
}

/// Replaces both nodes of a message id, such as `n1-n2.7`.
fn rename_message(word: &str, name: &dyn Fn(NodeId) -> String) -> Option<String> {
    let (from, rest) = word.split_once('-')?;
    let (to, ordinal) = rest.split_once('.')?;
    let end =
        |id: &str| id.parse().ok().map(|id: NodeId| if id.is_client() { id.to_string() } else { name(id) });
    Some(format!("{}-{}.{ordinal}", end(from)?, end(to)?))
}

/// Replaces whole ids. If the names `are_display_ids`, quotations are kept and message ids are replaced too.
fn replace_ids(mut rest: &str, are_display_ids: bool, name: &dyn Fn(NodeId) -> String) -> String {
    let is_part = |ch: char| ch.is_ascii_alphanumeric() || "._-/#=@".contains(ch);
    let mut text = String::with_capacity(rest.len());
    while let Some(start) = rest.find(|ch| is_part(ch) || (are_display_ids && matches!(ch, '"' | '“'))) {
        let (before, from_word) = rest.split_at(start);
        let len = from_word.find(|ch| !is_part(ch)).unwrap_or(from_word.len());
        let len = if len == 0 { quotation_len(from_word) } else { len };
        let word = from_word[..len].trim_end_matches('.');
        let word = if word.is_empty() { &from_word[..len] } else { word };
        text.push_str(before);
        rest = &from_word[word.len()..];
        let Ok(id) = word.parse::<NodeId>() else {
            let message = if are_display_ids { rename_message(word, name) } else { None };
            text.push_str(message.as_deref().unwrap_or(word));
            continue;
        };
        let name = name(id);
        // Avoid repeating the role if the text already has it, as in "client c1".
        let role = name.strip_suffix(word).unwrap_or(&name);
        let preceding = text.len().checked_sub(role.len()).and_then(|start| text.get(start..));
        let is_named =
            name.ends_with(word) && preceding.is_some_and(|words| words.eq_ignore_ascii_case(role));
        rest = push_name(&mut text, if is_named { word } else { &name }, rest);
    }
    text + rest
}

/// Appends a node's name to `text` and returns `rest`, the text that follows. Chinese has spaces around an id, but
/// not between two Chinese words, so those are removed.
pub(crate) fn push_name<'a>(text: &mut String, name: &str, rest: &'a str) -> &'a str {
    let is_han = |ch: char| ch >= '\u{2E80}';
    if name.starts_with(is_han) && text.strip_suffix(' ').is_some_and(|text| text.ends_with(is_han)) {
        text.pop();
    }
    text.push_str(name);
    rest.strip_prefix(' ').filter(|rest| name.ends_with(is_han) && rest.starts_with(is_han)).unwrap_or(rest)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn only_whole_ids_are_replaced() {
        let english = |id: NodeId| format!("Bank {}", id.number());
        assert_eq!(replace_ids("n1 pays n2, then n3.", false, &english), "Bank 1 pays Bank 2, then Bank 3.");
        let shared = |id: NodeId| format!("Client {id}");
        assert_eq!(
            replace_ids("c1, client c2, Client c3", false, &shared),
            "Client c1, client c2, Client c3"
        );
        let identifiers = "c1.2 /lock/n1 n1-n2.7 fn1 n1x ... n";
        assert_eq!(replace_ids(identifiers, false, &english), identifiers);
        assert_eq!(replace_ids("收到 n1 的 ACK", false, &|_| "协调者".to_owned()), "收到协调者的 ACK");
    }

    #[test]
    fn only_unquoted_ids_are_replaced_by_display_ids() {
        for (text, expected) in [
            ("n2→n1, c1: drops n1-n2.7.", "n1→n0, c1: drops n0-n1.7."),
            (r#"n1 gets {"n1":"a\" n2 “"} from n2"#, r#"n0 gets {"n1":"a\" n2 “"} from n1"#),
            (r#"["n1","n2… from n2"#, r#"["n1","n2… from n1"#),
            (r#"["a\… from n2"#, r#"["a\… from n1"#),
            (r#"logs “n1 “n2” " n2…” at n2 “n1"#, r#"logs “n1 “n2” " n2…” at n1 “n1"#),
        ] {
            let from_zero =
                |id: NodeId| if id.is_client() { id.to_string() } else { format!("n{}", id.number() - 1) };
            assert_eq!(replace_ids(text, true, &from_zero), expected);
        }
    }
}
