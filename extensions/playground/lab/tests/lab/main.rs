//! Tests that correct, flawed and broken programs get the right verdicts.

mod conventions;
mod layout;
mod monotonic;
mod mutants;
mod names;
mod nodejs;
mod pacing;
mod raft;
mod raft_diagram;
mod results;
mod search;
mod service_replies;
mod services;
mod setup;
mod workloads;

use std::pin::pin;
use std::task::{Context, Poll, Waker};

use faultscope_conformance::open_link;
use faultscope_framework::analysis::check::{FaultPlan, Trial};
use faultscope_framework::analysis::verdict;
use faultscope_framework::run::session::Session;
use faultscope_lab::coding_task::CodingTask;
use faultscope_lab::i18n::Lang;
use faultscope_lab::{Variant, code_setting};
use faultscope_program_check::{DEFAULT_DURATION_US, DEFAULT_SEEDS, FaultLevel, LevelRun};
use faultscope_sim::{MonitorStatus, RunSpec};
use faultscope_testing::by_tier;
use lab_playground::LAB;

faultscope_conformance::tests!(lab_playground::LAB, user_programs);

/// Loads a compiled program, and returns its digest.
fn load_binary(module: &[u8]) -> String {
    match pin!(faultscope_sandbox::binary::load(module)).poll(&mut Context::from_waker(Waker::noop())) {
        Poll::Ready(result) => result.expect("the module should load"),
        Poll::Pending => panic!("only a browser loads asynchronously"),
    }
}

fn task(id: &str) -> &'static CodingTask {
    LAB.variant(id).and_then(Variant::coding_task).expect("the challenge should exist")
}

fn spec(id: &str, source: &str) -> RunSpec {
    let mut spec = RunSpec::new(LAB.id, id);
    code_setting::set(&mut spec, code_setting::encode(source).expect("the program should fit a link"));
    spec
}

fn check(id: &str, source: &str, level: FaultLevel, seed: u64) -> LevelRun {
    let session = Session::at_start(&LAB, &spec(id, source)).expect("the run should open");
    level.check(faultscope_program_check::trials(&session, DEFAULT_DURATION_US)(level, seed))
}

/// Asserts that the default seeds of a level find a violation of `property`, which may list alternatives as
/// `a|b`, and returns its run.
#[track_caller]
fn assert_fails(
    id: &str,
    source: &str,
    level: FaultLevel,
    property: &str,
) -> faultscope_program_check::Violation {
    let violation = (0..DEFAULT_SEEDS).find_map(|seed| check(id, source, level, seed).violation);
    let violation = violation.unwrap_or_else(|| panic!("{id} should violate {property} at {level:?}"));
    let found = violation.property_id();
    assert!(property.split('|').any(|expected| expected == found), "{id} at {level:?} violates {found}");
    violation
}

#[track_caller]
fn assert_passes(id: &str, source: &str, level: FaultLevel, seeds: u64) {
    for seed in 0..seeds {
        let run = check(id, source, level, seed);
        assert_eq!(run.violation.map(|it| it.property_id()), None, "{id} at {level:?}, seed {seed}");
        assert!(!run.is_undecided && run.cost.successes > 0, "{id} at {level:?}, seed {seed}");
    }
}

/// Returns a challenge's solution with one passage replaced.
#[track_caller]
fn mutant(id: &str, old: &str, new: &str) -> String {
    assert!(task(id).solution.contains(old), "{id} should contain {old}");
    task(id).solution.replace(old, new)
}

#[test]
#[ignore = "slow"]
fn solutions_pass_every_level() {
    for id in LAB.variants.iter().map(|variant| variant.info().id) {
        assert_passes(id, task(id).solution, FaultLevel::None, 1);
        assert_passes(id, task(id).solution, FaultLevel::Crashes, by_tier(5, 200));
        for level in [FaultLevel::Loss, FaultLevel::Partitions] {
            assert_passes(id, task(id).solution, level, by_tier(1, 100));
        }
    }
}

#[test]
#[ignore = "slow"]
fn starters_fail_at_their_level() {
    for (id, level, property) in [
        ("echo", FaultLevel::None, "available"),
        ("unique-ids", FaultLevel::Crashes, "unique"),
        ("broadcast", FaultLevel::Loss, "delivered"),
        ("g-counter", FaultLevel::Loss, "converges"),
        ("leader-election", FaultLevel::Partitions, "one-leader|majority-elects"),
        ("kafka", FaultLevel::None, "valid-logs"),
        ("txn-rw-register", FaultLevel::None, "isolated"),
        ("lin-kv", FaultLevel::None, "linearizable"),
        ("raft", FaultLevel::Partitions, "same-entries|linearizable"),
    ] {
        assert_fails(id, task(id).starter, level, property);
        if level != FaultLevel::None {
            assert_passes(id, task(id).starter, FaultLevel::None, 1);
        }
    }
}

