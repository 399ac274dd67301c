//! Checks that each crate depends only on the workspace crates below it, and that the controller needs no
//! browser.

use super::Finding;
use super::labs::PLAYGROUND_LAB;
use super::tree::SourceTree;

/// The workspace dependencies allowed for one crate.
struct CrateRule {
    /// The crate's directory, or `""` for the root package. `*` stands for any lab.
    folder: &'static str,
    /// Allowed dependencies, without the `faultscope-` prefix.
    allowed: &'static [&'static str],
}

const LAB_FOLDER: &str = "labs/*/";
/// The lab that new labs are copied from, which has the same rule as they do.
const EXAMPLE_DIR: &str = "examples/ball/";
/// The crates whose tests may use the example.
const EXAMPLE_USERS: [&str; 3] = ["crates/export/", "crates/framework/", "crates/lesson/"];
/// The only crate that may depend on the labs in `labs/`.
const CATALOGUE_DIR: &str = "crates/catalogue/";
const EDITOR_DIR: &str = "extensions/playground/editor/";
/// The crates that may depend on the playground's lab besides the catalogue.
const PLAYGROUND_USERS: [&str; 2] = [EDITOR_DIR, "crates/site/"];

/// The only files outside `extensions/` that may use an extension's crates, apart from the browser tests.
pub(super) const EXTENSION_LISTS: [&str; 5] = [
    "src/extensions.rs",
    "crates/catalogue/src/lib.rs",
    "crates/cli/src/extension_options.rs",
    "crates/cli/src/extensions.rs",
    "crates/site/src/extensions.rs",
];

/// The name and the folder of each library of an extension.
const EXTENSION_CRATES: &[(&str, &str)] = &[
    ("assignment", "extensions/assignments/model/"),
    ("editor", "extensions/playground/editor/"),
    ("history", "extensions/histories/checker/"),
    ("history-view", "extensions/histories/view/"),
    ("program-check", "extensions/playground/check/"),
    ("quickjs", "extensions/playground/quickjs/"),
    ("sandbox", "extensions/playground/sandbox/"),
    ("wasi", "extensions/playground/wasi/"),
];

