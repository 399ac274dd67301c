//! `faultscope ring`: prints the owner of each key, and the keys that move when the node list changes.
//!
//! Input files have one name per line; blank lines and `#` comments are ignored. For `ketama`, a weight may
//! follow a server's name, as in libketama's server lists. With `--as nutcracker`, the file is a nutcracker
//! config or its list of servers. With `--as nginx` or `--as haproxy`, it is that proxy's config, and a key is the
//! string that the proxy hashes. For `slots`, it may be the output of Redis's `CLUSTER NODES`.
//!
//! `mod-n` and `jump` use an integer key as it is, unless `--hashed` is given. They hash any other key with SHA-1.
//!
//! `docs/reference/cli.md` describes the text output, and `docs/reference/json.md` the JSON.

mod haproxy;
mod nginx;
mod nutcracker;
mod redis;

use std::collections::{BTreeMap, BTreeSet};
use std::io::Write;

use faultscope_lab::cli_tool::{Arguments, Host, Tool, unknown_name_message};
use faultscope_lab::prelude::*;
use faultscope_protocol::ring::placement::{
    Algorithm, BalanceStats, KETAMA_DIGESTS, MovedKey, Placement, PlacementScheme, SLOTS, moved,
};

use self::nutcracker::KeyHasher;
use crate::strings;

pub(crate) const TOOL: Tool = Tool {
    name: "ring",
    about: strings::PLACES_KEYS,
    usage: "--algo ring|ketama|jump|rendezvous|bounded-load|slots|mod-n|mod-360|off-by-ring|by-position|unmixed|fixed-total \
           --nodes FILE --keys FILE [--then FILE] [--virtual-nodes N] [--bound PERCENT] [--hashed] \
           [--as nutcracker|nginx|haproxy [--pool NAME]] [--hash NAME] [--hash-tag XY] [--json]",
    run,
};

fn run(args: &[String], host: &mut dyn Host, out: &mut dyn Write) -> Result<(), ToolError> {
    let arguments = Arguments::parse(
        args,
        &[
            "--algo",
            "--nodes",
            "--keys",
            "--then",
            "--virtual-nodes",
            "--bound",
            "--as",
            "--pool",
            "--hash",
            "--hash-tag",
        ],
        &["--hashed", "--json"],
    )?;
    let scheme = parse_scheme(&arguments)?;
    let keys_path = arguments.required("--keys")?;
    let program = parse_program(&arguments, scheme.algorithm)?;
    let mut read_cluster = |path: &str| {
        let text = host.read(path)?;
        let pool = arguments.value("--pool");
        let (placement, hasher) = match program {
            None => return parse_cluster(scheme, path, &text),
            Some(Program::Nutcracker) => return parse_nutcracker(&arguments, path, &text),
            Some(Program::Nginx) => (nginx::parse(path, &text, pool)?, Some(KeyHasher::CRC32)),
            Some(Program::Haproxy) => (haproxy::parse(path, &text, pool)?, None),
        };
        Ok(Cluster { placement, hasher, has_slot_table: false })
    };
    let cluster = read_cluster(arguments.required("--nodes")?)?;
    let later =
        arguments.value("--then").map(read_cluster).transpose()?.map(|later| cluster.change_to(later));
    let keys = read_keys(keys_path, host)?;
    let before = cluster.owners(&keys);
    let change = later.as_ref().map(|later| Change::new(&cluster, &before, later, &keys));
    if arguments.has("--json") {
        write_json(&before, change.as_ref(), out)
    } else {
        write_text(&cluster.placement, &before, change.as_ref(), out)
    }
}

fn parse_scheme(arguments: &Arguments) -> Result<PlacementScheme, ToolError> {
    let name = arguments.required("--algo")?;
    let known: Vec<&str> = Algorithm::ALL.iter().map(|algorithm| algorithm.name()).collect();
    let algorithm = Algorithm::from_name(name)
        .ok_or_else(|| ToolError::Input(unknown_name_message("algorithm", name, &known)))?;
    let inapplicable = |option: &str, owner: Algorithm| {
        let owner = owner.name();
        Err(ToolError::Input(format!(
            "{option} has no effect with --algo {name}; use it with --algo {owner}"
        )))
    };
    let mut scheme =
        PlacementScheme { hashed_keys: arguments.has("--hashed"), ..PlacementScheme::new(algorithm) };
    if scheme.hashed_keys && !matches!(algorithm, Algorithm::ModN | Algorithm::Jump) {
        return Err(ToolError::Input(format!(
            "--hashed has no effect with --algo {name}; use it with --algo mod-n or --algo jump"
        )));
    }
    if let Some(text) = arguments.value("--virtual-nodes") {
        if !algorithm.has_virtual_nodes() {
            return inapplicable("--virtual-nodes", Algorithm::Ring);
        }
        let max = PlacementScheme::MAX_VIRTUAL_NODES;
        let count = text.parse().ok().filter(|count| (1..=max).contains(count));
        let invalid = || ToolError::Input(format!("--virtual-nodes {text}: expected 1..{max}"));
        scheme.virtual_nodes = count.ok_or_else(invalid)?;
    }
    if let Some(text) = arguments.value("--bound") {
        if algorithm != Algorithm::BoundedLoad {
            return inapplicable("--bound", Algorithm::BoundedLoad);
        }
        let percent = text.parse().ok().filter(|percent| (100..=10_000).contains(percent));
        let invalid = || {
            ToolError::Input(format!("--bound {text}: expected 100..10000, as a percentage of the mean load"))
        };
        scheme.bound_percent = percent.ok_or_else(invalid)?;
    }
    Ok(scheme)
}

