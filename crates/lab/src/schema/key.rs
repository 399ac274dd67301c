//! Typed settings. A `setting` block of a lab's `.i18n` file compiles to one of these constants.

use std::ops::RangeInclusive;

use super::preset::{Preset, PresetValue};
use super::{Setting, SettingKind, SettingValue, Settings, Unit};
use crate::code_setting;
use crate::i18n::LocalizedText;
use crate::text_setting::TextForm;

/// The key and strings of a setting.
#[derive(Clone, Copy, Debug)]
pub struct SettingStrings {
    /// The key in links and flags.
    pub key: &'static str,
    /// The display name.
    pub title: LocalizedText,
    /// One sentence of help text.
    pub help: LocalizedText,
}

/// The declaration of a setting with values of type `T`: its key, strings, bounds and default.
///
/// `T` is an integer type for a number or duration, `(u64, u64)` for a range of durations, `&str` for text, or
/// the type of a [choice](crate::choice_setting). [`Settings::read`] returns it:
///
/// ```
/// # use faultscope_lab::schema::{Settings, engine};
/// let settings = Settings::defaults(&[engine::ZONES.schema()]);
/// let zones: u16 = settings.read(engine::ZONES);
/// assert_eq!(zones, 1);
/// ```
///
/// A misspelt key does not compile:
///
/// ```compile_fail,E0425
/// # use faultscope_lab::schema::{Settings, engine};
/// # let settings = Settings::defaults(&[engine::ZONES.schema()]);
/// let zones: u16 = settings.read(engine::ZONE);
/// ```
///
/// Neither does reading a setting as another type:
///
/// ```compile_fail,E0308
/// # use faultscope_lab::schema::{Settings, engine};
/// # let settings = Settings::defaults(&[engine::ZONES.schema()]);
/// let zones: u16 = settings.read(engine::LATENCY_US);
/// ```
#[derive(Clone, Copy, Debug)]
pub struct SettingKey<T> {
    /// The key in links and flags.
    pub key: &'static str,
    /// The display name.
    pub title: LocalizedText,
    help: LocalizedText,
    unit: Unit,
    kind: SettingKind,
    limit: Option<&'static str>,
    /// The default of a choice, which [`SettingKind::Choice`] does not hold.
    default_option: Option<SettingValue>,
    default: T,
    lookup: Lookup<T>,
}

/// Returns the value of the setting with the given key, or the given default if there is no such setting.
pub type Lookup<T> = fn(&Settings, &str, T) -> T;

impl<T: Copy> SettingKey<T> {
    const fn new(
        strings: SettingStrings,
        unit: Unit,
        kind: SettingKind,
        default: T,
        lookup: Lookup<T>,
    ) -> Self {
        let SettingStrings { key, title, help } = strings;
        Self { key, title, help, unit, kind, limit: None, default_option: None, default, lookup }
    }

    /// Declares a choice. `is_default` has one flag per option. Use [`crate::choice_setting`] to call it.
    ///
    /// # Panics
    /// If no option is the default.
    pub const fn choice(
        strings: SettingStrings,
        options: &'static [(&'static str, LocalizedText)],
        is_default: &[bool],
        default: T,
        lookup: Lookup<T>,
    ) -> Self {
        let index = selected_index(is_default);
        let default_option = Some(SettingValue::Choice(index, options[index].0));
        Self {
            default_option,
            ..Self::new(strings, Unit::Count, SettingKind::Choice { options }, default, lookup)
        }
    }

    /// Presets a choice. `is_selected` has one flag per option. Use [`crate::choice_setting`] to call it.
    ///
    /// # Panics
    /// If this is not a choice, or no option is selected.
    pub const fn preset_option(self, is_selected: &[bool]) -> Preset {
        let SettingKind::Choice { options } = self.kind else { panic!("the setting is not a choice") };
        Preset::new(self.key, PresetValue::Text(options[selected_index(is_selected)].0))
    }

    /// Returns the setting's entry for a variant's or experiment's list of settings.
    #[inline(always)]
    pub const fn schema(self) -> Setting {
        let Self { key, title, help, unit, kind, limit, default_option, .. } = self;
        Setting { key, title, help, unit, kind, preset: default_option, limit }
    }

    /// Always inlined, so that a caller keeps only the key and default, not the whole declaration.
    #[inline(always)]
    pub(super) fn read_from(self, settings: &Settings) -> T {
        (self.lookup)(settings, self.key, self.default)
    }

    const fn bounds(self) -> (u64, u64) {
        match self.kind {
            SettingKind::Number { min, max, .. } | SettingKind::Range { min, max, .. } => (min, max),
            _ => panic!("the setting has no bounds"),
        }
    }

    const fn strings(self) -> SettingStrings {
        SettingStrings { key: self.key, title: self.title, help: self.help }
    }
}

