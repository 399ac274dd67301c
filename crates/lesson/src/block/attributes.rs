//! Checks the attributes that say how an embed plays and looks.

use faultscope_lab::units::{parse_duration_us, parse_scaled};

use super::error::{BlockError, Line};
use crate::{is_lesson, strings};

/// Parses the time of a `start` or `end` attribute, such as `1.5s`.
pub fn parse_time_us(text: &str) -> Option<u64> {
    let has_unit = text.is_ascii() && text.ends_with('s');
    if has_unit || text == "0" { parse_duration_us(text) } else { None }
}

/// Checks the lines of `text` that are attributes, such as `start 2s` or `theme dark`. The last line with a keyword counts.
///
/// # Errors
/// Returns the first line whose value is invalid, or contradicts another.
pub fn check_attributes(text: &str) -> Result<(), BlockError> {
    // An indented line of a lesson belongs to a step.
    let has_steps = is_lesson(text);
    let texts = text.lines().map(|text| if has_steps { text } else { text.trim() });
    let lines: Vec<Line<'_>> = texts.zip(1..).map(|(text, number)| Line::new(number, text)).collect();
    for line in &lines {
        check_value(*line)?;
    }
    let find = |keyword: &str| lines.iter().rfind(|it| it.keyword == keyword);
    let Some(end) = find("end") else { return Ok(()) };
    let start_us = find("start").and_then(|start| parse_time_us(start.value)).unwrap_or(0);
    if parse_time_us(end.value).is_some_and(|end_us| end_us <= start_us) {
        return Err(end.refusal(strings::BLOCK_END_BEFORE_START, ""));
    }
    Ok(())
}

fn check_value(line: Line<'_>) -> Result<(), BlockError> {
    // `static/js/fault-scope.js` has the same choices, and sends a block with any other here.
    let (word, choices): (&str, &[&str]) = match line.keyword {
        "start" | "end" if parse_time_us(line.value).is_none() => {
            return Err(line.refusal(strings::BLOCK_INVALID_TIME, line.value));
        }
        "speed" if parse_scaled(line.value, 6).is_none_or(|ppm| !(1_000..=10_000_000).contains(&ppm)) => {
            return Err(line.refusal(strings::BLOCK_INVALID_SPEED, line.value));
        }
        "theme" => (line.value, &["light", "dark"]),
        "lang" => (line.value.split('-').next().unwrap_or_default(), &["en", "zh"]),
        "loading" => (line.value, &["lazy", "click"]),
        "loop" if !line.value.is_empty() => (line.value, &["true", "false"]),
        _ => return Ok(()),
    };
    if choices.contains(&word) { Ok(()) } else { Err(line.invalid_value(&|_| choices.join(" | "))) }
}
