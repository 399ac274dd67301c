//! Students' names.

mod matching;

use std::fmt;

use unicode_normalization::UnicodeNormalization;

pub use self::matching::NameFinder;
use crate::Error;
use crate::limits::{MAX_NAME_CHARS, printable};

/// A student's name. Names that differ only in case, spacing, punctuation or Unicode form are equal.
#[derive(Clone, Debug)]
pub struct Name {
    shown: String,
    key: String,
}

impl Name {
    /// Normalises a name (NFKC, Unicode Standard Annex #15) and removes its control characters.
    ///
    /// # Errors
    /// Returns [`Error::Name`] if it has no letter or digit, or is too long.
    pub fn new(text: &str) -> Result<Self, Error> {
        let shown = printable(&printable(text).nfkc().collect::<String>());
        if !shown.contains(char::is_alphanumeric) || shown.chars().count() > MAX_NAME_CHARS {
            return Err(Error::Name);
        }
        let is_ignored = |ch: char| ch.is_ascii_punctuation() || " ’·\u{200C}\u{200D}".contains(ch);
        Ok(Self { key: shown.to_lowercase().replace(is_ignored, ""), shown })
    }

    /// Returns the form in which names are compared, and from which seeds are derived.
    pub fn key(&self) -> &str {
        &self.key
    }
}

impl PartialEq for Name {
    fn eq(&self, other: &Self) -> bool {
        self.key == other.key
    }
}

impl Eq for Name {}

impl fmt::Display for Name {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(&self.shown)
    }
}
