//! Computes the timeline's content: epochs, branches, actions, decisions, violations and message density.
//!
//! The timeline is the bar below the diagram on which the user seeks. It is coloured by *epoch*, such as Raft's term, and has a
//! *mark* for each notable event. Columns show how many messages each moment has, and lines show where the run's other branches
//! fork. Every function here takes the [`Scale`] that converts times to x positions.

use faultscope_core::collections::sort_by;
use faultscope_framework::render::spacetime::sampled;
use faultscope_framework::run::session::{BranchId, Session};
use faultscope_lab::i18n;
use faultscope_lab::i18n::{Lang, fill};
use faultscope_lab::units::format_time;
use faultscope_sim::{Action, MonitorStatus, NodeAction, PropertyKind, StepEntries, StepKind};

use super::scale::Scale;
use crate::strings;

/// The minimum distance between two decision marks or two note marks. Closer ones are omitted.
const MIN_MARK_SPACING_PX: f64 = 14.0;
const MAX_BRANCH_LINES: usize = 3;
const MARK_HALF_WIDTH_PX: f64 = 8.0;
/// The estimated width of a character in an epoch's label.
const LABEL_CHAR_WIDTH_PX: f64 = 6.5;
/// The space that an epoch's label keeps after its text.
const LABEL_PADDING_PX: f64 = 4.0;
/// The space between the start of an epoch and its label.
const LABEL_INDENT_PX: f64 = 6.0;
/// The space between a mark and a label that follows it.
const LABEL_GAP_PX: f64 = 2.0;
/// The width of a density column.
pub const COLUMN_WIDTH_PX: f64 = 4.0;

/// The part of the bar covered by one epoch.
#[derive(Clone, Debug, PartialEq)]
pub struct EpochSpan {
    /// Left end in pixels.
    pub from: f64,
    /// Right end in pixels.
    pub to: f64,
    /// The epoch, or 0 before the first.
    pub epoch: u64,
    /// The epoch's label, empty before the first.
    pub label: String,
}

/// The kind of event that a mark represents.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum MarkKind {
    /// A crash of a node or zone.
    Crash,
    /// A network partition.
    Cut,
    /// Any other fault.
    Fault,
    /// A recovery from a fault.
    Recovery,
    /// A client command, or another action that is neither a fault nor a recovery.
    Command,
    /// A note emitted by a node.
    Note,
    /// A decision of the protocol.
    Decision,
    /// An invariant violation.
    Violation,
}

/// A mark on the bar.
#[derive(Clone, Debug, PartialEq)]
pub struct TimelineMark {
    /// The position, in pixels.
    pub x: f64,
    /// The virtual time of the event.
    pub at_us: u64,
    /// The kind of event.
    pub kind: MarkKind,
    /// The tooltip text.
    pub label: String,
}

/// Returns the span of each epoch of the run.
pub fn epoch_spans(session: &Session, scale: &Scale) -> Vec<EpochSpan> {
    let epochs = session.epochs();
    let ends = epochs.iter().skip(1).map(|epoch| epoch.from_us).chain([session.end_us()]);
    epochs
        .iter()
        .zip(ends)
        .map(|(epoch, end_us)| EpochSpan {
            from: scale.x(epoch.from_us),
            to: scale.x(end_us),
            epoch: epoch.epoch,
            label: if epoch.epoch == 0 {
                String::new()
            } else {
                session.with_custom_names(&session.variant().epoch_label(epoch.epoch), Lang::En)
            },
        })
        .collect()
}

/// Returns the x position of an epoch's label in the first wide enough gap between marks, if any.
pub fn label_x(epoch: &EpochSpan, marks: &[TimelineMark]) -> Option<f64> {
    let width = LABEL_CHAR_WIDTH_PX * epoch.label.chars().count() as f64 + LABEL_PADDING_PX;
    let mut occupied: Vec<f64> = marks
        .iter()
        .filter(|mark| mark.kind != MarkKind::Note)
        .map(|mark| mark.x)
        .filter(|x| *x > epoch.from - MARK_HALF_WIDTH_PX && *x < epoch.to + MARK_HALF_WIDTH_PX)
        .collect();
    sort_by(&mut occupied, f64::total_cmp);
    let mut start = epoch.from + LABEL_INDENT_PX;
    for x in occupied {
        if start + width <= x - MARK_HALF_WIDTH_PX {
            break;
        }
        start = start.max(x + MARK_HALF_WIDTH_PX + LABEL_GAP_PX);
    }
    (start + width <= epoch.to).then_some(start)
}

