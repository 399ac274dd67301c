//! Checks that every Rust file starts with a module comment.

use super::Finding;
use super::tree::SourceTree;

/// Finds files whose first line is not a non-empty `//!` comment.
pub(crate) fn check(tree: &SourceTree) -> Vec<Finding> {
    tree.rust_files_in("")
        // Doc tests `include!` these files, where an inner comment is not allowed.
        .filter(|file| !file.path.contains("/tests/doc/"))
        .filter(|file| !has_module_doc(file.text()))
        .map(|file| Finding::new(file.path, 1, "missing `//!` module comment on the first line"))
        .collect()
}

fn has_module_doc(text: &str) -> bool {
    let first = text.lines().next().unwrap_or_default();
    first.strip_prefix("//!").is_some_and(|sentence| !sentence.trim().is_empty())
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn detects_missing_module_doc() {
        for text in ["", "fn main() {}", "//!\nfn main() {}", "// comment\n", "\n//! late\n"] {
            assert_eq!(check(&SourceTree::from_files(&[("src/main.rs", text)])).len(), 1, "{text:?}");
        }
        assert!(
            check(&SourceTree::from_files(&[("src/main.rs", "//! The page.\nfn main() {}"), ("a.md", "")]))
                .is_empty()
        );
    }
}
