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
    let is_named = |line: &str| !label_of(line).is_empty();
    let lines = text.split(if is_link_form { '_' } else { '\n' }).map(str::trim);
    // Without a name after it, a dash may stand for a missing entry instead of a bullet.
    let lines = lines.map(|line| line.strip_prefix("- ").filter(|rest| is_named(rest)).unwrap_or(line));
    let lines: Vec<_> = lines.filter(|line| !line.is_empty()).collect();
    if text.trim().lines().any(|line| line.trim().is_empty()) && !lines.iter().any(|line| is_named(line)) {
        return Err(text!(strings::BLANK_LINE));
    }
    for (above, line) in text.lines().zip(text.lines().skip(1)) {
        if is_named(above)
            && !is_index_heading(label_of(above))
            && !is_named(line)
            && line.starts_with([' ', '\t'])
            && words(line).any(|it| it != "0")
        {
            return Err(text!(strings::CONTINUED, line = excerpt(line.trim())));
        }
    }
    for (row, line) in lines.iter().enumerate() {
        if has_several_lists(line) {
            return Err(text!(strings::SEVERAL_LISTS, line = excerpt(line)));
        }
        // A name above other lines may be their heading.
        if has_blank_cell(line) || (line.ends_with([':', '=']) && row + 1 < lines.len()) {
            return Err(text!(strings::BLANK, line = excerpt(line)));
        }
    }
    Ok(lines)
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
    let is_grouped = |text: &str, separator: char| {
        let sizes = text.split(separator).map(|group| words(group).count()).filter(|&size| size > 0);
        sizes.clone().count() > 1 && sizes.max() > Some(1)
    };
    let (_, entries) = split_line(line);
    let joins_numbers = |it: &[u8]| matches!(it, [b'0'..=b'9', b'_', b'0'..=b'9']);
    line.split_once('[').is_some_and(|(_, rest)| is_grouped(rest, ']'))
        || !entries.contains('(') && [',', ';'].into_iter().any(|it| is_grouped(&entries, it))
        || entries.contains(' ') && entries.as_bytes().windows(3).any(joins_numbers)
}

/// Splits a line such as `S1: [1, 1, 2]` or `(a) 112` into its name, if any, and the rest.
fn split_label(line: &str) -> (&str, &str) {
    let is_word = |text: &str| text.trim_start_matches('(').starts_with(char::is_alphabetic);
    let first_word = line.split_once(char::is_whitespace).filter(|(word, _)| is_word(word));
    // A colon or an equals sign may also belong to the first entry.
    let marked = line.split_once([':', '=']).filter(|(label, _)| {
        let number = label.trim_end_matches(|ch: char| ch.is_ascii_digit()).len();
        let is_term = !line[..number].ends_with(char::is_alphabetic) && starts_with_command(&line[number..]);
        // `Server 2: empty` has no entry of term 2.
        let is_numbered = matches!(tokens(label, &[])[..], [noun, Token::Number(_)] if noun.is_noun());
        (is_numbered || !is_term) && label.matches('(').count() <= label.matches(')').count()
    });
    marked.or(first_word).unwrap_or(("", line))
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
