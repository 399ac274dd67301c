//! The `exercise` line, which shows only one exercise of a lesson.

use faultscope_lab::i18n::{Lang, excerpt, fill};

use crate::{Lesson, strings};

/// Returns the one-based step that the line's `value` names or, if that is empty, the step of the last exercise.
///
/// # Errors
/// Returns a message that lists the steps with an exercise.
pub fn exercise_step(lesson: &Lesson, value: &str, lang: Lang) -> Result<usize, String> {
    let steps: Vec<usize> =
        (1..=lesson.steps.len()).filter(|number| lesson.steps[number - 1].goal.is_some()).collect();
    if let Some(&number) = steps.iter().rfind(|&&number| value.is_empty() || value.parse() == Ok(number)) {
        return Ok(number);
    }
    let known: Vec<String> = steps.iter().map(ToString::to_string).collect();
    let text = if known.is_empty() { strings::BLOCK_NO_EXERCISE } else { strings::BLOCK_EXERCISE_STEP };
    Err(fill!(text, lang, word = excerpt(value), known = known.join(", ")))
}
