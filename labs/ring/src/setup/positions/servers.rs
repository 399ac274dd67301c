//! The grammar of a list of servers.
//!
//! ```text
//! list      = [heading] (positions | chord | named | reversed | hashed)
//! positions = 1, 8, 14  |  node 1, node 8  |  0, 4, …, 16
//! chord     = N1, N8, N14
//! named     = A 10  |  A: 10, 60  |  A (10)  |  A at position 10  |  h(A) = 10  |  Server 1 at 10
//! reversed  = 10 A  |  10 60 -> A
//! hashed    = a.example.org:80, beta      (only with a hash function)
//! ```
//!
//! Commas or lines separate the entries, which must all have the same form. Each entry is split into [`Token`]s, which
//! are words, numbers and signs. A *noun* is a word such as "node" or "server". Text that could mean two different
//! rings is refused.

use faultscope_lab::i18n::excerpt;
use faultscope_practice::prelude::*;
use faultscope_practice::setup::{check_not_a_table, listed, phrases};
use faultscope_practice::tokens::{
    Token, check_alike, is_ordinary_word, quoted_if_unlike, tokens, unlike_names, unreadable, without_heading,
};

use super::case::{Case, Position};
use super::notation::{
    bare_words, fits_name, free_letter, hashed_name, not_a_position, numbered_name, position, position_in,
    written_out,
};
use super::{spaced, strings};

/// The number of servers up to which each has a line of its own. A longer list on one line leaves the other fields in view.
const MAX_LINES: usize = 4;

/// The form of an entry.
#[derive(Clone, Copy, PartialEq, Eq)]
enum Form {
    Positions,
    Chord,
    Named,
    Reversed,
}

/// A server as it was typed.
pub(super) struct Server {
    pub(super) name: Option<String>,
    /// Whether the name was in quotation marks, and so is taken as it is.
    pub(super) is_quoted: bool,
    pub(super) positions: Vec<Position>,
}

/// Returns whether a token may stand between a name and its positions.
pub(super) fn is_separator(token: Token<'_>) -> bool {
    matches!(token, Token::Colon | Token::Arrow) || token.is(strings::AT_WORDS)
}

