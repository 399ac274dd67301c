//! The course outline and the featured runs, compiled from `static/content/course.i18n` and `static/content/featured.i18n`.

use faultscope_catalogue::{self as catalogue, LabSummary};
use faultscope_lab::i18n::LocalizedText;

/// A unit of the course.
pub struct CourseUnit {
    /// The unit's anchor on the course page.
    pub id: &'static str,
    /// The heading.
    pub title: LocalizedText,
    /// The ids of the labs whose core lessons the unit assigns, in order.
    pub labs: &'static [&'static str],
}

/// A run shown at the top of the home page.
pub struct FeaturedRun {
    /// The lab's id.
    pub lab: &'static str,
    /// The heading.
    pub title: LocalizedText,
    /// A sentence that says what to watch for.
    pub lead: LocalizedText,
    /// The run spec.
    pub spec: &'static str,
    /// The virtual times at which playback starts and ends.
    pub window_us: (u64, u64),
}

/// The units of the course, in order.
static UNITS: &[CourseUnit] = &include!(concat!(env!("OUT_DIR"), "/unit.rs"));

/// The featured runs, in order.
pub static FEATURED_RUNS: &[FeaturedRun] = &include!(concat!(env!("OUT_DIR"), "/featured.rs"));

/// Returns the catalogue entry of a lab.
pub fn lab_summary(id: &str) -> Option<&'static LabSummary> {
    catalogue::all_summaries().find(|lab| lab.id == id)
}

/// Returns the unit that contains a lab.
pub fn unit_of(lab: &str) -> Option<&'static CourseUnit> {
    UNITS.iter().find(|unit| unit.labs.contains(&lab))
}

/// Returns the ids of the labs, in course order.
pub fn course_labs() -> impl Iterator<Item = &'static str> {
    UNITS.iter().flat_map(|unit| unit.labs).copied()
}

/// Returns the id and title of the lab that follows `lab` in the course.
pub fn next_lab(lab: &str) -> Option<(&'static str, LocalizedText)> {
    let next = UNITS.iter().flat_map(|unit| unit.labs).skip_while(|id| **id != lab).nth(1)?;
    catalogue::TITLES.iter().copied().find(|(id, _)| id == next)
}

#[cfg(test)]
mod tests {
    use faultscope_catalogue::LAB_SUMMARIES;

    use super::*;

    #[test]
    fn following_the_course_visits_every_lab() {
        let labs = std::iter::successors(Some(UNITS[0].labs[0]), |lab| Some(next_lab(lab)?.0));
        let mut units: Vec<&str> = labs.take(100).map(|lab| unit_of(lab).unwrap().id).collect();
        assert_eq!(units.len(), LAB_SUMMARIES.len());
        units.dedup();
        assert_eq!(units, UNITS.iter().map(|unit| unit.id).collect::<Vec<_>>());
    }

    #[test]
    fn featured_runs_open_and_have_events_to_show() {
        for run in FEATURED_RUNS {
            let mut session = faultscope_catalogue::open(run.spec).unwrap();
            assert_eq!(session.lab().id, run.lab);
            let (from_us, until_us) = run.window_us;
            session.advance(until_us, 100_000);
            let steps = session.run().steps_until(until_us) - session.run().steps_until(from_us);
            assert!(steps >= 10, "{}: {steps} steps", run.lab);
        }
    }
}
