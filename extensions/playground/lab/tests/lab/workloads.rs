//! Tests that the log and transaction challenges find each anomaly, and accept unusual but correct programs.

use faultscope_conformance::open_at_start;
use faultscope_framework::analysis::check::{FaultPlan, Trial};
use faultscope_framework::run::session::Session;
use faultscope_lab::i18n::Lang;
use faultscope_program_check::{DEFAULT_DURATION_US, FaultLevel};
use faultscope_sim::MonitorStatus;
use faultscope_testing::by_tier;
use lab_playground::LAB;

use super::{assert_fails, mutant, spec, task};

const TXN: &str = "txn-rw-register";
const MAELSTROM: &str = "servers=1;update_window=10;conventions=maelstrom";

/// A log for one server, with sparse offsets.
const LOCAL_LOG: &str = "const logs = { 0: [], 1: [] }, commits = {};
    let next = 1000;
    export function onMessage(node, msg) {
      const { type, key, offsets } = msg.body, reply = { type: type + '_ok' };
      if (type === 'send') {
        logs[key].push([next += 10, msg.body.msg]);
        reply.offset = next;
      } else if (type === 'poll') {
        reply.msgs = {};
        for (const k in offsets) reply.msgs[k] = logs[k].filter(([at]) => at >= offsets[k]);
      } else if (type === 'commit_offsets') {
        for (const k in offsets) commits[k] = Math.max(commits[k] ?? 0, offsets[k]);
      } else reply.offsets = commits;
      node.reply(msg, reply);
    }";

/// A store for one server that interleaves the accesses of concurrent transactions.
const INTERLEAVING_STORE: &str = "const data = {}, sleeping = [];
    export function onTimer(node, name) { sleeping[name](); }
    export async function onMessage(node, msg) {
      for (const access of msg.body.txn) {
        if (access[0] === 'w') data[access[1]] = access[2];
        else access[2] = data[access[1]] ?? null;
        await new Promise((wake) => node.setTimer(`${sleeping.push(wake) - 1}`, 100));
      }
      node.reply(msg, { type: 'txn_ok', txn: msg.body.txn });
    }";

#[track_caller]
fn local_log(old: &str, new: &str) -> String {
    assert!(LOCAL_LOG.contains(old), "{old}");
    LOCAL_LOG.replace(old, new)
}

pub(super) fn open(id: &str, source: &str, settings: &str) -> Session {
    open_at_start(&LAB, &format!("{};{settings}", spec(id, source))).expect("the run should open")
}

/// Returns the property that a run of this level violates.
fn violated(id: &str, source: &str, settings: &str, level: FaultLevel) -> Option<&'static str> {
    let session = open(id, source, settings);
    let (variant, settings) = (session.variant(), session.settings().clone());
    let until_us = DEFAULT_DURATION_US;
    let run = level.check(Trial { lab: &LAB, variant, settings, seed: 0, faults: FaultPlan::None, until_us });
    assert!(!run.is_undecided);
    run.violation.map(|violation| violation.property_id())
}

/// Asserts that a run's first violation has this name and explanation, and is traced to a server's answer.
#[track_caller]
pub(super) fn assert_anomaly(id: &str, source: &str, settings: &str, [name, explanation]: [&str; 2]) {
    let mut session = open(id, source, settings);
    for tenth in 1..100 {
        session.advance(tenth * 100_000, 10_000);
        for property in session.properties() {
            let MonitorStatus::Triggered { step, evidence, .. } = &property.status else { continue };
            let trace = (task(id).trace_failure)(session.run(), property, *step, Lang::En.into());
            let text = LAB.describe_evidence(property.id, evidence, Lang::En);
            assert!(!LAB.describe_evidence(property.id, evidence, Lang::Zh).contains("_zh}"), "{text}");
            assert!(text.contains(name) && text.contains(explanation), "expected {name}: {text}");
            return assert!(trace.steps.iter().any(|step| step.text.contains("answers")), "{text}");
        }
    }
    panic!("the run should show {name}");
}

#[test]
fn log_anomalies_are_named_and_explained() {
    let (acknowledge, filter) = ("reply.offset = next;", "at >= offsets[k]");
    for (old, new, expected) in [
        ("msg.body.msg]", "-1]", ["garbage-read", "no client sent"]),
        (acknowledge, "reply.type = 'error'; reply.code = 11;", ["G1a", "no effect"]),
        (
            acknowledge,
            "reply.offset = next; logs[key].push([++next, msg.body.msg]);",
            ["duplicate", "also at"],
        ),
        ("logs[key].push([next += 10, msg.body.msg]);", "", ["inconsistent-offsets", "same offset"]),
        (filter, "true", ["nonmonotonic-poll", "already polled"]),
        (filter, "at >= offsets[k] && at % 30", ["poll-skip", ", which holds message"]),
        ("= commits;", "= { 0: next };", ["Offset too high", "at most"]),
        (acknowledge, "reply.offset = `${next}`;", ["Invalid reply", "send_ok"]),
    ] {
        assert_anomaly("kafka", &local_log(old, new), "servers=1", expected);
    }
    let descending = local_log("push([next += 10", "unshift([next -= 10");
    let sends = "servers=1;latency_us=100-100;@1do.c1.send.n1.0;@1000do.c1.send.n1.0";
    assert_anomaly(
        "kafka",
        &descending,
        sends,
        ["nonmonotonic-send", "previous message, 2, has the higher offset 990"],
    );
}

