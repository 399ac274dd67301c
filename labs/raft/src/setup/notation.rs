//! Reads logs as exams print them: on each line, an optional name and the entries.
//!
//! All entries are terms (`1 1 2` or `112`), or all are tuples (`(1,1)`, `1.1`, `<1,1,add>` or `1:x=3`). Anything else is refused.
//!
//! Users paste tables from many sources, and a wrong guess would answer a question that they did not ask. Most of the code
//! therefore detects text that has two readings, and says how to make it clear.

mod lines;
mod names;
mod tuples;

use faultscope_lab::i18n::excerpt;
use faultscope_practice::setup::{half_width, numbers, words};
use faultscope_practice::{Text, text};

use self::lines::{log_lines, split_line};
pub(super) use self::names::{check_names, write_name};
use self::names::{is_index_heading, is_name, unquote_names};
use self::tuples::{Tuple, has_tuples, parse_tuples, terms_of};
use super::strings;
use crate::model::initial_logs::{InitialLogs, log_from};

/// Logs with their names, which may break Raft's rules.
pub(super) struct TypedLogs {
    pub(super) initial: InitialLogs,
    /// The rows with an empty slot before an entry.
    pub(super) holes: Vec<usize>,
    /// Each row's entries, if they are tuples.
    tuples: Vec<Vec<Tuple>>,
}

impl TypedLogs {
    pub(super) fn parse(text: &str) -> Result<Self, Text> {
        let text = normalize(text);
        // A link writes logs as `1.1.2_1.1`.
        let is_link_form = text.trim().chars().all(|ch| ch.is_ascii_digit() || "._".contains(ch));
        let lines = log_lines(&text, is_link_form)?;
        let (mut labels, mut entries): (Vec<_>, Vec<_>) = lines.into_iter().map(split_line).unzip();
        remove_index_heading(&mut labels, &mut entries)?;
        if let Some(label) = labels.iter().find(|label| !label.is_empty() && !is_name(label)) {
            return Err(text!(strings::NOT_A_NAME, label = excerpt(label)));
        }
        let mut tuples = Vec::new();
        let mut holes = Vec::new();
        let logs = if has_tuples(&entries, is_link_form) {
            for line in &entries {
                let Some(parsed) = parse_tuples(line) else {
                    return Err(text!(strings::BAD_ENTRIES, line = excerpt(line)));
                };
                tuples.push(parsed);
            }
            terms_of(&tuples).ok_or_else(|| text!(strings::BAD_PAIRS))?
        } else {
            holes.extend((0..entries.len()).filter(|&row| has_hole(&entries[row])));
            check_no_words(&entries)?;
            parse_terms(&entries)?
        };
        if starts_with_numbers(&labels, &logs) && tuples.is_empty() && !is_link_form {
            return Err(text!(strings::NUMBERED_LINES));
        }
        let mut initial = InitialLogs { logs, labels, ..InitialLogs::default() };
        unquote_names(&mut initial)?;
        check_names(&initial)?;
        Ok(Self { initial, holes, tuples })
    }

    /// Returns the command of the entry at a 0-based place, if one was typed.
    pub(super) fn command(&self, row: usize, column: usize) -> Option<&str> {
        let command = &self.tuples.get(row)?.get(column)?.command;
        if command.is_empty() { None } else { Some(command) }
    }
}

/// Turns angle brackets and braces into parentheses. Arrows are replaced first, because they contain the same characters.
fn normalize(text: &str) -> String {
    let text = half_width(text).replace("<-", "←").replace("->", "→").replace(":=", "=");
    text.replace(['<', '⟨', '〈', '{'], "(").replace(['>', '⟩', '〉', '}'], ")")
}

/// Refuses a word among entries that should be terms.
fn check_no_words(entries: &[String]) -> Result<(), Text> {
    let mut all_words = entries.iter().flat_map(|line| words(line));
    match all_words.find(|word| word.starts_with(char::is_alphabetic)) {
        Some(word) => Err(text!(strings::NOT_AN_ENTRY, word = excerpt(word))),
        None => Ok(()),
    }
}

