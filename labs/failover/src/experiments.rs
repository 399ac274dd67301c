//! Failover experiments: recovery time (RTO), data at risk (RPO) and the latency of synchronous replication.

use faultscope_lab::prelude::*;
use faultscope_lab::schema::SettingKey;
use faultscope_protocol::failover::{Note, SITES};
use faultscope_protocol::replication::Write;
use faultscope_sim::NodeAction;
use strings::{experiment, setting};

use super::model::FailoverModel;
use super::query::{acknowledged_write, site_of};
use super::strings::setting as lab_setting;
use super::{ASYNC, Step, WITH_WITNESS, World};

mod strings {
    use faultscope_protocol::failover::Params;

    include!(concat!(env!("OUT_DIR"), "/experiments.rs"));
}

const SECOND_US: u64 = 1_000_000;

/// Returns a time within the span, spread evenly even over a small number of seeds.
const fn spread_time_us(seed: u64, from_us: u64, span_us: u64) -> u64 {
    from_us + seed % 1_000 * 618 % 1_000 * span_us / 1_000
}

/// Measures each phase of an outage, and their sum.
pub(super) static RTO: Experiment = experiment::FAILOVER_RTO
    .build(
        50,
        || {
            vec![
                setting::DETECT_US.schema(),
                setting::DECIDE_US.schema(),
                setting::START_US.schema(),
                setting::TTL_US.schema(),
            ]
        },
        |settings: &Settings| {
            let phases_us = PHASE_SETTINGS.map(|key| settings.read(key));
            let [detect, decide, start, ttl] = phases_us.map(|duration| duration as f64);
            let [latency, heartbeat, retry] = [LATENCY_US, HEARTBEAT_US, RETRY_US].map(|us| us as f64);
            // The detection timer starts when the last heartbeat arrives, one latency after it was sent.
            let detect = detect - heartbeat / 2.0 + latency;
            // One round trip to the witness.
            let decide = decide + 2.0 * latency;
            // The cached address has a uniformly distributed age at the decision, and start-up overlaps its
            // remaining TTL. Then the client retries and gets a response.
            let remaining_ttl = if ttl > start { (ttl - start).powi(2) / (2.0 * ttl) } else { 0.0 };
            let rediscovery = remaining_ttl + retry / 2.0 + 2.0 * latency;
            let expected_values = [detect, decide, start, rediscovery, detect + decide + start + rediscovery];
            let names = ["1 detect", "2 decide", "3 start", "4 TTL", "RTO"];
            let all_series =
                names.into_iter().zip(expected_values).enumerate().map(|(phase, (name, expected))| {
                    let statistics = [ReportedStatistic::mean(expected, strings::FORMULA)];
                    TrialSeries::new(name, SampleUnit::Time, statistics, move |seed| {
                        outage_trial(phases_us, seed, phase)
                    })
                });
            Ok(all_series.collect())
        },
    )
    .sharing_trials();

const PHASE_SETTINGS: [SettingKey<u64>; 4] =
    [setting::DETECT_US, setting::DECIDE_US, setting::START_US, setting::TTL_US];
/// The one-way message latency.
const LATENCY_US: u64 = 1_000;
/// Replicated writes also reset site 2's timer. Heartbeats this frequent make that negligible.
const HEARTBEAT_US: u64 = 2_000;
const RETRY_US: u64 = 10_000;

