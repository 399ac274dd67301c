//! The diagram's canvas and the state kept outside Yew: its size, the current scene, and any gesture in
//! progress.

use faultscope_controller::highlight::ResolvedHighlight;
use faultscope_controller::intent::Tool;
use faultscope_controller::view::diagram::geometry::{
    center_of, dragged_node, draw_node_drag, draw_partition_line, node_centers, owning_subject, target_at,
};
use faultscope_controller::view::diagram::gesture::{DragKind, Gesture, GestureEvent, is_isolating};
use faultscope_controller::view::diagram::hotspots::HotspotGesture;
use faultscope_framework::render::diagram::{Frame, Motion, render_with_hotspots};
use faultscope_framework::run::session::CursorPosition;
use faultscope_lab::appearance::{RenderOptions, ScreenClass};
use faultscope_lab::interaction::Hotspot;
use faultscope_scene::{HitTarget, Point, Scene, SvgOptions, svg};
use serde_json::json;
use wasm_bindgen::JsValue;
use web_sys::{CanvasRenderingContext2d, HtmlCanvasElement};
use yew::NodeRef;

use super::popover::Popover;
use crate::components::painter::Painter;
use crate::prelude::*;

/// The smallest width and height, in scene units, at which presentation mode lays out the diagram before
/// enlarging it. Every lab shows all of its data at this size.
const PRESENTATION_LAYOUT_SIZE: (f64, f64) = (740.0, 460.0);

/// Display options for one paint.
#[derive(Clone, Debug, PartialEq)]
pub(crate) struct PaintOptions {
    /// The language of labels.
    pub(crate) lang: Lang,
    pub(crate) theme: Theme,
    /// Whether to draw a small preview without text.
    pub(crate) is_preview: bool,
    /// Whether to enlarge everything for a projector.
    pub(crate) is_presentation: bool,
    /// Whether to draw only what an operator can observe.
    pub(crate) is_dashboard: bool,
    pub(crate) is_playing: bool,
    /// Whether to jump between steps instead of interpolating.
    pub(crate) reduce_motion: bool,
    /// The real time that drives movements, in microseconds, or `None` to paint the exact frame.
    pub(crate) motion_time_us: Option<u64>,
    /// The parts that would reveal the answer to a lesson's question.
    pub(crate) masked_parts: Vec<String>,
    /// The verbs that the open exercise, if any, has a budget for.
    pub(crate) exercise_verbs: Option<Vec<String>>,
    /// The nodes whose labels would reveal the answer.
    pub(crate) masked_nodes: Vec<NodeId>,
    pub(crate) selection: Selection,
    /// What is selected within the lab's own picture.
    pub(crate) picture_selection: Vec<u32>,
    pub(crate) highlight: ResolvedHighlight,
}

/// Draws on a picture after its marks have moved, so that the drawing follows them.
type PictureOverlay = Box<dyn Fn(&mut Scene)>;

/// The diagram's canvas, with hit testing and gesture state.
#[derive(Default)]
pub(crate) struct DiagramCanvas {
    /// The canvas element.
    pub(crate) node: NodeRef,
    painter: RefCell<Option<Painter>>,
    has_painted: Cell<bool>,
    size: Cell<(f64, f64)>,
    scale: Cell<f64>,
    is_presentation: Cell<bool>,
    /// The zoom factor in presentation mode, which depends on the canvas's size.
    presentation_zoom: Cell<f64>,
    /// The true frame, which may differ from the picture while marks are moving.
    scene: RefCell<Option<Scene>>,
    motion: RefCell<Motion>,
    /// The value of [`PaintOptions::motion_time_us`] at the previous paint.
    motion_time_us: Cell<Option<u64>>,
    /// The lines along which the user has cut the network, in fractions of the size.
    drawn_partitions: RefCell<Vec<[Point; 2]>>,
    theme: Cell<Theme>,
    lang: Cell<Lang>,
    /// Whether drags act without a tool.
    pub(crate) accepts_drags: Cell<bool>,
    /// The item under the pointer.
    pub(super) hovered: Cell<Selection>,
    pub(crate) popover: Popover,
    gesture: RefCell<Gesture>,
    hotspot_gesture: RefCell<HotspotGesture>,
    overlay: Option<PictureOverlay>,
}

impl DiagramCanvas {
    /// Creates a canvas that adds `overlay` to every picture.
    pub(crate) fn with_overlay(overlay: PictureOverlay) -> Self {
        Self { overlay: Some(overlay), ..Self::default() }
    }

