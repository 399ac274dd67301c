//! How many keys move under hash mod N when N changes by one.

use faultscope_practice::prelude::*;

use super::cluster::{boot, execute, holders, tint};
use super::strings;

/// The greatest number of keys that the lab's diagram labels.
const KEYS: u32 = 16;

pub(super) fn propose(generator: &mut Generator) -> Result<Question, Rejection> {
    let (larger, is_join) = (generator.in_range(3..7) as u16, generator.case(2) == 0);
    let (old, new) = if is_join { (larger - 1, larger) } else { (larger, larger - 1) };
    let server = NodeId::server(larger);
    let mut keys = Vec::from_iter(0..KEYS);
    generator.shuffle(&mut keys);
    keys.truncate(generator.in_range(6..10) as usize);
    sort(&mut keys);

    let mut simulation = boot(generator, &format!("mod-n;nodes={old};replication_factor=1;keys={KEYS}"))?;
    if is_join {
        simulation.act(format_args!("join.{server}"))?;
    }
    let (start, before) = (simulation.position(), holders(&simulation, &keys)?);
    execute(&mut simulation, server, if is_join { "join" } else { "leave" })?;
    let after = holders(&simulation, &keys)?;

    let moves = (0..keys.len()).filter(|&index| before[index] != after[index]).map(|index| {
        text!(
            strings::KEY_MOVE,
            key = keys[index],
            from = before[index].number() - 1,
            to = after[index].number() - 1
        )
    });
    let moves = Vec::from_iter(moves);
    let (value, total) = (moves.len() as u64, keys.len() as u64);
    let necessary = before.iter().chain(&after).filter(|&&holder| holder == server).count() as u64;
    Ok(Question {
        prompt: text!(
            if is_join { strings::MODULO_JOIN_PROMPT } else { strings::MODULO_LEAVE_PROMPT },
            server,
            old,
            new
        ),
        assumptions: text!(strings::MODULO_ASSUMPTIONS, count = KEYS),
        figure: figure(server, &keys, &before),
        answer: Answer::Number {
            value,
            explanation: text!(
                if value == 0 { strings::MODULO_NO_MOVES } else { strings::MODULO_MOVES },
                old,
                new,
                moves,
                count = KEYS
            ),
            mistakes: vec![
                (necessary, text!(strings::MODULO_ONLY_NECESSARY, server)),
                (total, text!(strings::MODULO_NOT_ALL, old, new)),
                (total - value, text!(strings::MODULO_STAYING)),
            ],
        },
        replay: simulation.replay(start),
    })
}

/// Shows each server's keys. The `last` server is the one that joins or leaves.
fn figure(last: NodeId, keys: &[u32], holders: &[NodeId]) -> Figure {
    let row = |index: u16| {
        let server = NodeId::server(index + 1);
        let held = keys.iter().zip(holders).filter(|(_, holder)| **holder == server);
        vec![
            vec![Item::plain(index)],
            vec![Item::node(server, tint(server)).dashed(server == last)],
            held.map(|(key, _)| Item::chip(key, tint(server))).collect(),
        ]
    };
    let headings = vec![text!(strings::INDEX), text!(strings::SERVER), text!(strings::KEYS_BEFORE)];
    Figure(vec![Part::Table(Table { headings, rows: (0..last.number()).map(row).collect() })])
}
