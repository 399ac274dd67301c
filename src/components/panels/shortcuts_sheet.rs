//! The keyboard shortcut reference.

use faultscope_framework::lab::i18n::LocalizedText;
use yew::prelude::*;

use super::sheet::Sheet;
use super::{PanelProps, strings};

/// The sheet that lists all shortcuts.
#[component]
pub(crate) fn ShortcutsSheet(props: &PanelProps) -> Html {
    let lang = props.lang;
    let row = |(keys, text): &(&'static [&'static str], LocalizedText)| {
        html! {
            <div class="row">
                <dt>{ for keys.iter().map(|key| html! { <kbd>{ *key }</kbd> }) }</dt>
                <dd>{ text.get(lang) }</dd>
            </div>
        }
    };
    html! {
        <Sheet title={strings::SHORTCUTS.get(lang)} class="shortcuts" {lang} on_intent={props.on_intent.clone()}>
            {
                for strings::SHORTCUT_GROUPS.iter().map(|(title, keys)| html! {
                    <>
                        <h3 class="label">{ title.get(lang) }</h3>
                        <dl>{ for keys.iter().map(row) }</dl>
                    </>
                })
            }
            <p class="note">{ strings::SHORTCUTS_NOTE.get(lang) }</p>
        </Sheet>
    }
}
