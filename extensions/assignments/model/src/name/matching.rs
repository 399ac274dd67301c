//! The one rule by which a name is recognised in a path, or in a learning platform's name for a student.
//!
//! Texts are compared as whole words, so `Li Na` is not in `Li Nan`, nor `Ann` in `Joanna`. A name's words may be joined or
//! start with the family name, as in Canvas's `lovelaceada`, and may have lost their accents. A student number follows the
//! name in parentheses.

use std::ops::Range;

use faultscope_lab::i18n::Lang;
use unicode_normalization::UnicodeNormalization;

use super::Name;
use crate::limits::printable;
use crate::strings;

/// The least length of a number that identifies a student. A shorter one could count exercises or downloads.
const MIN_NUMBER_CHARS: usize = 4;

/// The names of a class, prepared for finding them in paths.
pub struct NameFinder {
    patterns: Vec<Pattern>,
}

/// A name, prepared for comparison.
struct Pattern {
    words: Vec<String>,
    /// The words of the student number, if there is one.
    number: Vec<String>,
    /// The joined words, in each accepted order.
    spellings: Vec<String>,
}

/// A place where a text names a student.
struct Mention {
    student: usize,
    /// The indices of the text's words.
    span: Range<usize>,
    /// Whether the student's number confirms it, and whether the words are exactly the name's. The first counts more.
    strength: (bool, bool),
}

impl Name {
    /// Returns whether all of `text` names this student. Either may lack the student number.
    pub fn is_called(&self, text: &str) -> bool {
        if Self::new(text).is_ok_and(|other| other == *self) {
            return true;
        }
        let (own, other, all_words) = (Pattern::new(&self.shown), Pattern::new(text), words(text));
        if own.has_long_number() && (own.number == other.number || own.number == all_words) {
            return true;
        }
        let is_numeric = |number: &[String]| matches!(number, [word] if is_digits(word));
        if is_numeric(&own.number) && is_numeric(&other.number) && own.number != other.number {
            return false;
        }
        let mut without_numbers = other.words.clone();
        without_numbers.retain(|word| !is_digits(word) || word.len() < MIN_NUMBER_CHARS);
        (own.is_spelled(&other.words) || own.is_spelled(&without_numbers)) && !own.is_contradicted(&all_words)
    }

    /// Counts the places where a path names the student. Learning platforms add the uploader's name to a file or its folder.
    pub(crate) fn mentions_in(&self, path: &str) -> usize {
        Pattern::new(&self.shown).spans(&words(path)).len()
    }
}

impl NameFinder {
    /// Prepares the names of a class.
    pub fn new(students: &[Name]) -> Self {
        Self { patterns: students.iter().map(|name| Pattern::new(&name.shown)).collect() }
    }

    /// Returns the indices of the students whom `label`, a part of `path`, names. A longer name excludes those within it, and
    /// a student number anywhere in the path excludes namesakes.
    pub fn find(&self, label: &str, path: &str) -> Vec<usize> {
        let (label, path) = (words(label), words(path));
        let mut mentions = Vec::new();
        for (student, pattern) in self.patterns.iter().enumerate() {
            for span in pattern.spans(&label) {
                let is_numbered = !pattern.number_spans(&path).is_empty()
                    || !pattern.number.is_empty() && label[span.end..].starts_with(&pattern.number);
                let strength = (is_numbered, label[span.clone()] == pattern.words);
                mentions.push(Mention { student, span, strength });
            }
        }
        let best = mentions.iter().filter(|mention| !mentions.iter().any(|other| other.excludes(mention)));
        let mut named = Vec::from_iter(best.map(|mention| mention.student));
        named.dedup();
        if let [only] = named[..]
            && self.patterns[only].is_contradicted(&label)
        {
            named.clear();
        }
        named
    }
}

impl Mention {
    fn excludes(&self, other: &Self) -> bool {
        if self.span == other.span {
            return self.strength > other.strength;
        }
        self.span.start <= other.span.start && other.span.end <= self.span.end
    }
}

impl Pattern {
    fn new(text: &str) -> Self {
        let text: String = text.nfkc().collect();
        let (name, number) = match text.trim_end().strip_suffix(')').and_then(|rest| rest.rsplit_once('(')) {
            Some((name, number)) => (words(name), words(number)),
            None => (words(&text), Vec::new()),
        };
        let mut spellings = rotations(&name);
        spellings.push(name.iter().rev().map(String::as_str).collect());
        Self { words: name, number, spellings }
    }

