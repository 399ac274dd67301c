//! Writes the script that the page loads to export a video.

use std::path::Path;

use anyhow::Result;
use faultscope_npm::MEDIABUNNY;
use fs_err as fs;

use crate::workspace;

/// The script's file, which `index.html` names in a meta tag.
pub(crate) const FILE_NAME: &str = "video-encoder.js";

/// Writes the library that creates the container, followed by the page's own script, into `site`.
pub(super) fn write(site: &Path) -> Result<()> {
    let library = fs::read_to_string(MEDIABUNNY.ensure_installed()?.join("mediabunny.js"))?;
    let own = fs::read_to_string(workspace::root().join("static/js").join(FILE_NAME))?;
    // The library's last statement has no semicolon.
    Ok(fs::write(site.join(FILE_NAME), format!("{library};\n{own}"))?)
}
