//! Installs a target and builds the helper programs on demand, so that Rust is the only prerequisite.

use std::collections::BTreeMap;
use std::path::{Path, PathBuf};
use std::process::Command;
use std::sync::{Mutex, PoisonError};

use anyhow::Result;
use faultscope_devserver::find_program;

use crate::{console, workspace};

pub(crate) const WASM_TARGET: &str = "wasm32-unknown-unknown";

/// The packages in `xtask/`. They are built in the `tools` profile.
pub(crate) const PACKAGES: [&str; 5] =
    ["xtask", "faultscope-bindgen", "faultscope-compress", "faultscope-devserver", "faultscope-split"];

/// Returns the arguments that select the `tools` profile. They always name the same packages, so that common
/// dependencies get the same features and are compiled once.
fn profile_args() -> impl Iterator<Item = &'static str> {
    let packages = PACKAGES.into_iter().chain(["faultscope-site"]).flat_map(|package| ["--package", package]);
    ["--profile", "tools"].into_iter().chain(packages)
}

/// Builds the binary `name` of one of [`PACKAGES`], and returns its path.
///
/// Each is built once per process. Cargo would otherwise make the caller wait for a build of the site generator to finish.
pub(crate) fn build(name: &'static str) -> Result<PathBuf> {
    static BUILT: Mutex<BTreeMap<&str, PathBuf>> = Mutex::new(BTreeMap::new());
    let mut built = BUILT.lock().unwrap_or_else(PoisonError::into_inner);
    if !built.contains_key(name) {
        let mut cargo = workspace::cargo();
        cargo.args(["build", "--quiet", "--bin", name]).args(profile_args());
        built.insert(name, workspace::build_executable(&mut cargo, name, &[])?);
    }
    Ok(built[name].clone())
}

/// Like [`build`], but on every call. On systems that have `nice`, it yields to the build of the page.
pub(crate) fn build_in_background(name: &str) -> Result<PathBuf> {
    let mut cargo = workspace::cargo();
    if let Some(nice) = find_program("nice") {
        let program = cargo.get_program().to_owned();
        cargo = Command::new(nice);
        cargo.args(["-n", "10"]).arg(program).current_dir(workspace::root());
    }
    cargo.args(["build", "--quiet", "--bin", name]).args(profile_args());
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
