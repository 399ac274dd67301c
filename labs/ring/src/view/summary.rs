//! The diagram's figures as JSON, which lessons quote as `{run.KEY}`.

use faultscope_lab::prelude::*;
use faultscope_protocol::ring::Operation;

use super::cluster::Cluster;
use crate::query::{queued_changes, view_of};
use crate::strings::setting;

/// What a read of a key by the first client would find.
#[derive(Clone, Copy, PartialEq, Eq)]
enum Access {
    /// The owner answers.
    Owner,
    /// The owner cannot answer, but this replica can.
    Replica(NodeId),
    /// A partition separates the client from every running copy.
    CutOff,
    /// Every copy is on a server that is down or frozen.
    Offline,
    /// Only servers that reads do not ask have a copy.
    Misplaced,
    /// No remaining member has a copy.
    Lost,
}

impl Access {
    fn of(cluster: &Cluster<'_>, key: u32) -> Self {
        let mut copies = cluster.view.read_set(key);
        copies.retain(|&server| cluster.stores(server, key));
        match copies.iter().find(|&&server| is_reachable(cluster, server)) {
            Some(&server) if cluster.view.owner(key) == Some(server) => Self::Owner,
            Some(&server) => Self::Replica(server),
            None if copies.iter().any(|&server| cluster.is_running(server)) => Self::CutOff,
            None if !copies.is_empty() => Self::Offline,
            None if cluster.participants().any(|server| cluster.stores(server, key)) => Self::Misplaced,
            None => Self::Lost,
        }
    }

    const fn name(self) -> &'static str {
        match self {
            Self::Owner => "owner",
            Self::Replica(_) => "replica",
            Self::CutOff => "cut-off",
            Self::Offline => "offline",
            Self::Misplaced => "misplaced",
            Self::Lost => "lost",
        }
    }
}

fn is_reachable(cluster: &Cluster<'_>, server: NodeId) -> bool {
    cluster.is_running(server) && cluster.world.is_connected(server, NodeId::client(1))
}

/// Returns the figures of the keys that faults affect, and of the servers for which a change would wait.
fn fault_figures(cluster: &Cluster<'_>) -> [(&'static str, Value); 13] {
    // Until then every count is zero, and the keys need not be visited.
    let is_affected =
        cluster.may_lack_keys() || cluster.participants().any(|server| !is_reachable(cluster, server));
    let keys = cluster.params.key_ids().take_while(|_| is_affected);
    let accesses: Vec<Access> = keys.map(|key| Access::of(cluster, key)).collect();
    let count = |test: fn(&Access) -> bool| Value::from(accesses.iter().filter(|it| test(it)).count());
    let servers = |test: &dyn Fn(NodeId) -> bool| -> Value {
        cluster.participants().filter(|&server| test(server)).map(|server| server.to_string()).collect()
    };
    let is_wiped = |server| cluster.world.node(server).is_some_and(|node| node.has_lost_disk());
    let version = |server| cluster.world.node(server).and_then(view_of).map(|view| view.version());
    let asking =
        cluster.world.live_commands().filter(|it| !it.node.is_client() && it.node != NodeId::server(1));
    [
        (
            "held",
            cluster
                .world
                .active_faults()
                .iter()
                .filter(|it| matches!(it, ActiveFault::Held(_)))
                .count()
                .into(),
        ),
        ("asking", asking.map(|it| it.node.to_string()).collect()),
        ("outdated", servers(&|server| version(server).is_some_and(|own| own < cluster.view.version()))),
        ("unreachable", servers(&|server| cluster.is_running(server) && !is_reachable(cluster, server))),
        ("misplaced_keys", count(|it| *it == Access::Misplaced)),
        ("replica_keys", count(|it| matches!(it, Access::Replica(_)))),
        ("cut_off_keys", count(|it| *it == Access::CutOff)),
        ("offline_keys", count(|it| *it == Access::Offline)),
        ("lost_keys", count(|it| *it == Access::Lost)),
        ("unsaved", servers(&|server| is_wiped(server) && !cluster.is_down(server))),
        ("erased", servers(&|server| is_wiped(server) && cluster.is_down(server))),
        ("stopped", servers(&|server| !cluster.is_running(server))),
        ("cut_off", servers(&|server| !cluster.world.is_connected(server, NodeId::server(1)))),
    ]
}

