//! `cargo xtask tidy`: project-specific source checks, one per module.
//!
//! The checks work on text and tokens without resolving names, so they catch mistakes but not deliberate
//! evasion.

mod crate_deps;
mod forbidden;
mod labs;
mod layers;
mod module_docs;
mod protocol_names;
mod purity;
mod tokens;
mod translations;
mod tree;

use std::fmt;
use std::path::Path;
use std::process::ExitCode;

use tree::SourceTree;

use crate::console::Result;
use crate::workspace;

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

/// Prints all findings, and fails if there are any.
pub(crate) fn run() -> Result<ExitCode> {
    let findings = check_all(&workspace::root())?;
    for finding in &findings {
        println!("{finding}");
    }
    println!("tidy: {} findings", findings.len());
    Ok(if findings.is_empty() { ExitCode::SUCCESS } else { ExitCode::FAILURE })
}

/// Runs every check below `root` and returns the findings, sorted by file and line.
pub(crate) fn check_all(root: &Path) -> Result<Vec<Finding>> {
    let tree = SourceTree::read(root)?;
    let rules = [
        crate_deps::check,
        forbidden::check,
        labs::check,
        protocol_names::check,
        module_docs::check,
        purity::check,
        layers::check,
        translations::check,
    ];
    let mut findings: Vec<Finding> = rules.iter().flat_map(|rule| rule(&tree)).collect();
    findings.sort();
    findings.dedup();
    Ok(findings)
}

#[cfg(test)]
mod tests {
    use super::*;

    /// Checks the real workspace, so that `cargo test` also catches an unregistered lab.
    #[test]
    fn workspace_is_tidy() {
        let findings = check_all(&workspace::root()).unwrap();
        let lines: Vec<String> = findings.iter().map(ToString::to_string).collect();
        assert!(findings.is_empty(), "\n{}\n", lines.join("\n"));
    }

    /// Runs end to end on a temporary directory that violates every rule.
    #[test]
    fn every_rule_detects_violations_on_disk() {
        let root = std::env::temp_dir().join(format!("faultscope-tidy-{}", std::process::id()));
        let fixtures = [
            ("crates/scene/Cargo.toml", "[dependencies]\nfaultscope-sim.workspace = true\n"),
            ("crates/scene/src/lib.rs", "fn no_opening() {}\n"),
            (
                "crates/protocol/src/raft.rs",
                "//! Raft.\nuse std::time::Duration;\nimpl Protocol for Raft {}\n",
            ),
            ("crates/framework/src/lab/mod.rs", "//! Labs.\nuse crate::show::stage;\n"),
            ("crates/labs/src/catalogue.rs", "//! The list.\n"),
            ("crates/labs/src/paxos/mod.rs", "//! Paxos.\nconst NAME: Text = Text::new(\"one\", \"\");\n"),
            (
                "crates/sim/src/lib.rs",
                concat!("//! Sim.\nuse faultscope_protocol::paxos;\nfn f() { to", "do!() }\n"),
            ),
        ];
        for (path, text) in fixtures {
            let file = root.join(path);
            std::fs::create_dir_all(file.parent().unwrap()).unwrap();
            std::fs::write(file, text).unwrap();
        }
        let found = check_all(&root).unwrap();
        std::fs::remove_dir_all(&root).unwrap();

        let locations: Vec<(&str, usize)> =
            found.iter().map(|finding| (finding.path.as_str(), finding.line)).collect();
        let expected = [
            ("crates/framework/src/lab/mod.rs", 2), // import from a higher layer
            ("crates/labs/src/paxos/mod.rs", 1),    // lab not in the catalogue
            ("crates/labs/src/paxos/mod.rs", 2),    // missing translation
            ("crates/protocol/src/raft.rs", 1),     // protocol without a lab
            ("crates/protocol/src/raft.rs", 2),     // system time in a protocol
            ("crates/scene/Cargo.toml", 2),         // forbidden crate dependency
            ("crates/scene/src/lib.rs", 1),         // missing module comment
            ("crates/sim/src/lib.rs", 2),           // protocol named in the simulator
            ("crates/sim/src/lib.rs", 3),           // unfinished code
        ];
        assert_eq!(locations, expected, "{found:#?}");
    }
}
