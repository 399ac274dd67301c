//! Limits the size of import cycles in every crate.
//!
//! Re-exports are followed to the defining file. Imports between a module and its own submodules do not count,
//! because they form one unit.

use std::collections::{BTreeMap, BTreeSet};

use super::Finding;
use super::tokens::{Token, starts_with_pattern};
use super::tree::SourceTree;

/// Maximum number of files that may all depend on each other.
const MAX_CYCLE_FILES: usize = 5;
/// Bounds the resolution of re-exports that refer to each other.
const MAX_REEXPORT_DEPTH: usize = 8;

/// The segments of a path. Absolute paths start with the crate's directory.
type Path<'tree> = Vec<&'tree str>;
type Modules<'tree> = BTreeMap<Path<'tree>, Module<'tree>>;

/// The successors of each node of a directed graph.
pub(super) type Graph<T> = BTreeMap<T, BTreeSet<T>>;

struct Module<'tree> {
    file: &'tree str,
    /// Every path in the file's non-test code.
    paths: Vec<Path<'tree>>,
    /// The paths in `use` declarations.
    imports: Vec<Path<'tree>>,
}

/// Returns the files that the non-test code of each file under `folder` uses, apart from its own submodules and
/// ancestors.
pub(super) fn import_graph<'tree>(tree: &'tree SourceTree, folder: &str) -> Graph<&'tree str> {
    let modules: Modules<'_> = tree
        .rust_files_in(folder)
        .filter_map(|file| Some((module_path(file.path)?, Module::parse(file.path, file.non_test_tokens()))))
        .collect();
    let mut graph = Graph::new();
    for (importer, module) in &modules {
        let targets = module.paths.iter().map(|path| resolve(&modules, importer, path, MAX_REEXPORT_DEPTH));
        let targets = targets.filter(|target| !target.starts_with(importer) && !importer.starts_with(target));
        graph.insert(module.file, targets.filter_map(|target| Some(modules.get(&target)?.file)).collect());
    }
    graph
}

/// Reports each oversized cycle once, with the imports that form it.
pub(crate) fn check(tree: &SourceTree) -> Vec<Finding> {
    let graph = import_graph(tree, "");
    let report = |cycle: BTreeSet<&str>| {
        let mut message = format!("import cycle of {} files (the limit is {MAX_CYCLE_FILES}):", cycle.len());
        for file in &cycle {
            let targets: Vec<&str> = graph[file].intersection(&cycle).copied().collect();
            message += &format!("\n    {file} -> {}", targets.join(", "));
        }
        Some(Finding::new(cycle.first()?, 1, message))
    };
    cycles_larger_than(MAX_CYCLE_FILES, &graph).into_iter().filter_map(report).collect()
}

/// Returns every path that the tokens mention, with `use` lists expanded.
pub(super) fn paths_in(tokens: &[Token]) -> Vec<Path<'_>> {
    Module::parse("", tokens).paths
}

/// Returns the strongly connected components that have more than `limit` nodes.
pub(super) fn cycles_larger_than<T: Copy + Ord>(limit: usize, graph: &Graph<T>) -> BTreeSet<BTreeSet<T>> {
    let mut reachable = Graph::new();
    for &start in graph.keys() {
        let (mut seen, mut stack) = (BTreeSet::new(), vec![start]);
        while let Some(node) = stack.pop() {
            stack.extend(graph.get(&node).into_iter().flatten().filter(|&&next| seen.insert(next)));
        }
        reachable.insert(start, seen);
    }
    let reaches = |from: &T, to: &T| reachable.get(from).is_some_and(|nodes| nodes.contains(to));
    reachable
        .iter()
        .map(|(start, nodes)| {
            nodes.iter().copied().filter(|node| reaches(node, start)).collect::<BTreeSet<_>>()
        })
        .filter(|component| component.len() > limit)
        .collect()
}

