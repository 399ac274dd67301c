//! Which server gets a request under least connections.

use faultscope_lab::cursor::CursorPosition;
use faultscope_practice::prelude::*;
use faultscope_protocol::balance::{Balance, Note};

use super::{LATENCY_US, boot, strings};

/// The precision of the times shown, in microseconds. It exceeds a request's time on the network.
const TENTH_US: u64 = 100_000;

/// A forwarded request. Times are in tenths of a second.
struct Connection {
    server: NodeId,
    start: u64,
    end: u64,
}

pub(super) fn propose(generator: &mut Generator) -> Result<Question, Rejection> {
    let spec = "least-connections;service_us=700000;check_us=600000000;check_timeout_us=50000";
    let (mut simulation, servers) = boot(generator, spec)?;
    let origin = simulation.position();
    for _ in 0..servers.len() as u64 + generator.in_range(4..8) {
        simulation.act(if generator.one_in(2) { "do.c1.get.slow" } else { "do.c1.get.usual" })?;
        simulation.run_for(2 * TENTH_US * generator.in_range(1..3))?;
    }
    let start = simulation.position();
    simulation.act("do.c1.get.usual")?;
    simulation.run_for(3 * LATENCY_US)?;
    let replay = simulation.replay(start);
    simulation.run_for(40 * TENTH_US)?;

    let mut earlier = connections(&simulation, origin);
    let Connection { server: picked, start: now, .. } = earlier.pop().or_reject()?;
    let served_by = |server: NodeId| earlier.iter().filter(move |connection| connection.server == server);
    let open = |server: NodeId| served_by(server).filter(|connection| connection.end > now).count();
    let least = servers.iter().map(|&server| open(server)).min().or_reject()?;
    require(servers.iter().filter(|&&server| open(server) == least).count() == 1)?;
    require(earlier.iter().all(|connection| connection.end != now))?;
    // Counting requests that have ended, or looking only at the latest ones, must often give another server.
    let least_busy = *servers.iter().find(|&&server| open(server) == least).or_reject()?;
    let latest_end = |server| served_by(server).next_back().map(|connection| connection.end);
    require(match generator.case(3) {
        0 => servers.iter().any(|&other| served_by(other).count() < served_by(least_busy).count()),
        1 => servers.iter().any(|&other| latest_end(other) < latest_end(least_busy)),
        _ => true,
    })?;

    let now = seconds(now);
    let choice = |&server: &NodeId| {
        let template = if server == picked { strings::LEAST_PICKED } else { strings::LEAST_BUSIER };
        let explanation = text!(template, now, server, open = open(server), picked, least);
        Choice::new(server, server == picked, explanation).at(HitTarget::Node(server.code()))
    };
    let row = |(index, &server): (usize, &NodeId)| {
        let chip = |it: &Connection| {
            Item::chip(format!("{}–{}", seconds(it.start), seconds(it.end)), Tint::owner(index))
        };
        vec![
            vec![Item::node(server, Tint::owner(index)).selects(index)],
            served_by(server).map(chip).collect(),
        ]
    };
    let headings = vec![text!(strings::SERVER), text!(strings::EARLIER_REQUESTS)];
    Ok(Question {
        prompt: text!(strings::LEAST_PROMPT, now),
        assumptions: text!(strings::LEAST_ASSUMPTIONS),
        figure: Figure(vec![Part::Table(Table {
            headings,
            rows: servers.iter().enumerate().map(row).collect(),
        })]),
        answer: Answer::One(servers.iter().map(choice).collect()),
        replay,
    })
}

/// Returns the requests forwarded since `origin`, oldest first.
fn connections(simulation: &Simulation<Balance>, origin: CursorPosition) -> Vec<Connection> {
    let (mut connections, mut indices) = (Vec::new(), VecMap::new());
    simulation.steps_since(origin, |_, step| {
        let now = step.at_us / TENTH_US;
        for note in step.notes() {
            if let Note::Picked { number, server, .. } = *note {
                indices.insert(number, connections.len());
                connections.push(Connection { server, start: now, end: now });
            } else if let Note::Ended { number, .. } = note
                && let Some(&index) = indices.get(number)
            {
                connections[index].end = now;
            }
        }
    });
    connections
}

fn seconds(tenths: u64) -> String {
    format!("{}.{}", tenths / 10, tenths % 10)
}