    /// Resizes the backing store to the element's size. Returns whether it changed.
    pub(crate) fn fit(&self) -> bool {
        let Some(canvas) = self.node.cast::<HtmlCanvasElement>() else { return false };
        let scale = web_sys::window().map_or(1.0, |window| window.device_pixel_ratio()).clamp(0.5, 4.0);
        let (width, height) = (f64::from(canvas.client_width()), f64::from(canvas.client_height()));
        self.presentation_zoom
            .set((width / PRESENTATION_LAYOUT_SIZE.0).min(height / PRESENTATION_LAYOUT_SIZE.1));
        let zoom = self.zoom();
        let size = (width / zoom, height / zoom);
        let scale = scale * zoom;
        let pixels = |length: f64| (length * scale).round() as u32;
        if size == self.size.get() && scale == self.scale.get() {
            return false;
        }
        self.size.set(size);
        self.scale.set(scale);
        canvas.set_width(pixels(size.0));
        canvas.set_height(pixels(size.1));
        true
    }

    /// Returns the number of CSS pixels per scene unit.
    pub(crate) fn zoom(&self) -> f64 {
        if self.is_presentation.get() { self.presentation_zoom.get().max(1.0) } else { 1.0 }
    }

    /// Returns the width and height in scene units.
    pub(crate) fn size(&self) -> (f64, f64) {
        self.size.get()
    }

    /// Returns whether anything has been painted.
    pub(crate) fn has_painted(&self) -> bool {
        self.has_painted.get()
    }

    /// Paints the world at the session's cursor.
    pub(crate) fn paint(&self, session: &Session, options: &PaintOptions) {
        let zoom_changed = self.is_presentation.replace(options.is_presentation) != options.is_presentation;
        if (zoom_changed || self.size.get().0 <= 0.0) && !self.fit() {
            return;
        }
        let frame = self.frame(session, options);
        let mut scene = self.build_scene(session.into(), &frame);
        options.highlight.outline(&mut scene, session);
        match *self.gesture.borrow() {
            Gesture::Line { from, to } => {
                let positions = node_centers(&scene);
                draw_partition_line(&mut scene, from, to, &positions, &|id| {
                    session.node_name(id, options.lang)
                });
            }
            Gesture::Drag { node, from, to } => {
                let label = || {
                    fill!(strings::DRAG_ISOLATES, options.lang, node = session.node_name(node, options.lang))
                };
                draw_node_drag(&mut scene, from, to, is_isolating(from, to).then(label));
            }
            _ => {}
        }
        self.present(scene, session.cursor_position(), options);
    }

    /// Builds a world's scene, reusing the previous scene's allocations.
    pub(crate) fn build_scene(&self, frame: Frame<'_>, options: &RenderOptions) -> Scene {
        let (scene, hotspots) = render_with_hotspots(self.scene.take().unwrap_or_default(), frame, options);
        self.hotspot_gesture.borrow_mut().hotspots = hotspots;
        scene
    }

    /// Returns the hotspots of the latest frame.
    pub(crate) fn hotspots(&self) -> Vec<Hotspot> {
        self.hotspot_gesture.borrow().hotspots.iter().map(|placed| placed.hotspot.clone()).collect()
    }

    /// Returns the hotspot at a viewport position.
    pub(super) fn hotspot_at(&self, x: f64, y: f64, is_touch: bool) -> Option<Hotspot> {
        let gesture = self.hotspot_gesture.borrow();
        gesture.hotspot_at(self.to_scene_point(x, y), is_touch).map(|placed| placed.hotspot.clone())
    }

    /// Paints the scene at `position`, with any movements under way, and keeps it for hit testing.
    pub(crate) fn present(&self, scene: Scene, position: CursorPosition, options: &PaintOptions) {
        let before_us = self.motion_time_us.replace(options.motion_time_us);
        let elapsed_us =
            options.motion_time_us.map(|now_us| now_us.saturating_sub(before_us.unwrap_or(now_us)));
        let mut picture = self.motion.borrow_mut().advance(&scene, position, elapsed_us);
        if let Some(overlay) = &self.overlay {
            overlay(picture.to_mut());
        }
        if let Err(reason) = self.paint_scene(&picture, options) {
            self.fall_back_to_list(&reason);
        }
        if !self.has_painted.replace(true)
            && let Some(canvas) = self.node.cast::<Element>()
        {
            // `static/js/first-frame.js` waits for this. Setting an attribute with a valid name cannot fail.
            let _ = canvas.set_attribute("data-painted", "");
        }
        self.theme.set(options.theme);
        self.lang.set(options.lang);
        self.popover.follow(&scene, options.selection, self.zoom());
        *self.scene.borrow_mut() = Some(scene);
    }

