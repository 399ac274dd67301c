//! Which events are concurrent with a given one, according to their vector timestamps?

use faultscope_practice::prelude::*;
use faultscope_protocol::clocks::logical::Comparison;

use super::execution::{self, Event, PROCESSES};
use super::strings;

pub(super) const SKILL: Skill =
    Skill { id: "concurrent", title: strings::CONCURRENT, lesson: "vector-clocks", propose };

const CHOICES: usize = 5;

fn propose(generator: &mut Generator) -> Result<Question, Rejection> {
    let (events, replay) = execution::generate(generator, 9)?;
    let knows_others = |event: &&Event| event.vector.entries().iter().sum::<u64>() > event.number();
    let given = generator.choose(&Vec::from_iter(events.iter().filter(knows_others)))?;
    // An event of the same process could be ruled out by its name.
    let mut others = Vec::from_iter(events.iter().filter(|event| event.process != given.process));
    generator.shuffle(&mut others);
    others.truncate(CHOICES);
    sort_by_key(&mut others, |event| (event.process, event.number()));
    let has = |order| others.iter().any(|event| event.vector.compare(&given.vector) == order);
    require(others.len() == CHOICES && has(Comparison::Concurrent))?;
    require(has(if generator.case(2) == 0 { Comparison::Before } else { Comparison::After }))?;
    let row = |(index, event): (usize, &&Event)| {
        let name = Item::chip(event.name(), Tint::owner(event.process)).selects(index);
        vec![vec![name], vec![Item::plain(event.vector.to_string())]]
    };
    let headings = vec![text!(strings::EVENT), text!(strings::CONCURRENT_VECTOR)];
    let table = Table { headings, rows: others.iter().enumerate().map(row).collect() };
    Ok(Question {
        prompt: text!(strings::CONCURRENT_PROMPT, given = given.name(), vector = given.vector.to_string()),
        assumptions: text!(strings::CONCURRENT_ASSUMPTIONS),
        figure: Figure(vec![Part::Table(table)]),
        answer: Answer::Many(others.iter().map(|event| choice(event, given)).collect()),
        replay,
    })
}

fn choice(event: &Event, given: &Event) -> Choice {
    let [this, other] = [event, given].map(|event| format!("{} {}", event.name(), event.vector));
    let order = event.vector.compare(&given.vector);
    let explanation = match order {
        Comparison::Concurrent => {
            let [larger, smaller] = [event, given].map(|event| PROCESSES[event.process]);
            text!(strings::CONCURRENT_YES, this, other, larger, smaller)
        }
        Comparison::Before => text!(strings::CONCURRENT_NO, first = this, second = other),
        _ => text!(strings::CONCURRENT_NO, first = other, second = this),
    };
    Choice::new(event.name(), order == Comparison::Concurrent, explanation)
}