const RULES: &[CrateRule] = &[
    CrateRule { folder: "crates/testing/", allowed: &[] },
    CrateRule { folder: "crates/i18n/", allowed: &[] },
    // The generated code names `core`. Cargo would reject a real dependency as a cycle.
    CrateRule { folder: "crates/derive/", allowed: &["core"] },
    CrateRule { folder: "crates/core/", allowed: &["derive"] },
    CrateRule { folder: "crates/scene/", allowed: &[] },
    CrateRule { folder: "crates/store/", allowed: &[] },
    CrateRule { folder: "crates/npm/", allowed: &[] },
    CrateRule { folder: "extensions/playground/quickjs/", allowed: &["npm"] },
    CrateRule { folder: "extensions/playground/wasi/", allowed: &[] },
    CrateRule { folder: "extensions/playground/sandbox/", allowed: &["quickjs", "wasi"] },
    CrateRule { folder: "crates/serializability/", allowed: &["core"] },
    CrateRule { folder: "extensions/histories/checker/", allowed: &["core", "serializability"] },
    CrateRule { folder: "crates/protocol/", allowed: &["core"] },
    CrateRule { folder: "crates/search/", allowed: &["core"] },
    CrateRule { folder: "crates/sim/", allowed: &["core"] },
    CrateRule { folder: "crates/lab/", allowed: &["core", "i18n", "scene", "sim"] },
    CrateRule { folder: "crates/lab-shared/", allowed: &["core", "i18n", "lab", "protocol", "scene", "sim"] },
    CrateRule { folder: "crates/practice/", allowed: &["core", "i18n", "lab", "scene", "sim"] },
    CrateRule {
        folder: LAB_FOLDER,
        allowed: &[
            "core",
            "i18n",
            "lab",
            "lab-shared",
            "practice",
            "protocol",
            "scene",
            "serializability",
            "sim",
        ],
    },
    CrateRule {
        folder: PLAYGROUND_LAB,
        allowed: &["core", "history", "i18n", "lab", "lab-shared", "sandbox", "scene", "sim"],
    },
    CrateRule { folder: "crates/framework/", allowed: &["core", "i18n", "lab", "scene", "sim"] },
    CrateRule { folder: "crates/lesson/", allowed: &["core", "framework", "i18n", "lab", "scene", "sim"] },
    CrateRule {
        folder: "crates/export/",
        allowed: &["core", "framework", "i18n", "lab", "lesson", "scene", "sim"],
    },
    CrateRule {
        folder: "extensions/playground/check/",
        allowed: &["core", "framework", "i18n", "lab", "practice", "sim"],
    },
    CrateRule {
        folder: "extensions/histories/view/",
        allowed: &["framework", "history", "i18n", "lab", "scene"],
    },
    CrateRule {
        folder: "crates/conformance/",
        allowed: &["core", "export", "framework", "lab", "lesson", "practice", "protocol", "scene", "sim"],
    },
    CrateRule {
        folder: "crates/catalogue/",
        allowed: &[
            "core",
            "framework",
            "i18n",
            "lab",
            "lesson",
            "practice",
            "protocol",
            "sandbox",
            "scene",
            "sim",
        ],
    },
    CrateRule {
        folder: "extensions/assignments/model/",
        allowed: &[
            "catalogue",
            "framework",
            "i18n",
            "lab",
            "lesson",
            "practice",
            "program-check",
            "scene",
            "sim",
            "store",
        ],
    },
    CrateRule {
        folder: EDITOR_DIR,
        allowed: &[
            "catalogue",
            "controller",
            "core",
            "framework",
            "i18n",
            "lab",
            "lesson",
            "program-check",
            "sandbox",
            "scene",
            "sim",
        ],
    },
    CrateRule {
        folder: "crates/glossary/",
        allowed: &["catalogue", "framework", "i18n", "lab", "lesson", "search"],
    },
    CrateRule {
        folder: "crates/markdown/",
        allowed: &[
            "catalogue",
            "controller",
            "core",
            "export",
            "framework",
            "lab",
            "lesson",
            "practice",
            "scene",
            "sim",
        ],
    },
    CrateRule { folder: "crates/raster/", allowed: &[] },
    CrateRule { folder: "crates/site-shared/", allowed: &["i18n"] },
    CrateRule {
        folder: "crates/site/",
        allowed: &[
            "catalogue",
            "core",
            "export",
            "framework",
            "glossary",
            "i18n",
            "lab",
            "lesson",
            "markdown",
            "practice",
            "raster",
            "sandbox",
            "scene",
            "sim",
            "site-shared",
        ],
    },
    CrateRule {
        folder: "crates/cli/",
        allowed: &[
            "assignment",
            "catalogue",
            "controller",
            "core",
            "editor",
            "export",
            "framework",
            "glossary",
            "history",
            "history-view",
            "i18n",
            "lab",
            "lesson",
            "markdown",
            "practice",
            "program-check",
            "raster",
            "scene",
            "search",
            "sim",
            "wasi",
        ],
    },
    CrateRule {
        folder: "crates/controller/",
        allowed: &[
            "catalogue",
            "core",
            "export",
            "framework",
            "i18n",
            "lab",
            "lesson",
            "practice",
            "scene",
            "search",
            "sim",
            "store",
        ],
    },
    CrateRule {
        folder: "",
        allowed: &[
            "assignment",
            "catalogue",
            "controller",
            "core",
            "editor",
            "export",
            "framework",
            "history",
            "history-view",
            "i18n",
            "lab",
            "lesson",
            "practice",
            "program-check",
            "scene",
            "search",
            "sim",
            "store",
        ],
    },
    CrateRule {
        folder: "tests/browser/",
        allowed: &[
            "assignment",
            "catalogue",
            "core",
            "devserver",
            "editor",
            "export",
            "framework",
            "lab",
            "lesson",
            "practice",
            "program-check",
            "scene",
            "sim",
        ],
    },
    CrateRule { folder: "xtask/bindgen/", allowed: &[] },
    CrateRule { folder: "xtask/compress/", allowed: &[] },
    CrateRule { folder: "xtask/devserver/", allowed: &[] },
    CrateRule { folder: "xtask/split/", allowed: &[] },
    CrateRule { folder: "xtask/", allowed: &["devserver", "npm", "site-shared"] },
];

/// The crate that holds the page's logic, and must build and run without a browser.
const CONTROLLER_DIR: &str = "crates/controller/";
/// The prefixes of the names of packages that need a browser.
const BROWSER_PACKAGES: [&str; 5] = ["yew", "web-sys", "js-sys", "gloo", "wasm-bindgen"];

/// Returns the paths that this check is configured with.
pub(super) fn configured_paths() -> Vec<String> {
    RULES
        .iter()
        .filter(|rule| rule.folder != LAB_FOLDER)
        .map(|rule| format!("{}Cargo.toml", rule.folder))
        .collect()
}

/// Finds forbidden dependencies in manifests and source paths, and crates that have no rule.
pub(crate) fn check(tree: &SourceTree) -> Vec<Finding> {
    let manifests = tree.files().map(|(path, _)| path).filter(|path| path.ends_with("Cargo.toml"));
    let mut findings = check_sources(tree);
    for path in manifests {
        match rule_for(path).filter(|(_, relative)| *relative == "Cargo.toml") {
            Some((rule, _)) => findings.extend(check_manifest(tree, path, rule)),
            None => findings.push(Finding::new(path, 1, "unknown crate: add it to tidy's dependency rules")),
        }
    }
    findings
}

