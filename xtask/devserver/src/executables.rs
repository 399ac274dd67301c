//! Locates executables.

use std::path::{Path, PathBuf};
use std::{env, io};

/// Executable names of Chromium, in order of preference. The headless shell builds no window around each page, which
/// makes the browser tests faster.
const CHROMIUM_NAMES: [&str; 6] = [
    "chromium-headless-shell",
    "chrome-headless-shell",
    "chromium",
    "chromium-browser",
    "google-chrome",
    "chrome",
];

/// Returns the executable that `CHROME` names or, if that is unset, the first Chromium-based browser in `PATH`
/// or in the application folders of macOS and Windows.
///
/// # Errors
/// Returns [`io::ErrorKind::InvalidInput`] if `CHROME` names no file, and [`io::ErrorKind::NotFound`] if no
/// browser is installed.
pub fn find_chromium() -> io::Result<PathBuf> {
    if let Some(path) = env::var_os("CHROME").filter(|path| !path.is_empty()) {
        return find_program(path).ok_or_else(|| {
            io::Error::new(io::ErrorKind::InvalidInput, "CHROME does not point to an executable")
        });
    }
    let installed = install_locations(env::consts::OS, |name| env::var_os(name).map(PathBuf::from));
    CHROMIUM_NAMES.into_iter().map(PathBuf::from).chain(installed).find_map(find_program).ok_or_else(|| {
        let names = CHROMIUM_NAMES.join(", ");
        let message =
            format!("no Chromium: install it, or set CHROME to its path; looked for {names} in PATH");
        io::Error::new(io::ErrorKind::NotFound, message)
    })
}

/// Resolves an executable given as a path, or as a name to look up in `PATH`.
pub fn find_program(name: impl AsRef<Path>) -> Option<PathBuf> {
    let name = name.as_ref();
    let file_name = name.with_extension(env::consts::EXE_EXTENSION);
    if name.components().count() > 1 {
        return [name.to_path_buf(), file_name].into_iter().find(|path| path.is_file());
    }
    env::split_paths(&env::var_os("PATH")?).map(|folder| folder.join(&file_name)).find(|path| path.is_file())
}

/// Lists the paths that browser installers use on an operating system.
fn install_locations(os: &str, env_var: impl Fn(&str) -> Option<PathBuf>) -> Vec<PathBuf> {
    let (folders, executables) = match os {
        "macos" => (
            vec![Some("/Applications".into()), env_var("HOME").map(|home| home.join("Applications"))],
            [
                "Chromium.app/Contents/MacOS/Chromium",
                "Google Chrome.app/Contents/MacOS/Google Chrome",
                "Microsoft Edge.app/Contents/MacOS/Microsoft Edge",
            ],
        ),
        "windows" => (
            ["ProgramFiles", "ProgramFiles(x86)", "LOCALAPPDATA"].map(env_var).to_vec(),
            [
                "Chromium/Application/chrome.exe",
                "Google/Chrome/Application/chrome.exe",
                "Microsoft/Edge/Application/msedge.exe",
            ],
        ),
        _ => return Vec::new(),
    };
    executables
        .iter()
        .flat_map(|file| folders.iter().flatten().map(move |folder| folder.join(file)))
        .collect()
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn lists_application_folders() {
        let locations = |os| install_locations(os, |name| Some(name.into()));
        assert!(
            locations("macos").contains(&"HOME/Applications/Chromium.app/Contents/MacOS/Chromium".into())
        );
        assert!(locations("windows").contains(&"ProgramFiles/Google/Chrome/Application/chrome.exe".into()));
        assert!(locations("linux").is_empty());
    }
}
