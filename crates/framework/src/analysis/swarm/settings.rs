//! Draws the settings of a swarm trial.
//!
//! Most trials scale a few settings and stay within the variant's constraints. The others go where bugs tend to
//! hide: to the ends of a setting's range, to the boundary of a constraint, or beyond it.

use faultscope_lab::config_builder::{build_config, parse_settings};
use faultscope_lab::random_stream::RandomStream;
use faultscope_lab::schema::{Setting, SettingKind, SettingValue, Settings, Unit, engine};
use faultscope_lab::{SettingConstraint, Variant};

use crate::analysis::assumptions::{is_satisfied, tolerates_network};

/// The mean number of settings that a trial scales.
const MEAN_CHANGES: u64 = 3;
/// The largest count that is drawn unless the default is larger, which keeps most clusters and workloads small.
pub(super) const MAX_COUNT: u64 = 9;
/// The threshold for recognising a workload length: a count setting whose maximum is at least this is one.
const MIN_LOAD_LIMIT: u64 = 1_000_000;
/// The exclusive upper bound on the length of a finite workload, in commands.
const MAX_FINITE_LOAD: u64 = 128;
/// The largest probability that is drawn, except as an end of its range, in parts per million.
const MAX_PPM: u64 = 200_000;
/// The maximum number of retries when the drawn settings are outside the variant's assumptions.
const MAX_REDRAWS: u32 = 12;

/// How a trial changes its settings after scaling a few of them.
#[derive(Clone, Copy, PartialEq, Eq)]
enum Aim {
    /// No further change.
    Ordinary,
    /// One or two settings take an end of their range, or a value of any magnitude.
    Extreme,
    /// One setting takes the last value that satisfies a constraint.
    JustInside,
    /// One setting violates a constraint.
    Outside,
}

/// The equally likely aims.
const AIMS: [Aim; 8] = [
    Aim::Ordinary,
    Aim::Ordinary,
    Aim::Ordinary,
    Aim::Extreme,
    Aim::Extreme,
    Aim::JustInside,
    Aim::Outside,
    Aim::Outside,
];

/// Draws valid settings. Those of `base` that differ from their defaults, and those in `fixed_keys`, are kept.
pub(super) fn draw(
    draws: &mut RandomStream,
    variant: &dyn Variant,
    base: &Settings,
    fixed_keys: &[&str],
) -> Settings {
    let schema = variant.settings();
    let (fixed, free): (Vec<Setting>, Vec<Setting>) = schema.iter().partition(|setting| {
        fixed_keys.contains(&setting.key) || base.get(setting.key) != Some(setting.default_value())
    });
    let overrides =
        fixed.iter().filter_map(|setting| Some((setting.key, base.get(setting.key)?.to_string())));
    let start =
        Draft { schema: &schema, free: &free, overrides: overrides.collect(), settings: base.clone() };
    let constraints = variant.setting_constraints();
    let aim = draws.choose(&AIMS).unwrap_or(Aim::Ordinary);
    for _ in 0..=MAX_REDRAWS {
        let mut draft = start.clone();
        draft.scale(draws);
        // Each violation excuses further properties, so the only new one should be that which the trial aims at.
        // One that matters only under certain faults is allowed too, so that it also occurs with the others.
        let is_kept = |constraint: &SettingConstraint| {
            is_satisfied(constraint, &draft.settings)
                || !is_satisfied(constraint, base)
                || !constraint.is_needed(&draft.settings, &[])
        };
        if !constraints.iter().all(is_kept) {
            continue;
        }
        match (aim, draws.choose(constraints)) {
            (Aim::Ordinary, _) => {}
            (Aim::Extreme, _) | (_, None) => draft.set_extremes(draws),
            (_, Some(constraint)) => draft.approach(draws, &constraint, aim),
        }
        // A fault outside the fault model would excuse every property.
        if variant.check_setup(&draft.settings).is_ok()
            && tolerates_network(variant, &build_config(variant, &draft.settings, 0, false))
        {
            return draft.settings;
        }
    }
    start.settings
}

