//! Installs the WebAssembly target and wasm-bindgen on demand.
//!
//! wasm-bindgen is built with `cargo install`, so git, rustup and a C compiler are the only prerequisites.
//! Each version is cached in its own directory under [`tools_dir`].

use std::path::{Path, PathBuf};
use std::process::Command;
use std::{env, fs};

use crate::console::{self, Result};
use crate::path_search::program;
use crate::workspace;

pub(crate) const WASM_TARGET: &str = "wasm32-unknown-unknown";

/// An executable that Cargo can install.
struct Tool {
    package: &'static str,
    binary: &'static str,
    version: String,
    /// Typical build time on two cores, for the progress message.
    typical_build_time: &'static str,
}

/// Returns the path of the `wasm-bindgen` version in `Cargo.lock`, installing it and the target if needed.
pub(crate) fn ensure_wasm_bindgen() -> Result<PathBuf> {
    ensure_wasm_target()?;
    let lock = workspace::read_text(&workspace::root().join("Cargo.lock"))?;
    let tool = Tool {
        package: "wasm-bindgen-cli",
        binary: "wasm-bindgen",
        version: workspace::locked_version(&lock, "wasm-bindgen")?,
        typical_build_time: "2 min on two cores, once",
    };
    tool.ensure_installed(&tools_dir()?)
}

/// Installs the WebAssembly target with rustup if it is missing.
fn ensure_wasm_target() -> Result<()> {
    let library = console::read_stdout(Command::new("rustc").args([
        "--print",
        "target-libdir",
        "--target",
        WASM_TARGET,
    ]))?;
    if Path::new(&library).is_dir() {
        return Ok(());
    }
    if program(Path::new("rustup")).is_none() {
        return Err(format!("the target {WASM_TARGET} is missing, and there is no rustup in PATH to add it"));
    }
    console::with_progress(&format!("adding the target {WASM_TARGET}"), "10 s", || {
        console::run(Command::new("rustup").args(["target", "add", WASM_TARGET]))
    })
}

/// Returns the tool directory: `FAULTSCOPE_TOOLS`, or `faultscope/tools` in the user's cache directory.
pub(crate) fn tools_dir() -> Result<PathBuf> {
    let env_path = |name: &str| env::var_os(name).filter(|value| !value.is_empty()).map(PathBuf::from);
    if let Some(folder) = env_path("FAULTSCOPE_TOOLS") {
        return std::path::absolute(&folder).map_err(|error| format!("FAULTSCOPE_TOOLS: {error}"));
    }
    env_path("XDG_CACHE_HOME")
        .or_else(|| env_path("HOME").map(|home| home.join(".cache")))
        .or_else(|| env_path("LOCALAPPDATA"))
        .map(|cache| cache.join("faultscope").join("tools"))
        .ok_or_else(|| "no cache directory found: set FAULTSCOPE_TOOLS".to_owned())
}

impl Tool {
    /// Returns a matching executable from the tool directory or `PATH`, installing one if there is none.
    fn ensure_installed(&self, tools: &Path) -> Result<PathBuf> {
        let install_dir = tools.join(format!("{}-{}", self.binary, self.version));
        let cached = install_dir.join("bin").join(self.binary);
        if let Some(found) = [&cached, Path::new(self.binary)].into_iter().find(|path| self.is_usable(path)) {
            return Ok(found.to_path_buf());
        }
        let description =
            format!("installing {} {} into {}", self.package, self.version, install_dir.display());
        console::with_progress(&description, self.typical_build_time, || self.install(tools, &install_dir))?;
        Ok(cached)
    }

    /// Returns whether the executable runs and reports the required version, which rules out partial
    /// installs.
    fn is_usable(&self, path: &Path) -> bool {
        program(path)
            .and_then(|found| console::read_stdout(Command::new(found).arg("--version")).ok())
            .is_some_and(|output| reports_version(&output, &self.version))
    }

    /// Installs into a temporary directory, verifies the result and renames it into place.
    fn install(&self, tools: &Path, install_dir: &Path) -> Result<()> {
        let temp_dir = tools.join(format!("unfinished-{}-{}", self.binary, self.version));
        // A persistent target directory lets an interrupted build resume.
        let target_dir = tools.join("build");
        console::run(&mut self.cargo_install(&temp_dir, &target_dir))?;
        if !self.is_usable(&temp_dir.join("bin").join(self.binary)) {
            return Err(format!(
                "{}: the built executable does not report version {}",
                self.package, self.version
            ));
        }
        if install_dir.exists() {
            fs::remove_dir_all(install_dir).map_err(|error| format!("{}: {error}", install_dir.display()))?;
        }
        fs::rename(&temp_dir, install_dir).map_err(|error| format!("{}: {error}", install_dir.display()))
    }

    /// Returns an unoptimised `cargo install` command. The tool runs for about a second, so build time
    /// matters more.
    fn cargo_install(&self, root: &Path, target_dir: &Path) -> Command {
        let mut command = workspace::cargo();
        command
            .args(["install", "--locked", "--force", self.package, "--version", &self.version])
            .arg("--root")
            .arg(root)
            .arg("--target-dir")
            .arg(target_dir)
            .env("CARGO_PROFILE_RELEASE_LTO", "off")
            .env("CARGO_PROFILE_RELEASE_CODEGEN_UNITS", "16")
            .env("CARGO_PROFILE_RELEASE_OPT_LEVEL", "0")
            .env("CARGO_PROFILE_RELEASE_DEBUG", "false");
        command
    }
}

/// Returns whether `--version` output, such as `wasm-bindgen 0.2.129`, contains exactly this version.
fn reports_version(output: &str, version: &str) -> bool {
    output.split_whitespace().any(|word| word == version)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn version_must_match_exactly() {
        assert!(reports_version("wasm-bindgen 0.2.129", "0.2.129"));
        assert!(reports_version("wasm-bindgen 0.2.129 (abc)\n", "0.2.129"));
        assert!(!reports_version("wasm-bindgen 0.2.1290", "0.2.129"));
        assert!(!reports_version("", "0.2.129"));
    }

    #[cfg(unix)]
    #[test]
    fn partial_install_is_not_usable() {
        use std::os::unix::fs::PermissionsExt;

        let tool =
            Tool { package: "tool", binary: "tool", version: "1.2.3".into(), typical_build_time: "never" };
        let folder = env::temp_dir().join(format!("faultscope-tools-{}", std::process::id()));
        let bin = folder.join("bin");
        fs::create_dir_all(&bin).unwrap();
        let file = bin.join("tool");

        assert!(!tool.is_usable(&file), "no file");
        fs::write(&file, "").unwrap();
        assert!(!tool.is_usable(&file), "not executable");
        let write_script = |text: &str| {
            fs::write(&file, text).unwrap();
            fs::set_permissions(&file, fs::Permissions::from_mode(0o755)).unwrap();
        };
        write_script("#!/bin/sh\nexit 1\n");
        assert!(!tool.is_usable(&file), "non-zero exit code");
        write_script("#!/bin/sh\necho tool 1.2.2\n");
        assert!(!tool.is_usable(&file), "wrong version");
        write_script("#!/bin/sh\necho tool 1.2.3\n");
        assert!(tool.is_usable(&file), "matching version");
        fs::remove_dir_all(&folder).unwrap();
    }
}
