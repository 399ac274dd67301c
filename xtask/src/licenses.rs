//! Collects the licence notices of the third-party code in the site and the CLI.

use std::collections::BTreeMap;

use anyhow::{Context, Result, ensure};
use cargo_metadata::Package;
use faultscope_npm::{CODEMIRROR, MEDIABUNNY, QUICKJS};
use fs_err as fs;

use crate::console;
use crate::tools::WASM_TARGET;
use crate::workspace;

/// The name of the notices file in the site.
pub(crate) const FILE_NAME: &str = "third-party-licenses.txt";

const NOTICE_PREFIXES: [&str; 5] = ["LICENSE", "LICENCE", "COPYING", "COPYRIGHT", "NOTICE"];

/// Copyright notices for the code compiled into the interpreter's module, which its npm package's licence omits.
const QUICKJS_COPYRIGHT: &str = "Includes QuickJS-ng, Copyright (c) Fabrice Bellard, Charlie Gordon, Ben Noordhuis and \
    Saúl Ibarra Corretgé, and\nwasi-libc, Copyright (c) its contributors and Rich Felker et al., under the same terms.\n";

/// The Mozilla Public License requires telling recipients where to get the source.
const MEDIABUNNY_SOURCE: &str = "Copyright (c) Vanilagy and contributors. Included without changes. Its source code is in the \
    npm package\nof this name and version, and at https://github.com/Vanilagy/mediabunny.\n";

/// Returns the notices for the site: its crates, the code editor, the video library and the JavaScript interpreter.
pub(crate) fn site_notices() -> Result<String> {
    let scripts = npm_notice(&CODEMIRROR, "")? + &npm_notice(&MEDIABUNNY, MEDIABUNNY_SOURCE)?;
    Ok(crate_notices("faultscope", WASM_TARGET, &[])? + &scripts + &npm_notice(&QUICKJS, QUICKJS_COPYRIGHT)?)
}

/// Returns the notices for the published CLI on `target`: its crates and the JavaScript interpreter.
pub(crate) fn cli_notices(target: &str) -> Result<String> {
    let crates = crate_notices("faultscope-cli", target, &["--features=faultscope-cli/wasmtime"])?;
    Ok(crates + &npm_notice(&QUICKJS, QUICKJS_COPYRIGHT)?)
}

fn npm_notice(package: &faultscope_npm::Package, remark: &str) -> Result<String> {
    let text = fs::read_to_string(package.ensure_installed()?.join("LICENSE"))?;
    Ok(format!("\n{}\n{} {}\n{remark}\n{}\n", "=".repeat(80), package.name, package.version, text.trim_end()))
}

/// Returns the notices of the crates that `package` links on `target`, given these Cargo options for features.
fn crate_notices(package: &str, target: &str, features: &[&str]) -> Result<String> {
    let mut tree = workspace::cargo();
    tree.args(["tree", "--package", package, "--target", target]).args(features);
    let linked = console::read_stdout(tree.args(["--edges", "normal,no-proc-macro", "--prefix", "none"]))?;
    let mut packages = workspace::metadata(&[&["--filter-platform", target], features].concat())?.packages;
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
                crates_by_text.entry(fs::read_to_string(entry.path())?).or_default().push(name.as_str());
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
    fn site_notices_cover_only_included_third_party_code() {
        let text = site_notices().unwrap();
        for expected in [
            "\nyew 0.",
            "\nserde 1.",
            "Permission is hereby granted",
            "Apache License",
            "Haverbeke",
            "Mozilla Public License",
            "Bellard",
        ] {
            assert!(text.contains(expected), "{expected}");
        }
        assert!(!text.contains("\nclap ") && !text.contains("faultscope-sim"));
    }

    #[test]
    fn cli_notices_cover_the_embedded_interpreter() {
        let text = cli_notices("x86_64-unknown-linux-gnu").unwrap();
        assert!(text.contains("\nwasmi ") && text.contains("Bellard") && !text.contains("Haverbeke"));
    }
}
