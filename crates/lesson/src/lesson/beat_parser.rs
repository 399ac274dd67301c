//! Parses a `beat` block, and the lines that name nodes, parts and message types.

use faultscope_i18n::Entry;
use faultscope_lab::i18n::LocalizedString;

use super::model::{Beat, Spotlight, Word};
use crate::language::moves::Instruction;
use crate::language::scope::{Scope, resolve_node};
use crate::language::sentence::{append_sentence, strip_markup};
use crate::language::syntax::{EntryExt, Translations, parse_translations, set_once};
use crate::{LessonError, LessonErrorKind};

const KEYWORDS: &[&str] =
    &["text:", "en:", "zh:", "until", "do", "drop", "wait", "assert", "focus", "note", "hold", "interactive"];
pub(crate) const NOTE_SYNTAX: &str = "note NODE | note PART | note NODE PART";
/// The length limit of a note in each language, in characters. A note is wrapped again on every frame.
const MAX_NOTE_CHARS: usize = 80;

/// Parses a beat, appending its instructions to the step's and its sentence to the step's `narration`.
pub(super) fn parse_beat(
    block: &Entry<'_>,
    instructions: &mut Vec<Instruction>,
    narration: &mut LocalizedString,
    scope: &mut Scope,
) -> Result<Beat, LessonError> {
    block.expect_no_argument()?;
    let first = instructions.len();
    let mut others = Vec::new();
    for entry in &block.children {
        match Instruction::parse_entry(entry, scope)? {
            Some(instruction) => instructions.push(instruction),
            None => others.push(entry),
        }
    }
    // The other lines may use the names that the instructions bind, wherever they stand.
    let mut beat = Beat { line: block.line, instructions: first..instructions.len(), ..Beat::default() };
    let mut translations = Translations::default();
    for entry in others {
        if entry.keyword == "hold" {
            entry.expect_no_argument()?;
            beat.has_long_hold = true;
        } else if entry.keyword == "interactive" {
            entry.expect_no_argument()?;
            beat.is_interactive = true;
        } else if !translations.accept(entry)? && !beat.spotlight.accept(entry, scope)? {
            return Err(entry.unknown_keyword(KEYWORDS));
        }
    }
    beat.text = translations.finish(block)?;
    for (joined, text) in [(&mut narration.en, &beat.text.en), (&mut narration.zh, &beat.text.zh)] {
        append_sentence(joined, &strip_markup(text).ok_or_else(|| block.error(LessonErrorKind::Markup))?);
    }
    Ok(beat)
}

impl Spotlight {
    /// Consumes `entry` if it is a `focus` or `note` line, and returns whether it was.
    pub(crate) fn accept(&mut self, entry: &Entry<'_>, scope: &Scope) -> Result<bool, LessonError> {
        match entry.keyword {
            "focus" => self.lit.extend(parse_words(entry, "focus NODE… PART… TYPE…", scope)?),
            "note" if entry.rest.is_empty() => return Err(entry.error(LessonErrorKind::Syntax(NOTE_SYNTAX))),
            "note" => {
                let anchor = split_words(entry, scope)?;
                let text = parse_translations(entry, "")?;
                if [&text.en, &text.zh].iter().any(|text| text.chars().count() > MAX_NOTE_CHARS) {
                    return Err(entry.error(LessonErrorKind::NoteTooLong(MAX_NOTE_CHARS)));
                }
                set_once(&mut self.note, (anchor, text), entry)?;
            }
            _ => return Ok(false),
        }
        Ok(true)
    }
}

/// Parses the names on a line that has no children. Only the player knows a lab's parts and message types.
pub(crate) fn parse_words(
    entry: &Entry<'_>,
    syntax: &'static str,
    scope: &Scope,
) -> Result<Vec<Word>, LessonError> {
    entry.expect_argument(syntax)?;
    split_words(entry, scope)
}

fn split_words(entry: &Entry<'_>, scope: &Scope) -> Result<Vec<Word>, LessonError> {
    let mut words = Vec::new();
    for name in scope.nodes.hyphenate(entry.rest).split_whitespace() {
        if name.starts_with('$') {
            resolve_node(name, &scope.declared, entry.line)?;
        }
        words.push((entry.line, scope.word(name)));
    }
    Ok(words)
}
