//! Failure detector experiments: detection time, false suspicion rate and message load.

use faultscope_lab::prelude::*;
use faultscope_protocol::detector::{Member, Message, Note, Rule};
use faultscope_sim::Step;
use strings::{experiment, setting};

use super::strings::setting as lab_setting;
use super::{HEARTBEAT, PHI, SWIM};
use crate::strings::timer_name;

pub(super) mod strings {
    include!(concat!(env!("OUT_DIR"), "/experiments.rs"));
}

/// The lab's experiments, in the order of `experiments.i18n`.
pub static EXPERIMENTS: &[&Experiment] = &[&TIMEOUT, &PHI_SILENCE, &PERIODS];

const SECOND_US: u64 = 1_000_000;
/// The time by which every member has received a message from every other.
const WARM_UP_US: u64 = 10 * SECOND_US;

fn with_base_settings(overrides: &[Preset]) -> Vec<Preset> {
    [&[engine::DISK_US.preset((0, 0))], overrides].concat()
}

/// Returns a seeded random time in the second after [`WARM_UP_US`].
fn random_fault_time_us(seed: u64) -> u64 {
    WARM_UP_US + KeyedRandom::new(seed, "moment", 0, 0).in_range(&(0..SECOND_US))
}

fn crash(at_us: u64, member: u16) -> Vec<ScheduledAction> {
    vec![at(at_us, Action::crash(NodeId::server(member)))]
}

/// Returns the time from `from_us` to the first step that satisfies `predicate`.
fn time_until(
    variant: &dyn Variant,
    overrides: &[Preset],
    seed: u64,
    (from_us, actions): (u64, Vec<ScheduledAction>),
    predicate: impl Fn(&Step) -> bool,
) -> TrialSample {
    let end_us = from_us + 400 * SECOND_US;
    let mut run = trial_run(variant, &with_base_settings(overrides), seed, actions);
    let waited_us = run.play_until_found(end_us, |_, step| {
        (step.at_us >= from_us && predicate(step)).then(|| (step.at_us - from_us) as f64)
    });
    waited_us.map_or(TrialSample::Censored((end_us - from_us) as f64), TrialSample::Value)
}

fn has_suspicion(step: &Step) -> bool {
    TypedStep::<Member>::from(step).notes().any(|note| matches!(note, Note::Suspects { .. }))
}

/// Measures the trade-off between detection time and false suspicions as the timeout grows.
static TIMEOUT: Experiment =
    experiment::DETECTOR_TIMEOUT.build(100, || vec![setting::LOSS.schema()], timeout_series);

const INTERVAL_US: u64 = 200_000;
const ONE_WAY_US: u64 = 5_000;

fn timeout_series(settings: &Settings) -> Result<Vec<TrialSeries>, LocalizedText> {
    Ok((1..=4).flat_map(|missing| series_for_timeout(missing, settings.read(setting::LOSS))).collect())
}

/// Returns the series for a timeout that expires after `missing` lost heartbeats.
fn series_for_timeout(missing: u32, loss: u64) -> Vec<TrialSeries> {
    let timeout_us = INTERVAL_US * u64::from(missing) + INTERVAL_US / 2;
    let overrides = move |loss_ppm: u64| {
        vec![
            lab_setting::MEMBERS.preset(2),
            lab_setting::TIMEOUT_US.preset(timeout_us),
            engine::LATENCY_US.preset((ONE_WAY_US, ONE_WAY_US)),
            engine::LOSS_PPM.preset(loss_ppm as u32),
            without![Rule::LearnTimeout],
        ]
    };
    let mean_us = (timeout_us - INTERVAL_US / 2 + ONE_WAY_US) as f64;
    let name = |label: &str| format!("{} ms, {label}", timeout_us / 1_000);
    let detection = move |seed| {
        let from_us = random_fault_time_us(seed);
        time_until(&HEARTBEAT, &overrides(0), seed, (from_us, crash(from_us, 2)), has_suspicion)
    };
    // Each of the two members expects 300 heartbeats per minute.
    let loss_rate = loss as f64 / 100.0;
    let mistakes = 600.0 * (1.0 - loss_rate) * loss_rate.powi(missing as i32);
    let mean = |value| ReportedStatistic::mean(value, strings::FORMULA);
    let lossy_overrides = move || overrides(loss * 10_000);
    let mut series = vec![
        TrialSeries::new(name("crash"), SampleUnit::Time, [mean(mean_us)], detection),
        TrialSeries::new(name("false positives/min"), SampleUnit::Count, [mean(mistakes)], move |seed| {
            TrialSample::Value(f64::from(false_suspicions(&lossy_overrides(), seed).0))
        }),
    ];
    if missing == 1 {
        // A false suspicion ends with the next heartbeat that is not lost.
        let expected_us = INTERVAL_US as f64 * (0.5 + loss_rate / (1.0 - loss_rate));
        series.push(TrialSeries::new(
            name("false positive duration"),
            SampleUnit::Time,
            [mean(expected_us)],
            move |seed| match false_suspicions(&lossy_overrides(), seed) {
                (0, _) => TrialSample::Discarded,
                (count, total_us) => TrialSample::Value(total_us as f64 / f64::from(count)),
            },
        ));
    }
    series
}

