//! Skills of incident response: finding single points of failure, and telling a root cause from its symptoms.

mod failure_domains;
mod root_cause;
mod strings;

use faultscope_practice::prelude::*;
use faultscope_protocol::incident::{IncidentNode, Message, Note, Service};

type Simulation = faultscope_practice::Simulation<IncidentNode>;

/// The practice skills, easiest first. They are not part of [`LAB`](crate::LAB), so that the page loads them on demand.
pub const SKILLS: &[Skill] = &[root_cause::SKILL, failure_domains::SKILL];

const SERVICES: [Service; 2] = [Service::Shop, Service::Stock];

#[derive(Clone, Copy, PartialEq, Eq)]
struct Replica {
    host: NodeId,
    service: Service,
}

impl Replica {
    fn name(self) -> Text {
        text!(strings::REPLICA, service = service_name(self.service), host = self.host)
    }

    fn item(self) -> Item {
        Item::node(self.name(), Tint::owner(self.service as usize))
    }
}

fn service_name(service: Service) -> Text {
    text!(match service {
        Service::Shop => strings::SHOP,
        Service::Stock => strings::STOCK,
    })
}

/// The outcome of a purchase.
struct Purchase {
    /// The shop and stock hosts that the balancer chose for the last attempt.
    route: [NodeId; 2],
    is_ok: bool,
}

/// Boots the shop with an idle customer and a monitor that is too slow to intervene. Returns it with its replicas.
fn boot(generator: &mut Generator, without: &str) -> Result<(Simulation, Vec<Replica>), Rejection> {
    let (shops, stocks) = generator.choose(&[(2, 3), (3, 2), (3, 3)])?;
    let mut simulation: Simulation = generator.simulate(&format!(
        "whole;redundancy={shops};stocks={stocks};without={without};requests=0;check_us=60000000;\
         latency_us=5000-5000;disk_us=0-0"
    ))?;
    simulation.run_for(0)?;
    let placement = simulation.world().params().or_reject()?.initial_placement();
    Ok((simulation, placement.iter().map(|(&host, job)| Replica { host, service: job.service }).collect()))
}

/// Runs one purchase to its end.
fn buy(simulation: &mut Simulation) -> Result<Purchase, Rejection> {
    let (mut route, mut is_ok) = (None, false);
    simulation.act("do.c1.buy")?;
    simulation.run_until(1_000_000, |_, step| {
        for sent in step.sent() {
            if let Message::Serve { stock, .. } = sent.body {
                route = Some([sent.to, *stock]);
            }
        }
        is_ok |= step.notes().any(|note| matches!(note, Note::Sold { .. }));
        step.node.is_some_and(NodeId::is_client) && step.reply().is_some()
    })?;
    Ok(Purchase { route: route.or_reject()?, is_ok })
}
