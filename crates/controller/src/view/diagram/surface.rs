//! The diagram as an input device: it keeps the latest frame, and turns pointer events on it into the controller's inputs.

use faultscope_core::NodeId;
use faultscope_framework::render::diagram::{Frame, outline, render_with_hotspots};
use faultscope_framework::run::session::Session;
use faultscope_lab::appearance::RenderOptions;
use faultscope_lab::i18n::{Lang, fill};
use faultscope_lab::interaction::{Hotspot, HotspotKind, Interaction, PlacedHotspot};
use faultscope_scene::{HitTarget, Point, Scene};

use super::geometry::{self, MIN_TOUCH_TARGET_PX, node_centers, owning_subject, selection_of, target_at};
use super::gesture::{DragKind, Gesture, Press};
use crate::intent::{Intent, Tool};
use crate::{Input, actions, strings};

/// The minimum length of a partition line. Shorter ones are treated as accidental.
const MIN_LINE_LENGTH_PX: f64 = 40.0;
/// The distance by which a node must be dragged to be isolated.
const ISOLATING_DRAG_PX: f64 = 56.0;
/// The distance from a message within which the mouse slows playback.
const NEAR_MESSAGE_PX: f64 = 56.0;
/// The duration from which a press opens a node's menu in place of its gesture, in milliseconds.
const LONG_PRESS_MS: f64 = 600.0;

/// The state of the mouse or finger at one event.
#[derive(Clone, Copy, Debug, Default)]
pub struct Pointer {
    /// The position in the scene.
    pub at: Point,
    /// Whether it is a finger.
    pub is_touch: bool,
    /// The event's timestamp, in milliseconds.
    pub now_ms: f64,
}

/// What the page must do after a pointer event.
#[derive(Clone, Debug, PartialEq)]
pub enum SurfaceEvent {
    /// Render the diagram again, before the next event.
    Repaint,
    /// Do that, and describe the subject that the mouse has reached.
    Hover(HitTarget),
    /// Send this to the controller.
    Input(Input),
}

/// The latest frame of a diagram, and what the pointer is doing with it.
#[derive(Debug, Default)]
pub struct Surface {
    /// The true frame, which may differ from the picture while marks are moving.
    pub scene: Scene,
    /// The hotspots of that frame.
    pub hotspots: Vec<PlacedHotspot>,
    /// The value of [`Controller::accepts_drags`](crate::Controller::accepts_drags).
    pub accepts_drags: bool,
    /// The fault that the next click or drag applies.
    pub tool: Option<Tool>,
    /// The item whose button has the keyboard focus.
    pub focused: Option<FocusedItem>,
    gesture: Gesture,
    /// The pointer, from its first movement over the diagram until it is released or leaves.
    pointer: Option<Pointer>,
    hovered: HitTarget,
}

/// An item of the diagram that has a button in the text view.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum FocusedItem {
    /// A node or message.
    Subject(HitTarget),
    /// The hotspot with this index among those that are [listed](Surface::listed_hotspots).
    Hotspot(usize),
}

/// Returns the intent of tapping a hotspot.
pub fn activate(hotspot: &Hotspot) -> Intent {
    match hotspot.interaction.clone() {
        // Taps stand in for a drag, so they also keep playback from moving what they select.
        Interaction::Select(selection) if hotspot.drag_selection.is_some() => {
            Intent::PauseAndSelect(selection)
        }
        interaction => Intent::Interact { interaction, keeps_selection: hotspot.keeps_selection },
    }
}

impl Surface {
    /// Renders a frame, with `options` completed by what the pointer is doing.
    pub fn render(&mut self, frame: Frame<'_>, options: RenderOptions) {
        let hovered = self.hovered_hotspot().map(|placed| placed.bounds.center());
        let focused_card = match self.focused {
            Some(FocusedItem::Subject(HitTarget::Message(id))) if frame.board.is_some() => Some(id),
            _ => None,
        };
        let options = RenderOptions {
            selected_message: options.selected_message.or(focused_card),
            hovered,
            hovered_message: if let HitTarget::Message(id) = self.hovered { Some(id) } else { None },
            pointer: self.pointer.map(|it| it.at).filter(|_| hovered.is_some() || self.is_dragging()),
            dragged: if let Gesture::Node(node, _) = self.gesture { Some(node) } else { None },
            accepts_gestures: self.accepts_drags,
            ..options
        };
        (self.scene, self.hotspots) = render_with_hotspots(std::mem::take(&mut self.scene), frame, &options);
    }

