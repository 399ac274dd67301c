//! Header controls shared by all pages: the home link and the language and theme switches.

use faultscope_controller::intent::ThemeChoice;

use crate::components::icons::{icon, logo};
use crate::prelude::*;

/// Renders the logo, which links to the home page.
pub(crate) fn home_link(lang: Lang) -> Html {
    html! { <a class="brand" href="#" aria-label={strings::ALL_LABS.get(lang)}>{ logo() }<span>{ "Faultscope" }</span></a> }
}

/// Renders the language switch, with each language under its native name.
pub(crate) fn language_switch(current: Lang, on_intent: &Callback<Intent>) -> Html {
    let button = |lang: Lang| {
        let onclick = on_intent.reform(move |_: MouseEvent| Intent::Lang(lang));
        let (short, code, name) =
            (strings::LANGUAGE_SHORT.get(lang), lang.tag(), strings::LANGUAGE_NAME.get(lang));
        html! {
            <button type="button" {onclick} lang={code} title={name} aria-pressed={(lang == current).to_string()}>{ short }</button>
        }
    };
    html! {
        <div class="segmented" role="group" aria-label={strings::LANGUAGE.get(current)}>{ for Lang::ALL.map(button) }</div>
    }
}

/// Renders a button that shows the current theme and cycles through system, light and dark.
pub(crate) fn theme_switch(current: ThemeChoice, lang: Lang, on_intent: &Callback<Intent>) -> Html {
    let (glyph, text, next) = match current {
        ThemeChoice::System => (Icon::ThemeSystem, strings::THEME_SYSTEM, ThemeChoice::Light),
        ThemeChoice::Light => (Icon::ThemeLight, strings::THEME_LIGHT, ThemeChoice::Dark),
        ThemeChoice::Dark => (Icon::ThemeDark, strings::THEME_DARK, ThemeChoice::System),
    };
    let onclick = on_intent.reform(move |_: MouseEvent| Intent::Theme(next));
    let name = format!("{}: {}", strings::THEME.get(lang), text.get(lang));
    html! {
        <button type="button" class="toolbar-btn small" {onclick} aria-label={name.clone()} title={name}>
            { icon(glyph) }<span class="menu-only">{ text.get(lang) }</span>
        </button>
    }
}
