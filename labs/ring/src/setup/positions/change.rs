//! The change of a "what if" question, as typed and as played.

use faultscope_lab::i18n::excerpt;
use faultscope_practice::prelude::*;
use faultscope_protocol::ring::{ChangeKind, Layout};

use super::notation::{self, AT, Server, is_among, position_in};
use super::{spaced, strings};
use crate::model::layout::server_name;
use crate::strings::command_name;

pub(super) const COORDINATOR: NodeId = NodeId::server(1);

/// A change to a [`Layout`]. Tokens are known by their positions.
#[derive(Clone)]
pub(crate) enum Change {
    Join { node: NodeId, name: String, to: Vec<u32> },
    Leave { node: NodeId },
    Move { node: NodeId, token: u32, from: u32, to: u32 },
}

/// Returns the server, the number within it and the position of every token.
fn tokens(layout: &Layout) -> impl Iterator<Item = (NodeId, u32, u32)> {
    let servers = (1..).map(NodeId::server).zip(&layout.tokens);
    servers.flat_map(|(node, own)| (0..).zip(own).map(move |(token, &position)| (node, token, position)))
}

/// Returns the token at a position, or the first one of the server with a name or an ID.
fn find(layout: &Layout, word: &str) -> Result<(NodeId, u32, u32), Text> {
    let named = |name: &str| tokens(layout).find(|it| server_name(layout, it.0).eq_ignore_ascii_case(name));
    // Among names such as N8, n2 would be the server at position 2.
    let has_id =
        |node: NodeId| node.to_string() == word && position_in(&server_name(layout, node), 'N').is_none();
    named(word)
        .or_else(|| tokens(layout).find(|it| word.parse() == Ok(it.2)))
        .or_else(|| named(&notation::numbered_name(word)))
        .or_else(|| tokens(layout).find(|it| has_id(it.0)))
        .ok_or_else(|| text!(strings::NO_SERVER_THERE, word = excerpt(word)))
}

fn check_free(layout: &Layout, position: u32) -> Result<(), Text> {
    match tokens(layout).find(|it| it.2 == position) {
        Some((node, ..)) => Err(text!(strings::TARGET_TAKEN, node = server_name(layout, node), position)),
        None if position < layout.size.0 => Ok(()),
        None => Err(text!(strings::BEYOND_RING, position, last = layout.size.0 - 1)),
    }
}

fn newcomer(layout: &Layout) -> NodeId {
    NodeId::server(layout.tokens.len() as u16 + 1)
}

/// Names a server that joins in the style of the others.
fn next_name(layout: &Layout, positions: &[u32]) -> String {
    let names = Vec::from_iter(tokens(layout).map(|it| server_name(layout, it.0)));
    let is_chord = names.iter().zip(tokens(layout)).all(|(name, it)| position_in(name, 'N') == Some(it.2));
    let numbered = names.last().and_then(|last| {
        let stem = last.trim_end_matches(|ch: char| ch.is_ascii_digit());
        let number: u32 = last[stem.len()..].parse().ok()?;
        (number..u32::MAX).map(|number| format!("{stem}{number}")).find(|name| !names.contains(name))
    });
    match positions {
        [position] if is_chord => format!("N{position}"),
        _ => numbered.filter(|_| !is_chord).unwrap_or_else(|| notation::free_letter(&names)),
    }
}

