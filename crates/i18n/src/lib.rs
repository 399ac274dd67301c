//! A parser for the indentation-based format of lessons and string catalogues, and a build-time code
//! generator for the catalogues.
//!
//! A line's children are indented deeper than it. Blank lines and lines that start with `#` are ignored. The
//! crate has no dependencies. See [`codegen`] for the catalogue format.

pub mod codegen;
pub mod locales;

/// A line and its indented children.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Entry<'a> {
    /// The 1-based line number.
    pub line: usize,
    /// The first word of the line.
    pub keyword: &'a str,
    /// The remainder of the line, trimmed.
    pub rest: &'a str,
    /// The lines indented under this one.
    pub children: Vec<Self>,
    indent: usize,
}

impl<'a> Entry<'a> {
    fn new(line: usize, text: &'a str) -> Self {
        let indent = text.len() - text.trim_start_matches(' ').len();
        let text = text.trim();
        let (keyword, rest) = text.split_once(char::is_whitespace).unwrap_or((text, ""));
        Self { line, keyword, rest: rest.trim(), children: Vec::new(), indent }
    }

    /// Returns the remainder of the line joined with its continuation lines.
    pub fn text(&self) -> String {
        let mut text = self.rest.to_owned();
        self.append_children(&mut text);
        text
    }

    fn append_children(&self, text: &mut String) {
        for child in &self.children {
            for part in [child.keyword, child.rest].into_iter().filter(|part| !part.is_empty()) {
                // Chinese has no spaces between words, so a line break must not add one.
                let is_wide = |ch: char| !ch.is_ascii();
                let joins =
                    text.chars().next_back().is_none_or(is_wide) && part.chars().next().is_some_and(is_wide);
                if !text.is_empty() && !joins {
                    text.push(' ');
                }
                text.push_str(part);
            }
            child.append_children(text);
        }
    }
}

/// Parses text into a tree by indentation.
///
/// # Errors
/// Returns the number of the first line whose indentation is inconsistent or contains a tab.
pub fn parse(text: &str) -> Result<Vec<Entry<'_>>, usize> {
    // The entries that can still get children, outermost first. The first is a synthetic root.
    let mut stack = vec![Entry::new(0, "")];
    for (index, line) in text.lines().enumerate() {
        let trimmed = line.trim();
        if trimmed.is_empty() || trimmed.starts_with('#') {
            continue;
        }
        let entry = Entry::new(index + 1, line);
        let is_misplaced = |parent: &Entry<'_>| match parent.children.first() {
            Some(first) => first.indent != entry.indent,
            None => parent.line == 0 && entry.indent != 0,
        };
        while stack.len() > 1 && stack.last().is_some_and(|last| last.indent >= entry.indent) {
            close_last(&mut stack);
        }
        let starts_with_tab = line[entry.indent..].starts_with(char::is_whitespace);
        if starts_with_tab || stack.last().is_none_or(is_misplaced) {
            return Err(entry.line);
        }
        stack.push(entry);
    }
    while stack.len() > 1 {
        close_last(&mut stack);
    }
    Ok(stack.pop().map(|root| root.children).unwrap_or_default())
}

fn close_last(stack: &mut Vec<Entry<'_>>) {
    if let Some(done) = stack.pop()
        && let Some(parent) = stack.last_mut()
    {
        parent.children.push(done);
    }
}
