//! Reads the servers and their election timeouts, such as `A 150, B down, C 100-300`, or just `150 200 300`.

use std::ops::RangeInclusive;

use faultscope_lab::i18n::excerpt;
use faultscope_practice::prelude::*;
use faultscope_practice::setup::{check_not_a_table, is_among, listed, phrases, time_us, timed_items};
use faultscope_practice::tokens::{Token, check_ids, tokens, unreadable, without_heading};
use faultscope_protocol::raft::InitialState;

use super::{KEYWORDS, format_ms, read_time_us};
use crate::model::initial_logs::{InitialLogs, server_at};
use crate::setup::notation::check_names;
use crate::setup::strings;

/// When a server's election timer fires.
#[derive(Clone, PartialEq, Eq)]
pub(in crate::setup::times) enum Timeout {
    /// After this many microseconds.
    After(u64),
    /// After any number of microseconds in this range.
    Within(RangeInclusive<u64>),
    Never,
    /// The server is down.
    Down,
}

/// The typed servers. They are known by their 0-based rows.
#[derive(Clone, Default)]
pub(in crate::setup::times) struct Servers {
    /// Their names, with empty logs.
    pub(in crate::setup::times) initial: InitialLogs,
    pub(in crate::setup::times) timeouts: Vec<Timeout>,
}

/// Reads `150`, `down`, `never` or a range. Returns `None` for any other tokens.
fn read_timeout(value: &[Token<'_>]) -> Result<Option<Timeout>, Text> {
    let is_range_sign =
        |token: &Token<'_>| matches!(token, Token::Dash | Token::Other('~') | Token::Word("to"));
    if let Some(middle) = value.iter().position(is_range_sign) {
        return read_range(&value[..middle], &value[middle + 1..]);
    }
    Ok(match value {
        [word] if word.is(strings::TIMEOUT_DOWN) => Some(Timeout::Down),
        [word] if word.is(strings::TIMEOUT_NEVER) => Some(Timeout::Never),
        time => read_time_us(time)?.map(Timeout::After),
    })
}

/// Reads the two ends of a range, which must ascend.
fn read_range<'a>(low: &[Token<'a>], high: &[Token<'a>]) -> Result<Option<Timeout>, Text> {
    let mut low = low.to_vec();
    // In `0.1-0.3 s` and `0.1-0.3s`, the unit applies to both ends.
    if let [Token::Number(low_number)] = low[..]
        && !low_number.ends_with(char::is_alphabetic)
        && let [Token::Number(high_number), after @ ..] = high
    {
        let attached_unit = high_number.trim_start_matches(|ch: char| !ch.is_alphabetic());
        if !attached_unit.is_empty() {
            low.push(Token::Word(attached_unit));
        } else if let Some(&unit) = after.first() {
            low.push(unit);
        }
    }
    Ok(match (read_time_us(&low)?, read_time_us(high)?) {
        (Some(low_us), Some(high_us)) if low_us < high_us => Some(Timeout::Within(low_us..=high_us)),
        _ => None,
    })
}

