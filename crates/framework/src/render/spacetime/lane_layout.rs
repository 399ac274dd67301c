//! The user's lane layout (order, thin lanes and hidden lanes) and its encoding in links.

use faultscope_core::NodeId;
use faultscope_core::collections::{VecSet, sort};

/// The lane count at which clients share one lane by default.
const MANY_LANES: usize = 9;
/// The maximum length of a link token.
const MAX_TOKEN_LEN: usize = 48;

/// The user's customisation of the lanes.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct LaneLayout {
    /// The custom order. Unlisted nodes follow in their natural order.
    pub order: Vec<NodeId>,
    /// Lanes collapsed to a thin line.
    pub thin: VecSet<NodeId>,
    /// Lanes that are not shown.
    pub hidden: VecSet<NodeId>,
    /// Whether clients share one lane. With `None`, they do so if there are many lanes.
    pub merges_clients: Option<bool>,
}

/// A displayed lane, for one node or for all clients.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct LaneRow {
    /// The nodes shown in the lane.
    pub nodes: Vec<NodeId>,
    /// Whether the lane is collapsed.
    pub is_thin: bool,
}

impl LaneRow {
    /// Returns the label, such as `n1`, or `c1–c4` for a shared lane.
    pub fn name(&self) -> String {
        match &self.nodes[..] {
            [] => String::new(),
            [only] => only.to_string(),
            [first, .., last] => format!("{first}–{last}"),
        }
    }
}

impl LaneLayout {
    /// Returns whether the clients in `natural` share a lane.
    pub fn merges_clients(&self, natural: &[NodeId]) -> bool {
        let clients = natural.iter().filter(|node| node.is_client()).count();
        clients > 1 && self.merges_clients.unwrap_or(natural.len() >= MANY_LANES)
    }

    /// Returns all nodes in the user's order.
    pub fn ordered(&self, natural: &[NodeId]) -> Vec<NodeId> {
        let moved = self.order.iter().filter(|node| natural.contains(node));
        let rest = natural.iter().filter(|node| !self.order.contains(node));
        moved.chain(rest).copied().collect()
    }

    /// Returns the visible lanes, given the nodes in natural order. If every lane is hidden, all are shown.
    pub fn rows(&self, natural: &[NodeId]) -> Vec<LaneRow> {
        let merge = self.merges_clients(natural);
        let is_hidden = |node: &NodeId| self.hidden.contains(node);
        let all_hidden = natural.iter().all(is_hidden);
        let mut rows: Vec<LaneRow> = Vec::new();
        for node in self.ordered(natural) {
            if is_hidden(&node) && !all_hidden {
                continue;
            }
            let shared = rows.iter_mut().find(|row| merge && node.is_client() && row.nodes[0].is_client());
            match shared {
                Some(row) => row.nodes.push(node),
                None => {
                    let is_thin = self.thin.contains(&node) || (merge && node.is_client());
                    rows.push(LaneRow { nodes: vec![node], is_thin });
                }
            }
        }
        for row in rows.iter_mut().filter(|row| row.nodes.len() > 1) {
            sort(&mut row.nodes);
        }
        rows
    }

    /// Moves a lane up or down by one. Returns whether the order changed.
    pub fn shift(&mut self, natural: &[NodeId], node: NodeId, down: bool) -> bool {
        let order = self.ordered(natural);
        let Some(index) = order.iter().position(|&known| known == node) else { return false };
        let target = if down { index + 1 } else { index.wrapping_sub(1) };
        target < order.len() && self.move_to(natural, node, target)
    }

    /// Moves a lane to a zero-based position among all nodes. Returns whether the order changed.
    pub fn move_to(&mut self, natural: &[NodeId], node: NodeId, index: usize) -> bool {
        let before = self.ordered(natural);
        let mut order: Vec<NodeId> = before.iter().copied().filter(|&known| known != node).collect();
        if order.len() == before.len() {
            return false;
        }
        order.insert(index.min(order.len()), node);
        let has_changed = order != before;
        self.order = if order == natural { Vec::new() } else { order };
        has_changed
    }

    /// Encodes the layout as link tokens.
    pub fn to_tokens(&self) -> Vec<String> {
        let mut tokens = Vec::new();
        push_tokens(&mut tokens, "order", self.order.iter());
        push_tokens(&mut tokens, "thin", self.thin.iter());
        push_tokens(&mut tokens, "hide", self.hidden.iter());
        if let Some(merge) = self.merges_clients {
            tokens.push(if merge { "clients-one" } else { "clients-all" }.to_owned());
        }
        tokens
    }

    /// Decodes a layout from link tokens, ignoring unrelated ones.
    pub fn from_tokens(tokens: &[String]) -> Self {
        let mut layout = Self::default();
        for token in tokens {
            let mut parts = token.split('-');
            let prefix = parts.next();
            let nodes = parts.filter_map(|part| part.parse::<NodeId>().ok());
            match prefix {
                _ if token == "clients-one" => layout.merges_clients = Some(true),
                _ if token == "clients-all" => layout.merges_clients = Some(false),
                Some("order") => {
                    for node in nodes {
                        if !layout.order.contains(&node) {
                            layout.order.push(node);
                        }
                    }
                }
                Some("thin") => layout.thin.extend(nodes),
                Some("hide") => layout.hidden.extend(nodes),
                _ => {}
            }
        }
        layout
    }
}

/// Appends `nodes` as prefixed tokens, splitting at the length limit.
fn push_tokens<'a>(tokens: &mut Vec<String>, prefix: &str, nodes: impl Iterator<Item = &'a NodeId>) {
    let mut token = prefix.to_owned();
    for node in nodes {
        let part = format!("-{node}");
        if token.len() + part.len() > MAX_TOKEN_LEN {
            tokens.push(std::mem::replace(&mut token, prefix.to_owned()));
        }
        token.push_str(&part);
    }
    if token != prefix {
        tokens.push(token);
    }
}