/// A program whose config describes the nodes.
#[derive(Clone, Copy, PartialEq)]
enum Program {
    Nutcracker,
    Nginx,
    Haproxy,
}

/// Returns the program that `--as` names, after checking the options that depend on it.
fn parse_program(arguments: &Arguments, algorithm: Algorithm) -> Result<Option<Program>, ToolError> {
    let error = |reason: String| Err(ToolError::Input(reason));
    let name = arguments.value("--as");
    let (program, required) = match name {
        None => (None, algorithm),
        Some("nutcracker") => (Some(Program::Nutcracker), Algorithm::Ketama),
        Some("nginx") => (Some(Program::Nginx), Algorithm::Ketama),
        Some("haproxy") => (Some(Program::Haproxy), Algorithm::ByPosition),
        Some(other) => {
            return error(unknown_name_message("program", other, &["nutcracker", "nginx", "haproxy"]));
        }
    };
    let has = |option: &&str| arguments.value(option).is_some();
    match (name, ["--hash", "--hash-tag"].into_iter().find(has)) {
        (Some(name), _) if algorithm != required => {
            error(format!("--as {name} requires --algo {}", required.name()))
        }
        (_, Some(option)) if program != Some(Program::Nutcracker) => {
            error(format!("{option} has no effect without --as nutcracker"))
        }
        (None, _) if has(&"--pool") => error("--pool has no effect without --as".to_owned()),
        (Some(name), _) if has(&"--virtual-nodes") => {
            error(format!("--virtual-nodes has no effect with --as {name}; set the servers' weights"))
        }
        _ => Ok(program),
    }
}

/// Returns the one of a config's named `pools` that `--pool` selects, or the only one. `kind` is the program's word
/// for a pool.
fn select_pool<T>(path: &str, kind: &str, pools: Vec<(&str, T)>, name: Option<&str>) -> Result<T, ToolError> {
    let names: Vec<&str> = pools.iter().map(|(name, _)| *name).collect();
    let is_selected = |known: &str| name.map_or(names.len() == 1, |name| name == known);
    pools.into_iter().find(|(known, _)| is_selected(known)).map(|(_, pool)| pool).ok_or_else(|| {
        let reason = match name {
            _ if names.is_empty() => format!("no {kind} found"),
            Some(name) => unknown_name_message(kind, name, &names),
            None => format!("there are several {kind}s ({}); choose one with --pool", names.join(", ")),
        };
        ToolError::Input(format!("{path}: {reason}"))
    })
}

/// The nodes described by one file.
struct Cluster {
    placement: Placement,
    /// The key hash of nutcracker or nginx, which replaces the algorithm's own.
    hasher: Option<KeyHasher>,
    /// Whether the file assigned the hash slots itself.
    has_slot_table: bool,
}

impl Cluster {
    /// Returns the cluster that results from changing to the nodes of `later`.
    fn change_to(&self, later: Self) -> Self {
        if self.placement.scheme().algorithm != Algorithm::Slots || later.has_slot_table {
            return later;
        }
        Self { placement: redis::rebalance(&self.placement, later.placement), ..later }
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
        indices.into_iter().filter_map(|index| names.get(index as usize)).map(String::as_str).collect()
    }

    /// Returns the owner of each key.
    fn owners<'a>(&'a self, keys: &'a [String]) -> Owners<'a> {
        let (placement, keys) = (&self.placement, keys.iter().map(String::as_str));
        let Some(hasher) = self.hasher else { return placement.place(keys) };
        let owner = |key| placement.nodes().get(placement.owner(u64::from(hasher.hash(key)))? as usize);
        keys.filter_map(|key| Some((key, owner(key)?.as_str()))).collect()
    }
}

