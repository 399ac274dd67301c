//! `cargo xtask lint-scripts`: type-checks the JavaScript with TypeScript. Biome lints it and the CSS, and checks their
//! formatting.
//!
//! Both are native programs, so this needs no Node.js. `biome.jsonc` has the rules. `tests/scripts` has the types of
//! the globals, and one TypeScript project for each environment in which scripts run.

use std::path::{Path, PathBuf};
use std::process::Command;

use anyhow::{Result, ensure};
use faultscope_npm::NODE_TYPES;
use faultscope_npm::program::{BIOME, TYPESCRIPT};

use crate::{console, workspace};

/// The folder of the TypeScript projects, each a file named `tsconfig.NAME.json`.
const PROJECTS_DIR: &str = "tests/scripts";

/// Runs every check, even if one fails. The programs print their findings.
///
/// With `should_fix`, Biome first formats the files and applies its safe fixes.
pub(crate) fn run(should_fix: bool) -> Result<()> {
    let root = workspace::root();
    let mut biome = Command::new(BIOME.ensure_installed()?);
    biome.args(["check", "--error-on-warnings"]);
    if should_fix {
        biome.arg("--write");
    }
    let mut checks = vec![biome];
    let (typescript, node_types) = (TYPESCRIPT.ensure_installed()?, NODE_TYPES.ensure_installed()?);
    for project in list_projects(&root)? {
        let mut check = Command::new(&typescript);
        check.arg("--project").arg(project).arg("--typeRoots").arg(&node_types);
        checks.push(check);
    }
    let errors = checks.iter_mut().filter_map(|check| console::run(check.current_dir(&root)).err());
    let messages: Vec<String> = errors.map(|error| format!("{error:#}")).collect();
    ensure!(messages.is_empty(), "{}", messages.join("\n"));
    Ok(())
}

/// Returns the paths of the TypeScript projects, relative to `root`.
fn list_projects(root: &Path) -> Result<Vec<PathBuf>> {
    let mut files = workspace::list_files(&root.join(PROJECTS_DIR))?;
    files.retain(|file| file.to_string_lossy().starts_with("tsconfig."));
    ensure!(!files.is_empty(), "{PROJECTS_DIR} has no TypeScript project");
    Ok(files.iter().map(|file| Path::new(PROJECTS_DIR).join(file)).collect())
}
