//! How many messages a ring election sends (Chang and Roberts, 1979).

use faultscope_practice::figure::Ring;
use faultscope_practice::prelude::*;
use faultscope_protocol::election::{Election, Message, Note};

use super::{ELECTION_US, boot, strings};

pub(super) const SKILL: Skill =
    Skill { id: "ring-messages", title: strings::RING_TITLE, lesson: "ring-election", propose };

fn propose(generator: &mut Generator) -> Result<Question, Rejection> {
    let (mut simulation, nodes) = boot(generator, "ring;start=idle", 7)?;
    let ids = ring_ids(&simulation)?;
    let mut starters = nodes.clone();
    generator.shuffle(&mut starters);
    starters.truncate([1, 2, 3, nodes.len()][generator.case(4) as usize]);
    generator.rate(starters.len() > 1);
    sort(&mut starters);

    let start = simulation.position();
    starters.iter().try_for_each(|node| simulation.act(format!("do.{node}.elect")))?;
    require(simulation.run_until(ELECTION_US, |_, step| {
        step.notes().any(|note| matches!(note, Note::CameAround { .. }))
    })?)?;
    let mut hops = VecMap::<u32, u64>::new();
    simulation.steps_since(start, |_, step| {
        if let Some(&Message::Election { id, .. }) = step.delivered() {
            *hops.entry(displayed(id)).or_default() += 1;
        }
    });

    let prompt = match Vec::from_iter(starters.iter().filter_map(|node| ids.get(node))) {
        starters if starters.len() == 1 => text!(strings::RING_PROMPT_ONE, starters),
        starters if starters.len() < nodes.len() => text!(strings::RING_PROMPT_SOME, starters),
        _ => text!(strings::RING_PROMPT_ALL),
    };
    Ok(Question {
        prompt,
        assumptions: text!(strings::RING_ASSUMPTIONS),
        figure: figure(&ids, &starters),
        answer: answer(&hops, nodes.len() as u64, starters.len() as u64),
        replay: simulation.replay(start),
    })
}

/// Returns a ring id as the lab shows it, without the three digits that break ties.
const fn displayed(id: u32) -> u32 {
    id / 1_000
}

/// Returns each node's displayed id, if their hundreds suffice to compare them.
fn ring_ids(simulation: &Simulation<Election>) -> Result<VecMap<NodeId, u32>, Rejection> {
    let ids = simulation.world().nodes().map(|node| match node.machine()? {
        Election::Ring(ring) => Some((node.id, displayed(ring.id))),
        _ => None,
    });
    let ids: VecMap<_, _> = ids.collect::<Option<_>>().or_reject()?;
    require(VecSet::from_iter(ids.values().map(|id| id / 100)).len() == ids.len())?;
    Ok(ids)
}

fn figure(ids: &VecMap<NodeId, u32>, starters: &[NodeId]) -> Figure {
    let points = ids.iter().enumerate().map(|(index, (node, id))| {
        let tint = if starters.contains(node) { Tint::Warn } else { Tint::Neutral };
        ((360 * index / ids.len()) as u16, Item::node(id, tint))
    });
    let ring = Ring { points: points.collect(), ..Ring::default() };
    Figure(vec![Part::Ring(ring), Part::Caption(text!(strings::RING_LEGEND))])
}

/// Totals `hops`, the number of messages that carried each id.
fn answer(hops: &VecMap<u32, u64>, nodes: u64, starters: u64) -> Answer {
    let value = hops.values().sum();
    let counts = Vec::from_iter(hops.iter().map(|(id, count)| text!(strings::CARRYING, id, count)));
    Answer::Number {
        value,
        explanation: text!(strings::RING_HOPS, counts),
        mistakes: vec![
            (nodes, text!(strings::ONLY_ONE_ROUND)),
            (value + nodes, text!(strings::INCLUDES_ANNOUNCEMENT, nodes)),
            (nodes * starters, text!(strings::NOTHING_DISCARDED)),
            (value - 1, text!(strings::ONE_TOO_FEW)),
        ],
    }
}
