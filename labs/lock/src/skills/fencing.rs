//! Which delayed requests does a resource with fencing tokens reject?

use faultscope_practice::prelude::*;
use faultscope_protocol::lock::{Lock, Message, Note};
use faultscope_sim::{TypedStep, TypedWorld};

use super::{Run, SETTINGS, strings, tint};

pub(super) const SKILL: Skill =
    Skill { id: "fencing", title: strings::FENCING, lesson: "fencing-token", propose };

const CLIENTS: u16 = 4;
const LEASE_US: u64 = 90_000;
/// The time between two clients' requests for the lock, which is longer than a lease.
const TURN_US: u64 = 100_000;

/// A request as it reached the resource.
struct Arrival {
    client: NodeId,
    label: Text,
    token: u64,
    holder: Option<NodeId>,
    /// The higher token because of which it was rejected, if it was.
    fenced_by: Option<u64>,
}

fn propose(generator: &mut Generator) -> Result<Question, Rejection> {
    let mut run: Run =
        generator.simulate(&format!("ttl-fenced;{SETTINGS};clients={CLIENTS};ttl_us={LEASE_US}"))?;
    let start = run.position();
    for client in 1..=CLIENTS {
        take_turn(generator, &mut run, client)?;
    }
    if run.world().messages_in_flight().next().is_some() {
        run.run_until(4 * TURN_US, |world, _| world.messages_in_flight().next().is_none())?;
    }
    let mut arrivals = Vec::new();
    run.steps_since(start, |world, step| arrivals.extend(arrival(world, step)));
    require(
        arrivals.len() >= 6
            && (generator.case(4) == 0 || !arrivals.is_sorted_by_key(|arrival| arrival.token)),
    )?;
    Ok(Question {
        prompt: text!(strings::FENCING_PROMPT),
        assumptions: text!(strings::FENCING_ASSUMPTIONS),
        figure: figure(&arrivals),
        answer: Answer::Many(arrivals.iter().map(choice).collect()),
        replay: run.replay(start),
    })
}

/// Lets a client take the lock, and usually delays its read or its write.
fn take_turn(generator: &mut Generator, run: &mut Run, client: u16) -> Result<(), Rejection> {
    run.act(format!("do.c{client}.increment"))?;
    // Its first message to the resource is in transit after 5 ms, and its second after 9 ms.
    if let Some((ordinal, after_us)) =
        generator.choose(&[None, Some((1, 5_000)), Some((2, 9_000)), Some((2, 9_000))])?
    {
        run.run_for(after_us)?;
        run.act(format!("delay.c{client}-n1.{ordinal}.{}", generator.in_range(5..28) * 10_000))?;
    }
    run.run_for(u64::from(client) * TURN_US - run.now_us())
}

fn arrival(world: TypedWorld<'_, Lock>, step: TypedStep<'_, Lock>) -> Option<Arrival> {
    let (template, token) = match *step.delivered()? {
        Message::Read { token, .. } => (strings::READ, token?),
        Message::Write { token, .. } => (strings::WRITE, token?),
        _ => return None,
    };
    let holder = world.servers().filter_map(TypedNode::machine).find_map(|machine| match machine {
        Lock::Store(store) => store.lock.map(|key| key.owner.client),
        _ => None,
    });
    let fenced_by = step.notes().find_map(|note| match note {
        Note::Fenced { highest_token, .. } => Some(*highest_token),
        _ => None,
    });
    Some(Arrival { client: step.from?, label: text!(template, token), token, holder, fenced_by })
}

fn choice(&Arrival { client, ref label, token, holder, fenced_by }: &Arrival) -> Choice {
    let explanation = match fenced_by {
        Some(highest) => text!(strings::FENCED, token, highest),
        None if holder == Some(client) => text!(strings::CURRENT, token),
        None => text!(strings::EXPIRED_BUT_HIGHEST, client, token),
    };
    Choice::new(label, fenced_by.is_some(), explanation)
}

fn figure(arrivals: &[Arrival]) -> Figure {
    let row = |(index, arrival): (usize, &Arrival)| {
        vec![
            vec![Item::plain(index + 1)],
            vec![Item::plain(arrival.client)],
            vec![Item::chip(&arrival.label, tint(arrival.client)).selects(index)],
            vec![arrival.holder.map_or_else(|| Item::plain(strings::NOBODY), Item::plain)],
        ]
    };
    let headings =
        vec![Text::default(), text!(strings::FROM), text!(strings::REQUEST), text!(strings::HOLDER)];
    Figure(vec![Part::Table(Table { headings, rows: arrivals.iter().enumerate().map(row).collect() })])
}
