//! Conservative JavaScript minification that needs no parser.

/// Removes blank lines, whole-line comments and indentation, including inside multi-line string literals.
pub(crate) fn minify(script: &str) -> String {
    let lines = script.lines().map(str::trim).filter(|line| !line.is_empty() && !line.starts_with("//"));
    lines.map(|line| format!("{line}\n")).collect()
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn removes_only_comment_lines_and_whitespace() {
        let script = "// What it is.\n\n{\n  const a = 'b // c'; // why\n  // another\n}\n";
        assert_eq!(minify(script), "{\nconst a = 'b // c'; // why\n}\n");
    }
}
