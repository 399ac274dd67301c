//! Parses and formats run specs, the textual form of a run.
//!
//! ```text
//! raft:basic;r1;s42;servers=5;@153200+1crash.n2;@400000restart.n2;t213;plog.lanes;f0123456789abcdef
//! ```
//!
//! A spec is a lab and a variant followed by semicolon-separated fields. No character needs escaping in a URL
//! fragment.
//!
//! | Field | Meaning |
//! |---|---|
//! | `r1` | The revision of the simulation rules and of this grammar. |
//! | `s42` | The seed. |
//! | `t213` | The cursor's step. |
//! | `plog.lanes` | The open panels, which are opaque to this crate. |
//! | `f…` | The fingerprint after loading the spec, as 16 hexadecimal digits. |
//! | `manual` | Manual scheduling. |
//! | `key=value` | A setting. Multiple words are joined by `+`. |
//! | `n1=oslo` | A node's name, encoded like the text of a setting. It does not affect the run. |
//! | `@153200+1crash.n2` | An action: time in µs, preceding steps at that time (omitted if 0), verb, arguments. |

use std::fmt::{self, Display};
use std::str::FromStr;

use faultscope_core::NodeId;

use crate::action::{Action, ActionTime, ScheduledAction, sort_by_time};

/// The revision of the simulation rules and grammar that this build supports.
pub const REVISION: u32 = 1;
/// The maximum length of a run spec, in bytes.
pub const MAX_SPEC_BYTES: usize = 256 * 1024;
/// The maximum number of actions in a run spec.
pub const MAX_ACTIONS: usize = 10_000;
/// The latest time of an action, in microseconds: ten days.
pub const MAX_TIME_US: u64 = 864_000_000_000;
/// The maximum number of panels in a run spec.
pub const MAX_PANELS: usize = 16;
/// The maximum number of settings in a run spec.
pub const MAX_SETTINGS: usize = 64;
const MAX_WORD_LEN: usize = 48;
/// The maximum number of words in a setting's value, which may be a short text.
const MAX_VALUE_WORDS: usize = 512;
const MAX_VALUE_WORD_LEN: usize = 256;
/// The maximum length of a value that consists of lists of numbers, such as `1.1.2_1`.
const MAX_LISTS_LEN: usize = 4_096;

/// A parsed run spec that has not been validated against a lab.
///
/// # Examples
///
/// ```
/// use faultscope_core::NodeId;
/// use faultscope_sim::{Action, RunSpec};
///
/// let text = "raft:basic;r1;s42;servers=5;@153200crash.n2";
/// let spec: RunSpec = text.parse()?;
/// assert_eq!(spec.seed, 42);
/// assert_eq!(spec.actions[0].action, Action::Crash { node: NodeId::server(2), keep: 0 });
/// assert_eq!(spec.to_string(), text);
/// # Ok::<(), faultscope_sim::ParseError>(())
/// ```
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct RunSpec {
    /// The lab's id.
    pub lab: String,
    /// The variant's id.
    pub variant: String,
    /// The seed of all randomness.
    pub seed: u64,
    /// Settings that differ from their defaults, in order.
    pub settings: Vec<(String, String)>,
    /// The names that an author gave to nodes, each encoded like the text of a setting.
    pub names: Vec<(NodeId, String)>,
    /// Whether scheduling is manual.
    pub manual: bool,
    /// The actions, sorted by time.
    pub actions: Vec<ScheduledAction>,
    /// The step number at which the cursor is placed.
    pub cursor: Option<u64>,
    /// The ids of the open panels, as defined by the web app.
    pub panels: Vec<String>,
    /// The fingerprint expected after loading the spec, recorded when the spec was written.
    pub fingerprint: Option<u64>,
}

/// An error from parsing a run spec.
#[derive(Clone, Debug, PartialEq, Eq, thiserror::Error)]
#[error("character {}: {kind}", .offset + 1)]
pub struct ParseError {
    /// The 0-based character offset of the offending field.
    pub offset: usize,
    /// The cause of the error.
    pub kind: ParseErrorKind,
}

