//! Tests of the lab's monitors against two oracles, and of its diagram.

mod products;
mod real_systems;
mod skills;

use std::collections::{BTreeMap, BTreeSet};

use faultscope_conformance::testing::{
    DESKTOP, all_series, assert_agrees, assert_shows, body_of, counterexample, diagram_at, marks_of,
    node_labels, observe, open, oracle_trials, play, property_of, random_trial, sent_messages, session_at,
    state_of, texts_at, trial_values, violated_properties, violations_of, visit_forwards_and_backwards,
};
use faultscope_core::NodeId;
use faultscope_lab::prelude::ColorToken;
use faultscope_protocol::replication::{Message, Reply, Stable, Write};
use faultscope_sim::{MonitorStatus, Step, StepKind, World};
use lab_replication::{EXPERIMENTS, LAB};
use stateright::semantics::register::{Register, RegisterOp, RegisterRet};
use stateright::semantics::{ConsistencyTester, LinearizabilityTester};

faultscope_conformance::tests!(lab_replication::LAB);

/// With one standby confirming and one consulted, the sets need not intersect, and the variant's constraint
/// reports this.
#[test]
fn disjoint_quorums_lose_a_write_and_violate_assumptions() {
    let run = |ask: u64| {
        format!(
            "replication:quorum-ack;r1;s1;clients=1;operations=0;ask={ask};@100000cut.n1.n3;@100001do.c1.write;\
             @200000cut.n2.n4;@200001crash.n1;@2000000heal;@2000001restart.n1"
        )
    };
    for (ask, violated) in [(1, vec!["acknowledged-survive"]), (2, Vec::new())] {
        assert_eq!(violated_properties(&LAB, &run(ask), 8), violated, "{ask}");
        let session = open(&LAB, &run(ask));
        let overlap = session
            .variant()
            .setting_constraints()
            .first()
            .expect("the variant should have a setting constraint");
        assert_eq!((overlap.holds)(session.settings()), violated.is_empty());
    }
}

/// An oracle built from disk contents and messages, sharing no code with the monitors.
#[derive(Default)]
struct DiskOracle {
    /// The acknowledged writes, in order.
    acked: Vec<Write>,
    /// Every `(epoch, primary)` pair that a primary has persisted.
    primaries: BTreeSet<(u32, NodeId)>,
    latest: Option<(u32, NodeId)>,
    /// The servers that acknowledged writes in each epoch.
    writers: BTreeMap<u32, BTreeSet<NodeId>>,
    violated: BTreeSet<&'static str>,
}

impl DiskOracle {
    fn observe(&mut self, world: &World, step: &Step) {
        let Some(node) = step.node.and_then(|id| world.node(id)) else { return };
        if let Some(&Reply::Written { write }) = body_of(step, StepKind::Reply) {
            self.acked.push(write);
            let latest = self.latest.and_then(|(_, id)| world.node(id)?.durable::<Stable>());
            if latest.is_some_and(|disk| !has_write(disk, write)) {
                self.violated.insert("acknowledged-survive");
            }
        }
        let Some(disk) = node.durable::<Stable>().filter(|_| !node.id.is_client()) else { return };
        let acknowledges = |body: &Message| matches!(body, Message::Written { is_local: false, .. });
        if sent_messages::<Message>(step).any(acknowledges) {
            self.writers.entry(disk.epoch).or_default().insert(node.id);
        }
        let leads = disk.primary == Some(node.id) && self.primaries.insert((disk.epoch, node.id));
        if leads && self.latest.is_none_or(|(epoch, _)| epoch <= disk.epoch) {
            self.latest = Some((disk.epoch, node.id));
            if self.acked.iter().any(|write| !has_write(disk, *write)) {
                self.violated.insert("acknowledged-survive");
            }
        }
        if self.writers.values().any(|writers| writers.len() > 1) {
            self.violated.insert("one-writer");
        }
    }
}

fn has_write(disk: &Stable, write: Write) -> bool {
    disk.log.iter().any(|(_, record)| record.write == Some(write))
}

#[test]
fn verdicts_match_disk_oracle() {
    let mut seen = BTreeSet::new();
    for trial in oracle_trials(&LAB, &[], 8, 8_000_000) {
        let spec = trial.spec().to_string();
        let mut oracle = DiskOracle::default();
        let run = observe(&LAB, &spec, 8_000_000, |state, step| oracle.observe(&state.world, step));
        assert!(oracle.acked.len() > 20, "{spec}");
        // The oracle misses a server that accepts a write and crashes before acknowledging it.
        let ids = ["acknowledged-survive", "one-writer"];
        assert_agrees(&oracle.violated, &violations_of(&run), &ids, "one-writer", &spec);
        seen.extend(oracle.violated);
    }
    assert_eq!(seen, BTreeSet::from(["acknowledged-survive", "one-writer"]));
}

