//! The reasons why a link, name or file is refused.

use faultscope_lab::i18n::{Lang, excerpt};
use faultscope_practice::text;
use faultscope_practice::text::Localize;

use crate::limits::{MAX_FILE_BYTES, MAX_ITEMS, MAX_NAME_CHARS, MAX_QUESTIONS, printable};
use crate::strings;

/// The reason why a link, name or file is refused.
#[derive(Clone, Debug, PartialEq, Eq, thiserror::Error)]
#[error("{}", self.message(Lang::En))]
pub enum Error {
    /// The link is incomplete or was edited.
    Link,
    /// The assignment is empty or too long, or repeats an item.
    Size,
    /// The name has no letter or digit, or is too long.
    Name,
    /// The file cannot be read, for this reason.
    Unreadable(String),
    /// The file exceeds [`MAX_FILE_BYTES`].
    TooLarge,
    /// The file is something other than a hand-in.
    NotHandIn,
    /// The file is a compiled program, which a hand-in cannot hold.
    Binary,
    /// The file is exported progress instead of a hand-in.
    ProgressFile,
    /// The file is incomplete or malformed.
    Damaged,
    /// The file has another version of the format.
    Version,
    /// The file of the student with this name was changed after it was saved.
    Edited(String),
    /// The file belongs to another assignment, with this title.
    Foreign(String),
    /// The file has the same work as another. Holds the student's name and the other file's.
    Duplicate(String, String),
    /// Another file continues this one's work. Holds the student's name and the other file's.
    Superseded(String, String),
    /// The file and another continue the same work differently, and are graded together. Holds the student's name and the
    /// other file's.
    Combined(String, String),
}

impl Error {
    /// Says what is wrong and what to do, without control characters.
    pub fn message(&self, lang: Lang) -> String {
        let message = match self {
            Self::Link => text!(strings::BAD_LINK),
            Self::Size => {
                text!(strings::BAD_SIZE, items = MAX_ITEMS, questions = MAX_QUESTIONS)
            }
            Self::Name => text!(strings::BAD_NAME, max = MAX_NAME_CHARS),
            Self::Unreadable(reason) => text!(strings::UNREADABLE, reason),
            Self::TooLarge => text!(strings::TOO_LARGE, max = MAX_FILE_BYTES / 1_000_000),
            Self::NotHandIn => text!(strings::NOT_HAND_IN),
            Self::Binary => text!(strings::BINARY_FILE),
            Self::ProgressFile => text!(strings::PROGRESS_FILE),
            Self::Damaged => text!(strings::DAMAGED),
            Self::Version => text!(strings::OTHER_VERSION),
            Self::Edited(name) => text!(strings::EDITED, name = excerpt(name)),
            Self::Foreign(title) => text!(strings::FOREIGN, title),
            Self::Duplicate(name, file) => text!(strings::DUPLICATE, name, file),
            Self::Superseded(name, file) => text!(strings::SUPERSEDED, name, file),
            Self::Combined(name, file) => text!(strings::COMBINED, name, file),
        };
        printable(&message.localize(lang))
    }
}
