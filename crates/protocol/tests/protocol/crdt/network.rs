//! Replicas under faults: delivery, anti-entropy, durability and garbage collection.

use faultscope_protocol::crdt::Command::{Add, Delete, Increment, Remove};
use faultscope_protocol::crdt::DataType::{
    self, Counter, LwwRegister, MaxCounter, MvRegister, NewestList, OrSet, OrSetOperations, SumCounter, Text,
    TextByHalving, TextByIndex, TwoPhaseSet, Union,
};
use faultscope_protocol::crdt::Item::Milk;
use faultscope_protocol::crdt::{
    Data, Message, Note, Params, REPLICAS, Refusal, Replica, Reply, Rule, Timer, Value, WINDOW,
};
use faultscope_testing::by_tier;

use super::specification::{Events, History};
use super::{insert, params, without};
use crate::test_cluster::{ChaosStep, Network, TestCluster, TestRng, for_each_disabled_rule, n};

type Cluster = TestCluster<Replica>;

const CORRECT: [DataType; 7] = [OrSet, OrSetOperations, TwoPhaseSet, Counter, LwwRegister, MvRegister, Text];
const FLAWED: [DataType; 6] = [Union, NewestList, MaxCounter, SumCounter, TextByIndex, TextByHalving];

fn group(params: Params) -> Cluster {
    Cluster::new(params, &[(3, 0)], 0)
}

#[test]
fn remove_that_overtakes_its_add_needs_causal_delivery() {
    for (params, is_present) in
        [(params(OrSetOperations), false), (without(Rule::CausalDelivery, OrSetOperations), true)]
    {
        let mut cluster = group(params);
        cluster.command(n(1), Add(Milk));
        cluster.command(n(1), Remove(Milk));
        cluster.in_flight.reverse();
        cluster.advance_by(1_000_000);
        assert_eq!(REPLICAS.map(|id| cluster.node(id).state.contains(Milk)), [false, is_present, is_present]);
    }
}

#[test]
fn duplicate_counts_twice_unless_idempotent_or_detected() {
    for (params, command, expected) in [
        (params(Counter), Increment, Value::Counter(1)),
        (params(SumCounter), Increment, Value::Counter(2)),
        (params(Text), insert(0, 'a'), Value::Text("a".into())),
        (without(Rule::Deduplicate, Text), insert(0, 'a'), Value::Text("aa".into())),
    ] {
        let mut cluster = group(params);
        cluster.command(n(1), command);
        cluster.in_flight.extend_from_within(..);
        cluster.advance_by(1_000_000);
        assert_eq!(cluster.node(n(2)).state.value(), expected);
    }
}

#[test]
fn anti_entropy_relays_the_edit_of_a_crashed_replica() {
    for data_type in [OrSet, OrSetOperations] {
        for (params, arrives) in [(params(data_type), true), (without(Rule::AntiEntropy, data_type), false)] {
            let mut cluster = group(params);
            cluster.command(n(1), Add(Milk));
            cluster.deliver_among(&[1, 2]);
            cluster.crash(n(1));
            cluster.advance_by(1_000_000);
            assert_eq!(cluster.node(n(3)).state.contains(Milk), arrives);
        }
    }
}

#[test]
fn edit_is_durable_before_it_is_sent() {
    let mut cluster = group(params(OrSet));
    cluster.disk_us = 1_000;
    cluster.command(n(1), Add(Milk));
    cluster.fire(n(1), Timer::Sync);
    assert!(cluster.in_flight.is_empty() && cluster.replies.is_empty());
    cluster.finish_writes();
    assert_eq!(cluster.in_flight.len(), 4);
}

#[test]
fn full_window_refuses_edits_until_every_replica_catches_up() {
    let mut cluster = group(params(OrSetOperations));
    cluster.crash(n(3));
    for count in 0..WINDOW + 2 {
        if count > WINDOW {
            cluster.restart(n(3));
        }
        cluster.advance_by(500_000);
        let op = cluster.command(n(1), Add(Milk));
        assert_eq!(cluster.replies[&op] == Reply::Refused(Refusal::WindowFull), count == WINDOW);
    }
}

