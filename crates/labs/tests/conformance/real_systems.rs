//! Runs whose outcome is known from a real system or a public bug report, and settings that were once slow.

use faultscope_core::Outcome;
use faultscope_framework::analysis::verdict;
use faultscope_framework::run::session::Session;
use faultscope_sim::{Step, StepKind};

use super::harness::{Check, once};

pub(super) const CHECKS: &[Check] = &[
    once!(timestamped_write_needs_only_w_replicas),
    once!(only_server_is_never_ejected),
    once!(product_defaults_are_accepted),
    once!(cancel_without_try_needs_its_rule),
    once!(stale_standby_is_promoted_only_if_asked_alone),
    once!(members_rejoin_only_if_they_probe_the_dead),
    once!(slow_disk_makes_checkpoints_expire),
    once!(sibling_reads_do_not_exhaust_the_linearizability_checker),
];

fn play(spec: &str, seconds: u64) -> Session {
    let mut session = faultscope_labs::open(spec).unwrap_or_else(|error| panic!("{spec}: {error}"));
    assert!(session.advance(seconds * 1_000_000, 1_000_000), "{spec}");
    session
}

fn count_steps(session: &Session, is_match: impl Fn(&Step) -> bool) -> u32 {
    let mut count = 0;
    session.run().replay(1, session.step(), |_, step| count += u32::from(is_match(step)));
    count
}

fn count_notes(session: &Session, name: &str) -> u32 {
    count_steps(session, |step| step.notes.iter().any(|note| note.name() == name))
}

fn violates(session: &Session, id: &str) -> bool {
    let property = session.properties().iter().find(|property| property.id == id);
    verdict::evaluate_property(session, property.expect("the property should exist")).is_violated()
}

/// A Cassandra write at consistency level ONE needs one replica, whatever the level of reads.
fn timestamped_write_needs_only_w_replicas() {
    let spec =
        "quorum:lww;r1;s1;commands=0;read_quorum=3;write_quorum=1;@100000crash.n3;@200000do.c1.write.1.7";
    let is_success = |step: &Step| {
        step.kind == StepKind::Reply
            && step.body.as_ref().is_some_and(|body| body.outcome() == Some(Outcome::Ok))
    };
    assert_eq!(count_steps(&play(spec, 2), is_success), 1);
}

/// Measured with nginx 1.22.1.
fn only_server_is_never_ejected() {
    for (servers, is_ejected) in [(1, false), (2, true)] {
        let spec = format!(
            "balance:round-robin;r1;s1;clients=1;requests=0;server_timeout_us=1000000;checks=passive;\
             eject_on=no-answer;max_fails=1;servers={servers};@1000000do.c1.get.slow"
        );
        assert_eq!(count_notes(&play(&spec, 5), "ejected") > 0, is_ejected, "{spec}");
    }
}

/// The settings of dpkp/kafka-python#1285, with Kafka's default `max.poll.interval.ms`.
fn product_defaults_are_accepted() {
    play(
        "queue:eligible-leader-replicas;r1;s1;session_us=39000000;heartbeat_us=7000000;work_us=25000000;\
         poll_interval_us=300000000",
        1,
    );
}

/// See apache/incubator-seata-go#685.
fn cancel_without_try_needs_its_rule() {
    for (without, is_stuck) in [("without=empty-cancel;", true), ("", false)] {
        let spec = format!(
            "saga:tcc;r1;s1;clients=1;orders=0;latency_us=10000-10000;disk_us=1000-1000;{without}\
             @20000do.c1.book;@35000drop.n1-n2.1"
        );
        assert_eq!(violates(&play(&spec, 30), "order-ends"), is_stuck, "{spec}");
    }
}

/// See cloudnative-pg/cloudnative-pg#1688.
fn stale_standby_is_promoted_only_if_asked_alone() {
    for (asked, loses_writes) in [(1, true), (2, false)] {
        let spec = format!(
            "replication:quorum-ack;r1;s1;ask={asked};@500000crash.n3;@2000000crash.n1;@2000000crash.n2;\
             @3000000restart.n3;@6000000restart.n2;@7000000restart.n1"
        );
        assert_eq!(violates(&play(&spec, 20), "acknowledged-survive"), loses_writes, "{spec}");
    }
}

/// See metallb/metallb#589.
fn members_rejoin_only_if_they_probe_the_dead() {
    for (without, stays_apart) in [("without=ask-the-dead;", true), ("", false)] {
        let spec = format!("detector:swim;r1;s1;members=2;{without}@1000000cut.n1;@20000000heal");
        assert_eq!(violates(&play(&spec, 90), "accuracy"), stays_apart, "{spec}");
    }
}

/// See "Checkpointing is timing out" in AWS's guide to Flink.
fn slow_disk_makes_checkpoints_expire() {
    let session = play("recovery:chandy-lamport;r1;s1;@1000000disk.n2.300000-300000", 10);
    assert_eq!(count_notes(&session, "discarded"), 90);
}

fn sibling_reads_do_not_exhaust_the_linearizability_checker() {
    let session = play("quorum:abd;r1;s1;versions=vector", 10);
    assert!(session.properties().iter().all(|property| !property.is_limit_exceeded()));
}