/// The line that represents an inactive branch.
#[derive(Clone, Debug, PartialEq)]
pub struct BranchLine {
    /// The branch.
    pub id: BranchId,
    /// The x position at which it diverges from the current branch.
    pub from: f64,
    /// The x position of its end.
    pub to: f64,
    /// The branch's title.
    pub label: String,
}

/// Returns the most recent branches, sorted by fork point so that their lines do not cross.
pub fn branches(session: &Session, scale: &Scale, lang: Lang) -> Vec<BranchLine> {
    let current = session.current_branch();
    let others = session.branches().into_iter().filter(|branch| branch.id != current);
    let mut lines: Vec<BranchLine> = others
        .filter_map(|branch| {
            let fork_us = session.compare(current, branch.id)?.fork_us;
            Some(BranchLine {
                id: branch.id,
                from: scale.x(fork_us),
                to: scale.x(branch.end_us),
                label: branch.title(session.wording(lang)),
            })
        })
        .collect();
    lines.drain(..lines.len().saturating_sub(MAX_BRANCH_LINES));
    sort_by(&mut lines, |one, other| one.from.total_cmp(&other.from));
    lines
}

/// Returns all marks in painting order, with the most important last.
pub fn marks(session: &Session, scale: &Scale, lang: Lang) -> Vec<TimelineMark> {
    let (decisions, mut marks): (Vec<TimelineMark>, Vec<TimelineMark>) =
        note_marks(session, scale, lang).into_iter().partition(|mark| mark.kind == MarkKind::Decision);
    marks.extend(action_marks(session, scale, lang));
    marks.extend(decisions);
    marks.extend(violation_marks(session, scale, lang));
    marks
}

fn action_marks(session: &Session, scale: &Scale, lang: Lang) -> Vec<TimelineMark> {
    let end_us = session.end_us();
    let played = session.run().actions().iter().filter(|scheduled| scheduled.time.at_us <= end_us);
    played
        .map(|scheduled| {
            let node = scheduled.action.node().map(|node| session.node_name(node, lang)).unwrap_or_default();
            let description = i18n::describe_action(&scheduled.action, session.wording(lang));
            let at = format_time(scheduled.time.at_us);
            TimelineMark {
                x: scale.x(scheduled.time.at_us),
                at_us: scheduled.time.at_us,
                kind: action_kind(&scheduled.action),
                label: fill!(strings::MARK_ACTION, lang, time = at, node, what = description),
            }
        })
        .collect()
}

fn action_kind(action: &Action) -> MarkKind {
    match action {
        Action::Crash { .. } | Action::Zone { node_action: NodeAction::Crash, .. } => MarkKind::Crash,
        Action::Partition { .. } | Action::Zone { node_action: NodeAction::Partition { .. }, .. } => {
            MarkKind::Cut
        }
        Action::Restart(_)
        | Action::Resume(_)
        | Action::Heal
        | Action::HealPartition(_)
        | Action::Restore
        | Action::RepairAll
        | Action::Zone { node_action: NodeAction::Restart | NodeAction::Resume, .. }
        | Action::Join(_)
        | Action::Release(_)
        | Action::Deliver(_)
        | Action::FinishWrite(_) => MarkKind::Recovery,
        Action::Command { .. }
        | Action::Pick { .. }
        | Action::SetInboxOrder { .. }
        | Action::Fire { .. }
        | Action::Load(_)
        | Action::Manual
        | Action::Automatic => MarkKind::Command,
        _ => MarkKind::Fault,
    }
}