/// The cause of a [`ParseError`].
#[derive(Clone, Debug, PartialEq, Eq, thiserror::Error)]
pub enum ParseErrorKind {
    /// The spec exceeds this many bytes.
    #[error("the run spec exceeds {0} bytes")]
    TooLong(usize),
    /// The spec has more than this many actions.
    #[error("more than {0} actions")]
    TooManyActions(usize),
    /// The spec has more than this many panels.
    #[error("more than {0} panels")]
    TooManyPanels(usize),
    /// The spec has more than this many settings.
    #[error("more than {0} settings")]
    TooManySettings(usize),
    /// The spec does not start with `lab:variant`.
    #[error("expected lab:variant")]
    MissingLab,
    /// The spec has this unsupported revision.
    #[error("unsupported revision {0}")]
    UnsupportedRevision(u32),
    /// A field is not recognised.
    #[error("unknown field “{0}”")]
    UnknownField(String),
    /// A field occurs twice.
    #[error("duplicate field “{0}”")]
    DuplicateField(String),
    /// A number was expected.
    #[error("invalid number “{0}”")]
    BadNumber(String),
    /// A time exceeds this limit, in microseconds.
    #[error("the time exceeds {0} µs")]
    TimeOutOfRange(u64),
    /// A verb is not recognised. Includes the valid verbs.
    #[error("unknown action “{0}”")]
    UnknownVerb(String, &'static [&'static str]),
    /// A node's name already has another meaning.
    #[error("reserved name “{0}”")]
    ReservedName(String),
    /// A word stands where a node should. Includes the names of nodes.
    #[error("unknown node “{0}”")]
    UnknownNode(String, Vec<String>),
    /// An action or field has invalid arguments. Includes the expected syntax.
    #[error("invalid arguments: expected {0}")]
    BadArguments(&'static str),
}

impl FromStr for RunSpec {
    type Err = ParseError;

    fn from_str(text: &str) -> Result<Self, ParseError> {
        Self::parse_with(text, &Action::parse)
    }
}

/// A function that parses an action without its time.
type ActionParser<'a> = &'a dyn Fn(&str) -> Result<Action, ParseErrorKind>;

impl RunSpec {
    /// Parses a spec with `parse_action` in place of [`Action::parse`].
    ///
    /// # Errors
    /// Returns the first invalid field.
    pub fn parse_with(text: &str, parse_action: ActionParser<'_>) -> Result<Self, ParseError> {
        if text.len() > MAX_SPEC_BYTES {
            return Err(ParseError { offset: 0, kind: ParseErrorKind::TooLong(MAX_SPEC_BYTES) });
        }
        let mut fields = split_fields(text);
        let mut spec = fields
            .next()
            .ok_or(ParseError { offset: 0, kind: ParseErrorKind::MissingLab })
            .and_then(parse_header)?;
        let mut seen = SeenFields::default();
        for (offset, field) in fields {
            parse_field(&mut spec, &mut seen, field, parse_action)
                .map_err(|kind| ParseError { offset, kind })?;
        }
        sort_by_time(&mut spec.actions);
        Ok(spec)
    }

    /// Creates a spec with seed 1, default settings and no actions.
    pub fn new(lab: &str, variant: &str) -> Self {
        Self {
            lab: lab.to_owned(),
            variant: variant.to_owned(),
            seed: 1,
            settings: Vec::new(),
            names: Vec::new(),
            manual: false,
            actions: Vec::new(),
            cursor: None,
            panels: Vec::new(),
            fingerprint: None,
        }
    }
}

#[derive(Default)]
struct SeenFields {
    revision: bool,
    seed: bool,
}

/// Splits a spec into fields with their character offsets.
fn split_fields(text: &str) -> impl Iterator<Item = (usize, &str)> {
    let mut offset = 0;
    text.split(';').map(move |field| {
        let start = offset;
        offset += field.chars().count() + 1;
        (start, field)
    })
}

fn parse_header((offset, field): (usize, &str)) -> Result<RunSpec, ParseError> {
    let no_lab = ParseError { offset, kind: ParseErrorKind::MissingLab };
    let (lab, variant) = field.split_once(':').ok_or_else(|| no_lab.clone())?;
    if !is_word(lab) || !is_word(variant) {
        return Err(no_lab);
    }
    Ok(RunSpec::new(lab, variant))
}

