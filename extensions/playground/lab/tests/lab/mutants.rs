//! Tests that the fault levels find classic bugs and shortcuts, and accept slow but correct programs.

use faultscope_conformance::open_link;
use faultscope_framework::run::session::Session;
use faultscope_lab::i18n::Lang;
use faultscope_program_check::FaultLevel::{Crashes, Loss, Partitions};
use faultscope_program_check::{CheckPlan, DEFAULT_SEEDS, FaultLevel, Situations};
use faultscope_testing::by_tier;
use lab_playground::LAB;

use super::{assert_fails, assert_passes, check, mutant, spec, task};

/// Returns the property that a seed's run violates.
fn violated(id: &str, source: &str, level: FaultLevel, seed: u64) -> Option<&'static str> {
    check(id, source, level, seed).violation.map(|violation| violation.property_id())
}

/// Returns whether a check at default effort finds a violation.
fn is_caught(id: &str, source: &str) -> bool {
    [Crashes, Partitions, Loss]
        .into_iter()
        .any(|level| (0..DEFAULT_SEEDS).any(|seed| violated(id, source, level, seed).is_some()))
}

/// Returns a program that passes every request to n1, which runs the challenge's solution as a cluster of one.
fn on_one_server(id: &str) -> String {
    let solution = task(id).solution.replace("export function onMessage", "function serve");
    format!(
        "{}
        export function onMessage(node, msg) {{
          if (node.id === 'n1') serve(node, msg.body.proxied ?? msg);
          else node.send('n1', {{ type: 'proxy', proxied: msg }});
        }}",
        solution.replace("node.nodeIds", "[node.id]").replace("node.applied", "void ")
    )
}

#[test]
fn one_server_cannot_do_all_the_work() {
    for id in ["unique-ids", "broadcast", "g-counter", "lin-kv"] {
        assert_eq!(violated(id, &on_one_server(id), Partitions, 0), Some("majority-serves"), "{id}");
    }
}

/// A store that keeps each key in the memory of one server.
const SHARDED_STORE: &str = "const data = {};
    export function onMessage(node, msg) {
      const request = msg.body.request ?? msg, { type, key, value, from, to } = request.body;
      const owner = node.nodeIds[key % node.nodeIds.length];
      if (owner !== node.id) return node.send(owner, { type: 'forward', request });
      if (type !== 'write' && !(key in data)) return node.reply(request, { type: 'error', code: 20 });
      if (type === 'cas' && data[key] !== from) return node.reply(request, { type: 'error', code: 22 });
      if (type !== 'read') data[key] = value ?? to;
      node.reply(request, { type: type + '_ok', value: data[key] });
    }";

#[test]
fn sharding_cannot_replace_replication() {
    assert_eq!(violated("lin-kv", SHARDED_STORE, Partitions, 0), Some("majority-serves"));
}

#[test]
fn refusing_lost_keys_cannot_replace_the_disk() {
    let source = SHARDED_STORE.replace("code: 20", "code: 11");
    assert_eq!(violated("lin-kv", &source, Crashes, 4), Some("majority-serves"));
}

#[test]
fn answer_to_a_forwarded_request_names_its_sender() {
    let source = SHARDED_STORE.replace("key % node.nodeIds.length", "1").replace("data[key] }", "9 }");
    let mut session = Session::open(&LAB, &spec("lin-kv", &source)).unwrap();
    session.play_ahead(1_000_000, u64::MAX);
    let property = session.run().head().properties.iter().find(|it| it.is_violated()).unwrap();
    let (last, _) = property.status.step_and_time().unwrap();
    let trace = (task("lin-kv").trace_failure)(session.run(), property, last, Lang::En.into());
    let answers: Vec<_> = trace.steps.iter().filter(|step| step.text.contains("answers")).collect();
    assert!(answers.len() > 1 && answers.iter().all(|step| step.text.starts_with("n2")), "{answers:?}");
    assert!(trace.detail.unwrap().starts_with("n2"));
}

#[test]
fn reply_must_follow_the_write() {
    let (write, reply) = ("node.persist(counts[node.id]);", "node.reply(msg, { type: 'add_ok' });");
    let source = mutant("g-counter", &format!("{write}\n    {reply}"), &format!("{reply} {write}"));
    assert_eq!(violated("g-counter", &source, Crashes, 4), Some("converges"));
}

#[test]
fn faults_wait_for_a_program_that_refuses_at_first() {
    let source = on_one_server("lin-kv").replace("node.persist({ term, votedFor, log });", "").replace(
        "if (node.id === 'n1')",
        "if (node.now() < 5000) node.reply(msg, { type: 'error', code: 11 }); else if (node.id === 'n1')",
    );
    assert_eq!(violated("lin-kv", &source, Crashes, 4), Some("linearizable"));
}

