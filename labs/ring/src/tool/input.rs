//! The parts of parsing that all input files share. `path` only names a file in errors.

use faultscope_lab::cli_tool::{ToolError, unknown_name_message};

/// A non-blank input line, with its `path:line` location for errors.
pub(super) struct InputLine<'a> {
    pub(super) text: &'a str,
    location: String,
}

impl<'a> InputLine<'a> {
    pub(super) fn error(&self, reason: &str) -> ToolError {
        ToolError::Input(format!("{}: {reason}", self.location))
    }

    /// Returns the line of a proxy's config without its `#` comment.
    pub(super) fn without_comment(&self) -> &'a str {
        self.text.split('#').next().unwrap_or_default()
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

/// Returns the one of a config's named `pools` that `--pool` selects, or the only one. `kind` is the program's word
/// for a pool.
pub(super) fn select_pool<T>(
    path: &str,
    kind: &str,
    pools: Vec<(&str, T)>,
    name: Option<&str>,
) -> Result<T, ToolError> {
    let names: Vec<&str> = pools.iter().map(|(name, _)| *name).collect();
    let is_selected = |known: &str| name.map_or(names.len() == 1, |name| name == known);
    pools.into_iter().find(|(known, _)| is_selected(known)).map(|(_, pool)| pool).ok_or_else(|| {
        let reason = match name {
            _ if names.is_empty() => format!("no {kind} found"),
            Some(name) => unknown_name_message(kind, name, &names),
            None => format!("there are several {kind}s ({}); choose one with --pool", names.join(", ")),
        };
        ToolError::Input(format!("{path}: {reason}"))
    })
}
