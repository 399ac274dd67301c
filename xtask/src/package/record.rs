//! The records by which the packages' `copy` commands tell their own files from an author's. `packages/npm/folder.js` has the format.

use anyhow::Result;
use data_encoding::HEXLOWER;
use sha2::{Digest, Sha256};

use super::{Files, read_files};
use crate::workspace;

/// The name of the record in a copy.
pub(super) const FILE_NAME: &str = "faultscope-files.txt";
const DIGEST_BYTES: usize = 8;

/// Returns the record of a copy that has these files.
pub(super) fn of(files: &Files) -> String {
    let mut record = String::new();
    for (path, content) in files {
        let mut hasher = Sha256::new();
        for part in content.split(|&byte| byte == b'\r') {
            hasher.update(part);
        }
        record += &format!("{}  {path}\n", HEXLOWER.encode(&hasher.finalize()[..DIGEST_BYTES]));
    }
    record
}

/// Returns the file that stands in for the record of a copy that was made without one. Both packages have it.
pub(super) fn of_unrecorded_copies() -> Result<Files> {
    read_files(&workspace::root().join("packages"), vec!["unrecorded-files.txt".into()])
}
