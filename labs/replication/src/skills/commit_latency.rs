//! How long does the primary wait before it acknowledges a write?

use faultscope_practice::prelude::*;
use faultscope_protocol::replication::Message;

use super::{PRIMARY, Simulation, boot, policy, standby, strings};

pub(super) const SKILL: Skill =
    Skill { id: "commit-latency", title: strings::LATENCY_TITLE, lesson: "synchronous-replication", propose };

const TIMEOUT_US: u64 = 300_000;

struct Standby {
    id: NodeId,
    latency_ms: u64,
    flush_ms: u64,
    is_down: bool,
}

impl Standby {
    const fn confirmation_ms(&self) -> u64 {
        2 * self.latency_ms + self.flush_ms
    }

    fn configure(&self, simulation: &mut Simulation) -> Result<(), Rejection> {
        let (id, latency_us, flush_us) = (self.id, self.latency_ms * 1_000, self.flush_ms * 1_000);
        simulation.act(format!("latency.{PRIMARY}-{id}.{latency_us}-{latency_us}"))?;
        simulation.act(format!("latency.{id}-{PRIMARY}.{latency_us}-{latency_us}"))?;
        simulation.act(format!("disk.{id}.{flush_us}-{flush_us}"))?;
        if self.is_down { simulation.act(format!("crash.{id}")) } else { Ok(()) }
    }

    fn row(&self) -> Vec<Vec<Item>> {
        let duration = |ms: u64| vec![Item::plain(format!("{ms} ms"))];
        vec![
            vec![Item::node(self.id, Tint::Neutral).down(self.is_down)],
            duration(self.latency_ms),
            duration(self.flush_ms),
        ]
    }
}

fn propose(generator: &mut Generator) -> Result<Question, Rejection> {
    let count = generator.in_range(3..5) as usize;
    let wait_for = [1, 2, 2, count - 1, count][generator.case(5) as usize];
    generator.rate(wait_for > 1);
    let down =
        (wait_for < count && generator.one_in(3)).then(|| generator.in_range(0..count as u64) as usize);
    let standbys = Vec::from_iter((0..count).map(|index| Standby {
        id: standby(index),
        latency_ms: 5 * generator.in_range(1..9),
        flush_ms: 5 * generator.in_range(1..7),
        is_down: down == Some(index),
    }));
    let times = Vec::from_iter(standbys.iter().map(Standby::confirmation_ms));
    require((1..count).all(|index| !times[..index].contains(&times[index])))?;

    let mut simulation = boot(generator, count, wait_for, "clients=1")?;
    standbys.iter().try_for_each(|standby| standby.configure(&mut simulation))?;
    let start = simulation.position();
    let (waited_ms, confirmed) = write(&mut simulation)?;
    let headings = vec![text!(strings::STANDBY), text!(strings::ONE_WAY_LATENCY), text!(strings::FLUSH_TIME)];
    Ok(Question {
        prompt: text!(strings::LATENCY_PROMPT),
        assumptions: text!(strings::LATENCY_ASSUMPTIONS),
        figure: Figure(vec![
            Part::Caption(policy(wait_for, count)),
            Part::Table(Table { headings, rows: standbys.iter().map(Standby::row).collect() }),
        ]),
        answer: answer(&standbys, waited_ms, &confirmed).or_reject()?,
        replay: simulation.replay(start),
    })
}

/// Runs one write. Returns the primary's wait in milliseconds, and the standbys that confirmed during it, in order.
fn write(simulation: &mut Simulation) -> Result<(u64, Vec<NodeId>), Rejection> {
    simulation.act("do.c1.write")?;
    simulation.run_until(TIMEOUT_US, |_, step| matches!(step.delivered(), Some(Message::Write { .. })))?;
    let (sent_us, mut confirmed) = (simulation.now_us(), Vec::new());
    simulation.run_until(TIMEOUT_US, |_, step| {
        confirmed.extend(step.from.filter(|_| matches!(step.delivered(), Some(Message::Ack { .. }))));
        step.sent().any(|sent| matches!(sent.body, Message::Written { .. }))
    })?;
    let waited_ms = (simulation.now_us() - sent_us) / 1_000;
    simulation.run_until(TIMEOUT_US, |_, step| step.reply().is_some())?;
    Ok((waited_ms, confirmed))
}

fn answer(standbys: &[Standby], value: u64, confirmed: &[NodeId]) -> Option<Answer> {
    let last = standbys.iter().find(|standby| confirmed.last() == Some(&standby.id))?;
    let needed = confirmed.len();
    let mut mistakes =
        Vec::from_iter(standbys.iter().filter(|standby| standby.id != last.id).map(|standby| {
            let template = match confirmed.contains(&standby.id) {
                true => strings::TOO_EARLY,
                false if standby.is_down => strings::NEVER_CONFIRMS,
                false => strings::TOO_LATE,
            };
            (standby.confirmation_ms(), text!(template, node = standby.id, needed))
        }));
    mistakes.push((last.latency_ms + last.flush_ms, text!(strings::FORGOT_RETURN, node = last.id)));
    mistakes.push((2 * last.latency_ms, text!(strings::FORGOT_FLUSH, node = last.id)));
    let times = Vec::from_iter(standbys.iter().filter(|standby| !standby.is_down).map(|standby| {
        let Standby { id, latency_ms, flush_ms, .. } = standby;
        format!("2 × {latency_ms} + {flush_ms} = {} ms ({id})", standby.confirmation_ms())
    }));
    let explanation = text!(strings::LATENCY_EXPLANATION, times, needed, node = last.id, value);
    Some(Answer::Number { value, explanation, mistakes })
}