/// Returns as many decision and note marks as fit.
fn note_marks(session: &Session, scale: &Scale, lang: Lang) -> Vec<TimelineMark> {
    let spacing_us = (MIN_MARK_SPACING_PX / scale.width * scale.span_us as f64) as u64;
    // The earliest times at which another mark of each kind fits.
    let mut next_decision_us: u64 = 0;
    let mut next_note_us: u64 = 0;
    let mut marks = Vec::new();
    let index = session.run().index();
    let mut position = 0;
    while let Some(entry) = index.get(position) {
        let next_mark_us = next_decision_us.min(next_note_us);
        if entry.at_us < next_mark_us {
            // A run can have millions of steps, so skip all those at which neither kind fits.
            position = index.partition_point(|entry| entry.at_us < next_mark_us);
            continue;
        }
        position += 1;
        let (next_us, kind, text) = if entry.has_decision() {
            (&mut next_decision_us, MarkKind::Decision, strings::MARK_DECISION)
        } else if entry.has_note() {
            (&mut next_note_us, MarkKind::Note, strings::MARK_NOTE)
        } else {
            continue;
        };
        if entry.at_us >= *next_us {
            *next_us = entry.at_us + spacing_us + 1;
            let label = fill!(text, lang, time = format_time(entry.at_us));
            marks.push(TimelineMark { x: scale.x(entry.at_us), at_us: entry.at_us, kind, label });
        }
    }
    marks
}

fn violation_marks(session: &Session, scale: &Scale, lang: Lang) -> Vec<TimelineMark> {
    if session.hides_verdicts() {
        return Vec::new();
    }
    let mut marks = Vec::new();
    for property in session.properties() {
        if property.kind == PropertyKind::Always
            && let MonitorStatus::Triggered { at_us, .. } = property.status
            && let Some(description) = session.describe_violation(property, lang)
        {
            let label = fill!(strings::MARK_VIOLATION, lang, time = format_time(at_us), what = description);
            marks.push(TimelineMark { x: scale.x(at_us), at_us, kind: MarkKind::Violation, label });
        }
    }
    marks
}

/// Returns each column's message count relative to the maximum, from 0 to 1. Columns with more than
/// `SAMPLES_PER_COLUMN` steps are sampled.
pub fn density(session: &Session, scale: &Scale) -> Vec<f64> {
    let column_count = (scale.width / COLUMN_WIDTH_PX).ceil() as usize;
    let mut message_counts = Vec::with_capacity(column_count);
    let mut later_steps = session.run().index();
    for column in 1..=column_count {
        let right = scale.left + COLUMN_WIDTH_PX * column as f64;
        let step_count = later_steps.partition_point(|entry| scale.x(entry.at_us) < right);
        message_counts.push(estimate_messages(later_steps.range(0..step_count)));
        later_steps = later_steps.skip(step_count);
    }
    let max_count = message_counts.iter().copied().fold(0.0, f64::max).max(1.0);
    message_counts.into_iter().map(|count| count / max_count).collect()
}

/// The approximate number of steps examined per column.
const SAMPLES_PER_COLUMN: usize = 512;

/// Estimates the number of steps that deliver or lose a message.
fn estimate_messages(steps: StepEntries<'_>) -> f64 {
    let stride = steps.len().div_ceil(SAMPLES_PER_COLUMN).max(1);
    let mut found = 0;
    let mut seen = 0;
    for entry in sampled(steps, stride) {
        seen += 1;
        if matches!(entry.kind, StepKind::Deliver | StepKind::Lost) {
            found += 1;
        }
    }
    extrapolate(found, seen, steps.len())
}

/// Scales a count in a sample to the whole population. Uses `f64` because the product can overflow a 32-bit
/// `usize`.
fn extrapolate(count: usize, sample_size: usize, population: usize) -> f64 {
    count as f64 * population as f64 / sample_size.max(1) as f64
}

#[cfg(test)]
mod tests {
    use faultscope_catalogue::LABS;
    use faultscope_core::NodeId;

    use super::*;

    #[test]
    fn extrapolation_does_not_overflow() {
        assert_eq!(extrapolate(256, 512, usize::MAX), usize::MAX as f64 / 2.0);
        assert_eq!(extrapolate(0, 0, 0), 0.0);
    }

    /// Returns each lab's first variant, simulated for three seconds.
    fn sessions() -> impl Iterator<Item = Session> {
        LABS.iter().map(|lab| {
            let text = format!("{}:{}", lab.id, lab.variants[0].info().id);
            let mut session = faultscope_catalogue::open(&text).unwrap();
            session.play_ahead(3_000_000, 100_000);
            session
        })
    }

