//! Schemas for settings and commands, used to generate page controls and CLI flags and to validate links.

pub mod engine;
mod key;
mod list;
pub mod number_lists;
mod preset;

use std::borrow::Cow;
use std::fmt::{self, Display};
use std::ops::{Range, RangeInclusive};

use faultscope_core::collections::VecMap;
use faultscope_core::{DisabledRules, Environment, NodeId, Protocol};
use faultscope_sim::{ClientWorkload, ParseCommandError};

pub use self::key::{Lookup, SettingKey, SettingStrings};
pub use self::list::SettingList;
pub use self::preset::{Preset, with_presets};
use crate::code_setting;
use crate::i18n::{Lang, LocalizedText, fill};
use crate::strings;
use crate::text_setting;
use crate::text_setting::TextForm;
use crate::units::parse_duration_us;

/// The unit of a numeric setting.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Unit {
    /// A dimensionless count.
    Count,
    /// Microseconds, displayed as milliseconds where that is more readable.
    Micros,
    /// Parts per million, displayed as a percentage.
    Ppm,
}

/// The type, bounds and default of a setting.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum SettingKind {
    /// An integer.
    Number {
        /// The inclusive minimum.
        min: u64,
        /// The inclusive maximum.
        max: u64,
        /// The default value.
        default: u64,
    },
    /// A half-open range, written `low-high`.
    Range {
        /// The minimum for either end.
        min: u64,
        /// The maximum for either end.
        max: u64,
        /// The default `(low, high)`.
        default: (u64, u64),
    },
    /// One of a fixed list of options.
    Choice {
        /// The option ids and labels. The first is the default, unless there is a preset.
        options: &'static [(&'static str, LocalizedText)],
    },
    /// A set of disabled protocol rules, empty by default.
    Rules {
        /// The ids of the rules that can be disabled.
        ids: &'static [&'static str],
    },
    /// Short free text, normalised by [`text_setting`].
    FreeText {
        /// The maximum number of words.
        max_words: u64,
        /// The default text.
        default: &'static str,
        /// Whether the text keeps its case and punctuation.
        form: TextForm,
    },
    /// The program of a coding task, encoded by [`code_setting`]. The default is the starter.
    Code,
    /// The [`number_lists`] of a setup, which [`LabModel::check_setup`](crate::model::LabModel::check_setup) bounds.
    Lists,
}

impl SettingKind {
    /// Returns the ids of the rules that can be disabled. Empty for other kinds of setting.
    pub const fn rules(self) -> &'static [&'static str] {
        if let Self::Rules { ids } = self { ids } else { &[] }
    }
}

/// The key of the setting that disables rules.
pub const DISABLED_RULES_KEY: &str = "without";

/// Creates the setting that disables rules. `ids` lists the switchable rules in the protocol's order.
pub const fn disabled_rules_setting(ids: &'static [&'static str]) -> Setting {
    Setting {
        key: DISABLED_RULES_KEY,
        title: strings::SETTING_DISABLED_RULES,
        help: strings::SETTING_DISABLED_RULES_HELP,
        unit: Unit::Count,
        kind: SettingKind::Rules { ids },
        preset: None,
        limit: None,
    }
}

/// One setting of a variant.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Setting {
    /// The key in links and flags, such as `election_timeout_us`.
    pub key: &'static str,
    /// The display name.
    pub title: LocalizedText,
    /// One sentence of help text.
    pub help: LocalizedText,
    /// The unit of numeric values.
    pub unit: Unit,
    /// The type, bounds and default.
    pub kind: SettingKind,
    /// A variant-specific override of the default.
    pub preset: Option<SettingValue>,
    /// The key of a setting that this one may not exceed, such as the replica count for a quorum size.
    pub limit: Option<&'static str>,
}

/// The longest timeout or interval that a setting accepts, in microseconds. Ten minutes cover the defaults of the
/// products that the labs name, such as Kafka's `max.poll.interval.ms` and Hadoop's task timeout.
pub const MAX_DURATION_US: u64 = 600_000_000;

