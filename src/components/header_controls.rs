//! Header controls shared by all pages: the home link, the language and theme switches, and the menu.

use faultscope_controller::intent::ThemeChoice;

use crate::components::icons::{icon, logo};
use crate::components::panels::Menu;
use crate::prelude::*;

/// Renders the logo, which links to the home page.
pub(crate) fn home_link(lang: Lang) -> Html {
    html! { <a class="brand" href="#" aria-label={strings::ALL_LABS.get(lang)}>{ logo() }<span>{ "Faultscope" }</span></a> }
}

/// Renders the end of a lab's header, which is the same in all its views so that their tabs never move. The menu has
/// `items` and the theme. On a phone, it also has the views and the language if the header has no room for them.
pub(crate) fn lab_toolbar(
    views: Html,
    items: Html,
    theme: ThemeChoice,
    lang: Lang,
    on_intent: &Callback<Intent>,
) -> Html {
    html! {
        <div class="toolbar">
            { views.clone() }
            { language_switch(lang, on_intent) }
            <Menu class="toolbar-menu" trigger={icon(Icon::More)} name={strings::MENU.get(lang)}>
                { views }{ items }{ theme_switch(theme, lang, on_intent) }{ language_switch(lang, on_intent) }
            </Menu>
        </div>
    }
}

/// Renders a button that switches to the other language, which it names in that language.
pub(crate) fn language_switch(current: Lang, on_intent: &Callback<Intent>) -> Html {
    let other = match current {
        Lang::En => Lang::Zh,
        Lang::Zh => Lang::En,
    };
    let onclick = on_intent.reform(move |_: MouseEvent| Intent::Lang(other));
    html! {
        <button type="button" class="toolbar-btn language-switch" {onclick} lang={other.tag()} title={strings::LANGUAGE_NAME.get(other)}>
            { icon(Icon::Language) }<span>{ strings::LANGUAGE_SHORT.get(other) }</span>
        </button>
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
        <button type="button" class="toolbar-btn theme-switch" {onclick} aria-label={name.clone()} title={name.clone()} data-keeps-menu="">
            { icon(glyph) }<span>{ name }</span>
        </button>
    }
}
