//! The inspector, which shows a node's state and the changes made by its last step, or an in-flight message.

use faultscope_controller::actions::inspected_node;
use faultscope_controller::view::panels::context_actions::{message_actions, node_actions};
use faultscope_framework::render::diagram;
use faultscope_framework::run::session::{Breakpoint, NodeInspection};
use faultscope_lab::i18n::status_label;
use faultscope_scene::ColorToken;
use faultscope_scene::theme::css_variable;
use faultscope_sim::{DeliveryOutcome, InFlightMessage, Node, Status};
use serde_json::Value;

use super::command::Commands;
use super::{PanelProps, context_actions, name_and_id, value};
use crate::components::icons::icon;
use crate::components::panes;
use crate::prelude::*;

/// The inspector pane.
#[component]
pub(crate) fn Inspector(props: &PanelProps) -> Html {
    let session = props.handle.read();
    let lang = props.lang;
    let flight = match props.selection {
        Selection::Message(number) => Some(session.world().message_in_flight(number)),
        _ => None,
    };
    let node = inspected_node(&session, props.selection);
    html! {
        <section class="section inspector" aria-label={strings::INSPECTOR.get(lang)}>
            {
                match (flight, node) {
                    (Some(Some(flight)), _) => message_details(&session, flight, props),
                    (Some(None), _) => message_gone_note(props),
                    (None, Some(node)) => node_state(&session, node, props),
                    (None, None) => html! {},
                }
            }
            if props.rules.is_none() { <Commands ..props.clone() /> }
        </section>
    }
}

/// Renders a text-sized node icon with the same fill, border and hatching as in the diagram.
fn node_icon(session: &Session, node: NodeId) -> Html {
    let style = diagram::node_body_style(session, node).unwrap_or_default();
    let paint =
        |color: Option<ColorToken>| format!("var({})", css_variable(color.unwrap_or(ColorToken::Sheet)));
    html! {
        <svg class="disc" viewBox="0 0 32 32" aria-hidden="true" focusable="false">
            <circle cx="16" cy="16" r="12" fill={paint(style.fill)} stroke={paint(style.stroke)}
                stroke-width={format_length(f64::from(style.width.clamp(1.5, 3.5)))} stroke-dasharray={style.dash.map(|_| "5 3.4")} />
            if style.hatch {
                <path class="hatch" d="M6 20.5L20.5 6M8.5 24.5L24.5 8.5M13 26.5L26.5 13" />
            }
        </svg>
    }
}

/// Renders a node's icon, `name`, role and status.
pub(super) fn node_header(session: &Session, node: &Node, name: &str, lang: Lang) -> Html {
    let appearance = session.variant().appearance(session.world(), node, session.export_wording(lang));
    let state = status_label(node.status).get(lang);
    let role = if appearance.role.is_empty() || appearance.role == state {
        state.to_owned()
    } else {
        fill!(strings::ROLE_AND_STATUS, lang, role = appearance.role, status = state)
    };
    html! {
        <div class="selection-header">{ node_icon(session, node.id) }<b>{ name }</b><span>{ role }</span></div>
    }
}

fn node_state(session: &Session, id: NodeId, props: &PanelProps) -> Html {
    let lang = props.lang;
    let (Some(node), Some(inspection)) = (session.world().node(id), session.inspect(id)) else {
        return html! {};
    };
    let actions = node_actions(session, id, props.rules.as_ref(), lang);
    // The accent colour is reserved for changes made by the current step.
    let is_current_step = inspection.changed_at_step == session.step() && inspection.changed_at_step > 0;
    let fields = inspection.fields.iter();
    html! {
        <>
            <header>
                <h2 class="label">{ strings::STATE.get(lang) }</h2>
                { step_navigation(&inspection, props) }
            </header>
            { node_picker(session, id, props) }
            { node_header(session, node, &name_and_id(session, node.id, lang), lang) }
            <div class="fields" role="group" aria-label={strings::STATE.get(lang)}><dl class="kv">
                { for fields.map(|field| field_row(&field.label, &field.value, field.previous.as_ref(), is_current_step, lang)) }
            </dl></div>
            <ul class="context-actions" aria-label={strings::ACTIONS.get(lang)}>
                { for actions.iter().filter(|action| !action.is_advanced).map(|action| context_actions::button(session, action, lang, &props.on_intent)) }
                <li>
                    <button type="button" class="context-action" onclick={open_all_actions(id, &props.on_intent)} aria-haspopup="dialog">
                        { icon(Icon::More) }<span>{ strings::MORE_ACTIONS.get(lang) }</span>
                    </button>
                </li>
            </ul>
        </>
    }
}

