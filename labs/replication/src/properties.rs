//! Properties of replication and failover, checked against global state after every step.

use std::any::Any;
use std::hash::Hash;

use faultscope_lab::linearizability::{CallOutcome, HistoryEvent, KeyHistories};
use faultscope_lab::prelude::*;
use faultscope_protocol::replication::{Log, Message, Record, Reply, SERVER, Server, Write};
use faultscope_sim::{HistorySource, Monitor, StableHasher};

use super::query::{self, as_server};
use super::strings::{evidence, order_label, property, record_label, setting};
use super::{Node, Step, World};

/// Returns the lab's properties.
pub(super) fn all(settings: &Settings) -> Vec<Property> {
    let timeout_us = settings.read(setting::PULL_US) * 2 + settings.read(setting::RESEND_US) * 5;
    let lag = LagMonitor { has_held: false, timeout_us, targets: VecMap::new() };
    vec![
        property::ACKNOWLEDGED_SURVIVE.always(DurabilityMonitor::default(), acknowledged_survive),
        property::LOG_PREFIX.always(VecMap::new(), log_prefix),
        property::ONE_WRITER.always(VecMap::new(), one_writer),
        Property::new(property::PRIMARY_READS, PropertyKind::Always, Box::new(ReadMonitor::default())),
        property::CAUGHT_UP.eventually_on_request(lag, caught_up, lagging_since_us),
        property::STALE_READ.sometimes(VecMap::new(), stale_read),
        property::TWO_PRIMARIES.sometimes((), two_primaries),
    ]
}

/// Returns the data server that took this step, with its node.
fn stepped_server<'a>(world: World<'a>, step: Step<'_>) -> Option<(Node<'a>, &'a Server)> {
    let node = world.node(step.node.filter(|id| !id.is_client())?)?;
    Some((node, as_server(node)?))
}

/// Returns the client and the reply that it received in this step.
fn client_reply(step: Step<'_>) -> Option<(NodeId, Reply)> {
    Some((step.node?, *step.reply()?))
}

/// The acknowledged writes and the history of primaries.
#[derive(Clone, Default, Hash)]
struct DurabilityMonitor {
    acknowledged: PersistentSet<Write>,
    /// Every `(epoch, primary)` pair seen so far.
    primaries: Vec<(u32, NodeId)>,
    latest: Option<(u32, NodeId)>,
}

/// Checks that the latest primary has every acknowledged write: on promotion, after a restart, and whenever
/// any server acknowledges a write.
fn acknowledged_survive(monitor: &mut DurabilityMonitor, world: World<'_>, step: Step<'_>) -> Observation {
    if let Some((_, Reply::Written { write })) = client_reply(step) {
        monitor.acknowledged.insert(write);
        let Some(primary) = monitor.latest.and_then(|(_, id)| world.node(id)) else {
            return Observation::NotApplicable;
        };
        let has_write = match as_server(primary) {
            Some(server) => server.log.contains(write),
            None => primary.durable().is_some_and(|disk| disk.log.contains(write)),
        };
        return if has_write {
            Observation::Held
        } else {
            Observation::violated(evidence::AcknowledgedSurvive {
                write: &order_label(write),
                primary: &primary.id,
            })
        };
    }
    let Some((node, server)) = stepped_server(world, step).filter(|(_, server)| server.leading.is_some())
    else {
        return Observation::NotApplicable;
    };
    let leadership = (server.epoch, node.id);
    let is_new = !monitor.primaries.contains(&leadership);
    if is_new {
        monitor.primaries.push(leadership);
        if monitor.latest.is_none_or(|latest| latest.0 <= leadership.0) {
            monitor.latest = Some(leadership);
        }
    }
    if monitor.latest != Some(leadership) || !(is_new || step.kind == StepKind::Restart) {
        return Observation::NotApplicable;
    }
    let held: VecSet<Write> = server.log.iter().filter_map(|(_, record)| record.write).collect();
    match monitor.acknowledged.iter().find(|write| !held.contains(write)) {
        Some(write) => Observation::violated(evidence::AcknowledgedSurvive {
            write: &order_label(*write),
            primary: &node.id,
        }),
        None => Observation::NotApplicable,
    }
}

/// The epoch, primary and LSN up to which each standby has been checked.
type CheckedPrefixes = VecMap<NodeId, (u32, NodeId, u64)>;

