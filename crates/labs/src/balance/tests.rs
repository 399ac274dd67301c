//! Tests of the lab's monitors against an oracle, and of the naive variants' counterexamples.

use std::collections::{BTreeMap, BTreeSet};

use faultscope_core::NodeId;
use faultscope_framework::analysis::check::{FaultPlan, Trial};
use faultscope_framework::lab::Correctness;
use faultscope_protocol::balance::{Balance, Message, Note};
use faultscope_sim::{History, MonitorStatus, Status, StepKind};

use super::LAB;
use super::view::history::BalanceHistory;
use crate::testing::{
    assert_shows, observe, oracle_seeds, violated_invariants, visit_forwards_and_backwards,
};

fn violated_properties(spec: &str) -> BTreeSet<&'static str> {
    violated_invariants(spec, 20).into_iter().collect()
}

#[test]
fn counterexamples_violate_only_naive_variants() {
    let mut count = 0;
    for variant in LAB.variants {
        let Correctness::Naive { broken_by, .. } = variant.info().correctness else { continue };
        assert!(!violated_properties(broken_by).is_empty(), "{broken_by}");
        let correct_spec = match variant.info().id {
            "retry-storm" => broken_by.replace("requests=0", "requests=0;without=none"),
            id => broken_by.replace(id, "round-robin"),
        };
        assert_eq!(violated_properties(&correct_spec), BTreeSet::new(), "{correct_spec}");
        count += 1;
    }
    assert_eq!(count, 3);
}

/// Only the retry budget stops the overload from sustaining itself.
#[test]
fn retry_budget_ends_overload() {
    let failed = |without: &str| {
        let spec = format!(
            "balance:retry-storm;r1;s1;clients=1;requests=0;without={without};@100000do.c1.rate.42;\
             @3000000crash.n2;@5000000restart.n2"
        );
        let mut session = crate::open(&spec).expect("the run spec should open");
        let mut failed_at = |at_us: u64| {
            session.play_ahead(at_us, 200_000);
            session.seek_step(session.len());
            let client = session.world().node(NodeId::client(1)).and_then(|node| node.machine::<Balance>());
            let Some(Balance::Client(client)) = client else { panic!("c1 is not a running client") };
            client.failed
        };
        let before = failed_at(15_000_000);
        failed_at(20_000_000) - before
    };
    assert_eq!(failed("none"), 0);
    assert!(failed("retry-budget") > 180, "nearly all 210 requests should fail");
}

/// An oracle that derives violations from a run's messages and notes. It shares no code with the monitors.
#[derive(Default)]
struct Oracle {
    /// Outstanding client requests.
    outstanding: BTreeSet<(NodeId, u64)>,
    completed: u32,
    /// The servers that each balancer has marked down or ejected.
    unavailable: BTreeMap<NodeId, BTreeSet<NodeId>>,
    /// The send time of each outstanding forwarded request.
    sent_us: BTreeMap<(NodeId, u64), u64>,
    violated: BTreeSet<&'static str>,
}

impl Oracle {
    fn from_run_spec(spec: &str) -> Self {
        let mut oracle = Self::default();
        observe(spec, 8_000_000, |state, step| {
            let Some(id) = step.node else { return };
            if matches!(step.kind, StepKind::Crash | StepKind::Restart) {
                oracle.outstanding.retain(|(client, _)| *client != id);
                oracle.unavailable.remove(&id);
                oracle.sent_us.retain(|(balancer, _), _| *balancer != id);
            }
            for note in step.notes.iter().filter_map(|note| note.get::<Note>()) {
                oracle.on_note(id, *note);
            }
            for sent in &step.sent {
                let Some(&Message::Request { number, .. }) = sent.body.get() else { continue };
                if id.is_client() {
                    oracle.outstanding.insert((id, number));
                    continue;
                }
                oracle.sent_us.insert((id, number), step.at_us);
                if oracle.unavailable.get(&id).is_some_and(|unavailable| unavailable.contains(&sent.to)) {
                    oracle.violated.insert("down-gets-none");
                }
            }
            let arrived =
                step.body.as_ref().filter(|_| step.kind == StepKind::Deliver).and_then(|body| body.get());
            if let Some(&Message::Response { number, .. }) = arrived {
                oracle.sent_us.remove(&(id, number));
            }
            // The simplest form of Little's law: the counters always equal the number of outstanding
            // requests.
            let machine = state.world.node(id).filter(|node| node.status == Status::Up);
            if let Some(Balance::Balancer(balancer)) = machine.and_then(|node| node.machine()) {
                let counted: u32 = balancer.backends.iter().map(|backend| backend.open).sum();
                if counted as usize != oracle.sent_us.keys().filter(|(balancer, _)| *balancer == id).count() {
                    oracle.violated.insert("littles-law");
                }
            }
        });
        oracle
    }

