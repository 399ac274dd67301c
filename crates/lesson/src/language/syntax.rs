//! What all blocks of a lesson file share: arguments and translations.

use faultscope_i18n::Entry;
use faultscope_lab::i18n::LocalizedString;

use crate::{LessonError, LessonErrorKind};

/// Validation helpers for the entries of a lesson file.
pub(crate) trait EntryExt<'a> {
    fn expect_no_argument(&self) -> Result<(), LessonError>;
    fn expect_argument(&self, syntax: &'static str) -> Result<&'a str, LessonError>;
    fn error(&self, kind: LessonErrorKind) -> LessonError;
    fn unknown_keyword(&self, known: &'static [&'static str]) -> LessonError;
}

impl<'a> EntryExt<'a> for Entry<'a> {
    fn expect_no_argument(&self) -> Result<(), LessonError> {
        if self.rest.is_empty() { Ok(()) } else { Err(self.error(LessonErrorKind::Syntax("one word"))) }
    }

    fn expect_argument(&self, syntax: &'static str) -> Result<&'a str, LessonError> {
        match self.children.first() {
            Some(child) => Err(child.error(LessonErrorKind::Indentation)),
            None if self.rest.is_empty() => Err(self.error(LessonErrorKind::Syntax(syntax))),
            None => Ok(self.rest),
        }
    }

    fn error(&self, kind: LessonErrorKind) -> LessonError {
        LessonError::new(self.line, kind)
    }

    fn unknown_keyword(&self, known: &'static [&'static str]) -> LessonError {
        let word: String = self.keyword.chars().take(24).collect();
        self.error(LessonErrorKind::UnknownKeyword(word, known))
    }
}

/// Stores `value`, or fails if the entry already appeared.
pub(crate) fn set_once<T>(slot: &mut Option<T>, value: T, entry: &Entry<'_>) -> Result<(), LessonError> {
    match slot.replace(value) {
        None => Ok(()),
        Some(_) => Err(entry.error(LessonErrorKind::Repeated(entry.keyword.to_owned()))),
    }
}

/// The translations collected from a block so far.
#[derive(Default)]
pub(crate) struct Translations {
    en: Option<String>,
    zh: Option<String>,
    /// The text for every language that has none of its own.
    default: Option<String>,
}

impl Translations {
    /// Consumes `entry` if it is a translation, and returns whether it was.
    pub(crate) fn accept(&mut self, entry: &Entry<'_>) -> Result<bool, LessonError> {
        let slot = match entry.keyword {
            "en:" => &mut self.en,
            "zh:" => &mut self.zh,
            "text:" => &mut self.default,
            _ => return Ok(false),
        };
        let text = entry.text();
        if text.is_empty() {
            return Err(entry.error(LessonErrorKind::Syntax("text: TEXT | en: TEXT | zh: TEXT")));
        }
        set_once(slot, text, entry)?;
        Ok(true)
    }

    pub(crate) const fn is_empty(&self) -> bool {
        self.en.is_none() && self.zh.is_none() && self.default.is_none()
    }

    pub(crate) fn finish(self, block: &Entry<'_>) -> Result<LocalizedString, LessonError> {
        let fallback = self.default.or_else(|| self.en.clone()).or_else(|| self.zh.clone());
        let fallback = fallback.ok_or_else(|| block.error(LessonErrorKind::Missing("text:")))?;
        Ok(LocalizedString {
            en: self.en.unwrap_or_else(|| fallback.clone()),
            zh: self.zh.unwrap_or(fallback),
        })
    }
}

/// Parses a block's text. `inline` is the rest of its first line, which counts as `text:`.
pub(crate) fn parse_translations(block: &Entry<'_>, inline: &str) -> Result<LocalizedString, LessonError> {
    let default = (!inline.is_empty()).then(|| inline.to_owned());
    let mut translations = Translations { default, ..Translations::default() };
    for entry in &block.children {
        if !translations.accept(entry)? {
            return Err(entry.unknown_keyword(&["text:", "en:", "zh:"]));
        }
    }
    translations.finish(block)
}