/// A lane and its vertical position.
#[derive(Clone, Debug, PartialEq)]
pub struct LanePlacement {
    /// The lane being placed.
    pub row: LaneRow,
    /// The top edge, in pixels from the top of the first lane.
    pub top: f64,
    /// The height, in pixels.
    pub height: f64,
}

impl LanePlacement {
    /// Returns the centre line, in pixels from the top of the first lane.
    pub fn middle(&self) -> f64 {
        self.top + self.height / 2.0
    }
}

/// The height of a collapsed lane, in pixels.
pub const THIN_LANE_HEIGHT: f64 = 10.0;

/// Stacks lanes from top to bottom, each `pitch` pixels high, or [`THIN_LANE_HEIGHT`] if collapsed.
pub fn place_lanes(rows: Vec<LaneRow>, pitch: f64) -> Vec<LanePlacement> {
    let mut top = 0.0;
    let place_row = |row: LaneRow| {
        let height = if row.is_thin { THIN_LANE_HEIGHT.min(pitch) } else { pitch };
        let placement = LanePlacement { row, top, height };
        top += height;
        placement
    };
    rows.into_iter().map(place_row).collect()
}

/// Returns the combined height of the lanes, in pixels.
pub fn total_height(rows: &[LanePlacement]) -> f64 {
    rows.last().map_or(0.0, |last| last.top + last.height)
}

#[cfg(test)]
mod tests {
    use faultscope_sim::is_panel_id;

    use super::*;

    fn nodes(servers: u16, clients: u16) -> Vec<NodeId> {
        (1..=servers).map(NodeId::server).chain((1..=clients).map(NodeId::client)).collect()
    }

    fn names(layout: &LaneLayout, natural: &[NodeId]) -> Vec<String> {
        let rows = layout.rows(natural).into_iter();
        rows.map(|row| if row.is_thin { format!("({})", row.name()) } else { row.name() }).collect()
    }

    #[test]
    fn lanes_keep_their_natural_order_until_they_are_moved() {
        let natural = nodes(3, 1);
        let mut layout = LaneLayout::default();
        assert_eq!(names(&layout, &natural), ["n1", "n2", "n3", "c1"]);
        assert!(layout.shift(&natural, NodeId::server(3), false));
        assert_eq!(names(&layout, &natural), ["n1", "n3", "n2", "c1"]);
        assert!(layout.move_to(&natural, NodeId::client(1), 0));
        assert_eq!(names(&layout, &natural), ["c1", "n1", "n3", "n2"]);
        assert!(!layout.shift(&natural, NodeId::client(1), false), "the first lane cannot move up");
        assert!(!layout.move_to(&natural, NodeId::server(9), 0), "there is no such node");
        // Restoring the natural order clears the custom one.
        assert!(layout.move_to(&natural, NodeId::client(1), 9));
        assert!(layout.shift(&natural, NodeId::server(2), false));
        assert_eq!(layout, LaneLayout::default());
    }

    #[test]
    fn joining_node_is_placed_last() {
        let mut layout = LaneLayout::default();
        layout.move_to(&nodes(3, 0), NodeId::server(3), 0);
        assert_eq!(names(&layout, &nodes(4, 0)), ["n3", "n1", "n2", "n4"]);
        assert_eq!(names(&layout, &nodes(2, 0)), ["n1", "n2"]);
    }

    #[test]
    fn many_clients_share_a_thin_lane() {
        let mut layout = LaneLayout::default();
        assert_eq!(names(&layout, &nodes(6, 2)).len(), 8);
        assert_eq!(names(&layout, &nodes(6, 3)).last().map(String::as_str), Some("(c1–c3)"));
        layout.merges_clients = Some(false);
        assert_eq!(names(&layout, &nodes(6, 3)).len(), 9);
        layout.merges_clients = Some(true);
        assert_eq!(names(&layout, &nodes(1, 2)), ["n1", "(c1–c2)"]);
        assert_eq!(names(&layout, &nodes(1, 1)), ["n1", "c1"], "a single client should keep its own lane");
    }

    #[test]
    fn lanes_are_thin_or_hidden_and_never_all_hidden() {
        let natural = nodes(3, 0);
        let mut layout = LaneLayout::default();
        layout.thin.insert(NodeId::server(2));
        layout.hidden.insert(NodeId::server(1));
        assert_eq!(names(&layout, &natural), ["(n2)", "n3"]);
        layout.hidden.extend(natural.iter().copied());
        assert_eq!(names(&layout, &natural).len(), 3);
    }

    #[test]
    fn layout_round_trips_through_tokens() {
        let natural = nodes(40, 9);
        let mut layout = LaneLayout::default();
        layout.move_to(&natural, NodeId::client(9), 0);
        layout.thin.extend([NodeId::server(4), NodeId::client(2)]);
        layout.hidden.insert(NodeId::server(40));
        layout.merges_clients = Some(false);
        let tokens = layout.to_tokens();
        assert!(tokens.len() > 4 && tokens.iter().all(|token| is_panel_id(token)), "{tokens:?}");
        assert_eq!(LaneLayout::from_tokens(&tokens), layout);
        assert!(LaneLayout::default().to_tokens().is_empty());
        let malformed = ["order-x-n1-n1", "thin", "hide--", "log", ""].map(str::to_owned);
        let expected = LaneLayout { order: vec![NodeId::server(1)], ..LaneLayout::default() };
        assert_eq!(LaneLayout::from_tokens(&malformed), expected);
    }
}
