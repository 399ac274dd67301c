//! Which replicas and machines are single points of failure?

use faultscope_practice::prelude::*;
use faultscope_protocol::incident::{MACHINE_COUNT, Service, machine_of};

use super::{Replica, SERVICES, boot, buy, service_name, strings};

pub(super) const SKILL: Skill =
    Skill { id: "failure-domains", title: strings::DOMAINS_TITLE, lesson: "failure-domains", propose };

/// A part of the system that fails as a whole.
#[derive(Clone, Copy, PartialEq, Eq)]
enum Domain {
    /// A machine, by its zero-based index.
    Machine(u16),
    Replica(Replica),
}

impl Domain {
    fn name(self) -> Text {
        match self {
            Self::Machine(index) => text!(strings::MACHINE, number = index + 1),
            Self::Replica(replica) => replica.name(),
        }
    }

    fn contains(self, replica: Replica) -> bool {
        [Self::Machine(machine_of(replica.host)), Self::Replica(replica)].contains(&self)
    }

    fn crash_action(self) -> String {
        match self {
            Self::Machine(index) => format!("crash.z{}", index + 1),
            Self::Replica(replica) => format!("crash.{}", replica.host),
        }
    }

    const fn target(self) -> HitTarget {
        match self {
            Self::Machine(_) => HitTarget::None,
            Self::Replica(replica) => HitTarget::Node(replica.host.code()),
        }
    }
}

fn propose(generator: &mut Generator) -> Result<Question, Rejection> {
    let (mut simulation, replicas) = boot(generator, if generator.case(4) == 0 { "spread" } else { "none" })?;
    let (down, live): (Vec<Replica>, Vec<Replica>) = replicas.iter().partition(|_| generator.one_in(3));
    require(missing_services(&live).is_empty())?;
    down.iter().try_for_each(|&replica| simulation.act(Domain::Replica(replica).crash_action()))?;

    let domains = Vec::from_iter(
        (0..MACHINE_COUNT).map(Domain::Machine).chain(live.iter().copied().map(Domain::Replica)),
    );
    let (mut choices, mut replay) = (Vec::new(), None);
    for domain in &domains {
        let mut trial = simulation.clone();
        trial.act(domain.crash_action())?;
        let purchase = buy(&mut trial)?;
        let survivors = Vec::from_iter(live.iter().copied().filter(|&replica| !domain.contains(replica)));
        let explanation = match purchase.is_ok {
            true => text!(strings::STILL_SERVED, shop = purchase.route[0], stock = purchase.route[1]),
            false => text!(
                strings::NONE_LEFT,
                services = Vec::from_iter(missing_services(&survivors).into_iter().map(service_name))
            ),
        };
        // The replay shows an outage if there is one.
        if replay.is_none() || !purchase.is_ok {
            replay = Some(trial.replay(simulation.position()));
        }
        choices.push(Choice::new(domain.name(), !purchase.is_ok, explanation).at(domain.target()));
    }
    Ok(Question {
        prompt: text!(strings::DOMAINS_PROMPT),
        assumptions: text!(strings::DOMAINS_ASSUMPTIONS),
        figure: Figure(vec![
            Part::Caption(text!(strings::PLACEMENT_CAPTION)),
            Part::Table(table(&replicas, &domains)),
        ]),
        answer: Answer::Many(choices),
        replay: replay.or_reject()?,
    })
}

fn missing_services(replicas: &[Replica]) -> Vec<Service> {
    SERVICES
        .into_iter()
        .filter(|&service| replicas.iter().all(|replica| replica.service != service))
        .collect()
}

/// Lists each machine's replicas. Those that are not among `domains` have crashed already.
fn table(replicas: &[Replica], domains: &[Domain]) -> Table {
    let choice_of = |domain| domains.iter().position(|&other| other == domain);
    let rows = (0..MACHINE_COUNT).map(Domain::Machine).map(|machine| {
        let hosted = replicas.iter().filter(|&&replica| machine.contains(replica)).map(|&replica| {
            let choice = choice_of(Domain::Replica(replica));
            replica.item().down(choice.is_none()).selects(choice)
        });
        vec![vec![Item::chip(machine.name(), Tint::Neutral).selects(choice_of(machine))], hosted.collect()]
    });
    Table { headings: Vec::new(), rows: rows.collect() }
}
