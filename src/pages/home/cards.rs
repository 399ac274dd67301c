//! The lab catalogue: a card for each lab, ordered by family.

use faultscope_catalogue::LabSummary;
use faultscope_controller::intent::ThemeChoice;
use faultscope_controller::view::home::cards::group_by_family;
use faultscope_controller::view::lab_link::Destination;
use faultscope_lab::LabFamily;

use super::lazy_previews::LazyPreview;
use super::preview::{PreviewProps, PreviewRun};
use crate::components::icons::icon;
use crate::components::lab_link::lab_link;
use crate::prelude::*;
use crate::state::progress;

/// Renders a grid cell for each lab, grouped by family, with the same markup as the app shell.
pub(super) fn lab_cells(labs: &[&'static LabSummary], lang: Lang, theme: ThemeChoice) -> Html {
    group_by_family(labs).iter().map(|(family, labs)| family_cells(*family, labs, lang, theme)).collect()
}

fn family_cells(family: LabFamily, labs: &[&'static LabSummary], lang: Lang, theme: ThemeChoice) -> Html {
    let key = family.title_and_question().0.get(Lang::En);
    let cells = labs.iter().enumerate().map(|(position, lab)| lab_cell(lab, position == 0, lang, theme));
    html! { <div key={key} class="lab-family">{ for cells }</div> }
}

/// Renders a card. A family's first card has the family's name and question above it.
fn lab_cell(lab: &'static LabSummary, is_first: bool, lang: Lang, theme: ThemeChoice) -> Html {
    let (name, question) = lab.family.title_and_question();
    html! {
        <div key={lab.id} class="lab-cell">
            <header>
                if is_first {
                    <h2 class="label">{ name.get(lang) }</h2><em>{ question.get(lang) }</em>
                }
            </header>
            { lab_card(lab, lang, theme) }
        </div>
    }
}

/// Renders a lab's card: a single link with its preview, title, summary and typical failure.
fn lab_card(lab: &'static LabSummary, lang: Lang, theme: ThemeChoice) -> Html {
    let run = PreviewRun { lab: lab.id, spec: lab.preview, window_us: None };
    let variants = match lab.variant_count {
        1 => strings::ONE_VARIANT.get(lang).to_owned(),
        count => fill!(strings::VARIANT_COUNT, lang, count),
    };
    let completed = progress::completed_lessons().count(lab);
    let completion = [("done", completed.to_string()), ("count", lab.lesson_count.to_string())];
    let completion =
        strings::LESSONS_DONE.fill(lang, &completion.each_ref().map(|(name, text)| (*name, text.as_str())));
    let content = html! {
        <>
            <LazyPreview ..PreviewProps { run, lang, theme, load_eagerly: false } />
            <h3><span>{ lab.title.get(lang) }</span><small>{ variants }</small></h3>
            <p>{ lab.summary.get(lang) }</p>
            if completed > 0 { <p class="done muted"><span class="pass">{ icon(Icon::Check) }</span>{ completion }</p> }
            <p class="failure-mode"><b>{ strings::BROKEN_BY.get(lang) }</b>{ lab.broken_by.get(lang) }</p>
        </>
    };
    lab_link(lab.id, Destination::Opening, "lab-card", content)
}
