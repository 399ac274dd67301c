//! What replication is to keep, judged from outside the nodes after every step.

use faultscope_protocol::NodeId;
use faultscope_protocol::ordered::{Map, Set, SharedSet};
use faultscope_protocol::replication::{Log, Message, Record, Reply, SERVER, Server, Stable, Write};
use faultscope_sim::{Finding, Kind, Mode, Node, Property, Signal, Step, Watch, World};

use super::state::{self, record_words, server_of};
use crate::linear::{Answer, Ask, End, Keys};
use crate::schema::Settings;

/// Every property of the lab.
pub(super) fn all(settings: &Settings) -> Vec<Property> {
    let patience_us = settings.number("pull_us") * 2 + settings.number("resend_us") * 5;
    let lag = Lag { patience_us, behind: Map::new() };
    vec![
        Property::new(
            "acknowledged-survive",
            Mode::Always,
            Watch::boxed(Survival::default(), acknowledged_survive),
        ),
        Property::new("log-prefix", Mode::Always, Watch::boxed(Map::new(), log_prefix)),
        Property::new("one-writer", Mode::Always, Watch::boxed(Map::new(), one_writer)),
        Property::new("primary-reads", Mode::Always, Watch::boxed(Reads::default(), primary_reads)),
        Property::new("caught-up", Mode::Eventually, Watch::boxed(lag, caught_up)),
        Property::new("stale-read", Mode::Sometimes, Watch::boxed(Map::new(), stale_read)),
        Property::new("two-primaries", Mode::Sometimes, Watch::boxed((), two_primaries)),
    ]
}

