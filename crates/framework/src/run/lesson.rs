//! The lesson file format, its parser and its player.
//!
//! One file holds one lesson in all languages. The format is line-based and nests by indentation. Blank lines
//! and lines that start with `#` are ignored.
//!
//! ```text
//! story leader-crash
//! title
//!   en: The leader crashes
//!   zh: 领导者崩溃
//! run raft:basic;r1;s42;servers=5
//!
//! step
//!   until any.role = leader as L
//!   spot $L
//!   en: {L} has won the first election.
//!   zh: {L} 赢得了第一次选举。
//!
//! step
//!   do crash.$L
//!   claim count role = leader >= 0
//!   en: We crash it. A long sentence goes on
//!     in a line that is indented deeper.
//!   zh: 我们让它崩溃。
//!   ask
//!     en: What happens next?
//!     zh: 接下来会怎样？
//!     right
//!       en: A follower times out and stands for election
//!       zh: 某个跟随者超时并发起选举
//!       why
//!         en: No heartbeat reaches it any more.
//!         zh: 它再也收不到心跳。
//!     wrong
//!       en: The others wait for {L}
//!       zh: 其他节点一直等待 {L}
//!       why
//!         en: Nobody can tell a dead leader from a slow one, so nobody waits for ever.
//!         zh: 没有谁能区分领导者是宕机还是变慢，因此不会永远等下去。
//!
//! step
//!   until any.role = leader
//!   en: Now you: leave the cluster without any leader.
//!   zh: 轮到你了：让集群失去领导者。
//!   goal
//!     reach not any.role = leader
//!     within 5s
//!     allow cut 1
//!     allow crash 2
//!     solve until any.role = leader as M
//!     solve do crash.$M
//!     why
//!       en: Two servers are no majority of five.
//!       zh: 五台服务器中的两台不构成多数派。
//! ```
//!
//! - `run`: the run spec, with an optional leading `#`.
//! - `step`: continues from the end of the previous step. Its directives execute in order: `until PREDICATE`
//!   plays until a [predicate](crate::run::place) holds, which may be immediately; `do ACTION` applies an
//!   action in run spec syntax; `claim PREDICATE` fails the lesson unless the predicate holds.
//! - `spot n3`: highlights one or more space-separated nodes.
//! - `veil n1`: hides a node's labels until the step's question is answered.
//! - `pace slow`, `pace quick` or `pace cut`: overrides the default transition time of one to three seconds.
//!   Playback slows down before the position that each directive reaches.
//! - `as NAME`: binds the node that satisfied a predicate. Refer to it as `$NAME` in later predicates,
//!   actions and node lists, and as `{NAME}` in text.
//! - `ask`: a question with at least two options, exactly one marked "right", each explained under "why".
//! - `goal`: a task for the reader. `reach PREDICATE` is the target, `within TIME` the limit on virtual time
//!   (10 s by default), and each `allow VERB TIMES` a budget. Restart, resume, heal and release are free. The
//!   `solve until …` and `solve do …` lines form one solution; tests check that it succeeds and that doing
//!   nothing fails. The "why" text is shown once the goal is reached by any means.
//! - `dark`: shows only the on-call [`Console`](crate::lab::console::Console) instead of the diagram, until
//!   the goal is reached or the reader gives up.
//!
//! An `until` fails the lesson after 60 s of virtual time or 200,000 steps.

use std::fmt;
use std::sync::Arc;

use faultscope_core::NodeId;
use faultscope_i18n::Entry;
use faultscope_sim::{Action, ActionTime, ParseErrorKind, RunSpec, ScheduledAction, SimState};

use crate::lab::Lab;
use crate::lab::i18n::{self, Lang, LocalizedText, unknown_name_message};
use crate::lab::open_error::OpenError;
use crate::lab::units::parse_duration_us;
use crate::run::playback::{Pace, Transition};
use crate::run::predicate::{ParsePredicateError, Predicate, PredicateMatcher};
use crate::run::session::{CursorPosition, Session};

/// The maximum size of a lesson file, in bytes.
pub const MAX_LESSON_BYTES: usize = 128 * 1024;
/// The maximum number of steps that one `until` may simulate.
pub(crate) const MAX_UNTIL_STEPS: u64 = 200_000;
/// The maximum virtual time that one `until` may take, in microseconds.
pub(crate) const MAX_UNTIL_US: u64 = 60_000_000;
/// The number of steps replayed at a time.
const CHUNK_STEPS: u64 = 256;
/// The time limit of a goal that specifies none, in microseconds.
const DEFAULT_GOAL_LIMIT_US: u64 = 10_000_000;
/// Actions that repair faults and do not count against a goal's budget.
const FREE_VERBS: [&str; 4] = ["restart", "resume", "heal", "release"];

pub(crate) fn is_free_action(verb: &str) -> bool {
    FREE_VERBS.contains(&verb)
}

/// An owned string in every supported language.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct LocalizedString {
    en: String,
    zh: String,
}

impl LocalizedString {
    /// Returns the string in `lang`.
    pub fn get(&self, lang: Lang) -> &str {
        match lang {
            Lang::En => &self.en,
            Lang::Zh => &self.zh,
        }
    }
}

/// A parsed lesson file.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Lesson {
    /// The id, which matches the file name.
    pub id: String,
    /// The display name.
    pub title: LocalizedString,
    /// The run in which the lesson starts.
    pub run: RunSpec,
    /// The steps, in order.
    pub steps: Vec<LessonStep>,
    run_line: usize,
}

/// One step of a lesson.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct LessonStep {
    /// The one-based line number in the file.
    pub line: usize,
    /// The narration shown when the step is reached.
    pub narration: LocalizedString,
    /// An optional multiple-choice question.
    pub question: Option<Question>,
    /// An optional task for the reader.
    pub goal: Option<Goal>,
    /// The pace of the transition to this step.
    pub pace: Pace,
    /// Whether the diagram is hidden until the goal is reached.
    pub hides_diagram: bool,
    directives: Vec<Directive>,
    spotlight: Vec<String>,
    masked: Vec<String>,
}

