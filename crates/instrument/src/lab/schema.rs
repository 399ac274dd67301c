//! Schemas of settings and commands: the page makes its controls from them, the command line its flags, and links
//! are checked against them.

use faultscope_protocol::ordered::Map;
use std::borrow::Cow;
use std::fmt::{self, Display};
use std::ops::{Range, RangeInclusive};

use faultscope_protocol::{NodeId, Protocol, Without};
use faultscope_sim::{BadCommand, Load, MakeCommand};

use crate::lab::passage;
use crate::lab::units::duration_us;
use crate::lab::words::Text;

/// In what a number is measured.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Unit {
    /// Nothing: a count.
    Count,
    /// Microseconds; shown in milliseconds where that reads better.
    Micros,
    /// Parts in a million; shown in per cent.
    Ppm,
}

/// What values a setting takes.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum SettingKind {
    /// A number.
    Number {
        /// The least.
        min: u64,
        /// The most.
        max: u64,
        /// What it is if nothing else is said.
        default: u64,
    },
    /// A range of numbers, half open, written `low-high`.
    Range {
        /// The least.
        min: u64,
        /// The most.
        max: u64,
        /// What it is if nothing else is said.
        default: (u64, u64),
    },
    /// One of some words.
    Choice {
        /// The words; the first is the default.
        options: &'static [(&'static str, Text)],
    },
    /// The rules of the protocol that are left out, by their ids; none if nothing else is said.
    Rules {
        /// Those that can be.
        ids: &'static [&'static str],
    },
    /// A short text, as [`passage`] has it.
    Passage {
        /// The most words.
        most: u64,
        /// What it is if nothing else is said.
        default: &'static str,
    },
}

impl SettingKind {
    /// The rules that can be left out, by their ids; none for another kind.
    pub const fn rules(self) -> &'static [&'static str] {
        if let Self::Rules { ids } = self { ids } else { &[] }
    }
}

/// The key of the setting that leaves rules out.
pub const WITHOUT: &str = "without";

/// The setting that leaves rules out: those that demand or forbid something, in the machine's order.
pub const fn without(ids: &'static [&'static str]) -> Setting {
    Setting {
        key: WITHOUT,
        title: Text::new("Rules left out", "去掉的规则"),
        help: Text::new(
            "What these rules of the protocol demand, nobody does: to see what each is for.",
            "没有节点遵守这些规则，由此可以看出每条规则的用处。",
        ),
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
    /// What it is called on screen.
    pub title: Text,
    /// One sentence on what it does.
    pub help: Text,
    /// In what it is measured.
    pub unit: Unit,
    /// What values it takes.
    pub kind: SettingKind,
    /// What it is in this variant if nothing else is said, where the kind says something else.
    pub preset: Option<SettingValue>,
    /// The key of a number that it may not exceed, such as that of replicas for a quorum.
    pub limit: Option<&'static str>,
}

/// What a lab's file of words says of a setting.
#[derive(Clone, Copy, Debug)]
pub struct SettingWords {
    /// The key in links and flags.
    pub key: &'static str,
    /// What it is called on screen.
    pub title: Text,
    /// One sentence on what it does.
    pub help: Text,
    /// What it may be, if it is a choice; the first is the default.
    pub options: &'static [(&'static str, Text)],
}

impl SettingWords {
    const fn of(self, unit: Unit, kind: SettingKind) -> Setting {
        Setting { key: self.key, title: self.title, help: self.help, unit, kind, preset: None, limit: None }
    }

    /// A setting that counts something.
    pub const fn number(self, within: RangeInclusive<u64>, default: u64) -> Setting {
        self.of(Unit::Count, SettingKind::Number { min: *within.start(), max: *within.end(), default })
    }

    /// A setting that is a share, in parts of a million.
    pub const fn ppm(self, within: RangeInclusive<u64>, default: u64) -> Setting {
        self.of(Unit::Ppm, SettingKind::Number { min: *within.start(), max: *within.end(), default })
    }

    /// A setting that is a duration from a millisecond to ten seconds, in microseconds.
    pub const fn micros(self, default: u64) -> Setting {
        self.of(Unit::Micros, SettingKind::Number { min: 1_000, max: 10_000_000, default })
    }