/// Settings that stay valid while they are changed.
#[derive(Clone)]
struct Draft<'a> {
    schema: &'a [Setting],
    /// The settings that may change.
    free: &'a [Setting],
    overrides: Vec<(&'static str, String)>,
    settings: Settings,
}

impl Draft<'_> {
    /// Changes a setting, unless the variant would reject the result.
    fn set(&mut self, setting: &Setting, value: String) {
        self.overrides.push((setting.key, value));
        let pairs = self.overrides.iter().map(|(key, value)| (*key, value.as_str()));
        match parse_settings(self.schema, pairs) {
            Ok(valid) => self.settings = valid,
            Err(_) => _ = self.overrides.pop(),
        }
    }

    /// Changes a few settings to values near their defaults.
    fn scale(&mut self, draws: &mut RandomStream) {
        let is_minimal = draws.one_in(3);
        for setting in self.free {
            // Each of a lab's options selects different code, whereas most numbers only change the timing.
            let is_option = matches!(setting.kind, SettingKind::Choice { .. })
                && setting.key != engine::LATENCY_SHAPE.key;
            let value = match draw_small_count(draws, setting, is_minimal) {
                Some(count) => Some(count.to_string()),
                None if is_option && draws.one_in(3) => draw_value(draws, setting),
                None if draws.in_range(0..self.schema.len() as u64) < MEAN_CHANGES => {
                    draw_value(draws, setting)
                }
                None => None,
            };
            if let Some(value) = value {
                self.set(setting, value);
            }
        }
    }

    /// Returns the least and greatest value of a number or range.
    fn bounds(&self, setting: &Setting) -> Option<(u64, u64)> {
        let (SettingKind::Number { min, max, .. } | SettingKind::Range { min, max, .. }) = setting.kind
        else {
            return None;
        };
        match setting.limit.and_then(|key| self.settings.get(key)) {
            Some(SettingValue::Number(limit)) => Some((min, max.min(limit))),
            _ => Some((min, max)),
        }
    }

    /// Implements [`Aim::Extreme`].
    fn set_extremes(&mut self, draws: &mut RandomStream) {
        let mut numeric: Vec<&Setting> =
            self.free.iter().filter(|setting| self.bounds(setting).is_some()).collect();
        // The speed of the disk affects every part of a protocol, so it is chosen as often as four other settings.
        let disk = self.free.iter().filter(|setting| setting.key == engine::DISK_US.key);
        numeric.extend(disk.flat_map(|disk| [disk; 3]));
        for _ in 0..draws.in_range(1..3) {
            let Some(setting) = draws.choose(&numeric) else { return };
            let Some((min, max)) = self.bounds(setting) else { return };
            let any = draws.log_uniform(min..max).clamp(min, max);
            let ranges =
                [(min, min), (min, min), (max, max), (min, max), (any, any), (min.midpoint(any), any)];
            let (low, high) = draws.choose(&ranges).unwrap_or((min, max));
            let is_range = matches!(setting.kind, SettingKind::Range { .. });
            self.set(setting, if is_range { format!("{low}-{high}") } else { high.to_string() });
        }
    }

    /// Implements [`Aim::JustInside`] and [`Aim::Outside`] with one of the settings that `constraint` depends on.
    fn approach(&mut self, draws: &mut RandomStream, constraint: &SettingConstraint, aim: Aim) {
        let holds = |setting: &Setting, value| {
            let mut settings = self.settings.clone();
            settings.set(setting.key, value);
            is_satisfied(constraint, &settings)
        };
        let mut candidates: Vec<(&Setting, SettingValue)> = Vec::new();
        for setting in self.free {
            if let SettingKind::Choice { options } = setting.kind {
                let values =
                    options.iter().enumerate().map(|(index, (id, _))| SettingValue::Choice(index, id));
                let violating = values.filter(|value| aim == Aim::Outside && !holds(setting, *value));
                candidates.extend(violating.map(|value| (setting, value)));
            }
            let (Some((min, max)), Some(current)) = (self.bounds(setting), self.settings.get(setting.key))
            else {
                continue;
            };
            for (end, moves_high) in [(min, false), (max, true), (min, true), (max, false)] {
                let (start, moved) = movable(current, moves_high);
                if !holds(setting, current) || holds(setting, moved(end)) {
                    continue;
                }
                let (inside, outside) = bisect(start, end, |number| holds(setting, moved(number)));
                let number = match aim {
                    Aim::Outside if draws.one_in(4) => outside,
                    Aim::Outside if end < outside => draws.in_range(end..outside),
                    Aim::Outside => draws.in_range(outside..end.min(outside.saturating_mul(4)) + 1),
                    _ => inside,
                };
                candidates.push((setting, moved(number)));
            }
        }
        if let Some((setting, value)) = draws.choose(&candidates) {
            self.set(setting, value.to_string());
        }
    }
}