/// Returns the number and total duration of false suspicions between two members in one minute.
fn false_suspicions(overrides: &[Preset], seed: u64) -> (u32, u64) {
    let mut run = trial_run(&HEARTBEAT, &with_base_settings(overrides), seed, Vec::new());
    let (mut count, mut total_us, mut since_us) = (0, 0, [0; 2]);
    run.play_with_observer(60 * SECOND_US, u64::MAX, |_, step| {
        let Some(node) = step.node else { return };
        let since_us = &mut since_us[usize::from(node.number() - 1)];
        for note in TypedStep::<Member>::from(step).notes() {
            match note {
                Note::Suspects { .. } => *since_us = step.at_us,
                Note::Trusts { .. } => {
                    count += 1;
                    total_us = total_us + step.at_us - *since_us;
                }
                _ => {}
            }
        }
    });
    (count, total_us)
}

/// Measures the silence needed to reach each phi threshold.
static PHI_SILENCE: Experiment =
    experiment::DETECTOR_PHI.build(20, || vec![setting::DEVIATION.schema()], phi_series);

/// Phi thresholds, each with the corresponding number of standard deviations above the mean.
const THRESHOLDS: [(u32, f64); 5] = [(1, 1.2816), (3, 3.0902), (5, 4.2649), (8, 5.6120), (12, 7.0345)];

fn phi_series(settings: &Settings) -> Result<Vec<TrialSeries>, LocalizedText> {
    let deviation_ms = settings.read(setting::DEVIATION);
    let series = THRESHOLDS.map(|(phi, deviations)| {
        let overrides = vec![
            lab_setting::MEMBERS.preset(2),
            lab_setting::INTERVAL_US.preset(SECOND_US),
            lab_setting::THRESHOLD.preset(10 * phi),
            lab_setting::DEVIATION_US.preset(deviation_ms * 1_000),
            lab_setting::PAUSE_US.preset(0),
            lab_setting::LOOK_US.preset(2_000),
            engine::LATENCY_US.preset((1_000, 1_000)),
        ];
        let mean_us = SECOND_US as f64 + deviations * deviation_ms as f64 * 1_000.0;
        let statistic = ReportedStatistic::mean(mean_us, strings::NORMAL);
        TrialSeries::new(format!("φ = {phi}"), SampleUnit::Time, [statistic], move |seed| {
            // Crash n2 just after a heartbeat, since the silence is measured from there.
            let mut run = trial_run(&PHI, &with_base_settings(&overrides), seed, Vec::new());
            let mut sent_us = 0;
            // By then the initial estimate has left the window.
            run.play_with_observer(3 * WARM_UP_US, u64::MAX, |_, step| {
                if step.timer == Some(timer_name::NEXT_ROUND) && step.node == Some(NodeId::server(2)) {
                    sent_us = step.at_us;
                }
            });
            let actions = crash(sent_us + 500, 2);
            time_until(&PHI, &overrides, seed, (sent_us + 1_000, actions), has_suspicion)
        })
    });
    Ok(series.into())
}

/// Measures the number of SWIM periods until a dead member is probed, and the message load.
static PERIODS: Experiment =
    experiment::DETECTOR_SWIM.build(200, || vec![setting::MOST.schema()], swim_series);

fn swim_series(settings: &Settings) -> Result<Vec<TrialSeries>, LocalizedText> {
    let max_members = settings.read(setting::MOST);
    let sizes = [5, 10].into_iter().filter(|&members| members < max_members).chain([max_members]);
    let series = sizes.flat_map(|members| {
        let others = members as f64 - 1.0;
        let periods = 1.0 / (1.0 - (1.0 - 1.0 / others).powf(others));
        let mean = |value| ReportedStatistic::mean(value, strings::FORMULA);
        let name = |label: &str| format!("n = {members}, {label}");
        [
            TrialSeries::new(name("periods"), SampleUnit::Count, [mean(periods)], move |seed| {
                periods_until_probed(seed, members)
            }),
            TrialSeries::new(name("SWIM: messages"), SampleUnit::Count, [mean(2.0)], move |seed| {
                message_load(&SWIM, seed, members)
            }),
            TrialSeries::new(name("heartbeats: messages"), SampleUnit::Count, [mean(others)], move |seed| {
                message_load(&HEARTBEAT, seed, members)
            }),
        ]
    });
    Ok(series.collect())
}

fn cluster_settings(members: u64) -> Vec<Preset> {
    vec![
        lab_setting::MEMBERS.preset(members as u16),
        engine::LATENCY_US.preset((1_000, 1_000)),
        // Pick targets uniformly at random and keep the period constant.
        without![Rule::RoundRobin, Rule::LocalHealth],
    ]
}

fn periods_until_probed(seed: u64, members: u64) -> TrialSample {
    let from_us = random_fault_time_us(seed);
    let dead = NodeId::server(members as u16);
    let probes_dead = |step: &Step| {
        step.sent.iter().any(|sent| sent.to == dead && matches!(sent.body.get(), Some(Message::Ping { .. })))
    };
    let actions = crash(from_us, members as u16);
    match time_until(&SWIM, &cluster_settings(members), seed, (from_us, actions), probes_dead) {
        TrialSample::Value(us) => TrialSample::Value((us / INTERVAL_US as f64).ceil().max(1.0)),
        other => other,
    }
}

/// Returns the number of messages per member and interval in a fault-free run.
fn message_load(variant: &dyn Variant, seed: u64, members: u64) -> TrialSample {
    const PERIODS: u64 = 10;
    let mut run = trial_run(variant, &with_base_settings(&cluster_settings(members)), seed, Vec::new());
    let mut count = 0_u64;
    run.play_with_observer(SECOND_US + PERIODS * INTERVAL_US, u64::MAX, |_, step| {
        count += if step.at_us >= SECOND_US { step.sent.len() as u64 } else { 0 };
    });
    TrialSample::Value(count as f64 / (members * PERIODS) as f64)
}
