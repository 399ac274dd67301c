//! The button that chooses a compiled program.

use std::rc::Rc;

use faultscope_controller::intent::{ErasedValue, Intent};
use web_sys::HtmlInputElement;
use yew::prelude::*;

/// Renders a file picker. It accepts any file, since `go build` adds no extension.
pub(crate) fn binary_picker(class: &'static str, label: &'static str, on_intent: &Callback<Intent>) -> Html {
    let on_intent = on_intent.clone();
    let onchange = Callback::from(move |event: Event| {
        let Some(input) = event.target_dyn_into::<HtmlInputElement>() else { return };
        if let Some(file) = input.files().and_then(|files| files.get(0)) {
            on_intent.emit(Intent::OpenBinary(ErasedValue(Rc::new(file))));
        }
        // Reset the input so that choosing the rebuilt file fires another event.
        input.set_value("");
    });
    html! {
        <label class={classes!("binary-picker", class)}>{ label }<input class="visually-hidden" type="file" {onchange} /></label>
    }
}