/// Runs Stateright's linearizability checker over all writes, completed or not, and the reads served by the
/// latest primary. Returns the verdict and the number of such reads.
fn check_with_stateright(spec: &str, until_us: u64) -> (bool, u32) {
    let session = play(&LAB, spec, until_us);
    let mut rows = BTreeMap::new();
    let (mut oracle, mut invoked, mut served, mut reads) =
        (DiskOracle::default(), BTreeSet::new(), BTreeSet::new(), 0);
    session.run().replay(1, session.len(), |state, step| {
        oracle.observe(&state.world, step);
        let Some(node) = step.node else { return };
        let row = rows.entry(node).or_insert_with(|| LinearizabilityTester::new(Register(None)));
        // Each write gets its own thread because it may never return. Reads share one.
        for message in sent_messages::<Message>(step) {
            match *message {
                Message::Write { write } if invoked.insert(write) => {
                    row.on_invoke(write.serial, RegisterOp::Write(Some(write)))
                        .expect("the thread should be unused");
                }
                Message::Row { op, write } if oracle.latest.is_some_and(|(_, primary)| primary == node) => {
                    served.insert((op, write));
                }
                _ => {}
            }
        }
        match (step.op, step.body.as_ref().and_then(|body| body.get::<Reply>())) {
            (_, Some(Reply::Written { write })) => {
                row.on_return(write.serial, RegisterRet::WriteOk)
                    .expect("the write should have been invoked");
            }
            (Some(op), Some(&Reply::Found { write, .. })) if served.contains(&(op, write)) => {
                reads += 1;
                row.on_invret(0, RegisterOp::Read, RegisterRet::ReadOk(write))
                    .expect("no read should be pending");
            }
            _ => {}
        }
    });
    (rows.values().all(LinearizabilityTester::is_consistent), reads)
}

#[test]
fn primary_reads_verdict_matches_stateright() {
    let mut all_reads = 0;
    for seed in 0..12 {
        let trial = random_trial(&LAB, "sync", &[], seed, 6_000_000);
        let result = trial.evaluate();
        let (is_linearizable, reads) = check_with_stateright(&result.run.to_string(), trial.until_us);
        assert!(is_linearizable && result.violations().next().is_none(), "{}", result.run);
        all_reads += reads;
    }
    assert!(all_reads > 50, "{all_reads}");

    let reads_later = ";@3000000do.c1.read.n2;@3100000do.c1.read.n3";
    let lost = format!("{}{reads_later}", counterexample(&LAB, "async"));
    assert_eq!(check_with_stateright(&lost, 4_000_000), (false, 1));
    assert!(violated_properties(&LAB, &lost, 4).contains(&"primary-reads"));
    // The property's documented exception does occur: a cancelled write is read and then lost.
    let cancelled = lost
        .replace("async", "sync")
        .replace(";@400000", ";@330000do.c1.cancel;@360000do.c1.read.n1;@400000");
    assert_eq!(check_with_stateright(&cancelled, 4_000_000), (false, 2));
    assert!(!violated_properties(&LAB, &cancelled, 4).contains(&"primary-reads"));
}

/// Trials measure the lag without using the formula.
#[test]
fn lag_matches_formula() {
    for line in all_series(EXPERIMENTS, "replica-lag", &[]) {
        let Some(reference) = line.statistics[0].reference else { continue };
        let samples = trial_values(&line, 3);
        // Lag is a whole number of records.
        let is_near = |sample: &f64| (sample - reference.value).abs() <= 1.0;
        assert!(samples.iter().all(is_near), "{}: {samples:?}", line.name);
    }
}

#[test]
fn diagram_counts_lost_writes_and_marks_the_replaced_primary() {
    let writes = "@301000do.c1.write;".repeat(5);
    let spec =
        format!("replication:async;r1;s1;clients=1;operations=0;@300000cut.n1.n2_n3;{writes}@500000crash.n1");
    let session = session_at(&LAB, &spec, 1_500_000);
    for (at_us, headline) in [
        (300_000, "No order is acknowledged yet"),
        (499_000, "5 acknowledged orders would be lost"),
        (501_000, "5 acknowledged orders on no standby"),
        (1_500_000, "5 acknowledged orders lost"),
        (1_500_000, "The new primary lacks … #3 #4 #5"),
    ] {
        assert!(
            node_labels(&session_at(&LAB, &spec, at_us), None).contains(&headline.to_owned()),
            "{headline}"
        );
    }
    assert_shows(&session, NodeId::server(1), "Replaced");
}

#[test]
fn diagram_shows_each_log_and_its_lag() {
    let spec = "replication:async;r1;s1;clients=1;@300000cut.n1.n3;@900000heal;@1200000crash.n2";
    let mut lags = 0;
    visit_forwards_and_backwards(&LAB, spec, 1_500_000, |session| {
        let [primary, standby] = [1, 3].map(|number| state_of(session, NodeId::server(number)));
        for record in primary["log"].as_array().into_iter().flatten().rev().take(3) {
            assert_shows(
                session,
                NodeId::server(1),
                &record.as_str().expect("a record should be a label").replace('a', "order #"),
            );
        }
        let lag = primary["last_lsn"].as_u64().unwrap_or(0) - standby["last_lsn"].as_u64().unwrap_or(0);
        if lag > 0 {
            assert_shows(session, NodeId::server(3), &format!("{lag} behind"));
            lags += 1;
        }
    });
    assert!(lags > 0, "no sample fell during the partition");
}