#[test]
fn skipped_offset_is_named_with_its_message() {
    let (_, run) = include_str!("cases/kafka.poll-skips-hole.run").trim().split_once(";s1;").unwrap();
    let source = include_str!("cases/kafka.poll-skips-hole.bad.js");
    assert_anomaly("kafka", source, run, ["poll-skip", "skipped offset 1, which holds message 6"]);
}

#[test]
fn messages_say_which_way_a_reply_is_wrong() {
    let reply = |body: &str| {
        format!(
            "export function onMessage(node, msg) {{ node.reply(msg, {{ type: msg.body.type + '_ok', {body} }}); }}"
        )
    };
    let requests = "servers=1;latency_us=100-100;@1do.c1.broadcast.n1;@1000do.c1.read.n1";
    for (body, expected) in [
        ("messages: [2, 2]", ["Invalid read", "message 2 twice"]),
        ("messages: [7]", ["Invalid read", "message 7 although nobody"]),
        ("type: 'error', code: 11", ["Failed request", r#""code":11"#]),
    ] {
        assert_anomaly("broadcast", &reply(body), requests, expected);
    }
}

#[test]
fn logs_may_be_partial_but_must_lose_nothing() {
    let filter = "at >= offsets[k])";
    for (old, new, expected) in [
        (filter, "at >= offsets[k]).slice(0, 1)", [None, None]),
        (filter, "at >= offsets[k] && at > 1010)", [Some("polled"), Some("no-lost-writes")]),
        (filter, "at >= offsets[k] && at < next)", [Some("polled"), Some("no-lost-writes")]),
        ("= commits;", "= {};", [Some("commits-kept"), None]),
    ] {
        let found = ["servers=1;clients=1", MAELSTROM]
            .map(|it| violated("kafka", &local_log(old, new), it, FaultLevel::None));
        assert_eq!(found, expected, "{new}");
    }
}

#[test]
fn transaction_anomalies_are_named_and_explained() {
    let read = "registers[key]?.value ?? null";
    for (old, new, expected) in [
        ("?? null", "?? 0", ["garbage-read", "=0 returns a value that nobody wrote"]),
        (read, "value", ["internal", "=∅ contradicts w("]),
        ("'txn_ok', txn", "'txn_ok', txn: txn.slice(1)", ["Invalid reply", "txn_ok"]),
    ] {
        assert_anomaly(TXN, &mutant(TXN, old, new), "servers=1", expected);
    }
    let aborting = mutant(TXN, "type: 'txn_ok'", "code: 30, type: txn[0][0] === 'w' ? 'error' : 'txn_ok'");
    assert_anomaly(TXN, &aborting, "servers=1;consistency=serializable", ["G1a", "aborted"]);
    assert_anomaly(TXN, INTERLEAVING_STORE, "servers=1", ["G1b", "replaced"]);
}

#[test]
fn cycles_are_found_under_the_chosen_model() {
    let solution = task(TXN).solution;
    let backwards = INTERLEAVING_STORE.replace(
        "of msg.body.txn",
        "of msg.src === 'c1' ? msg.body.txn : [2, 3, 0, 1].map((i) => msg.body.txn[i]).filter(Boolean)",
    );
    for (source, model, second, expected) in [
        (&*backwards, "read-uncommitted", "@2do.c2.txn.n1.0", ["G0", "ww(0)"]),
        (solution, "snapshot-isolation", "@2do.c2.txn.n2.0", ["G-single", "update is lost"]),
        (solution, "strict-serializable", "@2000do.c2.read.n2", ["realtime", "real-time order"]),
    ] {
        // The commands end before the clients' own requests begin.
        let settings =
            format!("consistency={model};latency_us=100-100;disk_us=100-100;@1do.c1.txn.n1.0;{second}");
        assert_anomaly(TXN, &source.replace(", 100)", ", 1)"), &settings, expected);
    }
}

#[test]
fn verdict_depends_on_the_model_and_the_conventions() {
    let unreplicated = mutant(TXN, "peer !== node.id", "false");
    for (source, settings, expected) in [
        (task(TXN).solution, "servers=1;consistency=strict-serializable", None),
        (task(TXN).starter, "consistency=read-uncommitted;conventions=maelstrom", None),
        (&unreplicated, "clients=1", Some("replicated")),
        (&unreplicated, "conventions=maelstrom", None),
    ] {
        assert_eq!(violated(TXN, source, settings, FaultLevel::None), expected, "{settings}");
    }
}

#[test]
fn transactions_need_every_server_and_its_disk() {
    let source = task(TXN).solution.replace("export function onMessage", "function serve")
        + "export function onMessage(node, msg) {
            if (node.id === 'n1') serve(node, msg.body.proxied ?? msg);
            else node.send('n1', { type: 'proxy', proxied: msg }); }";
    assert_fails(TXN, &source, FaultLevel::Partitions, "total-availability");
    if by_tier(false, true) {
        assert_fails(TXN, &mutant(TXN, "node.persist(registers)", ""), FaultLevel::Crashes, "replicated");
    }
}
