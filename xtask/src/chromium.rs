//! Locates or installs Chromium for the browser tests.

use std::path::{Path, PathBuf};
use std::process::Command;

use crate::console::{self, Result};
use crate::path_search::{CHROMIUM_NAMES, chromium, program};

/// Returns the path of Chromium. If it is missing, installs it with apt when running as root.
pub(crate) fn ensure_installed() -> Result<PathBuf> {
    if let Some(path) = chromium() {
        return Ok(path);
    }
    if std::env::var_os("CHROME").is_some_and(|path| !path.is_empty()) {
        return Err("CHROME does not point to an executable".into());
    }
    if program(Path::new("apt-get")).is_some() && is_root() {
        console::with_progress("installing Chromium and a Chinese font", "1 min", install)?;
    }
    chromium().ok_or_else(|| {
        format!(
            "no Chromium: install chromium, or set CHROME to its path; tests look for {} in PATH",
            CHROMIUM_NAMES.join(", ")
        )
    })
}

fn install() -> Result<()> {
    console::run(apt_get().arg("update"))?;
    let packages = ["chromium", "fonts-noto-cjk"];
    console::run(apt_get().args(["install", "-y", "--no-install-recommends"]).args(packages))
}

fn apt_get() -> Command {
    let mut command = Command::new("apt-get");
    command.args(["-qq", "-o", "DPkg::Lock::Timeout=120"]).env("DEBIAN_FRONTEND", "noninteractive");
    command
}

fn is_root() -> bool {
    console::read_stdout(Command::new("id").arg("-u")).is_ok_and(|id| id == "0")
}
