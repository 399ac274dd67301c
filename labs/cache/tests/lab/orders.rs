//! The counts of `faultscope tool cache-orders`, and the results that real caches and databases gave.

use faultscope_conformance::testing::{play, session_at, state_of, tool_output, violated_invariants};
use faultscope_core::NodeId;
use faultscope_protocol::cache::orders::{Faults, Move, Orders};
use faultscope_protocol::cache::{Operation, Params, Strategy};
use lab_cache::LAB;
use serde_json::Value;

use super::{is_stale, stepped};

fn tool(args: &str) -> Result<String, String> {
    tool_output(&LAB, &Vec::from_iter(args.split_whitespace()), |_| Err("no file".to_owned()))
}

fn counts(variant: &str, options: &str) -> String {
    let output = tool(&format!("--variant {variant} {options} --json")).expect("valid options");
    let report: Value = serde_json::from_str(&output).expect("JSON");
    assert_eq!(report["stale"], report["stale_orders"].as_array().expect("a list").len());
    format!("{}/{}", report["stale"], report["orders"])
}

/// The expected counts come from a separate enumeration of the model, without state machines or messages.
#[test]
fn counts_are_exact() {
    let columns = ["", "--writers 2", "--replica", "--crash", "--eviction"];
    for (variant, expected) in [
        ("delete-write", "6/10 144/210 15/20 6/10 27/60"),
        ("write-delete", "1/10 24/210 15/40 2/4 5/60"),
        ("write-set", "1/10 64/188 13/38 2/4 5/58"),
        ("in-transaction", "12/20 84/168 26/35 12/20 66/140"),
        ("double-delete", "3/20 240/1680 26/70 6/10 18/140"),
        ("log", "1/10 18/140 3/20 1/10 5/60"),
        ("lease", "0/10 0/210 2/40 2/4 0/60"),
        ("versioned", "0/10 0/188 0/38 2/4 1/58"),
        ("log-lease", "0/10 0/140 0/20 0/10 0/60"),
    ] {
        assert_eq!(columns.map(|options| counts(variant, options)).join(" "), expected, "{variant}");
    }
    for (variant, options, expected) in [
        ("write-set", "--readers 0 --writers 2", "2/6"),
        ("write-delete", "--readers 2", "70/534"),
        ("lease", "--readers 2 --replica", "202/572"),
        ("versioned", "--writers 2 --eviction", "76/1502"),
        ("log-lease", "--readers 2 --writers 2 --replica --crash", "0/31612"),
        ("in-transaction", "--writers 2 --replica --crash --eviction", "8736/15840"),
    ] {
        assert_eq!(counts(variant, options), expected, "{variant} {options}");
    }
}

/// The enumeration has no simulator, so each of its orders must give the same result there.
#[test]
fn every_order_replays_in_the_simulator() {
    assert!(Strategy::ALL.iter().all(|strategy| LAB.variant(strategy.id()).is_some()));
    for strategy in Strategy::ALL {
        for (has_replica, has_crash, has_eviction) in [(true, false, false), (false, true, true)] {
            let params = Params { strategy, has_replica, ..Params::DEFAULT };
            let orders = Orders::explore(&params, Faults { has_crash, has_eviction }, 1_000).unwrap();
            for (moves, expected) in (0..orders.counts().orders).map(|index| orders.get(index)) {
                let action = |&Move { node, operation }: &Move| match operation {
                    Operation::Evict => "do.n1.evict ".to_owned(),
                    Operation::Commit if has_crash => format!("{node} crash.{node} "),
                    _ => format!("{node} "),
                };
                let settings =
                    format!("{};replica={}", strategy.id(), if has_replica { "on" } else { "off" });
                let spec = stepped(&settings, &String::from_iter(moves.iter().map(action)));
                assert_eq!(is_stale(&play(&LAB, &spec, 200_000)), expected, "{spec}");
            }
        }
    }
}

