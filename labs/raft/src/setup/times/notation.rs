//! The grammars of the timeouts and of the delays.
//!
//! ```text
//! timeouts = value, value, …  |  NAME value, NAME: value, NAME times out after value, …
//! value    = 150 | 0.15 s | down | never | 100-300     (one range, after a name)
//! delays   = 30 | others 30 | A B 10 | A-B: 10 | A > B 10 | A B cut, …
//! ```

use std::ops::RangeInclusive;

use faultscope_lab::i18n::excerpt;
use faultscope_lab::units::format_scaled;
use faultscope_practice::prelude::*;
use faultscope_practice::setup::{
    check_decimal_commas, check_not_a_table, is_among, listed, phrases, time_us, timed_items,
};
use faultscope_practice::tokens::{Token, check_ids, tokens, unreadable, without_heading};
use faultscope_protocol::raft::InitialState;

use crate::model::initial_logs::{InitialLogs, server_at};
use crate::setup::notation::check_names;
use crate::setup::strings;

const KEYWORDS: [LocalizedText; 4] =
    [strings::TIMEOUT_DOWN, strings::TIMEOUT_NEVER, strings::LINK_CUT, strings::GROUP_WORDS];

/// When a server's election timer fires.
#[derive(Clone, PartialEq, Eq)]
pub(super) enum Timeout {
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
pub(super) struct Servers {
    /// Their names, with empty logs.
    pub(super) initial: InitialLogs,
    pub(super) timeouts: Vec<Timeout>,
}

/// A delay in microseconds, or `None` for a link that is cut.
pub(super) type Delay = Option<u64>;

/// The rows of the ends of a link.
struct TypedLink {
    from: usize,
    to: usize,
    is_one_way: bool,
}

/// The typed delays.
#[derive(Clone, Default)]
pub(super) struct Delays {
    /// Those of single directions, by the rows of the sender and the receiver.
    pub(super) named: VecMap<(usize, usize), Delay>,
    /// That of all other links, if it was typed.
    pub(super) other: Option<Delay>,
}

pub(super) fn format_ms(us: u64) -> String {
    format_scaled(us, 3)
}

/// Reads a positive time, with its unit if it has one. Returns `None` for any other tokens.
fn read_time_us(time: &[Token<'_>]) -> Result<Option<u64>, Text> {
    let time_us = match time {
        [Token::Number(number)] => time_us(number)?,
        [Token::Number(number), Token::Word(unit)] => match time_us(&format!("{number}{unit}")) {
            Ok(us) => us,
            Err(_) => return Ok(None),
        },
        _ => return Ok(None),
    };
    if time_us == 0 { Err(text!(strings::ZERO_TIME)) } else { Ok(Some(time_us)) }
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

/// Splits an entry of the delays into the tokens of its link and its delay. Returns `None` if it ends in no delay.
fn split_delay<'a>(all: &'a [Token<'a>]) -> Result<Option<(&'a [Token<'a>], Delay)>, Text> {
    if let [link @ .., word] = all
        && word.is(strings::LINK_CUT)
    {
        return Ok(Some((link, None)));
    }
    let Some(start) = all.iter().rposition(|it| matches!(it, Token::Number(_))) else { return Ok(None) };
    let (link, time) = all.split_at(start);
    Ok(read_time_us(time)?.map(|us| (link, Some(us))))
}

impl Servers {
    pub(super) fn parse(text: &str) -> Result<Self, Text> {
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

    fn row(&self, name: &str) -> Result<usize, Text> {
        let row = self.initial.labels.iter().position(|it| it.eq_ignore_ascii_case(name));
        row.ok_or_else(|| text!(strings::UNKNOWN_SERVER, name = excerpt(name)))
    }

    pub(super) fn is_down(&self, row: usize) -> bool {
        self.timeouts[row] == Timeout::Down
    }

    /// Returns the row of the server whose timeout is a range, and that range in microseconds.
    pub(super) fn range(&self) -> Option<(usize, RangeInclusive<u64>)> {
        self.timeouts.iter().enumerate().find_map(|(row, timeout)| match timeout {
            Timeout::Within(range_us) => Some((row, range_us.clone())),
            _ => None,
        })
    }

    /// Says when each server times out.
    pub(super) fn describe(&self) -> Text {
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

    /// Reads a link such as `A B`, `A-B` or `A > B`. Returns `None` for any other tokens.
    fn read_link(&self, all: &[Token<'_>]) -> Result<Option<TypedLink>, Text> {
        // A hyphen after a long name is a part of the word, as in `Alice-Bob`.
        if let [Token::Word(pair)] = all {
            let ends = pair
                .match_indices('-')
                .find_map(|(at, _)| self.row(&pair[..at]).ok().zip(self.row(&pair[at + 1..]).ok()));
            return Ok(ends.map(|(from, to)| TypedLink { from, to, is_one_way: false }));
        }
        let name = |all: &[Token<'_>]| match all {
            [noun, Token::Number(number)] if noun.is_noun() => Some(format!("S{number}")),
            [noun, Token::Word(name)] if noun.is_noun() => Some((*name).to_owned()),
            [Token::Word(name) | Token::Quoted(name) | Token::Number(name)] => Some((*name).to_owned()),
            _ => None,
        };
        let is_sign = |token: &Token<'_>| matches!(token, Token::Dash | Token::Arrow | Token::TwoWayArrow);
        let ends = match all.iter().position(is_sign) {
            Some(middle) => name(&all[..middle]).zip(name(&all[middle + 1..])),
            None => name(&all[..all.len() / 2]).zip(name(&all[all.len() / 2..])),
        };
        let Some((from, to)) = ends else { return Ok(None) };
        let from = self.row(&from)?;
        let to = self.row(&to)?;
        Ok((from != to).then_some(TypedLink { from, to, is_one_way: all.contains(&Token::Arrow) }))
    }
}

impl Delays {
    pub(super) fn parse(text: &str, servers: &Servers) -> Result<Self, Text> {
        let text = without_heading(text);
        let mut delays = Self::default();
        for line in text.lines() {
            check_decimal_commas(line)?;
            let entries = phrases(line)?;
            for (index, entry) in entries.iter().enumerate() {
                let malformed = || unreadable(entry, strings::DELAYS_HELP);
                let mut all = tokens(entry, &KEYWORDS);
                all.retain(|token| !matches!(token, Token::Colon | Token::Open | Token::Close));
                let (link, delay) = split_delay(&all)?.ok_or_else(malformed)?;
                // After a comma, a lone number could be the delay back.
                let is_other = if link.is_empty() {
                    index == 0
                } else {
                    link.iter().all(|it| it.is(strings::GROUP_WORDS))
                };
                let mut replaced = Vec::new();
                if is_other {
                    replaced.push(delays.other.replace(delay));
                } else {
                    let TypedLink { from, to, is_one_way } =
                        servers.read_link(link)?.ok_or_else(malformed)?;
                    replaced.push(delays.named.insert((from, to), delay));
                    if !is_one_way {
                        replaced.push(delays.named.insert((to, from), delay));
                    }
                }
                if replaced.into_iter().flatten().any(|earlier| earlier != delay) {
                    return Err(text!(strings::SECOND_DELAY, line = excerpt(entry)));
                }
            }
        }
        Ok(delays)
    }

    /// Returns the delay from one server to another.
    pub(super) fn between(&self, from: usize, to: usize, servers: &Servers) -> Result<Delay, Text> {
        let missing =
            || text!(strings::NO_DELAY, from = servers.initial.name(from), to = servers.initial.name(to));
        self.named.get(&(from, to)).copied().or(self.other).ok_or_else(missing)
    }

    /// Says how long each link takes.
    pub(super) fn describe(&self, servers: &Servers) -> Text {
        let describe = |link: Text, delay: Delay| match delay {
            Some(us) => text!(strings::READ_DELAY, link, time = format_ms(us)),
            None => text!(strings::READ_CUT, link),
        };
        let mut links = Vec::new();
        for (&(from, to), &delay) in &self.named {
            let is_symmetric = self.named.get(&(to, from)) == Some(&delay);
            if from < to || !is_symmetric {
                let arrow = if is_symmetric { '↔' } else { '→' };
                links.push(describe(
                    format!("{} {arrow} {}", servers.initial.name(from), servers.initial.name(to)).to_text(),
                    delay,
                ));
            }
        }
        let rest = if links.is_empty() { strings::EVERY_LINK } else { strings::OTHER_LINKS };
        if let Some(delay) = self.other {
            links.push(describe(rest.to_text(), delay));
        }
        listed(links)
    }
}
