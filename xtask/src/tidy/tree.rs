//! An in-memory copy of the project's text files, read from disk or built by a test.

use std::collections::BTreeMap;
use std::path::Path;

use anyhow::{Result, anyhow};
use fs_err as fs;

use super::tokens::{Token, tokenize};

/// Names that are skipped at any depth, such as build output. `.git` is a file in a linked worktree.
const SKIPPED_NAMES: [&str; 3] = [".git", "target", "node_modules"];
/// Generated directories that are skipped only in the root.
const SKIPPED_PATHS: [&str; 2] = ["dist", "shots"];

/// Files keyed by `/`-separated path from the root.
#[derive(Default)]
pub(crate) struct SourceTree(BTreeMap<String, SourceFile>);

/// A file's text and, for Rust, its tokens.
struct SourceFile {
    text: String,
    tokens: Vec<Token>,
    non_test_tokens: Vec<Token>,
}

pub(crate) struct RustFile<'tree> {
    /// Path relative to the root.
    pub(crate) path: &'tree str,
    source: &'tree SourceFile,
}

impl<'tree> RustFile<'tree> {
    pub(crate) fn text(&self) -> &'tree str {
        &self.source.text
    }

    /// Returns all tokens, including those of tests.
    pub(crate) fn tokens(&self) -> &'tree [Token] {
        &self.source.tokens
    }

    pub(crate) fn non_test_tokens(&self) -> &'tree [Token] {
        &self.source.non_test_tokens
    }
}

impl SourceTree {
    /// Reads every text file below `root`.
    pub(crate) fn read(root: &Path) -> Result<Self> {
        let mut tree = Self::default();
        tree.read_folder(root, "")?;
        Ok(tree)
    }

    /// Builds a tree from (path, contents) pairs.
    #[cfg(test)]
    pub(crate) fn from_files(files: &[(&str, &str)]) -> Self {
        let mut tree = Self::default();
        for &(path, text) in files {
            tree.insert(path.to_owned(), text.to_owned()).unwrap();
        }
        tree
    }

    fn read_folder(&mut self, folder: &Path, prefix: &str) -> Result<()> {
        for entry in fs::read_dir(folder)? {
            let entry = entry?;
            let name = entry.file_name().to_string_lossy().into_owned();
            let path = format!("{prefix}{name}");
            if SKIPPED_NAMES.contains(&name.as_str()) || SKIPPED_PATHS.contains(&path.as_str()) {
                continue;
            }
            if entry.file_type()?.is_dir() {
                self.read_folder(&entry.path(), &format!("{path}/"))?;
            } else if let Ok(text) = String::from_utf8(fs::read(entry.path())?) {
                self.insert(path, text)?;
            }
        }
        Ok(())
    }

    fn insert(&mut self, path: String, text: String) -> Result<()> {
        let code = if path.ends_with(".rs") { &text } else { "" };
        let tokens =
            tokenize(code).map_err(|error| anyhow!("{path}:{}: {error}", error.span().start().line))?;
        let is_test_file = path.split('/').any(|name| matches!(name, "tests" | "benches" | "tests.rs"));
        let non_test_tokens =
            tokens.iter().filter(|token| !is_test_file && !token.in_test).cloned().collect();
        self.0.insert(path, SourceFile { text, tokens, non_test_tokens });
        Ok(())
    }

    /// Iterates over (path, contents) pairs.
    pub(crate) fn files(&self) -> impl Iterator<Item = (&str, &str)> {
        self.0.iter().map(|(path, source)| (path.as_str(), source.text.as_str()))
    }

    /// Returns the contents of a file.
    pub(crate) fn text(&self, path: &str) -> Option<&str> {
        self.0.get(path).map(|source| source.text.as_str())
    }

    /// Iterates over the Rust files under `folder`. Pass `""` for all.
    pub(crate) fn rust_files_in(&self, folder: &str) -> impl Iterator<Item = RustFile<'_>> {
        self.0
            .iter()
            .filter(move |(path, _)| path.starts_with(folder) && path.ends_with(".rs"))
            .map(|(path, source)| RustFile { path, source })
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
