//! Runs whose outcome is known from a real system or a public bug report, and settings that were once slow.

use faultscope_core::Outcome;
use faultscope_framework::analysis::verdict;
use faultscope_sim::{Payload, Step};

use crate::prelude::*;

pub(super) const CHECKS: &[Check] = &[
    once!(timestamped_write_needs_only_w_replicas),
    once!(only_server_is_never_ejected),
    once!(breaker_inside_retries_shuts_out_the_healthy_server),
    once!(compensation_overtakes_a_timed_out_step),
    once!(retry_that_finds_its_row_is_not_replicated),
    once!(product_defaults_are_accepted),
    once!(cancel_without_try_needs_its_rule),
    once!(stale_standby_is_promoted_only_if_asked_alone),
    once!(members_rejoin_only_if_they_probe_the_dead),
    once!(redeliveries_match_measurements),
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

/// Returns a field of a node's final state.
fn field(session: &Session, node: NodeId, key: &str) -> Value {
    session.variant().state(session.world().node(node).expect("the node should exist"))[key].clone()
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

/// A load balancer never ejects its only server, as measured with nginx 1.22.1.
fn only_server_is_never_ejected() {
    for (servers, is_ejected) in [(1, false), (2, true)] {
        let spec = format!(
            "balance:round-robin;r1;s1;clients=1;requests=0;server_timeout_us=1000000;checks=passive;\
             eject_on=no-answer;max_fails=1;servers={servers};@1000000do.c1.get.slow"
        );
        assert_eq!(count_notes(&play(&spec, 5), "ejected") > 0, is_ejected, "{spec}");
    }
}

/// Measured with Traefik 3.7.1, with one of two servers dead and a breaker that stays open for 60 s. Outside the
/// retries it answered 600 of 600 requests. Inside them it answered 35 and then only 503, and with no earlier
/// traffic one failure opened it.
fn breaker_inside_retries_shuts_out_the_healthy_server() {
    let run = |position: &str, crash_us: u64| {
        let spec = format!(
            "balance:no-checks;r1;s1;servers=2;clients=1;requests=0;connect_timeout_us=20000;breaker={position};\
             breaker_open_us=60000000;@{crash_us}crash.n3;@1000do.c1.rate.20;@29990000do.c1.rate.0"
        );
        let session = play(&spec, 31);
        let count =
            |key| field(&session, NodeId::client(1), key).as_u64().expect("a count should be an integer");
        assert_eq!(count("failed"), u64::from(count_notes(&session, "breaker rejected")), "{spec}");
        (count("ok"), count("failed"))
    };
    assert_eq!(run("outside-retries", 1_000_000), (600, 0));
    // The exact count depends on the traffic before the crash and on the breaker's window.
    let (answered, rejected) = run("inside-retries", 1_000_000);
    assert!((30..=40).contains(&answered) && answered + rejected == 600, "{answered} and {rejected}");
    assert_eq!(run("inside-retries", 500), (1, 599));
}

/// Measured with Temporal 1.31.0: when a charge that takes 5 s timed out, the refund ran first and the charge then
/// completed.
fn compensation_overtakes_a_timed_out_step() {
    for (without, late_note, balance) in [("without=late-step;", "executed", 600), ("", "late step", 900)] {
        let spec = format!(
            "saga:orchestrated;r1;s1;clients=1;orders=0;retry_us=2000000;step_timeout_us=1000000;\
             latency_us=10000-10000;disk_us=1000-1000;{without}@20000do.c1.book;@33000hold.n1-n2.1;\
             @5033000release.n1-n2.1"
        );
        let session = play(&spec, 10);
        let mut notes = Vec::new();
        session.run().replay(1, session.step(), |_, step| notes.extend(step.notes.iter().map(Payload::name)));
        assert_eq!(notes, ["began", "step timed out", "empty compensation", "ended", late_note], "{spec}");
        assert_eq!(field(&session, NodeId::server(2), "balance"), balance, "{spec}");
        assert_eq!(violates(&session, "money-conserved"), balance != 900, "{spec}");
    }
}

/// Measured with PostgreSQL 18.6 and an absent synchronous standby: a cancelled insert succeeded at once when retried
/// with `ON CONFLICT DO NOTHING`, with the row on one machine. With `DO UPDATE` it waited again.
fn retry_that_finds_its_row_is_not_replicated() {
    for (without, is_acknowledged) in [("without=retry-waits;", true), ("", false)] {
        let spec = format!(
            "replication:sync;r1;s1;standbys=1;clients=1;operations=0;{without}@100000crash.n2;@200000do.c1.write;\
             @1150000do.c1.cancel;@1500000do.c1.retry"
        );
        let session = play(&spec, 3);
        assert_eq!(count_notes(&session, "done here only"), 1, "{spec}");
        assert_eq!(
            field(&session, NodeId::client(1), "last_acknowledged") == "a1",
            is_acknowledged,
            "{spec}"
        );
        assert_eq!(field(&session, NodeId::server(1), "last_lsn"), 1, "the retry should not append: {spec}");
        let failover = play(&format!("{spec};@3000000crash.n1;@3001000restart.n2"), 6);
        assert_eq!(field(&failover, NodeId::server(2), "role"), "primary", "{spec}");
        assert_eq!(violates(&failover, "acknowledged-survive"), is_acknowledged, "{spec}");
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

/// Measured with RabbitMQ 3.10.8: the messages that are requeued after a crash, and dropped with a poison message.
fn redeliveries_match_measurements() {
    let run =
        faultscope_labs::catalogue::open_experiment("redeliveries", &[], Some(2), 1).expect("it should open");
    let mut compared = 0;
    for series in run.series() {
        for reference in series.statistics.iter().filter_map(|statistic| statistic.reference) {
            assert_eq!((series.trial)(1).lower_bound(), Some(reference.value), "{}", series.name);
            compared += 1;
        }
    }
    assert!(compared >= 2, "only {compared} series have a measurement");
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
