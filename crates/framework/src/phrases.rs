//! Localised phrases that lessons and exports share with the framework.

use faultscope_lab::i18n::LocalizedText;

use crate::strings;

/// Separates the clauses of a sentence.
pub const CLAUSE_SEPARATOR: LocalizedText = strings::CLAUSE_SEPARATOR;
/// Separates the moves in a list.
pub const MOVE_SEPARATOR: LocalizedText = strings::MOVE_SEPARATOR;
/// Quotes `{text}`.
pub const IN_QUOTES: LocalizedText = strings::IN_QUOTES;
/// Introduces the user's `{moves}`.
pub const YOUR_MOVES: LocalizedText = strings::YOUR_MOVES;
/// Says that the user has made no move.
pub const NO_MOVES: LocalizedText = strings::NO_MOVES;
/// Describes the action `restore` as a move.
pub const MOVE_RESTORE: LocalizedText = strings::MOVE_RESTORE;
/// Says that `{setting}` has no effect because of `{other}`.
pub const NOTICE_OVERRIDDEN_SETTING: LocalizedText = strings::NOTICE_OVERRIDDEN_SETTING;
