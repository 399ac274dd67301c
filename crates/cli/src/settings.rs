//! Reads `--set`, which takes the notation of a run spec and that of a block's `set` line.

use faultscope_lab::Variant;
use faultscope_lab::schema::{Setting, SettingKind, Settings};
use faultscope_lab::text_setting::COMMAS;
use faultscope_lesson::block::SEED_KEY;
use faultscope_lesson::language::settings::{
    SIZE_KEY, find_setting, read_value, read_value_for, size_setting,
};

use crate::prelude::*;

/// Returns the setting of a variant that `key` names.
pub(crate) fn setting_of(variant: &dyn Variant, key: &str) -> Option<Setting> {
    let schema = variant.settings();
    let size = (key == SIZE_KEY).then(|| size_setting(variant, &Settings::defaults(&schema))).flatten();
    find_setting(&schema, size.as_ref(), key).copied()
}

/// Adds a key and its value to `pairs`, as a run spec has them. `setting` is the one that the key names, if any. An unknown
/// key, or a bad value in a run spec's notation, is reported when the run is opened.
pub(crate) fn push_pair(
    pairs: &mut Vec<(String, String)>,
    setting: Option<&Setting>,
    (key, value): (&str, &str),
) -> Result<(), CliError> {
    let is_encoded = !value.contains(COMMAS) && !value.contains(' ');
    let (key, value) =
        match setting.map(|setting| (setting, read_value(setting, key, value).map_err(|what| what.en))) {
            Some((setting, _)) if setting.key == key && is_encoded && setting.parse(value).is_some() => {
                (key, value.to_owned())
            }
            Some((setting, Ok(value))) => (setting.key, value.to_string()),
            Some((setting, Err(what))) if setting.key != key || setting.kind == SettingKind::Lists => {
                return Err(CliError::Input(format!("--set: {what}")));
            }
            _ => (key, value.to_owned()),
        };
    if pairs.iter().any(|(given, _)| given == key) {
        return Err(CliError::Input(format!("--set {key} was given more than once; keep only one value")));
    }
    pairs.push((key.to_owned(), value));
    Ok(())
}

/// Parses the value of a key that is no setting, such as the seed.
pub(crate) fn parse_number(key: &str, value: &str) -> Result<u64, CliError> {
    value.parse().map_err(|_| CliError::Input(format!("--set {key}={value}: expected a whole number")))
}

/// Applies the `given` keys and values to a run spec, and returns the settings that they stand for.
pub(crate) fn apply(
    spec: &mut RunSpec,
    given: &[(String, String)],
) -> Result<Vec<(String, String)>, CliError> {
    let (lab, mut pairs) = (faultscope_catalogue::lab_of(spec)?, Vec::new());
    // An unknown variant is reported when the run is opened.
    let Some(variant) = lab.variant(&spec.variant) else { return Ok(pairs) };
    for (key, value) in given {
        let setting = setting_of(variant, key);
        match setting {
            None if key == SEED_KEY => {
                spec.seed = parse_number(key, value)?;
                continue;
            }
            None if key == SIZE_KEY => {
                check_fixed_size(variant, value)?;
                continue;
            }
            None => check_other_variants(lab, &spec.variant, key)?,
            Some(setting) if setting.key == key => warn_of_microseconds(&setting, value),
            Some(size) if key == SIZE_KEY => {
                let value = read_value_for(variant, &size, key, value)
                    .map_err(|what| CliError::Input(format!("--set: {}", what.en)))?;
                push_pair(&mut pairs, Some(&size), (size.key, &value.to_string()))?;
                continue;
            }
            Some(_) => {}
        }
        push_pair(&mut pairs, setting.as_ref(), (key, value))?;
    }
    spec.settings.retain(|(existing, _)| pairs.iter().all(|(key, _)| key != existing));
    spec.settings.extend(pairs.iter().cloned());
    Ok(pairs)
}

fn warn_of_microseconds(setting: &Setting, value: &str) {
    let is_bare = value.bytes().all(|byte| byte.is_ascii_digit() || byte == b'-');
    let is_valid = read_value(setting, setting.key, value).is_ok();
    if let Some(suggestion) = setting.suggestion(value).filter(|_| is_bare && is_valid) {
        let key = setting.key;
        eprintln!("faultscope: {key}={value} is in microseconds; for milliseconds, use {key}={suggestion}");
    }
}

/// Rejects any other number of servers than the one that a variant always has.
fn check_fixed_size(variant: &dyn Variant, value: &str) -> Result<(), CliError> {
    let count = variant.cluster_spec(&Settings::defaults(&variant.settings())).main_servers.len();
    if value.parse() == Ok(count) {
        return Ok(());
    }
    let id = variant.info().id;
    Err(CliError::Input(format!(
        "--set {SIZE_KEY} has no effect with variant {id}, which always has {count}"
    )))
}

/// Rejects a key that belongs only to other variants than the one with this `id`.
fn check_other_variants(lab: &Lab, id: &str, key: &str) -> Result<(), CliError> {
    let others = lab.variants.iter().filter(|other| setting_of(**other, key).is_some());
    let others = Vec::from_iter(others.map(|other| other.info().id)).join(", ");
    if others.is_empty() {
        return Ok(());
    }
    Err(CliError::Input(format!("--set {key} has no effect with variant {id}; it applies only to {others}")))
}
