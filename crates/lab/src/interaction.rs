//! What a user can do by tapping or dragging in a lab's diagram.
//!
//! A view declares [`Hotspot`]s while it draws. The page hit-tests them, and lists them as buttons for keyboards and
//! screen readers.
//!
//! Hotspots are hit-tested before nodes and messages. Their effects are ordinary actions or settings, so they go into
//! the link. Only the selection within a picture, such as two events or a tab, stays in the controller. A drag sets
//! that selection, and the view answers by declaring the drop targets.

use faultscope_core::NodeId;
use faultscope_scene::Rect;
use faultscope_sim::Action;

/// The effect of a [`Hotspot`], or of one option of a switch.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Interaction {
    /// Applies actions at the cursor and starts playback. Only this counts as a move in an exercise.
    Act(Vec<Action>),
    /// Adds actions at these virtual times, in microseconds, and replays the run up to the cursor's time.
    Insert(Vec<(u64, Action)>),
    /// Changes a setting, given as in a link, and replays the same actions up to the cursor's time.
    Set(&'static str, String),
    /// Changes to the variant with this id, and replays the same actions up to the cursor's time.
    Variant(&'static str),
    /// Replaces [`Diagram::selection`](crate::diagram::Diagram::selection). The run does not change.
    Select(Vec<u32>),
}

impl Interaction {
    /// Creates the interaction that sends a command, written as in a link without its node: `send.n2`.
    pub fn command(node: NodeId, command: &str) -> Self {
        Self::Act(vec![Action::command(node, command)])
    }
}

/// An interactive part of a diagram.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Hotspot {
    /// The localised accessible name, such as "Add an event to A". It must be unique within a frame.
    pub label: String,
    /// The effect of a tap, and of a drag that ends here.
    pub interaction: Interaction,
    /// The selection during a drag that starts here, or `None` if none can.
    pub drag_selection: Option<Vec<u32>>,
    /// Whether the selection outlasts an interaction that changes the run.
    pub keeps_selection: bool,
}

impl Hotspot {
    /// Creates a hotspot that can be tapped, and then clears the selection.
    pub fn new(label: impl Into<String>, interaction: Interaction) -> Self {
        Self { label: label.into(), interaction, drag_selection: None, keeps_selection: false }
    }

    /// Lets a drag start here. Playback pauses and the diagram is drawn with `selection`, so the view can offer
    /// the drop targets as hotspots. A drag that ends outside them clears the selection.
    #[must_use]
    pub fn draggable(self, selection: Vec<u32>) -> Self {
        Self { drag_selection: Some(selection), ..self }
    }

    /// Keeps the selection after a tap, as a button within a selected tab should.
    #[must_use]
    pub fn keeping_selection(self) -> Self {
        Self { keeps_selection: true, ..self }
    }
}

/// A hotspot in a rendered frame. Later ones lie above earlier ones.
#[derive(Clone, Debug, PartialEq)]
pub struct PlacedHotspot {
    /// The area that responds, in the scene's pixels.
    pub bounds: Rect,
    /// The node to which the hotspot belongs, if any.
    pub owner: Option<NodeId>,
    /// The label and the effect.
    pub hotspot: Hotspot,
}
