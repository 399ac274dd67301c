//! Interactive widgets: buttons, segmented controls, invisible hotspots and gestures.

use std::ops::Range;

use faultscope_core::NodeId;
use faultscope_scene::{ColorToken, Point, Rect, Style};
use faultscope_sim::Status;

use super::{Diagram, font};
use crate::i18n::{LocalizedText, fill};
use crate::interaction::{Hotspot, HotspotKind, Interaction, PlacedHotspot};
use crate::strings;

impl<'a> Diagram<'a> {
    /// Returns what the user has selected within the picture, such as events or a tab. The view chooses what the
    /// numbers mean. It must tolerate any, because seeking can remove what they refer to.
    pub fn selection(&self) -> &'a [u32] {
        &self.options.selection
    }

    /// Returns whether the mouse or a drag is on the hotspot at `rect`.
    pub fn is_hovered(&self, rect: Rect) -> bool {
        self.options.hovered.is_some_and(|at| rect.contains(at))
    }

    /// Returns whether a hint may suggest an action with this verb: always, unless an exercise has no budget for it.
    pub fn may_suggest(&self, verb: &str) -> bool {
        self.options.exercise_verbs.as_ref().is_none_or(|verbs| verbs.iter().any(|listed| listed == verb))
    }

    /// Returns whether the view may draw buttons that restart, automate or reconfigure the whole run. An exercise fixes its
    /// run, and a figure has only its author's controls.
    pub fn offers_run_controls(&self) -> bool {
        self.options.exercise_verbs.is_none() && self.options.figure.is_none()
    }

    /// Makes `rect` interactive without drawing anything. It should be at least 24 px wide and high.
    pub fn hotspot(&mut self, owner: impl Into<Option<NodeId>>, rect: Rect, hotspot: Hotspot) {
        self.place(owner.into(), rect, HotspotKind::Control, hotspot);
    }

    fn place(&mut self, owner: Option<NodeId>, bounds: Rect, kind: HotspotKind, mut hotspot: Hotspot) {
        let is_offered = kind == HotspotKind::Control || self.accepts_gestures();
        if is_offered && self.scene.groups & self.concealed_parts() == 0 {
            if let Some(fit) = self.source.fit_names {
                hotspot.label = fit(&hotspot.label, font::BODY, f64::INFINITY);
                if let Interaction::Refuse(reason) = &mut hotspot.interaction {
                    *reason = fit(reason, font::BODY, f64::INFINITY);
                }
            }
            self.hotspots.push(PlacedHotspot { bounds, kind, owner, hotspot });
        }
    }

    /// Returns whether the user plays freely. Otherwise gestures and menu items are ignored, so a view need not build them.
    pub fn accepts_gestures(&self) -> bool {
        self.options.accepts_gestures
    }

    /// Returns the position of the mouse or finger, while it is on a hotspot or drags something.
    pub fn pointer(&self) -> Option<Point> {
        self.options.pointer
    }

    /// Makes a tap on `rect` act. A drag that starts there still pulls a node or draws a partition, unless the hotspot is
    /// [draggable](Hotspot::draggable).
    pub fn gesture(&mut self, owner: impl Into<Option<NodeId>>, rect: Rect, hotspot: Hotspot) {
        self.place(owner.into(), rect, HotspotKind::Gesture, hotspot);
    }

    /// Like [`Diagram::gesture`], for the band between two `radii`. The hotspot may depend on the
    /// [pointer](Diagram::pointer). An owner has at most one band.
    pub fn band_gesture(
        &mut self,
        owner: Option<NodeId>,
        center: Point,
        radii: Range<f64>,
        hotspot: Hotspot,
    ) {
        let bounds = Rect::from_center(center, 2.0 * radii.end, 2.0 * radii.end);
        self.place(owner, bounds, HotspotKind::Band(radii.start / radii.end), hotspot);
    }

    /// Adds an entry to a node's menu, such as the equivalent of a drag.
    pub fn menu_item(&mut self, owner: NodeId, hotspot: Hotspot) {
        self.place(Some(owner), self.area(), HotspotKind::MenuItem, hotspot);
    }

    /// Returns the node that is being dragged, and the position of the pointer.
    pub fn dragged_node(&self) -> Option<(NodeId, Point)> {
        self.options.dragged.zip(self.pointer())
    }

    /// Declares what releasing the [dragged node](Diagram::dragged_node) would do, in place of isolating it. The view then draws
    /// the drag itself.
    pub fn on_drop(&mut self, hotspot: Hotspot) {
        self.place(self.options.dragged, self.area(), HotspotKind::Drop, hotspot);
    }

    /// Returns `text` with a node's name in place of `{node}`.
    pub fn about(&self, text: LocalizedText, id: NodeId) -> String {
        fill!(text, self.wording(), node = self.name(id))
    }

    /// Checks that a node which a button needs is running.
    ///
    /// # Errors
    ///
    /// Returns the sentence that says why it is not.
    pub fn require_running(&self, id: NodeId) -> Result<(), String> {
        match self.source.world.node(id).map(|node| node.status) {
            Some(Status::Up) => Ok(()),
            Some(Status::Down) | None => Err(self.about(strings::BUTTON_CRASHED, id)),
            Some(_) => Err(self.about(strings::BUTTON_FROZEN, id)),
        }
    }

    /// Draws a button, which is filled if it `is_primary`. An error disables it, and is the sentence that answers a tap
    /// in free play. That sentence must tell apart buttons with the same `text`.
    pub fn button(
        &mut self,
        owner: Option<NodeId>,
        rect: Rect,
        text: &str,
        is_primary: bool,
        hotspot: Result<Hotspot, String>,
    ) {
        let (fill, stroke, ink) = match hotspot {
            Err(_) => (ColorToken::Sunk, ColorToken::Rule, ColorToken::InkSoft),
            Ok(_) if is_primary => (ColorToken::Accent, ColorToken::Accent, ColorToken::OnAccent),
            Ok(_) => (ColorToken::Sheet, ColorToken::Accent, ColorToken::Accent),
        };
        let width = if hotspot.is_ok() && self.is_hovered(rect) { 2.0 } else { 1.0 };
        let mut widgets = self.widgets(owner);
        widgets.pen().rect(rect.inset(1.0, 1.0), 5.0, Style::stroke(stroke, width).with_fill(fill));
        widgets.text(rect.inset(3.0, 0.0), text, font::BODY.bold().middle(), ink);
        widgets.reserve(rect);
        match hotspot {
            Ok(hotspot) => self.hotspot(owner, rect, hotspot),
            Err(reason) => {
                let label = fill!(strings::BUTTON_DISABLED, self.lang(), text, reason);
                self.gesture(
                    owner,
                    rect,
                    Hotspot::new(label, Interaction::Refuse(reason)).keeping_selection(),
                );
            }
        }
    }

    /// Draws equally wide options, such as tabs, each with its text. The one at index `selected` is filled.
    pub fn segmented(
        &mut self,
        owner: Option<NodeId>,
        rect: Rect,
        options: Vec<(String, Hotspot)>,
        selected: usize,
    ) {
        let count = options.len();
        for (index, (text, hotspot)) in options.into_iter().enumerate() {
            self.button(owner, rect.column(index, count, 0.0), &text, index == selected, Ok(hotspot));
        }
    }

    /// Makes a tap on a foreground message hold it, or release it if it is held. Its other actions stay in its
    /// context menu.
    pub fn hold_messages_on_tap(&mut self) {
        self.holds_messages_on_tap = true;
    }
}
