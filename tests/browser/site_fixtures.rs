//! Temporary copies of the built site, for tests that modify it or stop its server.

use std::path::{Path, PathBuf};
use std::sync::atomic::{AtomicU32, Ordering};

use super::harness::dist_dir;
use crate::prelude::*;

/// A temporary directory that is removed on drop.
pub(crate) struct TempDir(PathBuf);

impl TempDir {
    pub(crate) fn new() -> Self {
        static COUNT: AtomicU32 = AtomicU32::new(0);
        let number = COUNT.fetch_add(1, Ordering::Relaxed);
        let path = std::env::temp_dir().join(format!("faultscope-copy-{}-{number}", std::process::id()));
        fs::create_dir_all(&path).unwrap();
        Self(path)
    }

    /// Creates a directory that contains a copy of the built site.
    pub(crate) fn with_site_copy() -> Self {
        let folder = Self::new();
        copy_dir(&dist_dir(), &folder.0);
        folder
    }

    pub(crate) fn path(&self) -> &Path {
        &self.0
    }
}

impl Drop for TempDir {
    fn drop(&mut self) {
        fs::remove_dir_all(&self.0).unwrap();
    }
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
