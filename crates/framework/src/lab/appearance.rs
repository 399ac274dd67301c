//! A lab's visual description: node layout ([`NodeLayout`]), node appearance ([`NodeAppearance`]) and a
//! surface for overlays ([`Diagram`]). The framework draws nodes, links and messages.

use faultscope_core::NodeId;
use faultscope_scene::{ColorToken, HitTarget, Icon, Layer, Point, Rect, Scene, Style, TextStyle};

use crate::lab::i18n::{Lang, LocalizedText};

/// Returns every unordered pair of `ids`.
pub fn all_pairs(ids: impl IntoIterator<Item = NodeId>) -> Vec<(NodeId, NodeId)> {
    let ids: Vec<NodeId> = ids.into_iter().collect();
    let after = |index: usize| ids[index + 1..].iter().copied();
    ids.iter().enumerate().flat_map(|(index, &id)| after(index).map(move |other| (id, other))).collect()
}

/// The layout of nodes in the diagram.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum NodeLayout {
    /// Servers on an ellipse; clients beside them.
    Circle,
    /// One node in the middle, the other servers on an ellipse around it; clients beside them.
    Star(NodeId),
    /// Servers on a circle, at positions in thousandths of a turn clockwise from the top; clients beside
    /// them. The centre is left free for the lab's overlay.
    Ring(Vec<(NodeId, u16)>),
}

/// The edge of a node's disc.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub enum Edge {
    /// A follower, a replica, a participant: a plain edge.
    #[default]
    Plain,
    /// Leader, primary, holder: a thick ring.
    Thick,
    /// Candidate, joining, uncertain: a dashed edge.
    Tentative,
}

/// The severity of a remark.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub enum Severity {
    /// Normal operation.
    #[default]
    Normal,
    /// Overdue or blocked.
    Warn,
    /// Lost, failed or violated.
    Danger,
}

/// One cell in the strip beside a node, such as a log entry or record.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Cell {
    /// The label, shown if space permits.
    pub label: String,
    /// The epoch that determines the cell's tint.
    pub epoch: u64,
    /// Whether the entry is uncommitted or not yet durable. Such cells are dashed instead of filled.
    pub is_tentative: bool,
}

/// The maximum number of cells displayed. The diagram shows only the newest of them; the log table shows
/// more.
pub const MAX_VISIBLE_CELLS: usize = 12;

/// A node's appearance, in the visual vocabulary that all labs share.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct NodeAppearance {
    /// The epoch (term, ballot or generation) that tints the disc, or 0 for none.
    pub epoch: u64,
    /// The label below the node's name, such as `T3`.
    pub epoch_label: String,
    /// The outline style of the disc.
    pub edge: Edge,
    /// The role label beside the disc.
    pub role: String,
    /// A status remark beside the role.
    pub remark: String,
    /// Whether the remark shows an input, such as a random draw. Numbers that result from the run are hidden
    /// while a question is open.
    pub remark_is_input: bool,
    /// The severity of the remark.
    pub severity: Severity,
    /// The strip of cells beside the disc. Only the newest are shown if space is short.
    pub cells: Vec<Cell>,
    /// The index of each cell in a replicated log, or `None` if the strip is not a log.
    pub log_indices: Option<Vec<u64>>,
    /// The number of older cells omitted, so that a long log need not be listed for every frame.
    pub earlier_cells: usize,
    /// The number of cells before the commit bar, including omitted ones. `None` hides the bar.
    pub commit_bar: Option<usize>,
    /// The name of the timer to draw as an arc, if any.
    pub timer_arc: Option<&'static str>,
    /// Whether the node is waiting for something that may never happen.
    pub is_blocked: bool,
    /// Labelled icons beside the disc, such as a lock and the resource it guards.
    pub badges: Vec<(Icon, String)>,
}

/// A visual symbol whose meaning each lab defines.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum LegendSymbol {
    /// A disc's tint and epoch label.
    Epoch,
    /// A thick ring.
    Thick,
    /// A dashed edge.
    Tentative,
    /// The arc around a disc.
    Arc,
    /// A wide amber ring.
    Blocked,
    /// A cell in a strip.
    Cell,
    /// A dashed cell.
    TentativeCell,
    /// The commit bar in a strip.
    Bar,
    /// A small lock.
    Lock,
}