    #[test]
    fn epochs_cover_bar_without_gaps() {
        for session in sessions() {
            let scale = Scale::new(session.end_us(), 10.0, 900.0);
            let bars = epoch_spans(&session, &scale);
            assert!(bars.windows(2).all(|pair| pair[0].to == pair[1].from), "{bars:?}");
            assert!(bars.iter().all(|bar| bar.from <= bar.to && (bar.epoch == 0) == bar.label.is_empty()));
            assert_eq!(bars.last().map(|bar| bar.to), Some(scale.x(session.end_us())));
        }
    }

    #[test]
    fn epoch_label_avoids_marks() {
        let epoch = EpochSpan { from: 100.0, to: 200.0, epoch: 1, label: "T1".to_owned() };
        let mark = |x| TimelineMark { x, at_us: 0, kind: MarkKind::Decision, label: String::new() };
        assert_eq!(label_x(&epoch, &[]), Some(106.0));
        assert_eq!(label_x(&epoch, &[mark(103.0)]), Some(113.0));
        assert_eq!(label_x(&epoch, &[mark(180.0), mark(110.0)]), Some(120.0));
        assert_eq!(label_x(&epoch, &[mark(110.0), mark(130.0), mark(150.0), mark(170.0), mark(190.0)]), None);
        assert_eq!(label_x(&EpochSpan { to: 115.0, ..epoch }, &[]), None, "the label should not fit");
    }

    #[test]
    fn action_adds_mark() {
        for mut session in sessions() {
            session.seek_time(1_000_000);
            session.apply_action(Action::Crash { node: NodeId::server(1), keep: 0 }).unwrap();
            let scale = Scale::new(session.end_us(), 0.0, 900.0);
            for lang in Lang::ALL {
                let marks = marks(&session, &scale, lang);
                let crash = marks.iter().find(|mark| mark.kind == MarkKind::Crash).unwrap();
                let name = session.node_name(NodeId::server(1), lang);
                assert!(crash.label.contains(&name) && crash.label.contains("1,000.0 ms"), "{}", crash.label);
                assert_eq!(crash.x, scale.x(1_000_000));
            }
        }
    }

    #[test]
    fn decision_and_note_marks_keep_min_spacing() {
        for session in sessions() {
            let scale = Scale::new(session.end_us(), 0.0, 300.0);
            let notes = note_marks(&session, &scale, Lang::En);
            for kind in [MarkKind::Decision, MarkKind::Note] {
                let same_kind: Vec<&TimelineMark> = notes.iter().filter(|mark| mark.kind == kind).collect();
                assert!(
                    same_kind.windows(2).all(|pair| pair[1].x - pair[0].x >= MIN_MARK_SPACING_PX),
                    "{kind:?}"
                );
            }
        }
    }

    #[test]
    fn density_is_normalized_to_busiest_column() {
        for session in sessions() {
            let columns = density(&session, &Scale::new(session.end_us(), 5.0, 333.0));
            assert_eq!(columns.len(), 84);
            assert!(columns.iter().all(|fraction| (0.0..=1.0).contains(fraction)));
            assert!(columns.contains(&1.0), "the run should have sent messages");
        }
    }

    #[test]
    #[ignore = "slow"]
    fn sampled_density_approximates_exact_count() {
        for mut session in sessions() {
            session.play_ahead(60_000_000, 100_000);
            let scale = Scale::new(session.end_us(), 5.0, 333.0);
            let mut counted = vec![0.0_f64; 84];
            for entry in session.run().index().iter() {
                let position = ((scale.x(entry.at_us) - scale.left) / COLUMN_WIDTH_PX) as usize;
                if matches!(entry.kind, StepKind::Deliver | StepKind::Lost)
                    && let Some(column) = counted.get_mut(position)
                {
                    *column += 1.0;
                }
            }
            let max_count = counted.iter().copied().fold(1.0, f64::max);
            for (fraction, count) in density(&session, &scale).iter().zip(&counted) {
                assert!((fraction - count / max_count).abs() < 0.15, "{fraction} for {count} of {max_count}");
            }
        }
    }
}
