//! Finds the numerals in a lesson's text that nothing ties to its run.
//!
//! "The ring moves 1,748 keys" would silently become wrong if the simulation changed. It is safe if the number also
//! occurs in a line such as `assert run.moved = 1748`, because the lesson would then fail.

use faultscope_i18n::Entry;
use faultscope_lab::i18n::Lang;
use faultscope_lab::units::parse_scaled;

use crate::strings;

/// A numeral that could contradict the run without failing the lesson.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct UncheckedNumeral {
    /// The one-based line number of the text.
    pub line: usize,
    /// The numeral as written, such as `1,748`.
    pub numeral: String,
}

impl UncheckedNumeral {
    /// Returns a localised message that includes the line number and the remedies.
    pub fn message(&self, lang: Lang) -> String {
        let what = strings::LESSON_UNCHECKED_NUMERAL.fill(lang, &[("numeral", &self.numeral)]);
        strings::LESSON_ERROR_AT.fill(lang, &[("line", &self.line.to_string()), ("what", &what)])
    }
}

/// The decimal places by which a text may shift a number of the run: none, milliseconds to microseconds, percent to
/// parts per million, and seconds to microseconds.
const SCALES: [u32; 4] = [0, 3, 4, 6];

/// Returns the numerals in the steps of a lesson file that are not a placeholder, are not declared `constant`, and
/// occur in no run spec, action or predicate up to their step. Wrong options, which are meant to be false, and
/// Chinese texts, which also use digits for ordinals, are not checked.
pub fn unchecked_numerals(source: &str) -> Vec<UncheckedNumeral> {
    let entries = faultscope_i18n::parse(source).unwrap_or_default();
    let mut known = Vec::new();
    let mut found = Vec::new();
    for entry in entries.iter().filter(|entry| entry.keyword == "run") {
        collect_numbers(entry, &mut known);
    }
    for step in entries.iter().filter(|entry| entry.keyword == "step") {
        collect_numbers(step, &mut known);
        let constants = step.children.iter().filter(|entry| entry.keyword == "constant");
        let constants: Vec<String> =
            constants.flat_map(|entry| entry.rest.split_whitespace()).map(|it| it.replace(',', "")).collect();
        let is_checked = |numeral: &str| {
            let digits = numeral.replace(',', "");
            constants.contains(&digits)
                || SCALES
                    .iter()
                    .filter_map(|&scale| parse_scaled(&digits, scale))
                    .any(|it| known.contains(&it))
        };
        check_texts(step, &is_checked, &mut found);
    }
    found
}

fn is_text(entry: &Entry<'_>) -> bool {
    entry.keyword.ends_with(':')
}

/// Collects the numbers in every line but texts. A duration counts as written and in microseconds.
fn collect_numbers(entry: &Entry<'_>, known: &mut Vec<u64>) {
    if is_text(entry) || matches!(entry.keyword, "constant" | "explanation" | "why") {
        return;
    }
    for word in entry.rest.split(|ch: char| !ch.is_ascii_alphanumeric()) {
        known.extend(faultscope_lab::units::parse_duration_us(word).or_else(|| word.parse().ok()));
    }
    for child in &entry.children {
        collect_numbers(child, known);
    }
}

fn check_texts(block: &Entry<'_>, is_checked: &dyn Fn(&str) -> bool, found: &mut Vec<UncheckedNumeral>) {
    for entry in &block.children {
        if !is_text(entry) {
            check_texts(entry, is_checked, found);
        } else if entry.keyword != "zh:" && block.keyword != "wrong" {
            let text = entry.text();
            let unchecked = numerals(&text).filter(|numeral| !is_checked(numeral));
            found.extend(unchecked.map(|it| UncheckedNumeral { line: entry.line, numeral: it.to_owned() }));
        }
    }
}

/// Returns the numerals outside placeholders. Digits in a name, such as `n1`, `cache-3` or `2PC`, are not numerals.
fn numerals(text: &str) -> impl Iterator<Item = &str> {
    let outside_braces = text.split('{').map(|part| part.split_once('}').map_or(part, |(_, after)| after));
    let is_separator = |ch: char| !ch.is_ascii_alphanumeric() && !['.', ',', '-', '_'].contains(&ch);
    let is_numeral =
        |word: &&str| !word.is_empty() && word.chars().all(|ch| matches!(ch, '0'..='9' | '.' | ','));
    outside_braces
        .flat_map(move |part| part.split(is_separator))
        .filter(|word| word.starts_with(|ch: char| ch.is_ascii_digit()))
        // As in `3-node` and `150-300`.
        .flat_map(|word| word.split('-'))
        .map(|word| word.trim_end_matches(['.', ',']))
        .filter(is_numeral)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn names_are_not_numerals() {
        let text = "n1 and cache-3 run 2PC in {n1.log.0} for 1.5 s, a 3-node ring, x=7, $1,748.";
        assert_eq!(numerals(text).collect::<Vec<_>>(), ["1.5", "3", "7", "1,748"]);
    }

    #[test]
    fn only_numerals_without_a_source_are_reported() {
        let source = "\
run ring:ring;r1;s42;keys=2000;latency_us=1500000
step
  until time >= 20ms
  constant 99
  en: 2,000 keys, 1.5 s, 20 ms, 99, 42 and 1,748.
  ask
    en: Now?
    wrong
      en: 7
      explanation
        en: 8
step
  assert run.moved = 1748
  en: 1,748 and 99.
";
        let found: Vec<_> = unchecked_numerals(source).into_iter().map(|it| (it.line, it.numeral)).collect();
        let expected = [(5, "42"), (5, "1,748"), (11, "8"), (14, "99")];
        assert_eq!(found, expected.map(|(line, numeral)| (line, numeral.to_owned())));
    }
}
