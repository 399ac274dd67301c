//! The menu for reordering, collapsing and hiding lanes. It is the keyboard alternative to dragging.

use faultscope_controller::view::spacetime::lanes::{LANE_MODES, LaneCommand, LaneMode, lane_mode};
use faultscope_framework::render::spacetime::{LaneLayout, natural_order};
use web_sys::HtmlInputElement;

use crate::components::panels::Menu;
use crate::prelude::*;

/// Renders the lanes menu and, if any lanes are hidden, a button that shows them.
pub(super) fn menu(
    arrangement: &LaneLayout,
    session: &Session,
    lang: Lang,
    on_command: &Callback<LaneCommand>,
) -> Html {
    let default_order = &natural_order(session);
    let hidden = default_order.iter().filter(|node| arrangement.hidden.contains(node)).count();
    let unhide = on_command.reform(|_: MouseEvent| LaneCommand::Unhide);
    let is_merged = arrangement.merges_clients(default_order);
    // Keep the menu open while the user edits the lanes.
    let keep_open = Callback::from(|event: MouseEvent| event.stop_propagation());
    html! {
        <>
            if hidden > 0 {
                <button type="button" class="spacetime-hidden" onclick={unhide}>
                    { fill!(strings::SHOW_HIDDEN, lang, count = hidden) }
                </button>
            }
            <Menu class="lanes-menu" trigger={html! { { strings::LANES.get(lang) } }}>
                <div onclick={keep_open}>
                    if default_order.iter().filter(|node| node.is_client()).count() > 1 {
                        <label class="merge-client-lanes">
                            <input type="checkbox" checked={is_merged} onchange={on_command.reform(|event: Event| {
                                LaneCommand::MergeClients(event.target_dyn_into::<HtmlInputElement>().is_some_and(|checkbox| checkbox.checked()))
                            })} />
                            { strings::MERGE_CLIENTS.get(lang) }
                        </label>
                    }
                    <ul>{ for arrangement.ordered(default_order).into_iter().map(|node| lane_item(arrangement, node, &session.node_name(node, lang), lang, on_command)) }</ul>
                    <button type="button" class="btn" onclick={on_command.reform(|_: MouseEvent| LaneCommand::Reset)}>
                        { strings::RESET_LANES.get(lang) }
                    </button>
                </div>
            </Menu>
        </>
    }
}

fn lane_item(
    arrangement: &LaneLayout,
    node: NodeId,
    name: &str,
    lang: Lang,
    on_command: &Callback<LaneCommand>,
) -> Html {
    let localize = |text: LocalizedText| fill!(text, lang, node = name);
    let shift = |down: bool, label: LocalizedText, path: &'static str| {
        let onclick = on_command.reform(move |_: MouseEvent| LaneCommand::Shift(node, down));
        html! {
            <button type="button" class="spacetime-btn" {onclick} aria-label={localize(label)}>
                <svg class="icon" viewBox="0 0 16 16" aria-hidden="true"><path d={path} /></svg>
            </button>
        }
    };
    let choose = on_command.reform(move |event: Event| {
        LaneCommand::SetMode(
            node,
            LANE_MODES.get(selected_index(&event)).map_or(LaneMode::Full, |(mode, ..)| *mode),
        )
    });
    let mode = lane_mode(arrangement, node);
    html! {
        <li key={node.to_string()} data-lane={node.to_string()}>
            <b>{ name }</b>
            <select class="field" onchange={choose} aria-label={localize(strings::LANE_MODE)}>
                { for LANE_MODES.iter().map(|(candidate, value, text)| html! {
                    <option value={*value} selected={*candidate == mode}>{ text.get(lang) }</option>
                }) }
            </select>
            { shift(false, strings::MOVE_UP, "M8 13V3M4 7l4-4 4 4") }
            { shift(true, strings::MOVE_DOWN, "M8 3v10M4 9l4 4 4-4") }
        </li>
    }
}
