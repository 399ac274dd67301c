//! Which server owns a key, and which hold its replicas (DeCandia et al., "Dynamo", SOSP 2007, §4.2 and §4.3).

use faultscope_practice::figure::Ring;
use faultscope_practice::prelude::*;
use faultscope_protocol::ring::{FIRST_NAMED_KEY, KEY_NAMES, key_name};

use super::cluster::{execute, holders, stores, tint};
use super::layout::{Layout, solution};
use super::strings;

const CLIENT: NodeId = NodeId::client(1);

pub(super) fn propose_owner(generator: &mut Generator) -> Result<Question, Rejection> {
    let count = generator.in_range(4..6);
    generator.rate(generator.case(4) == 0);
    let layout = Layout::draw(generator, count, generator.case(4) == 0)?;
    let id = FIRST_NAMED_KEY + generator.in_range(0..KEY_NAMES.len() as u64) as u32;
    let (key, angle) = (key_name(id), layout.key_angle(id).or_reject()?);

    let mut simulation = layout.boot(generator, 1, None)?;
    let read = format!("read.{key}");
    // The first read updates the client's list of servers, so that the one shown is not redirected.
    execute(&mut simulation, CLIENT, &read)?;
    let start = simulation.position();
    execute(&mut simulation, CLIENT, &read)?;
    let holder = holders(&simulation, &[id])?[0];

    let (walk, owner) = (layout.clockwise_from(angle), layout.name(holder));
    let choice = |&server: &NodeId| {
        let template = match walk.last() {
            _ if server == holder => strings::OWNER_FIRST,
            Some(&(_, previous)) if previous == server => strings::OWNER_BEHIND,
            _ => strings::OWNER_LATER,
        };
        let name = layout.name(server);
        Choice::new(&name, server == holder, text!(template, key, owner, server = name))
            .at(HitTarget::Node(server.code()))
    };
    let words = solution(&owner.to_text(), &text!(strings::OWNS_KEY, key));
    Ok(Question {
        prompt: text!(strings::OWNER_PROMPT, key),
        assumptions: layout.assumptions(text!(strings::ONE_COPY)),
        figure: figure(&layout, &key, (angle, walk[0].0, tint(holder)), words),
        answer: Answer::One(layout.servers.iter().map(choice).collect()),
        replay: simulation.replay(start),
    })
}

pub(super) fn propose_replicas(generator: &mut Generator) -> Result<Question, Rejection> {
    let (count, copies) = (generator.in_range(4..6), generator.in_range(2..4) as usize);
    generator.rate(generator.case(2) == 0);
    let layout = Layout::draw(generator, count, generator.case(2) == 0)?;
    // Only numbered keys can be written.
    let key = generator.in_range(10..100) as u32;
    let angle = layout.key_angle(key).or_reject()?;
    let walk = layout.clockwise_from(angle);
    let first_visit = |server: NodeId| walk.iter().position(|&(_, other)| other == server);
    let has_repeat = (0..copies).any(|index| first_visit(walk[index].1) != Some(index));
    require(has_repeat || generator.case(4) != 0)?;

    let mut simulation = layout.boot(generator, copies, None)?;
    execute(&mut simulation, CLIENT, &format!("read.{}", KEY_NAMES[0]))?;
    let start = simulation.position();
    execute(&mut simulation, CLIENT, &format!("put.{key}.1"))?;
    let is_replica = |server: NodeId| stores(&simulation, server, key);

    let last = layout
        .servers
        .iter()
        .filter(|&&server| is_replica(server))
        .filter_map(|&server| first_visit(server))
        .max()
        .or_reject()?;
    let path = Vec::from_iter(walk[..=last].iter().map(|&(_, server)| layout.name(server))).join(" → ");
    let choice = |&server: &NodeId| {
        let template = match first_visit(server) {
            _ if !is_replica(server) => strings::REPLICA_NOT_REACHED,
            Some(0) => strings::REPLICA_OWNER,
            Some(index) if index >= copies => strings::REPLICA_AFTER_REPEAT,
            _ => strings::REPLICA_SUCCESSOR,
        };
        let name = layout.name(server);
        Choice::new(&name, is_replica(server), text!(template, path, copies, server = name))
            .at(HitTarget::Node(server.code()))
    };
    let words = solution(&copies.to_text(), &text!(strings::DISTINCT_SERVERS));
    Ok(Question {
        prompt: text!(strings::REPLICAS_PROMPT, key, copies),
        assumptions: layout.assumptions(text!(strings::REPLICAS_ASSUMPTIONS)),
        figure: figure(&layout, &key_name(key), (angle, walk[last].0, tint(walk[0].1)), words),
        answer: Answer::Many(layout.servers.iter().map(choice).collect()),
        replay: simulation.replay(start),
    })
}

/// Shows the servers and a key, which lies at the start of the solution's `arc`.
fn figure(layout: &Layout, key: &str, arc: (u16, u16, Tint), solution: Text) -> Figure {
    let server = |&(angle, server): &(u16, NodeId)| {
        // A choice cannot have two items, so servers with virtual nodes are chosen from a list.
        let choice = layout.servers.iter().position(|&other| other == server);
        (angle, layout.node(server).selects(choice.filter(|_| !layout.has_virtual_nodes())))
    };
    let points = layout.points.iter().map(server).chain([(arc.0, Item::chip(key, Tint::Neutral))]).collect();
    Figure(vec![Part::Ring(Ring {
        points,
        arcs: Vec::new(),
        solution_arcs: vec![arc],
        solution,
        is_unordered: false,
    })])
}
