//! Tests that `explore` claims only what it checked.

use faultscope_testing::by_tier;
use serde_json::Value;

use super::{as_str, invoke, labs, utf8};

/// Returns the JSON report for the space-separated arguments, and asserts that the exit code agrees.
fn explore(args: &str) -> Value {
    let output = invoke(&["explore", "--json"].into_iter().chain(args.split(' ')).collect::<Vec<_>>());
    let report: Value =
        serde_json::from_slice(&output.stdout).unwrap_or_else(|_| panic!("{args}: {}", utf8(&output.stderr)));
    let code = match as_str(&report["conclusion"]) {
        "passed" => 0,
        "failed" => 1,
        _ => 3,
    };
    assert_eq!(output.status.code(), Some(code), "{args}");
    report
}

fn claim_with_verdict<'a>(report: &'a Value, verdict: &str) -> Option<&'a Value> {
    let mut properties = report["properties"].as_array().expect("properties").iter();
    properties.find(|property| property["claimed"] == true && property["verdict"] == verdict)
}

#[test]
fn search_with_a_gap_is_inconclusive() {
    for (args, reason) in [
        (
            "detector:send-only;members=2;misses=1 --crashes 1 --property completeness",
            "can check completeness",
        ),
        ("detector:ping;members=2 --timers 3", "can check completeness, flapping-seen"),
        ("detector:heartbeat", "can check completeness"),
        ("commit --crashes 0", "can check ac4;"),
        ("commit --crashes 0 --property ac5", "can check ac5"),
        ("lock --variant none --commands 1", "flawed: it violates no-lost-increment"),
        ("clocks:hybrid", "reads its clock"),
        ("clocks:vector --max-states 100", "--max-states above 100"),
        ("clocks:vector --max-memory 0", "--max-memory above 0"),
    ] {
        let report = explore(args);
        assert_eq!(report["conclusion"], "inconclusive", "{args}");
        assert!(report["reasons"].to_string().contains(reason), "{args}: {}", report["reasons"]);
    }
}

#[test]
fn properties_without_time_pass_despite_crashes() {
    for args in [
        "commit --property ac1 --property ac2 --property ac3 --property money-conserved",
        "raft:basic;servers=1;clients=1 --crashes 1 --commands 2 --property linearizable",
    ] {
        assert_eq!(explore(args)["conclusion"], "passed", "{args}");
    }
}

#[test]
fn printed_start_and_bounds_repeat_the_search() {
    for (args, conclusion) in
        [("lock:none", "failed"), ("clocks:vector --crashes 1 --drops 1 --max-depth 4", "passed")]
    {
        let report = explore(args);
        let (start, bounds) = (as_str(&report["start"]), as_str(&report["bounds"]));
        assert_eq!(report["conclusion"], conclusion);
        assert_eq!(explore(&format!("{start} {bounds}"))["unique"], report["unique"]);
        let text = utf8(&invoke(&["explore"].into_iter().chain(args.split(' ')).collect::<Vec<_>>()).stdout);
        assert!(text.starts_with(&format!("start: '{start}'\nbounds: {bounds}\nnot tried: ")), "{text}");
    }
}

#[test]
fn actions_of_the_run_are_applied_or_reported() {
    let ignores_action = |args| as_str(&explore(args)["omissions"]).contains("later actions (1)");
    assert!(!ignores_action("clocks:vector;@1000crash.n1"));
    assert!(ignores_action("clocks:vector;@1000crash.n1 --at 0"));
}

/// Only a flaw in liveness is beyond the search. The command that it suggests instead must show that flaw.
/// Only the exhaustive tier tries more than one variant of each lab.
#[test]
#[ignore = "slow"]
fn every_naive_variant_is_refuted_or_explained() {
    let (mut refuted, mut missed) = (0, Vec::new());
    for lab in labs() {
        let variants = lab["variants"].as_array().expect("variants").iter();
        for variant in
            variants.filter(|variant| variant["correctness"] == "naive").rev().take(by_tier(1, usize::MAX))
        {
            let name = format!("{}:{}", as_str(&lab["id"]), as_str(&variant["id"]));
            let report = explore(&format!("{name} --max-states 60000"));
            if report["conclusion"] == "failed" {
                assert!(claim_with_verdict(&report, "violated").is_some(), "{report}");
                refuted += 1;
            } else if let Some((_, command)) =
                as_str(&report["reasons"][0]).split_once("does not check liveness; see `faultscope ")
            {
                let command = command.replace(['`', '\''], "") + " --json";
                let output = invoke(&command.split(' ').collect::<Vec<_>>());
                let summary = serde_json::from_slice(&output.stdout).expect("JSON");
                assert!(claim_with_verdict(&summary, "unmet").is_some(), "{command}");
            } else {
                missed.push(name);
            }
        }
    }
    assert!(missed.is_empty() && refuted >= by_tier(20, 98), "{refuted} were refuted, but not {missed:?}");
}

#[test]
#[ignore = "slow"]
fn flaw_in_liveness_is_explained_after_a_short_search() {
    let report = explore("raft:fixed-timeout");
    assert!(report["unique"].as_u64().expect("a count") < 60_000, "{report}");
    assert!(!report["reasons"].to_string().contains("--max-states"), "{report}");
}
