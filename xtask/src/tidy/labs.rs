//! Checks that every lab is in the catalogue, uses its view only for display and runs every conformance check, and
//! that every protocol is used by a lab.

use std::collections::BTreeSet;

use faultscope_site_shared::paths::{PLAYGROUND, lab_folder};

use super::Finding;
use super::imports::{self, Import};
use super::tokens::{Token, starts_with_pattern};
use super::tree::SourceTree;

/// The folder that has one package for each lab.
pub(super) const LABS_DIR: &str = "labs/";
/// The package of the lab that an extension adds.
pub(super) const PLAYGROUND_LAB: &str = "extensions/playground/lab/";
const SHARED_DIR: &str = "crates/lab-shared/";
const CHECKS_DIR: &str = "crates/conformance/src/";
pub(super) const CHECK_LIST: &str = "crates/conformance/src/list.rs";
const CATALOGUE: &str = "crates/catalogue/src/lib.rs";
/// The sources of the lab that new labs are copied from.
const EXAMPLE_DIR: &str = "examples/ball/src/";
const PROTOCOLS_DIR: &str = "crates/protocol/src/";

/// Returns the ids of the labs.
pub(crate) fn lab_names(tree: &SourceTree) -> Vec<&str> {
    let mut names = tree.folders_in(LABS_DIR);
    if tree.files().any(|(path, _)| path.starts_with(PLAYGROUND_LAB)) {
        names.push(PLAYGROUND);
    }
    names
}

/// Returns the paths that this check is configured with.
pub(super) fn configured_paths() -> Vec<String> {
    [CATALOGUE, CHECK_LIST, EXAMPLE_DIR, PLAYGROUND_LAB, PROTOCOLS_DIR, SHARED_DIR].map(str::to_owned).into()
}

/// Finds unregistered labs and unused protocols.
pub(crate) fn check(tree: &SourceTree) -> Vec<Finding> {
    let mut findings = unregistered_labs(tree);
    findings.extend(unused_protocols(tree));
    findings
}

/// Finds labs that lack their chapter in a language. The playground is not part of the course, and has no chapter.
pub(crate) fn check_chapters(tree: &SourceTree) -> Vec<Finding> {
    let message = "the lab's chapter needs this file: see docs/adding-a-lab.md";
    let labs = tree.folders_in(LABS_DIR).into_iter();
    labs.flat_map(|lab| ["en", "zh"].map(|language| format!("{LABS_DIR}{lab}/chapter.{language}.md")))
        .filter(|path| tree.text(path).is_none())
        .map(|path| Finding::new(&path, 1, message))
        .collect()
}

/// Finds labs that do not declare the conformance tests, and checks that are missing from their list.
pub(crate) fn check_conformance(tree: &SourceTree) -> Vec<Finding> {
    let mut findings = Vec::new();
    for lab in lab_names(tree) {
        let path = format!("{}/tests/lab/main.rs", lab_folder(lab));
        let call = format!("faultscope_conformance : : tests ! ( lab_{lab} : : LAB");
        let has_call =
            |tokens: &[Token]| (0..tokens.len()).any(|at| starts_with_pattern(&tokens[at..], &call));
        if !tree.rust_files_in(&path).any(|file| has_call(file.tokens())) {
            findings.push(Finding::new(
                &path,
                1,
                format!("add `faultscope_conformance::tests!(lab_{lab}::LAB);`"),
            ));
        }
    }
    let listed = identifiers(tree.rust_files_in(CHECK_LIST).flat_map(|file| file.tokens()));
    for file in tree.rust_files_in(CHECKS_DIR) {
        for (index, line) in file.text().lines().enumerate() {
            let name =
                line.strip_prefix("pub fn ").and_then(|rest| rest.strip_suffix("(lab: &'static Lab) {"));
            if name.is_some_and(|name| !listed.contains(name)) {
                findings.push(Finding::new(
                    file.path,
                    index + 1,
                    format!("no lab runs this check: add it to {CHECK_LIST}"),
                ));
            }
        }
    }
    findings
}

