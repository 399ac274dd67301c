//! Splits a text into one line per log, and each line into a name and its entries.

use faultscope_lab::i18n::excerpt;
use faultscope_practice::setup::{is_among, words};
use faultscope_practice::tokens::{Token, tokens};
use faultscope_practice::{Text, text};

use super::names::is_index_heading;
use super::tuples::starts_with_command;
use crate::setup::strings;

/// Splits a text into one line per log, and refuses layouts that could be read in several ways.
///
/// In the form of a link, such as `1.1.2_1.1`, underscores separate the logs.
pub(super) fn log_lines(text: &str, is_link_form: bool) -> Result<Vec<&str>, Text> {
    let separator = if is_link_form { '_' } else { '\n' };
    let lines: Vec<&str> = text
        .split(separator)
        .map(|line| without_bullet(line.trim()))
        .filter(|line| !line.is_empty())
        .collect();
    // Among lines without names, a blank one could be an empty log.
    let has_blank_line = text.trim().lines().any(|line| line.trim().is_empty());
    if has_blank_line && !lines.iter().any(|line| is_named(line)) {
        return Err(text!(strings::BLANK_LINE));
    }
    for (above, line) in text.lines().zip(text.lines().skip(1)) {
        if may_continue(above, line) {
            return Err(text!(strings::CONTINUED, line = excerpt(line.trim())));
        }
    }
    for (row, line) in lines.iter().enumerate() {
        if has_several_lists(line) {
            return Err(text!(strings::SEVERAL_LISTS, line = excerpt(line)));
        }
        // A name without entries, above other lines, may be their heading.
        let may_be_heading = line.ends_with([':', '=']) && row + 1 < lines.len();
        if has_blank_cell(line) || may_be_heading {
            return Err(text!(strings::BLANK, line = excerpt(line)));
        }
    }
    Ok(lines)
}

/// Removes the dash of `- S1: 1 2`. Without a name after it, a dash may stand for a missing entry instead, and stays.
fn without_bullet(line: &str) -> &str {
    match line.strip_prefix("- ") {
        Some(rest) if is_named(rest) => rest,
        _ => line,
    }
}

/// Returns whether `line` could be the rest of the named log `above` it, because it is indented and has no name.
fn may_continue(above: &str, line: &str) -> bool {
    let is_below_log = is_named(above) && !is_index_heading(label_of(above));
    let has_entries = words(line).any(|word| word != "0");
    is_below_log && !is_named(line) && line.starts_with([' ', '\t']) && has_entries
}

/// Returns whether a table's row skips a cell, as in `1,,2`.
fn has_blank_cell(line: &str) -> bool {
    let (_, entries) = split_label(line);
    let cells = entries.replace(' ', "");
    [",,", "||", "\t\t", "[]["]
        .iter()
        .any(|blank| cells.trim_matches([',', '|', '\t', '[', ']']).contains(blank))
}

/// Returns whether a line groups its numbers, as in `1 2, 1` or `[1,1] [2,1]`. The groups could be logs or entries.
fn has_several_lists(line: &str) -> bool {
    let (_, entries) = split_line(line);
    let by_brackets = line.split_once('[').is_some_and(|(_, rest)| is_grouped(rest, ']'));
    // Within parentheses, commas separate the parts of a tuple.
    let by_commas = !entries.contains('(') && (is_grouped(&entries, ',') || is_grouped(&entries, ';'));
    // As in `1 2_1 1`.
    let joins_numbers = |bytes: &[u8]| matches!(bytes, [b'0'..=b'9', b'_', b'0'..=b'9']);
    let by_underscores = entries.contains(' ') && entries.as_bytes().windows(3).any(joins_numbers);
    by_brackets || by_commas || by_underscores
}

/// Returns whether `separator` divides a text into several groups, of which at least one has several words.
fn is_grouped(text: &str, separator: char) -> bool {
    let sizes: Vec<usize> =
        text.split(separator).map(|group| words(group).count()).filter(|&size| size > 0).collect();
    sizes.len() > 1 && sizes.iter().any(|&size| size > 1)
}

/// Splits a line such as `S1: [1, 1, 2]` or `(a) 112` into its name, if any, and the rest.
fn split_label(line: &str) -> (&str, &str) {
    if let Some((label, rest)) = line.split_once([':', '='])
        && is_label(label, line)
    {
        return (label, rest);
    }
    if let Some((word, rest)) = line.split_once(char::is_whitespace)
        && word.trim_start_matches('(').starts_with(char::is_alphabetic)
    {
        return (word, rest);
    }
    ("", line)
}

/// Returns whether `start`, which is a line up to its first colon or equals sign, is a name. That sign may also belong to
/// the first entry, as in `S1 1:x=3` or `(1,x=3)`.
fn is_label(start: &str, line: &str) -> bool {
    let is_inside_tuple = start.matches('(').count() > start.matches(')').count();
    let before_digits = start.trim_end_matches(|ch: char| ch.is_ascii_digit());
    let from_digits = &line[before_digits.len()..];
    let ends_in_term = !before_digits.ends_with(char::is_alphabetic) && starts_with_command(from_digits);
    // `Server 2: empty` has no entry of term 2.
    let is_numbered_name = matches!(tokens(start, &[])[..], [noun, Token::Number(_)] if noun.is_noun());
    !is_inside_tuple && (is_numbered_name || !ends_in_term)
}

fn is_named(line: &str) -> bool {
    !label_of(line).is_empty()
}

/// Returns a line's name, which is empty if it has none.
fn label_of(line: &str) -> &str {
    let (label, _) = split_label(line.trim());
    label
}

/// Returns a line's name, and its entries without square brackets.
pub(super) fn split_line(line: &str) -> (String, String) {
    let (label, entries) = split_label(line);
    let entries = entries.replace(": ", ":").replace(['[', ']', '|'], " ");
    let entries = entries.trim().trim_end_matches(['_', ' ']);
    let is_empty = is_among(entries.trim_matches(['(', ')']), strings::EMPTY_WORDS);
    (label.trim().to_owned(), if is_empty { "0" } else { entries }.to_owned())
}
