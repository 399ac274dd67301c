//! The parts of parsing that all input files share. `path` only names a file in errors.

use faultscope_lab::cli_tool::ToolError;

/// A non-blank input line, with its `path:line` location for errors.
pub(super) struct InputLine<'a> {
    text: &'a str,
    location: String,
}

impl InputLine<'_> {
    fn error(&self, reason: &str) -> ToolError {
        ToolError::Input(format!("{}: {reason}", self.location))
    }
}

/// Returns the non-blank lines of a file, ignoring a byte order mark and rejecting control characters.
pub(super) fn input_lines<'a>(path: &str, text: &'a str) -> Result<Vec<InputLine<'a>>, ToolError> {
    let text = text.strip_prefix('\u{feff}').unwrap_or(text);
    let lines = (1..).zip(text.lines().map(str::trim)).filter(|(_, text)| !text.is_empty());
    let lines: Vec<InputLine<'a>> =
        lines.map(|(number, text)| InputLine { text, location: format!("{path}:{number}") }).collect();
    let is_control = |ch: char| ch.is_control() && ch != '\t';
    match lines.iter().find(|line| line.text.contains(is_control)) {
        Some(line) => Err(line.error("unexpected control character; expected one name per line")),
        None => Ok(lines),
    }
}

/// Parses one key per line. Lines that start with `# ` are comments.
pub(super) fn parse_keys(path: &str, text: &str) -> Result<Vec<String>, ToolError> {
    let mut keys = Vec::new();
    for line in input_lines(path, text)? {
        if line.text == "#" || line.text.starts_with("# ") {
            continue;
        }
        if line.text.starts_with('#') {
            return Err(line.error("ambiguous “#”; write “\\#” for a key or “# ” for a comment"));
        }
        if line.text.contains('\t') {
            return Err(line.error("unexpected tab; expected one key per line"));
        }
        let key = if line.text.starts_with("\\#") { &line.text[1..] } else { line.text };
        keys.push(key.to_owned());
    }
    if keys.is_empty() { Err(ToolError::Input(format!("{path}: no keys found"))) } else { Ok(keys) }
}
