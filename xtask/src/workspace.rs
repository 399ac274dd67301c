//! Workspace paths, file utilities and the Cargo command.

use std::path::{Path, PathBuf};
use std::process::Command;

use crate::console::Result;

/// Returns the workspace root.
///
/// Prefers the run-time `CARGO_MANIFEST_DIR`, because the compile-time value may belong to another checkout
/// that shares the target directory.
pub(crate) fn root() -> PathBuf {
    let runtime_dir = std::env::var_os("CARGO_MANIFEST_DIR").map(PathBuf::from);
    let manifest = runtime_dir.unwrap_or_else(|| PathBuf::from(env!("CARGO_MANIFEST_DIR")));
    manifest.parent().map_or_else(|| manifest.clone(), Path::to_path_buf)
}

/// Returns the output directory of the static site.
pub(crate) fn dist() -> PathBuf {
    root().join("dist")
}

/// Returns a command for the Cargo that started this program, set to run in the workspace root.
pub(crate) fn cargo() -> Command {
    let mut command = Command::new(std::env::var_os("CARGO").unwrap_or_else(|| "cargo".into()));
    command.current_dir(root());
    command
}

/// Returns a package's version from the contents of `Cargo.lock`.
pub(crate) fn locked_version(lock: &str, package: &str) -> Result<String> {
    let name = format!("name = \"{package}\"");
    let mut lines = lock.lines().skip_while(|line| *line != name).skip(1);
    lines
        .next()
        .and_then(|line| line.strip_prefix("version = \"")?.strip_suffix('"'))
        .map(str::to_owned)
        .ok_or_else(|| format!("Cargo.lock: package `{package}` not found"))
}

/// Reads a text file. Errors include the path.
pub(crate) fn read_text(path: &Path) -> Result<String> {
    std::fs::read_to_string(path).map_err(|error| format!("{}: {error}", path.display()))
}

/// Lists all files under `folder` recursively, as sorted relative paths.
pub(crate) fn list_files(folder: &Path) -> Result<Vec<PathBuf>> {
    let mut files = Vec::new();
    let mut folders = vec![folder.to_path_buf()];
    while let Some(next) = folders.pop() {
        let entries = std::fs::read_dir(&next).map_err(|error| format!("{}: {error}", next.display()))?;
        for entry in entries {
            let path = entry.map_err(|error| format!("{}: {error}", next.display()))?.path();
            if path.is_dir() {
                folders.push(path);
            } else if let Ok(relative) = path.strip_prefix(folder) {
                files.push(relative.to_path_buf());
            }
        }
    }
    files.sort();
    Ok(files)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn reads_versions_from_lock_file() {
        let lock = "[[package]]\nname = \"a\"\nversion = \"1.2.3\"\n\n[[package]]\nname = \"ab\"\nversion = \"4.5.6\"\n";
        assert_eq!(locked_version(lock, "ab").unwrap(), "4.5.6");
        assert_eq!(locked_version(lock, "b").unwrap_err(), "Cargo.lock: package `b` not found");
    }

    #[test]
    fn root_contains_workspace_manifest() {
        assert!(read_text(&root().join("Cargo.toml")).unwrap().contains("[workspace]"));
        assert!(list_files(&root().join("xtask")).unwrap().contains(&PathBuf::from("src/main.rs")));
    }
}