#[test]
fn history_has_the_write_that_the_monitor_reports_lost() {
    for spec in
        [counterexample(&LAB, "async"), counterexample(&LAB, "semi-sync"), counterexample(&LAB, "no-fencing")]
    {
        let mut session = session_at(&LAB, spec, 3_000_000);
        let MonitorStatus::Triggered { step: violation, .. } =
            property_of(&session, "acknowledged-survive").status
        else {
            panic!("no write is lost in {spec}");
        };
        let last = session.step();
        session.seek_step(violation);
        loop {
            let labels = node_labels(&session, None);
            assert!(
                labels.contains(&"1 acknowledged order lost".to_owned()),
                "{}: {labels:?}",
                session.link()
            );
            assert!(labels.contains(&"The new primary lacks #1".to_owned()), "{labels:?}");
            if session.step() >= last || !session.step_forward() {
                break;
            }
        }
    }
}

/// The diagram shows a server's role and id, and only the id is constant.
#[test]
fn servers_are_named_by_id() {
    let session = session_at(&LAB, "replication:async;r1;s1", 100_000);
    let id = NodeId::server(2);
    assert_eq!(session.node_name(id, faultscope_lab::i18n::Lang::En), "n2");
    assert_shows(&session, id, "n2");
}

#[test]
fn statuses_fit_four_or_five_servers_on_a_phone() {
    for (standbys, caught_up) in [(3, "up to date"), (4, "no lag")] {
        let spec = format!(
            "replication:async;r1;s1;standbys={standbys};clients=1;operations=0;latency_us=5000-5000;\
             @100000cut.n1_c1;@101000do.c1.write;@102000do.c1.write;@1000000heal"
        );
        let texts = texts_at(&session_at(&LAB, &spec, 1_900_000), (346.0, 480.0));
        for status in ["discarded", caught_up] {
            assert!(texts.iter().any(|text| text == status), "{status}: {texts:?}");
        }
    }
}

#[test]
fn old_primary_shows_what_it_has_not_heard_and_what_it_discards() {
    let spec = "replication:async;r1;s1;clients=1;operations=0;latency_us=5000-5000;@100000cut.n1_c1;\
        @101000do.c1.write;@102000do.c1.write;@1000000heal;@2000000do.c1.write";
    let old = NodeId::server(1);
    assert_shows(&session_at(&LAB, spec, 900_000), old, "split brain");
    assert_shows(&session_at(&LAB, spec, 1_000_001), old, "old epoch");
    assert_shows(&session_at(&LAB, spec, 1_900_000), old, "discarded #1…#2");
    assert!(
        !node_labels(&session_at(&LAB, spec, 2_500_000), old).iter().any(|label| label.contains("discarded"))
    );
}

#[test]
fn wiping_a_running_node_keeps_its_drawn_data() {
    let texts = |spec| texts_at(&session_at(&LAB, spec, 1_500_001), (760.0, 520.0));
    assert_eq!(texts("replication:quorum-ack;r1;s1;@1500000wipe.n2"), texts("replication:quorum-ack;r1;s1"));
}

#[test]
fn server_that_stepped_down_stays_a_standby_when_it_crashes() {
    let spec = "replication:quorum-ack;r1;s1;operations=0;@300000crash.n2;@300000crash.n3;\
        @400000do.n4.handover;@600000crash.n1";
    assert_shows(&session_at(&LAB, spec, 700_000), NodeId::server(1), "Standby");
}

#[test]
fn crashed_primary_is_not_a_standby() {
    let session = play(&LAB, "replication:sync;r1;s1;@1000crash.n1;@2000crash.n2", 10_000);
    assert!(state_of(&session, NodeId::server(1))["role"].is_null());
    assert_eq!(state_of(&session, NodeId::server(2))["role"], "standby");
}

#[test]
fn unacknowledged_order_has_no_tick_on_any_server() {
    for (fault, has_tick) in [("", true), (";@500crash.n3", false)] {
        let spec = format!("replication:sync;r1;s1;clients=1;operations=0{fault};@1000do.c1.write");
        let session = session_at(&LAB, &spec, 300_000);
        assert_eq!(state_of(&session, NodeId::server(2))["applied"], 1);
        let scene = diagram_at(&session, DESKTOP);
        for id in [1, 2].map(NodeId::server) {
            assert_eq!(
                marks_of(&scene, id).any(|mark| mark.style.stroke == Some(ColorToken::Ok)),
                has_tick,
                "{id} in {spec}"
            );
        }
    }
}
