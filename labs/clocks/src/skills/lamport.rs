//! What is the Lamport timestamp of an event in a space-time diagram?

use faultscope_practice::figure::Arrow;
use faultscope_practice::prelude::*;

use super::execution::{self, Event, PROCESSES};
use super::strings;

pub(super) const SKILL: Skill =
    Skill { id: "lamport", title: strings::LAMPORT, lesson: "lamport-clocks", propose };

fn propose(generator: &mut Generator) -> Result<Question, Rejection> {
    let (events, replay) = execution::generate(generator, 6)?;
    require(events.len() <= 10)?;
    let index = events.iter().rposition(|event| event.send.is_some()).or_reject()?;
    let (earlier, receipt) = (&events[..index], &events[index]);
    let own = earlier.iter().rfind(|event| event.process == receipt.process).or_reject()?.lamport;
    let send = &events[receipt.send.or_reject()?];
    let sent = send.lamport;
    require(if generator.case(2) == 0 { own > sent } else { sent > own })?;
    // Counting events must not give the answer.
    let (event, value, past) = (receipt.name(), receipt.lamport, receipt.vector.entries().iter().sum());
    require(![receipt.number(), send.number() + 1, past].contains(&value))?;
    let causes = earlier.iter().filter(|cause| cause.number() <= receipt.vector.entries()[cause.process]);
    let causes = Vec::from_iter(causes.map(|cause| format!("{} = {}", cause.name(), cause.lamport)));
    let mistakes = vec![
        (own + 1, text!(strings::LAMPORT_OWN_ONLY, sent)),
        (sent + 1, text!(strings::LAMPORT_MESSAGE_ONLY, own)),
        (own.max(sent), text!(strings::LAMPORT_NO_INCREMENT)),
        (past, text!(strings::LAMPORT_COUNTED)),
    ];
    let explanation = text!(strings::LAMPORT_WORKING, causes, event, own, sent, value);
    Ok(Question {
        prompt: text!(strings::LAMPORT_PROMPT, event),
        assumptions: text!(strings::LAMPORT_ASSUMPTIONS),
        figure: figure(&events)?,
        answer: Answer::Number { value, explanation, mistakes },
        replay,
    })
}

/// Draws the events in order, unless an arrow would seem to touch an event that it only passes.
fn figure(events: &[Event]) -> Result<Figure, Rejection> {
    let lane = |(name, owner)| Lane { name: Item::node(name, Tint::owner(owner)), events: Vec::new() };
    let mut lanes = Vec::from_iter(PROCESSES.into_iter().zip(0..).map(lane));
    let mut arrows = Vec::new();
    for (at, event) in (0..).zip(events) {
        let lane = &mut lanes[event.process];
        lane.events.push((at, at, Item::chip(event.name(), lane.name.tint)));
        let from = event.send.map(|send| (events[send].process, send as u64));
        arrows.extend(from.map(|from| Arrow { from, to: (event.process, at) }));
    }
    for Arrow { from, to } in arrows.iter().filter(|arrow| arrow.from.0.abs_diff(arrow.to.0) == 2) {
        require(lanes[1].events.iter().all(|(at, ..)| (2 * at).abs_diff(from.1 + to.1) > 1))?;
    }
    Ok(Figure(vec![Part::Timeline(Timeline { unit: None, lanes, arrows })]))
}
