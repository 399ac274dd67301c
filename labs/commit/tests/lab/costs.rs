//! Tests the measured cost of a commit against the published formulas.

use faultscope_conformance::testing::tool_output;
use lab_commit::LAB;
use serde_json::Value;

/// Returns the lines that the `commit-costs` tool prints as JSON, or its error.
fn costs(participants: u64, faults: u64) -> Result<Vec<Value>, String> {
    let args = ["--participants", &participants.to_string(), "--faults", &faults.to_string(), "--json"];
    let output = tool_output(&LAB, &args, |path| panic!("the tool should not read {path}"))?;
    Ok(serde_json::from_str(&output).expect("the output should be a JSON array"))
}

/// There is one exception: if every participant hosts an acceptor, the last vote reaches one locally, and
/// co-located Paxos Commit takes one delay fewer than the paper's table.
#[test]
fn measured_costs_match_formulas() {
    for (participants, faults) in [(2, 0), (2, 1), (3, 1), (5, 0), (5, 1), (5, 2), (8, 3), (4, 6), (40, 2)] {
        for line in costs(participants, faults).expect("N and F should be in range") {
            let all_host_acceptors =
                participants == faults + 1 && faults > 0 && line["accounting"] == "co-located";
            let saved_delays = u64::from(
                all_host_acceptors
                    && line["protocol"] == "Paxos Commit"
                    && line["measure"] == "message delays",
            );
            let counted = line["counted"].as_u64().expect("the count should be a number");
            assert_eq!(line["formula"], counted + saved_delays, "N = {participants}, F = {faults}: {line}");
        }
    }
}

#[test]
fn five_participant_costs_match_the_paper() {
    let messages = |faults: u64, protocol: &str| {
        let lines = costs(5, faults).expect("N and F should be in range");
        let is_match = |line: &&Value| {
            line["protocol"] == protocol
                && line["accounting"] == "none co-located"
                && line["measure"] == "messages"
        };
        lines.iter().find(is_match).and_then(|line| line["counted"].as_u64())
    };
    assert_eq!(
        [messages(1, "2PC"), messages(1, "Paxos Commit"), messages(2, "Paxos Commit")],
        [14, 20, 26].map(Some)
    );
}

#[test]
fn out_of_range_arguments_are_rejected() {
    assert_eq!(costs(1, 1).unwrap_err(), "1 participants: expected 2..100");
    assert_eq!(costs(70_000, 1).unwrap_err(), "70000 participants: expected 2..100");
    assert_eq!(costs(3, 99).unwrap_err(), "99 faults: expected 0..20");
}