    /// A setting that is a range of such durations.
    pub const fn range(self, default: (u64, u64)) -> Setting {
        self.of(Unit::Micros, SettingKind::Range { min: 1_000, max: 10_000_000, default })
    }

    /// A setting that is one of some words.
    pub const fn choice(self) -> Setting {
        self.of(Unit::Count, SettingKind::Choice { options: self.options })
    }

    /// A setting that is a short text.
    pub const fn passage(self, most: u64, default: &'static str) -> Setting {
        self.of(Unit::Count, SettingKind::Passage { most, default })
    }
}

/// A setting that counts something, `(least, most, default)`.
pub const fn number(
    key: &'static str,
    title: Text,
    help: Text,
    (min, max, default): (u64, u64, u64),
) -> Setting {
    Setting {
        preset: None,
        limit: None,
        key,
        title,
        help,
        unit: Unit::Count,
        kind: SettingKind::Number { min, max, default },
    }
}

/// A setting that is a duration from a millisecond to ten seconds, in microseconds.
pub const fn micros(key: &'static str, title: Text, help: Text, default: u64) -> Setting {
    let kind = SettingKind::Number { min: 1_000, max: 10_000_000, default };
    Setting { preset: None, limit: None, key, title, help, unit: Unit::Micros, kind }
}

/// A setting that is a range of such durations.
pub const fn range(key: &'static str, title: Text, help: Text, default: (u64, u64)) -> Setting {
    let kind = SettingKind::Range { min: 1_000, max: 10_000_000, default };
    Setting { preset: None, limit: None, key, title, help, unit: Unit::Micros, kind }
}

/// A setting that is one of some words; the first is the default.
pub const fn choice(
    key: &'static str,
    title: Text,
    help: Text,
    options: &'static [(&'static str, Text)],
) -> Setting {
    Setting {
        preset: None,
        limit: None,
        key,
        title,
        help,
        unit: Unit::Count,
        kind: SettingKind::Choice { options },
    }
}

/// The value of a setting.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum SettingValue {
    /// A number.
    Number(u64),
    /// A range, half open.
    Range(u64, u64),
    /// The place of a choice among its options.
    Choice(usize, &'static str),
    /// The rules that are left out, a bit for each place among these ids.
    Rules(u64, &'static [&'static str]),
    /// A short text: words in small letters, line by line.
    Passage(&'static str),
}

impl SettingValue {
    /// The rules that are left out, by their ids.
    pub fn rules(self) -> impl Iterator<Item = &'static str> {
        let (bits, ids) = if let Self::Rules(bits, ids) = self { (bits, ids) } else { (0, &[][..]) };
        ids.iter().enumerate().filter(move |(place, _)| bits >> place & 1 == 1).map(|(_, id)| *id)
    }
}

impl Display for SettingValue {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Self::Number(number) => write!(f, "{number}"),
            Self::Range(low, high) => write!(f, "{low}-{high}"),
            Self::Choice(_, word) => f.write_str(word),
            Self::Rules(0, _) => f.write_str(NO_RULE),
            Self::Rules(..) => f.write_str(&self.rules().collect::<Vec<_>>().join("+")),
            Self::Passage(text) => f.write_str(&passage::spelled(text)),
        }
    }
}

impl Setting {
    /// The same with other bounds.
    pub const fn within(mut self, within: RangeInclusive<u64>) -> Self {
        if let SettingKind::Number { min, max, .. } | SettingKind::Range { min, max, .. } = &mut self.kind {
            (*min, *max) = (*within.start(), *within.end());
        }
        self
    }

    /// The same, and never more than another setting of the variant, which stands before it.
    pub const fn at_most(mut self, limit: &'static str) -> Self {
        self.limit = Some(limit);
        self
    }

