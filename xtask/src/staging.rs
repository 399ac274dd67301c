//! Replaces a directory only once its new content is complete.

use std::io;
use std::path::Path;

use anyhow::Result;
use fs_err as fs;

use crate::workspace;

/// Runs `build` in a temporary directory and moves the result to `destination` on success.
pub(crate) fn build_and_replace(destination: &Path, build: impl FnOnce(&Path) -> Result<()>) -> Result<()> {
    let name = destination.file_stem().unwrap_or_default().to_string_lossy();
    with_scratch_dir(&name, |folder| {
        build(folder)?;
        Ok(replace_dir(destination, folder)?)
    })
}

/// Calls `function` with a path in `target` that only this process uses, and then removes any directory there.
pub(crate) fn with_scratch_dir<T>(name: &str, function: impl FnOnce(&Path) -> Result<T>) -> Result<T> {
    let folder = workspace::root().join("target").join(format!("{name}-{}", std::process::id()));
    let result = function(&folder);
    if folder.exists() {
        fs::remove_dir_all(&folder)?;
    }
    result
}

/// Moves `new` to `destination`, replacing any existing directory.
fn replace_dir(destination: &Path, new: &Path) -> io::Result<()> {
    let old = new.with_extension("old");
    match fs::rename(destination, &old) {
        Ok(()) => {
            fs::rename(new, destination)?;
            fs::remove_dir_all(&old)
        }
        Err(error) if error.kind() == io::ErrorKind::NotFound => fs::rename(new, destination),
        Err(error) => Err(error),
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn new_site_replaces_old_site() {
        let folder = tempfile::tempdir().unwrap();
        let (destination, new) = (folder.path().join("dist"), folder.path().join("new"));
        for (round, name) in ["first.html", "second.html"].into_iter().enumerate() {
            fs::create_dir_all(&new).unwrap();
            fs::write(new.join(name), "").unwrap();
            replace_dir(&destination, &new).unwrap();
            assert!(destination.join(name).is_file(), "{name}");
            assert_eq!(fs::read_dir(&destination).unwrap().count(), 1, "the old site should be removed");
            assert_eq!(fs::read_dir(folder.path()).unwrap().count(), 1, "round {round}");
        }
    }
}
