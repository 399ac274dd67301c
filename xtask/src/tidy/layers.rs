//! Checks the framework crate's layering: no imports from a higher layer, and no import cycles of more than
//! two modules.

use std::collections::BTreeMap;

use super::Finding;
use super::cycles::{Graph, cycles_larger_than};
use super::tokens::starts_with_pattern;
use super::tree::SourceTree;

const FRAMEWORK_DIR: &str = "crates/framework/src/";
/// The layers, lowest first. Each may use those before it.
const LAYERS: [&str; 4] = ["lab", "run", "analysis", "render"];
/// Maximum number of modules in an import cycle.
const MAX_CYCLE_LEN: usize = 2;

/// The file and line of the first import for each (importer, imported) pair of modules.
type Imports<'tree> = BTreeMap<(String, String), (&'tree str, usize)>;

/// Returns the paths that this check is configured with.
pub(super) fn configured_paths() -> Vec<String> {
    LAYERS.map(|layer| format!("{FRAMEWORK_DIR}{layer}/")).into()
}

/// Finds imports from higher layers and oversized import cycles.
pub(crate) fn check(tree: &SourceTree) -> Vec<Finding> {
    let mut imports = Imports::new();
    let mut findings = Vec::new();
    for folder in tree.folders_in(FRAMEWORK_DIR) {
        if !LAYERS.contains(&folder) && folder != "examples" {
            findings.push(Finding::new(
                &format!("{FRAMEWORK_DIR}{folder}"),
                1,
                "unknown layer: add it to tidy's LAYERS",
            ));
        }
    }
    for file in tree.rust_files_in(FRAMEWORK_DIR) {
        let Some((layer, module)) = layer_and_module(file.path) else { continue };
        let tokens = file.non_test_tokens();
        for index in (0..tokens.len()).filter(|&index| starts_with_pattern(&tokens[index..], "crate : :")) {
            let ident_at = |ahead: usize| tokens.get(index + ahead).and_then(|token| token.as_ident());
            let Some(used_layer) =
                ident_at(3).and_then(|name| LAYERS.iter().position(|layer| *layer == name))
            else {
                continue;
            };
            if used_layer > layer {
                let message =
                    format!("{} may not use the higher layer {}", LAYERS[layer], LAYERS[used_layer]);
                findings.push(Finding::new(file.path, tokens[index].line, message));
            }
            let inner = ident_at(6).filter(|name| is_module(tree, LAYERS[used_layer], name)).unwrap_or("mod");
            let imported = format!("{}::{inner}", LAYERS[used_layer]);
            if imported != module {
                imports.entry((module.clone(), imported)).or_insert((file.path, tokens[index].line));
            }
        }
    }
    findings.extend(find_cycles(&imports));
    findings
}

/// Returns a file's layer index and its module directly below that layer. Nested files count as part of that
/// module.
fn layer_and_module(path: &str) -> Option<(usize, String)> {
    let (layer, rest) = path.strip_prefix(FRAMEWORK_DIR)?.split_once('/')?;
    let module = rest.split('/').next()?.trim_end_matches(".rs");
    Some((LAYERS.iter().position(|candidate| *candidate == layer)?, format!("{layer}::{module}")))
}

fn is_module(tree: &SourceTree, layer: &str, name: &str) -> bool {
    tree.text(&format!("{FRAMEWORK_DIR}{layer}/{name}.rs")).is_some()
}

fn find_cycles(imports: &Imports<'_>) -> Vec<Finding> {
    let mut graph = Graph::new();
    for (importer, imported) in imports.keys() {
        graph.entry(importer.as_str()).or_default().insert(imported.as_str());
    }
    let mut findings = Vec::new();
    for cycle in cycles_larger_than(MAX_CYCLE_LEN, &graph) {
        for ((importer, imported), (path, line)) in imports {
            if cycle.contains(importer.as_str()) && cycle.contains(imported.as_str()) {
                findings.push(Finding::new(path, *line, format!("import cycle: {cycle:?}")));
            }
        }
    }
    findings
}

#[cfg(test)]
mod tests {
    use super::*;

    fn locations(files: &[(&str, &str)]) -> Vec<(String, usize)> {
        let files: Vec<(String, &str)> =
            files.iter().map(|(path, text)| (format!("{FRAMEWORK_DIR}{path}"), *text)).collect();
        let files: Vec<(&str, &str)> = files.iter().map(|(path, text)| (path.as_str(), *text)).collect();
        let found = check(&SourceTree::from_files(&files)).into_iter();
        found
            .map(|finding| (finding.path.trim_start_matches(FRAMEWORK_DIR).to_owned(), finding.line))
            .collect()
    }

    #[test]
    fn detects_import_from_higher_layer() {
        let upper_module = ("render/diagram.rs", "//! x\nuse crate::run::session::Session;\n");
        assert_eq!(locations(&[upper_module, ("run/session.rs", "use crate::lab::Lab;")]), []);
        let found = locations(&[upper_module, ("run/session.rs", "\nuse crate::render::diagram;")]);
        assert_eq!(found, [("run/session.rs".to_owned(), 2)]);
        assert_eq!(
            locations(&[("run/session.rs", "#[cfg(test)] mod tests { use crate::render::diagram; }")]),
            []
        );
    }

    #[test]
    fn allows_cycles_of_two_but_not_three() {
        let two = [("run/a.rs", "use crate::run::b::B;"), ("run/b.rs", "use crate::run::a::A;")];
        assert_eq!(locations(&two), []);
        let three = [two[0], ("run/b.rs", "use crate::run::c::C;"), ("run/c.rs", "use crate::run::a::A;")];
        assert_eq!(locations(&three).len(), 3);
    }

    #[test]
    fn detects_unknown_layer() {
        assert_eq!(locations(&[("extra/a.rs", "")]), [("extra".to_owned(), 1)]);
    }
}