#[test]
fn ids_cannot_be_borrowed_from_the_client() {
    let source = "export function onMessage(node, msg) {
        node.reply(msg, { type: 'generate_ok', id: [node.id, msg.src, msg.body.msg_id] }); }";
    assert_eq!(violated("unique-ids", source, Partitions, 0), Some("unique"));
}

#[test]
fn clock_cannot_tell_requests_apart() {
    let source = "export function onMessage(node, msg) {
        node.reply(msg, { type: 'generate_ok', id: [node.id, node.now()] }); }";
    assert_eq!(violated("unique-ids", source, Loss, 0), Some("unique"));
}

#[test]
fn reads_cannot_replace_replication() {
    let source = "export function init(node) { node.state = { own: node.stored ?? [], reads: {} }; }
        export function onMessage(node, msg) {
          const { own, reads } = node.state, { type, message, read, part } = msg.body;
          if (type === 'broadcast' || type === 'add') {
            own.push(message ?? msg.body.delta);
            node.persist(own);
            node.reply(msg, { type: type + '_ok' });
          } else if (type === 'read') {
            reads[msg.body.msg_id] = { msg, all: [] };
            for (const id of node.nodeIds) node.send(id, { type: 'pull', read: msg.body.msg_id });
            node.setTimer(`${msg.body.msg_id}`, 100);
          } else if (type === 'pull') node.send(msg.src, { type: 'part', read, part: own });
          else if (type === 'part') reads[read]?.all.push(...part);
        }
        export function onTimer(node, read) {
          const { msg, all } = node.state.reads[read];
          delete node.state.reads[read];
          node.reply(msg, { type: 'read_ok', messages: all, value: all.reduce((a, b) => a + b, 0) });
        }";
    assert_eq!(violated("broadcast", source, Loss, 0), Some("monotonic-messages"));
    assert_eq!(violated("g-counter", source, Loss, 0), Some("monotonic-value"));
}

#[test]
fn failure_detector_cannot_replace_an_election() {
    let source = "const heard = {};
        export function init(node) { onTimer(node); }
        export function onTimer(node) {
          for (const id of node.nodeIds) node.send(id, { type: 'alive' });
          node.setTimer('alive', 200);
        }
        export function onMessage(node, msg) {
          if (msg.body.type === 'alive') return void (heard[msg.src] = node.now());
          const alive = node.nodeIds.filter((id) => node.now() - heard[id] < 700);
          const leader = 2 * alive.length > node.nodeIds.length ? alive[0] : null;
          node.reply(msg, { type: 'leader_ok', term: node.nodeIds.indexOf(leader) + 1, leader });
        }";
    assert_eq!(violated("leader-election", source, Partitions, 0), Some("monotonic-term"));
    let fresh_terms = source.replace("node.nodeIds.indexOf(leader) + 1", "msg.body.msg_id");
    assert_eq!(violated("leader-election", &fresh_terms, FaultLevel::None, 0), Some("agreement"));
}

#[test]
fn leader_needs_a_majority_even_if_terms_cannot_collide() {
    let source = task("leader-election").starter.replace(
        "term: node.state.term + 1",
        "term: 10 * Math.floor(node.now()) + node.nodeIds.indexOf(node.id)",
    );
    assert_eq!(violated("leader-election", &source, Partitions, 8), Some("majority-elects"));
}

#[test]
#[ignore = "slow"]
fn vote_from_an_earlier_term_arrives() {
    let source = mutant("leader-election", "term < state.term", "term < state.term && type !== 'vote'");
    assert_fails("leader-election", &source, Partitions, "one-leader");
}

#[test]
fn retries_must_outlast_a_long_partition() {
    let source = mutant(
        "broadcast",
        "gossip(node, peers);\n  if",
        "if (peers.length > 0 && node.now() > 15_000) node.state.unacknowledged = {};
        else gossip(node, peers);\n  if",
    );
    assert_eq!(violated("broadcast", &source, Partitions, 0), Some("delivered"));
}

