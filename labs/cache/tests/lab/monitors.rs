//! Compares the monitors with an oracle that reads only messages and exported states.

use std::collections::{BTreeMap, BTreeSet};

use faultscope_conformance::testing::{
    body_of, observe, oracle_trials, play, sent_messages, violated_invariants,
};
use faultscope_core::NodeId;
use faultscope_framework::analysis::assumptions;
use faultscope_lab::Variant;
use faultscope_protocol::cache::{CACHE, Message};
use faultscope_sim::{MonitorStatus, Status, Step, StepKind, World};
use lab_cache::LAB;

use super::stepped;

const UNTIL_US: u64 = 4_000_000;

#[derive(Default)]
struct Client {
    /// The id of the message whose reply it awaits.
    awaited: Option<u64>,
    /// For a reader, the newest acknowledged version when its request began.
    floor: u32,
    /// For a writer, what it has committed but not acknowledged.
    committed: Option<u32>,
    last_get: Option<u64>,
}

#[derive(Default)]
struct Oracle {
    clients: BTreeMap<NodeId, Client>,
    acknowledged: u32,
    /// When the primary first reported each version, in microseconds.
    committed_us: BTreeMap<u32, u64>,
    /// The longest time for which the version of a hit had been replaced, in microseconds.
    max_staleness_us: u64,
    found: BTreeSet<&'static str>,
}

impl Oracle {
    fn record(&mut self, variant: &dyn Variant, world: &World, step: &Step) {
        let Some(id) = step.node else { return };
        for message in sent_messages(step) {
            match *message {
                Message::Done { version: Some(version), .. } => {
                    self.committed_us.entry(version).or_insert(step.at_us);
                }
                Message::Hit { version: Some(version), .. } => {
                    let replaced_us = self.committed_us.get(&(version + 1)).unwrap_or(&step.at_us);
                    self.max_staleness_us = self.max_staleness_us.max(step.at_us - replaced_us);
                }
                _ => {}
            }
        }
        if id.is_client() {
            self.record_client(variant.info().id, id, step);
        }
        if world.messages_in_flight().next().is_none() && is_stale_at_rest(variant, world) {
            self.found.insert("eventually-fresh");
        }
    }

    fn record_client(&mut self, variant: &str, id: NodeId, step: &Step) {
        let client = self.clients.entry(id).or_default();
        if step.kind == StepKind::Crash || step.timer == Some("timeout") {
            *client = Client::default();
        }
        match body_of(step, StepKind::Deliver) {
            Some(&(Message::Hit { id, version } | Message::Row { id, version }))
                if client.awaited == Some(id) =>
            {
                client.awaited = None;
                self.found.extend((version < Some(client.floor)).then_some("stale-read"));
            }
            Some(&(Message::Miss { id, .. } | Message::Wait { id })) if client.awaited == Some(id) => {
                client.awaited = None;
            }
            Some(&Message::Done { id, version }) if client.awaited == Some(id) => {
                client.awaited = None;
                client.committed = version.or(client.committed);
                let waits_for_cache = ["write-delete", "write-set", "lease", "versioned"].contains(&variant);
                if !waits_for_cache || step.from == Some(CACHE) {
                    self.acknowledged = self.acknowledged.max(client.committed.take().unwrap_or(0));
                }
            }
            _ => {}
        }
        for message in sent_messages(step) {
            let (Message::Get { id, .. }
            | Message::Select { id, .. }
            | Message::Update { id }
            | Message::Commit { id }
            | Message::Set { id, .. }
            | Message::Delete { id }) = *message
            else {
                continue;
            };
            client.awaited = Some(id);
            if matches!(message, Message::Get { .. }) && client.last_get.replace(id) != Some(id) {
                client.floor = self.acknowledged;
            }
        }
    }
}

/// Returns whether every client is idle, every copy of the log is complete, and the cache has an older price.
fn is_stale_at_rest(variant: &dyn Variant, world: &World) -> bool {
    let is_writing = |node: &faultscope_sim::Node| node.pending_writes().any(|write| write.force);
    if world.servers().any(|node| node.status == Status::Down) || world.nodes().any(is_writing) {
        return false;
    }
    let states = Vec::from_iter(world.nodes().map(|node| variant.state(node)));
    let (cached, primary) = (&states[0]["price"], &states[1]);
    let is_done = |state: &serde_json::Map<_, _>| match state["role"].as_str() {
        Some("replica") => state["version"] == primary["version"],
        Some("follower") => state["position"] == primary["version"],
        _ => state.get("requests").is_none_or(|count| count == 0),
    };
    !cached.is_null() && *cached != primary["price"] && states.iter().all(is_done)
}

