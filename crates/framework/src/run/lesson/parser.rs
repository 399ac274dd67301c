//! Parses and validates lesson files.

use faultscope_core::NodeId;
use faultscope_i18n::Entry;
use faultscope_sim::Action;

use super::goal_parser::parse_goal;
use super::model::{Choice, Directive, DirectiveKind, Lesson, LessonStep, Question};
use super::{LessonError, LessonErrorKind, MAX_LESSON_BYTES};
use crate::lab::i18n::LocalizedString;
use crate::lab::open_error::OpenError;
use crate::run::playback::Pace;
use crate::run::predicate::Predicate;
use crate::run::session::NodeName;

/// The id of a lesson that specifies none.
const DEFAULT_ID: &str = "lesson";

/// Resolves an alias to its keyword.
pub(super) fn canonical(keyword: &str) -> &str {
    match keyword {
        "story" => "lesson",
        "spot" => "highlight",
        "veil" => "mask",
        "dark" => "hide-diagram",
        "claim" => "assert",
        "right" => "correct",
        "why" => "explanation",
        _ => keyword,
    }
}

/// Validation helpers for the entries of a lesson file.
pub(super) trait EntryExt<'a> {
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
pub(super) fn set_once<T>(slot: &mut Option<T>, value: T, entry: &Entry<'_>) -> Result<(), LessonError> {
    match slot.replace(value) {
        None => Ok(()),
        Some(_) => Err(entry.error(LessonErrorKind::Repeated(entry.keyword.to_owned()))),
    }
}

/// The translations collected from a block so far.
#[derive(Default)]
struct Translations {
    en: Option<String>,
    zh: Option<String>,
    /// The text for every language that has none of its own.
    default: Option<String>,
}