/// An `until`, `do` or `claim` line. It is kept as source text because names are bound only during playback.
#[derive(Clone, Debug, PartialEq, Eq)]
struct Directive {
    line: usize,
    kind: DirectiveKind,
    source: String,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
enum DirectiveKind {
    Until,
    Do,
    Claim,
}

/// A multiple-choice question that asks the reader for a prediction.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Question {
    /// The question text.
    pub text: LocalizedString,
    /// The possible answers.
    pub options: Vec<Choice>,
}

/// One answer to a question.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Choice {
    /// Whether this is the correct answer.
    pub is_correct: bool,
    /// The answer text.
    pub text: LocalizedString,
    /// The reason why the answer is correct or incorrect.
    pub explanation: LocalizedString,
}

/// A condition that the reader must reach within a fault budget.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Goal {
    /// The one-based line number in the file.
    pub line: usize,
    /// The limit on virtual time, in microseconds.
    pub within_us: u64,
    /// The maximum number of uses of each action verb.
    pub allowed: Vec<(String, u32)>,
    /// The explanation shown once the goal is reached.
    pub explanation: Option<LocalizedString>,
    condition: String,
    solution: Vec<Directive>,
}

impl Goal {
    /// Returns whether the budget lists `verb`.
    pub fn allows(&self, verb: &str) -> bool {
        self.allowed.iter().any(|(allowed, _)| allowed == verb)
    }
}

/// The result of evaluating a goal against a run.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct GoalStatus {
    /// The step at which the goal was reached, if any.
    pub reached: Option<u64>,
    /// Whether the time limit has passed.
    pub is_expired: bool,
    /// Whether the run differs from the lesson's before the goal begins, which disqualifies it.
    pub has_altered_start: bool,
    /// `(verb, used, allowed)` for each action verb that was used or is allowed.
    pub usage: Vec<(String, u32, u32)>,
}

impl GoalStatus {
    /// Returns whether any action was used more often than allowed.
    pub fn is_over_budget(&self) -> bool {
        self.usage.iter().any(|(_, done, allowed)| done > allowed)
    }

    /// Returns whether the goal was reached within budget, from the lesson's starting state.
    pub fn is_achieved(&self) -> bool {
        self.reached.is_some() && !self.is_over_budget() && !self.has_altered_start
    }
}

/// An error from parsing or playing a lesson.
#[derive(Clone, Debug, PartialEq, Eq)]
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
    /// An unknown property, and the properties that the variant checks.
    UnknownProperty(String, Vec<&'static str>),
    /// An action has a syntax error.
    Action(ParseErrorKind),
    /// An action would precede one that is already in the run spec.
    ActsInThePast,
    /// The run cannot be opened or an action cannot be applied.
    Run(OpenError),
    /// An `until` predicate never became true. Holds its source and the starting step.
    NotReached(String, u64),
    /// A claimed predicate is false. Holds its source and the step.
    ClaimFails(String, u64),
    /// The stored solution misses the goal or exceeds its budget.
    SolutionFails,
    /// The goal is reached without any action.
    TrivialGoal,
}

impl LessonError {
    const fn new(line: usize, kind: LessonErrorKind) -> Self {
        Self { line, kind }
    }

    /// Returns whether the file is well-formed but the run contradicts it.
    pub const fn is_failed_claim(&self) -> bool {
        matches!(
            self.kind,
            LessonErrorKind::NotReached(..)
                | LessonErrorKind::ClaimFails(..)
                | LessonErrorKind::SolutionFails
                | LessonErrorKind::TrivialGoal
        )
    }

    /// Returns a localised message that includes the line number.
    pub fn message(&self, lang: Lang) -> String {
        let what = self.kind.message(lang);
        LocalizedText::new("line {line}: {what}", "第 {line} 行：{what}")
            .fill(lang, &[("line", &self.line.to_string()), ("what", &what)])
    }
}

impl fmt::Display for LessonError {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(&self.message(Lang::En))
    }
}

impl LessonErrorKind {
    fn message(&self, lang: Lang) -> String {
        let localize = |text: LocalizedText, values: &[(&str, &str)]| text.fill(lang, values);
        match self {
            Self::TooLong(limit) => localize(
                LocalizedText::new("the story is longer than {limit} bytes", "故事超过 {limit} 字节"),
                &[("limit", &limit.to_string())],
            ),
            Self::UnknownKeyword(word, known) => unknown_name_message(
                LocalizedText::new("no line begins with “{word}” here", "此处没有以“{word}”开头的行"),
                word,
                known,
                lang,
            ),
            Self::Missing(what) => localize(
                LocalizedText::new("“{what}” is missing here", "此处缺少“{what}”"),
                &[("what", what)],
            ),
            Self::Repeated(word) => {
                localize(LocalizedText::new("“{word}” stands twice", "“{word}”重复出现"), &[("word", word)])
            }
            Self::Syntax(syntax) => {
                localize(LocalizedText::new("expected {form}", "应写作 {form}"), &[("form", syntax)])
            }
            Self::Indentation => localize(
                LocalizedText::new(
                    "this indentation fits no line above (spaces only)",
                    "缩进与上文不一致（只能用空格）",
                ),
                &[],
            ),
            Self::Options => localize(
                LocalizedText::new(
                    "a question has two options or more, and exactly one is right",
                    "问题至少有两个选项，且恰有一个正确",
                ),
                &[],
            ),
            Self::UnknownName(name) => localize(
                LocalizedText::new("no “as {name}” stands above", "上文没有“as {name}”"),
                &[("name", name)],
            ),
            Self::Predicate(error) => error.message(lang),
            Self::UnknownProperty(word, known) => unknown_name_message(
                LocalizedText::new("no property is called “{word}”", "没有名为“{word}”的性质"),
                word,
                known,
                lang,
            ),
            Self::Action(kind) => i18n::describe_syntax_error_kind(kind, lang),
            Self::ActsInThePast => localize(
                LocalizedText::new(
                    "this action comes before an action of the run's text",
                    "此动作早于运行文本中已有的动作",
                ),
                &[],
            ),
            Self::Run(error) => error.message(lang),
            Self::NotReached(predicate, step) => localize(
                LocalizedText::new(
                    "“{place}” is not reached from step {step}",
                    "从第 {step} 步起未到达“{place}”",
                ),
                &[("place", predicate), ("step", &step.to_string())],
            ),
            Self::ClaimFails(predicate, step) => localize(
                LocalizedText::new("“{place}” does not hold at step {step}", "“{place}”在第 {step} 步不成立"),
                &[("place", predicate), ("step", &step.to_string())],
            ),
            Self::SolutionFails => localize(
                LocalizedText::new(
                    "the solution does not reach the goal within its budget",
                    "给出的解法未能在限额内达成目标",
                ),
                &[],
            ),
            Self::TrivialGoal => localize(
                LocalizedText::new("the goal is reached without doing anything", "什么都不做就已达成目标"),
                &[],
            ),
        }
    }
}

