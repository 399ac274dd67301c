//! The button that chooses a compiled program.

use faultscope_controller::intent::ErasedValue;

use crate::platform::events::take_files;
use crate::prelude::*;

/// Renders a file picker. It accepts any file, since `go build` adds no extension.
pub(crate) fn binary_picker(class: &'static str, label: &'static str, on_intent: &Callback<Intent>) -> Html {
    let onchange = callback!([on_intent], move |event: Event| {
        if let Some(file) = take_files(&event).into_iter().next() {
            on_intent.emit(Intent::OpenProgram(ErasedValue(Rc::new(file))));
        }
    });
    html! {
        <label class={classes!("binary-picker", class)}>{ label }<input class="visually-hidden" type="file" {onchange} /></label>
    }
}
