//! Parses scripts, which contain one action per line.
//!
//! ```text
//! # comment
//! @153200 crash.n2
//! @400000+1restart.n2
//! @500ms do n1 put x 1      # spaces may replace dots, and times may have a unit
//! ```

use faultscope_framework::run::names::NodeNames;
use faultscope_lab::units::parse_duration_us;
use faultscope_sim::{ActionTime, MAX_ACTIONS, ScheduledAction};

/// An error in a script, with its 1-based line number.
#[derive(Debug, thiserror::Error)]
#[error("{file}:{line}: {reason}")]
pub(crate) struct ScriptError {
    file: String,
    line: usize,
    reason: String,
}

/// Parses a script. `name` identifies the file in error messages.
pub(crate) fn parse(name: &str, text: &str, nodes: &NodeNames) -> Result<Vec<ScheduledAction>, ScriptError> {
    let mut actions = Vec::new();
    for (index, line) in text.lines().enumerate() {
        let line = line.split('#').next().unwrap_or_default().trim();
        if line.is_empty() {
            continue;
        }
        let error = |reason| ScriptError { file: name.to_owned(), line: index + 1, reason };
        if actions.len() == MAX_ACTIONS {
            return Err(error(format!("the script exceeds the limit of {MAX_ACTIONS} actions")));
        }
        actions.push(parse_line(line, nodes).map_err(error)?);
    }
    Ok(actions)
}

fn parse_line(line: &str, nodes: &NodeNames) -> Result<ScheduledAction, String> {
    let rest = line
        .strip_prefix('@')
        .ok_or("expected @ followed by a time and an action, such as @153200 crash.n2")?;
    let (time, rest) = rest.split_at(time_end(rest));
    let at_us = parse_duration_us(time)
        .ok_or_else(|| format!("invalid time “{time}”; expected a time such as 153200 or 500ms"))?;
    let (after_steps, rest) = match rest.strip_prefix('+') {
        None => (0, rest),
        Some(rest) => {
            let digits = rest.bytes().take_while(u8::is_ascii_digit).count();
            let (count, rest) = rest.split_at(digits);
            let count =
                count.parse().map_err(|_| format!("invalid step count “+{count}”; expected +1, +2, …"))?;
            (count, rest)
        }
    };
    let rest = nodes.hyphenate(rest);
    let tokens: Vec<&str> = rest.split_whitespace().collect();
    let action = nodes.parse_action(&tokens.join(".")).map_err(|error| error.to_string())?;
    Ok(ScheduledAction { time: ActionTime { at_us, after_steps }, action })
}

/// Returns the end of the leading time, including its unit if whitespace or `+` follows.
fn time_end(text: &str) -> usize {
    let digits = text.bytes().take_while(u8::is_ascii_digit).count();
    let unit = text[digits..].find([' ', '\t', '+']).unwrap_or(0);
    let with_unit = digits + unit;
    if digits > 0 && parse_duration_us(&text[..with_unit]).is_some() { with_unit } else { digits }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn parses_dots_and_spaces_as_separators() {
        let text = "# faults\n@153200 crash.n2\n\n@400000+1restart.n2 # back\n@500ms do n1 put x 1\n@7\tcrash n1 1\n@2s+3 heal";
        let actions = parse("s", text, &NodeNames::default()).expect("the script should parse");
        let tokens: Vec<String> = actions.iter().map(ToString::to_string).collect();
        let expected = [
            "@153200crash.n2",
            "@400000+1restart.n2",
            "@500000do.n1.put.x.1",
            "@7crash.n1.1",
            "@2000000+3heal",
        ];
        assert_eq!(tokens, expected);
    }

    #[test]
    fn errors_include_line_and_reason() {
        for (text, expected) in [
            ("crash.n2", "s:1: expected @ followed by a time"),
            ("\n@5 crush.n2", "s:2: unknown action “crush”; did you mean “crash”?"),
            ("@5 crash.x", "s:1: expected crash.n1"),
            ("@ crash.n1", "s:1: invalid time “”"),
            ("@5+x crash.n1", "s:1: invalid step count “+”"),
            ("@99999999999999999 heal", "invalid time"),
        ] {
            let error = parse("s", text, &NodeNames::default()).expect_err(text).to_string();
            assert!(error.contains(expected), "{text}: {error}");
        }
    }
}