/// Returns whether `value` is one or more valid words joined by `+`.
fn is_setting_value(value: &str) -> bool {
    let is_valid = |(index, word)| index < MAX_VALUE_WORDS && is_word_within(word, MAX_VALUE_WORD_LEN);
    if (1..=MAX_LISTS_LEN).contains(&value.len())
        && value.bytes().all(|byte| byte.is_ascii_digit() || b"._".contains(&byte))
    {
        return true;
    }
    value.split('+').take(MAX_VALUE_WORDS + 1).enumerate().all(is_valid)
}

/// Returns whether `value` may have been typed by hand, such as `10,40`. Only the lab can say what its setting expects.
fn is_typed_value(value: &str) -> bool {
    value.len() <= MAX_VALUE_WORD_LEN
        && !value.contains(|ch: char| ch.is_control() || "\"#&'<=>\\`".contains(ch))
}

pub(crate) fn is_word(word: &str) -> bool {
    is_word_within(word, MAX_WORD_LEN)
}

fn is_word_within(word: &str, max_len: usize) -> bool {
    !word.is_empty()
        && word.len() <= max_len
        && word
            .bytes()
            .all(|byte| byte.is_ascii_lowercase() || byte.is_ascii_digit() || b"-_".contains(&byte))
}

fn parse_field(
    spec: &mut RunSpec,
    seen: &mut SeenFields,
    field: &str,
    parse_action: ActionParser<'_>,
) -> Result<(), ParseErrorKind> {
    let unknown = || ParseErrorKind::UnknownField(abbreviate(field));
    if let Some(rest) = field.strip_prefix('@') {
        if spec.actions.len() == MAX_ACTIONS {
            return Err(ParseErrorKind::TooManyActions(MAX_ACTIONS));
        }
        spec.actions.push(parse_scheduled_action(rest, parse_action)?);
        return Ok(());
    }
    if let Some((key, value)) = field.split_once('=') {
        if !is_word(key) {
            return Err(unknown());
        }
        if let Ok(node) = key.parse() {
            return add_name(spec, node, value);
        }
        if !is_setting_value(value) && !is_typed_value(value) {
            return Err(ParseErrorKind::BadArguments("KEY=WORD+WORD"));
        }
        if spec.settings.iter().any(|(existing, _)| existing == key) {
            return Err(ParseErrorKind::DuplicateField(key.to_owned()));
        }
        if spec.settings.len() == MAX_SETTINGS {
            return Err(ParseErrorKind::TooManySettings(MAX_SETTINGS));
        }
        spec.settings.push((key.to_owned(), value.to_owned()));
        return Ok(());
    }
    if field == "manual" {
        spec.manual = true;
        return Ok(());
    }
    let Some(digits) = field.get(1..).filter(|digits| !digits.is_empty()) else { return Err(unknown()) };
    let ensure_first = |was_seen: bool| {
        if was_seen { Err(ParseErrorKind::DuplicateField(abbreviate(field))) } else { Ok(true) }
    };
    match &field[..1] {
        "r" => {
            seen.revision = ensure_first(seen.revision)?;
            let revision: u32 = parse_number(digits)?;
            if revision == REVISION { Ok(()) } else { Err(ParseErrorKind::UnsupportedRevision(revision)) }
        }
        "s" => {
            seen.seed = ensure_first(seen.seed)?;
            spec.seed = parse_number(digits)?;
            Ok(())
        }
        "t" => {
            ensure_first(spec.cursor.is_some())?;
            spec.cursor = Some(parse_number(digits)?);
            Ok(())
        }
        "p" => {
            ensure_first(!spec.panels.is_empty())?;
            spec.panels = parse_panels(digits).ok_or_else(unknown)??;
            Ok(())
        }
        "f" => {
            ensure_first(spec.fingerprint.is_some())?;
            spec.fingerprint = Some(parse_fingerprint(digits)?);
            Ok(())
        }
        _ => Err(unknown()),
    }
}

/// Writes the capitals of a typed name as the escapes that a link has, so that `S1` becomes `_0053_1`.
fn escape_capitals(name: &str) -> String {
    let mut escaped = String::new();
    for run in name.as_bytes().chunk_by(|one, other| one.is_ascii_uppercase() == other.is_ascii_uppercase()) {
        if run.iter().all(u8::is_ascii_uppercase) {
            escaped.push('_');
            escaped.extend(run.iter().map(|byte| format!("{byte:04x}")));
            escaped.push('_');
        } else {
            escaped.push_str(&String::from_utf8_lossy(run));
        }
    }
    escaped
}