    /// Adds the drag in progress to the frame, or else marks what is hovered or has the focus.
    pub fn draw_feedback(&mut self, session: &Session, lang: Lang) {
        let name = |id| session.node_name(id, lang);
        let to = self.pointer.unwrap_or_default().at;
        match self.gesture {
            Gesture::Line(from) => {
                let nodes = node_centers(&self.scene);
                geometry::draw_partition_line(&mut self.scene, from, to, &nodes, &name);
            }
            Gesture::Node(..) if self.drop_hotspot().is_some() => {}
            Gesture::Node(node, from) => {
                let label = || fill!(strings::DRAG_ISOLATES, session.wording(lang), node);
                let label = self.is_isolating(node, from, to).then(label);
                geometry::draw_node_drag(&mut self.scene, from, to, label);
            }
            _ => match (self.hovered_hotspot().cloned(), self.focused) {
                (Some(placed), _) => geometry::draw_hotspot(&mut self.scene, &placed, to),
                (None, Some(FocusedItem::Hotspot(index))) => {
                    let focused = self.listed_hotspots().nth(index).cloned();
                    if let Some(placed) = focused {
                        geometry::draw_hotspot(&mut self.scene, &placed, placed.bounds.at(0.5, 0.0));
                    }
                }
                (None, Some(FocusedItem::Subject(subject))) => outline(&mut self.scene, subject),
                (None, None) if self.accepts_drags => match self.hovered {
                    HitTarget::Partition(_) => {
                        geometry::draw_tooltip(&mut self.scene, to, strings::HEAL.get(lang));
                    }
                    HitTarget::Node(_) => outline(&mut self.scene, self.hovered),
                    _ => {}
                },
                (None, None) => {}
            },
        }
    }

    /// Returns the hotspots that have a button in the text view. The others are in their nodes' menus.
    pub fn listed_hotspots(&self) -> impl Iterator<Item = &PlacedHotspot> {
        self.hotspots.iter().filter(|it| !matches!(it.kind, HotspotKind::Drop | HotspotKind::MenuItem))
    }

    /// Returns the lab's sentence on what releasing the dragged node would do, if it has one.
    pub fn drop_preview(&self) -> Option<&str> {
        Some(&self.drop_hotspot().filter(|_| self.is_dragging())?.hotspot.label)
    }

    /// Returns whether a drag from a node's centre isolates it. One that ends on another node is more likely meant as a message.
    fn is_isolating(&self, node: NodeId, from: Point, to: Point) -> bool {
        let is_near =
            |&(other, center): &(NodeId, Point)| other != node && center.distance(to) < MIN_TOUCH_TARGET_PX;
        from.distance(to) >= ISOLATING_DRAG_PX && !node_centers(&self.scene).iter().any(is_near)
    }

    fn is_near_message(&self, at: Point) -> bool {
        let mut marks = self.scene.marks().filter(|mark| matches!(mark.hit_target, HitTarget::Message(_)));
        marks.any(|mark| mark.bounds().center().distance(at) < NEAR_MESSAGE_PX)
    }

    fn drop_hotspot(&self) -> Option<&PlacedHotspot> {
        self.hotspots.iter().find(|placed| placed.kind == HotspotKind::Drop)
    }

    fn hovered_hotspot(&self) -> Option<&PlacedHotspot> {
        let is_pointing = matches!(self.gesture, Gesture::Idle | Gesture::Press(_) | Gesture::Hotspot(_));
        self.hotspot_at(self.pointer.filter(|_| is_pointing)?)
    }

    /// Returns the topmost hotspot under the pointer or, for a finger that misses them all, the nearest within its reach.
    pub fn hotspot_at(&self, Pointer { at, is_touch, .. }: Pointer) -> Option<&PlacedHotspot> {
        let min_size_px = if is_touch { MIN_TOUCH_TARGET_PX } else { 0.0 };
        let reached = self.hotspots.iter().rev().filter_map(|it| Some((it, it.reach(at, min_size_px)?)));
        let is_band = |placed: &PlacedHotspot| matches!(placed.kind, HotspotKind::Band(_));
        let is_uncovered = |&(placed, distance): &(&PlacedHotspot, f64)| {
            (distance == 0.0 && !is_band(placed)) || !geometry::is_covered(&self.scene, placed, at, is_touch)
        };
        let nearest = reached.filter(is_uncovered).min_by(|one, other| one.1.total_cmp(&other.1));
        nearest.map(|(placed, _)| placed).filter(|_| self.tool.is_none())
    }

    /// Returns the node, message or partition under the pointer.
    pub fn subject_at(&self, pointer: Pointer) -> HitTarget {
        owning_subject(target_at(&self.scene, pointer.at, pointer.is_touch))
    }

    /// Returns whether something is being dragged, so that the page must not scroll.
    pub const fn is_dragging(&self) -> bool {
        self.gesture.is_dragging()
    }

    /// Returns whether the press in progress would drag in any direction, so that the page must not scroll.
    pub const fn holds_press(&self) -> bool {
        matches!(
            self.gesture,
            Gesture::Press(Press {
                drag: DragKind::Line | DragKind::Message | DragKind::Node(..) | DragKind::Hotspot,
                ..
            })
        )
    }