const fn selected_index(is_selected: &[bool]) -> usize {
    let mut index = 0;
    while index < is_selected.len() {
        if is_selected[index] {
            return index;
        }
        index += 1;
    }
    panic!("the value is not an option of the setting")
}

/// Returns `value` after checking that it is within `(min, max)`. A negative value cast to `u64` exceeds
/// the maximum of its own type, so it fails too.
const fn checked(value: u64, (min, max): (u64, u64)) -> u64 {
    assert!(min <= value && value <= max, "the value is outside the setting's bounds");
    value
}

macro_rules! integer_settings {
    ($($type:ty),*) => {$(
        impl SettingKey<$type> {
            /// Declares a number.
            ///
            /// # Panics
            /// If the bounds exceed the type or exclude the default.
            pub const fn number(
                strings: SettingStrings,
                unit: Unit,
                bounds: RangeInclusive<u64>,
                default: $type,
            ) -> Self {
                let (min, max) = (*bounds.start(), *bounds.end());
                assert!(max as u128 <= <$type>::MAX as u128, "the setting's bounds exceed its type");
                let kind = SettingKind::Number { min, max, default: checked(default as u64, (min, max)) };
                Self::new(strings, unit, kind, default, |settings, key, default| {
                    settings.number_or(key, default as u64) as $type
                })
            }

            /// Caps this setting at the value of `limit`, which must precede it in the schema.
            pub const fn at_most<L: Copy>(self, limit: SettingKey<L>) -> Self {
                assert!(matches!(limit.kind, SettingKind::Number { .. }), "the limit is not a number");
                Self { limit: Some(limit.key), ..self }
            }

            /// Returns the setting with another default, for a second model or experiment that shares it.
            ///
            /// # Panics
            /// If `default` is out of bounds.
            pub const fn with_default(self, default: $type) -> Self {
                let (min, max) = self.bounds();
                Self { limit: self.limit, ..Self::number(self.strings(), self.unit, min..=max, default) }
            }

            /// Presets the setting to `value`.
            ///
            /// # Panics
            /// If `value` is out of bounds. In a table of variants, this is a compile error.
            #[inline(always)]
            pub const fn preset(self, value: $type) -> Preset {
                Preset::new(self.key, PresetValue::Number(checked(value as u64, self.bounds())))
            }
        }
    )*};
}

integer_settings!(u8, u16, u32, u64, i32);

impl SettingKey<(u64, u64)> {
    /// Declares a half-open range of durations, in microseconds. The default may be out of bounds, where it can
    /// stand for "all" or "none".
    pub const fn range(strings: SettingStrings, bounds: RangeInclusive<u64>, default: (u64, u64)) -> Self {
        let kind = SettingKind::Range { min: *bounds.start(), max: *bounds.end(), default };
        Self::new(strings, Unit::Micros, kind, default, Settings::range_or)
    }

