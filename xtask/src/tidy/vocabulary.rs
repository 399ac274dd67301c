//! Rejects non-standard synonyms in identifiers, so that each concept has one name.
//!
//! Only words without a legitimate meaning are listed. Strings are exempt, because link and JSON formats are
//! fixed.

use super::Finding;
use super::tokens::split_words;
use super::tree::SourceTree;

/// Rejected words, each with the term to use instead.
const RETIRED_WORDS: [(&str, &str); 14] = [
    ("batteries", "conformance tests"),
    ("battery", "conformance test"),
    ("deed", "action"),
    ("deeds", "actions"),
    ("door", "environment"),
    ("gist", "digest"),
    ("knob", "parameter"),
    ("knobs", "parameters"),
    ("struck", "triggered"),
    ("tale", "lesson"),
    ("vital", "metric"),
    ("wish", "option"),
    ("wishes", "options"),
    ("wounded", "active fault"),
];

/// Finds identifiers that contain a retired word.
pub(crate) fn check(tree: &SourceTree) -> Vec<Finding> {
    let mut findings = Vec::new();
    for file in tree.rust_files_in("") {
        let mut seen = std::collections::BTreeSet::new();
        for token in file.tokens() {
            let Some(name) = token.as_ident().filter(|name| seen.insert(*name)) else { continue };
            for word in split_words(name) {
                if let Some((_, term)) = RETIRED_WORDS.iter().find(|(retired, _)| *retired == word) {
                    findings.push(Finding::new(
                        file.path,
                        token.line,
                        format!("`{name}`: use “{term}” instead of “{word}”"),
                    ));
                }
            }
        }
    }
    findings
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn detects_retired_words_in_identifiers() {
        let count = |text| check(&SourceTree::from_files(&[("src/a.rs", text)])).len();
        for text in ["struct NodeDoor;", "mod deeds;", "MAX_KNOBS", "#[test] fn runs_battery() {}"] {
            assert_eq!(count(text), 1, "{text}");
        }
        assert_eq!(count("stale register indeed \"struck\""), 0);
    }
}
