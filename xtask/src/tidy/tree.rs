//! An in-memory copy of the project's text files, read from disk or built by a test.

use std::collections::BTreeMap;
use std::fs;
use std::path::Path;

use super::tokens::{Token, tokenize};
use crate::console::Result;

/// Build output and third-party files. Names also match files, because `.git` is one in a linked worktree.
const SKIPPED: [&str; 6] = [".git", "target", "dist", "shots", "node_modules", ".stage"];

/// File contents, keyed by `/`-separated path from the root.
pub(crate) struct SourceTree(BTreeMap<String, String>);

pub(crate) struct RustFile<'tree> {
    /// Path relative to the root.
    pub(crate) path: &'tree str,
    pub(crate) text: &'tree str,
}

impl RustFile<'_> {
    /// Returns all tokens, including those of tests.
    pub(crate) fn tokens(&self) -> Vec<Token> {
        tokenize(self.text)
    }

    pub(crate) fn non_test_tokens(&self) -> Vec<Token> {
        if self.is_test() {
            return Vec::new();
        }
        self.tokens().into_iter().filter(|token| !token.in_test).collect()
    }

    /// Returns whether the whole file is test or benchmark code.
    fn is_test(&self) -> bool {
        let in_folder = self.path.split('/').any(|folder| folder == "tests" || folder == "benches");
        in_folder || self.path.ends_with("/tests.rs")
    }
}

impl SourceTree {
    /// Reads every text file below `root`.
    pub(crate) fn read(root: &Path) -> Result<Self> {
        let mut files = BTreeMap::new();
        read_folder(root, "", &mut files)?;
        Ok(Self(files))
    }

    /// Builds a tree from (path, contents) pairs.
    #[cfg(test)]
    pub(crate) fn from_files(files: &[(&str, &str)]) -> Self {
        Self(files.iter().map(|(path, text)| ((*path).to_owned(), (*text).to_owned())).collect())
    }

    /// Iterates over (path, contents) pairs.
    pub(crate) fn files(&self) -> impl Iterator<Item = (&str, &str)> {
        self.0.iter().map(|(path, text)| (path.as_str(), text.as_str()))
    }

    /// Returns the contents of a file.
    pub(crate) fn text(&self, path: &str) -> Option<&str> {
        self.0.get(path).map(String::as_str)
    }

    /// Iterates over the Rust files under `folder`. Pass `""` for all.
    pub(crate) fn rust_files_in(&self, folder: &str) -> impl Iterator<Item = RustFile<'_>> {
        self.files()
            .filter(move |(path, _)| path.starts_with(folder) && path.ends_with(".rs"))
            .map(|(path, text)| RustFile { path, text })
    }

    /// Returns the names of the direct subdirectories of `folder`, which must end with `/`.
    pub(crate) fn folders_in(&self, folder: &str) -> Vec<&str> {
        let mut names: Vec<&str> = self
            .files()
            .filter_map(|(path, _)| path.strip_prefix(folder)?.split_once('/'))
            .map(|(name, _)| name)
            .collect();
        names.dedup();
        names
    }
}

fn read_folder(folder: &Path, prefix: &str, files: &mut BTreeMap<String, String>) -> Result<()> {
    let with_path = |error: std::io::Error| format!("{}: {error}", folder.display());
    for entry in fs::read_dir(folder).map_err(with_path)? {
        let entry = entry.map_err(with_path)?;
        let name = entry.file_name().to_string_lossy().into_owned();
        let path = format!("{prefix}{name}");
        if SKIPPED.contains(&name.as_str()) {
            continue;
        }
        if entry.file_type().map_err(with_path)?.is_dir() {
            read_folder(&entry.path(), &format!("{path}/"), files)?;
        } else if let Ok(text) = String::from_utf8(fs::read(entry.path()).map_err(with_path)?) {
            files.insert(path, text);
        }
    }
    Ok(())
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn folders_and_files_are_found() {
        let tree = SourceTree::from_files(&[
            ("a/b/c.rs", ""),
            ("a/b/d.rs", ""),
            ("a/e/f.md", ""),
            ("a/g.rs", ""),
            ("h.rs", ""),
        ]);
        assert_eq!(tree.folders_in("a/"), ["b", "e"]);
        let paths: Vec<_> = tree.rust_files_in("a/").map(|file| file.path).collect();
        assert_eq!(paths, ["a/b/c.rs", "a/b/d.rs", "a/g.rs"]);
    }

    #[test]
    fn non_test_tokens_exclude_tests() {
        let token_count = |path: &str, text: &str| RustFile { path, text }.non_test_tokens().len();
        assert_eq!(token_count("src/a.rs", "fn a"), 2);
        assert_eq!(token_count("src/a.rs", "fn a() {} #[cfg(test)] mod tests { fn b() {} }"), 6);
        assert_eq!(token_count("tests/a.rs", "fn a"), 0);
        assert_eq!(token_count("src/a/tests.rs", "fn a"), 0);
    }
}
