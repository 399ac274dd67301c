//! Interactive lesson text. Hovering a node name or glossary term highlights it in both diagrams and the log,
//! and shows a term's definition.

use faultscope_core::NodeId;
use faultscope_framework::lab::GlossaryEntry;
use faultscope_framework::lab::i18n::Lang;
use yew::prelude::*;

use crate::state::highlight::Highlight;
use crate::state::intent::Intent;
use crate::state::session_handle::SessionHandle;

/// The maximum number of nodes whose role names are recognised in the text.
const MAX_NAMED_NODES: usize = 24;

/// Properties of [`AnnotatedText`].
#[derive(Clone, PartialEq, Properties)]
pub(super) struct AnnotatedTextProps {
    pub text: AttrValue,
    /// The run that the text describes.
    pub handle: SessionHandle,
    pub lang: Lang,
    /// Receives highlight intents.
    pub on_intent: Callback<Intent>,
}

/// A paragraph with interactive node names and terms.
#[component]
pub(super) fn AnnotatedText(props: &AnnotatedTextProps) -> Html {
    // The glossary index of the term whose definition is shown.
    let explained = use_state_eq(|| None::<usize>);
    {
        let explained = explained.clone();
        use_effect_with(props.text.clone(), move |_| explained.set(None));
    }
    let session = props.handle.read();
    let terms = session.lab().terms;
    let is_node = |node: NodeId| session.world().node(node).is_some();
    let on_hover = |highlight: Highlight, term: Option<usize>| {
        let (on_intent, explained) = (props.on_intent.clone(), explained.clone());
        Callback::from(move |()| {
            on_intent.emit(Intent::Highlight(highlight));
            if term.is_some() {
                explained.set(term);
            }
        })
    };
    let clear_highlight = props.on_intent.reform(|()| Intent::Highlight(Highlight::Nothing));
    let term_button = |word: &str, class: &'static str, highlight: Highlight, term: Option<usize>| {
        let on_hover = on_hover(highlight, term);
        // React to movement, not entry, so that a name appearing under a resting pointer is not highlighted.
        html! {
            <button type="button" {class} onclick={on_hover.reform(|_: MouseEvent| ())} onfocus={on_hover.reform(|_: FocusEvent| ())}
                onmousemove={on_hover.reform(|_: MouseEvent| ())} onmouseleave={clear_highlight.reform(|_: MouseEvent| ())}
                onblur={clear_highlight.reform(|_: FocusEvent| ())}>{ word.to_owned() }</button>
        }
    };
    let nodes = session.world().nodes().take(MAX_NAMED_NODES);
    let names: Vec<(NodeId, String)> =
        nodes.map(|node| (node.id, session.node_name(node.id, props.lang))).collect();
    let segments = split_segments(&props.text, terms, &names, is_node);
    let text_at = |index: usize| match segments.get(index) {
        Some(TextSegment::Plain(text)) => split_affixes(text),
        _ => ["", "", ""],
    };
    let segment = |(index, segment): (usize, &TextSegment<'_>)| {
        let button = match *segment {
            TextSegment::Plain(text) => {
                let [before, _, after] = split_affixes(text);
                let from = if index == 0 { 0 } else { before.len() };
                let until = text.len() - if index + 1 == segments.len() { 0 } else { after.len() };
                return html! { { text[from..until].to_owned() } };
            }
            TextSegment::Node(node, word) => term_button(word, "reference", Highlight::Node(node), None),
            TextSegment::Term(index, word) => {
                let highlight =
                    terms.get(index).and_then(|term| term.sign).map_or(Highlight::Nothing, Highlight::Symbol);
                term_button(word, "reference term", highlight, Some(index))
            }
        };
        // Keep punctuation with the button, or the browser could start a line with a comma.
        let before = index.checked_sub(1).map_or("", |index| text_at(index)[2]);
        html! { <span>{ before.to_owned() }{ button }{ text_at(index + 1)[0].to_owned() }</span> }
    };
    html! {
        <>
            <p class="narration">{ for segments.iter().enumerate().map(segment) }</p>
            if let Some(term) = explained.and_then(|index| terms.get(index)) {
                <p class="definition" role="status">{ term.sentence.get(props.lang) }</p>
            }
        </>
    }
}

/// A span of annotated text.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
enum TextSegment<'a> {
    Plain(&'a str),
    /// The name of a node.
    Node(NodeId, &'a str),
    /// The first occurrence of a term, with its glossary index.
    Term(usize, &'a str),
}

/// Splits plain text into a prefix that stays on the previous button's line, the middle, and a suffix that
/// stays with the next button.
fn split_affixes(text: &str) -> [&str; 3] {
    let binds_to_next = |ch: char| ch.is_ascii_digit() || ".(（“".contains(ch);
    let first = text.find(|ch: char| ch.is_alphanumeric() || ch.is_whitespace());
    let (before, rest) = text.split_at(first.unwrap_or(text.len()));
    let (middle, after) = rest.split_at(rest.trim_end_matches(binds_to_next).len());
    [before, middle, after]
}

/// Splits text at node ids, the role names in `names` and the first occurrence of each term. Where a term and a
/// name start at the same position, the longer one wins, and the term wins a tie.
fn split_segments<'a>(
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
        let node = node_at(rest).filter(|(node, _)| is_node(*node)).or_else(|| name_at(rest, names));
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
