//! The lab catalogue: a section for each family and a card for each lab.

use faultscope_core::collections::sort_by_key;
use faultscope_framework::lab::Family;
use faultscope_framework::lab::i18n::Lang;
use faultscope_labs::LabSummary;
use yew::prelude::*;

use super::lazy_previews::{LazyPreview, PreviewKind};
use super::preview::PreviewProps;
use crate::components::icons::{Icon, icon};

use crate::platform::route;
use crate::state::intent::ThemeChoice;
use crate::state::progress;
use crate::strings;

/// The maximum number of grid columns that a section spans.
const MAX_COLUMNS: usize = 4;

/// Renders each family as wide as its number of labs, so that the sections fill the grid.
pub(super) fn family_sections(labs: &[&'static LabSummary], lang: Lang, theme: ThemeChoice) -> Html {
    group_by_family(labs)
        .into_iter()
        .map(|(family, labs)| family_section(family, &labs, lang, theme))
        .collect()
}

/// Groups labs by family, in family order, omitting empty families.
fn group_by_family(labs: &[&'static LabSummary]) -> Vec<(Family, Vec<&'static LabSummary>)> {
    let mut families: Vec<(Family, Vec<&'static LabSummary>)> = Vec::new();
    for lab in labs {
        match families.iter_mut().find(|(family, _)| *family == lab.family) {
            Some((_, labs)) => labs.push(lab),
            None => families.push((lab.family, vec![lab])),
        }
    }
    sort_by_key(&mut families, |(family, _)| *family);
    families
}

fn family_section(family: Family, labs: &[&'static LabSummary], lang: Lang, theme: ThemeChoice) -> Html {
    let (name, question) = family.title_and_question();
    let span = format!("span-{}", labs.len().clamp(1, MAX_COLUMNS));
    html! {
        <section key={name.get(Lang::En)} class={classes!("lab-family", span)}>
            <header><h2 class="label">{ name.get(lang) }</h2><em>{ question.get(lang) }</em></header>
            { for labs.iter().map(|lab| lab_card(lab, lang, theme)) }
        </section>
    }
}

/// Renders a lab's card: a single link with its preview, title, summary and typical failure.
fn lab_card(lab: &'static LabSummary, lang: Lang, theme: ThemeChoice) -> Html {
    let href = route::fragment(&format!("{}:{}", lab.id, lab.default_variant));
    let variants = match lab.variant_count {
        1 => strings::ONE_VARIANT.get(lang).to_owned(),
        count => strings::VARIANT_COUNT.fill(lang, &[("count", &count.to_string())]),
    };
    let completed = progress::completed_count(lab);
    let completion = [("done", completed.to_string()), ("count", lab.lesson_count.to_string())];
    let completion =
        strings::LESSONS_DONE.fill(lang, &completion.each_ref().map(|(name, text)| (*name, text.as_str())));
    html! {
        <a key={lab.id} class="lab-card" data-lab={lab.id} {href}>
            <LazyPreview view={PreviewKind::Card(PreviewProps { lab, lang, theme, load_eagerly: false })} />
            <h3><span>{ lab.title.get(lang) }</span><small>{ variants }</small></h3>
            <p>{ lab.summary.get(lang) }</p>
            if completed > 0 { <p class="done muted"><span class="pass">{ icon(Icon::Check) }</span>{ completion }</p> }
            <p class="failure-mode"><b>{ strings::BROKEN_BY.get(lang) }</b>{ lab.broken_by.get(lang) }</p>
        </a>
    }
}

#[cfg(test)]
mod tests {
    use faultscope_labs::{LAB_SUMMARIES, LABS};

    use super::*;

    #[test]
    fn every_lab_is_in_exactly_one_family() {
        let groups = group_by_family(&LAB_SUMMARIES.iter().collect::<Vec<_>>());
        assert_eq!(groups.iter().map(|(_, labs)| labs.len()).sum::<usize>(), LABS.len());
        assert!(groups.windows(2).all(|pair| pair[0].0 < pair[1].0));
    }

    #[test]
    fn card_and_preview_specs_open() {
        for (lab, card) in LABS.iter().zip(LAB_SUMMARIES) {
            assert_eq!((card.id, card.default_variant), (lab.id, lab.variants[0].info().id));
            for text in [format!("{}:{}", card.id, card.default_variant), card.preview.to_owned()] {
                assert!(faultscope_labs::open(&text).is_ok(), "{text}");
            }
        }
    }
}