/// A non-blank input line, with its `path:line` location for errors.
struct InputLine<'a> {
    text: &'a str,
    location: String,
}

impl<'a> InputLine<'a> {
    fn error(&self, reason: &str) -> ToolError {
        ToolError::Input(format!("{}: {reason}", self.location))
    }

    /// Returns the line of a proxy's config without its `#` comment.
    fn without_comment(&self) -> &'a str {
        self.text.split('#').next().unwrap_or_default()
    }
}

/// Returns the non-blank lines of a file, ignoring a byte order mark and rejecting control characters.
fn input_lines<'a>(path: &str, text: &'a str) -> Result<Vec<InputLine<'a>>, ToolError> {
    let text = text.strip_prefix('\u{feff}').unwrap_or(text);
    let lines = (1..).zip(text.lines().map(str::trim)).filter(|(_, text)| !text.is_empty());
    let lines: Vec<InputLine<'a>> =
        lines.map(|(number, text)| InputLine { text, location: format!("{path}:{number}") }).collect();
    let is_control = |ch: char| ch.is_control() && ch != '\t';
    match lines.iter().find(|line| line.text.contains(is_control)) {
        Some(line) => Err(line.error("unexpected control character; expected one name per line")),
        None => Ok(lines),
    }
}

/// Reads one key per line. Lines that start with `# ` are comments.
fn read_keys(path: &str, host: &mut dyn Host) -> Result<Vec<String>, ToolError> {
    let text = host.read(path)?;
    let mut keys = Vec::new();
    for line in input_lines(path, &text)? {
        if line.text == "#" || line.text.starts_with("# ") {
            continue;
        }
        if line.text.starts_with('#') {
            return Err(line.error("ambiguous “#”; write “\\#” for a key or “# ” for a comment"));
        }
        if line.text.contains('\t') {
            return Err(line.error("unexpected tab; expected one key per line"));
        }
        let key = if line.text.starts_with("\\#") { &line.text[1..] } else { line.text };
        keys.push(key.to_owned());
    }
    if keys.is_empty() { Err(ToolError::Input(format!("{path}: no keys found"))) } else { Ok(keys) }
}

/// Parses a node list or a Redis slot table, ignoring `#` comments.
fn parse_cluster(scheme: PlacementScheme, path: &str, text: &str) -> Result<Cluster, ToolError> {
    let mut lines = input_lines(path, text)?;
    lines.retain(|line| !line.text.starts_with('#'));
    let has_slot_table = lines.first().is_some_and(|line| redis::is_node_line(line.text));
    let wrong_format = |advice: &str| Err(ToolError::Input(format!("{path}: this is {advice}")));
    let placement = match has_slot_table {
        true if scheme.algorithm == Algorithm::Slots => redis::parse_slot_table(path, &lines)?,
        true => return wrong_format("the output of CLUSTER NODES; use --algo slots"),
        false if nginx::is_config(text) => {
            return wrong_format("an nginx config; use --algo ketama --as nginx");
        }
        false if haproxy::is_config(text) => {
            return wrong_format("an HAProxy config; use --algo by-position --as haproxy");
        }
        false if nutcracker::is_config(text) => {
            return wrong_format("a nutcracker config; use --algo ketama --as nutcracker");
        }
        false => parse_node_list(scheme, path, &lines)?,
    };
    Ok(Cluster { placement, hasher: None, has_slot_table })
}

