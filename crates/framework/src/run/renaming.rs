//! Finds the words by which a template or a value refers to nodes, and puts an author's names in their place.
//!
//! A node is known by its id, by a name that no other node has ("Bank A", "the coordinator"), by the letter that ends such
//! a name, or by a shared name with its id ("client c1"). A role in general, such as "a coordinator", names no node.
//! Servers called Alice, Bob and so on also label data with their initials, as in "A2" and "B:1".
//! A word or a name that stands alone in quotation marks is data, such as a key that the user has typed, and names no node.
//!
//! Formatters and views take a `Wording`, which has the run's names. It recognises nodes only in the templates and values that it
//! is given, so any other text stays as it is. A diagram's wording writes a placeholder, called a *mention*, because only the
//! widget that fills it knows how much of a name fits.

use faultscope_core::NodeId;
use faultscope_lab::i18n::{Lang, LocalizedText, push_name};
use faultscope_lab::{Variant, node_name};
use faultscope_sim::World;

use crate::strings;

/// Ends a [mention](faultscope_lab::diagram::Diagram::wording). Like the characters that follow it, it has no width.
const MENTION_END: char = '\u{E0200}';
/// Starts a mention of the first named node. The following characters start those of the others.
const FIRST_MENTION: char = '\u{E0201}';

/// The ways in which the texts of one run, in one language, refer to its nodes.
pub(crate) struct Renamer {
    /// Each phrase, and the index of its node's custom name, if it has one. Of equal phrases, the last applies.
    phrases: Vec<(String, Option<usize>)>,
    /// Whether any phrase starts with each byte.
    is_first_byte: [bool; 256],
    /// The initial with which each named server labels data, if it does, and the index of its name.
    initials: Vec<(char, usize)>,
}

impl Renamer {
    /// Collects the phrases. They include the custom `names`, so that no part of one is replaced a second time.
    pub(crate) fn new(variant: &dyn Variant, world: &World, names: &[(NodeId, String)], lang: Lang) -> Self {
        let mut phrases = Vec::new();
        for (index, (id, name)) in names.iter().enumerate() {
            phrases.insert(0, (name.clone(), Some(index)));
            phrases.push((id.to_string(), Some(index)));
        }
        for node in world.nodes() {
            let index = names.iter().position(|(id, _)| *id == node.id);
            let mut add = |phrase: String| phrases.push((phrase, index));
            let name = node_name(variant, world, node.id, lang);
            if let Some((first, rest)) = name.split_at_checked(1).filter(|_| name.len() > 1) {
                let lower = first.to_ascii_lowercase() + rest;
                for article in ["the", "The"] {
                    add(format!("{article} {lower}"));
                    add(format!("{article} {name}"));
                }
                if rest.contains(|ch: char| ch.is_ascii_uppercase() || ch.is_ascii_digit()) {
                    add(lower);
                }
            }
            if let [.., b' ', letter @ b'A'..=b'Z'] = name.as_bytes() {
                add(char::from(*letter).to_string());
            }
            add(name);
        }
        phrases.retain(|(phrase, _)| !phrase.is_empty());
        let lettered = || world.servers().zip('A'..='Z');
        let has_initials =
            lettered().all(|(node, letter)| variant.node_name(world, node, Lang::En).starts_with(letter));
        let initials = lettered()
            .filter(|_| has_initials)
            .filter_map(|(node, letter)| Some((letter, names.iter().position(|(id, _)| *id == node.id)?)));
        let mut is_first_byte = [false; 256];
        for (phrase, _) in &phrases {
            is_first_byte[usize::from(phrase.as_bytes()[0])] = true;
        }
        Self { phrases, is_first_byte, initials: initials.collect() }
    }