    /// Starts a gesture.
    pub fn on_press(&mut self, pointer: Pointer) -> Option<SurfaceEvent> {
        let mut hotspot = self.hotspot_at(pointer).cloned();
        // What can only be tapped must not keep a drag from the hotspot beneath it.
        if let Some(placed) =
            hotspot.as_mut().filter(|it| it.hotspot.drag_selection.is_none() && it.owner.is_none())
        {
            let mut beneath = self.hotspots.iter().rev().filter(|it| it.reach(pointer.at, 0.0).is_some());
            placed.hotspot.drag_selection = beneath.find_map(|it| it.hotspot.drag_selection.clone());
        }
        let drag = match (&hotspot, geometry::dragged_node(&self.scene, pointer.at, pointer.is_touch)) {
            _ if self.tool == Some(Tool::Cut) => DragKind::Line,
            (Some(placed), _) if placed.hotspot.drag_selection.is_some() => DragKind::Hotspot,
            (Some(placed), _) if placed.kind == HotspotKind::Control => DragKind::None,
            _ if self.tool.is_some() || !self.accepts_drags => DragKind::None,
            (_, Some((node, center))) => DragKind::Node(node, center),
            _ if matches!(self.subject_at(pointer), HitTarget::Message(_)) => DragKind::Message,
            _ if pointer.is_touch => DragKind::Swipe,
            _ => DragKind::Line,
        };
        let event = hotspot.is_some().then_some(SurfaceEvent::Repaint);
        let subject = self.subject_at(pointer);
        self.gesture =
            Gesture::Press(Press { from: pointer.at, at_ms: pointer.now_ms, subject, hotspot, drag });
        self.pointer = Some(pointer);
        event
    }

    /// Handles a movement, with or without a press.
    pub fn on_move(&mut self, pointer: Pointer) -> Option<SurfaceEvent> {
        let was_on_hotspot = self.hovered_hotspot().is_some();
        self.pointer = Some(pointer);
        if self.gesture.on_move(pointer.at, pointer.now_ms)
            && let Gesture::Hotspot(selection) = &self.gesture
        {
            return Some(SurfaceEvent::Input(Input::Intent(Intent::PauseAndSelect(selection.clone()))));
        }
        let is_on_hotspot = self.hovered_hotspot().is_some();
        if self.gesture == Gesture::Idle {
            let subject = self.subject_at(pointer);
            if std::mem::replace(&mut self.hovered, subject) != subject {
                return Some(SurfaceEvent::Hover(subject));
            }
            if !was_on_hotspot && !is_on_hotspot && self.is_near_message(pointer.at) {
                return Some(SurfaceEvent::Input(Input::NearMessage));
            }
        }
        (self.is_dragging() || was_on_hotspot || is_on_hotspot).then_some(SurfaceEvent::Repaint)
    }

    /// Ends the gesture.
    pub fn on_release(&mut self, pointer: Pointer) -> SurfaceEvent {
        let to = pointer.at;
        let activation = |placed: &PlacedHotspot| Input::Intent(activate(&placed.hotspot));
        self.pointer = None;
        self.hovered = HitTarget::None;
        SurfaceEvent::Input(match std::mem::take(&mut self.gesture) {
            Gesture::Press(press) => self.tap(press, pointer.now_ms),
            Gesture::Line(from) if from.distance(to) >= MIN_LINE_LENGTH_PX => {
                Input::Cut(actions::partition_along(from, to, &node_centers(&self.scene)))
            }
            Gesture::Node(node, from) => self
                .drop_hotspot()
                .map_or(Input::DragNode { node, is_far: self.is_isolating(node, from, to) }, activation),
            Gesture::Hotspot(_) => {
                let is_move = |it: &&PlacedHotspot| it.hotspot.interaction != Interaction::Select(Vec::new());
                self.hotspot_at(pointer).filter(is_move).map_or(Input::Intent(Intent::CancelDrag), activation)
            }
            Gesture::Scroll => Input::VerticalSwipe,
            Gesture::Idle | Gesture::Line(_) | Gesture::Abandoned => return SurfaceEvent::Repaint,
        })
    }

    fn tap(&self, Press { at_ms, subject, hotspot, .. }: Press, now_ms: f64) -> Input {
        let opens_menu = matches!(subject, HitTarget::Node(_)) && now_ms - at_ms >= LONG_PRESS_MS;
        match (hotspot.filter(|it| it.kind == HotspotKind::Control || !opens_menu), subject) {
            (Some(pressed), _) => {
                // The view has learnt where a band was pressed only since then.
                let is_same_band = |it: &&PlacedHotspot| {
                    matches!((it.kind, pressed.kind), (HotspotKind::Band(_), HotspotKind::Band(_)))
                        && it.owner == pressed.owner
                };
                Input::Intent(activate(&self.hotspots.iter().find(is_same_band).unwrap_or(&pressed).hotspot))
            }
            (None, HitTarget::Partition(id)) => Input::TapPartition(id),
            (None, _) => Input::Tap(selection_of(subject).unwrap_or_default()),
        }
    }

    /// Abandons the gesture, because the browser scrolls or the pointer has left.
    pub fn on_cancel(&mut self) -> SurfaceEvent {
        self.pointer = None;
        self.hovered = HitTarget::None;
        match std::mem::take(&mut self.gesture) {
            Gesture::Hotspot(_) => SurfaceEvent::Input(Input::Intent(Intent::CancelDrag)),
            Gesture::Scroll | Gesture::Press(Press { drag: DragKind::Swipe, .. }) => {
                SurfaceEvent::Input(Input::VerticalSwipe)
            }
            _ => SurfaceEvent::Repaint,
        }
    }
}

#[cfg(test)]
mod tests;
