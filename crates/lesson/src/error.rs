//! The errors of lessons, puzzles, narrators and the instructions in blocks.

use faultscope_framework::run::names::NameError;
use faultscope_framework::run::predicate::ParsePredicateError;
use faultscope_framework::run::session::MAX_LINK_CURSOR;
use faultscope_lab::i18n::{self, Lang, LocalizedString, fill, unknown_name_message};
use faultscope_lab::open_error::OpenError;
use faultscope_sim::ParseErrorKind;

use crate::{MAX_FOLLOW_UPS, strings};

/// An error from parsing or playing a lesson.
#[derive(Clone, Debug, PartialEq, Eq, thiserror::Error)]
#[error("{}", self.message(Lang::En))]
pub struct LessonError {
    /// The one-based line number in the file.
    pub line: usize,
    /// The cause of the error.
    pub kind: LessonErrorKind,
}

/// The cause of a [`LessonError`].
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum LessonErrorKind {
    /// The file exceeds this limit, in bytes.
    TooLong(usize),
    /// An unexpected keyword, and the keywords valid at that position.
    UnknownKeyword(String, &'static [&'static str]),
    /// A required entry is missing.
    Missing(&'static str),
    /// An entry appears more than once.
    Repeated(String),
    /// A keyword has missing, extra or invalid arguments. Holds the expected syntax.
    Syntax(&'static str),
    /// The indentation matches no enclosing line, or contains a tab.
    Indentation,
    /// A question has fewer than two options, or not exactly one correct option.
    Options,
    /// A name is used before `as` binds it.
    UnknownName(String),
    /// A predicate has a syntax error.
    Predicate(ParsePredicateError),
    /// A predicate or an action names something that the run does not have.
    Name(NameError),
    /// A predicate that is tested on a state asks for an event, such as a note.
    EventInState,
    /// An unknown setting, and the variant's settings.
    UnknownSetting(String, Vec<&'static str>),
    /// An unknown variant, and the lab's variants.
    UnknownVariant(String, Vec<&'static str>),
    /// A setting cannot have a value. Holds the message.
    InvalidValue(LocalizedString),
    /// A line with this keyword belongs in a beat, or cannot be combined with beats.
    OutsideBeat(String),
    /// An emphasis or a datum in a beat's sentence is not closed.
    Markup,
    /// The text of a `note` exceeds this limit, in characters.
    NoteTooLong(usize),
    /// A placeholder names a field that has no value at the end of its step or beat.
    NoValue(String),
    /// A setting that has no slider or text field, and the settings that have one.
    UnknownControl(String, Vec<&'static str>),
    /// An unknown button, and the ids of those that can be pressed.
    UnknownButton(String, Vec<String>),
    /// A simulated user cannot make a move. Holds the reason, in English.
    Refused(String),
    /// A step with a goal hands over a setting, which would change the run in which the goal is set.
    ControlInExercise,
    /// An action has a syntax error.
    Action(ParseErrorKind),
    /// A `do` names a timer, message, partition or write that does not exist then. Holds the action.
    NoTarget(String),
    /// An action would precede one that is already in the run spec.
    ActsInThePast,
    /// The run cannot be opened or an action cannot be applied.
    Run(OpenError),
    /// A step's `run` follows one of its events, or names another lab.
    StepRun,
    /// A clip would continue in another run.
    ClipSpansRuns,
    /// An `until` predicate never became true. Holds its source and the starting step.
    NotReached(String, u64),
    /// An `assert` predicate is false. Holds its source and the step.
    ClaimFails(String, u64),
    /// The stored solution misses the goal or exceeds its budget.
    SolutionFails,
    /// A puzzle's solution does not win with its last move, for this reason.
    WrongSolution(i18n::LocalizedText),
    /// A puzzle's `auto` line keeps making moves.
    EndlessAuto,
    /// An instruction comes after the last step that a link can name.
    RunTooLong,
    /// The goal is reached without any action.
    TrivialGoal,
    /// An action is offered although the goal does not allow its verb. Holds the verb.
    OfferNotAllowed(&'static str),
    /// The actions of one `offer` cannot be told apart by the nodes that they name.
    AmbiguousOffer,
}

impl LessonError {
    pub(crate) const fn new(line: usize, kind: LessonErrorKind) -> Self {
        Self { line, kind }
    }

    /// Returns whether the file is well-formed but the run contradicts it.
    pub const fn is_failed_claim(&self) -> bool {
        matches!(
            self.kind,
            LessonErrorKind::NotReached(..)
                | LessonErrorKind::ClaimFails(..)
                | LessonErrorKind::SolutionFails
                | LessonErrorKind::WrongSolution(_)
                | LessonErrorKind::TrivialGoal
        )
    }

    /// Returns a localised message that includes the line number.
    pub fn message(&self, lang: Lang) -> String {
        let what = self.kind.message(lang);
        fill!(strings::LESSON_ERROR_AT, lang, line = self.line, what)
    }
}

impl LessonErrorKind {
    /// Returns a localised message.
    pub fn message(&self, lang: Lang) -> String {
        match self {
            Self::TooLong(limit) => fill!(strings::LESSON_TOO_LONG, lang, limit),
            Self::UnknownKeyword(word, known) => {
                unknown_name_message(strings::LESSON_UNKNOWN_KEYWORD, word, known, lang)
            }
            Self::Missing("text:") => strings::LESSON_NO_TEXT.get(lang).to_owned(),
            Self::Missing(what) => fill!(strings::LESSON_MISSING, lang, what),
            Self::Repeated(word) => fill!(i18n::SYNTAX_DUPLICATE, lang, word),
            Self::Syntax(syntax) => fill!(i18n::SYNTAX_EXPECTED, lang, form = syntax),
            Self::Indentation => strings::LESSON_INDENTATION.get(lang).to_owned(),
            Self::Options => strings::LESSON_INVALID_QUESTION.get(lang).to_owned(),
            Self::UnknownName(name) => fill!(strings::LESSON_UNBOUND_NAME, lang, name),
            Self::Predicate(error) => error.message(lang),
            Self::Name(error) => error.message(lang),
            Self::UnknownSetting(word, known) => {
                unknown_name_message(strings::LESSON_UNKNOWN_SETTING, word, known, lang)
            }
            Self::UnknownVariant(word, known) => {
                unknown_name_message(strings::LESSON_UNKNOWN_VARIANT, word, known, lang)
            }
            Self::InvalidValue(message) => message.get(lang).to_owned(),
            Self::OutsideBeat(word) => fill!(strings::LESSON_OUTSIDE_BEAT, lang, word),
            Self::NoteTooLong(limit) => fill!(strings::LESSON_NOTE_TOO_LONG, lang, limit),
            Self::Markup => strings::LESSON_MARKUP.get(lang).to_owned(),
            Self::ControlInExercise => strings::LESSON_CONTROL_IN_EXERCISE.get(lang).to_owned(),
            Self::NoValue(key) => fill!(strings::LESSON_NO_VALUE, lang, key),
            Self::UnknownControl(word, known) => {
                unknown_name_message(strings::LESSON_UNKNOWN_CONTROL, word, known, lang)
            }
            Self::Action(kind) => i18n::describe_syntax_error_kind(kind, lang),
            Self::UnknownButton(word, known) => {
                let known: Vec<&str> = known.iter().map(String::as_str).collect();
                unknown_name_message(strings::LESSON_UNKNOWN_BUTTON, word, &known, lang)
            }
            Self::Refused(reason) => reason.clone(),
            Self::EventInState => strings::LESSON_EVENT_IN_STATE.get(lang).to_owned(),
            Self::NoTarget(action) => fill!(strings::LESSON_NO_TARGET, lang, action),
            Self::ActsInThePast => strings::LESSON_ACTION_ORDER.get(lang).to_owned(),
            Self::StepRun => strings::LESSON_STEP_RUN.get(lang).to_owned(),
            Self::ClipSpansRuns => strings::LESSON_CLIP_SPANS_RUNS.get(lang).to_owned(),
            Self::Run(error) => error.message(lang),
            Self::NotReached(predicate, step) => {
                fill!(strings::LESSON_NOT_REACHED, lang, condition = predicate, step)
            }
            Self::ClaimFails(predicate, step) => {
                fill!(strings::LESSON_ASSERTION_FAILED, lang, condition = predicate, step)
            }
            Self::SolutionFails => strings::LESSON_SOLUTION_FAILED.get(lang).to_owned(),
            Self::WrongSolution(reason) => reason.get(lang).to_owned(),
            Self::EndlessAuto => fill!(strings::PUZZLE_ENDLESS_AUTO, lang, limit = MAX_FOLLOW_UPS),
            Self::RunTooLong => fill!(strings::LESSON_RUN_TOO_LONG, lang, limit = MAX_LINK_CURSOR),
            Self::TrivialGoal => strings::LESSON_TRIVIAL_GOAL.get(lang).to_owned(),
            Self::OfferNotAllowed(verb) => fill!(strings::LESSON_OFFER_NOT_ALLOWED, lang, verb),
            Self::AmbiguousOffer => strings::LESSON_AMBIGUOUS_OFFER.get(lang).to_owned(),
        }
    }
}
