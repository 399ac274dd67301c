//! The narrator's file: its data types and its parser.

use faultscope_core::NodeId;
use faultscope_i18n::Entry;
use faultscope_lab::control::ControlKind;
use faultscope_lab::i18n::{Lang, LocalizedString};
use faultscope_lab::units::parse_duration_us;

use crate::run::lesson::directive::{Bindings, Directive, DirectiveKind, build_directive};
use crate::run::lesson::miss::{MOVED, Made};
use crate::run::lesson::syntax::{EntryExt, Translations, set_once};
use crate::run::lesson::{LessonError, LessonErrorKind, MAX_LESSON_BYTES};
use crate::run::session::Session;

/// A lab's sentences and challenges. The default has none, which leaves the general sentences.
#[derive(Clone, Debug, Default)]
pub struct Script {
    /// The lab's id.
    pub lab: String,
    /// The English node names that are common nouns, and so need an article.
    pub(super) nouns: Vec<String>,
    /// The blocks, in the order of the file.
    pub(super) sections: Vec<Section>,
}

/// Consecutive sentences and challenges that apply to the same variants.
#[derive(Clone, Debug, Default)]
pub(super) struct Section {
    /// The one-based number of its `variants` line, or 0.
    pub(super) line: usize,
    /// The variants to which it applies, or else those to which it does not.
    pub(super) variants: Vec<String>,
    is_exclusive: bool,
    pub(super) lines: Vec<Line>,
    pub(super) challenges: Vec<Challenge>,
}

/// The occasion for which a sentence is written.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Role {
    /// Before the first move.
    Opening,
    /// After a move, until its outcome is true.
    Meanwhile,
    Outcome,
    /// After a press of a button that has nothing to act on.
    Refusal,
    /// A move towards a challenge.
    Suggestion,
}

/// A clause with its conditions.
#[derive(Clone, Debug)]
pub(super) struct Line {
    /// The one-based line number in the file.
    pub(super) number: usize,
    pub(super) role: Role,
    pub(super) conditions: Vec<Condition>,
    /// The id of the first property that the conditions require to be violated, if any.
    pub(super) violated_property: Option<String>,
    pub(super) text: LocalizedString,
    /// The English label of the button that a suggestion needs, or that a refusal explains.
    pub(super) button: Option<String>,
}

/// A goal for free play.
#[derive(Clone, Debug)]
pub struct Challenge {
    /// The id under which progress is stored. It is unique among a variant's challenges.
    pub id: String,
    /// The display name.
    pub title: LocalizedString,
    /// The one-based line number in the file.
    pub(super) line: usize,
    /// The alternative ways to meet it.
    pub(super) reach: Vec<Vec<Condition>>,
    pub(super) suggestions: Vec<Line>,
    pub(super) solution: Vec<Instruction>,
}

/// A test, and the value that it must have.
#[derive(Clone, Debug)]
pub(super) struct Condition {
    pub(super) test: Test,
    pub(super) is_expected: bool,
}

/// What a [`Condition`] asks about a move.
#[derive(Clone, Debug)]
pub(super) enum Test {
    /// The move has such actions.
    Made(Made),
    /// The move changed the setting with this key.
    Changed(String),
    /// The command that the move sent gets a reply, with this outcome if one is given.
    Answered(Option<String>),
    /// The predicate held just before the move.
    Was(Directive),
    /// The predicate holds at some step of the move's effects.
    Once(Directive),
    /// The predicate holds at some step from that by which the earlier conditions' events have happened.
    Then(Directive),
    /// The predicate holds when the effects have played out.
    Finally(Directive),
    /// This virtual time has passed since the move, in microseconds.
    After(u64),
}

/// One `solve` line.
#[derive(Clone, Debug)]
pub(super) enum Instruction {
    /// `until` or `do`, as in a lesson.
    Directive(Directive),
    /// Presses the button with this English label.
    Press(String),
    /// Changes a setting, or the variant, given as key and value.
    Set(String, String),
}

impl Script {
    /// Parses a narrator's file.
    ///
    /// # Errors
    /// Returns [`LessonError`] with the offending line.
    pub fn parse(text: &str) -> Result<Self, LessonError> {
        if text.len() > MAX_LESSON_BYTES {
            return Err(LessonError::new(1, LessonErrorKind::TooLong(MAX_LESSON_BYTES)));
        }
        let (mut lab, mut nouns, mut sections) = (None, Vec::new(), Vec::new());
        for entry in &parse_entries(text)? {
            let mut section = Section { is_exclusive: true, ..Section::default() };
            match entry.keyword {
                "lab" => set_once(&mut lab, entry.expect_argument("lab ID")?.to_owned(), entry)?,
                "nouns" => {
                    let names = entry.expect_argument("nouns NAME, …")?.split(',');
                    nouns.extend(names.map(|name| name.trim().to_owned()));
                }
                "variants" => section = Section::parse(entry)?,
                _ => section.add(entry)?,
            }
            sections.push(section);
        }
        Ok(Self { lab: lab.ok_or(LessonError::new(1, LessonErrorKind::Missing("lab")))?, nouns, sections })
    }