    /// What it is if nothing else is said.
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
            SettingKind::Passage { default, .. } => SettingValue::Passage(default),
        }
    }

    /// A value from its text; none where it does not fit. A bare number is in the setting's unit; a time may have one of
    /// its own, and a share its `%`. The default of a range always fits: it may lie outside, and mean all or none.
    pub fn read(&self, text: &str) -> Option<SettingValue> {
        match self.kind {
            SettingKind::Number { min, max, .. } => {
                self.number(text).filter(|value| (min..=max).contains(value)).map(SettingValue::Number)
            }
            SettingKind::Range { min, max, .. } => {
                let (low, high) = text.split_once('-')?;
                let (low, high) = (self.number(&with_unit_of(low, high))?, self.number(high)?);
                let value = SettingValue::Range(low, high);
                let fits = min <= low && low <= high && high <= max;
                (fits || value == self.default_value()).then_some(value)
            }
            SettingKind::Choice { options } => {
                let place = options.iter().position(|(word, _)| *word == text)?;
                Some(SettingValue::Choice(place, options[place].0))
            }
            SettingKind::Rules { ids } => {
                let words = text.split('+').filter(|_| text != NO_RULE);
                let bits = words.map(|word| ids.iter().position(|id| *id == word).map(|place| 1 << place));
                let bits = bits.collect::<Option<Vec<u64>>>()?;
                Some(SettingValue::Rules(bits.into_iter().fold(0, |all, bit| all | bit), ids))
            }
            SettingKind::Passage { most, .. } => {
                let passage = passage::read(text);
                let fits = passage::words(&passage) as u64 <= most
                    && passage::longest(&passage) <= passage::WORD_MAX;
                fits.then(|| SettingValue::Passage(passage::keep(passage)))
            }
        }
    }

    fn number(&self, text: &str) -> Option<u64> {
        match self.unit {
            Unit::Micros => duration_us(text),
            Unit::Ppm if text.ends_with('%') => whole(text.trim_end_matches('%'))?.checked_mul(10_000),
            Unit::Count | Unit::Ppm => whole(text),
        }
    }

    /// What was probably meant by a text that does not fit, or that is far from what is usual: bare numbers are
    /// microseconds, and people think in milliseconds.
    pub fn meant(&self, text: &str) -> Option<String> {
        if self.unit != Unit::Micros || text.bytes().all(|byte| matches!(byte, b'0' | b'-')) {
            return None;
        }
        let parts: Vec<&str> = text.split('-').collect();
        let is_bare = parts.iter().all(|part| whole(part).is_some());
        let is_range = matches!(self.kind, SettingKind::Range { .. });
        let parts = if is_range && parts.len() == 1 { vec![parts[0]; 2] } else { parts };
        let meant =
            |unit: &str| parts.iter().map(|part| format!("{part}{unit}")).collect::<Vec<_>>().join("-");
        let units: &[&str] = if is_bare { &["ms", "s"] } else { &[""] };
        let meant = units.iter().map(|unit| meant(unit)).find(|meant| self.read(meant).is_some())?;
        let is_usual = |value: SettingValue| match (value, self.default_value()) {
            (SettingValue::Number(value), SettingValue::Number(usual))
            | (SettingValue::Range(_, value), SettingValue::Range(_, usual)) => value >= usual / 100,
            _ => true,
        };
        if self.read(text).is_some_and(is_usual) { None } else { Some(meant) }
    }

    /// What is expected in place of a text that does not fit: with what was probably meant.
    pub fn expected_for(&self, text: &str) -> String {
        let expected = self.expected();
        if let SettingKind::Passage { most, .. } = self.kind {
            let passage = passage::read(text);
            let (words, longest) = (passage::words(&passage), passage::longest(&passage));
            return match words as u64 <= most {
                true => format!("words of 1..{} letters, not {longest}", passage::WORD_MAX),
                false => format!("{expected}, not {words}"),
            };
        }
        match self.meant(text) {
            Some(meant) => format!("{expected}, {}={meant}?", self.key),
            None => expected,
        }
    }

    /// What is expected, in a form that reads in every language: `1..9`, `0-1000..`.
    pub fn expected(&self) -> String {
        let unit = match self.unit {
            Unit::Count => "",
            Unit::Micros => " µs",
            Unit::Ppm => " ppm",
        };
        match self.kind {
            SettingKind::Number { min, max, .. } => format!("{min}..{max}{unit}"),
            SettingKind::Range { min, max, .. } => format!("LOW-HIGH ({min}..{max}{unit})"),
            SettingKind::Choice { options } => {
                options.iter().map(|(word, _)| *word).collect::<Vec<_>>().join(" | ")
            }
            SettingKind::Rules { ids } => format!("{NO_RULE} | {}", ids.join(" + ")),
            SettingKind::Passage { most, .. } => format!("0..{most} words"),
        }
    }
}

fn whole(digits: &str) -> Option<u64> {
    if digits.bytes().all(|byte| byte.is_ascii_digit()) { digits.parse().ok() } else { None }
}