/// Finds uses of a view by anything but a view or the module that declares it.
pub(crate) fn check_view_imports(tree: &SourceTree) -> Vec<Finding> {
    let is_view = |path: &str| path.contains("/view/") || path.ends_with("/view.rs");
    let report = |Import { file, line, target_file, .. }| {
        Finding::new(
            file,
            line,
            format!("only a view may use {target_file}: move what both need to query.rs"),
        )
    };
    let imports = [LABS_DIR, PLAYGROUND_LAB, SHARED_DIR, EXAMPLE_DIR]
        .into_iter()
        .flat_map(|folder| imports::find(tree, folder));
    imports.filter(|import| !is_view(import.file) && is_view(import.target_file)).map(report).collect()
}

fn unregistered_labs(tree: &SourceTree) -> Vec<Finding> {
    let listed = identifiers(tree.rust_files_in(CATALOGUE).flat_map(|file| file.non_test_tokens()));
    let unregistered = lab_names(tree).into_iter().filter(|lab| !listed.contains(*lab));
    unregistered
        .map(|lab| {
            let message = format!("the lab `{lab}` is not in {CATALOGUE}");
            Finding::new(&format!("{}/src/lib.rs", lab_folder(lab)), 1, message)
        })
        .collect()
}

fn unused_protocols(tree: &SourceTree) -> Vec<Finding> {
    let protocols = protocol_modules(tree);
    let users = tree.rust_files_in(LABS_DIR).chain(tree.rust_files_in(SHARED_DIR));
    let mut used = identifiers(users.flat_map(|file| file.non_test_tokens()));
    // A protocol embedded in a used protocol also counts as used.
    while let Some(inner) = protocols.iter().find(|protocol| {
        !used.contains(&protocol.name)
            && protocols.iter().any(|outer| used.contains(&outer.name) && outer.uses.contains(&protocol.name))
    }) {
        used.insert(inner.name.clone());
    }
    let unused = protocols.iter().filter(|protocol| !used.contains(&protocol.name));
    unused
        .map(|protocol| {
            let message = format!("no lab in {LABS_DIR} uses the protocol `{}`", protocol.name);
            Finding::new(&protocol.path, 1, message)
        })
        .collect()
}

/// A top-level module of the protocol crate that implements `Protocol`.
struct ProtocolModule {
    name: String,
    path: String,
    uses: BTreeSet<String>,
}

fn protocol_modules(tree: &SourceTree) -> Vec<ProtocolModule> {
    let mut protocols: Vec<ProtocolModule> = Vec::new();
    for file in tree.rust_files_in(PROTOCOLS_DIR) {
        let tokens = file.non_test_tokens();
        if !implements_protocol(tokens) {
            continue;
        }
        let relative = file.path.trim_start_matches(PROTOCOLS_DIR);
        let name = relative.split('/').next().unwrap_or(relative).trim_end_matches(".rs").to_owned();
        let uses = identifiers(tokens.iter());
        match protocols.iter_mut().find(|protocol| protocol.name == name) {
            Some(protocol) => protocol.uses.extend(uses),
            None => protocols.push(ProtocolModule { name, path: file.path.to_owned(), uses }),
        }
    }
    protocols
}

/// Returns whether the tokens contain `impl Protocol for`, with or without generics.
fn implements_protocol(tokens: &[Token]) -> bool {
    let is_impl = |index: &usize| tokens[*index].is("impl");
    (0..tokens.len()).filter(is_impl).any(|start| {
        let header = tokens[start..].iter().position(|token| token.is("{")).unwrap_or(tokens.len() - start);
        (start..start + header).any(|index| starts_with_pattern(&tokens[index..], "Protocol for"))
    })
}

fn identifiers<'tree>(tokens: impl Iterator<Item = &'tree Token>) -> BTreeSet<String> {
    tokens.filter_map(|token| token.as_ident().map(str::to_owned)).collect()
}

#[cfg(test)]
mod tests {
    use super::*;

    const RAFT: (&str, &str) =
        ("crates/protocol/src/raft.rs", "//! x\nimpl<R: Rule> Protocol for Raft<R> {}");
    const LOCK: (&str, &str) =
        ("crates/protocol/src/lock/mod.rs", "impl Protocol for Lock { fn f() { raft::g() } }");
    const RAFT_LAB: (&str, &str) = ("labs/raft/src/lib.rs", "use faultscope_protocol::raft;");
    const LOCK_LAB: (&str, &str) = ("labs/lock/src/view.rs", "use faultscope_protocol::{lock::Lock};");

