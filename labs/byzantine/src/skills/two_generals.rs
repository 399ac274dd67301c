//! Which of the two generals attack when a messenger is captured?

use faultscope_practice::prelude::*;
use faultscope_protocol::byzantine::two_generals::{General, Note, sender};

use super::strings;

pub(super) const SKILL: Skill =
    Skill { id: "two-generals", title: strings::GENERALS, lesson: "two-generals", propose };

const ROUNDS: i64 = 3;
/// More than the longest round, in microseconds.
const ROUND_US: u64 = 200_000;

fn propose(generator: &mut Generator) -> Result<Question, Rejection> {
    let last = 1 + generator.case(5) as u8;
    generator.rate(last > 2);
    let mut run: Simulation<General> =
        generator.simulate(&format!("two-generals;acknowledgements={last};latency_us=10000-10000"))?;
    let (start, generals) = (run.position(), [sender(0), sender(1)]);
    let headings = vec![text!(strings::ROUND), text!(strings::CAPTURED), text!(strings::WHO_ATTACKS)];
    let (mut table, mut choices) = (Table { headings, rows: Vec::new() }, Vec::new());
    for round in 1..=ROUNDS {
        let earlier = generator.in_range(0..last.into()) as u8;
        let captured = generator.choose(&[None, Some(earlier), Some(last)])?;
        let attackers = play_round(&mut run, round, captured)?;
        let mut items = Vec::new();
        for id in generals {
            let (general, attacks) = (run.name(id), attackers.contains(&id));
            let reason = match captured {
                None => strings::ALL_ARRIVE,
                Some(_) if attacks => strings::SENT_THE_LAST,
                Some(_) => strings::MISSES_A_MESSAGE,
            };
            items.push(Item::node(&general, Tint::Neutral).selects(choices.len()));
            choices.push(Choice::new(text!(strings::GENERAL_IN_ROUND, general, round), attacks, reason));
        }
        let message = match captured {
            None => text!(strings::NOTHING_CAPTURED),
            Some(0) => text!(strings::THE_PLAN),
            Some(number) => text!(strings::ACKNOWLEDGEMENT, number),
        };
        table.rows.push(vec![vec![Item::plain(round)], vec![Item::plain(message)], items]);
    }
    let [first, second] = generals.map(|id| run.name(id));
    Ok(Question {
        prompt: text!(strings::GENERALS_PROMPT, first, second, last),
        assumptions: text!(strings::GENERALS_ASSUMPTIONS),
        figure: Figure(vec![Part::Table(table)]),
        answer: Answer::Many(choices),
        replay: run.replay(start),
    })
}

/// Plays a round in which the message with the index `captured` is lost, and returns the generals who attack.
fn play_round(
    run: &mut Simulation<General>,
    round: i64,
    captured: Option<u8>,
) -> Result<Vec<NodeId>, Rejection> {
    if let Some(index) = captured {
        require(
            run.run_until(ROUND_US, |_, step| step.sent().any(|it| it.body.position() == (round, index)))?,
        )?;
        let message = run.world().messages_in_flight().next().or_reject()?.message_id();
        run.act(Action::Drop(message))?;
    }
    let (mut attackers, mut decisions) = (Vec::new(), 0);
    let has_ended = run.run_until(ROUND_US, |_, step| {
        for Note::Decided { attacks, .. } in step.notes() {
            attackers.extend(step.node.filter(|_| *attacks));
            decisions += 1;
        }
        decisions == 2
    })?;
    require(has_ended).map(|()| attackers)
}
