//! Checks the imports within each crate: no cycle between sibling modules, and none from a higher layer.
//!
//! A module includes its submodules, so `a/x.rs` and `b/y.rs` may not use `b/z.rs` and `a/w.rs` respectively. To
//! break a cycle, move what both modules need into the lower one or a new one. A file that only continues the `impl`
//! of a sibling's type belongs in that sibling's folder.

use std::collections::{BTreeMap, BTreeSet, VecDeque};

use super::Finding;
use super::imports::{self, Import};
use super::tree::SourceTree;

/// The crates that have layers, and their layers, lowest first. Each layer may use those before it.
const LAYERS: [(&str, &[&str]); 2] = [
    ("crates/framework/", &["run", "analysis", "render", "examples"]),
    ("", &["platform", "state", "components", "pages", "lazy", "app"]),
];

/// A module, as its absolute path.
type Node<'import> = &'import [&'import str];

/// Returns the paths that this check is configured with.
pub(super) fn configured_paths() -> Vec<String> {
    let paths = |(package, layers): &(&str, &[&str])| {
        Vec::from_iter(layers.iter().map(|layer| format!("{package}src/{layer}")))
    };
    LAYERS.iter().flat_map(paths).collect()
}

/// Finds the imports that are part of a cycle or use a higher layer, and folders that belong to no layer.
pub(crate) fn check(tree: &SourceTree) -> Vec<Finding> {
    let mut imports = imports::find(tree, "");
    // The core calls the extensions through their list, although they are built on the core.
    imports.retain(|import| !import.target_file.ends_with("src/extensions.rs"));
    let mut graph: BTreeMap<Node<'_>, BTreeSet<Node<'_>>> = BTreeMap::new();
    for (importer, target) in imports.iter().map(siblings) {
        graph.entry(importer).or_default().insert(target);
    }
    let mut findings = unknown_layers(tree);
    for import in &imports {
        let (importer, target) = siblings(import);
        let message = if is_higher_layer(target, importer) {
            format!("{} may not use the higher layer {}", importer[1], target[1])
        } else if let Some(path) = shortest_path(&graph, target, importer) {
            let names: Vec<&str> =
                [importer].iter().chain(&path).filter_map(|node| node.last().copied()).collect();
            format!("using {} is part of the import cycle {}", import.target_file, names.join(" -> "))
        } else {
            continue;
        };
        findings.push(Finding::new(import.file, import.line, message));
    }
    findings
}

/// Returns the two sibling modules that contain the importer and the target.
fn siblings<'import>(Import { importer, target, .. }: &'import Import<'_>) -> (Node<'import>, Node<'import>) {
    let shared = importer.iter().zip(target).take_while(|(one, other)| one == other).count();
    (&importer[..=shared], &target[..=shared])
}

fn is_higher_layer(node: Node<'_>, other: Node<'_>) -> bool {
    let height = |node: Node<'_>| {
        let (_, layers) = LAYERS.iter().find(|(package, _)| node.len() == 2 && node[0] == *package)?;
        layers.iter().position(|layer| *layer == node[1])
    };
    height(node).zip(height(other)).is_some_and(|(height, other)| height > other)
}

/// Returns the nodes from `start` to `end`, both included.
fn shortest_path<T: Copy + Ord>(graph: &BTreeMap<T, BTreeSet<T>>, start: T, end: T) -> Option<Vec<T>> {
    let (mut seen, mut queue) = (BTreeSet::from([start]), VecDeque::from([(start, vec![start])]));
    while let Some((node, path)) = queue.pop_front() {
        if node == end {
            return Some(path);
        }
        let unseen = graph.get(&node).into_iter().flatten().filter(|&&next| seen.insert(next));
        queue.extend(unseen.map(|&next| (next, [&path[..], &[next]].concat())));
    }
    None
}

fn unknown_layers(tree: &SourceTree) -> Vec<Finding> {
    let mut findings = Vec::new();
    for (package, layers) in LAYERS {
        let source = format!("{package}src/");
        findings.extend(tree.folders_in(&source).iter().filter(|name| !layers.contains(name)).map(|name| {
            Finding::new(&format!("{source}{name}"), 1, "unknown layer: add it to tidy's LAYERS")
        }));
    }
    findings
}

#[cfg(test)]
mod tests {
    use super::*;

    fn messages(files: &[(&str, &str)]) -> Vec<String> {
        check(&SourceTree::from_files(files)).iter().map(ToString::to_string).collect()
    }

    /// Checks a crate in which a part of `b` uses `a`, and whose root and `a` are given.
    fn check_pair(root: &str, a: &str) -> Vec<String> {
        let b = ("x/src/b/mod.rs", "pub use c::C; pub struct B;");
        messages(&[("x/src/lib.rs", root), ("x/src/a.rs", a), b, ("x/src/b/c.rs", "use crate::a::A;")])
    }

    #[test]
    fn detects_cycles_however_the_import_is_written() {
        for (root, a) in [
            ("", "use crate::b::B;"),
            ("", "use super::{other as o, b::{self, C}};"),
            ("", "use crate::b::*;"),
            ("", "fn f() { crate::b::c::g() }"),
            ("pub use b::C;", "use crate::C;"),
            ("pub use b::B as Renamed;", "use crate::Renamed;"),
            ("pub use b::*;", "use crate::B;"),
            ("use b::B;", "use super::*; fn f(_: B) {}"),
            ("", "use super::*; fn f() { b::g() }"),
        ] {
            let found = check_pair(root, a);
            assert!(found.iter().any(|it| it.ends_with("import cycle a -> b -> a")), "{root} {a}: {found:?}");
        }
    }

    #[test]
    fn allows_tests_and_the_parent_to_be_used() {
        for (root, a) in [
            ("", "#[cfg(test)] use crate::b::B;"),
            ("pub use b::*; struct Root;", "use crate::Root;"),
            ("use b::B; struct Root;", "use super::*; fn f(b: Root) {}"),
        ] {
            assert_eq!(check_pair(root, a), [""; 0], "{root} {a}");
        }
    }

    #[test]
    fn names_the_modules_of_a_long_cycle() {
        let found = messages(&[
            ("x/src/a.rs", "\nuse crate::b::B;"),
            ("x/src/b.rs", "use crate::c::C;"),
            ("x/src/c.rs", "use crate::a::A;"),
            ("x/src/d.rs", "use crate::a::A;"),
        ]);
        assert_eq!(found.len(), 3);
        assert_eq!(found[0], "x/src/a.rs:2: using x/src/b.rs is part of the import cycle a -> b -> c -> a");
    }

    #[test]
    fn detects_a_cycle_within_an_extension() {
        for folder in ["page", "cli"] {
            let found = messages(&[
                (&format!("extensions/x/{folder}/mod.rs"), ""),
                (&format!("extensions/x/{folder}/a.rs"), "use super::b::B;"),
                (&format!("extensions/x/{folder}/b.rs"), "use super::a::A;"),
            ]);
            assert_eq!(found.len(), 2, "{folder}: {found:?}");
        }
    }

    #[test]
    fn detects_import_from_higher_layer() {
        let page = |state, pages| messages(&[("src/state.rs", state), ("src/pages.rs", pages)]);
        assert_eq!(page("", "use crate::state::A;"), [""; 0]);
        assert_eq!(
            page("use crate::{pages, b};", ""),
            ["src/state.rs:1: state may not use the higher layer pages"]
        );
    }

    #[test]
    fn detects_unknown_layer() {
        assert_eq!(messages(&[("crates/framework/src/extra/a.rs", "")]).len(), 1);
    }
}
