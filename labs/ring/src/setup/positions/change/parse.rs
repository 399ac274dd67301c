//! Parses a typed change.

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

fn check_free(case: &Case, position: Position) -> Result<(), Text> {
    match tokens(case).find(|it| it.position == position) {
        Some(ServerToken { node, .. }) => Err(text!(strings::TARGET_TAKEN, node = case.name(node), position)),
        None if position < case.size => Ok(()),
        None => Err(text!(strings::BEYOND_RING, position, first = case.first, last = case.last())),
    }
}
