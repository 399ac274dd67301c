//! Links that open any lab, or one of its lessons, without reloading the page.
//!
//! A lab's opening scenario and lessons are known only once its chunk has loaded, so a link resolves its
//! destination when it is hovered or clicked.

use faultscope_labs::{LabSummary, catalogue};
use wasm_bindgen_futures::spawn_local;
use web_sys::Element;
use yew::prelude::*;

use crate::platform::{embed, route};

/// The part of a lab that a link opens.
#[derive(Clone)]
pub(crate) enum Destination {
    /// The opening scenario.
    Opening,
    /// The first lesson of the core path.
    FirstLesson,
    /// The lesson with this id.
    Lesson(String),
}

impl Destination {
    /// Returns the lesson to open, if any, and the run spec. Uses the lab's defaults until it has loaded.
    fn resolve(&self, summary: &LabSummary) -> (Option<&str>, String) {
        let lab = faultscope_labs::lab(summary.id);
        let lesson = match self {
            Self::Opening => None,
            Self::FirstLesson => lab.and_then(|lab| lab.lessons.first()).map(|lesson| lesson.id),
            Self::Lesson(id) => Some(id.as_str()),
        };
        let default_spec = || format!("{}:{}", summary.id, summary.default_variant);
        (lesson, lab.map_or_else(default_spec, |lab| lab.opening.to_owned()))
    }

    fn url(&self, lab: &LabSummary) -> String {
        let (lesson, spec) = self.resolve(lab);
        lesson.map(|id| format!("?lesson={id}")).unwrap_or_default() + &route::fragment(&spec)
    }

    /// Loads the lab and navigates to this destination.
    pub(crate) fn open(self, lab: &'static LabSummary) {
        spawn_local(async move {
            // If the lab fails to load, navigating tries again and reports the error.
            let _ = catalogue::load_lab(lab.id).await;
            let (lesson, spec) = self.resolve(lab);
            lesson.into_iter().for_each(embed::request_lesson);
            route::navigate(&spec);
        });
    }
}

/// Renders a link to a part of a lab.
pub(crate) fn lab_link(
    lab: &'static LabSummary,
    to: Destination,
    class: &'static str,
    content: Html,
) -> Html {
    let href = to.url(lab);
    let onclick = {
        let to = to.clone();
        Callback::from(move |event: MouseEvent| {
            // A modifier asks the browser for a new tab or window.
            if !(event.ctrl_key() || event.meta_key() || event.shift_key()) {
                event.prevent_default();
                to.clone().open(lab);
            }
        })
    };
    // Keeps "Open in new tab" and "Copy link" accurate.
    let onpointerover = Callback::from(move |event: PointerEvent| {
        let anchor = event.target_dyn_into::<Element>().and_then(|target| target.closest("a").ok().flatten());
        let to = to.clone();
        spawn_local(async move {
            if let (Some(anchor), Ok(_)) = (anchor, catalogue::load_lab(lab.id).await) {
                // Setting `href` cannot fail.
                let _ = anchor.set_attribute("href", &to.url(lab));
            }
        });
    });
    html! { <a {class} data-lab={lab.id} {href} {onclick} {onpointerover}>{ content }</a> }
}

#[cfg(test)]
mod tests {
    use faultscope_labs::{LAB_SUMMARIES, LABS};

    use super::*;

    #[test]
    fn links_lead_to_opening_scenario_or_lesson() {
        for (lab, summary) in LABS.iter().zip(LAB_SUMMARIES) {
            let opening = route::fragment(lab.opening);
            assert_eq!(Destination::Opening.url(summary), opening);
            assert_eq!(
                Destination::FirstLesson.url(summary),
                format!("?lesson={}{opening}", lab.lessons[0].id)
            );
        }
    }
}