#[test]
#[ignore = "slow"]
fn shrunk_failure_replays_from_its_link_and_names_the_lost_message() {
    let shrunk = assert_fails("broadcast", task("broadcast").starter, FaultLevel::Loss, "delivered").shrink();
    let message = faultscope_program_check::describe_failure(&LAB, "delivered", &shrunk, Lang::En);
    assert!(message.contains("has not returned message"), "{message}");
    let session = open_link(&LAB, &faultscope_framework::run::link::encode_link(&shrunk.run)).unwrap();
    let delivered = session.properties().iter().find(|property| property.id == "delivered").unwrap();
    assert!(verdict::for_session(&session, delivered).is_violated());
}

#[test]
fn programs_that_answer_nothing_or_only_errors_fail() {
    let silent = "export function onMessage() {}";
    let refusing = "export function onMessage(node, msg) { node.reply(msg, { type: 'error', code: 11 }); }";
    for id in LAB.variants.iter().map(|variant| variant.info().id) {
        for source in [silent, refusing] {
            assert_fails(
                id,
                source,
                FaultLevel::None,
                match id {
                    "lin-kv" | "raft" => "progress|majority-serves",
                    "kafka" => "polled|majority-serves",
                    "txn-rw-register" => "total-availability",
                    _ => "available",
                },
            );
        }
    }
}

#[test]
#[ignore = "slow"]
fn subtle_flaws_are_found() {
    use FaultLevel::{Crashes, Loss, Partitions};
    let fixed_leader = "export function onMessage(node, msg) { node.reply(msg, { type: 'leader_ok', term: 1, leader: 'n1' }); }";
    assert_fails("leader-election", fixed_leader, Partitions, "failover");
    let local_read = "if (msg.body.type === 'read') return node.reply(msg, apply(state.data, msg.body));\n  if (type === 'forward')";
    for (id, old, new, level, property) in [
        ("echo", "echo: msg.body.echo", "echo: 'other'", FaultLevel::None, "valid-replies"),
        ("echo", "msg.body.type === 'echo'", "node.now() < 4000", Loss, "responsive"),
        ("unique-ids", "${node.state.count}", "${Date.now()}", FaultLevel::None, "unique"),
        ("unique-ids", "${node.id}-", "", FaultLevel::None, "unique"),
        (
            "broadcast",
            "messages.filter((message) => !known.includes(message))",
            "messages",
            Loss,
            "integrity",
        ),
        ("broadcast", "peers.length > 0", "false", Partitions, "delivered"),
        ("broadcast", "node.persist(node.state);", "", Crashes, "delivered"),
        (
            "g-counter",
            "Math.max(counts[id] ?? 0, count)",
            "(counts[id] ?? 0) + count",
            FaultLevel::None,
            "no-overcount",
        ),
        ("g-counter", "node.persist(counts[node.id]);", "", Crashes, "converges"),
        (
            "leader-election",
            "2 * state.votes.length >",
            "3 * state.votes.length >=",
            Partitions,
            "one-leader|majority-elects",
        ),
        ("leader-election", "node.persist({ term, votedFor });", "", Crashes, "one-leader"),
        ("leader-election", "state.leader = msg.src;", "", FaultLevel::None, "failover"),
        ("lin-kv", "if (type === 'forward')", local_read, FaultLevel::None, "linearizable"),
        ("lin-kv", "data[key] !== from", "true", FaultLevel::None, "linearizable"),
        ("lin-kv", "node.persist({ term, votedFor, log });", "", Crashes, "linearizable|same-entries"),
    ] {
        assert_fails(id, &mutant(id, old, new), level, property);
    }
}

#[test]
fn errors_name_node_line_and_step() {
    for (source, expected) in [
        ("\nexport function onMessage( {", "n1 stopped in init (node.js:2) at step 1. SyntaxError"),
        (
            "export function onMessage(node, msg) {\n\n  msg.a.b;\n}",
            "stopped in onMessage (node.js:3) at step ",
        ),
    ] {
        let shrunk = assert_fails("echo", source, FaultLevel::None, "no-errors").shrink();
        let message = faultscope_program_check::describe_failure(&LAB, "no-errors", &shrunk, Lang::En);
        assert!(message.contains(expected), "{message}");
    }
}

#[test]
fn error_in_the_topology_handler_is_not_blamed_on_init() {
    let source = "export function onMessage(node, msg) { msg.body.missing.n1; }";
    let shrunk = assert_fails("broadcast", source, FaultLevel::None, "no-errors").shrink();
    assert!(
        faultscope_program_check::describe_failure(&LAB, "no-errors", &shrunk, Lang::En)
            .contains("in onMessage")
    );
}