    fn messages(catalogue: &str, files: &[(&str, &str)]) -> Vec<String> {
        let mut files = files.to_vec();
        files.push((CATALOGUE, catalogue));
        check(&SourceTree::from_files(&files)).iter().map(ToString::to_string).collect()
    }

    /// Returns the findings about views for a lab `raft` with `extra` files added or replaced.
    fn view_messages(extra: &[(&str, &str)]) -> Vec<String> {
        let complete = [
            ("lib.rs", "mod view; use self::view::Shown;"),
            ("model.rs", "impl LabModel for Raft {}"),
            ("view/mod.rs", "use super::model::Raft; impl LabView for Raft {}"),
            ("view/history.rs", "pub struct Seen;"),
        ];
        let files =
            complete.iter().chain(extra).map(|(path, text)| (format!("{LABS_DIR}raft/src/{path}"), *text));
        let files: Vec<(String, &str)> = files.collect();
        let files: Vec<(&str, &str)> = files.iter().map(|(path, text)| (path.as_str(), *text)).collect();
        let findings = check_view_imports(&SourceTree::from_files(&files));
        findings.iter().map(|finding| finding.to_string().replace(LABS_DIR, "").replace("src/", "")).collect()
    }

    #[test]
    fn accepts_test_that_uses_view() {
        let test = "#[cfg(test)] mod tests { use crate::view::history::Seen; }";
        assert_eq!(view_messages(&[("query.rs", test)]), [""; 0]);
    }

    #[test]
    fn detects_model_that_uses_view() {
        let expected =
            "raft/model.rs:1: only a view may use raft/view/history.rs: move what both need to query.rs";
        for code in ["use super::view::{history::Seen};", "type A = crate::view::history::Seen;"] {
            assert_eq!(view_messages(&[("model.rs", code)]), [expected]);
        }
    }

    #[test]
    fn detects_missing_chapter() {
        let files = [
            RAFT_LAB,
            ("extensions/playground/lab/src/lib.rs", ""),
            ("labs/ring/src/lib.rs", ""),
            ("labs/ring/chapter.en.md", ""),
        ];
        let found = check_chapters(&SourceTree::from_files(&files));
        let paths: Vec<&str> = found.iter().map(|finding| finding.path.as_str()).collect();
        assert_eq!(paths, ["labs/raft/chapter.en.md", "labs/raft/chapter.zh.md", "labs/ring/chapter.zh.md"]);
    }

    #[test]
    fn detects_conformance_checks_that_do_not_run() {
        let count = |main, list| {
            let check = ("crates/conformance/src/a.rs", "pub fn holds(lab: &'static Lab) {\n}");
            let files = [("labs/raft/tests/lab/main.rs", main), (CHECK_LIST, list), check];
            check_conformance(&SourceTree::from_files(&files)).len()
        };
        let call = "faultscope_conformance::tests!(lab_raft::LAB);";
        assert_eq!([count(call, "holds"), count("// No call.", "holds"), count(call, "other")], [0, 1, 1]);
    }

    #[test]
    fn detects_unregistered_lab() {
        assert_eq!(messages("&[raft::LAB]", &[RAFT_LAB]), [""; 0]);
        let found = messages("&[/* raft */]", &[RAFT_LAB]);
        assert_eq!(found.len(), 1);
        assert!(found[0].starts_with("labs/raft/src/lib.rs:1: the lab `raft` is not in"), "{found:?}");
    }

    #[test]
    fn missing_catalog_flags_every_lab() {
        assert_eq!(check(&SourceTree::from_files(&[RAFT_LAB, LOCK_LAB])).len(), 2);
    }

    #[test]
    fn detects_protocol_without_lab() {
        assert_eq!(messages("raft", &[RAFT, RAFT_LAB]), [""; 0]);
        let found = messages("", &[RAFT]);
        let expected = "crates/protocol/src/raft.rs:1: no lab in labs/ uses the protocol `raft`";
        assert_eq!(found, [expected]);
    }

    #[test]
    fn embedded_protocol_counts_as_used() {
        assert_eq!(messages("lock", &[RAFT, LOCK, LOCK_LAB]), [""; 0]);
        assert_eq!(messages("raft", &[RAFT, LOCK, RAFT_LAB]).len(), 1);
    }

    #[test]
    fn ignores_modules_without_protocol_impl() {
        assert_eq!(messages("", &[("crates/protocol/src/id.rs", "impl Display for NodeId {}")]), [""; 0]);
    }
}