/// Renders buttons that seek to the node's latest, previous and next steps.
fn step_navigation(inspection: &NodeInspection, props: &PanelProps) -> Html {
    let lang = props.lang;
    let id = inspection.node;
    let step = inspection.changed_at_step;
    let node = props.handle.read().node_name(id, lang);
    let emit = |intent: Intent| props.on_intent.reform(move |_: MouseEvent| intent.clone());
    let text = match inspection.fields.iter().any(|field| field.previous.is_some()) {
        _ if step == 0 => strings::NOT_STARTED.get(lang).to_owned(),
        true => fill!(strings::CHANGED_AT, lang, step = format_thousands(step)),
        false => fill!(strings::STEP_WITHOUT_CHANGE, lang, step = format_thousands(step)),
    };
    let previous_label = fill!(strings::PREVIOUS_NODE_STEP, lang, node);
    let next_label = fill!(strings::NEXT_NODE_STEP, lang, node);
    html! {
        <span class="btn-group">
            <button type="button" class="at" disabled={step == 0} onclick={emit(Intent::SeekStep(step))}>{ text }</button>
            <button type="button" class="inline-btn" title={previous_label.clone()} aria-label={previous_label} aria-keyshortcuts="," disabled={step == 0}
                onclick={emit(Intent::RewindTo(Breakpoint::StepAt(id)))}>{ panes::arrow(false) }</button>
            <button type="button" class="inline-btn" title={next_label.clone()} aria-label={next_label} aria-keyshortcuts="."
                onclick={emit(Intent::RunTo(Breakpoint::StepAt(id)))}>{ panes::arrow(true) }</button>
        </span>
    }
}

/// Returns a click handler that opens the full list of a node's actions.
fn open_all_actions(id: NodeId, on_intent: &Callback<Intent>) -> Callback<MouseEvent> {
    callback!([on_intent], move |_: MouseEvent| {
        on_intent.emit(Intent::SelectWithoutPopover(Selection::Node(id)));
        on_intent.emit(Intent::Overlay(Some(Overlay::Actions)));
    })
}

/// Renders a button for each node, so that nodes can be inspected without the diagram.
fn node_picker(session: &Session, inspected: NodeId, props: &PanelProps) -> Html {
    let lang = props.lang;
    let node_button = |node: &Node| {
        let id = node.id;
        let onclick =
            props.on_intent.reform(move |_: MouseEvent| Intent::SelectWithoutPopover(Selection::Node(id)));
        let is_down = node.status == Status::Down;
        let name = session.node_name(id, lang);
        let label =
            fill!(strings::NODE_AND_STATUS, lang, node = name, status = status_label(node.status).get(lang));
        html! {
            <button type="button" {onclick} aria-label={label} aria-pressed={(id == inspected).to_string()}
                class={classes!(is_down.then_some("down"))}>{ name }</button>
        }
    };
    html! {
        <div class="nodes" role="group" aria-label={strings::NODES.get(lang)}>
            { for session.world().nodes().map(node_button) }
        </div>
    }
}

/// Renders a field, with its previous value if the node's last step changed it. `is_current_step` indicates
/// that this step is at the cursor.
fn field_row(
    label: &str,
    current: &Value,
    previous: Option<&Value>,
    is_current_step: bool,
    lang: Lang,
) -> Html {
    let class = classes!(
        "row",
        previous.is_some().then_some(if is_current_step { "changed" } else { "changed-earlier" })
    );
    html! { <div {class}><dt>{ label.to_owned() }</dt><dd>{ value::render_diff(current, previous, lang) }</dd></div> }
}

