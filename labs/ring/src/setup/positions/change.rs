//! The change of a "what if" question: a server joins, a server leaves, or a token moves.
//!
//! A [`Change`] can be applied to a case, written as a phrase such as `join D at 35`, and played as the actions of a run.
//! This module also finds the server that a typed word names, which other fields need too.

mod parse;

use faultscope_lab::i18n::excerpt;
use faultscope_practice::prelude::*;
use faultscope_practice::tokens::Token;
use faultscope_protocol::ring::Layout;

use super::case::{Case, Position, widen};
use super::notation::{self, position_in};
use super::servers::write_name;
use super::{spaced, strings};
use crate::strings::command_name;

pub(super) const COORDINATOR: NodeId = NodeId::server(1);

/// A change to a [`Case`]. Tokens are known by their positions.
#[derive(Clone)]
pub(crate) enum Change {
    Join { node: NodeId, name: String, to: Vec<Position> },
    Leave { node: NodeId },
    Move { node: NodeId, token: u32, from: Position, to: Position },
}

/// One token of a server.
#[derive(Clone, Copy)]
pub(super) struct ServerToken {
    pub(super) node: NodeId,
    /// The index among that server's tokens.
    index: u32,
    pub(super) position: Position,
}

/// Returns every token, server by server.
fn tokens(case: &Case) -> impl Iterator<Item = ServerToken> {
    let servers = (1..).map(NodeId::server).zip(&case.tokens);
    servers.flat_map(|(node, own)| {
        (0..).zip(own).map(move |(index, &position)| ServerToken { node, index, position })
    })
}

/// Returns the first token of the server whose name ends in `number`, as `S3` does in 3.
fn find_numbered(case: &Case, number: &str) -> Option<ServerToken> {
    let is_numbered = |name: &str| {
        name.strip_suffix(number).is_some_and(|stem| stem.ends_with(|ch: char| !ch.is_ascii_digit()))
    };
    let is_number = number.bytes().all(|byte| byte.is_ascii_digit());
    if !is_number {
        return None;
    }
    tokens(case).find(|it| is_numbered(&case.name(it.node)))
}

/// Returns the token at the position that `word` gives.
fn find_at(case: &Case, word: &str) -> Option<ServerToken> {
    let position = notation::position(word)?;
    tokens(case).find(|it| it.position == position)
}

/// Returns the token that a word names. That is the first token of a server, unless the word is a position.
///
/// The word is tried as a name (`B`), a position (`40`), the number in a name (`3` for `S3`), the short name of a
/// host, and an ID (`n2`). A number is refused if it is one server's position and the end of another's name.
pub(super) fn find(case: &Case, word: &str) -> Result<ServerToken, Text> {
    if let Some(named) = tokens(case).find(|token| case.name(token.node).eq_ignore_ascii_case(word)) {
        return Ok(named);
    }
    match (find_at(case, word), find_numbered(case, word)) {
        (Some(placed), Some(numbered)) if placed.node != numbered.node => {
            return Err(text!(
                strings::NAME_OR_POSITION,
                word,
                one = case.name(placed.node),
                other = case.name(numbered.node)
            ));
        }
        (Some(token), _) | (None, Some(token)) => return Ok(token),
        (None, None) => {}
    }
    let has_short_name = |node: NodeId| case.name(node).contains('.') && case.short_name(node) == word;
    if let Some(host) = tokens(case).find(|token| has_short_name(token.node)) {
        return Ok(host);
    }
    // Among names such as N8, n2 would be the server at position 2.
    let has_id = |node: NodeId| node.to_string() == word && position_in(&case.name(node), 'N').is_none();
    tokens(case)
        .find(|token| has_id(token.node))
        .ok_or_else(|| text!(strings::NO_SERVER_THERE, word = excerpt(word)))
}

/// Removes the nouns from `words`. A number after one, as in `node 3`, becomes the name that ends in it, if there is one.
pub(super) fn without_nouns<'a>(case: &Case, words: impl IntoIterator<Item = &'a str>) -> Vec<String> {
    let mut kept = Vec::new();
    let mut follows_noun = false;
    for word in words {
        let is_noun = Token::Word(word).is_noun() && case.names.iter().all(|name| name != word);
        if !is_noun {
            let numbered = if follows_noun { find_numbered(case, word) } else { None };
            kept.push(numbered.map_or_else(|| word.to_owned(), |token| case.name(token.node)));
        }
        follows_noun = is_noun;
    }
    kept
}

/// Returns the ID that a joining server gets.
fn newcomer(case: &Case) -> NodeId {
    NodeId::server(case.tokens.len() as u16 + 1)
}

/// Names a server that joins in the style of the others: `N35` after `N8`, `S4` after `S3`, or else a free letter.
fn next_name(case: &Case, positions: &[Position]) -> String {
    let names: Vec<_> = tokens(case).map(|token| case.name(token.node)).collect();
    if !notation::has_chord_names(case) {
        return next_numbered_name(&names).unwrap_or_else(|| notation::free_letter(&names));
    }
    match positions {
        [position] if notation::fits_name(*position) => format!("N{position}"),
        _ => notation::free_letter(&names),
    }
}

