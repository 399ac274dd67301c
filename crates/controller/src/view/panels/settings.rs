//! Converts between settings and the text of their form fields.

use faultscope_framework::run::session::Session;
use faultscope_lab::i18n::Lang;
use faultscope_lab::schema::{DISABLED_RULES_KEY, Setting, SettingKind, Unit};
use faultscope_lab::units::{format_scaled, parse_scaled};

use crate::strings;

/// The number of settings that the form shows before it is unfolded.
const MAIN_SETTING_COUNT: usize = 6;

/// Returns the settings that the form shows at once, and those that it folds.
///
/// The former are the lab's main settings, followed by the first others of its schema.
pub fn main_and_folded(session: &Session) -> (Vec<&Setting>, Vec<&Setting>) {
    let has_field = |setting: &&Setting| !matches!(setting.kind, SettingKind::Code | SettingKind::Lists);
    let mut folded: Vec<&Setting> = session.menu_settings().filter(has_field).collect();
    let mut main = Vec::new();
    let others = session.schema().iter().map(|setting| setting.key).filter(|key| *key != DISABLED_RULES_KEY);
    for key in session.lab().main_settings.iter().copied().chain(others) {
        if main.len() < MAIN_SETTING_COUNT
            && let Some(index) = folded.iter().position(|setting| setting.key == key)
        {
            main.push(folded.remove(index));
        }
    }
    (main, folded)
}

/// Unparsed input from a control.
pub enum RawInput {
    /// A number in the displayed unit.
    Number(String),
    /// The lower and upper bound, in the displayed unit.
    Range(String, String),
    /// The key of an option.
    Choice(&'static str),
    /// A set of rules, in run spec syntax.
    Rules(String),
    /// Text as typed.
    FreeText(String),
}

impl RawInput {
    /// Converts the input to run spec syntax, or returns `None` if it does not parse.
    pub fn to_spec_value(&self, setting: &Setting) -> Option<String> {
        let decimals = decimals(setting.unit);
        match self {
            Self::Choice(key) => Some((*key).to_owned()),
            Self::Rules(text) => Some(text.clone()),
            Self::FreeText(text) => setting.parse(&setting.encode_text(text)).map(|value| value.to_string()),
            Self::Number(number) => parse_scaled(number, decimals).map(|number| number.to_string()),
            Self::Range(low, high) => {
                Some(format!("{}-{}", parse_scaled(low, decimals)?, parse_scaled(high, decimals)?))
            }
        }
    }
}

/// Returns the power of ten between the displayed and stored units: milliseconds and microseconds, or per
/// cent and ppm.
const fn decimals(unit: Unit) -> u32 {
    match unit {
        Unit::Count => 0,
        Unit::Micros => 3,
        Unit::Ppm => 4,
    }
}

/// Returns the symbol of the displayed unit.
pub const fn unit_symbol(unit: Unit) -> &'static str {
    match unit {
        Unit::Count => "",
        Unit::Micros => "ms",
        Unit::Ppm => "%",
    }
}

/// Formats a stored number in the displayed unit, without its symbol.
pub fn format_value(number: u64, unit: Unit) -> String {
    format_scaled(number, decimals(unit))
}

/// Describes the valid values in the displayed unit.
pub fn describe_valid_values(setting: &Setting, lang: Lang) -> String {
    let unit = setting.unit;
    let format_bounds = |text: faultscope_lab::i18n::LocalizedText, min, max| {
        let max = match unit_symbol(unit) {
            "" => format_value(max, unit),
            symbol => format!("{} {symbol}", format_value(max, unit)),
        };
        text.fill(lang, &[("min", &format_value(min, unit)), ("max", &max)])
    };
    match setting.kind {
        SettingKind::Number { min, max, .. } => format_bounds(strings::EXPECTED_NUMBER, min, max),
        SettingKind::Range { min, max, .. } => format_bounds(strings::EXPECTED_RANGE, min, max),
        SettingKind::Choice { .. } | SettingKind::Rules { .. } | SettingKind::Code | SettingKind::Lists => {
            setting.expected(lang)
        }
        SettingKind::FreeText { max_words, form, .. } => {
            let letters = form.max_word_len(max_words);
            let args = [("max", &*max_words.to_string()), ("letters", &*letters.to_string())];
            strings::EXPECTED_PASSAGE.fill(lang, &args)
        }
    }
}

/// Increments the seed instead of randomising it, so that all users see the same sequence.
pub const fn next_seed(seed: u64) -> u64 {
    if seed >= u32::MAX as u64 { 1 } else { seed + 1 }
}

#[cfg(test)]
mod tests {
    use faultscope_lab::i18n::LocalizedText;

    use super::*;

    const LATENCY: Setting = Setting {
        preset: None,
        limit: None,
        key: "latency_us",
        title: LocalizedText::new("Latency", "延迟"),
        help: LocalizedText::new("", ""),
        unit: Unit::Micros,
        kind: SettingKind::Range { min: 0, max: 10_000_000, default: (1_000, 2_000) },
    };

    #[test]
    fn six_settings_are_shown_and_the_rest_are_folded() {
        for (spec, expected) in [
            ("queue:eligible-leader-replicas", "brokers partitions consumers acks min_isr unclean"),
            ("queue:work-queue", "workers prefetch delivery_limit poison work_us publishers"),
        ] {
            let session = faultscope_catalogue::open(spec).unwrap();
            let (main, folded) = main_and_folded(&session);
            assert_eq!(Vec::from_iter(main.iter().map(|setting| setting.key)).join(" "), expected);
            assert_eq!(main.len() + folded.len(), session.menu_settings().count());
        }
    }

    #[test]
    fn millis_input_converts_to_micros() {
        let text =
            |low: &str, high: &str| RawInput::Range(low.to_owned(), high.to_owned()).to_spec_value(&LATENCY);
        assert_eq!(text("1.5", "20").as_deref(), Some("1500-20000"));
        assert_eq!(text("1.5", "soon"), None);
    }

    #[test]
    fn errors_use_displayed_unit() {
        for lang in Lang::ALL {
            let message = describe_valid_values(&LATENCY, lang);
            assert!(message.contains("10000 ms"), "{message}");
        }
        let count = Setting {
            unit: Unit::Count,
            kind: SettingKind::Number { min: 1, max: 9, default: 5 },
            ..LATENCY
        };
        assert_eq!(describe_valid_values(&count, Lang::En), "Expected a number from 1 to 9.");
        let text = Setting {
            kind: SettingKind::FreeText {
                max_words: 200,
                default: "",
                form: faultscope_lab::text_setting::TextForm::WORDS,
            },
            ..LATENCY
        };
        for lang in Lang::ALL {
            let message = describe_valid_values(&text, lang);
            assert!(message.contains("200") && message.contains("60"), "{message}");
        }
    }

    #[test]
    fn next_seed_always_differs() {
        for seed in [0, 1, 42, u64::from(u32::MAX), u64::MAX] {
            assert_ne!(next_seed(seed), seed);
        }
    }
}
