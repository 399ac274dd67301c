//! Finds node names and glossary terms in a sentence, and chooses its type size and the colours of its names.

use faultscope_core::NodeId;
use faultscope_lab::GlossaryEntry;
use faultscope_scene::theme::{color, contrast, css_variable};
use faultscope_scene::{ColorToken, Style, Theme};

/// The width of about 22 English words, in columns. A Chinese character takes two.
const MAX_SENTENCE_COLUMNS: usize = 130;
/// The contrast that WCAG 2.2 AA requires of text.
const MIN_CONTRAST: f64 = 4.5;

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

/// Returns whether a text is too long for the large type of a single sentence.
pub fn is_long(text: &str) -> bool {
    text.chars().map(|ch| if ch.is_ascii() { 1 } else { 2 }).sum::<usize>() > MAX_SENTENCE_COLUMNS
}

/// Returns the CSS custom properties, with their values, that give a name the look of a mark in this style. The text
/// takes the outline's colour if that is legible on the fill.
pub fn name_colors(style: &Style) -> [(&'static str, String); 3] {
    // A translucent fill is nearly the diagram's background.
    let is_opaque = |fill: &ColorToken| color(*fill, Theme::Light).alpha == u8::MAX;
    let fill = style.fill.filter(is_opaque).unwrap_or(ColorToken::Sheet);
    let edge = style.stroke.unwrap_or(fill);
    let variable = |token| format!("var({})", css_variable(token));
    let [light, dark] = [Theme::Light, Theme::Dark].map(|theme| variable(text_color(fill, edge, theme)));
    [
        ("--name-fill", variable(fill)),
        ("--name-edge", variable(edge)),
        ("--name-ink", format!("light-dark({light}, {dark})")),
    ]
}

/// Returns [`name_colors`] as CSS declarations.
pub fn name_declarations(style: &Style) -> String {
    let mut css = String::new();
    for (property, color) in &name_colors(style) {
        css += &[*property, ":", color.as_str(), ";"].concat();
    }
    css
}

fn text_color(fill: ColorToken, edge: ColorToken, theme: Theme) -> ColorToken {
    let on_fill = |token| contrast(color(token, theme), color(fill, theme));
    if on_fill(edge) >= MIN_CONTRAST {
        edge
    } else if on_fill(ColorToken::Ink) >= on_fill(ColorToken::Sheet) {
        ColorToken::Ink
    } else {
        ColorToken::Sheet
    }
}

/// Splits text at node ids, the role names in `names` and the first occurrence of each term. Where a term and a
/// name start at the same position, the longer one wins, and the term wins a tie.
///
/// `explained` has the indices of the terms found so far in the sentence, and gains those in `text`.
pub fn split_segments<'a>(
    text: &'a str,
    terms: &[GlossaryEntry],
    explained: &mut Vec<usize>,
    names: &[(NodeId, String)],
    is_node: impl Fn(NodeId) -> bool,
) -> Vec<TextSegment<'a>> {
    let mut segments = Vec::new();
    let mut plain_start = 0;
    let mut offset = 0;
    while let Some(ch) = text[offset..].chars().next() {
        let rest = &text[offset..];
        // Do not match inside a word or a path.
        let at_word_start =
            !text[..offset].ends_with(|before: char| before.is_ascii_alphanumeric() || before == '/');
        let node = node_mention_at(rest, names, &is_node, at_word_start);
        let term = term_at(rest, terms, at_word_start);
        let node_len = node.map_or(0, |(_, word)| word.len());
        let (segment, word) = if let Some((index, word)) = term
            && !explained.contains(&index)
            && word.len() >= node_len
        {
            explained.push(index);
            (TextSegment::Term(index, word), word)
        } else if let Some((id, word)) = node {
            (TextSegment::Node(id, word), word)
        } else {
            offset += ch.len_utf8();
            continue;
        };
        if plain_start < offset {
            segments.push(TextSegment::Plain(&text[plain_start..offset]));
        }
        segments.push(segment);
        offset += word.len();
        plain_start = offset;
    }
    if plain_start < offset {
        segments.push(TextSegment::Plain(&text[plain_start..]));
    }
    segments
}

/// Returns the node whose role name or id is at the start of `text`, with those words.
fn node_mention_at<'a>(
    text: &'a str,
    names: &[(NodeId, String)],
    is_node: impl Fn(NodeId) -> bool,
    at_word_start: bool,
) -> Option<(NodeId, &'a str)> {
    let (id, word) = name_at(text, names).or_else(|| node_at(text).filter(|(id, _)| is_node(*id)))?;
    // Chinese has no spaces between words, so a Chinese name may start anywhere.
    let is_latin = word.starts_with(|ch: char| ch.is_ascii());
    if is_latin && !at_word_start { None } else { Some((id, word)) }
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
    let mut longest: Option<(usize, &str)> = None;
    for (index, term) in terms.iter().enumerate() {
        for form in term.forms {
            if let Some(word) = form_at(text, form, at_word_start)
                && longest.is_none_or(|(_, other)| word.len() >= other.len())
            {
                longest = Some((index, word));
            }
        }
    }
    longest
}

/// Returns the start of `text`, if it is this spelling of a term.
fn form_at<'a>(text: &'a str, form: &str, at_word_start: bool) -> Option<&'a str> {
    let word = text.get(..form.len())?;
    let at_word_end = !text[form.len()..].starts_with(|next: char| next.is_ascii_alphanumeric());
    let is_delimited = !form.is_ascii() || (at_word_start && at_word_end);
    (word.eq_ignore_ascii_case(form) && is_delimited).then_some(word)
}

#[cfg(test)]
mod tests {
    use faultscope_lab::i18n::LocalizedText;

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
        split_segments(text, TERMS, &mut Vec::new(), &[(NodeId::server(2), "Bank A".to_owned())], is_node)
            .iter()
            .map(segment)
            .collect()
    }

    #[test]
    fn names_are_legible_on_pale_and_solid_fills() {
        let pale = ColorToken::Epoch(1);
        let solid = ColorToken::EpochInk(1);
        for theme in [Theme::Light, Theme::Dark] {
            assert_eq!(text_color(pale, solid, theme), solid);
            assert_eq!(text_color(solid, solid, theme), ColorToken::Sheet);
            assert_eq!(text_color(pale, pale, theme), ColorToken::Ink);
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
