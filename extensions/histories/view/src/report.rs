//! Localised descriptions of verdicts and errors.

use faultscope_history::{
    Assumption, Call, CompletionStatus, History, Operation, ReadError, ReadErrorKind, Value, Verdict,
    Violation,
};
use faultscope_lab::i18n::{Lang, LocalizedText, fill};

use crate::strings;

/// The maximum number of characters of a value in a bar's label.
const LABEL_CHARS: usize = 16;
/// The maximum number of characters of a value in a sentence.
const SENTENCE_CHARS: usize = 48;
/// The number of characters shown as context before the point at which the strings in a sentence differ.
const CONTEXT_CHARS: usize = 12;
/// The maximum number of values or keys listed in a sentence.
pub(crate) const MAX_LISTED: usize = 12;

/// The origin of a history, which determines how its locations are written.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Origin {
    /// A file: locations are lines.
    File,
    /// A run: locations are steps.
    Run,
}

/// A history with its verdict, ready to be explained and drawn.
#[derive(Debug, PartialEq, Eq)]
pub struct Report {
    pub(crate) history: History,
    pub(crate) verdict: Verdict,
    origin: Origin,
    /// The assumptions under each of which a refuted history is linearizable.
    alternatives: Vec<Assumption>,
    /// The indices of each key's operations.
    pub(crate) keys: Vec<Vec<usize>>,
}

impl Report {
    /// Combines a history with its verdict. A history in which no operation succeeded is trivially linearizable,
    /// which says nothing about the system, so it is reported as undecided.
    pub fn new(history: History, verdict: Verdict, origin: Origin) -> Self {
        let verdict =
            if history.count(CompletionStatus::Ok) == 0 { Verdict::Undecided(Vec::new()) } else { verdict };
        Self { keys: history.operations_by_key(), history, verdict, origin, alternatives: Vec::new() }
    }

    /// Lists the assumptions that might remove the violation of a file. The conventions of a run are known.
    pub fn candidate_alternatives(&self) -> Vec<Assumption> {
        match &self.verdict {
            Verdict::NotLinearizable(violation) if self.origin == Origin::File => {
                Assumption::candidates(&self.history, violation)
            }
            _ => Vec::new(),
        }
    }

    /// Records that the history is linearizable under another assumption. The verdict stays the same.
    pub fn add_alternative(&mut self, assumption: Assumption) {
        self.alternatives.push(assumption);
    }

    /// Returns the assumptions under each of which the refuted history is linearizable.
    pub fn alternatives(&self) -> &[Assumption] {
        &self.alternatives
    }

    /// Returns the history.
    pub fn history(&self) -> &History {
        &self.history
    }

    /// Returns the verdict.
    pub fn verdict(&self) -> &Verdict {
        &self.verdict
    }

    /// Returns the keys in order of first use.
    pub fn keys(&self) -> impl ExactSizeIterator<Item = &Value> {
        self.keys.iter().map(|indices| &self.history.operations[indices[0]].key)
    }

    /// Returns the verdict in one or two words.
    pub fn headline(&self) -> LocalizedText {
        match self.verdict {
            Verdict::Linearizable => strings::LINEARIZABLE,
            Verdict::NotLinearizable(_) => strings::NOT_LINEARIZABLE,
            Verdict::Undecided(_) => strings::UNDECIDED,
        }
    }

    /// Formats the number of operations, in total and per outcome, the number of keys and their initial value.
    pub fn counts(&self, lang: Lang) -> String {
        let count = |outcome| self.history.count(outcome).to_string();
        let values: [(&str, &str); 6] = [
            ("count", &self.history.operations.len().to_string()),
            ("ok", &count(CompletionStatus::Ok)),
            ("failed", &count(CompletionStatus::Failed)),
            ("unknown", &count(CompletionStatus::Unknown)),
            ("keys", &self.keys.len().to_string()),
            ("initial", &abbreviate(&self.history.initial, 0)),
        ];
        strings::COUNTS.fill(lang, &values)
    }

    /// Explains the verdict in a few sentences.
    pub fn explanation(&self, lang: Lang) -> Vec<String> {
        let sentence = |text: LocalizedText| text.get(lang).to_owned();
        match &self.verdict {
            _ if self.history.count(CompletionStatus::Ok) == 0 => vec![sentence(strings::NOTHING_SUCCEEDED)],
            Verdict::Linearizable if !self.history.operations.iter().any(observes) => {
                vec![sentence(strings::NOTHING_OBSERVED)]
            }
            Verdict::Linearizable => vec![sentence(strings::ORDERED)],
            Verdict::Undecided(keys) if self.keys.len() > 1 => {
                let keys = fill!(strings::UNDECIDED_KEYS, lang, keys = list(keys, 0, lang));
                vec![sentence(strings::OUT_OF_BUDGET), keys]
            }
            Verdict::Undecided(_) => vec![sentence(strings::OUT_OF_BUDGET)],
            Verdict::NotLinearizable(violation) => {
                [self.explain_violation(violation, lang), self.explain_alternatives(violation, lang)].concat()
            }
        }
    }

