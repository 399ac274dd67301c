//! The user's language and theme, persisted where possible and mirrored on the root element.

use std::cell::RefCell;

use faultscope_controller::intent::ThemeChoice;
use faultscope_controller::view::theme::{parse_theme, theme_name};
use faultscope_lab::i18n::Lang;
use faultscope_scene::Theme;
use faultscope_store::Preference;
use web_sys::{Document, MediaQueryList};

use crate::platform::storage;

/// Matches when the system uses a dark colour scheme.
pub(crate) const DARK_QUERY: &str = "(prefers-color-scheme: dark)";

/// Matches when the system overrides all colours.
pub(crate) const FORCED_COLORS_QUERY: &str = "(forced-colors: active)";

/// Matches when the user prefers less animation.
pub(crate) const REDUCED_MOTION_QUERY: &str = "(prefers-reduced-motion: reduce)";

/// Returns the document's language, which `static/js/pre-paint.js` sets before the first paint from the stored
/// choice or the browser's preference.
pub(crate) fn language() -> Lang {
    if root_attribute("lang").starts_with("zh") { Lang::Zh } else { Lang::En }
}

/// Returns the user's theme preference.
pub(crate) fn theme() -> ThemeChoice {
    parse_theme(&root_attribute("data-theme"))
}

fn root_attribute(attribute: &str) -> String {
    let root = web_sys::window().and_then(|window| window.document()?.document_element());
    root.and_then(|root| root.get_attribute(attribute)).unwrap_or_default()
}

/// Persists the language, if storage is available.
pub(crate) fn save_language(lang: Lang) {
    storage::set_preference(Preference::Language, lang.code());
}

/// Persists the theme, if storage is available.
pub(crate) fn save_theme(theme: ThemeChoice) {
    storage::set_preference(Preference::Theme, theme_name(theme));
}

/// Returns the preference that applies. Forced colours set the background, so the theme must follow the system.
fn effective_theme(choice: ThemeChoice) -> ThemeChoice {
    if are_colors_forced() { ThemeChoice::System } else { choice }
}

/// Resolves a preference to the light or dark theme.
pub(crate) fn resolve_theme(choice: ThemeChoice) -> Theme {
    match effective_theme(choice) {
        ThemeChoice::Light => Theme::Light,
        ThemeChoice::Dark => Theme::Dark,
        ThemeChoice::System if media_matches(DARK_QUERY) => Theme::Dark,
        ThemeChoice::System => Theme::Light,
    }
}

/// Returns whether forced-colours mode is active.
pub(crate) fn are_colors_forced() -> bool {
    media_matches(FORCED_COLORS_QUERY)
}

/// Returns whether a media query matches. Each query is parsed once, because some are needed in every frame.
pub(crate) fn media_matches(query: &'static str) -> bool {
    thread_local! {
        static LISTS: RefCell<Vec<(&'static str, MediaQueryList)>> = const { RefCell::new(Vec::new()) };
    }
    LISTS.with_borrow_mut(|lists| {
        if let Some((_, list)) = lists.iter().find(|(known, _)| *known == query) {
            return list.matches();
        }
        let Some(list) = media_query(query) else { return false };
        let is_match = list.matches();
        lists.push((query, list));
        is_match
    })
}

/// Parses a media query.
pub(crate) fn media_query(query: &str) -> Option<MediaQueryList> {
    web_sys::window()?.match_media(query).ok().flatten()
}

/// Sets the document's language, theme and title.
pub(crate) fn apply_to_document(lang: Lang, theme: ThemeChoice, title: &str) {
    let Some(document) = web_sys::window().and_then(|window| window.document()) else { return };
    if document.title() != title {
        document.set_title(title);
    }
    let Some(root) = document.document_element() else { return };
    let lang_result = match lang {
        Lang::En => root.set_attribute("lang", "en"),
        Lang::Zh => root.set_attribute("lang", "zh-CN"),
    };
    let theme = effective_theme(theme);
    let theme_result = match theme {
        ThemeChoice::System => root.remove_attribute("data-theme"),
        chosen => root.set_attribute("data-theme", theme_name(chosen)),
    };
    if lang_result.and(theme_result).is_err() {
        web_sys::console::warn_1(&"failed to set an attribute on the root element".into());
    }
    set_theme_color(&document, theme);
}

/// Sets the colour of the mobile browser's chrome. `index.html` has one meta tag per system scheme, and an
/// explicit choice overrides both.
fn set_theme_color(document: &Document, theme: ThemeChoice) {
    use faultscope_scene::ColorToken;
    use faultscope_scene::theme::hex;
    for (id, system_theme) in [("theme-color-light", Theme::Light), ("theme-color-dark", Theme::Dark)] {
        let effective = match theme {
            ThemeChoice::System => system_theme,
            ThemeChoice::Light => Theme::Light,
            ThemeChoice::Dark => Theme::Dark,
        };
        if let Some(tag) = document.get_element_by_id(id)
            && tag.set_attribute("content", hex(ColorToken::Paper, effective)).is_err()
        {
            web_sys::console::warn_1(&"failed to set the theme-color meta tag".into());
        }
    }
}
