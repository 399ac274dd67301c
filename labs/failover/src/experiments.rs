//! An experiment on the data at risk (RPO) for each replication lag.

use faultscope_lab::prelude::*;
use faultscope_protocol::failover::SITES;
use faultscope_protocol::replication::Write;
use strings::experiment;

use super::model::FailoverModel;
use super::query::{acknowledged_write, site_of};
use super::strings::setting as lab_setting;
use super::{ASYNC, WITH_WITNESS, World};

pub(super) mod strings {
    include!(concat!(env!("OUT_DIR"), "/experiments.rs"));
}

/// The lab's experiments, in the order of `experiments.i18n`.
pub static EXPERIMENTS: &[&Experiment] = &[&RPO];

const SECOND_US: u64 = 1_000_000;

/// Returns a time within the span, spread evenly even over a small number of seeds.
const fn spread_time_us(seed: u64, from_us: u64, span_us: u64) -> u64 {
    from_us + seed % 1_000 * 618 % 1_000 * span_us / 1_000
}

/// Returns a run with a one-way latency of `site_latency_us` between the sites. Other links are unchanged.
fn run_with_site_latency(
    variant: &VariantRow<FailoverModel>,
    overrides: &[Preset],
    site_latency_us: u64,
    seed: u64,
) -> Run {
    let slow_link = |from: NodeId, to: NodeId| {
        let action =
            Action::parse(&format!("latency.{from}-{to}.{site_latency_us}-{site_latency_us}")).ok()?;
        Some(at(1_000, action))
    };
    let [first, second] = SITES;
    let actions = [slow_link(first, second), slow_link(second, first)].into_iter().flatten().collect();
    trial_run(variant, overrides, seed, actions)
}

/// Measures the number of acknowledged writes that only the active site has.
static RPO: Experiment = experiment::FAILOVER_RPO.build(30, Vec::new, |_| {
    let series =
        |name: &str, variant: &'static VariantRow<FailoverModel>, site_latency_us: u64, expected: f64| {
            let statistics = [ReportedStatistic::mean(expected, strings::FORMULA)];
            TrialSeries::new(name, SampleUnit::Count, statistics, move |seed| {
                unreplicated_writes(variant, site_latency_us, seed)
            })
        };
    let rate = 3.0 / WRITE_PERIOD_US as f64;
    let mut all_series: Vec<TrialSeries> = [10_000, 50_000, 200_000]
        .map(|us| series(&format!("async, {} ms", us / 1_000), &ASYNC, us, rate * us as f64))
        .into();
    all_series.push(series("sync, 50 ms", &WITH_WITNESS, 50_000, 0.0));
    Ok(all_series)
});

/// The time between a client's writes: a round trip plus its think time.
const WRITE_PERIOD_US: u64 = 20_000;

fn unreplicated_writes(variant: &VariantRow<FailoverModel>, site_latency_us: u64, seed: u64) -> TrialSample {
    let overrides = [
        lab_setting::CLIENTS.preset(3),
        engine::LATENCY_US.preset((1_000, 1_000)),
        engine::DISK_US.preset((0, 0)),
        lab_setting::THINK_US.preset((18_000, 18_000)),
        lab_setting::TTL_US.preset(10_000_000),
    ];
    let mut run = run_with_site_latency(variant, &overrides, site_latency_us, seed);
    let mut acknowledged: VecSet<Write> = VecSet::default();
    run.play_with_observer(spread_time_us(seed, 2 * SECOND_US, SECOND_US), u64::MAX, |_, step| {
        acknowledged.extend(acknowledged_write(step.into()));
    });
    let is_on_standby = |world: World<'_>, write: &Write| {
        world.node(SITES[1]).and_then(site_of).is_some_and(|site| site.log.contains(*write))
    };
    TrialSample::Value(
        acknowledged.iter().filter(|write| !is_on_standby((&run.head().world).into(), write)).count() as f64,
    )
}
