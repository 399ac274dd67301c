//! The lines of a block, as far as errors refer to them.

use faultscope_lab::i18n::{Lang, LocalizedString, LocalizedText, closest_match, excerpt, fill};
use faultscope_lab::open_error::OpenError;
use faultscope_lab::schema::{Setting, SettingValue};
pub(super) use faultscope_lab::text_setting::COMMAS;

use crate::language::settings;
use crate::{LessonError, strings};

/// A mistake in a block.
#[derive(Clone, Debug, PartialEq, Eq, thiserror::Error)]
#[error("{}", self.message(Lang::En))]
pub struct BlockError {
    /// The one-based line number.
    pub line: usize,
    /// The message, without the line number.
    pub what: LocalizedString,
}

impl BlockError {
    /// Returns a localised message with the line number and the valid choices.
    pub fn message(&self, lang: Lang) -> String {
        fill!(strings::LESSON_ERROR_AT, lang, line = self.line, what = self.what.get(lang))
    }
}

impl From<LessonError> for BlockError {
    fn from(error: LessonError) -> Self {
        Line::new(error.line, "").error(&|lang| error.kind.message(lang))
    }
}

/// A keyword and its value.
#[derive(Clone, Copy, Debug)]
pub(super) struct Line<'a> {
    /// The one-based line number.
    pub(super) number: usize,
    pub(super) keyword: &'a str,
    pub(super) value: &'a str,
}

impl<'a> Line<'a> {
    pub(super) fn new(number: usize, text: &'a str) -> Self {
        let (keyword, value) = text.split_once(char::is_whitespace).unwrap_or((text, ""));
        Self { number, keyword, value: value.trim() }
    }

    /// Reads the value as a line of its own, such as `size 100` in `set size 100`.
    pub(super) fn inner(self) -> Self {
        Self::new(self.number, self.value)
    }

    /// Returns whether the line names the block's lab or run.
    pub(super) fn is_source(&self) -> bool {
        matches!(self.keyword, "lab" | "run")
    }

    /// Returns whether the line only says that an attribute is not set, as `loop false` does.
    pub(super) fn is_off(&self) -> bool {
        self.value == "false" && matches!(self.keyword, "clip" | "loop" | "exercise")
    }

    /// Splits the value at commas.
    pub(super) fn items(self) -> impl Iterator<Item = &'a str> {
        self.value.split_terminator(COMMAS).map(str::trim)
    }

    pub(super) fn error(self, describe: &dyn Fn(Lang) -> String) -> BlockError {
        BlockError { line: self.number, what: LocalizedString::from_fn(describe) }
    }

    /// Creates the error that says `text`, which may quote a `{word}`.
    pub(super) fn refusal(self, text: LocalizedText, word: &str) -> BlockError {
        self.error(&|lang| text.fill(lang, &[("word", &excerpt(word))]))
    }

    /// Creates the error that the value is not what is `expected` after the keyword.
    pub(super) fn invalid_value(self, expected: &dyn Fn(Lang) -> String) -> BlockError {
        let key = self.keyword;
        let value = excerpt(self.value);
        self.error(&|lang| fill!(strings::BLOCK_INVALID_VALUE, lang, key, value, expected = expected(lang)))
    }

    /// Reads the value of a line whose keyword names `setting`.
    pub(super) fn read_value(self, setting: &Setting) -> Result<SettingValue, BlockError> {
        settings::read_value(setting, self.keyword, self.value)
            .map_err(|what| BlockError { line: self.number, what })
    }

    pub(super) fn open_error(self, error: &OpenError) -> BlockError {
        self.error(&|lang| error.message(lang))
    }

    /// Creates the error for a `word` that is not among the `known` ones of its kind. It lists them all, the closest first.
    pub(super) fn unknown(self, kind: LocalizedText, word: &str, mut known: Vec<&str>) -> BlockError {
        let closest = closest_match(word, known.iter().copied());
        if let Some(index) = known.iter().position(|it| Some(*it) == closest) {
            known[..=index].rotate_right(1);
        }
        self.error(&|lang| {
            fill!(
                if closest.is_some() { strings::BLOCK_MISSPELT } else { strings::BLOCK_UNKNOWN },
                lang,
                kind = kind.get(lang),
                word = excerpt(word),
                closest = closest.unwrap_or_default(),
                known = known.join(", ")
            )
        })
    }
}
