//! Builds a cluster from the text of a node list or a proxy's config, and computes which keys move between two.
//!
//! Nothing here depends on the command line or does I/O.

use std::collections::{BTreeMap, BTreeSet};

use faultscope_lab::cli_tool::ToolError;
use faultscope_protocol::ring::placement::{
    Algorithm, KETAMA_DIGESTS, MovedKey, Placement, PlacementScheme, SLOTS, moved,
};

use super::input::input_lines;
use crate::setup::clients::plain::{Entry, read_entries};
use crate::setup::clients::rebalance::rebalance;
use crate::setup::clients::{Client, ListError, Options, Pool, Program, Server, detect, read};

/// The owner of a key whose requests go to the servers in turn.
pub(super) const NO_OWNER: &str = "-";

/// How to interpret the file that describes the nodes.
#[derive(Clone, Copy)]
pub(super) enum Format<'a> {
    /// A node list, or Redis's slot table.
    Nodes(PlacementScheme),
    /// A client's server list or config.
    Client(&'static Client, Options<'a>),
}

/// The nodes described by one file.
pub(super) struct Cluster {
    pub(super) placement: Placement,
    /// The client that finds a key's node, unless the placement's own algorithm does.
    pub(super) pool: Option<Pool>,
}

impl Cluster {
    /// Parses the text of a file. `path` only names it in errors.
    pub(super) fn parse(format: Format<'_>, path: &str, text: &str) -> Result<Self, ToolError> {
        // Excel's “CSV (Macintosh)” ends its lines with a carriage return alone.
        let text = &text.replace("\r\n", "\n").replace('\r', "\n");
        // This refuses control characters.
        input_lines(path, text)?;
        let list_error = |ListError { line, reason, .. }| {
            let line = line.map(|line| format!(":{line}")).unwrap_or_default();
            ToolError::Input(format!("{path}{line}: {}", reason.en))
        };
        let (client, options) = match (format, detect(text)) {
            (Format::Client(client, options), _) => (client, options),
            (Format::Nodes(scheme), Some(Program::Redis)) if scheme.algorithm == Algorithm::Slots => {
                (Program::Redis.client(), Options::default())
            }
            (Format::Nodes(_), Some(program)) => {
                let Client { id, title, .. } = program.client();
                return Err(ToolError::Input(format!(
                    "{path}: this is written for {title}; use --client {id}"
                )));
            }
            (Format::Nodes(scheme), None) => {
                let entries = read_entries(text).map_err(list_error)?;
                return Ok(Self { placement: parse_node_list(scheme, path, &entries)?, pool: None });
            }
        };
        let pool = Pool::new(read(client, text, options).map_err(list_error)?);
        Ok(Self { placement: pool.placement.clone(), pool: Some(pool) })
    }

    fn servers(&self) -> impl Iterator<Item = &Server> {
        self.pool.iter().flat_map(|pool| &pool.list.servers)
    }

    /// Returns the cluster that results from changing to the nodes of `later`.
    pub(super) fn change_to(&self, later: Self) -> Self {
        let has_slot_table = later.servers().any(|server| !server.positions.is_empty());
        if self.placement.scheme().algorithm != Algorithm::Slots || has_slot_table {
            return later;
        }
        Self { placement: rebalance(&self.placement, later.placement), pool: None }
    }

    /// Returns the nodes that can own keys, which excludes a disabled server and a master without slots.
    fn active_nodes(&self) -> BTreeSet<&str> {
        let (placement, names) = (&self.placement, self.placement.nodes());
        let indices: BTreeSet<u32> = if placement.scheme().algorithm == Algorithm::Slots {
            (0..SLOTS).filter_map(|slot| placement.owner(slot)).collect()
        } else if placement.points().is_empty() {
            (0..names.len() as u32).collect()
        } else {
            placement.points().iter().map(|point| point.node).collect()
        };
        let names = indices.into_iter().filter_map(|index| names.get(index as usize)).map(String::as_str);
        names.filter(|name| !self.servers().any(|server| server.is_down && server.name == *name)).collect()
    }

    /// Returns the owner of each key, or why the client cannot hash one.
    pub(super) fn owners<'a>(&'a self, keys: &'a [String]) -> Result<Owners<'a>, ToolError> {
        let keys = keys.iter().map(String::as_str);
        let Some(pool) = &self.pool else { return Ok(self.placement.place(keys)) };
        keys.map(|key| match pool.owner(key) {
            Ok(owner) => Ok((key, owner.map_or(NO_OWNER, |server| server.name.as_str()))),
            Err(reason) => Err(ToolError::Input(reason.en)),
        })
        .collect()
    }
}

