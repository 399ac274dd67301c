//! The options `--labs` and `--no-extensions`, which build only a part of the site.

use std::collections::BTreeSet;

use anyhow::{Result, ensure};
use faultscope_site_shared::paths::PLAYGROUND;
use fs_err as fs;

use crate::workspace;

/// The folder with a package for each lab that has a built-in protocol.
pub(crate) const FOLDER: &str = "labs";

/// The labs to build.
#[derive(clap::Args, Clone, Debug, Default)]
pub(crate) struct LabSelection {
    /// Build only these labs, such as raft,ring, and the playground
    #[arg(long = "labs", value_name = "LABS", value_delimiter = ',', value_parser = parse_id)]
    ids: Vec<String>,
    /// Leave out the playground, the history checker and assignments
    #[arg(long)]
    no_extensions: bool,
}

impl LabSelection {
    pub(crate) fn new(ids: &[&str]) -> Self {
        Self { ids: ids.iter().map(|&id| id.to_owned()).collect(), no_extensions: false }
    }

    pub(crate) fn without_extensions(self) -> Self {
        Self { no_extensions: true, ..self }
    }

    /// Returns whether the lab with this id is built. If none is named, all are.
    pub(crate) fn contains(&self, id: &str) -> bool {
        if id == PLAYGROUND {
            return !self.no_extensions;
        }
        self.ids.is_empty() || self.ids.iter().any(|named| named == id)
    }

    /// Returns the features of the page, the generator or the command for this selection, separated by commas.
    pub(crate) fn features(&self) -> String {
        let mut features = BTreeSet::new();
        if self.ids.is_empty() {
            features.insert("faultscope-catalogue/all-labs".to_owned());
        }
        for id in self.ids.iter().filter(|id| *id != PLAYGROUND) {
            features.insert(format!("faultscope-catalogue/lab-{id}"));
        }
        if !self.no_extensions {
            features.insert("extensions".to_owned());
        }
        features.into_iter().collect::<Vec<_>>().join(",")
    }

    /// Returns the arguments with which Cargo compiles these labs and no others.
    pub(crate) fn cargo_args(&self) -> [String; 2] {
        ["--no-default-features".to_owned(), format!("--features={}", self.features())]
    }
}

/// Returns the ids of all labs, in alphabetical order.
pub(crate) fn all_ids() -> Result<Vec<String>> {
    let mut ids = vec![PLAYGROUND.to_owned()];
    for entry in fs::read_dir(workspace::root().join(FOLDER))? {
        let entry = entry?;
        if entry.path().join("Cargo.toml").is_file() {
            ids.push(entry.file_name().to_string_lossy().into_owned());
        }
    }
    ids.sort();
    Ok(ids)
}

fn parse_id(text: &str) -> Result<String> {
    let (id, known) = (text.trim().to_owned(), all_ids()?);
    ensure!(known.contains(&id), "there is no such lab; choose from: {}", known.join(", "));
    Ok(id)
}

#[cfg(test)]
mod tests {
    use clap::Parser;

    use super::*;
    use crate::programs::GENERATOR;
    use crate::tools::WASM_TARGET;
    use crate::workspace::PAGE_PACKAGE;

    #[derive(Parser)]
    struct Command {
        #[command(flatten)]
        labs: LabSelection,
    }

    fn select(args: &[&str]) -> Result<LabSelection, String> {
        let command = Command::try_parse_from(["serve"].iter().chain(args));
        command.map(|command| command.labs).map_err(|error| error.to_string())
    }

    /// Returns the packages that Cargo compiles for the page or the generator, each with its features.
    fn tree(package: &str, labs: &LabSelection) -> BTreeSet<String> {
        let [no_defaults, features] = labs.cargo_args();
        let target = if package == PAGE_PACKAGE { WASM_TARGET } else { "host-tuple" };
        // Macros and build scripts have features of their own, which could hide a difference in the other code.
        let edges = "--edges=normal,no-proc-macro";
        let args = [edges, "--target", target, "--package", package, &no_defaults, &features];
        workspace::tree_with_features(&args)
    }

    #[test]
    fn unknown_lab_is_an_error_that_lists_the_labs() {
        for list in ["rafd", "raft,rafd", "raft,", ""] {
            let error = select(&["--labs", list]).unwrap_err();
            assert!(error.contains("choose from: balance, broadcast,") && error.contains("raft"), "{error}");
        }
    }

    /// Cargo would otherwise compile a dependency, and all that use it, again whenever the selection changes.
    #[test]
    fn features_of_dependencies_do_not_depend_on_the_selection() {
        let complete = tree(PAGE_PACKAGE, &LabSelection::default());
        let smallest = tree(PAGE_PACKAGE, &LabSelection::new(&[PLAYGROUND]));
        let differing: Vec<&String> = smallest
            .difference(&complete)
            .filter(|line| !line.starts_with("faultscope-catalogue "))
            .collect();
        assert!(
            differing.is_empty(),
            "enable the labs' other features of {differing:?} in the page's Cargo.toml"
        );
    }

    #[test]
    fn nothing_of_the_extensions_is_compiled_without_them() {
        let has_extension = |package: &str, labs: &LabSelection| {
            let is_of_extension = |line: &String| line.contains("/extensions/") || line.starts_with("wasmi ");
            tree(package, labs).iter().any(is_of_extension)
        };
        for package in [PAGE_PACKAGE, GENERATOR, "faultscope-cli"] {
            assert!(has_extension(package, &LabSelection::default()), "{package}");
            assert!(!has_extension(package, &LabSelection::default().without_extensions()), "{package}");
        }
    }

    #[test]
    fn page_and_generator_compile_exactly_the_selected_labs() {
        let all = all_ids().unwrap();
        for (args, expected) in [
            (&[][..], all.iter().map(String::as_str).collect()),
            (&["--labs", "ring,raft"], vec!["playground", "raft", "ring"]),
            (&["--labs", "playground"], vec!["playground"]),
            (&["--labs", "raft", "--no-extensions"], vec!["raft"]),
        ] {
            let labs = select(args).unwrap();
            assert_eq!(all.iter().filter(|id| labs.contains(id)).collect::<Vec<_>>(), expected);
            for package in [PAGE_PACKAGE, GENERATOR] {
                let tree = tree(package, &labs);
                let packages: BTreeSet<&str> =
                    tree.iter().filter_map(|line| line.split(' ').next()).collect();
                let compiled: Vec<&str> =
                    packages.iter().filter_map(|name| name.strip_prefix("lab-")).collect();
                assert_eq!(compiled, expected, "{package}");
                assert!(!packages.contains("resvg"), "only the social cards need the rasteriser");
            }
        }
    }
}
