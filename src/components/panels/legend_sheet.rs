//! The diagram's legend, with each symbol drawn as in the diagram.

use faultscope_framework::render::diagram::{LegendEntry, legend};
use faultscope_scene::{SvgOptions, svg};

use super::PanelProps;
use super::sheet::Sheet;
use crate::prelude::*;

/// The legend sheet.
#[component]
pub(crate) fn LegendSheet(props: &PanelProps) -> Html {
    let lang = props.lang;
    let entries = legend(props.handle.read().lab(), props.handle.read().variant(), lang);
    html! {
        <Sheet title={strings::LEGEND_TITLE.get(lang)} class="legend-sheet" {lang} on_intent={props.on_intent.clone()}>
            <ul>{ for entries.iter().enumerate().map(|(index, entry)| legend_entry(index, entry)) }</ul>
            <p class="note">{ strings::TIMELINE_LEGEND.get(lang) }</p>
        </Sheet>
    }
}

fn legend_entry(index: usize, entry: &LegendEntry) -> Html {
    // Use CSS variables instead of fixed colours, to follow the page's theme.
    let id = format!("sign-{index}-");
    let options =
        SvgOptions { background: None, use_css_variables: true, id_prefix: &id, ..SvgOptions::default() };
    let symbol = Html::from_html_unchecked(svg(&entry.scene, Theme::Light, &options).into());
    html! { <li key={index}><span aria-hidden="true">{ symbol }</span><p>{ entry.description }</p></li> }
}

/// Renders the button that opens the legend.
pub(crate) fn open_button(lang: Lang, on_intent: &Callback<Intent>) -> Html {
    let onclick = on_intent.reform(|_: MouseEvent| Intent::Overlay(Some(Overlay::Legend)));
    let title = strings::LEGEND_TITLE.get(lang);
    html! { <button type="button" class="legend-btn" {onclick} aria-haspopup="dialog" aria-label={title} {title}>{ "?" }</button> }
}
