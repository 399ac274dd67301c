//! Words that depend on a setting, such as `{bank}`, which is "service" with `look=services`.

use faultscope_framework::run::session::Session;
use faultscope_i18n::Entry;
use faultscope_lab::i18n::{Lang, LocalizedString};

use crate::language::syntax::EntryExt;
use crate::{LessonError, LessonErrorKind};

/// A `words` block.
#[derive(Clone, Debug)]
pub(super) struct Words {
    /// The one-based line number in the file.
    pub(super) line: usize,
    /// The option for which the alternatives apply.
    pub(super) setting: SettingOption,
    /// Each placeholder, which otherwise stands for itself, and its alternative.
    alternatives: Vec<(String, String)>,
}

/// One option of a setting, such as `look=services`.
#[derive(Clone, Debug)]
pub(super) struct SettingOption {
    pub(super) key: String,
    pub(super) option: String,
}

impl SettingOption {
    fn is_chosen(&self, session: &Session) -> bool {
        session.settings().get(&self.key).is_some_and(|value| value.to_string() == self.option)
    }
}

/// The template that a line has instead of its own while a setting has a certain option.
#[derive(Clone, Debug)]
pub(super) struct Alternative {
    setting: SettingOption,
    text: LocalizedString,
}

impl Words {
    pub(super) fn parse(block: &Entry<'_>) -> Result<Self, LessonError> {
        let arguments: Vec<&str> = block.rest.split_whitespace().collect();
        let [key, option] = arguments[..] else {
            return Err(block.error(LessonErrorKind::Syntax("words KEY OPTION")));
        };
        let mut alternatives = Vec::new();
        for entry in &block.children {
            let line = format!("{} {}", entry.keyword, entry.text());
            let (own, other) = line
                .split_once(" = ")
                .ok_or_else(|| entry.error(LessonErrorKind::Syntax("WORDS = WORDS")))?;
            alternatives.push((own.to_owned(), other.to_owned()));
        }
        let setting = SettingOption { key: key.to_owned(), option: option.to_owned() };
        Ok(Self { line: block.line, setting, alternatives })
    }

    /// Fills these placeholders in `template` with their own words. Returns the alternative, if it differs.
    pub(super) fn fill(&self, template: &mut LocalizedString) -> Option<Alternative> {
        let own = LocalizedString::from_fn(&|lang| self.fill_text(template.get(lang), false));
        let text = LocalizedString::from_fn(&|lang| self.fill_text(template.get(lang), true));
        *template = own;
        (text != *template).then(|| Alternative { setting: self.setting.clone(), text })
    }

    /// Fills also the placeholders within a plural form, and keeps the spaces around them.
    fn fill_text(&self, template: &str, is_alternative: bool) -> String {
        let mut parts = template.split('{');
        let mut text = parts.next().unwrap_or_default().to_owned();
        for part in parts {
            let (key, rest) = part.split_once('}').unwrap_or_default();
            text.extend(match self.alternatives.iter().find(|(own, _)| own == key) {
                Some((_, other)) if is_alternative => [other.as_str(), rest],
                Some(_) => [key, rest],
                None => ["{", part],
            });
        }
        text
    }
}

/// Returns the template that the session's settings choose.
pub(super) fn choose<'a>(
    own: &'a LocalizedString,
    alternative: Option<&'a Alternative>,
    session: &Session,
    lang: Lang,
) -> &'a str {
    match alternative {
        Some(alternative) if alternative.setting.is_chosen(session) => alternative.text.get(lang),
        _ => own.get(lang),
    }
}
