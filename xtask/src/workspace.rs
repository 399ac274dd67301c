//! Workspace paths, file utilities and the Cargo command.

use std::path::{Path, PathBuf};
use std::process::{Command, Stdio};

use anyhow::{Context, Result};
use fs_err as fs;
use serde::Deserialize;

use crate::console;

/// The package of the web app, which is built only for WebAssembly.
pub(crate) const PAGE_PACKAGE: &str = "faultscope";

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

/// Returns the output directory of the site that `cargo xtask serve` shows.
pub(crate) fn development_site() -> PathBuf {
    root().join("target").join("site")
}

/// Returns a command for the Cargo that started this program, set to run in the workspace root.
pub(crate) fn cargo() -> Command {
    let mut command = Command::new(std::env::var_os("CARGO").unwrap_or_else(|| "cargo".into()));
    command.current_dir(root());
    command
}

/// Returns `cargo test` for every package except the page and the build tools. See `.cargo/config.toml`.
pub(crate) fn cargo_test() -> Command {
    let mut command = cargo();
    command.arg("test-native");
    command
}

/// A package in the output of `cargo metadata`.
#[derive(Deserialize)]
pub(crate) struct Package {
    pub(crate) name: String,
    pub(crate) version: String,
    pub(crate) license: Option<String>,
    pub(crate) authors: Vec<String>,
    pub(crate) repository: Option<String>,
    /// The registry or repository. Workspace members have none.
    pub(crate) source: Option<String>,
    pub(crate) manifest_path: PathBuf,
}

/// The output of `cargo metadata`.
#[derive(Deserialize)]
pub(crate) struct Metadata {
    pub(crate) packages: Vec<Package>,
    pub(crate) target_directory: PathBuf,
}

/// Runs `cargo metadata` with the given arguments.
pub(crate) fn metadata(args: &[&str]) -> Result<Metadata> {
    let json = console::read_stdout(cargo().args(["metadata", "--format-version", "1"]).args(args))?;
    Ok(serde_json::from_str(&json)?)
}

/// Runs a Cargo build command, with `trailing_args` last, and returns the path of the binary `name`.
pub(crate) fn build_executable(cargo: &mut Command, name: &str, trailing_args: &[&str]) -> Result<PathBuf> {
    cargo.arg("--message-format=json-render-diagnostics").args(trailing_args).stderr(Stdio::inherit());
    let messages = console::read_stdout(cargo)?;
    messages
        .lines()
        .rev()
        .find_map(|message| executable_path(message, name))
        .with_context(|| format!("Cargo did not build `{name}`"))
}

/// Extracts the path of the binary `name` from a Cargo JSON message.
fn executable_path(message: &str, name: &str) -> Option<PathBuf> {
    let message: serde_json::Value = serde_json::from_str(message).ok()?;
    message["executable"].as_str().filter(|_| message["target"]["name"] == name).map(PathBuf::from)
}

/// Lists all files under `folder` recursively, as sorted relative paths.
pub(crate) fn list_files(folder: &Path) -> Result<Vec<PathBuf>> {
    let mut files = Vec::new();
    let mut folders = vec![folder.to_path_buf()];
    while let Some(next) = folders.pop() {
        let entries = fs::read_dir(&next)?;
        for entry in entries {
            let path = entry?.path();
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
    fn finds_executable_in_cargo_messages() {
        let message = r#"{"target":{"name":"page"},"executable":"/t/page.wasm"}"#;
        assert_eq!(executable_path(message, "page"), Some(PathBuf::from("/t/page.wasm")));
        for other in [message, "{}", "Compiling"] {
            assert_eq!(executable_path(other, "serde"), None);
        }
    }

    #[test]
    fn root_contains_workspace_manifest() {
        assert!(fs::read_to_string(root().join("Cargo.toml")).unwrap().contains("[workspace]"));
        assert!(list_files(&root().join("xtask")).unwrap().contains(&PathBuf::from("src/main.rs")));
    }
}
