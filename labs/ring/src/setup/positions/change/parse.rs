//! Parses a typed change, such as `D joins at 35`, `remove node 3` or `move 20 to 30`.
//!
//! Exercises word these in many ways, so there is no fixed order. The text must have exactly one known verb, and what
//! remains after dropping words such as "the" are its operands. Text that could mean two things is refused.
//!
//! Here a [`Token`] is a word, number or sign of the text, and a [`ServerToken`] is a position on the ring.

use faultscope_practice::prelude::*;
use faultscope_practice::setup::{is_among, phrases};
use faultscope_practice::tokens::{self, Token, is_ordinary_word, unlike_names, unreadable};

use super::{Change, ServerToken, find, find_at, newcomer, next_name, tokens, without_nouns};
use crate::setup::positions::case::{Case, Position};
use crate::setup::positions::notation::{self, position_in};
use crate::setup::positions::servers::{Server, is_separator, read_named};
use crate::setup::strings;

const VERBS: [LocalizedText; 3] = [strings::JOIN_VERBS, strings::LEAVE_VERBS, strings::MOVE_VERBS];

impl Change {
    /// Parses one verb and its operands, in any order, such as `D joins at 35 and 80`, `B leaves` or `move 20 to 30`.
    ///
    /// A server that joins is written as in the list of servers. Any other is a name or a position.
    pub(crate) fn parse(text: &str, case: &Case) -> Result<Self, Text> {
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
        let words = operand_words(&operands, case).ok_or_else(malformed)?;
        let words: Vec<&str> = words.iter().map(String::as_str).collect();
        if verb.is(strings::LEAVE_VERBS) {
            let mentions_token = operands.iter().any(|operand| operand.is(strings::TOKEN_WORDS));
            Self::parse_leave(&words, mentions_token, case, text)
        } else {
            Self::parse_move(&words, case, text)
        }
    }

    /// Reads the server that leaves: `B`, `40` or `B 40`. `text` is the whole change, which an error quotes.
    fn parse_leave(words: &[&str], mentions_token: bool, case: &Case, text: &str) -> Result<Self, Text> {
        if case.tokens.len() == 1 {
            return Err(text!(strings::NEEDS_A_SERVER));
        }
        let token = match words {
            [] => return Err(unreadable(text, strings::CHANGE_HELP)),
            [word] => find(case, word)?,
            [name, position] => {
                find_named_at(case, name, position)?.ok_or_else(|| text!(strings::SEVERAL_LEAVE))?
            }
            _ => return Err(text!(strings::SEVERAL_LEAVE)),
        };
        // `remove B at 40` seems to ask for one token to go, but a server leaves with all of them.
        if has_several_tokens(case, token.node) && (words.len() > 1 || mentions_token) {
            return Err(text!(strings::LEAVES_WHOLE, node = case.name(token.node)));
        }
        Ok(Self::Leave { node: token.node })
    }

    /// Reads the token that moves and its new position: `40 50`, `B 50` or `B 40 50`.
    fn parse_move(words: &[&str], case: &Case, text: &str) -> Result<Self, Text> {
        let malformed = || unreadable(text, strings::CHANGE_HELP);
        let [source @ .., to] = words else { return Err(malformed()) };
        let ServerToken { node, index, position: from } = match source {
            // A move is about one token, so a number is first tried as a position.
            [word] => match find_at(case, word) {
                Some(token) => token,
                None => find(case, word)?,
            },
            [name, position] => find_named_at(case, name, position)?.ok_or_else(malformed)?,
            _ => return Err(malformed()),
        };
        let to = notation::position(to).ok_or_else(|| notation::not_a_position(to))?;
        let names_position = source.iter().any(|word| notation::position(word) == Some(from));
        if has_several_tokens(case, node) && !names_position {
            return Err(text!(strings::WHICH_TOKEN, node = case.name(node), from, to));
        }
        check_free(case, to)?;
        Ok(Self::Move { node, token: index, from, to })
    }

