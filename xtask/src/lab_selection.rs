//! The option `--labs`, which builds and tests only some labs.

use std::process::Command;

use anyhow::{Result, ensure};
use faultscope_i18n::lab_selection::VARIABLE;
use fs_err as fs;

use crate::workspace;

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

/// Returns the ids of all labs in alphabetical order. They are the folders that have lessons.
pub(crate) fn all_ids() -> Result<Vec<String>> {
    let mut ids = Vec::new();
    for entry in fs::read_dir(workspace::root().join("crates").join("labs").join("src"))? {
        let entry = entry?;
        if entry.path().join("lessons").is_dir() {
            ids.push(entry.file_name().to_string_lossy().into_owned());
        }
    }
    ids.sort();
    Ok(ids)
}

fn parse_id(id: &str) -> Result<String> {
    let ids = all_ids()?;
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
