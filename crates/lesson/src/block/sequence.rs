//! An author's own button: instructions such as `press transfer; drop Commit to n4`.

use faultscope_core::NodeId;
use faultscope_lab::units::parse_duration_us;
use faultscope_sim::Action;

use super::error::{BlockError, Line};
use crate::directive::{Directive, DirectiveKind};
use crate::strings;

/// The words with which an instruction starts.
pub(super) const VERBS: [&str; 5] = ["do", "press", "drop", "until", "wait"];
/// The longest `wait`, in microseconds.
const MAX_WAIT_US: u64 = 60_000_000;

/// One part of a button's sequence.
#[derive(Clone, Debug)]
pub(super) enum Instruction {
    /// Applies an action.
    Do(Directive),
    /// Presses the lab's button with this id.
    Press(String),
    /// Drops the next message of this type, to the given node or to any.
    Drop(String, Option<NodeId>),
    /// Waits for a predicate, which may bind a name.
    Until(Directive),
    /// Waits for this many microseconds, or else until the previous move has been told.
    Wait(Option<u64>),
}

impl Instruction {
    /// Returns whether `repair` may undo this instruction.
    pub(super) fn is_repaired_by(&self, repair: &Action) -> bool {
        let Self::Do(Directive { source, .. }) = self else { return false };
        match (source.split_once('.'), repair) {
            (Some(("crash", target)), Action::Restart(node))
            | (Some(("pause", target)), Action::Resume(node)) => {
                target.parse::<NodeId>().ok().is_none_or(|named| named == *node)
            }
            (Some(("cut" | "oneway", _)), Action::Heal) => true,
            _ => false,
        }
    }
}

/// Reads a `do` or `until` line.
pub(super) fn directive(line: Line<'_>) -> Directive {
    let kind = if line.keyword == "do" { DirectiveKind::Do } else { DirectiveKind::Until };
    Directive { line: line.number, kind, source: line.value.to_owned() }
}

/// Reads the instructions and the label of a `control` line. `ids` are those of the lab's controls.
pub(super) fn parse(line: Line<'_>, ids: &[String]) -> Result<(Vec<Instruction>, String), BlockError> {
    // An earlier `as` binds a name.
    let last = line.value.rfind(';').unwrap_or(0);
    let malformed = || line.refusal(strings::BLOCK_SEQUENCE, "");
    let (tail, label) = line.value[last..].split_once(" as ").ok_or_else(malformed)?;
    let (mut instructions, mut bindings) = (Vec::new(), Vec::new());
    for text in line.value[..last + tail.len()].split(';') {
        let part = Line::new(line.number, text.trim());
        instructions.push(match (part.keyword, part.value) {
            ("do", _) => {
                directive(part).action(&bindings)?;
                Instruction::Do(directive(part))
            }
            ("until", _) => {
                let predicate = directive(part).predicate(&bindings)?;
                bindings.extend(predicate.binding().map(|name| (name.to_owned(), NodeId::server(1))));
                Instruction::Until(directive(part))
            }
            ("press", id) if ids.iter().any(|known| known == id) => Instruction::Press(id.to_owned()),
            ("press", id) => {
                return Err(line.unknown(
                    strings::BLOCK_CONTROL,
                    id,
                    ids.iter().map(String::as_str).collect(),
                ));
            }
            ("drop", message) => match message.split_once(" to ") {
                Some((name, to)) => {
                    Instruction::Drop(name.to_owned(), Some(to.parse().map_err(|_| malformed())?))
                }
                None => Instruction::Drop(message.to_owned(), None),
            },
            ("wait", "") => Instruction::Wait(None),
            ("wait", time) => Instruction::Wait(Some(
                parse_duration_us(time).filter(|&us| us <= MAX_WAIT_US).ok_or_else(malformed)?,
            )),
            (other, _) => return Err(line.unknown(strings::BLOCK_KEYWORD, other, VERBS.to_vec())),
        });
    }
    if matches!(instructions.last(), Some(Instruction::Until(_) | Instruction::Wait(_))) {
        return Err(malformed());
    }
    Ok((instructions, label.trim().to_owned()))
}