/// The value of a setting.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum SettingValue {
    /// An integer in the setting's unit.
    Number(u64),
    /// A half-open range.
    Range(u64, u64),
    /// The index and id of the chosen option.
    Choice(usize, &'static str),
    /// The disabled rules, as a bit mask over the given ids.
    Rules(u64, &'static [&'static str]),
    /// Normalised text: lines of lowercase words, unless the setting is verbatim.
    FreeText(&'static str),
    /// A program, still encoded.
    Code(&'static str),
    /// Lists of numbers, still [encoded](number_lists).
    Lists(&'static str),
}

impl SettingValue {
    /// Returns the ids of the disabled rules.
    pub fn rules(self) -> impl Iterator<Item = &'static str> {
        let (bits, ids) = if let Self::Rules(bits, ids) = self { (bits, ids) } else { (0, &[][..]) };
        ids.iter().enumerate().filter(move |(index, _)| bits >> index & 1 == 1).map(|(_, id)| *id)
    }
}

impl Display for SettingValue {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Self::Number(number) => write!(f, "{number}"),
            Self::Range(low, high) => write!(f, "{low}-{high}"),
            Self::Choice(_, word) | Self::Code(word) | Self::Lists(word) => f.write_str(word),
            Self::Rules(0, _) => f.write_str(NO_RULE),
            Self::Rules(..) => f.write_str(&self.rules().collect::<Vec<_>>().join("+")),
            Self::FreeText(text) => f.write_str(&text_setting::encode(text)),
        }
    }
}

impl Setting {
    /// Returns the preset if there is one, or else the kind's default.
    pub fn default_value(&self) -> SettingValue {
        if let Some(preset) = self.preset {
            return preset;
        }
        match self.kind {
            SettingKind::Number { default, .. } => SettingValue::Number(default),
            SettingKind::Range { default: (low, high), .. } => SettingValue::Range(low, high),
            SettingKind::Choice { options } => {
                SettingValue::Choice(0, options.first().map_or("", |first| first.0))
            }
            SettingKind::Rules { ids } => SettingValue::Rules(0, ids),
            SettingKind::FreeText { default, .. } => SettingValue::FreeText(default),
            SettingKind::Lists => SettingValue::Lists(number_lists::NONE),
            SettingKind::Code => SettingValue::Code(code_setting::STARTER),
        }
    }

    /// Parses a value, or returns `None` if it is invalid.
    ///
    /// A bare number is in the setting's unit. Durations accept a unit suffix and fractions accept `%`. A
    /// range's default is valid even if out of bounds, where it can stand for "all" or "none".
    pub fn parse(&self, text: &str) -> Option<SettingValue> {
        match self.kind {
            SettingKind::Number { min, max, .. } => {
                self.parse_number(text).filter(|value| (min..=max).contains(value)).map(SettingValue::Number)
            }
            SettingKind::Range { min, max, .. } => {
                let (low, high) = text.split_once('-')?;
                let (low, high) = (self.parse_number(&inherit_unit(low, high))?, self.parse_number(high)?);
                let value = SettingValue::Range(low, high);
                let is_valid = min <= low && low <= high && high <= max;
                (is_valid || value == self.default_value()).then_some(value)
            }
            SettingKind::Choice { options } => {
                let index = options.iter().position(|(word, _)| *word == text)?;
                Some(SettingValue::Choice(index, options[index].0))
            }
            SettingKind::Rules { ids } => {
                let words = text.split('+').filter(|_| text != NO_RULE);
                let bits = words.map(|word| ids.iter().position(|id| *id == word).map(|index| 1 << index));
                let bits = bits.collect::<Option<Vec<u64>>>()?;
                Some(SettingValue::Rules(bits.into_iter().fold(0, |all, bit| all | bit), ids))
            }
            SettingKind::FreeText { max_words, form, .. } => {
                let normalized = text_setting::parse(text, form);
                let is_valid = text_setting::word_count(&normalized) as u64 <= max_words
                    && text_setting::longest_word_len(&normalized) <= form.max_word_len(max_words);
                is_valid.then(|| SettingValue::FreeText(text_setting::intern(normalized)))
            }
            SettingKind::Lists => {
                let lists = number_lists::decode(text);
                (!lists.is_empty() || text == number_lists::NONE)
                    .then(|| SettingValue::Lists(text_setting::intern(number_lists::encode(&lists))))
            }
            SettingKind::Code => code_setting::is_valid(text)
                .then(|| SettingValue::Code(text_setting::intern(text.to_owned()))),
        }
    }

