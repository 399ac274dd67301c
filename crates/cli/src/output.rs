//! The destination of a command's result: stdout, or a file. No file is replaced unless it is an earlier result.

pub(crate) mod record;

use std::fs::{self, File};
use std::io::{self, BufWriter, Cursor, IsTerminal, Read, Seek};
use std::path::PathBuf;

use self::record::{Digest, Origin, Record};
use crate::input;
use crate::prelude::*;

/// Calls `command` with the file at `path`, or else with `stdout`. `binary_format` is the result's extension unless it is
/// text, which alone is written to a terminal.
pub(crate) fn redirect(
    path: Option<&str>,
    binary_format: Option<&str>,
    stdout: &mut dyn Write,
    command: impl FnOnce(&mut dyn Write) -> Result<CliOutcome, CliError>,
) -> Result<CliOutcome, CliError> {
    let Some(path) = path.filter(|path| *path != "-").map(Path::new) else {
        if binary_format.is_some() && io::stdout().is_terminal() {
            return Err(CliError::Input("this format is not text; save it with --output FILE".to_owned()));
        }
        return command(stdout);
    };
    check_path(path, binary_format).map_err(|reason| cannot_write(path, &io::Error::other(reason)))?;
    // The result waits in a file of its own, so that a command that fails leaves an earlier result intact.
    let mut result = BufWriter::new(tempfile::tempfile().map_err(|error| cannot_write(path, &error))?);
    let outcome = command(&mut result).and_then(|outcome| {
        result.flush()?;
        // An empty result also replaces the file, unless the command has failed.
        if outcome == CliOutcome::Passed || result.stream_position()? > 0 {
            save(path, result.get_mut())?;
        }
        Ok(outcome)
    });
    outcome.map_err(|error| match error {
        CliError::Output(error) => cannot_write(path, &error),
        CliError::Input(_) => error,
    })
}

/// Writes a result to the file at `path`. Fails if that is one of the command's inputs, or holds someone's work.
pub(crate) fn write_file(path: impl AsRef<Path>, result: &[u8]) -> Result<(), CliError> {
    save(path.as_ref(), &mut Cursor::new(result)).map_err(|error| cannot_write(path.as_ref(), &error))
}

pub(crate) fn cannot_write(path: &Path, error: &io::Error) -> CliError {
    CliError::Input(format!("cannot write {}: {error}", path.display()))
}

/// Rejects, before any work is done, a missing directory and a name that promises another format.
fn check_path(path: &Path, binary_format: Option<&str>) -> Result<(), String> {
    if path.parent().is_some_and(|parent| !parent.as_os_str().is_empty() && !parent.is_dir()) {
        return Err("its directory does not exist".to_owned());
    }
    match path.extension().unwrap_or_default().to_string_lossy().to_lowercase().as_str() {
        "mp4" | "webm" => Err("only the page exports video, under Share; here, use --format gif".to_owned()),
        extension @ ("gif" | "png") if binary_format != Some(extension) => Err(format!(
            "the result is not a {} file; choose it with --format, or another name",
            extension.to_uppercase()
        )),
        _ => Ok(()),
    }
}

/// Copies `result` to `path` and records it, unless that would lose something.
fn save(path: &Path, result: &mut (impl Read + Seek)) -> io::Result<()> {
    // A device, a pipe or a file that is in no folder, as /dev/stdout may be, holds nothing that could be lost.
    if path.exists() && !fs::canonicalize(path).is_ok_and(|target| target.is_file()) {
        return copy(result, path);
    }
    result.rewind()?;
    let digest = Digest::of(&mut *result)?;
    if path.exists() {
        check_replaceable(path, &digest)?;
    }
    copy(result, path)?;
    let (folder, name) = locate(path)?;
    Record::add(&folder, [(name, digest)]);
    Ok(())
}

fn copy(result: &mut (impl Read + Seek), path: &Path) -> io::Result<()> {
    result.rewind()?;
    io::copy(result, &mut File::create(path)?).map(drop)
}

/// Fails with the reason if a result with this digest may not replace the file at `path`.
fn check_replaceable(path: &Path, result: &Digest) -> io::Result<()> {
    if input::was_read(path)? {
        return Err(io::Error::other("it is an input of this command; choose another name"));
    }
    let (folder, name) = locate(path)?;
    match Record::read(&folder)?.origin(&name, Some(result))? {
        Origin::Ours => Ok(()),
        Origin::Changed => Err(io::Error::other(
            "it has changed since faultscope wrote it; choose another name, or delete it first",
        )),
        Origin::Unknown => Err(io::Error::other(
            "it exists, and is not a recorded result of faultscope; choose another name, or delete it first",
        )),
    }
}

/// Returns the folder and the name of an existing file, after following links.
fn locate(path: &Path) -> io::Result<(PathBuf, String)> {
    let mut folder = fs::canonicalize(path)?;
    let name = folder.file_name().unwrap_or_default().to_string_lossy().into_owned();
    folder.pop();
    Ok((folder, name))
}
