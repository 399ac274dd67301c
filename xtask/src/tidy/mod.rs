//! `cargo xtask tidy`: project-specific source checks, one per module.
//!
//! The checks work on text and tokens without resolving names, so they catch mistakes but not deliberate
//! evasion.

mod crate_deps;
mod forbidden;
mod imports;
mod labs;
mod module_graph;
mod protocol_names;
mod purity;
mod tokens;
mod translations;
mod tree;
mod unit_tests;

use std::fmt;
use std::path::Path;

use anyhow::{Result, ensure};
use tree::SourceTree;

/// A rule violation and its location.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(crate) struct Finding {
    /// Path relative to the workspace root.
    path: String,
    /// One-based line number.
    line: usize,
    /// The problem and its remedy.
    message: String,
}

impl fmt::Display for Finding {
    fn fmt(&self, formatter: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(formatter, "{}:{}: {}", self.path, self.line, self.message)
    }
}

impl Finding {
    fn new(path: &str, line: usize, message: impl Into<String>) -> Self {
        Self { path: path.to_owned(), line, message: message.into() }
    }
}

/// Checks the source tree below `root`. The error lists all findings.
pub(crate) fn run(root: &Path) -> Result<()> {
    let tree = SourceTree::read(root)?;
    let lines: Vec<String> =
        stale_paths(&tree).iter().chain(&check_all(&tree)).map(ToString::to_string).collect();
    ensure!(lines.is_empty(), "{} findings\n{}", lines.len(), lines.join("\n"));
    Ok(())
}

/// Finds configured paths that do not exist, since a rename would otherwise disable a check silently.
fn stale_paths(tree: &SourceTree) -> Vec<Finding> {
    let paths = [
        crate_deps::configured_paths(),
        labs::configured_paths(),
        module_graph::configured_paths(),
        protocol_names::configured_paths(),
        purity::configured_paths(),
    ];
    paths
        .iter()
        .flatten()
        .filter(|prefix| !tree.files().any(|(path, _)| path.starts_with(*prefix)))
        .map(|path| Finding::new(path, 1, "this path does not exist: update xtask/src/tidy"))
        .collect()
}

/// Runs every check and returns the findings, sorted by file and line.
fn check_all(tree: &SourceTree) -> Vec<Finding> {
    let rules = [
        crate_deps::check,
        forbidden::check,
        labs::check,
        labs::check_chapters,
        labs::check_conformance,
        labs::check_view_imports,
        protocol_names::check,
        purity::check,
        module_graph::check,
        translations::check,
        unit_tests::check,
    ];
    let mut findings: Vec<Finding> = rules.iter().flat_map(|rule| rule(tree)).collect();
    findings.sort();
    findings.dedup();
    findings
}

#[cfg(test)]
mod tests {
    use super::*;

    /// Runs end to end on a temporary directory with violations.
    #[test]
    fn detects_violations_on_disk() {
        let folder = tempfile::tempdir().unwrap();
        let root = folder.path();
        let fixtures = [
            ("dist/generated.rs", "#[ignore] fn f() {}"),
            ("xtask/src/dist/a.rs", "//! A.\n#[ignore] fn f() {}"),
            ("crates/scene/Cargo.toml", "[dependencies]\nfaultscope-sim.workspace = true\n"),
            (
                "crates/protocol/src/raft.rs",
                "//! Raft.\nuse std::time::Duration;\nimpl Protocol for Raft {}\n",
            ),
            ("crates/framework/src/run/mod.rs", "//! Runs.\nuse crate::render::diagram;\n"),
            ("crates/framework/src/render/mod.rs", "//! Pictures.\n"),
            ("crates/catalogue/src/lib.rs", "//! The list.\n"),
            ("labs/paxos/src/lib.rs", "//! Paxos.\nconst NAME: &str = \"一\";\n"),
            ("crates/sim/src/lib.rs", "//! Sim.\nuse crate::paxos;\n"),
        ];
        for (path, text) in fixtures {
            let file = root.join(path);
            std::fs::create_dir_all(file.parent().unwrap()).unwrap();
            std::fs::write(file, text).unwrap();
        }
        let found = check_all(&SourceTree::read(root).unwrap());

        let locations: Vec<(&str, usize)> =
            found.iter().map(|finding| (finding.path.as_str(), finding.line)).collect();
        let expected = [
            ("crates/framework/src/run/mod.rs", 2), // import from a higher layer
            ("crates/protocol/src/raft.rs", 1),     // protocol without a lab
            ("crates/protocol/src/raft.rs", 2),     // system time in a protocol
            ("crates/scene/Cargo.toml", 2),         // forbidden crate dependency
            ("crates/sim/src/lib.rs", 2),           // protocol named in the simulator
            ("labs/paxos/chapter.en.md", 1),        // lab without a chapter
            ("labs/paxos/chapter.zh.md", 1),        // or its translation
            ("labs/paxos/src/lib.rs", 1),           // lab not in the catalogue
            ("labs/paxos/src/lib.rs", 2),           // translation in Rust code
            ("labs/paxos/tests/lab/main.rs", 1),    // lab without conformance tests
            ("xtask/src/dist/a.rs", 2),             // ignored test
        ];
        assert_eq!(locations, expected, "{found:#?}");
    }

    #[test]
    fn detects_stale_configuration() {
        let found = stale_paths(&SourceTree::from_files(&[("crates/framework/src/run/a.rs", "")]));
        let is_stale = |path: &str| found.iter().any(|finding| finding.path == path);
        assert!(is_stale("crates/framework/src/render") && is_stale("crates/core/Cargo.toml"));
        assert!(!is_stale("crates/framework/src/run"));
    }
}
