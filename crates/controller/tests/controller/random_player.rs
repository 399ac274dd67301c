//! A seeded random player of *Play*, which checks the page as the simulator's random runs check the protocols.
//!
//! A game is a list of moves in one variant, language and screen. A failure is shrunk to the moves that it needs, and its
//! picture is saved as SVG. `FAULTSCOPE_GAMES=0..100` chooses the games, and `FAULTSCOPE_SWEEP_LABS=raft,ring` the labs.

mod balances;
mod game;
mod headline;
mod hints;
mod lab_rules;
pub(crate) mod moves;
mod picture;
mod stated_figures;
mod wording;

use std::collections::BTreeMap;
use std::ops::Range;

use faultscope_testing::by_tier;
use game::{Game, Problem};
use moves::Move;

use crate::prelude::*;

const MOVES_PER_GAME: u64 = 12;
/// The number of a lab's problems that are shrunk. All are reported.
const SHRUNK_PROBLEMS: usize = 3;
const SHARDS: usize = 2;

fn seeds() -> Range<u64> {
    let Ok(range) = std::env::var("FAULTSCOPE_GAMES") else { return 0..by_tier(18, 1_000) };
    let (first, end) = range.split_once("..").expect("FAULTSCOPE_GAMES should be a range, such as 0..100");
    first.parse().unwrap()..end.parse().unwrap()
}

/// Removes items, one at a time, for as long as the rest still fail.
fn shrink<T: Clone>(mut items: Vec<T>, fails: &mut dyn FnMut(&[T]) -> bool) -> Vec<T> {
    loop {
        let len = items.len();
        for index in (0..len).rev() {
            let rest = [&items[..index], &items[index + 1..]].concat();
            if fails(&rest) {
                items = rest;
            }
        }
        if items.len() == len {
            return items;
        }
    }
}

fn draw_moves(seed: u64, count: u64) -> Vec<Move> {
    (0..count).map(|index| Move::draw(seed, index)).collect()
}

/// Plays a lab's games, and describes one example of each kind of problem.
fn check_lab(lab: &'static Lab) -> Vec<String> {
    let mut examples: BTreeMap<String, (u64, Problem)> = BTreeMap::new();
    let (mut made, mut followed, mut general) = (0, 0, Vec::new());
    for seed in seeds() {
        let outcome = Game::play(lab, seed, &draw_moves(seed, MOVES_PER_GAME));
        made += outcome.made;
        followed += outcome.followed;
        general.extend(outcome.general);
        for problem in outcome.problems {
            if examples.get(&problem.kind()).is_none_or(|(_, known)| problem.moves.len() < known.moves.len())
            {
                examples.insert(problem.kind(), (seed, problem));
            }
        }
    }
    println!("{}: {made} moves; {} of {followed} had no sentence of the lab's", lab.id, general.len());
    let mut reports = Vec::new();
    for (index, (kind, (seed, mut problem))) in examples.into_iter().enumerate() {
        if index < SHRUNK_PROBLEMS {
            shrink(draw_moves(seed, problem.moves.len() as u64), &mut |moves| {
                let again = Game::play(lab, seed, moves).problems.into_iter().find(|it| it.kind() == kind);
                again.map(|again| problem = again).is_some()
            });
        }
        let path = format!("{}/{}-{index}.svg", env!("CARGO_TARGET_TMPDIR"), lab.id);
        std::fs::write(&path, problem.svg()).unwrap();
        reports.push(format!("{}, game {seed}: {problem}\n    {path}", lab.id));
    }
    if 20 * general.len() > followed {
        general.truncate(20);
        reports.push(format!("{}: over 5% of moves have no sentence of the lab's: {general:#?}", lab.id));
    }
    reports
}

fn check_shard(shard: usize) {
    let labs = faultscope_catalogue::all_labs().filter(|lab| is_swept(lab.id)).skip(shard).step_by(SHARDS);
    let reports: Vec<String> = labs.flat_map(check_lab).collect();
    assert!(reports.is_empty(), "\n{}", reports.join("\n"));
}

#[test]
#[ignore = "slow"]
fn random_games_keep_the_invariants_first_half() {
    check_shard(0);
}

#[test]
#[ignore = "slow"]
fn random_games_keep_the_invariants_second_half() {
    check_shard(1);
}

/// The random games are too few to reach every variant on every screen.
#[test]
#[ignore = "slow"]
fn every_start_keeps_the_invariants() {
    let mut reports = Vec::new();
    for lab in faultscope_catalogue::all_labs().filter(|lab| is_swept(lab.id)) {
        for variant in lab.variants {
            let problems =
                (0..6).flat_map(|seed| Game::play_variant(lab, variant.info().id, seed, &[]).problems);
            reports.extend(problems.map(|problem| problem.to_string()));
        }
    }
    assert!(reports.is_empty(), "\n{}", reports.join("\n"));
}

#[test]
fn drags_along_the_ring_keep_the_invariants() {
    // These games are in the first variant, whose servers can move.
    for seed in [0, 1, 2, 3, 16, 17] {
        let moves = Vec::from_iter(draw_moves(seed, 5).into_iter().map(Move::along_ring));
        let outcome = Game::play(faultscope_catalogue::lab("ring").unwrap(), seed, &moves);
        assert_eq!(outcome.problems.first().map(ToString::to_string), None);
    }
}

#[test]
fn shrinking_keeps_only_what_a_failure_needs() {
    assert_eq!(shrink((0..10).collect(), &mut |items| items.contains(&3) && items.contains(&7)), [3, 7]);
}

/// These games once drew a typed key on another server's arc or a message in two places, ignored a drag, said an identifier,
/// used straight quotation marks, clipped a request, left no key to tap, skipped ahead at the start of a drag, queued an
/// overdue message too early, or answered a repeated press late.
#[test]
fn reported_games_keep_the_invariants() {
    for (lab, seed) in [
        ("ring", 148),
        ("ring", 261),
        ("ring", 309),
        ("clocks", 669),
        ("clocks", 855),
        ("commit", 381),
        ("queue", 113),
        ("ring", 22),
        ("ring", 64),
        ("ring", 167),
        ("ring", 179),
        ("ring", 350),
        ("raft", 70),
        ("crdt", 47),
        ("clocks", 513),
        ("byzantine", 100),
        ("commit", 196),
        ("crdt", 670),
        ("broadcast", 103),
        ("broadcast", 786),
        ("replication", 248),
        ("lock", 53),
    ] {
        let outcome =
            Game::play(faultscope_catalogue::lab(lab).unwrap(), seed, &draw_moves(seed, MOVES_PER_GAME));
        assert_eq!(outcome.problems.first().map(ToString::to_string), None);
    }
}
