//! Links that open any lab, or one of its lessons, without reloading the page.
//!
//! A lab's lessons are known only once its chunk has loaded, so a link resolves its
//! destination when it is hovered or clicked.

use faultscope_catalogue as catalogue;
use faultscope_controller::view::lab_link::Destination;

use crate::platform::embed;
use crate::prelude::*;

/// Renders a link to a part of a lab.
pub(crate) fn lab_link(lab: &'static str, to: Destination, class: &'static str, content: Html) -> Html {
    let href = to.url(lab);
    let onclick = callback!([to], move |event: MouseEvent| {
        // A modifier asks the browser for a new tab or window.
        if !(event.ctrl_key() || event.meta_key() || event.shift_key()) {
            event.prevent_default();
            open(to.clone(), lab);
        }
    });
    // Keeps "Open in new tab" and "Copy link" accurate.
    let onpointerover = Callback::from(move |event: PointerEvent| {
        let anchor = event.target_dyn_into::<Element>().and_then(|target| target.closest("a").ok().flatten());
        let to = to.clone();
        spawn_local(async move {
            if let (Some(anchor), Ok(_)) = (anchor, catalogue::load_lab(lab).await) {
                // Setting `href` cannot fail.
                let _ = anchor.set_attribute("href", &to.url(lab));
            }
        });
    });
    html! { <a {class} data-lab={lab} {href} {onclick} {onpointerover}>{ content }</a> }
}

/// Loads the lab and navigates to a destination.
fn open(destination: Destination, lab: &'static str) {
    spawn_local(async move {
        // If the lab fails to load, navigating tries again and reports the error.
        let _ = catalogue::load_lab(lab).await;
        destination.lesson(lab).into_iter().for_each(embed::request_lesson);
        route::navigate(lab);
    });
}
