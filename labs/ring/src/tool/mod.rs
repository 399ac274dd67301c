//! `faultscope tool ring`: prints the owner of each key, and the keys that move when the node list changes.
//!
//! Input files have one name per line; blank lines and `#` comments are ignored. For `ketama`, a weight may
//! follow a server's name, as in libketama's server lists, and a node list may be a spreadsheet's table.
//! For `slots`, the file may be the output of `CLUSTER NODES`.
//!
//! With `--client` or `--as`, the list or config is read and the keys are placed by `setup::clients`, as in the page.
//!
//! `mod-n` and `jump` use an integer key as it is, unless `--hashed` is given. They hash any other key with SHA-1.
//!
//! `docs/reference/cli.md` describes the text output, and `docs/reference/json.md` the JSON.

mod cluster;
mod input;

use std::io::Write;

use faultscope_lab::cli_tool::{Host, Tool, ToolArguments, one_of};
use faultscope_lab::prelude::*;
use faultscope_protocol::ring::placement::{Algorithm, BalanceStats, MovedKey, Placement, PlacementScheme};

use self::cluster::{Change, Cluster, Format, NO_OWNER, Owners};
use crate::setup::clients::{CLIENTS, Client, Options, Pool, Program};
use crate::strings;

pub(super) const TOOL: Tool = Tool::new::<Arguments>("ring", strings::PLACES_KEYS);

