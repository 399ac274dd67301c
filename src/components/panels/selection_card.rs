//! The card of actions for the selection: a popover on wide screens and a bottom sheet on phones.

use faultscope_controller::intent::Tab;
use faultscope_controller::view::panels::context_actions::{
    ContextAction, NodeMenu, all_message_actions, message_actions,
};
use faultscope_sim::InFlightMessage;

use super::sheet::Sheet;
use super::{PanelProps, context_actions, inspector};
use crate::components::icons::icon;
use crate::prelude::*;

/// The lists of a selection's actions.
pub(crate) trait Menus {
    fn node(&self, session: &Session, id: NodeId, props: &PanelProps) -> NodeMenu;

    fn message(&self, session: &Session, flight: &InFlightMessage, props: &PanelProps) -> Vec<ContextAction>;
}

/// The menus of a page on which an exercise may restrict the actions.
pub(crate) struct LabMenus;

impl Menus for LabMenus {
    fn node(&self, session: &Session, id: NodeId, props: &PanelProps) -> NodeMenu {
        NodeMenu::new(session, id, props.rules.as_ref(), props.lang)
    }

    fn message(&self, session: &Session, flight: &InFlightMessage, props: &PanelProps) -> Vec<ContextAction> {
        message_actions(session, flight, props.rules.as_ref(), props.lang)
    }
}

/// The menus of a figure, which must not download the code of exercises.
pub(crate) struct FigureMenus;

impl Menus for FigureMenus {
    fn node(&self, session: &Session, id: NodeId, props: &PanelProps) -> NodeMenu {
        NodeMenu::unrestricted(session, id, props.lang)
    }

    fn message(&self, _: &Session, flight: &InFlightMessage, props: &PanelProps) -> Vec<ContextAction> {
        all_message_actions(flight, props.lang)
    }
}

/// Renders the popover, which follows the selection and does not take the focus. The diagram positions it
/// through `node`.
pub(crate) fn selection_popover(panel: &PanelProps, node: NodeRef, menus: &dyn Menus) -> Html {
    let Some((title, content)) = card_content(panel, menus) else { return html! {} };
    let onclick = panel.on_intent.reform(|_: MouseEvent| Intent::Select(Selection::Nothing));
    html! {
        <div class="popover actions" role="group" aria-label={title} ref={node}>
            <button type="button" class="close" {onclick} aria-label={strings::CLOSE.get(panel.lang)}>
                { icon(Icon::Close) }
            </button>
            { content }
        </div>
    }
}

/// Renders the actions as a sheet, or nothing if there is no selection.
pub(crate) fn selection_sheet(props: &PanelProps, menus: &dyn Menus) -> Html {
    let Some((title, content)) = card_content(props, menus) else { return html! {} };
    html! {
        <Sheet {title} class="actions" lang={props.lang} on_intent={deselect_on_close(&props.on_intent)}>{ content }</Sheet>
    }
}

/// Returns the card's title and content for the selection.
fn card_content(props: &PanelProps, menus: &dyn Menus) -> Option<(String, Html)> {
    let session = props.handle.read();
    match props.selection {
        Selection::Nothing => None,
        Selection::Node(id) => node_content(&session, id, props, menus),
        Selection::Message(id) => session
            .world()
            .message_in_flight(id)
            .map(|flight| message_content(&session, flight, props, menus)),
    }
}

/// Wraps `on_intent` so that closing the card also clears the selection, which would otherwise reopen it.
fn deselect_on_close(on_intent: &Callback<Intent>) -> Callback<Intent> {
    callback!([on_intent], move |intent: Intent| {
        let is_close = intent == Intent::Overlay(None);
        on_intent.emit(intent);
        if is_close {
            on_intent.emit(Intent::Select(Selection::Nothing));
        }
    })
}

fn node_content(
    session: &Session,
    id: NodeId,
    props: &PanelProps,
    menus: &dyn Menus,
) -> Option<(String, Html)> {
    let node = session.world().node(id)?;
    let name = session.node_name(id, props.lang);
    let NodeMenu { lab_actions, actions, perspectives } = menus.node(session, id, props);
    let inspect = callback!([on_intent = props.on_intent.clone()], move |_: MouseEvent| {
        on_intent.emit(Intent::Tab(Tab::Node));
        on_intent.emit(Intent::SelectWithoutPopover(Selection::Node(id)));
        on_intent.emit(Intent::Overlay(None::<Overlay>));
    });
    let (advanced, usual): (Vec<_>, Vec<_>) = actions.iter().partition(|action| action.is_advanced);
    let button = |action| context_actions::button(session, action, props.lang, &props.on_intent);
    // The popover is placed when the diagram is painted, which a run at rest does not do by itself.
    let ontoggle = props.on_intent.reform(|_: Event| Intent::PanelLoaded);
    let lab_button = |(label, intent): (String, Intent)| {
        let onclick = props.on_intent.reform(move |_: MouseEvent| intent.clone());
        html! {
            <li><button type="button" class="context-action lab-action" {onclick}>{ icon(Icon::Play) }<span>{ label }</span></button></li>
        }
    };
    let perspective_button = |(label, intent): (String, Intent)| {
        let onclick = props.on_intent.reform(move |_: MouseEvent| intent.clone());
        html! {
            <li><button type="button" class="context-action" {onclick}>{ icon(Icon::Select) }<span>{ label }</span></button></li>
        }
    };
    let content = html! {
        <>
            // The header sums up what all nodes know.
            if session.perspective().seen_by.is_none() { { inspector::node_header(session, node, &name, props.lang) } }
            if actions.is_empty() && props.rules.is_some() { { no_move_note(props) } }
            <ul class="context-actions">
                { for lab_actions.into_iter().map(lab_button) }
                { for usual.into_iter().map(button) }
                { for perspectives.into_iter().map(perspective_button) }
                if !advanced.is_empty() {
                    // The style sheet shows the advanced actions while this is open, wherever they are folded away.
                    <li class="more-actions">
                        <details {ontoggle}><summary class="context-action">
                            { icon(Icon::More) }<span>{ strings::MORE_ACTIONS.get(props.lang) }</span>
                        </summary></details>
                    </li>
                }
                { for advanced.into_iter().map(button) }
                if !host::is_embedded() {
                    <li class="narrow">
                        <button type="button" class="context-action" onclick={inspect}>
                            { icon(Icon::Search) }<span>{ strings::INSPECT.get(props.lang) }</span>
                        </button>
                    </li>
                }
            </ul>
        </>
    };
    Some((fill!(strings::ACTIONS_OF, props.lang, what = name), content))
}

fn no_move_note(props: &PanelProps) -> Html {
    html! { <p class="no-move">{ strings::NO_MOVE_HERE.get(props.lang) }</p> }
}

fn message_content(
    session: &Session,
    flight: &InFlightMessage,
    props: &PanelProps,
    menus: &dyn Menus,
) -> (String, Html) {
    let name = flight.body.name();
    let kind = session.lab().message_kind(name).map_or(0, |kind| kind.color_index);
    let actions = menus.message(session, flight, props);
    let content = html! {
        <>
            <div class="selection-header">
                { inspector::message_icon(kind, flight.body.is_reply()) }
                <b>{ name }</b>
                <span>{ inspector::describe_route(session, flight, props.lang) }</span>
            </div>
            if actions.is_empty() { { no_move_note(props) } }
            <ul class="context-actions">{ for actions.iter().map(|action| context_actions::button(session, action, props.lang, &props.on_intent)) }</ul>
        </>
    };
    (fill!(strings::ACTIONS_OF, props.lang, what = name), content)
}
