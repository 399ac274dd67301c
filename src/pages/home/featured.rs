//! The featured runs at the top of the home page. Each plays a real run and links to its lab's first lesson.

use faultscope_controller::intent::ThemeChoice;
use faultscope_controller::site_content::{FEATURED_RUNS, FeaturedRun};
use faultscope_controller::url;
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

/// Renders the page's main buttons, which lead to the lesson and to *Play* of the first featured run's lab.
pub(super) fn start_links(lang: Lang) -> Option<Html> {
    let lab = FEATURED_RUNS.iter().next()?.lab;
    Some(html! {
        <>
            { lab_link(lab, Destination::FirstLesson, "btn primary", strings::START_FIRST_LESSON.get(lang).into()) }
            <a class="btn open-play" href={url::play_fragment(lab)}>{ strings::START_PLAY.get(lang) }</a>
        </>
    })
}