#[test]
#[ignore = "slow"]
fn message_storm_is_stopped() {
    let source = "export function onMessage(node) { for (const id of node.nodeIds) node.send(id, { type: 'storm' }); }";
    let mut session = Session::open(&LAB, &spec("echo", source)).unwrap();
    assert!(session.advance(3_000_000, 200_000), "the run should stay short");
    assert!(session.properties().iter().any(|property| property.id == "no-errors" && property.is_violated()));
}

#[test]
#[ignore = "slow"]
fn restarts_do_not_reset_the_limit_on_retained_output() {
    // Every start is charged for the stored value, which is 200 KB.
    let source = "export function init(node) { if (node.now() < 1) node.persist('x'.repeat(200000)); }
        export function onMessage() {}";
    let restart = |index| format!(";@{0}crash.n1;@{0}restart.n1", 100_000 + index);
    let restarts: String = (0..340).map(restart).collect();
    let mut session = open_link(&LAB, &format!("{}{restarts}", spec("echo", source))).unwrap();
    session.advance(100_340, 10_000);
    let status = &session.properties().iter().find(|property| property.id == "no-errors").unwrap().status;
    assert!(matches!(status, MonitorStatus::Triggered { at_us: 100_334, .. }), "restart 335 should fail");
}

#[test]
fn module_variables_survive_seeking_and_branching() {
    let source = "let count = 0;
        export function onMessage(node, msg) { node.state.count = ++count; node.reply(msg, { type: 'generate_ok', id: node.id + count }); }";
    let mut session = Session::open(&LAB, &spec("unique-ids", source)).unwrap();
    let states = |session: &Session| {
        session.world().servers().map(|node| session.variant().state(node)).collect::<Vec<_>>()
    };
    session.seek_time(1_000_000);
    let earlier = states(&session);
    session.seek_time(1_900_000);
    assert_ne!(states(&session), earlier);
    session.seek_time(1_000_000);
    assert_eq!(states(&session), earlier);

    session.apply_action(faultscope_sim::Action::parse("do.c1.generate.n1").unwrap()).unwrap();
    session.advance(3_000_000, 10_000);
    let replayed = open_link(&LAB, &session.link()).unwrap();
    assert_eq!(replayed.world().fingerprint(), session.world().fingerprint());
    assert_eq!(states(&replayed), states(&session));
    assert!(!session.properties().iter().any(faultscope_sim::Property::is_violated));
}

/// Links name the starter and the solution, so changing them, the workload or the interpreter changes old runs.
#[test]
fn runs_are_unchanged() {
    for (id, fingerprints) in [
        ("echo", ["46505c07b6bf677d", "20658c7b4577ab1e"]),
        ("unique-ids", ["5ab6832e8a01c2c7", "40fdb212a8ae64dc"]),
        ("broadcast", ["095b15e74deb3f72", "e634e59eae4c391b"]),
        ("g-counter", ["8b266bff1e233485", "612d1f51fe36477b"]),
        ("leader-election", ["6b418f1d0fa64fbe", "2bd1b9d3df965a5a"]),
        ("lin-kv", ["0df4b34378faf191", "009446c22c8008ac"]),
    ] {
        for (code, expected) in ["starter", "solution"].into_iter().zip(fingerprints) {
            let link = format!("playground:{id};r1;s7;code={code};@700000crash.n1;@900000restart.n1");
            let mut session = open_link(&LAB, &link).unwrap();
            session.advance(2_000_000, 10_000);
            assert_eq!(format!("{:016x}", session.world().fingerprint()), expected, "{link}");
        }
    }
}

/// The broadcast lesson's exercise: the diagram shows that a restarted server has forgotten a message.
#[test]
fn read_shows_what_a_crash_erased() {
    let spec = "playground:broadcast;r1;s2;servers=3;clients=1;think_us=1000000-1000000;update_window=1;\
        @300000crash.n2;@310000restart.n2;@400000do.c1.read.n2";
    let session = faultscope_conformance::testing::session_at(&LAB, spec, 600_000);
    faultscope_conformance::testing::assert_shows(
        &session,
        faultscope_core::NodeId::server(2),
        "read: lacks 2",
    );
}

#[test]
fn diagram_shows_each_servers_state() {
    let spec = "playground:broadcast;r1;s2;servers=3;clients=1;think_us=1000000-1000000;update_window=1;\
        @300000crash.n2;@310000restart.n2";
    let session = faultscope_conformance::testing::session_at(&LAB, spec, 400_000);
    for (server, label) in [(1, "messages (1)"), (1, "2"), (2, "messages = []")] {
        faultscope_conformance::testing::assert_shows(
            &session,
            faultscope_core::NodeId::server(server),
            label,
        );
    }
}