/// Returns what the oracle finds in a run, after checking that the monitors report the same.
fn compare(spec: &str) -> Oracle {
    let variant = spec.split([':', ';']).nth(1).and_then(|id| LAB.variant(id)).expect("a variant");
    let mut oracle = Oracle::default();
    let run = observe(&LAB, spec, UNTIL_US, |state, step| oracle.record(variant, &state.world, step));
    let triggered =
        run.head().properties.iter().filter(|it| matches!(it.status, MonitorStatus::Triggered { .. }));
    let reported = triggered.map(|it| if it.id == "read-your-writes" { "stale-read" } else { it.id });
    assert_eq!(oracle.found, BTreeSet::from_iter(reported), "{spec}");
    oracle
}

/// The oracle never reports `bounded-staleness`, which a TTL must give every variant under any fault.
#[test]
fn monitors_agree_with_the_oracle() {
    let mut outcomes = BTreeSet::new();
    for overrides in [&[][..], &[("replica", "on"), ("readers", "2"), ("writers", "2"), ("ttl_us", "150000")]]
    {
        for trial in oracle_trials(&LAB, overrides, 4, UNTIL_US) {
            outcomes.insert(compare(&trial.spec().to_string()).found);
        }
    }
    assert!(outcomes.len() >= 3 && outcomes.contains(&BTreeSet::new()), "{outcomes:?}");
}

#[test]
fn ttl_bounds_staleness_unless_hits_renew_it() {
    let actions = format!("c1 c1 c2 c2 c1{}", " c1".repeat(12));
    let oracle = compare(&stepped("write-delete;ttl_us=50000", &actions));
    // The set comes 30 ms after its read.
    assert!((50_000..=80_000).contains(&oracle.max_staleness_us), "{}", oracle.max_staleness_us);
    let renewing = stepped("write-delete;ttl_us=50000;without=fixed-ttl", &actions);
    assert_eq!(violated_invariants(&LAB, &renewing, 1), ["eventually-fresh", "bounded-staleness"]);
}

/// Each way of breaking a correct variant is reported with the assumption that it violates.
#[test]
fn correct_variants_fail_only_outside_their_assumptions() {
    let slow_reader = "cache:double-delete;r1;s1;workload=on-demand;@10000do.c1.next";
    for spec in [
        stepped("lease", "c1 c1 c2 crash.c2 c1"),
        stepped("lease;replica=on", "c2 c2 c1 c1 c1 n3"),
        stepped("versioned", "c1 c1 c2 c2 do.n1.evict c1"),
        stepped("versioned", "c1 c1 c2 c2 crash.n1 restart.n1 c1"),
        stepped("versioned;ttl_us=15000", "c1 c1 c2 c2 do.c2.manual c1"),
        stepped("double-delete", "c1 c1 c2 c2 c2 c1"),
        format!("{slow_reader};@10001latency.c1-n1.500000;@20000do.c2.next"),
        format!("{slow_reader};@10001do.c2.next;@32000fire.c2.0"),
        format!(
            "{};@10000do.c2.next;@40000do.c1.next",
            "cache:double-delete;r1;s1;workload=on-demand;replica=on;lag_us=500000;delay_us=1000"
        ),
    ] {
        let session = play(&LAB, &spec, 2_000_000);
        assert!(violated_invariants(&LAB, &spec, 2).contains(&"eventually-fresh"), "{spec}");
        assert!(
            assumptions::is_excused(&assumptions::violations(&session, u64::MAX), "eventually-fresh"),
            "{spec}"
        );
    }
}

/// A restarted cache must not accept the token of a lease that it granted before.
#[test]
fn tokens_are_not_reused_after_a_restart() {
    let spec = stepped("lease;readers=2", "c1 c1 c3 c3 crash.n1 restart.n1 c2 c1 c2 c2");
    assert_eq!(violated_invariants(&LAB, &spec, 1), [""; 0]);
}
