//! Installs the WebAssembly target and builds `xtask/wasm-tool` on demand, so that Rust is the only prerequisite.

use std::path::{Path, PathBuf};
use std::process::Command;

use anyhow::Result;
use faultscope_npm::tools_dir;

use crate::{console, workspace};

pub(crate) const WASM_TARGET: &str = "wasm32-unknown-unknown";

/// The executables of `xtask/wasm-tool`.
pub(crate) struct WasmTools {
    pub(crate) bindgen: PathBuf,
    /// The module splitter, or `None` if it was not requested.
    pub(crate) split: Option<PathBuf>,
}

/// Builds the executables of `xtask/wasm-tool`.
pub(crate) fn build_wasm_tools(with_split: bool) -> Result<WasmTools> {
    let build = |name| {
        let mut cargo = wasm_tool_cargo("build")?;
        cargo.args(["--quiet", "--locked"]).args(with_split.then_some("--all-features"));
        workspace::build_executable(&mut cargo, name, &[])
    };
    Ok(WasmTools { bindgen: build("bindgen")?, split: with_split.then(|| build("split")).transpose()? })
}

/// Returns a Cargo command for `xtask/wasm-tool` that builds in the tool cache.
pub(crate) fn wasm_tool_cargo(subcommand: &str) -> Result<Command> {
    let mut cargo = workspace::cargo();
    cargo.args([subcommand, "--manifest-path", "xtask/wasm-tool/Cargo.toml"]);
    cargo.env("CARGO_TARGET_DIR", tools_dir()?.join("wasm-tool"));
    Ok(cargo)
}

/// Installs the WebAssembly target with rustup if it is missing.
pub(crate) fn ensure_wasm_target() -> Result<()> {
    let library = console::read_stdout(Command::new("rustc").args([
        "--print",
        "target-libdir",
        "--target",
        WASM_TARGET,
    ]))?;
    if Path::new(&library).is_dir() {
        return Ok(());
    }
    console::with_progress(&format!("adding the target {WASM_TARGET}"), "10 s", || {
        console::run(Command::new("rustup").args(["target", "add", WASM_TARGET]))
    })
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn wasm_tool_and_page_use_the_same_wasm_bindgen() {
        let version = |lock: &str| {
            let lock = fs_err::read_to_string(workspace::root().join(lock)).unwrap();
            lock.lines()
                .skip_while(|line| *line != "name = \"wasm-bindgen-shared\"")
                .nth(1)
                .unwrap()
                .to_owned()
        };
        assert_eq!(version("Cargo.lock"), version("xtask/wasm-tool/Cargo.lock"));
    }
}
