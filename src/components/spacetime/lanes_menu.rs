//! The menu for reordering, collapsing and hiding lanes. It is the keyboard alternative to dragging.

use faultscope_core::NodeId;
use faultscope_framework::lab::i18n::{Lang, LocalizedText};
use faultscope_framework::render::spacetime::{LaneLayout, natural_order};
use faultscope_framework::run::session::Session;
use web_sys::{HtmlInputElement, HtmlSelectElement};
use yew::prelude::*;

use crate::components::panels::Menu;
use crate::strings;

/// A change to the lane arrangement.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum LaneCommand {
    /// Moves a lane one position down (`true`) or up.
    Shift(NodeId, bool),
    SetMode(NodeId, LaneMode),
    /// Sets whether all clients share one lane.
    MergeClients(bool),
    /// Shows all hidden lanes.
    Unhide,
    /// Restores the default arrangement.
    Reset,
}

/// The display mode of a lane.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum LaneMode {
    Full,
    Thin,
    Hidden,
}

const LANE_MODES: [(LaneMode, &str, LocalizedText); 3] = [
    (LaneMode::Full, "full", strings::LANE_FULL),
    (LaneMode::Thin, "thin", strings::LANE_THIN),
    (LaneMode::Hidden, "hidden", strings::LANE_HIDDEN),
];

impl LaneCommand {
    pub(super) fn apply(self, arrangement: &mut LaneLayout, default_order: &[NodeId]) {
        match self {
            Self::Shift(node, down) => _ = arrangement.shift(default_order, node, down),
            Self::SetMode(node, mode) => {
                arrangement.thin.remove(&node);
                arrangement.hidden.remove(&node);
                match mode {
                    LaneMode::Full => {}
                    LaneMode::Thin => _ = arrangement.thin.insert(node),
                    LaneMode::Hidden => _ = arrangement.hidden.insert(node),
                }
            }
            Self::MergeClients(is_merged) => arrangement.merges_clients = Some(is_merged),
            Self::Unhide => arrangement.hidden.clear(),
            Self::Reset => *arrangement = LaneLayout::default(),
        }
    }
}

fn lane_mode(arrangement: &LaneLayout, node: NodeId) -> LaneMode {
    if arrangement.hidden.contains(&node) {
        LaneMode::Hidden
    } else if arrangement.thin.contains(&node) {
        LaneMode::Thin
    } else {
        LaneMode::Full
    }
}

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
                    { strings::SHOW_HIDDEN.fill(lang, &[("count", &hidden.to_string())]) }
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
    let localize = |text: LocalizedText| text.fill(lang, &[("node", name)]);
    let shift = |down: bool, label: LocalizedText, path: &'static str| {
        let onclick = on_command.reform(move |_: MouseEvent| LaneCommand::Shift(node, down));
        html! {
            <button type="button" class="spacetime-btn" {onclick} aria-label={localize(label)}>
                <svg class="icon" viewBox="0 0 16 16" aria-hidden="true"><path d={path} /></svg>
            </button>
        }
    };
    let choose = on_command.reform(move |event: Event| {
        let index = event.target_dyn_into::<HtmlSelectElement>().map_or(0, |select| select.selected_index());
        LaneCommand::SetMode(
            node,
            LANE_MODES.get(index.max(0) as usize).map_or(LaneMode::Full, |(mode, ..)| *mode),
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

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn lane_commands_are_reversible() {
        let default_order: Vec<NodeId> = (1..=3).map(NodeId::server).collect();
        let node = NodeId::server(2);
        let mut arrangement = LaneLayout::default();
        for (mode, ..) in LANE_MODES {
            LaneCommand::SetMode(node, mode).apply(&mut arrangement, &default_order);
            assert_eq!(lane_mode(&arrangement, node), mode);
        }
        assert_eq!(arrangement.rows(&default_order).len(), 2);
        LaneCommand::Unhide.apply(&mut arrangement, &default_order);
        assert_eq!(arrangement, LaneLayout::default());
        LaneCommand::Shift(node, true).apply(&mut arrangement, &default_order);
        LaneCommand::MergeClients(true).apply(&mut arrangement, &default_order);
        assert_ne!(arrangement, LaneLayout::default());
        LaneCommand::Reset.apply(&mut arrangement, &default_order);
        assert_eq!(arrangement, LaneLayout::default());
    }
}
