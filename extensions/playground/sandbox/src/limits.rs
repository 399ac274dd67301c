//! The limits on a node's effects, and on what is kept of them.
//!
//! `runtime.js` makes most of these checks first, so that the error names a line of the program. But it calls built-in
//! functions, which a program can replace, so nothing that it outputs is trusted. The limits on work and memory are
//! enforced by the WebAssembly module, which a program cannot change.

use std::sync::Arc;

use serde::de::IgnoredAny;

use crate::effect::{Effect, FailureKind};

/// The ids of Maelstrom's key-value services, to which a program may send. `runtime.js` has the same list.
pub const SERVICE_IDS: [&str; 3] = ["seq-kv", "lin-kv", "lww-kv"];

/// The limit on one handler's output, excluding its last line break.
const MAX_OUTPUT_BYTES: usize = 256 << 10;
const MAX_LOGS: usize = 100;
/// The limit on a log line or an error message. Lengths are in UTF-16 code units, as in JavaScript.
pub(crate) const MAX_LOG_LENGTH: usize = 500;
/// The limit on a message's type, a timer's name or a label.
pub(crate) const MAX_NAME_LENGTH: usize = 100;
const MAX_TIMERS: usize = 1000;
pub(crate) const MAX_DELAY_US: u64 = 86_400_000_000;
const MAX_COLOR: u8 = 9;
/// The limit on the inputs and effects that are kept for a node, over all its starts.
pub(crate) const MAX_RETAINED_BYTES: usize = 64 << 20;
/// The limit on a node's state as JSON, beyond which it is not shown.
pub(crate) const MAX_STATE_BYTES: usize = 1 << 20;

/// Returns the memory that is charged for keeping an input and its effects. The overheads are constants, so that the
/// limit is reached at the same step on every platform.
pub(crate) const fn retained_bytes(input_bytes: usize, output_bytes: usize, effect_count: usize) -> usize {
    160 + input_bytes + output_bytes + 48 * effect_count
}

/// The names of a node's pending timers, sorted.
#[derive(Default)]
pub(crate) struct Timers(Vec<Arc<str>>);

impl Timers {
    pub(crate) fn remove(&mut self, name: &str) {
        if let Ok(index) = self.0.binary_search_by(|other| (**other).cmp(name)) {
            self.0.remove(index);
        }
    }

    pub(crate) fn apply(&mut self, effect: &Effect) {
        match effect {
            Effect::SetTimer(name, _) => {
                if let Err(index) = self.0.binary_search(name) {
                    self.0.insert(index, name.clone());
                }
            }
            Effect::ClearTimer(name) => self.remove(name),
            _ => {}
        }
    }
}

/// Appends the effects in one handler's `output` to `effects`, and applies them to `timers`.
///
/// # Errors
/// Stops at the first effect that is malformed or beyond a limit, which is not appended.
pub(crate) fn parse_effects(
    output: &str,
    node_ids: &[String],
    timers: &mut Timers,
    effects: &mut Vec<Effect>,
) -> Result<(), FailureKind> {
    let (mut bytes, mut log_count) = (0, 0);
    for line in output.lines() {
        require(
            bytes + line.len() <= MAX_OUTPUT_BYTES,
            "one handler may send, persist and log at most 256 KiB",
        )?;
        bytes += line.len() + 1;
        let effect = Effect::parse(line).ok_or(FailureKind::Limit(MALFORMED))?;
        check(&effect, node_ids)?;
        log_count += usize::from(matches!(effect, Effect::Log(_)));
        require(log_count <= MAX_LOGS, "one handler may log at most 100 lines")?;
        timers.apply(&effect);
        require(timers.0.len() <= MAX_TIMERS, "at most 1000 timers may be set")?;
        effects.push(effect);
    }
    Ok(())
}

pub(crate) const MALFORMED: &str =
    "the node API produced an invalid effect; do not replace built-in functions";

fn check(effect: &Effect, node_ids: &[String]) -> Result<(), FailureKind> {
    let check_name =
        |name| require(fits(name, MAX_NAME_LENGTH), "a name or label may have at most 100 characters");
    let check_timer = |name| {
        check_name(name)?;
        require(is_json(name) && !name.starts_with(['[', '{']), MALFORMED)
    };
    match effect {
        Effect::Send { dest, kind, body, .. } => {
            require(
                node_ids.contains(dest) || is_client(dest) || SERVICE_IDS.contains(&dest.as_str()),
                "a message must go to one of node.nodeIds, or a client",
            )?;
            check_name(kind)?;
            require(body.starts_with('{') && is_json(body), MALFORMED)
        }
        Effect::SetTimer(name, after_us) => {
            check_timer(name)?;
            require(*after_us <= MAX_DELAY_US, "a timer's delay may be at most 86400000 milliseconds")
        }
        Effect::ClearTimer(name) => check_timer(name),
        Effect::Persist(value) | Effect::Applied { value, .. } => require(is_json(value), MALFORMED),
        Effect::Restored(_) => Ok(()),
        Effect::Status(status) => {
            require(status.has_valid_votes(node_ids), "votes must be different members of node.nodeIds")
        }
        Effect::Log(line) => {
            require(fits(line, MAX_LOG_LENGTH), "a log line may have at most 500 characters")
        }
        Effect::Show(label, color) => {
            check_name(label)?;
            require(*color <= MAX_COLOR, "the colour is not in the palette")
        }
    }
}

const fn require(holds: bool, limit: &'static str) -> Result<(), FailureKind> {
    if holds { Ok(()) } else { Err(FailureKind::Limit(limit)) }
}

fn fits(text: &str, max_length: usize) -> bool {
    text.encode_utf16().nth(max_length).is_none()
}

pub(crate) fn is_json(text: &str) -> bool {
    serde_json::from_str::<IgnoredAny>(text).is_ok()
}

fn is_client(id: &str) -> bool {
    let is_number =
        |digits: &str| (1..=4).contains(&digits.len()) && digits.bytes().all(|it| it.is_ascii_digit());
    id.strip_prefix('c').is_some_and(is_number)
}
