//! The stored forms of a student's work: the hand-in file, and a compact text for learning platforms.

use std::collections::BTreeMap;

use base64ct::{Base64UrlUnpadded, Encoding};
use faultscope_sim::hash_text;
use faultscope_store::ProgressFile;
use miniz_oxide::deflate::compress_to_vec_zlib;
use miniz_oxide::inflate::decompress_to_vec_zlib_with_limit;
use serde::{Deserialize, Serialize};
use serde_json::{Value, json};

use crate::limits::MAX_FILE_BYTES;
use crate::{Answer, Assignment, Attempt, Error, Name, TaskId, Work};

const FORMAT: &str = "faultscope-hand-in";
const VERSION: u32 = 2;
/// The version whose attempts have no time and no round, and a hash of the question's English text that is ignored.
const UNDATED_VERSION: u32 = 1;
/// More attempts than a student can make at the longest assignment, even on several devices.
const MAX_ATTEMPTS: usize = 2_000;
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
        // Students may hand this in by mistake.
        if file["format"] == ProgressFile::FORMAT {
            return Err(Error::ProgressFile);
        }
        if file["format"] != FORMAT {
            return Err(Error::NotHandIn);
        }
        if file["version"] != VERSION && !is_undated(&file) {
            return Err(Error::Version);
        }
        let stored = file.as_object_mut().and_then(|fields| fields.shift_remove("checksum"));
        let name = file["name"].as_str().ok_or(Error::Damaged)?;
        if stored != Some(checksum(&file)) {
            return Err(Error::Edited(name.to_owned()));
        }
        let assignment = file["assignment"].as_str().and_then(|link| Assignment::parse(link).ok());
        let mut attempts = Vec::deserialize(&file["attempts"]).map_err(|_| Error::Damaged)?;
        if is_undated(&file) {
            attempts = with_rounds(attempts);
        }
        assignment.and_then(|it| Self::from_parts(it, name, attempts)).ok_or(Error::Damaged)
    }

    /// Returns empty work of the student and the assignment that a hand-in names, without checking the rest.
    pub(crate) fn owner_in(file: &Value) -> Option<Self> {
        let assignment = Assignment::parse(file["assignment"].as_str()?).ok()?;
        Some(Self::new(assignment, Name::new(file["name"].as_str()?).ok()?))
    }

    fn from_parts(assignment: Assignment, name: &str, attempts: Vec<Attempt>) -> Option<Self> {
        let mut work = Self::new(assignment, Name::new(name).ok()?);
        for attempt in Some(attempts).filter(|attempts| attempts.len() <= MAX_ATTEMPTS)? {
            work.insert(attempt);
        }
        Some(work)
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
            let json =
                json!([link_hash(&self.assignment), self.name.to_string(), Columns::new(&kept)]).to_string();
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
        let attempts = match Vec::<(TaskId, u32, Answer)>::deserialize(&json[2]) {
            Ok(undated) => {
                with_rounds(undated.into_iter().map(|(task, _, it)| undated_attempt(task, it)).collect())
            }
            Err(_) => Columns::deserialize(&json[2]).map_err(|_| Error::Damaged)?.into_attempts(),
        };
        name.and_then(|name| Self::from_parts(assignment.clone(), name, attempts)).ok_or(Error::Damaged)
    }
}

/// The attempts of the compact text, with one list per field, which compresses better than one object per attempt.
#[derive(Default, Serialize, Deserialize)]
struct Columns {
    /// Each task, round and number.
    tasks: Vec<(TaskId, u8, u8)>,
    /// The difference of each attempt's time from the previous one's, in seconds.
    delays_s: Vec<i32>,
    key_hashes: Vec<Option<u16>>,
    answers: Vec<(Answer, Vec<u32>)>,
}

impl Columns {
    fn new(attempts: &[&Attempt]) -> Self {
        let mut columns = Self::default();
        let mut previous_s = 0;
        for attempt in attempts {
            columns.tasks.push((attempt.task, attempt.round, attempt.number));
            columns.delays_s.push(attempt.time_s.wrapping_sub(previous_s).cast_signed());
            columns.key_hashes.push(attempt.key_hash);
            columns.answers.push((attempt.answer.clone(), attempt.replaces.clone()));
            previous_s = attempt.time_s;
        }
        columns
    }

    fn into_attempts(self) -> Vec<Attempt> {
        let mut attempts = Vec::new();
        let mut time_s = 0_u32;
        let rows = self.tasks.into_iter().zip(self.delays_s).zip(self.key_hashes).zip(self.answers);
        for ((((task, round, number), delay_s), key_hash), (answer, replaces)) in rows {
            time_s = time_s.wrapping_add_signed(delay_s);
            attempts.push(Attempt { task, round, number, time_s, key_hash, answer, replaces });
        }
        attempts
    }
}

/// Returns whether a hand-in has the version of the format that records no times.
pub(crate) fn is_undated(file: &Value) -> bool {
    file["version"] == UNDATED_VERSION
}

const fn undated_attempt(task: TaskId, answer: Answer) -> Attempt {
    Attempt { task, round: 0, number: 0, time_s: 0, key_hash: None, answer, replaces: Vec::new() }
}

/// Numbers the rounds of attempts that are listed in the order in which they were made.
fn with_rounds(mut attempts: Vec<Attempt>) -> Vec<Attempt> {
    let mut rounds = BTreeMap::<TaskId, u8>::new();
    for attempt in &mut attempts {
        let round = rounds.entry(attempt.task).or_default();
        attempt.round = *round;
        *round = round.saturating_add(attempt.answer.ends_round().into());
    }
    attempts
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
