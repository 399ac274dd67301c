//! Forbids ignored tests, known defects, machine-specific paths, target-specific code and unchecked names.

use super::Finding;
use super::labs::PLAYGROUND_LAB;
use super::tokens::{Token, starts_with_pattern};
use super::tree::SourceTree;

const IGNORED_TEST: &str = "ignored test: fix or delete it, or mark it `#[ignore = \"slow\"]`, which CI runs";

/// Substrings that are forbidden in any file, with their messages.
const FORBIDDEN_TEXT: [(&str, &str); 6] = [
    (concat!("FIX", "ME"), "known defect: fix it"),
    (concat!("/wo", "rk/"), "machine-specific path"),
    (concat!("/ho", "me/"), "machine-specific path"),
    (concat!("/ro", "ot/"), "machine-specific path"),
    (concat!("/Us", "ers/"), "machine-specific path"),
    (concat!("/t", "mp/"), "machine-specific path; use `std::env::temp_dir`"),
];

/// Attributes that hide code from the lints and tests of other targets.
const TARGET_CFGS: [&str; 4] = [
    "# [ cfg ( target_arch",
    "# [ cfg ( target_family",
    "# [ cfg ( not ( target_arch",
    "# [ cfg ( not ( target_family",
];

/// The directories that may use target-specific attributes. The web build omits the list of all labs, which would
/// load every lab, and the labs' command-line tools. It runs the sandbox on the browser's WebAssembly engine.
const TARGET_SPECIFIC_DIRS: [&str; 7] = [
    "crates/catalogue/src/",
    "crates/lab/src/",
    PLAYGROUND_LAB,
    "extensions/playground/sandbox/src/",
    "extensions/playground/wasi/src/",
    "labs/",
    "src/main.rs",
];

/// The directories whose property ids, evidence, stall reasons and cited rules must all be checked by the compiler.
const CHECKED_NAME_DIRS: [&str; 5] =
    ["crates/catalogue/src/", "crates/lab-shared/src/", "crates/protocol/src/", "labs/", PLAYGROUND_LAB];

/// Finds forbidden code and text.
pub(crate) fn check(tree: &SourceTree) -> Vec<Finding> {
    let mut findings = Vec::new();
    for file in tree.rust_files_in("") {
        let tokens = file.tokens();
        for (index, token) in tokens.iter().enumerate() {
            if starts_with_pattern(&tokens[index..], "# [ ignore") && !is_slow_marker(&tokens[index..]) {
                findings.push(Finding::new(file.path, token.line, IGNORED_TEST));
            }
            if CHECKED_NAME_DIRS.iter().any(|dir| file.path.starts_with(dir))
                && file.path.contains("/src/")
                && starts_with_pattern(&tokens[index..], ": : unchecked")
            {
                let message = "unchecked name: use what the catalogue generates, or `cite!` for rules";
                findings.push(Finding::new(file.path, token.line, message));
            }
            let is_target_cfg =
                || TARGET_CFGS.iter().any(|pattern| starts_with_pattern(&tokens[index..], pattern));
            if !TARGET_SPECIFIC_DIRS.iter().any(|dir| file.path.starts_with(dir)) && is_target_cfg() {
                let message = "target-specific code is not linted on other targets: use `if cfg!(..)`";
                findings.push(Finding::new(file.path, token.line, message));
            }
        }
    }
    for (path, text) in tree.files() {
        for (needle, reason) in FORBIDDEN_TEXT.iter().filter(|(needle, _)| text.contains(needle)) {
            for (index, _) in text.lines().enumerate().filter(|(_, line)| starts_word(line, needle)) {
                findings.push(Finding::new(path, index + 1, format!("`{needle}`: {reason}")));
            }
        }
    }
    findings
}

/// Returns whether the tokens start with `#[ignore = "slow"]`.
fn is_slow_marker(tokens: &[Token]) -> bool {
    starts_with_pattern(tokens, "# [ ignore =")
        && tokens
            .get(4)
            .and_then(Token::as_string_literal)
            .is_some_and(|reason| reason.trim_matches('"') == "slow")
}

/// Returns whether `needle` occurs other than in the middle of a word or relative path.
fn starts_word(line: &str, needle: &str) -> bool {
    line.match_indices(needle)
        .any(|(index, _)| !line[..index].ends_with(|ch: char| ch.is_ascii_alphanumeric() || ch == '.'))
}

#[cfg(test)]
mod tests {
    use super::*;

    fn flagged_lines(path: &str, text: &str) -> Vec<usize> {
        check(&SourceTree::from_files(&[(path, text)])).iter().map(|finding| finding.line).collect()
    }

    #[test]
    fn only_slow_tests_may_be_ignored() {
        assert_eq!(flagged_lines("a.rs", "#[ignore = \"slow\"]\n#[ignore = \"flaky\"]\n#[ignore]"), [2, 3]);
        assert_eq!(flagged_lines("a.rs", "// #[ignore]\nlet ignore = \"#[ignore]\";"), [0; 0]);
    }

    #[test]
    fn detects_target_specific_code() {
        for pattern in TARGET_CFGS {
            let code = format!(
                "{} = \"wasm\"{}]",
                pattern.replace(' ', ""),
                ")".repeat(pattern.matches('(').count())
            );
            assert_eq!(flagged_lines("src/a.rs", &code), [1], "{code}");
            assert_eq!(flagged_lines("labs/a/src/a.rs", &code), [0; 0], "{code}");
        }
        assert_eq!(flagged_lines("a.rs", "if cfg!(target_family = \"wasm\") {}"), [0; 0]);
    }

    #[test]
    fn detects_unchecked_names_in_labs() {
        let code = "PropertyId::unchecked(\"fair\")";
        assert_eq!(flagged_lines("labs/a/src/a.rs", code), [1]);
        assert_eq!(flagged_lines("labs/a/tests/a.rs", code), [0; 0]);
    }

    #[test]
    fn detects_forbidden_text() {
        for (needle, _) in FORBIDDEN_TEXT {
            assert_eq!(flagged_lines("README.md", &format!("a\n{needle}b")), [2], "{needle}");
        }
    }

    #[test]
    fn allows_relative_paths() {
        assert_eq!(flagged_lines("README.md", "src/pages/home/a.rs ../home/b.rs"), [0; 0]);
    }
}
