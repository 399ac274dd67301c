//! Corrects one typing error in each word of a query.
//!
//! The index holds stems, from which a word with a mistyped ending is several edits away. So instead of measuring
//! distances, this lists every single edit of the word, and looks up their stems.

use faultscope_core::collections::sort_by;

use crate::normalize::normalize;

/// The length of the shortest word that is corrected, or offered as a correction. One edit turns a shorter one into
/// almost anything.
const MIN_LETTERS: usize = 4;

/// Returns `query` with each word that starts no word of `index` replaced by its most frequent correction, if any.
pub(crate) fn correct(query: &str, index: &str) -> String {
    let is_separator = |ch: char| !ch.is_ascii_alphanumeric();
    let mut corrected = String::new();
    for part in query.split_inclusive(is_separator) {
        let word = part.trim_end_matches(is_separator);
        let is_unknown = word.len() >= MIN_LETTERS && !index.contains(normalize(word).trim_end());
        let correction = if is_unknown { best_edit(word, index) } else { None };
        corrected += correction.as_deref().unwrap_or(word);
        corrected += &part[word.len()..];
    }
    corrected
}

/// Returns the edit of an ASCII word whose stem is most frequent in `index`, or `None` if none occurs.
fn best_edit(word: &str, index: &str) -> Option<String> {
    let edits = edits(word).into_iter().filter(|edit| edit.len() >= MIN_LETTERS);
    let mut candidates: Vec<(String, String)> =
        edits.map(|edit| (normalize(&edit).trim().to_owned(), edit)).collect();
    sort_by(&mut candidates, |(left, _), (right, _)| left.cmp(right));
    let mut counts = vec![0_usize; candidates.len()];
    for stem in index.split(' ') {
        if let Ok(position) = candidates.binary_search_by(|(candidate, _)| candidate.as_str().cmp(stem)) {
            counts[position] += 1;
        }
    }
    let found = candidates.into_iter().zip(counts).filter(|(_, count)| *count > 0);
    found.max_by_key(|(_, count)| *count).map(|((_, edit), _)| edit)
}

/// Lists the results of inserting, deleting or replacing one letter of an ASCII word, or of swapping two neighbours.
fn edits(word: &str) -> Vec<String> {
    let mut edits = Vec::new();
    for position in 0..=word.len() {
        let (head, tail) = word.split_at(position);
        edits.extend(('a'..='z').map(|letter| format!("{head}{letter}{tail}")));
        let Some((first, rest)) = tail.split_at_checked(1) else { continue };
        edits.push(format!("{head}{rest}"));
        edits.extend(('a'..='z').map(|letter| format!("{head}{letter}{rest}")));
        edits.extend(rest.split_at_checked(1).map(|(second, rest)| format!("{head}{second}{first}{rest}")));
    }
    edits
}