fn finding(facts: &[(&'static str, &dyn ToString)]) -> Signal {
    Signal::Struck(facts.iter().map(|(name, fact)| (*name, fact.to_string())).collect())
}

/// The server that a step happened to, with its node.
fn server_in<'a>(world: &'a World, step: &Step) -> Option<(&'a Node, &'a Server)> {
    let node = world.node(step.node.filter(|id| !id.is_client())?)?;
    Some((node, server_of(node)?))
}

/// What a client was answered in this step.
fn replied(step: &Step) -> Option<(NodeId, Reply)> {
    let body = step.body.as_ref().filter(|_| step.kind == Kind::Reply)?;
    Some((step.node?, *body.get::<Reply>()?))
}

/// What clients were told, and who became the primary.
#[derive(Clone, Default, Hash)]
struct Survival {
    acknowledged: SharedSet<Write>,
    /// Who has ever led which epoch, and the latest of them.
    led: Vec<(u32, NodeId)>,
    latest: Option<(u32, NodeId)>,
}

/// A write that a client was told of is in the log of the latest primary: when it takes over, when it comes back after a
/// crash, and when another one acknowledges the write later still.
fn acknowledged_survive(memory: &mut Survival, world: &World, step: &Step) -> Signal {
    if let Some((_, Reply::Written { write })) = replied(step) {
        memory.acknowledged.insert(write);
        let Some(primary) = memory.latest.and_then(|(_, id)| world.node(id)) else { return Signal::Silent };
        let has = match server_of(primary) {
            Some(server) => server.log.has(write),
            None => primary.durable::<Stable>().is_some_and(|disk| disk.log.has(write)),
        };
        return if has { Signal::Held } else { finding(&[("write", &write), ("primary", &primary.id)]) };
    }
    let Some((node, server)) = server_in(world, step).filter(|(_, server)| server.leading.is_some()) else {
        return Signal::Silent;
    };
    let place = (server.epoch, node.id);
    let is_new = !memory.led.contains(&place);
    if is_new {
        memory.led.push(place);
        if memory.latest.is_none_or(|latest| latest.0 <= place.0) {
            memory.latest = Some(place);
        }
    }
    if memory.latest != Some(place) || !(is_new || step.kind == Kind::Restart) {
        return Signal::Silent;
    }
    let held: Set<Write> = server.log.iter().filter_map(|(_, record)| record.write).collect();
    match memory.acknowledged.iter().find(|write| !held.contains(write)) {
        Some(write) => finding(&[("write", write), ("primary", &node.id)]),
        None => Signal::Silent,
    }
}

/// Up to where each standby was compared, in which epoch and with whom.
type Compared = Map<NodeId, (u32, NodeId, u64)>;

/// What a standby takes for its primary's log is that.
fn log_prefix(compared: &mut Compared, world: &World, step: &Step) -> Signal {
    if step.kind != Kind::Deliver {
        return Signal::Silent;
    }
    let Some((node, server)) = server_in(world, step).filter(|(_, server)| server.written > 0) else {
        return Signal::Silent;
    };
    let primary = server.primary.and_then(|id| world.node(id)).filter(|primary| primary.id != node.id);
    let theirs = primary.and_then(server_of).filter(|it| it.leading.is_some() && it.epoch == server.epoch);
    let (Some(primary), Some(theirs)) = (primary, theirs) else { return Signal::Silent };
    let known = compared.get(&node.id).filter(|(epoch, id, _)| (*epoch, *id) == (server.epoch, primary.id));
    let from = known.map_or(0, |(.., lsn)| (*lsn).min(server.written));
    compared.insert(node.id, (server.epoch, primary.id, server.written));
    let differs = |lsn: &u64| server.log.get(*lsn) != theirs.log.get(*lsn);
    match (from + 1..=server.written).find(differs) {
        Some(lsn) => finding(&[
            ("lsn", &lsn),
            ("standby", &node.id),
            ("ours", &words_at(&server.log, lsn)),
            ("primary", &primary.id),
            ("theirs", &words_at(&theirs.log, lsn)),
        ]),
        None if from < server.written => Signal::Held,
        None => Signal::Silent,
    }
}

fn words_at(log: &Log, lsn: u64) -> String {
    log.get(lsn).map_or_else(|| "–".to_owned(), |record: Record| record_words(record))
}

/// In each epoch, one server takes writes.
fn one_writer(writers: &mut Map<u32, NodeId>, world: &World, step: &Step) -> Signal {
    let asked =
        step.body.as_ref().filter(|_| step.kind == Kind::Deliver).and_then(|body| body.get::<Message>());
    let Some(Message::Write { write }) = asked else { return Signal::Silent };
    let Some((node, server)) = server_in(world, step).filter(|(_, server)| server.leading.is_some()) else {
        return Signal::Silent;
    };
    if server.log.get(server.log.end()).is_none_or(|record| record.write != Some(*write)) {
        return Signal::Silent;
    }
    match *writers.entry(server.epoch).or_insert(node.id) {
        first if first == node.id => Signal::Held,
        first => finding(&[("epoch", &server.epoch), ("first", &first), ("second", &node.id)]),
    }
}

/// The history of each client's row, and what is needed to tell which reads belong to it.
#[derive(Clone, Default, Hash)]
struct Reads {
    rows: Keys,
    /// The latest epoch that anybody has led.
    epoch: u32,
    /// For each client, the last read that the primary of that epoch served, and what it found.
    served: Map<NodeId, (u64, Option<Write>)>,
    /// Each client's last acknowledged write.
    acknowledged: Map<NodeId, Write>,
}

/// Acknowledged writes, and reads at the latest primary, are linearizable. A read that finds a write which its client gave
/// up is left out: a primary shows a write before any standby has it, and a failover may take it back.
fn primary_reads(memory: &mut Reads, world: &World, step: &Step) -> Signal {
    if let Some((_, server)) =
        server_in(world, step).filter(|(_, it)| it.leading.is_some() && it.epoch >= memory.epoch)
    {
        memory.epoch = server.epoch;
        let asked = step.body.as_ref().filter(|_| step.kind == Kind::Deliver).and_then(|body| body.get());
        if let (Some(&Message::Read { op }), Some(client)) = (asked, step.from) {
            memory.served.insert(client, (op, server.rows.get(&client).map(|row| row.write)));
        }
    }
    let (Some((client, reply)), Some(op)) = (replied(step), step.op) else { return Signal::Silent };
    let (ask, answer) = match reply {
        Reply::Written { write } => {
            memory.acknowledged.insert(client, write);
            (Ask::Write(write.serial.into()), Answer::Written)
        }
        Reply::Found { write, .. }
            if memory.served.get(&client) == Some(&(op, write))
                && write <= memory.acknowledged.get(&client).copied() =>
        {
            (Ask::Read, Answer::Found(write.map(|write| write.serial.into())))
        }
        _ => return Signal::Silent,
    };
    // A row has one client, which does one thing at a time: it makes no difference when a command was given.
    memory.rows.call(op, client, client.to_string(), ask);
    match memory.rows.end(op, step.at_us, &End::Answered(answer)) {
        Signal::Held if ask != Ask::Read => Signal::Silent,
        Signal::Struck(_) => finding(&[("client", &client)]),
        signal => signal,
    }
}

/// For each standby that is behind: where the primary's log ended, and when that was.
#[derive(Clone, Hash)]
struct Lag {
    patience_us: u64,
    behind: Map<NodeId, (u64, u64)>,
}

/// Every standby gets what the primary had a while ago.
fn caught_up(memory: &mut Lag, world: &World, step: &Step) -> Signal {
    if step.node.is_none_or(NodeId::is_client) {
        return Signal::Silent;
    }
    let Some((primary, leading)) = state::primary(world).and_then(|node| Some((node.id, server_of(node)?)))
    else {
        return Signal::Silent;
    };
    let end = leading.log.end();
    let mut signal = Signal::Silent;
    for standby in world.servers().filter(|node| node.role() == SERVER && node.id != primary) {
        let (target, since_us) = *memory.behind.entry(standby.id).or_insert((end, step.at_us));
        let has = server_of(standby).is_some_and(|server| server.log.at(target) == leading.log.at(target));
        if has {
            memory.behind.insert(standby.id, (end, step.at_us));
            if target > 0 && signal == Signal::Silent {
                signal = Signal::Held;
            }
        } else if step.at_us.saturating_sub(since_us) > memory.patience_us {
            signal = Signal::Struck(Finding::new());
        }
    }
    signal
}

/// Seen when a client misses its own acknowledged write on some server.
fn stale_read(last: &mut Map<NodeId, Write>, _: &World, step: &Step) -> Signal {
    let Some((client, reply)) = replied(step) else { return Signal::Silent };
    match (reply, last.get(&client).copied()) {
        (Reply::Written { write }, _) => drop(last.insert(client, write)),
        (Reply::Found { at, write: found }, Some(write)) if found < Some(write) => {
            return finding(&[("client", &client), ("write", &write), ("server", &at)]);
        }
        _ => {}
    }
    Signal::Silent
}

/// Seen when two servers take themselves for the primary.
fn two_primaries((): &mut (), world: &World, step: &Step) -> Signal {
    if server_in(world, step).is_none_or(|(_, server)| server.leading.is_none()) {
        return Signal::Silent;
    }
    let is_leading = |node: &&Node| server_of(node).is_some_and(|server| server.leading.is_some());
    let mut leading = world.servers().filter(is_leading).map(|node| node.id);
    match (leading.next(), leading.next()) {
        (Some(first), Some(second)) => finding(&[("first", &first), ("second", &second)]),
        _ => Signal::Silent,
    }
}
