//! Commands that reorder, collapse and hide lanes.

use faultscope_core::NodeId;
use faultscope_framework::render::spacetime::LaneLayout;
use faultscope_lab::i18n::LocalizedText;

use crate::strings;

/// A change to the lane arrangement.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum LaneCommand {
    /// Moves a lane one position down (`true`) or up.
    Shift(NodeId, bool),
    /// Sets a lane's display mode.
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
pub enum LaneMode {
    /// At full height.
    Full,
    /// At reduced height.
    Thin,
    /// Not shown.
    Hidden,
}

/// Each mode with its form value and label.
pub const LANE_MODES: [(LaneMode, &str, LocalizedText); 3] = [
    (LaneMode::Full, "full", strings::LANE_FULL),
    (LaneMode::Thin, "thin", strings::LANE_THIN),
    (LaneMode::Hidden, "hidden", strings::LANE_HIDDEN),
];

impl LaneCommand {
    /// Applies the command. `default_order` is the order of the lanes before any rearrangement.
    pub fn apply(self, arrangement: &mut LaneLayout, default_order: &[NodeId]) {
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

/// Returns the display mode of a node's lane.
pub fn lane_mode(arrangement: &LaneLayout, node: NodeId) -> LaneMode {
    if arrangement.hidden.contains(&node) {
        LaneMode::Hidden
    } else if arrangement.thin.contains(&node) {
        LaneMode::Thin
    } else {
        LaneMode::Full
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