/// The low end of a range with the unit of its high end where it has none: `150-300ms`.
fn with_unit_of<'a>(low: &'a str, high: &str) -> Cow<'a, str> {
    let unit = high.trim_start_matches(|letter: char| letter.is_ascii_digit());
    if whole(low).is_some() && !unit.is_empty() { format!("{low}{unit}").into() } else { low.into() }
}

/// How it is written that no rule is left out.
const NO_RULE: &str = "none";

/// A schema with other defaults: `key=value;key=value`.
///
/// # Panics
/// If the preset names no setting, or a value does not fit: a mistake in the lab, found by the generic tests.
pub fn preset(mut schema: Vec<Setting>, preset: &str) -> Vec<Setting> {
    for (key, value) in preset.split(';').filter_map(|pair| pair.split_once('=')) {
        let setting = schema.iter_mut().find(|setting| setting.key == key);
        let setting = setting.unwrap_or_else(|| panic!("there is no setting {key:?} to preset"));
        let read = setting.read(value).unwrap_or_else(|| panic!("{key} cannot be {value:?}"));
        setting.preset = Some(read);
    }
    schema
}

/// The values of all settings of a run.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Settings(Map<&'static str, SettingValue>);

impl Settings {
    /// All defaults.
    pub fn defaults(schema: &[Setting]) -> Self {
        Self(schema.iter().map(|setting| (setting.key, setting.default_value())).collect())
    }

    /// Puts a value in place.
    pub fn set(&mut self, key: &'static str, value: SettingValue) {
        self.0.insert(key, value);
    }

    /// The value of a setting.
    pub fn get(&self, key: &str) -> Option<SettingValue> {
        self.0.get(key).copied()
    }

    /// A number.
    ///
    /// # Panics
    /// If the variant's schema has no number of this name: a mistake in the lab, found by the generic tests.
    pub fn number(&self, key: &str) -> u64 {
        match self.get(key) {
            Some(SettingValue::Number(number)) => number,
            other => panic!("the schema has no number {key:?}: {other:?}"),
        }
    }

    /// A range, half open.
    ///
    /// # Panics
    /// If the variant's schema has no range of this name: a mistake in the lab, found by the generic tests.
    pub fn range(&self, key: &str) -> (u64, u64) {
        match self.get(key) {
            Some(SettingValue::Range(low, high)) => (low, high),
            other => panic!("the schema has no range {key:?}: {other:?}"),
        }
    }

    /// Clients that ask from within `start_us` on, so many times each, and think for `think_us` in between.
    ///
    /// # Panics
    /// If the variant's schema has no range `think_us`: a mistake in the lab, found by the generic tests.
    pub fn load<P: Protocol>(&self, start_us: Range<u64>, count: u64, make: MakeCommand<P>) -> Load<P> {
        let (low_us, high_us) = self.range("think_us");
        Load { start_us, think_us: low_us..high_us, count, make }
    }

    /// The longest duration among them, in microseconds: no timeout, lease or session of the run is longer.
    pub fn longest_us(&self, schema: &[Setting]) -> u64 {
        let durations = schema.iter().filter(|setting| setting.unit == Unit::Micros);
        let longest = durations.filter_map(|setting| match self.get(setting.key)? {
            SettingValue::Number(us) | SettingValue::Range(_, us) => Some(us),
            SettingValue::Choice(..) | SettingValue::Rules(..) | SettingValue::Passage(_) => None,
        });
        longest.max().unwrap_or(0)
    }

    /// How long a round may take, in microseconds: a message and its answer, a forced write before each.
    pub fn round_us(&self) -> u64 {
        self.range("latency_us").1.saturating_add(self.range("disk_us").1).saturating_mul(2)
    }