    fn frame(&self, session: &Session, options: &PaintOptions) -> RenderOptions {
        let (width, height) = self.size.get();
        // Under reduced motion, show the time of the last step instead of interpolating. A beat then shows only
        // its end frame, which may lie between two steps.
        let is_stepwise = options.reduce_motion && !session.focus().dims();
        let now_us = if is_stepwise { session.world().now_us() } else { session.now_us() };
        RenderOptions {
            width,
            height,
            class: if options.is_preview {
                ScreenClass::Miniature
            } else {
                ScreenClass::from_size(width, height)
            },
            lang: options.lang,
            now_us,
            is_paused: !options.is_playing,
            selected: match options.selection {
                Selection::Node(node) => Some(node),
                _ => None,
            },
            selected_message: match options.selection {
                Selection::Message(message) => Some(message),
                _ => None,
            },
            hovered_message: match self.hovered.get() {
                Selection::Message(message) => Some(message),
                _ => None,
            },
            selection: options.picture_selection.clone(),
            hovered: self.hotspot_gesture.borrow().hovered,
            exercise_verbs: options.exercise_verbs.clone(),
            masked_nodes: options.masked_nodes.clone(),
            masked_parts: options.masked_parts.clone(),
            is_dashboard: options.is_dashboard,
            drawn_partitions: self.drawn_partitions.borrow().clone(),
        }
    }

    fn paint_scene(&self, scene: &Scene, options: &PaintOptions) -> Result<(), JsValue> {
        let mut painter = self.painter.borrow_mut();
        if painter.is_none() {
            let Some(canvas) = self.node.cast::<HtmlCanvasElement>() else { return Ok(()) };
            let context = canvas.get_context("2d")?.ok_or("no 2d canvas")?;
            *painter = Some(Painter::new(context.dyn_into::<CanvasRenderingContext2d>()?));
        }
        match painter.as_mut() {
            Some(painter) if options.is_playing => {
                painter.paint_changes(scene, options.theme, self.scale.get())
            }
            Some(painter) => painter.paint(scene, options.theme, self.scale.get()),
            None => Ok(()),
        }
    }

    /// Adds the `no-canvas` class, which shows the accessible list in place of a canvas that cannot be painted.
    fn fall_back_to_list(&self, reason: &JsValue) {
        let diagram = self.node.cast::<Element>().and_then(|canvas| canvas.parent_element());
        let Some(diagram) = diagram.filter(|diagram| !diagram.class_list().contains("no-canvas")) else {
            return;
        };
        web_sys::console::warn_2(&"failed to paint the diagram:".into(), reason);
        if let Err(reason) = diagram.class_list().add_1("no-canvas") {
            web_sys::console::warn_2(&"failed to show the fallback list:".into(), &reason);
        }
    }

    /// Drops cached state after the canvas element was removed.
    pub(crate) fn release(&self) {
        *self.painter.borrow_mut() = None;
        *self.scene.borrow_mut() = None;
        self.motion.take();
        self.size.set((0.0, 0.0));
    }

    /// Returns the hit target at a viewport position.
    pub(crate) fn subject_at(&self, x: f64, y: f64, is_touch: bool) -> HitTarget {
        let at = self.to_scene_point(x, y);
        self.scene.borrow().as_ref().map(|scene| target_at(scene, at, is_touch)).unwrap_or_default()
    }

    /// Converts viewport coordinates to scene coordinates.
    fn to_scene_point(&self, x: f64, y: f64) -> Point {
        let origin = self.origin();
        Point::new(x - origin.x, y - origin.y) * (1.0 / self.zoom())
    }

    fn origin(&self) -> Point {
        self.node.cast::<Element>().map_or_else(Point::default, |canvas| {
            let rect = canvas.get_bounding_client_rect();
            Point::new(rect.x(), rect.y())
        })
    }

    /// Returns the node that a drag from a viewport position would pull, and its centre.
    pub(super) fn dragged_node(&self, x: f64, y: f64, is_touch: bool) -> Option<(NodeId, Point)> {
        let scene = self.scene.borrow();
        dragged_node(
            scene.as_ref().filter(|_| self.accepts_drags.get())?,
            self.to_scene_point(x, y),
            is_touch,
        )
    }

