//! Tests the Raft challenge with the JavaScript solution and its mutants.

use faultscope_conformance::open_link;
use faultscope_framework::run::link::encode_link;
use faultscope_framework::run::session::Session;
use faultscope_lab::i18n::Lang;
use faultscope_program_check::FaultLevel::{Crashes, Loss, Partitions};
use faultscope_program_check::{
    CheckPlan, DEFAULT_DURATION_US, DEFAULT_SEEDS, FailureReport, FaultLevel, trials,
};
use faultscope_testing::by_tier;
use lab_playground::LAB;

use super::{check, mutant, spec, task};

/// Bugs of students' solutions: a passage, its replacement, and a level and default seed that violate a property.
const BUGS: [(&str, &str, FaultLevel, u64, &str); 11] = [
    // The previous index may precede the snapshot.
    (
        "entryAt(state, prevIndex)?.term !== prevTerm",
        "(prevIndex > lastIndex(state) || entryAt(state, prevIndex).term !== prevTerm)",
        Partitions,
        4,
        "no-errors",
    ),
    (
        "  become(node, 'leader');",
        "  become(node, 'leader'); state.votedFor = null;",
        Partitions,
        5,
        "election-safety",
    ),
    ("...node.stored,", "...node.stored, votedFor: null,", Crashes, 17, "election-safety"),
    (
        "  restore(node);\n  become",
        "  restore(node); commit(node, lastIndex(node.state));\n  become",
        Crashes,
        2,
        "same-entries",
    ),
    ("request.lastIndex - lastIndex(state)", "0", Partitions, 1, "same-entries"),
    (
        "(term < state.term)",
        "(term < state.term && type !== 'RequestVoteReply')",
        Partitions,
        1,
        "election-safety",
    ),
    // Figure 8 of the paper.
    ("if (entryAt(state, index)?.term === state.term) ", "", Partitions, 9, "same-entries"),
    ("slice(firstNew));\n    persist(node);", "slice(firstNew));", Crashes, 4, "same-entries"),
    (
        "state.votedFor = msg.src;\n  persist(node);",
        "state.votedFor = msg.src;",
        Crashes,
        1,
        "election-safety",
    ),
    // A late message truncates the log.
    ("const firstNew = ", "const firstNew = entries.length > 0 ? 0 : ", Partitions, 1, "same-entries"),
    ("node.restored(index);", "", Partitions, 0, "in-order"),
];

fn open(source: &str, settings: &str) -> Session {
    open_link(&LAB, &format!("{};{settings}", spec("raft", source))).expect("the run should open")
}

/// Returns the first property that a part's check finds violated, if any. Every other run must be decided.
fn first_violation(source: &str, part: &str, level: FaultLevel, seeds: u64) -> Option<&'static str> {
    let trial = trials(&open(source, &format!("part={part}")), DEFAULT_DURATION_US);
    (0..seeds).find_map(|seed| {
        let run = level.check(trial(level, seed));
        assert!(
            run.violation.is_some() || !run.is_undecided && run.cost.successes > 0,
            "{level:?}, seed {seed}"
        );
        run.violation.map(|violation| violation.property_id())
    })
}

/// Returns the properties that are violated after one server has run `calls` at each start.
fn violated_by(calls: &str, actions: &str) -> Vec<&'static str> {
    let source = format!("export function init(node) {{ {calls} }} export function onMessage() {{}}");
    let mut session = open(&source, &format!("clients=0;servers=1{actions}"));
    session.advance(100_000, 1_000);
    session.properties().iter().filter(|it| it.is_violated()).map(|it| it.id).collect()
}

#[test]
#[ignore = "slow"]
fn bugs_of_students_are_found() {
    for (old, new, level, seed, property) in BUGS {
        let violation = check("raft", &mutant("raft", old, new), level, seed).violation;
        assert_eq!(violation.map(|it| it.property_id()), Some(property), "{old} → {new}");
    }
}

#[test]
#[ignore = "slow"]
fn two_leaders_are_traced_to_the_server_that_voted_twice() {
    let (old, new, level, seed, property) = BUGS[2];
    let shrunk = check("raft", &mutant("raft", old, new), level, seed).violation.unwrap().shrink();
    let FailureReport { message, steps } = FailureReport::new(&LAB, property, &shrunk, Lang::En);
    let voter =
        message.strip_suffix(" voted for both").and_then(|start| start.rsplit(' ').next()).expect(&message);
    let count = |part: &str| steps.iter().filter(|step| step.text.contains(part)).count();
    assert_eq!(count("becomes the leader"), 2, "{steps:#?}");
    assert!(
        count(&format!("the vote of {voter}")) > 0 && count(&format!("{voter} crashes")) > 0,
        "{steps:#?}"
    );
    let replayed = open_link(&LAB, &encode_link(&shrunk.run)).unwrap();
    assert!(replayed.properties().iter().any(|it| it.id == property && it.is_violated()));
    assert_eq!(shrunk.run.cursor, steps.last().map(|step| step.number));
}