/// Reads the name at the start of `all`, and returns it with the tokens that follow. `Server 2` is `S2`.
fn read_name<'a>(all: &'a [Token<'a>]) -> Option<(String, &'a [Token<'a>])> {
    match all {
        // `others 300` names no single server.
        [word, ..] if word.is(strings::GROUP_WORDS) => None,
        // `Server 2 150`
        [noun, Token::Number(number), rest @ ..]
            if noun.is_noun() && number.parse::<u8>().is_ok() && starts_value(rest) =>
        {
            Some((format!("S{number}"), rest))
        }
        // `Server A 150`
        [noun, word @ Token::Word(name), rest @ ..]
            if noun.is_noun() && !rest.is_empty() && !word.is(strings::TIMEOUT_WORDS) =>
        {
            Some(((*name).to_owned(), rest))
        }
        // `A 150`
        [Token::Word(name) | Token::Quoted(name), rest @ ..] => Some(((*name).to_owned(), rest)),
        // `2 150`, but not `2 s`
        [Token::Number(name), rest @ ..] if name.len() == 1 && starts_value(rest) => {
            Some(((*name).to_owned(), rest))
        }
        _ => None,
    }
}

/// Returns whether the tokens after a number begin something new, and are not its unit.
fn starts_value(rest: &[Token<'_>]) -> bool {
    match rest.first() {
        // A word is a unit if it makes a time out of a number.
        Some(Token::Word(word)) => time_us(&format!("1{word}")).is_err(),
        Some(_) => true,
        None => false,
    }
}

/// Removes the separators before a timeout and the brackets around it. `entry` is the text that the tokens come from.
fn bare_value<'a>(value: &'a [Token<'a>], entry: &str) -> &'a [Token<'a>] {
    let is_separator = |token: &&Token<'_>| **token == Token::Colon || token.is(strings::TIMEOUT_WORDS);
    let value = &value[value.iter().take_while(is_separator).count()..];
    // `A > 150` could be a comparison.
    let value = match value {
        [Token::Arrow, value @ ..] if entry.contains("->") || entry.contains('→') => value,
        value => value,
    };
    let [Token::Open, inner @ .., Token::Close] = value else { return value };
    // Several numbers in brackets are no single timeout.
    let is_number_list = inner.len() != 1 && inner.iter().all(|token| matches!(token, Token::Number(_)));
    if is_number_list { value } else { inner }
}

/// Returns whether a text lists only timeouts, without names. `words` is that text split at every separator, and `entries`
/// is the same text without the splits at spaces.
fn has_no_names(text: &str, words: &[String], entries: &[String]) -> bool {
    let is_value = |word: &String| {
        is_among(word, strings::TIMEOUT_DOWN)
            || is_among(word, strings::TIMEOUT_NEVER)
            || time_us(word).is_ok()
    };
    // `150 300` and `150, 300` are values alone, whereas `1 150, 2 300` has names.
    let has_ellipsis = text.contains("..") || text.contains('…');
    words.iter().all(is_value) && (entries.len() == 1 || has_ellipsis || words.len() == entries.len())
}

impl Servers {
    pub(in crate::setup::times) fn parse(text: &str) -> Result<Self, Text> {
        let text = without_heading(text);
        let words = timed_items(text)?;
        let entries = phrases(text)?;
        let is_bare = has_no_names(text, &words, &entries);
        let mut servers = Self::default();
        let mut unquoted = Vec::new();
        let entries = if is_bare { words } else { entries };
        for (row, entry) in entries.iter().enumerate() {
            let malformed = || unreadable(entry, strings::TIMEOUTS_HELP);
            let all = tokens(entry, &KEYWORDS);
            let (name, value) = if is_bare {
                if row == InitialState::MAX_SERVERS {
                    return Err(text!(strings::SERVER_COUNT));
                }
                (server_at(row).to_string(), &all[..])
            } else {
                read_name(&all).ok_or_else(malformed)?
            };
            let value = bare_value(value, entry);
            servers.timeouts.push(read_timeout(value)?.ok_or_else(malformed)?);
            if servers.row(&name).is_ok() {
                return Err(text!(strings::REPEATED_NAME, label = excerpt(&name)));
            }
            if !matches!(all[0], Token::Quoted(_)) {
                unquoted.push(name.clone());
            }
            servers.initial.labels.push(name);
            servers.initial.logs.push(Vec::new());
        }
        if is_bare {
            check_not_a_table(text)?;
        }
        servers.check_counts()?;
        check_ids(&unquoted)?;
        check_names(&servers.initial)?;
        Ok(servers)
    }

    /// Checks the number of servers, that at least one has a timeout, and that at most one has a range.
    fn check_counts(&self) -> Result<(), Text> {
        let has_timeout = self.timeouts.iter().any(|it| matches!(it, Timeout::After(_) | Timeout::Within(_)));
        if self.initial.check_logs().is_err() || !has_timeout {
            return Err(text!(strings::SERVER_COUNT));
        }
        if self.timeouts.iter().filter(|it| matches!(it, Timeout::Within(_))).count() > 1 {
            return Err(text!(strings::SEVERAL_RANGES));
        }
        Ok(())
    }

    pub(super) fn row(&self, name: &str) -> Result<usize, Text> {
        let row = self.initial.labels.iter().position(|it| it.eq_ignore_ascii_case(name));
        row.ok_or_else(|| text!(strings::UNKNOWN_SERVER, name = excerpt(name)))
    }

    pub(in crate::setup::times) fn is_down(&self, row: usize) -> bool {
        self.timeouts[row] == Timeout::Down
    }

    /// Returns the row of the server whose timeout is a range, and that range in microseconds.
    pub(in crate::setup::times) fn range(&self) -> Option<(usize, RangeInclusive<u64>)> {
        self.timeouts.iter().enumerate().find_map(|(row, timeout)| match timeout {
            Timeout::Within(range_us) => Some((row, range_us.clone())),
            _ => None,
        })
    }

    /// Says when each server times out.
    pub(in crate::setup::times) fn describe(&self) -> Text {
        let describe = |(row, timeout): (usize, &Timeout)| {
            let node = self.initial.name(row);
            match timeout {
                Timeout::After(us) => text!(strings::READ_TIMEOUT, node, time = format_ms(*us)),
                Timeout::Within(range_us) => {
                    text!(
                        strings::READ_TIMEOUT,
                        node,
                        time = format!("{}–{}", format_ms(*range_us.start()), format_ms(*range_us.end()))
                    )
                }
                Timeout::Never => text!(strings::READ_NEVER, node),
                Timeout::Down => text!(strings::READ_DOWN, node),
            }
        };
        listed(self.timeouts.iter().enumerate().map(describe).collect())
    }
}
