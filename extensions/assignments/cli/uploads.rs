//! Recognises the names that learning platforms give to uploaded files.
//!
//! ```text
//! Moodle      Ada Lovelace_4411_assignsubmission_file/run.txt
//! Canvas      lovelaceada_LATE_4411_90210_run.txt
//! Blackboard  Week 1_alovelace_attempt_2027-01-05-10-30-00_run.txt
//! ```

use std::path::PathBuf;

use crate::input::read_bytes;
use crate::prelude::*;

/// The form of the time in Blackboard's names, with `0` for each digit.
const TIME_FORM: &str = "0000-00-00-00-00-00";
/// The number of bytes of a receipt that hold its first line.
const RECEIPT_HEAD_BYTES: u64 = 1_000;

/// What a platform's name for a file or folder says.
pub(super) struct Upload {
    /// The platform's name for the student.
    pub(super) name: String,
    /// The platform's id or user name, which tells namesakes apart.
    pub(super) account: String,
    /// The student's own name for the file. It is empty for Moodle, whose name for a student is always the full one.
    pub(super) original_name: String,
    /// The text file in which Blackboard records the attempt, with any text that the student entered.
    pub(super) receipt: Option<PathBuf>,
}

impl Upload {
    /// Reads the last component of a path. Returns `None` if no platform has named it.
    pub(super) fn parse(path: &Path) -> Option<Self> {
        let file_name = path.file_name()?.to_string_lossy();
        let fields = Vec::from_iter(file_name.split('_'));
        Self::from_moodle(&fields)
            .or_else(|| Self::from_blackboard(&fields, path))
            .or_else(|| Self::from_canvas(&fields))
    }

    fn from_moodle(fields: &[&str]) -> Option<Self> {
        let marker = fields.iter().position(|field| *field == "assignsubmission")?;
        let [name @ .., id] = &fields[..marker] else { return None };
        (!name.is_empty() && is_id(id)).then(|| Self::new(&name.join(" "), id, &[]))
    }

    fn from_canvas(fields: &[&str]) -> Option<Self> {
        let ([name, "LATE" | "late", id, rest @ ..] | [name, id, rest @ ..]) = fields else { return None };
        // Canvas joins the words of a name in lower case. Its ids are longer than the numbers of exercises.
        if !name.chars().all(|ch| ch.is_alphabetic() && !ch.is_uppercase()) || !is_id(id) || id.len() < 3 {
            return None;
        }
        match rest {
            ["link.html" | "text.html"] => Some(Self::new(name, id, &[])),
            [file_id, original @ ..] if is_id(file_id) && file_id.len() >= 3 && !original.is_empty() => {
                Some(Self::new(name, id, original))
            }
            _ => None,
        }
    }

    fn from_blackboard(fields: &[&str], path: &Path) -> Option<Self> {
        let marker = fields.windows(2).position(|pair| pair[0] == "attempt" && time(pair[1]).is_some())?;
        let user_name = fields[..marker].last()?;
        let attempt = format!("{}_{}", fields[..=marker].join("_"), time(fields[marker + 1])?);
        let receipt = path.with_file_name(attempt + ".txt");
        // A user name may itself contain an underscore, so the receipt knows it better.
        let (name, account) =
            read_receipt(&receipt).unwrap_or((user_name.to_string(), user_name.to_string()));
        Some(Self { receipt: Some(receipt), ..Self::new(&name, &account, &fields[marker + 2..]) })
    }

    fn new(name: &str, account: &str, original_fields: &[&str]) -> Self {
        let original_name = original_fields.join("_");
        Self { name: name.to_owned(), account: account.to_owned(), original_name, receipt: None }
    }
}

/// Returns the name and the user name in a receipt's first line, `Name: Ada Lovelace (alovelace)`. A teacher may have
/// deleted the receipts.
fn read_receipt(path: &Path) -> Option<(String, String)> {
    let head = read_bytes(path, RECEIPT_HEAD_BYTES).ok()?;
    let head = String::from_utf8_lossy(&head);
    let (_, student) = head.lines().next()?.split_once([':', '：'])?;
    let (name, user_name) = student.trim().strip_suffix(')')?.rsplit_once('(')?;
    Some((name.trim().to_owned(), user_name.to_owned()))
}

/// Returns the time with which a field starts.
fn time(field: &str) -> Option<&str> {
    field.get(..TIME_FORM.len()).filter(|time| time.replace(|ch: char| ch.is_ascii_digit(), "0") == TIME_FORM)
}

fn is_id(field: &str) -> bool {
    !field.is_empty() && field.bytes().all(|byte| byte.is_ascii_digit())
}