    fn parse_number(&self, text: &str) -> Option<u64> {
        match self.unit {
            Unit::Micros => parse_duration_us(text),
            Unit::Ppm if text.ends_with('%') => parse_digits(text.trim_end_matches('%'))?.checked_mul(10_000),
            Unit::Count | Unit::Ppm => parse_digits(text),
        }
    }

    /// Suggests a correction for an invalid or implausibly small duration. Bare numbers are microseconds, but
    /// users often mean milliseconds.
    pub fn suggestion(&self, text: &str) -> Option<String> {
        if self.unit != Unit::Micros || text.bytes().all(|byte| matches!(byte, b'0' | b'-')) {
            return None;
        }
        let parts: Vec<&str> = text.split('-').collect();
        let is_bare = parts.iter().all(|part| parse_digits(part).is_some());
        let is_range = matches!(self.kind, SettingKind::Range { .. });
        let parts = if is_range && parts.len() == 1 { vec![parts[0]; 2] } else { parts };
        let suggestion =
            |unit: &str| parts.iter().map(|part| format!("{part}{unit}")).collect::<Vec<_>>().join("-");
        let units: &[&str] = if is_bare { &["ms", "s"] } else { &[""] };
        let suggestion =
            units.iter().map(|unit| suggestion(unit)).find(|suggestion| self.parse(suggestion).is_some())?;
        let is_plausible = |value: SettingValue| match (value, self.default_value()) {
            (SettingValue::Number(value), SettingValue::Number(default))
            | (SettingValue::Range(_, value), SettingValue::Range(_, default)) => value >= default / 100,
            _ => true,
        };
        if self.parse(text).is_some_and(is_plausible) { None } else { Some(suggestion) }
    }

    /// Encodes typed text as this setting's value in a run spec.
    pub fn encode_text(&self, typed: &str) -> String {
        let form = if let SettingKind::FreeText { form, .. } = self.kind { form } else { TextForm::VERBATIM };
        text_setting::encode(&form.normalize(typed))
    }

    /// Describes the input expected instead of the invalid `text`, with a suggestion if possible.
    pub fn expected_for(&self, text: &str, lang: Lang) -> String {
        let expected = self.expected(lang);
        if let SettingKind::FreeText { max_words, form, .. } = self.kind {
            let normalized = text_setting::parse(text, form);
            let (words, longest) =
                (text_setting::word_count(&normalized), text_setting::longest_word_len(&normalized));
            let (expected, actual) = if words as u64 <= max_words {
                (fill!(strings::EXPECTED_WORD_LENGTH, lang, max = form.max_word_len(max_words)), longest)
            } else {
                (expected, words)
            };
            return fill!(strings::EXPECTED_AND_ACTUAL, lang, expected, actual);
        }
        match self.suggestion(text) {
            Some(suggestion) => fill!(
                strings::WITH_SUGGESTION,
                lang,
                what = expected,
                suggestion = format!("{}={suggestion}", self.key)
            ),
            None => expected,
        }
    }

    /// Describes the valid values in a compact form, such as `1..9`.
    pub fn expected(&self, lang: Lang) -> String {
        let unit = match self.unit {
            Unit::Count => "",
            Unit::Micros => " µs",
            Unit::Ppm => " ppm",
        };
        match self.kind {
            SettingKind::Number { min, max, .. } => format!("{min}..{max}{unit}"),
            SettingKind::Range { min, max, .. } => {
                fill!(strings::EXPECTED_RANGE, lang, range = format!("{min}..{max}{unit}"))
            }
            SettingKind::Choice { options } => {
                options.iter().map(|(word, _)| *word).collect::<Vec<_>>().join(" | ")
            }
            SettingKind::Rules { ids } => format!("{NO_RULE} | {}", ids.join(" + ")),
            SettingKind::FreeText { max_words, .. } => {
                fill!(strings::EXPECTED_WORDS, lang, max = max_words)
            }
            SettingKind::Lists => strings::EXPECTED_LISTS.get(lang).to_owned(),
            SettingKind::Code => "starter | solution | js+… | wasm+…".to_owned(),
        }
    }
}

