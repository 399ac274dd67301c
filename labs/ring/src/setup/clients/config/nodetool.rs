//! Reads one datacenter's tokens from the output of Cassandra's `nodetool ring`, under `Murmur3Partitioner`.

use faultscope_lab::i18n::excerpt;
use faultscope_practice::text;

use crate::setup::clients::key::{KeyRule, Part, TOKEN_OFFSET};
use crate::setup::clients::list::{Line, List, ListError, Server, select_pool};
use crate::setup::strings;

pub(super) fn is_own(words: &[&str]) -> bool {
    matches!(words, ["Datacenter:", ..] | [_, _, "Up" | "Down", _, _, ..])
}

pub(super) fn read(list: &mut List, lines: &[Line<'_>], pool: Option<&str>) -> Result<(), ListError> {
    let is_remark = |line: &Line<'_>| {
        matches!(line.words[..], ["Address" | "Note:" | "Warning:", ..] | ["To", "view", ..])
            || line.words[0].starts_with('=')
            || line.is_prompt("ring") && !is_own(&line.words) && !line.words.contains(&"Normal")
    };
    let lines: Vec<_> = lines.iter().filter(|line| !is_remark(line)).collect();
    let datacenters: Vec<_> = lines
        .chunk_by(|_, next| next.words[0] != "Datacenter:")
        .map(|rows| match rows[0].words[..] {
            ["Datacenter:", name] => (name, &rows[1..]),
            _ => ("", rows),
        })
        .collect();
    if datacenters.len() > 1 {
        list.notes.push(text!(strings::LIST_SEVERAL_DATACENTERS));
    }
    // The table begins by repeating its last token.
    let mut announced = None;
    let mut previous = None;
    for line in select_pool(datacenters, pool)? {
        match line.words[..] {
            [token] if previous.is_none() && token.parse::<i128>().is_ok() => {
                announced = position(token).map(|at| (token, at));
            }
            [name, _, status @ ("Up" | "Down"), "Normal", .., token] => {
                let invalid = || line.error(text!(strings::LIST_BAD_TOKEN, token = excerpt(token)));
                // Tokens are listed in ascending order.
                let at = position(token).filter(|&at| Some(at) > previous).ok_or_else(invalid)?;
                previous = Some(at);
                match list.servers.iter_mut().find(|server| server.name == name) {
                    Some(server) => server.positions.push(at),
                    None => {
                        list.push(
                            line.number,
                            Server { is_down: status == "Down", positions: vec![at], ..Server::named(name) },
                        )?;
                    }
                }
            }
            [_, _, "Up" | "Down", state, _, ..] => return Err(line.unsupported(state)),
            _ => return Err(line.error(text!(strings::LIST_NOT_OUTPUT, command = "nodetool ring"))),
        }
    }
    if let Some((token, at)) = announced
        && Some(at) != previous
    {
        return Err(text!(strings::LIST_RING_CUT_SHORT, token).into());
    }
    let hash =
        |key: &str| (murmur3::murmur3_x64_128_of_slice(key.as_bytes(), 0) as u64).wrapping_add(TOKEN_OFFSET);
    list.key =
        Some(KeyRule::new(Part::Token, "Murmur3", move |key| position(key).unwrap_or_else(|| hash(key))));
    list.notes.push(text!(strings::LIST_FIRST_REPLICA));
    Ok(())
}

fn position(token: &str) -> Option<u64> {
    Some(TOKEN_OFFSET.wrapping_add_signed(token.parse().ok()?))
}
