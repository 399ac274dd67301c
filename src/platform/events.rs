//! Creates event listeners, and reads the form field that an event came from.

use web_sys::{File, FileList, HtmlInputElement, HtmlSelectElement};
use yew::prelude::*;

/// Creates a [`Callback`] from a `move` closure, after binding the values that the closure captures.
///
/// In the list, `name` binds a clone of that variable, and `name = expression` binds the expression:
/// `callback!([on_intent, set_text = text.setter()], move |event: Event| …)`.
macro_rules! callback {
    (@value $name:ident) => { $name.clone() };
    (@value $name:ident $value:expr) => { $value };
    ([$($name:ident $(= $value:expr)?),+ $(,)?], $closure:expr $(,)?) => {{
        let ($($name,)+) = ($($crate::platform::events::callback!(@value $name $($value)?),)+);
        ::yew::Callback::from($closure)
    }};
}
pub(crate) use callback;

/// Returns the value of the `input`, `select` or `textarea` element that is the event's target.
pub(crate) fn field_value(event: &Event) -> String {
    // The binding reads the property by name, so it serves all three elements.
    event.target_unchecked_into::<HtmlInputElement>().value()
}

/// Returns the position of the chosen option in the `select` element that is the event's target, or 0 if there is none.
pub(crate) fn selected_index(event: &Event) -> usize {
    usize::try_from(event.target_unchecked_into::<HtmlSelectElement>().selected_index()).unwrap_or_default()
}

/// Returns the files of the file input that is the event's target, and resets it so that choosing the same file again
/// fires another event.
pub(crate) fn take_files(event: &Event) -> Vec<File> {
    let input: HtmlInputElement = event.target_unchecked_into();
    let files = file_vec(input.files());
    input.set_value("");
    files
}

/// Returns the files that are dropped.
pub(crate) fn dropped_files(event: &DragEvent) -> Vec<File> {
    file_vec(event.data_transfer().and_then(|transfer| transfer.files()))
}

fn file_vec(files: Option<FileList>) -> Vec<File> {
    files.iter().flat_map(|files| (0..files.length()).filter_map(|index| files.get(index))).collect()
}
