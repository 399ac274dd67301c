//! The lines that Go and its Maelstrom library write to standard error.

/// Removes the date and time with which Go's `log` package starts a line.
fn without_timestamp(line: &str) -> &str {
    const PATTERN: &str = "0000/00/00 00:00:00 ";
    let shape = line.bytes().take(PATTERN.len()).map(|byte| if byte.is_ascii_digit() { b'0' } else { byte });
    if shape.eq(PATTERN.bytes()) { &line[PATTERN.len()..] } else { line }
}

/// Returns whether a line is the library's record of a message, which the run shows anyway.
pub(super) fn is_routine(line: &str) -> bool {
    let text = without_timestamp(line);
    let is_init = text.starts_with("Node n") && text.ends_with(" initialized");
    text != line && (is_init || text.starts_with("Sent {") || text.starts_with("Received {"))
}
