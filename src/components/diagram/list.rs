//! The diagram's accessible equivalent for screen readers and keyboards: a button for each node, in-flight
//! message and hotspot.

use faultscope_controller::view::diagram::hotspots::activate;
use faultscope_lab::i18n;
use faultscope_lab::interaction::Hotspot;
use faultscope_sim::{InFlightMessage, Node};

use crate::components::panels::{PanelProps, name_and_id};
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

/// Renders the diagram as a list of buttons.
pub(crate) fn accessible_list(props: &PanelProps, hotspots: &[Hotspot]) -> Html {
    let session = props.handle.read();
    let lang = props.lang;
    let (nodes, omitted_nodes) = node_items(&session, props.selection, lang);
    let (messages, omitted) = message_items(&session, lang);
    let count = omitted.to_string();
    html! {
        <div class="diagram-list" role="group" aria-label={strings::DIAGRAM_LIST.get(lang)}>
            <p class="label">{ strings::NODES.get(lang) }</p>
            <ul>
                { for nodes.into_iter().map(|item| row(item, props)) }
                if omitted_nodes > 0 {
                    <li key="more">{ fill!(strings::MORE_NODES, lang, count = omitted_nodes) }</li>
                }
            </ul>
            <p class="label">{ strings::MESSAGES.get(lang) }</p>
            <ul>
                { for messages.into_iter().map(|item| row(item, props)) }
                if omitted > 0 {
                    <li key="more">{ fill!(strings::MORE_MESSAGES, lang, count) }</li>
                }
            </ul>
            if !hotspots.is_empty() {
                <p class="label">{ strings::HOTSPOTS.get(lang) }</p>
                <ul>{ for hotspots.iter().enumerate().map(|(index, hotspot)| hotspot_row(index, hotspot, props)) }</ul>
            }
        </div>
    }
}

/// Renders a hotspot's button. It is keyed by position, so that the focus passes to a hotspot that replaces it.
fn hotspot_row(index: usize, hotspot: &Hotspot, props: &PanelProps) -> Html {
    let intent = activate(hotspot);
    let onclick = props.on_intent.reform(move |_: MouseEvent| intent.clone());
    html! { <li key={index}><button type="button" class="hotspot" {onclick}>{ &hotspot.label }</button></li> }
}

fn row(item: ListEntry, props: &PanelProps) -> Html {
    let is_selected = props.selection == item.selection;
    let onclick =
        callback!([on_intent = props.on_intent.clone(), selection = item.selection], move |_: MouseEvent| {
            on_intent.emit(Intent::Select(selection));
            on_intent.emit(Intent::Overlay(Some(Overlay::Actions)));
        });
    html! {
        <li key={item.key.clone()}>
            <button type="button" data-item={item.key} aria-pressed={is_selected.to_string()} {onclick}>
                { item.label }
            </button>
        </li>
    }
}

/// Returns the entries for the nodes around the selection, and the number omitted.
fn node_items(session: &Session, selection: Selection, lang: Lang) -> (Vec<ListEntry>, usize) {
    let nodes: Vec<&Node> = session.world().nodes().collect();
    let selected = nodes.iter().position(|node| selection == Selection::Node(node.id)).unwrap_or_default();
    let first = selected.saturating_sub(MAX_NODES / 2).min(nodes.len().saturating_sub(MAX_NODES));
    let visible = nodes.iter().skip(first).take(MAX_NODES);
    let items: Vec<ListEntry> = visible
        .map(|node| ListEntry {
            key: node.id.to_string(),
            selection: Selection::Node(node.id),
            label: describe_node(session, node, lang),
        })
        .collect();
    let omitted = nodes.len() - items.len();
    (items, omitted)
}

/// Describes a node's name, role, status and annotation.
pub(crate) fn describe_node(session: &Session, node: &Node, lang: Lang) -> String {
    let appearance = session.variant().appearance(session.world(), node, lang);
    let status = i18n::status_label(node.status).get(lang);
    let mut parts = vec![name_and_id(session, node.id, lang)];
    parts.extend(
        [appearance.role, status.to_owned(), appearance.remark].into_iter().filter(|part| !part.is_empty()),
    );
    // A lab's annotation may repeat the status.
    parts.dedup();
    parts.join(strings::LIST_SEPARATOR.get(lang))
}

fn message_items(session: &Session, lang: Lang) -> (Vec<ListEntry>, usize) {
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
    let message = session.variant().describe_message(&flight.body, true);
    let (from, to) = (session.node_name(flight.from, lang), session.node_name(flight.to, lang));
    let text = match (flight.held, flight.waiting) {
        (true, _) => strings::MESSAGE_HELD,
        (false, true) => strings::MESSAGE_WAITING,
        (false, false) => strings::MESSAGE_IN_FLIGHT,
    };
    let time = format_time(flight.arrives_us.saturating_sub(session.now_us()));
    fill!(text, lang, message, from, to, time)
}
