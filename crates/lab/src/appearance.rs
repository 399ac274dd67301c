//! The summary of a node that all views share ([`NodeAppearance`]), and the options for rendering a frame.

use faultscope_core::NodeId;
use faultscope_scene::Point;

use crate::i18n::Lang;

/// The outline of a node.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub enum Outline {
    /// A thin line, for a follower, replica or participant.
    #[default]
    Plain,
    /// A thick line, for a leader, primary or lock holder.
    Thick,
    /// A dashed line, for a candidate or a node that is joining or uncertain.
    Tentative,
}

/// The severity of a status remark, metric or log line, which determines its colour.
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

/// One entry of a replicated log.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct LogCell {
    /// The entry's content.
    pub label: String,
    /// The epoch in which the entry was written.
    pub epoch: u64,
    /// Whether the entry is uncommitted or not yet durable.
    pub is_tentative: bool,
}

/// The maximum number of log entries in a summary of a node.
pub const MAX_VISIBLE_CELLS: usize = 12;

/// A summary of a node's state, for the space-time diagram, the inspector, pacing and screen readers. It
/// also supplies the node's default style in the diagram.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct NodeAppearance {
    /// The epoch (term, ballot or generation) that tints the disc, or 0 for none.
    pub epoch: u64,
    /// The label below the node's name, such as `T3`.
    pub epoch_label: String,
    /// The outline style of the disc.
    pub outline: Outline,
    /// The current role, such as "leader".
    pub role: String,
    /// A status remark beside the role.
    pub remark: String,
    /// Whether the remark shows an input, such as a random draw. Numbers that result from the run are hidden
    /// while a question is open.
    pub remark_is_input: bool,
    /// The severity of the remark.
    pub severity: Severity,
    /// The newest entries of the node's replicated log, oldest first. Playback gives a change to them time to be seen.
    pub cells: Vec<LogCell>,
    /// The number of older cells omitted, so that a long log need not be listed for every frame.
    pub earlier_cells: usize,
    /// The number of committed cells, including omitted ones, if the node tracks it.
    pub commit_bar: Option<usize>,
    /// The name of the timer to draw as an arc, if any.
    pub timer_arc: Option<&'static str>,
    /// Whether the node is waiting for something that may never happen.
    pub is_blocked: bool,
}

impl NodeAppearance {
    /// Adds the newest [`MAX_VISIBLE_CELLS`] entries of a log.
    #[must_use]
    pub fn with_log(self, newest_first: impl Iterator<Item = LogCell>) -> Self {
        let mut cells: Vec<_> = newest_first.take(MAX_VISIBLE_CELLS).collect();
        cells.reverse();
        Self { cells, ..self }
    }
}

/// A visual symbol whose meaning each lab defines.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum LegendSymbol {
    /// A disc's tint and epoch label.
    Epoch,
    /// A thick ring.
    Thick,
    /// A solid disc with a crown.
    Crown,
    /// Seats that fill up to an outlined majority.
    Seats,
    /// A dashed outline.
    Tentative,
    /// The arc around a disc.
    Arc,
    /// An amber outline.
    Blocked,
    /// A cell in a strip.
    Cell,
    /// A dashed cell.
    TentativeCell,
    /// The commit bar in a strip.
    Bar,
    /// A small lock.
    Lock,
    /// A key icon.
    Key,
    /// The colours of owners.
    Owner,
    /// A red cell with a cross.
    LostCell,
    /// A pointer into a strip.
    Cursor,
    /// Votes that fill up to a threshold.
    Tally,
    /// A horizontal bar.
    Gauge,
    /// A stack of coins.
    Coins,
    /// Pulses on a track.
    Pulse,
    /// The arcs of a hash ring.
    HashRing,
    /// An outline around a group of nodes.
    Zone,
}

impl LegendSymbol {
    /// Returns whether a node with this appearance may display the symbol.
    pub fn appears_in(self, appearance: &NodeAppearance) -> bool {
        match self {
            Self::Epoch => appearance.epoch > 0,
            Self::Thick | Self::Crown => appearance.outline == Outline::Thick,
            Self::Tentative | Self::Seats => appearance.outline == Outline::Tentative,
            Self::Arc => appearance.timer_arc.is_some(),
            Self::Blocked => appearance.is_blocked,
            _ => true,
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

/// What a figure in an author's page is doing.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum FigurePhase {
    /// It plays, or its reader has paused it.
    Active,
    /// It has shown everything, and stands still until its reader acts.
    AtRest,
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
    /// Whether playback is paused, in which case a message that has just been lost is named.
    pub is_paused: bool,
    /// The selected node.
    pub selected: Option<NodeId>,
    /// The id of the selected message.
    pub selected_message: Option<u64>,
    /// The id of the message under the pointer. Like the selected one, it is always labelled.
    pub hovered_message: Option<u64>,
    /// What is selected within the lab's own picture, in numbers that its view defines.
    pub selection: Vec<u32>,
    /// The centre of the hotspot under the pointer, in CSS pixels.
    pub hovered: Option<Point>,
    /// The position of the pointer while it is on a hotspot or drags something, in CSS pixels.
    pub pointer: Option<Point>,
    /// The node that is being dragged.
    pub dragged: Option<NodeId>,
    /// Whether the user plays freely, so that the view offers its gestures.
    pub accepts_gestures: bool,
    /// Whether the run waits for the user to choose each step. A frame with a board implies it.
    pub is_step_by_step: bool,
    /// The phase of the figure that shows the frame. `None` outside a figure.
    pub figure: Option<FigurePhase>,
    /// Whether the frame is for the text view, so that it includes what the view
    /// [describes](crate::diagram::Diagram::describe).
    pub is_text_view: bool,
    /// The verbs that the open exercise has a budget for, such as `crash`. `None` outside an exercise.
    pub exercise_verbs: Option<Vec<String>>,
    /// Nodes whose labels are hidden because they would reveal the answer.
    pub masked_nodes: Vec<NodeId>,
    /// The [parts](crate::diagram::parts) that are not painted because they would reveal the answer.
    pub masked_parts: Vec<String>,
    /// Whether to show only what an operator can observe, for an on-call exercise. The lab then draws no nodes,
    /// and the renderer adds nothing.
    pub is_dashboard: bool,
}
