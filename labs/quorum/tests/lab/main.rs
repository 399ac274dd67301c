//! Tests that each property can fail, and that the correct variants survive the flawed variants'
//! counterexamples.

mod diagram;
mod experiments;
mod real_systems;
mod skills;

use std::collections::{BTreeMap, BTreeSet};

use faultscope_conformance::testing::{
    counterexample, observe, oracle_seeds, oracle_trials, play, random_trial, sent_messages,
    triggered_properties, verdict_on,
};
use faultscope_core::{NodeId, Outcome, Reply as _};
use faultscope_protocol::quorum::{Command, Message, Quorum, Reply, Stable};
use faultscope_sim::{SimState, Step, StepKind};
use lab_quorum::LAB;

faultscope_conformance::tests!(lab_quorum::LAB);

/// n1 is down during the second write, then restarts. The reader does not compare versions.
const MISSED_WRITE: &str = "quorum:strict;r1;s1;commands=0;without=newest-version;@10000do.c1.write.1.1;\
    @100000crash.n1;@110000do.c1.write.1.2;@200000restart.n1;@250000do.c2.read.1";

#[test]
fn counterexamples_violate_only_flawed_variants() {
    for (spec, from, to, property) in [
        (counterexample(&LAB, "weak"), "weak;r1;s1", "strict;r1;s1", "fresh"),
        (MISSED_WRITE, ";without=newest-version", "", "fresh"),
        (counterexample(&LAB, "sloppy"), "sloppy;r1;s1", "strict;r1;s1;servers=5", "fresh"),
        (counterexample(&LAB, "sloppy"), "sloppy;r1;s1", "abd;r1;s1;servers=5", "fresh"),
        (counterexample(&LAB, "lww"), "lww;r1;s1", "strict;r1;s1", "fresh"),
        (counterexample(&LAB, "lww"), "lww;r1;s1", "siblings;r1;s1", "no-update-lost"),
    ] {
        assert!(triggered_properties(&LAB, spec, 3_000_000).contains(&property), "{spec}");
        let correct = spec.replace(from, to);
        assert!(
            correct != spec && !triggered_properties(&LAB, &correct, 3_000_000).contains(&property),
            "{correct}"
        );
    }
}

/// A completed operation, as its client observed it.
struct Call {
    command: Command,
    called_us: u64,
    ended_us: u64,
    read: Option<Vec<Vec<u32>>>,
}

/// An oracle built from client histories, messages and stored data, sharing no code with the monitors.
#[derive(Default)]
struct Oracle {
    open: BTreeMap<u64, (Command, u64)>,
    calls: Vec<Call>,
    /// The items that each client has read or written.
    seen: BTreeMap<NodeId, BTreeSet<u32>>,
    replaced: BTreeSet<u32>,
    stored: BTreeSet<u32>,
    has_lost: bool,
}

impl Oracle {
    fn observe(&mut self, state: &SimState, step: &Step) {
        let body = step.body.as_ref();
        if let (StepKind::Command, Some(op), Some(command)) =
            (step.kind, step.op, body.and_then(|it| it.get()))
        {
            self.open.insert(op, (*command, step.at_us));
        }
        let reply: Option<&Reply> = body.filter(|_| step.kind == StepKind::Reply).and_then(|body| body.get());
        if let (Some(reply), Some(op)) = (reply, step.op)
            && let Some((command, called_us)) = self.open.remove(&op)
            && reply.outcome() == Outcome::Ok
        {
            let read = match reply {
                Reply::Value { records, .. } => {
                    Some(records.iter().map(|record| record.items.clone()).collect())
                }
                _ => None,
            };
            if let Command::Write { value, .. } = command {
                self.stored.insert(value);
            }
            self.calls.push(Call { command, called_us, ended_us: step.at_us, read });
        }
        let Some(client) = step.node.filter(|id| id.is_client()) else { return self.check_storage(state) };
        if let Some(Message::Found { records, .. }) = body.and_then(|body| body.get()) {
            let items = records.iter().flat_map(|record| record.items.iter().copied());
            self.seen.entry(client).or_default().extend(items);
        }
        for message in sent_messages::<Message>(step) {
            let Message::Put { records, .. } = message else { continue };
            let new: BTreeSet<u32> = records.iter().flat_map(|record| record.items.iter().copied()).collect();
            let seen = self.seen.entry(client).or_default();
            self.replaced.extend(seen.difference(&new));
            seen.extend(new);
        }
        self.check_storage(state);
    }

    fn check_storage(&mut self, state: &SimState) {
        let mut held = BTreeSet::new();
        for node in state.world.servers() {
            let (store, hints) = match (node.machine::<Quorum>(), node.durable::<Stable>()) {
                (Some(Quorum::Replica(replica)), _) => (&replica.store, &replica.hints),
                (None, Some(disk)) => (&disk.store, &disk.hints),
                _ => continue,
            };
            let records = store.values().chain(hints.values()).flatten();
            held.extend(records.flat_map(|record| record.items.iter().copied()));
        }
        self.has_lost |= self.stored.iter().any(|item| !self.replaced.contains(item) && !held.contains(item));
    }

