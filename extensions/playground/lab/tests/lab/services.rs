//! Tests the key-value services from a program's point of view.

use faultscope_conformance::open_link;
use faultscope_framework::analysis::assumptions;
use faultscope_program_check::FailureReport;
use lab_playground::LAB;

use super::names::diagram_text;
use super::*;

/// A counter in one key of `lin-kv`.
const COUNTER: &str = "
const waiting = new Map();
const ask = (node, body) => new Promise((resolve) => {
  const msg_id = Math.floor(node.random() * 1e9);
  waiting.set(msg_id, resolve);
  node.send('lin-kv', { key: 'sum', ...body, msg_id });
});
export async function onMessage(node, msg) {
  if (node.nodeIds.length !== 3) throw new Error('a service counts as a server');
  if (msg.body.in_reply_to) return waiting.get(msg.body.in_reply_to)?.(msg.body);
  for (;;) {
    const { value = 0 } = await ask(node, { type: 'read' });
    if (msg.body.type === 'read') return node.reply(msg, { type: 'read_ok', value });
    const cas = { type: 'cas', from: value, to: value + msg.body.delta, create_if_not_exists: true };
    if ((await ask(node, cas)).type === 'cas_ok') return node.reply(msg, { type: 'add_ok' });
  }
}";

fn open(source: &str, fields: &str) -> Session {
    open_link(&LAB, &format!("{}{fields}", spec("g-counter", source))).expect("the run should open")
}

/// Returns the number of messages to or from a service that a run has lost, other than at a crashed server.
fn lost_service_messages(session: &Session) -> usize {
    let mut count = 0;
    session.run().replay_world(session.len(), |world, step| {
        let has_service = [step.from, step.node].into_iter().flatten().any(|id| !world.config().may_fail(id));
        let is_down =
            world.servers().any(|it| Some(it.id) == step.node && it.status == faultscope_sim::Status::Down);
        count += usize::from(step.kind == faultscope_sim::StepKind::Lost && has_service && !is_down);
    });
    count
}

#[test]
fn a_counter_in_a_service_survives_every_fault() {
    // A check has up to five servers.
    let source = COUNTER.replace("!== 3", "> 5");
    assert_passes("g-counter", &source, FaultLevel::Crashes, by_tier(5, 100));
    assert_passes("g-counter", &source, FaultLevel::Partitions, by_tier(2, 100));
}

#[test]
fn only_faults_that_name_a_service_affect_it() {
    for (fields, is_affected) in [(";loss_ppm=300000;timeout_us=300000", false), (";@1000crash.n4", true)] {
        let mut session = open(COUNTER, fields);
        session.play_ahead(2_000_000, 1_000);
        assert_eq!(lost_service_messages(&session) > 0, is_affected, "{fields}");
        let violations = assumptions::violations(&session, u64::MAX);
        assert_eq!(assumptions::is_excused(&violations, "monotonic-value"), is_affected, "{fields}");
    }
}

#[test]
#[ignore = "slow"]
fn swarm_trials_spare_services() {
    let session = open(COUNTER, ";zones=2");
    let (variant, settings, until_us) = (session.variant(), session.settings(), 2_000_000);
    for seed in 0..by_tier(24, 400) {
        let trial =
            Trial { lab: &LAB, variant, settings: settings.clone(), seed, faults: FaultPlan::None, until_us };
        let spec = trial.swarm(&["servers", "zones"]).spec();
        let mut session = Session::at_start(&LAB, &spec).unwrap();
        let mut nodes = spec.actions.iter().flat_map(|it| it.action.nodes());
        assert!(!nodes.any(|id| !session.run().config().may_fail(id)), "{spec}");
        session.play_ahead(until_us, 500);
        assert_eq!((session.world().services().len(), lost_service_messages(&session)), (1, 0), "{spec}");
    }
}

#[test]
fn a_stale_read_is_shown_in_the_failure_the_log_and_the_diagram() {
    // This counter takes a failed compare-and-set for a success.
    let source = COUNTER.replace("lin-kv", "seq-kv").replace(" === 'cas_ok'", "");
    let shrunk = assert_fails("g-counter", &source, FaultLevel::None, "converges").shrink();
    let report = FailureReport::new(&LAB, "converges", &shrunk, Lang::En);
    let stale = report.steps.iter().find(|step| step.text.starts_with("seq-kv answers")).unwrap();
    let mut session = Session::open(&LAB, &shrunk.run).unwrap();
    session.run().replay(stale.number, stale.number, |_, step| {
        assert!(session.describe_step(step, Lang::En).contains(r#"with stale data: "sum" = "#));
    });
    session.seek_step(stale.number);
    let text = diagram_text(&session, Lang::En);
    assert!(text.contains("stale: n") && text.contains("\nsum = "), "{text}");
}

#[test]
fn a_program_that_names_no_service_keeps_its_run() {
    let fingerprint = |comment: &str| {
        let mut session = open(&format!("{}// {comment}", task("g-counter").starter), "");
        session.play_ahead(300_000, 100);
        session.run().head().world.fingerprint()
    };
    assert_eq!(fingerprint("There is no `seq-kv`."), fingerprint(""));
    assert_ne!(fingerprint("'seq-kv'"), fingerprint(""));
}

#[test]
fn addressing_a_missing_service_is_an_error() {
    let computed = COUNTER.replace("'lin-kv'", "'lin' + '-kv'");
    for (id, source, advice) in [("lin-kv", COUNTER, "g-counter"), ("g-counter", &computed, "quotes")] {
        let shrunk = assert_fails(id, source, FaultLevel::None, "no-errors").shrink();
        let message = faultscope_program_check::describe_failure(&LAB, "no-errors", &shrunk, Lang::En);
        assert!(message.contains("lin-kv") && message.contains(advice), "{message}");
    }
}
