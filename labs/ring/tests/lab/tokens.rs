//! Tests that servers can be added at a position and moved, also under faults.

use std::collections::{BTreeMap, BTreeSet};

use faultscope_conformance::testing::{body_of, is_satisfied, observe, play, random_trial, violations_of};
use faultscope_lab::control::ControlKind;
use faultscope_protocol::ring::{RejectReason, Reply, RingSize};
use faultscope_sim::{KeyedRandom, StepKind};
use lab_ring::LAB;

use crate::{oracle_violations, store_of};

const SIZE: RingSize = RingSize::DEFAULT;
const SMALL: &str = "nodes=3;virtual_nodes=1;keys=60;join_after_us=0;leave_after_us=0";

#[test]
fn position_ends_at_its_token() {
    for position in 0..SIZE.0 {
        assert_eq!(SIZE.position_of(SIZE.hash_at(position)), position);
        assert_eq!(SIZE.position_of(SIZE.hash_at(position) + 1), (position + 1) % SIZE.0);
    }
}

#[test]
fn added_server_splits_the_widest_arc_however_many_tokens_the_others_have() {
    for (positions, middle) in
        [("0_20_35_50", 65), ("0.10_20.30_35.40_45.50", 65), ("5.70_20.60_10_15.75", 40)]
    {
        let spec = format!("ring:ring;r1;s1;size=80;positions={positions};join_after_us=0;leave_after_us=0");
        let session = play(&LAB, &spec, 200_000);
        let controls = session.variant().controls(session.world(), session.settings());
        let add = controls.into_iter().find(|control| control.id == "add-server").unwrap();
        let ControlKind::Button(actions) = add.kind else { panic!("{positions}") };
        assert_eq!(actions.last().unwrap().to_string(), format!("do.n1.add.n5.{middle}"), "{positions}");
    }
}

#[test]
fn queued_changes_survive_a_crash_and_leave_each_key_on_the_next_servers() {
    let actions = "@10000do.n1.move.n1.0.10;@10000do.n1.move.n2.0.99;@10000do.n1.move.n3.0.70;@10000join.n4;\
                   @10000do.n1.add.n4.5;@10000do.n1.move.n4.0.40;@50000crash.n1;@90000restart.n1";
    let session = play(&LAB, &format!("ring:ring;r1;s1;{SMALL};{actions}"), 4_000_000);
    let ring = BTreeMap::from([(10, 1), (40, 4), (70, 3), (99, 2)]);
    for node in session.run().head().world.servers() {
        let store = store_of(node).unwrap();
        for key in 0..60 {
            let mut replicas = ring.range(SIZE.position_of(store.view.position(key))..).chain(&ring).take(2);
            assert_eq!(store.items.contains_key(&key), replicas.any(|it| *it.1 == node.id.number()), "{key}");
        }
    }
}

#[test]
fn impossible_commands_are_refused() {
    for (rest, why) in [
        ("@9000do.n1.move.n2.0.5;@9000do.n1.move.n3.0.5", RejectReason::PositionTaken),
        ("@9000do.n1.move.n2.1.5", RejectReason::NoSuchToken),
        ("@9000do.n1.move.n2.0.100", RejectReason::NoSuchPosition),
        ("@9000do.n1.add.n2.5", RejectReason::AlreadyAMember),
        ("@9000do.n2.leave;@50000do.n1.move.n2.0.5", RejectReason::NotAMember),
        ("@9000do.n2.leave;@50000do.n1.add.n2.5", RejectReason::Retired),
        ("proxy=haproxy;@9000do.n1.move.n2.0.5", RejectReason::FixedPositions),
    ] {
        let mut is_refused = false;
        observe(&LAB, &format!("ring:ring;r1;s1;{SMALL};{rest}"), 100_000, |_, step| {
            is_refused |= body_of(step, StepKind::Reply) == Some(&Reply::Refused { why });
        });
        assert!(is_refused, "{rest}");
    }
}

#[test]
fn removing_a_moving_server_loses_only_its_own_keys() {
    let stored = |action: &str| {
        let spec = format!(
            "ring:ring;r1;s1;{SMALL};replication_factor=1;reads=none;@9000crash.n2{action};@50000do.n1.remove.n2"
        );
        let session = play(&LAB, &spec, 2_000_000);
        session.run().head().world.servers().filter_map(store_of).map(|it| it.items.len()).sum::<usize>()
    };
    for position in [0, 25, 50, 75] {
        assert_eq!(stored(&format!(";@10000do.n1.move.n2.0.{position}")), stored(""));
    }
}

#[test]
fn move_that_switches_before_copying_is_detected() {
    let spec = format!(
        "ring:ring;r1;s1;{SMALL};replication_factor=1;without=copy-then-switch;@9000do.n1.move.n2.0.50"
    );
    let session = play(&LAB, &spec, 3_000_000);
    assert!(violations_of(session.run()).contains("one-owner"));
    assert_eq!(oracle_violations(&session), violations_of(session.run()));
}

#[test]
#[ignore = "slow"]
fn moves_hold_under_faults() {
    let mut views = 0;
    for seed in 0..36 {
        let mut spec = random_trial(&LAB, "ring", &[], seed, 6_000_000).spec();
        let settings = [("keys", 100), ("replication_factor", 1 + seed % 3), ("virtual_nodes", 1 + seed % 2)];
        spec.settings.extend(settings.map(|(key, value)| (key.to_owned(), value.to_string())));
        let mut link = format!("{spec};@10000do.n1.add.n8.{seed}");
        for index in 1..=12 {
            let draw = |purpose, count| KeyedRandom::new(seed, purpose, 0, index).bits() % count;
            let (server, token) = (1 + draw("server", 8), draw("token", 1 + seed % 2));
            link += &format!(";@{}do.n1.move.n{server}.{token}.{}", index * 400_000, draw("position", 100));
        }
        let session = play(&LAB, &link, 14_000_000);
        assert_eq!(
            (violations_of(session.run()), oracle_violations(&session)),
            (BTreeSet::new(), BTreeSet::new()),
            "{link}"
        );
        assert!(is_satisfied(&session, "placed"), "{link}");
        views += session.run().head().world.servers().find_map(store_of).unwrap().view.version();
    }
    // A change takes three views. A coordinator that is down or frozen gets no commands.
    assert!(views > 36 * 3 * 10, "most moves should take place: {views}");
}
