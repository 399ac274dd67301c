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

fn read_timeout(value: &[Token<'_>]) -> Result<Option<Timeout>, Text> {
    let is_range_sign =
        |token: &Token<'_>| matches!(token, Token::Dash | Token::Other('~') | Token::Word("to"));
    if let Some(middle) = value.iter().position(is_range_sign) {
        let mut low = value[..middle].to_vec();
        let high = &value[middle + 1..];
        // As in `0.1-0.3 s`.
        if let ([Token::Number(number)], [Token::Number(last), unit @ ..]) = (&low[..], high)
            && !number.ends_with(char::is_alphabetic)
        {
            let attached = last.trim_start_matches(|ch: char| !ch.is_alphabetic());
            low.extend(if attached.is_empty() { unit.first().copied() } else { Some(Token::Word(attached)) });
        }
        let ends_us = read_time_us(&low)?.zip(read_time_us(high)?);
        return Ok(ends_us
            .filter(|(low_us, high_us)| low_us < high_us)
            .map(|(low_us, high_us)| Timeout::Within(low_us..=high_us)));
    }
    Ok(match value {
        [word] if word.is(strings::TIMEOUT_DOWN) => Some(Timeout::Down),
        [word] if word.is(strings::TIMEOUT_NEVER) => Some(Timeout::Never),
        time => read_time_us(time)?.map(Timeout::After),
    })
}

/// Reads the name at the start of `all`, and returns it with the tokens that follow. `Server 2` is `S2`.
fn read_name<'a>(all: &'a [Token<'a>]) -> Option<(String, &'a [Token<'a>])> {
    match all {
        [word, ..] if word.is(strings::GROUP_WORDS) => None,
        [noun, Token::Number(number), rest @ ..]
            if noun.is_noun() && number.parse::<u8>().is_ok() && starts_value(rest) =>
        {
            Some((format!("S{number}"), rest))
        }
        [noun, word @ Token::Word(name), rest @ ..]
            if noun.is_noun() && !rest.is_empty() && !word.is(strings::TIMEOUT_WORDS) =>
        {
            Some(((*name).to_owned(), rest))
        }
        [Token::Word(name) | Token::Quoted(name), rest @ ..] => Some(((*name).to_owned(), rest)),
        [Token::Number(name), rest @ ..] if name.len() == 1 && starts_value(rest) => {
            Some(((*name).to_owned(), rest))
        }
        _ => None,
    }
}

/// Returns whether the tokens after a number begin something new, and are not its unit.
fn starts_value(rest: &[Token<'_>]) -> bool {
    rest.first()
        .is_some_and(|next| !matches!(next, Token::Word(word) if time_us(&format!("1{word}")).is_ok()))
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
    match value {
        [Token::Open, value @ .., Token::Close]
            if !value.iter().all(|it| matches!(it, Token::Number(_))) || value.len() == 1 =>
        {
            value
        }
        value => value,
    }
}

impl Servers {
    pub(in crate::setup::times) fn parse(text: &str) -> Result<Self, Text> {
        let text = without_heading(text);
        let is_value = |word: &String| {
            is_among(word, strings::TIMEOUT_DOWN)
                || is_among(word, strings::TIMEOUT_NEVER)
                || time_us(word).is_ok()
        };
        let words = timed_items(text)?;
        let entries = phrases(text)?;
        // A list of values alone needs no commas, whereas `1 150, 2 300` has names.
        let has_ellipsis = text.contains("..") || text.contains('…');
        let is_bare = words.iter().all(is_value)
            && (entries.len() == 1 || has_ellipsis || words.len() == entries.len());
        let mut servers = Self::default();
        let mut unquoted = Vec::new();
        let entries = if is_bare { words } else { entries };
        for (row, entry) in entries.iter().enumerate() {
            let malformed = || unreadable(entry, strings::TIMEOUTS_HELP);
            let all = tokens(entry, &KEYWORDS);
            let (name, value) = if is_bare {
                (server_at(row.min(InitialState::MAX_SERVERS)).to_string(), &all[..])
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
