//! Replaces a directory only once its new content is complete.

use std::io;
use std::path::Path;

use anyhow::Result;
use fs_err as fs;

use crate::workspace;

/// Runs `build` in a temporary directory and moves the result to `destination` on success.
pub(crate) fn build_and_replace(destination: &Path, build: impl FnOnce(&Path) -> Result<()>) -> Result<()> {
    let name = destination.file_stem().unwrap_or_default().display();
    let temp_dir = workspace::root().join("target").join(format!("{name}-{}", std::process::id()));
    let result = build(&temp_dir).and_then(|()| Ok(replace_dir(destination, &temp_dir)?));
    if result.is_err() && temp_dir.exists() {
        fs::remove_dir_all(&temp_dir)?;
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
        let folder = std::env::temp_dir().join(format!("faultscope-dist-{}", std::process::id()));
        let (destination, new) = (folder.join("dist"), folder.join("new"));
        for (round, name) in ["first.html", "second.html"].into_iter().enumerate() {
            fs::create_dir_all(&new).unwrap();
            fs::write(new.join(name), "").unwrap();
            replace_dir(&destination, &new).unwrap();
            assert!(destination.join(name).is_file(), "{name}");
            assert_eq!(fs::read_dir(&destination).unwrap().count(), 1, "the old site should be removed");
            assert_eq!(fs::read_dir(&folder).unwrap().count(), 1, "round {round}");
        }
        fs::remove_dir_all(&folder).unwrap();
    }
}