/// Returns the number in `value`, or one end if it is a range, and a function that replaces it. The other end of a
/// range follows where it must.
fn movable(value: SettingValue, moves_high: bool) -> (u64, impl Fn(u64) -> SettingValue) {
    let start = match value {
        SettingValue::Range(_, high) if moves_high => high,
        SettingValue::Range(number, _) | SettingValue::Number(number) => number,
        _ => 0,
    };
    (start, move |number: u64| match value {
        SettingValue::Range(low, _) if moves_high => SettingValue::Range(low.min(number), number),
        SettingValue::Range(_, high) => SettingValue::Range(number, high.max(number)),
        _ => SettingValue::Number(number),
    })
}

/// Narrows a number that satisfies `holds` and one that does not to two adjacent such numbers.
fn bisect(mut inside: u64, mut outside: u64, holds: impl Fn(u64) -> bool) -> (u64, u64) {
    while inside.abs_diff(outside) > 1 {
        let middle = inside.midpoint(outside);
        *(if holds(middle) { &mut inside } else { &mut outside }) = middle;
    }
    (inside, outside)
}

/// With probability 1/2, draws a finite length for a workload or, if `is_minimal`, reduces a small count to one.
/// Independent draws would hardly ever give one server and one client together.
fn draw_small_count(draws: &mut RandomStream, setting: &Setting, is_minimal: bool) -> Option<u64> {
    let (SettingKind::Number { min, max, .. }, SettingValue::Number(default), Unit::Count) =
        (setting.kind, setting.default_value(), setting.unit)
    else {
        return None;
    };
    let count = match default {
        2..=MAX_COUNT if is_minimal => 1,
        MAX_FINITE_LOAD.. if max >= MIN_LOAD_LIMIT => draws.log_uniform(1..MAX_FINITE_LOAD),
        _ => return None,
    };
    draws.one_in(2).then_some(count.max(min))
}

/// Draws a value in run spec syntax. Durations range from an eighth to eight times the default.
fn draw_value(draws: &mut RandomStream, setting: &Setting) -> Option<String> {
    let eighths = draws.choose(&[1, 2, 4, 6, 12, 16, 32, 64])?;
    let scaled = |us: u64| us.saturating_mul(eighths) / 8;
    Some(match (setting.kind, setting.default_value()) {
        (SettingKind::Number { min, max, .. }, SettingValue::Number(default)) => {
            let value = match setting.unit {
                Unit::Micros => scaled(default.max(1_000)),
                Unit::Ppm => draws.in_range(0..MAX_PPM),
                Unit::Count if default > MAX_COUNT && eighths > 2 => scaled(default).min(2 * default),
                Unit::Count => draws.in_range(min..max.min(MAX_COUNT).max(min) + 1),
            };
            value.clamp(min, max).to_string()
        }
        (SettingKind::Range { min, max, .. }, SettingValue::Range(low, high)) => {
            let high = if draws.one_in(4) { low } else { high };
            format!("{}-{}", scaled(low).clamp(min, max), scaled(high).clamp(min, max))
        }
        (SettingKind::Choice { options }, _) => draws.choose(options)?.0.to_owned(),
        _ => return None,
    })
}