#[test]
#[ignore = "slow"]
fn an_unfinished_program_passes_its_own_part_but_not_the_next() {
    let seeds = by_tier(3, DEFAULT_SEEDS);
    let forgetful = mutant("raft", "...node.stored,", "");
    for (source, part) in [(task("raft").starter, "elections"), (&forgetful, "replication")] {
        let session = open(source, &format!("part={part}"));
        assert_eq!(CheckPlan::new(session.variant(), session.settings()).last_required, Partitions);
        for level in [FaultLevel::None, Loss, Partitions] {
            assert_eq!(first_violation(source, part, level, seeds), None, "{part} at {level:?}");
        }
    }
    assert!(first_violation(task("raft").starter, "replication", Partitions, DEFAULT_SEEDS).is_some());
    assert!(first_violation(&forgetful, "persistence", Crashes, DEFAULT_SEEDS).is_some());
    let session = open(&forgetful, "part=persistence");
    assert_eq!(CheckPlan::new(session.variant(), session.settings()).last_required, Crashes);
}

#[test]
#[ignore = "slow"]
fn elections_need_a_majority_and_a_successor() {
    let changed = |old: &str, new: &str| task("raft").starter.replace(old, new);
    let minority = changed("2 * votes.length >", "3 * votes.length >=");
    assert_eq!(first_violation(&minority, "elections", Partitions, DEFAULT_SEEDS), Some("election-safety"));
    let single_term = changed("state.term += 1;", "if (state.term > 0) return; state.term += 1;");
    assert_eq!(
        first_violation(&single_term, "elections", Partitions, DEFAULT_SEEDS),
        Some("majority-serves")
    );
}

/// Returns the report of the first property that a run fails.
fn report(source: &str, actions: &str) -> FailureReport {
    let mut session = open(source, actions);
    session.advance(20_000_000, 100_000);
    let mut reports =
        session.properties().iter().filter_map(|it| FailureReport::of_violation(&session, it, Lang::En));
    reports.next().expect("the run should fail")
}

#[test]
fn a_stalled_program_is_told_which_part_is_missing() {
    let silent = "export function init(node) { node.log('warning: odd'); } export function onMessage() {}";
    let FailureReport { message, steps } = report(silent, "servers=1");
    assert!(message.ends_with("no server has ever reported that it is the leader"), "{message}");
    assert_eq!(steps[0].text, "n1 logs “warning: odd”");
    let message = report(&mutant("raft", "commit(node, index);", ";"), "servers=1").message;
    assert!(message.ends_with("(part=elections)"), "{message}");
}

#[test]
fn late_messages_are_listed() {
    let source =
        "export function init(node) { if (node.id === 'n1') node.send('n2', { type: 'AppendEntries' }); }
        export function onMessage(node) { node.applied(2, null); }";
    let steps = report(source, "clients=0;@1hold.n1-n2.1;@500000deliver.n1-n2.1").steps;
    assert_eq!(steps[0].text, "n2 receives a late AppendEntries from n1");
}

#[test]
fn a_lost_message_is_listed_although_a_leader_was_reported() {
    let source = "export function init(node) {
            if (node.id === 'n1') node.report({ term: 1, role: 'leader' });
            if (node.id === 'n1') node.send('n2', { type: 'AppendEntries' });
            node.setTimer('apply', node.id === 'n1' ? 100 : 200);
        }
        export function onTimer(node) { node.applied(1, node.id); }
        export function onMessage() {}";
    let steps = report(source, "clients=0;@1drop.n1-n2.1").steps;
    assert!(steps.iter().any(|step| step.text.contains("AppendEntries")), "{steps:#?}");
}

#[test]
fn a_program_cannot_pass_by_reporting_nothing() {
    for call in ["node.report(", "node.applied("] {
        let source = mutant("raft", call, "void (");
        assert_eq!(first_violation(&source, "snapshots", FaultLevel::None, 1), Some("reported"), "{call}");
    }
}

#[test]
fn entries_follow_the_start_or_a_snapshot() {
    let restart = ";@1000crash.n1;@2000restart.n1";
    let apply = |indexes: &str| format!("for (const index of [{indexes}]) node.applied(index, index);");
    for (calls, is_in_order) in [
        (apply("1, 2, 3"), true),
        (apply("0, 1"), true),
        (apply("1") + "node.restored(5);" + &apply("6"), true),
        (apply("1, 2") + "node.restored(1);" + &apply("2"), true),
        (apply("2"), false),
        (apply("1, 3"), false),
        (apply("1, 1"), false),
        (apply("1, 0"), false),
        ("node.restored(5);".to_owned() + &apply("5"), false),
        ("node.applied(node.now() < 1 ? 1 : 2, null);".to_owned(), false),
    ] {
        assert_eq!(
            violated_by(&calls, restart),
            Vec::from_iter((!is_in_order).then_some("in-order")),
            "{calls}"
        );
    }
}

#[test]
fn a_report_is_lost_with_the_write_before_it() {
    let calls = "if (node.now() < 1) { node.persist(1); node.applied(2, null); }";
    assert_eq!(violated_by(calls, ";disk_us=5000-5000"), ["in-order"]);
    assert_eq!(violated_by(calls, ";disk_us=5000-5000;@1000crash.n1;@2000restart.n1"), [""; 0]);
}

#[test]
fn invalid_reports_stop_the_program() {
    for calls in [
        "node.report({ term: -1, role: 'leader' })",
        "node.report({ term: 1, role: 'boss' })",
        "node.report({ term: 1, role: 'leader', votes: ['n9'] })",
        "node.restored('1')",
        "node.applied(1, null, -1)",
    ] {
        assert_eq!(violated_by(calls, ""), ["no-errors"], "{calls}");
    }
}
