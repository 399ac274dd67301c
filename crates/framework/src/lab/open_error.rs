//! Errors from opening a run or applying an action, with localised messages.

use faultscope_core::NodeId;
use faultscope_sim::{ParseCommandError, ParseError};

use crate::lab::i18n::{self, Lang, LocalizedText, excerpt, unknown_name_message};

/// An error from opening a run or applying an action.
#[derive(Clone, Debug, PartialEq, Eq)]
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
    /// An invalid setting: its key, the given value and the expected form.
    BadSetting(&'static str, String, String),
    /// An action names a node that the run does not have.
    UnknownNode(String, NodeId),
    /// An action names a zone (from 0) that the run does not have.
    UnknownZone(String, u16),
    /// An action's command cannot be parsed.
    Command(String, ParseCommandError),
    /// The cursor exceeds this limit for links, in steps.
    CursorTooFar(u64),
}

impl OpenError {
    /// Returns a localised message that states the problem and its location.
    pub fn message(&self, lang: Lang) -> String {
        let localize = |text: LocalizedText, values: &[(&str, &str)]| text.fill(lang, values);
        match self {
            Self::Syntax(error) => i18n::describe_syntax_error(error, lang),
            Self::Link(error) => error.message(lang),
            Self::UnknownLab(word, known) => unknown_name_message(
                LocalizedText::new("no lab is called “{word}”", "没有名为“{word}”的实验"),
                word,
                known,
                lang,
            ),
            Self::UnknownVariant(word, known) => unknown_name_message(
                LocalizedText::new("no variant is called “{word}”", "没有名为“{word}”的变体"),
                word,
                known,
                lang,
            ),
            Self::UnknownSetting(word, known) => unknown_name_message(
                LocalizedText::new("no setting is called “{word}”", "没有名为“{word}”的设置"),
                word,
                known,
                lang,
            ),
            Self::BadSetting(key, value, expected) => localize(
                LocalizedText::new("{key}={value}: expected {expected}", "{key}={value}：应为 {expected}"),
                &[("key", key), ("value", &excerpt(value)), ("expected", expected)],
            ),
            Self::UnknownNode(action, node) => localize(
                LocalizedText::new(
                    "{action}: this run has no node {node}",
                    "{action}：本次运行没有节点 {node}",
                ),
                &[("action", action), ("node", &node.to_string())],
            ),
            Self::UnknownZone(action, zone) => localize(
                LocalizedText::new(
                    "{action}: this run has no zone z{zone}",
                    "{action}：本次运行没有可用区 z{zone}",
                ),
                &[("action", action), ("zone", &(zone + 1).to_string())],
            ),
            Self::Command(action, ParseCommandError::Unknown { word, known }) => {
                let what = unknown_name_message(
                    LocalizedText::new("no command is called “{word}”", "没有名为“{word}”的命令"),
                    word,
                    known,
                    lang,
                );
                format!("{action}: {what}")
            }
            Self::Command(action, ParseCommandError::Argument { word, expected }) => localize(
                LocalizedText::new(
                    "{action}: “{word}” does not fit, expected {expected}",
                    "{action}：“{word}”不合适，应为 {expected}",
                ),
                &[("action", action), ("word", word), ("expected", expected)],
            ),
            Self::CursorTooFar(limit) => localize(
                LocalizedText::new("the cursor is beyond step {limit}", "游标超出第 {limit} 步"),
                &[("limit", &limit.to_string())],
            ),
        }
    }
}

/// An error from decoding a compressed link.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum LinkError {
    /// The format version is not supported by this build.
    Version(String),
    /// The character at this zero-based index is not valid base64url.
    InvalidChar(usize),
    /// The link or its decompressed text exceeds this limit, in bytes.
    TooLong(usize),
    /// The link is truncated or altered.
    Corrupt,
}

impl LinkError {
    /// Returns a localised error message.
    pub fn message(&self, lang: Lang) -> String {
        match self {
            Self::Version(word) => LocalizedText::new(
                "the link is packed as “{word}”; this version reads “z1”",
                "链接的压缩格式是“{word}”，本版本只能读取“z1”",
            )
            .fill(lang, &[("word", word)]),
            Self::InvalidChar(at) => LocalizedText::new(
                "character {place} cannot stand in a packed link",
                "压缩链接的第 {place} 个字符不合法",
            )
            .fill(lang, &[("place", &(at + 1).to_string())]),
            Self::TooLong(limit) => {
                LocalizedText::new("the link holds more than {limit} bytes", "链接内容超过 {limit} 字节")
                    .fill(lang, &[("limit", &limit.to_string())])
            }
            Self::Corrupt => LocalizedText::new(
                "the link is damaged: a part of it is missing or was changed",
                "链接已损坏：内容缺失或被改动",
            )
            .get(lang)
            .to_owned(),
        }
    }
}
