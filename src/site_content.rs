//! The course outline and the featured runs, compiled from `static/course.i18n` and `static/featured.i18n`.

use faultscope_framework::lab::i18n::LocalizedText;
use faultscope_labs::{LAB_SUMMARIES, LabSummary};

/// A unit of the course.
pub(crate) struct CourseUnit {
    /// The unit's anchor on the course page.
    pub id: &'static str,
    pub title: LocalizedText,
    /// The ids of the labs whose core lessons the unit assigns, in order.
    pub labs: &'static [&'static str],
}

/// A run shown at the top of the home page.
pub(crate) struct FeaturedRun {
    /// The lab's id.
    pub lab: &'static str,
    pub title: LocalizedText,
    /// A sentence that says what to watch for.
    pub lead: LocalizedText,
    pub spec: &'static str,
    /// The virtual times at which playback starts and ends.
    pub window_us: (u64, u64),
}

/// The units of the course, in order.
pub(crate) static UNITS: &[CourseUnit] = &include!(concat!(env!("OUT_DIR"), "/unit.rs"));

/// The featured runs, in order.
pub(crate) static FEATURED_RUNS: &[FeaturedRun] = &include!(concat!(env!("OUT_DIR"), "/featured.rs"));

/// Returns the catalogue entry of a lab.
pub(crate) fn lab_summary(id: &str) -> Option<&'static LabSummary> {
    LAB_SUMMARIES.iter().find(|lab| lab.id == id)
}

/// Returns the unit that contains a lab, with its one-based number.
pub(crate) fn unit_of(lab: &str) -> Option<(usize, &'static CourseUnit)> {
    (1..).zip(UNITS).find(|(_, unit)| unit.labs.contains(&lab))
}

/// Returns the lab that follows `lab` in the course.
pub(crate) fn next_lab(lab: &str) -> Option<&'static LabSummary> {
    lab_summary(UNITS.iter().flat_map(|unit| unit.labs).skip_while(|id| **id != lab).nth(1)?)
}

/// Returns whether the site has the course, glossary and tutorials pages. The single-file build does not.
pub(crate) fn has_static_pages() -> bool {
    gloo::utils::document().query_selector("link[rel=help]").is_ok_and(|link| link.is_some())
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn following_the_course_visits_every_lab() {
        let labs = std::iter::successors(lab_summary(UNITS[0].labs[0]), |lab| next_lab(lab.id));
        let numbers: Vec<usize> = labs.take(100).map(|lab| unit_of(lab.id).unwrap().0).collect();
        assert_eq!(numbers.len(), LAB_SUMMARIES.len());
        assert!(numbers.is_sorted() && numbers.last() == Some(&UNITS.len()), "{numbers:?}");
    }

    #[test]
    fn featured_runs_open_and_have_events_to_show() {
        for run in FEATURED_RUNS {
            let mut session = faultscope_labs::open(run.spec).unwrap();
            assert_eq!(session.lab().id, run.lab);
            let (from_us, until_us) = run.window_us;
            session.advance(until_us, 100_000);
            let steps = session.run().steps_until(until_us) - session.run().steps_until(from_us);
            assert!(steps >= 10, "{}: {steps} steps", run.lab);
        }
    }
}
