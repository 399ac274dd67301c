//! The destinations of links to labs and lessons.

use crate::url;

/// The part of a lab that a link opens.
#[derive(Clone)]
pub enum Destination {
    /// The first lesson of the core path.
    FirstLesson,
    /// The lesson with this id.
    Lesson(String),
}

impl Destination {
    /// Returns the id of the lesson to open, if any. The first lesson is unknown until the lab has loaded.
    pub fn lesson(&self, lab: &str) -> Option<&str> {
        match self {
            Self::FirstLesson => faultscope_catalogue::lab(lab)?.lessons.first().map(|lesson| lesson.id),
            Self::Lesson(id) => Some(id),
        }
    }

    /// Returns the relative URL of this destination in a lab.
    pub fn url(&self, lab: &str) -> String {
        self.lesson(lab).map(|id| format!("?lesson={id}")).unwrap_or_default() + &url::fragment(lab)
    }
}

#[cfg(test)]
mod tests {
    use faultscope_catalogue::LABS;

    use super::*;

    #[test]
    fn links_lead_to_the_first_lesson() {
        for lab in LABS {
            let opening = format!("#{}", lab.id);
            assert_eq!(
                Destination::FirstLesson.url(lab.id),
                format!("?lesson={}{opening}", lab.lessons[0].id)
            );
        }
    }
}
