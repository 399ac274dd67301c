//! Experiments that reproduce measurements of real databases: a semi-synchronous commit without a replica,
//! reads immediately after a commit, and two failovers that lose acknowledged writes.

use faultscope_lab::prelude::*;
use faultscope_protocol::replication::{Note, Reply, Write};

use super::strings::{self, experiment};
use super::{SECOND_US, reply_in};
use crate::query::{self, as_server};
use crate::strings::setting as lab_setting;
use crate::{NO_FENCING, QUORUM_ACK, SEMI_SYNC, Step};

/// MariaDB with the default `rpl_semi_sync_master_timeout`.
const MARIADB: ProductPreset = ProductPreset {
    name: "MariaDB 10.11.19, semi-sync",
    run: "replication:semi-sync;r1;s1;clients=1;operations=0;degrade_us=10000000;latency_us=100-150;disk_us=500-1000;\
          @500000do.c1.write;@1000000crash.n2;@1100000do.c1.write;@11200000do.c1.write;@11300000do.c1.write",
    experiment_id: experiment::SEMI_SYNC_WITHOUT_REPLICA.id,
};

/// PostgreSQL with two standbys and `synchronous_standby_names = 'a'`. On one host, a message and a row
/// replay each take on the order of 0.1 ms, but one replay in ten takes about 2 ms.
const POSTGRES_ON: ProductPreset = ProductPreset {
    name: "PostgreSQL 15.20, synchronous_commit=on",
    run: "replication:quorum-ack;r1;s1;named=1;clients=1;think_us=1000-1000;latency_us=100-150;disk_us=0-0;apply_us=200;\
          busy_one_in=10",
    experiment_id: experiment::READ_AFTER_COMMIT.id,
};
const POSTGRES_APPLY: ProductPreset = ProductPreset {
    name: "PostgreSQL 15.20, remote_apply",
    run: "replication:quorum-ack;r1;s1;named=1;confirm=applied;clients=1;think_us=1000-1000;latency_us=100-150;disk_us=0-0;\
          apply_us=200;busy_one_in=10",
    experiment_id: experiment::READ_AFTER_COMMIT.id,
};
const POSTGRES_ANY_APPLY: ProductPreset = ProductPreset {
    name: "PostgreSQL 15.20, remote_apply, ANY 1 (a, b)",
    run: "replication:quorum-ack;r1;s1;confirm=applied;clients=1;think_us=1000-1000;latency_us=100-150;disk_us=0-0;\
          apply_us=200;busy_one_in=10",
    experiment_id: experiment::READ_AFTER_COMMIT.id,
};

/// PostgreSQL with `synchronous_standby_names = 'ANY 1 (a, b)'`. n3 is 20 ms further away than n2, and the
/// manager consults only one of them.
const POSTGRES_ANY: ProductPreset = ProductPreset {
    name: "PostgreSQL 15.20, ANY 1 (a, b)",
    run: "replication:quorum-ack;r1;s1;ask=1;clients=3;think_us=1000-3000;latency_us=100-150;disk_us=500-1000;\
          @1000latency.n1-n3.20100-20150;@1000latency.n2-n4.20100-20150;@1000000cut.n1",
    experiment_id: experiment::LOST_AT_PROMOTION.id,
};

/// Redis with Sentinel, which checks the old master's role every ten seconds.
const REDIS: ProductPreset = ProductPreset {
    name: "Redis 7.0.15, Sentinel",
    run: "replication:no-fencing;r1;s1;clients=1;demote_us=10000000;think_us=30000-70000;latency_us=100-150;disk_us=0-0;\
          @1000000do.n4.handover",
    experiment_id: experiment::PLANNED_HANDOVER.id,
};
const REDIS_MIN_REPLICAS: ProductPreset = ProductPreset {
    name: "Redis 7.0.15, Sentinel, min-replicas-to-write 1",
    run: "replication:no-fencing;r1;s1;wait_for=1;clients=1;demote_us=10000000;think_us=30000-70000;latency_us=100-150;\
          disk_us=0-0;@1000000do.n4.handover",
    experiment_id: experiment::PLANNED_HANDOVER.id,
};

/// The presets that model real products.
pub(crate) const PRODUCTS: &[ProductPreset] =
    &[MARIADB, POSTGRES_ON, POSTGRES_APPLY, POSTGRES_ANY_APPLY, POSTGRES_ANY, REDIS, REDIS_MIN_REPLICAS];

/// Builds a run from a product's settings, with overrides and scheduled actions.
fn product_run(
    variant: &dyn Variant,
    product: &ProductPreset,
    overrides: &[Preset],
    seed: u64,
    actions: &[(u64, &str)],
) -> Run {
    let set = [&product.overrides(), overrides].concat();
    let schedule = |&(at_us, action): &(u64, &str)| Some(at(at_us, Action::parse(action).ok()?));
    trial_run(variant, &set, seed, actions.iter().filter_map(schedule).collect())
}

/// Returns a random event time, so that each trial interrupts the workload at a different point.
fn random_time_us(seed: u64) -> u64 {
    SECOND_US / 5 + KeyedRandom::new(seed, "moment", 0, 0).in_range(&(0..SECOND_US / 10))
}

