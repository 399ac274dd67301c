//! Tests that the presets reproduce measurements of MariaDB 10.11.19, PostgreSQL 15.20 and Redis 7.0.15.

use faultscope_conformance::testing::{body_of, product_run, random_us, step_notes};
use faultscope_core::NodeId;
use faultscope_protocol::replication::{Note, Replication, Reply, Write};
use faultscope_sim::{Run, Step, StepKind};
use lab_replication::LAB;

/// Returns the write whose acknowledgement a client reports in `step`.
fn acknowledged_write(step: &Step) -> Option<Write> {
    match body_of(step, StepKind::Reply)? {
        Reply::Written { write } => Some(*write),
        _ => None,
    }
}

/// Returns the server that `step` promotes.
fn promoted_server(step: &Step) -> Option<NodeId> {
    step.node.filter(|_| step_notes(step).any(|note| matches!(note, &Note::Promoted { .. })))
}

/// Counts the `writes` that a server's log lacks.
fn count_missing(run: &Run, id: NodeId, writes: &[Write]) -> usize {
    let Some(Replication::Server(server)) = run.head().world.node(id).and_then(|node| node.machine()) else {
        panic!("{id} should be a running server")
    };
    writes.iter().filter(|write| !server.log.contains(**write)).count()
}

/// After its only replica crashed, MariaDB took 10 s for one commit, and under 10 ms for each later one.
#[test]
fn only_first_commit_waits_for_timeout() {
    let mut actions = "@250000crash.n2;@251000do.c1.write".to_owned();
    for commit in 0..10 {
        actions += &format!(";@{}do.c1.write", 11_250_000 + commit * 20_000);
    }
    let mut run = product_run(&LAB, "MariaDB 10.11.19, semi-sync", 1, &actions);
    let mut latencies_us = Vec::new();
    run.play_with_observer(12_250_000, u64::MAX, |_, step| {
        latencies_us.extend(acknowledged_write(step).and(step.called_us).map(|at_us| step.at_us - at_us));
    });
    assert_eq!(latencies_us.len(), 11);
    assert!((9_900_000..10_100_000).contains(&latencies_us[0]), "{latencies_us:?}");
    assert!(latencies_us[1..].iter().all(|&latency_us| latency_us < 10_000), "{latencies_us:?}");
}

/// Returns the fraction of reads that miss the row committed just before. They go to each of `standbys` in turn.
fn stale_fraction(preset: &str, standbys: &[&str]) -> f64 {
    const ROWS: u64 = 10;
    const SEEDS: u64 = 40;
    let mut fields = "operations=0".to_owned();
    for (row, standby) in (1..=ROWS).zip(standbys.iter().cycle()) {
        // The client reads as soon as the commit is acknowledged.
        let at_us = row * 10_000;
        fields += &format!(";@{at_us}do.c1.write;@{}do.c1.read.{standby}", at_us + 1);
    }
    let mut missed = 0;
    for seed in 0..SEEDS {
        let mut last = None;
        product_run(&LAB, preset, seed, &fields).play_with_observer(200_000, u64::MAX, |_, step| {
            last = acknowledged_write(step).or(last);
            if let Some(Reply::Found { write, .. }) = body_of(step, StepKind::Reply) {
                missed += u32::from(*write != last);
            }
        });
    }
    f64::from(missed) / (ROWS * SEEDS) as f64
}

/// PostgreSQL missed no row on a standby that `remote_apply` waits for, and about 12% otherwise.
#[test]
fn reads_are_fresh_only_on_awaited_standby() {
    assert_eq!(stale_fraction("PostgreSQL 15.20, remote_apply", &["n2"]), 0.0);
    for (preset, standbys) in [
        ("PostgreSQL 15.20, synchronous_commit=on", &["n2"][..]),
        ("PostgreSQL 15.20, remote_apply", &["n3"]),
        ("PostgreSQL 15.20, remote_apply, ANY 1 (a, b)", &["n2", "n3"]),
    ] {
        let share = stale_fraction(preset, standbys);
        assert!((0.03..0.2).contains(&share), "{preset}: {share}");
    }
}

/// Returns the number of acknowledged writes that the new primary lacks after `ask` standbys were consulted.
fn lost_at_promotion(seed: u64, ask: u16) -> usize {
    let cut_us = 60_000 + random_us(seed, "cut", 10_000);
    // All writes are queued at once, so that the clients issue them back to back.
    let writes = [1, 2, 3].map(|client| format!("@2000do.c{client}.write;").repeat(60)).concat();
    let fields = format!(
        "ask={ask};operations=0;@1000latency.n1-n3.20100-20150;@1000latency.n2-n4.20100-20150;{writes}@{cut_us}cut.n1"
    );
    let mut run = product_run(&LAB, "PostgreSQL 15.20, ANY 1 (a, b)", seed, &fields);
    let mut acknowledged = Vec::new();
    let primary = run.play_until_found(2_000_000, |_, step| {
        acknowledged.extend(acknowledged_write(step));
        promoted_server(step)
    });
    count_missing(&run, primary.expect("a promotion"), &acknowledged)
}

/// Promoting PostgreSQL's slower standby lost rows in all ten runs.
#[test]
fn promotion_without_overlap_loses_rows() {
    for seed in 0..3 {
        assert!(lost_at_promotion(seed, 1) > 0, "{seed}");
        assert_eq!(lost_at_promotion(seed, 2), 0, "{seed}");
    }
}

/// Returns how many microseconds n1 keeps acknowledging writes after a planned handover, and the fraction that is lost
/// of the writes acknowledged while there are two primaries.
fn planned_handover(preset: &str) -> (u64, f64) {
    const UNTIL_US: u64 = 12_250_000;
    let mut run = product_run(&LAB, preset, 1, "@250000do.n4.handover");
    let promotion = run.play_until_found(UNTIL_US, |_, step| Some((promoted_server(step)?, step.at_us)));
    let (primary, promoted_us) = promotion.expect("a promotion");
    let (mut last_us, mut has_stepped_down, mut acknowledged) = (promoted_us, false, Vec::new());
    run.play_with_observer(UNTIL_US, u64::MAX, |_, step| {
        for note in step_notes::<Note>(step).filter(|_| step.node == Some(NodeId::server(1))) {
            match note {
                Note::Acknowledged { .. } => last_us = step.at_us,
                Note::SteppedDown { .. } => has_stepped_down = true,
                _ => {}
            }
        }
        acknowledged.extend(acknowledged_write(step).filter(|_| !has_stepped_down));
    });
    assert!(has_stepped_down, "{preset}");
    let lost = count_missing(&run, primary, &acknowledged);
    (last_us - promoted_us, lost as f64 / acknowledged.len().max(1) as f64)
}

/// Redis's old master took writes for 10.6 to 11.3 s. The second before Sentinel's first check is not modelled.
#[test]
fn old_primary_keeps_writing_without_min_replicas() {
    let (lasted_us, lost_fraction) = planned_handover("Redis 7.0.15, Sentinel");
    assert!((9_800_000..10_100_000).contains(&lasted_us), "{lasted_us}");
    assert_eq!(lost_fraction, 1.0);
    assert_eq!(planned_handover("Redis 7.0.15, Sentinel, min-replicas-to-write 1").1, 0.0);
}