/// A value of `--as`, its program, and the only `--algo` that may go with it.
type Proxy = (&'static str, Program, Algorithm);

const PROXIES: [Proxy; 3] = [
    ("nutcracker", Program::Twemproxy, Algorithm::Ketama),
    ("nginx", Program::Nginx, Algorithm::Ketama),
    ("haproxy", Program::Haproxy, Algorithm::ByPosition),
];

#[derive(clap::Args)]
struct Arguments {
    /// Placement algorithm.
    #[arg(long, value_name = "NAME", value_parser = one_of(Algorithm::ALL, Algorithm::name))]
    #[arg(required_unless_present_any = ["client", "program"])]
    algo: Option<Algorithm>,
    /// Place keys exactly as this client does, instead of by --algo.
    #[arg(long, value_name = "ID", value_parser = one_of(&CLIENTS, |client| client.id))]
    #[arg(conflicts_with_all = ["algo", "virtual_nodes", "bound", "hashed", "program", "hash", "hash_tag"])]
    client: Option<&'static Client>,
    /// File with one node per line, or the config of the program that --client or --as names.
    #[arg(long, value_name = "FILE")]
    nodes: String,
    /// File with one key per line.
    #[arg(long, value_name = "FILE")]
    keys: String,
    /// File with the nodes after a change. The keys that move are reported.
    #[arg(long, value_name = "FILE")]
    then: Option<String>,
    /// Points on the ring for each node.
    #[arg(long, value_name = "N", allow_negative_numbers = true)]
    #[arg(value_parser = clap::value_parser!(u32).range(1..=i64::from(PlacementScheme::MAX_VIRTUAL_NODES)))]
    virtual_nodes: Option<u32>,
    /// Highest load that bounded-load allows, as a percentage of the mean.
    #[arg(long, value_name = "PERCENT", allow_negative_numbers = true)]
    #[arg(value_parser = clap::value_parser!(u32).range(100..=10_000))]
    bound: Option<u32>,
    /// Hash integer keys too, which mod-n and jump otherwise use as they are.
    #[arg(long)]
    hashed: bool,
    /// Read the nodes from this program's config, and place keys exactly as it does.
    #[arg(long = "as", value_parser = one_of(PROXIES, |proxy| proxy.0))]
    program: Option<Proxy>,
    /// Pool, upstream block, backend or datacenter to use if the config has several.
    #[arg(long, value_name = "NAME")]
    pool: Option<String>,
    /// Key hash for a list of nutcracker's servers.
    #[arg(long, value_name = "NAME")]
    hash: Option<String>,
    /// The two characters around the hashed part of a key, for a list of nutcracker's servers.
    #[arg(long, value_name = "XY", allow_hyphen_values = true)]
    hash_tag: Option<String>,
    /// Output JSON.
    #[arg(long)]
    json: bool,
}

impl ToolArguments for Arguments {
    fn run(self, host: &mut dyn Host, out: &mut dyn Write) -> Result<(), ToolError> {
        let format = self.format().map_err(ToolError::Input)?;
        let mut read_cluster = |path: &str| Cluster::parse(format, path, &host.read(path)?);
        let cluster = read_cluster(&self.nodes)?;
        let later = self.then.as_deref().map(read_cluster).transpose()?.map(|later| cluster.change_to(later));
        let keys = input::parse_keys(&self.keys, &host.read(&self.keys)?)?;
        let before = cluster.owners(&keys)?;
        let change = later.as_ref().map(|later| Change::new(&cluster, &before, later, &keys)).transpose()?;
        let mut note = attribution(format, &cluster);
        let remarks = describe(&cluster, &before, &keys[0]);
        if !remarks.is_empty() {
            note += &format!(". {}", remarks.join(" "));
        }
        if let Some((later, change)) = later.as_ref().zip(change.as_ref()) {
            for remark in describe(later, &change.after, &keys[0]).iter().filter(|it| !remarks.contains(it)) {
                note += &format!(" After the change: {remark}");
            }
        }
        if self.json {
            write_json(&before, change.as_ref(), &note, out)
        } else {
            write_text(&cluster.placement, &before, change.as_ref(), &note, out)
        }
    }
}

impl Arguments {
    /// Returns the placement scheme, after checking the options that depend on `--algo`.
    fn scheme(&self, algorithm: Algorithm) -> Result<PlacementScheme, String> {
        let inapplicable = |option: &str, algorithms: &str| {
            Err(format!(
                "{option} has no effect with --algo {}; use it with --algo {algorithms}",
                algorithm.name()
            ))
        };
        if self.hashed && !matches!(algorithm, Algorithm::ModN | Algorithm::Jump) {
            return inapplicable("--hashed", "mod-n or --algo jump");
        }
        if self.virtual_nodes.is_some() && !algorithm.has_virtual_nodes() {
            return inapplicable("--virtual-nodes", Algorithm::Ring.name());
        }
        if self.bound.is_some() && algorithm != Algorithm::BoundedLoad {
            return inapplicable("--bound", Algorithm::BoundedLoad.name());
        }
        let default = PlacementScheme::new(algorithm);
        Ok(PlacementScheme {
            hashed_keys: self.hashed,
            virtual_nodes: self.virtual_nodes.unwrap_or(default.virtual_nodes),
            bound_percent: self.bound.unwrap_or(default.bound_percent),
            ..default
        })
    }

    /// Returns the format of the node files, after checking the options that depend on `--as`.
    fn format(&self) -> Result<Format<'_>, String> {
        let [pool, hash, tag] = [&self.pool, &self.hash, &self.hash_tag].map(Option::as_deref);
        let options = Options { pool, hash, tag };
        if let Some(client) = self.client {
            return Ok(Format::Client(client, options));
        }
        let algorithm = self.algo.or(self.program.map(|proxy| proxy.2)).ok_or("give --algo or --client")?;
        let scheme = self.scheme(algorithm)?;
        let hash_option = hash.map(|_| "--hash").or(tag.map(|_| "--hash-tag"));
        match (self.program, hash_option) {
            (Some((name, _, own)), _) if algorithm != own => {
                Err(format!("--as {name} requires --algo {}", own.name()))
            }
            (proxy, Some(option)) if proxy.is_none_or(|it| it.1 != Program::Twemproxy) => {
                Err(format!("{option} has no effect without --as nutcracker"))
            }
            (None, _) if pool.is_some() => Err("--pool has no effect without --as or --client".to_owned()),
            (Some((name, ..)), _) if self.virtual_nodes.is_some() => {
                Err(format!("--virtual-nodes has no effect with --as {name}; set the servers' weights"))
            }
            (None, _) => Ok(Format::Nodes(scheme)),
            (Some((_, program, _)), _) => Ok(Format::Client(program.client(), options)),
        }
    }
}