fn parse_digits(digits: &str) -> Option<u64> {
    if digits.bytes().all(|byte| byte.is_ascii_digit()) { digits.parse().ok() } else { None }
}

/// Gives a range's low end the unit of its high end if it has none, as in `150-300ms`.
fn inherit_unit<'a>(low: &'a str, high: &str) -> Cow<'a, str> {
    let unit = high.trim_start_matches(|ch: char| ch.is_ascii_digit());
    if parse_digits(low).is_some() && !unit.is_empty() { format!("{low}{unit}").into() } else { low.into() }
}

/// The value that stands for an empty set of disabled rules.
const NO_RULE: &str = "none";

/// The values of all settings of a run.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Settings(VecMap<&'static str, SettingValue>);

impl Settings {
    /// Returns the default value of every setting in `schema`.
    pub fn defaults(schema: &[Setting]) -> Self {
        Self(schema.iter().map(|setting| (setting.key, setting.default_value())).collect())
    }

    /// Sets `key` to `value` without validation.
    pub fn set(&mut self, key: &'static str, value: SettingValue) {
        self.0.insert(key, value);
    }

    /// Returns the value of `key`, if present.
    pub fn get(&self, key: &str) -> Option<SettingValue> {
        self.0.get(key).copied()
    }

    /// Returns the value of `setting`, or its default if the variant does not offer it.
    ///
    /// # Panics
    /// If the schema has a setting of another kind with the same key.
    #[inline(always)]
    pub fn read<T: Copy>(&self, setting: impl Into<SettingKey<T>>) -> T {
        setting.into().read_from(self)
    }

    /// Returns the value of `setting`, or `None` if the variant does not offer it.
    ///
    /// # Panics
    /// See [`Settings::read`].
    #[inline(always)]
    pub fn read_offered<T: Copy>(&self, setting: SettingKey<T>) -> Option<T> {
        self.get(setting.key).is_some().then(|| setting.read_from(self))
    }

    pub(super) fn number_or(&self, key: &str, default: u64) -> u64 {
        match self.get(key) {
            Some(SettingValue::Number(number)) => number,
            Some(other) => wrong_kind(key, other),
            None => default,
        }
    }

    fn range_or(&self, key: &str, default: (u64, u64)) -> (u64, u64) {
        match self.get(key) {
            Some(SettingValue::Range(low, high)) => (low, high),
            Some(other) => wrong_kind(key, other),
            None => default,
        }
    }

    fn text_or(&self, key: &str, default: &'static str) -> &'static str {
        match self.get(key) {
            Some(SettingValue::FreeText(text) | SettingValue::Code(text) | SettingValue::Lists(text)) => text,
            Some(other) => wrong_kind(key, other),
            None => default,
        }
    }

    /// Returns the position in `options` of the value of `key`, or `None` if there is no such setting. Use
    /// [`crate::choice_setting`] to call it.
    ///
    /// # Panics
    /// If the value is not one of `options`.
    pub fn option_index(&self, key: &str, options: &[(&str, LocalizedText)]) -> Option<usize> {
        let value = self.get(key)?;
        let SettingValue::Choice(_, id) = value else { wrong_kind(key, value) };
        Some(options.iter().position(|option| option.0 == id).unwrap_or_else(|| wrong_kind(key, value)))
    }

    /// Creates a workload in which each client starts within `start_us` and issues `count` commands, waiting
    /// `think_us` between them.
    #[inline]
    pub fn workload<P: Protocol>(
        &self,
        start_us: Range<u64>,
        think_us: SettingKey<(u64, u64)>,
        count: u64,
        make: impl Fn(&P::Params, NodeId, u64, &mut dyn Environment) -> P::Command + Send + Sync + 'static,
    ) -> ClientWorkload<P> {
        let (low_us, high_us) = self.read(think_us);
        ClientWorkload {
            start_us,
            think_us: low_us..high_us,
            count,
            make: Box::new(make),
            gate: None,
            is_colocated: false,
        }
    }

    /// Returns the longest duration setting, in microseconds. It bounds every timeout, lease and session in
    /// the run.
    pub fn max_duration_us(&self, schema: &[Setting]) -> u64 {
        let durations = schema.iter().filter(|setting| setting.unit == Unit::Micros);
        let longest = durations.filter_map(|setting| match self.get(setting.key)? {
            SettingValue::Number(us) | SettingValue::Range(_, us) => Some(us),
            _ => None,
        });
        longest.max().unwrap_or(0)
    }

    /// Returns the time to allow for a request and its response, each preceded by a forced write, in
    /// microseconds.
    pub fn round_trip_us(&self) -> u64 {
        self.read(engine::LATENCY_US).1.saturating_add(self.read(engine::DISK_US).1).saturating_mul(2)
    }

    /// Returns the ids of the disabled rules.
    pub fn disabled_rules(&self) -> impl Iterator<Item = &'static str> {
        self.get(DISABLED_RULES_KEY).into_iter().flat_map(SettingValue::rules)
    }