fn add_name(spec: &mut RunSpec, node: NodeId, name: &str) -> Result<(), ParseErrorKind> {
    let name = &if name.contains('_') { name.to_owned() } else { escape_capitals(name) };
    if spec.names.iter().any(|(named, _)| *named == node) {
        return Err(ParseErrorKind::DuplicateField(node.to_string()));
    }
    if spec.names.iter().any(|(_, other)| other == name) {
        return Err(ParseErrorKind::DuplicateField(abbreviate(name)));
    }
    if spec.names.len() == MAX_SETTINGS {
        return Err(ParseErrorKind::TooManySettings(MAX_SETTINGS));
    }
    if name.len() > MAX_VALUE_WORD_LEN || !is_setting_value(name) {
        return Err(ParseErrorKind::BadArguments("n1=Oslo, n1=short+name"));
    }
    spec.names.push((node, name.to_owned()));
    Ok(())
}

/// Parses dot-separated panel ids. Returns `None` if one is malformed.
fn parse_panels(text: &str) -> Option<Result<Vec<String>, ParseErrorKind>> {
    let words: Vec<String> = text.split('.').take(MAX_PANELS + 1).map(str::to_owned).collect();
    if words.len() > MAX_PANELS {
        return Some(Err(ParseErrorKind::TooManyPanels(MAX_PANELS)));
    }
    words.iter().all(|word| is_panel_id(word)).then_some(Ok(words))
}

/// Returns whether `word` is a valid panel id: 1 to 48 lower-case letters, digits, `-` or `_`.
pub fn is_panel_id(word: &str) -> bool {
    is_word(word)
}

/// Parses exactly 16 lower-case hexadecimal digits, so that equal runs have equal specs.
fn parse_fingerprint(digits: &str) -> Result<u64, ParseErrorKind> {
    let bad = || ParseErrorKind::BadNumber(abbreviate(digits));
    let is_hex = digits.bytes().all(|byte| byte.is_ascii_digit() || (b'a'..=b'f').contains(&byte));
    if digits.len() != 16 || !is_hex {
        return Err(bad());
    }
    u64::from_str_radix(digits, 16).map_err(|_| bad())
}

pub(crate) fn parse_number<T: FromStr>(digits: &str) -> Result<T, ParseErrorKind> {
    let bad = || ParseErrorKind::BadNumber(abbreviate(digits));
    let unsigned = digits.strip_prefix('-').unwrap_or(digits);
    if unsigned.is_empty() || !unsigned.bytes().all(|byte| byte.is_ascii_digit()) {
        return Err(bad());
    }
    digits.parse().map_err(|_| bad())
}

/// Truncates a token for use in an error message.
pub(crate) fn abbreviate(word: &str) -> String {
    const MAX_CHARS: usize = 24;
    if word.chars().count() <= MAX_CHARS {
        word.to_owned()
    } else {
        word.chars().take(MAX_CHARS).chain(['…']).collect()
    }
}

fn parse_scheduled_action(
    text: &str,
    parse_action: ActionParser<'_>,
) -> Result<ScheduledAction, ParseErrorKind> {
    let digits = text.bytes().take_while(u8::is_ascii_digit).count();
    let (time, rest) = text.split_at(digits);
    let at_us = parse_time_us(time)?;
    let (after_steps, rest) = match rest.strip_prefix('+') {
        None => (0, rest),
        Some(rest) => {
            let (count, rest) = rest.split_at(rest.bytes().take_while(u8::is_ascii_digit).count());
            (parse_number(count)?, rest)
        }
    };
    let action = parse_action(rest)?;
    Ok(ScheduledAction { time: ActionTime { at_us, after_steps }, action })
}

pub(crate) fn parse_time_us(digits: &str) -> Result<u64, ParseErrorKind> {
    let at_us: u64 = parse_number(digits)?;
    if at_us > MAX_TIME_US { Err(ParseErrorKind::TimeOutOfRange(MAX_TIME_US)) } else { Ok(at_us) }
}

