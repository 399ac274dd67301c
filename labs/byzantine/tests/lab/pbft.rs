//! Tests of PBFT on chosen runs: message counts, quorums, lies, view changes and recovery.

use std::collections::BTreeMap;
use std::sync::Arc;

use faultscope_conformance::testing::{
    counterexample, observe, rule_counterexample, session_at, violated_properties, violations_of,
};
use faultscope_core::NodeId;
use faultscope_framework::analysis::assumptions::{is_excused, violations};
use faultscope_protocol::byzantine::pbft::{
    Certificate, NewView, Note, Params, PbftNode, Proposal, Request, ViewChange,
};
use lab_byzantine::LAB;

const MANUAL: &str = "byzantine:pbft;r1;s1;automatic=off;latency_us=10000-10000";
const BOTH_BUY: &str = "@10000do.c1.buy;@10000do.c2.buy";
const EQUIVOCATION: &str = "@1000do.n1.tell.n2.c1;@1000do.n1.tell.n3.c1;@1000do.n1.tell.n4.c2";

/// Counts the messages of the five phases, and asserts that there are no others.
fn message_counts(changes: &str, until_us: u64) -> [u32; 5] {
    let mut counts = BTreeMap::new();
    observe(&LAB, &format!("{MANUAL};{changes}"), until_us, |_, step| {
        step.sent.iter().for_each(|sent| *counts.entry(sent.body.name()).or_insert(0) += 1);
    });
    let phases =
        ["Request", "PrePrepare", "Prepare", "Commit", "Reply"].map(|name| counts.remove(name).unwrap_or(0));
    assert!(counts.is_empty(), "{counts:?}");
    phases
}

/// Returns the time in milliseconds and the value of each of a node's notes that `select` picks, in a safe run.
fn notes<T>(changes: &str, node: &str, select: impl Fn(Note) -> Option<T>) -> Vec<(u64, T)> {
    let mut found = Vec::new();
    let run = observe(&LAB, &format!("{MANUAL};{changes}"), 3_000_000, |_, step| {
        let notes = step.notes.iter().filter(|_| step.node == node.parse().ok());
        found.extend(notes.filter_map(|note| Some((step.at_us / 1_000, select(*note.get()?)?))));
    });
    assert!(violations_of(&run).is_empty(), "{changes}");
    found
}

fn tickets(changes: &str, client: &str) -> Vec<(u64, u64)> {
    notes(changes, client, |note| if let Note::Accepted(sale) = note { Some(sale.ticket) } else { None })
}

fn view_changes(changes: &str, node: &str) -> Vec<(u64, u64)> {
    notes(changes, node, |note| if let Note::ViewChangeStarted(view) = note { Some(view) } else { None })
}

/// Returns the client whose request a replica executed at each sequence number, or 0 for the null request.
fn buyers(changes: &str, node: &str) -> Vec<u16> {
    let executed = notes(changes, node, |note| {
        if let Note::Executed { proposal, .. } = note { Some(proposal.request) } else { None }
    });
    executed.iter().map(|(_, request)| request.map_or(0, |request| request.client.number())).collect()
}

#[test]
fn request_takes_29_22_or_92_messages_and_five_delays() {
    for (changes, expected) in [
        ("traitors=0", [1, 3, 9, 12, 4]),
        ("traitors=1", [1, 3, 9, 12, 4]),
        ("first_traitor=4;@1000do.n4.silence", [1, 3, 6, 9, 3]),
        ("replicas=7;traitors=0", [1, 6, 36, 42, 7]),
    ] {
        let changes = format!("{changes};@10000do.c1.buy");
        assert_eq!(message_counts(&changes, 5_000_000), expected, "{changes}");
        assert_eq!(tickets(&changes, "c1"), [(60, 1)], "{changes}");
    }
}

#[test]
fn quorums_of_four_to_ten_replicas() {
    let quorums = (4..=10).map(|replicas| Params { replicas, ..Params::default() }.quorum());
    assert_eq!(Vec::from_iter(quorums), [3, 4, 4, 5, 6, 6, 7]);
}

#[test]
fn equivocation_takes_25_messages_and_sells_each_ticket_once() {
    let changes = format!("{EQUIVOCATION};@1000do.n1.replies.withhold;{BOTH_BUY}");
    assert_eq!(message_counts(&changes, 100_000), [2, 3, 9, 9, 2]);
    assert_eq!([tickets(&changes, "c1"), tickets(&changes, "c2")], [[(60, 1)], [(160, 2)]]);
    assert!(buyers(&changes, "n4").is_empty());
}

#[test]
fn no_choice_of_proposals_and_votes_breaks_one_traitor_among_four() {
    for choice in 0..81 {
        let [n2, n3, n4] = [1, 3, 9].map(|place| ["c1", "c2", "nothing"][choice / place % 3]);
        let votes = ["send", "withhold", "repeat"][choice / 27];
        let changes = format!(
            "@1000do.n1.tell.n2.{n2};@1000do.n1.tell.n3.{n3};@1000do.n1.tell.n4.{n4};\
             @1000do.n1.votes.{votes};@1000do.n1.replies.lie;{BOTH_BUY}"
        );
        let run = observe(&LAB, &format!("{MANUAL};{changes}"), 1_000_000, |_, _| ());
        let sold = Vec::from_iter(
            run.head().world.clients().filter_map(|node| node.machine::<PbftNode>()?.client()?.ticket),
        );
        assert!(violations_of(&run).is_empty() && (sold == [1, 2] || sold == [2, 1]), "{changes}: {sold:?}");
    }
}

