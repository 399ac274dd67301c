//! The order of the course, compiled from `static/content/course.i18n`.

use faultscope_catalogue as catalogue;
use faultscope_lab::i18n::LocalizedText;

static COURSE_LABS: &[&str] = &include!(concat!(env!("OUT_DIR"), "/course_labs.rs"));

/// Returns the ids of the labs in this build, in course order.
pub fn course_labs() -> impl Iterator<Item = &'static str> {
    COURSE_LABS.iter().copied().filter(|id| !catalogue::OMITTED_LABS.contains(id))
}

/// Returns the id and title of the lab that follows `lab` in the course.
pub fn next_lab(lab: &str) -> Option<(&'static str, LocalizedText)> {
    let next = course_labs().skip_while(|id| *id != lab).nth(1)?;
    catalogue::TITLES.iter().copied().find(|(id, _)| *id == next)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn following_the_course_visits_every_lab() {
        let labs = std::iter::successors(course_labs().next(), |lab| Some(next_lab(lab)?.0));
        assert_eq!(labs.take(100).count(), catalogue::LABS.len());
        assert_eq!(COURSE_LABS[..3], ["raft", "ring", "commit"]);
    }
}