/// Returns sentences on what a client has hashed, with `key` as the example, and on the limits of its `owners`.
fn describe(cluster: &Cluster, owners: &Owners<'_>, key: &str) -> Vec<String> {
    let Some(pool) = &cluster.pool else { return Vec::new() };
    let texts = [pool.describe_key(key), pool.describe_servers()]
        .into_iter()
        .flatten()
        .chain(pool.list.notes.clone());
    let count = owners.values().filter(|&&owner| owner == NO_OWNER).count();
    let unowned =
        format!("{count} of {} keys have no fixed owner, and go to the servers in turn.", owners.len());
    texts.map(|text| text.en).chain((count > 0).then_some(unowned)).collect()
}

/// Says whose owners the output has, since clients that name the same algorithm often disagree.
fn attribution(format: Format<'_>, cluster: &Cluster) -> String {
    let source = match format {
        Format::Client(client, _) => client.title,
        Format::Nodes(scheme) => match scheme.algorithm {
            Algorithm::Ketama => "libketama",
            Algorithm::Slots => "Redis Cluster",
            _ => "Faultscope's own implementation",
        },
    };
    let caveat = match format {
        Format::Nodes(scheme) if scheme.algorithm != Algorithm::Slots => {
            "; most clients differ, so name yours with --client"
        }
        _ if cluster.pool.as_ref().is_some_and(Pool::ignores_weights) => ", which ignores weights",
        _ => "",
    };
    format!("owners as chosen by {source}{caveat}")
}

fn write_json(
    before: &Owners<'_>,
    change: Option<&Change<'_>>,
    note: &str,
    out: &mut dyn Write,
) -> Result<(), ToolError> {
    let name = |node: &str| if node == NO_OWNER { Value::Null } else { node.into() };
    let owners = |owners: &Owners<'_>| -> Value {
        owners.iter().map(|(key, node)| ((*key).to_owned(), name(node))).collect::<Map<_, _>>().into()
    };
    let mut output = Map::new();
    output.insert("owner".into(), owners(before));
    if let Some(Change { after, moved, between_remaining }) = change {
        let changes: Map<String, Value> = moved
            .iter()
            .map(|&MovedKey { key, from, to }| (key.to_owned(), json!({"from": name(from), "to": name(to)})))
            .collect();
        output.insert("then".into(), owners(after));
        output.insert("moved".into(), changes.into());
        output.insert(
            "moved_between_remaining".into(),
            json!({"count": between_remaining.len(), "keys": between_remaining}),
        );
    }
    output.insert("note".into(), note.into());
    Ok(writeln!(out, "{}", Value::Object(output))?)
}

/// Puts an apostrophe before a key or name that a spreadsheet would read as a formula or as the start of a quotation
/// (OWASP, "CSV Injection"). A negative integer is neither.
fn text_cell(text: &str) -> String {
    let is_negative = text.strip_prefix('-').is_some_and(|rest| rest.bytes().all(|it| it.is_ascii_digit()));
    let is_text = is_negative || !text.starts_with(|ch| "=+-@＝＋－＠\"".contains(ch));
    if is_text { text.to_owned() } else { format!("'{text}") }
}

fn write_text(
    placement: &Placement,
    before: &Owners<'_>,
    change: Option<&Change<'_>>,
    note: &str,
    out: &mut dyn Write,
) -> Result<(), ToolError> {
    for (key, node) in before {
        let mut cells = vec![text_cell(key), text_cell(node)];
        cells.extend(change.and_then(|change| change.after.get(key)).map(|later| text_cell(later)));
        writeln!(out, "{}", cells.join("\t"))?;
    }
    writeln!(out, "# {note}")?;
    let loads = placement.loads(before);
    for (node, load) in placement.nodes().iter().zip(&loads) {
        writeln!(out, "# {node}: {load} keys")?;
    }
    let balance = BalanceStats::from_loads(&loads);
    writeln!(
        out,
        "# max/mean load {}.{:03}, coefficient of variation {}.{:03}",
        balance.max_to_mean_ppm / 1_000_000,
        balance.max_to_mean_ppm % 1_000_000 / 1000,
        balance.variation_ppm / 1_000_000,
        balance.variation_ppm % 1_000_000 / 1000
    )?;
    if let Some(change) = change {
        writeln!(out, "# {} keys moved between nodes that stay", change.between_remaining.len())?;
        writeln!(out, "# {} of {} keys moved", change.moved.len(), before.len())?;
    }
    Ok(())
}
