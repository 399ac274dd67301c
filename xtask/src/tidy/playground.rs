//! Confines the tests for a user's program to the modules that are about such programs.

use super::Finding;
use super::tree::SourceTree;

/// The identifiers by which code can tell that it runs the playground.
const NAMES: [&str; 5] = ["coding_task", "CodingTask", "code_setting", "binary_digest", "SERVICE_ROLE"];

/// The path prefixes of the modules that may use them.
const ALLOWED_PATHS: [&str; 14] = [
    "crates/assignment/src/program",
    "crates/cli/src/program",
    "crates/controller/src/program",
    "crates/program-check/",
    "crates/lab/src/code_setting.rs",
    "crates/lab/src/coding_task.rs",
    "crates/catalogue/src/binary.rs",
    "labs/playground/src/",
    "src/components/panels/code",
    // These only declare the hook, the kind of setting and the role.
    "crates/lab/src/lib.rs",
    "crates/lab/src/model.rs",
    "crates/lab/src/schema",
    "crates/lab/src/type_erasure.rs",
    "crates/sim/src/lib.rs",
];

/// Returns the paths that this check is configured with.
pub(super) fn configured_paths() -> Vec<String> {
    ALLOWED_PATHS.map(str::to_owned).into()
}

/// Finds the playground's names in other modules.
pub(crate) fn check(tree: &SourceTree) -> Vec<Finding> {
    let message = "only the playground's modules may test for a user's program: ask a neutral question, such as `VariantTraits`";
    let mut findings = Vec::new();
    for file in
        tree.rust_files_in("").filter(|file| !ALLOWED_PATHS.iter().any(|path| file.path.starts_with(path)))
    {
        let uses = file.non_test_tokens().iter().filter(|token| NAMES.iter().any(|name| token.is(name)));
        findings.extend(uses.map(|token| Finding::new(file.path, token.line, message)));
    }
    findings
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn detects_names_outside_the_allowed_modules() {
        let count = |path, text| check(&SourceTree::from_files(&[(path, text)])).len();
        for text in ["variant.coding_task().is_some()", "use faultscope_lab::{Lab, code_setting};"] {
            assert_eq!(count("crates/framework/src/render/export.rs", text), 1, "{text}");
            assert_eq!(count("crates/cli/src/program/file.rs", text), 0, "{text}");
            assert_eq!(count("crates/cli/tests/grade.rs", text), 0, "{text}");
        }
    }
}
