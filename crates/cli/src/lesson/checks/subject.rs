//! What a check needs of each kind of block.

use faultscope_framework::run::session::CursorPosition;
use faultscope_scene::{Scene, Shape};

use super::marks;
use crate::prelude::*;

/// The size at which pictures are read, in pixels: that of an embed in a column of text.
pub(super) const PICTURE_SIZE: (u32, u32) = (700, 400);

/// An embed that a simulated reader uses, in English.
pub(super) trait Subject {
    /// Makes a move. The error lists the valid choices.
    fn act(&mut self, verb: &str, argument: &str) -> Result<(), String>;

    /// Waits until the effects of the moves have been shown.
    fn wait_for_rest(&mut self) -> Result<(), String> {
        Ok(())
    }

    /// Waits until the picture of the run with this zero-based index contains `words` or, after `draws`, such a mark.
    fn watch(&mut self, _side: usize, _words: &str) -> Result<(), String> {
        Err("only a figure can be watched; use “shows”".to_owned())
    }

    /// Returns what the reader sees of each run.
    fn views(&self) -> Vec<View>;

    /// Tests the argument of `assert` in the run with this zero-based index.
    fn holds(&self, side: usize, predicate: &str) -> Result<bool, String>;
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

/// Tests a lesson's predicate at a session's cursor or, after `once` or `never`, at each step from `start` to there.
pub(super) fn holds_in(session: &Session, start: CursorPosition, text: &str) -> Result<bool, String> {
    let parse = |text| session.parse_predicate(text).map_err(|error| error.message(Lang::En));
    let Some((quantifier @ ("once" | "never"), text)) = text.split_once(' ') else {
        return Ok(parse(text)?.holds(session, session.state(), None).is_some());
    };
    let (predicate, run) = (parse(text)?, session.run());
    // `never` would otherwise hold for any misspelling. The types of a user's program are not known in advance.
    for name in predicate.message_types().filter(|_| !session.traits().is_untested) {
        choose(name, session.lab().kinds.iter().map(|it| (it.name.to_owned(), ())).collect())?;
    }
    // Another variant or setting takes a different number of steps to reach the start's time.
    let earlier_steps = start.now_us.checked_sub(1).map_or(0, |at_us| run.steps_until(at_us));
    let first = start.step.clamp(earlier_steps, run.steps_until(start.now_us));
    let mut has_held = predicate.holds(session, &run.state_after(first), None).is_some();
    run.replay(first + 1, session.step(), |state, step| {
        has_held = has_held || predicate.holds(session, state, Some(step)).is_some();
    });
    Ok(has_held == (quantifier == "once"))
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
