//! What a check needs of each kind of block.

use faultscope_framework::run::session::{CursorPosition, Session};
use faultscope_lab::i18n::Lang;
use faultscope_lesson::LessonErrorKind;
use faultscope_lesson::language::condition::{Condition, Span, Topic};
use faultscope_lesson::language::moves::{Bindings, Scope};
use faultscope_scene::{Scene, Shape};

use super::marks;

/// The size at which pictures are read, in pixels: that of an embed in a column of text.
pub(super) const PICTURE_SIZE: (u32, u32) = (700, 400);

/// The reason why a check did not pass.
pub enum Failure {
    /// The check is malformed, or names something that the run does not have.
    Invalid(String),
    /// The embed does not do what the check says.
    Unmet(String),
}

impl Failure {
    pub(super) fn invalid(what: &str) -> Self {
        Self::Invalid(what.to_owned())
    }

    /// Names the instruction that failed.
    pub(super) fn at(mut self, instruction: &str) -> Self {
        let (Self::Invalid(what) | Self::Unmet(what)) = &mut self;
        *what = format!("“{instruction}”: {what}");
        self
    }
}

impl From<String> for Failure {
    fn from(what: String) -> Self {
        Self::Invalid(what)
    }
}

impl From<LessonErrorKind> for Failure {
    fn from(kind: LessonErrorKind) -> Self {
        match kind {
            LessonErrorKind::NotReached(..) | LessonErrorKind::Refused(_) => {
                Self::Unmet(kind.message(Lang::En))
            }
            _ => Self::Invalid(kind.message(Lang::En)),
        }
    }
}

/// An embed that a simulated reader uses, in English.
pub(super) trait Subject {
    /// Makes a move. The error lists the valid choices.
    fn act(&mut self, verb: &str, argument: &str) -> Result<(), Failure>;

    /// Waits until the effects of the moves have been shown.
    fn wait_for_rest(&mut self) -> Result<(), String> {
        Ok(())
    }

    /// Waits until the picture of the run with this zero-based index contains `words` or, after `draws`, such a mark.
    fn watch(&mut self, _side: usize, _words: &str) -> Result<(), Failure> {
        Err(Failure::invalid("only a figure can be watched; use “shows”"))
    }

    /// Returns the argument of `draws` with ids in place of the names of nodes, in the run with this zero-based index.
    fn resolve_marks(&self, _side: usize, query: &str) -> Result<String, String> {
        marks::without_nodes(query)
    }

    /// Returns what the reader sees of each run.
    fn views(&self) -> Vec<View>;

    /// Tests the argument of `assert` in the run with this zero-based index.
    fn holds(&mut self, side: usize, predicate: &str) -> Result<bool, Failure>;
}

/// What the reader sees of one run.
pub(super) struct View {
    /// The sentences since the latest move, in order.
    pub(super) sentences: Vec<String>,
    /// The texts of the picture.
    pub(super) labels: Vec<String>,
    /// The descriptions of its other marks.
    pub(super) marks: Vec<String>,
}

impl View {
    pub(super) fn new(sentences: Vec<String>, scene: &Scene) -> Self {
        let labels = scene.marks().filter_map(|mark| match &mark.shape {
            Shape::Text(text) => Some(text.content.to_string()),
            _ => None,
        });
        Self { sentences, labels: labels.collect(), marks: marks::describe_all(scene) }
    }
}

/// Where a check started in a run, and the names that it has bound since.
pub(super) struct Context {
    start: CursorPosition,
    /// The number of actions before the start.
    start_actions: usize,
    pub(super) scope: Scope,
    pub(super) bindings: Bindings,
}

impl Context {
    /// Starts a check at the session's cursor.
    pub(super) fn new(session: &Session) -> Self {
        Self {
            start: session.cursor_position(),
            start_actions: session.state().actions_applied(),
            scope: Scope::default(),
            bindings: Bindings::new(),
        }
    }

    /// Tests conditions on the steps from the start to the session's cursor.
    pub(super) fn holds(&mut self, session: &Session, text: &str) -> Result<bool, Failure> {
        self.scope.update_names(session);
        // A check has no other way to ask about several things at one step.
        let conditions = if matches!(text.split(' ').next(), Some("once" | "never" | "")) {
            vec![Condition::parse(text, Topic::Span, &mut self.scope)?]
        } else {
            Condition::parse_all(text, Topic::Span, &mut self.scope)?
        };
        conditions.iter().try_for_each(|condition| condition.validate(session))?;
        let (run, state) = (session.run(), session.state());
        // Another variant or setting takes a different number of steps to reach the start's time.
        let earlier_steps = self.start.now_us.checked_sub(1).map_or(0, |at_us| run.steps_until(at_us));
        let start_step = self.start.step.clamp(earlier_steps, run.steps_until(self.start.now_us));
        let moves = run.actions().get(self.start_actions..state.actions_applied()).unwrap_or_default();
        for condition in conditions {
            condition.validate_now(session, &self.bindings)?;
            let span = Span { session, run, state, start_step, moves, bindings: self.bindings.clone() };
            let Some(bindings) = span.test(&[condition]) else { return Ok(false) };
            self.bindings = bindings;
        }
        Ok(true)
    }
}

/// Returns the option with a label, or else an error that lists the labels.
pub(super) fn choose<T>(label: &str, mut options: Vec<(String, T)>) -> Result<T, String> {
    match options.iter().position(|(known, _)| known == label) {
        Some(index) => Ok(options.swap_remove(index).1),
        None if options.is_empty() => Err("the block offers nothing of this kind".to_owned()),
        None => Err(format!(
            "expected one of: {}",
            Vec::from_iter(options.into_iter().map(|it| it.0)).join(" | ")
        )),
    }
}

/// Returns whether `text` contains `words` other than within a longer word or number.
pub(super) fn contains_words(text: &str, words: &str) -> bool {
    let (text, is_word) = (text.replace('\u{a0}', " "), |ch: char| ch.is_ascii_alphanumeric());
    let is_joined = |left: &str, right: &str| left.ends_with(is_word) && right.starts_with(is_word);
    !words.is_empty()
        && text
            .match_indices(words)
            .any(|(at, _)| !is_joined(&text[..at], words) && !is_joined(words, &text[at + words.len()..]))
}
