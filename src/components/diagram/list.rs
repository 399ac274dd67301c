//! The diagram's accessible equivalent for screen readers and keyboards: a button for each node, in-flight
//! message and hotspot. The list is invisible, and the diagram marks the item that has the focus.

use faultscope_controller::view::diagram::geometry::subject_of;
use faultscope_controller::view::diagram::surface::{FocusedItem, activate};
use faultscope_framework::render::diagram::TextView;
use faultscope_lab::interaction::Hotspot;
use faultscope_sim::InFlightMessage;
use web_sys::FocusEvent;

use crate::components::panels::PanelProps;
use crate::prelude::*;

/// The maximum number of nodes listed around the selection. The others appear only as a count, but keyboard
/// shortcuts can still select them.
const MAX_NODES: usize = 60;
/// The maximum number of messages listed. The others appear only as a count.
const MAX_MESSAGES: usize = 40;

/// A list entry: its Yew key, the item it selects and its label.
struct ListEntry {
    key: String,
    selection: Selection,
    label: String,
}

/// The callback for the item that has the keyboard focus, if any.
type OnFocus = Callback<Option<FocusedItem>>;

/// Renders the diagram as a list of buttons.
pub(crate) fn accessible_list(
    props: &PanelProps,
    view: &TextView,
    hotspots: &[Hotspot],
    is_listed: impl Fn(&Hotspot) -> bool,
    on_focus: &OnFocus,
) -> Html {
    let session = props.handle.read();
    let lang = props.lang;
    let (nodes, omitted_nodes) = node_items(view, props.selection);
    let (messages, omitted) = message_items(&session, lang);
    let count = omitted.to_string();
    let listed = hotspots.iter().enumerate().filter(|(_, it)| is_listed(it));
    html! {
        <div class="diagram-list" role="group" aria-label={strings::DIAGRAM_LIST.get(lang)} onfocusout={on_focus.reform(|_| None)}>
            <p class="label">{ strings::NODES.get(lang) }</p>
            <ul>
                { for nodes.into_iter().enumerate().map(|(index, item)| row(index, item, props, on_focus)) }
                if omitted_nodes > 0 {
                    <li key="more">{ fill!(strings::MORE_NODES, lang, count = omitted_nodes) }</li>
                }
            </ul>
            if !view.shared.is_empty() {
                <p class="label">{ strings::REST_OF_DIAGRAM.get(lang) }</p>
                <ul class="shared-texts">{ for view.shared.iter().map(|line| html! { <li>{ line }</li> }) }</ul>
            }
            <p class="label">{ strings::MESSAGES.get(lang) }</p>
            <ul>
                { for messages.into_iter().enumerate().map(|(index, item)| row(index, item, props, on_focus)) }
                if omitted > 0 {
                    <li key="more">{ fill!(strings::MORE_MESSAGES, lang, count) }</li>
                }
            </ul>
            if hotspots.iter().any(&is_listed) {
                <p class="label">{ strings::HOTSPOTS.get(lang) }</p>
                <ul>{ for listed.enumerate().map(|(position, (index, hotspot))| hotspot_row(position, index, hotspot, props, on_focus)) }</ul>
            }
        </div>
    }
}

/// Renders a hotspot's button. It is keyed by position, so that the focus passes to a hotspot that replaces it.
fn hotspot_row(
    position: usize,
    index: usize,
    hotspot: &Hotspot,
    props: &PanelProps,
    on_focus: &OnFocus,
) -> Html {
    let onfocus = on_focus.reform(move |_: FocusEvent| Some(FocusedItem::Hotspot(index)));
    let intent = activate(hotspot);
    let onclick = props.on_intent.reform(move |_: MouseEvent| intent.clone());
    html! { <li key={position}><button type="button" class="hotspot" tabindex={tab_index(position)} {onclick} {onfocus}>{ &hotspot.label }</button></li> }
}

/// Returns the `tabindex` of a list's button. Tab reaches the first, and the arrow keys the others.
fn tab_index(index: usize) -> Option<&'static str> {
    (index > 0).then_some("-1")
}

fn row(index: usize, item: ListEntry, props: &PanelProps, on_focus: &OnFocus) -> Html {
    let onfocus = on_focus.reform(move |_: FocusEvent| subject_of(item.selection).map(FocusedItem::Subject));
    let is_selected = props.selection == item.selection;
    let onclick =
        callback!([on_intent = props.on_intent.clone(), selection = item.selection], move |_: MouseEvent| {
            on_intent.emit(Intent::Select(selection));
            on_intent.emit(Intent::Overlay(Some(Overlay::Actions)));
        });
    html! {
        <li key={item.key.clone()}>
            <button type="button" data-item={item.key} aria-pressed={is_selected.to_string()} tabindex={tab_index(index)} {onclick} {onfocus}>
                { item.label }
            </button>
        </li>
    }
}

/// Returns the entries for the nodes around the selection, and the number omitted.
fn node_items(view: &TextView, selection: Selection) -> (Vec<ListEntry>, usize) {
    let nodes = &view.nodes;
    let selected = nodes.keys().position(|&id| selection == Selection::Node(id)).unwrap_or_default();
    let first = selected.saturating_sub(MAX_NODES / 2).min(nodes.len().saturating_sub(MAX_NODES));
    let visible = nodes.iter().skip(first).take(MAX_NODES);
    let items: Vec<ListEntry> = visible
        .map(|(&id, line)| ListEntry {
            key: id.to_string(),
            selection: Selection::Node(id),
            label: line.clone(),
        })
        .collect();
    let omitted = nodes.len() - items.len();
    (items, omitted)
}

fn message_items(session: &Session, lang: Lang) -> (Vec<ListEntry>, usize) {
    if session.perspective().seen_by.is_some() {
        return (Vec::new(), 0);
    }
    let world = session.world();
    let items: Vec<ListEntry> = world
        .messages_in_flight()
        .take(MAX_MESSAGES)
        .map(|flight| ListEntry {
            key: format!("message-{}", flight.id),
            selection: Selection::Message(flight.id),
            label: describe_message(session, flight, lang),
        })
        .collect();
    let omitted = world.messages_in_flight().count() - items.len();
    (items, omitted)
}

/// Describes a message's content and endpoints, and its arrival time or why it is delayed.
pub(crate) fn describe_message(session: &Session, flight: &InFlightMessage, lang: Lang) -> String {
    let wording = session.wording(lang);
    let message = session.variant().describe_message(&flight.body, true, wording);
    let text = match (flight.held, flight.waiting) {
        (true, _) => strings::MESSAGE_HELD,
        (false, true) => strings::MESSAGE_WAITING,
        (false, false) => strings::MESSAGE_IN_FLIGHT,
    };
    let time = format_time(flight.arrives_us.saturating_sub(session.now_us()));
    fill!(text, wording, from = flight.from, to = flight.to; message, time)
}
