//! Finds node names and glossary terms in lesson text.

use faultscope_core::NodeId;
use faultscope_framework::lab::GlossaryEntry;

/// A span of annotated text.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum TextSegment<'a> {
    /// Text without an annotation.
    Plain(&'a str),
    /// The name of a node.
    Node(NodeId, &'a str),
    /// The first occurrence of a term, with its glossary index.
    Term(usize, &'a str),
}

/// Splits plain text into a prefix that stays on the previous button's line, the middle, and a suffix that
/// stays with the next button.
pub fn split_affixes(text: &str) -> [&str; 3] {
    let binds_to_next = |ch: char| ch.is_ascii_digit() || ".(（“".contains(ch);
    let first = text.find(|ch: char| ch.is_alphanumeric() || ch.is_whitespace());
    let (before, rest) = text.split_at(first.unwrap_or(text.len()));
    let (middle, after) = rest.split_at(rest.trim_end_matches(binds_to_next).len());
    [before, middle, after]
}

/// Splits text at node ids, the role names in `names` and the first occurrence of each term. Where a term and a
/// name start at the same position, the longer one wins, and the term wins a tie.
pub fn split_segments<'a>(
    text: &'a str,
    terms: &[GlossaryEntry],
    names: &[(NodeId, String)],
    is_node: impl Fn(NodeId) -> bool,
) -> Vec<TextSegment<'a>> {
    let mut segments = Vec::new();
    let mut explained: Vec<usize> = Vec::new();
    let (mut plain_start, mut offset) = (0, 0);
    while let Some(ch) = text[offset..].chars().next() {
        let rest = &text[offset..];
        // Do not match inside a word or a path.
        let at_word_start =
            !text[..offset].ends_with(|before: char| before.is_ascii_alphanumeric() || before == '/');
        let node = name_at(rest, names).or_else(|| node_at(rest).filter(|(node, _)| is_node(*node)));
        let node = node.filter(|(_, word)| at_word_start || !word.starts_with(|ch: char| ch.is_ascii()));
        let term = term_at(rest, terms, at_word_start).filter(|(index, word)| {
            !explained.contains(index) && node.is_none_or(|(_, name)| name.len() <= word.len())
        });
        explained.extend(term.map(|(index, _)| index));
        let found = term.map(|(index, word)| (TextSegment::Term(index, word), word.len()));
        let found = found.or(node.map(|(node, word)| (TextSegment::Node(node, word), word.len())));
        match found {
            Some((segment, length)) => {
                segments
                    .extend((plain_start < offset).then(|| TextSegment::Plain(&text[plain_start..offset])));
                segments.push(segment);
                offset += length;
                plain_start = offset;
            }
            None => offset += ch.len_utf8(),
        }
    }
    segments.extend((plain_start < offset).then(|| TextSegment::Plain(&text[plain_start..])));
    segments
}

/// Returns the longest role name at the start of `text`.
fn name_at<'a>(text: &'a str, names: &[(NodeId, String)]) -> Option<(NodeId, &'a str)> {
    let is_word_end = |rest: &str| !rest.starts_with(|next: char| next.is_ascii_alphanumeric());
    let matches = names.iter().filter(|(_, name)| text.strip_prefix(name.as_str()).is_some_and(is_word_end));
    matches.map(|(node, name)| (*node, &text[..name.len()])).max_by_key(|(_, word)| word.len())
}

/// Returns the node id at the start of `text`.
fn node_at(text: &str) -> Option<(NodeId, &str)> {
    let end = text.find(|ch: char| !ch.is_ascii_alphanumeric()).unwrap_or(text.len());
    let word = &text[..end];
    Some((word.parse().ok()?, word))
}

/// Returns the longest term at the start of `text`. ASCII terms match whole words, ignoring case.
fn term_at<'a>(text: &'a str, terms: &[GlossaryEntry], at_word_start: bool) -> Option<(usize, &'a str)> {
    let match_form = |form: &str| {
        let word = text.get(..form.len())?;
        let is_latin = form.is_ascii();
        let at_word_end = !text[form.len()..].starts_with(|next: char| next.is_ascii_alphanumeric());
        (word.eq_ignore_ascii_case(form) && (!is_latin || (at_word_start && at_word_end))).then_some(word)
    };
    let all =
        terms.iter().enumerate().flat_map(|(index, term)| term.forms.iter().map(move |form| (index, form)));
    all.filter_map(|(index, form)| Some((index, match_form(form)?))).max_by_key(|(_, word)| word.len())
}

#[cfg(test)]
mod tests {
    use faultscope_framework::lab::i18n::LocalizedText;

    use super::*;

    const TERMS: &[GlossaryEntry] = &[
        GlossaryEntry::new(&["vote", "votes", "选票"], None, LocalizedText::new("", "")),
        GlossaryEntry::new(&["vote count"], None, LocalizedText::new("", "")),
    ];

    fn annotate(text: &str) -> Vec<String> {
        let is_node = |node: NodeId| node.number() <= 3;
        let segment = |segment: &TextSegment<'_>| match segment {
            TextSegment::Plain(text) => (*text).to_owned(),
            TextSegment::Node(_, word) => format!("[{word}]"),
            TextSegment::Term(index, word) => format!("<{index} {word}>"),
        };
        split_segments(text, TERMS, &[(NodeId::server(2), "Bank A".to_owned())], is_node)
            .iter()
            .map(segment)
            .collect()
    }

    #[test]
    fn punctuation_stays_with_adjacent_button() {
        for (text, segments) in [
            (", and then", [",", " and then", ""]),
            (" in ballot 1.", ["", " in ballot ", "1."]),
            ("'s", ["'", "s", ""]),
            ("。第一个", ["。", "第一个", ""]),
            (".", [".", "", ""]),
        ] {
            assert_eq!(split_affixes(text), segments);
        }
    }

    #[test]
    fn finds_nodes_and_terms_without_losing_text() {
        assert_eq!(
            annotate("n2 votes, and n9 votes too."),
            ["[n2]", " ", "<0 votes>", ", and n9 votes too."]
        );
        assert_eq!(annotate("Votes: devote, n2x"), ["<0 Votes>", ": devote, n2x"]);
        assert_eq!(annotate("Bank A, not Bank AB"), ["[Bank A]", ", not Bank AB"]);
        assert_eq!(annotate("the vote count"), ["the ", "<1 vote count>"]);
        assert_eq!(annotate("under /a/vote"), ["under /a/vote"]);
        assert_eq!(annotate("给n3的选票。"), ["给", "[n3]", "的", "<0 选票>", "。"]);
        assert_eq!(annotate(""), Vec::<String>::new());
    }
}
