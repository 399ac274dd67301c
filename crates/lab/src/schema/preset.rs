//! Presets: typed values that replace a setting's default in a variant or an experiment's trial.

use super::{DISABLED_RULES_KEY, NO_RULE, Setting};

/// A value for one setting, created by the setting's `preset` method or by [`without!`](crate::without).
///
/// ```
/// # use faultscope_lab::schema::{Preset, Settings, engine, engine_settings, with_presets};
/// # use faultscope_sim::LatencyDistribution;
/// const PRESETS: &[Preset] =
///     &[engine::ZONES.preset(2), engine::LATENCY_SHAPE.preset(LatencyDistribution::Exponential)];
///
/// let schema = with_presets(engine_settings((1_000, 5_000), (0, 0)).into(), PRESETS);
/// let settings = Settings::defaults(&schema);
/// assert_eq!(settings.read(engine::ZONES), 2);
/// assert_eq!(settings.read(engine::LATENCY_SHAPE), LatencyDistribution::Exponential);
/// ```
///
/// A misspelt key does not compile:
///
/// ```compile_fail,E0425
/// # use faultscope_lab::schema::{Preset, engine};
/// const PRESETS: &[Preset] = &[engine::ZONE.preset(2)];
/// ```
///
/// Neither does a misspelt option:
///
/// ```compile_fail,E0599
/// # use faultscope_lab::schema::{Preset, engine};
/// # use faultscope_sim::LatencyDistribution;
/// const PRESETS: &[Preset] = &[engine::LATENCY_SHAPE.preset(LatencyDistribution::Exponental)];
/// ```
///
/// Nor a value of another type:
///
/// ```compile_fail,E0308
/// # use faultscope_lab::schema::{Preset, engine};
/// const PRESETS: &[Preset] = &[engine::ZONES.preset("2")];
/// ```
///
/// Nor a value that is out of bounds:
///
/// ```compile_fail,E0080
/// # use faultscope_lab::schema::{Preset, engine};
/// const PRESETS: &[Preset] = &[engine::ZONES.preset(10)];
/// ```
#[derive(Clone, Copy, Debug)]
pub struct Preset {
    /// The setting's key.
    pub key: &'static str,
    value: PresetValue,
}

#[derive(Clone, Copy, Debug)]
pub(super) enum PresetValue {
    Number(u64),
    Range(u64, u64),
    /// A value in run spec syntax, such as the id of an option.
    Text(&'static str),
    Rules(&'static [&'static str]),
}

impl Preset {
    pub(super) const fn new(key: &'static str, value: PresetValue) -> Self {
        Self { key, value }
    }

    /// Disables the rules with these ids, and no others. Use [`without!`](crate::without) to call it.
    pub const fn disabled_rules(ids: &'static [&'static str]) -> Self {
        Self::new(DISABLED_RULES_KEY, PresetValue::Rules(ids))
    }

    /// Returns the value in run spec syntax.
    pub fn text(self) -> String {
        match self.value {
            PresetValue::Number(number) => number.to_string(),
            PresetValue::Range(low, high) => format!("{low}-{high}"),
            PresetValue::Text(text) => text.to_owned(),
            PresetValue::Rules([]) => NO_RULE.to_owned(),
            PresetValue::Rules(ids) => ids.join("+"),
        }
    }
}

/// Creates the [`Preset`] that disables the given rules, and no others.
///
/// ```
/// # use faultscope_lab::schema::{Preset, Settings, disabled_rules_setting, with_presets};
/// # use faultscope_lab::without;
/// # faultscope_core::rules! { switchable { Fence = "fence", Expiry = "expiry", } descriptive { Grant = "grant", } }
/// const PRESETS: &[Preset] = &[without![Rule::Expiry]];
///
/// let schema = with_presets(vec![disabled_rules_setting(Rule::SWITCHABLE)], PRESETS);
/// assert!(Settings::defaults(&schema).disabled_rules().eq(["expiry"]));
/// ```
///
/// A misspelt rule does not compile:
///
/// ```compile_fail,E0599
/// # use faultscope_framework::{lab::schema::Preset, without};
/// # faultscope_core::rules! { switchable { Fence = "fence", Expiry = "expiry", } descriptive { Grant = "grant", } }
/// const PRESETS: &[Preset] = &[without![Rule::Expire]];
/// ```
///
/// Neither does a rule that cannot be disabled:
///
/// ```compile_fail,E0080
/// # use faultscope_framework::{lab::schema::Preset, without};
/// # faultscope_core::rules! { switchable { Fence = "fence", Expiry = "expiry", } descriptive { Grant = "grant", } }
/// const PRESETS: &[Preset] = &[without![Rule::Grant]];
/// ```
#[macro_export]
macro_rules! without {
    ($($rules:ident :: $rule:ident),* $(,)?) => {{
        const IDS: &[&str] = &[$($rules::SWITCHABLE[$rules::$rule as usize]),*];
        $crate::schema::Preset::disabled_rules(IDS)
    }};
}

/// Replaces defaults in `schema`.
///
/// # Panics
/// If `schema` lacks a preset's setting, or has another setting with that key that rejects the value.
pub fn with_presets(mut schema: Vec<Setting>, presets: &[Preset]) -> Vec<Setting> {
    for preset in presets {
        let (key, value) = (preset.key, preset.text());
        let setting = schema.iter_mut().find(|setting| setting.key == key);
        let setting = setting.unwrap_or_else(|| panic!("there is no setting {key:?} to preset"));
        setting.preset = Some(setting.parse(&value).unwrap_or_else(|| panic!("{key} cannot be {value:?}")));
    }
    schema
}
