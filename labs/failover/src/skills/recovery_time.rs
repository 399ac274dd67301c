//! How long is a client without service after the active site fails?

use faultscope_practice::prelude::*;
use faultscope_protocol::failover::{FailoverMilestones, Message, SITES};

use super::{SECOND_US, Simulation, boot, failure, run_to, second_site, strings};

pub(super) const SKILL: Skill =
    Skill { id: "recovery-time", title: strings::RECOVERY_TITLE, lesson: "rpo-and-rto", propose };

const HEARTBEAT_S: u64 = 2;
/// The delay of the client's retries after each whole second, so that they follow that second's other events.
const RETRY_OFFSET_US: u64 = 10_000;

struct Situation {
    lookup_s: u64,
    crash_s: u64,
    detect_s: u64,
    decide_s: u64,
    start_s: u64,
    ttl_s: u64,
}

fn propose(generator: &mut Generator) -> Result<Question, Rejection> {
    // The lab's diagram measures recovery from the last heartbeat, so the site fails just after one.
    let crash_s = HEARTBEAT_S * generator.in_range(2..4);
    let [lookup_s, detect_s, decide_s, start_s] =
        [0..crash_s, 3..9, 1..4, 2..9].map(|range| generator.in_range(range));
    let ttl_s = generator.choose(&[8, 10, 15, 20])?;
    // A lookup must not race with the change of the DNS record.
    require(!(crash_s + detect_s + decide_s - lookup_s).is_multiple_of(ttl_s))?;
    let situation = Situation { lookup_s, crash_s, detect_s, decide_s, start_s, ttl_s };

    let durations_s = [
        ("beat_us", HEARTBEAT_S),
        ("detect_us", detect_s),
        ("decide_us", decide_s),
        ("start_us", start_s),
        ("ttl_us", ttl_s),
        ("client_retry_us", 1),
    ];
    let mut simulation = boot(generator, "witness", &durations_s)?;
    run_to(&mut simulation, lookup_s * SECOND_US)?;
    simulation.act("do.c1.write")?;
    run_to(&mut simulation, crash_s * SECOND_US + RETRY_OFFSET_US)?;
    let (start, figure) = (simulation.position(), situation.figure(&simulation));
    simulation.act("crash.n1")?;
    simulation.act("do.c1.write")?;
    let mut redirected_s = None;
    simulation.run_until(60 * SECOND_US, |_, step| {
        if step.delivered() == Some(&Message::Address { site: SITES[1] }) {
            redirected_s.get_or_insert(step.at_us / SECOND_US);
        }
        step.reply().is_some()
    })?;
    // The start-up and the cached address each decide half of the questions.
    let (outage, redirected_s) = (&second_site(&simulation)?.outage, redirected_s.or_reject()?);
    let started_s = outage.started_us.unsigned_abs() / SECOND_US;
    require(if generator.case(2) == 0 { started_s > redirected_s } else { started_s < redirected_s })?;
    Ok(Question {
        prompt: text!(strings::RECOVERY_PROMPT),
        assumptions: text!(strings::RECOVERY_ASSUMPTIONS),
        figure,
        answer: situation.answer(outage, redirected_s),
        replay: simulation.replay(start),
    })
}

impl Situation {
    fn figure(&self, simulation: &Simulation) -> Figure {
        let lookup = (self.lookup_s, self.lookup_s, Item::chip(strings::LOOKUP, Tint::owner(0)));
        let lanes = vec![
            Lane { name: Item::plain(simulation.name(SITES[0])), events: vec![failure(self.crash_s)] },
            Lane { name: Item::plain(strings::CLIENT), events: vec![lookup] },
        ];
        let settings = [
            (strings::DETECTION_TIMEOUT, self.detect_s),
            (strings::DECISION_TIME, self.decide_s),
            (strings::START_TIME, self.start_s),
            (strings::TTL, self.ttl_s),
        ];
        let table = Table {
            headings: settings.map(|(heading, _)| text!(heading)).into(),
            rows: vec![settings.map(|(_, seconds)| vec![Item::plain(format!("{seconds} s"))]).into()],
        };
        Figure(vec![
            Part::Timeline(Timeline { unit: Some("s"), lanes, arrows: Vec::new() }),
            Part::Table(table),
        ])
    }

    fn answer(&self, outage: &FailoverMilestones, redirected_s: u64) -> Answer {
        let Self { crash_s, detect_s, decide_s, start_s, ttl_s, .. } = *self;
        let [detected_s, decided_s, started_s, served_s] =
            [outage.detected_us, outage.decided_us, outage.started_us, outage.served_us]
                .map(|at_us| at_us.unsigned_abs() / SECOND_US);
        let since_crash = |at_s: u64| at_s.saturating_sub(crash_s);
        let value = since_crash(served_s);
        let mistakes = vec![
            (since_crash(started_s), text!(strings::STILL_CACHED, redirected_s)),
            (since_crash(redirected_s), text!(strings::STILL_STARTING, started_s)),
            (served_s, text!(strings::NOT_A_DURATION, crash_s)),
            (detect_s + decide_s + start_s + ttl_s, text!(strings::TTL_OVERLAPS)),
        ];
        let explanation = text!(
            strings::RECOVERY_EXPLANATION,
            detected_s,
            decided_s,
            started_s,
            redirected_s,
            served_s,
            crash_s,
            value
        );
        Answer::Number { value, explanation, mistakes }
    }
}
