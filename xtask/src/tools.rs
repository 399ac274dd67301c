//! Installs a target and builds the helper programs on demand, so that Rust is the only prerequisite.

use std::collections::BTreeMap;
use std::path::{Path, PathBuf};
use std::process::Command;
use std::sync::{Mutex, PoisonError};

use anyhow::Result;
use faultscope_devserver::find_program;

use crate::{console, workspace};

pub(crate) const WASM_TARGET: &str = "wasm32-unknown-unknown";

/// The arguments that build a binary, up to its name. Like the alias `cargo xtask`, they name no package, so that common
/// dependencies get the same features and are compiled once.
const BUILD_ARGS: [&str; 4] = ["build", "--quiet", "--profile=tools", "--bin"];

/// Builds the binary `name` in the `tools` profile, and returns its path.
///
/// Each is built once per process. Cargo would otherwise make the caller wait for a build of the site generator to finish.
pub(crate) fn build(name: &'static str) -> Result<PathBuf> {
    static BUILT: Mutex<BTreeMap<&str, PathBuf>> = Mutex::new(BTreeMap::new());
    let mut built = BUILT.lock().unwrap_or_else(PoisonError::into_inner);
    if !built.contains_key(name) {
        let mut cargo = workspace::cargo();
        cargo.args(BUILD_ARGS).arg(name);
        built.insert(name, workspace::build_executable(&mut cargo, name, &[])?);
    }
    Ok(built[name].clone())
}

/// Like [`build`], but on every call, and with further arguments for Cargo. On systems that have `nice`, it yields to the
/// build of the page.
pub(crate) fn build_in_background(name: &str, args: &[String]) -> Result<PathBuf> {
    let mut cargo = workspace::cargo();
    if let Some(nice) = find_program("nice") {
        let program = cargo.get_program().to_owned();
        cargo = Command::new(nice);
        cargo.args(["-n", "10"]).arg(program).current_dir(workspace::root());
    }
    cargo.args(BUILD_ARGS).arg(name).args(args);
    workspace::build_executable(&mut cargo, name, &[])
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