/// Returns the absolute module path of a file under `src/`.
fn module_path(file: &str) -> Option<Path<'_>> {
    let (package, relative) = file.strip_suffix(".rs")?.split_once("src/")?;
    let is_root = matches!(relative, "lib" | "main");
    Some([package].into_iter().chain(relative.split('/').filter(|name| !is_root && *name != "mod")).collect())
}

/// Returns the module that defines the item at `path`, or `scope` if the item is local or in another crate.
fn resolve<'tree>(
    modules: &Modules<'tree>,
    scope: &Path<'tree>,
    path: &[&'tree str],
    depth: usize,
) -> Path<'tree> {
    let mut current = scope.clone();
    for (index, &segment) in path.iter().enumerate() {
        match segment {
            "crate" => current.truncate(1),
            "super" => current.truncate(current.len().saturating_sub(1)),
            "self" => {}
            _ => {
                current.push(segment);
                if modules.contains_key(&current) {
                    continue;
                }
                current.pop();
                let mut imports = modules.get(&current).into_iter().flat_map(|module| &module.imports);
                return match imports.find(|import| depth > 0 && import.last() == Some(&segment)) {
                    Some(import) => {
                        resolve(modules, &current, &[import, &path[index + 1..]].concat(), depth - 1)
                    }
                    None => current,
                };
            }
        }
    }
    current
}

impl<'tree> Module<'tree> {
    fn parse(file: &'tree str, mut tokens: &'tree [Token]) -> Self {
        let (mut paths, mut imports) = (Vec::new(), Vec::new());
        while let Some((first, rest)) = tokens.split_first() {
            tokens = if first.is("use") {
                expand_path(rest, Vec::new(), &mut imports)
            } else if first.as_ident().is_some() && starts_with_pattern(rest, ": :") {
                expand_path(tokens, Vec::new(), &mut paths)
            } else {
                rest
            };
        }
        paths.extend(imports.iter().cloned());
        Self { file, paths, imports }
    }
}

/// Expands a leading path such as `a::{b, c::d}` into `paths`, and returns the remaining tokens.
fn expand_path<'tree>(
    tokens: &'tree [Token],
    mut prefix: Path<'tree>,
    paths: &mut Vec<Path<'tree>>,
) -> &'tree [Token] {
    let Some((first, mut rest)) = tokens.split_first() else { return tokens };
    if first.is("{") {
        while let Some((next, after)) = rest.split_first() {
            if next.is("}") {
                return after;
            }
            rest = if next.is(",") { after } else { expand_path(rest, prefix.clone(), paths) };
        }
        return rest;
    }
    prefix.extend(first.as_ident().filter(|name| *name != "self"));
    if starts_with_pattern(rest, ": :") {
        return expand_path(&rest[2..], prefix, paths);
    }
    paths.push(prefix);
    if starts_with_pattern(rest, "as") { rest.get(2..).unwrap_or_default() } else { rest }
}

#[cfg(test)]
mod tests {
    use super::*;

    /// Checks a chain of six files, each importing the next in a different way, whose last file is `last`.
    fn check_chain(last: &str) -> Vec<Finding> {
        check(&SourceTree::from_files(&[
            ("crates/x/src/lib.rs", "pub use d::D;"),
            ("crates/x/src/a.rs", "use crate::b::B;"),
            ("crates/x/src/b.rs", "use super::{other as o, c::{self, C}};"),
            ("crates/x/src/c.rs", "use crate::D;"),
            ("crates/x/src/d.rs", "fn d() { crate::e::e() }"),
            ("crates/x/src/e/mod.rs", "use crate::f::*;"),
            ("crates/x/src/f.rs", last),
        ]))
    }

    #[test]
    fn allows_cycles_of_five_files_but_not_six() {
        assert_eq!(check_chain("use crate::b::B;"), []);
        assert_eq!(check_chain("#[cfg(test)] use crate::a::A;"), []);
        let found = check_chain("use crate::a::A;");
        assert_eq!(found.len(), 1);
        assert!(
            found[0].to_string().starts_with("crates/x/src/a.rs:1: import cycle of 6 files"),
            "{found:?}"
        );
    }
}