    fn explain_alternatives(&self, violation: &Violation, lang: Lang) -> Vec<String> {
        let describe = |assumption: &Assumption| match assumption {
            Assumption::Initial(value) => fill!(
                strings::OTHER_INITIAL,
                lang,
                value = abbreviate(value, 0),
                initial = abbreviate(&self.history.initial, 0)
            ),
            Assumption::NilMatchesAnything => strings::KNOSSOS_ACCEPTS.get(lang).to_owned(),
        };
        let mut sentences: Vec<String> = self.alternatives.iter().map(describe).collect();
        let is_nil_read = |index: usize| self.history.operations[index].call == Call::Read(Value::Nil);
        if self.origin == Origin::File
            && violation.operation.is_some_and(is_nil_read)
            && !self.alternatives.contains(&Assumption::NilMatchesAnything)
        {
            sentences.push(strings::KNOSSOS_DIFFERS.get(lang).to_owned());
        }
        sentences
    }

    fn explain_violation(&self, violation: &Violation, lang: Lang) -> Vec<String> {
        let mut sentences = Vec::new();
        if violation.key != Value::Nil {
            sentences.push(fill!(strings::REFUTED_KEY, lang, key = abbreviate(&violation.key, 0)));
        }
        let Some(operation) = violation.operation.map(|index| &self.history.operations[index]) else {
            sentences.push(strings::NO_OPERATION.get(lang).to_owned());
            return sentences;
        };
        let location = if self.origin == Origin::File { strings::AT_LINE } else { strings::AT_STEP };
        let values: [(&str, &str); 3] = [
            ("call", &label(operation, lang)),
            ("process", &process_name(operation)),
            (
                "location",
                &fill!(location, lang, number = operation.completed.unwrap_or(operation.invoked).location),
            ),
        ];
        let text = if violation.is_first { strings::FIRST_OPERATION } else { strings::SOME_OPERATION };
        sentences.push(text.fill(lang, &values));
        sentences.extend(explain_values(operation, violation, lang));
        sentences
    }
}

/// Returns whether an operation's result depends on the value of its key.
fn observes(operation: &Operation) -> bool {
    operation.outcome == CompletionStatus::Ok && !matches!(operation.call, Call::Write(_) | Call::Append(_))
}

/// Contrasts the value that an operation observed with the possible ones.
fn explain_values(operation: &Operation, violation: &Violation, lang: Lang) -> Option<String> {
    let possible = Some(&violation.possible_values[..]).filter(|values| !values.is_empty())?;
    let (text, observed) = match &operation.call {
        Call::Read(value) => (strings::READ_FOUND, value),
        Call::Cas { from, .. } if possible.contains(from) => (strings::CAS_CONFLICTS, from),
        Call::Cas { from, .. } => (strings::CAS_FOUND, from),
        Call::Mismatch(value) => (strings::MISMATCH_FOUND, value),
        Call::Write(_) | Call::Append(_) => return None,
    };
    let shared_chars = |other: &Value| match (observed, other) {
        (Value::Text(one), Value::Text(other)) => {
            one.chars().zip(other.chars()).take_while(|(a, b)| a == b).count()
        }
        _ => 0,
    };
    let skipped = possible.iter().map(shared_chars).min()?.saturating_sub(CONTEXT_CHARS);
    let values = list(possible, skipped, lang);
    let clause = match possible.len() {
        _ if !violation.is_exhaustive => strings::EXAMPLE_VALUES,
        1 => strings::ONLY_VALUE,
        _ => strings::ONLY_VALUES,
    };
    let clause = fill!(clause, lang, values);
    Some(fill!(text, lang, value = abbreviate(observed, skipped), values, possible = clause))
}

fn list(values: &[Value], skipped: usize, lang: Lang) -> String {
    let listed = values.iter().take(MAX_LISTED).map(|value| abbreviate(value, skipped));
    let listed: Vec<String> = listed.chain((values.len() > MAX_LISTED).then(|| "…".to_owned())).collect();
    listed.join(strings::LIST_SEPARATOR.get(lang))
}