    /// Replaces each reference to a named node by what `name` returns for the index of its custom name.
    pub(crate) fn replace<'a>(&self, source: &str, name: &dyn Fn(usize) -> &'a str) -> String {
        self.scan(source, false, Some(name))
    }

    /// Like [`Renamer::replace`], but leaves placeholders as they are.
    pub(crate) fn replace_in_template<'a>(&self, source: &str, name: &dyn Fn(usize) -> &'a str) -> String {
        self.scan(source, true, Some(name))
    }

    /// Turns each reference to a named node, in a template or a value, into a [`mention`].
    pub(crate) fn with_mentions(&self, source: &str, is_template: bool) -> String {
        self.scan(source, is_template, None)
    }

    fn scan<'a>(&self, source: &str, is_template: bool, name: Option<&dyn Fn(usize) -> &'a str>) -> String {
        let (mut text, mut rest) = (String::with_capacity(source.len()), source);
        while let Some(next) = rest.chars().next() {
            let closing = if next == '{' { '}' } else { MENTION_END };
            if ((is_template && next == '{') || next >= FIRST_MENTION)
                && let Some((placeholder, after)) = rest.split_once(closing)
            {
                text.push_str(placeholder);
                text.push(closing);
                rest = after;
                continue;
            }
            let before = &source[..source.len() - rest.len()];
            let may_start =
                self.is_first_byte[usize::from(rest.as_bytes()[0])] && !is_within_word(before, rest);
            let phrases = if may_start { &self.phrases[..] } else { &[] };
            let found = phrases.iter().filter(|(phrase, _)| {
                rest.strip_prefix(phrase.as_str()).is_some_and(|after| is_reference(before, phrase, after))
            });
            let longest = found.max_by_key(|(phrase, _)| phrase.len());
            let (words, after) = rest.split_at(longest.map_or(next.len_utf8(), |(phrase, _)| phrase.len()));
            rest = after;
            if let Some(&(_, index)) = self.initials.iter().find(|(letter, _)| *letter == next)
                && longest.is_none()
                && !is_within_word(before, words)
                && !is_quoted_word(before, rest)
                && rest.trim_start_matches(':').starts_with(|ch: char| ch.is_ascii_digit())
            {
                text += &name.map_or_else(|| mention(index, words), |name| name(index).to_owned());
                text += if rest.starts_with(':') { "" } else { "." };
                continue;
            }
            match (longest.and_then(|(_, index)| *index), name) {
                (Some(index), None) => text += &mention(index, words),
                (Some(index), Some(name)) if name(index) != words => {
                    rest = push_spaced(&mut text, name(index), rest);
                }
                _ => text.push_str(words),
            }
        }
        text
    }
}

/// Returns a placeholder for the custom name at `index`, which is as wide as `words`.
pub(crate) fn mention(index: usize, words: &str) -> String {
    let start = char::from_u32(FIRST_MENTION as u32 + index as u32).unwrap_or(MENTION_END);
    format!("{start}{words}{MENTION_END}")
}

/// Replaces each [`mention`] by the name at its index.
pub(crate) fn fill_mentions(mut rest: &str, names: &[String]) -> String {
    let mut text = String::with_capacity(rest.len());
    while let Some(next) = rest.chars().next() {
        rest = &rest[next.len_utf8()..];
        if let Some(name) =
            (next as usize).checked_sub(FIRST_MENTION as usize).and_then(|index| names.get(index))
            && let Some((_, after)) = rest.split_once(MENTION_END)
        {
            rest = push_spaced(&mut text, name, after);
        } else {
            text.push(next);
        }
    }
    text
}

/// Like [`push_name`], but also adds the spaces between Chinese and a Latin name.
pub(crate) fn push_spaced<'a>(text: &mut String, name: &str, rest: &'a str) -> &'a str {
    separate_scripts(text, name);
    let rest = push_name(text, name, rest);
    separate_scripts(text, rest);
    rest
}

/// Returns whether `phrase` stands for a node between the texts `before` and `after`.
fn is_reference(before: &str, phrase: &str, after: &str) -> bool {
    let is_article = phrase == "A"
        && (before.is_empty() || [". ", "? ", "“"].iter().any(|end| before.ends_with(end)))
        && after.strip_prefix(' ').is_some_and(|word| word.starts_with(|ch: char| ch.is_ascii_lowercase()));
    // Chinese has no articles, so only its neighbours show that a noun is meant in general, or is a verb.
    let words = |list: LocalizedText| list.get(Lang::Zh).split(' ');
    let is_general = phrase.chars().all(is_ideograph)
        && (words(strings::WORDS_BEFORE_ROLES).any(|word| before.ends_with(word))
            || words(strings::WORDS_AFTER_ROLES).any(|word| after.starts_with(word)));
    // A template's "C{number}" is one word, which does not name Branch C.
    let is_prefix = phrase.len() == 1 && after.starts_with('{');
    !(is_prefix || is_within_word(phrase, after) || is_quoted_word(before, after) || is_article || is_general)
}

/// Returns whether the text between `before` and `after` is a whole quotation, or part of a quoted word such as “cart:c1”.
pub(crate) fn is_quoted_word(before: &str, after: &str) -> bool {
    let is_part = |ch: char| ch.is_ascii_alphanumeric() || "-_:./".contains(ch);
    before.trim_end_matches(is_part).ends_with('“') && after.trim_start_matches(is_part).starts_with('”')
}

fn is_within_word(before: &str, after: &str) -> bool {
    let is_part = |ch: char| ch.is_ascii_alphanumeric();
    before.ends_with(is_part) && after.starts_with(is_part)
}

fn is_ideograph(ch: char) -> bool {
    ('\u{3400}'..='\u{9FFF}').contains(&ch)
}

/// Appends a space to `text` if Chinese would otherwise touch a Latin word or a placeholder.
fn separate_scripts(text: &mut String, next: &str) {
    let is_latin = |ch: char| ch.is_ascii_alphanumeric() || matches!(ch, '{' | '}');
    if (text.ends_with(is_ideograph) && next.starts_with(is_latin))
        || (text.ends_with(is_latin) && next.starts_with(is_ideograph))
    {
        text.push(' ');
    }
}