    /// The rules that are left out, by their ids.
    pub fn left_out(&self) -> impl Iterator<Item = &'static str> {
        self.get(WITHOUT).into_iter().flat_map(SettingValue::rules)
    }

    /// The rules that are left out, for the machine.
    pub fn without(&self) -> Without {
        if let Some(SettingValue::Rules(bits, _)) = self.get(WITHOUT) { Without(bits) } else { Without(0) }
    }

    /// The word of a choice.
    ///
    /// # Panics
    /// If the variant's schema has no choice of this name: a mistake in the lab, found by the generic tests.
    pub fn choice(&self, key: &str) -> &'static str {
        match self.get(key) {
            Some(SettingValue::Choice(_, word)) => word,
            other => panic!("the schema has no choice {key:?}: {other:?}"),
        }
    }

    /// A short text: words in small letters, line by line.
    ///
    /// # Panics
    /// If the variant's schema has no text of this name: a mistake in the lab, found by the generic tests.
    pub fn passage(&self, key: &str) -> &'static str {
        match self.get(key) {
            Some(SettingValue::Passage(text)) => text,
            other => panic!("the schema has no text {key:?}: {other:?}"),
        }
    }
}

/// The most racks or sites that the engine divides nodes into.
pub const ZONES_MAX: u64 = 9;

/// What every world has: the network's and the disks' settings, with a variant's own defaults.
pub fn engine_settings(latency_us: (u64, u64), disk_us: (u64, u64)) -> [Setting; 8] {
    [
        Setting {
            preset: None,
            limit: None,
            key: "latency_us",
            title: Text::new("One-way latency", "单向延迟"),
            help: Text::new(
                "How long a message travels, drawn anew for each.",
                "每条消息的传输时间，逐条随机抽取。",
            ),
            unit: Unit::Micros,
            kind: SettingKind::Range { min: 0, max: 10_000_000, default: latency_us },
        },
        Setting {
            preset: None,
            limit: None,
            key: "latency_shape",
            title: Text::new("Spread of latency", "延迟分布"),
            help: Text::new(
                "How the draws are spread: over the range, or from its start with a mean at its end.",
                "延迟如何分布：在区间内均匀，或以区间起点为下限、终点为均值。",
            ),
            unit: Unit::Count,
            kind: SettingKind::Choice {
                options: const {
                    &[
                        ("uniform", Text::new("uniform", "均匀")),
                        ("exponential", Text::new("exponential", "指数")),
                        ("heavy", Text::new("heavy tail", "重尾")),
                    ]
                },
            },
        },
        Setting {
            preset: None,
            limit: None,
            key: "loss_ppm",
            title: Text::new("Loss", "丢包率"),
            help: Text::new("The chance that a message is lost on its way.", "消息在途中丢失的概率。"),
            unit: Unit::Ppm,
            kind: SettingKind::Number { min: 0, max: 1_000_000, default: 0 },
        },
        Setting {
            preset: None,
            limit: None,
            key: "duplicate_ppm",
            title: Text::new("Duplication", "重复率"),
            help: Text::new("The chance that a message arrives twice.", "消息到达两次的概率。"),
            unit: Unit::Ppm,
            kind: SettingKind::Number { min: 0, max: 1_000_000, default: 0 },
        },
        Setting {
            preset: None,
            limit: None,
            key: "reorder_ppm",
            title: Text::new("Reordering", "乱序率"),
            help: Text::new(
                "The chance that a message falls behind, so that later ones overtake it.",
                "消息落后、被后发消息超越的概率。",
            ),
            unit: Unit::Ppm,
            kind: SettingKind::Number { min: 0, max: 1_000_000, default: 0 },
        },
        Setting {
            preset: None,
            limit: None,
            key: "disk_us",
            title: Text::new("Forced disk write", "强制写盘耗时"),
            help: Text::new(
                "How long a forced write takes; what must not be said before it is safe waits that long.",
                "强制写盘所需时间；落盘之前不能说出口的消息会一直等待。",
            ),
            unit: Unit::Micros,
            kind: SettingKind::Range { min: 0, max: 10_000_000, default: disk_us },
        },
        Setting {
            preset: None,
            limit: None,
            key: "fifo",
            title: Text::new("Order on a link", "链路顺序"),
            help: Text::new(
                "Whether messages on one link may overtake each other.",
                "同一链路上的消息能否互相超车。",
            ),
            unit: Unit::Count,
            kind: SettingKind::Choice {
                options: const {
                    &[
                        ("free", Text::new("may overtake", "可乱序")),
                        ("kept", Text::new("first in, first out", "先进先出")),
                    ]
                },
            },
        },
        Setting {
            preset: None,
            limit: None,
            key: "zones",
            title: Text::new("Zones", "可用区数"),
            help: Text::new(
                "Into how many racks or sites the nodes are divided; a fault can strike a whole one.",
                "节点分布在几个机架或机房；故障可以整体打击其中一个。",
            ),
            unit: Unit::Count,
            kind: SettingKind::Number { min: 1, max: ZONES_MAX, default: 1 },
        },
    ]
}