impl Change {
    /// Parses a phrase such as `D joins at 35 and 80`, `B leaves` or `move 20 to 30`.
    pub(super) fn parse(text: &str, layout: &Layout) -> Result<Self, Text> {
        let mut terms = notation::terms(text);
        let verbs = [strings::JOIN_VERBS, strings::LEAVE_VERBS, strings::MOVE_VERBS]
            .map(|verbs| terms.extract_if(.., |term| is_among(term, verbs)).count() > 0);
        let operands = Vec::from_iter(terms.iter().map(String::as_str).filter(|term| *term != AT));
        // A server may be given by both its name and a position.
        let token_of = |words: &[&str]| match words {
            [word] => find(layout, word),
            [name, position] if find(layout, name)?.0 == find(layout, position)?.0 => find(layout, position),
            _ => Err(text!(strings::NOT_A_CHANGE)),
        };
        match (verbs, &operands[..]) {
            ([true, false, false], _) => {
                let Ok([Server { name, positions }]) = <[Server; 1]>::try_from(notation::group(&terms)?)
                else {
                    return Err(text!(strings::NOT_A_CHANGE));
                };
                positions.iter().try_for_each(|&position| check_free(layout, position))?;
                let name = name.unwrap_or_else(|| next_name(layout, &positions));
                Ok(Self::Join { node: newcomer(layout), name, to: positions })
            }
            ([false, true, false], _) if layout.tokens.len() == 1 => Err(text!(strings::NEEDS_A_SERVER)),
            ([false, true, false], server) => Ok(Self::Leave { node: token_of(server)?.0 }),
            ([false, false, true], [server @ .., to]) => {
                let (node, token, from) = token_of(server)?;
                let to = to.parse().map_err(|_| text!(strings::NOT_A_POSITION, word = excerpt(to)))?;
                check_free(layout, to)?;
                Ok(Self::Move { node, token, from, to })
            }
            _ => Err(text!(strings::NOT_A_CHANGE)),
        }
    }

    /// Returns the change that is played by exactly these actions.
    pub(super) fn from_actions(actions: &[Action], layout: &Layout) -> Option<Self> {
        let name = server_name(layout, newcomer(layout));
        let phrase = match Vec::from_iter(actions.last()?.to_string().split('.'))[..] {
            [_, node, command_name::LEAVE] => format!("leave {}", server_name(layout, node.parse().ok()?)),
            [_, _, command_name::JOIN] => format!("join {name} at {}", spaced(&layout.joining_tokens)),
            [_, _, command_name::ADD, _, to] => format!("join {name} at {to}"),
            [_, _, command_name::MOVE, node, token, to] => {
                let (.., from) =
                    tokens(layout).find(|it| it.0.to_string() == node && token.parse() == Ok(it.1))?;
                format!("move {from} {to}")
            }
            _ => return None,
        };
        Self::parse(&phrase, layout).ok().filter(|change| change.actions() == actions)
    }

    /// Returns a phrase that [`Change::parse`] accepts.
    pub(super) fn phrase(&self, layout: &Layout) -> String {
        match self {
            Self::Join { name, to, .. } if *name == next_name(layout, to) => format!("join {}", spaced(to)),
            Self::Join { name, to, .. } => format!("join {name} at {}", spaced(to)),
            Self::Leave { node } => format!("leave {}", server_name(layout, *node)),
            Self::Move { from, to, .. } => format!("move {from} to {to}"),
        }
    }

    /// Returns the start of a sentence about the change.
    pub(super) fn clause(&self, layout: &Layout) -> Text {
        let node = server_name(layout, self.queued().1);
        match self {
            Self::Join { to, .. } => text!(strings::IF_JOINS, node, to),
            Self::Leave { .. } => text!(strings::IF_LEAVES, node),
            Self::Move { from, to, .. } => text!(strings::IF_MOVES, node, from, to),
        }
    }

    /// Returns the change as the coordinator queues it. A command carries one position, so several come from the layout.
    pub(super) fn queued(&self) -> (ChangeKind, NodeId) {
        match *self {
            Self::Join { node, ref to, .. } => match to[..] {
                [position] => (ChangeKind::Add { position }, node),
                _ => (ChangeKind::Join, node),
            },
            Self::Leave { node } => (ChangeKind::Leave, node),
            Self::Move { node, token, to, .. } => (ChangeKind::Move { token, position: to }, node),
        }
    }

    /// Returns the actions that play the change.
    pub(crate) fn actions(&self) -> Vec<Action> {
        let order = |command: String| Action::command(COORDINATOR, &command);
        match self.queued() {
            (ChangeKind::Add { position }, node) => {
                vec![Action::Join(node), order(format!("{}.{node}.{position}", command_name::ADD))]
            }
            (ChangeKind::Join, node) => vec![Action::Join(node), Action::command(node, command_name::JOIN)],
            (ChangeKind::Move { token, position }, node) => {
                vec![order(format!("{}.{node}.{token}.{position}", command_name::MOVE))]
            }
            (_, node) => vec![Action::command(node, command_name::LEAVE)],
        }
    }
}
