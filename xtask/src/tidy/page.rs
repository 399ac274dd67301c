//! Checks the page's structure: its lower layers do not import the user interface, and it has no unit tests,
//! which would never run.

use super::Finding;
use super::cycles::paths_in;
use super::tokens::starts_with_pattern;
use super::tree::SourceTree;

/// The path prefixes of the page's lower layers.
const LOWER_LAYERS: [&str; 2] = ["src/platform", "src/state"];
/// The modules that render, or that load the code that does.
const UPPER_MODULES: [&str; 4] = ["app", "components", "lazy", "pages"];

/// Returns the paths that this check is configured with.
pub(super) fn configured_paths() -> Vec<String> {
    let upper = UPPER_MODULES.map(|module| format!("src/{module}"));
    LOWER_LAYERS.map(str::to_owned).into_iter().chain(upper).collect()
}

/// Finds imports of the user interface in the lower layers, and unit tests anywhere in the page.
pub(crate) fn check(tree: &SourceTree) -> Vec<Finding> {
    let mut findings = Vec::new();
    for file in tree.rust_files_in("src/") {
        let tokens = file.tokens();
        for index in (0..tokens.len()).filter(|&index| starts_with_pattern(&tokens[index..], "# [ test ]")) {
            let message =
                "the page's unit tests are not run: move the test and its logic to crates/controller";
            findings.push(Finding::new(file.path, tokens[index].line, message));
        }
        if !LOWER_LAYERS.iter().any(|layer| file.path.starts_with(layer)) {
            continue;
        }
        for path in paths_in(tokens).iter().filter(|path| matches!(path.first(), Some(&("crate" | "super"))))
        {
            let module = path.iter().find(|segment| !matches!(**segment, "crate" | "super"));
            if let Some(module) = module.filter(|module| UPPER_MODULES.contains(module)) {
                let line = tokens.iter().find(|token| token.is(module)).map_or(1, |token| token.line);
                findings.push(Finding::new(
                    file.path,
                    line,
                    format!("`state` and `platform` may not use `{module}`"),
                ));
            }
        }
    }
    findings
}

#[cfg(test)]
mod tests {
    use super::*;

    fn flagged_lines(path: &str, text: &str) -> Vec<usize> {
        check(&SourceTree::from_files(&[(path, text)])).iter().map(|finding| finding.line).collect()
    }

    #[test]
    fn lower_layers_may_not_import_the_user_interface() {
        for text in [
            "\nuse crate::components::icon;",
            "\nuse crate::{pages, strings};",
            "\nfn f() { super::super::lazy::f() }",
        ] {
            assert_eq!(flagged_lines("src/platform/a.rs", text), [2], "{text}");
            assert_eq!(flagged_lines("src/state.rs", text), [2], "{text}");
            assert_eq!(flagged_lines("src/pages/a.rs", text), [0; 0], "{text}");
        }
        assert_eq!(flagged_lines("src/state/a.rs", "use crate::platform::host; fn f(pages: u8) {}"), [0; 0]);
    }

    #[test]
    fn detects_unit_tests_in_the_page() {
        assert_eq!(flagged_lines("src/app.rs", "\n#[test]\nfn a() {}"), [2]);
        assert_eq!(flagged_lines("crates/controller/src/a.rs", "\n#[test]\nfn a() {}"), [0; 0]);
    }
}