    /// Returns whether these words, and no others, are the name.
    fn is_spelled(&self, words: &[String]) -> bool {
        // A Chinese name is one word, which a platform may split and reverse, as in `伟 张`.
        let is_chinese = words.iter().all(|word| word.starts_with(is_han));
        let typed = if is_chinese { rotations(words) } else { vec![words.concat()] };
        typed.iter().any(|typed| self.spellings.iter().any(|own| is_same_spelling(own, typed)))
    }

    /// Returns the places of the name and of the number among the words of a text.
    fn spans(&self, text: &[String]) -> Vec<Range<usize>> {
        let char_count = |words: &[String]| words.iter().map(|word| word.chars().count()).sum::<usize>();
        let own_count = char_count(&self.words);
        let mut spans = self.number_spans(text);
        for start in 0..text.len() {
            let end = (start + 1..=text.len()).find(|&end| char_count(&text[start..end]) >= own_count);
            if let Some(end) = end
                && char_count(&text[start..end]) == own_count
                && self.is_spelled(&text[start..end])
            {
                spans.push(start..end);
            }
        }
        spans
    }

    fn has_long_number(&self) -> bool {
        self.number.concat().chars().count() >= MIN_NUMBER_CHARS
    }

    fn number_spans(&self, text: &[String]) -> Vec<Range<usize>> {
        if !self.has_long_number() {
            return Vec::new();
        }
        let starts = (0..text.len()).filter(|&start| text[start..].starts_with(&self.number));
        starts.map(|start| start..start + self.number.len()).collect()
    }

    /// Returns whether a text lacks the student's number, but has another of the same length.
    fn is_contradicted(&self, text: &[String]) -> bool {
        let Some(own) = self.number.iter().find(|word| is_digits(word) && word.len() >= MIN_NUMBER_CHARS)
        else {
            return false;
        };
        !text.contains(own) && text.iter().any(|word| is_digits(word) && word.len() == own.len())
    }
}

/// Splits a text into runs of digits, of Chinese characters and of other letters, in lower case. Numbers lose their leading
/// zeros, as they do in a spreadsheet.
fn words(text: &str) -> Vec<String> {
    let mut text = printable(text).nfkc().collect::<String>().to_lowercase();
    for filler in Lang::ALL.into_iter().flat_map(|lang| strings::FILE_NAME_WORDS.get(lang).split(' ')) {
        text = text.replace(filler, " ");
    }
    let chars = Vec::from_iter(text.chars());
    let kind = |ch: char| (ch.is_alphanumeric(), ch.is_ascii_digit(), is_han(ch));
    let mut words = Vec::new();
    for run in chars.chunk_by(|&one, &next| kind(one) == kind(next)).filter(|run| run[0].is_alphanumeric()) {
        let zero_count = run[..run.len() - 1].iter().take_while(|&&ch| ch == '0').count();
        words.push(String::from_iter(&run[zero_count..]));
    }
    words
}

/// Joins the words, starting with each in turn.
fn rotations(words: &[String]) -> Vec<String> {
    (0..words.len()).map(|first| words[first..].concat() + &words[..first].concat()).collect()
}

/// Returns whether two words are equal, or one is the other without its accents. Different accents make different names.
fn is_same_spelling(one: &str, other: &str) -> bool {
    let without_accents =
        |word: &str| -> String { word.nfkd().filter(|ch| !('\u{300}'..='\u{36F}').contains(ch)).collect() };
    match (one.is_ascii(), other.is_ascii()) {
        (true, false) => one == without_accents(other),
        (false, true) => without_accents(one) == other,
        _ => one == other,
    }
}

fn is_digits(word: &str) -> bool {
    word.bytes().all(|byte| byte.is_ascii_digit())
}

/// Returns whether a character is in Unicode's blocks of CJK unified ideographs.
const fn is_han(ch: char) -> bool {
    matches!(ch, '\u{3400}'..='\u{4DBF}' | '\u{4E00}'..='\u{9FFF}' | '\u{20000}'..='\u{323AF}')
}