    /// Returns whether a read returned an overwritten value: a second write began after the first ended, and
    /// ended before the read began.
    fn has_stale_read(&self) -> bool {
        let writes = || self.calls.iter().filter(|call| call.read.is_none());
        let ended_us = |items: &[u32]| match items {
            [] => 0,
            items => writes()
                .find(|call| matches!(call.command, Command::Write { value, .. } if items == [value]))
                .map_or(u64::MAX, |write| write.ended_us),
        };
        self.calls.iter().any(|read| {
            let values =
                read.read.clone().map(|values| if values.is_empty() { vec![Vec::new()] } else { values });
            values.is_some_and(|values| {
                let before = writes()
                    .filter(|it| it.ended_us < read.called_us && it.command.key() == read.command.key());
                let newest_us = before.map(|write| write.called_us).max();
                newest_us.is_some_and(|newest_us| values.iter().all(|items| ended_us(items) < newest_us))
            })
        })
    }
}

#[test]
fn verdicts_match_history_oracle() {
    let mut seen = BTreeSet::new();
    let unversioned = oracle_seeds(8)
        .map(|seed| random_trial(&LAB, "strict", &[("without", "newest-version")], seed, 8_000_000));
    for trial in oracle_trials(&LAB, &[], 8, 8_000_000).into_iter().chain(unversioned) {
        let spec = trial.spec().to_string();
        let mut history = Oracle::default();
        let run = observe(&LAB, &spec, 8_000_000, |state, step| history.observe(state, step));
        assert!(history.calls.len() > 50, "{spec}");
        for (id, expected) in [("fresh", history.has_stale_read()), ("no-update-lost", history.has_lost)] {
            let Some(checked) = run.head().properties.iter().find(|checked| checked.id == id) else {
                continue;
            };
            assert_eq!(checked.is_violated(), expected, "{id}: {spec}");
            seen.extend(expected.then_some((id, trial.variant.info().id)));
        }
    }
    // A strict quorum returns a stale value only if it does not compare versions.
    for violated in [("fresh", "weak"), ("fresh", "strict"), ("no-update-lost", "lww")] {
        assert!(seen.contains(&violated), "{violated:?}: {seen:?}");
    }
}

/// While c1 writes 2, c2 reads it from n1 and n2, and then c3 reads 1 from n2 and n3. A write-back by c2
/// prevents this.
#[test]
fn read_inversion_occurs_only_without_write_back() {
    let run = "quorum:strict;r1;s1;clients=3;commands=0;without=write-back+read-repair;latency_us=5000-5000;\
        disk_us=1000-1000;patience_us=1000000;timeout_us=3000000;@20000do.c1.write.1.1;\
        @100000latency.c1-n2.300000-300000;@100000latency.c1-n3.300000-300000;@100000do.c1.write.1.2;\
        @409000latency.n3-c2.100000-100000;@409000latency.n1-c3.100000-100000;@410000do.c2.read.1;\
        @421000do.c3.read.1";
    assert_eq!(triggered_properties(&LAB, run, 1_000_000), ["older-again"]);
    let correct = run.replace("strict;", "abd;").replace("write-back+read-repair", "read-repair");
    assert_eq!(triggered_properties(&LAB, &correct, 1_000_000), Vec::<&str>::new());
    let flawed = run.replace("strict;", "abd;");
    assert_eq!(triggered_properties(&LAB, &flawed, 1_000_000), ["linearizable", "older-again"]);
}

/// Without reads or anti-entropy, n1 stays stale.
#[test]
fn convergence_requires_anti_entropy() {
    let run = MISSED_WRITE.replace(";without=newest-version", "").replace(";@250000do.c2.read.1", "");
    let does_converge = |run: &str| verdict_on(&play(&LAB, run, 20_000_000), "converges").is_satisfied();
    assert!(does_converge(&run));
    assert!(!does_converge(&run.replace("r1;s1", "r1;s1;without=write-back+anti-entropy")));
}

/// As in scylladb/scylladb#3560, a deleted value returns if a replica is away for longer than the grace period.
#[test]
fn deleted_value_returns_only_after_the_grace_period() {
    for (tombstone_us, returns) in [(0, false), (10_000_000, true), (61_000_000, false)] {
        let spec = format!(
            "quorum:strict;r1;s1;commands=0;clients=1;anti_entropy_us=200000;tombstone_us={tombstone_us};@100000do.c1.write.1.7;\
             @500000crash.n3;@600000do.c1.delete.1;@60000000restart.n3;@63000000do.c1.read.1"
        );
        assert_eq!(triggered_properties(&LAB, &spec, 65_000_000).contains(&"fresh"), returns, "{spec}");
        let run = observe(&LAB, &spec, 65_000_000, |_, _| {});
        // The replica that learned of the delete late discards the tombstone when the others do.
        let mut disks = run.head().world.servers().filter_map(|node| node.durable::<Stable>());
        assert_eq!(disks.all(|disk| disk.store.is_empty()), tombstone_us > 60_000_000, "{spec}");
    }
}
