//! The diagram's figures as JSON, which lessons quote as `{run.KEY}`.

use faultscope_lab::prelude::*;
use faultscope_protocol::ring::key_name;

use super::cluster::Cluster;
use crate::strings::setting;

/// Returns the figures of the latest membership change, of the members' loads and of the key being looked up.
pub(super) fn figures(cluster: &Cluster<'_>, settings: &Settings) -> Map<String, Value> {
    let (table, loads) = (cluster.table, cluster.loads());
    let held = || loads.iter().filter(|load| cluster.members().contains(&load.server)).map(|load| load.held);
    let (keys, members) = (table.keys.len() as u64, (cluster.members().len() as u64).max(1));
    let modulo = cluster.ownership.keys_under_mod_n(cluster.params);
    let receivers = loads.iter().filter(|load| load.gained > 0).map(|load| load.server.to_string());
    let moved_names = table.keys.iter().filter(|key| key.moves() && cluster.has_few_keys());
    let typed = Some(settings.read(setting::LOOK_UP)).filter(|name| !name.is_empty());
    let lookup = typed.and_then(|name| cluster.look_up(name.to_owned()));
    let mut figures = Map::new();
    let mut put = |key: &str, value: Value| drop(figures.insert(key.to_owned(), value));
    put("keys", keys.into());
    put("servers", members.into());
    let is_down = |id: &&NodeId| cluster.world.node(**id).is_some_and(|node| node.status == Status::Down);
    put("servers_down", (cluster.members().iter().filter(is_down).count() as u64).into());
    put("virtual_nodes", cluster.params.virtual_nodes.into());
    // A count, so that a text can choose its wording with it.
    put("changes", u64::from(cluster.is_changing() || cluster.has_old_copies()).into());
    put("moved_keys", table.moved().into());
    put("moved_percent", table.moved_percent().into());
    put("moved_names", moved_names.map(|key| key_name(key.key)).collect());
    put("missing_keys", cluster.missing_keys().into());
    put("needless_moves", cluster.needless_moves().into());
    put("mod_n_moves", modulo.moved().into());
    put("receivers", receivers.collect());
    put("load", loads.iter().map(|load| (load.server.to_string(), Value::from(load.held))).collect());
    put("min_load", held().min().into());
    put("mean_load", ((keys + members / 2) / members).into());
    put("max_load", held().max().into());
    put("load_bound", cluster.load_bound().into());
    put("lookup_owner", lookup.map(|lookup| lookup.owner.to_string()).into());
    figures
}