/// Counts on from the last name until one is free. Returns `None` if that name does not end in a number.
fn next_numbered_name(names: &[String]) -> Option<String> {
    let last = names.last()?;
    let stem = last.trim_end_matches(|ch: char| ch.is_ascii_digit());
    let last_number: u32 = last[stem.len()..].parse().ok()?;
    (last_number..u32::MAX).map(|number| format!("{stem}{number}")).find(|name| !names.contains(name))
}

impl Change {
    /// Returns the change that is played by exactly these actions.
    ///
    /// The last action, such as `do.n1.add.n5.35`, is rewritten as a phrase, so that it is checked like a typed change.
    pub(super) fn from_actions(actions: &[Action], layout: &Layout) -> Option<Self> {
        let case = &Case::new(layout);
        let name = crate::model::layout::server_name(layout, newcomer(case));
        let phrase = match actions.last()?.to_string().split('.').collect::<Vec<_>>()[..] {
            [_, node, command_name::LEAVE] => format!("leave \"{}\"", case.name(node.parse().ok()?)),
            [_, _, command_name::JOIN] => {
                format!("join \"{name}\" at {}", spaced(&widen(&layout.joining_tokens)))
            }
            [_, _, command_name::ADD, _, to] => format!("join \"{name}\" at {to}"),
            [_, _, command_name::MOVE, node, token, to] => {
                let from = tokens(case)
                    .find(|it| it.node.to_string() == node && token.parse() == Ok(it.index))?
                    .position;
                format!("move {from} {to}")
            }
            _ => return None,
        };
        Self::parse(&phrase, case).ok().filter(|change| change.actions() == actions)
    }

    /// Returns a phrase that [`Change::parse`] accepts.
    pub(super) fn phrase(&self, case: &Case) -> String {
        match self {
            Self::Join { name, .. } if case.hashes_names => format!("join {name}"),
            Self::Join { name, to, .. } if to.len() == 1 && *name == next_name(case, to) => {
                format!("join {}", spaced(to))
            }
            Self::Join { name, to, .. } => {
                format!("join {} at {}", write_name(name, &case.names), spaced(to))
            }
            Self::Leave { node } => format!("leave {}", case.name(*node)),
            Self::Move { from, to, .. } => format!("move {from} to {to}"),
        }
    }

    /// Returns the start of a sentence about the change.
    pub(super) fn clause(&self, before: &Case, after: &Case) -> Text {
        let old = before.name(self.server());
        let node = after.name(self.server());
        match self {
            Self::Join { to, .. } => text!(strings::IF_JOINS, node, to),
            Self::Leave { .. } => text!(strings::IF_LEAVES, node),
            Self::Move { .. } if old != node => text!(strings::IF_BECOMES, old, node),
            Self::Move { from, to, .. } => text!(strings::IF_MOVES, node, from, to),
        }
    }

    /// Says what changes.
    pub(super) fn describe(&self, before: &Case, after: &Case) -> Text {
        match self {
            Self::Join { to, .. } => text!(strings::READ_JOIN, node = after.name(self.server()), to),
            Self::Leave { node } => text!(strings::READ_LEAVE, node = before.name(*node)),
            Self::Move { node, from, to, .. } => {
                text!(strings::READ_MOVE, node = before.name(*node), from, to)
            }
        }
    }

    pub(super) const fn server(&self) -> NodeId {
        let (Self::Join { node, .. } | Self::Leave { node } | Self::Move { node, .. }) = self;
        *node
    }

    /// Returns the case after the change, in which every server keeps its ID. A name such as `N8` follows the position.
    pub(super) fn apply(&self, mut case: Case) -> Case {
        let index = usize::from(self.server().number() - 1);
        match self {
            Self::Join { name, to, .. } => {
                case.names.push(name.clone());
                case.tokens.push(to.clone());
            }
            Self::Leave { .. } => case.tokens[index].clear(),
            Self::Move { token, to, .. } => {
                if notation::has_chord_names(&case) && notation::fits_name(*to) {
                    case.names[index] = format!("N{to}");
                }
                case.tokens[index][*token as usize] = *to;
            }
        }
        case
    }

    /// Returns the actions that play the change. A command carries one position, so several come from the layout.
    pub(crate) fn actions(&self) -> Vec<Action> {
        let node = self.server();
        let order = |command: String| Action::command(COORDINATOR, &command);
        match self {
            Self::Join { to, .. } if to.len() == 1 => {
                vec![Action::Join(node), order(format!("{}.{node}.{}", command_name::ADD, to[0]))]
            }
            Self::Join { .. } => vec![Action::Join(node), Action::command(node, command_name::JOIN)],
            Self::Move { token, to, .. } => {
                vec![order(format!("{}.{node}.{token}.{to}", command_name::MOVE))]
            }
            Self::Leave { .. } => vec![Action::command(node, command_name::LEAVE)],
        }
    }
}