    /// Returns the disabled rules as the bit mask that protocols use.
    pub fn disabled_rule_mask(&self) -> DisabledRules {
        if let Some(SettingValue::Rules(bits, _)) = self.get(DISABLED_RULES_KEY) {
            DisabledRules(bits)
        } else {
            DisabledRules(0)
        }
    }
}

fn wrong_kind(key: &str, value: SettingValue) -> ! {
    panic!("{key}={value} belongs to another setting with the same key")
}

/// The maximum number of zones (racks or sites).
pub const MAX_ZONES: u64 = 9;

/// Returns the network and disk settings common to all variants, with the given defaults.
pub fn engine_settings(latency_us: (u64, u64), disk_us: (u64, u64)) -> [Setting; 8] {
    [
        engine::LATENCY_US.with_default(latency_us).schema(),
        engine::LATENCY_SHAPE.schema(),
        engine::LOSS_PPM.schema(),
        engine::DUPLICATE_PPM.schema(),
        engine::REORDER_PPM.schema(),
        engine::DISK_US.with_default(disk_us).schema(),
        engine::FIFO.schema(),
        engine::ZONES.schema(),
    ]
}

/// The type of a command argument.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum ArgumentKind {
    /// An integer.
    Number {
        /// The inclusive minimum.
        min: u64,
        /// The inclusive maximum.
        max: u64,
        /// The initial value in the UI.
        default: u64,
    },
    /// One of a fixed list of options. The first is the default.
    Choice(&'static [&'static str]),
    /// The id of any server.
    Server,
    /// The id of a server with this role.
    Role(u8),
}

/// One argument of a command.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Argument {
    /// The name used in error messages.
    pub name: &'static str,
    /// The display name.
    pub title: LocalizedText,
    /// The type and bounds.
    pub kind: ArgumentKind,
}

/// The nodes that accept a command.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum CommandTarget {
    /// Any client.
    Client,
    /// Any server.
    Server,
    /// A client of this role.
    ClientRole(u8),
    /// A server of this role.
    Role(u8),
    /// A joining server. The command follows an [`faultscope_sim::Action::Join`].
    JoiningServer,
}

impl CommandTarget {
    /// Returns whether the command targets clients.
    pub const fn is_client(self) -> bool {
        matches!(self, Self::Client | Self::ClientRole(_))
    }

    /// Returns whether an existing node with this role is a target. Without clients, their commands go to servers.
    pub fn includes(self, node: NodeId, role: u8, has_clients: bool) -> bool {
        match self {
            Self::Client => node.is_client() == has_clients,
            Self::Server => !node.is_client(),
            Self::ClientRole(own) | Self::Role(own) => own == role && node.is_client() == self.is_client(),
            Self::JoiningServer => false,
        }
    }
}