fn series(
    name: &str,
    measure: SampleUnit,
    reported: ReportedStatistic,
    trial: impl Fn(u64) -> Option<f64> + Send + Sync + 'static,
) -> TrialSeries {
    TrialSeries::new(name, measure, [reported], move |seed| {
        trial(seed).map_or(TrialSample::Discarded, TrialSample::Value)
    })
}

/// Measures commit latency after the only replica crashes.
pub(crate) static SEMI_SYNC_WITHOUT_REPLICA: Experiment =
    experiment::SEMI_SYNC_WITHOUT_REPLICA.build(20, Vec::new, |_| {
        let first = ReportedStatistic::with_reference(Statistic::MEDIAN, 10e6, strings::MARIADB);
        let later = ReportedStatistic::with_reference(Statistic::Max, 10e3, strings::MARIADB_BELOW);
        Ok(vec![
            series("MariaDB, COMMIT 1", SampleUnit::Time, first, |seed| Some(commit_latencies(seed)?.0)),
            series("MariaDB, COMMIT 2, 3, 4 …", SampleUnit::Time, later, |seed| {
                Some(commit_latencies(seed)?.1)
            }),
        ])
    });

/// Returns the latency of the first commit after the replica crashes, and the maximum latency of later
/// commits.
fn commit_latencies(seed: u64) -> Option<(f64, f64)> {
    let crash_us = random_time_us(seed);
    let later = (0..10).map(|commit| crash_us + 11 * SECOND_US + commit * 20_000);
    let commits = std::iter::once(crash_us + 1_000).chain(later).map(|at_us| (at_us, "do.c1.write"));
    let actions: Vec<_> = std::iter::once((crash_us, "crash.n2")).chain(commits).collect();
    let mut run = product_run(&SEMI_SYNC, &MARIADB, &[], seed, &actions);
    let mut latencies: Vec<u64> = Vec::new();
    run.play_with_observer(crash_us + 12 * SECOND_US, u64::MAX, |_, step| {
        if let (Some(Reply::Written { .. }), Some(called_us)) = (reply_in(step.into()), step.called_us) {
            latencies.push(step.at_us - called_us);
        }
    });
    let (first, later) = latencies.split_first()?;
    Some((*first as f64, *later.iter().max()? as f64))
}

/// Measures the probability that a read on a standby misses the row committed just before.
pub(crate) static READ_AFTER_COMMIT: Experiment =
    experiment::READ_AFTER_COMMIT.build(200, Vec::new, stale_read_series);

fn stale_read_series(_: &Settings) -> Result<Vec<TrialSeries>, LocalizedText> {
    let read_series = |name, product, standbys: &'static [u16], reference, source| {
        let reported = ReportedStatistic::mean(reference, source);
        series(name, SampleUnit::Fraction, reported, move |seed| {
            Some(stale_read_rate(seed, product, standbys))
        })
    };
    Ok(vec![
        read_series("PostgreSQL, on, a", &POSTGRES_ON, &[2], 0.12, strings::POSTGRES),
        read_series("PostgreSQL, remote_apply, a", &POSTGRES_APPLY, &[2], 0.0, strings::POSTGRES),
        read_series("PostgreSQL, remote_apply, b", &POSTGRES_APPLY, &[3], 0.11, strings::POSTGRES),
        read_series(
            "PostgreSQL, remote_apply, ANY 1 (a, b)",
            &POSTGRES_ANY_APPLY,
            &[2, 3],
            0.12,
            strings::POSTGRES_LEAST,
        ),
    ])
}

/// Returns the fraction of stale reads, querying `standbys` round-robin.
fn stale_read_rate(seed: u64, product: &'static ProductPreset, standbys: &[u16]) -> f64 {
    const ROWS: usize = 10;
    let reads: Vec<String> =
        standbys.iter().map(|standby| format!("do.c1.read.{}", NodeId::server(*standby))).collect();
    let commands = (1..).zip(reads.iter().cycle()).take(ROWS).flat_map(|(row, read)| {
        let at_us = row * 10_000;
        // The client reads as soon as the commit is acknowledged.
        [(at_us, "do.c1.write"), (at_us + 1, read.as_str())]
    });
    let commands: Vec<(u64, &str)> = commands.collect();
    let mut run = product_run(&QUORUM_ACK, product, &[lab_setting::OPERATIONS.preset(0)], seed, &commands);
    let (mut last, mut missed) = (None, 0);
    run.play_with_observer(SECOND_US / 5, u64::MAX, |_, step| match reply_in(step.into()) {
        Some(Reply::Written { write }) => last = Some(write),
        Some(Reply::Found { write, .. }) => missed += u32::from(write != last),
        _ => {}
    });
    f64::from(missed) / ROWS as f64
}

