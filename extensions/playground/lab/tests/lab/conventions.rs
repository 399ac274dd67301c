//! Tests Maelstrom's conventions: what is valid in the original challenges passes, and real bugs are found.

use faultscope_conformance::{open_at_start, open_link};
use faultscope_framework::run::session::Session;
use faultscope_lab::i18n::Lang;
use faultscope_program_check::FaultLevel::{Crashes, Loss, Partitions};
use faultscope_program_check::{
    CheckPlan, DEFAULT_DURATION_US, FailureReport, FaultLevel, Measurement, Violation, trials,
};
use faultscope_sim::StepKind;
use faultscope_testing::by_tier;
use lab_playground::LAB;
use serde_json::Value;

use super::{mutant, spec, task};

/// A counter in `seq-kv`. `UPDATE` and `SYNC` stand for its critical requests.
const SERVICE_COUNTER: &str = "const waiting = new Map(); let id = 0;
    export async function onMessage(node, msg) {
      if (msg.src === 'seq-kv') return waiting.get(msg.body.in_reply_to)?.(msg.body);
      const call = (body) => new Promise((resolve) => {
        id = Math.max(id + 1, Math.floor(node.now() * 1000));
        waiting.set(id, resolve); node.send('seq-kv', { key: 'sum', ...body, msg_id: id }); });
      const read = async () => { SYNC; return (await call({ type: 'read' })).value ?? 0; };
      if (msg.body.type === 'read') return node.reply(msg, { type: 'read_ok', value: await read() });
      for (;;) {
        const from = await read(), to = from + msg.body.delta;
        if ((await call(UPDATE)).type !== 'error') return node.reply(msg, { type: 'add_ok' });
      }
    }";
const SYNC: &str = "await call({ type: 'write', key: node.id, value: id })";
const CAS: &str = "{ type: 'cas', from, to, create_if_not_exists: true }";

fn open(id: &str, source: &str, settings: &str) -> Session {
    open_at_start(&LAB, &format!("{}{settings}", spec(id, source))).expect("the run should open")
}

fn maelstrom(id: &str, source: &str) -> Session {
    open(id, source, ";conventions=maelstrom")
}

/// Returns the first violation among the first `seeds` seeds. Every other run must be decided.
pub(super) fn find(session: &Session, level: FaultLevel, seeds: u64) -> Option<Violation> {
    (0..seeds).find_map(|seed| {
        let run = level.check(trials(session, DEFAULT_DURATION_US)(level, seed));
        let is_decided = run.violation.is_some() || !run.is_undecided && run.cost.successes > 0;
        assert!(is_decided, "{} at {level:?}, seed {seed}", session.variant().info().id);
        run.violation
    })
}

fn violated(session: &Session, level: FaultLevel, seeds: u64) -> Option<&'static str> {
    find(session, level, seeds).map(|violation| violation.property_id())
}

#[test]
#[ignore = "slow"]
fn solutions_pass_under_maelstroms_conventions() {
    for id in LAB.variants.iter().map(|variant| variant.info().id) {
        for level in FaultLevel::ALL {
            let seeds = by_tier(u64::from(level >= Partitions), 32);
            assert_eq!(violated(&maelstrom(id, task(id).solution), level, seeds), None, "{id} at {level:?}");
        }
    }
}

#[test]
fn only_maelstroms_faults_are_required() {
    let required = |session: Session| {
        let plan = CheckPlan::new(session.variant(), session.settings());
        FaultLevel::ALL.map(|level| plan.is_required(level))
    };
    assert_eq!(required(open("broadcast", "", "")), [true; 4]);
    assert_eq!(required(maelstrom("broadcast", "")), [true, false, true, false]);
    assert_eq!(required(maelstrom("echo", "")), [true, false, false, false]);
}

#[test]
fn final_reads_follow_ten_quiet_seconds_on_every_server() {
    let actions = ";conventions=maelstrom;timeout_us=1000000;@6000000cut.n1;@7000000heal";
    let mut session = open("broadcast", task("broadcast").solution, actions);
    session.play_ahead(25_000_000, 10_000);
    let mut requests = Vec::new();
    session.run().replay_world(session.len(), |_, step| {
        requests.extend((step.kind == StepKind::Command).then(|| (step.at_us, step.sent[0].to.number())));
    });
    assert_eq!(requests[45].0, 17_000_000);
    assert!(requests[45..].iter().map(|(_, server)| *server).eq(1..=5));
    // This is the default under the other conventions, and must not be dropped from the link.
    assert!(session.spec_without_cursor().to_string().contains("timeout_us=1000000"));
}

#[test]
#[ignore = "slow"]
fn naive_broadcast_loses_a_message_in_a_partition() {
    let session = maelstrom("broadcast", task("broadcast").starter);
    assert_eq!(violated(&session, FaultLevel::None, 1), None);
    assert_eq!(violated(&session, Loss, 8), Some("delivered"));
    let shrunk = find(&session, Partitions, 1).unwrap().shrink();
    let report = FailureReport::new(&LAB, "delivered", &shrunk, Lang::En);
    let steps: Vec<&str> = report.steps.iter().map(|step| &*step.text).collect();
    assert!(
        steps[0].contains("acknowledges") && steps[1].ends_with("is lost") && steps[2].contains("without"),
        "{steps:?}"
    );
    assert_eq!(shrunk.run.actions.len(), 2);
}