// Parsing.

/// Validation helpers for the entries of a lesson file.
trait EntryExt<'a> {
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
fn set_once<T>(slot: &mut Option<T>, value: T, entry: &Entry<'_>) -> Result<(), LessonError> {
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
}

impl Translations {
    /// Consumes `entry` if it is a translation, and returns whether it was.
    fn accept(&mut self, entry: &Entry<'_>) -> Result<bool, LessonError> {
        let slot = match entry.keyword {
            "en:" => &mut self.en,
            "zh:" => &mut self.zh,
            _ => return Ok(false),
        };
        let text = entry.text();
        if text.is_empty() {
            return Err(entry.error(LessonErrorKind::Syntax("en: WORDS | zh: WORDS")));
        }
        set_once(slot, text, entry)?;
        Ok(true)
    }

    fn finish(self, block: &Entry<'_>) -> Result<LocalizedString, LessonError> {
        let missing = |what| block.error(LessonErrorKind::Missing(what));
        Ok(LocalizedString {
            en: self.en.ok_or_else(|| missing("en:"))?,
            zh: self.zh.ok_or_else(|| missing("zh:"))?,
        })
    }
}

fn parse_translations(block: &Entry<'_>) -> Result<LocalizedString, LessonError> {
    block.expect_no_argument()?;
    let mut translations = Translations::default();
    for entry in &block.children {
        if !translations.accept(entry)? {
            return Err(entry.unknown_keyword(&["en:", "zh:"]));
        }
    }
    translations.finish(block)
}

impl Lesson {
    /// Wraps `error` with the line number of the lesson's run spec.
    pub fn run_error(&self, error: OpenError) -> LessonError {
        LessonError::new(self.run_line, LessonErrorKind::Run(error))
    }

    /// Returns a copy with a different seed, under which the lesson's claims may not hold.
    #[must_use]
    pub fn with_seed(&self, seed: u64) -> Self {
        let mut lesson = self.clone();
        lesson.run.seed = seed;
        lesson
    }

    /// Parses a lesson file. Use [`Player`] to play it.
    ///
    /// # Errors
    /// Returns [`LessonError`] with the offending line.
    pub fn parse(text: &str) -> Result<Self, LessonError> {
        if text.len() > MAX_LESSON_BYTES {
            return Err(LessonError::new(1, LessonErrorKind::TooLong(MAX_LESSON_BYTES)));
        }
        let (mut id, mut title, mut run, mut steps) = (None, None, None, Vec::new());
        let mut bindings = Bindings::default();
        let entries = faultscope_i18n::parse(text);
        for entry in entries.map_err(|line| LessonError::new(line, LessonErrorKind::Indentation))? {
            match entry.keyword {
                "story" => set_once(&mut id, entry.expect_argument("story ID")?.to_owned(), &entry)?,
                "title" => set_once(&mut title, parse_translations(&entry)?, &entry)?,
                "run" => {
                    let source = entry.expect_argument("run LAB:VARIANT;…")?;
                    let text = source.trim_start_matches('#').parse().map_err(OpenError::Syntax);
                    let text = text.map_err(|error| entry.error(LessonErrorKind::Run(error)))?;
                    set_once(&mut run, (text, entry.line), &entry)?;
                }
                "step" => steps.push(parse_step(&entry, &mut bindings)?),
                _ => return Err(entry.unknown_keyword(&["story", "title", "run", "step"])),
            }
        }
        let missing = |what| LessonError::new(text.lines().count().max(1), LessonErrorKind::Missing(what));
        let (run, run_line) = run.ok_or_else(|| missing("run"))?;
        if steps.is_empty() {
            return Err(missing("step"));
        }
        let (id, title) = (id.ok_or_else(|| missing("story"))?, title.ok_or_else(|| missing("title"))?);
        Ok(Self { id, title, run, steps, run_line })
    }
}

fn parse_step(block: &Entry<'_>, bindings: &mut Bindings) -> Result<LessonStep, LessonError> {
    const KEYWORDS: &[&str] =
        &["until", "do", "claim", "spot", "veil", "pace", "dark", "en:", "zh:", "ask", "goal"];
    block.expect_no_argument()?;
    let mut step = LessonStep { line: block.line, ..LessonStep::default() };
    let mut pace = None;
    let mut translations = Translations::default();
    for entry in &block.children {
        if translations.accept(entry)? {
            continue;
        }
        match entry.keyword {
            "until" | "do" | "claim" => {
                step.directives.push(parse_directive(entry.keyword, entry, bindings)?)
            }
            "spot" => step.spotlight.extend(parse_node_list(entry, bindings)?),
            "veil" => step.masked.extend(parse_node_list(entry, bindings)?),
            "pace" => set_once(&mut pace, parse_pace(entry)?, entry)?,
            "dark" => {
                entry.expect_no_argument()?;
                step.hides_diagram = true;
            }
            "ask" => set_once(&mut step.question, parse_question(entry)?, entry)?,
            "goal" => set_once(&mut step.goal, parse_goal(entry, bindings)?, entry)?,
            _ => return Err(entry.unknown_keyword(KEYWORDS)),
        }
    }
    if step.hides_diagram && step.goal.is_none() {
        return Err(block.error(LessonErrorKind::Missing("goal")));
    }
    step.narration = translations.finish(block)?;
    step.pace = pace.unwrap_or_default();
    Ok(step)
}

