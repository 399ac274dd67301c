//! What does the cache hold after a given order of steps?

use faultscope_practice::prelude::*;
use faultscope_protocol::cache::orders::{Faults, Move};
use faultscope_protocol::cache::{Params, Strategy, price};

use super::race::Race;
use super::strings;

pub(super) const SKILL: Skill =
    Skill { id: "predict", title: strings::PREDICT, lesson: "cache-aside", propose };

fn propose(generator: &mut Generator) -> Result<Question, Rejection> {
    let strategy = generator.choose(&[Strategy::DeleteWrite, Strategy::WriteDelete, Strategy::WriteSet])?;
    let (readers, writers) = [(1, 1), (1, 2), (2, 1)][generator.case(3) as usize];
    generator.rate(readers + writers > 2);
    let race = Race::new(Params { strategy, readers, writers, ..Params::DEFAULT }, Faults::default())?;
    let is_stale = generator.one_in(3);
    let order = race.shuffled(generator, is_stale).pop().or_reject()?;
    let outcome = race.play(generator, &order)?;
    let choice = |cached: Option<_>| {
        let label = cached.map_or_else(|| text!(strings::NOTHING), |version| price(version).to_text());
        Choice::new(label, cached == outcome.cached, &outcome.explanation)
    };
    let row = |(number, &step): (u32, &Move)| {
        let mut cells = vec![vec![Item::plain(number)]];
        cells.resize(usize::from(step.node.number()), Vec::new());
        cells.push(vec![race.chip(step, step.operation.keyword())]);
        cells
    };
    let mut headings = vec![text!(strings::STEP)];
    headings.extend((1..=readers + writers).map(|number| outcome.run.name(NodeId::client(number))));
    let table = Table { headings, rows: (1..).zip(&order).map(row).collect() };
    Ok(Question {
        prompt: text!(strings::PREDICT_PROMPT),
        assumptions: text!(strings::ASSUMPTIONS),
        figure: Figure(vec![Part::Caption(race.program()), Part::Table(table)]),
        answer: Answer::One([None].into_iter().chain((0..=outcome.current).map(Some)).map(choice).collect()),
        replay: outcome.replay,
    })
}
