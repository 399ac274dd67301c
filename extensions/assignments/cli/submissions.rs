//! Finds the submitted files and their authors.

use std::fs;
use std::path::{Path, PathBuf};

use faultscope_core::collections;

use super::arguments::{GradeArgs, GradeFormat};
use crate::error::CliError;

/// A submission's author and location.
pub(super) struct Submission {
    pub(super) name: String,
    pub(super) path: PathBuf,
    /// Whether the path is an empty directory.
    pub(super) is_empty: bool,
}

/// Returns the submissions in `folder`. Finding none is an error, except for Gradescope, which needs a result for every student.
pub(super) fn load_submissions(folder: &str, args: &GradeArgs) -> Result<Vec<Submission>, CliError> {
    let problem = match find_submissions(Path::new(folder)) {
        Ok(mut submissions) if !submissions.is_empty() => {
            if let Some(student) = &args.student {
                submissions.iter_mut().for_each(|submission| submission.name.clone_from(student));
            }
            return Ok(submissions);
        }
        Ok(_) => format!("{folder}: the directory contains no submissions"),
        Err(error) => format!("{folder}: {error}"),
    };
    if args.format != GradeFormat::Gradescope {
        return Err(CliError::Input(problem));
    }
    eprintln!("faultscope: {problem}");
    Ok(Vec::new())
}

/// Finds submissions recursively, sorted by name. The first path component names the author: either the file
/// stem or the per-student directory that a learning platform creates.
fn find_submissions(folder: &Path) -> std::io::Result<Vec<Submission>> {
    let mut submissions = Vec::new();
    let paths = if folder.is_file() { vec![folder.to_owned()] } else { visible_entries(folder)? };
    for path in paths {
        if path.is_dir() {
            let owner = path.file_name().unwrap_or_default().to_string_lossy().into_owned();
            add_files(&owner, path, &mut submissions)?;
        } else {
            let name = path.file_stem().unwrap_or_default().to_string_lossy().into_owned();
            submissions.push(Submission { name, path, is_empty: false });
        }
    }
    Ok(submissions)
}

/// Adds all files under a student's directory. An empty directory gets an entry of its own.
fn add_files(owner: &str, folder: PathBuf, submissions: &mut Vec<Submission>) -> std::io::Result<()> {
    let inner = visible_entries(&folder)?;
    if inner.is_empty() {
        submissions.push(Submission { name: owner.to_owned(), path: folder, is_empty: true });
    }
    for path in inner {
        // Directory symlinks may form cycles, so they are reported as unreadable instead of followed.
        if path.is_dir() && !path.is_symlink() {
            add_files(owner, path, submissions)?;
        } else {
            submissions.push(Submission { name: owner.to_owned(), path, is_empty: false });
        }
    }
    Ok(())
}

/// Lists a directory's non-hidden entries, sorted by name.
fn visible_entries(folder: &Path) -> std::io::Result<Vec<PathBuf>> {
    let mut paths = Vec::new();
    for entry in fs::read_dir(folder)? {
        let entry = entry?;
        if !entry.file_name().to_string_lossy().starts_with('.') {
            paths.push(entry.path());
        }
    }
    collections::sort(&mut paths);
    Ok(paths)
}
