//! Installs a target and builds the helper programs on demand, so that Rust is the only prerequisite.

use std::path::{Path, PathBuf};
use std::process::Command;

use anyhow::Result;
use faultscope_devserver::find_program;

use crate::{console, workspace};

pub(crate) const WASM_TARGET: &str = "wasm32-unknown-unknown";

/// The packages in `xtask/`. They are built and tested in the `tools` profile.
pub(crate) const PACKAGES: [&str; 5] =
    ["xtask", "faultscope-bindgen", "faultscope-compress", "faultscope-devserver", "faultscope-split"];

/// The scheduling priority of a build.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Priority {
    Normal,
    /// Uses only processor time that other builds leave, on systems that have `nice`.
    Idle,
}

/// Returns the arguments that select the `tools` profile. They always name the same packages, so that common
/// dependencies get the same features and are compiled once. The CLI is built without Wasmtime.
fn profile_args() -> impl Iterator<Item = &'static str> {
    let packages = PACKAGES.into_iter().chain(["faultscope-cli"]).flat_map(|package| ["--package", package]);
    ["--profile", "tools", "--no-default-features"].into_iter().chain(packages)
}

/// Builds the binary `name` of one of [`PACKAGES`] or of the CLI, and returns its path.
pub(crate) fn build(name: &str) -> Result<PathBuf> {
    build_at(Priority::Normal, name)
}

/// Like [`build`], with a scheduling priority.
pub(crate) fn build_at(priority: Priority, name: &str) -> Result<PathBuf> {
    let mut cargo = workspace::cargo();
    if let Some(nice) = find_program("nice").filter(|_| priority == Priority::Idle) {
        let program = cargo.get_program().to_owned();
        cargo = Command::new(nice);
        cargo.args(["-n", "19"]).arg(program).current_dir(workspace::root());
    }
    cargo.args(["build", "--quiet", "--bin", name]).args(profile_args());
    workspace::build_executable(&mut cargo, name, &[])
}

/// Returns the command that runs the unit tests of [`PACKAGES`].
pub(crate) fn test_command() -> Command {
    let mut cargo = workspace::cargo();
    cargo.args(["test", "--no-fail-fast", "--profile", "tools"]);
    cargo.args(PACKAGES.into_iter().flat_map(|package| ["--package", package]));
    cargo
}

/// Installs the WebAssembly target with rustup if it is missing.
pub(crate) fn ensure_target(target: &str) -> Result<()> {
    let library =
        console::read_stdout(Command::new("rustc").args(["--print", "target-libdir", "--target", target]))?;
    if Path::new(&library).is_dir() {
        return Ok(());
    }
    console::with_progress(&format!("adding the target {target}"), "10 s", || {
        console::run(Command::new("rustup").args(["target", "add", target]))
    })
}