impl Display for RunSpec {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "{}:{};r{REVISION};s{}", self.lab, self.variant, self.seed)?;
        if self.manual {
            f.write_str(";manual")?;
        }
        for (key, value) in &self.settings {
            write!(f, ";{key}={value}")?;
        }
        for (node, name) in &self.names {
            write!(f, ";{node}={name}")?;
        }
        for scheduled in &self.actions {
            write!(f, ";{scheduled}")?;
        }
        if let Some(step) = self.cursor {
            write!(f, ";t{step}")?;
        }
        if !self.panels.is_empty() {
            write!(f, ";p{}", self.panels.join("."))?;
        }
        match self.fingerprint {
            Some(fingerprint) => write!(f, ";f{fingerprint:016x}"),
            None => Ok(()),
        }
    }
}

impl Display for ScheduledAction {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "@{}", self.time.at_us)?;
        if self.time.after_steps > 0 {
            write!(f, "+{}", self.time.after_steps)?;
        }
        Display::fmt(&self.action, f)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn error(text: &str) -> ParseError {
        text.parse::<RunSpec>().expect_err(text)
    }

    #[test]
    fn errors_report_kind_and_offset() {
        assert_eq!(error(""), ParseError { offset: 0, kind: ParseErrorKind::MissingLab });
        assert_eq!(error("raft"), ParseError { offset: 0, kind: ParseErrorKind::MissingLab });
        assert_eq!(
            error("raft:basic;r9"),
            ParseError { offset: 11, kind: ParseErrorKind::UnsupportedRevision(9) }
        );
        assert_eq!(error("raft:basic;s-1").offset, 11);
        assert_eq!(error("raft:basic;s1;x").offset, 14);
        assert_eq!(error("raft:basic;s1;s2").kind, ParseErrorKind::DuplicateField("s2".into()));
        assert!(
            matches!(error("raft:basic;@5crush.n1").kind, ParseErrorKind::UnknownVerb(word, _) if word == "crush")
        );
        assert!(matches!(error("raft:basic;@5crash.n0").kind, ParseErrorKind::BadArguments(_)));
        assert!(matches!(error("raft:basic;@-5crash.n1").kind, ParseErrorKind::BadNumber(_)));
        assert!(matches!(
            error("raft:basic;@99999999999999crash.n1").kind,
            ParseErrorKind::TimeOutOfRange(_)
        ));
        assert!(matches!(error("raft:basic;@5cut.n1.n1").kind, ParseErrorKind::BadArguments(_)));
        assert_eq!(error("raft:basic;t5;t5").kind, ParseErrorKind::DuplicateField("t5".into()));
        assert_eq!(error("raft:basic;plog;planes").kind, ParseErrorKind::DuplicateField("planes".into()));
        assert_eq!(error("raft:basic;pLog").kind, ParseErrorKind::UnknownField("pLog".into()));
        assert_eq!(error("raft:basic;plog..x").kind, ParseErrorKind::UnknownField("plog..x".into()));
        let panels = format!("raft:basic;p{}", ["a"; MAX_PANELS + 1].join("."));
        assert_eq!(error(&panels).kind, ParseErrorKind::TooManyPanels(MAX_PANELS));
        let settings: String = (0..=MAX_SETTINGS).map(|index| format!(";k{index}=1")).collect();
        assert_eq!(
            error(&format!("raft:basic{settings}")).kind,
            ParseErrorKind::TooManySettings(MAX_SETTINGS)
        );
        assert_eq!(error("raft:basic;ln1.500.250").offset, 11);
        for bad in ["f", "fabc", "f0123456789ABCDEF", "f+123456789abcdef", "f0123456789abcdef0"] {
            assert_eq!(error(&format!("raft:basic;{bad}")).offset, 11, "{bad}");
        }
        assert!(matches!(error("é:basic").kind, ParseErrorKind::MissingLab));
        assert!(matches!(error("raft:basic;é").kind, ParseErrorKind::UnknownField(_)));
        assert!(matches!(error(&"x".repeat(MAX_SPEC_BYTES + 1)).kind, ParseErrorKind::TooLong(_)));
        let many = format!("raft:basic{}", ";@1heal".repeat(MAX_ACTIONS + 1));
        assert!(matches!(error(&many).kind, ParseErrorKind::TooManyActions(_)));
    }
}
