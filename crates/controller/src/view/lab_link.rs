//! The destinations of links to labs and lessons.

use faultscope_labs::LabSummary;

use crate::url;

/// The part of a lab that a link opens.
#[derive(Clone)]
pub enum Destination {
    /// The opening scenario.
    Opening,
    /// The first lesson of the core path.
    FirstLesson,
    /// The lesson with this id.
    Lesson(String),
}

impl Destination {
    /// Returns the lesson to open, if any, and the run spec. Uses the lab's defaults until it has loaded.
    pub fn resolve(&self, summary: &LabSummary) -> (Option<&str>, String) {
        let lab = faultscope_labs::lab(summary.id);
        let lesson = match self {
            Self::Opening => None,
            Self::FirstLesson => lab.and_then(|lab| lab.lessons.first()).map(|lesson| lesson.id),
            Self::Lesson(id) => Some(id.as_str()),
        };
        let default_spec = || format!("{}:{}", summary.id, summary.default_variant);
        (lesson, lab.map_or_else(default_spec, |lab| lab.opening.to_owned()))
    }

    /// Returns the relative URL of this destination in a lab.
    pub fn url(&self, lab: &LabSummary) -> String {
        let (lesson, spec) = self.resolve(lab);
        lesson.map(|id| format!("?lesson={id}")).unwrap_or_default() + &url::fragment(&spec)
    }
}

#[cfg(test)]
mod tests {
    use faultscope_labs::{LAB_SUMMARIES, LABS};

    use super::*;

    #[test]
    fn links_lead_to_opening_scenario_or_lesson() {
        for (lab, summary) in LABS.iter().zip(LAB_SUMMARIES) {
            let opening = url::fragment(lab.opening);
            assert_eq!(Destination::Opening.url(summary), opening);
            assert_eq!(
                Destination::FirstLesson.url(summary),
                format!("?lesson={}{opening}", lab.lessons[0].id)
            );
        }
    }
}
