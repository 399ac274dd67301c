//! The owners and copies of the ring's keys, and what the latest change of members has moved.

use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;

use faultscope_core::NodeId;
use faultscope_protocol::ring::{Items, Message, Params, Phase, Reply, Ring, Stable, View};
use faultscope_sim::{Node, Status, Step, TypedStep, World};

use super::{Figure, Oracle, Subject, can_answer, count, figure, is_running, servers, status_figure};

const COORDINATOR: NodeId = NodeId::server(1);
const CLIENT: NodeId = NodeId::client(1);
/// The number of orders that one press adds in the variant with ranges.
const NEWEST_ORDERS: usize = 6;

#[derive(Default)]
pub(super) struct Changes {
    /// The newest view that a server has had.
    view: Option<Arc<View>>,
    /// A view from before the latest change that has finished.
    earlier_view: Option<Arc<View>>,
    /// The keys that have been written, oldest first, each with the server that stored it.
    written: Vec<(u32, NodeId)>,
    /// The servers that the current scan has asked.
    asked: BTreeSet<NodeId>,
    /// The servers to which the client has last sent a request.
    called: Vec<NodeId>,
    /// The numbers of keys and of servers in the latest scan.
    scan: Option<(usize, usize)>,
}

/// Returns a server's view and items, from its disk if it is down.
fn store(node: &Node) -> Option<(&Arc<View>, &Items)> {
    match node.machine::<Ring>() {
        Some(machine) => Some((machine.view(), machine.as_store()?.items())),
        None => node.durable::<Stable>()?.store.as_ref().map(|it| (&it.view, &it.items)),
    }
}

/// Returns the smallest and largest rounded percentage of the ring that a member's arcs cover.
fn share_range(view: &View) -> Option<(u128, u128)> {
    let placement = view.placement();
    let circle = 1_u128 << placement.scheme().algorithm.ring_bits()?;
    let mut lengths = BTreeMap::new();
    let mut start = u128::from(placement.points().last()?.position);
    for point in placement.points() {
        let end = u128::from(point.position);
        *lengths.entry(point.node).or_insert(0) += (end + circle - start) % circle;
        start = end;
    }
    let percents = lengths.values().map(|length| (100 * length + circle / 2) / circle);
    percents.clone().min().zip(percents.max())
}

impl Oracle for Changes {
    fn observe(&mut self, world: &World, step: &Step) {
        let typed = TypedStep::<Ring>::from(step);
        self.asked.extend(typed.sent().filter(|it| matches!(it.body, Message::Scan { .. })).map(|it| it.to));
        let requests = typed.sent().filter(|it| matches!(it.body, Message::Get { .. } | Message::Put { .. }));
        let called = Vec::from_iter(requests.map(|it| it.to));
        if step.node == Some(CLIENT) && !called.is_empty() {
            self.called = called;
        }
        if let Some(&Message::Put { key, .. }) = typed.delivered()
            && step.writes > 0
        {
            self.written.retain(|(earlier, _)| *earlier != key);
            self.written.extend(step.node.map(|server| (key, server)));
        }
        if let Some(Reply::Scanned { keys, .. }) = typed.reply() {
            self.scan = Some((keys.len(), self.asked.len()));
        }
        if typed.reply().is_some() && step.node == Some(CLIENT) {
            self.asked.clear();
        }
        let newest = world.servers().filter_map(store).map(|(view, _)| view).max_by_key(|it| it.version());
        if let Some(view) = newest
            && let Some(last) = self.view.replace(view.clone())
            && (last.members() != view.members() || last.membership().tokens != view.membership().tokens)
        {
            self.earlier_view = Some(last);
        }
    }