    fn join(Server { name, is_quoted, positions }: Server, case: &Case) -> Result<Self, Text> {
        Case { tokens: vec![positions.clone()], ..Case::default() }.check_counts()?;
        for &position in &positions {
            check_free(case, position)?;
        }
        // `add key 30` must not create a server called "key", unless the other servers have such names too.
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

/// Reads the server that joins, such as `35`, `N35` or `D at 35 80`. Returns `None` if the operands are not one.
fn read_newcomer(operands: &[Token<'_>], case: &Case) -> Result<Option<Server>, Text> {
    let terms = newcomer_terms(operands);
    if terms.is_empty() {
        return Ok(None);
    }
    // Chord's names include the position.
    if let [Token::Word(name)] = terms[..] {
        let Some(position) = position_in(name, 'N') else { return Ok(None) };
        return Ok(Some(Server { name: Some(name.to_owned()), is_quoted: false, positions: vec![position] }));
    }
    if terms.iter().all(is_number) {
        return read_unnamed(&terms, operands, case);
    }
    match read_named(&terms)? {
        Some((server, [])) => Ok(Some(server)),
        _ => Ok(None),
    }
}

/// Reduces the operands of a join to any name, followed by the positions.
fn newcomer_terms<'a>(operands: &[Token<'a>]) -> Vec<Token<'a>> {
    let mut terms: Vec<Token<'a>> = operands.iter().copied().filter(|operand| !operand.is_noun()).collect();
    // In `node 5 at 35`, only the separator shows that the first number is a name.
    let has_number_as_name =
        operands.windows(3).any(|triple| is_number(&triple[0]) && is_separator(triple[1]));
    if !has_number_as_name {
        terms.retain(|term| !is_separator(*term));
    }
    // In `at 9 add X`, the name comes last.
    let starts_with_separator = operands.first().is_some_and(|first| is_separator(*first));
    if starts_with_separator && matches!(terms[..], [Token::Number(_), .., Token::Word(_)]) {
        terms.rotate_right(1);
    }
    terms
}

/// Reads a joining server of which only `numbers` are given. The other `operands` show what those mean.
fn read_unnamed(numbers: &[Token<'_>], operands: &[Token<'_>], case: &Case) -> Result<Option<Server>, Text> {
    let is_chord = notation::has_chord_names(case);
    // `add nodes 20 30` means two servers, and not one with two tokens.
    if numbers.len() > 1 && (is_chord || operands.iter().any(|operand| operand.is_noun())) {
        return Err(text!(strings::ONE_NEWCOMER));
    }
    // Among S1 and S2, `node 3` is a name without a position.
    let follows_noun = operands.windows(2).any(|pair| pair[0].is_noun() && is_number(&pair[1]));
    let has_numbered_names = case.names.iter().any(|name| name.ends_with(char::is_numeric));
    if follows_noun && !is_chord && has_numbered_names {
        return Ok(None);
    }
    let mut positions = Vec::new();
    for number in numbers {
        let term = number.text();
        positions.push(notation::position(&term).ok_or_else(|| notation::not_a_position(&term))?);
    }
    Ok(Some(Server { name: None, is_quoted: false, positions }))
}

fn is_number(token: &Token<'_>) -> bool {
    matches!(token, Token::Number(_))
}

/// Returns the names and numbers among the operands, or `None` if there is anything else, such as a bracket.
fn operand_words(operands: &[Token<'_>], case: &Case) -> Option<Vec<String>> {
    let mut words = Vec::new();
    for &operand in operands {
        if is_separator(operand) {
            continue;
        }
        let (Token::Word(word) | Token::Quoted(word) | Token::Number(word)) = operand else { return None };
        words.push(word);
    }
    Some(without_nouns(case, words))
}

/// Returns the token at `position` if it belongs to the server `name`. Fails if there is no such server.
fn find_named_at(case: &Case, name: &str, position: &str) -> Result<Option<ServerToken>, Text> {
    let server = find(case, name)?.node;
    Ok(find_at(case, position).filter(|token| token.node == server))
}

fn has_several_tokens(case: &Case, server: NodeId) -> bool {
    tokens(case).any(|token| token.node == server && token.index > 0)
}

/// Checks that a position is on the ring, and has no token yet.
fn check_free(case: &Case, position: Position) -> Result<(), Text> {
    match tokens(case).find(|it| it.position == position) {
        Some(ServerToken { node, .. }) => Err(text!(strings::TARGET_TAKEN, node = case.name(node), position)),
        None if position < case.size => Ok(()),
        None => Err(text!(strings::BEYOND_RING, position, first = case.first, last = case.last())),
    }
}
