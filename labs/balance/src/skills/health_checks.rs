//! Which servers are in rotation after a series of health checks, with HAProxy's `fall` and `rise` thresholds.

use faultscope_lab::cursor::CursorPosition;
use faultscope_practice::prelude::*;
use faultscope_protocol::balance::{Balance, Message, Note};

use super::{LATENCY_US, boot, strings};

/// The number of checks shown for each server.
const CHECKS: usize = 7;
/// The number of those that are replayed.
const REPLAYED_CHECKS: usize = 3;
const INTERVAL_US: u64 = 2_000_000;
const TIMEOUT_US: u64 = 3 * LATENCY_US;

/// What the balancer observed and decided about one server.
#[derive(Clone, Default)]
struct History {
    /// Whether each check passed.
    results: Vec<bool>,
    /// The one-based number of the check that last marked it down or up.
    last_change: Option<usize>,
    gets_requests: bool,
}

pub(super) fn propose(generator: &mut Generator) -> Result<Question, Rejection> {
    let (fall, rise) = (generator.in_range(2..4) as usize, generator.in_range(2..4) as usize);
    let spec =
        format!("round-robin;fall={fall};rise={rise};check_us={INTERVAL_US};check_timeout_us={TIMEOUT_US}");
    let (mut simulation, servers) = boot(generator, &spec)?;
    // The thresholds apply only to a server that has passed a check.
    simulation.run_for(INTERVAL_US + 2 * LATENCY_US)?;
    let origin = simulation.position();
    run_checks(generator, &mut simulation, (CHECKS - REPLAYED_CHECKS) * servers.len())?;
    let start = simulation.position();
    run_checks(generator, &mut simulation, REPLAYED_CHECKS * servers.len())?;
    simulation.run_for(TIMEOUT_US)?;
    for _ in &servers {
        simulation.act("do.c1.get.usual")?;
    }
    simulation.run_for(2 * LATENCY_US)?;

    let histories = histories(&simulation, origin, &servers);
    require(histories.iter().all(|history| history.results.len() == CHECKS))?;
    // The thresholds matter most when a result has only just changed.
    require(histories.iter().any(|history| history.results[CHECKS - 1] != history.results[CHECKS - 2]))?;
    let choice = |(&server, history): (&NodeId, &History)| {
        let (template, streak, last) = match history.last_change {
            None => (strings::NEVER_DOWN, 0, 0),
            Some(last) if history.gets_requests => (strings::MARKED_UP, rise, last),
            Some(last) => (strings::MARKED_DOWN, fall, last),
        };
        let checks = Vec::from_iter(last + 1 - streak..=last);
        Choice::new(server, history.gets_requests, text!(template, server, checks, fall, rise))
            .at(HitTarget::Node(server.code()))
    };
    Ok(Question {
        prompt: text!(strings::HEALTH_PROMPT, last = CHECKS),
        assumptions: text!(strings::HEALTH_ASSUMPTIONS, fall, rise),
        figure: figure(&servers, &histories),
        answer: Answer::Many(servers.iter().zip(&histories).map(choice).collect()),
        replay: simulation.replay(start),
    })
}

/// Runs until `count` checks have been sent. Just before each arrives, its server may hang or recover.
fn run_checks(
    generator: &mut Generator,
    simulation: &mut Simulation<Balance>,
    count: usize,
) -> Result<(), Rejection> {
    for _ in 0..count {
        let mut checked = None;
        simulation.run_until(2 * INTERVAL_US, |_, step| {
            checked = step.sent().find(|sent| matches!(sent.body, Message::Check { .. })).map(|sent| sent.to);
            checked.is_some()
        })?;
        let server = checked.or_reject()?;
        let machine = simulation.world().node(server).or_reject()?.machine();
        let hangs = matches!(machine, Some(Balance::Server(state)) if state.hangs);
        if generator.in_range(0..5) < 2 {
            simulation
                .act(format_args!("do.{server}.answer.{}", if hangs { "normally" } else { "never" }))?;
        }
    }
    Ok(())
}

fn histories(simulation: &Simulation<Balance>, origin: CursorPosition, servers: &[NodeId]) -> Vec<History> {
    let mut histories = vec![History::default(); servers.len()];
    simulation.steps_since(origin, |_, step| {
        for (&id, history) in servers.iter().zip(&mut histories) {
            if step.sent().any(|sent| sent.to == id && matches!(sent.body, Message::Check { .. })) {
                history.results.push(false);
            } else if let (Some(Message::Healthy { .. }), Some(result)) =
                (step.delivered(), history.results.last_mut())
            {
                *result |= step.from == Some(id);
            }
            for note in step.notes() {
                match *note {
                    Note::MarkedDown { server } | Note::MarkedUp { server } if server == id => {
                        history.last_change = Some(history.results.len());
                    }
                    Note::Picked { server, .. } => history.gets_requests |= server == id,
                    _ => {}
                }
            }
        }
    });
    histories
}

fn figure(servers: &[NodeId], histories: &[History]) -> Figure {
    let result = |&has_passed: &bool| match has_passed {
        true => vec![Item::chip(strings::PASSED, Tint::Ok)],
        false => vec![Item::chip(strings::FAILED, Tint::Danger)],
    };
    let row = |(index, history): (usize, &History)| {
        let server = vec![Item::node(servers[index], Tint::Neutral).selects(index)];
        [server].into_iter().chain(history.results.iter().map(result)).collect()
    };
    let headings =
        [text!(strings::SERVER)].into_iter().chain((1..=CHECKS).map(|check| check.to_text())).collect();
    let table = Table { headings, rows: histories.iter().enumerate().map(row).collect() };
    Figure(vec![Part::Caption(text!(strings::CHECK_RESULTS)), Part::Table(table)])
}
