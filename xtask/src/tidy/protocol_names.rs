//! Checks that the simulator, the web app and the CLI do not refer to any specific protocol.

use faultscope_site_shared::paths::PLAYGROUND;

use super::Finding;
use super::crate_deps::EXTENSION_LISTS;
use super::labs::{LABS_DIR, lab_names};
use super::tokens::{Token, split_words, starts_with_pattern};
use super::tree::SourceTree;

/// Directories whose code must work with any lab.
const GENERIC_DIRS: [&str; 10] = [
    "crates/sim/src/",
    "crates/controller/src/",
    "src/",
    "crates/cli/src/",
    "extensions/assignments/cli/",
    "extensions/assignments/page/",
    "extensions/histories/cli/",
    "extensions/histories/page/",
    "extensions/playground/cli/",
    "extensions/playground/page/",
];

/// Lab names that are also common programming terms. They are flagged only in module paths (`ring::`,
/// `use a::ring;`), whereas other lab names are flagged in any identifier, such as `RaftView` or
/// `is_paxos`.
const AMBIGUOUS_NAMES: [&str; 15] = [
    "balance",
    "cache",
    "clocks",
    "commit",
    "detector",
    "election",
    "failover",
    "incident",
    "isolation",
    "lock",
    "queue",
    "quorum",
    "recovery",
    "replication",
    "ring",
];

/// Returns the paths that this check is configured with.
pub(super) fn configured_paths() -> Vec<String> {
    let labs = AMBIGUOUS_NAMES.map(|lab| format!("{LABS_DIR}{lab}/"));
    GENERIC_DIRS.map(str::to_owned).into_iter().chain(labs).collect()
}

/// Finds lab names in generic code.
pub(crate) fn check(tree: &SourceTree) -> Vec<Finding> {
    let labs = lab_names(tree);
    let mut findings = Vec::new();
    for file in GENERIC_DIRS.iter().flat_map(|dir| tree.rust_files_in(dir)) {
        if EXTENSION_LISTS.contains(&file.path) || file.path.contains("/tests/") {
            continue;
        }
        // The playground is an extension as well as a lab, and other extensions may build on it.
        let is_extension = file.path.starts_with("extensions/");
        let forbidden: Vec<&str> =
            labs.iter().copied().filter(|lab| !is_extension || *lab != PLAYGROUND).collect();
        let tokens = file.non_test_tokens();
        for (index, token) in tokens.iter().enumerate() {
            if let Some(lab) = forbidden.iter().find(|lab| refers_to_lab(tokens, index, lab)) {
                let message =
                    format!("reference to the lab `{lab}`; lab-specific code belongs in {LABS_DIR}{lab}");
                findings.push(Finding::new(file.path, token.line, message));
            }
        }
    }
    findings
}

fn refers_to_lab(tokens: &[Token], index: usize, lab: &str) -> bool {
    let Some(name) = tokens[index].as_ident() else { return false };
    if AMBIGUOUS_NAMES.contains(&lab) {
        name == lab && is_in_path(tokens, index)
    } else {
        name.to_ascii_lowercase().contains(lab) && split_words(name).iter().any(|word| word == lab)
    }
}

/// Returns whether the token names a module: before `::`, after `mod`, or at the end of a `use` path.
fn is_in_path(tokens: &[Token], index: usize) -> bool {
    let after = &tokens[index + 1..];
    let opens_path = starts_with_pattern(after, ": :");
    let declared = index > 0 && tokens[index - 1].is("mod");
    let follows_separator = index > 1 && starts_with_pattern(&tokens[index - 2..], ": :");
    let imported = is_inside_use(&tokens[..index])
        && (follows_separator || tokens[index - 1].is("{") || tokens[index - 1].is(","));
    opens_path || declared || imported
}

/// Returns whether the tokens end inside a `use` declaration.
fn is_inside_use(before: &[Token]) -> bool {
    before.iter().rev().find(|token| token.is("use") || token.is(";")).is_some_and(|token| token.is("use"))
}

#[cfg(test)]
mod tests {
    use super::*;

    const LABS: [(&str, &str); 3] =
        [("labs/raft/src/lib.rs", ""), ("labs/ring/src/lib.rs", ""), ("labs/lock/src/lib.rs", "")];

    fn flagged_lines(path: &str, text: &str) -> Vec<usize> {
        let mut files = LABS.to_vec();
        files.push((path, text));
        check(&SourceTree::from_files(&files)).iter().map(|finding| finding.line).collect()
    }

    #[test]
    fn detects_protocol_name_in_any_identifier() {
        for name in ["raft", "RaftView", "is_raft", "RAFT", "RAFT_PAGE", "lab_raft::LAB"] {
            assert_eq!(flagged_lines("src/page.rs", &format!("\nfn f() {{ {name} }}")), [2], "{name}");
        }
        for name in ["draft", "aircraft", "rafters"] {
            assert_eq!(flagged_lines("src/page.rs", name), [0; 0], "{name}");
        }
    }

    #[test]
    fn detects_ambiguous_name_only_in_paths() {
        for text in ["use a::ring;", "use a::{b, ring};", "ring::LAB", "mod ring;"] {
            assert_eq!(flagged_lines("crates/cli/src/main.rs", text), [1], "{text}");
        }
        for text in [
            "mutex.lock()",
            "Mutex::lock(&a)",
            "let ring = 3;",
            "Shape::Ring",
            "use a::ring_of;",
            "f(a, ring)",
        ] {
            assert_eq!(flagged_lines("crates/cli/src/main.rs", text), [0; 0], "{text}");
        }
    }

    #[test]
    fn ignores_comments_strings_tests_and_labs() {
        assert_eq!(
            flagged_lines("crates/sim/src/a.rs", "// raft\n\"raft\" #[cfg(test)] mod tests { use raft::A; }"),
            [0; 0]
        );
        assert_eq!(flagged_lines("crates/catalogue/src/lib.rs", "raft::LAB"), [0; 0]);
        assert_eq!(flagged_lines("crates/sim/src/a.rs", "raft::A"), [1]);
        assert_eq!(flagged_lines("extensions/histories/page/a.rs", "raft::A"), [1]);
    }
}