    /// Returns whether a line is being drawn or a node dragged.
    pub(super) fn is_dragging(&self) -> bool {
        self.gesture.borrow().is_dragging()
    }

    /// Starts a gesture at a time in milliseconds.
    pub(crate) fn on_press(&self, x: f64, y: f64, is_touch: bool, now_ms: f64, tool: Option<Tool>) {
        let from = self.to_scene_point(x, y);
        if tool.is_none() && self.hotspot_gesture.borrow_mut().on_press(from, is_touch) {
            return;
        }
        let kind = match (tool, self.dragged_node(x, y, is_touch)) {
            (Some(Tool::Cut), _) => DragKind::Line,
            _ if tool.is_some() || !self.accepts_drags.get() => DragKind::None,
            (_, Some((node, center))) => DragKind::Node(node, center),
            _ if is_touch => DragKind::Swipe(now_ms),
            _ => DragKind::Line,
        };
        let subject = owning_subject(self.subject_at(x, y, is_touch));
        *self.gesture.borrow_mut() = Gesture::Press { from, subject, kind };
    }

    /// Updates the gesture.
    pub(crate) fn on_move(&self, x: f64, y: f64, is_touch: bool, now_ms: f64) -> GestureEvent {
        let (at, mut hotspots) = (self.to_scene_point(x, y), self.hotspot_gesture.borrow_mut());
        let hovered = hotspots.hovered;
        if let Some(intent) = hotspots.on_move(at, is_touch) {
            return GestureEvent::Hotspot(intent);
        }
        match self.gesture.borrow_mut().on_move(at, now_ms) {
            GestureEvent::Nothing if hotspots.hovered != hovered => GestureEvent::Repaint,
            outcome => outcome,
        }
    }

    /// Ends the gesture.
    pub(crate) fn on_release(&self, x: f64, y: f64, is_touch: bool) -> GestureEvent {
        if let Some(intent) =
            self.hotspot_gesture.borrow_mut().on_release(self.to_scene_point(x, y), is_touch)
        {
            return GestureEvent::Hotspot(intent);
        }
        let outcome = self.gesture.borrow_mut().on_release();
        if let GestureEvent::Cut(from, to) = outcome {
            let (width, height) = self.size.get();
            self.drawn_partitions
                .borrow_mut()
                .push([from, to].map(|end| Point::new(end.x / width, end.y / height)));
        }
        outcome
    }

    /// Abandons the gesture, for example when the browser starts scrolling.
    pub(crate) fn on_cancel(&self) -> GestureEvent {
        *self.gesture.borrow_mut() = Gesture::Idle;
        self.hotspot_gesture.borrow_mut().on_cancel().map_or(GestureEvent::Repaint, GestureEvent::Hotspot)
    }

    /// Returns the centre of every node in the scene.
    pub(crate) fn node_positions(&self) -> Vec<(NodeId, Point)> {
        self.scene.borrow().as_ref().map(node_centers).unwrap_or_default()
    }

    /// Returns a JSON object from the name of each node, message and hotspot to its centre in viewport pixels, such as
    /// `{"n3":[x,y]}`.
    pub(crate) fn targets_json(&self) -> String {
        let (origin, zoom) = (self.origin(), self.zoom());
        let scene = self.scene.borrow();
        let mut targets = serde_json::Map::new();
        for mark in scene.iter().flat_map(Scene::marks) {
            let name = match mark.hit_target {
                HitTarget::Node(code) => NodeId::from_code(code).map(|node| node.to_string()),
                HitTarget::Message(number) => Some(format!("message-{number}")),
                _ => None,
            };
            if let Some(name) = name
                && !targets.contains_key(&name)
                && let Some(position) = scene.as_ref().and_then(|scene| center_of(scene, mark.hit_target))
            {
                targets.insert(name, json!([position.x * zoom + origin.x, position.y * zoom + origin.y]));
            }
        }
        for placed in &self.hotspot_gesture.borrow().hotspots {
            let at = placed.bounds.center() * zoom + origin;
            targets.insert(format!("hotspot:{}", placed.hotspot.label), json!([at.x, at.y]));
        }
        serde_json::Value::Object(targets).to_string()
    }

    /// Returns the current scene as SVG.
    pub(crate) fn svg(&self) -> String {
        let scene = self.scene.borrow();
        let options = SvgOptions { language: self.lang.get().code(), ..SvgOptions::default() };
        scene.as_ref().map(|scene| svg(scene, self.theme.get(), &options)).unwrap_or_default()
    }
}
