//! The sheet for running forwards or backwards to an event, or until a typed condition.

use faultscope_framework::run::session::Breakpoint;

use super::sheet::Sheet;
use super::{PanelProps, name_and_id};
use crate::components::icons::icon;
use crate::prelude::*;

/// Example conditions, which fill in the field when clicked.
const EXAMPLES: [&str; 4] = ["any.status = down", "time >= 500ms", "event crash", "event lost"];

/// The run-until sheet.
#[component]
pub(crate) fn RunUntilSheet(props: &PanelProps) -> Html {
    let lang = props.lang;
    let session = props.handle.read();
    let nodes: Vec<NodeId> = session.world().nodes().map(|node| node.id).collect();
    let selected = match props.selection {
        Selection::Node(node) => nodes.iter().position(|id| *id == node),
        _ => None,
    };
    let chosen = use_state(|| selected.unwrap_or(0));
    let draft = use_state(String::new);
    let node = nodes.get(*chosen).copied();
    let parse_error = match draft.trim() {
        "" => None,
        text => session.parse_predicate(text).err().map(|error| error.message(lang)),
    };
    let choose = callback!([chosen], move |event: Event| chosen.set(selected_index(&event)));
    let oninput = callback!([draft], move |event: InputEvent| draft.set(field_value(&event)));
    let onsubmit = callback!([on_intent = props.on_intent.clone(), draft], move |event: SubmitEvent| {
        event.prevent_default();
        on_intent.emit(Intent::RunUntil(draft.trim().to_owned()));
    });
    let is_invalid = parse_error.is_some();
    let disabled = is_invalid || draft.trim().is_empty();
    html! {
        <Sheet title={strings::RUN_UNTIL.get(lang)} class="until-sheet" {lang} on_intent={props.on_intent.clone()}>
            <h3 class="label">{ strings::ANYWHERE.get(lang) }</h3>
            { for [(Breakpoint::Message, strings::UNTIL_MESSAGE), (Breakpoint::Note, strings::UNTIL_NOTE), (Breakpoint::Decision, strings::UNTIL_DECISION), (Breakpoint::Violation, strings::UNTIL_VIOLATION)]
                .map(|(stop, name)| stop_row(stop, name, props)) }
            <h3 class="label">{ strings::AT_A_NODE.get(lang) }</h3>
            <div class="control">
                <select class="field" aria-label={strings::NODES.get(lang)} onchange={choose}>
                    { for nodes.iter().enumerate().map(|(index, id)| html! { <option selected={index == *chosen}>{ name_and_id(&session, *id, lang) }</option> }) }
                </select>
            </div>
            { for node.into_iter().flat_map(|id| [
                (Breakpoint::MessageTo(id), strings::MESSAGE_TO_NODE), (Breakpoint::MessageFrom(id), strings::MESSAGE_FROM_NODE), (Breakpoint::StepAt(id), strings::STEP_AT_NODE),
            ]).map(|(stop, name)| stop_row(stop, name, props)) }
            <h3 class="label">{ strings::AS_TEXT.get(lang) }</h3>
            <form class={classes!("condition", is_invalid.then_some("wrong"))} {onsubmit}>
                <div class="control">
                    <input class="field code" type="text" autocomplete="off" spellcheck="false" aria-label={strings::AS_TEXT.get(lang)}
                        placeholder={EXAMPLES[0]} value={(*draft).clone()} {oninput} aria-invalid={is_invalid.then_some("true")} />
                    <button type="submit" class="btn" {disabled}>{ strings::RUN_BUTTON.get(lang) }</button>
                </div>
                <p class="help" role={is_invalid.then_some("alert")}>{ parse_error.unwrap_or_else(|| strings::CONDITION_HELP.get(lang).to_owned()) }</p>
                <div class="examples">{ for EXAMPLES.map(|example| example_button(example, &draft)) }</div>
            </form>
        </Sheet>
    }
}

fn example_button(example: &'static str, draft: &UseStateHandle<String>) -> Html {
    let onclick = callback!([setter = draft.setter()], move |_: MouseEvent| setter.set(example.to_owned()));
    html! { <button type="button" class="context-action" {onclick}><code>{ example }</code></button> }
}

/// Renders a kind of event with buttons for its previous and next occurrence.
fn stop_row(stop: Breakpoint, name: LocalizedText, props: &PanelProps) -> Html {
    let lang = props.lang;
    let name = name.get(lang);
    let button = |intent: Intent, label: LocalizedText, glyph: Icon| {
        let onclick = props.on_intent.reform(move |_: MouseEvent| intent.clone());
        let label = fill!(label, lang, what = name);
        html! { <button type="button" class="btn" aria-label={label.clone()} title={label} {onclick}>{ icon(glyph) }</button> }
    };
    html! {
        <div class="direction-pair">
            <span>{ name }</span>
            { button(Intent::RewindTo(stop), strings::BACK_TO, Icon::Back) }
            { button(Intent::RunTo(stop), strings::FORWARD_TO, Icon::Play) }
        </div>
    }
}
