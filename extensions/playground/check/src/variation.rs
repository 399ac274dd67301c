//! The settings and the duration of each run of a check.

use faultscope_framework::analysis::check::{FaultPlan, Trial};
use faultscope_framework::run::session::Session;
use faultscope_lab::coding_task::Workload;
use faultscope_lab::schema::{Preset, SettingValue, Settings, with_presets};

use super::{CheckPlan, DEFAULT_SEEDS, FaultLevel};

/// Of the seeds with lasting or random faults, those below this one keep the session's settings.
pub(super) const FIRST_VARIED_SEED: u64 = 16;

/// Returns a function from a level and a seed to the trial of the session's program.
///
/// The seed selects one of the task's cluster sizes and workloads, unless the session's run spec has one of their
/// settings, or the test is finite and so prescribes them. The level without faults keeps the settings, because its cost is reported. The trial's duration is a
/// multiple of `until_us`, in microseconds, that depends on the workload.
pub fn trials(session: &Session, until_us: u64) -> impl Fn(FaultLevel, u64) -> Trial + use<> {
    let (lab, variant, settings) = (session.lab(), session.variant(), session.settings().clone());
    let given_keys = session.given_keys().to_vec();
    let is_finite = CheckPlan::new(variant, &settings).is_finite;
    move |level, seed| {
        let mut settings = settings.clone();
        let mut apply = |presets: &[Preset]| {
            let is_free = presets.iter().all(|preset| given_keys.iter().all(|key| key != preset.key));
            let varied = Settings::defaults(&with_presets(variant.settings(), presets));
            for (key, value) in presets.iter().filter_map(|it| Some((it.key, varied.get(it.key)?))) {
                if is_free {
                    settings.set(key, value);
                }
            }
            is_free
        };
        let is_exploring = !seed.is_multiple_of(4);
        let mut percent = 100;
        match (variant.coding_task().map(|task| &task.search), level) {
            _ if is_finite => {}
            (_, FaultLevel::None) if is_exploring => percent = 25,
            (Some(search), _)
                if level > FaultLevel::None
                    && (is_exploring || seed % DEFAULT_SEEDS >= FIRST_VARIED_SEED) =>
            {
                apply(select(search.sizes, seed).as_slice());
                if let Some(Workload { presets, duration_percent }) = select(search.workloads, seed)
                    && apply(presets)
                    && is_exploring
                {
                    percent = duration_percent;
                }
            }
            _ => {}
        }
        let until_us = (until_us / 100).saturating_mul(percent);
        Trial { lab, variant, settings, seed, faults: FaultPlan::None, until_us }
    }
}

/// Returns a trial with the cluster size of `settings`, and the number of servers that it has lost, unless it would gain some.
pub(super) fn with_size_of(trial: &Trial, settings: &Settings) -> Option<(Trial, u64)> {
    let key = trial.variant.coding_task()?.search.sizes.first()?.key;
    let (SettingValue::Number(varied), SettingValue::Number(given)) =
        (trial.settings.get(key)?, settings.get(key)?)
    else {
        return None;
    };
    let mut smaller = trial.clone();
    smaller.settings.set(key, SettingValue::Number(given));
    Some((smaller, varied.checked_sub(given)?))
}

fn select<T: Copy>(choices: &[T], seed: u64) -> Option<T> {
    choices.get(seed.checked_rem(choices.len() as u64)? as usize).copied()
}