    fn work_out(&self, world: &World, name: &str, subject: Subject<'_>) -> Option<Vec<Figure>> {
        let (view, params) = (self.view.as_ref()?, world.node(COORDINATOR)?.params::<Params>()?);
        let items = |id| world.node(id).and_then(store).map(|(_, items)| items);
        let stores = |id, key| items(id).is_some_and(|it| it.contains_key(&key));
        let keys = |test: &dyn Fn(u32) -> bool| Vec::from_iter(params.key_ids().filter(|&key| test(key)));
        let names = |keys: Vec<u32>| figure(keys.into_iter().map(|key| params.key_name(key)));
        let owned = |id| keys(&|key| view.owner(key) == Some(id)).len();
        let has_switched = view.change().is_some_and(|change| change.phase != Phase::Copy);
        let (serving, placement) = if has_switched {
            (view.members_next(), view.placement_next())
        } else {
            (view.members(), view.placement())
        };
        let loads = || serving.iter().map(|&id| owned(id));
        let added = || view.members().iter().copied().filter(|id| u32::from(id.number()) > params.members);

        let cluster = servers(world, |it| view.involves(it.id) && !view.dead().contains(&it.id));
        let members = |test: &dyn Fn(NodeId) -> bool| figure(cluster.iter().filter(|&&id| test(id)));
        let copies = |key| Vec::from_iter(view.read_set(key).into_iter().filter(|&id| stores(id, key)));
        let has_running_copy = |key| copies(key).into_iter().any(|id| is_running(world, id));
        let reader = |key| copies(key).into_iter().find(|&id| can_answer(world, id, CLIENT));
        let is_lost = |key| !cluster.iter().any(|&id| stores(id, key));

        // The change is the one under way, or else the last that has finished.
        let before = if view.change().is_some() { view } else { self.earlier_view.as_ref().unwrap_or(view) };
        let (old, new) = (before.members(), view.members_next());
        let owners = |key| Some((*before.replicas(key).first()?, *view.replicas_next(key).first()?));
        let moves = || params.key_ids().filter_map(owners).filter(|(from, to)| from != to);
        let stays = |id| old.contains(&id) && new.contains(&id);

        let stored_key = params.key_ids().find(|&key| params.key_name(key) == subject.key);
        let position = match stored_key {
            Some(key) => view.position(key),
            None => params.scheme().position(subject.key, params.key_count().into()),
        };
        let newest_orders = || self.written.iter().rev().take(NEWEST_ORDERS);
        let writers = || figure(newest_orders().map(|(_, server)| server));

        let only = match name {
            "run.keys" => count(params.key_ids()),
            "run.servers" | "run.hash_scan_servers" => count(serving),
            "run.max_load" => figure(loads().max()),
            "run.min_load" => figure(loads().min()),
            "run.min_share" => figure(share_range(view).map(|(min, _)| min)),
            "run.max_share" => figure(share_range(view).map(|(_, max)| max)),
            "run.added.len" => count(added()),
            "run.added_keys" => figure([added().map(owned).sum::<usize>()]),
            "which role = member" => figure(view.members().iter().filter(|&&id| id != COORDINATOR)),
            "node.keys" => figure(subject.node.and_then(items).map(Items::len)),
            "node.owned_keys" => figure(subject.node.map(owned)),

            "joined" => figure(new.iter().filter(|id| !old.contains(id))),
            "left" => figure(old.iter().filter(|id| !new.contains(id))),
            "run.moved_keys" => count(moves()),
            "run.kept_keys" => figure([params.key_ids().count() - moves().count()]),
            "run.moved_names" => names(keys(&|key| owners(key).is_some_and(|(from, to)| from != to))),
            "run.needless_moves" => count(moves().filter(|&(from, to)| stays(from) && stays(to))),
            "run.givers" => figure(moves().map(|(from, _)| from)),
            "run.receivers" => figure(moves().map(|(_, to)| to)),
            "run.copied_replicas" => {
                let is_new = |id, key| stores(id, key) && !before.replicas(key).contains(&id);
                count(new.iter().flat_map(|&id| keys(&|key| is_new(id, key))))
            }
            "run.mover" => figure(new.iter().filter(|&&id| {
                stays(id) && !before.membership().tokens.of(id).eq(view.tokens_next().of(id))
            })),
            "node.position" => {
                let tokens = subject.node.into_iter().flat_map(|id| view.tokens_next().of(id));
                figure(tokens.map(|(_, hash)| params.layout.size.position_of(hash)))
            }

            "run.lost_keys" => count(keys(&is_lost)),
            "run.lost_names" => names(keys(&is_lost)),
            "run.lost_holders" => {
                figure(servers(world, |it| keys(&is_lost).iter().any(|&key| stores(it.id, key))))
            }
            "run.offline_keys" => count(keys(&|key| !copies(key).is_empty() && !has_running_copy(key))),
            "run.cut_off_keys" => count(keys(&|key| has_running_copy(key) && reader(key).is_none())),
            "run.replica_keys" => count(keys(&|key| reader(key).is_some() && reader(key) != view.owner(key))),
            "run.misplaced_keys" => count(keys(&|key| copies(key).is_empty() && !is_lost(key))),
            "run.missing_keys" => count(keys(&|key| view.owner(key).is_some_and(|id| !stores(id, key)))),
            "run.stopped" => members(&|id| !is_running(world, id)),
            "run.cut_off" => members(&|id| !world.is_connected(id, COORDINATOR)),
            "run.unreachable" => members(&|id| is_running(world, id) && !can_answer(world, id, CLIENT)),
            "run.erased" => members(&|id| {
                world.node(id).is_some_and(|it| it.status == Status::Down && it.has_lost_disk())
            }),

            "run.unsaved" => members(&|id| {
                world.node(id).is_some_and(|it| it.status != Status::Down && it.has_lost_disk())
            }),
            "run.held" => count(world.messages_in_flight().filter(|message| message.held)),
            "run.queued" => {
                let coordinator = world.node(COORDINATOR)?;
                match coordinator.machine::<Ring>() {
                    Some(machine) => count(machine.as_store()?.coordinator()?.queue()),
                    None => count(&coordinator.durable::<Stable>()?.store.as_ref()?.queue),
                }
            }
            "run.load_bound" => {
                let allowed_percent = params.key_ids().count() * params.scheme().bound_percent as usize;
                figure([allowed_percent.div_ceil(100 * view.members().len().min(new.len()))])
            }

            "run.lookup_owner" | "run.read_owner" | "run.read_server" => figure(match stored_key {
                Some(key) => view.owner(key),
                None => placement.owner(position).map(|index| serving[index as usize]),
            }),
            "run.lookup_replica" => figure(stored_key.and_then(reader)),
            "run.lookup_copies" => {
                let mut points = placement.points().to_vec();
                points.sort_by_key(|point| point.position < position);
                let mut met = Vec::new();
                for server in points.iter().map(|point| serving[point.node as usize]) {
                    if !met.contains(&server) {
                        met.push(server);
                    }
                }
                figure(met.into_iter().take(params.replication_factor as usize).skip(1))
            }
            "run.lookup_position" => figure([params.layout.size.position_of(position)]),
            "run.call_target" => return Some(Vec::from_iter(self.called.iter().map(|id| figure([id])))),
            "holder" => {
                return Some(Vec::from_iter(
                    stored_key.map(copies).unwrap_or_default().iter().map(|id| figure([id])),
                ));
            }

            "run.ranges" => count(view.membership().ranges.ranges()),
            "run.writes" => count(newest_orders()),
            "run.busiest" => writers(),
            "run.write_servers" => count(writers()),
            "run.scan_keys" => figure(self.scan.map(|(keys, _)| keys)),
            "run.scan_servers" => figure(self.scan.map(|(_, servers)| servers)),
            _ => status_figure(world, name)?,
        };
        Some(vec![only])
    }
}
