//! Parses and validates lesson files.

use faultscope_i18n::Entry;

use super::directive::{Bindings, Directive, DirectiveKind, build_directive, resolve_node};
use super::goal_parser::parse_goal;
use super::model::{Choice, Lesson, LessonStep, Question};
use super::syntax::{EntryExt, Translations, canonical, parse_translations, set_once};
use super::{LessonError, LessonErrorKind, MAX_LESSON_BYTES};
use crate::lab::open_error::OpenError;
use crate::run::playback::Pace;
use crate::run::session::NodeName;

/// The id of a lesson that specifies none.
const DEFAULT_ID: &str = "lesson";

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
            "until" => step.directives.push(parse_directive(DirectiveKind::Until, entry, bindings)?),
            "do" => step.directives.push(parse_directive(DirectiveKind::Do, entry, bindings)?),
            "assert" => step.directives.push(parse_directive(DirectiveKind::Assert, entry, bindings)?),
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

fn parse_directive(
    kind: DirectiveKind,
    entry: &Entry<'_>,
    bindings: &mut Bindings,
) -> Result<Directive, LessonError> {
    let argument = entry.expect_argument(match kind {
        DirectiveKind::Until => "until PREDICATE",
        DirectiveKind::Do => "do ACTION",
        DirectiveKind::Assert => "assert PREDICATE",
    })?;
    build_directive(kind, argument, entry, bindings)
}

fn parse_node_list(entry: &Entry<'_>, bindings: &Bindings) -> Result<Vec<String>, LessonError> {
    let names: Vec<String> =
        entry.expect_argument("highlight NODE | mask NODE")?.split_whitespace().map(str::to_owned).collect();
    for name in &names {
        resolve_node(name, &bindings.0, entry.line)?;
    }
    Ok(names)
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
