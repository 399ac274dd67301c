//! Errors from opening a run or applying an action, with localised messages.

use faultscope_core::NodeId;
use faultscope_sim::{ParseCommandError, ParseError};

use crate::i18n::{self, Lang, LocalizedString, excerpt, fill, unknown_name_message};
use crate::strings;

/// An error from opening a run or applying an action.
#[derive(Clone, Debug, PartialEq, Eq, thiserror::Error)]
#[error("{}", self.message(Lang::En))]
pub enum OpenError {
    /// The run spec has a syntax error.
    Syntax(ParseError),
    /// The compressed link cannot be decoded.
    Link(LinkError),
    /// An unknown lab id, and the known ids.
    UnknownLab(String, Vec<&'static str>),
    /// An unknown variant id, and the lab's variant ids.
    UnknownVariant(String, Vec<&'static str>),
    /// An unknown setting key, and the variant's keys.
    UnknownSetting(String, Vec<&'static str>),
    /// An invalid setting: its key, the given value and the expected form in each of [`Lang::ALL`].
    BadSetting(&'static str, String, [String; Lang::ALL.len()]),
    /// A setup that the lab refuses: the key of the setting at fault, and a sentence that says why.
    BadSetup(&'static str, LocalizedString),
    /// An action names a node that the run does not have.
    UnknownNode(String, NodeId),
    /// An action names a zone (from 0) that the run does not have.
    UnknownZone(String, u16),
    /// An action's command cannot be parsed.
    Command(String, ParseCommandError),
    /// The cursor exceeds this limit for links, in steps.
    CursorTooFar(u64),
    /// The run needs the binary with this digest, which is not loaded.
    MissingBinary(String),
}

impl OpenError {
    /// Returns a localised message that states the problem and its location.
    pub fn message(&self, lang: Lang) -> String {
        match self {
            Self::Syntax(error) => i18n::describe_syntax_error(error, lang),
            Self::Link(error) => error.message(lang),
            Self::UnknownLab(word, known) => unknown_name_message(strings::UNKNOWN_LAB, word, known, lang),
            Self::UnknownVariant(word, known) => {
                unknown_name_message(strings::UNKNOWN_VARIANT, word, known, lang)
            }
            Self::UnknownSetting(word, known) => {
                unknown_name_message(strings::UNKNOWN_SETTING, word, known, lang)
            }
            Self::BadSetting(key, value, expected) => fill!(
                strings::INVALID_SETTING,
                lang,
                key,
                value = excerpt(value),
                expected = &expected[lang as usize]
            ),
            Self::BadSetup(key, reason) => format!("{key}: {}", reason.get(lang)),
            Self::UnknownNode(action, node) => {
                fill!(strings::ACTION_UNKNOWN_NODE, lang, action, node)
            }
            Self::UnknownZone(action, zone) => {
                fill!(strings::ACTION_UNKNOWN_ZONE, lang, action, zone = zone + 1)
            }
            Self::Command(action, ParseCommandError::Unknown { word, known }) => {
                let what = unknown_name_message(strings::UNKNOWN_COMMAND, word, known, lang);
                format!("{action}: {what}")
            }
            Self::Command(action, ParseCommandError::Argument { word, expected }) => {
                fill!(strings::INVALID_ARGUMENT, lang, action, word, expected)
            }
            Self::MissingBinary(digest) => {
                fill!(strings::MISSING_BINARY, lang, digest = excerpt(digest))
            }
            Self::CursorTooFar(limit) => {
                fill!(strings::CURSOR_OUT_OF_RANGE, lang, limit)
            }
        }
    }
}

/// An error from decoding a compressed link.
#[derive(Clone, Debug, PartialEq, Eq, thiserror::Error)]
#[error("{}", self.message(Lang::En))]
pub enum LinkError {
    /// The format version is not supported by this build.
    Version(String),
    /// The character at this zero-based index is not valid base64url.
    InvalidChar(usize),
    /// The link or its decompressed text exceeds this limit, in bytes.
    TooLong(usize),
    /// The link is truncated or altered.
    Corrupt,
    /// The code that decompresses links has not been downloaded.
    CodecNotLoaded,
}

impl LinkError {
    /// Returns a localised error message.
    pub fn message(&self, lang: Lang) -> String {
        match self {
            Self::Version(word) => fill!(strings::LINK_FORMAT, lang, word),
            Self::InvalidChar(at) => {
                fill!(strings::LINK_CHARACTER, lang, position = at + 1)
            }
            Self::TooLong(limit) => fill!(strings::LINK_TOO_LONG, lang, limit),
            Self::CodecNotLoaded => strings::LINK_CODEC_NOT_LOADED.get(lang).to_owned(),
            Self::Corrupt => strings::LINK_CORRUPT.get(lang).to_owned(),
        }
    }
}
