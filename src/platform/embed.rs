//! Embedded mode, which shows only the diagram, playback controls and lesson in a frame. `?embed` enables it,
//! and `static/pre-paint.js` flags the root element before the first paint.
//!
//! The host page sets the language and theme, first in the URL and later by messages (`static/embed-frame.js`).
//! Nothing is stored on the user's device, and the host's history is left alone.

use faultscope_framework::lab::i18n::Lang;
use faultscope_labs::catalogue::all_summaries;
use gloo::events::EventListener;
use js_sys::Reflect;
use web_sys::{Element, Window};
use yew::prelude::*;

use crate::components::icons::{Icon, icon};
use crate::platform::host::root;
use crate::platform::route;
use crate::state::intent::{Intent, ThemeChoice};
use crate::strings;

/// Requests a lesson for the next run that is opened, as `?lesson=` does.
pub(crate) fn request_lesson(id: &str) {
    if let Some(root) = root() {
        // Setting an attribute with a valid name cannot fail.
        let _ = root.set_attribute("data-lesson", id);
    }
}

/// Takes the lesson requested in the URL, so that it applies only to the first run opened.
pub(crate) fn take_requested_lesson() -> Option<String> {
    let root = root()?;
    let lesson = root.get_attribute("data-lesson")?;
    // Removing an existing attribute cannot fail.
    let _ = root.remove_attribute("data-lesson");
    Some(lesson)
}

/// Returns whether the host page has scrolled this frame out of view or hidden it.
pub(crate) fn is_offscreen() -> bool {
    root().is_some_and(|root| root.has_attribute("data-offscreen"))
}

/// Expands a bare lab id, ignoring case and trailing punctuation, to the spec of its first variant. Returns
/// any other text unchanged.
pub(crate) fn expand_lab_id(text: String) -> String {
    let lab_id = text.trim_end_matches(['.', ')', '。', '）']);
    let summary = all_summaries().find(|lab| lab.id.eq_ignore_ascii_case(lab_id));
    summary.map_or(text, |lab| format!("{}:{}", lab.id, lab.default_variant))
}

/// Listens for theme and language changes from the host page.
pub(crate) fn listen(window: &Window, on_intent: Callback<Intent>) -> EventListener {
    EventListener::new(window, "faultscope-preference", move |event| {
        let message = Reflect::get(event, &"detail".into()).ok().and_then(|message| message.as_string());
        if let Some(intent) = message.and_then(|message| parse_host_message(&message)) {
            on_intent.emit(intent);
        }
    })
}

fn parse_host_message(message: &str) -> Option<Intent> {
    match message {
        "light" => Some(Intent::Theme(ThemeChoice::Light)),
        "dark" => Some(Intent::Theme(ThemeChoice::Dark)),
        "system" => Some(Intent::Theme(ThemeChoice::System)),
        "en" => Some(Intent::Lang(Lang::En)),
        "zh-CN" => Some(Intent::Lang(Lang::Zh)),
        _ => None,
    }
}

/// Renders a link that opens the full page with the run as it is at the time of the click.
pub(crate) fn full_page_link(current_spec: impl Fn() -> String + 'static, lang: Lang) -> Html {
    let update_href = Callback::from(move |event: Event| {
        if let Some(anchor) = event.target_dyn_into::<Element>() {
            let url = format!("{}{}", route::base_url(), route::fragment(&current_spec()));
            // Setting `href` cannot fail.
            let _ = anchor.set_attribute("href", &url);
        }
    });
    let onfocus: Callback<FocusEvent> = update_href.reform(Into::into);
    let onclick: Callback<MouseEvent> = update_href.reform(Into::into);
    let onpointerdown: Callback<PointerEvent> = update_href.reform(Into::into);
    html! {
        <a class="full-page-link" href={route::base_url()} target="_blank" rel="noopener" title={strings::OPEN_FULL_PAGE.get(lang)} {onfocus} {onclick} {onpointerdown}>
            { icon(Icon::Share) }<span class="visually-hidden">{ strings::OPEN_FULL_PAGE.get(lang) }</span>
        </a>
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn bare_lab_id_expands_to_run_spec() {
        for lab in all_summaries() {
            let run = expand_lab_id(lab.id.to_owned());
            assert!(faultscope_labs::open(&run).is_ok(), "{run}");
            assert_eq!(expand_lab_id(run.clone()), run, "a full run spec should be unchanged");
        }
        assert_eq!(expand_lab_id("nowhere".to_owned()), "nowhere");
    }

    #[test]
    fn host_can_set_only_theme_and_language() {
        assert_eq!(parse_host_message("dark"), Some(Intent::Theme(ThemeChoice::Dark)));
        assert_eq!(parse_host_message("zh-CN"), Some(Intent::Lang(Lang::Zh)));
        assert_eq!(parse_host_message("raft:basic"), None);
    }
}