fn message_details(session: &Session, flight: &InFlightMessage, props: &PanelProps) -> Html {
    let lang = props.lang;
    let name = flight.body.name();
    let kind = session.lab().message_kind(name).map_or(0, |kind| kind.color_index);
    let actions = message_actions(session, flight, props.rules.as_ref(), lang);
    let number = fill!(strings::MESSAGE_NUMBER, lang, number = format_thousands(flight.id));
    html! {
        <>
            <header><h2 class="label">{ strings::MESSAGE.get(lang) }</h2><span class="muted">{ number }</span></header>
            <div class="selection-header">
                { message_icon(kind, flight.body.is_reply()) }
                <b>{ name }</b>
                <span>{ describe_route(session, flight, lang) }</span>
            </div>
            <div class="fields" role="group" aria-label={strings::STATE.get(lang)}><dl class="kv">
                { text_row(strings::SENT.get(lang), format_time(flight.sent_us)) }
                { text_row(strings::ARRIVES.get(lang), describe_arrival(session, flight, lang)) }
                { body_rows(&flight.body.fields(), session, lang) }
            </dl></div>
            <ul class="context-actions" aria-label={strings::ACTIONS.get(lang)}>
                { for actions.iter().map(|action| context_actions::button(session, action, lang, &props.on_intent)) }
            </ul>
        </>
    }
}

/// Names a message's sender and receiver.
pub(super) fn describe_route(session: &Session, flight: &InFlightMessage, lang: Lang) -> String {
    format!("{} → {}", session.node_name(flight.from, lang), session.node_name(flight.to, lang))
}

/// Renders a message icon as in the event log: a disc or diamond by kind, hollow for a reply.
pub(super) fn message_icon(kind: u8, is_reply: bool) -> Html {
    let class = classes!("kind", format!("kind-{kind}"), is_reply.then_some("reply"));
    let path = if ColorToken::kind_is_diamond(kind) {
        "M8 1.5L14.5 8 8 14.5 1.5 8z"
    } else {
        "M8 2.5a5.5 5.5 0 1 1 0 11a5.5 5.5 0 1 1 0-11z"
    };
    html! { <svg {class} viewBox="0 0 16 16" aria-hidden="true" focusable="false"><path d={path} /></svg> }
}

/// Describes when or whether a message will arrive if the user does not intervene.
fn describe_arrival(session: &Session, flight: &InFlightMessage, lang: Lang) -> String {
    if flight.held {
        return strings::HELD_BACK.get(lang).to_owned();
    }
    if flight.waiting {
        return strings::QUEUED_AT_PAUSED_NODE.get(lang).to_owned();
    }
    match flight.outcome {
        DeliveryOutcome::Lost => strings::WILL_BE_LOST.get(lang).to_owned(),
        DeliveryOutcome::Partitioned => strings::LOST_TO_PARTITION.get(lang).to_owned(),
        DeliveryOutcome::Arrive => {
            let remaining = format_time(flight.arrives_us.saturating_sub(session.now_us()));
            fill!(strings::ARRIVES_IN, lang, time = format_time(flight.arrives_us), left = remaining)
        }
    }
}

fn text_row(label: &str, text: String) -> Html {
    html! { <div class="row"><dt>{ label.to_owned() }</dt><dd><span class="scalar">{ text }</span></dd></div> }
}

fn body_rows(fields: &Value, session: &Session, lang: Lang) -> Html {
    match fields {
        Value::Object(map) => map
            .iter()
            .map(|(key, value)| field_row(session.lab().field_label(key), value, None, false, lang))
            .collect(),
        Value::Null => html! {},
        other => field_row(strings::BODY.get(lang), other, None, false, lang),
    }
}

/// Renders a note that the selected message has been delivered or lost.
fn message_gone_note(props: &PanelProps) -> Html {
    let lang = props.lang;
    let onclick = props.on_intent.reform(|_: MouseEvent| Intent::Select(Selection::Nothing));
    html! {
        <>
            <header><h2 class="label">{ strings::MESSAGE.get(lang) }</h2></header>
            <p class="note">{ strings::MESSAGE_GONE.get(lang) }</p>
            <ul class="context-actions"><li>
                <button type="button" class="context-action" {onclick}>{ icon(Icon::Close) }<span>{ strings::DESELECT.get(lang) }</span></button>
            </li></ul>
        </>
    }
}