#[test]
fn second_traitor_or_small_quorum_breaks_safety_and_an_assumption() {
    for (change, is_broken) in [("quorum=3", false), ("traitors=2", true), ("quorum=2", true)] {
        let session = session_at(&LAB, &format!("{MANUAL};{change};{EQUIVOCATION};{BOTH_BUY}"), 100_000);
        assert_eq!(violations_of(session.run()).contains("same-order"), is_broken, "{change}");
        assert_eq!(is_excused(&violations(&session, u64::MAX), "same-order"), is_broken, "{change}");
    }
}

#[test]
fn pbft_withstands_the_counterexample_of_each_flawed_variant() {
    for (variant, presets, property) in [
        ("majority-quorum", ";replicas=5", "same-order"),
        ("no-commit-phase", "", "same-order"),
        ("first-reply", "", "valid-result"),
        ("no-view-change", "", "answered"),
    ] {
        let flawed = counterexample(&LAB, variant);
        assert_eq!(violated_properties(&LAB, flawed, 10), [property], "{flawed}");
        let correct = flawed.replace(&format!("{variant};r1;s1"), &format!("pbft;r1;s1{presets}"));
        assert!(violated_properties(&LAB, &correct, 10).is_empty(), "{correct}");
    }
    for (rule, property) in [("distinct-senders", "valid-result"), ("verify-new-view", "same-order")] {
        let flawed = rule_counterexample(&LAB, rule);
        assert_eq!(violated_properties(&LAB, flawed, 10), [property], "{flawed}");
        let correct = flawed.replace(&format!(";without={rule}"), "");
        assert!(violated_properties(&LAB, &correct, 10).is_empty(), "{correct}");
    }
}

#[test]
fn view_change_keeps_a_prepared_request_whatever_the_traitor_claims() {
    for proofs in ["send", "withhold", "lie"] {
        let changes =
            format!("{EQUIVOCATION};@1000do.n1.votes.withhold;@1000do.n1.proofs.{proofs};{BOTH_BUY}");
        assert!(tickets(&changes, "c1")[0].0 > 250, "nothing should commit in view 0");
        assert_eq!(buyers(&changes, "n4"), [1, 2], "{proofs}");
    }
}

#[test]
fn view_change_fills_a_gap_with_the_null_request() {
    let changes =
        "@1000do.n1.silence;@10000do.c1.buy;@25000do.n1.cooperate;@30000do.c2.buy;@90000do.n1.silence";
    assert_eq!(buyers(changes, "n3"), [0, 2, 1]);
}

#[test]
fn timeout_doubles_after_each_failed_view_change() {
    let changes = "replicas=7;traitors=3;quorum=4;@1000do.n1.silence;@1000do.n2.silence;@1000do.n3.silence;@10000do.c1.buy";
    // The view changes take 10 ms to arrive, and only then does the timer start.
    assert_eq!(view_changes(changes, "n7"), [(370, 1), (370 + 10 + 250, 2), (630 + 10 + 500, 3)]);
}

#[test]
fn replica_joins_the_view_change_of_two_others_but_not_of_one() {
    let changes = |unaware| format!("@1000do.n1.silence;@1000oneway.c1.{unaware};@10000do.c1.buy");
    assert_eq!(view_changes(&changes("n4"), "n4"), [(380, 1)]);
    assert_eq!(view_changes(&changes("n3_n4"), "n4"), []);
    assert_eq!(view_changes(&changes("n3_n4"), "n2"), [(370, 1)]);
}

#[test]
fn restarted_replica_catches_up_despite_a_false_checkpoint() {
    let buys = ["@10000do.c1.buy"; 14].join(";");
    let spec = format!(
        "{MANUAL};@1000do.n1.proofs.lie;@1000crash.n4;{buys};@200000do.n1.proofs.send;\
        @900000do.n1.proofs.lie;@1000000restart.n4"
    );
    let run = observe(&LAB, &spec, 2_000_000, |_, _| ());
    let replica =
        run.head().world.node(NodeId::server(4)).and_then(|node| node.machine::<PbftNode>()?.replica());
    assert_eq!(replica.map(|replica| (replica.low_water_mark(), replica.service.sold)), Some((12, 14)));
}

#[test]
fn idle_replica_beyond_the_water_marks_catches_up_at_the_next_checkpoint() {
    let buys = ["@10000do.c1.buy"; 16].join(";");
    let changes = format!("@1000cut.n4;{buys};@700000heal");
    assert_eq!(notes(&changes, "n4", |note| (note == Note::StateTransferred(16)).then_some(())).len(), 1);
}

#[test]
fn new_view_proposes_the_request_prepared_in_the_highest_view() {
    let request = |timestamp| Some(Request { client: NodeId::client(1), timestamp });
    let changes = [(1, 1), (2, 2), (3, 0)].map(|(number, view)| {
        let proposal = Proposal { view, sequence: 1, request: request(number.into()) };
        let prepared = vec![Certificate { proposal, signers: Arc::default() }];
        Arc::new(ViewChange {
            view: 3,
            replica: NodeId::server(number),
            checkpoint: Arc::default(),
            prepared,
        })
    });
    assert_eq!(
        NewView::new(3, changes.into()).proposals,
        [Proposal { view: 3, sequence: 1, request: request(2) }]
    );
}
