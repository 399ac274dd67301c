//! Locates executables. The browser tests also include this file, so both use the same search.

use std::path::{Path, PathBuf};

/// Executable names of Chromium, in order of preference.
pub(crate) const CHROMIUM_NAMES: [&str; 4] = ["chromium", "chromium-browser", "google-chrome", "chrome"];

/// Returns the executable named by `CHROME` if that is set, or else the first of [`CHROMIUM_NAMES`] in
/// `PATH`.
pub(crate) fn chromium() -> Option<PathBuf> {
    match std::env::var_os("CHROME") {
        Some(path) if !path.is_empty() => program(Path::new(&path)),
        _ => CHROMIUM_NAMES.iter().find_map(|name| program(Path::new(name))),
    }
}

/// Resolves an executable given as a path, or as a name to look up in `PATH`.
pub(crate) fn program(name: &Path) -> Option<PathBuf> {
    let file_name = name.with_extension(std::env::consts::EXE_EXTENSION);
    if name.components().count() > 1 {
        return [name.to_path_buf(), file_name].into_iter().find(|path| path.is_file());
    }
    let folders = std::env::var_os("PATH")?;
    std::env::split_paths(&folders).map(|folder| folder.join(&file_name)).find(|path| path.is_file())
}