/// Returns the rule of the innermost crate that contains a file, and the file's path within that crate.
fn rule_for(path: &str) -> Option<(&'static CrateRule, &str)> {
    if let Some(relative) = path.strip_prefix(EXAMPLE_DIR) {
        return RULES.iter().find(|rule| rule.folder == LAB_FOLDER).map(|rule| (rule, relative));
    }
    // These parts of an extension are modules of the package that lists them.
    let host = match path.split('/').collect::<Vec<_>>()[..] {
        ["extensions", _, "page", "tests", ..] => Some("tests/browser/"),
        ["extensions", _, "page", ..] => Some(""),
        ["extensions", _, "cli", ..] => Some("crates/cli/"),
        _ => None,
    };
    if let Some(host) = host {
        return RULES.iter().find(|rule| rule.folder == host).map(|rule| (rule, path));
    }
    let enclosing = RULES.iter().filter_map(|rule| match rule.folder.split_once('*') {
        Some((prefix, _)) => Some((rule, path.strip_prefix(prefix)?.split_once('/')?.1)),
        None => Some((rule, path.strip_prefix(rule.folder)?)),
    });
    enclosing.max_by_key(|(rule, _)| rule.folder.len())
}

fn check_manifest(tree: &SourceTree, path: &str, rule: &CrateRule) -> Vec<Finding> {
    let mut findings = Vec::new();
    let (mut in_dependencies, mut is_for_tests) = (false, false);
    for (index, line) in tree.text(path).unwrap_or_default().lines().enumerate() {
        let line = line.split('#').next().unwrap_or_default().trim();
        if line.starts_with('[') {
            in_dependencies = is_dependency_section(line);
            is_for_tests = line.contains("dev-dependencies");
        }
        let line = line.replace('_', "-");
        for name in
            workspace_packages(&line).filter(|name| in_dependencies && !rule.allows(name, is_for_tests))
        {
            findings.push(Finding::new(path, index + 1, rule.violation_message(name)));
        }
        if in_dependencies
            && is_core(path)
            && workspace_packages(&line).any(is_extension)
            && !line.contains("optional = true")
        {
            findings.push(Finding::new(
                path,
                index + 1,
                "the core must build without extensions: make this optional",
            ));
        }
        let uses_playground = PLAYGROUND_USERS.contains(&rule.folder) && line.starts_with("lab-playground");
        let uses_example =
            is_for_tests && EXAMPLE_USERS.contains(&rule.folder) && line.starts_with("lab-ball.");
        if in_dependencies
            && rule.folder != CATALOGUE_DIR
            && !uses_example
            && !uses_playground
            && words(&line).any(|word| word.starts_with("lab-"))
        {
            findings.push(Finding::new(path, index + 1, "only the catalogue may depend on a lab"));
        }
        if in_dependencies && rule.folder == CONTROLLER_DIR && words(&line).any(needs_browser) {
            let message =
                "the controller may not depend on the browser: return an effect for the page to perform";
            findings.push(Finding::new(path, index + 1, message));
        }
    }
    findings
}

fn check_sources(tree: &SourceTree) -> Vec<Finding> {
    let mut findings = Vec::new();
    for file in tree.rust_files_in("") {
        let Some((rule, relative)) = rule_for(file.path) else { continue };
        for pair in file.tokens().windows(2) {
            let Some(name) = pair[0].as_ident().and_then(|name| name.strip_prefix("faultscope_")) else {
                continue;
            };
            if !pair[1].is(":") {
                continue;
            }
            let package = name.replace('_', "-");
            if !rule.allows(&package, relative.starts_with("tests/")) {
                findings.push(Finding::new(file.path, pair[0].line, rule.violation_message(name)));
            } else if is_extension(&package) && is_core(file.path) && !EXTENSION_LISTS.contains(&file.path) {
                let message = "only extensions.rs may name an extension: add a hook";
                findings.push(Finding::new(file.path, pair[0].line, message));
            }
        }
    }
    findings
}

fn is_extension(package: &str) -> bool {
    EXTENSION_CRATES.iter().any(|(name, _)| *name == package)
}

/// Returns whether a file must compile without the extensions.
fn is_core(path: &str) -> bool {
    !path.starts_with("extensions/") && !path.starts_with("tests/")
}

