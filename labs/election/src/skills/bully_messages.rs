//! How many messages a bully election sends (Garcia-Molina, 1982, in its textbook form).

use faultscope_practice::prelude::*;
use faultscope_protocol::election::{Message, Note};

use super::{ELECTION_US, LATENCY_US, boot, strings};

pub(super) const SKILL: Skill =
    Skill { id: "bully-messages", title: strings::BULLY_TITLE, lesson: "bully-election", propose };

/// The sender and the receiver of a message.
type Route = (NodeId, NodeId);

fn propose(generator: &mut Generator) -> Result<Question, Rejection> {
    let (mut simulation, nodes) = boot(generator, "bully;start=settled", 10)?;
    let leader = nodes[nodes.len() - 1];
    let (down, live): (Vec<_>, Vec<_>) = nodes.iter().partition(|&&id| id == leader || generator.one_in(3));
    let starter = generator.choose(&live[live.len().saturating_sub(5)..live.len().saturating_sub(2)])?;
    simulation.run_for(LATENCY_US)?;
    down.iter().try_for_each(|&node| simulation.act(Action::crash(node)))?;

    let start = simulation.position();
    simulation.act(Action::Fire { node: starter, index: 0 })?;
    require(
        simulation.run_until(ELECTION_US, |_, step| {
            step.notes().any(|note| matches!(note, Note::Highest { .. }))
        })?,
    )?;
    simulation.run_for(LATENCY_US)?;
    let (mut elections, mut oks) = (Vec::new(), Vec::new());
    simulation.steps_since(start, |_, step| {
        for message in step.sent() {
            match message.body {
                Message::Election { .. } => elections.push((message.from, message.to)),
                Message::Ok { .. } => oks.push((message.from, message.to)),
                _ => {}
            }
        }
    });

    let (kind, answer) = match generator.case(3) {
        0 => ("OK", count_oks(&oks, elections.len(), starter)),
        _ => ("ELECTION", count_elections(&elections, oks.len(), starter, leader)),
    };
    let item =
        |&id| Item::node(id, if id == starter { Tint::Warn } else { Tint::Neutral }).down(down.contains(&id));
    let table = Table { headings: Vec::new(), rows: vec![vec![nodes.iter().map(item).collect()]] };
    Ok(Question {
        prompt: text!(strings::BULLY_PROMPT, starter, leader, kind),
        assumptions: text!(strings::BULLY_ASSUMPTIONS),
        figure: Figure(vec![Part::Table(table), Part::Caption(text!(strings::BULLY_LEGEND))]),
        answer,
        replay: simulation.replay(start),
    })
}

fn count_elections(elections: &[Route], answered: usize, starter: NodeId, leader: NodeId) -> Answer {
    let from_starter = elections.iter().filter(|(from, _)| *from == starter).count();
    let not_to_leader = elections.iter().filter(|(_, to)| *to != leader).count();
    Answer::Number {
        value: elections.len() as u64,
        explanation: text!(strings::BULLY_ELECTIONS, starter, counts = by_sender(elections)),
        mistakes: vec![
            (answered as u64, text!(strings::OMITS_CRASHED)),
            (not_to_leader as u64, text!(strings::OMITS_LEADER, leader)),
            (from_starter as u64, text!(strings::ONLY_FIRST_ELECTION, starter)),
        ],
    }
}

fn count_oks(oks: &[Route], elections: usize, starter: NodeId) -> Answer {
    let to_starter = oks.iter().filter(|(_, to)| *to == starter).count();
    Answer::Number {
        value: oks.len() as u64,
        explanation: text!(strings::BULLY_OKS, starter, counts = by_sender(oks)),
        mistakes: vec![
            (elections as u64, text!(strings::CRASHED_DO_NOT_ANSWER)),
            (to_starter as u64, text!(strings::ONLY_FIRST_ELECTION, starter)),
        ],
    }
}

fn by_sender(messages: &[Route]) -> Vec<Text> {
    let mut counts = VecMap::<NodeId, u64>::new();
    for &(from, _) in messages {
        *counts.entry(from).or_default() += 1;
    }
    counts.iter().map(|(node, count)| text!(strings::SENT_BY, node, count)).collect()
}
