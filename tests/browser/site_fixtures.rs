//! Temporary copies of the built site, for tests that modify it or stop its server.

use std::path::Path;

use tempfile::TempDir;

use super::harness::dist_dir;
use crate::prelude::*;

/// Creates a temporary directory that contains a copy of the built site.
pub(crate) fn site_copy() -> TempDir {
    let folder = TempDir::new().unwrap();
    copy_dir(&dist_dir(), folder.path());
    folder
}

/// Copies a directory recursively. SVG files, which are most of the site, become hard links if both directories are on
/// one file system, so a test must not write to them.
pub(crate) fn copy_dir(from: &Path, to: &Path) {
    fs::create_dir_all(to).unwrap();
    for entry in fs::read_dir(from).unwrap() {
        let entry = entry.unwrap();
        let target = to.join(entry.file_name());
        if entry.path().is_dir() {
            copy_dir(&entry.path(), &target);
        } else if target.extension() != Some("svg".as_ref()) || fs::hard_link(entry.path(), &target).is_err()
        {
            fs::copy(entry.path(), target).unwrap();
        }
    }
}
