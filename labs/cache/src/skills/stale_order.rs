//! Which order of steps leaves the cache stale, if any order can?

use faultscope_practice::prelude::*;
use faultscope_protocol::cache::orders::{Faults, Move};
use faultscope_protocol::cache::{Params, Strategy};

use super::race::Race;
use super::strings;

pub(super) const SKILL: Skill =
    Skill { id: "stale-order", title: strings::STALE_ORDER, lesson: "leases", propose };

const NAMES: [char; 3] = ['A', 'B', 'C'];

fn propose(generator: &mut Generator) -> Result<Question, Rejection> {
    use Strategy::{DoubleDelete, Lease, Log, LogLease, Versioned, WriteDelete};
    let strategy =
        generator.choose(&[WriteDelete, DoubleDelete, Log, Lease, Lease, Versioned, Versioned, LogLease])?;
    let [has_replica, has_crash, has_eviction] =
        generator.choose(&[[false; 3], [true, false, false], [false, true, false], [false, false, true]])?;
    generator.rate(has_replica || has_crash || has_eviction);
    let race =
        Race::new(Params { strategy, has_replica, ..Params::DEFAULT }, Faults { has_crash, has_eviction })?;
    let counts = race.orders.counts();
    require((counts.stale == 0) == (generator.case(4) == 0))?;
    let mut orders = Vec::from_iter(race.shuffled(generator, true).pop());
    orders.extend(race.shuffled(generator, false));
    let orders = orders.get_mut(..NAMES.len()).or_reject()?;
    generator.shuffle(orders);
    let outcomes = orders.iter().map(|order| race.play(generator, order)).collect::<Result<Vec<_>, _>>()?;

    let mut choices = Vec::from_iter(NAMES.iter().zip(&outcomes).map(|(name, outcome)| {
        Choice::new(text!(strings::ORDER, name), outcome.is_stale(), &outcome.explanation)
    }));
    let verdict = match counts.stale {
        0 if strategy == Versioned => strings::VERSIONS_SUFFICE,
        0 => strings::LEASES_SUFFICE,
        _ => strings::SOME_ORDER,
    };
    let verdict = text!(verdict, stale = counts.stale, total = counts.orders);
    choices.push(Choice::new(strings::NO_ORDER, counts.stale == 0, verdict));
    let shown = outcomes.iter().find(|outcome| outcome.is_stale()).or(outcomes.first()).or_reject()?;

    let rules = [
        (race.params.follower().is_some(), strings::FOLLOWER),
        (strategy.has_leases(), strings::LEASES),
        (strategy == Versioned, strings::VERSIONS),
        (has_replica, strings::REPLICA),
        (has_crash, strings::CRASH),
        (has_eviction, strings::EVICTION),
    ];
    let mut parts = vec![Part::Caption(race.program())];
    parts.extend(rules.iter().filter(|rule| rule.0).map(|rule| Part::Caption(text!(rule.1))));
    let chip = |&step: &Move| {
        let label =
            text!(strings::MOVE, node = shown.run.name(step.node), operation = step.operation.keyword());
        race.chip(step, label)
    };
    let row = |index: usize| {
        let cells = orders.iter().map(|order| Vec::from_iter(order.get(index).map(chip)));
        [vec![Item::plain(index + 1)]].into_iter().chain(cells).collect()
    };
    let headings =
        [Text::default()].into_iter().chain(NAMES.map(|name| text!(strings::ORDER, name))).collect();
    let steps = orders.iter().map(Vec::len).max().unwrap_or(0);
    parts.push(Part::Table(Table { headings, rows: (0..steps).map(row).collect() }));
    Ok(Question {
        prompt: text!(strings::STALE_ORDER_PROMPT),
        assumptions: text!(strings::ASSUMPTIONS),
        figure: Figure(parts),
        answer: Answer::One(choices),
        replay: shown.replay.clone(),
    })
}
