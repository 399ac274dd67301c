//! `faultscope ring`: prints the owner of each key, and the keys that move when the node list changes.
//!
//! Input files have one name per line; blank lines and `#` comments are ignored. For `ketama`, a weight may
//! follow a server's name, as in libketama's server lists. With `--as nutcracker`, the file is a nutcracker
//! config or its list of servers. For `slots`, it may be the output of Redis's `CLUSTER NODES`.
//!
//! JSON output is `{"owner": {key: node}}`. `--then` adds `"then": {key: node}` and
//! `"moved": {key: {"from": node, "to": node}}`.

mod nutcracker;
mod redis;

use std::collections::{BTreeMap, BTreeSet};
use std::io::Write;

use faultscope_framework::lab::cli_tool::{Arguments, ReadFile, Tool, ToolError, unknown_name_message};
use faultscope_protocol::ring::placement::{
    Algorithm, BalanceStats, KETAMA_DIGESTS, MovedKey, Placement, PlacementScheme, moved,
};
use serde_json::{Map, Value, json};

use self::nutcracker::KeyHasher;
use crate::ring::strings;

pub(in crate::ring) const TOOL: Tool = Tool {
    name: "ring",
    about: strings::PLACES_KEYS,
    usage: "--algo ring|ketama|jump|rendezvous|bounded-load|slots|mod-n|mod-360|off-by-ring|by-position|unmixed \
           --nodes FILE --keys FILE [--then FILE] [--virtual-nodes N] [--bound PERCENT] [--hashed] \
           [--as nutcracker [--pool NAME] [--hash NAME] [--hash-tag XY]] [--json]",
    run,
};