/// Parses a node list in libketama's format: a name and an optional weight per line.
fn parse_node_list(
    scheme: PlacementScheme,
    path: &str,
    lines: &[InputLine<'_>],
) -> Result<Placement, ToolError> {
    let mut nodes: Vec<(String, Option<u32>)> = Vec::new();
    for line in lines {
        let (name, weight) = parse_node(line)?;
        if nodes.iter().any(|(known, _)| known == name) {
            return Err(line.error(&format!("duplicate node “{name}”")));
        }
        if weight.is_some() && scheme.algorithm != Algorithm::Ketama {
            let algorithm = scheme.algorithm.name();
            return Err(
                line.error(&format!("--algo {algorithm} does not support weights; use --algo ketama"))
            );
        }
        if nodes.first().is_some_and(|(_, first)| first.is_some() != weight.is_some()) {
            return Err(line.error("give weights for all servers or for none"));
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

/// Parses a nutcracker config, or the entries of its `servers:` section.
fn parse_nutcracker(arguments: &Arguments, path: &str, text: &str) -> Result<Cluster, ToolError> {
    let error = |reason: String| ToolError::Input(format!("{path}: {reason}"));
    let [pool, hash, tag] = ["--pool", "--hash", "--hash-tag"].map(|name| arguments.value(name));
    let (servers, hasher) = match nutcracker::is_config(text) {
        true if hash.or(tag).is_some() => {
            return Err(error("the pool sets its own hash and hash tag; omit --hash and --hash-tag".into()));
        }
        true => nutcracker::parse_pool(text, pool).map_err(error)?,
        false if pool.is_some() => return Err(error("--pool has no effect with a list of servers".into())),
        false => {
            let hasher = KeyHasher::new(hash, tag).map_err(ToolError::Input)?;
            let lines = input_lines(path, text)?.into_iter().filter(|line| !line.text.starts_with('#'));
            let servers = lines.map(|line| {
                nutcracker::parse_server(line.text).ok_or_else(|| line.error(nutcracker::EXPECTED_SERVER))
            });
            (servers.collect::<Result<_, _>>()?, hasher)
        }
    };
    let mut names = BTreeSet::new();
    if let Some(server) = servers.iter().find(|server| !names.insert(&server.name)) {
        return Err(error(format!("duplicate node “{}”", server.name)));
    }
    if servers.is_empty() {
        return Err(error("no nodes found".into()));
    }
    Ok(Cluster { placement: nutcracker::placement(servers), hasher: Some(hasher), has_slot_table: false })
}

fn parse_node<'a>(line: &InputLine<'a>) -> Result<(&'a str, Option<u32>), ToolError> {
    let mut tokens = line.text.split_whitespace();
    let name = tokens.next().unwrap_or_default();
    if name == "-" || name.contains([',', ';', '"', '\'', '{', '}', '<', '>', '=']) {
        return Err(line.error("expected one name per line, optionally followed by a weight"));
    }
    if let [_, port, weight] = name.split(':').collect::<Vec<_>>()[..] {
        // Reject twemproxy's `host:port:weight` syntax: hashing the weight as part of the name would change
        // every owner.
        if [port, weight].iter().all(|part| part.parse::<u32>().is_ok()) {
            return Err(line.error("separate the weight with a space, as in “10.0.1.1:11211 600”"));
        }
    }
    let Some(token) = tokens.next() else { return Ok((name, None)) };
    let weight = token.parse().ok().filter(|&weight: &u32| weight > 0 && !token.starts_with('+'));
    match (weight, tokens.next()) {
        (Some(weight), None) => Ok((name, Some(weight))),
        _ => Err(line.error("invalid weight; expected a single positive integer after the name")),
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

type Owners<'a> = BTreeMap<&'a str, &'a str>;

/// What `--then` does to the keys.
struct Change<'a> {
    after: Owners<'a>,
    moved: Vec<MovedKey<&'a str, &'a str>>,
    /// The keys of `moved` whose old and new owner are both active before and after the change.
    between_remaining: Vec<&'a str>,
}

impl<'a> Change<'a> {
    fn new(cluster: &'a Cluster, before: &Owners<'a>, later: &'a Cluster, keys: &'a [String]) -> Self {
        let after = later.owners(keys);
        let moved = moved(before, &after);
        let remaining = &cluster.active_nodes() & &later.active_nodes();
        let between_remaining = moved
            .iter()
            .filter(|change| remaining.contains(change.from) && remaining.contains(change.to))
            .map(|change| change.key)
            .collect();
        Self { after, moved, between_remaining }
    }
}

fn write_json(
    before: &Owners<'_>,
    change: Option<&Change<'_>>,
    out: &mut dyn Write,
) -> Result<(), ToolError> {
    let owners = |owners: &Owners<'_>| -> Value {
        owners.iter().map(|(key, node)| ((*key).to_owned(), Value::from(*node))).collect::<Map<_, _>>().into()
    };
    let mut output = Map::new();
    output.insert("owner".into(), owners(before));
    if let Some(Change { after, moved, between_remaining }) = change {
        let changes: Map<String, Value> = moved
            .iter()
            .map(|&MovedKey { key, from, to }| (key.to_owned(), json!({"from": from, "to": to})))
            .collect();
        output.insert("then".into(), owners(after));
        output.insert("moved".into(), changes.into());
        output.insert(
            "moved_between_remaining".into(),
            json!({"count": between_remaining.len(), "keys": between_remaining}),
        );
    }
    Ok(writeln!(out, "{}", Value::Object(output))?)
}

fn write_text(
    placement: &Placement,
    before: &Owners<'_>,
    change: Option<&Change<'_>>,
    out: &mut dyn Write,
) -> Result<(), ToolError> {
    for (key, node) in before {
        match change.and_then(|change| change.after.get(key)) {
            None => writeln!(out, "{key}\t{node}")?,
            Some(later) => writeln!(out, "{key}\t{node}\t{later}")?,
        }
    }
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