/// Places the nodes of a list. Unlike a client, an algorithm takes any name as it is written.
fn parse_node_list(scheme: PlacementScheme, path: &str, entries: &[Entry]) -> Result<Placement, ToolError> {
    let mut nodes: Vec<(String, Option<u32>)> = Vec::new();
    for Entry { line, text } in entries {
        let error = |reason: &str| ToolError::Input(format!("{path}:{line}: {reason}"));
        let (name, weight) = parse_node(text).map_err(error)?;
        if nodes.iter().any(|(known, _)| known == name) {
            return Err(error(&format!("duplicate node “{name}”")));
        }
        if weight.is_some() && scheme.algorithm != Algorithm::Ketama {
            let algorithm = scheme.algorithm.name();
            return Err(error(&format!("--algo {algorithm} does not support weights; use --algo ketama")));
        }
        if nodes.first().is_some_and(|(_, first)| first.is_some() != weight.is_some()) {
            return Err(error("give weights for all servers or for none"));
        }
        nodes.push((name.to_owned(), weight));
    }
    if nodes.is_empty() {
        return Err(ToolError::Input(format!("{path}: no nodes found")));
    }
    let weights: Option<Vec<u32>> = nodes.iter().map(|(_, weight)| *weight).collect();
    let names = nodes.into_iter().map(|(name, _)| name);
    Ok(match weights {
        None => Placement::new(scheme, names),
        Some(weights) => Placement::ketama(names.zip(ketama_digests(&weights)).collect()),
    })
}

fn parse_node(entry: &str) -> Result<(&str, Option<u32>), &'static str> {
    let mut tokens = entry.split_whitespace();
    let name = tokens.next().unwrap_or_default();
    if name == "-" || name.contains([',', ';', '"', '\'', '{', '}', '<', '>', '=']) {
        return Err("expected one name per line, optionally followed by a weight");
    }
    if let [_, port, weight] = name.split(':').collect::<Vec<_>>()[..] {
        // Reject twemproxy's `host:port:weight` syntax: hashing the weight as part of the name would change
        // every owner.
        if [port, weight].iter().all(|part| part.parse::<u32>().is_ok()) {
            return Err("separate the weight with a space, as in “10.0.1.1:11211 600”");
        }
    }
    let Some(token) = tokens.next() else { return Ok((name, None)) };
    let token = token.trim_start_matches("weight=");
    let weight = token.parse().ok().filter(|&weight: &u32| weight > 0 && !token.starts_with('+'));
    match (weight, tokens.next()) {
        (Some(weight), None) => Ok((name, Some(weight))),
        _ => Err("invalid weight; expected a single positive integer after the name"),
    }
}

/// Returns each server's digest count by weight, reproducing libketama's `float` and `double` rounding.
fn ketama_digests(weights: &[u32]) -> Vec<u32> {
    let total: u64 = weights.iter().copied().map(u64::from).sum();
    let digests = |weight: &u32| {
        let share = *weight as f32 / total as f32;
        (f64::from(share) * f64::from(KETAMA_DIGESTS) * weights.len() as f64) as f32 as u32
    };
    weights.iter().map(digests).collect()
}

pub(super) type Owners<'a> = BTreeMap<&'a str, &'a str>;

/// What `--then` does to the keys.
pub(super) struct Change<'a> {
    pub(super) after: Owners<'a>,
    pub(super) moved: Vec<MovedKey<&'a str, &'a str>>,
    /// The keys of `moved` whose old and new owner are both active before and after the change.
    pub(super) between_remaining: Vec<&'a str>,
}

impl<'a> Change<'a> {
    pub(super) fn new(
        cluster: &'a Cluster,
        before: &Owners<'a>,
        later: &'a Cluster,
        keys: &'a [String],
    ) -> Result<Self, ToolError> {
        let after = later.owners(keys)?;
        let moved = moved(before, &after);
        let remaining = &cluster.active_nodes() & &later.active_nodes();
        let between_remaining = moved
            .iter()
            .filter(|change| remaining.contains(change.from) && remaining.contains(change.to))
            .map(|change| change.key)
            .collect();
        Ok(Self { after, moved, between_remaining })
    }
}