/// Removes the first row if it only numbers the columns.
fn remove_index_heading(labels: &mut Vec<String>, entries: &mut Vec<String>) -> Result<(), Text> {
    if let Some(first) = entries.get(..1).and_then(|first| parse_terms(first).ok())
        && starts_with_indexes(labels, &first)
    {
        // Under any other heading, the answers would name the wrong indexes.
        if !first[0].iter().zip(1..).all(|(&written, index)| written == index) {
            return Err(text!(strings::INDEX_LINE));
        }
        labels.remove(0);
        entries.remove(0);
    }
    Ok(())
}

/// Returns whether a log has an empty slot before an entry, as in `1 _ 2`.
fn has_hole(entries: &str) -> bool {
    entries.trim_end_matches(['_', ' ', ',']).contains('_')
}

/// Returns whether the first line is a table's heading, which counts the columns and names no server.
pub(super) fn starts_with_indexes(labels: &[String], logs: &[Vec<u64>]) -> bool {
    let ([label, others @ ..], [first, ..]) = (labels, logs) else { return false };
    let is_only_unnamed = label.is_empty() && !others.is_empty() && others.iter().all(|it| !it.is_empty());
    let is_counting = first.len() > 1 && first.windows(2).all(|pair| pair[0].checked_add(1) == Some(pair[1]));
    is_index_heading(label) || (is_only_unnamed && is_counting)
}

/// Returns whether three or more lines without names start with 1, 2, 3 and so on, which are probably the servers' numbers.
pub(super) fn starts_with_numbers(labels: &[String], logs: &[Vec<u64>]) -> bool {
    let is_numbered = logs.iter().zip(1..).all(|(log, number)| log.first() == Some(&number));
    logs.len() >= 3 && is_numbered && labels.iter().all(String::is_empty)
}

/// Parses each server's entries, such as `1 1 2` or `112`.
fn parse_terms(lines: &[String]) -> Result<Vec<Vec<u64>>, Text> {
    let mut logs = Vec::new();
    for line in lines {
        logs.push(parse_line_of_terms(line, lines)?);
    }
    // A lone `112 113 11` is probably three logs.
    if let [log] = &logs[..]
        && log.len() > 1
        && log.iter().any(|&term| term > 110)
    {
        return Err(text!(strings::SEVERAL_LISTS, line = excerpt(&lines[0])));
    }
    // If one line has an entry per digit, a term of several digits elsewhere may have been meant in the same way.
    let by_digit = lines.iter().zip(&logs).find(|(line, log)| log.len() > 1 && log.len() == line.len());
    if let Some((line, _)) = by_digit
        && let Some(term) = logs.iter().flatten().find(|&&term| term > 9)
    {
        return Err(text!(strings::MIXED_NOTATION, line = excerpt(line), term));
    }
    Ok(logs)
}

/// Parses one of `all_lines`, such as `1 1 2`, `112` or `1.1.2`.
fn parse_line_of_terms(line: &str, all_lines: &[String]) -> Result<Vec<u64>, Text> {
    // A lone `12` is two entries, unless another line shows that 12 is a term.
    let is_term = all_lines.iter().any(|other| other != line && words(other).any(|word| word == line));
    if !is_term && line.bytes().all(|byte| matches!(byte, b'1'..=b'9')) {
        return Ok(line.bytes().map(|digit| u64::from(digit - b'0')).collect());
    }
    let mut spaced = line.replace('_', " ");
    // `1..4` may be a range.
    let can_dots_separate = words(line).count() == 1 && !line.ends_with('.') && !line.contains("..");
    if can_dots_separate {
        spaced = spaced.replace('.', " ");
    }
    numbers(&spaced).map(log_from)
}