impl CrateRule {
    /// Returns whether a dependency is allowed. A crate may name itself, as its tests and examples do,
    /// and any crate may use the test utilities. Only the tests of a lab may use the framework.
    fn allows(&self, name: &str, is_for_tests: bool) -> bool {
        let runs_labs =
            [LAB_FOLDER, PLAYGROUND_LAB].contains(&self.folder) || self.allowed.contains(&"framework");
        let is_test_tool = match name {
            "conformance" | "export" | "framework" | "lesson" | "site-shared" => runs_labs,
            "program-check" => self.folder == PLAYGROUND_LAB,
            _ => false,
        };
        let is_itself =
            self.folder == format!("crates/{name}/") || EXTENSION_CRATES.contains(&(name, self.folder));
        (is_for_tests && is_test_tool) || is_itself || self.allowed.contains(&name) || name == "testing"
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
        assert_eq!(sim("[dependencies]\nfaultscope-catalogue.workspace = true\n"), found);
        assert_eq!(
            sim("[dev-dependencies]\nl = { package = \"faultscope-catalogue\", path = \"../catalogue\" }"),
            found
        );
        assert_eq!(
            sim("[target.'cfg(unix)'.dependencies]\nfaultscope_scene = { path = \"../scene\" }"),
            found
        );
        assert_eq!(sim("[dependencies.faultscope-cli]\n")[0].1, 1);
        assert_eq!(sim("[dependencies]\nfaultscope-core.workspace = true # not faultscope-catalogue\n"), []);
        assert_eq!(sim("[package]\nname = \"faultscope-catalogue\"\n"), []);
    }

    #[test]
    fn lab_may_depend_on_neither_the_framework_nor_another_lab() {
        let count = |text| locations(&[("labs/ring/Cargo.toml", text)]).len();
        assert_eq!(count("[dependencies]\nfaultscope-lab-shared.workspace = true"), 0);
        assert_eq!(count("[dev-dependencies]\nfaultscope-framework.workspace = true"), 0);
        assert_eq!(count("[dependencies]\nfaultscope-framework.workspace = true"), 1);
        assert_eq!(count("[dev-dependencies]\nlab-raft.path = \"../raft\""), 1);
    }

    #[test]
    fn example_is_a_lab_that_the_frameworks_tests_may_use() {
        let example = |text| locations(&[("examples/ball/Cargo.toml", text)]).len();
        assert_eq!(example("[dependencies]\nfaultscope-practice.workspace = true"), 0);
        assert_eq!(example("[dependencies]\nfaultscope-framework.workspace = true"), 1);
        let framework = |text| locations(&[("crates/framework/Cargo.toml", text)]).len();
        assert_eq!(framework("[dev-dependencies]\nlab-ball.path = \"../../examples/ball\""), 0);
        assert_eq!(framework("[dependencies]\nlab-ball.path = \"../../examples/ball\""), 1);
        assert_eq!(framework("[dev-dependencies]\nlab-raft.path = \"../../labs/raft\""), 1);
    }

    #[test]
    fn root_package_may_not_depend_on_protocols() {
        let root = |name| {
            locations(&[("Cargo.toml", &format!("[dependencies]\nfaultscope-{name}.workspace = true"))])
        };
        assert_eq!(root("catalogue"), []);
        assert_eq!(root("protocol"), [("Cargo.toml".to_owned(), 2)]);
        let workspace = "[workspace.dependencies]\nfaultscope-protocol = { path = \"crates/protocol\" }\n";
        assert_eq!(locations(&[("Cargo.toml", workspace)]), []);
    }

    #[test]
    fn detects_forbidden_crate_in_source() {
        let text = "//! x\nuse faultscope_protocol::raft;\n// faultscope_sim\nuse faultscope_scene::Mark;\n";
        assert_eq!(locations(&[("crates/scene/src/a.rs", text)]), [("crates/scene/src/a.rs".to_owned(), 2)]);
        assert_eq!(locations(&[("labs/a/src/a.rs", text)]), []);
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
    fn core_uses_extensions_only_through_its_lists() {
        let count = |path, text| locations(&[(path, text)]).len();
        let code = "use faultscope_history::read;";
        assert_eq!(count("crates/cli/src/run.rs", code), 1);
        assert_eq!(count("src/app.rs", code), 1);
        assert_eq!(count("crates/controller/src/lib.rs", code), 1);
        assert_eq!(count("labs/ring/src/lib.rs", code), 1);
        assert_eq!(count("crates/cli/src/extensions.rs", code), 0);
        assert_eq!(count("extensions/histories/page/mod.rs", code), 0);
        assert_eq!(count("Cargo.toml", "[dependencies]\nfaultscope-history.workspace = true"), 1);
        assert_eq!(count("Cargo.toml", "[dependencies]\nfaultscope-history = { optional = true }"), 0);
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