impl LegendSymbol {
    /// Returns whether a node with this appearance displays the symbol.
    pub fn appears_in(self, appearance: &NodeAppearance) -> bool {
        match self {
            Self::Epoch => appearance.epoch > 0,
            Self::Thick => appearance.edge == Edge::Thick,
            Self::Tentative => appearance.edge == Edge::Tentative,
            Self::Arc => appearance.timer_arc.is_some(),
            Self::Blocked => appearance.is_blocked,
            Self::Cell => !appearance.cells.is_empty(),
            Self::TentativeCell => appearance.cells.iter().any(|cell| cell.is_tentative),
            Self::Bar => appearance.commit_bar.is_some_and(|bar| bar > 0),
            Self::Lock => !appearance.badges.is_empty(),
        }
    }
}

/// The size class of a rendering.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub enum ScreenClass {
    /// Up to 760 px.
    Phone,
    /// Up to 1180 px.
    Tablet,
    /// Wider than 1180 px.
    #[default]
    Desktop,
    /// A home page preview, without text.
    Miniature,
}

impl ScreenClass {
    /// Classifies a drawing area by its own size in CSS pixels, regardless of the screen size.
    pub fn from_size(width: f64, height: f64) -> Self {
        match (width, height) {
            (..500.0, _) | (_, ..340.0) => Self::Phone,
            (..700.0, _) => Self::Tablet,
            _ => Self::Desktop,
        }
    }
}

/// The size, language, time and selection state for rendering one frame.
#[derive(Clone, Debug, Default, PartialEq)]
pub struct RenderOptions {
    /// Width in CSS pixels.
    pub width: f64,
    /// Height in CSS pixels.
    pub height: f64,
    /// The size class of the screen.
    pub class: ScreenClass,
    /// The language of labels.
    pub lang: Lang,
    /// The virtual time to render, which may fall between two steps.
    pub now_us: u64,
    /// Whether playback is paused, in which case messages get arrowheads.
    pub is_paused: bool,
    /// The selected node.
    pub selected: Option<NodeId>,
    /// The id of the selected message.
    pub selected_message: Option<u64>,
    /// Whether a question is open. Counts beside nodes are then hidden, as they could reveal the answer.
    pub is_question_open: bool,
    /// Nodes whose labels are hidden because they would reveal the answer.
    pub masked_nodes: Vec<NodeId>,
    /// Positions of dragged nodes, in thousandths of the width and height.
    pub dragged: Vec<(NodeId, u16, u16)>,
}

impl RenderOptions {
    /// Returns whether strips fit beside nodes with cell labels. Otherwise they go above or below,
    /// unlabelled.
    pub(crate) fn is_wide(&self) -> bool {
        self.width >= 620.0 && self.class != ScreenClass::Miniature
    }

    /// Returns the overlay area at the bottom, provided that enough height remains for the nodes.
    pub(crate) fn bottom_area(&self, height: f64) -> Option<Rect> {
        let top = self.height - height;
        (height > 0.0 && self.is_wide() && top >= MIN_NODE_AREA_HEIGHT)
            .then(|| Rect::new(0.0, top, self.width, height))
    }
}

/// The minimum height left for nodes above the overlay area, in pixels.
const MIN_NODE_AREA_HEIGHT: f64 = 400.0;

/// A diagram being drawn: the node placements and the scene.
pub struct Diagram<'a> {
    /// The options for this frame.
    pub options: &'a RenderOptions,
    /// The marks drawn so far.
    pub scene: Scene,
    /// The node placements, sorted by node id.
    pub placements: Vec<NodePlacement>,
    /// The centre of the layout.
    pub center: Point,
    /// In a ring layout, the radius around the centre that the lab may draw in.
    pub center_radius: f64,
    /// In a ring layout on a wide screen, the side area that the lab may draw in.
    pub side_area: Option<Rect>,
    /// In a large diagram, the bottom area reserved for the lab.
    pub bottom_area: Option<Rect>,
    /// Whether labels above and below nodes shift outwards to clear the links in a small diagram.
    pub(crate) shifts_labels_outward: bool,
    /// Whether nodes span several zones and therefore show a zone label.
    pub(crate) has_zones: bool,
    /// Whether cell labels are omitted even in a wide diagram, because it has many nodes.
    pub(crate) is_compact: bool,
    /// The left edge of the server area, to the right of any client column.
    pub(crate) servers_left: f64,
    /// In a ring layout, the original positions of dragged nodes.
    pub(crate) original_positions: Vec<(NodeId, Point)>,
    /// Areas already covered by text, which later labels must avoid.
    pub(crate) occupied: Vec<Rect>,
}

/// The position and size of a node, and the side for its labels.
#[derive(Clone, Copy, Debug, PartialEq)]
pub struct NodePlacement {
    /// The node being placed.
    pub id: NodeId,
    /// The centre of the disc.
    pub center: Point,
    /// The radius of the disc, in pixels.
    pub radius: f64,
    /// The side on which labels are drawn.
    pub side: Side,
}

