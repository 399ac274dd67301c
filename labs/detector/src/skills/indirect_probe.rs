//! Which members fail both SWIM's direct and its indirect probe (Das, Gupta and Motivala 2002, section 3.1)?

use faultscope_practice::prelude::*;

use super::{OBSERVER, Simulation, new_suspects, start_round, strings};

pub(super) const SKILL: Skill =
    Skill { id: "indirect-probe", title: strings::PROBE_TITLE, lesson: "indirect-ping", propose };

const MEMBERS: [NodeId; 5] =
    [OBSERVER, NodeId::server(2), NodeId::server(3), NodeId::server(4), NodeId::server(5)];
/// The protocol period is so long that the probes started by hand are seldom mixed with others.
const SPEC: &str = "swim;without=local-health;interval_us=600000000;suspicion_us=5000000;alone_us=5000000;\
                    latency_us=20000-20000;disk_us=0-0";
/// The time that a direct and an indirect probe take together, in microseconds.
const PROBE_US: u64 = 250_000;

struct Faults {
    /// The failed links, each with its lower id first.
    cuts: Vec<(NodeId, NodeId)>,
    crashed: Option<NodeId>,
}

fn propose(generator: &mut Generator) -> Result<Question, Rejection> {
    let pairs = MEMBERS.into_iter().flat_map(|from| MEMBERS.map(|to| (from, to)));
    let faults = Faults {
        cuts: pairs.filter(|(from, to)| from < to && generator.one_in(2)).collect(),
        crashed: (generator.case(3) == 0).then_some(generator.choose(&MEMBERS[1..])?),
    };
    require(MEMBERS.iter().all(|&id| !faults.neighbors(id).is_empty()))?;
    require(faults.neighbors(OBSERVER).len() <= 2 && !faults.helpers().is_empty())?;

    let mut simulation = generator.simulate(SPEC)?;
    faults.inject(&mut simulation)?;
    let start = simulation.position();
    start_round(&mut simulation, OBSERVER)?;
    for _ in &MEMBERS[1..] {
        simulation.run_for(PROBE_US)?;
        start_round(&mut simulation, OBSERVER)?;
    }
    let mut suspects = Vec::new();
    simulation.steps_since(start, |_, step| suspects.extend(new_suspects(step)));
    // Without enough false positives, naming the crashed member would usually be right.
    require(generator.case(2) == 0 || suspects.iter().any(|&id| faults.crashed != Some(id)))?;
    let choices = MEMBERS[1..].iter().map(|&id| {
        Choice::new(id, suspects.contains(&id), faults.explain(id)).at(HitTarget::Node(id.code()))
    });
    Ok(Question {
        prompt: text!(strings::PROBE_PROMPT),
        assumptions: text!(strings::PROBE_ASSUMPTIONS),
        figure: Figure(vec![Part::Table(faults.table())]),
        answer: Answer::Many(choices.collect()),
        replay: simulation.replay(start),
    })
}

impl Faults {
    fn inject(&self, simulation: &mut Simulation) -> Result<(), Rejection> {
        simulation.run_for(0)?;
        self.cuts.iter().try_for_each(|(from, to)| simulation.act(format!("cut.{from}.{to}")))?;
        self.crashed.iter().try_for_each(|id| simulation.act(format!("crash.{id}")))
    }

    fn neighbors(&self, id: NodeId) -> Vec<NodeId> {
        MEMBERS
            .into_iter()
            .filter(|&other| other != id && !self.cuts.contains(&(id.min(other), id.max(other))))
            .collect()
    }

    /// Returns the members that receive the observer's messages.
    fn helpers(&self) -> Vec<NodeId> {
        self.neighbors(OBSERVER).into_iter().filter(|&id| self.crashed != Some(id)).collect()
    }

    fn explain(&self, target: NodeId) -> Text {
        let helpers = self.helpers();
        match self.neighbors(target).into_iter().find(|id| helpers.contains(id)) {
            _ if self.crashed == Some(target) => text!(strings::TARGET_CRASHED),
            _ if helpers.contains(&target) => text!(strings::DIRECT_ACK),
            Some(helper) => text!(strings::INDIRECT_ACK, helper, target),
            None => text!(strings::NO_ACK, helpers, target),
        }
    }

    fn table(&self) -> Table {
        let tint = |id: NodeId| Tint::Owner(id.number() as u8);
        let rows = MEMBERS.into_iter().enumerate().map(|(index, id)| {
            let member =
                Item::node(id, tint(id)).down(self.crashed == Some(id)).selects(index.checked_sub(1));
            vec![vec![member], self.neighbors(id).into_iter().map(|id| Item::chip(id, tint(id))).collect()]
        });
        Table { headings: vec![text!(strings::MEMBER), text!(strings::WORKING_LINKS)], rows: rows.collect() }
    }
}
