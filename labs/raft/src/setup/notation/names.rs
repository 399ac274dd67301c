//! Checks and writes the names that may stand before logs, such as `S2`, `(b)` or `"any text"`.

use faultscope_lab::i18n::excerpt;
use faultscope_lab::spec_names::MAX_NODE_NAME_CHARS;
use faultscope_practice::tokens::{Token, check_ids, is_ordinary_word, tokens};
use faultscope_practice::{Text, text};
use faultscope_protocol::raft::InitialState;

use crate::model::initial_logs::{InitialLogs, bare_name};
use crate::setup::strings;

/// Removes the quotation marks around names, and checks the names that have none.
pub(super) fn unquote_names(initial: &mut InitialLogs) -> Result<(), Text> {
    let mut unquoted = Vec::new();
    for row in 0..initial.logs.len().min(InitialState::MAX_SERVERS) {
        match tokens(&initial.name(row), &[])[..] {
            [Token::Quoted(name)] => name.clone_into(&mut initial.labels[row]),
            _ => unquoted.push(initial.name(row)),
        }
    }
    check_ids(&unquoted)
}

/// Refuses a name that a run cannot hold, or that is repeated, as in `Server 2 1 1`.
pub(in crate::setup) fn check_names(initial: &InitialLogs) -> Result<(), Text> {
    let mut seen = Vec::new();
    for name in (0..initial.logs.len()).take(InitialState::MAX_SERVERS).map(|row| initial.name(row)) {
        if name.chars().count() > MAX_NODE_NAME_CHARS {
            return Err(text!(strings::LONG_NAME, label = excerpt(&name), max = MAX_NODE_NAME_CHARS));
        }
        if seen.contains(&bare_name(&name)) {
            return Err(text!(strings::REPEATED_NAME, label = excerpt(&name)));
        }
        seen.push(bare_name(&name));
    }
    Ok(())
}

/// Returns whether a label names one server, as `S2`, `(b)`, `2`, `Server 2`, `Follower (b)` and `"any text"` do.
pub(super) fn is_name(label: &str) -> bool {
    let is_id =
        |id: &str| id.chars().count() == 1 || id.len() <= 3 && id.ends_with(|ch: char| ch.is_ascii_digit());
    let is_one = match tokens(label, &[])[..] {
        [Token::Word(_) | Token::Quoted(_)] => true,
        [Token::Number(id)] | [Token::Word(id) | Token::Number(id), Token::Close] => is_id(id),
        [noun, Token::Word(id) | Token::Number(id)] => noun.is_noun() && is_id(id),
        // The number in `Leader (8)` is probably a term.
        [noun, Token::Open, Token::Word(id), Token::Close] => noun.is_noun() && is_id(id),
        _ => false,
    };
    is_one && !bare_name(label).is_empty()
}

/// Returns whether a label is a heading such as `Index` or `log index`.
pub(super) fn is_index_heading(label: &str) -> bool {
    matches!(tokens(label, &[])[..], [word] | [Token::Word("log" | "Log"), word] if word.is(strings::INDEX_WORDS))
}

/// Writes a name so that [`TypedLogs::parse`](super::TypedLogs::parse) accepts it.
pub(in crate::setup) fn write_name(name: &str) -> String {
    if is_name(name) && !is_ordinary_word(name) { name.to_owned() } else { format!("\"{name}\"") }
}
