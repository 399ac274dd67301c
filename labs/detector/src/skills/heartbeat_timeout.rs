//! Which peers does a fixed heartbeat timeout suspect?

use faultscope_practice::prelude::*;

use super::{OBSERVER, Simulation, new_suspects, start_round, strings};

pub(super) const SKILL: Skill =
    Skill { id: "heartbeat-timeout", title: strings::TIMEOUT_TITLE, lesson: "heartbeats", propose };

const SECOND_US: u64 = 1_000_000;
const INTERVAL_S: u64 = 3;
const ROUNDS: u64 = 4;
const END_S: u64 = ROUNDS * INTERVAL_S;

struct Peer {
    id: NodeId,
    crash_s: Option<u64>,
    /// The times at which its heartbeats reached the observer.
    arrivals_s: Vec<u64>,
    was_suspected: bool,
}

fn propose(generator: &mut Generator) -> Result<Question, Rejection> {
    // Heartbeats arrive at whole seconds, so none ties with the timeout.
    let whole_s = generator.in_range(3..7);
    let timeout = format!("{whole_s}.5");
    let mut simulation = generator.simulate(&format!(
        "heartbeat;without=learn-timeout;interval_us={};timeout_us={};latency_us={SECOND_US}-{SECOND_US};disk_us=0-0",
        INTERVAL_S * SECOND_US,
        whole_s * SECOND_US + SECOND_US / 2,
    ))?;
    let mut peers = [2, 3, 4].map(|number| Peer {
        id: NodeId::server(number),
        crash_s: generator.one_in(3).then(|| generator.in_range(1..ROUNDS) * INTERVAL_S + 2),
        arrivals_s: Vec::new(),
        was_suspected: false,
    });
    peers.iter().try_for_each(|peer| start_round(&mut simulation, peer.id))?;
    simulation.run_for(0)?;
    let start = simulation.position();
    for now_s in 0..END_S {
        peers.iter().try_for_each(|peer| peer.disturb(generator, &mut simulation, now_s))?;
        observe_second(&mut simulation, &mut peers)?;
    }

    let now = (END_S, END_S, Item::plain(strings::NOW));
    let mut lanes = Vec::from_iter(peers.iter().enumerate().map(|(index, peer)| peer.lane(index)));
    lanes.push(Lane { name: Item::plain(OBSERVER), events: vec![now] });
    Ok(Question {
        prompt: text!(strings::TIMEOUT_PROMPT, timeout, end = END_S),
        assumptions: text!(strings::TIMEOUT_ASSUMPTIONS),
        figure: Figure(vec![
            Part::Caption(text!(strings::HEARTBEATS_CAPTION)),
            Part::Timeline(Timeline { unit: Some("s"), lanes, arrows: Vec::new() }),
        ]),
        answer: Answer::Many(peers.iter().map(|peer| peer.choice(&timeout)).collect()),
        replay: simulation.replay(start),
    })
}

fn observe_second(simulation: &mut Simulation, peers: &mut [Peer]) -> Result<(), Rejection> {
    simulation.observe(SECOND_US, |_, step| {
        for peer in &mut *peers {
            if (step.from, step.node) == (Some(peer.id), Some(OBSERVER)) && step.delivered().is_some() {
                peer.arrivals_s.push(step.at_us / SECOND_US);
            }
            peer.was_suspected |= new_suspects(step).any(|id| id == peer.id);
        }
    })
}

impl Peer {
    /// Crashes the peer if that is due, or may drop or delay the heartbeat that it has just sent.
    fn disturb(
        &self,
        generator: &mut Generator,
        simulation: &mut Simulation,
        now_s: u64,
    ) -> Result<(), Rejection> {
        if self.crash_s == Some(now_s) {
            return simulation.act(format!("crash.{}", self.id));
        }
        // The last heartbeat is left alone, so that it visibly precedes the crash.
        if !now_s.is_multiple_of(INTERVAL_S) || self.crash_s.is_some_and(|at_s| at_s < now_s + INTERVAL_S) {
            return Ok(());
        }
        let heartbeat = format!("{}-{OBSERVER}.{}", self.id, now_s / INTERVAL_S + 1);
        match generator.in_range(0..5) {
            0 if now_s > 0 => simulation.act(format!("drop.{heartbeat}")),
            1 | 2 => simulation.act(format!("delay.{heartbeat}.{SECOND_US}")),
            _ => Ok(()),
        }
    }

    fn lane(&self, index: usize) -> Lane {
        let arrivals =
            self.arrivals_s.iter().map(|&at_s| (at_s, at_s, Item::chip(strings::HEARTBEAT, Tint::owner(0))));
        let crash = self.crash_s.map(|at_s| (at_s, at_s, Item::chip(strings::CRASH, Tint::Danger)));
        Lane {
            name: Item::node(self.id, Tint::Neutral).selects(index),
            events: arrivals.chain(crash).collect(),
        }
    }

    fn choice(&self, timeout: &str) -> Choice {
        let silences =
            self.arrivals_s.iter().copied().zip(self.arrivals_s.iter().copied().skip(1).chain([END_S]));
        let (from, to) = silences.max_by_key(|(from, to)| to - from).unwrap_or_default();
        let template = match (self.was_suspected, self.crash_s.is_some()) {
            (true, true) if to == END_S => strings::CRASH_DETECTED,
            (true, _) => strings::FALSE_POSITIVE,
            (false, true) => strings::CRASH_UNDETECTED,
            (false, false) => strings::ALWAYS_TRUSTED,
        };
        Choice::new(self.id, self.was_suspected, text!(template, from, to, timeout))
            .at(HitTarget::Node(self.id.code()))
    }
}
