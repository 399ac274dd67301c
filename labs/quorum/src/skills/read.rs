//! What a read returns when the replicas disagree.

use faultscope_practice::prelude::*;
use faultscope_protocol::quorum::{Message, Quorum, Reply, items};

use super::{LATENCY_US, Sizes, TIMEOUT_US, cut, strings};

/// A replica's record, and its part in the read.
struct Replica {
    id: NodeId,
    value: u32,
    version: u64,
    /// The time from the request to its response, unless the replica is down.
    response_ms: Option<u64>,
}

pub(super) fn propose(generator: &mut Generator) -> Result<Question, Rejection> {
    let sizes = Sizes {
        replicas: generator.in_range(4..7),
        read: generator.in_range(2..5),
        write: generator.in_range(1..4),
    };
    // The replicas that are up, in the order of their responses.
    let mut order = sizes.servers();
    generator.shuffle(&mut order);
    let down = order.split_off(order.len() - generator.in_range(0..3) as usize);
    let reached =
        [sizes.replicas, generator.in_range(sizes.write..sizes.replicas), sizes.write].map(|count| {
            let mut servers = sizes.servers();
            generator.shuffle(&mut servers);
            servers[..count as usize].to_vec()
        });
    // Every version survives somewhere. The read has no quorum, misses the last write, or overlaps it.
    require((0..2).all(|write| reached[write].iter().any(|id| !reached[write + 1..].concat().contains(id))))?;
    let overlap =
        order.get(..sizes.read as usize).map(|quorum| quorum.iter().any(|id| reached[2].contains(id)));
    require(overlap == (generator.case(7) > 0).then_some(generator.case(7) > 3))?;

    let variant = if sizes.read + sizes.write > sizes.replicas { "strict" } else { "weak" };
    let mut simulation = sizes.boot(generator, variant)?;
    let mut values = Vec::from_iter((1..10).map(|tens| 10 * tens));
    generator.shuffle(&mut values);
    for (servers, value) in reached.iter().zip(values) {
        write(&mut simulation, servers, value)?;
    }
    let replicas = sizes.servers().into_iter().map(|id| Replica::observe(&simulation, id));
    let mut replicas = replicas.collect::<Option<Vec<_>>>().or_reject()?;
    for id in down {
        simulation.act(format_args!("crash.{id}"))?;
    }
    for (rank, id) in (0..).zip(order) {
        simulation.act(format_args!("latency.{id}-c2.{0}-{0}", (2 * rank + 1) * LATENCY_US))?;
    }

    let start = simulation.position();
    simulation.act("do.c2.read.1")?;
    let result = observe_read(simulation.clone(), &mut replicas)?;
    simulation.run_until(2 * TIMEOUT_US, |_, step| step.reply().is_some())?;
    Ok(Question {
        prompt: text!(strings::READ_PROMPT, n = sizes.replicas, r = sizes.read, w = sizes.write),
        assumptions: text!(strings::READ_ASSUMPTIONS),
        figure: figure(&replicas),
        answer: Answer::One(choices(&replicas, sizes.read as usize, result)),
        replay: simulation.replay(start),
    })
}

impl Replica {
    fn observe(simulation: &Simulation<Quorum>, id: NodeId) -> Option<Self> {
        let record = simulation.world().node(id)?.durable()?.store.get(&1)?.first()?;
        Some(Self {
            id,
            value: *record.items.first()?,
            version: record.version.number().try_into().ok()?,
            response_ms: None,
        })
    }
}

/// Completes a write that reaches only `servers`.
fn write(simulation: &mut Simulation<Quorum>, servers: &[NodeId], value: u32) -> Result<(), Rejection> {
    simulation.act(format_args!("do.c1.write.1.{value}"))?;
    // A write first asks for the current version, which must succeed whatever R is.
    simulation.run_for(2 * LATENCY_US)?;
    simulation.act(cut(NodeId::client(1), servers))?;
    simulation.run_for(TIMEOUT_US)?;
    simulation.act("heal")
}

/// Records when each replica responds to the read that has just started, and returns the value read, if any.
fn observe_read(
    mut simulation: Simulation<Quorum>,
    replicas: &mut [Replica],
) -> Result<Option<u32>, Rejection> {
    let (start_us, mut result) = (simulation.now_us(), None);
    simulation.observe(TIMEOUT_US, |_, step| {
        if let Some(Reply::Value { records, .. }) = step.reply() {
            result = items(records).first().copied();
        } else if let Some(Message::Found { .. }) = step.delivered()
            && let Some(replica) = replicas.iter_mut().find(|replica| step.from == Some(replica.id))
        {
            replica.response_ms = Some((step.at_us - start_us) / 1_000);
        }
    })?;
    Ok(result)
}

fn choices(replicas: &[Replica], needed: usize, result: Option<u32>) -> Vec<Choice> {
    let mut quorum = Vec::from_iter(replicas.iter().filter(|replica| replica.response_ms.is_some()));
    let up = quorum.len();
    sort_by_key(&mut quorum, |replica| replica.response_ms);
    quorum.truncate(needed);
    let first = Vec::from_iter(quorum.iter().map(|replica| replica.id));
    let newest = quorum.iter().map(|replica| replica.version).max().unwrap_or(0);
    let value = |(&value, &version): (&u32, &u64)| {
        let template = match result {
            None => strings::READ_NO_QUORUM,
            Some(read) if read == value => strings::READ_NEWEST,
            _ if version > newest => strings::READ_UNSEEN,
            _ => strings::READ_OLDER,
        };
        Choice::new(value, result == Some(value), text!(template, needed, up, first, value, version, newest))
    };
    let reason = if result.is_none() { strings::READ_NO_QUORUM } else { strings::READ_HAS_QUORUM };
    let failure = Choice::new(strings::READ_FAILS, result.is_none(), text!(reason, needed, up));
    let versions = VecMap::from_iter(replicas.iter().map(|replica| (replica.value, replica.version)));
    versions.iter().map(value).chain([failure]).collect()
}

fn figure(replicas: &[Replica]) -> Figure {
    let row = |replica: &Replica| {
        vec![
            vec![Item::node(replica.id, Tint::Neutral).down(replica.response_ms.is_none())],
            vec![Item::chip(replica.value, Tint::Epoch(replica.version))],
            vec![Item::plain(format!("v{}", replica.version))],
            Vec::from_iter(replica.response_ms.map(|ms| Item::plain(format!("{ms} ms")))),
        ]
    };
    let headings = [strings::REPLICA, strings::VALUE, strings::VERSION, strings::RESPONSE_TIME]
        .map(|heading| text!(heading));
    Figure(vec![Part::Table(Table { headings: headings.into(), rows: replicas.iter().map(row).collect() })])
}
