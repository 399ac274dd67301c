//! Checks the attributes that the page reads before it opens a block.

use faultscope_lab::cli_tool::unknown_name_message;
use faultscope_practice::PracticeLink;

/// Returns whether a URL is relative, or has a scheme that `static/js/fault-scope.js` accepts and something after it.
fn is_allowed_url(url: &str) -> bool {
    url.split_once(':').filter(|(scheme, _)| !scheme.contains(['/', '?', '#'])).is_none_or(
        |(scheme, rest)| {
            ["http", "https", "file", "blob"].contains(&&*scheme.to_ascii_lowercase())
                && !rest.trim_matches('/').is_empty()
        },
    )
}

/// Splits a line into a key and a value. The key of an indented line is empty.
pub fn split_attribute(text: &str) -> (&str, &str) {
    text.split_once(char::is_whitespace).map_or((text, ""), |(key, value)| (key, value.trim()))
}

pub(crate) fn check_value(key: &str, value: &str) -> Result<(), String> {
    let (kind, expected) = match key {
        "lesson-src" | "poster" | "poster-dark" if !is_allowed_url(value) => {
            ("URL", "a path, or an http:, https:, file: or blob: URL")
        }
        "clip"
            if value != "false"
                && faultscope_lesson::LessonClip::parse_steps(value, usize::MAX).is_none() =>
        {
            ("clip", "steps such as 3 or 2-4, or nothing")
        }
        "height" if !is_height(value) => ("height", "a number of pixels such as 400"),
        _ => return Ok(()),
    };
    Err(format!("invalid {kind} “{value}”; expected {expected}"))
}

pub(crate) fn check_practice_link(fragment: &str) -> Result<(), String> {
    let link = PracticeLink::parse(fragment)
        .ok_or_else(|| format!("invalid seed in “{fragment}”; expected a whole number"))?;
    let labs = Vec::from_iter(faultscope_catalogue::LABS.iter().map(|lab| lab.id));
    let skills = Vec::from_iter(faultscope_catalogue::skills(&link.lab).iter().map(|skill| skill.id));
    match link.skill.as_deref() {
        _ if skills.is_empty() => Err(unknown_name_message("lab", &link.lab, &labs)),
        Some(skill) if faultscope_catalogue::skill(&link.lab, skill).is_none() => {
            Err(unknown_name_message("skill", skill, &skills))
        }
        _ => Ok(()),
    }
}

fn is_height(text: &str) -> bool {
    !text.starts_with(['0', '+']) && text.strip_suffix("px").unwrap_or(text).parse::<u32>().is_ok()
}