#[test]
fn prints_the_stale_orders_and_a_run_that_shows_one() {
    let output = tool("--variant write-delete").unwrap();
    let lines = Vec::from_iter(output.lines());
    assert_eq!(
        lines[..2],
        ["r1.get r1.read w1.commit w1.delete r1.set", "1 of 10 orders leaves the cache stale."]
    );
    for options in ["write-delete", "lease --crash", "versioned --eviction", "log --replica --writers 2"] {
        let output = tool(&format!("--variant {options}")).unwrap();
        let spec = output.split('\'').nth(1).unwrap();
        assert!(violated_invariants(&LAB, spec, 1).contains(&"eventually-fresh"), "{spec}");
    }
}

#[test]
fn bad_input_gets_one_clear_error() {
    for (args, part) in [
        ("", "not provided: --variant <ID>; see `faultscope tool cache-orders --help`"),
        ("--variant leas", "a similar value exists: 'lease'"),
        ("--variant log --readers two", "'two' for '--readers <N>': expected a whole number"),
        ("--variant log --writers -1", "'-1' for '--writers <N>': expected a whole number"),
        ("--variant log --readers 0 --writers 0", "at least one reader or writer"),
        ("--variant write-delete --readers 3 --writers 2", "more than 1,000,000 orders"),
        ("--variant log --readers 99999999999", "more than 1,000,000 orders"),
    ] {
        let error = tool(args).unwrap_err();
        assert!(error.contains(part), "{args}: {error}");
    }
}

/// Returns every interleaving of two sequences of steps.
fn interleavings(reader: &str, writer: &str) -> Vec<String> {
    if reader.is_empty() || writer.is_empty() {
        return vec![format!("{reader}{writer}")];
    }
    let after =
        |first: &str, rest: Vec<String>| Vec::from_iter(rest.iter().map(|rest| format!("{first}{rest}")));
    [
        after(&reader[..1], interleavings(&reader[1..], writer)),
        after(&writer[..1], interleavings(reader, &writer[1..])),
    ]
    .concat()
}

/// Plays an order after `prefix`, and returns whether the cache ends stale. After a hit, S and F do nothing.
fn ends_stale(variant: &str, prefix: &str, order: &str) -> bool {
    let (mut actions, mut has_hit) = (prefix.to_owned(), false);
    for step in order.chars() {
        actions += match step {
            'S' | 'F' if has_hit => "",
            'G' | 'S' | 'F' => " c1",
            'A' => " n3",
            _ => " c2",
        };
        if step == 'G' {
            let session = session_at(&LAB, &stepped(variant, &actions), 200_000);
            has_hit = state_of(&session, NodeId::client(1))["phase"] == "finished";
        }
    }
    is_stale(&play(&LAB, &stepped(variant, &actions), 200_000))
}

/// Measured with PostgreSQL 18.6, and Redis 8.8.0 or memcached 1.6.18. The reader gets (G), selects (S) and fills (F).
/// The writer commits (C) and deletes (D), and a standby applies the commit (A).
#[test]
fn measured_orders_have_the_measured_results() {
    let lagging = "GSCDFA GSCDAF GCSDFA GCSDAF GCDSFA GCDSAF CGSDFA CGSDAF CGDSFA CGDSAF CDGSFA CDGSAF";
    // The stale orders of a plain fill into an empty cache, of one into a full cache, and with a lease.
    for (variant, writer, [empty, full, leased]) in [
        ("delete-write", "DC", ["GSDFC GSDCF GDSFC GDSCF DGSFC DGSCF", "DGSFC DGSCF", "DGSFC DGSCF"]),
        ("write-delete", "CD", ["GSCDF", "", ""]),
        ("double-delete", "DCD", ["GSDCDF GDSCDF DGSCDF", "DGSCDF", ""]),
        ("write-delete;replica=on", "CDA", [lagging, "CDGSFA CDGSAF", "CDGSFA CDGSAF"]),
        ("write-delete;replica=on", "CAD", ["GSCADF GCSADF CGSADF", "", ""]),
    ] {
        let (lease, fill) = ("do.n1.remedy.leases", "c1 c1 c1");
        for (prefix, expected) in
            [("", empty), (fill, full), (lease, leased), (&format!("{lease} {fill}"), leased)]
        {
            let mut stale = interleavings("GSF", writer);
            stale.retain(|order| ends_stale(variant, prefix, order));
            assert_eq!(stale.join(" "), expected, "{writer} after {prefix:?}");
        }
    }
}
