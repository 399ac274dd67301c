//! Reads the files and lessons that arguments name.

use std::fmt::Display;
use std::io::Read;
use std::path::PathBuf;
use std::sync::{Mutex, PoisonError};
use std::{fs, io};

use faultscope_lab::cli_tool;
use flate2::bufread::MultiGzDecoder;
use same_file::Handle;

use crate::prelude::*;

/// The maximum size of a list, script or lesson file.
const MAX_FILE_BYTES: u64 = 256 << 20;
const BYTE_ORDER_MARK: &str = "\u{feff}";

/// Every file that the command has read, and `-` if it has read stdin. No result may replace one of them.
static READ_PATHS: Mutex<Vec<PathBuf>> = Mutex::new(Vec::new());

/// Reads a UTF-8 file, or stdin for `-`. It may be compressed with gzip.
pub(crate) fn read_file(name: &str) -> Result<String, CliError> {
    let file_error = |reason: &dyn Display| CliError::Input(format!("{name}: {reason}"));
    let bytes = read_bytes(name, MAX_FILE_BYTES).map_err(|error| file_error(&error))?;
    let bytes = decompress(bytes).map_err(|error| {
        file_error(&format_args!("damaged gzip data ({error}); copy or compress the file again"))
    })?;
    if bytes.len() as u64 > MAX_FILE_BYTES {
        return Err(file_error(&format_args!("the file exceeds the limit of {} MB", MAX_FILE_BYTES >> 20)));
    }
    decode_utf8(name, bytes)
}

/// Decompresses a file if it is in the gzip format. Like [`read_bytes`], this stops one byte past the limit.
fn decompress(file: Vec<u8>) -> io::Result<Vec<u8>> {
    if !file.starts_with(b"\x1f\x8b") || file.len() as u64 > MAX_FILE_BYTES {
        return Ok(file);
    }
    let mut contents = Vec::new();
    MultiGzDecoder::new(&file[..]).take(MAX_FILE_BYTES + 1).read_to_end(&mut contents)?;
    Ok(contents)
}

/// Converts the contents of the file `name` to text, without the byte order mark that some editors put first.
pub(crate) fn decode_utf8(name: &str, mut bytes: Vec<u8>) -> Result<String, CliError> {
    if bytes.starts_with(BYTE_ORDER_MARK.as_bytes()) {
        bytes.drain(..BYTE_ORDER_MARK.len());
    }
    String::from_utf8(bytes).map_err(|error| {
        let line = error.as_bytes()[..error.utf8_error().valid_up_to()].split(|&byte| byte == b'\n').count();
        CliError::Input(format!("{name}, line {line}: invalid UTF-8; save the file as UTF-8"))
    })
}

/// Reads a file or stdin, stopping one byte past the limit so that callers can detect oversized input.
pub(crate) fn read_bytes(name: impl AsRef<Path>, max_bytes: u64) -> io::Result<Vec<u8>> {
    READ_PATHS.lock().unwrap_or_else(PoisonError::into_inner).push(name.as_ref().to_owned());
    let mut bytes = Vec::new();
    if name.as_ref() == Path::new("-") {
        io::stdin().take(max_bytes + 1).read_to_end(&mut bytes)?;
    } else {
        fs::File::open(name)?.take(max_bytes + 1).read_to_end(&mut bytes)?;
    }
    Ok(bytes)
}

/// Returns whether the command has read the file at `path`, under any of its names or as stdin.
pub(crate) fn was_read(path: &Path) -> io::Result<bool> {
    let file = Handle::from_path(path)?;
    let paths = READ_PATHS.lock().unwrap_or_else(PoisonError::into_inner);
    let open =
        |read: &PathBuf| if read == Path::new("-") { Handle::stdin() } else { Handle::from_path(read) };
    // Opening a named pipe again would wait for a writer.
    let files = paths.iter().filter(|read| *read == Path::new("-") || read.is_file());
    Ok(files.flat_map(open).any(|read| read == file))
}

/// Loads a lesson's source from a file or by `LAB/ID`.
pub(crate) fn load_lesson(name: &str) -> Result<String, CliError> {
    if name == "-" || Path::new(name).exists() {
        return read_file(name);
    }
    if let Some(lesson) =
        name.split_once('/').and_then(|(lab, id)| faultscope_catalogue::lab(lab)?.lesson(id))
    {
        return Ok(lesson.text.to_owned());
    }
    let built_in: Vec<String> = faultscope_catalogue::all_labs()
        .flat_map(|lab| {
            lab.lessons.iter().chain(lab.puzzles).map(|lesson| format!("{}/{}", lab.id, lesson.id))
        })
        .collect();
    let known: Vec<&str> = built_in.iter().map(String::as_str).collect();
    let lab = name.split('/').next();
    let of_lab: Vec<&str> = known.iter().copied().filter(|id| id.split('/').next() == lab).collect();
    let candidates = if of_lab.is_empty() { &known } else { &of_lab };
    Err(CliError::Input(cli_tool::unknown_name_message("lesson", name, candidates)))
}
