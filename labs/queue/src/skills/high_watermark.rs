//! How many of a partition's records can a consumer read?

use faultscope_practice::prelude::*;

use super::{LEADER, Simulation, boot, log_end, poll, produce, replica, strings};

pub(super) const SKILL: Skill =
    Skill { id: "high-watermark", title: strings::WATERMARK_TITLE, lesson: "logs-and-offsets", propose };

const MAX_RECORDS: u64 = 7;
/// The time after which a lagging follower leaves the ISR, in microseconds.
const LAG_US: u64 = 1_000_000;
/// The number of brokers, and how many of them are out of sync.
const CASES: [(u16, usize); 7] = [(3, 0), (3, 1), (3, 2), (4, 0), (4, 1), (4, 1), (4, 2)];

fn propose(generator: &mut Generator) -> Result<Question, Rejection> {
    let (count, out_of_sync) = CASES[generator.case(CASES.len() as u64) as usize];
    generator.rate(out_of_sync > 0);
    let brokers = Vec::from_iter((2..count + 2).map(NodeId::server));
    let min_isr = generator.in_range(1..3).min((brokers.len() - out_of_sync) as u64);
    let mut simulation =
        boot(generator, &format!("brokers={count};acks=1;min_isr={min_isr};lag_us={LAG_US}"))?;
    fill_logs(generator, &mut simulation, &brokers[1..], out_of_sync)?;

    let isr = Vec::from_iter(replica(&simulation, LEADER).or_reject()?.isr.iter().copied());
    let ends = Vec::from_iter(brokers.iter().map(|&id| (id, log_end(&simulation, id))));
    let start = simulation.position();
    let value = poll(&mut simulation, None)?.len() as u64;
    let slowest = ends.iter().filter(|(id, _)| isr.contains(id)).min_by_key(|(_, end)| end).or_reject()?.0;
    let mistakes = ends.iter().filter(|(id, _)| *id != slowest).map(|(node, end)| {
        let template = if isr.contains(node) { strings::NOT_COMMITTED } else { strings::NOT_IN_SYNC };
        (*end, text!(template, node, slowest, value))
    });
    Ok(Question {
        prompt: text!(strings::WATERMARK_PROMPT),
        assumptions: text!(strings::WATERMARK_ASSUMPTIONS, min_isr),
        figure: Figure(vec![
            Part::Caption(text!(strings::ISR_CAPTION, leader = LEADER, isr)),
            Part::Table(Table {
                headings: Vec::new(),
                rows: ends.iter().map(|&(id, end)| row(id, end)).collect(),
            }),
            Part::Caption(text!(strings::OFFSETS_CAPTION)),
        ]),
        answer: Answer::Number {
            value,
            explanation: text!(strings::WATERMARK_EXPLANATION, slowest, value),
            mistakes: mistakes.collect(),
        },
        replay: simulation.replay(start),
    })
}

/// Cuts the followers off one by one while records arrive. The first `out_of_sync` lag until they leave the ISR.
fn fill_logs(
    generator: &mut Generator,
    simulation: &mut Simulation,
    followers: &[NodeId],
    out_of_sync: usize,
) -> Result<(), Rejection> {
    let (mut followers, mut ends) = (followers.to_vec(), Vec::from_iter(1..=MAX_RECORDS));
    generator.shuffle(&mut followers);
    generator.shuffle(&mut ends);
    sort(&mut ends[..=followers.len()]);
    produce(simulation, ends[0])?;
    for (index, follower) in followers.iter().enumerate() {
        simulation.act(format!("cut.{LEADER}.{follower}"))?;
        produce(simulation, ends[index + 1] - ends[index])?;
        if index < out_of_sync {
            simulation.run_for(LAG_US)?;
        }
    }
    // The followers stay behind until their fetches time out.
    simulation.act("heal")
}

fn row(broker: NodeId, end: u64) -> Vec<Vec<Item>> {
    let records = (0..end).map(|offset| Item::chip(offset, Tint::owner(0)));
    [Item::node(broker, Tint::Neutral)].into_iter().chain(records).map(|item| vec![item]).collect()
}
