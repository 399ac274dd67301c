//! The sentence of a beat: its markup, the things that it names, and the time that it takes to read.
//!
//! A text such as `{L} *sends* [dog]` goes through three forms:
//!
//! 1. `MarkedText::parse` splits it at its markup, into spans that each have a `Role`.
//! 2. `MarkedText::fill` fills the placeholders, and makes each node's name a span of its own.
//! 3. `name_colors` looks the names up in the diagram, which gives a [`Sentence`] for the page.

use faultscope_core::NodeId;
use faultscope_lab::i18n::push_name;
use faultscope_scene::Style;

use super::placeholders;

/// The time that a word takes to read, in microseconds.
const WORD_US: u64 = 250_000;
/// The time that a Chinese character takes to read, in microseconds.
const CHARACTER_US: u64 = 170_000;

/// A text in which names have the colours that they have in the diagram.
#[derive(Clone, Debug, Default, PartialEq)]
pub struct Sentence {
    /// The parts of the text, in order.
    pub spans: Vec<Span>,
}

/// A part of a [`Sentence`].
#[derive(Clone, Debug, PartialEq)]
pub struct Span {
    /// The words, with the spaces that separate them from other spans.
    pub text: String,
    /// How the words are shown.
    pub kind: SpanKind,
}

/// The presentation of a [`Span`].
#[derive(Clone, Copy, Debug, PartialEq)]
pub enum SpanKind {
    /// Ordinary text.
    Plain,
    /// The words that say where to look.
    Emphasis,
    /// The name of a node or datum, with the undimmed style of its body in the diagram.
    Name(Style),
    /// The value of the setting with this index in the run's schema.
    Setting(usize),
    /// The result of a step that is still playing. It takes up its room, but is neither seen nor heard.
    Withheld,
}

impl Sentence {
    /// Returns the text without its presentation.
    pub fn text(&self) -> String {
        self.spans.iter().map(|span| span.text.as_str()).collect()
    }
}

/// What a part of a [`MarkedText`] stands for.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Role {
    Plain,
    Emphasis,
    /// The label of a datum in the diagram.
    Datum,
    Node(NodeId),
    /// The value of the setting with this index in the run's schema.
    Setting(usize),
}

/// A text whose placeholders are filled, but whose names have no colours yet, since those change as the run plays.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub(crate) struct MarkedText {
    pub(crate) spans: Vec<(Role, String)>,
}

impl MarkedText {
    /// Wraps a text that has no markup.
    pub(crate) fn plain(text: &str) -> Self {
        Self { spans: vec![(Role::Plain, text.to_owned())] }
    }

    /// Splits a text at `*emphasis*` and `[datum]`. Returns `None` if one of them is not closed.
    pub(crate) fn parse(text: &str) -> Option<Self> {
        let mut spans = Vec::new();
        let mut span = String::new();
        let mut role = Role::Plain;
        // The role to which the end of a datum returns, since a datum may be within an emphasis.
        let mut surrounding = Role::Plain;
        let mut characters = text.chars();
        while let Some(character) = characters.next() {
            let next_role = match (character, role) {
                ('*', Role::Plain) => Role::Emphasis,
                ('*', Role::Emphasis) => Role::Plain,
                (']', Role::Datum) => surrounding,
                ('[', Role::Plain | Role::Emphasis) => Role::Datum,
                ('[', _) => return None,
                _ => {
                    let is_escape = character == '\\' && characters.as_str().starts_with(['*', '[', ']']);
                    if is_escape && let Some(escaped) = characters.next() {
                        span.push(escaped);
                    } else {
                        span.push(character);
                    }
                    continue;
                }
            };
            spans.push((role, std::mem::take(&mut span)));
            surrounding = role;
            role = next_role;
        }
        spans.push((role, span));
        if role == Role::Plain { Some(Self { spans }) } else { None }
    }

