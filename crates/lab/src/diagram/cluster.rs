//! Groups of nodes drawn without lab-specific data: a circle of peers, and a grid that stays readable and fast
//! with a thousand nodes.

use faultscope_core::NodeId;
use faultscope_core::collections::sort_by_key;
use faultscope_scene::{ColorToken, HitTarget, Layer, Rect, Style};
use faultscope_sim::Status;

use super::layout::{self, CircleLabels};
use super::{Diagram, NodePlacement, NodeShape, NodeStyle, Tint};
use crate::appearance::Outline;

/// The largest number of peers drawn on a circle.
const MAX_CIRCLE_NODES: usize = 12;
/// The diameter below which a disc is only a dot, in pixels.
const MIN_DISC_DIAMETER: f64 = 18.0;

impl Diagram<'_> {
    /// Draws every node as a captioned disc: the servers on a circle and the clients below them. This is the
    /// diagram of a lab that does not draw its own.
    pub fn peers(&mut self) {
        let (world, mut area) = (self.source.world, self.area());
        let clients: Vec<NodeId> = world.clients().map(|node| node.id).collect();
        let servers: Vec<NodeId> = world.servers().map(|node| node.id).collect();
        if !clients.is_empty() {
            self.clients(area.take_bottom(if self.is_short() { 44.0 } else { 72.0 }), &clients);
        }
        if servers.len() > MAX_CIRCLE_NODES {
            return self.disc_grid(area, &servers, None);
        }
        let labels = if self.is_wide() { CircleLabels::Beside(150.0) } else { CircleLabels::Stacked(18.0) };
        for (slot, &id) in layout::circle(area, servers.len(), 88.0, labels).into_iter().zip(&servers) {
            let style = self.node_style(id, NodeShape::Disc);
            self.node(id, slot.disc, &style);
            self.caption(id, slot.label.centered(slot.label.width, 32.0), &style, slot.anchor);
        }
    }

    /// Draws nodes as captioned discs in their default style, in a row, column or grid that fits `rect`.
    pub fn clients(&mut self, rect: Rect, ids: &[NodeId]) {
        for (cell, &id) in layout::grid(rect, ids.len(), 1.1, 4.0).into_iter().zip(ids) {
            self.captioned_disc(id, cell.centered(130.0, 72.0), &self.node_style(id, NodeShape::Disc));
        }
    }

    /// Draws nodes as discs without captions in a grid, for clusters too large to show in detail. `tint`
    /// overrides their default colours.
    pub fn disc_grid(&mut self, rect: Rect, ids: &[NodeId], tint: Option<&dyn Fn(NodeId) -> Tint>) {
        let mut dots = Vec::new();
        for (cell, &id) in layout::grid(rect, ids.len(), 1.0, 6.0).into_iter().zip(ids) {
            let mut style = NodeStyle { icon: None, ..self.node_style(id, NodeShape::Disc) };
            style.tint = tint.map_or(style.tint, |tint| tint(id));
            let diameter = cell.width.min(cell.height).min(64.0);
            let bounds = cell.centered(diameter, diameter);
            if diameter >= MIN_DISC_DIAMETER {
                self.node(id, bounds, &style);
                continue;
            }
            self.placements.push(NodePlacement { id, bounds, is_round: true, has_roof: false });
            let color = match style.outline {
                _ if self.source.world.node(id).is_none_or(|node| node.status == Status::Down) => {
                    ColorToken::Danger
                }
                Outline::Thick => ColorToken::Ink,
                _ => style.tint.stroke(),
            };
            dots.push((color, id, bounds));
        }
        // Marks with equal styles are adjacent, so that a painter can fill them as one path.
        sort_by_key(&mut dots, |(color, id, _)| (*color, *id));
        for (color, id, bounds) in dots {
            let mut pen = self.scene.pen(Layer::Nodes, HitTarget::Node(id.code()));
            pen.circle(bounds.center(), bounds.width / 2.0, Style::fill(color));
        }
    }
}
