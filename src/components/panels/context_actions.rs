//! The actions available for a selected node or message, shared by the inspector and the selection card.

use faultscope_controller::view::panels::context_actions::ContextAction;
use faultscope_controller::view::panels::fault_forms;
use faultscope_lab::i18n;

use crate::components::icons::icon;
use crate::prelude::*;

/// Renders an action's button, flagged if the action is outside the variant's fault model.
pub(super) fn button(
    session: &Session,
    item: &ContextAction,
    lang: Lang,
    on_intent: &Callback<Intent>,
) -> Html {
    let warning = fault_forms::fault_outside_model(session, &item.action)
        .map(|kind| fill!(strings::OUTSIDE_FAULT_MODEL, lang, what = i18n::fault_kind_label(kind).get(lang)));
    let onclick = callback!([on_intent, action = item.action.clone()], move |_: MouseEvent| {
        on_intent.emit(Intent::Act(action.clone()));
    });
    let class = classes!("context-action", item.is_fault.then_some("fault"));
    html! {
        <li class={item.is_advanced.then_some("advanced")}>
            <button type="button" {class} {onclick} aria-keyshortcuts={item.shortcut} title={warning.clone()}>
                { icon(item.icon) }<span>{ &item.label }</span>
                if warning.is_some() { <i class="outside-model-badge">{ strings::OUTSIDE_FAULT_MODEL_BADGE.get(lang) }</i> }
            </button>
        </li>
    }
}
