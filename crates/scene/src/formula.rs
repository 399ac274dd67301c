//! Finds the vectors and formulas in a text, so that no line ends inside one, in a diagram or on the page.

use std::ops::Range;

use crate::script::is_ideographic;

/// The length of the longest formula that is kept on one line, in characters. It fits on a phone in a lesson's type.
const MAX_FORMULA_CHARS: usize = 26;
/// The length of the longest entry of a vector, in characters.
const MAX_ENTRY_CHARS: usize = 6;
const OPERATORS: [&str; 13] = ["=", "≠", "≈", "<", ">", "≤", "≥", "+", "−", "±", "×", "÷", "mod"];

/// Returns the byte ranges of the vectors, such as `(2, 0, 0)`, and the formulas, such as `R + W > N`, in order. Each
/// includes any ASCII punctuation that touches it. Of a formula that is too long for one line, only the vectors count.
///
/// ```
/// assert_eq!(faultscope_scene::formulas("(2, 0, 0) and x = 1"), [0..9, 14..19]);
/// ```
#[must_use]
pub fn formulas(text: &str) -> Vec<Range<usize>> {
    let is_short = |range: &Range<usize>| text[range.clone()].chars().count() <= MAX_FORMULA_CHARS;
    let mut found = Vec::new();
    for formula in joined_words(text, 0..text.len(), &OPERATORS) {
        if is_short(&formula) {
            found.push(formula);
        } else {
            found.extend(joined_words(text, formula, &[]).into_iter().filter(is_short));
        }
    }
    found
}

/// Returns the runs of words in `range` that are entries of one vector, or have one of `operators` between them.
fn joined_words(text: &str, range: Range<usize>, operators: &[&str]) -> Vec<Range<usize>> {
    let ends_word = |character: char| character.is_whitespace() || is_ideographic(character);
    let mut runs: Vec<Range<usize>> = Vec::new();
    for (offset, _) in text[range.clone()].match_indices(' ') {
        let space = range.start + offset;
        let before = text[..space].rsplit(ends_word).next().unwrap_or_default();
        let after = text[space + 1..].split(ends_word).next().unwrap_or_default();
        let is_joined =
            operators.contains(&before) || operators.contains(&after) || is_in_vector(text, space);
        if is_joined && !before.is_empty() && !after.is_empty() {
            let end = space + 1 + after.len();
            match runs.last_mut() {
                Some(run) if run.end == space => run.end = end,
                _ => runs.push(space - before.len()..end),
            }
        }
    }
    runs
}

/// Returns whether the space at byte `space` separates short entries within brackets.
fn is_in_vector(text: &str, space: usize) -> bool {
    let (before, after) = text.split_at(space);
    let Some((_, head)) = before.rsplit_once(['(', '[', '{', '⟨', '（']) else { return false };
    let Some((tail, _)) = after.split_once([')', ']', '}', '⟩', '）']) else { return false };
    let is_entry = |entry: &str| entry.chars().count() <= MAX_ENTRY_CHARS && !entry.contains([' ', ')', '(']);
    before.ends_with(',') && text[space - head.len()..space + tail.len()].split(", ").all(is_entry)
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::TextStyle;

    fn found(text: &str) -> Vec<&str> {
        formulas(text).into_iter().map(|range| &text[range]).collect()
    }

    #[test]
    fn finds_vectors_and_formulas_in_both_languages() {
        assert_eq!(found("A has (2, 0, 0), and B has [0, 1]."), ["(2, 0, 0),", "[0, 1]."]);
        assert_eq!(found("If R + W > N, then 7 mod 4 = 3 too"), ["R + W > N,", "7 mod 4 = 3"]);
        assert_eq!(found("向量是(2, 0, 0)，而 R + W > N 成立"), ["(2, 0, 0)", "R + W > N"]);
    }

    #[test]
    fn prose_has_no_formulas() {
        for text in ["", " = ", "one, two, three", "It waits (for a while, at least).", "(a) b, c (d)"] {
            assert_eq!(found(text), [""; 0], "{text}");
        }
    }

    #[test]
    fn long_formula_breaks_only_between_its_vectors() {
        assert_eq!(found("(1, 0, 0) < (2, 0, 0) < (2, 3, 0)"), ["(1, 0, 0)", "(2, 0, 0)", "(2, 3, 0)"]);
    }

    #[test]
    fn wrapping_keeps_a_vector_whole_if_it_fits() {
        let font = TextStyle::sans(16.0);
        assert_eq!(
            font.wrap("A has (2, 0, 0) now", font.width_of("A has (2, 0, ")),
            ["A has ", "(2, 0, 0) ", "now"]
        );
        assert_eq!(font.wrap("(2, 0, 0)", font.width_of("(2, 0, ")), ["(2, 0, ", "0)"]);
    }
}
