//! Links from a lesson to its lab's essay, and on to the next lab.

use faultscope_catalogue::places::Place;
use faultscope_controller::site_content::next_lab;
use faultscope_controller::view::lab_link::Destination;

use crate::components::lab_link::lab_link;
use crate::prelude::*;
use crate::site_content::has_static_pages;

/// Renders the link to a lab's essay, if the site has one.
pub(super) fn chapter_link(lab: &Lab, lang: Lang) -> Option<Html> {
    let place = Place::of(lab.id).find(|place| *place == Place::Read && has_static_pages())?;
    Some(
        html! { <a class="btn chapter-link" href={place.url(lab.id, lang)}>{ strings::READ_ESSAY.get(lang) }</a> },
    )
}

/// Renders the link to the next lab of the course if `lesson` is the lab's last core lesson.
pub(super) fn next_lab_link(lab: &Lab, lesson: &str, lang: Lang) -> Option<Html> {
    let last_core = lab.lessons.iter().rfind(|source| source.is_core)?;
    let (next, title) = next_lab(lab.id).filter(|_| last_core.id == lesson && !host::is_embedded())?;
    let label = fill!(strings::COURSE_NEXT, lang, title = title.get(lang));
    Some(lab_link(next, Destination::FirstLesson, "btn primary next-lab", label.into()))
}
