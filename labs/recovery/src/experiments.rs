//! An experiment on the optimal checkpoint interval.

use faultscope_lab::prelude::*;
use faultscope_protocol::recovery::{Message, Note};
use strings::{experiment, setting};

use super::strings::setting as lab_setting;
use super::{COORDINATED, Step};

pub(super) mod strings {
    include!(concat!(env!("OUT_DIR"), "/experiments.rs"));
}

/// The lab's experiments, in the order of `experiments.i18n`.
pub static EXPERIMENTS: &[&Experiment] = &[&INTERVAL];

/// The time by which all branches have booted and taken a checkpoint.
const WARM_UP_US: u64 = 1_000_000;

/// Measures the fraction of time that a branch loses to checkpoints and rollbacks.
static INTERVAL: Experiment = experiment::RECOVERY_INTERVAL.build(
    100,
    || vec![setting::COST_US.schema(), setting::MTBF_US.schema()],
    interval_series,
);

/// The longest checkpoint interval that the variants accept.
const MAX_INTERVAL_US: u64 = 10_000_000;
/// The mean number of crashes per trial.
const CRASHES_PER_TRIAL: u64 = 10;

fn interval_series(settings: &Settings) -> Result<Vec<TrialSeries>, LocalizedText> {
    let (cost_us, mtbf_us) = (settings.read(setting::COST_US), settings.read(setting::MTBF_US));
    // Compare Young's optimal interval with shorter and longer ones.
    let best_us = (2 * cost_us * mtbf_us).isqrt();
    let intervals = [best_us / 4, best_us / 2, best_us, best_us * 2, best_us * 4];
    let is_valid = |&interval_us: &u64| (2 * cost_us..=MAX_INTERVAL_US).contains(&interval_us);
    let series = |interval_us: u64| {
        let (cost, interval, mtbf) = (cost_us as f64, interval_us as f64, mtbf_us as f64);
        TrialSeries {
            name: format!("T = {} ms", interval_us / 1_000),
            measure: SampleUnit::Fraction,
            statistics: vec![ReportedStatistic::mean(
                cost / interval + interval / (2.0 * mtbf),
                strings::YOUNG,
            )],
            trial: Box::new(move |seed| wasted_fraction(seed, interval_us, cost_us, mtbf_us)),
        }
    };
    Ok(intervals.into_iter().filter(is_valid).map(series).collect())
}

/// Returns the fraction of time that n2 spends blocked by checkpoints or on work that is rolled back.
fn wasted_fraction(seed: u64, interval_us: u64, cost_us: u64, mtbf_us: u64) -> TrialSample {
    let disk_us = cost_us / 2;
    let overrides = vec![
        lab_setting::CLIENTS.preset(0),
        lab_setting::INTERVAL_US.preset(interval_us),
        lab_setting::PATIENCE_US.preset(interval_us - 1),
        engine::LATENCY_US.preset((0, 0)),
        engine::DISK_US.preset((disk_us, disk_us)),
    ];
    let (n2, until_us) = (NodeId::server(2), CRASHES_PER_TRIAL * mtbf_us);
    let (mut crashes, mut at_us) = (Vec::new(), WARM_UP_US);
    for count in 0.. {
        let uniform = (KeyedRandom::new(seed, "crash", 0, count).in_range(&(0..1 << 32)) as f64 + 1.0)
            / (1_u64 << 32) as f64;
        at_us += (-uniform.ln() * mtbf_us as f64) as u64 + 2;
        if at_us >= until_us {
            break;
        }

        crashes.extend([at(at_us, Action::crash(n2)), at(at_us + 1, Action::Restart(n2))]);
    }
    let mut run = trial_run(&COORDINATED, &overrides, seed, crashes);
    // Track the time of each checkpoint, the start of the current blocked period and the last crash.
    let (mut taken_us, mut blocked_since_us, mut crashed_us, mut wasted_us) = (VecMap::new(), None, 0, 0);
    run.play_with_observer(until_us, u64::MAX, |_, step| {
        if step.node != Some(n2) {
            return;
        }
        match Step::from(step).message_body() {
            Some(&Message::TakeCheckpoint { number }) if !taken_us.contains_key(&number) => {
                taken_us.insert(number, step.at_us);
                blocked_since_us = Some(step.at_us);
            }
            Some(Message::MakePermanent { .. } | Message::Discard { .. }) => {
                wasted_us += blocked_since_us.take().map_or(0, |since_us| step.at_us - since_us);
            }
            _ => {}
        }
        if step.kind == StepKind::Crash {
            crashed_us = step.at_us;
            blocked_since_us = None;
        }
        if let Some(Note::WentBack { number, .. }) = Step::from(step).notes().next() {
            wasted_us += crashed_us - taken_us.get(number).copied().unwrap_or(0);
        }
    });
    TrialSample::Value(wasted_us as f64 / until_us as f64)
}