/// What a lab's file of words says of a command, or of an argument.
#[derive(Clone, Copy, Debug)]
pub struct Titled {
    /// Its word in run texts.
    pub name: &'static str,
    /// What it is called on screen.
    pub title: Text,
}

impl Titled {
    /// A command.
    pub const fn taken_by(self, taker: Taker, arguments: &'static [Argument]) -> CommandSchema {
        CommandSchema { name: self.name, title: self.title, taker, arguments }
    }

    /// An argument.
    pub const fn of(self, kind: ArgumentKind) -> Argument {
        Argument { name: self.name, title: self.title, kind }
    }
}

/// What an argument of a command is.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum ArgumentKind {
    /// A number.
    Number {
        /// The least.
        min: u64,
        /// The most.
        max: u64,
        /// What the page offers first.
        default: u64,
    },
    /// One of some words; the first is offered first.
    Choice(&'static [&'static str]),
    /// A server.
    Server,
    /// A server of this role.
    Role(u8),
}

/// One argument of a command.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Argument {
    /// Its name.
    pub name: &'static str,
    /// What it is called on screen.
    pub title: Text,
    /// What it may be.
    pub kind: ArgumentKind,
}

/// Which nodes take a command.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Taker {
    /// Any client.
    Client,
    /// Any server.
    Server,
    /// A client of this role.
    ClientRole(u8),
    /// A server of this role.
    Role(u8),
    /// A server that the engine boots first: the command follows an [`faultscope_sim::Action::Join`].
    Newcomer,
}

impl Taker {
    /// Whether clients take it.
    pub const fn is_client(self) -> bool {
        matches!(self, Self::Client | Self::ClientRole(_))
    }
}

/// One command of a variant.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct CommandSchema {
    /// Its word in run texts.
    pub name: &'static str,
    /// What it is called on screen.
    pub title: Text,
    /// Who takes it.
    pub taker: Taker,
    /// Its arguments, in order.
    pub arguments: &'static [Argument],
}

/// A command that fits its schema: names, bounds and refusals are the schema's, and a lab only says what it means.
///
/// An argument is asked for by its place, from 0. Asking for one that the schema does not have panics: a mistake in the
/// lab, found by the generic tests.
pub struct Given {
    /// Its word in run texts.
    pub name: &'static str,
    values: Vec<ArgumentValue>,
}

#[derive(Clone, Copy)]
enum ArgumentValue {
    Number(u64),
    Node(NodeId),
}

impl Given {
    /// Reads one of these commands from its words: its name, then its arguments.
    ///
    /// # Errors
    /// [`BadCommand`] names the word that is unknown, missing, one too many or not of its kind.
    pub fn read(commands: &[CommandSchema], words: &[&str]) -> Result<Self, BadCommand> {
        Self::read_repeated(commands, words, 0)
    }

    /// As [`Given::read`], where the last argument may stand up to `repeats` times more.
    ///
    /// # Errors
    /// As [`Given::read`].
    pub fn read_repeated(
        commands: &[CommandSchema],
        words: &[&str],
        repeats: usize,
    ) -> Result<Self, BadCommand> {
        let refused = |word: &str, expected: &str| BadCommand::Argument {
            word: word.to_owned(),
            expected: expected.to_owned(),
        };
        let (&name, words) = words.split_first().ok_or_else(|| refused("", "command"))?;
        let Some(command) = commands.iter().find(|command| command.name == name) else {
            let mut known: Vec<_> = commands.iter().map(|command| command.name).collect();
            // A command stands once for each who takes it.
            known.dedup();
            return Err(BadCommand::Unknown { word: name.to_owned(), known });
        };
        let repeated = command.arguments.last().into_iter().cycle().take(repeats);
        let mut arguments = command.arguments.iter().chain(repeated);
        let mut values = Vec::new();
        for word in words {
            let Argument { name, kind, .. } = arguments.next().ok_or_else(|| refused(word, "."))?;
            values
                .push(kind.read(word).ok_or_else(|| refused(word, &format!("{name}: {}", kind.expected())))?);
        }
        match command.arguments.get(values.len()) {
            Some(missing) => Err(refused("", missing.name)),
            None => Ok(Self { name: command.name, values }),
        }
    }

