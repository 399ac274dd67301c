//! Finds the submitted files, and what their paths say about their authors.

use std::fs;
use std::path::{Path, PathBuf};

use faultscope_core::collections;

use super::arguments::{GradeArgs, GradeFormat};
use super::links;
use super::uploads::Upload;
use crate::error::CliError;

/// What operating systems leave in folders and archives, besides hidden files.
const SYSTEM_FILES: [&str; 3] = ["__MACOSX", "Thumbs.db", "desktop.ini"];

/// A submitted file, or a student's empty directory.
pub(super) struct Submission {
    /// The author, as the path alone names them.
    pub(super) name: String,
    pub(super) path: PathBuf,
    /// The path within the directory of submissions.
    pub(super) inner_path: String,
    /// The names of the folders in that path, outermost first, and then the file's, without its extension.
    pub(super) labels: Vec<String>,
    /// What a learning platform has added to the path.
    pub(super) upload: Option<Upload>,
    /// Whether the path is an empty directory.
    pub(super) is_empty: bool,
}

/// Returns the submissions in `folder`, sorted by path. Finding none is an error, except for Gradescope, which needs a
/// result for every student.
pub(super) fn load_submissions(folder: &str, args: &GradeArgs) -> Result<Vec<Submission>, CliError> {
    let problem = match find_submissions(Path::new(folder)) {
        Ok(mut submissions) if !submissions.is_empty() => {
            remove_receipts(&mut submissions, args);
            name_authors(&mut submissions);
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

fn find_submissions(folder: &Path) -> std::io::Result<Vec<Submission>> {
    if folder.is_file() {
        return Ok(vec![Submission::new(folder.parent().unwrap_or(folder), folder.to_owned(), false)]);
    }
    let mut submissions = Vec::new();
    for path in visible_entries(folder)? {
        if path.is_dir() {
            add_files(folder, path, &mut submissions)?;
        } else {
            submissions.push(Submission::new(folder, path, false));
        }
    }
    Ok(submissions)
}

/// Adds all files under a directory within `root`. An empty directory gets an entry of its own.
fn add_files(root: &Path, folder: PathBuf, submissions: &mut Vec<Submission>) -> std::io::Result<()> {
    let inner = visible_entries(&folder)?;
    if inner.is_empty() {
        submissions.push(Submission::new(root, folder, true));
    }
    for path in inner {
        // Directory symlinks may form cycles, so they are reported as unreadable instead of followed.
        if path.is_dir() && !path.is_symlink() {
            add_files(root, path, submissions)?;
        } else {
            submissions.push(Submission::new(root, path, false));
        }
    }
    Ok(())
}

/// Lists a directory's entries, sorted by name, without hidden files, system files and Word's lock files.
fn visible_entries(folder: &Path) -> std::io::Result<Vec<PathBuf>> {
    let mut paths = Vec::new();
    for entry in fs::read_dir(folder)? {
        let entry = entry?;
        let name = entry.file_name().to_string_lossy().into_owned();
        if !name.starts_with('.') && !name.starts_with("~$") && !SYSTEM_FILES.contains(&name.as_str()) {
            paths.push(entry.path());
        }
    }
    collections::sort(&mut paths);
    Ok(paths)
}

impl Submission {
    fn new(root: &Path, path: PathBuf, is_empty: bool) -> Self {
        let inner = path.strip_prefix(root).unwrap_or(&path);
        let stem = if is_empty { inner.to_owned() } else { inner.with_extension("") };
        let labels = Vec::from_iter(stem.iter().map(|label| label.to_string_lossy().into_owned()));
        // The outermost one counts, because students choose the names within their own folder.
        let upload = path.ancestors().take(labels.len()).filter_map(Upload::parse).last();
        let name = match &upload {
            Some(upload) => upload.name.clone(),
            None => labels.first().cloned().unwrap_or_default(),
        };
        Self { name, inner_path: inner.to_string_lossy().into_owned(), labels, upload, is_empty, path }
    }

    /// Returns the uploader's account on the learning platform.
    pub(super) fn account(&self) -> Option<&str> {
        self.upload.as_ref().map(|upload| upload.account.as_str())
    }
}

/// Removes each of Blackboard's receipts that merely lists other files.
fn remove_receipts(submissions: &mut Vec<Submission>, args: &GradeArgs) {
    let mut receipts = Vec::new();
    for submission in submissions.iter() {
        if let Some(Upload { receipt: Some(receipt), .. }) = &submission.upload
            && *receipt != submission.path
            && links::read_run(receipt, args.lang.into()).is_err()
        {
            receipts.push(receipt.clone());
        }
    }
    submissions.retain(|submission| !receipts.contains(&submission.path));
}

/// Gives each author one name: `Ada.txt` and `ada (1).txt` are by the same student, unlike the uploads of two accounts.
fn name_authors(submissions: &mut [Submission]) {
    let authors =
        Vec::from_iter(submissions.iter().map(|it| (it.name.clone(), it.account().map(str::to_owned))));
    let comparable = |name: &str| Vec::from_iter(name.to_lowercase().split_whitespace()).join(" ");
    let keys = Vec::from_iter(authors.iter().map(|(name, _)| comparable(name)));
    for (submission, own_key) in submissions.iter_mut().zip(&keys) {
        let first_named = |key: &str| keys.iter().position(|other| other == key);
        if let Some(account) = submission.account() {
            let mut namesakes = authors.iter().zip(&keys).filter(|(_, key)| *key == own_key);
            if namesakes.any(|((_, other), _)| other.as_deref().is_some_and(|other| other != account)) {
                submission.name = format!("{} ({account})", submission.name);
            }
        } else if let Some(first) = original_of_copy(own_key).and_then(first_named).or(first_named(own_key)) {
            submission.name.clone_from(&authors[first].0);
        }
    }
}

/// Returns `ada` for `ada (1)`, which is how browsers name a repeated download.
fn original_of_copy(name: &str) -> Option<&str> {
    let (original, number) = name.strip_suffix(')')?.rsplit_once('(')?;
    (number.len() <= 2 && number.parse::<u8>().is_ok()).then(|| original.trim_end())
}
