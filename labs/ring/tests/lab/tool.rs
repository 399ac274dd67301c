//! Tests of the `ring` command-line tool, including owners recorded from real products.

use std::collections::BTreeMap;

use faultscope_conformance::testing::tool_output;
use faultscope_protocol::ring::placement::{Algorithm, PlacementScheme, SLOTS};
use lab_ring::LAB;
use serde_json::{Value, json};

fn run_tool(args: &str, files: &[(&str, &str)]) -> Result<String, String> {
    tool_output(&LAB, &args.split_whitespace().collect::<Vec<_>>(), |path| {
        let found = files.iter().find(|(name, _)| *name == path);
        found.map(|(_, text)| (*text).to_owned()).ok_or_else(|| format!("{path}: not found"))
    })
}

fn run_json(args: &str, files: &[(&str, &str)]) -> Value {
    let output = run_tool(&format!("{args} --json"), files).expect("the tool should succeed");
    serde_json::from_str(&output).expect("the output should be JSON")
}

const NODES: (&str, &str) = ("nodes", "a\nb\r\n\nc\n");
const MORE: (&str, &str) = ("more", "a\nb\nc\nd\n");
const KEYS: (&str, &str) = ("keys", "0\n1\n2\n3\n4\n5\n");

#[test]
fn mod_n_places_keys_in_list_order() {
    let output = run_json("--algo mod-n --nodes nodes --keys=keys", &[NODES, KEYS]);
    assert_eq!(output["owner"].to_string(), r#"{"0":"a","1":"b","2":"c","3":"a","4":"b","5":"c"}"#);
}

/// The expected buckets are those of Guava's `Hashing.consistentHash(key, 100)`.
#[test]
fn jump_buckets_match_guava() {
    let nodes: String = (0..100).map(|bucket| format!("{bucket}\n")).collect();
    let keys = "0\n1\n2\n3\n4\n5\n6\n7\n-1\n18446744073709551615\nname\n";
    let owners = |option: &str| {
        let args = format!("--algo jump --nodes nodes --keys keys --json {option}");
        let output = run_tool(&args, &[("nodes", &nodes), ("keys", keys)]).expect("the tool should succeed");
        serde_json::from_str::<Value>(&output).expect("JSON")["owner"].clone()
    };
    let (plain, hashed) = (owners(""), owners("--hashed"));
    for (key, bucket) in [0, 55, 62, 8, 45, 59, 86, 97].into_iter().enumerate() {
        assert_eq!(plain[key.to_string()], bucket.to_string(), "{key}");
    }
    assert_eq!(plain["-1"], plain["18446744073709551615"], "Java's long is signed");
    assert_ne!(plain["0"], hashed["0"]);
    assert_eq!(plain["name"], hashed["name"]);
}

#[test]
fn keys_move_only_to_the_new_node() {
    let keys: String = (0..500).map(|key| format!("key-{key}\n")).collect();
    let files = [NODES, MORE, ("keys", keys.as_str())];
    for algorithm in ["ring", "ketama", "jump", "rendezvous"] {
        let output = run_json(&format!("--algo {algorithm} --nodes nodes --keys keys --then more"), &files);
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

/// Node `b` leaves and `d` joins, so only `a` and `c` stay.
#[test]
fn every_algorithm_lists_moves_between_nodes_that_stay() {
    let keys: String = (0..200).map(|key| format!("{key}\n")).collect();
    let files = [NODES, ("later", "c\nd\na\n"), ("keys", keys.as_str())];
    let mut counts = Vec::new();
    for name in Algorithm::ALL.map(Algorithm::name) {
        let output = run_json(&format!("--algo {name} --nodes nodes --keys keys --then later"), &files);
        let owners = output["owner"].as_object().expect("the field should be an object");
        let is_exchanged = |key: &&String| {
            matches!(
                (owners[*key].as_str(), output["then"][key].as_str()),
                (Some("a"), Some("c")) | (Some("c"), Some("a"))
            )
        };
        let expected: Vec<&String> = owners.keys().filter(is_exchanged).collect();
        assert_eq!(
            output["moved_between_remaining"],
            json!({"count": expected.len(), "keys": expected}),
            "{name}"
        );
        counts.push((name, expected.len()));
    }
    assert!(counts.contains(&("ring", 0)) && counts.contains(&("mod-n", 133)), "{counts:?}");
}

/// The counts were measured with uhashring 2.5 and `hash_fn="ketama"`.
#[test]
fn weighted_ketama_moves_keys_between_servers_that_stay() {
    let servers: Vec<String> =
        (0..).zip([1, 1, 2, 2, 4]).map(|(host, weight)| format!("10.0.0.{host}:11211 {weight}\n")).collect();
    let keys: String = (0..20_000).map(|key| format!("key{key}\n")).collect();
    let files = [("five", &*servers.concat()), ("four", &servers[1..].concat()), ("keys", &keys)];
    let output = run_tool("--algo ketama --nodes five --then four --keys keys", &files);
    let output = output.expect("the tool should succeed");
    let summary: Vec<&str> = output.lines().rev().take(2).collect();
    assert_eq!(summary, ["# 3071 of 20000 keys moved", "# 1454 keys moved between nodes that stay"]);
}

/// Each node is in both files, but owns no keys in one of them.
#[test]
fn disabled_server_and_empty_master_do_not_stay() {
    let keys: String = (0..200).map(|key| format!("{key}\n")).collect();
    let empty_master =
        format!("{CLUSTER_NODES}{} 127.0.0.1:17305@27305 master - 0 0 5 connected", "a".repeat(40));
    for (args, before, after) in [
        ("--algo ketama --as nginx --pool weighted", NGINX.replace(" down", ""), NGINX.to_owned()),
        (
            "--algo by-position --as haproxy --pool equal",
            HAPROXY.replace("2 check", "2 disabled"),
            HAPROXY.to_owned(),
        ),
        ("--algo slots", empty_master, redis_nodes(&[1, 2, 3, 4, 5])),
    ] {
        let files = [("before", &*before), ("after", &after), ("keys", &keys)];
        let output = run_json(&format!("{args} --nodes before --then after --keys keys"), &files);
        assert_ne!(output["moved"], json!({}), "{args}");
        assert_eq!(output["moved_between_remaining"]["count"], 0, "{args}");
    }
}

/// The expected owners were recorded from libketama.
#[test]
fn weighted_owners_match_libketama() {
    let servers = "\u{feff}#------ Server -------\t-Mem-#\r\n#255.255.255.255:65535\t66666#\n10.0.1.1:11211\t600\n\
        10.0.1.2:11211\t300\n10.0.1.3:11211\t200\n10.0.1.4:11211\t350\n10.0.1.5:11211\t1000\n\
        10.0.1.6:11211\t800\n10.0.1.7:11211  950\n10.0.1.8:11211\t100\n";
    let owners = [(0, 1), (1, 7), (2, 1), (3, 5), (4, 6), (5, 7), (6, 3), (7, 7), (8, 7), (9, 5), (999, 7)];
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
    let weighted = "127.0.0.1:11211:600\n127.0.0.2:11211:300\n127.0.0.3:22122:200\n127.0.0.4:22122:1000\n";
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

/// Returns a key for each hash slot, in the order of the slots.
fn key_for_each_slot() -> Vec<String> {
    let scheme = PlacementScheme::new(Algorithm::Slots);
    let mut keys = vec![String::new(); SLOTS as usize];
    for key in (0..200_000).map(|number| number.to_string()) {
        let slot = scheme.position(&key, 0) as usize;
        keys[slot] = key;
    }
    assert!(!keys.contains(&String::new()), "every slot should have a key");
    keys
}

/// Measured with `redis-cli --cluster rebalance` 8.8.0, from three masters to four, five, six and five.
#[test]
fn successive_rebalances_match_redis_cli() {
    let keys = key_for_each_slot();
    let (list, mut table) = (keys.join("\n"), redis_nodes(&[1, 2, 3]));
    let (mut moved_slots, mut range_counts) = (Vec::new(), Vec::new());
    for masters in [4, 5, 6, 5] {
        let nodes = redis_nodes(&Vec::from_iter(1..=masters));
        let files = [("table", &*table), ("nodes", &nodes), ("keys", &list)];
        let output = run_tool("--algo slots --nodes table --then nodes --keys keys", &files);
        let output = output.expect("the tool should succeed");
        assert!(output.contains("# 0 keys moved between nodes that stay"), "{masters} masters");
        let rows = output.lines().filter_map(|line| line.split_once('\t'));
        let owners: BTreeMap<&str, &str> = rows.collect();
        let slots: Vec<(&str, &str)> =
            keys.iter().filter_map(|key| owners[&**key].split_once('\t')).collect();

        let (mut ranges, mut first) = (Vec::new(), 0);
        for range in slots.chunk_by(|left, right| left.1 == right.1) {
            ranges.push((range[0].1, format!(" {first}-{}", first + range.len() - 1)));
            first += range.len();
        }
        moved_slots.push(slots.iter().filter(|(from, to)| from != to).count());
        range_counts.push(ranges.len());
        let line = |node: &str| {
            let owned: String =
                ranges.iter().filter(|range| range.0 == node).map(|range| &*range.1).collect();
            format!("{} {node} master - 0 0 1 connected{owned}\n", "a".repeat(40))
        };
        table = nodes.lines().map(line).collect();
    }
    assert_eq!(moved_slots, [4096, 3280, 2734, 2734]);
    // The measured 13 ranges after the last change depend on an order of the nodes that was not recorded.
    assert_eq!(range_counts[..3], [6, 10, 15]);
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
        (pool.clone(), "--hash md5", "sets its own hash"),
        (pool.replace("ketama", "modula"), "", "“distribution: modula” is not supported"),
        (pool.replace("fnv1a_64", "hsieh"), "", "Unsupported hash “hsieh”"),
        (pool.replace("\"{}\"", "\"{\""), "", "two characters"),
        (pool.replace("\"{}\"", "\"{"), "", "Invalid YAML"),
        (pool.replace(":1 shard-2", ""), "", "pool:9: Expected “- HOST:PORT:WEIGHT"),
    ] {
        let args = format!("--algo ketama --as nutcracker --nodes pool --keys keys {options}");
        let error = run_tool(&args, &[("pool", &text), KEYS]).expect_err(part);
        assert!(error.contains(part), "{error}");
    }
}

#[test]
fn comments_and_bom_are_ignored() {
    let files = [("nodes", "\u{feff}# mine\na\n#b\nc\n"), ("keys", "\u{feff}0\n# two of them\n\\#1\n")];
    let output =
        run_tool("--algo mod-n --nodes nodes --keys keys --json", &files).expect("the tool should succeed");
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
        ("ketama", "a 1 first", "0", "nodes:1: invalid weight"),
        ("ketama", "a:11211:1", "0", "nodes:1: separate the weight with a space"),
        ("ring", "[\"a\", \"b\"]", "0", "nodes:1: expected one name per line"),
        ("ring", "[hosts]\na=1", "0", "nodes:2: expected one name per line"),
        ("ring", "hosts:\n - a:1", "0", "nodes:2: expected one name per line"),
        ("ring", "servers:\n - a:1", "0", "use --client twemproxy"),
        ("ring", CLUSTER_NODES, "0", "use --client redis-cluster"),
        ("slots", &CLUSTER_NODES.replace("0-1364", "1-1364"), "0", "nodes: No master owns slot 0"),
        ("slots", &CLUSTER_NODES.replace("0-1364", "0-1365"), "0", "nodes:4: Another master already owns"),
        ("slots", &CLUSTER_NODES.replace("16383", "16384"), "0", "nodes:2: “slot” must be"),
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
        ("--nodes nodes --keys keys", "not provided: --algo <NAME>"),
        ("--algo rng --nodes nodes --keys keys", "a similar value exists: 'ring'"),
        ("--algo ring --keys keys", "not provided: --nodes <FILE>"),
        ("--algo ring --nodes gone --keys keys", "gone: not found"),
        ("--algo ring --nodes empty --keys keys", "empty: no node"),
        ("--algo ring --nodes twice --keys keys", "twice:3: duplicate node “a”"),
        ("--algo ring --nodes nodes --keys keys --jsn", "a similar argument exists: '--json'"),
        ("--algo ring --nodes nodes --keys", "a value is required for '--keys <FILE>'"),
        ("--algo ring --algo ring", "'--algo <NAME>' cannot be used multiple times"),
        (
            "--algo ring --virtual-nodes 0 --nodes nodes --keys keys",
            "'--virtual-nodes <N>': 0 is not in 1..=4096",
        ),
        (
            "--algo ketama --virtual-nodes 3 --nodes nodes --keys keys",
            "--virtual-nodes has no effect with --algo ketama",
        ),
        ("--algo ring --as nutcracker --nodes nodes --keys keys", "--as nutcracker requires --algo ketama"),
        (
            "--algo ketama --hash md5 --nodes nodes --keys keys",
            "--hash has no effect without --as nutcracker",
        ),
        ("--algo ketama --as nutcracker --hash md4 --nodes nodes --keys keys", "did you mean “md5”?"),
        ("--algo ketama --as nutcracker --nodes nodes --keys keys", "nodes:1: twemproxy 0.5.0 needs a port"),
        ("--algo ring --bound 110 --nodes nodes --keys keys", "--bound has no effect with --algo ring"),
        ("--algo ring --hashed --nodes nodes --keys keys", "--hashed has no effect with --algo ring"),
    ] {
        let error = run_tool(args, &files).expect_err(args);
        assert!(error.contains(part) && !error.contains('\n'), "{args}: {error}");
    }
}

/// Returns the last character of the owners of `user:0` to `user:59`.
fn owners_in(args: &str, config: &str) -> Result<String, String> {
    let keys: Vec<String> = (0..60).map(|key| format!("user:{key}")).collect();
    let files = [("config", config), ("keys", &keys.join("\n"))];
    let output = run_tool(&format!("{args} --nodes config --keys keys --json"), &files)?;
    let output: Value = serde_json::from_str(&output).expect("the output should be JSON");
    Ok(keys.iter().filter_map(|key| output["owner"][key].as_str()?.chars().next_back()).collect())
}

const NGINX: &str = "http {
    upstream equal {
        hash ${arg_k} consistent; # by key
        server 127.0.0.1:17331; server 127.0.0.1:17332;
        server 127.0.0.1:17333;
    }
    upstream weighted {
        hash $arg_k consistent;
        server 127.0.0.1:17331 weight=3;
        server 127.0.0.1:17332 down;
        server 127.0.0.1:17333;
    }
    server { listen 80; }
}";

const HAPROXY: &str = "defaults
  mode http
  balance url_param k
  hash-type consistent
backend equal
  server s1 127.0.0.1:17331 check
  server s2 127.0.0.1:17332 check
  server s3 127.0.0.1:17333 check
listen weighted
  server s1 127.0.0.1:17331 weight 3
  server s2 127.0.0.1:17332 id 1
  server s3 127.0.0.1:17333";

/// The owners were recorded from nginx 1.22.1 and HAProxy 2.6.12.
#[test]
fn proxy_configs_give_the_recorded_owners() {
    let (nginx, haproxy) = ("--algo ketama --as nginx", "--algo by-position --as haproxy");
    for (args, config, pool, owners) in [
        (nginx, NGINX, "equal", "132313232321222211123231311313321121123212321331333333313112"),
        (nginx, NGINX, "weighted", "131313111111131111113111111111311111111111111111331333313111"),
        (haproxy, HAPROXY, "equal", "311333313231313212133133332333133231221323312212133133311132"),
        (haproxy, HAPROXY, "weighted", "322111133112111121213211311131212111112311123121131213121211"),
    ] {
        assert_eq!(
            owners_in(&format!("{args} --pool {pool}"), config).as_deref(),
            Ok(owners),
            "{args} {pool}"
        );
    }
}

#[test]
fn unsupported_proxy_configs_are_refused_by_name() {
    let (nginx, haproxy) =
        ("--algo ketama --as nginx --pool equal", "--algo by-position --as haproxy --pool equal");
    for (args, config, reason) in [
        ("--algo ketama", NGINX, "use --client nginx-consistent"),
        ("--algo by-position", HAPROXY, "use --client haproxy"),
        ("--algo ring --as haproxy", HAPROXY, "requires --algo by-position"),
        ("--algo ketama --as nginx", NGINX, "several pools (equal, weighted)"),
        (nginx, &NGINX.replace(" consistent", ""), "hash KEY consistent"),
        (nginx, &NGINX.replace("17333", "17333 weight=0"), "config:5: “weight” must be"),
        (haproxy, &HAPROXY.replace("consistent", "map-based"), "“hash-type map-based”"),
        (haproxy, &HAPROXY.replace("url_param k", "leastconn"), "“balance leastconn”"),
        (haproxy, &HAPROXY.replace("check", "disabled"), "in service"),
    ] {
        let error = owners_in(args, config).expect_err("the config should be refused");
        assert!(error.contains(reason), "{error}");
    }
}