/// Formats a value for a sentence, leaving out the first `skipped` characters of a string.
fn abbreviate(value: &Value, skipped: usize) -> String {
    match value {
        Value::Text(text) => format!("{:?}", cut(text, skipped, SENTENCE_CHARS)),
        other => cut(&other.to_string(), 0, SENTENCE_CHARS),
    }
}

/// Returns at most `length` characters after the first `skipped`, marking each cut with an ellipsis.
pub(crate) fn cut(text: &str, skipped: usize, length: usize) -> String {
    let mut chars = text.chars().skip(skipped).map(|ch| if ch.is_control() { '\u{fffd}' } else { ch });
    let kept: String = chars.by_ref().take(length).collect();
    let ellipsis = |is_cut| if is_cut { "…" } else { "" };
    format!("{}{kept}{}", ellipsis(skipped > 0), ellipsis(chars.next().is_some()))
}

pub(crate) fn process_name(operation: &Operation) -> String {
    cut(&operation.process, 0, LABEL_CHARS)
}

/// Formats an operation and its outcome, such as `read → 3` or `write 4 ?`.
pub(crate) fn label(operation: &Operation, lang: Lang) -> String {
    // Keep the end of a string, because it shows the latest appends.
    let tail = |text: &str| {
        format!("{:?}", cut(text, text.chars().count().saturating_sub(LABEL_CHARS), LABEL_CHARS))
    };
    let short = |value: &Value| match value {
        Value::Text(text) => tail(text),
        other => cut(&other.to_string(), 0, LABEL_CHARS + 4),
    };
    let call = match &operation.call {
        Call::Read(value) if operation.outcome == CompletionStatus::Ok => format!("read → {}", short(value)),
        Call::Read(_) => "read".to_owned(),
        Call::Write(value) => format!("write {}", short(value)),
        Call::Cas { from, to } => format!("cas {} → {}", short(from), short(to)),
        Call::Mismatch(value) => format!("cas: ≠ {}", short(value)),
        Call::Append(suffix) => format!("append {}", tail(suffix)),
    };
    match operation.outcome {
        CompletionStatus::Ok => call,
        CompletionStatus::Failed => fill!(strings::FAILED_CALL, lang, call),
        CompletionStatus::Unknown => call + " ?",
    }
}

/// Describes why a text cannot be checked, starting with the line if there is one.
pub fn describe_error(error: &ReadError, lang: Lang) -> String {
    let (message, text) = match &error.kind {
        ReadErrorKind::Empty => return strings::ERROR_EMPTY.get(lang).to_owned(),
        ReadErrorKind::Results => return strings::ERROR_RESULTS.get(lang).to_owned(),
        ReadErrorKind::Initial(text) => return fill!(strings::ERROR_INITIAL, lang, text),
        ReadErrorKind::Prefix(text) => (strings::ERROR_PREFIX, text.clone()),
        ReadErrorKind::KeyName(name) => (strings::ERROR_KEY_NAME, (*name).to_owned()),
        ReadErrorKind::Transaction => (strings::ERROR_TRANSACTION, String::new()),
        ReadErrorKind::NotARegister(text) => (strings::ERROR_NOT_A_REGISTER, text.clone()),
        ReadErrorKind::Inexact(text) => (strings::ERROR_INEXACT, text.clone()),
        ReadErrorKind::Syntax(text) => (strings::ERROR_SYNTAX, text.clone()),
        ReadErrorKind::TooDeep => (strings::ERROR_TOO_DEEP, String::new()),
        ReadErrorKind::IndependentKeys => (strings::ERROR_INDEPENDENT_KEYS, String::new()),
        ReadErrorKind::Unclosed => (strings::ERROR_UNCLOSED, String::new()),
        ReadErrorKind::NotAnOperation(text) => (strings::ERROR_NOT_AN_OPERATION, text.clone()),
        ReadErrorKind::Field(name) => (strings::ERROR_FIELD, (*name).to_owned()),
        ReadErrorKind::Unsupported(name) => (strings::ERROR_UNSUPPORTED, name.clone()),
        ReadErrorKind::Value(text) => (strings::ERROR_VALUE, text.clone()),
        ReadErrorKind::WorkloadValue(text) => (strings::ERROR_WORKLOAD_VALUE, text.clone()),
        ReadErrorKind::NotInvoked => (strings::ERROR_NOT_INVOKED, String::new()),
        ReadErrorKind::StillOpen(line) => (strings::ERROR_STILL_OPEN, line.to_string()),
        ReadErrorKind::Mismatch(line) => (strings::ERROR_MISMATCH, line.to_string()),
    };
    let message = fill!(message, lang, text);
    fill!(strings::ERROR_AT_LINE, lang, line = error.line, message)
}