/// One command of a variant. A `command` block of a lab's `.i18n` file compiles to one of these constants.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct CommandSchema {
    /// The name used in run specs.
    pub name: &'static str,
    /// The display name.
    pub title: LocalizedText,
    /// The nodes that accept the command.
    pub target: CommandTarget,
    /// The arguments, in order.
    pub arguments: &'static [Argument],
    /// How many more times the last argument may be given.
    pub repeats: usize,
    /// The 0-based position among the catalogue's commands, some of which may share a name.
    pub index: usize,
}

/// A command that has been validated against its schema, which a lab's generated `command::parse` converts
/// to a typed value.
///
/// Arguments are accessed by zero-based index. Accessors panic if the schema has no such argument.
pub struct ParsedCommand {
    /// The schema's [`CommandSchema::index`].
    pub index: usize,
    name: &'static str,
    values: Vec<ArgumentValue>,
}

#[derive(Clone, Copy)]
enum ArgumentValue {
    Number(u64),
    Node(NodeId),
}

impl ParsedCommand {
    /// Parses one of `commands` from its name followed by its arguments.
    ///
    /// # Errors
    /// Returns [`ParseCommandError`] if a token is unknown, missing, extra or invalid.
    pub fn parse(commands: &[CommandSchema], words: &[&str]) -> Result<Self, ParseCommandError> {
        let invalid = |word: &str, expected: &str| ParseCommandError::Argument {
            word: word.to_owned(),
            expected: expected.to_owned(),
        };
        let (&name, words) = words.split_first().ok_or_else(|| invalid("", "command"))?;
        let Some(command) = commands.iter().find(|command| command.name == name) else {
            let mut known: Vec<_> = commands.iter().map(|command| command.name).collect();
            // A command is listed once per target.
            known.dedup();
            return Err(ParseCommandError::Unknown { word: name.to_owned(), known });
        };
        let repeated = command.arguments.last().into_iter().cycle().take(command.repeats);
        let mut arguments = command.arguments.iter().chain(repeated);
        let mut values = Vec::new();
        for word in words {
            let Argument { name, kind, .. } = arguments.next().ok_or_else(|| invalid(word, "."))?;
            values.push(
                kind.parse(word).ok_or_else(|| invalid(word, &format!("{name}: {}", kind.expected())))?,
            );
        }
        match command.arguments.get(values.len()) {
            Some(missing) => Err(invalid("", missing.name)),
            None => Ok(Self { index: command.index, name: command.name, values }),
        }
    }

    /// Returns a numeric argument, or the option index of a choice.
    pub fn number(&self, index: usize) -> u64 {
        match self.values.get(index) {
            Some(&ArgumentValue::Number(number)) => number,
            _ => panic!("argument {index} of {} is not a number", self.name),
        }
    }

    /// Returns a node argument.
    pub fn node(&self, index: usize) -> NodeId {
        match self.values.get(index) {
            Some(&ArgumentValue::Node(node)) => node,
            _ => panic!("argument {index} of {} is not a node", self.name),
        }
    }

    /// Returns the node arguments from `index` onwards.
    pub fn nodes_from(&self, index: usize) -> Vec<NodeId> {
        (index..self.values.len()).map(|index| self.node(index)).collect()
    }
}

impl ArgumentKind {
    /// Declares a number that is read as an unsigned integer of `bits` bits.
    ///
    /// # Panics
    /// If the bounds exceed the type or exclude the default. In a catalogue, this is a compile error.
    pub const fn number(bounds: RangeInclusive<u64>, default: u64, bits: u32) -> Self {
        let (min, max) = (*bounds.start(), *bounds.end());
        assert!(u64::BITS - max.leading_zeros() <= bits, "the argument's bounds exceed its type");
        assert!(min <= default && default <= max, "the default is outside the argument's bounds");
        Self::Number { min, max, default }
    }

    /// Describes the valid values in language-neutral form, such as `1..9` or `x | y`.
    pub fn expected(self) -> String {
        match self {
            Self::Number { min, max, .. } => format!("{min}..{max}"),
            Self::Choice(options) => options.join(" | "),
            Self::Server | Self::Role(_) => "n1, n2 …".to_owned(),
        }
    }

