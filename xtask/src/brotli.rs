//! Compresses files with `xtask/compress`, which is built on first use.

use std::path::{Path, PathBuf};
use std::process::{Command, Stdio};
use std::sync::LazyLock;

use anyhow::{Result, anyhow, ensure};
use fs_err as fs;

use crate::tools;

static EXECUTABLE: LazyLock<Result<PathBuf>> = LazyLock::new(|| tools::build("faultscope-compress"));

/// Returns the contents of `file`, compressed at maximum quality.
pub(crate) fn compress(file: &Path) -> Result<Vec<u8>> {
    let executable = EXECUTABLE.as_ref().map_err(|error| anyhow!("{error:#}"))?;
    let input = fs::File::open(file)?.into_file();
    let output = Command::new(executable).stdin(input).stderr(Stdio::inherit()).output()?;
    ensure!(output.status.success(), "cannot compress {}", file.display());
    Ok(output.stdout)
}
