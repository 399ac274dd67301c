//! Checks that each crate depends only on the workspace crates below it.

use super::Finding;
use super::tree::SourceTree;

/// The workspace dependencies allowed for one crate.
struct CrateRule {
    /// The crate's directory, or `""` for the root package.
    folder: &'static str,
    /// Directories that contain the crate's Rust files.
    sources: &'static [&'static str],
    /// Allowed dependencies, without the `faultscope-` prefix.
    allowed: &'static [&'static str],
}

const RULES: [CrateRule; 9] = [
    CrateRule { folder: "crates/i18n/", sources: &["crates/i18n/"], allowed: &[] },
    CrateRule { folder: "crates/scene/", sources: &["crates/scene/"], allowed: &[] },
    CrateRule { folder: "crates/protocol/", sources: &["crates/protocol/"], allowed: &[] },
    CrateRule { folder: "crates/sim/", sources: &["crates/sim/"], allowed: &["protocol"] },
    CrateRule {
        folder: "crates/framework/",
        sources: &["crates/framework/"],
        allowed: &["protocol", "scene", "sim", "words"],
    },
    CrateRule {
        folder: "crates/labs/",
        sources: &["crates/labs/"],
        allowed: &["instrument", "protocol", "scene", "sim", "words"],
    },
    CrateRule { folder: "crates/cli/", sources: &["crates/cli/"], allowed: &["labs"] },
    CrateRule { folder: "xtask/", sources: &["xtask/"], allowed: &["labs", "words"] },
    CrateRule { folder: "", sources: &["src/", "tests/"], allowed: &["labs"] },
];

/// All workspace crates that could be dependencies.
const CRATES: [&str; 7] = ["words", "protocol", "scene", "sim", "instrument", "labs", "cli"];

/// Finds forbidden dependencies in manifests and source paths.
pub(crate) fn check(tree: &SourceTree) -> Vec<Finding> {
    RULES
        .iter()
        .flat_map(|rule| check_manifest(tree, rule).into_iter().chain(check_sources(tree, rule)))
        .collect()
}

fn check_manifest(tree: &SourceTree, rule: &CrateRule) -> Vec<Finding> {
    let path = format!("{}Cargo.toml", rule.folder);
    let mut findings = Vec::new();
    let mut in_dependencies = false;
    for (index, line) in tree.text(&path).unwrap_or_default().lines().enumerate() {
        let line = line.split('#').next().unwrap_or_default().trim();
        if line.starts_with('[') {
            in_dependencies = is_dependency_section(line);
        }
        for name in
            CRATES.iter().filter(|name| in_dependencies && !rule.allows(name) && mentions_package(line, name))
        {
            findings.push(Finding::new(&path, index + 1, rule.violation_message(name)));
        }
    }
    findings
}

fn check_sources(tree: &SourceTree, rule: &CrateRule) -> Vec<Finding> {
    let files = rule.sources.iter().flat_map(|folder| tree.rust_files_in(folder));
    files
        .flat_map(|file| {
            file.tokens()
                .into_iter()
                .filter_map(|token| {
                    let name = token.as_ident()?.strip_prefix("faultscope_")?.to_owned();
                    let is_forbidden = CRATES.contains(&name.as_str()) && !rule.allows(&name);
                    is_forbidden.then(|| Finding::new(file.path, token.line, rule.violation_message(&name)))
                })
                .collect::<Vec<_>>()
        })
        .collect()
}

impl CrateRule {
    /// Returns whether a dependency is allowed. A crate may name itself, as its tests and examples do.
    fn allows(&self, name: &str) -> bool {
        self.allowed.contains(&name) || self.folder == format!("crates/{name}/")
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

/// Returns whether the line mentions the given workspace package, as a key or as a renamed dependency.
fn mentions_package(line: &str, name: &str) -> bool {
    let is_name_char =
        |character: char| character.is_ascii_alphanumeric() || character == '-' || character == '_';
    line.replace('_', "-")
        .split(|character| !is_name_char(character))
        .any(|word| word == format!("faultscope-{name}"))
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
        assert_eq!(sim("[dependencies]\nfaultscope-protocol.workspace = true # not faultscope-labs\n"), []);
        assert_eq!(sim("[package]\nname = \"faultscope-labs\"\n"), []);
    }

    #[test]
    fn root_package_may_depend_only_on_labs() {
        let root = |name| {
            locations(&[("Cargo.toml", &format!("[dependencies]\nfaultscope-{name}.workspace = true"))])
        };
        assert_eq!(root("labs"), []);
        assert_eq!(root("sim"), [("Cargo.toml".to_owned(), 2)]);
        let workspace = "[workspace.dependencies]\nfaultscope-sim = { path = \"crates/sim\" }\n";
        assert_eq!(locations(&[("Cargo.toml", workspace)]), []);
    }

    #[test]
    fn detects_forbidden_crate_in_source() {
        let text = "//! x\nuse faultscope_protocol::Seat;\n// faultscope_sim\nuse faultscope_scene::Mark;\n";
        assert_eq!(locations(&[("crates/scene/src/a.rs", text)]), [("crates/scene/src/a.rs".to_owned(), 2)]);
        assert_eq!(locations(&[("crates/labs/src/a.rs", text)]), []);
        assert_eq!(
            locations(&[("src/a.rs", text)]),
            [("src/a.rs".to_owned(), 2), ("src/a.rs".to_owned(), 4)]
        );
        assert_eq!(locations(&[("tests/browser/a.rs", "faultscope_sim::x")]).len(), 1);
    }
}