#[test]
fn replies_are_judged_as_in_maelstrom() {
    for (fields, expected) in [
        ("messages: node.now() < 5000 && node.random() < 0.5 ? null : ALL", None),
        ("messages: [0, null, ...ALL, ...ALL]", None),
        ("messages: node.now() < 1000 ? undefined : ALL", None),
        ("messages: null", Some("delivered")),
        ("messages: ALL, extra: 1", Some("succeeds")),
        ("messages: node.now() > 10000 ? undefined : ALL", Some("final-reads")),
    ] {
        let source = task("broadcast").starter.replace("messages: node.state.messages", fields);
        let session = maelstrom("broadcast", &source.replace("ALL", "node.state.messages"));
        assert_eq!(violated(&session, FaultLevel::None, 1), expected, "{fields}");
    }
}

/// Returns the first violation in a run without faults, and the descriptions of the remarks.
pub(super) fn remarks(session: &Session) -> (Option<&'static str>, Vec<String>) {
    let run = FaultLevel::None.check(trials(session, DEFAULT_DURATION_US)(FaultLevel::None, 0));
    assert!(run.violation.is_some() || !run.is_undecided);
    let remarks = run.remarks.iter().map(|it| format!("{}: {}", it.property_id(), it.describe(Lang::En)));
    (run.violation.map(|it| it.property_id()), remarks.collect())
}

/// Transactions on one server, which reads an unwritten key as 0.
const UNWRITTEN_IS_ZERO: &str = "export function onMessage(node, msg) {
      const txn = msg.body.txn?.map(([f, key, value]) => {
        if (f === 'w') node.state[key] = value;
        return [f, key, node.state[key] ?? 0];
      });
      if (txn) node.reply(msg, { type: 'txn_ok', txn });
    }";

#[test]
#[ignore = "slow"]
fn stricter_rules_are_reported_and_hide_no_other_bug() {
    let late_refusal = UNWRITTEN_IS_ZERO.replace(
        "type: 'txn_ok'",
        "type: msg.body.msg_id > 99 ? 'error' : 'txn_ok', code: msg.body.msg_id > 99 ? 13 : undefined",
    );
    let own_write_unseen = UNWRITTEN_IS_ZERO.replace("node.state[key] ?? 0", "value");
    let one_silent = task("broadcast").starter.replace(
        "messages: node.state.messages",
        "messages: node.id === 'n2' ? undefined : node.state.messages",
    );
    let no_list =
        mutant("kafka", "'list_committed_offsets_ok', offsets", "'list_committed_offsets_ok', offsets: null");
    for (id, source, servers, violation, remark) in [
        ("txn-rw-register", UNWRITTEN_IS_ZERO, 1, None, "valid-reads: Beyond the challenge"),
        ("txn-rw-register", &late_refusal, 1, Some("total-availability"), "garbage-read"),
        ("txn-rw-register", &own_write_unseen, 1, None, "internal"),
        ("broadcast", &one_silent, 3, None, "beyond the challenge, n2 has not answered"),
        ("kafka", &no_list, 1, None, "beyond the challenge, no list_committed_offsets"),
    ] {
        let (found, remarks) =
            remarks(&open(id, source, &format!(";servers={servers};conventions=maelstrom")));
        assert!(
            found == violation && remarks.len() == 1 && remarks[0].contains(remark),
            "{found:?} {remarks:?}"
        );
    }
    let strict = open("txn-rw-register", UNWRITTEN_IS_ZERO, ";servers=1");
    assert_eq!(remarks(&strict), (Some("isolated"), Vec::new()));
}

#[test]
fn every_gossip_glomers_challenge_has_the_services() {
    let source = "export function onMessage(node, msg) {
        if (msg.src === 'lin-kv') return;
        node.send('lin-kv', { type: 'read', key: 0, msg_id: 1 });
        node.reply(msg, { type: 'echo_ok', echo: msg.body.echo }); }";
    assert_eq!(violated(&maelstrom("echo", source), FaultLevel::None, 1), None);
    assert_eq!(violated(&open("echo", source, ""), FaultLevel::None, 1), Some("no-errors"));
}

#[test]
fn ids_need_total_availability_but_not_a_disk() {
    let central = "let count = 0; export function onMessage(node, msg) {
        if (node.id !== 'n1') return node.send('n1', { type: 'forward', msg });
        node.reply(msg.body.msg ?? msg, { type: 'generate_ok', id: ++count }); }";
    assert_eq!(violated(&maelstrom("unique-ids", central), FaultLevel::None, 1), None);
    assert_eq!(violated(&maelstrom("unique-ids", central), Partitions, 1), Some("total-availability"));
    let volatile = maelstrom("unique-ids", task("unique-ids").starter);
    assert_eq!(violated(&volatile, Partitions, 2), None);
    assert_eq!(violated(&volatile, Crashes, 8), Some("unique"));
    let milliseconds = mutant("unique-ids", "${node.state.count}", "${Date.now()}");
    assert_eq!(violated(&maelstrom("unique-ids", &milliseconds), FaultLevel::None, 8), Some("unique"));
}