/// Measures the writes lost when a promotion consults too few standbys.
pub(crate) static LOST_AT_PROMOTION: Experiment = experiment::LOST_AT_PROMOTION.build(20, Vec::new, |_| {
    let share = |name, ask, reference, source| {
        let reported = ReportedStatistic::mean(reference, source);
        series(name, SampleUnit::Fraction, reported, move |seed| {
            Some(f64::from(u8::from(lost_writes(seed, ask)? > 0)))
        })
    };
    let rows = ReportedStatistic::with_reference(Statistic::MEDIAN, 33.5, strings::POSTGRES);
    Ok(vec![
        share("PostgreSQL, 1 + 1", 1, 1.0, strings::POSTGRES),
        share("PostgreSQL, 1 + 2", 2, 0.0, strings::FORMULA),
        series("PostgreSQL, 1 + 1, rows", SampleUnit::Count, rows, |seed| Some(lost_writes(seed, 1)? as f64)),
    ])
});

/// Returns the number of acknowledged writes that the new primary lacks after `ask` standbys were consulted.
fn lost_writes(seed: u64, ask: u16) -> Option<usize> {
    const WRITES: usize = 60;
    let cut_us = 60_000 + KeyedRandom::new(seed, "cut", 0, 0).in_range(&(0..10_000));
    let slow_links = [(1_000, "latency.n1-n3.20100-20150"), (1_000, "latency.n2-n4.20100-20150")];
    // Queue all writes up front so that the clients issue them back to back.
    let writes = ["do.c1.write", "do.c2.write", "do.c3.write"].map(|write| [(2_000, write); WRITES]);
    let actions: Vec<_> =
        slow_links.into_iter().chain(writes.into_iter().flatten()).chain([(cut_us, "cut.n1")]).collect();
    let overrides = [lab_setting::ASK.preset(ask), lab_setting::OPERATIONS.preset(0)];
    let mut run = product_run(&QUORUM_ACK, &POSTGRES_ANY, &overrides, seed, &actions);
    let mut acknowledged: Vec<Write> = Vec::new();
    let mut lost = None;
    run.play_with_observer(2 * SECOND_US, u64::MAX, |state, step| {
        if let Some(Reply::Written { write }) = reply_in(step.into()).filter(|_| lost.is_none()) {
            acknowledged.push(write);
        }
        if lost.is_none() && Step::from(step).notes().any(|note| matches!(note, Note::Promoted { .. })) {
            let primary = step.node.and_then(|id| as_server(state.world.node(id)?.into()));
            lost = primary.map(|it| acknowledged.iter().filter(|write| !it.log.contains(**write)).count());
        }
    });
    lost
}

/// Measures how long the old primary acknowledges writes after a planned, fault-free handover, and the
/// fraction of writes that are lost.
pub(crate) static PLANNED_HANDOVER: Experiment = experiment::PLANNED_HANDOVER.build(20, Vec::new, |_| {
    let reported =
        |statistic, reference| ReportedStatistic::with_reference(statistic, reference, strings::REDIS);
    let share = |name, product, reference| {
        series(name, SampleUnit::Fraction, reported(Statistic::Mean, reference), move |seed| {
            Some(run_handover(seed, product)?.lost_fraction)
        })
    };
    Ok(vec![
        series("Redis", SampleUnit::Time, reported(Statistic::MEDIAN, 11.2e6), |seed| {
            Some(run_handover(seed, &REDIS)?.lasted_us as f64)
        }),
        share("Redis, min-replicas-to-write 0", &REDIS, 1.0),
        share("Redis, min-replicas-to-write 1", &REDIS_MIN_REPLICAS, 0.0),
    ])
});

struct HandoverResult {
    /// The time for which the old primary kept acknowledging writes.
    lasted_us: u64,
    /// The fraction of writes that were lost, among those acknowledged while there were two primaries.
    lost_fraction: f64,
}

fn run_handover(seed: u64, product: &ProductPreset) -> Option<HandoverResult> {
    let (begun_us, old) = (random_time_us(seed), NodeId::server(1));
    let mut run = product_run(&NO_FENCING, product, &[], seed, &[(begun_us, "do.n4.handover")]);
    let (mut promoted_us, mut last_us, mut has_stepped_down) = (None, None, false);
    let mut acknowledged: Vec<Write> = Vec::new();
    run.play_with_observer(begun_us + 12 * SECOND_US, u64::MAX, |_, step| {
        for note in Step::from(step).notes() {
            match note {
                Note::Promoted { .. } => promoted_us = promoted_us.or(Some(step.at_us)),
                Note::Acknowledged { .. } if step.node == Some(old) => last_us = Some(step.at_us),
                Note::SteppedDown { .. } if step.node == Some(old) => has_stepped_down = true,
                _ => {}
            }
        }
        if let Some(Reply::Written { write }) =
            reply_in(step.into()).filter(|_| promoted_us.is_some() && !has_stepped_down)
        {
            acknowledged.push(write);
        }
    });
    let log = &as_server(query::primary((&run.head().world).into())?)?.log;
    let lost = acknowledged.iter().filter(|write| !log.contains(**write)).count();
    let lasted_us = last_us?.saturating_sub(promoted_us?);
    has_stepped_down
        .then(|| HandoverResult { lasted_us, lost_fraction: lost as f64 / acknowledged.len().max(1) as f64 })
}
