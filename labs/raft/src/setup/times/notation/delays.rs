//! Reads the delay of each link, such as `A B 10`, `A > B cut`, or `30` for all other links.

use faultscope_lab::i18n::excerpt;
use faultscope_practice::prelude::*;
use faultscope_practice::setup::{check_decimal_commas, listed, phrases};
use faultscope_practice::tokens::{Token, tokens, unreadable, without_heading};

use super::timeouts::Servers;
use super::{KEYWORDS, format_ms, read_time_us};
use crate::setup::strings;

/// A delay in microseconds, or `None` for a link that is cut.
pub(in crate::setup::times) type Delay = Option<u64>;

/// The rows of the ends of a link.
struct TypedLink {
    from: usize,
    to: usize,
    is_one_way: bool,
}

/// The typed delays.
#[derive(Clone, Default)]
pub(in crate::setup::times) struct Delays {
    /// Those of single directions, by the rows of the sender and the receiver.
    pub(in crate::setup::times) named: VecMap<(usize, usize), Delay>,
    /// That of all other links, if it was typed.
    pub(in crate::setup::times) other: Option<Delay>,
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

/// Reads the name of one end of a link: `A`, `Server A`, or `Server 2`, which is `S2`.
fn read_end(end: &[Token<'_>]) -> Option<String> {
    match end {
        [noun, Token::Number(number)] if noun.is_noun() => Some(format!("S{number}")),
        [noun, Token::Word(name)] if noun.is_noun() => Some((*name).to_owned()),
        [Token::Word(name) | Token::Quoted(name) | Token::Number(name)] => Some((*name).to_owned()),
        _ => None,
    }
}

impl Servers {
    /// Reads a link such as `A B`, `A-B` or `A > B`. Returns `None` for any other tokens.
    fn read_link(&self, all: &[Token<'_>]) -> Result<Option<TypedLink>, Text> {
        // A hyphen after a long name is a part of the word, as in `Alice-Bob`.
        if let [Token::Word(pair)] = all {
            let ends = pair
                .match_indices('-')
                .find_map(|(at, _)| self.row(&pair[..at]).ok().zip(self.row(&pair[at + 1..]).ok()));
            return Ok(ends.map(|(from, to)| TypedLink { from, to, is_one_way: false }));
        }
        let is_sign = |token: &Token<'_>| matches!(token, Token::Dash | Token::Arrow | Token::TwoWayArrow);
        let ends = match all.iter().position(is_sign) {
            Some(middle) => read_end(&all[..middle]).zip(read_end(&all[middle + 1..])),
            // Without a sign, as in `Server 1 Server 2`, each end has half of the tokens.
            None => read_end(&all[..all.len() / 2]).zip(read_end(&all[all.len() / 2..])),
        };
        let Some((from, to)) = ends else { return Ok(None) };
        let from = self.row(&from)?;
        let to = self.row(&to)?;
        Ok((from != to).then_some(TypedLink { from, to, is_one_way: all.contains(&Token::Arrow) }))
    }
}

impl Delays {
    pub(in crate::setup::times) fn parse(text: &str, servers: &Servers) -> Result<Self, Text> {
        let text = without_heading(text);
        let mut delays = Self::default();
        for line in text.lines() {
            check_decimal_commas(line)?;
            for (index, entry) in phrases(line)?.iter().enumerate() {
                delays.add_entry(entry, index == 0, servers)?;
            }
        }
        Ok(delays)
    }

    /// Adds an entry such as `A B 10` or `others 30`. It may repeat an earlier one, but not contradict it.
    fn add_entry(&mut self, entry: &str, starts_line: bool, servers: &Servers) -> Result<(), Text> {
        let malformed = || unreadable(entry, strings::DELAYS_HELP);
        let mut all = tokens(entry, &KEYWORDS);
        all.retain(|token| !matches!(token, Token::Colon | Token::Open | Token::Close));
        let (link, delay) = split_delay(&all)?.ok_or_else(malformed)?;
        let check_replaced = |earlier: Option<Delay>| match earlier {
            Some(earlier) if earlier != delay => Err(text!(strings::SECOND_DELAY, line = excerpt(entry))),
            _ => Ok(()),
        };
        // A lone number must start its line. In `A B 10, 20`, it could be the delay back.
        let is_for_other_links =
            if link.is_empty() { starts_line } else { link.iter().all(|it| it.is(strings::GROUP_WORDS)) };
        if is_for_other_links {
            return check_replaced(self.other.replace(delay));
        }
        let TypedLink { from, to, is_one_way } = servers.read_link(link)?.ok_or_else(malformed)?;
        check_replaced(self.named.insert((from, to), delay))?;
        if !is_one_way {
            check_replaced(self.named.insert((to, from), delay))?;
        }
        Ok(())
    }

    /// Returns the delay from one server to another.
    pub(in crate::setup::times) fn between(
        &self,
        from: usize,
        to: usize,
        servers: &Servers,
    ) -> Result<Delay, Text> {
        let missing =
            || text!(strings::NO_DELAY, from = servers.initial.name(from), to = servers.initial.name(to));
        self.named.get(&(from, to)).copied().or(self.other).ok_or_else(missing)
    }

    /// Says how long each link takes.
    pub(in crate::setup::times) fn describe(&self, servers: &Servers) -> Text {
        let describe = |link: Text, delay: Delay| match delay {
            Some(us) => text!(strings::READ_DELAY, link, time = format_ms(us)),
            None => text!(strings::READ_CUT, link),
        };
        let mut links = Vec::new();
        for (&(from, to), &delay) in &self.named {
            let is_symmetric = self.named.get(&(to, from)) == Some(&delay);
            if from < to || !is_symmetric {
                let arrow = if is_symmetric { '↔' } else { '→' };
                let link = format!("{} {arrow} {}", servers.initial.name(from), servers.initial.name(to));
                links.push(describe(link.to_text(), delay));
            }
        }
        let rest = if links.is_empty() { strings::EVERY_LINK } else { strings::OTHER_LINKS };
        if let Some(delay) = self.other {
            links.push(describe(rest.to_text(), delay));
        }
        listed(links)
    }
}
