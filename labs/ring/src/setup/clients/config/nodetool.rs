//! Reads one datacenter's tokens from the output of Cassandra's `nodetool ring`, under `Murmur3Partitioner`.
//!
//! ```text
//! Datacenter: dc1
//! ==========
//! Address   Rack  Status  State   Load    Owns  Token
//!                                               3074
//! 10.0.0.1  r1    Up      Normal  90 KiB  50%   -9120
//! 10.0.0.2  r1    Up      Normal  85 KiB  50%   3074
//! ```
//!
//! The table begins by repeating its last token, which shows whether all of it was pasted.

use faultscope_lab::i18n::excerpt;
use faultscope_practice::text;

use crate::setup::clients::key::{KeyRule, Part, TOKEN_OFFSET};
use crate::setup::clients::list::{Line, List, ListError, Server, select_pool};
use crate::setup::strings;

/// Returns whether a line shows that a text is the output of `nodetool ring`.
pub(super) fn is_own(words: &[&str]) -> bool {
    matches!(words, ["Datacenter:", ..] | [_, _, "Up" | "Down", _, _, ..])
}

pub(super) fn read(list: &mut List, lines: &[Line<'_>], pool: Option<&str>) -> Result<(), ListError> {
    let lines: Vec<_> = lines.iter().filter(|line| !is_remark(line)).collect();
    let mut datacenters = Vec::new();
    for section in lines.chunk_by(|_, next| next.words[0] != "Datacenter:") {
        match section[0].words[..] {
            ["Datacenter:", name] => datacenters.push((name, &section[1..])),
            _ => datacenters.push(("", section)),
        }
    }
    if datacenters.len() > 1 {
        list.notes.push(text!(strings::LIST_SEVERAL_DATACENTERS));
    }
    read_table(list, select_pool(datacenters, pool)?)?;
    list.key = Some(KeyRule::new(Part::Token, "Murmur3", key_position));
    list.notes.push(text!(strings::LIST_FIRST_REPLICA));
    Ok(())
}

/// Returns whether a line is a heading, a note or a copied prompt.
fn is_remark(line: &Line<'_>) -> bool {
    let is_row = is_own(&line.words) || line.words.contains(&"Normal");
    matches!(line.words[..], ["Address" | "Note:" | "Warning:", ..] | ["To", "view", ..])
        || line.words[0].starts_with('=')
        || line.is_prompt("ring") && !is_row
}

/// Adds the servers and tokens of one datacenter to `list`.
fn read_table(list: &mut List, rows: &[&Line<'_>]) -> Result<(), ListError> {
    let mut announced_last = None;
    let mut previous = None;
    for line in rows {
        match line.words[..] {
            [token] if previous.is_none() && token.parse::<i128>().is_ok() => {
                announced_last = position(token).map(|at| (token, at));
            }
            [name, _, status @ ("Up" | "Down"), "Normal", .., token] => {
                let invalid = || line.error(text!(strings::LIST_BAD_TOKEN, token = excerpt(token)));
                let at = position(token).ok_or_else(invalid)?;
                // Tokens are listed in ascending order.
                if previous.is_some_and(|previous: u64| at <= previous) {
                    return Err(invalid());
                }
                previous = Some(at);
                if let Some(server) = list.servers.iter_mut().find(|server| server.name == name) {
                    server.positions.push(at);
                } else {
                    let server =
                        Server { is_down: status == "Down", positions: vec![at], ..Server::named(name) };
                    list.push(line.number, server)?;
                }
            }
            [_, _, "Up" | "Down", state, _, ..] => return Err(line.unsupported(state)),
            _ => return Err(line.error(text!(strings::LIST_NOT_OUTPUT, command = "nodetool ring"))),
        }
    }
    if let Some((token, at)) = announced_last
        && Some(at) != previous
    {
        return Err(text!(strings::LIST_RING_CUT_SHORT, token).into());
    }
    Ok(())
}

/// Returns the position of a key. A number is taken as a token, and anything else is hashed.
fn key_position(key: &str) -> u64 {
    position(key).unwrap_or_else(|| {
        let hash = murmur3::murmur3_x64_128_of_slice(key.as_bytes(), 0) as u64;
        hash.wrapping_add(TOKEN_OFFSET)
    })
}

/// Returns the unsigned position of a signed token.
fn position(token: &str) -> Option<u64> {
    Some(TOKEN_OFFSET.wrapping_add_signed(token.parse().ok()?))
}
