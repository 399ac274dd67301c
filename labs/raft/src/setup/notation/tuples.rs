//! Reads entries that give more than a term, such as `(1,1)`, `1.1`, `(1,1,add)` or `1:x=3`.
//!
//! Exams write an entry's index before or after its term. The order is inferred: the index is the number that counts
//! from 1 in every line.

use faultscope_practice::setup::words;
use faultscope_practice::tokens::{Token, tokens};

use crate::setup::strings;

/// Returns whether the entries, of which each log has one line, are tuples rather than terms.
pub(super) fn has_tuples(entries: &[String], is_link_form: bool) -> bool {
    // Beside other separators, a dot joins a term and an index. On a single line, `1.1 1.2` could also be two logs.
    let is_dotted = |line: &String| entries.len() > 1 && line.contains('.') && words(line).count() > 1;
    // If no line has more than one dot, `2.1` could be one entry or two.
    let has_lone_pairs =
        !is_link_form && entries.iter().map(|line| line.matches('.').count()).max() == Some(1);
    has_lone_pairs || entries.iter().any(|line| line.contains(['(', ':']) || is_dotted(line))
}

/// An entry with more than a term.
pub(super) struct Tuple {
    /// The term, and perhaps the index before or after it.
    numbers: Vec<u64>,
    /// The command in lower case, without spaces or quotes. It may be empty.
    pub(super) command: String,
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
    let is_single_item = end_of_item(&command, &[',', ';'])? == command.len();
    is_single_item.then_some(command)
}

/// Returns the position of the first separator outside parentheses, or else the length. Returns `None` if the parentheses
/// are unbalanced.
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
pub(super) fn parse_tuples(line: &str) -> Option<Vec<Tuple>> {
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
pub(super) fn terms_of(lines: &[Vec<Tuple>]) -> Option<Vec<Vec<u64>>> {
    // A single "(1, 2)" could as well be two entries.
    let is_clear = lines.iter().any(|line| line.len() > 1 || line.iter().any(|it| !it.command.is_empty()));
    if !is_clear {
        return None;
    }
    let forms = [TupleForm::Term, TupleForm::IndexAndTerm, TupleForm::TermAndIndex];
    forms.into_iter().find_map(|form| lines.iter().map(|line| terms_in_form(line, form)).collect())
}

/// Returns the terms of one log, if all of its tuples have this form and the right index.
fn terms_in_form(line: &[Tuple], form: TupleForm) -> Option<Vec<u64>> {
    let mut terms = Vec::new();
    for (tuple, index) in line.iter().zip(1..) {
        let term = match (form, &tuple.numbers[..]) {
            (TupleForm::Term, &[term]) => term,
            (TupleForm::IndexAndTerm, &[written, term]) if written == index => term,
            (TupleForm::TermAndIndex, &[term, written]) if written == index => term,
            _ => return None,
        };
        terms.push(term);
    }
    Some(terms)
}

/// Returns whether a text starts with an entry such as `1:x=3`.
pub(super) fn starts_with_command(text: &str) -> bool {
    text.split_once(':').is_some_and(|(term, rest)| {
        term.parse::<u64>().is_ok()
            && rest.trim_start_matches([' ', '"', '\'', '“']).starts_with(char::is_alphabetic)
    })
}