impl Translations {
    /// Consumes `entry` if it is a translation, and returns whether it was.
    fn accept(&mut self, entry: &Entry<'_>) -> Result<bool, LessonError> {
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

    fn finish(self, block: &Entry<'_>) -> Result<LocalizedString, LessonError> {
        let fallback = self.default.or_else(|| self.en.clone()).or_else(|| self.zh.clone());
        let fallback = fallback.ok_or_else(|| block.error(LessonErrorKind::Missing("text:")))?;
        Ok(LocalizedString {
            en: self.en.unwrap_or_else(|| fallback.clone()),
            zh: self.zh.unwrap_or(fallback),
        })
    }
}

/// Parses a block's text. `inline` is the rest of its first line, which counts as `text:`.
pub(super) fn parse_translations(block: &Entry<'_>, inline: &str) -> Result<LocalizedString, LessonError> {
    let default = (!inline.is_empty()).then(|| inline.to_owned());
    let mut translations = Translations { default, ..Translations::default() };
    for entry in &block.children {
        if !translations.accept(entry)? {
            return Err(entry.unknown_keyword(&["text:", "en:", "zh:"]));
        }
    }
    translations.finish(block)
}

fn parse_node_name(entry: &Entry<'_>, known: &[NodeName]) -> Result<NodeName, LessonError> {
    let (id, inline) = entry.rest.split_once(' ').unwrap_or((entry.rest, ""));
    let node = id.parse().map_err(|_| entry.error(LessonErrorKind::Syntax("name n1 TEXT")))?;
    if known.iter().any(|other| other.node == node) {
        return Err(entry.error(LessonErrorKind::Repeated(format!("name {id}"))));
    }
    Ok(NodeName { node, name: parse_translations(entry, inline.trim())?, line: entry.line })
}

impl Lesson {
    /// Parses a lesson file. Use [`Player`](super::Player) to play it.
    ///
    /// # Errors
    /// Returns [`LessonError`] with the offending line.
    pub fn parse(text: &str) -> Result<Self, LessonError> {
        if text.len() > MAX_LESSON_BYTES {
            return Err(LessonError::new(1, LessonErrorKind::TooLong(MAX_LESSON_BYTES)));
        }
        let (mut id, mut title, mut run, mut steps) = (None, None, None, Vec::new());
        let mut bindings = Bindings::default();
        let (mut node_names, mut recap) = (Vec::new(), Vec::new());
        let entries = faultscope_i18n::parse(text.trim_start_matches('\u{feff}'));
        let entries = entries.map_err(|error| LessonError::new(error.line, LessonErrorKind::Indentation))?;
        for entry in &entries {
            match canonical(entry.keyword) {
                "lesson" => set_once(&mut id, entry.expect_argument("lesson ID")?.to_owned(), entry)?,
                "title" => set_once(&mut title, parse_translations(entry, entry.rest)?, entry)?,
                "name" => node_names.push(parse_node_name(entry, &node_names)?),
                "run" => {
                    let source = entry.expect_argument("run LAB:VARIANT;…")?;
                    let text = source.trim_start_matches('#').parse().map_err(OpenError::Syntax);
                    let text = text.map_err(|error| entry.error(LessonErrorKind::Run(error)))?;
                    set_once(&mut run, (text, entry.line), entry)?;
                }
                "step" => steps.push(parse_step(entry, &mut bindings)?),
                "recap" => recap.push(parse_translations(entry, entry.rest)?),
                _ => return Err(entry.unknown_keyword(&["lesson", "title", "run", "name", "step", "recap"])),
            }
        }
        let missing = |what| LessonError::new(text.lines().count().max(1), LessonErrorKind::Missing(what));
        let (run, run_line) = run.ok_or_else(|| missing("run"))?;
        if steps.is_empty() {
            return Err(missing("step"));
        }
        let (id, title) = (id.unwrap_or_else(|| DEFAULT_ID.to_owned()), title.unwrap_or_default());
        let mut placeholders = Vec::new();
        for key in entries.iter().flat_map(placeholder_keys) {
            if !placeholders.contains(&key) {
                placeholders.push(key);
            }
        }
        Ok(Self { id, title, run, steps, recap, node_names, placeholders, run_line })
    }
}

/// Returns the keys of the placeholders in a block. A key may span a line break, so this reads the joined lines.
fn placeholder_keys(block: &Entry<'_>) -> Vec<String> {
    super::placeholders::keys(&block.text()).map(str::to_owned).collect()
}

fn parse_step(block: &Entry<'_>, bindings: &mut Bindings) -> Result<LessonStep, LessonError> {
    const KEYWORDS: &[&str] = &[
        "until",
        "do",
        "assert",
        "watch",
        "ignore",
        "highlight",
        "mask",
        "pace",
        "hide-diagram",
        "control",
        "constant",
        "text:",
        "en:",
        "zh:",
        "ask",
        "goal",
    ];
    block.expect_no_argument()?;
    let mut step = LessonStep { line: block.line, ..LessonStep::default() };
    let mut pace = None;
    let mut translations = Translations::default();
    for entry in &block.children {
        if translations.accept(entry)? {
            continue;
        }
        match canonical(entry.keyword) {
            "until" | "do" | "assert" => {
                step.directives.push(parse_directive(entry.keyword, entry, bindings)?);
            }
            "watch" => {
                let names = entry.expect_argument("watch TYPE…")?.split_whitespace();
                step.watched_types.extend(names.map(|name| (entry.line, name.to_owned())));
            }
            "ignore" => parse_ignored(entry, bindings, &mut step)?,
            "highlight" => step.highlighted_nodes.extend(parse_node_list(entry, bindings)?),
            "mask" => step.masked.extend(parse_node_list(entry, bindings)?),
            "pace" => set_once(&mut pace, parse_pace(entry)?, entry)?,
            "hide-diagram" => {
                entry.expect_no_argument()?;
                step.hides_diagram = true;
            }
            "control" => {
                step.controls
                    .extend(entry.expect_argument("control KEY")?.split_whitespace().map(str::to_owned));
            }
            // Only `unchecked_numerals` reads constants.
            "constant" => _ = entry.expect_argument("constant NUMBER")?,
            "ask" => set_once(&mut step.question, parse_question(entry)?, entry)?,
            "goal" => set_once(&mut step.goal, parse_goal(entry, bindings)?, entry)?,
            _ => return Err(entry.unknown_keyword(KEYWORDS)),
        }
    }
    if step.hides_diagram && step.goal.is_none() {
        return Err(block.error(LessonErrorKind::Missing("goal")));
    }
    if step.goal.is_some() && !step.controls.is_empty() {
        return Err(block.error(LessonErrorKind::ControlInExercise));
    }
    step.narration = translations.finish(block)?;
    step.pace = pace.unwrap_or_default();
    Ok(step)
}

fn parse_ignored(entry: &Entry<'_>, bindings: &Bindings, step: &mut LessonStep) -> Result<(), LessonError> {
    for name in entry.expect_argument("ignore TYPE… | ignore NODE…")?.split_whitespace() {
        match resolve_node(name, &bindings.0, entry.line) {
            Ok(_) => step.ignored_nodes.push(name.to_owned()),
            Err(error) if name.starts_with('$') => return Err(error),
            Err(_) => step.ignored_types.push((entry.line, name.to_owned())),
        }
    }
    Ok(())
}

fn parse_pace(entry: &Entry<'_>) -> Result<Pace, LessonError> {
    const SYNTAX: &str = "pace slow | pace quick | pace instant";
    let word = entry.expect_argument(SYNTAX)?;
    let known = Pace::KEYWORDS.iter().find(|(known, _)| *known == word);
    known.map(|(_, pace)| *pace).ok_or_else(|| entry.error(LessonErrorKind::Syntax(SYNTAX)))
}

/// The names bound so far. During parsing, each maps to a placeholder node.
#[derive(Default)]
pub(super) struct Bindings(pub(super) Vec<(String, NodeId)>);

fn parse_directive(kind: &str, entry: &Entry<'_>, bindings: &mut Bindings) -> Result<Directive, LessonError> {
    let (kind, argument) = match kind {
        "until" => (DirectiveKind::Until, entry.expect_argument("until PREDICATE")?),
        "do" => (DirectiveKind::Do, entry.expect_argument("do ACTION")?),
        _ => (DirectiveKind::Assert, entry.expect_argument("assert PREDICATE")?),
    };
    build_directive(kind, argument, entry, bindings)
}

pub(super) fn build_directive(
    kind: DirectiveKind,
    argument: &str,
    entry: &Entry<'_>,
    bindings: &mut Bindings,
) -> Result<Directive, LessonError> {
    let directive = Directive { line: entry.line, kind, source: argument.to_owned() };
    if kind == DirectiveKind::Do {
        directive.action(&bindings.0)?;
    } else if let Some(name) = directive.predicate(&bindings.0)?.binding() {
        bindings.0.push((name.to_owned(), NodeId::server(1)));
    }
    Ok(directive)
}

fn parse_node_list(entry: &Entry<'_>, bindings: &Bindings) -> Result<Vec<String>, LessonError> {
    let names: Vec<String> =
        entry.expect_argument("highlight NODE | mask NODE")?.split_whitespace().map(str::to_owned).collect();
    for name in &names {
        resolve_node(name, &bindings.0, entry.line)?;
    }
    Ok(names)
}

pub(super) fn resolve_node(
    name: &str,
    bindings: &[(String, NodeId)],
    line: usize,
) -> Result<NodeId, LessonError> {
    let word = substitute_bindings(name, bindings).map_err(|kind| LessonError::new(line, kind))?;
    word.parse().map_err(|_| LessonError::new(line, LessonErrorKind::Syntax("highlight n1")))
}

/// Replaces each `$NAME` with the id of the bound node.
pub(super) fn substitute_bindings(
    source: &str,
    bindings: &[(String, NodeId)],
) -> Result<String, LessonErrorKind> {
    let mut parts = source.split('$');
    let mut filled = parts.next().unwrap_or_default().to_owned();
    for part in parts {
        let end = part.bytes().take_while(u8::is_ascii_alphanumeric).count();
        let (name, after) = part.split_at(end);
        let known = bindings.iter().rev().find(|(known, _)| known == name);
        let (_, node) = known.ok_or_else(|| LessonErrorKind::UnknownName(name.to_owned()))?;
        filled.push_str(&node.to_string());
        filled.push_str(after);
    }
    Ok(filled)
}

impl Directive {
    pub(super) fn predicate(&self, bindings: &[(String, NodeId)]) -> Result<Predicate, LessonError> {
        parse_predicate(&self.source, bindings).map_err(|kind| LessonError::new(self.line, kind))
    }

