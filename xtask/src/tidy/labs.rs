//! Checks that every lab is in the catalogue and every protocol is used by a lab.

use std::collections::BTreeSet;

use super::Finding;
use super::tokens::{Token, starts_with_pattern};
use super::tree::SourceTree;

pub(crate) const LABS_DIR: &str = "crates/labs/src/";

const CATALOGUE: &str = "crates/labs/src/catalogue.rs";
const PROTOCOLS_DIR: &str = "crates/protocol/src/";

/// Returns the names of the lab directories. A directory with a sibling `.rs` file of the same name is shared
/// code, not a lab.
pub(crate) fn lab_names(tree: &SourceTree) -> Vec<&str> {
    let is_shared = |name: &str| tree.text(&format!("{LABS_DIR}{name}.rs")).is_some();
    tree.folders_in(LABS_DIR).into_iter().filter(|name| !is_shared(name)).collect()
}

/// Returns the paths that this check is configured with.
pub(super) fn configured_paths() -> Vec<String> {
    vec![CATALOGUE.to_owned(), PROTOCOLS_DIR.to_owned()]
}

/// Finds unregistered labs and unused protocols.
pub(crate) fn check(tree: &SourceTree) -> Vec<Finding> {
    let mut findings = unregistered_labs(tree);
    findings.extend(unused_protocols(tree));
    findings
}

fn unregistered_labs(tree: &SourceTree) -> Vec<Finding> {
    let listed = identifiers(tree.rust_files_in(CATALOGUE).flat_map(|file| file.non_test_tokens()));
    let unregistered = lab_names(tree).into_iter().filter(|lab| !listed.contains(*lab));
    unregistered
        .map(|lab| {
            let message =
                format!("the lab `{lab}` is not in {CATALOGUE} (a shared module needs a sibling .rs file)");
            Finding::new(&format!("{LABS_DIR}{lab}/mod.rs"), 1, message)
        })
        .collect()
}

fn unused_protocols(tree: &SourceTree) -> Vec<Finding> {
    let protocols = protocol_modules(tree);
    let mut used = identifiers(tree.rust_files_in(LABS_DIR).flat_map(|file| file.non_test_tokens()));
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
    const RAFT_LAB: (&str, &str) = ("crates/labs/src/raft/mod.rs", "use faultscope_protocol::raft;");
    const LOCK_LAB: (&str, &str) = ("crates/labs/src/lock/view.rs", "use faultscope_protocol::{lock::Lock};");
    const SHARED_MODULE: [(&str, &str); 2] =
        [("crates/labs/src/diagram.rs", ""), ("crates/labs/src/diagram/nodes.rs", "")];

    fn messages(catalogue: &str, files: &[(&str, &str)]) -> Vec<String> {
        let mut files = files.to_vec();
        files.push((CATALOGUE, catalogue));
        check(&SourceTree::from_files(&files)).iter().map(ToString::to_string).collect()
    }

    #[test]
    fn detects_unregistered_lab() {
        assert_eq!(messages("&[raft::LAB]", &[RAFT_LAB, SHARED_MODULE[0], SHARED_MODULE[1]]), [""; 0]);
        let found = messages("&[/* raft */]", &[RAFT_LAB, SHARED_MODULE[0], SHARED_MODULE[1]]);
        assert_eq!(found.len(), 1);
        assert!(found[0].starts_with("crates/labs/src/raft/mod.rs:1: the lab `raft` is not in"), "{found:?}");
    }

    #[test]
    fn missing_catalog_flags_every_lab() {
        assert_eq!(check(&SourceTree::from_files(&[RAFT_LAB, LOCK_LAB])).len(), 2);
    }

    #[test]
    fn detects_protocol_without_lab() {
        assert_eq!(messages("raft", &[RAFT, RAFT_LAB]), [""; 0]);
        let found = messages("", &[RAFT]);
        let expected = "crates/protocol/src/raft.rs:1: no lab in crates/labs/src/ uses the protocol `raft`";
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
