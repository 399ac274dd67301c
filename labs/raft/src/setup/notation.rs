//! Reads logs as exams print them: on each line, an optional name and the entries.
//!
//! All entries are terms (`1 1 2` or `112`), or all are tuples (`(1,1)`, `1.1`, `<1,1,add>` or `1:x=3`). Anything else is refused.

use faultscope_lab::i18n::excerpt;
use faultscope_lab::spec_names::MAX_NODE_NAME_CHARS;
use faultscope_practice::setup::{half_width, is_among, numbers, words};
use faultscope_practice::tokens::{Token, check_ids, is_ordinary_word, tokens};
use faultscope_practice::{Text, text};
use faultscope_protocol::raft::InitialState;

use super::strings;
use crate::model::initial_logs::{InitialLogs, bare_name, log_from};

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
        let text = half_width(text).replace("<-", "←").replace("->", "→").replace(":=", "=");
        let text = text.replace(['<', '⟨', '〈', '{'], "(").replace(['>', '⟩', '〉', '}'], ")");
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
                tuples.push(
                    parse_tuples(line).ok_or_else(|| text!(strings::BAD_ENTRIES, line = excerpt(line)))?,
                );
            }
            terms_of(&tuples).ok_or_else(|| text!(strings::BAD_PAIRS))?
        } else {
            holes.extend((0..entries.len()).filter(|&row| has_hole(&entries[row])));
            let mut all_words = entries.iter().flat_map(|line| words(line));
            if let Some(word) = all_words.find(|it| it.starts_with(char::is_alphabetic)) {
                return Err(text!(strings::NOT_AN_ENTRY, word = excerpt(word)));
            }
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

/// Splits a text into one line per log, and refuses layouts that could be read in several ways.
///
/// In the form of a link, such as `1.1.2_1.1`, underscores separate the logs.
fn log_lines(text: &str, is_link_form: bool) -> Result<Vec<&str>, Text> {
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

/// Returns whether the entries, of which each log has one line, are tuples rather than terms.
fn has_tuples(entries: &[String], is_link_form: bool) -> bool {
    // Beside other separators, a dot joins a term and an index. On a single line, `1.1 1.2` could also be two logs.
    let is_dotted = |line: &String| entries.len() > 1 && line.contains('.') && words(line).count() > 1;
    // If no line has more than one dot, `2.1` could be one entry or two.
    let has_lone_pairs =
        !is_link_form && entries.iter().map(|line| line.matches('.').count()).max() == Some(1);
    has_lone_pairs || entries.iter().any(|line| line.contains(['(', ':']) || is_dotted(line))
}

/// Returns whether a log has an empty slot before an entry, as in `1 _ 2`.
fn has_hole(entries: &str) -> bool {
    entries.trim_end_matches(['_', ' ', ',']).contains('_')
}

/// Removes the quotation marks around names, and checks the names that have none.
fn unquote_names(initial: &mut InitialLogs) -> Result<(), Text> {
    let mut unquoted = Vec::new();
    for row in 0..initial.logs.len().min(InitialState::MAX_SERVERS) {
        match tokens(&initial.name(row), &[])[..] {
            [Token::Quoted(name)] => name.clone_into(&mut initial.labels[row]),
            _ => unquoted.push(initial.name(row)),
        }
    }
    check_ids(&unquoted)
}

/// Refuses a name that a run cannot hold, or that is repeated, as in `Server 2 1 1`.
pub(super) fn check_names(initial: &InitialLogs) -> Result<(), Text> {
    let mut seen = Vec::new();
    for name in (0..initial.logs.len()).take(InitialState::MAX_SERVERS).map(|row| initial.name(row)) {
        if name.chars().count() > MAX_NODE_NAME_CHARS {
            return Err(text!(strings::LONG_NAME, label = excerpt(&name), max = MAX_NODE_NAME_CHARS));
        }
        if seen.contains(&bare_name(&name)) {
            return Err(text!(strings::REPEATED_NAME, label = excerpt(&name)));
        }
        seen.push(bare_name(&name));
    }
    Ok(())
}

/// Returns whether a label names one server, as `S2`, `(b)`, `2`, `Server 2`, `Follower (b)` and `"any text"` do.
fn is_name(label: &str) -> bool {
    let is_id =
        |id: &str| id.chars().count() == 1 || id.len() <= 3 && id.ends_with(|ch: char| ch.is_ascii_digit());
    let is_one = match tokens(label, &[])[..] {
        [Token::Word(_) | Token::Quoted(_)] => true,
        [Token::Number(id)] | [Token::Word(id) | Token::Number(id), Token::Close] => is_id(id),
        [noun, Token::Word(id) | Token::Number(id)] => noun.is_noun() && is_id(id),
        // The number in `Leader (8)` is probably a term.
        [noun, Token::Open, Token::Word(id), Token::Close] => noun.is_noun() && is_id(id),
        _ => false,
    };
    is_one && !bare_name(label).is_empty()
}

/// Returns whether a label is a heading such as `Index` or `log index`.
fn is_index_heading(label: &str) -> bool {
    matches!(tokens(label, &[])[..], [word] | [Token::Word("log" | "Log"), word] if word.is(strings::INDEX_WORDS))
}

/// Writes a name so that [`TypedLogs::parse`] accepts it.
pub(super) fn write_name(name: &str) -> String {
    if is_name(name) && !is_ordinary_word(name) { name.to_owned() } else { format!("\"{name}\"") }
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
    let parse = |line: &String| {
        // A lone `12` is two entries, unless another line shows that 12 is a term.
        let is_term = lines.iter().any(|other| other != line && words(other).any(|word| word == line));
        if !is_term && line.bytes().all(|byte| matches!(byte, b'1'..=b'9')) {
            return Ok(line.bytes().map(|digit| u64::from(digit - b'0')).collect());
        }
        let dot = if words(line).count() == 1 && !line.ends_with('.') { '.' } else { ' ' };
        numbers(&line.replace(['_', dot], " ")).map(log_from)
    };
    let logs = lines.iter().map(parse).collect::<Result<Vec<Vec<u64>>, Text>>()?;
    let compact = lines.iter().zip(&logs).find(|(line, log)| log.len() > 1 && log.len() == line.len());
    let large = logs.iter().flatten().find(|&&term| term > 9);
    // A lone `112 113 11` is probably three logs.
    if let [log] = &logs[..]
        && log.len() > 1
        && log.iter().any(|&term| term > 110)
    {
        return Err(text!(strings::SEVERAL_LISTS, line = excerpt(&lines[0])));
    }
    match compact.zip(large) {
        Some(((line, _), term)) => Err(text!(strings::MIXED_NOTATION, line = excerpt(line), term)),
        None => Ok(logs),
    }
}

/// An entry with more than a term.
struct Tuple {
    /// The term, and perhaps the index before or after it.
    numbers: Vec<u64>,
    /// The command in lower case, without spaces or quotes. It may be empty.
    command: String,
}

impl Tuple {
    /// Parses `1,2`, `1,2,add` or `1:x=3`.
    fn parse(text: &str) -> Option<Self> {
        let text = text.replace(['"', '\'', '“', '”'], "").to_lowercase();
        let all = tokens(&text, &[strings::TERM_WORD, strings::INDEX_WORDS]);
        let mut numbers = Vec::new();
        let mut rest = &all[..];
        while let [Token::Number(written), after @ ..] = rest {
            for number in written.split('.') {
                numbers.push(number.parse().ok()?);
            }
            rest = match after {
                [Token::Colon | Token::Other(',' | ';'), after @ ..] => after,
                _ => after,
            };
        }
        Some(Self { numbers, command: read_command(rest)? })
    }
}

/// Reads a command such as `add`, `x=3` or `put(k, 2)`, or none, and returns it in one spelling.
///
/// In `1:t2`, `(1, term 2)` and `(1, add, 2)`, the first number is probably no term, so those are not commands.
fn read_command(all: &[Token<'_>]) -> Option<String> {
    let is_label = |token: &Token<'_>| token.is(strings::TERM_WORD) || token.is(strings::INDEX_WORDS);
    let is_term = |word: &str| word.strip_prefix('t').is_some_and(|rest| rest.parse::<u64>().is_ok());
    match all {
        [] => {}
        [Token::Word(name), ..] if !is_term(name) && !all.iter().any(is_label) => {}
        _ => return None,
    }
    let spell = |token: &Token<'_>| match token {
        Token::Colon | Token::Other('←') => "=".to_owned(),
        other => other.text(),
    };
    let command: String = all.iter().map(spell).collect();
    (end_of_item(&command, &[',', ';'])? == command.len()).then_some(command)
}

/// Returns the position of the first separator outside parentheses, or else the length. Returns `None` if they do not match.
fn end_of_item(text: &str, separators: &[char]) -> Option<usize> {
    let mut depth = 0_usize;
    for (position, ch) in text.char_indices() {
        match ch {
            _ if depth == 0 && separators.contains(&ch) => return Some(position),
            '(' => depth += 1,
            ')' => depth = depth.checked_sub(1)?,
            _ => {}
        }
    }
    (depth == 0).then_some(text.len())
}

/// Parses a server's entries, such as `(1,1) (2,1)` or `1:add 1:put(x,3)`.
fn parse_tuples(line: &str) -> Option<Vec<Tuple>> {
    const SEPARATORS: [char; 3] = [' ', '\t', ','];
    let line = line.replace(")(", ") (");
    let mut rest = if line == "0" { "" } else { line.as_str() };
    let mut tuples = Vec::new();
    while !rest.is_empty() {
        let (item, after) = rest.split_at(end_of_item(rest, &SEPARATORS)?);
        let is_pair = item.split_once('.').is_some_and(|(_, second)| second.parse::<u64>().is_ok());
        let content = match item.strip_prefix('(').and_then(|it| it.strip_suffix(')')) {
            Some(inner) => inner,
            None if is_pair || starts_with_command(item) => item,
            None => return None,
        };
        tuples.push(Tuple::parse(content)?);
        rest = after.trim_start_matches(SEPARATORS);
    }
    Some(tuples)
}

/// Which numbers a tuple has, and in which order.
#[derive(Clone, Copy)]
enum TupleForm {
    Term,
    IndexAndTerm,
    TermAndIndex,
}

/// Returns the terms of tuples that all have one form. An index is the number that counts from 1 in every line.
fn terms_of(lines: &[Vec<Tuple>]) -> Option<Vec<Vec<u64>>> {
    // A single "(1, 2)" could as well be two entries.
    let is_clear = lines.iter().any(|line| line.len() > 1 || line.iter().any(|it| !it.command.is_empty()));
    if !is_clear {
        return None;
    }
    [TupleForm::Term, TupleForm::IndexAndTerm, TupleForm::TermAndIndex].into_iter().find_map(|form| {
        let term = |(tuple, index): (&Tuple, u64)| match (form, &tuple.numbers[..]) {
            (TupleForm::Term, &[term]) => Some(term),
            (TupleForm::IndexAndTerm, &[written, term]) | (TupleForm::TermAndIndex, &[term, written])
                if written == index =>
            {
                Some(term)
            }
            _ => None,
        };
        lines.iter().map(|line| line.iter().zip(1..).map(term).collect::<Option<Vec<u64>>>()).collect()
    })
}

/// Returns whether a text starts with an entry such as `1:x=3`.
fn starts_with_command(text: &str) -> bool {
    text.split_once(':').is_some_and(|(term, rest)| {
        term.parse::<u64>().is_ok()
            && rest.trim_start_matches([' ', '"', '\'', '“']).starts_with(char::is_alphabetic)
    })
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
fn split_line(line: &str) -> (String, String) {
    let (label, entries) = split_label(line);
    let entries = entries.replace(": ", ":").replace(['[', ']', '|'], " ");
    let entries = entries.trim().trim_end_matches(['_', ' ']);
    let is_empty = is_among(entries.trim_matches(['(', ')']), strings::EMPTY_WORDS);
    (label.trim().to_owned(), if is_empty { "0" } else { entries }.to_owned())
}
