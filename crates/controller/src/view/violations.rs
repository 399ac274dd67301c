//! The violations that are listed below the diagram.

use std::ops::RangeInclusive;

use faultscope_framework::run::session::{DescribedViolation, Session};
use faultscope_lab::i18n::Lang;
use faultscope_lab::units::format_time;
use faultscope_lesson::lesson::progress::LessonProgress;
use faultscope_sim::{MonitorStatus, Property};

use crate::strings;

/// One violation in the list.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct ViolationLine {
    /// The id of the violated property.
    pub property: &'static str,
    /// The step that violated it.
    pub step: u64,
    /// The time of the violation, and what was wrong then; or the broken guarantees.
    pub text: String,
}

/// Returns the first invariant that is violated within `steps`, and the step that violates it.
pub fn first_within(session: &Session, steps: RangeInclusive<u64>) -> Option<(&Property, u64)> {
    let violations = session.properties().iter().filter_map(|property| match property.status {
        MonitorStatus::Triggered { step, .. } if property.is_violated() => Some((property, step)),
        _ => None,
    });
    violations.filter(|(_, step)| steps.contains(step)).min_by_key(|(_, step)| *step)
}

/// Returns the violations up to the cursor.
///
/// A violation describes one moment, which the diagram may no longer show. Each therefore has its time, and a lesson
/// lists only those of its current step; the timeline marks the earlier ones.
///
/// Without `has_evidence`, one line names the broken guarantees, and belongs to the earliest violation.
pub fn lines(
    session: &Session,
    lesson: Option<&LessonProgress>,
    has_evidence: bool,
    lang: Lang,
) -> Vec<ViolationLine> {
    // Monitors see every node.
    if session.perspective().seen_by.is_some() {
        return Vec::new();
    }
    let steps = lesson.map_or(0, LessonProgress::previous_cursor) + 1..=session.step();
    let violations = session.describe_violations(steps, lang);
    if !has_evidence {
        let earliest = violations.iter().min_by_key(|violation| violation.step);
        return match (earliest, session.summarize_violations(&violations, lang)) {
            (Some(first), Some(text)) => {
                vec![ViolationLine { property: first.property, step: first.step, text }]
            }
            _ => Vec::new(),
        };
    }
    let line = |DescribedViolation { property, step, at_us, description }| {
        let text =
            strings::MARK_VIOLATION.fill(lang, &[("time", &format_time(at_us)), ("what", &description)]);
        ViolationLine { property, step, text }
    };
    violations.into_iter().map(line).collect()
}
