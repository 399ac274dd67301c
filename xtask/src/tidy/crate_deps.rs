//! Checks that each crate depends only on the workspace crates below it, and that the controller needs no
//! browser.

use super::Finding;
use super::tree::SourceTree;

/// The workspace dependencies allowed for one crate.
struct CrateRule {
    /// The crate's directory, or `""` for the root package.
    folder: &'static str,
    /// Allowed dependencies, without the `faultscope-` prefix.
    allowed: &'static [&'static str],
}

const RULES: &[CrateRule] = &[
    CrateRule { folder: "crates/testing/", allowed: &[] },
    CrateRule { folder: "crates/i18n/", allowed: &[] },
    // The generated code names `core`. Cargo would reject a real dependency as a cycle.
    CrateRule { folder: "crates/derive/", allowed: &["core"] },
    CrateRule { folder: "crates/core/", allowed: &["derive"] },
    CrateRule { folder: "crates/scene/", allowed: &[] },
    CrateRule { folder: "crates/npm/", allowed: &[] },
    CrateRule { folder: "crates/quickjs/", allowed: &["npm"] },
    CrateRule { folder: "crates/wasi/", allowed: &[] },
    CrateRule { folder: "crates/sandbox/", allowed: &["quickjs", "wasi"] },
    CrateRule { folder: "crates/history/", allowed: &["core"] },
    CrateRule { folder: "crates/protocol/", allowed: &["core", "i18n"] },
    CrateRule { folder: "crates/search/", allowed: &["core"] },
    CrateRule { folder: "crates/sim/", allowed: &["core"] },
    CrateRule { folder: "crates/framework/", allowed: &["core", "i18n", "scene", "sim"] },
    CrateRule { folder: "crates/history-view/", allowed: &["framework", "history", "i18n", "scene"] },
    CrateRule {
        folder: "crates/labs/",
        allowed: &["core", "framework", "history", "i18n", "protocol", "sandbox", "scene", "sim"],
    },
    CrateRule { folder: "crates/practice/", allowed: &["core", "framework", "i18n", "scene", "sim"] },
    CrateRule {
        folder: "crates/skills/",
        allowed: &["core", "framework", "i18n", "labs", "practice", "protocol", "scene", "sim"],
    },
    CrateRule {
        folder: "crates/assignment/",
        allowed: &["framework", "i18n", "labs", "practice", "scene", "sim", "skills"],
    },
    CrateRule {
        folder: "crates/cli/",
        allowed: &[
            "assignment",
            "core",
            "framework",
            "history",
            "history-view",
            "i18n",
            "labs",
            "practice",
            "quickjs",
            "scene",
            "search",
            "sim",
            "skills",
            "wasi",
        ],
    },
    CrateRule {
        folder: "crates/controller/",
        allowed: &["core", "framework", "i18n", "labs", "practice", "scene", "search", "sim", "skills"],
    },
    CrateRule {
        folder: "",
        allowed: &[
            "assignment",
            "controller",
            "core",
            "framework",
            "history",
            "history-view",
            "i18n",
            "labs",
            "practice",
            "scene",
            "search",
            "sim",
            "skills",
        ],
    },
    CrateRule {
        folder: "tests/browser/",
        allowed: &[
            "assignment",
            "core",
            "devserver",
            "framework",
            "labs",
            "practice",
            "scene",
            "sim",
            "skills",
        ],
    },
    CrateRule { folder: "xtask/bindgen/", allowed: &[] },
    CrateRule { folder: "xtask/compress/", allowed: &[] },
    CrateRule { folder: "xtask/devserver/", allowed: &[] },
    CrateRule { folder: "xtask/split/", allowed: &[] },
    CrateRule { folder: "xtask/", allowed: &["devserver", "i18n", "npm"] },
];

/// The crate that holds the page's logic, and must build and run without a browser.
const CONTROLLER_DIR: &str = "crates/controller/";
/// The prefixes of the names of packages that need a browser.
const BROWSER_PACKAGES: [&str; 5] = ["yew", "web-sys", "js-sys", "gloo", "wasm-bindgen"];

/// Returns the paths that this check is configured with.
pub(super) fn configured_paths() -> Vec<String> {
    RULES.iter().map(CrateRule::manifest).collect()
}

/// Finds forbidden dependencies in manifests and source paths, and crates that have no rule.
pub(crate) fn check(tree: &SourceTree) -> Vec<Finding> {
    let manifests = tree.files().map(|(path, _)| path).filter(|path| path.ends_with("Cargo.toml"));
    manifests
        .filter(|path| RULES.iter().all(|rule| rule.manifest() != *path))
        .map(|path| Finding::new(path, 1, "unknown crate: add it to tidy's dependency rules"))
        .chain(RULES.iter().flat_map(|rule| check_manifest(tree, rule)))
        .chain(check_sources(tree))
        .collect()
}

fn check_manifest(tree: &SourceTree, rule: &CrateRule) -> Vec<Finding> {
    let path = rule.manifest();
    let mut findings = Vec::new();
    let mut in_dependencies = false;
    for (index, line) in tree.text(&path).unwrap_or_default().lines().enumerate() {
        let line = line.split('#').next().unwrap_or_default().trim();
        if line.starts_with('[') {
            in_dependencies = is_dependency_section(line);
        }
        let line = line.replace('_', "-");
        for name in workspace_packages(&line).filter(|name| in_dependencies && !rule.allows(name)) {
            findings.push(Finding::new(&path, index + 1, rule.violation_message(name)));
        }
        if in_dependencies && rule.folder == CONTROLLER_DIR && words(&line).any(needs_browser) {
            let message =
                "the controller may not depend on the browser: return an effect for the page to perform";
            findings.push(Finding::new(&path, index + 1, message));
        }
    }
    findings
}

