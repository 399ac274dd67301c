//! Reads and writes the keys and values of `set` lines, which are friendlier than those of a run spec.
//!
//! | A `set` line | The run spec |
//! |---|---|
//! | `set latency 1-2ms` | `latency_us=1000-2000` |
//! | `set loss 5%` | `loss_ppm=50000` |
//! | `set logs 1 1 2, 1` | `logs=1.1.2_1` |
//!
//! `set servers 3` works in every lab, whatever the lab calls the setting that decides its size.

use faultscope_framework::run::names::NAMES_KEY;
use faultscope_framework::run::session::Session;
use faultscope_lab::Variant;
use faultscope_lab::i18n::{Lang, LocalizedString, excerpt, fill};
use faultscope_lab::schema::{Setting, SettingKind, SettingValue, Settings, Unit};
use faultscope_lab::text_setting::{COMMAS, on_one_line};
use faultscope_lab::units::{format_scaled, parse_duration_us, parse_scaled};

use crate::{LessonErrorKind, strings};

/// The key that stands for the number of any lab's main servers.
pub const SIZE_KEY: &str = "servers";

/// Returns the setting that `key` names, with or without its unit. `size` is the one that [`SIZE_KEY`] stands for.
pub fn find_setting<'a>(schema: &'a [Setting], size: Option<&'a Setting>, key: &str) -> Option<&'a Setting> {
    let key = key.replace('-', "_");
    if let Some(exact) = schema.iter().find(|it| it.key == key) {
        return Some(exact);
    }
    if key == SIZE_KEY && size.is_some() {
        return size;
    }
    schema.iter().find(|it| short_key(it.key) == key)
}

/// Returns the setting that `servers` stands for: the one of that name, or else the largest count that adds servers.
pub fn size_setting(variant: &dyn Variant, settings: &Settings) -> Option<Setting> {
    let schema = variant.settings();
    if let Some(named) = schema.iter().find(|it| it.key == SIZE_KEY) {
        return Some(*named);
    }
    let mut largest: Option<(u64, Setting)> = None;
    for setting in &schema {
        if let SettingKind::Number { min, max, default } = setting.kind
            && setting.unit == Unit::Count
        {
            let servers_with = |value| server_count_with(variant, settings, setting.key, value);
            let adds_servers = servers_with(min) < servers_with(max.min(default + 1));
            if adds_servers && largest.is_none_or(|(count, _)| default > count) {
                largest = Some((default, *setting));
            }
        }
    }
    largest.map(|(_, setting)| setting)
}

/// Returns the number of servers if the setting with this key had `value`.
fn server_count_with(variant: &dyn Variant, settings: &Settings, key: &'static str, value: u64) -> usize {
    let mut settings = settings.clone();
    settings.set(key, SettingValue::Number(value));
    variant.cluster_spec(&settings).nodes.iter().filter(|node| !node.id.is_client()).count()
}

/// A setting as an author sees it after `set servers`.
pub(crate) struct ServerCount {
    /// The setting, with its range converted to numbers of main servers.
    pub(crate) setting: Setting,
    /// By how much that number exceeds the setting's own value. Two standbys make three servers, for example.
    excess: i64,
}

/// Converts the [`size_setting`] to a number of main servers.
pub(crate) fn as_server_count(variant: &dyn Variant, size: &Setting) -> ServerCount {
    let (SettingKind::Number { min, max, .. }, SettingValue::Number(value)) =
        (size.kind, size.default_value())
    else {
        return ServerCount { setting: *size, excess: 0 };
    };
    let mut settings = Settings::defaults(&variant.settings());
    settings.set(size.key, SettingValue::Number(value));
    let excess = variant.cluster_spec(&settings).main_servers.len() as i64 - value as i64;
    let [min, max, default] = [min, max, value].map(|it| it.saturating_add_signed(excess));
    let setting = Setting { kind: SettingKind::Number { min, max, default }, preset: None, ..*size };
    ServerCount { setting, excess }
}

/// Like [`read_value`], but after [`SIZE_KEY`] reads a number of the variant's main servers.
///
/// # Errors
/// Returns a message with the setting's syntax.
pub fn read_value_for(
    variant: &dyn Variant,
    setting: &Setting,
    key: &str,
    value: &str,
) -> Result<SettingValue, LocalizedString> {
    if key != SIZE_KEY {
        return read_value(setting, key, value);
    }
    let ServerCount { setting, excess } = as_server_count(variant, setting);
    Ok(match read_value(&setting, key, value)? {
        SettingValue::Number(count) => SettingValue::Number(count.saturating_add_signed(-excess)),
        other => other,
    })
}

/// Returns the error for a key that is none of the session's settings.
pub(crate) fn unknown_setting(session: &Session, key: &str) -> LessonErrorKind {
    LessonErrorKind::UnknownSetting(
        key.to_owned(),
        session.schema().iter().map(|setting| setting.key).collect(),
    )
}

/// Returns a key without its unit, since the value has one.
pub(crate) fn short_key(key: &str) -> &str {
    key.strip_suffix("_us").or_else(|| key.strip_suffix("_ppm")).unwrap_or(key)
}

