//! Collects the licence notices of the third-party crates in a binary.

use std::collections::BTreeMap;

use anyhow::{Context, Result, ensure};
use fs_err as fs;

use crate::console;
use crate::workspace::{self, Package};

/// The name of the notices file in the site.
pub(crate) const FILE_NAME: &str = "third-party-licenses.txt";

const NOTICE_PREFIXES: [&str; 5] = ["LICENSE", "LICENCE", "COPYING", "COPYRIGHT", "NOTICE"];

/// Returns the notices of the crates that `package` links on `target`.
pub(crate) fn notices(package: &str, target: &str) -> Result<String> {
    let mut tree = workspace::cargo();
    tree.args(["tree", "--package", package, "--target", target]);
    let linked = console::read_stdout(tree.args(["--edges", "normal,no-proc-macro", "--prefix", "none"]))?;
    let mut packages = workspace::packages(&["--filter-platform", target])?;
    // This omits workspace crates, whose lines end with their path.
    packages.retain(|Package { name, version, .. }| {
        let label = format!("{name} v{version}");
        linked.lines().any(|line| line == label)
    });
    ensure!(!packages.is_empty(), "found no third-party dependencies of {package}");
    render(&packages)
}

/// Lists the packages, followed by each distinct licence text.
fn render(packages: &[Package]) -> Result<String> {
    let mut out = "Faultscope includes the Rust standard library (MIT OR Apache-2.0) and the crates below.\n\
        The licence files that the crates ship follow this list.\n\n"
        .to_owned();
    let mut crates_by_text: BTreeMap<String, Vec<&str>> = BTreeMap::new();
    for Package { name, version, license, authors, repository, manifest_path, .. } in packages {
        let license = license.as_ref().with_context(|| format!("{name} declares no licence"))?;
        out += &format!("{name} {version}: {license}\n");
        for attribution in authors.iter().chain(repository) {
            out += &format!("    {attribution}\n");
        }
        for entry in fs::read_dir(manifest_path.with_file_name(""))? {
            let entry = entry?;
            let file_name = entry.file_name().to_string_lossy().to_uppercase();
            if NOTICE_PREFIXES.iter().any(|prefix| file_name.starts_with(prefix)) && entry.path().is_file() {
                crates_by_text.entry(fs::read_to_string(entry.path())?).or_default().push(name);
            }
        }
    }
    for (text, crates) in crates_by_text {
        out += &format!("\n{}\n{}\n\n{}\n", "=".repeat(80), crates.join(", "), text.trim_end());
    }
    Ok(out)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn page_notices_cover_only_linked_third_party_crates() {
        let text = notices("faultscope", crate::tools::WASM_TARGET).unwrap();
        for expected in ["\nyew 0.", "\nserde 1.", "Permission is hereby granted", "Apache License"] {
            assert!(text.contains(expected), "{expected}");
        }
        assert!(!text.contains("\nclap ") && !text.contains("faultscope-sim"));
    }
}
