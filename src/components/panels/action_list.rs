//! An editor for the run's past and scheduled actions, which can be added, removed or moved in time. The
//! opened run is kept as a separate branch.

use faultscope_framework::run::names::NodeNames;
use faultscope_lab::i18n;
use faultscope_lab::units::{format_scaled, parse_scaled};
use faultscope_sim::{ActionTime, ScheduledAction};
use web_sys::HtmlInputElement;

use super::PanelProps;
use crate::components::draft::{Draft, with_draft};
use crate::components::icons::icon;
use crate::prelude::*;

/// The maximum number of actions listed around the cursor.
const MAX_LISTED: usize = 100;

/// The list of actions and the form for adding one.
#[component]
pub(super) fn ActionList(props: &PanelProps) -> Html {
    let lang = props.lang;
    let on_intent = &props.on_intent;
    let session = props.handle.read();
    let actions = session.run().actions();
    let now_us = session.now_us();
    let end_us = session.end_us();
    let boot_steps = session.boot_steps();
    // Do not reveal actions past the simulated part of the run.
    let visible = actions.iter().take_while(|scheduled| scheduled.time.at_us <= end_us).count();
    let applied = actions[..visible].iter().take_while(|scheduled| scheduled.time.at_us <= now_us).count();
    let first = applied.saturating_sub(MAX_LISTED / 2).min(visible.saturating_sub(MAX_LISTED));
    let last = visible.min(first + MAX_LISTED);
    let row = |index: usize| {
        let scheduled = &actions[index];
        let description = i18n::describe_action_with_node(&scheduled.action, session.wording(lang));
        let at_us = scheduled.time.at_us;
        let all = actions.to_vec();
        let remove = {
            let mut rest = all.clone();
            rest.remove(index);
            on_intent.reform(move |_: MouseEvent| Intent::ReplaceActions(rest.clone()))
        };
        let seek = on_intent.reform(move |_: MouseEvent| Intent::SeekTime(at_us));
        let on_intent = on_intent.clone();
        let label = strings::ACTION_LIST_TIME.get(lang);
        let onchange = Callback::from(move |event: Event| {
            let field = event.target_unchecked_into::<HtmlInputElement>();
            match parse_scaled(&field.value(), 3) {
                Some(at_us) => {
                    let mut moved = all.clone();
                    moved[index].time = action_time(at_us, boot_steps);
                    on_intent.emit(Intent::ReplaceActions(moved));
                }
                None => field.set_value(&format_scaled(at_us, 3)),
            }
        });
        let time = with_draft(format_scaled(at_us, 3), onchange, move |Draft { text, oninput, onchange }| {
            html! { <input class="field num" type="text" inputmode="decimal" autocomplete="off" aria-label={label} value={text} {oninput} {onchange} /> }
        });
        html! {
            <li key={format!("{index} {}", scheduled.action)} class={(at_us > now_us).then_some("later")}>
                { time }
                <button type="button" class="action-text" onclick={seek} title={fill!(strings::ACTION_LIST_SEEK, lang, what = description)}>{ &description }</button>
                <button type="button" class="close" onclick={remove} aria-label={fill!(strings::ACTION_LIST_REMOVE, lang, what = description)}>{ icon(Icon::Close) }</button>
            </li>
        }
    };
    let hidden = visible - (last - first);
    html! {
        <>
            <h3 class="label">{ strings::ACTION_LIST_TITLE.get(lang) }</h3>
            if visible == 0 { <p class="note">{ strings::ACTION_LIST_EMPTY.get(lang) }</p> }
            <ol class="action-list">{ for (first..last).map(row) }</ol>
            if hidden > 0 { <p class="note">{ fill!(strings::MORE, lang, count = format_thousands(hidden as u64)) }</p> }
            <AddForm names={session.node_names()} {now_us} {boot_steps} actions={actions.to_vec()} {lang} on_intent={on_intent.clone()} />
        </>
    }
}

/// Returns the `ActionTime` that precedes all other events at `at_us`, except that at time zero the nodes boot
/// first.
fn action_time(at_us: u64, boot_steps: u64) -> ActionTime {
    ActionTime { at_us, after_steps: if at_us == 0 { boot_steps as u32 } else { 0 } }
}

#[derive(Clone, PartialEq, Properties)]
struct AddFormProps {
    names: NodeNames,
    now_us: u64,
    boot_steps: u64,
    actions: Vec<ScheduledAction>,
    lang: Lang,
    on_intent: Callback<Intent>,
}

/// A form that inserts an action at any time, keeping later ones.
#[component]
fn AddForm(props: &AddFormProps) -> Html {
    let lang = props.lang;
    let time_text = use_state(|| None::<String>);
    let action_text = use_state(String::new);
    let time = time_text.as_ref().map_or_else(|| format_scaled(props.now_us, 3), Clone::clone);
    let action = props.names.parse_action(action_text.trim());
    let parse_error = match &action {
        Err(error) if !action_text.trim().is_empty() => Some(error.message(lang)),
        _ => None,
    };
    let scheduled = action.ok().zip(parse_scaled(&time, 3));
    let scheduled = scheduled
        .map(|(action, at_us)| ScheduledAction { time: action_time(at_us, props.boot_steps), action });
    let disabled = scheduled.is_none();
    let onsubmit = {
        let on_intent = props.on_intent.clone();
        let actions = props.actions.clone();
        let action_text = action_text.setter();
        Callback::from(move |event: SubmitEvent| {
            event.prevent_default();
            if let Some(scheduled) = scheduled.clone() {
                on_intent.emit(Intent::ReplaceActions(actions.iter().cloned().chain([scheduled]).collect()));
                action_text.set(String::new());
            }
        })
    };
    let on_time_input = callback!([setter = time_text.setter()], move |event: InputEvent| {
        setter.set(Some(field_value(&event)));
    });
    let on_action_input =
        callback!([setter = action_text.setter()], move |event: InputEvent| setter.set(field_value(&event)));
    html! {
        <form class={classes!("add-action", parse_error.is_some().then_some("wrong"))} {onsubmit}>
            <div class="control">
                <input class="field num" type="text" inputmode="decimal" autocomplete="off" aria-label={strings::ACTION_LIST_TIME.get(lang)} value={time} oninput={on_time_input} />
                <input class="field code" type="text" autocomplete="off" spellcheck="false" aria-label={strings::ACTION_LIST_ACTION.get(lang)} placeholder="crash.n2"
                    value={(*action_text).clone()} oninput={on_action_input} aria-invalid={parse_error.is_some().then_some("true")} />
                <button type="submit" class="btn" {disabled}>{ strings::ACTION_LIST_ADD.get(lang) }</button>
            </div>
            if let Some(parse_error) = parse_error { <p class="help" role="alert">{ parse_error }</p> }
        </form>
    }
}
