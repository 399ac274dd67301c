//! Rejects unit tests where they would never run: in the page, and in a library with `test = false`.

use super::Finding;
use super::tree::SourceTree;

/// Finds the first `#[test]` or `#[cfg(test)]` item of each such source file.
pub(crate) fn check(tree: &SourceTree) -> Vec<Finding> {
    let manifests = tree.files().filter(|(_, text)| disables_unit_tests(text));
    let libraries = manifests.filter_map(|(path, _)| path.strip_suffix("Cargo.toml")).map(|folder| {
        (folder, format!("this test would never run (`test = false`): move it to {folder}tests"))
    });
    let page = "the page's unit tests are not run: move the test and its logic to crates/controller";
    let mut findings = Vec::new();
    let mut folders: Vec<(String, String)> =
        libraries.map(|(folder, message)| (format!("{folder}src/"), message)).collect();
    folders.push(("src/".to_owned(), page.to_owned()));
    for extension in tree.folders_in("extensions/") {
        folders.push((format!("extensions/{extension}/page/"), page.to_owned()));
    }
    for (folder, message) in folders {
        for file in tree.rust_files_in(&folder) {
            // This file's macro declares tests in other packages.
            if file.path == super::labs::CHECK_LIST {
                continue;
            }
            let first = file.tokens().iter().find(|token| token.in_test);
            findings.extend(first.map(|token| Finding::new(file.path, token.line, &message)));
        }
    }
    findings
}

/// Returns whether the `[lib]` table of a manifest has `test = false`.
fn disables_unit_tests(manifest: &str) -> bool {
    let lines = manifest.lines().map(str::trim).skip_while(|line| *line != "[lib]").skip(1);
    lines
        .take_while(|line| !line.starts_with('['))
        .any(|line| line.replace(' ', "").starts_with("test=false"))
}

#[cfg(test)]
mod tests {
    use super::*;

    fn flagged_lines(manifest: &str, path: &str, text: &str) -> Vec<usize> {
        let tree = SourceTree::from_files(&[("crates/a/Cargo.toml", manifest), (path, text)]);
        check(&tree).iter().map(|finding| finding.line).collect()
    }

    #[test]
    fn detects_tests_that_never_run() {
        for text in ["fn a() {}\n#[test]\nfn b() {}", "fn a() {}\n#[cfg(test)]\nmod tests;"] {
            assert_eq!(flagged_lines("[lib]\ntest = false", "crates/a/src/b/tests.rs", text), [2], "{text}");
            assert_eq!(flagged_lines("", "src/app.rs", text), [2], "{text}");
        }
    }

    #[test]
    fn allows_tests_that_run() {
        for (manifest, path) in [
            ("[lib]\ntest = false", "crates/a/tests/b.rs"),
            ("[lib]\ntest = false", "crates/b/src/lib.rs"),
            ("[lib]\ndoctest = false", "crates/a/src/lib.rs"),
            ("[lib]\n[[bin]]\ntest = false", "crates/a/src/lib.rs"),
        ] {
            assert_eq!(flagged_lines(manifest, path, "#[test]\nfn b() {}"), [0; 0], "{manifest} {path}");
        }
    }
}