/// Checks that the prefix that a standby considers replicated matches its primary's log.
fn log_prefix(checked: &mut CheckedPrefixes, world: World<'_>, step: Step<'_>) -> Observation {
    if step.kind != StepKind::Deliver {
        return Observation::NotApplicable;
    }
    let Some((node, server)) = stepped_server(world, step).filter(|(_, server)| server.written > 0) else {
        return Observation::NotApplicable;
    };
    let primary = server.primary.and_then(|id| world.node(id)).filter(|primary| primary.id != node.id);
    let theirs = primary.and_then(as_server).filter(|it| it.leading.is_some() && it.epoch == server.epoch);
    let (Some(primary), Some(theirs)) = (primary, theirs) else { return Observation::NotApplicable };
    let known = checked.get(&node.id).filter(|(epoch, id, _)| (*epoch, *id) == (server.epoch, primary.id));
    let from = known.map_or(0, |(.., lsn)| (*lsn).min(server.written));
    checked.insert(node.id, (server.epoch, primary.id, server.written));
    let differs = |lsn: &u64| server.log.get(*lsn) != theirs.log.get(*lsn);
    match (from + 1..=server.written).find(differs) {
        Some(lsn) => Observation::violated(evidence::LogPrefix {
            lsn: &lsn,
            standby: &node.id,
            ours: &label_at(&server.log, lsn),
            primary: &primary.id,
            theirs: &label_at(&theirs.log, lsn),
        }),
        None if from < server.written => Observation::Held,
        None => Observation::NotApplicable,
    }
}

fn label_at(log: &Log, lsn: u64) -> String {
    log.get(lsn).map_or_else(|| "–".to_owned(), |record: Record| record_label(record))
}

/// Checks that at most one server accepts writes in each epoch.
fn one_writer(writers: &mut VecMap<u32, NodeId>, world: World<'_>, step: Step<'_>) -> Observation {
    let request = step.delivered();
    let Some(Message::Write { write }) = request else { return Observation::NotApplicable };
    let Some((node, server)) = stepped_server(world, step).filter(|(_, server)| server.leading.is_some())
    else {
        return Observation::NotApplicable;
    };
    if server.log.get(server.log.end()).is_none_or(|record| record.write != Some(*write)) {
        return Observation::NotApplicable;
    }
    match *writers.entry(server.epoch).or_insert(node.id) {
        first if first == node.id => Observation::Held,
        first => Observation::violated(evidence::OneWriter {
            epoch: &server.epoch,
            first: &first,
            second: &node.id,
        }),
    }
}

/// The history of each client's row, and the state that identifies reads served by the primary.
#[derive(Clone, Default, Hash)]
struct ReadMonitor {
    rows: KeyHistories,
    /// The highest epoch that has had a primary.
    epoch: u32,
    /// Each client's last read served by that epoch's primary, with its result.
    served: VecMap<NodeId, (u64, Option<Write>)>,
    /// Each client's last acknowledged write.
    acknowledged: VecMap<NodeId, Write>,
}

impl ReadMonitor {
    /// Returns the client, id, operation and result of the call that this step completes, if it is checked.
    fn checked_call(&self, step: Step<'_>) -> Option<(NodeId, u64, KeyOperation, KeyResult)> {
        let ((client, reply), op) = (client_reply(step)?, step.op?);
        match reply {
            Reply::Written { write } => {
                Some((client, op, KeyOperation::Write(write.serial.into()), KeyResult::Written))
            }
            Reply::Found { write, .. }
                if self.served.get(&client) == Some(&(op, write))
                    && write <= self.acknowledged.get(&client).copied() =>
            {
                Some((
                    client,
                    op,
                    KeyOperation::Read,
                    KeyResult::Found(write.map(|write| write.serial.into())),
                ))
            }
            _ => None,
        }
    }
}

impl Monitor for ReadMonitor {
    fn observe(&mut self, world: &faultscope_sim::World, step: &faultscope_sim::Step) -> Observation {
        primary_reads(self, world.into(), step.into())
    }

    fn clone_box(&self) -> Box<dyn Monitor> {
        Box::new(self.clone())
    }

    fn hash_into(&self, hasher: &mut StableHasher) {
        self.hash(hasher);
    }

    fn history_source(&self) -> Option<&dyn HistorySource> {
        Some(self)
    }
}

impl HistorySource for ReadMonitor {
    fn event(&self, step: &faultscope_sim::Step) -> Option<Box<dyn Any>> {
        let (client, _, operation, result) = self.checked_call(step.into())?;
        let event: HistoryEvent =
            (Some((client.to_string(), operation)), Some(CallOutcome::Completed(result)));
        Some(Box::new(event))
    }
}