    /// Returns the challenges of the session's variant, in order.
    pub fn challenges<'a>(&'a self, session: &Session) -> impl Iterator<Item = &'a Challenge> + use<'a> {
        self.sections_for(session.variant().info().id).flat_map(|section| &section.challenges)
    }

    /// Returns the lines with this role for the session's variant, in order.
    pub(super) fn lines<'a>(
        &'a self,
        role: Role,
        session: &Session,
    ) -> impl Iterator<Item = &'a Line> + use<'a> {
        let lines = self.sections_for(session.variant().info().id).flat_map(|section| &section.lines);
        lines.filter(move |line| line.role == role)
    }

    fn sections_for(&self, variant: &'static str) -> impl Iterator<Item = &Section> {
        self.sections.iter().filter(move |it| it.variants.iter().any(|id| id == variant) != it.is_exclusive)
    }
}

impl Section {
    fn parse(block: &Entry<'_>) -> Result<Self, LessonError> {
        let ids = block.rest.strip_prefix("not ").unwrap_or(block.rest);
        if ids.is_empty() {
            return Err(block.error(LessonErrorKind::Syntax("variants [not] ID…")));
        }
        let mut section = Self {
            line: block.line,
            variants: ids.split_whitespace().map(str::to_owned).collect(),
            is_exclusive: ids.len() < block.rest.len(),
            ..Self::default()
        };
        block.children.iter().try_for_each(|entry| section.add(entry))?;
        Ok(section)
    }

    fn add(&mut self, entry: &Entry<'_>) -> Result<(), LessonError> {
        const KEYWORDS: &[&str] = &["opening", "meanwhile", "when", "unavailable", "challenge", "variants"];
        match entry.keyword {
            "opening" => self.lines.push(Line::parse(entry, Role::Opening)?),
            "meanwhile" => self.lines.push(Line::parse(entry, Role::Meanwhile)?),
            "when" => self.lines.push(Line::parse(entry, Role::Outcome)?),
            "unavailable" => self.lines.push(Line::parse(entry, Role::Refusal)?),
            "challenge" => self.challenges.push(Challenge::parse(entry)?),
            "variants" => return Err(entry.error(LessonErrorKind::Indentation)),
            _ => return Err(entry.unknown_keyword(KEYWORDS)),
        }
        Ok(())
    }
}

impl Line {
    /// Returns whether the conditions require a reply.
    pub(super) fn tells_answer(&self) -> bool {
        self.conditions.iter().any(|it| it.is_expected && matches!(it.test, Test::Answered(_)))
    }

    fn parse(block: &Entry<'_>, role: Role) -> Result<Self, LessonError> {
        let (mut translations, mut button) = (Translations::default(), None);
        let has_button = matches!(role, Role::Suggestion | Role::Refusal);
        for entry in &block.children {
            if has_button && entry.keyword == "press" {
                set_once(&mut button, entry.expect_argument("press LABEL")?.to_owned(), entry)?;
            } else if !translations.accept(entry)? {
                return Err(entry.unknown_keyword(&["en:", "zh:"]));
            }
        }
        if role == Role::Refusal && button.is_none() {
            return Err(block.error(LessonErrorKind::Missing("press")));
        }
        let conditions = parse_conditions(block)?;
        let violated_property = conditions.iter().filter(|it| it.is_expected).find_map(|it| match &it.test {
            Test::Once(it) | Test::Finally(it) => it.source.strip_prefix("broken ").map(str::to_owned),
            _ => None,
        });
        let text = translations.finish(block)?;
        Ok(Self { number: block.line, role, conditions, violated_property, text, button })
    }
}