    fn on_note(&mut self, id: NodeId, note: Note) {
        let unavailable = self.unavailable.entry(id).or_default();
        match note {
            Note::MarkedDown { server } | Note::Ejected { server } => drop(unavailable.insert(server)),
            Note::MarkedUp { server } => drop(unavailable.remove(&server)),
            Note::TimedOut { number, .. } => drop(self.sent_us.remove(&(id, number))),
            Note::Ended { number, .. } => {
                self.completed += 1;
                if !self.outstanding.remove(&(id, number)) {
                    self.violated.insert("answered-once");
                }
            }
            _ => {}
        }
    }
}

#[test]
fn monitors_agree_with_oracle() {
    let mut seen = BTreeSet::new();
    let disabled_rules = ["none", "skip-down", "count-out"];
    for variant in ["round-robin", "least-connections", "registry", "no-checks"] {
        let variant = LAB.variant(variant).expect("the variant should exist");
        for (seed, without) in oracle_seeds(9).zip(disabled_rules.into_iter().cycle()) {
            let schema = variant.settings();
            let settings =
                faultscope_framework::lab::config_builder::parse_settings(&schema, [("without", without)])
                    .expect("the rule should exist");
            let faults = FaultPlan::Random(seed);
            let trial = Trial { lab: &LAB, variant, settings, seed, faults, until_us: 8_000_000 };
            let result = trial.evaluate();
            let spec = result.run.to_string();
            let oracle = Oracle::from_run_spec(&spec);
            assert!(oracle.completed > 50, "{spec}");
            for id in ["down-gets-none", "answered-once", "littles-law"] {
                let property = result.properties.iter().find(|property| property.id == id).expect("it");
                assert_eq!(oracle.violated.contains(id), property.is_violated(), "{id}: {spec}");
            }
            seen.extend(oracle.violated);
        }
    }
    assert_eq!(seen, BTreeSet::from(["down-gets-none", "littles-law"]));
}

/// A recovered server receives a burst unless slow start is enabled.
#[test]
fn slow_start_prevents_burst() {
    let has_burst = |slow_start: &str| {
        let spec = format!(
            "balance:least-connections;r1;s1;clients=1;requests=0;service_us=2000000;workers=1000;\
             server_timeout_us=3000000;client_timeout_us=10000000;slow_start_us={slow_start};\
             @100000do.c1.rate.50;@3000000crash.n4;@7000000restart.n4"
        );
        let mut session = crate::open(&spec).expect("the run spec should open");
        session.play_ahead(12_000_000, 200_000);
        let burst = session.properties().iter().find(|property| property.id == "burst").expect("it");
        matches!(burst.status, MonitorStatus::Triggered { .. })
    };
    assert!(has_burst("0"));
    assert!(!has_burst("5000000"));
}

#[test]
fn diagram_shows_queues_and_counters() {
    let spec = "balance:retry-storm;r1;s1;clients=1;requests=0;@100000do.c1.rate.50;@500000crash.n2;@2000000restart.n2";
    let mut longest_queue = 0;
    visit_forwards_and_backwards(spec, 3_000_000, |session| {
        let state = |id| session.variant().state(session.world().node(id).expect("the node should exist"));
        let (balancer, client) = (NodeId::server(1), NodeId::client(1));
        assert_shows(session, client, &format!("{} failed", state(client)["failed"]));
        for id in [3, 4].map(NodeId::server) {
            let server = state(id);
            assert_shows(session, id, &format!("{} waiting", server["queue"]));
            assert_shows(session, id, &format!("{} of 1 busy", server["working"]));
            assert_shows(session, balancer, &state(balancer)["open"][id.to_string()].to_string());
            longest_queue = longest_queue.max(server["queue"].as_u64().unwrap_or(0));
        }
    });
    assert!(longest_queue > 5, "{longest_queue}");
}

#[test]
fn charts_measure_load_successes_and_latency() {
    let spec = "balance:no-checks;r1;s1;clients=1;requests=0;retries=0;latency_us=2000-2000;\
        @100000do.c1.rate.60;@2000000crash.n3";
    let mut history = BalanceHistory::default();
    observe(spec, 4_000_000, |state, step| history.record((&state.world).into(), step.into()));
    let traffic = history.traffic(4_000_000);
    let at = |points: &[(u64, u64)], at_us| points.iter().find(|point| point.0 == at_us).map(|point| point.1);
    // Four hops of 2 ms and 10 ms of service; after the crash, every third request fails.
    assert_eq!(at(&traffic.latency_ms, 1_500_000), Some(18));
    assert_eq!([1_500_000, 3_500_000].map(|at_us| at(&traffic.requests_per_s, at_us)), [Some(60); 2]);
    assert_eq!([1_500_000, 3_500_000].map(|at_us| at(&traffic.successes_per_s, at_us)), [Some(60), Some(40)]);
    assert_eq!(history.share_percent(NodeId::server(3)).map(|share| share / 10), Some(3));
}
