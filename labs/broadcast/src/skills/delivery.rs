//! Which of the messages that arrive does FIFO or causal broadcast deliver?

use faultscope_practice::prelude::*;
use faultscope_protocol::broadcast::BroadcastId;

use super::arrivals::{self, Arrival, Situation};
use super::strings;

pub(super) const FIFO: Skill =
    Skill { id: "fifo", title: strings::FIFO, lesson: "fifo-order", propose: fifo };
pub(super) const CAUSAL: Skill =
    Skill { id: "causal", title: strings::CAUSAL, lesson: "causal-order", propose: causal };

const SENDERS: [&str; 3] = ["Alice", "Bob", "Carol"];

fn fifo(generator: &mut Generator) -> Result<Question, Rejection> {
    let Situation { before, arrivals, replay } = arrivals::generate(generator, "fifo")?;
    require(has_no_shortcut(&arrivals, |arrival| arrival.id.sequence))?;
    let caption = text!(strings::FIFO_BEFORE, alice = before[0], bob = before[1], carol = before[2]);
    Ok(Question {
        prompt: text!(strings::FIFO_PROMPT),
        assumptions: text!(strings::FIFO_ASSUMPTIONS),
        figure: Figure(vec![Part::Caption(caption), Part::Table(table(&arrivals))]),
        answer: Answer::Many(arrivals.iter().map(choice).collect()),
        replay,
    })
}

fn causal(generator: &mut Generator) -> Result<Question, Rejection> {
    let Situation { before, arrivals, replay } = arrivals::generate(generator, "causal")?;
    require(has_no_shortcut(&arrivals, |arrival| arrival.vector.iter().sum()))?;
    // Otherwise, the sequence numbers alone would give the answer.
    let is_next_in_fifo_order = |id: BroadcastId| {
        let delivered = arrivals.iter().filter(|other| other.is_delivered && other.id.sender == id.sender);
        id.sequence == before[sender_index(id)] + delivered.count() as u32 + 1
    };
    require(arrivals.iter().any(|arrival| is_next_in_fifo_order(arrival.id)))?;
    let mut table = table(&arrivals);
    table.headings.push(text!(strings::VECTOR));
    for (row, arrival) in table.rows.iter_mut().zip(&arrivals) {
        row.push(vec![Item::plain(format!("{:?}", arrival.vector))]);
    }
    let caption = text!(strings::CAUSAL_BEFORE, vector = format!("{before:?}"));
    Ok(Question {
        prompt: text!(strings::CAUSAL_PROMPT),
        assumptions: text!(strings::CAUSAL_ASSUMPTIONS),
        figure: Figure(vec![Part::Caption(caption), Part::Table(table)]),
        answer: Answer::Many(arrivals.iter().map(choice).collect()),
        replay,
    })
}

/// Returns whether some message is delivered only after waiting, and no threshold on `size` gives the answer.
fn has_no_shortcut(arrivals: &[Arrival], size: fn(&Arrival) -> u32) -> bool {
    let delivered = || arrivals.iter().filter(|arrival| arrival.is_delivered);
    delivered().any(|arrival| arrival.cause != arrival.id)
        && arrivals
            .iter()
            .any(|held| !held.is_delivered && delivered().any(|other| size(other) >= size(held)))
}

fn table(arrivals: &[Arrival]) -> Table {
    let row = |(index, arrival): (usize, &Arrival)| {
        let message = Item::chip(name(arrival.id), Tint::owner(sender_index(arrival.id))).selects(index);
        vec![vec![Item::plain(index + 1)], vec![message]]
    };
    let headings = vec![text!(strings::ARRIVAL), text!(strings::MESSAGE)];
    Table { headings, rows: arrivals.iter().enumerate().map(row).collect() }
}

fn choice(&Arrival { id, is_delivered, cause, .. }: &Arrival) -> Choice {
    let explanation = match is_delivered {
        true if cause == id => text!(strings::DELIVERED_AT_ONCE),
        true => text!(strings::DELIVERED_LATER, trigger = name(cause)),
        false => text!(strings::HELD_BACK, missing = name(cause)),
    };
    Choice::new(name(id), is_delivered, explanation)
}

fn sender_index(id: BroadcastId) -> usize {
    usize::from(id.sender.number() - 1)
}

fn name(id: BroadcastId) -> String {
    format!("{} #{}", SENDERS[sender_index(id)], id.sequence)
}