fn parse_pace(entry: &Entry<'_>) -> Result<Pace, LessonError> {
    const SYNTAX: &str = "pace slow | pace quick | pace cut";
    let word = entry.expect_argument(SYNTAX)?;
    let known = Pace::KEYWORDS.iter().find(|(known, _)| *known == word);
    known.map(|(_, pace)| *pace).ok_or_else(|| entry.error(LessonErrorKind::Syntax(SYNTAX)))
}

/// The names bound so far. During parsing, each maps to a placeholder node.
#[derive(Default)]
struct Bindings(Vec<(String, NodeId)>);

fn parse_directive(kind: &str, entry: &Entry<'_>, bindings: &mut Bindings) -> Result<Directive, LessonError> {
    let (kind, argument) = match kind {
        "until" => (DirectiveKind::Until, entry.expect_argument("until PLACE")?),
        "do" => (DirectiveKind::Do, entry.expect_argument("do ACTION")?),
        _ => (DirectiveKind::Claim, entry.expect_argument("claim PLACE")?),
    };
    build_directive(kind, argument, entry, bindings)
}

fn build_directive(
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
    let spots: Vec<String> =
        entry.expect_argument("spot NODE")?.split_whitespace().map(str::to_owned).collect();
    for spot in &spots {
        resolve_node(spot, &bindings.0, entry.line)?;
    }
    Ok(spots)
}

fn resolve_node(spot: &str, bindings: &[(String, NodeId)], line: usize) -> Result<NodeId, LessonError> {
    let word = substitute_bindings(spot, bindings).map_err(|kind| LessonError::new(line, kind))?;
    word.parse().map_err(|_| LessonError::new(line, LessonErrorKind::Syntax("spot n1")))
}

/// Joins numbers to their units with non-breaking spaces.
fn join_units(text: &str) -> String {
    let is_unit = |word: &str| {
        let end = word.find(|ch: char| !ch.is_alphabetic() && ch != '%').unwrap_or(word.len());
        matches!(&word[..end], "%" | "µs" | "ms" | "s" | "KB" | "MB")
    };
    let mut joined = String::with_capacity(text.len());
    for (index, word) in text.split(' ').enumerate() {
        let follows_number = joined.ends_with(|ch: char| ch.is_ascii_digit()) && is_unit(word);
        joined.extend((index > 0).then_some(if follows_number { '\u{a0}' } else { ' ' }));
        joined.push_str(word);
    }
    joined
}

/// Replaces each `$NAME` with the id of the bound node.
fn substitute_bindings(source: &str, bindings: &[(String, NodeId)]) -> Result<String, LessonErrorKind> {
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
    fn predicate(&self, bindings: &[(String, NodeId)]) -> Result<Predicate, LessonError> {
        parse_predicate(&self.source, bindings).map_err(|kind| LessonError::new(self.line, kind))
    }

    fn action(&self, bindings: &[(String, NodeId)]) -> Result<Action, LessonError> {
        let to_error = |kind| LessonError::new(self.line, kind);
        let source = substitute_bindings(&self.source, bindings).map_err(to_error)?;
        Action::parse(&source).map_err(|kind| to_error(LessonErrorKind::Action(kind)))
    }
}

fn parse_predicate(source: &str, bindings: &[(String, NodeId)]) -> Result<Predicate, LessonErrorKind> {
    Predicate::parse(&substitute_bindings(source, bindings)?).map_err(LessonErrorKind::Predicate)
}

