//! The diagram's canvas and the state kept outside Yew: its size, the current scene, and any gesture in
//! progress.

use faultscope_controller::highlight::ResolvedHighlight;
use faultscope_controller::view::diagram::geometry::center_of;
use faultscope_controller::view::diagram::surface::Surface;
use faultscope_framework::render::diagram::{Board, Frame, Motion};
use faultscope_framework::run::pacing::Emphasis;
use faultscope_framework::run::session::CursorPosition;
use faultscope_lab::appearance::{FigurePhase, RenderOptions, ScreenClass};
use faultscope_lab::interaction::Hotspot;
use faultscope_scene::{HitTarget, Point, Scene, SvgOptions};
use serde_json::json;
use wasm_bindgen::JsValue;
use web_sys::{CanvasRenderingContext2d, HtmlCanvasElement};
use yew::NodeRef;

use super::popover::Popover;
use crate::components::painter::Painter;
use crate::prelude::*;

/// The smallest width and height, in scene units, at which presentation mode lays out the diagram before
/// enlarging it. It is about a phone's, at which every lesson works, and makes the smallest label
/// nearly 3% of the screen's height.
const PRESENTATION_LAYOUT_SIZE: (f64, f64) = (480.0, 340.0);

/// The signature of [`faultscope_scene::svg()`].
pub(crate) type SvgWriter = fn(&Scene, Theme, &SvgOptions<'_>) -> String;

thread_local! {
    /// The writer, which arrives with the panels, a puzzle or the script API so that the first picture does not wait for it.
    pub(crate) static SVG_WRITER: Cell<Option<SvgWriter>> = const { Cell::new(None) };
}

/// Display options for one paint.
#[derive(Clone, Debug, PartialEq)]
pub(crate) struct PaintOptions {
    /// The language of labels.
    pub(crate) lang: Lang,
    pub(crate) theme: Theme,
    /// Whether to enlarge everything for a projector.
    pub(crate) is_presentation: bool,
    /// Whether to draw only what an operator can observe.
    pub(crate) is_dashboard: bool,
    pub(crate) is_playing: bool,
    /// The phase of the figure, if the diagram is one.
    pub(crate) figure: Option<FigurePhase>,
    /// Whether to jump between steps instead of interpolating.
    pub(crate) reduce_motion: bool,
    /// The real time that drives movements, in microseconds, or `None` to paint the exact frame.
    pub(crate) motion_time_us: Option<u64>,
    /// What playback dims or withholds.
    pub(crate) emphasis: Emphasis,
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
    /// The moves to draw while time stands still.
    pub(crate) board: Option<Rc<Board>>,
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
    /// The latest frame, and what the pointer is doing with it.
    pub(crate) surface: RefCell<Surface>,
    motion: RefCell<Motion>,
    /// The value of [`PaintOptions::motion_time_us`] at the previous paint.
    motion_time_us: Cell<Option<u64>>,
    theme: Cell<Theme>,
    lang: Cell<Lang>,
    pub(crate) popover: Popover,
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
        let width = f64::from(canvas.client_width());
        let height = f64::from(canvas.client_height());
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
        let mut surface = self.surface.borrow_mut();
        surface.render(
            Frame { board: options.board.as_deref(), ..session.into() },
            self.frame(session, options),
        );
        options.highlight.outline(&mut surface.scene, session);
        surface.draw_feedback(session, options.lang);
        if surface.is_dragging() {
            // What follows the pointer must not lag behind it.
            self.motion.take();
        }
        self.present(&surface.scene, session.cursor_position(), options);
    }

    /// Returns the theme of the latest paint.
    pub(crate) fn theme(&self) -> Theme {
        self.theme.get()
    }

    /// Returns the hotspots of the latest frame that the text view lists.
    pub(crate) fn hotspots(&self) -> Vec<Hotspot> {
        self.surface.borrow().listed_hotspots().map(|placed| placed.hotspot.clone()).collect()
    }

    /// Paints the scene at `position`, with any movements under way.
    pub(crate) fn present(&self, scene: &Scene, position: CursorPosition, options: &PaintOptions) {
        let before_us = self.motion_time_us.replace(options.motion_time_us);
        let elapsed_us =
            options.motion_time_us.map(|now_us| now_us.saturating_sub(before_us.unwrap_or(now_us)));
        let mut picture =
            self.motion.borrow_mut().emphasize(options.emphasis.clone()).advance(scene, position, elapsed_us);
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
        self.popover.follow(scene, options.selection, self.zoom());
    }

    fn frame(&self, session: &Session, options: &PaintOptions) -> RenderOptions {
        let (width, height) = self.size.get();
        // Under reduced motion, show the time of the last step instead of interpolating. A beat then shows only
        // its end frame, which may lie between two steps.
        let is_stepwise = options.reduce_motion && !session.focus().lights_anything();
        let now_us = if is_stepwise { session.world().now_us() } else { session.now_us() };
        RenderOptions {
            width,
            height,
            class: ScreenClass::from_size(width, height),
            lang: options.lang,
            now_us,
            is_paused: !options.is_playing,
            figure: options.figure,
            selected: match options.selection {
                Selection::Node(node) => Some(node),
                _ => None,
            },
            selected_message: match options.selection {
                Selection::Message(message) => Some(message),
                _ => None,
            },
            selection: options.picture_selection.clone(),
            exercise_verbs: options.exercise_verbs.clone(),
            masked_nodes: options.masked_nodes.clone(),
            masked_parts: options.masked_parts.clone(),
            is_dashboard: options.is_dashboard,
            ..RenderOptions::default()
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

    /// Allocates the backing store again, and paints the latest scene at once.
    pub(super) fn restore(&self) {
        self.size.set((0.0, 0.0));
        self.fit();
        if let Some(painter) = self.painter.borrow_mut().as_mut()
            && let Err(reason) =
                painter.paint(&self.surface.borrow().scene, self.theme.get(), self.scale.get())
        {
            self.fall_back_to_list(&reason);
        }
    }

    /// Drops cached state after the canvas element was removed.
    pub(crate) fn release(&self) {
        *self.painter.borrow_mut() = None;
        self.surface.borrow_mut().scene = Scene::default();
        self.motion.take();
        self.size.set((0.0, 0.0));
    }

    /// Converts viewport coordinates to scene coordinates.
    pub(super) fn to_scene_point(&self, x: f64, y: f64) -> Point {
        let origin = self.origin();
        Point::new(x - origin.x, y - origin.y) * (1.0 / self.zoom())
    }

    fn origin(&self) -> Point {
        self.node.cast::<Element>().map_or_else(Point::default, |canvas| {
            let rect = canvas.get_bounding_client_rect();
            Point::new(rect.x(), rect.y())
        })
    }

    /// Returns a JSON object from the name of each node, message and hotspot to its centre in viewport pixels, such as
    /// `{"n3":[x,y]}`.
    pub(crate) fn targets_json(&self) -> String {
        let origin = self.origin();
        let zoom = self.zoom();
        let surface = self.surface.borrow();
        let mut targets = serde_json::Map::new();
        for mark in surface.scene.marks() {
            let name = match mark.hit_target {
                HitTarget::Node(code) => NodeId::from_code(code).map(|node| node.to_string()),
                HitTarget::Message(number) => Some(format!("message-{number}")),
                _ => None,
            };
            if let Some(name) = name
                && !targets.contains_key(&name)
                && let Some(position) = center_of(&surface.scene, mark.hit_target)
            {
                targets.insert(name, json!([position.x * zoom + origin.x, position.y * zoom + origin.y]));
            }
        }
        for placed in surface.listed_hotspots() {
            let at = placed.target() * zoom + origin;
            targets.insert(format!("hotspot:{}", placed.hotspot.label), json!([at.x, at.y]));
        }
        serde_json::Value::Object(targets).to_string()
    }

    /// Returns the current scene as SVG, or nothing before the first paint or without [`SVG_WRITER`].
    pub(crate) fn svg(&self, use_css_variables: bool) -> String {
        let scene = &self.surface.borrow().scene;
        let options =
            SvgOptions { language: self.lang.get().code(), use_css_variables, ..SvgOptions::default() };
        match SVG_WRITER.get() {
            Some(write) if !scene.is_empty() => write(scene, self.theme.get(), &options),
            _ => String::new(),
        }
    }
}
