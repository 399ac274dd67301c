//! `cargo xtask dist`: builds a static site that works under any path of any static host.
//!
//! `dist/faultscope.html` is the single-file build. It is part of the site because iframes that cannot load
//! modules fall back to it. `dist/posters/` holds a preview image of each lab for embedding.

mod labs;
pub(crate) mod single_file;

use std::path::Path;
use std::process::ExitCode;
use std::{fs, io};

use crate::console::{self, Result};
use crate::site::{self, BuildMode};
use crate::{tools, workspace};

/// Builds the site and prints its location, or that of the single-file build.
pub(crate) fn run(arguments: &[String]) -> Result<ExitCode> {
    let is_single_file = match arguments {
        [] => false,
        [flag] if flag == "--single-file" => true,
        _ => return Err("dist: the only argument is `--single-file`".into()),
    };
    build()?;
    if is_single_file {
        println!("built dist/{}: a self-contained page that opens without a server", single_file::FILE_NAME);
    } else {
        println!("built dist/: all paths are relative, so it can be served from any directory");
    }
    Ok(ExitCode::SUCCESS)
}

/// Builds the release site, replacing `dist/` only once the build is complete.
pub(crate) fn build() -> Result<()> {
    tools::ensure_wasm_bindgen()?;
    let labs_json =
        console::with_progress("listing the labs with the CLI", "1 min after a change", labs::list_json)?;
    console::with_progress("building dist/ with the page profile", "3 to 4 min after a change", || {
        build_and_replace(&workspace::dist(), |site| {
            site::build(site, BuildMode::Release, Some(&labs_json))?;
            labs::write_posters(site, &labs_json)
        })
    })
}

/// Runs `build` in a temporary directory and moves the result to `destination` on success.
pub(crate) fn build_and_replace(destination: &Path, build: impl FnOnce(&Path) -> Result<()>) -> Result<()> {
    let temp_dir = workspace::root().join("target").join(format!("site-{}", std::process::id()));
    let result = build(&temp_dir).and_then(|()| {
        replace_dir(destination, &temp_dir).map_err(|error| format!("{}: {error}", destination.display()))
    });
    if result.is_err() && temp_dir.exists() {
        fs::remove_dir_all(&temp_dir).map_err(|error| format!("{}: {error}", temp_dir.display()))?;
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
