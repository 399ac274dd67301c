//! Locates or installs Chromium for the browser tests.

use std::io::ErrorKind;
use std::path::PathBuf;
use std::process::Command;
use std::sync::{Mutex, PoisonError};

use anyhow::Result;
use faultscope_devserver::{find_chromium, find_program};

use crate::console;

/// Returns the path of Chromium. If it is missing, installs it with apt when running as root.
pub(crate) fn ensure_installed() -> Result<PathBuf> {
    // Parallel test steps must not use a half-installed browser.
    static INSTALLING: Mutex<()> = Mutex::new(());
    let _guard = INSTALLING.lock().unwrap_or_else(PoisonError::into_inner);
    let is_missing = find_chromium().is_err_and(|error| error.kind() == ErrorKind::NotFound);
    if is_missing && find_program("apt-get").is_some() && is_root() {
        console::with_progress("installing Chromium and fonts", "1 min", install)?;
    }
    Ok(find_chromium()?)
}

fn install() -> Result<()> {
    console::run(apt_get().arg("update"))?;
    // The layout tests measure text. Without Liberation, English falls back to the wider letters of the Chinese font.
    let packages = ["chromium-headless-shell", "fonts-liberation", "fonts-noto-cjk"];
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
