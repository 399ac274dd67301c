//! Why a run cannot be opened, or an action not be done, in one clear message.

use faultscope_protocol::NodeId;
use faultscope_sim::{BadCommand, TextError};

use crate::lab::words::{self, Lang, Text, quoted, unknown};

/// Why a run cannot be opened, or an action not be done.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum OpenError {
    /// The text is none of the grammar's.
    Text(TextError),
    /// The packed text cannot be read.
    Link(LinkError),
    /// No lab has this id; the known ones.
    UnknownLab(String, Vec<&'static str>),
    /// The lab has no variant of this id; those that it has.
    UnknownVariant(String, Vec<&'static str>),
    /// The variant has no setting of this key; the known ones.
    UnknownSetting(String, Vec<&'static str>),
    /// A setting's value does not fit; what is expected.
    BadSetting(&'static str, String, String),
    /// An action names a node that the run does not have.
    UnknownNode(String, NodeId),
    /// An action names a zone (from 0) that the run does not have.
    UnknownZone(String, u16),
    /// An action's command cannot be read.
    Command(String, BadCommand),
    /// The cursor is further than a link may reach, in steps.
    TooFar(u64),
}

impl OpenError {
    /// One clear message: what, and where.
    pub fn message(&self, lang: Lang) -> String {
        let say = |text: Text, values: &[(&str, &str)]| text.fill(lang, values);
        match self {
            Self::Text(error) => words::text_error(error, lang),
            Self::Link(error) => error.message(lang),
            Self::UnknownLab(word, known) => {
                unknown(Text::new("no lab is called “{word}”", "没有名为“{word}”的实验"), word, known, lang)
            }
            Self::UnknownVariant(word, known) => unknown(
                Text::new("no variant is called “{word}”", "没有名为“{word}”的变体"),
                word,
                known,
                lang,
            ),
            Self::UnknownSetting(word, known) => unknown(
                Text::new("no setting is called “{word}”", "没有名为“{word}”的设置"),
                word,
                known,
                lang,
            ),
            Self::BadSetting(key, value, expected) => say(
                Text::new("{key}={value}: expected {expected}", "{key}={value}：应为 {expected}"),
                &[("key", key), ("value", &quoted(value)), ("expected", expected)],
            ),
            Self::UnknownNode(action, node) => say(
                Text::new("{action}: this run has no node {node}", "{action}：本次运行没有节点 {node}"),
                &[("action", action), ("node", &node.to_string())],
            ),
            Self::UnknownZone(action, zone) => say(
                Text::new("{action}: this run has no zone z{zone}", "{action}：本次运行没有可用区 z{zone}"),
                &[("action", action), ("zone", &(zone + 1).to_string())],
            ),
            Self::Command(action, BadCommand::Unknown { word, known }) => {
                let what = unknown(
                    Text::new("no command is called “{word}”", "没有名为“{word}”的命令"),
                    word,
                    known,
                    lang,
                );
                format!("{action}: {what}")
            }
            Self::Command(action, BadCommand::Argument { word, expected }) => say(
                Text::new(
                    "{action}: “{word}” does not fit, expected {expected}",
                    "{action}：“{word}”不合适，应为 {expected}",
                ),
                &[("action", action), ("word", word), ("expected", expected)],
            ),
            Self::TooFar(limit) => say(
                Text::new("the cursor is beyond step {limit}", "游标超出第 {limit} 步"),
                &[("limit", &limit.to_string())],
            ),
        }
    }
}

/// Why a packed text cannot be read.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum LinkError {
    /// It was packed in a way that this build does not know.
    Version(String),
    /// A letter is none of base64url's; its place in characters from 0.
    Letter(usize),
    /// The link, or the text in it, is longer than the limit, in bytes.
    TooLong(usize),
    /// A part of it is missing or was changed.
    Damaged,
}

impl LinkError {
    /// One clear message.
    pub fn message(&self, lang: Lang) -> String {
        match self {
            Self::Version(word) => Text::new(
                "the link is packed as “{word}”; this version reads “z1”",
                "链接的压缩格式是“{word}”，本版本只能读取“z1”",
            )
            .fill(lang, &[("word", word)]),
            Self::Letter(at) => Text::new(
                "character {place} cannot stand in a packed link",
                "压缩链接的第 {place} 个字符不合法",
            )
            .fill(lang, &[("place", &(at + 1).to_string())]),
            Self::TooLong(limit) => {
                Text::new("the link holds more than {limit} bytes", "链接内容超过 {limit} 字节")
                    .fill(lang, &[("limit", &limit.to_string())])
            }
            Self::Damaged => Text::new(
                "the link is damaged: a part of it is missing or was changed",
                "链接已损坏：内容缺失或被改动",
            )
            .get(lang)
            .to_owned(),
        }
    }
}