impl Challenge {
    fn parse(block: &Entry<'_>) -> Result<Self, LessonError> {
        if block.rest.split_whitespace().count() != 1 {
            return Err(block.error(LessonErrorKind::Syntax("challenge ID")));
        }
        let (mut translations, mut reach, mut bindings) =
            (Translations::default(), Vec::new(), Bindings::default());
        let (mut suggestions, mut solution) = (Vec::new(), Vec::new());
        for entry in &block.children {
            match entry.keyword {
                _ if translations.accept(entry)? => {}
                "reach" => {
                    entry.expect_argument("reach CONDITIONS")?;
                    reach.push(parse_conditions(entry)?);
                }
                "try" => suggestions.push(Line::parse(entry, Role::Suggestion)?),
                "solve" => solution.push(Instruction::parse(entry, &mut bindings)?),
                _ => return Err(entry.unknown_keyword(&["en:", "zh:", "reach", "try", "solve"])),
            }
        }
        let counts = [("reach", reach.len()), ("try", suggestions.len()), ("solve", solution.len())];
        if let Some((keyword, _)) = counts.into_iter().find(|(_, count)| *count == 0) {
            return Err(block.error(LessonErrorKind::Missing(keyword)));
        }
        let title = translations.finish(block)?;
        Ok(Self { id: block.rest.to_owned(), title, line: block.line, reach, suggestions, solution })
    }
}

impl Instruction {
    /// Parses a `solve` line.
    pub(super) fn parse(entry: &Entry<'_>, bindings: &mut Bindings) -> Result<Self, LessonError> {
        const SYNTAX: &str =
            "solve until PREDICATE | solve do ACTION | solve press LABEL | solve set KEY VALUE";
        let (verb, argument) = entry.expect_argument(SYNTAX)?.split_once(' ').unwrap_or_default();
        let mut directive = |kind| build_directive(kind, argument, entry, bindings).map(Self::Directive);
        match (verb, argument.split_once(' ')) {
            ("until", _) => directive(DirectiveKind::Until),
            ("do", _) => directive(DirectiveKind::Do),
            ("press", _) => Ok(Self::Press(argument.to_owned())),
            ("set", Some((key, value))) => Ok(Self::Set(key.to_owned(), value.to_owned())),
            _ => Err(entry.error(LessonErrorKind::Syntax(SYNTAX))),
        }
    }
}

pub(super) fn parse_entries(text: &str) -> Result<Vec<Entry<'_>>, LessonError> {
    let entries = faultscope_i18n::parse(text.trim_start_matches('\u{feff}'));
    entries.map_err(|error| LessonError::new(error.line, LessonErrorKind::Indentation))
}

/// Parses the rest of a line. Each condition may use the names that earlier ones bind.
fn parse_conditions(entry: &Entry<'_>) -> Result<Vec<Condition>, LessonError> {
    let mut bindings = Bindings(vec![(MOVED.to_owned(), NodeId::server(1))]);
    let mut conditions = Vec::new();
    for source in entry.rest.split(" and ").map(str::trim).filter(|_| !entry.rest.is_empty()) {
        let positive = source.strip_prefix("not ").unwrap_or(source);
        let mut predicate =
            |source: &str| build_directive(DirectiveKind::Assert, source, entry, &mut bindings);
        let test = match positive.split_once(' ') {
            Some(("was", rest)) => Test::Was(predicate(rest)?),
            Some(("once", rest)) => Test::Once(predicate(rest)?),
            Some(("then", rest)) => Test::Then(predicate(rest)?),
            Some(("made", rest)) => {
                Test::Made(Made::parse(rest, &bindings).map_err(|kind| entry.error(kind))?)
            }
            None if positive == "answered" => Test::Answered(None),
            Some(("answered", outcome @ ("ok" | "fail" | "info"))) => {
                Test::Answered(Some(outcome.to_owned()))
            }
            Some(("answered", _)) => {
                return Err(entry.error(LessonErrorKind::Syntax("answered [ok | fail | info]")));
            }
            Some(("changed", key)) => Test::Changed(key.to_owned()),
            Some(("after", time)) => Test::After(
                parse_duration_us(time).ok_or_else(|| entry.error(LessonErrorKind::Syntax("after 500ms")))?,
            ),
            _ => {
                let directive = predicate(positive)?;
                // An event is over by the time that the effects have played out.
                if directive.predicate(&bindings.0)?.tests_only_steps() {
                    return Err(entry.error(LessonErrorKind::Syntax("once EVENT")));
                }
                Test::Finally(directive)
            }
        };
        conditions.push(Condition { test, is_expected: positive.len() == source.len() });
    }
    Ok(conditions)
}

/// Returns the index, among the lab's controls at the cursor, of the button with this English label.
pub(super) fn find_button(session: &Session, label: &str) -> Option<usize> {
    let controls = session.variant().controls(session.world(), session.settings());
    controls
        .iter()
        .position(|it| matches!(it.kind, ControlKind::Button(_)) && it.label.get(Lang::En) == label)
}
