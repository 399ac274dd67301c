//! The featured runs at the top of the home page. Each plays a real run and links to its lab's first lesson.

use faultscope_controller::intent::ThemeChoice;
use faultscope_controller::site_content::{FEATURED_RUNS, FeaturedRun};
use faultscope_controller::view::lab_link::Destination;

use super::lazy_previews::LazyPreview;
use super::preview::{PreviewProps, PreviewRun};
use crate::components::lab_link::lab_link;
use crate::prelude::*;

/// Renders the featured runs with the same markup as the app shell.
pub(super) fn featured_runs(lang: Lang, theme: ThemeChoice) -> Html {
    let link = |(position, featured): (usize, &FeaturedRun)| {
        let run = PreviewRun { lab: featured.lab, spec: featured.spec, window_us: Some(featured.window_us) };
        let content = html! {
            <>
                <LazyPreview ..PreviewProps { run, lang, theme, load_eagerly: position == 0 } />
                <span class="play-mark" />
                <h2><span>{ featured.title.get(lang) }</span><small>{ strings::GUIDED_LESSON.get(lang) }</small></h2>
                <p>{ featured.lead.get(lang) }</p>
            </>
        };
        lab_link(featured.lab, Destination::FirstLesson, "featured-run", content)
    };
    html! { <div class="featured">{ for FEATURED_RUNS.iter().enumerate().map(link) }</div> }
}

/// Renders the page's main button, which starts the lesson of the first featured run.
pub(super) fn start_link(lang: Lang) -> Option<Html> {
    let label = strings::START_FIRST_LESSON.get(lang);
    Some(lab_link(FEATURED_RUNS.iter().next()?.lab, Destination::FirstLesson, "btn primary", label.into()))
}
