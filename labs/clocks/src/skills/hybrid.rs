//! Which timestamp does a hybrid logical clock give a receipt, if it accepts the message?

use faultscope_practice::prelude::*;
use faultscope_protocol::clocks::logical::{Process, Timestamp};

use super::strings;

pub(super) const SKILL: Skill =
    Skill { id: "hybrid", title: strings::HYBRID, lesson: "hybrid-clocks", propose };

const SENDER: NodeId = NodeId::server(1);
const RECEIVER: NodeId = NodeId::server(2);
const LATENCY_US: u64 = 10_000;

/// A time in milliseconds and a counter.
type Pair = (u64, u32);

fn propose(generator: &mut Generator) -> Result<Question, Rejection> {
    let (wall_ms, limit_ms) = (generator.in_range(200..900), 10 * generator.in_range(2..7));
    let [near, far] = [1..limit_ms / 2, limit_ms / 2..limit_ms + 1].map(|range| generator.in_range(range));
    let (own_ms, sent_ms, rule) = match generator.case(5) {
        // The limit does not apply to timestamps from the past.
        0 => (wall_ms - near, wall_ms - near - far, strings::HYBRID_PHYSICAL),
        1 => (wall_ms + far, wall_ms + near, strings::HYBRID_OWN),
        2 => (wall_ms + far, wall_ms + far, strings::HYBRID_TIE),
        3 if generator.one_in(2) => (wall_ms + near, wall_ms + far, strings::HYBRID_SENT),
        // Measuring the offset from the receiver's timestamp gives the wrong answer to these two.
        3 => (wall_ms + far - limit_ms - near, wall_ms + far, strings::HYBRID_SENT),
        _ => (wall_ms + far, wall_ms + limit_ms + near, strings::HYBRID_REFUSED),
    };
    let mut run: Simulation<Process> = generator.simulate(&format!(
        "hybrid;processes=2;automatic=off;future=refuse;max_offset_us={};latency_us={LATENCY_US}-{LATENCY_US}",
        limit_ms * 1_000
    ))?;
    run.run_for(wall_ms * 1_000 - LATENCY_US)?;
    let own = stamp(&mut run, RECEIVER, own_ms, generator.in_range(0..5), "event")?;
    let sent = stamp(&mut run, SENDER, sent_ms, generator.in_range(0..5), "send.n2")?;
    require(own.1 != sent.1)?;
    let start = run.position();
    require(run.run_until(2 * LATENCY_US, |_, step| step.notes().next().is_some())?)?;
    let result = Some(clock(&run, RECEIVER)?).filter(|after| *after != own);

    let ahead = sent.0.saturating_sub(wall_ms);
    let reason = text!(rule, wall = wall_ms, own = own.1, sent = sent.1, ahead, limit = limit_ms);
    // Every case offers the same forms of answer, so the choices do not reveal the case.
    let (time_ms, low, high) = (own.0.max(sent.0), own.1.min(sent.1) + 1, own.1.max(sent.1) + 1);
    let pairs = [(wall_ms, 0), (wall_ms, high), (time_ms, 0), (time_ms, low), (time_ms, high)];
    let mut choices = Vec::from(pairs.map(|pair| Choice::new(label(pair), result == Some(pair), &reason)));
    let refusal = if result.is_none() {
        reason
    } else {
        text!(strings::HYBRID_ACCEPTED, time = sent.0, wall = wall_ms, limit = limit_ms)
    };
    choices.push(Choice::new(strings::HYBRID_REFUSES, result.is_none(), refusal));
    Ok(Question {
        prompt: text!(strings::HYBRID_PROMPT),
        assumptions: text!(strings::HYBRID_ASSUMPTIONS, limit = limit_ms),
        figure: figure(wall_ms, own, sent),
        answer: Answer::One(choices),
        replay: run.replay(start),
    })
}

/// Performs local `events` and then `command` while the physical clock of `node` is set to `time_ms`.
/// Returns the last timestamp.
fn stamp(
    run: &mut Simulation<Process>,
    node: NodeId,
    time_ms: u64,
    events: u64,
    command: &str,
) -> Result<Pair, Rejection> {
    let offset_us = time_ms as i64 * 1_000 - run.now_us() as i64;
    require(offset_us != 0)?;
    run.act(format!("step.{node}.{offset_us}"))?;
    for command in (0..events).map(|_| "event").chain([command]) {
        run.act(format!("do.{node}.{command}"))?;
        run.run_for(0)?;
    }
    run.act(format!("step.{node}.{}", -offset_us))?;
    clock(run, node)
}

fn clock(run: &Simulation<Process>, node: NodeId) -> Result<Pair, Rejection> {
    let (time_ms, counter) =
        run.world().node(node).and_then(|node| node.machine()?.clock.hybrid()).or_reject()?;
    Ok((u64::try_from(time_ms).ok().or_reject()?, counter))
}

fn label((time_ms, counter): Pair) -> String {
    Timestamp::Hybrid { time_ms: time_ms.cast_signed(), counter }.to_string()
}

fn figure(wall_ms: u64, own: Pair, sent: Pair) -> Figure {
    let rows = [
        (strings::HYBRID_WALL, format!("{wall_ms} ms"), 1),
        (strings::HYBRID_LATEST, label(own), 1),
        (strings::HYBRID_MESSAGE, label(sent), 0),
    ];
    let row =
        |(name, value, owner)| vec![vec![Item::plain(name)], vec![Item::chip(value, Tint::owner(owner))]];
    Figure(vec![Part::Table(Table { headings: Vec::new(), rows: rows.map(row).into() })])
}
