//! Corrects one typing error in each English word of a query, or in one Chinese term.
//!
//! A correction must be part of a title, a topic or the vocabulary. Prose has a near miss for almost any word, so a
//! term that is not taught would otherwise find something.

use faultscope_core::collections::sort_by;
use futures_lite::future::yield_now;

use crate::normalize::{is_han, normalize};
use crate::vocabulary::Vocabulary;

/// The length of the shortest word that is corrected, or offered as a correction. One edit turns a shorter one into
/// almost anything. It also applies to the characters of a Chinese term.
const MIN_LETTERS: usize = 4;

/// Returns `query` with each word that starts no known word replaced by its most frequent correction, if any.
pub(crate) async fn correct_english(query: &str, vocabulary: &Vocabulary<'_>) -> String {
    let is_separator = |ch: char| !ch.is_ascii_alphanumeric();
    let mut corrected = String::new();
    for part in query.split_inclusive(is_separator) {
        yield_now().await;
        let word = part.trim_end_matches(is_separator);
        let is_unknown = word.len() >= MIN_LETTERS && !vocabulary.occurs(normalize(word).trim_end());
        let correction = if is_unknown { best_edit(word, vocabulary).await } else { None };
        corrected += correction.as_deref().unwrap_or(word);
        corrected += &part[word.len()..];
    }
    corrected
}

/// Returns the edit of an ASCII word whose stem is most frequent, or `None` if none occurs.
///
/// The index holds stems, from which a word with a mistyped ending is several edits away. So instead of measuring
/// distances, this lists every single edit of the word, and looks up their stems.
async fn best_edit(word: &str, vocabulary: &Vocabulary<'_>) -> Option<String> {
    let mut candidates = Vec::new();
    for edit in edits(word).into_iter().filter(|edit| edit.len() >= MIN_LETTERS) {
        candidates.push((normalize(&edit).trim().to_owned(), edit));
        yield_now().await;
    }
    sort_by(&mut candidates, |(left, _), (right, _)| left.cmp(right));
    let mut is_known = vec![false; candidates.len()];
    for phrase in vocabulary.phrases() {
        for stem in phrase.split(' ').chain([phrase.trim()]) {
            if let Ok(position) = candidates.binary_search_by(|(candidate, _)| candidate.as_str().cmp(stem)) {
                is_known[position] = true;
            }
        }
        yield_now().await;
    }
    let mut found = Vec::new();
    for ((stem, edit), _) in candidates.into_iter().zip(is_known).filter(|(_, is_known)| *is_known) {
        found.push((vocabulary.count(&format!(" {stem} ")), edit));
        yield_now().await;
    }
    found.into_iter().max_by_key(|(count, _)| *count).map(|(_, edit)| edit)
}

/// Lists the results of inserting a letter or a space into an ASCII word, of deleting or replacing a letter, and of
/// swapping two neighbours.
fn edits(word: &str) -> Vec<String> {
    let mut edits = Vec::new();
    for position in 0..=word.len() {
        let (head, tail) = word.split_at(position);
        edits.extend(('a'..='z').chain([' ']).map(|letter| format!("{head}{letter}{tail}")));
        let Some((first, rest)) = tail.split_at_checked(1) else { continue };
        edits.push(format!("{head}{rest}"));
        edits.extend(('a'..='z').map(|letter| format!("{head}{letter}{rest}")));
        edits.extend(rest.split_at_checked(1).map(|(second, rest)| format!("{head}{second}{first}{rest}")));
    }
    edits
}

/// Lists the results of replacing a part of the normalised `text` with a Chinese term that differs from it in one
/// character, or in the order of two.
pub(crate) async fn chinese_corrections(text: &str, vocabulary: &Vocabulary<'_>) -> Vec<String> {
    let words: Vec<&str> = text.split_whitespace().collect();
    let mut corrections = Vec::new();
    for phrase in vocabulary.phrases().filter(|phrase| phrase.trim_start().starts_with(is_han)) {
        let term = phrase.replace(' ', "");
        let length = term.chars().count();
        if length < MIN_LETTERS || !term.chars().all(is_han) {
            continue;
        }
        yield_now().await;
        for (start, typed) in words.windows(length).enumerate() {
            if strsim::osa_distance(&typed.concat(), &term) == 1 {
                corrections.push([&words[..start], &[phrase], &words[start + length..]].concat().join(" "));
            }
        }
    }
    corrections
}