/// Checks that acknowledged writes and reads at the latest primary are linearizable.
///
/// Reads that return a cancelled write are excluded: the primary exposes a write before it is replicated, and
/// a failover may undo it.
fn primary_reads(monitor: &mut ReadMonitor, world: World<'_>, step: Step<'_>) -> Observation {
    if let Some((_, server)) =
        stepped_server(world, step).filter(|(_, it)| it.leading.is_some() && it.epoch >= monitor.epoch)
    {
        monitor.epoch = server.epoch;
        let request = step.delivered();
        if let (Some(&Message::Read { op }), Some(client)) = (request, step.from) {
            monitor.served.insert(client, (op, server.rows.get(&client).map(|row| row.write)));
        }
    }
    if let Some((client, Reply::Written { write })) = client_reply(step) {
        monitor.acknowledged.insert(client, write);
    }
    let Some((client, op, operation, result)) = monitor.checked_call(step) else {
        return Observation::NotApplicable;
    };
    // Each row has one sequential client, so invocation times do not matter.
    monitor.rows.call(op, client, client.to_string(), operation);
    match monitor.rows.complete(op, &CallOutcome::Completed(result)) {
        Observation::Held if operation != KeyOperation::Read => Observation::NotApplicable,
        Observation::Violated(_) => Observation::violated(evidence::PrimaryReads { client: &client }),
        observation => observation,
    }
}

/// Each standby's catch-up target: the primary's log end, and when it was recorded.
#[derive(Clone, Hash)]
struct LagMonitor {
    timeout_us: u64,
    targets: VecMap<NodeId, (u64, u64)>,
    /// Whether any standby has received a record yet.
    has_held: bool,
}

/// Returns since when a standby has lacked records of the primary. Without a primary, none is known to have them all.
fn lagging_since_us(monitor: &LagMonitor, world: World<'_>) -> Option<u64> {
    let leading = query::primary(world).and_then(as_server);
    let has_all = |id: NodeId| {
        leading.zip(world.node(id).and_then(as_server)).is_some_and(|(leading, standby)| {
            let end = leading.log.end();
            standby.log.position_at(end) == leading.log.position_at(end)
        })
    };
    let lagging = monitor.targets.iter().filter(|(id, _)| monitor.has_held && !has_all(**id));
    lagging.map(|(_, (_, since_us))| *since_us).min()
}

/// Checks that every standby eventually receives the primary's records.
fn caught_up(monitor: &mut LagMonitor, world: World<'_>, step: Step<'_>) -> Observation {
    if step.node.is_none_or(NodeId::is_client) {
        return Observation::NotApplicable;
    }
    let Some((primary, leading)) = query::primary(world).and_then(|node| Some((node.id, as_server(node)?)))
    else {
        return Observation::NotApplicable;
    };
    let end = leading.log.end();
    let mut observation = Observation::NotApplicable;
    for standby in world.servers().filter(|node| node.role() == SERVER && node.id != primary) {
        let (target, since_us) = *monitor.targets.entry(standby.id).or_insert((end, step.at_us));
        let is_caught_up = as_server(standby)
            .is_some_and(|server| server.log.position_at(target) == leading.log.position_at(target));
        if is_caught_up {
            monitor.targets.insert(standby.id, (end, step.at_us));
            if target > 0 && observation == Observation::NotApplicable {
                observation = Observation::Held;
            }
        } else if step.at_us.saturating_sub(since_us) > monitor.timeout_us {
            observation = Observation::Pending;
        }
    }
    monitor.has_held |= observation == Observation::Held;
    if end > 0 && !monitor.has_held { Observation::Pending } else { observation }
}

/// Detects when a client's read misses its own acknowledged write.
fn stale_read(last: &mut VecMap<NodeId, Write>, _: World<'_>, step: Step<'_>) -> Observation {
    let Some((client, reply)) = client_reply(step) else { return Observation::NotApplicable };
    match (reply, last.get(&client).copied()) {
        (Reply::Written { write }, _) => drop(last.insert(client, write)),
        (Reply::Found { at, write: found }, Some(write)) if found < Some(write) => {
            return Observation::witnessed(evidence::StaleRead {
                client: &client,
                write: &order_label(write),
                server: &at,
            });
        }
        _ => {}
    }
    Observation::NotApplicable
}

/// Detects when two servers both act as primary.
fn two_primaries((): &mut (), world: World<'_>, step: Step<'_>) -> Observation {
    if stepped_server(world, step).is_none_or(|(_, server)| server.leading.is_none()) {
        return Observation::NotApplicable;
    }
    let is_leading = |node: &Node<'_>| as_server(*node).is_some_and(|server| server.leading.is_some());
    let mut leading = world.servers().filter(is_leading).map(|node| node.id);
    match (leading.next(), leading.next()) {
        (Some(first), Some(second)) => {
            Observation::witnessed(evidence::TwoPrimaries { first: &first, second: &second })
        }
        _ => Observation::NotApplicable,
    }
}