#[test]
fn applied_values_must_agree_but_for_the_order_of_fields() {
    for (value, is_violated) in
        [("node.id", true), ("node.id === 'n1' ? { a: 1, b: 2 } : { b: 2, a: 1 }", false)]
    {
        let source = format!(
            "export function init(node) {{ node.applied(1, {value}); }} export function onMessage() {{}}"
        );
        let mut session = Session::open(&LAB, &spec("lin-kv", &source)).unwrap();
        session.advance(1_000, 100);
        let property = session.properties().iter().find(|property| property.id == "same-entries").unwrap();
        assert_eq!(property.is_violated(), is_violated, "{value}");
        assert!(is_violated || property.premise_count == 2);
        if let Some((last, _)) = property.status.step_and_time().filter(|_| is_violated) {
            let trace = (task("lin-kv").trace_failure)(session.run(), property, last, Lang::En.into());
            let steps: Vec<_> = trace.steps.iter().map(|step| (step.number, &*step.text)).collect();
            assert_eq!(steps, [(1, r#"n1 applies "n1" at index 1"#), (2, r#"n2 applies "n2" at index 1"#)]);
        }
    }
}

#[test]
fn pass_names_the_harder_levels_as_not_tried() {
    let session = open_link(&LAB, "playground:echo").unwrap();
    let [passed, not_tried] = CheckPlan::new(session.variant(), session.settings()).describe_coverage(
        &[Loss],
        40,
        Situations::default(),
        Lang::En,
    );
    assert!(passed == "40 runs passed." && !not_tried.contains("late"), "{passed} {not_tried}");
    assert!(not_tried.contains("partitions") && not_tried.contains("clock skew"), "{not_tried}");
}

#[test]
#[ignore = "slow"]
fn programs_with_timers_of_seconds_pass() {
    for (id, source) in [
        ("lin-kv", mutant("lin-kv", "MS = 400", "MS = 2000").replace("MS = 150", "MS = 500")),
        ("broadcast", mutant("broadcast", "MS = 300", "MS = 4000")),
        ("g-counter", mutant("g-counter", "MS = 500", "MS = 4000")),
    ] {
        for level in [Loss, Partitions, Crashes] {
            assert_passes(id, &source, level, by_tier(u64::from(level == Crashes), DEFAULT_SEEDS));
        }
    }
}

/// The mutations of the solutions that make them wrong: each drops a write, a check or a retry, or changes a comparison.
/// They were chosen by hand, so they only guard against regressions. The lab's `benchmark` measures the rate.
const MUTATIONS: &[(&str, &str, &str)] = &[
    ("unique-ids", "node.persist(node.state.epoch);", ""),
    ("unique-ids", "node.state.count += 1;", ""),
    ("broadcast", "node.persist(node.state);", ""),
    ("broadcast", "  node.setTimer('retry', RETRY_MS);\n}", "}"),
    ("broadcast", "  onTimer(node);\n", ""),
    ("broadcast", "peers.length > 0", "peers.length > 1"),
    ("broadcast", "(message) => !received.includes(message)", "() => false"),
    ("g-counter", "node.persist(counts[node.id]);", ""),
    ("g-counter", "Math.max", "Math.min"),
    ("g-counter", "Math.max(counts[id] ?? 0, count)", "count"),
    ("g-counter", "node.setTimer('gossip', GOSSIP_MS);", ""),
    ("leader-election", "node.persist({ term, votedFor })", "node.persist({ term })"),
    ("leader-election", "node.persist({ term, votedFor })", "node.persist({ votedFor })"),
    ("leader-election", " && state.votedFor === null", ""),
    ("leader-election", "term < state.term", "term < state.term && type !== 'vote'"),
    ("leader-election", "term < state.term", "term < state.term && type !== 'heartbeat'"),
    ("leader-election", "term > state.term", "term >= state.term"),
    ("leader-election", "  resetElectionTimer(node);\n  countVote", "  countVote"),
    ("lin-kv", "node.persist({ term, votedFor, log })", "node.persist({ term, log })"),
    ("lin-kv", "node.persist({ term, votedFor, log })", "node.persist({ term, votedFor })"),
    ("lin-kv", "node.persist({ term, votedFor, log })", "node.persist({ votedFor, log })"),
    ("lin-kv", "slice(firstNew));\n    persist(node);", "slice(firstNew));"),
    ("lin-kv", "...operation });\n  persist(node);", "...operation });"),
    ("lin-kv", "if (term < state.term)", "if (false)"),
    ("lin-kv", "if (body.term < state.term)", "if (false)"),
    ("lin-kv", "compareLogs(state, msg.body) < 0", "false"),
    ("lin-kv", "compareLogs(state, msg.body) < 0", "compareLogs(state, msg.body) > 0"),
    ("lin-kv", "state.votedFor !== null && state.votedFor !== msg.src", "false"),
    ("lin-kv", "request.lastTerm !== ownLastTerm", "false"),
    ("lin-kv", "log[body.prevIndex]?.term !== body.prevTerm", "!log[body.prevIndex]"),
    (
        "lin-kv",
        "if (firstNew >= 0) {",
        "log.length = body.prevIndex + 1; log.push(...body.entries); if (firstNew >= 0) {",
    ),
    ("lin-kv", "Math.min(body.commitIndex, index)", "Math.min(body.commitIndex, log.length - 1)"),
    ("lin-kv", "Math.floor(indices.length / 2)", "0"),
    ("lin-kv", "state.waiting = {};", ""),
];

#[test]
fn known_bugs_stay_caught() {
    let mutations = &MUTATIONS[..by_tier(2, MUTATIONS.len())];
    let survivors: Vec<_> =
        mutations.iter().filter(|(id, old, new)| !is_caught(id, &mutant(id, old, new))).collect();
    assert!(survivors.is_empty(), "{survivors:#?}");
}
