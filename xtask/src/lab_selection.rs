//! Finds the labs, and defines the option `--labs`, which builds and tests only some of them.

use std::path::{Path, PathBuf};
use std::process::Command;

use anyhow::{Result, ensure};
use faultscope_i18n::lab_selection::VARIABLE;

use crate::workspace;

/// The folder of the labs, relative to the workspace root.
pub(crate) const LABS_DIR: &str = "crates/labs/src/";

/// The labs to build. The default is all of them.
#[derive(clap::Args, Clone, Debug, Default)]
pub(crate) struct LabSelection {
    /// Build only these labs, such as ring,raft, and the playground; leave out the course and the glossary
    #[arg(long, value_name = "IDS", value_delimiter = ',', value_parser = parse_id)]
    labs: Vec<String>,
}

impl LabSelection {
    pub(crate) fn is_all(&self) -> bool {
        self.labs.is_empty()
    }

    pub(crate) fn contains(&self, id: &str) -> bool {
        self.is_all() || self.labs.iter().any(|lab| lab == id)
    }

    /// Returns the value of `--labs`, unless all labs are selected. It is sorted, because another value causes a rebuild.
    pub(crate) fn argument(&self) -> Option<String> {
        let mut ids = self.labs.clone();
        ids.sort();
        ids.dedup();
        (!self.is_all()).then(|| ids.join(","))
    }

    /// Makes a command from [`workspace::cargo`] compile only the selected labs.
    pub(crate) fn apply<'a>(&self, cargo: &'a mut Command) -> &'a mut Command {
        cargo.envs(self.argument().map(|ids| (VARIABLE, ids)))
    }
}

/// Returns the ids of the labs in alphabetical order, given the paths of all files relative to [`LABS_DIR`].
///
/// Each folder is a lab, unless it has a sibling `.rs` file of the same name, which marks shared code.
pub(crate) fn ids_among<'a>(files: impl IntoIterator<Item = &'a Path>) -> Vec<&'a str> {
    let (nested, top_level): (Vec<&Path>, Vec<&Path>) =
        files.into_iter().partition(|file| file.iter().count() > 1);
    let mut ids: Vec<&str> = nested.into_iter().filter_map(|file| file.iter().next()?.to_str()).collect();
    ids.sort_unstable();
    ids.dedup();
    ids.retain(|id| !top_level.iter().any(|file| *file == Path::new(id).with_extension("rs")));
    ids
}

/// Returns the ids of the labs of the workspace in `root`, in alphabetical order.
pub(crate) fn all_ids(root: &Path) -> Result<Vec<String>> {
    let files = workspace::list_files(&root.join(LABS_DIR))?;
    Ok(ids_among(files.iter().map(PathBuf::as_path)).into_iter().map(str::to_owned).collect())
}

fn parse_id(id: &str) -> Result<String> {
    let ids = all_ids(&workspace::root())?;
    ensure!(ids.iter().any(|known| known == id), "there is no such lab; choose from {}", ids.join(", "));
    Ok(id.to_owned())
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn order_and_repetition_do_not_matter() {
        let selection = LabSelection { labs: ["ring", "raft", "ring"].map(str::to_owned).to_vec() };
        assert_eq!(selection.argument().as_deref(), Some("raft,ring"));
        assert!(selection.contains("ring") && !selection.contains("commit"));
        assert!(LabSelection::default().contains("commit") && LabSelection::default().argument().is_none());
    }

    #[test]
    fn unknown_lab_lists_the_known_ones() {
        let error = parse_id("rnig").unwrap_err().to_string();
        assert!(error.contains("replication, ring") && !error.contains("coordination"), "{error}");
    }
}