/// Crashes site 1 and returns the duration of phase `phase`, or of the whole outage if it is 4.
fn outage_trial(phases_us: [u64; 4], seed: u64, phase: usize) -> TrialSample {
    let mut overrides = vec![
        lab_setting::CLIENTS.preset(1),
        engine::LATENCY_US.preset((LATENCY_US, LATENCY_US)),
        engine::DISK_US.preset((0, 0)),
        lab_setting::THINK_US.preset((10_000, 10_000)),
        lab_setting::BEAT_US.preset(HEARTBEAT_US),
        lab_setting::CLIENT_RETRY_US.preset(RETRY_US),
    ];
    let phases = [lab_setting::DETECT_US, lab_setting::DECIDE_US, lab_setting::START_US, lab_setting::TTL_US];
    overrides.extend(phases.into_iter().zip(phases_us).map(|(phase, us)| phase.preset(us)));
    // Vary both the age of the cached address and the phase of the heartbeats.
    let crash_us = spread_time_us(seed, SECOND_US, phases_us[3] + HEARTBEAT_US);
    let crash = Action::Zone { zone: 0, node_action: NodeAction::Crash };
    let actions = vec![at(crash_us, crash)];
    let mut run = trial_run(&WITH_WITNESS, &overrides, seed, actions);
    // The times of the crash, detection, decision, service start and first acknowledged write.
    let mut milestones = vec![crash_us];
    let until_us = crash_us + phases_us.iter().sum::<u64>() * 2 + SECOND_US;
    run.play_with_observer(until_us, u64::MAX, |_, step| {
        let is_next = |note: &Note| match milestones.len() {
            1 => matches!(note, Note::Missed { .. }),
            2 => matches!(note, Note::TakesOver { .. }),
            _ => matches!(note, Note::Started { .. }),
        };
        let is_noted = milestones.len() < 4 && Step::from(step).notes().any(is_next);
        if step.at_us > crash_us
            && (is_noted || milestones.len() == 4 && acknowledged_write(step.into()).is_some())
        {
            milestones.push(step.at_us);
        }
    });
    let (from, until) = if phase < 4 { (phase, phase + 1) } else { (0, 4) };
    let elapsed =
        milestones.get(from).zip(milestones.get(until)).map(|(from_us, until_us)| until_us - from_us);
    elapsed.map_or(TrialSample::Discarded, |us| TrialSample::Value(us as f64))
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
pub(super) static RPO: Experiment = experiment::FAILOVER_RPO.build(30, Vec::new, |_| {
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

/// Measures write latency.
pub(super) static SYNC_LATENCY: Experiment = experiment::FAILOVER_SYNC_PRICE.build(10, Vec::new, |_| {
    let series = |name: &str,
                  variant: &'static VariantRow<FailoverModel>,
                  site_latency_us: u64,
                  round_trips: u64| {
        let statistics =
            [ReportedStatistic::mean((2_000 + 2 * site_latency_us * round_trips) as f64, strings::FORMULA)];
        TrialSeries::new(name, SampleUnit::Time, statistics, move |seed| {
            write_latency(variant, site_latency_us, seed)
        })
    };
    Ok(vec![
        series("async, 50 ms", &ASYNC, 50_000, 0),
        series("sync, 1 ms", &WITH_WITNESS, 1_000, 1),
        series("sync, 10 ms", &WITH_WITNESS, 10_000, 1),
        series("sync, 50 ms", &WITH_WITNESS, 50_000, 1),
    ])
});

fn write_latency(variant: &VariantRow<FailoverModel>, site_latency_us: u64, seed: u64) -> TrialSample {
    let overrides = [
        lab_setting::CLIENTS.preset(1),
        engine::LATENCY_US.preset((1_000, 1_000)),
        engine::DISK_US.preset((0, 0)),
        lab_setting::TTL_US.preset(10_000_000),
    ];
    let (mut sum_us, mut count) = (0, 0);
    run_with_site_latency(variant, &overrides, site_latency_us, seed).play_with_observer(
        3 * SECOND_US,
        u64::MAX,
        |_, step| {
            // Skip the first write, which includes an address lookup.
            if let (Some(write), Some(called_us)) = (acknowledged_write(step.into()), step.called_us)
                && write.serial > 1
            {
                (sum_us, count) = (sum_us + step.at_us - called_us, count + 1);
            }
        },
    );
    if count == 0 { TrialSample::Discarded } else { TrialSample::Value(sum_us as f64 / f64::from(count)) }
}
