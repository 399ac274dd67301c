//! The replica lag experiment.

use faultscope_lab::prelude::*;
use faultscope_protocol::replication::Reply;
use strings::{experiment, setting};

use super::query::{self, as_server};
use super::strings::setting as lab_setting;
use super::{ASYNC, Step};

pub(super) mod strings {
    include!(concat!(env!("OUT_DIR"), "/experiments.rs"));
}

/// The lab's experiments, in the order of `experiments.i18n`.
pub static EXPERIMENTS: &[&Experiment] = &[&REPLICA_LAG];

const SECOND_US: u64 = 1_000_000;
/// The time of the baseline measurement, which excludes constant in-flight lag from the growth.
const START_US: u64 = 3 * SECOND_US;
/// The time between commands: one round trip plus the client's think time.
const PERIOD_US: u64 = 50_000;

/// Measures the growth in lag of a standby that applies writes more slowly than they arrive.
static REPLICA_LAG: Experiment = experiment::REPLICA_LAG.build(
    5,
    || vec![setting::APPLY_US.schema()],
    |settings: &Settings| {
        let apply_us = settings.read(setting::APPLY_US);
        let mut series: Vec<TrialSeries> = [15, 30, 60].map(|seconds| lag_series(apply_us, seconds)).into();
        series.push(latency_ratio_series(apply_us, 60));
        Ok(series)
    },
);

fn lag_run(apply_us: u64, seed: u64) -> Run {
    let think_us = PERIOD_US - 2_000;
    let set = [
        lab_setting::CLIENTS.preset(1),
        engine::LATENCY_US.preset((1_000, 1_000)),
        engine::DISK_US.preset((0, 0)),
        lab_setting::THINK_US.preset((think_us, think_us)),
        lab_setting::APPLY_US.preset(apply_us),
    ];
    trial_run(&ASYNC, &set, seed, Vec::new())
}

fn lag_series(apply_us: u64, seconds: u64) -> TrialSeries {
    // Two of three commands are writes.
    let (write_rate, apply_rate) = (2.0 / 3.0 / PERIOD_US as f64, 1.0 / apply_us as f64);
    let lag = (write_rate - apply_rate).max(0.0) * (seconds * SECOND_US) as f64;
    let statistics = [ReportedStatistic::mean(lag, strings::FORMULA)];
    TrialSeries::new(format!("t = {seconds} s"), SampleUnit::Count, statistics, move |seed| {
        let mut run = lag_run(apply_us, seed);
        let mut lag_at = |at_us: u64| {
            run.play_with_observer(at_us, u64::MAX, |_, _| {});
            let world = &run.head().world;
            let end = query::primary(world.into()).and_then(as_server)?.log.end();
            let standby = world.node(NodeId::server(2))?;
            Some(end - query::applied_lsn(standby.into(), as_server(standby.into())?))
        };
        let (first, last) = (lag_at(START_US), lag_at(START_US + seconds * SECOND_US));
        let growth = first.zip(last).map(|(first, last)| last as f64 - first as f64);
        growth.map_or(TrialSample::Discarded, TrialSample::Value)
    })
}

fn latency_ratio_series(apply_us: u64, seconds: u64) -> TrialSeries {
    let statistics = [ReportedStatistic::new(Statistic::Mean)];
    TrialSeries::new(format!("Ts/Tr, t = {seconds} s"), SampleUnit::Count, statistics, move |seed| {
        // Total read latency and read count, for n1 and n2.
        let mut reads = [(0_u64, 0_u64); 2];
        lag_run(apply_us, seed).play_with_observer(seconds * SECOND_US, u64::MAX, |_, step| {
            if let (Some(Reply::Found { at, .. }), Some(called_us)) =
                (Step::from(step).reply(), step.called_us)
                && let Some(read) = reads.get_mut(usize::from(at.number()) - 1)
            {
                *read = (read.0 + step.at_us - called_us, read.1 + 1);
            }
        });
        let [source, replica] = reads.map(|(time_us, count)| time_us as f64 / count as f64);
        if replica > 0.0 { TrialSample::Value(source / replica) } else { TrialSample::Discarded }
    })
}