    fn parse(self, word: &str) -> Option<ArgumentValue> {
        Some(match self {
            Self::Number { min, max, .. } => {
                ArgumentValue::Number(parse_digits(word).filter(|number| (min..=max).contains(number))?)
            }
            Self::Choice(options) => {
                ArgumentValue::Number(options.iter().position(|option| *option == word)? as u64)
            }
            Self::Server | Self::Role(_) => ArgumentValue::Node(word.parse().ok()?),
        })
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    const NAME: LocalizedText = LocalizedText::new("Name", "名称");
    const STRINGS: SettingStrings = SettingStrings { key: "timeout_us", title: NAME, help: NAME };
    const TIMEOUT_US: SettingKey<(u64, u64)> =
        SettingKey::range(STRINGS, 1_000..=MAX_DURATION_US, (150_000, 300_000));

    #[test]
    fn setting_that_is_not_offered_reads_as_its_default() {
        let settings =
            Settings::defaults(&with_presets(vec![engine::ZONES.schema()], &[engine::ZONES.preset(3)]));
        assert_eq!((settings.read(engine::ZONES), settings.read_offered(engine::ZONES)), (3, Some(3)));
        assert_eq!(
            (settings.read(TIMEOUT_US), settings.read_offered(TIMEOUT_US)),
            ((150_000, 300_000), None)
        );
    }

    #[test]
    fn durations_accept_units_and_default_to_microseconds() {
        let timeout = TIMEOUT_US.schema();
        for text in ["150000-300000", "150ms-300ms", "150-300ms", "150000us-300ms"] {
            assert_eq!(timeout.parse(text), Some(SettingValue::Range(150_000, 300_000)), "{text}");
        }
        for text in ["150-300", "300ms-150ms", "150ms", "150ms-", "-300ms", "150ms-300", "a-b", ""] {
            assert_eq!(timeout.parse(text), None, "{text}");
        }
        let wait = SettingKey::<u64>::number(STRINGS, Unit::Micros, 1_000..=MAX_DURATION_US, 50_000).schema();
        assert_eq!((wait.parse("50ms"), wait.parse("50000")), (wait.parse("50000us"), wait.parse("50ms")));
        let loss = engine::LOSS_PPM.schema();
        assert_eq!((loss.parse("5%"), loss.parse("101%")), (Some(SettingValue::Number(50_000)), None));
    }

    #[test]
    fn suggests_missing_unit() {
        let timeout = TIMEOUT_US.schema();
        assert_eq!(timeout.suggestion("150-300").as_deref(), Some("150ms-300ms"));
        assert_eq!(timeout.suggestion("200").as_deref(), Some("200ms-200ms"));
        assert_eq!(timeout.suggestion("200ms").as_deref(), Some("200ms-200ms"));
        assert_eq!(timeout.suggestion("150000-300000"), None);
        assert_eq!(timeout.suggestion("soon"), None);
        let kind = SettingKind::Range { min: 0, max: 10_000_000, default: (1_000, 10_000) };
        let latency = Setting { kind, ..timeout };
        assert_eq!(
            latency.suggestion("1-10").as_deref(),
            Some("1ms-10ms"),
            "a valid but implausibly small value should get a suggestion"
        );
        assert_eq!((latency.suggestion("0-0"), latency.suggestion("500-500")), (None, None));
        assert!(
            timeout
                .expected_for("150-300", Lang::En)
                .ends_with(" µs); did you mean “timeout_us=150ms-300ms”?")
        );
        assert!(timeout.expected_for("150-300", Lang::Zh).starts_with("下限-上限"));
    }

    #[test]
    fn text_error_names_the_exceeded_limit() {
        let text = SettingKey::text(STRINGS, 2, TextForm::WORDS, "").schema();
        let long = "a".repeat(text_setting::MAX_WORD_LEN + 1);
        assert!(text.parse(&long[1..]).is_some());
        for (invalid, expected) in
            [(long.as_str(), "words of 1..60 letters, not 61"), ("a b c", "0..2 words, not 3")]
        {
            assert_eq!(
                (text.parse(invalid), text.expected_for(invalid, Lang::En).as_str()),
                (None, expected)
            );
        }
    }
}