    /// Fills the placeholders. One for which `role_of` returns a role becomes a span of its own.
    pub(crate) fn fill(
        &self,
        value: &dyn Fn(&str) -> Option<String>,
        role_of: &dyn Fn(&str) -> Option<Role>,
    ) -> Self {
        // The spaces around a name depend on its neighbours, so the text is divided only once it is complete.
        let mut text = String::new();
        // The byte offset at which each span starts, and its role.
        let mut starts = Vec::new();
        for (role, template) in &self.spans {
            starts.push((text.len(), *role));
            let mut rest = template.as_str();
            for key in placeholders::keys(template) {
                let Some(own) = role_of(key) else { continue };
                let Some(name) = value(key) else { continue };
                let Some((before, after)) = rest.split_once(&format!("{{{key}}}")) else { continue };
                text += &placeholders::fill(before, value);
                rest = push_name(&mut text, &name, after);
                starts.push((text.len() - name.len(), own));
                starts.push((text.len(), *role));
            }
            text += &placeholders::fill(rest, value);
        }
        // Cutting from the end keeps the earlier offsets valid. Empty spans are left out.
        let mut spans = Vec::new();
        for (start, role) in starts.into_iter().rev() {
            if start < text.len() {
                spans.insert(0, (role, text.split_off(start)));
            }
        }
        Self { spans }
    }

    pub(crate) fn text(&self) -> String {
        self.spans.iter().map(|(_, text)| text.as_str()).collect()
    }
}

/// Returns a text without its markup, or `None` if that is malformed.
pub(crate) fn strip_markup(text: &str) -> Option<String> {
    MarkedText::parse(text).as_ref().map(MarkedText::text)
}

/// Appends a sentence to a paragraph, after a space unless the paragraph is Chinese.
pub(crate) fn append_sentence(paragraph: &mut String, sentence: &str) {
    if paragraph.ends_with(|ch| !is_chinese(ch)) {
        paragraph.push(' ');
    }
    paragraph.push_str(sentence);
}

/// Returns the time that a text takes to read, in microseconds: 250 ms a word, and 170 ms a Chinese character.
pub fn reading_us(text: &str) -> u64 {
    let words = text.split(is_chinese).flat_map(str::split_whitespace).count() as u64;
    words * WORD_US + text.matches(is_chinese).count() as u64 * CHARACTER_US
}

/// Returns whether a character is Chinese, which includes full-width punctuation.
pub(crate) const fn is_chinese(character: char) -> bool {
    character >= '\u{2E80}'
}

#[cfg(test)]
mod tests {
    use super::*;

    fn fill(text: &str, name: &str) -> Vec<(Role, String)> {
        let value = |key: &str| Some(if key == "n1" { name } else { "20 ms" }.to_owned());
        MarkedText::parse(text).unwrap().fill(&value, &|key| key.parse().ok().map(Role::Node)).spans
    }

    #[test]
    fn markup_and_node_names_become_spans() {
        let node = Role::Node(NodeId::server(1));
        let expected = [
            (node, "Ann"),
            (Role::Plain, " "),
            (Role::Emphasis, "sends "),
            (Role::Datum, "dog"),
            (Role::Plain, " at 20\u{a0}ms * [2]."),
        ];
        let spans = fill("{n1} *sends [dog]* at {time} \\* \\[2].", "Ann");
        assert_eq!(spans, expected.map(|(role, text)| (role, text.to_owned())));
    }

    #[test]
    fn chinese_names_lose_their_spaces() {
        let node = Role::Node(NodeId::server(1));
        let expected = [(Role::Plain, "收到"), (node, "协调者"), (Role::Emphasis, "的票")];
        assert_eq!(fill("收到 *{n1} 的票*", "协调者"), expected.map(|(role, text)| (role, text.to_owned())));
    }

    #[test]
    fn reading_time_counts_words_and_chinese_characters() {
        assert_eq!(reading_us("n1 is now the leader."), 1_250_000);
        assert_eq!(reading_us("n1 发出 RequestVote。"), 2 * 250_000 + 3 * 170_000);
    }
}
