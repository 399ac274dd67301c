//! The stored forms of a student's work: the hand-in file, and a compact text for learning platforms.

use base64ct::{Base64UrlUnpadded, Encoding};
use faultscope_sim::hash_text;
use miniz_oxide::deflate::compress_to_vec_zlib;
use miniz_oxide::inflate::decompress_to_vec_zlib_with_limit;
use serde::Deserialize;
use serde_json::{Value, json};

use crate::limits::MAX_FILE_BYTES;
use crate::{Answer, Assignment, Attempt, Error, Name, Work};

const FORMAT: &str = "faultscope-hand-in";
/// The format of a progress file, which students may hand in by mistake.
pub(crate) const PROGRESS_FORMAT: &str = "faultscope-progress";
const VERSION: u32 = 1;
/// More attempts than the longest assignment allows.
const MAX_ATTEMPTS: usize = 500;
const BEST_COMPRESSION: u8 = 9;

/// Work as a short ASCII text.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct CompactWork {
    /// The text, for [`Work::from_compact`].
    pub text: String,
    /// The number of programs and runs that did not fit.
    pub omitted: usize,
}

impl Work {
    /// Returns the name under which the hand-in is saved.
    pub fn file_name(&self) -> String {
        self.assignment.file_name(&self.name.to_string(), "hand-in.json")
    }

    /// Returns the content of the hand-in file.
    pub fn to_file(&self) -> String {
        format!("{:#}\n", self.to_json())
    }

    pub(crate) fn to_json(&self) -> Value {
        let mut file = json!({
            "format": FORMAT,
            "version": VERSION,
            "name": self.name.to_string(),
            "title": self.assignment.title(),
            "assignment": self.assignment.to_string(),
            "attempts": self.attempts,
        });
        file["checksum"] = checksum(&file);
        file
    }

    /// Reads a hand-in file. Changes of white space and a byte order mark are not edits.
    ///
    /// # Errors
    /// Returns [`Error`] if the file is too large, is no hand-in, or is damaged or edited.
    pub fn from_file(bytes: &[u8]) -> Result<Self, Error> {
        if bytes.starts_with(b"\0asm") {
            return Err(Error::Binary);
        }
        Self::from_json(read_json(bytes)?)
    }

    pub(crate) fn from_json(mut file: Value) -> Result<Self, Error> {
        if file["format"] == PROGRESS_FORMAT {
            return Err(Error::ProgressFile);
        }
        if file["format"] != FORMAT {
            return Err(Error::NotHandIn);
        }
        if file["version"] != VERSION {
            return Err(Error::Version);
        }
        let stored = file.as_object_mut().and_then(|fields| fields.shift_remove("checksum"));
        let name = file["name"].as_str().ok_or(Error::Damaged)?;
        if stored != Some(checksum(&file)) {
            return Err(Error::Edited(name.to_owned()));
        }
        let assignment = file["assignment"].as_str().and_then(|link| Assignment::parse(link).ok());
        assignment.and_then(|it| Self::from_parts(it, name, &file["attempts"])).ok_or(Error::Damaged)
    }

    fn from_parts(assignment: Assignment, name: &str, attempts: &Value) -> Option<Self> {
        let attempts = Vec::deserialize(attempts).ok().filter(|attempts| attempts.len() <= MAX_ATTEMPTS)?;
        Some(Self { assignment, name: Name::new(name).ok()?, attempts })
    }

    /// Compresses the work, omitting unfinished puzzles and then the longest programs and runs while it exceeds `max_chars`.
    /// Everything else always fits in 4,096 characters, the limit of `cmi.suspend_data` in SCORM 1.2.
    pub fn to_compact(&self, max_chars: usize) -> CompactWork {
        let mut kept = Vec::from_iter(&self.attempts);
        let length = |(index, attempt): (usize, &&Attempt)| match &attempt.answer {
            Answer::Unfinished(_) => Some((usize::MAX, index)),
            Answer::Program(text) | Answer::Run(text) | Answer::Solved(text) => Some((text.len(), index)),
            _ => None,
        };
        loop {
            let attempts = Vec::from_iter(kept.iter().map(|it| json!([it.task, it.fingerprint, it.answer])));
            let json = json!([link_hash(&self.assignment), self.name.to_string(), attempts]).to_string();
            let text =
                Base64UrlUnpadded::encode_string(&compress_to_vec_zlib(json.as_bytes(), BEST_COMPRESSION));
            match kept.iter().enumerate().filter_map(length).max() {
                Some((_, index)) if text.len() > max_chars => _ = kept.remove(index),
                _ => return CompactWork { text, omitted: self.attempts.len() - kept.len() },
            }
        }
    }

    /// Reads the text of [`Self::to_compact`].
    ///
    /// # Errors
    /// Returns [`Error::Damaged`] if it is incomplete, edited or from another assignment.
    pub fn from_compact(assignment: &Assignment, text: &str) -> Result<Self, Error> {
        let bytes = Base64UrlUnpadded::decode_vec(text.trim()).map_err(|_| Error::Damaged)?;
        let bytes = decompress_to_vec_zlib_with_limit(&bytes, MAX_FILE_BYTES).map_err(|_| Error::Damaged)?;
        let json = read_json(&bytes).map_err(|_| Error::Damaged)?;
        let name = json[1].as_str().filter(|_| json[0] == link_hash(assignment));
        name.and_then(|name| Self::from_parts(assignment.clone(), name, &json[2])).ok_or(Error::Damaged)
    }
}

/// Parses a file, telling a damaged one of ours from any other by its first line of content.
pub(crate) fn read_json(bytes: &[u8]) -> Result<Value, Error> {
    if bytes.len() > MAX_FILE_BYTES {
        return Err(Error::TooLarge);
    }
    let text = String::from_utf8_lossy(bytes);
    let is_ours = || text.is_empty() || text.lines().take(2).any(|line| line.contains("\"faultscope-"));
    serde_json::from_str(text.trim_start_matches('\u{feff}'))
        .map_err(|_| if is_ours() { Error::Damaged } else { Error::NotHandIn })
}

fn checksum(content: &Value) -> Value {
    format!("{:016x}", hash_text(&content.to_string())).into()
}

fn link_hash(assignment: &Assignment) -> u32 {
    hash_text(&assignment.to_string()) as u32
}
