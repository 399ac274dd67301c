//! Which replicas cause the failed requests, and which only share a route with them?

use faultscope_practice::prelude::*;
use faultscope_protocol::detector::monitor::SpanStatus;
use faultscope_protocol::incident::{BALANCER_ID, IncidentNode};

use super::{Purchase, Replica, SERVICES, Simulation, boot, buy, strings};

pub(super) const SKILL: Skill =
    Skill { id: "root-cause", title: strings::CAUSE_TITLE, lesson: "incident-response-stages", propose };

fn propose(generator: &mut Generator) -> Result<Question, Rejection> {
    let (mut simulation, mut replicas) = boot(generator, "retry")?;
    generator.shuffle(&mut replicas);
    let (hung, healthy) = replicas.split_at(if generator.case(3) == 0 { 1 } else { 2 });
    generator.rate(hung.len() > 1);
    require(SERVICES.iter().all(|&service| healthy.iter().any(|replica| replica.service == service)))?;
    hung.iter().try_for_each(|replica| simulation.act(format!("do.{}.hang", replica.host)))?;
    sort_by_key(&mut replicas, |replica| (replica.service, replica.host));

    // The balancer takes every route in turn. The replay ends once each culprit has timed out.
    let routes = simulation.world().params().map(|params| params.shops * params.stocks).or_reject()?;
    let (mut start, mut replay) = (simulation.position(), None);
    let (mut purchases, mut culprits) = (Vec::new(), Vec::new());
    for _ in 0..routes {
        purchases.push(buy(&mut simulation)?);
        match last_timeout(&simulation) {
            None => start = simulation.position(),
            Some(host) if culprits.contains(&host) => {}
            Some(host) => {
                culprits.push(host);
                replay = Some(simulation.replay(start));
            }
        }
    }
    sample(generator, &mut purchases, &replicas);
    let choices = replicas.iter().map(|replica| {
        let explanation = explain(&purchases, replica.host)?;
        Some(
            Choice::new(replica.name(), culprits.contains(&replica.host), explanation)
                .at(HitTarget::Node(replica.host.code())),
        )
    });
    Ok(Question {
        prompt: text!(strings::CAUSE_PROMPT),
        assumptions: text!(strings::CAUSE_ASSUMPTIONS),
        figure: figure(&purchases, &replicas),
        answer: Answer::Many(choices.collect::<Option<_>>().or_reject()?),
        replay: replay.or_reject()?,
    })
}

/// Returns the host that timed out in the balancer's latest trace of a failure.
fn last_timeout(simulation: &Simulation) -> Option<NodeId> {
    let IncidentNode::Balancer(balancer) =
        simulation.world().node(BALANCER_ID).and_then(TypedNode::machine)?
    else {
        return None;
    };
    balancer.traces.last()?.iter().find(|(_, span)| *span == SpanStatus::Silent).map(|(host, _)| *host)
}

/// Keeps as many purchases as there are replicas, chosen at random but so that they decide the state of each.
fn sample(generator: &mut Generator, purchases: &mut Vec<Purchase>, replicas: &[Replica]) {
    generator.shuffle(purchases);
    for index in (0..purchases.len()).rev() {
        let removed = purchases.remove(index);
        if purchases.len() < replicas.len()
            || replicas.iter().any(|replica| evidence(purchases, replica.host).is_none())
        {
            purchases.insert(index, removed);
        }
    }
    sort_by_key(purchases, |purchase| purchase.route);
}

/// The requests that decide a host's state, by their numbers in the figure.
enum Evidence {
    Healthy { served: usize },
    Faulty { failed: usize, partner: NodeId, served: usize },
}

fn evidence(purchases: &[Purchase], host: NodeId) -> Option<Evidence> {
    let through = |host| (1..).zip(purchases).filter(move |(_, purchase)| purchase.route.contains(&host));
    let success = |host| through(host).find(|(_, purchase)| purchase.is_ok).map(|(number, _)| number);
    success(host).map(|served| Evidence::Healthy { served }).or_else(|| {
        through(host).find_map(|(failed, purchase)| {
            let partner = purchase.route.into_iter().find(|&other| other != host)?;
            Some(Evidence::Faulty { failed, partner, served: success(partner)? })
        })
    })
}

fn explain(purchases: &[Purchase], host: NodeId) -> Option<Text> {
    Some(match evidence(purchases, host)? {
        Evidence::Healthy { served } => text!(strings::HEALTHY, served),
        Evidence::Faulty { failed, partner, served } => text!(strings::FAULTY, failed, partner, served, host),
    })
}

fn figure(purchases: &[Purchase], replicas: &[Replica]) -> Figure {
    let requests = (1_usize..).zip(purchases).map(|(number, Purchase { route, is_ok })| {
        let result = if *is_ok {
            Item::chip(strings::SUCCEEDED, Tint::Ok)
        } else {
            Item::chip(strings::FAILED, Tint::Danger)
        };
        [Item::plain(number), Item::plain(route[0]), Item::plain(route[1]), result]
            .map(|item| vec![item])
            .into()
    });
    let headings =
        [strings::REQUEST, strings::SHOP, strings::STOCK, strings::RESULT].map(|heading| text!(heading));
    let tiers = SERVICES.map(|service| {
        let tier = replicas.iter().enumerate().filter(|(_, replica)| replica.service == service);
        tier.map(|(index, replica)| vec![replica.item().selects(index)]).collect()
    });
    Figure(vec![
        Part::Table(Table { headings: headings.into(), rows: requests.collect() }),
        Part::Caption(text!(strings::CAUSE_CANDIDATES)),
        Part::Table(Table { headings: Vec::new(), rows: tiers.into() }),
    ])
}
