//! Keeps what the user has entered in a field that applies its value only on `change`.
//!
//! Yew sets a field's value on every render, and a playing run renders its panels several times a second.

use crate::prelude::*;

/// The value and the listeners that such a field must use.
pub(crate) struct Draft {
    pub(crate) text: String,
    pub(crate) oninput: Callback<InputEvent>,
    pub(crate) onchange: Callback<Event>,
}

/// Renders `field`, which shows `value` unless the user is editing it. `on_change` receives its `change` event.
pub(crate) fn with_draft(
    value: String,
    on_change: Callback<Event>,
    field: impl Fn(Draft) -> Html + 'static,
) -> Html {
    html! { <DraftField {value} {on_change} field={Callback::from(field)} /> }
}

#[derive(PartialEq, Properties)]
struct DraftFieldProps {
    value: String,
    on_change: Callback<Event>,
    field: Callback<Draft, Html>,
}

#[component]
fn DraftField(props: &DraftFieldProps) -> Html {
    // The value that is being edited, and the text so far.
    let edit = use_mut_ref(|| None::<(String, String)>);
    edit.borrow_mut().take_if(|(edited, _)| *edited != props.value);
    let text = edit.borrow().as_ref().map_or(&props.value, |(_, text)| text).clone();
    let oninput = callback!([edit, value = props.value.clone()], move |event: InputEvent| {
        edit.replace(Some((value.clone(), field_value(&event))));
    });
    let onchange = props.on_change.reform(move |event: Event| {
        edit.take();
        event
    });
    props.field.emit(Draft { text, oninput, onchange })
}
