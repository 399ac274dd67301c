//! `cargo xtask dist`: builds a static site that works under any path of any static host.
//!
//! `dist/faultscope.html` is the single-file build. It is part of the site because iframes that cannot load
//! modules fall back to it. `dist/posters/` holds a preview image of each lab for the course page, and
//! `dist/frames/` the pictures that the shell shows while the app loads.

pub(crate) mod single_file;

use std::io;
use std::path::Path;

use anyhow::Result;
use fs_err as fs;

use crate::console;
use crate::labs::{Cli, GeneratedContent};
use crate::site::{BuildMode, CompiledApp};
use crate::{licenses, workspace};

/// Builds the site and prints its location, or that of the single-file build.
pub(crate) fn run(is_single_file: bool) -> Result<()> {
    build()?;
    if is_single_file {
        println!("built dist/{}: a self-contained page that opens without a server", single_file::FILE_NAME);
    } else {
        println!("built dist/: all paths are relative, so it can be served from any directory");
    }
    Ok(())
}

/// Builds the release site, replacing `dist/` only once the build is complete.
pub(crate) fn build() -> Result<()> {
    let app = console::with_progress("compiling the page", "6 min after a change", || {
        CompiledApp::compile(BuildMode::Release, || ())
    })?;
    let generated = console::with_progress("listing the labs with the CLI", "1 min after a change", || {
        GeneratedContent::load(&Cli::build()?)
    })?;
    console::with_progress("writing dist/", "1 min", || {
        build_and_replace(&workspace::dist(), |site| {
            app.write_site(site, Some(&generated))?;
            for name in ["LICENSE-APACHE", "LICENSE-MIT"] {
                fs::copy(workspace::root().join(name), site.join(name))?;
            }
            Ok(fs::write(site.join(licenses::FILE_NAME), licenses::site_notices()?)?)
        })
    })
}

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