/// Reads a value as in the line `set KEY VALUE`.
///
/// # Errors
/// Returns a message with the setting's syntax.
pub fn read_value(setting: &Setting, key: &str, value: &str) -> Result<SettingValue, LocalizedString> {
    // Joins the words of each comma-separated item with `inner`, and the items with `outer`.
    let lists = |inner: &str, outer: &str| {
        let join_words = |item: &str| item.split_whitespace().collect::<Vec<_>>().join(inner);
        value.split_terminator(COMMAS).map(join_words).collect::<Vec<_>>().join(outer)
    };
    let text = match setting.kind {
        SettingKind::FreeText { .. } if setting.key == NAMES_KEY => setting.encode_text(&lists(" ", " ")),
        SettingKind::FreeText { .. } => setting.encode_text(value),
        SettingKind::Lists if may_have_thousands(value) => {
            return Err(LocalizedString::from_fn(&|lang| strings::BLOCK_THOUSANDS.get(lang).to_owned()));
        }
        SettingKind::Lists => lists(".", "_"),
        SettingKind::Rules { .. } => lists("+", "+"),
        SettingKind::Number { .. } | SettingKind::Range { .. } => {
            without_units(setting, key, value).unwrap_or_default()
        }
        SettingKind::Choice { .. } | SettingKind::Code => value.to_owned(),
    };
    setting.parse(&text).ok_or_else(|| {
        LocalizedString::from_fn(&|lang| {
            let expected = expected(setting, &text, lang);
            fill!(strings::BLOCK_INVALID_VALUE, lang, key, value = excerpt(value), expected)
        })
    })
}

/// Returns whether a comma could separate thousands, as in `4,500`.
fn may_have_thousands(list: &str) -> bool {
    list.split(',').skip(1).any(|after| after.bytes().take_while(u8::is_ascii_digit).count() == 3)
}

/// Converts a number or a range, such as `0.5s` or `150-300ms`, to the setting's unit. One number can stand for a range.
fn without_units(setting: &Setting, key: &str, value: &str) -> Option<String> {
    // In `150-300ms`, the unit at the end applies to both numbers.
    let last_unit = &value[value.trim_end_matches(is_unit_char).len()..];
    let convert = |text: &str| {
        let (number, unit) = text.find(is_unit_char).map_or((text, last_unit), |at| text.split_at(at));
        convert_number(setting, key, number, unit.trim())
    };
    let SettingValue::Range(default_low, default_high) = setting.default_value() else {
        return Some(convert(value)?.to_string());
    };
    if let Some((low, high)) = value.split_once(['-', '–']) {
        return Some(format!("{}-{}", convert(low)?, convert(high)?));
    }
    // A timeout of `150ms` means 150 to 300 ms. Real systems take one number and randomise it, because servers with
    // equal timeouts would never elect a leader.
    let is_randomized = setting.key.ends_with("timeout_us") && default_low < default_high;
    let low = convert(value)?;
    Some(format!("{low}-{}", if is_randomized { low.checked_mul(2)? } else { low }))
}

fn is_unit_char(ch: char) -> bool {
    ch.is_alphabetic() || ch == '%'
}

/// Converts a number with a `unit`, which may be empty, to the setting's own unit. `key` is the key as the author wrote
/// it.
fn convert_number(setting: &Setting, key: &str, number: &str, unit: &str) -> Option<u64> {
    // Nobody who writes `set timeout 150` means microseconds, unlike someone who writes `set timeout_us 150`.
    let may_lack_unit = setting.unit == Unit::Count || key == setting.key || number == "0";
    let decimals = match (setting.unit, unit) {
        (_, "") if may_lack_unit => 0,
        (Unit::Micros, _) if !unit.is_empty() => return parse_duration_us(&[number.trim(), unit].concat()),
        (Unit::Ppm, "%") => 4,
        _ => return None,
    };
    // `1,500` is ambiguous, because a comma may separate thousands or decimals.
    if number.contains(',') { None } else { parse_scaled(number, decimals) }
}

/// Says what a setting accepts, for the error about the invalid `text`.
fn expected(setting: &Setting, text: &str, lang: Lang) -> String {
    match setting.kind {
        SettingKind::Number { min, max, .. } | SettingKind::Range { min, max, .. } => {
            let [min, max] = [min, max].map(|number| with_unit(number, setting.unit));
            fill!(
                strings::BLOCK_EXPECTED_NUMBER,
                lang,
                min,
                max,
                example = write_value(setting, setting.default_value())
            )
        }
        SettingKind::Lists => strings::BLOCK_EXPECTED_LISTS.get(lang).to_owned(),
        _ => setting.expected_for(text, lang),
    }
}

/// Writes a value as [`read_value`] accepts it.
pub(crate) fn write_value(setting: &Setting, value: SettingValue) -> String {
    match value {
        SettingValue::Range(low, high) => {
            format!("{}-{}", with_unit(low, setting.unit), with_unit(high, setting.unit))
        }
        SettingValue::Number(number) => with_unit(number, setting.unit),
        SettingValue::FreeText(text) => on_one_line(text),
        SettingValue::Lists(list) if list.contains('.') && !list.contains('_') => {
            list.replace('.', " ") + ","
        }
        SettingValue::Lists(lists) => lists.replace('.', " ").replace('_', ", "),
        SettingValue::Choice(..) | SettingValue::Rules(..) | SettingValue::Code(_) => value.to_string(),
    }
}

fn with_unit(number: u64, unit: Unit) -> String {
    match unit {
        Unit::Count => number.to_string(),
        Unit::Ppm => format_scaled(number, 4) + "%",
        Unit::Micros if number.is_multiple_of(1_000_000) => format!("{}s", number / 1_000_000),
        Unit::Micros => format_scaled(number, 3) + "ms",
    }
}