#[test]
#[ignore = "slow"]
fn counter_in_a_service_needs_fresh_reads_and_atomic_updates() {
    let counter = |sync, update| SERVICE_COUNTER.replace("SYNC", sync).replace("UPDATE", update);
    for level in FaultLevel::ALL {
        for settings in ["", ";conventions=maelstrom"] {
            let session = open("g-counter", &counter(SYNC, CAS), settings);
            assert_eq!(violated(&session, level, by_tier(1, 40)), None, "{level:?}{settings}");
        }
    }
    for source in [counter("", CAS), counter(SYNC, "{ type: 'write', value: to }")] {
        assert_eq!(violated(&maelstrom("g-counter", &source), FaultLevel::None, 8), Some("converges"));
    }
}

#[test]
#[ignore = "slow"]
fn smallest_and_largest_clusters_are_decided() {
    for (servers, seeds) in [(1, by_tier(3, 16)), (2, by_tier(3, 16)), (25, by_tier(1, 16))] {
        for conventions in ["auto", "maelstrom"] {
            let settings = format!(";servers={servers};conventions={conventions}");
            let solution = open("broadcast", task("broadcast").solution, &settings);
            assert_eq!(violated(&solution, Crashes, seeds), None, "{settings}");
            let starter = open("broadcast", task("broadcast").starter, &settings);
            let expected = (servers > 1 && seeds > 0).then_some("delivered");
            assert_eq!(violated(&starter, Partitions, seeds), expected, "{settings}");
        }
    }
}

/// Measures a broadcast that sends its new messages to every peer, `delay_ms` after the first of them.
fn measure(delay_ms: u64) -> Value {
    let source = format!(
        "const all = []; let fresh = [];
        export function onMessage(node, msg) {{
          const {{ type, message, messages }} = msg.body;
          if (type === 'read') node.reply(msg, {{ type: 'read_ok', messages: all }});
          if (type === 'gossip') all.push(...messages);
          if (type !== 'broadcast') return;
          all.push(message);
          if (fresh.push(message) === 1) node.setTimer('flush', {delay_ms});
          node.reply(msg, {{ type: 'broadcast_ok' }});
        }}
        export function onTimer(node) {{
          for (const id of node.nodeIds) if (id !== node.id) node.send(id, {{ type: 'gossip', messages: fresh }});
          fresh = [];
        }}"
    );
    // Easier settings must have no effect.
    let session = open("broadcast", &source, ";servers=2;latency_us=0-0");
    let mut measurement = Measurement::new(&session).expect("broadcast should have goals");
    assert!(!measurement.advance(1_000) && !measurement.report().has_passed());
    assert!(measurement.advance(u64::MAX));
    measurement.report().to_json()
}

#[test]
#[ignore = "slow"]
fn efficiency_matches_the_analysis_of_a_direct_broadcast() {
    let cases =
        [(1_000, [false, true]), (0, [true, true]), (2_500, [false, false]), (60_000, [false, false])];
    for (delay_ms, met) in cases.into_iter().take(by_tier(1, 4)) {
        let report = measure(delay_ms);
        assert_eq!([0, 1].map(|goal| report["goals"][goal]["met"] == true), met, "{report}");
        assert_eq!(report["failure"].is_string(), delay_ms > 10_000, "{report}");
        if report["failure"].is_null() {
            let number = |key| report[key].as_u64().unwrap();
            assert_eq!(number("operations"), 2_025);
            assert!((delay_ms + 95..=delay_ms + 101).contains(&number("max_stable_latency_ms")), "{report}");
            // Each server gets two broadcasts per second, so a batch has one and those during the delay.
            let expected = 24 * 1_000 * 500 / (500 + delay_ms);
            assert!(number("server_messages").abs_diff(expected) < expected / 6, "{report}");
        }
    }
}

#[test]
fn a_server_that_stops_answering_is_traced_to_its_last_answer() {
    let source = "let isLocked = false;
        export function onMessage(node, msg) {
            if (!isLocked) node.reply(msg, { type: `${msg.body.type}_ok`, messages: [] });
            isLocked ||= msg.body.type === 'broadcast';
        }";
    let run = format!("{};servers=1;conventions=maelstrom", spec("broadcast", source));
    let mut session = open_link(&LAB, &run).unwrap();
    session.advance(300_000_000, 10_000);
    let property = session.properties().iter().find(|property| property.id == "final-reads").unwrap();
    let steps = FailureReport::of_violation(&session, property, Lang::En).unwrap().steps;
    let labels = Vec::from_iter(steps.iter().map(|step| &step.text));
    assert_eq!(steps.len(), 3, "{labels:#?}");
    assert!(labels[0].contains("answers") && labels[1].contains("gets no answer"), "{labels:#?}");
    assert!(steps[1].at_us < 1_000_000 && steps[2].at_us > 10_000_000, "{labels:#?}");
}