    pub(super) fn action(&self, bindings: &[(String, NodeId)]) -> Result<Action, LessonError> {
        let to_error = |kind| LessonError::new(self.line, kind);
        let source = substitute_bindings(&self.source, bindings).map_err(to_error)?;
        Action::parse(&source).map_err(|kind| to_error(LessonErrorKind::Action(kind)))
    }
}

pub(super) fn parse_predicate(
    source: &str,
    bindings: &[(String, NodeId)],
) -> Result<Predicate, LessonErrorKind> {
    Predicate::parse(&substitute_bindings(source, bindings)?).map_err(LessonErrorKind::Predicate)
}

fn parse_question(block: &Entry<'_>) -> Result<Question, LessonError> {
    block.expect_no_argument()?;
    let (mut translations, mut options) = (Translations::default(), Vec::new());
    for entry in &block.children {
        if translations.accept(entry)? {
            continue;
        }
        match canonical(entry.keyword) {
            "correct" | "wrong" => options.push(parse_choice(entry)?),
            _ => return Err(entry.unknown_keyword(&["text:", "en:", "zh:", "correct", "wrong"])),
        }
    }
    if options.len() < 2 || options.iter().filter(|option| option.is_correct).count() != 1 {
        return Err(block.error(LessonErrorKind::Options));
    }
    Ok(Question { text: translations.finish(block)?, options })
}

fn parse_choice(block: &Entry<'_>) -> Result<Choice, LessonError> {
    block.expect_no_argument()?;
    let (mut translations, mut explanation) = (Translations::default(), None);
    for entry in &block.children {
        if translations.accept(entry)? {
            continue;
        }
        match canonical(entry.keyword) {
            "explanation" => set_once(&mut explanation, parse_translations(entry, entry.rest)?, entry)?,
            _ => return Err(entry.unknown_keyword(&["text:", "en:", "zh:", "explanation"])),
        }
    }
    let explanation = explanation.ok_or_else(|| block.error(LessonErrorKind::Missing("explanation")))?;
    Ok(Choice {
        is_correct: canonical(block.keyword) == "correct",
        text: translations.finish(block)?,
        explanation,
    })
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::lab::i18n::Lang;

    const VALID_LESSON: &str = "\
# A comment.
lesson sample
title
  en: A sample
  zh: 样例
run #x:y;r1;s4

step
  until any.role = leader as L
  do crash.$L
  highlight $L n2
  en: {L} goes,
    and more.
  zh: {L} 离开，
    还有更多。
  ask
    en: What now?
    zh: 现在呢？
    correct
      en: One
      zh: 一
      explanation
        en: Because.
        zh: 因为。
    wrong
      en: Two
      zh: 二
      explanation
        en: No.
        zh: 不。
step
  en: End
  zh: 结束
  goal
    reach not $L.status = up
    within 5s
    allow cut 1
    solve do cut.$L
";

    fn error(text: &str) -> (usize, String) {
        let error = Lesson::parse(text).expect_err(text);
        (error.line, error.message(Lang::En))
    }

    #[test]
    fn parses_a_valid_lesson() {
        let lesson = Lesson::parse(VALID_LESSON).expect("the lesson should parse");
        assert_eq!((lesson.id.as_str(), lesson.run.to_string().as_str()), ("sample", "x:y;r1;s4"));
        assert_eq!(lesson.title.get(Lang::Zh), "样例");
        let step = &lesson.steps[0];
        assert_eq!((step.line, step.directives.len(), step.highlighted_nodes.len()), (8, 2, 2));
        assert_eq!(step.narration.get(Lang::En), "{L} goes, and more.");
        assert_eq!(step.narration.get(Lang::Zh), "{L} 离开，还有更多。");
        let question = step.question.as_ref().expect("the step should have a question");
        assert_eq!(
            question.options.iter().map(|option| option.is_correct).collect::<Vec<_>>(),
            [true, false]
        );
        assert_eq!(question.options[1].explanation.get(Lang::En), "No.");
        let goal = lesson.steps[1].goal.as_ref().expect("the step should have a goal");
        assert_eq!((goal.within_us, &goal.allowed[..]), (5_000_000, &[("cut".to_owned(), 1)][..]));
    }

    #[test]
    fn one_language_serves_all_readers() {
        for (lines, english, chinese) in [
            ("en: One", "One", "One"),
            ("zh: 一", "一", "一"),
            ("text: Un", "Un", "Un"),
            ("text: Un\n  zh: 一", "Un", "一"),
        ] {
            let lesson = Lesson::parse(&format!("\u{feff}title Ours\r\nrun x:y\nstep\n  {lines}")).unwrap();
            let narration = &lesson.steps[0].narration;
            assert_eq!((narration.get(Lang::En), narration.get(Lang::Zh)), (english, chinese));
            assert_eq!(lesson.title.get(Lang::Zh), "Ours");
        }
    }

    #[test]
    fn aliases_parse_like_their_keywords() {
        let text = format!("{VALID_LESSON}  assert time >= 1\n  mask n1\n  hide-diagram\n  pace instant\n");
        let lesson = Lesson::parse(&text).expect("the lesson should parse");
        for (keyword, alias) in [
            ("lesson", "story"),
            ("highlight", "spot"),
            ("mask", "veil"),
            ("hide-diagram", "dark"),
            ("assert", "claim"),
            ("correct", "right"),
            ("explanation", "why"),
            ("instant", "cut"),
        ] {
            assert!(text.contains(keyword), "{keyword}");
            assert_eq!(Lesson::parse(&text.replace(keyword, alias)).as_ref(), Ok(&lesson), "{alias}");
        }
    }

    #[test]
    fn errors_report_line_and_token() {
        for (from, to, line, part) in [
            ("lesson sample", "lesosn sample", 2, "did you mean “lesson”?"),
            ("lesson sample", "lesson", 2, "expected lesson ID"),
            ("  en: A sample\n  zh: 样例\n", "", 3, "“text:” is missing"),
            ("lesson sample", "name one Primary", 2, "expected name n1 TEXT"),
            ("lesson sample", "name n1 A\nname n1 B", 3, "“name n1” appears twice"),
            ("run #x:y;r1;s4", "run x", 6, "a run spec must begin with lab:variant"),
            ("run #x:y;r1;s4\n", "", 37, "“run” is missing"),
            ("until any", "util any", 9, "did you mean “until”?"),
            ("until any.role = leader", "until any.role is leader", 9, "unexpected “is”"),
            ("do crash.$L", "do crush.$L", 10, "did you mean “crash”?"),
            ("do crash.$L", "do crash.$M", 10, "bind it with “as M”"),
            ("highlight $L n2", "highlight L", 11, "expected highlight n1"),
            ("    correct\n", "    wrong\n", 16, "exactly one of them correct"),
            ("    wrong\n", "    worng\n", 25, "did you mean “wrong”?"),
            ("      explanation\n        en: No.\n        zh: 不。\n", "", 25, "“explanation” is missing"),
            ("within 5s", "within long", 36, "expected within 10s"),
            ("allow cut 1", "allow cut", 37, "expected allow VERB TIMES"),
            ("allow cut 1", "allow cot 1", 37, "did you mean “cut”?"),
            ("solve do cut.$L", "solve cut.$L", 38, "expected solve until"),
            ("    solve do cut.$L\n", "", 34, "“solve” is missing"),
            ("  en: End\n", "  en: End\n  en: End\n", 33, "“en:” appears twice"),
            ("  zh: 结束\n", " zh: 结束\n", 33, "indentation"),
            ("  en: End\n", "\ten: End\n", 32, "indentation"),
            ("step\n  en: End", "step now\n  en: End", 31, "expected one word"),
        ] {
            assert!(VALID_LESSON.contains(from), "{from}");
            let (found_line, message) = error(&VALID_LESSON.replacen(from, to, 1));
            assert!(message.contains(part), "{to}: {message}");
            assert_eq!(found_line, line, "{to}: {message}");
        }
        assert!(error("").1.contains("“run” is missing"));
        assert!(error(&"#".repeat(MAX_LESSON_BYTES + 1)).1.contains("longer"));
        assert!(error("run x:y").1.contains("“step” is missing"));
    }

    #[test]
    fn truncated_lesson_never_panics() {
        for (end, _) in VALID_LESSON.char_indices() {
            if let Err(error) = Lesson::parse(&VALID_LESSON[..end]) {
                assert!(Lang::ALL.iter().all(|&lang| !error.message(lang).is_empty()));
            }
        }
    }
}
