//! Which transfers does a snapshot record as channel state (Chandy and Lamport 1985, section 3.2)?

use faultscope_practice::prelude::*;
use faultscope_protocol::recovery::{Message, Note, RecoveryNode};
use faultscope_sim::TypedStep;

use super::{Run, SETTINGS, checkpoint, index_of, letter, strings};

pub(super) const SKILL: Skill =
    Skill { id: "channel-state", title: strings::CHANNEL_STATE, lesson: "snapshot", propose };

/// The first sender starts the snapshot.
const SENDERS: [NodeId; 3] = [NodeId::server(1), NodeId::server(2), NodeId::server(3)];
const RECEIVER: NodeId = NodeId::server(4);
/// The time between two transfers, which is longer than a round trip.
const ROUND_US: u64 = 15_000;

/// A message that reached the receiver.
struct Arrival {
    from: NodeId,
    /// The amount of a transfer, or `None` for a marker.
    amount: Option<u32>,
    is_recorded: bool,
}

fn propose(generator: &mut Generator) -> Result<Question, Rejection> {
    let mut run: Run =
        generator.simulate(&format!("chandy-lamport;{SETTINGS};branches=4;without=output-commit"))?;
    run.act(format!("latency.{}-{RECEIVER}.{}", SENDERS[0], generator.choose(&[6_000, 50_000])?))?;
    let (start, snapshot_round) = (run.position(), generator.in_range(1..3));
    let lags_us = SENDERS.map(|_| generator.in_range(1..9) * 10_000);
    let mut amounts = [5, 10, 15, 20, 25];
    generator.shuffle(&mut amounts);
    for (round, amount) in (0..).zip(amounts) {
        if round == snapshot_round {
            checkpoint(&mut run, SENDERS[0])?;
        }
        run.act(format!("do.c1.transfer.{}.{RECEIVER}.{amount}", generator.choose(&SENDERS)?))?;
        run_round(&mut run, lags_us)?;
    }
    run.run_until(150_000, |world, _| {
        !world
            .messages_in_flight()
            .any(|sent| matches!(sent.body, Message::Marker { .. } | Message::Money { .. }))
    })?;
    let mut arrivals = Vec::new();
    run.steps_since(start, |_, step| arrivals.extend(arrival(step)));
    // A transfer repeats the amounts that are not yet acknowledged, which the textbook's messages do not.
    require(
        arrivals.iter().filter_map(|arrival| arrival.amount).sum::<u32>() == amounts.iter().sum::<u32>(),
    )?;
    require(generator.case(4) == 0 || arrivals.iter().any(|arrival| arrival.is_recorded))?;
    Ok(Question {
        prompt: text!(strings::CHANNEL_PROMPT, initiator = run.name(SENDERS[0]), branch = run.name(RECEIVER)),
        assumptions: text!(strings::CHANNEL_ASSUMPTIONS),
        figure: figure(&arrivals),
        answer: Answer::Many(
            (0..arrivals.len()).filter_map(|index| choice(&arrivals[index], &arrivals[..index])).collect(),
        ),
        replay: run.replay(start),
    })
}

/// Runs a round, delaying the markers to each sender by its lag. Those channels carry no transfers to overtake them.
fn run_round(run: &mut Run, lags_us: [u64; 3]) -> Result<(), Rejection> {
    // Every message is in transit for longer than this.
    const CHECK_US: u64 = 5_000;
    for _ in 0..ROUND_US / CHECK_US {
        let period = run.now_us()..run.now_us() + CHECK_US;
        run.run_for(CHECK_US)?;
        let markers = run
            .world()
            .messages_in_flight()
            .filter(|sent| matches!(sent.body, Message::Marker { .. }) && period.contains(&sent.sent_us));
        let delays = markers.filter_map(|sent| {
            Some(format!("delay.{}.{}", sent.message_id(), lags_us.get(index_of(sent.to))?))
        });
        Vec::from_iter(delays).iter().try_for_each(|action| run.act(action))?;
    }
    Ok(())
}

fn arrival(step: TypedStep<'_, RecoveryNode>) -> Option<Arrival> {
    let amount = match *step.delivered().filter(|_| step.node == Some(RECEIVER))? {
        Message::Money { amount, .. } => Some(amount),
        Message::Marker { .. } => None,
        _ => return None,
    };
    Some(Arrival {
        from: step.from?,
        amount,
        is_recorded: step.notes().any(|note| matches!(note, Note::Caught { .. })),
    })
}

fn choice(arrival: &Arrival, earlier: &[Arrival]) -> Option<Choice> {
    let (amount, sender) = (arrival.amount?, letter(arrival.from));
    let explanation = match earlier.iter().find(|other| other.amount.is_none()) {
        None => text!(strings::IN_BALANCE),
        Some(first) if arrival.is_recorded => text!(strings::IN_CHANNEL, first = letter(first.from), sender),
        Some(_) => text!(strings::AFTER_MARKER, sender),
    };
    Some(Choice::new(text!(strings::TRANSFER, amount, sender), arrival.is_recorded, explanation))
}

fn figure(arrivals: &[Arrival]) -> Figure {
    let mut choices = 0..;
    let row = |(index, arrival): (usize, &Arrival)| {
        let mut cells = vec![vec![Item::plain(index + 1)]];
        cells.resize(1 + index_of(arrival.from), Vec::new());
        cells.push(vec![match arrival.amount {
            Some(amount) => {
                Item::chip(format!("${amount}"), Tint::owner(index_of(arrival.from))).selects(choices.next())
            }
            None => Item::chip(strings::MARKER, Tint::Neutral),
        }]);
        cells
    };
    let mut headings = vec![text!(strings::ARRIVAL)];
    headings.extend(SENDERS.map(|sender| text!(strings::FROM, sender = letter(sender))));
    Figure(vec![Part::Table(Table { headings, rows: arrivals.iter().enumerate().map(row).collect() })])
}