fn skip_separators<'a>(all: &'a [Token<'a>]) -> &'a [Token<'a>] {
    &all[all.iter().take_while(|token| is_separator(**token)).count()..]
}

/// Reads the positions at the start of `all`, and returns them with the tokens that follow.
fn read_positions<'a>(all: &'a [Token<'a>]) -> Result<(Vec<Position>, &'a [Token<'a>]), Text> {
    let mut positions = Vec::new();
    let mut rest = all;
    while let [Token::Number(number), after @ ..] = rest {
        positions.push(position(number).ok_or_else(|| not_a_position(number))?);
        rest = after;
    }
    Ok((positions, rest))
}

/// Reads the name at the start of `all`, and returns its server, without positions, and the tokens that follow.
fn read_name<'a>(all: &'a [Token<'a>]) -> Option<(Server, &'a [Token<'a>])> {
    let server = |name: String, is_quoted| Server { name: Some(name), is_quoted, positions: Vec::new() };
    match all {
        // As in `h(A) = 10`.
        [Token::Word(_), Token::Open, inner, Token::Close, rest @ ..]
            if rest.first().is_some_and(|it| is_separator(*it)) =>
        {
            let name = match inner {
                Token::Number(number) => numbered_name(number),
                Token::Word(name) | Token::Quoted(name) => (*name).to_owned(),
                _ => return None,
            };
            Some((server(name, false), rest))
        }
        [noun, Token::Number(number), rest @ ..] if noun.is_noun() => {
            Some((server(numbered_name(number), false), rest))
        }
        [noun, rest @ ..] if noun.is_noun() && rest.first().is_some_and(|it| !is_separator(*it)) => {
            read_name(rest)
        }
        // `0 to 7` would be a range.
        [Token::Number(number), rest @ ..]
            if rest.first().is_some_and(|it| is_separator(*it) && *it != Token::Word("to")) =>
        {
            Some((server(numbered_name(number), false), rest))
        }
        [Token::Word(name), rest @ ..] => Some((server((*name).to_owned(), false), rest)),
        [Token::Quoted(name), rest @ ..] => Some((server((*name).to_owned(), true), rest)),
        _ => None,
    }
}

/// Reads a name and its positions from the start of `all`, and returns them with the tokens that follow.
pub(super) fn read_named<'a>(all: &'a [Token<'a>]) -> Result<Option<(Server, &'a [Token<'a>])>, Text> {
    let Some((server, after_name)) = read_name(all) else { return Ok(None) };
    let rest = skip_separators(after_name);
    let bracketed = rest.strip_prefix(&[Token::Open]);
    let (positions, after) = read_positions(skip_separators(bracketed.unwrap_or(rest)))?;
    let after = if bracketed.is_some() { after.strip_prefix(&[Token::Close]) } else { Some(after) };
    // `node 1 8 14` could be three servers.
    let is_unclear =
        matches!(all, [noun, Token::Number(_), Token::Number(_), Token::Number(_), ..] if noun.is_noun());
    if positions.is_empty() || is_unclear {
        return Ok(None);
    }
    Ok(after.map(|after| (Server { positions, ..server }, after)))
}

/// Reads one entry, or returns `None` if it has none of the forms.
fn read_entry(all: &[Token<'_>], is_whole_list: bool) -> Result<Option<(Form, Vec<Server>)>, Text> {
    let (positions, rest) = match all {
        // A pasted subscript may have become a number of its own, as in `N 8`.
        [noun, number @ Token::Number(_)] if noun.is_noun() || *noun == Token::Word("N") => {
            read_positions(std::slice::from_ref(number))?
        }
        _ => read_positions(all)?,
    };
    if rest.is_empty() {
        let unnamed = |position| Server { name: None, is_quoted: false, positions: vec![position] };
        return Ok(Some((Form::Positions, positions.into_iter().map(unnamed).collect())));
    }
    if let Some(servers) = read_chord_entry(all) {
        return Ok(if servers.is_empty() { None } else { Some((Form::Chord, servers)) });
    }
    if !positions.is_empty()
        && let Some((server, [])) = read_name(skip_separators(rest))
    {
        return Ok(Some((Form::Reversed, vec![Server { positions, ..server }])));
    }
    Ok(read_named_entry(all, is_whole_list)?.map(|servers| (Form::Named, servers)))
}

/// Reads names such as `N1 N8`, or returns `None` if there is anything else but nouns.
fn read_chord_entry(all: &[Token<'_>]) -> Option<Vec<Server>> {
    let mut servers = Vec::new();
    for token in all.iter().filter(|token| !token.is_noun()) {
        let Token::Word(name) = *token else { return None };
        let position = position_in(name, 'N')?;
        servers.push(Server { name: Some(name.to_owned()), is_quoted: false, positions: vec![position] });
    }
    Some(servers)
}

/// Reads a name with its positions. Several, as in `A 10 B 40`, are allowed only if the entry is the whole list.
fn read_named_entry(all: &[Token<'_>], is_whole_list: bool) -> Result<Option<Vec<Server>>, Text> {
    // `node 1 8` could be two servers.
    if is_whole_list && matches!(all, [noun, Token::Number(_), Token::Number(_)] if noun.is_noun()) {
        return Ok(None);
    }
    let mut servers = Vec::new();
    let mut rest = all;
    while !rest.is_empty() {
        if !servers.is_empty() && !is_whole_list {
            return Ok(None);
        }
        let Some((server, after)) = read_named(rest)? else { return Ok(None) };
        servers.push(server);
        rest = after;
    }
    Ok(Some(servers))
}

/// Removes brackets around a whole list of several lines, such as a pasted JSON array.
fn without_outer_brackets(text: &str) -> &str {
    let inner = text.trim().strip_prefix(['[', '{']).and_then(|rest| rest.strip_suffix([']', '}']));
    match inner {
        Some(inner) if inner.contains('\n') && !inner.contains([']', '}']) => inner,
        _ => text,
    }
}

/// Reads a list in which every server has positions.
fn read_list(text: &str) -> Result<Vec<Server>, Text> {
    let is_one_entry = phrases(text)?.len() == 1;
    let mut servers = Vec::<Server>::new();
    let mut list_form = None;
    let text = without_outer_brackets(text);
    for (line, content) in (1_usize..).zip(text.lines()) {
        let in_line =
            |reason| if text.contains('\n') { text!(strings::IN_SERVER_LINE, line, reason) } else { reason };
        for (index, phrase) in phrases(content)?.iter().enumerate() {
            let entry = read_entry(&tokens(phrase, &[strings::AT_WORDS]), is_one_entry).map_err(in_line)?;
            let malformed = || in_line(unreadable(phrase, strings::SERVERS_FORMS));
            let (form, more) = entry.ok_or_else(malformed)?;
            // In `A: 10, 60`, the second entry is another position of A.
            let continues_server = form == Form::Positions && list_form == Some(Form::Named) && index > 0;
            if continues_server && let Some(server) = servers.last_mut() {
                server.positions.extend(more.into_iter().flat_map(|unnamed| unnamed.positions));
            } else if list_form.is_none() || list_form == Some(form) {
                list_form = Some(form);
                servers.extend(more);
            } else {
                return Err(malformed());
            }
        }
    }
    if list_form == Some(Form::Positions) {
        check_not_a_table(text)?;
    }
    check_names(&servers)?;
    Ok(servers)
}

/// Checks that every name looks like the others, and that none could be a heading.
fn check_names(servers: &[Server]) -> Result<(), Text> {
    let names: Vec<&str> =
        servers.iter().filter(|it| !it.is_quoted).filter_map(|it| it.name.as_deref()).collect();
    check_alike(&names)?;
    // Books call the number of servers N, and the number of bits m. So in `N = 3, A = 10` and `m = 6, A = 10`, the
    // first entry is probably no server.
    if names.first() == Some(&"N")
        && let Some(other) = names.iter().find(|name| **name != "N")
    {
        return Err(unlike_names("N", other));
    }
    let letter = |is_wanted: fn(char) -> bool| {
        names.iter().find(|name| name.len() == 1 && name.starts_with(is_wanted))
    };
    if let Some((lower, upper)) = letter(char::is_lowercase).zip(letter(char::is_uppercase)) {
        return Err(unlike_names(lower, upper));
    }
    match (servers, &names[..]) {
        // As in `S 1, S 2`.
        (_, [name, _, ..]) if names.iter().all(|other| other == name) => {
            Err(text!(strings::LOOKS_LIKE_HEADING, name = excerpt(name)))
        }
        ([only], [name]) if only.positions.len() > 1 && is_ordinary_word(name) => {
            Err(text!(strings::LOOKS_LIKE_HEADING, name = excerpt(name)))
        }
        _ => Ok(()),
    }
}

/// Returns the server that a label such as `A0` or `s1_2` would be a virtual node of.
fn stem(label: &str) -> Option<&str> {
    let numbered = label.trim_end_matches(|ch: char| ch.is_ascii_digit());
    let stem = numbered.trim_end_matches(['_', '-', '#']);
    let is_server = stem.chars().count() == 1 || stem.ends_with(|ch: char| ch.is_ascii_digit());
    (numbered.len() < label.len() && is_server).then_some(stem)
}

/// Returns whether labels such as `A0, A1, B0` name the virtual nodes of several servers.
fn are_virtual_nodes(labels: &[&str]) -> bool {
    let Some(stems) = labels.iter().map(|label| stem(label)).collect::<Option<VecSet<&str>>>() else {
        return false;
    };
    1 < stems.len() && stems.len() < labels.iter().collect::<VecSet<_>>().len()
}

fn is_address(name: &str) -> bool {
    name.matches('.').count() > 1
}

/// Reads a list of names that a hash function places.
fn read_hashed_names(text: &str) -> Result<Vec<String>, Text> {
    phrases(text)?.iter().flat_map(|phrase| bare_words(phrase)).map(hashed_name).collect()
}

/// Renames servers such as `A0, A1, B0` to `A, A, B`, unless a name is missing or quoted.
fn merge_virtual_nodes(servers: &mut [Server]) {
    if servers.iter().any(|server| server.is_quoted) {
        return;
    }
    let labels: Option<Vec<&str>> = servers.iter().map(|server| server.name.as_deref()).collect();
    if labels.is_some_and(|labels| are_virtual_nodes(&labels)) {
        for server in servers {
            server.name = server.name.as_deref().and_then(stem).map(str::to_owned);
        }
    }
}

/// Replaces the servers of `case`. A name that is repeated gains positions.
pub(super) fn read_servers(text: &str, case: &mut Case) -> Result<(), Text> {
    let text = &written_out(without_heading(text))?;
    match read_list(text) {
        Ok(servers) => set_servers(servers, case),
        Err(list_error) => {
            case.names = read_names_instead(text, case.hash.is_some(), list_error)?;
            case.hashes_names = true;
            Ok(())
        }
    }
}

/// Reads a text that is no list with positions as names for a hash function. Otherwise returns the more helpful error.
fn read_names_instead(text: &str, has_hash: bool, list_error: Text) -> Result<Vec<String>, Text> {
    match read_hashed_names(text) {
        Ok(names) if has_hash => Ok(names),
        Ok(names) if !names.is_empty() && names.iter().all(|name| is_address(name)) => {
            Err(text!(strings::IS_AN_ADDRESS, word = excerpt(&names[0])))
        }
        // Without digits, the text cannot be meant as positions.
        Err(name_error) if has_hash && !text.contains(|ch: char| ch.is_ascii_digit()) => Err(name_error),
        _ => Err(list_error),
    }
}

/// Replaces the servers of `case` with typed ones, and names those that have no name.
fn set_servers(mut servers: Vec<Server>, case: &mut Case) -> Result<(), Text> {
    merge_virtual_nodes(&mut servers);
    Case { tokens: servers.iter().map(|it| it.positions.clone()).collect(), ..Case::default() }
        .check_counts()?;
    let is_chord = servers.iter().all(|server| fits_name(server.positions[0]));
    case.hashes_names = false;
    case.names.clear();
    case.tokens.clear();
    for Server { name, positions, .. } in servers {
        let name = name.unwrap_or_else(|| {
            if is_chord { format!("N{}", positions[0]) } else { free_letter(&case.names) }
        });
        if let Some(index) = case.names.iter().position(|known| *known == name) {
            case.tokens[index].extend(positions);
        } else {
            case.names.push(name);
            case.tokens.push(positions);
        }
    }
    if case.tokens.is_empty() { Err(text!(strings::NEEDS_A_SERVER)) } else { Ok(()) }
}

/// Writes a name so that it is read as that of one server among `all`. One that [`check_names`] would refuse is quoted.
pub(super) fn write_name(name: &str, all: &[String]) -> String {
    let is_letter = |it: &str, is_wanted: fn(char) -> bool| it.len() == 1 && it.starts_with(is_wanted);
    let is_first_n = name == "N" && all.first().is_some_and(|first| first == name);
    let is_unlike =
        is_letter(name, char::is_lowercase) && all.iter().any(|it| is_letter(it, char::is_uppercase));
    let is_one_word = matches!(tokens(name, &[strings::AT_WORDS])[..], [Token::Word(_)]);
    if is_unlike || is_first_n || !is_one_word { format!("\"{name}\"") } else { quoted_if_unlike(name, all) }
}

/// Writes the servers of `case` as [`read_servers`] reads them.
pub(super) fn write_servers(case: &Case) -> String {
    let is_chord =
        case.names.iter().zip(&case.tokens).all(|(name, own)| position_in(name, 'N').as_slice() == own);
    let labels: Vec<&str> = case.names.iter().map(String::as_str).collect();
    let needs_quotes = are_virtual_nodes(&labels) || matches!(labels[..], [name] if is_ordinary_word(name));
    let entry = |(name, own): (&String, &Vec<Position>)| {
        if case.hashes_names || is_chord {
            return name.clone();
        }
        let name = if needs_quotes { format!("\"{name}\"") } else { write_name(name, &case.names) };
        format!("{name}: {}", spaced(own))
    };
    let entries: Vec<String> = case.names.iter().zip(&case.tokens).map(entry).collect();
    entries.join(if entries.len() > MAX_LINES { ", " } else { "\n" })
}

/// Says where each server of `case` is.
pub(super) fn describe_servers(case: &Case) -> Text {
    let server = |(name, own): (&String, &Vec<Position>)| match own[..] {
        [position] if position_in(name, 'N') == Some(position) => name.to_text(),
        [position] => text!(strings::READ_POSITION, name, position),
        _ => text!(
            strings::READ_VIRTUAL_NODES,
            name,
            positions = listed(own.iter().map(Localize::to_text).collect())
        ),
    };
    text!(strings::READ_SERVERS, servers = listed(case.names.iter().zip(&case.tokens).map(server).collect()))
}
