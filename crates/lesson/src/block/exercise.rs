//! The `exercise` line, which shows only one exercise of a lesson.

use faultscope_lab::i18n::{Lang, excerpt, fill};

use crate::{Lesson, strings};

/// Returns the one-based step that the line's `value` names or, if that is empty, the step of the last exercise.
///
/// # Errors
/// Returns a message that lists the steps with an exercise.
pub fn exercise_step(lesson: &Lesson, value: &str, lang: Lang) -> Result<usize, String> {
    let steps = (1..=lesson.steps.len()).filter(|number| lesson.steps[number - 1].goal.is_some());
    let found = steps.clone().rfind(|number| value.is_empty() || value.parse() == Ok(*number));
    found.ok_or_else(|| {
        let known = steps.map(|number| number.to_string()).collect::<Vec<_>>().join(", ");
        let text = if known.is_empty() { strings::BLOCK_NO_EXERCISE } else { strings::BLOCK_EXERCISE_STEP };
        fill!(text, lang, word = excerpt(value), known)
    })
}