fn check_sources(tree: &SourceTree) -> Vec<Finding> {
    let mut findings = Vec::new();
    for file in tree.rust_files_in("") {
        let enclosing = RULES.iter().filter(|rule| file.path.starts_with(rule.folder));
        let Some(rule) = enclosing.max_by_key(|rule| rule.folder.len()) else { continue };
        for pair in file.tokens().windows(2) {
            if let Some(name) = pair[0].as_ident().and_then(|name| name.strip_prefix("faultscope_"))
                && pair[1].is(":")
                && !rule.allows(&name.replace('_', "-"))
            {
                findings.push(Finding::new(file.path, pair[0].line, rule.violation_message(name)));
            }
        }
    }
    findings
}

impl CrateRule {
    fn manifest(&self) -> String {
        format!("{}Cargo.toml", self.folder)
    }

    /// Returns whether a dependency is allowed. A crate may name itself, as its tests and examples do,
    /// and any crate may use the test utilities.
    fn allows(&self, name: &str) -> bool {
        self.allowed.contains(&name) || name == "testing" || self.folder == format!("crates/{name}/")
    }

    fn violation_message(&self, name: &str) -> String {
        let dependent =
            if self.folder.is_empty() { "the root package" } else { self.folder.trim_end_matches('/') };
        let allowed = if self.allowed.is_empty() { "nothing".to_owned() } else { self.allowed.join(", ") };
        format!("{dependent} may not depend on faultscope-{name}; allowed workspace crates: {allowed}")
    }
}

/// Matches `[dependencies]`, `[dev-dependencies]`, `[target.'..'.dependencies]` and `[dependencies.name]`.
fn is_dependency_section(line: &str) -> bool {
    line.contains("dependencies") && !line.starts_with("[workspace.")
}

/// Returns the workspace packages that a line mentions, as keys or as renamed dependencies.
fn workspace_packages(line: &str) -> impl Iterator<Item = &str> {
    words(line).filter_map(|word| word.strip_prefix("faultscope-"))
}

fn words(line: &str) -> impl Iterator<Item = &str> {
    line.split(|ch: char| !ch.is_ascii_alphanumeric() && ch != '-')
}

fn needs_browser(package: &str) -> bool {
    BROWSER_PACKAGES.iter().any(|prefix| package.starts_with(prefix))
}

#[cfg(test)]
mod tests {
    use super::*;

    fn locations(files: &[(&str, &str)]) -> Vec<(String, usize)> {
        check(&SourceTree::from_files(files))
            .into_iter()
            .map(|finding| (finding.path, finding.line))
            .collect()
    }

    #[test]
    fn detects_forbidden_manifest_dependency() {
        let sim = |text| locations(&[("crates/sim/Cargo.toml", text)]);
        let found = [("crates/sim/Cargo.toml".to_owned(), 2)];
        assert_eq!(sim("[dependencies]\nfaultscope-labs.workspace = true\n"), found);
        assert_eq!(
            sim("[dev-dependencies]\nl = { package = \"faultscope-labs\", path = \"../labs\" }"),
            found
        );
        assert_eq!(
            sim("[target.'cfg(unix)'.dependencies]\nfaultscope_scene = { path = \"../scene\" }"),
            found
        );
        assert_eq!(sim("[dependencies.faultscope-cli]\n")[0].1, 1);
        assert_eq!(sim("[dependencies]\nfaultscope-core.workspace = true # not faultscope-labs\n"), []);
        assert_eq!(sim("[package]\nname = \"faultscope-labs\"\n"), []);
    }

    #[test]
    fn root_package_may_not_depend_on_protocols() {
        let root = |name| {
            locations(&[("Cargo.toml", &format!("[dependencies]\nfaultscope-{name}.workspace = true"))])
        };
        assert_eq!(root("labs"), []);
        assert_eq!(root("protocol"), [("Cargo.toml".to_owned(), 2)]);
        let workspace = "[workspace.dependencies]\nfaultscope-protocol = { path = \"crates/protocol\" }\n";
        assert_eq!(locations(&[("Cargo.toml", workspace)]), []);
    }

    #[test]
    fn detects_forbidden_crate_in_source() {
        let text = "//! x\nuse faultscope_protocol::raft;\n// faultscope_sim\nuse faultscope_scene::Mark;\n";
        assert_eq!(locations(&[("crates/scene/src/a.rs", text)]), [("crates/scene/src/a.rs".to_owned(), 2)]);
        assert_eq!(locations(&[("crates/labs/src/a.rs", text)]), []);
        assert_eq!(locations(&[("src/a.rs", text)]), [("src/a.rs".to_owned(), 2)]);
        assert_eq!(locations(&[("tests/browser/a.rs", "faultscope_protocol::x")]).len(), 1);
    }

    #[test]
    fn controller_may_not_depend_on_the_browser() {
        for line in [
            "yew = \"1\"",
            "web_sys = \"1\"",
            "js-sys = \"1\"",
            "gloo-timers = \"1\"",
            "w = { package = \"wasm-bindgen\" }",
        ] {
            let manifest = format!("[dependencies]\n{line}");
            assert_eq!(locations(&[("crates/controller/Cargo.toml", &manifest)]).len(), 1, "{line}");
            assert_eq!(locations(&[("Cargo.toml", &manifest)]), [], "{line}");
        }
        assert_eq!(locations(&[("crates/controller/Cargo.toml", "[dependencies]\nserde = \"1\"")]), []);
    }

    #[test]
    fn detects_unknown_crates() {
        assert_eq!(locations(&[("crates/new/Cargo.toml", "")]).len(), 1);
        assert_eq!(
            locations(&[("crates/sim/Cargo.toml", "[dependencies]\nfaultscope-new = \"1\"")]).len(),
            1
        );
    }
}