    /// Returns the setting with another default, for a second model or experiment that shares it.
    pub const fn with_default(self, default: (u64, u64)) -> Self {
        let (min, max) = self.bounds();
        Self::range(self.strings(), min..=max, default)
    }

    /// Presets the setting to the range `(low_us, high_us)`.
    ///
    /// # Panics
    /// If the range is reversed or out of bounds. In a table of variants, this is a compile error.
    #[inline(always)]
    pub const fn preset(self, (low_us, high_us): (u64, u64)) -> Preset {
        let (min, max) = self.bounds();
        let low_us = checked(low_us, (min, max));
        Preset::new(self.key, PresetValue::Range(low_us, checked(high_us, (low_us, max))))
    }
}

impl SettingKey<&'static str> {
    /// Declares free text.
    pub const fn text(
        strings: SettingStrings,
        max_words: u64,
        form: TextForm,
        default: &'static str,
    ) -> Self {
        let kind = SettingKind::FreeText { max_words, default, form };
        Self::new(strings, Unit::Count, kind, default, Settings::text_or)
    }

    /// Declares [lists of numbers](super::number_lists), of which there are none by default.
    pub const fn lists(strings: SettingStrings) -> Self {
        Self::new(strings, Unit::Count, SettingKind::Lists, super::number_lists::NONE, Settings::text_or)
    }

    /// Declares the setting that holds a coding task's encoded program. Its key must be [`code_setting::KEY`].
    pub const fn code(strings: SettingStrings) -> Self {
        Self::new(strings, Unit::Count, SettingKind::Code, code_setting::STARTER, Settings::text_or)
    }
}

/// Declares a setting whose options stand for values of any type, such as `bool` or a protocol's enum.
///
/// Each value must be valid as both an expression and a pattern. The constant has a type of its own, because a
/// generic `const fn` cannot compare values to find the option for a preset. See
/// [`FIFO`](crate::schema::engine::FIFO).
#[macro_export]
macro_rules! choice_setting {
    (
        $(#[$attr:meta])*
        $vis:vis const $name:ident: $wrapper:ident for $type:ty = $strings:expr;
        default $default:expr;
        $(option $id:expr, $title:expr => ($($value:tt)+);)+
    ) => {
        #[doc = concat!("The type of [`", stringify!($name), "`].")]
        #[derive(Clone, Copy, Debug)]
        #[allow(dead_code)]
        $vis struct $wrapper {
            /// The key in links and flags.
            $vis key: &'static str,
            typed: $crate::schema::SettingKey<$type>,
        }

        #[allow(dead_code, clippy::redundant_pattern_matching)]
        impl $wrapper {
            /// Returns the setting's entry for a variant's or experiment's list of settings.
            #[inline(always)]
            $vis const fn schema(self) -> $crate::schema::Setting {
                self.typed.schema()
            }

            /// Presets the setting to `value`.
            ///
            /// # Panics
            /// If no option stands for `value`. In a table of variants, this is a compile error.
            $vis const fn preset(self, value: $type) -> $crate::schema::Preset {
                self.typed.preset_option(&[$(matches!(value, $($value)+)),+])
            }
        }

        impl From<$wrapper> for $crate::schema::SettingKey<$type> {
            #[inline(always)]
            fn from(setting: $wrapper) -> Self {
                setting.typed
            }
        }

        $(#[$attr])*
        #[allow(clippy::redundant_pattern_matching)]
        $vis const $name: $wrapper = {
            const OPTIONS: &[(&str, $crate::i18n::LocalizedText)] = &[$(($id, $title)),+];
            let default: $type = $default;
            let typed = $crate::schema::SettingKey::choice(
                $strings,
                OPTIONS,
                &[$(matches!(default, $($value)+)),+],
                default,
                |settings, key, default| match settings.option_index(key, OPTIONS) {
                    Some(index) => [$($($value)+),+][index],
                    None => default,
                },
            );
            $wrapper { key: typed.key, typed }
        };
    };
}