    /// A number, or the place of a choice among its words.
    pub fn number(&self, place: usize) -> u64 {
        match self.values.get(place) {
            Some(&ArgumentValue::Number(number)) => number,
            _ => panic!("argument {place} of {} is no number", self.name),
        }
    }

    /// A node.
    pub fn node(&self, place: usize) -> NodeId {
        match self.values.get(place) {
            Some(&ArgumentValue::Node(node)) => node,
            _ => panic!("argument {place} of {} is no node", self.name),
        }
    }

    /// The nodes from a place to the end.
    pub fn nodes_from(&self, place: usize) -> Vec<NodeId> {
        (place..self.values.len()).map(|place| self.node(place)).collect()
    }
}

impl ArgumentKind {
    /// What is expected, in a form that reads in every language: `1..9`, `x | y`.
    pub fn expected(self) -> String {
        match self {
            Self::Number { min, max, .. } => format!("{min}..{max}"),
            Self::Choice(options) => options.join(" | "),
            Self::Server | Self::Role(_) => "n1, n2 …".to_owned(),
        }
    }

    fn read(self, word: &str) -> Option<ArgumentValue> {
        Some(match self {
            Self::Number { min, max, .. } => {
                ArgumentValue::Number(whole(word).filter(|number| (min..=max).contains(number))?)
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

    const NAME: Text = Text::new("Name", "名称");

    #[test]
    fn a_time_may_have_its_unit_and_a_bare_number_is_in_microseconds() {
        let timeout = range("timeout_us", NAME, NAME, (150_000, 300_000));
        for text in ["150000-300000", "150ms-300ms", "150-300ms", "150000us-300ms"] {
            assert_eq!(timeout.read(text), Some(SettingValue::Range(150_000, 300_000)), "{text}");
        }
        for text in ["150-300", "300ms-150ms", "150ms", "150ms-", "-300ms", "150ms-300", "a-b", ""] {
            assert_eq!(timeout.read(text), None, "{text}");
        }
        let wait = micros("wait_us", NAME, NAME, 50_000);
        assert_eq!((wait.read("50ms"), wait.read("50000")), (wait.read("50000us"), wait.read("50ms")));
        let loss = Setting { unit: Unit::Ppm, ..number("loss_ppm", NAME, NAME, (0, 1_000_000, 0)) };
        assert_eq!((loss.read("5%"), loss.read("101%")), (Some(SettingValue::Number(50_000)), None));
    }

    #[test]
    fn what_was_meant_by_a_number_without_its_unit_is_told() {
        let timeout = range("timeout_us", NAME, NAME, (150_000, 300_000));
        assert_eq!(timeout.meant("150-300").as_deref(), Some("150ms-300ms"));
        assert_eq!(timeout.meant("200").as_deref(), Some("200ms-200ms"));
        assert_eq!(timeout.meant("200ms").as_deref(), Some("200ms-200ms"));
        assert_eq!(timeout.meant("150000-300000"), None);
        assert_eq!(timeout.meant("soon"), None);
        let kind = SettingKind::Range { min: 0, max: 10_000_000, default: (1_000, 10_000) };
        let latency = Setting { kind, ..timeout };
        assert_eq!(
            latency.meant("1-10").as_deref(),
            Some("1ms-10ms"),
            "it fits, and is far from what is usual"
        );
        assert_eq!((latency.meant("0-0"), latency.meant("500-500")), (None, None));
        assert!(timeout.expected_for("150-300").ends_with(" µs), timeout_us=150ms-300ms?"));
    }

    #[test]
    fn a_passage_is_refused_by_the_bound_that_it_exceeds() {
        let text = Setting {
            kind: SettingKind::Passage { most: 2, default: "" },
            ..number("text", NAME, NAME, (0, 0, 0))
        };
        let long = "a".repeat(passage::WORD_MAX + 1);
        assert!(text.read(&long[1..]).is_some());
        for (refused, expected) in
            [(long.as_str(), "words of 1..60 letters, not 61"), ("a b c", "0..2 words, not 3")]
        {
            assert_eq!((text.read(refused), text.expected_for(refused).as_str()), (None, expected));
        }
    }
}