fn run(args: &[String], read: &mut ReadFile<'_>, out: &mut dyn Write) -> Result<(), ToolError> {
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
    let is_nutcracker = is_nutcracker(&arguments, scheme.algorithm)?;
    let mut read_cluster = |path: &str| {
        let text = read(path)?;
        if is_nutcracker {
            parse_nutcracker(&arguments, path, &text)
        } else {
            parse_cluster(scheme, path, &text)
        }
    };
    let cluster = read_cluster(arguments.required("--nodes")?)?;
    let later =
        arguments.value("--then").map(read_cluster).transpose()?.map(|later| cluster.change_to(later));
    let keys = read_keys(keys_path, read)?;
    let before = cluster.owners(&keys);
    let after = later.as_ref().map(|later| later.owners(&keys));
    if arguments.has("--json") {
        write_json(&before, after.as_ref(), out)
    } else {
        write_text(&cluster.placement, &before, after.as_ref(), out)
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
    if scheme.hashed_keys && algorithm != Algorithm::ModN {
        return inapplicable("--hashed", Algorithm::ModN);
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

/// Returns whether `--as nutcracker` was given, after checking the options that depend on it.
fn is_nutcracker(arguments: &Arguments, algorithm: Algorithm) -> Result<bool, ToolError> {
    let option = ["--pool", "--hash", "--hash-tag"].into_iter().find(|name| arguments.value(name).is_some());
    Err(ToolError::Input(match (arguments.value("--as"), option) {
        (None, None) => return Ok(false),
        (None, Some(option)) => format!("{option} has no effect without --as nutcracker"),
        (Some("nutcracker"), _) if algorithm == Algorithm::Ketama => return Ok(true),
        (Some("nutcracker"), _) => "--as nutcracker requires --algo ketama".to_owned(),
        (Some(other), _) => unknown_name_message("program", other, &["nutcracker"]),
    }))
}

/// The nodes described by one file.
struct Cluster {
    placement: Placement,
    /// The key hash of a nutcracker pool, which replaces the algorithm's own.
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

impl InputLine<'_> {
    fn error(&self, reason: &str) -> ToolError {
        ToolError::Input(format!("{}: {reason}", self.location))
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
fn read_keys(path: &str, read: &mut ReadFile<'_>) -> Result<Vec<String>, ToolError> {
    let text = read(path)?;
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
    if name == "-" || name.contains([',', ';', '"', '\'', '{', '}', '<', '>']) {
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

fn write_json(before: &Owners<'_>, after: Option<&Owners<'_>>, out: &mut dyn Write) -> Result<(), ToolError> {
    let owners = |owners: &Owners<'_>| -> Value {
        owners.iter().map(|(key, node)| ((*key).to_owned(), Value::from(*node))).collect::<Map<_, _>>().into()
    };
    let mut output = Map::new();
    output.insert("owner".into(), owners(before));
    if let Some(after) = after {
        let changes: Map<String, Value> = moved(before, after)
            .into_iter()
            .map(|MovedKey { key, from, to }| (key.to_owned(), json!({"from": from, "to": to})))
            .collect();
        output.insert("then".into(), owners(after));
        output.insert("moved".into(), changes.into());
    }
    Ok(writeln!(out, "{}", Value::Object(output))?)
}

fn write_text(
    placement: &Placement,
    before: &Owners<'_>,
    after: Option<&Owners<'_>>,
    out: &mut dyn Write,
) -> Result<(), ToolError> {
    for (key, node) in before {
        match after.and_then(|after| after.get(key)) {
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
    if let Some(after) = after {
        writeln!(out, "# {} of {} keys moved", moved(before, after).len(), before.len())?;
    }
    Ok(())
}

#[cfg(test)]
mod tests {
    use super::*;

    fn run_tool(args: &str, files: &[(&str, &str)]) -> Result<String, String> {
        let args: Vec<String> = args.split_whitespace().map(str::to_owned).collect();
        let mut read = |path: &str| {
            let found = files.iter().find(|(name, _)| *name == path);
            found
                .map(|(_, text)| (*text).to_owned())
                .ok_or_else(|| ToolError::Input(format!("{path}: not found")))
        };
        let mut out = Vec::new();
        match run(&args, &mut read, &mut out) {
            Ok(()) => Ok(String::from_utf8(out).expect("text")),
            Err(ToolError::Input(line)) => Err(line),
            Err(ToolError::Output(error)) => panic!("{error}"),
        }
    }

    const NODES: (&str, &str) = ("nodes", "a\nb\r\n\nc\n");
    const MORE: (&str, &str) = ("more", "a\nb\nc\nd\n");
    const KEYS: (&str, &str) = ("keys", "0\n1\n2\n3\n4\n5\n");

    #[test]
    fn mod_n_places_keys_in_list_order() {
        let output = run_tool("--algo mod-n --nodes nodes --keys=keys --json", &[NODES, KEYS]);
        let expected = r#"{"owner":{"0":"a","1":"b","2":"c","3":"a","4":"b","5":"c"}}"#;
        assert_eq!(output.as_deref().map(str::trim), Ok(expected));
    }

    #[test]
    fn keys_move_only_to_the_new_node() {
        let keys: String = (0..500).map(|key| format!("key-{key}\n")).collect();
        let files = [NODES, MORE, ("keys", keys.as_str())];
        for algorithm in ["ring", "ketama", "jump", "rendezvous"] {
            let result =
                run_tool(&format!("--algo {algorithm} --nodes nodes --keys keys --then more --json"), &files);
            let output: Value =
                serde_json::from_str(&result.expect("the tool should succeed")).expect("JSON");
            let moved = output["moved"].as_object().expect("the field should be an object");
            assert!(!moved.is_empty() && moved.len() < 300, "{algorithm}: {}", moved.len());
            assert!(moved.values().all(|change| change["to"] == "d"), "{algorithm}");
            assert!(moved.iter().all(|(key, change)| output["owner"][key] == change["from"]), "{algorithm}");
        }
    }

    #[test]
    fn text_output_reports_moves() {
        let output = run_tool("--algo mod-n --nodes nodes --keys keys --then more", &[NODES, MORE, KEYS]);
        let output = output.expect("the tool should succeed");
        assert!(output.contains("3\ta\td\n") && output.ends_with("# 3 of 6 keys moved\n"), "{output}");
    }

    /// The expected owners were recorded from libketama.
    #[test]
    fn weighted_owners_match_libketama() {
        let servers = "\u{feff}#------ Server -------\t-Mem-#\r\n#255.255.255.255:65535\t66666#\n10.0.1.1:11211\t600\n\
            10.0.1.2:11211\t300\n10.0.1.3:11211\t200\n10.0.1.4:11211\t350\n10.0.1.5:11211\t1000\n\
            10.0.1.6:11211\t800\n10.0.1.7:11211  950\n10.0.1.8:11211\t100\n";
        let owners =
            [(0, 1), (1, 7), (2, 1), (3, 5), (4, 6), (5, 7), (6, 3), (7, 7), (8, 7), (9, 5), (999, 7)];
        let keys: String = owners.iter().map(|(key, _)| format!("user:{key}\n")).collect();
        let output =
            run_tool("--algo ketama --nodes servers --keys keys", &[("servers", servers), ("keys", &keys)]);
        let output = output.expect("the tool should succeed");
        for (key, owner) in owners {
            assert!(output.contains(&format!("user:{key}\t10.0.1.{owner}:11211\n")), "{key}: {output}");
        }
        assert!(!output.contains("Server") && !output.contains("255"), "{output}");
    }

    /// The expected owners were recorded from nutcracker 0.5.0 with self-identifying servers.
    #[test]
    fn owners_match_nutcracker() {
        let keys = [
            "user:0", "user:1", "user:2", "user:3", "user:4", "user:5", "user:6", "user:7", "alpha", "键",
            "Zürich",
        ];
        let even = "- 127.0.0.1:11211:1\n- 127.0.0.2:11211:1\n- 127.0.0.3:22122:1\n- 127.0.0.4:22122:1\n";
        let weighted =
            "127.0.0.1:11211:600\n127.0.0.2:11211:300\n127.0.0.3:22122:200\n127.0.0.4:22122:1000\n";
        for (servers, hash, owners) in [
            (even, "md5", [1, 1, 1, 2, 2, 1, 2, 3, 2, 1, 3]),
            (even, "fnv1a_64", [3, 3, 3, 3, 3, 3, 3, 3, 1, 4, 4]),
            (even, "fnv1_64", [3, 3, 3, 3, 3, 3, 3, 3, 2, 1, 3]),
            (even, "fnv1a_32", [1, 4, 1, 4, 1, 3, 1, 2, 4, 3, 1]),
            (even, "fnv1_32", [1, 1, 1, 1, 1, 1, 1, 1, 2, 4, 3]),
            (even, "crc32", [1; 11]),
            (even, "crc32a", [3, 1, 3, 4, 2, 3, 3, 2, 4, 3, 3]),
            (weighted, "md5", [1, 4, 1, 4, 1, 1, 2, 4, 4, 1, 4]),
            (weighted, "fnv1a_64", [4, 4, 4, 4, 4, 4, 4, 4, 1, 4, 4]),
            (weighted, "fnv1a_32", [4, 4, 1, 4, 4, 3, 1, 2, 4, 2, 1]),
            (weighted, "crc32a", [4, 1, 4, 4, 2, 3, 4, 2, 4, 3, 3]),
        ] {
            let args = format!("--algo ketama --as nutcracker --hash {hash} --nodes nodes --keys keys");
            let output = run_tool(&args, &[("nodes", servers), ("keys", &keys.join("\n"))])
                .expect("the tool should succeed");
            for (key, owner) in keys.iter().zip(owners) {
                let line = format!("{key}\t127.0.0.{owner}:");
                assert!(output.lines().any(|it| it.starts_with(&line)), "{hash} {line}: {output}");
            }
        }
        // The default hash does not mix: of 1,000 numbered keys, one server gets half and another none.
        let numbered: Vec<String> = (0..1000).map(|key| format!("key-{key}")).collect();
        let files = [("nodes", even), ("keys", &numbered.join("\n"))];
        let output = run_tool("--algo ketama --as nutcracker --nodes nodes --keys keys", &files)
            .expect("the tool should succeed");
        for line in ["1:11211: 130", "2:11211: 360", "3:22122: 510", "4:22122: 0"] {
            assert!(output.contains(&format!("# 127.0.0.{line} keys")), "{line}: {output}");
        }
    }

    /// The output of `CLUSTER NODES` after Redis 7.0.15 rebalanced from three masters to four.
    const CLUSTER_NODES: &str = "\
11d6a9787e67a0e6010e4cb3dc598d56e99e9d37 127.0.0.1:17302@27302 master - 0 1798191385531 2 connected 6827-10922
cf79ab87f20c4504d8f7b649c6124723c41ac839 127.0.0.1:17303@27303 master - 0 1798191387566 3 connected 12288-16383
1173029ae995d1cfdeae2e061353e0a6f238c779 127.0.0.1:17304@27304 master - 0 1798191386549 4 connected 0-1364 5461-6826 10923-12287
7820bbbff44f6c9c4ca13fa0cc0638ffb4254a65 127.0.0.1:17301@27301 myself,master - 0 1798191385000 1 connected 1365-5460
";

    fn redis_nodes(numbers: &[u32]) -> String {
        numbers.iter().map(|number| format!("127.0.0.1:1730{number}\n")).collect()
    }

    /// Returns the last digit of each key's owner in `column`, where 1 is before the change and 2 after it.
    fn owner_digits(args: &str, files: &[(&str, &str)], keys: &[&str], column: usize) -> String {
        let list = keys.join("\n");
        let output = run_tool(&format!("{args} --keys keys"), &[files, &[("keys", &list)]].concat())
            .expect("the tool should succeed");
        let rows: Vec<Vec<&str>> = output.lines().map(|line| line.split('\t').collect()).collect();
        keys.iter().filter_map(|key| rows.iter().find(|row| row[0] == *key)?[column].chars().last()).collect()
    }

    /// The expected owners were recorded from Redis 7.0.15.
    #[test]
    fn slot_owners_match_redis() {
        let (three, four) = (redis_nodes(&[1, 2, 3]), redis_nodes(&[1, 2, 3, 4]));
        let extra = format!(
            "{CLUSTER_NODES}{} 10.0.0.9:1@2 slave - 0 0 1 connected\nvars currentEpoch 4",
            "a".repeat(40)
        )
        .replace("6827-10922", "6827-10921 10922 [7000->-cf79]");
        let files = [("three", &*three), ("four", &four), ("table", CLUSTER_NODES), ("extra", &extra)];
        let keys = ["user:0", "user:1", "user:12", "user:13", "user:16", "user:17"];
        for (args, column, owners) in [
            ("three", 1, "321111"),
            ("three --then four", 2, "324141"),
            ("three --then table", 2, "324141"),
            ("table", 1, "324141"),
            ("extra --then four", 2, "324141"),
        ] {
            assert_eq!(
                owner_digits(&format!("--algo slots --nodes {args}"), &files, &keys, column),
                owners,
                "{args}"
            );
        }
        let tagged = [
            "a{}b}",
            "cart{}{42}",
            "two words",
            "x{a}{b}",
            "{user:7}:cart",
            "{{deep}}",
            "{}",
            "{}x}",
            "{}{x}",
            "订单{42}",
        ];
        assert_eq!(owner_digits("--algo slots --nodes three", &files, &tagged, 1), "3213123212");
    }

    const POOL: &str = "pool:\n  listen: 127.0.0.1:17320\n  hash: fnv1a_64\n  hash_tag: \"{}\"\n  \
        distribution: ketama\n  redis: true\n  servers:\n";

    /// The expected owners were recorded from nutcracker 0.5.0.
    #[test]
    fn pool_files_and_hash_tags_match_nutcracker() {
        let servers: String = (1..=4).map(|n| format!("   - 127.0.0.1:1731{n}:1 shard-{n}\n")).collect();
        let pool = format!("{POOL}{servers}");
        let two = format!("{pool}plain:\n  servers:\n{servers}");
        let files = [("servers", &*servers), ("pool", &pool), ("two", &two)];
        let keys =
            ["cart:{ann}", "cart:{bob}", "cart:{dmitri}", "profile:{ann}", "profile:{bob}", "profile:{eve}"];
        for (args, owners) in [
            ("servers", "241411"),
            ("two --pool plain", "241411"),
            ("servers --hash-tag {}", "214213"),
            ("pool", "214213"),
            ("two --pool pool", "214213"),
        ] {
            let args = format!("--algo ketama --as nutcracker --nodes {args}");
            assert_eq!(owner_digits(&args, &files, &keys, 1), owners, "{args}");
        }
        for (text, options, part) in [
            (two, "", "several pools (pool, plain)"),
            (pool.clone(), "--pool pol", "did you mean “pool”?"),
            (pool.clone(), "--hash md5", "omit --hash"),
            (pool.replace("ketama", "modula"), "", "“distribution: modula” is not supported"),
            (pool.replace("fnv1a_64", "murmur"), "", "unknown hash “murmur”"),
            (pool.replace("\"{}\"", "\"{\""), "", "invalid hash tag"),
            (pool.replace("\"{}\"", "\"{"), "", "invalid YAML"),
            (pool.replace(":1 shard-2", ""), "", "server 2: expected a server"),
        ] {
            let args = format!("--algo ketama --as nutcracker --nodes pool --keys keys {options}");
            let error = run_tool(&args, &[("pool", &text), KEYS]).expect_err(part);
            assert!(error.contains(part), "{error}");
        }
    }

    #[test]
    fn comments_and_bom_are_ignored() {
        let files = [("nodes", "\u{feff}# mine\na\n#b\nc\n"), ("keys", "\u{feff}0\n# two of them\n\\#1\n")];
        let output = run_tool("--algo mod-n --nodes nodes --keys keys --json", &files)
            .expect("the tool should succeed");
        let output: Value = serde_json::from_str(&output).expect("JSON");
        let owners = output["owner"].as_object().expect("the field should be an object");
        assert_eq!(owners.keys().collect::<Vec<_>>(), ["#1", "0"]);
        assert_eq!(owners["0"], "a");
    }

    #[test]
    fn invalid_lists_are_rejected_with_line_numbers() {
        let error_for = |algorithm: &str, nodes: &str, keys: &str| {
            let args = format!("--algo {algorithm} --nodes nodes --keys keys");
            run_tool(&args, &[("nodes", nodes), ("keys", keys)]).expect_err(nodes)
        };
        for (algorithm, nodes, keys, part) in [
            ("ring", "a 1\nb 2", "0", "nodes:1: --algo ring does not support weights"),
            ("ketama", "a 1\nb", "0", "nodes:2: give weights for all servers or for none"),
            ("ketama", "a 1\nb 0", "0", "nodes:2: invalid weight"),
            ("ketama", "a 1 # first", "0", "nodes:1: invalid weight"),
            ("ketama", "a:11211:1", "0", "nodes:1: separate the weight with a space"),
            ("ring", "[\"a\", \"b\"]", "0", "nodes:1: expected one name per line"),
            ("ring", "hosts:\n - a:1", "0", "nodes:2: expected one name per line"),
            ("ring", "servers:\n - a:1", "0", "nodes: this is a nutcracker config"),
            ("ring", CLUSTER_NODES, "0", "use --algo slots"),
            ("slots", &CLUSTER_NODES.replace("0-1364", "1-1364"), "0", "nodes: no master owns slot 0"),
            (
                "slots",
                &CLUSTER_NODES.replace("0-1364", "0-1365"),
                "0",
                "nodes:4: another master already owns",
            ),
            ("slots", &CLUSTER_NODES.replace("16383", "16384"), "0", "nodes:2: invalid slot range"),
            ("ring", "a\nb\u{1}", "0", "nodes:2: unexpected control character"),
            ("ring", "a", "0\ta", "keys:1: unexpected tab"),
            ("ring", "a", "0\n#1", "keys:2: ambiguous “#”"),
            ("ring", "a", "# none", "keys: no key"),
        ] {
            let error = error_for(algorithm, nodes, keys);
            assert!(error.contains(part) && !error.contains('\n'), "{nodes:?} {keys:?}: {error}");
        }
    }

    #[test]
    fn errors_are_single_lines() {
        let files = [NODES, KEYS, ("empty", "\n"), ("twice", "a\nb\na")];
        for (args, part) in [
            ("", "--algo is missing"),
            ("--algo rng --nodes nodes --keys keys", "unknown algorithm “rng”; did you mean “ring”?"),
            ("--algo ring --keys keys", "--nodes is missing"),
            ("--algo ring --nodes gone --keys keys", "gone: not found"),
            ("--algo ring --nodes empty --keys keys", "empty: no node"),
            ("--algo ring --nodes twice --keys keys", "twice:3: duplicate node “a”"),
            (
                "--algo ring --nodes nodes --keys keys --jsn",
                "unknown argument “--jsn”; did you mean “--json”?",
            ),
            ("--algo ring --nodes nodes --keys", "--keys needs a value"),
            ("--algo ring --algo ring", "--algo was given more than once"),
            (
                "--algo ring --virtual-nodes 0 --nodes nodes --keys keys",
                "--virtual-nodes 0: expected 1..4096",
            ),
            (
                "--algo ketama --virtual-nodes 3 --nodes nodes --keys keys",
                "--virtual-nodes has no effect with --algo ketama",
            ),
            (
                "--algo ring --as nutcracker --nodes nodes --keys keys",
                "--as nutcracker requires --algo ketama",
            ),
            (
                "--algo ketama --hash md5 --nodes nodes --keys keys",
                "--hash has no effect without --as nutcracker",
            ),
            ("--algo ketama --as nutcracker --hash md4 --nodes nodes --keys keys", "did you mean “md5”?"),
            (
                "--algo ketama --as nutcracker --nodes nodes --keys keys",
                "nodes:1: expected a server in nutcracker's format",
            ),
            ("--algo ring --bound 110 --nodes nodes --keys keys", "--bound has no effect with --algo ring"),
            ("--algo ring --hashed --nodes nodes --keys keys", "--hashed has no effect with --algo ring"),
        ] {
            let error = run_tool(args, &files).expect_err(args);
            assert!(error.contains(part) && !error.contains('\n'), "{args}: {error}");
        }
    }
}