fn parse_question(block: &Entry<'_>) -> Result<Question, LessonError> {
    block.expect_no_argument()?;
    let (mut translations, mut options) = (Translations::default(), Vec::new());
    for entry in &block.children {
        if translations.accept(entry)? {
            continue;
        }
        match entry.keyword {
            "right" | "wrong" => options.push(parse_choice(entry)?),
            _ => return Err(entry.unknown_keyword(&["en:", "zh:", "right", "wrong"])),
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
        match entry.keyword {
            "why" => set_once(&mut explanation, parse_translations(entry)?, entry)?,
            _ => return Err(entry.unknown_keyword(&["en:", "zh:", "why"])),
        }
    }
    let explanation = explanation.ok_or_else(|| block.error(LessonErrorKind::Missing("why")))?;
    Ok(Choice { is_correct: block.keyword == "right", text: translations.finish(block)?, explanation })
}

fn parse_goal(block: &Entry<'_>, bindings: &Bindings) -> Result<Goal, LessonError> {
    block.expect_no_argument()?;
    let mut goal = Goal { line: block.line, ..Goal::default() };
    let (mut condition, mut within_us) = (None, None);
    // Names bound in a solution are local to it.
    let mut local_bindings = Bindings(bindings.0.clone());
    for entry in &block.children {
        match entry.keyword {
            "reach" => {
                let source = entry.expect_argument("reach PLACE")?;
                parse_predicate(source, &bindings.0).map_err(|kind| entry.error(kind))?;
                set_once(&mut condition, source.to_owned(), entry)?;
            }
            "within" => {
                let syntax = LessonErrorKind::Syntax("within 10s");
                let us =
                    parse_duration_us(entry.expect_argument("within 10s")?).filter(|&us| us <= MAX_UNTIL_US);
                set_once(&mut within_us, us.ok_or_else(|| entry.error(syntax))?, entry)?;
            }
            "allow" => goal.allowed.push(parse_allowance(entry)?),
            "solve" => goal.solution.push(parse_solution(entry, &mut local_bindings)?),
            "why" => set_once(&mut goal.explanation, parse_translations(entry)?, entry)?,
            _ => return Err(entry.unknown_keyword(&["reach", "within", "allow", "solve", "why"])),
        }
    }
    goal.condition = condition.ok_or_else(|| block.error(LessonErrorKind::Missing("reach")))?;
    goal.within_us = within_us.unwrap_or(DEFAULT_GOAL_LIMIT_US);
    if goal.solution.is_empty() {
        return Err(block.error(LessonErrorKind::Missing("solve")));
    }
    Ok(goal)
}

fn parse_allowance(entry: &Entry<'_>) -> Result<(String, u32), LessonError> {
    const SYNTAX: &str = "allow VERB TIMES";
    let to_error = || entry.error(LessonErrorKind::Syntax(SYNTAX));
    let (verb, times) = entry.expect_argument(SYNTAX)?.split_once(' ').ok_or_else(to_error)?;
    // Reject unknown verbs, which would silently allow nothing.
    if let Err(kind @ ParseErrorKind::UnknownVerb(..)) = Action::parse(verb) {
        return Err(entry.error(LessonErrorKind::Action(kind)));
    }
    Ok((verb.to_owned(), times.trim().parse().map_err(|_| to_error())?))
}

fn parse_solution(entry: &Entry<'_>, bindings: &mut Bindings) -> Result<Directive, LessonError> {
    const SYNTAX: &str = "solve until PLACE | solve do ACTION";
    match entry.expect_argument(SYNTAX)?.split_once(' ') {
        Some(("until", argument)) => build_directive(DirectiveKind::Until, argument.trim(), entry, bindings),
        Some(("do", argument)) => build_directive(DirectiveKind::Do, argument.trim(), entry, bindings),
        _ => Err(entry.error(LessonErrorKind::Syntax(SYNTAX))),
    }
}

// Playback.

/// The state needed to return to a lesson step and replay the transition to it.
#[derive(Clone)]
struct Checkpoint {
    run: RunSpec,
    position: CursorPosition,
    /// The earliest time for the reader's actions. Any position up to the end of booting counts as the start.
    earliest_action: ActionTime,
    bindings: Vec<(String, NodeId)>,
    /// The cursor after each of the step's directives. The last is the step's position.
    waypoints: Vec<CursorPosition>,
}

impl Checkpoint {
    fn new(session: &Session, bindings: Vec<(String, NodeId)>, waypoints: Vec<CursorPosition>) -> Self {
        let at_us = session.now_us();
        let earliest_action = if session.step() <= session.boot_steps() {
            ActionTime::default()
        } else {
            ActionTime { at_us, after_steps: session.world().steps_at(at_us) }
        };
        Self {
            run: session.spec_without_cursor(),
            position: session.cursor_position(),
            earliest_action,
            bindings,
            waypoints,
        }
    }
}

/// A driver that moves a session through the steps of a lesson.
#[derive(Clone)]
pub struct Player {
    lesson: Arc<Lesson>,
    /// The start, followed by one checkpoint per step reached.
    checkpoints: Vec<Checkpoint>,
    /// The actions of the most recently shown solution.
    solution_actions: Vec<ScheduledAction>,
}

impl Player {
    /// Opens a lesson's run, positioned before the first step.
    ///
    /// # Errors
    /// Returns [`LessonError`] if the run cannot be opened or a step names an unknown property.
    pub fn new(lab: &'static Lab, lesson: &Lesson) -> Result<(Session, Self), LessonError> {
        let session = Session::open(lab, &lesson.run).map_err(|error| lesson.run_error(error))?;
        for step in &lesson.steps {
            check_properties(step, &session)?;
        }
        let start = Checkpoint::new(&session, Vec::new(), Vec::new());
        Ok((
            session,
            Self { lesson: Arc::new(lesson.clone()), checkpoints: vec![start], solution_actions: Vec::new() },
        ))
    }

    /// Returns the lesson being played.
    pub fn lesson(&self) -> &Lesson {
        &self.lesson
    }

    /// Returns the zero-based index of the current step, or `None` before the first.
    pub fn position(&self) -> Option<usize> {
        self.checkpoints.len().checked_sub(2)
    }

    /// Returns the current step, or `None` before the first.
    pub fn step(&self) -> Option<&LessonStep> {
        self.lesson.steps.get(self.position()?)
    }

    /// Returns whether another step follows.
    pub fn has_next(&self) -> bool {
        self.checkpoints.len() <= self.lesson.steps.len()
    }

    /// Restores the current step and plays to the next. Returns whether there was one.
    ///
    /// # Errors
    /// Returns [`LessonError`] if a directive fails. The session is left at the point of failure.
    pub fn next(&mut self, session: &mut Session) -> Result<bool, LessonError> {
        let lesson = self.lesson.clone();
        let Some(step) = lesson.steps.get(self.checkpoints.len() - 1) else { return Ok(false) };
        self.restore(session)?;
        let (mut bindings, mut waypoints) = (self.bindings().to_vec(), Vec::new());
        for directive in &step.directives {
            execute_directive(directive, session, &mut bindings)?;
            waypoints.push(session.cursor_position());
        }
        self.checkpoints.push(Checkpoint::new(session, bindings, waypoints));
        Ok(true)
    }

    /// Moves to the previous step. Returns whether there was one.
    ///
    /// # Errors
    /// Returns [`LessonError`] if the run cannot be reopened.
    pub fn back(&mut self, session: &mut Session) -> Result<bool, LessonError> {
        if self.checkpoints.len() <= 1 {
            return Ok(false);
        }
        let is_lesson_run = self.is_lesson_run(session);
        self.checkpoints.pop();
        self.restore_checkpoint(session, is_lesson_run)?;
        Ok(true)
    }

    /// Restores the session to the current step. The reader's later actions are kept as a branch.
    ///
    /// # Errors
    /// Returns [`LessonError`] if the run cannot be reopened.
    pub fn restore(&self, session: &mut Session) -> Result<(), LessonError> {
        self.restore_checkpoint(session, self.is_lesson_run(session))
    }

    /// Returns whether the session's run is one that the lesson itself produced.
    fn is_lesson_run(&self, session: &Session) -> bool {
        let actions = session.run().actions();
        self.solution_actions == actions
            || self.checkpoints.iter().any(|checkpoint| checkpoint.run.actions == actions)
    }

    fn restore_checkpoint(&self, session: &mut Session, is_lesson_run: bool) -> Result<(), LessonError> {
        let Some(checkpoint) = self.checkpoints.last() else { return Ok(()) };
        let spec = session.spec_without_cursor();
        if (RunSpec { actions: checkpoint.run.actions.clone(), ..spec }) == checkpoint.run {
            session.switch_to_actions(&checkpoint.run.actions, !is_lesson_run);
        } else {
            *session = Session::open(session.lab(), &checkpoint.run)
                .map_err(|error| self.error(LessonErrorKind::Run(error)))?;
        }
        session.go_to(checkpoint.position, MAX_UNTIL_STEPS);
        Ok(())
    }

    /// Rewinds a session from the current lesson step to the previous one, discards later simulation steps
    /// and returns the transition forward.
    pub fn transition(&self, session: &mut Session) -> Transition {
        let (from, waypoints, pace) = match &self.checkpoints[..] {
            [.., before, here] => {
                (before.position, &here.waypoints[..], self.step().map_or(Pace::Instant, |step| step.pace))
            }
            _ => (session.cursor_position(), &[][..], Pace::Instant),
        };
        rewind_for_transition(session, from, waypoints, pace)
    }

    /// Returns the current step's narration, or the title before the first step.
    pub fn narration(&self, lang: Lang) -> String {
        self.interpolate(self.step().map_or(&self.lesson.title, |step| &step.narration), lang)
    }

    /// Substitutes bound node names into a narration, question or option.
    pub fn interpolate(&self, text: &LocalizedString, lang: Lang) -> String {
        let nodes: Vec<(&str, String)> =
            self.bindings().iter().rev().map(|(name, node)| (name.as_str(), node.to_string())).collect();
        let values: Vec<(&str, &str)> = nodes.iter().map(|(name, node)| (*name, node.as_str())).collect();
        join_units(&i18n::fill(text.get(lang), &values))
    }

    /// Returns the nodes whose labels would reveal the answer to the current question.
    pub fn masked_nodes(&self) -> Vec<NodeId> {
        self.step().map_or_else(Vec::new, |step| self.nodes(step, &step.masked))
    }

    fn nodes(&self, step: &LessonStep, named: &[String]) -> Vec<NodeId> {
        named.iter().filter_map(|name| resolve_node(name, self.bindings(), step.line).ok()).collect()
    }

    /// Returns the nodes to highlight: those listed by `spot` and, if there are any, those mentioned in the
    /// text.
    pub fn spotlight(&self) -> Vec<NodeId> {
        let Some(step) = self.step() else { return Vec::new() };
        // The node names were validated during parsing.
        let mut nodes = self.nodes(step, &step.spotlight);
        if !nodes.is_empty() {
            let question_text =
                step.question.as_ref().map(|question| self.interpolate(&question.text, Lang::En));
            for text in [Some(self.narration(Lang::En)), question_text].iter().flatten() {
                let words = text.split(|ch: char| !ch.is_ascii_alphanumeric());
                for node in words.filter_map(|word| word.parse::<NodeId>().ok()) {
                    if !nodes.contains(&node) {
                        nodes.push(node);
                    }
                }
            }
        }
        nodes
    }

    /// Returns the current step's question.
    pub fn question(&self) -> Option<&Question> {
        self.step()?.question.as_ref()
    }

    /// Returns the current step's goal.
    pub fn goal(&self) -> Option<&Goal> {
        self.step()?.goal.as_ref()
    }

    /// Returns whether the run matches the lesson's up to the current step, with all other actions coming
    /// later.
    pub(crate) fn has_lesson_prefix(&self, session: &Session) -> bool {
        self.checkpoints.last().is_none_or(|checkpoint| {
            let reader_actions = session.run().actions().strip_prefix(&checkpoint.run.actions[..]);
            reader_actions.is_some_and(|reader_actions| {
                reader_actions.iter().all(|scheduled| scheduled.time >= checkpoint.earliest_action)
            })
        })
    }

    /// Evaluates the current goal, if any, from the lesson's position up to the session's cursor.
    pub fn evaluate_goal(&self, session: &Session) -> Option<GoalStatus> {
        self.evaluate_goal_from(session, 0)
    }

    /// Evaluates the goal, skipping steps before `checked_until`, which were already checked. Rechecking long
    /// runs is slow.
    pub(crate) fn evaluate_goal_from(&self, session: &Session, checked_until: u64) -> Option<GoalStatus> {
        let (goal, checkpoint) = (self.goal()?, self.checkpoints.last()?);
        let condition = parse_predicate(&goal.condition, &checkpoint.bindings).ok()?;
        let done = session.run().actions().iter().skip(checkpoint.run.actions.len());
        let mut usage: Vec<(String, u32, u32)> =
            goal.allowed.iter().map(|(verb, allowed)| (verb.clone(), 0, *allowed)).collect();
        for scheduled in done {
            let verb = scheduled.action.verb();
            match usage.iter_mut().find(|(checked_until, ..)| *checked_until == verb) {
                Some((_, count, _)) => *count += 1,
                None if is_free_action(verb) => {}
                None => usage.push((verb.to_owned(), 1, 0)),
            }
        }
        // Stop at the cursor so that the status does not reveal the future.
        let until_us = checkpoint.position.now_us.saturating_add(goal.within_us);
        let last = session.run().steps_until(until_us).min(session.step());
        let from = checkpoint.position.step.max(checked_until.min(last));
        let reached = first_match(session, &condition, from, last).map(|(step, _)| step);
        let is_expired = session.now_us() > until_us;
        Some(GoalStatus { reached, is_expired, has_altered_start: !self.has_lesson_prefix(session), usage })
    }

    /// Verifies a lesson by playing every step and every goal's solution.
    ///
    /// # Errors
    /// Returns the first failure.
    pub fn verify(lab: &'static Lab, lesson: &Lesson) -> Result<(), LessonError> {
        let (mut session, mut player) = Self::new(lab, lesson)?;
        while player.next(&mut session)? {
            player.verify_goal(&session)?;
        }
        Ok(())
    }

    /// Verifies the current goal, if any, on copies of the session.
    ///
    /// # Errors
    /// Returns [`LessonError`] if the solution misses the goal, or the goal is reached without any action.
    pub fn verify_goal(&self, session: &Session) -> Result<(), LessonError> {
        let Some(goal) = self.goal() else { return Ok(()) };
        self.verify_goal_needs_action(session)?;
        let until_us = session.now_us().saturating_add(goal.within_us);
        let mut solved = session.fork();
        self.play_solution(goal, &mut solved)?;
        solved.advance(until_us, MAX_UNTIL_STEPS);
        if self.evaluate_goal(&solved).is_some_and(|status| status.is_achieved()) {
            Ok(())
        } else {
            Err(LessonError::new(goal.line, LessonErrorKind::SolutionFails))
        }
    }

    /// Verifies on a copy of the session that the goal requires an action.
    ///
    /// # Errors
    /// Returns [`LessonError`] if the step has no goal, or the goal is reached without any action.
    pub fn verify_goal_needs_action(&self, session: &Session) -> Result<(), LessonError> {
        let line = self.step().map_or(self.lesson.run_line, |step| step.line);
        let goal = self.goal().ok_or(LessonError::new(line, LessonErrorKind::Missing("goal")))?;
        let mut idle = session.fork();
        idle.advance(session.now_us().saturating_add(goal.within_us), MAX_UNTIL_STEPS);
        if self.evaluate_goal(&idle).is_some_and(|status| status.is_achieved()) {
            return Err(LessonError::new(goal.line, LessonErrorKind::TrivialGoal));
        }
        Ok(())
    }

    /// Applies the stored solution from the current step and returns its transition, or `None` if there is no
    /// goal. The reader's attempt is kept as a branch.
    ///
    /// # Errors
    /// Returns [`LessonError`] if the solution fails.
    pub fn solve(&mut self, session: &mut Session) -> Result<Option<Transition>, LessonError> {
        let Some(goal) = self.goal() else { return Ok(None) };
        self.restore(session)?;
        let from = session.cursor_position();
        let waypoints = self.play_solution(goal, session)?;
        self.solution_actions = session.run().actions().to_vec();
        Ok(Some(rewind_for_transition(session, from, &waypoints, Pace::Slow)))
    }

    /// See [`crate::run::lesson_progress::LessonProgress::solution_us`].
    pub(crate) fn solution_us(&self, session: &Session) -> Option<u64> {
        let goal = self.goal()?;
        let mut solved = session.fork();
        self.restore(&mut solved).ok()?;
        let from_us = solved.now_us();
        self.play_solution(goal, &mut solved).ok()?;
        Some(solved.now_us().saturating_sub(from_us))
    }

    /// Plays the solution until the goal is reached, and returns the waypoints.
    fn play_solution(&self, goal: &Goal, session: &mut Session) -> Result<Vec<CursorPosition>, LessonError> {
        let (mut bindings, mut waypoints) = (self.bindings().to_vec(), Vec::new());
        let condition =
            Directive { line: goal.line, kind: DirectiveKind::Until, source: goal.condition.clone() };
        for directive in goal.solution.iter().chain([&condition]) {
            execute_directive(directive, session, &mut bindings)?;
            waypoints.push(session.cursor_position());
        }
        Ok(waypoints)
    }

    fn bindings(&self) -> &[(String, NodeId)] {
        self.checkpoints.last().map_or(&[], |checkpoint| &checkpoint.bindings)
    }

    fn error(&self, kind: LessonErrorKind) -> LessonError {
        LessonError::new(self.lesson.run_line, kind)
    }
}

/// Rewinds the session to `from` and returns the transition through the waypoints.
fn rewind_for_transition(
    session: &mut Session,
    from: CursorPosition,
    waypoints: &[CursorPosition],
    pace: Pace,
) -> Transition {
    session.go_to(from, MAX_UNTIL_STEPS);
    session.discard_future();
    Transition::new(session.run(), from, waypoints, pace)
}

/// Rejects predicates on properties that the variant does not check, since they could never match.
fn check_properties(step: &LessonStep, session: &Session) -> Result<(), LessonError> {
    let known: Vec<&'static str> = session.properties().iter().map(|property| property.id).collect();
    let goal = step.goal.iter();
    let predicates = step
        .directives
        .iter()
        .filter(|directive| directive.kind != DirectiveKind::Do)
        .map(|directive| (directive.line, &directive.source));
    for (line, source) in predicates.chain(goal.map(|goal| (goal.line, &goal.condition))) {
        let placeholders: Vec<(String, NodeId)> = source
            .split('$')
            .skip(1)
            .map(|part| part.chars().take_while(char::is_ascii_alphanumeric).collect())
            .map(|name| (name, NodeId::server(1)))
            .collect();
        let predicate =
            parse_predicate(source, &placeholders).map_err(|kind| LessonError::new(line, kind))?;
        if let Some(id) = predicate.properties().find(|id| !known.contains(id)) {
            return Err(LessonError::new(line, LessonErrorKind::UnknownProperty(id.to_owned(), known)));
        }
    }
    Ok(())
}

fn execute_directive(
    directive: &Directive,
    session: &mut Session,
    bindings: &mut Vec<(String, NodeId)>,
) -> Result<(), LessonError> {
    let to_error = |kind| LessonError::new(directive.line, kind);
    match directive.kind {
        DirectiveKind::Until => {
            let predicate = directive.predicate(bindings)?;
            let from = session.step();
            let node = play_until(session, &predicate)
                .ok_or_else(|| to_error(LessonErrorKind::NotReached(directive.source.clone(), from)))?;
            bindings.extend(predicate.binding().zip(node).map(|(name, node)| (name.to_owned(), node)));
        }
        DirectiveKind::Claim => {
            let predicate = directive.predicate(bindings)?;
            let sim_state = session.run().state_after(session.step());
            let held = predicate.holds(session.variant(), &sim_state, None);
            let node = held.ok_or_else(|| {
                to_error(LessonErrorKind::ClaimFails(directive.source.clone(), session.step()))
            })?;
            bindings.extend(predicate.binding().zip(node).map(|(name, node)| (name.to_owned(), node)));
        }
        DirectiveKind::Do => {
            let action = directive.action(bindings)?;
            if has_waiting_action(session) {
                return Err(to_error(LessonErrorKind::ActsInThePast));
            }
            // Discard the search's lookahead so that the action does not fork a branch.
            session.discard_future();
            session.apply_action(action).map_err(|error| to_error(LessonErrorKind::Run(error)))?;
        }
    }
    Ok(())
}

/// Returns whether an action is scheduled after the cursor. Acting earlier would drop it.
fn has_waiting_action(session: &Session) -> bool {
    let (now_us, steps) = (session.now_us(), session.world().steps_at(session.now_us()));
    session
        .run()
        .actions()
        .iter()
        .any(|scheduled| (scheduled.time.at_us, scheduled.time.after_steps) > (now_us, steps))
}

/// Plays until a predicate holds. Returns `None` if it never does; the inner option is the node that matched.
fn play_until(session: &mut Session, predicate: &Predicate) -> Option<Option<NodeId>> {
    if let Some(at_us) = predicate.time_us() {
        let is_near = at_us.saturating_sub(session.now_us()) <= MAX_UNTIL_US;
        let has_arrived = at_us <= session.now_us() || (is_near && session.advance(at_us, MAX_UNTIL_STEPS));
        return has_arrived.then_some(None);
    }
    let (start, until_us) = (session.step(), session.now_us().saturating_add(MAX_UNTIL_US));
    if let Some(node) = predicate.holds(session.variant(), &session.run().state_after(start), None) {
        return Some(node);
    }
    let mut from = start;
    while from < start + MAX_UNTIL_STEPS {
        if from >= session.len() && session.play_ahead(until_us, CHUNK_STEPS) == 0 {
            return None;
        }
        let last = session.len().min(from + CHUNK_STEPS);
        if let Some((step, node)) = next_match(session, predicate, from, last) {
            session.seek_step(step);
            return (session.now_us() <= until_us).then_some(node);
        }
        from = last;
    }
    None
}

/// Finds the first step in `start..=last` at which a predicate holds.
fn first_match(
    session: &Session,
    predicate: &Predicate,
    start: u64,
    last: u64,
) -> Option<(u64, Option<NodeId>)> {
    let sim_state = session.run().state_after(start);
    match predicate.holds(session.variant(), &sim_state, None) {
        Some(node) => Some((start, node)),
        None => next_match(session, predicate, start, last),
    }
}

/// Finds the first step after `from`, up to `last`, at which a predicate holds.
fn next_match(
    session: &Session,
    predicate: &Predicate,
    from: u64,
    last: u64,
) -> Option<(u64, Option<NodeId>)> {
    let mut found = None;
    let mut matcher = PredicateMatcher::new(predicate, session.variant());
    let mut first = from + 1;
    while found.is_none() && first <= last {
        let chunk_last = last.min(first + CHUNK_STEPS - 1);
        session.run().replay(first, chunk_last, |sim_state: &SimState, step| {
            if found.is_none() {
                found = matcher.holds(sim_state, Some(step)).map(|node| (step.number, node));
            }
        });
        first = chunk_last + 1;
    }
    found
}

#[cfg(test)]
mod tests {
    use super::*;

    const VALID_LESSON: &str = "\
# A comment.
story sample
title
  en: A sample
  zh: 样例
run #x:y;r1;s4

step
  until any.role = leader as L
  do crash.$L
  spot $L n2
  en: {L} goes,
    and more.
  zh: {L} 离开，
    还有更多。
  ask
    en: What now?
    zh: 现在呢？
    right
      en: One
      zh: 一
      why
        en: Because.
        zh: 因为。
    wrong
      en: Two
      zh: 二
      why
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
    fn numbers_stay_joined_to_their_units() {
        assert_eq!(join_units("39 % in 150 ms, or 11.3 s."), "39\u{a0}% in 150\u{a0}ms, or 11.3\u{a0}s.");
        assert_eq!(join_units("3 servers  see n1 spread"), "3 servers  see n1 spread");
    }

    #[test]
    fn parses_a_valid_lesson() {
        let lesson = Lesson::parse(VALID_LESSON).expect("the lesson should parse");
        assert_eq!((lesson.id.as_str(), lesson.run.to_string().as_str()), ("sample", "x:y;r1;s4"));
        assert_eq!(lesson.title.get(Lang::Zh), "样例");
        let step = &lesson.steps[0];
        assert_eq!((step.line, step.directives.len(), step.spotlight.len()), (8, 2, 2));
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
    fn errors_report_line_and_token() {
        for (from, to, line, part) in [
            ("story sample", "stroy sample", 2, "did you mean “story”?"),
            ("story sample", "story", 2, "expected story ID"),
            ("  zh: 样例\n", "", 3, "“zh:” is missing"),
            ("run #x:y;r1;s4", "run x", 6, "a run begins with lab:variant"),
            ("run #x:y;r1;s4\n", "", 37, "“run” is missing"),
            ("until any", "util any", 9, "did you mean “until”?"),
            ("until any.role = leader", "until any.role is leader", 9, "“is” does not fit"),
            ("do crash.$L", "do crush.$L", 10, "did you mean “crash”?"),
            ("do crash.$L", "do crash.$M", 10, "no “as M”"),
            ("spot $L n2", "spot L", 11, "expected spot n1"),
            ("    right\n", "    wrong\n", 16, "exactly one is right"),
            ("    wrong\n", "    worng\n", 25, "did you mean “wrong”?"),
            ("      why\n        en: No.\n        zh: 不。\n", "", 25, "“why” is missing"),
            ("within 5s", "within long", 36, "expected within 10s"),
            ("allow cut 1", "allow cut", 37, "expected allow VERB TIMES"),
            ("allow cut 1", "allow cot 1", 37, "did you mean “cut”?"),
            ("solve do cut.$L", "solve cut.$L", 38, "expected solve until"),
            ("    solve do cut.$L\n", "", 34, "“solve” is missing"),
            ("  en: End\n", "  en: End\n  en: End\n", 33, "“en:” stands twice"),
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
