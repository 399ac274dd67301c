//! The control that restores an earlier version of a program, a recorded lesson or another stored document.

use faultscope_store::Version;
use js_sys::Date;
use wasm_bindgen::JsValue;
use web_sys::HtmlSelectElement;

use crate::prelude::*;

/// Renders a button for one version, a menu for several, and nothing for none. `on_restore` receives the chosen text.
pub(crate) fn earlier_versions(versions: &[Version], lang: Lang, on_restore: &Callback<String>) -> Html {
    let mut versions = versions.to_vec();
    versions.retain(|version| !version.text.is_empty());
    let label = strings::RESTORE_PREVIOUS.get(lang);
    if let [Version { text, .. }] = &versions[..] {
        let text = text.clone();
        let onclick = on_restore.reform(move |_: MouseEvent| text.clone());
        return html! { <button type="button" class="text-btn restore-version" {onclick}>{ label }</button> };
    }
    if versions.is_empty() {
        return Html::default();
    }
    let options =
        Html::from_iter(versions.iter().map(|it| html! { <option>{ describe(it, lang) }</option> }));
    let onchange = callback!([on_restore], move |event: Event| {
        let chosen = selected_index(&event).checked_sub(1).and_then(|index| versions.get(index));
        event.target_unchecked_into::<HtmlSelectElement>().set_selected_index(0);
        chosen.inspect(|version| on_restore.emit(version.text.clone()));
    });
    html! {
        <select class="field restore-version" aria-label={label} {onchange}>
            <option selected=true>{ label }</option>{ options }
        </select>
    }
}

fn describe(version: &Version, lang: Lang) -> String {
    let time = match version.saved_ms {
        0 => strings::VERSION_UNDATED.get(lang).to_owned(),
        saved_ms => {
            Date::new(&(saved_ms as f64).into()).to_locale_string(lang.tag(), &JsValue::UNDEFINED).into()
        }
    };
    fill!(strings::VERSION_SUMMARY, lang, time, count = version.text.chars().count())
}
