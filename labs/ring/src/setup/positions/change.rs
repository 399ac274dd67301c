//! The change of a "what if" question, as typed and as played.

use faultscope_lab::i18n::excerpt;
use faultscope_practice::prelude::*;
use faultscope_practice::setup::{is_among, phrases};
use faultscope_practice::tokens::{self, Token, is_ordinary_word, unlike_names, unreadable};
use faultscope_protocol::ring::Layout;

use super::case::{Case, Position, widen};
use super::notation::{self, position_in};
use super::servers::{Server, is_separator, read_named, write_name};
use super::{spaced, strings};
use crate::strings::command_name;

pub(super) const COORDINATOR: NodeId = NodeId::server(1);
const VERBS: [LocalizedText; 3] = [strings::JOIN_VERBS, strings::LEAVE_VERBS, strings::MOVE_VERBS];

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

fn find_at(case: &Case, word: &str) -> Option<ServerToken> {
    let position = notation::position(word)?;
    tokens(case).find(|it| it.position == position)
}

/// Returns the token at a position, or the first one of the server with a name or an ID. Refuses a number that is one server's
/// position and the end of another's name.
pub(super) fn find(case: &Case, word: &str) -> Result<ServerToken, Text> {
    if let Some(named) = tokens(case).find(|it| case.name(it.node).eq_ignore_ascii_case(word)) {
        return Ok(named);
    }
    let placed = find_at(case, word);
    let numbered = find_numbered(case, word);
    if let (Some(one), Some(other)) = (placed, numbered)
        && one.node != other.node
    {
        return Err(text!(
            strings::NAME_OR_POSITION,
            word,
            one = case.name(one.node),
            other = case.name(other.node)
        ));
    }
    // Among names such as N8, n2 would be the server at position 2.
    let has_id = |node: NodeId| node.to_string() == word && position_in(&case.name(node), 'N').is_none();
    placed
        .or(numbered)
        .or_else(|| {
            tokens(case).find(|it| case.name(it.node).contains('.') && case.short_name(it.node) == word)
        })
        .or_else(|| tokens(case).find(|it| has_id(it.node)))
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

fn check_free(case: &Case, position: Position) -> Result<(), Text> {
    match tokens(case).find(|it| it.position == position) {
        Some(ServerToken { node, .. }) => Err(text!(strings::TARGET_TAKEN, node = case.name(node), position)),
        None if position < case.size => Ok(()),
        None => Err(text!(strings::BEYOND_RING, position, first = case.first, last = case.last())),
    }
}

fn newcomer(case: &Case) -> NodeId {
    NodeId::server(case.tokens.len() as u16 + 1)
}

/// Names a server that joins in the style of the others.
fn next_name(case: &Case, positions: &[Position]) -> String {
    let names: Vec<_> = tokens(case).map(|it| case.name(it.node)).collect();
    let is_chord = notation::has_chord_names(case);
    let numbered = names.last().and_then(|last| {
        let stem = last.trim_end_matches(|ch: char| ch.is_ascii_digit());
        let number: u32 = last[stem.len()..].parse().ok()?;
        (number..u32::MAX).map(|number| format!("{stem}{number}")).find(|name| !names.contains(name))
    });
    match positions {
        [position] if is_chord && notation::fits_name(*position) => format!("N{position}"),
        _ if is_chord => notation::free_letter(&names),
        _ => numbered.unwrap_or_else(|| notation::free_letter(&names)),
    }
}

/// Returns the tokens of a change without its articles and other function words. Returns `None` if a number counts servers, as
/// in `add 1 server`.
fn operands_of(phrase: &str) -> Option<Vec<Token<'_>>> {
    let keywords = [&VERBS[..], &[strings::AT_WORDS, strings::FUNCTION_WORDS]].concat();
    let mut all = tokens::tokens(phrase.trim_end_matches('?'), &keywords);
    // In `a server` and `a new server`, the first word is an article, and not server A.
    let is_article = |pair: &[Token<'_>]| {
        matches!(pair[0], Token::Word("a" | "A")) && (pair[1].is_noun() || pair[1] == Token::Word("new"))
    };
    if let Some(index) = all.windows(2).position(is_article) {
        all.remove(index);
    }
    all.retain(|token| !token.is(strings::FUNCTION_WORDS));
    let is_count = |pair: &[Token<'_>]| matches!(pair[0], Token::Number(_)) && pair[1].is_noun();
    if all.windows(2).any(is_count) { None } else { Some(all) }
}

/// Reads the server that joins, or returns `None` if the tokens are not one.
fn read_newcomer(all: &[Token<'_>], case: &Case) -> Result<Option<Server>, Text> {
    let is_number = |token: &Token<'_>| matches!(token, Token::Number(_));
    // In `node 5 at 35`, the first number is a name.
    let is_numbered = all.windows(3).any(|it| is_number(&it[0]) && is_separator(it[1]));
    let mut terms: Vec<Token<'_>> = all.iter().copied().filter(|it| !it.is_noun()).collect();
    if !is_numbered {
        terms.retain(|token| !is_separator(*token));
    }
    // As in `at 9 add X`.
    if all.first().is_some_and(|it| is_separator(*it))
        && matches!(terms[..], [Token::Number(_), .., Token::Word(_)])
    {
        terms.rotate_right(1);
    }
    let is_label = all.windows(2).any(|pair| pair[0].is_noun() && is_number(&pair[1]));
    let unnamed = |positions| Server { name: None, is_quoted: false, positions };
    match terms[..] {
        [] => Ok(None),
        [Token::Word(name)] => {
            Ok(position_in(name, 'N').map(|at| Server { name: Some(name.to_owned()), ..unnamed(vec![at]) }))
        }
        [_, _, ..]
            if terms.iter().all(is_number)
                && (notation::has_chord_names(case) || all.iter().any(|it| it.is_noun())) =>
        {
            Err(text!(strings::ONE_NEWCOMER))
        }
        // Among S1 and S2, `node 3` is a name without a position.
        [Token::Number(_)]
            if is_label
                && !notation::has_chord_names(case)
                && case.names.iter().any(|it| it.ends_with(char::is_numeric)) =>
        {
            Ok(None)
        }
        _ if terms.iter().all(is_number) => {
            let read = |token: &Token<'_>| {
                notation::position(&token.text()).ok_or_else(|| notation::not_a_position(&token.text()))
            };
            Ok(Some(unnamed(terms.iter().map(read).collect::<Result<_, _>>()?)))
        }
        _ => Ok(read_named(&terms)?.filter(|(_, rest)| rest.is_empty()).map(|(server, _)| server)),
    }
}

impl Change {
    /// Parses one verb and its operands, in any order, such as `D joins at 35 and 80`, `B leaves` or `move 20 to 30`.
    ///
    /// A server that joins is written as in the [list of servers](super::servers). Any other is a name or a position.
    pub(super) fn parse(text: &str, case: &Case) -> Result<Self, Text> {
        notation::check_list(text)?;
        if case.hashes_names {
            return Self::parse_named(text, case);
        }
        let malformed = || unreadable(text, strings::CHANGE_HELP);
        let phrase = phrases(text)?.join(" ");
        let mut operands = operands_of(&phrase).ok_or_else(malformed)?;
        let verbs: Vec<Token<'_>> =
            operands.extract_if(.., |it| VERBS.iter().any(|list| it.is(*list))).collect();
        let [verb] = verbs[..] else { return Err(malformed()) };
        if verb.is(strings::JOIN_VERBS) {
            return Self::join(read_newcomer(&operands, case)?.ok_or_else(malformed)?, case);
        }
        Self::leave_or_move(verb, operands, case, text)
    }

    /// Reads the operands of a verb for leaving or moving. `text` is the whole change, which an error quotes.
    fn leave_or_move(
        verb: Token<'_>,
        operands: Vec<Token<'_>>,
        case: &Case,
        text: &str,
    ) -> Result<Self, Text> {
        let malformed = || unreadable(text, strings::CHANGE_HELP);
        let is_about_token = operands.iter().any(|it| it.is(strings::TOKEN_WORDS));
        let mut words = Vec::new();
        for token in operands.into_iter().filter(|it| !is_separator(*it)) {
            let (Token::Word(word) | Token::Quoted(word) | Token::Number(word)) = token else {
                return Err(malformed());
            };
            words.push(word);
        }
        let words = without_nouns(case, words);
        let words: Vec<&str> = words.iter().map(String::as_str).collect();
        let has_several = |node: NodeId| tokens(case).any(|it| it.node == node && it.index > 0);
        // A server may be given by both its name and a position.
        let token_of = |words: &[&str]| match words {
            // A move is about a token, which only its position identifies.
            [word] if verb.is(strings::MOVE_VERBS) => {
                find_at(case, word).map_or_else(|| find(case, word), Ok)
            }
            [word] => find(case, word),
            [name, position] if find_at(case, position).map(|it| it.node) == Some(find(case, name)?.node) => {
                find_at(case, position).ok_or_else(malformed)
            }
            [_, _, ..] if verb.is(strings::LEAVE_VERBS) => Err(text!(strings::SEVERAL_LEAVE)),
            _ => Err(malformed()),
        };
        match &words[..] {
            _ if verb.is(strings::LEAVE_VERBS) && case.tokens.len() == 1 => {
                Err(text!(strings::NEEDS_A_SERVER))
            }
            server if verb.is(strings::LEAVE_VERBS) => {
                let node = token_of(server)?.node;
                if has_several(node) && (server.len() > 1 || is_about_token) {
                    return Err(text!(strings::LEAVES_WHOLE, node = case.name(node)));
                }
                Ok(Self::Leave { node })
            }
            [server @ .., to] => {
                let ServerToken { node, index: token, position: from } = token_of(server)?;
                let to = notation::position(to).ok_or_else(|| notation::not_a_position(to))?;
                if has_several(node) && server.iter().all(|word| notation::position(word) != Some(from)) {
                    return Err(text!(strings::WHICH_TOKEN, node = case.name(node), from, to));
                }
                check_free(case, to)?;
                Ok(Self::Move { node, token, from, to })
            }
            [] => Err(malformed()),
        }
    }

    fn join(Server { name, is_quoted, positions }: Server, case: &Case) -> Result<Self, Text> {
        Case { tokens: vec![positions.clone()], ..Case::default() }.check_counts()?;
        for &position in &positions {
            check_free(case, position)?;
        }
        // As in `add key 30`.
        if let Some(word) = name.as_deref()
            && !is_quoted
            && is_ordinary_word(word)
            && let Some(other) = case.names.iter().find(|name| !is_ordinary_word(name))
        {
            return Err(unlike_names(word, other));
        }
        let name = name.unwrap_or_else(|| next_name(case, &positions));
        Ok(Self::Join { node: newcomer(case), name, to: positions })
    }

    /// Parses a verb and a name, in either order, for a ring whose names are hashed.
    fn parse_named(text: &str, case: &Case) -> Result<Self, Text> {
        let words: Vec<&str> =
            notation::bare_words(text).filter(|word| !is_among(word, strings::FUNCTION_WORDS)).collect();
        let name_beside = |verbs| match words[..] {
            [verb, name] | [name, verb] if is_among(verb, verbs) => Some(name),
            _ => None,
        };
        match [strings::JOIN_VERBS, strings::LEAVE_VERBS].map(name_beside) {
            [Some(name), _] if notation::position(name).is_none() => Ok(Self::Join {
                node: newcomer(case),
                name: notation::hashed_name(name)?,
                to: vec![case.position_of(name)],
            }),
            [_, Some(_)] if case.tokens.len() == 1 => Err(text!(strings::NEEDS_A_SERVER)),
            [_, Some(name)] => Ok(Self::Leave { node: find(case, name)?.node }),
            _ => Err(text!(strings::NOT_A_NAMED_CHANGE)),
        }
    }

    /// Returns the change that is played by exactly these actions.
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
        let [old, node] = [before, after].map(|case| case.name(self.server()));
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
