//! `faultscope ring`: prints the owner of each key, and the keys that move when the node list changes.
//!
//! Input files have one name per line; blank lines and `#` comments are ignored. For `ketama`, a weight may
//! follow a server's name, as in libketama's server lists. With `--as nutcracker`, lines use nutcracker's
//! config syntax.
//!
//! JSON output is `{"owner": {key: node}}`. `--then` adds `"then": {key: node}` and
//! `"moved": {key: {"from": node, "to": node}}`.

use std::collections::BTreeMap;
use std::io::Write;

use faultscope_framework::lab::tool::{Arguments, ReadFile, Tool, ToolError, unknown_name_message};
use faultscope_protocol::ring::placement::{
    Algorithm, Balance, KETAMA_DIGESTS, Moved, Placement, Scheme, moved,
};
use serde_json::{Map, Value, json};

use super::nutcracker;

pub(super) const TOOL: Tool = Tool {
    name: "ring",
    about: super::strings::PLACES_KEYS,
    usage: "--algo ring|ketama|jump|rendezvous|bounded-load|slots|mod-n|mod-360|off-by-ring|by-position|unmixed \
           --nodes FILE --keys FILE [--then FILE] [--virtual-nodes N] [--bound PERCENT] [--hashed] \
           [--as nutcracker [--hash NAME]] [--json]",
    run,
};

fn run(args: &[String], read: &mut ReadFile<'_>, out: &mut dyn Write) -> Result<(), ToolError> {
    let arguments = Arguments::parse(
        args,
        &["--algo", "--nodes", "--keys", "--then", "--virtual-nodes", "--bound", "--as", "--hash"],
        &["--hashed", "--json"],
    )?;
    let scheme = parse_scheme(&arguments)?;
    let keys_path = arguments.required("--keys")?;
    let hash = parse_hash(&arguments, scheme.algorithm)?;
    let mut read_nodes = |path: &str| match hash {
        None => read_placement(scheme, path, read),
        Some(_) => read_nutcracker_placement(path, read),
    };
    let placement = read_nodes(arguments.required("--nodes")?)?;
    let later = arguments.value("--then").map(read_nodes).transpose()?;
    let later = later.map(|later| placement.rebalance_to(later));
    let keys = read_keys(keys_path, read)?;
    let before = owners(&placement, &keys, hash);
    let after = later.as_ref().map(|later| owners(later, &keys, hash));
    if arguments.has("--json") {
        write_json(&before, after.as_ref(), out)
    } else {
        write_text(&placement, &before, after.as_ref(), out)
    }
}

fn parse_scheme(arguments: &Arguments) -> Result<Scheme, ToolError> {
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
    let mut scheme = Scheme { hashed_keys: arguments.has("--hashed"), ..Scheme::new(algorithm) };
    if scheme.hashed_keys && algorithm != Algorithm::ModN {
        return inapplicable("--hashed", Algorithm::ModN);
    }
    if let Some(text) = arguments.value("--virtual-nodes") {
        if !algorithm.has_virtual_nodes() {
            return inapplicable("--virtual-nodes", Algorithm::Ring);
        }
        let max = Scheme::MAX_VIRTUAL_NODES;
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

/// Returns the key hash if `--as nutcracker` was given.
fn parse_hash(arguments: &Arguments, algorithm: Algorithm) -> Result<Option<nutcracker::KeyHash>, ToolError> {
    let known = nutcracker::HASHES.map(|(name, _)| name);
    let name = match (arguments.value("--as"), arguments.value("--hash")) {
        (None, None) => return Ok(None),
        (None, Some(_)) => {
            return Err(ToolError::Input("--hash has no effect without --as nutcracker".into()));
        }
        (Some("nutcracker"), name) => name.unwrap_or(known[0]),
        (Some(other), _) => {
            return Err(ToolError::Input(unknown_name_message("program", other, &["nutcracker"])));
        }
    };
    if algorithm != Algorithm::Ketama {
        return Err(ToolError::Input("--as nutcracker requires --algo ketama".into()));
    }
    let found = nutcracker::HASHES.into_iter().find(|(known, _)| *known == name);
    found
        .map(|(_, hash)| Some(hash))
        .ok_or_else(|| ToolError::Input(unknown_name_message("hash", name, &known)))
}

/// Returns the owner of each key.
fn owners<'a>(placement: &'a Placement, keys: &'a [String], hash: Option<nutcracker::KeyHash>) -> Owners<'a> {
    let keys = keys.iter().map(String::as_str);
    let Some(hash) = hash else { return placement.place(keys) };
    let owner = |key| placement.nodes().get(placement.owner(u64::from(hash(key)))? as usize);
    keys.filter_map(|key| Some((key, owner(key)?.as_str()))).collect()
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

/// Reads a node list in libketama's format: a name and an optional weight per line, with `#` comments.
fn read_placement(scheme: Scheme, path: &str, read: &mut ReadFile<'_>) -> Result<Placement, ToolError> {
    let text = read(path)?;
    let mut nodes: Vec<(String, Option<u32>)> = Vec::new();
    for line in input_lines(path, &text)? {
        if line.text.starts_with('#') {
            continue;
        }
        let (name, weight) = parse_node(&line)?;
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

/// Reads a node list in the format of nutcracker's `servers:` section.
fn read_nutcracker_placement(path: &str, read: &mut ReadFile<'_>) -> Result<Placement, ToolError> {
    let text = read(path)?;
    let mut servers: Vec<nutcracker::Server> = Vec::new();
    for line in input_lines(path, &text)?.into_iter().filter(|line| !line.text.starts_with('#')) {
        let invalid = || line.error("expected a server in nutcracker's format, such as “- 10.0.1.1:11211:1”");
        let server = nutcracker::parse_server(line.text).ok_or_else(invalid)?;
        if servers.iter().any(|known| known.name == server.name) {
            return Err(line.error(&format!("duplicate node “{}”", server.name)));
        }
        servers.push(server);
    }
    if servers.is_empty() {
        return Err(ToolError::Input(format!("{path}: no nodes found")));
    }
    Ok(nutcracker::placement(servers))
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
            .map(|Moved { key, from, to }| (key.to_owned(), json!({"from": from, "to": to})))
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
    let balance = Balance::from_loads(&loads);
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
            ("ring", "servers:\n - a:1", "0", "nodes:2: expected one name per line"),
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
