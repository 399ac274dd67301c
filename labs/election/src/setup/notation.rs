//! The grammar of a list of nodes.
//!
//! ```text
//! list    = [heading] (numbers | names | pairs)
//! numbers = 7, 2, 19   |  1-8  |  1 to 8  |  1, 2, …, 6
//! names   = N7, N2, N19  |  P1-P5  |  node 7, node 2
//! pairs   = A=7, B: 2, C 19, D (4), P1 with id 30, node 1: 30
//! ```
//!
//! Commas, spaces or arrows separate the items.

use std::ops::RangeInclusive;

use faultscope_lab::i18n::Lang;
use faultscope_practice::prelude::*;
use faultscope_practice::setup::{check_not_a_table, items};
use faultscope_practice::tokens::{Token, check_alike, tokens, unreadable, without_heading};

use super::strings;
use crate::model::MAX_IDS;

/// The length of the longest name, in UTF-8 bytes.
const MAX_NAME_BYTES: usize = 9;

/// A node as a list gives it.
pub(super) struct ListedNode {
    pub(super) id: u64,
    /// The name, if one was typed.
    pub(super) name: Option<String>,
}

/// Reads the item at the start of some tokens, adds its nodes to a list, and returns the tokens that follow.
type ItemReader = for<'a> fn(&'a [Token<'a>], &mut Vec<ListedNode>) -> Option<&'a [Token<'a>]>;

/// Returns the [`items`] of a list, in which `1 to 8` is a range.
pub(super) fn ids_in(text: &str) -> Result<Vec<String>, Text> {
    let spaced = format!(" {} ", strings::UP_TO.get(Lang::En));
    for word in [spaced.as_str(), strings::UP_TO.get(Lang::Zh)] {
        // A repeated word, as in `3 to 7 to 5`, gives the direction of a ring instead of a range.
        if text.matches(word).count() == 1 {
            return items(&text.replace(word, ".."));
        }
    }
    items(text)
}

/// Reads ascending ids, written as `1-8`.
pub(super) fn read_range(word: &str) -> Option<RangeInclusive<u16>> {
    let (first, last) = word.split_once(['-', '–'])?;
    let first: u16 = first.parse().ok()?;
    let last: u16 = last.parse().ok()?;
    if first <= last { Some(first..=last) } else { None }
}

pub(super) fn is_name(text: &str) -> bool {
    text.len() <= MAX_NAME_BYTES
        && text.starts_with(char::is_alphabetic)
        && text.chars().all(char::is_alphanumeric)
}

/// Reads a decimal id. Refuses `010`, because it may be binary, or the end of `1 010`.
fn read_id(digits: &str) -> Option<u64> {
    if digits.starts_with(['0', '+']) && digits.len() > 2 { None } else { digits.parse().ok() }
}

/// Returns the id in a name such as `N7`.
pub(super) fn id_in(name: &str) -> Option<u64> {
    if !is_name(name) {
        return None;
    }
    name.trim_start_matches(char::is_alphabetic).parse().ok()
}

/// Reads the nodes of a list, in order.
pub(super) fn read_nodes(text: &str) -> Result<Vec<ListedNode>, Text> {
    let text = without_heading(text);
    let joined = without_arrows(text)?;
    let mut all = tokens(&joined, &[]);
    all.retain(|token| !token.is_noun());
    if all.iter().all(|token| matches!(token, Token::Number(_) | Token::Dash)) {
        check_not_a_table(text)?;
    }
    let read_item = item_reader(&all);
    let mut nodes = Vec::new();
    let mut rest = &all[..];
    while !rest.is_empty() {
        rest = read_item(rest, &mut nodes).ok_or_else(|| unreadable(&excerpt_of(rest), strings::IDS_HELP))?;
    }
    // A single item, such as `8` or `N = 8`, probably means the number of nodes.
    if nodes.len() == 1 {
        return Err(text!(strings::ONE_NODE));
    }
    let unquoted_names: Vec<&str> = nodes
        .iter()
        .filter_map(|node| node.name.as_deref())
        .filter(|name| !all.contains(&Token::Quoted(name)))
        .collect();
    check_alike(&unquoted_names)?;
    Ok(nodes)
}

/// Rewrites a list so that only spaces separate its items.
fn without_arrows(text: &str) -> Result<String, Text> {
    let mut words = ids_in(&text.replace("->", " ").replace('→', " "))?;
    // Arrows may close the ring, as in `3 → 7 → 5 → 3`.
    if text.contains(['>', '→']) && words.len() > 2 && words.first() == words.last() {
        words.pop();
    }
    Ok(words.join(" "))
}

/// Chooses the reader that suits a list's first item. All other items must have the same form.
fn item_reader(list: &[Token<'_>]) -> ItemReader {
    let mentions_ids = list.iter().any(|token| token.is(strings::ID_WORDS));
    match list {
        [Token::Number(_), Token::Colon, ..] => read_pair,
        [Token::Number(_), ..] => read_numbers,
        [Token::Word(_)] | [Token::Word(_), Token::Word(_) | Token::Dash, ..] if !mentions_ids => read_name,
        _ => read_pair,
    }
}

/// Returns the first words of the tokens that cannot be read.
fn excerpt_of(rest: &[Token<'_>]) -> String {
    let texts: Vec<String> = rest.iter().take(2).map(|token| token.text()).collect();
    texts.join(" ")
}

/// Adds the nodes of `7` or `1-8`, and returns the tokens that follow.
fn read_numbers<'a>(rest: &'a [Token<'a>], nodes: &mut Vec<ListedNode>) -> Option<&'a [Token<'a>]> {
    match rest {
        [Token::Number(first), Token::Dash, Token::Number(last), rest @ ..] => {
            let ids = read_range(&format!("{first}-{last}"))?;
            // A range such as `1-60000` is cut short: one id beyond the limit is enough to have it refused.
            nodes.extend(ids.take(MAX_IDS + 1).map(|id| ListedNode { id: id.into(), name: None }));
            Some(rest)
        }
        [Token::Number(id), rest @ ..] => {
            nodes.push(ListedNode { id: read_id(id)?, name: None });
            Some(rest)
        }
        _ => None,
    }
}

/// Adds the nodes of `N7` or `P1-P5`, and returns the tokens that follow.
fn read_name<'a>(rest: &'a [Token<'a>], nodes: &mut Vec<ListedNode>) -> Option<&'a [Token<'a>]> {
    let [Token::Word(name), rest @ ..] = rest else { return None };
    if let [Token::Dash, Token::Word(last), rest @ ..] = rest {
        let prefix = name.trim_end_matches(|ch: char| ch.is_ascii_digit());
        let ids = read_range(&format!("{}-{}", id_in(name)?, last.strip_prefix(prefix)?))?;
        for id in ids.take(MAX_IDS + 1) {
            nodes.push(ListedNode { id: id.into(), name: Some(format!("{prefix}{id}")) });
        }
        return Some(rest);
    }
    nodes.push(ListedNode { id: id_in(name)?, name: Some((*name).to_owned()) });
    Some(rest)
}

/// Adds the node of `A=7`, and returns the tokens that follow.
fn read_pair<'a>(rest: &'a [Token<'a>], nodes: &mut Vec<ListedNode>) -> Option<&'a [Token<'a>]> {
    let (name, rest) = match rest {
        [Token::Word(name) | Token::Quoted(name), rest @ ..] => ((*name).to_owned(), rest),
        [Token::Number(number), Token::Colon, rest @ ..] => (format!("P{number}"), rest),
        _ => return None,
    };
    if !is_name(&name) {
        return None;
    }
    let is_bracketed = rest.first() == Some(&Token::Open);
    let rest = if is_bracketed { &rest[1..] } else { rest };
    let start = rest.iter().position(|token| *token != Token::Colon && !token.is(strings::ID_WORDS))?;
    let [Token::Number(id), rest @ ..] = &rest[start..] else { return None };
    let rest = if is_bracketed { rest.strip_prefix(&[Token::Close])? } else { rest };
    nodes.push(ListedNode { id: read_id(id)?, name: Some(name) });
    Some(rest)
}