#[test]
fn tombstone_stays_while_an_insertion_in_flight_needs_it() {
    let start = |index| {
        let mut cluster = group(params(Text));
        cluster.command(n(1), insert(0, 'a'));
        cluster.command(n(1), insert(1, 'b'));
        cluster.settle();
        cluster.command(n(1), Delete { index });
        cluster
    };
    let finish = |mut cluster: Cluster, expected: &str| {
        cluster.advance_by(1_000_000);
        assert_eq!(
            REPLICAS.map(|id| cluster.node(id).state.value()),
            REPLICAS.map(|_| Value::Text(expected.into()))
        );
    };

    // The digest of n2 overtakes its insertion after the tombstone.
    let mut cluster = start(1);
    cluster.command(n(2), insert(2, 'c'));
    cluster.deliver_matching(|envelope| envelope.from == n(1));
    cluster.fire_all(&Timer::Sync);
    cluster.deliver_matching(|envelope| matches!(envelope.body, Message::Digest { .. }));
    finish(cluster, "ac");

    // The tombstone separates the insertion of n2 from later ones of n3, which n2 has not seen.
    let mut cluster = start(0);
    cluster.command(n(3), insert(1, 'd'));
    cluster.command(n(3), insert(1, 'e'));
    cluster.deliver_matching(|envelope| envelope.from == n(1));
    cluster.fire_all(&Timer::Sync);
    cluster.deliver_matching(|envelope| envelope.to == n(1));
    cluster.command(n(2), insert(0, 'c'));
    finish(cluster, "cedb");
}

/// Makes random edits under random faults, then heals the faults and lets the replicas settle.
fn chaos(params: Params, seed: u64, wipes_disks: bool) -> Cluster {
    use ChaosStep::{Crash, NextEvent, Partition, Pause, Restart, SubmitCommand};
    let mut cluster = group(params);
    cluster.rng = TestRng(seed);
    cluster.network =
        Network { latency_us: 20_000, tail_latency_us: 500_000, loss_percent: 20, duplicate_percent: 10 };
    for _ in 0..80 {
        while !cluster.chaos_step(&[
            (160, NextEvent),
            (1, Crash),
            (6, Restart),
            (3, Partition),
            (1, Pause),
            (20, SubmitCommand),
        ]) {}
        let id = n(1 + cluster.rng.below(3) as u16);
        if wipes_disks && cluster.rng.one_in(20) {
            cluster.add_node(id, 0);
        }
        cluster.inject_input(id, faultscope_core::Input::Timer(Timer::Edit));
    }
    cluster.clear_faults();
    cluster.advance_by(2_000_000);
    cluster
}

/// Returns whether every noted value matches the specification, and every replica ends with every edit.
fn meets_specification(cluster: &Cluster) -> bool {
    let data_type = cluster.params.data_type;
    let mut history = History::default();
    let mut seen: [Events; 3] = [0; 3];
    let has_correct_notes = cluster.notes.iter().all(|(id, note)| {
        let node = usize::from(id.number() - 1);
        let first = |count: u32, author: usize| -> Events {
            let events = history.among(Events::MAX).filter(|(_, event)| event.author == author);
            events.take(count as usize).map(|(id, _)| 1 << id).sum()
        };
        let (events, value) = match note {
            Note::Edited { operation, value } => (history.push(node, operation.command, seen[node]), value),
            Note::Merged { version, value, .. } => {
                ((0..3).map(|author| first(version.0[author], author)).sum(), value)
            }
            Note::Applied { tag, value, .. } => {
                (first(tag.sequence, usize::from(tag.replica.number() - 1)), value)
            }
            _ => return true,
        };
        seen[node] |= events;
        *value == history.value(data_type, seen[node])
    });
    has_correct_notes && seen == [(1 << history.0.len()) - 1; 3]
}

#[test]
fn replicas_meet_the_specification_under_faults_and_collect_all_garbage() {
    for data_type in CORRECT {
        for seed in 0..by_tier(30, 1_000) {
            let cluster = chaos(params(data_type), seed, false);
            assert!(meets_specification(&cluster), "{data_type:?}, seed {seed}");
            for replica in REPLICAS.map(|id| cluster.node(id)) {
                assert_eq!(replica.state, cluster.node(n(1)).state);
                assert!(replica.log.is_empty() && replica.early.is_empty());
                if let Data::Text(text) = &replica.state.data {
                    assert_eq!(text.visible().count(), text.characters.len());
                }
            }
        }
    }
}

#[test]
fn faults_expose_flawed_types() {
    for flawed in FLAWED.map(params).into_iter().chain([without(Rule::AntiEntropy, OrSetOperations)]) {
        assert!((0..5).any(|seed| !meets_specification(&chaos(flawed.clone(), seed, false))), "{flawed:?}");
    }
}

#[test]
fn lost_disks_and_disabled_rules_never_panic() {
    for data_type in CORRECT.into_iter().chain(FLAWED) {
        for_each_disabled_rule(Rule::SWITCHABLE, 3, |without, seed| {
            chaos(Params { without, ..params(data_type) }, seed, true)
        });
    }
}