/// Returns the figures of the latest membership change, of the members' loads, of faults and of the key being looked up.
pub(super) fn figures(cluster: &Cluster<'_>, settings: &Settings) -> Map<String, Value> {
    let (table, loads) = (cluster.table, cluster.loads());
    let held = || loads.iter().filter(|load| cluster.members().contains(&load.server)).map(|load| load.held);
    let (keys, members) = (table.keys.len() as u64, (cluster.members().len() as u64).max(1));
    let modulo = cluster.ownership.keys_under_mod_n(cluster.params);
    let receivers = loads.iter().filter(|load| load.gained > 0).map(|load| load.server.to_string());
    let moved_names = table.keys.iter().filter(|key| key.moves() && cluster.has_few_keys());
    let typed = Some(settings.read(setting::LOOK_UP)).filter(|name| !name.is_empty());
    let read = cluster.history.user_read;
    let lookup = typed
        .map(str::to_owned)
        .or(read.map(|read| cluster.params.key_name(read.key)))
        .and_then(|name| cluster.look_up(name));
    let name = |server: Option<NodeId>| Value::from(server.map(|server| server.to_string()));
    let mut figures = Map::new();
    let mut put = |key: &str, value: Value| drop(figures.insert(key.to_owned(), value));
    put("keys", keys.into());
    put("servers", members.into());
    let is_down = |id: &&NodeId| cluster.world.node(**id).is_some_and(|node| node.status == Status::Down);
    put("servers_down", (cluster.members().iter().filter(is_down).count() as u64).into());
    put("virtual_nodes", cluster.params.virtual_nodes.into());
    // A count, so that a text can choose its wording with it.
    put("changes", u64::from(cluster.is_changing() || cluster.has_old_copies()).into());
    put("is_changing", cluster.is_changing().into());
    put("is_partitioned", (!cluster.world.partitions().is_empty()).into());
    put("moved_keys", table.moved().into());
    put("copied_replicas", cluster.copied_replicas().into());
    put("moved_percent", table.moved_percent().into());
    put("moved_names", moved_names.map(|key| cluster.params.key_name(key.key)).collect());
    put("missing_keys", cluster.missing_keys().into());
    put("transferred_keys", cluster.history.transferred_keys.into());
    put("needless_moves", cluster.needless_moves().into());
    put("mod_n_moves", modulo.moved().into());
    put("receivers", receivers.collect());
    put("givers", loads.iter().filter(|load| load.lost > 0).map(|load| load.server.to_string()).collect());
    let left = cluster
        .ownership
        .members_before()
        .iter()
        .filter(|it| !cluster.ownership.members_after().contains(it));
    let heirs = |server: NodeId| table.counts.iter().filter(|((before, _), _)| *before == server).count();
    put("heirs", left.map(|&server| (server.to_string(), Value::from(heirs(server)))).collect());
    let newcomers = loads.iter().filter(|load| u32::from(load.server.number()) > cluster.params.members);
    put("newcomer_keys", newcomers.map(|load| load.gained - load.awaited).sum::<u64>().into());
    let is_added = |server: &NodeId| u32::from(server.number()) > cluster.params.members;
    put("added", cluster.members().iter().copied().filter(is_added).map(|it| it.to_string()).collect());
    let added_loads = loads.iter().filter(|it| is_added(&it.server));
    put("added_keys", added_loads.map(|load| load.assigned).sum::<u64>().into());
    let lost = cluster.lost.iter().take_while(|_| cluster.has_few_keys());
    put("lost_names", lost.map(|&key| cluster.params.key_name(key)).collect());
    let has_lost_key = |server: &NodeId| cluster.lost.iter().any(|&key| cluster.stores(*server, key));
    let holders = cluster.world.servers().map(|node| node.id).filter(has_lost_key);
    put("lost_holders", holders.map(|server| server.to_string()).collect());
    put("kept_keys", (keys - table.moved()).into());
    put("queued", queued_changes(cluster.world).len().into());
    let moved_token = cluster.ownership.moved_token();
    put("mover", name(moved_token.map(|(server, _)| server)));
    put("mover_position", moved_token.map(|(_, hash)| cluster.position_of(hash)).into());
    let (min_share, max_share) = cluster.share_range_percent();
    put("min_share", min_share.min(max_share).into());
    put("max_share", max_share.into());
    put("read_key", read.map(|read| cluster.params.key_name(read.key)).into());
    put("read_pending", read.is_some_and(|read| read.pending_op.is_some()).into());
    put("read_access", read.map(|read| Access::of(cluster, read.key).name()).into());
    put("read_owner", name(read.and_then(|read| cluster.view.owner(read.key))));
    put("read_server", name(read.and_then(|read| read.server)));
    put("read_from_owner", read.is_some_and(|read| read.server == cluster.view.owner(read.key)).into());
    let call = cluster.world.node(NodeId::client(1)).and_then(|node| node.machine()?.as_client()?.call());
    let stale =
        call.and_then(|call| call.target().filter(|it| !cluster.view.read_set(call.key()).contains(it)));
    put("call_key", call.map(|call| cluster.params.key_name(call.key())).into());
    put("call_target", name(call.and_then(Operation::target)));
    put("call_is_stale", stale.is_some().into());
    put("abandoned_key", cluster.history.abandoned_key.map(|key| cluster.params.key_name(key)).into());
    // The run does not record when a key was typed, so only a tapped one is known to be recent.
    put("is_lookup_recent", (read.is_some() && cluster.history.is_read_latest && typed.is_none()).into());
    put("has_typed_key", typed.is_some().into());
    put("lookup_position", lookup.as_ref().map(|lookup| cluster.position_of(lookup.position)).into());
    // A count, so that a text can choose its wording with it.
    put("lookup_passed", u64::from(lookup.as_ref().is_some_and(|it| cluster.is_just_past(it))).into());
    put("lookup_key", lookup.as_ref().map(|lookup| lookup.name.clone()).into());
    put("load", loads.iter().map(|load| (load.server.to_string(), Value::from(load.held))).collect());
    put("min_load", held().min().into());
    put("mean_load", ((keys + members / 2) / members).into());
    put("max_load", held().max().into());
    put("load_spread", held().max().zip(held().min()).map(|(max, min)| max - min).into());
    put("load_bound", cluster.load_bound().into());
    for (key, value) in fault_figures(cluster) {
        put(key, value);
    }
    let access = lookup.as_ref().and_then(|lookup| lookup.key).map(|key| Access::of(cluster, key));
    // With one key typed and another tapped, the run does not record which came last.
    let is_only = read.is_none_or(|read| lookup.as_ref().is_some_and(|it| it.key == Some(read.key)));
    let is_readable = access == Some(Access::Owner) && cluster.is_running(NodeId::client(1));
    put("lookup_succeeds", (is_only && is_readable).into());
    put("lookup_access", access.map(Access::name).into());
    let replica = if let Some(Access::Replica(server)) = access { Some(server.to_string()) } else { None };
    put("lookup_replica", replica.into());
    let mut copies =
        lookup.as_ref().and_then(|it| it.key).map(|key| cluster.replicas(key)).unwrap_or_default();
    copies.retain(|&server| lookup.as_ref().is_some_and(|it| it.owner != server));
    put("lookup_copies", copies.iter().map(NodeId::to_string).collect());
    put("lookup_owner", lookup.map(|lookup| lookup.owner.to_string()).into());
    figures
}