/// The side of a node on which its labels are drawn, facing away from other nodes.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Side {
    /// Left of the disc.
    Left,
    /// Right of the disc.
    Right,
    /// Above the disc.
    Above,
    /// Below the disc.
    Below,
    /// No labels except the node's name.
    Hidden,
}

/// The maximum margin around a disc, in pixels. It contains the timer arc, and messages start and end outside
/// it.
pub(crate) const MAX_RIM: f64 = 12.0;
/// The maximum margin as a fraction of the radius.
pub(crate) const MAX_RIM_FRACTION: f64 = 0.5;
/// The distance from the timer arc to a blocked node's ring.
pub(crate) const BLOCKED_RING_OFFSET: f64 = 2.0;

/// Returns the radius of a disc whose outer radius, including the margin, is `outer_radius`.
pub(crate) fn radius_within(outer_radius: f64) -> f64 {
    (outer_radius - MAX_RIM).max(outer_radius / (1.0 + MAX_RIM_FRACTION))
}

impl NodePlacement {
    /// Returns the point outside the timer arc at which a line to `target` leaves the node.
    pub fn rim_towards(&self, target: Point) -> Point {
        self.center.towards(target, self.radius + self.rim())
    }

    /// Returns the margin around the disc. It shrinks with the radius, and the smallest discs have no arc.
    pub(crate) fn rim(&self) -> f64 {
        if self.radius < MIN_LABELED_RADIUS { 3.0 } else { MAX_RIM.min(self.radius * MAX_RIM_FRACTION) }
    }
}

/// The radius below which a disc has no name, arc or badges, in pixels.
pub(crate) const MIN_LABELED_RADIUS: f64 = 16.0;

impl Diagram<'_> {
    /// Returns the placement of node `id`.
    pub fn placement(&self, id: NodeId) -> Option<NodePlacement> {
        // Placements are sorted by node id.
        let index = self.placements.binary_search_by_key(&id, |placement| placement.id).ok()?;
        self.placements.get(index).copied()
    }

    /// Returns `text` in the diagram's language.
    pub fn localize(&self, text: LocalizedText) -> &'static str {
        text.get(self.options.lang)
    }

    /// Marks `rect` as occupied so that message labels avoid it.
    pub fn reserve(&mut self, rect: Rect) {
        self.occupied.push(rect);
    }

    /// Returns whether `rect` is inside the viewport and overlaps no occupied area.
    pub fn is_free(&self, rect: Rect) -> bool {
        self.is_in_view(rect) && !self.occupied.iter().any(|other| overlaps(rect, *other))
    }

    fn is_in_view(&self, rect: Rect) -> bool {
        rect.x >= 2.0
            && rect.y >= 2.0
            && rect.right() <= self.options.width - 2.0
            && rect.bottom() <= self.options.height - 2.0
    }

    /// Calls `draw` and rolls it back if an area it reserved overlaps an earlier one or leaves the viewport.
    /// On success, returns the number of areas reserved.
    pub(crate) fn draw_if_free(&mut self, draw: impl FnOnce(&mut Self)) -> Option<usize> {
        let (scene_lengths, occupied_len) = (self.scene.layer_lengths(), self.occupied.len());
        draw(self);
        let (before, new) = self.occupied.split_at(occupied_len);
        let is_free =
            |rect: &Rect| self.is_in_view(*rect) && !before.iter().any(|other| overlaps(*rect, *other));
        if new.iter().all(is_free) {
            return Some(new.len());
        }
        self.scene.truncate_layers(scene_lengths);
        self.occupied.truncate(occupied_len);
        None
    }

    /// Draws a label with a halo at the first free baseline position in `candidates`. Returns whether one was
    /// free.
    pub fn try_draw_label(
        &mut self,
        candidates: &[Point],
        content: &str,
        font: TextStyle,
        ink: ColorToken,
        subject: HitTarget,
    ) -> bool {
        let free = candidates.iter().copied().find(|&at| self.is_free(font.bounds_of(at, content)));
        let Some(at) = free else { return false };
        self.draw_label(at, content, font, ink, subject);
        true
    }

    /// Draws a label with a halo and reserves its area.
    pub fn draw_label(
        &mut self,
        at: Point,
        content: &str,
        font: TextStyle,
        ink: ColorToken,
        subject: HitTarget,
    ) {
        self.occupied.push(font.bounds_of(at, content));
        let style = Style::fill(ink).with_halo(ColorToken::Sheet);
        self.scene.pen(Layer::Labels, subject).text(at, content.to_owned(), font, style);
    }
}

fn overlaps(a: Rect, b: Rect) -> bool {
    a.x < b.right() && b.x < a.right() && a.y < b.bottom() && b.y < a.bottom()
}
