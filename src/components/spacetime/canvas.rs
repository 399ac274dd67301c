//! The space-time diagram's canvas and view state, which live outside Yew.
//!
//! The canvas repaints on change, and during playback no more often than the panels. Only the cursor line
//! moves every frame.

mod link;

use faultscope_controller::highlight::ResolvedHighlight;
use faultscope_controller::puzzle::STEPS_PARAM;
use faultscope_controller::view::spacetime::window::{panned, scrolled_to, with_margins, zoomed};
use faultscope_framework::render::spacetime;
use faultscope_framework::render::spacetime::{
    CausalCone, CutFrontier, LanePlacement, MessageDensity, MessageOutcome, PanelContent, PanelOptions,
    SpacetimeChart, TimeWindow, adjacent_step, describe_cone, draw_frontier, lane_rows, nearest_step,
    place_lanes, receiving_step, sending_step,
};
use faultscope_lesson::puzzle::stepping::MOVE_INTERVAL_US;
use faultscope_scene::{HitTarget, Layer, Point, Scene, Shape};
use faultscope_sim::RunSpec;
use wasm_bindgen::JsValue;
use web_sys::{CanvasRenderingContext2d, HtmlCanvasElement, HtmlElement, Node};
use yew::NodeRef;

use crate::components::painter::Painter;
use crate::components::playhead::Playhead;
use crate::prelude::*;

/// The maximum number of steps drawn individually. Larger windows show message density.
const MAX_DETAILED_STEPS: u64 = 1_600;
/// The length of the default window while the run goes step by step.
const MANUAL_WINDOW_US: u64 = 24 * MOVE_INTERVAL_US;
/// The width per step of the default window.
const STEP_PX: f64 = 8.0;
/// The width of a density column.
const COLUMN_WIDTH_PX: f64 = 4.0;
/// The hit radius of a step for a mouse and for touch.
const STEP_HIT_RADIUS_PX: (f64, f64) = (9.0, 22.0);
/// The hit radius of a message.
const MESSAGE_HIT_RADIUS_PX: f64 = 5.0;
/// The normal and compact lane heights in pixels, and the minimum number of lanes that uses the compact one.
const LANE_HEIGHTS: (f64, f64, usize) = (24.0, 15.0, 8);
const MIN_LANE_HEIGHT_PX: f64 = 5.0;
/// The height available to all lanes, as a fraction of the viewport and a minimum in pixels.
const HEIGHT_BUDGET: (f64, f64) = (0.17, 84.0);

/// The space-time diagram of the displayed run.
pub(crate) struct SpacetimeCanvas {
    pub(super) canvas: NodeRef,
    /// The line that marks the cursor.
    pub(super) cursor_line: NodeRef,
    /// The caption above the canvas.
    pub(super) caption: NodeRef,
    /// The live region that announces the focused step.
    pub(super) live_region: NodeRef,
    /// The bracket that marks the visible window on the timeline.
    pub(crate) bracket: NodeRef,
    playhead: Rc<Playhead>,
    painter: RefCell<Option<Painter>>,
    state: RefCell<ViewState>,
    drag_handle: Cell<Option<DragHandle>>,
    dom_cache: RefCell<DomCache>,
    /// The duration of the last paint, including data collection.
    paint_ms: Cell<f64>,
    /// The repaint function, set when the panel mounts so that the timeline's chunk does not include the
    /// drawing code.
    repaint_fn: Cell<Option<fn(&Self)>>,
    /// Receives the window and the cut, for the link.
    pub(super) on_intent: RefCell<Callback<Intent>>,
}

/// The part of the timeline bracket being dragged.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum DragHandle {
    Start,
    End,
    Whole,
}

/// The state from which the diagram is drawn.
struct ViewState {
    handle: Option<SessionHandle>,
    lang: Lang,
    theme: Theme,
    size: (f64, f64),
    scale: f64,
    is_playing: bool,
    highlight: ResolvedHighlight,
    window: Option<TimeWindow>,
    /// Whether the user has zoomed or moved it.
    is_window_chosen: bool,
    /// Whether the window and the cut of the run's link have been read.
    has_read_link: bool,
    /// Whether the window was sized for a run that goes step by step.
    is_manual: bool,
    /// Whether the window scrolls with the cursor.
    follows_cursor: bool,
    /// The cursor time at the last refresh.
    last_cursor_us: u64,
    rows: Vec<LanePlacement>,
    cache: Option<DataCache>,
    /// The step under the pointer, which takes precedence over the keyboard focus.
    hovered: Option<u64>,
    focused: Option<u64>,
    cone: Option<(u64, CausalCone)>,
    /// The steps cited by an explanation, valid only for the run in `marked_run`.
    marked_steps: Vec<u64>,
    marked_run: Option<RunSpec>,
    /// The global-state cut across the lanes, if shown.
    frontier: Option<CutFrontier>,
    dragged_nodes: Vec<NodeId>,
    scene: Option<Scene>,
}

/// Collected diagram data, with the revision, language and resolution for which it is valid.
struct DataCache {
    handle: SessionHandle,
    lang: Lang,
    columns: usize,
    data: WindowData,
}

enum WindowData {
    Chart(SpacetimeChart),
    Density(MessageDensity),
}

/// The values last written to the DOM, to skip redundant updates.
#[derive(Default)]
struct DomCache {
    cursor_line: String,
    caption: String,
    bracket: String,
}

impl PartialEq for SpacetimeCanvas {
    /// Compares by identity, so that internal state never triggers a re-render.
    fn eq(&self, other: &Self) -> bool {
        std::ptr::eq(self, other)
    }
}

impl SpacetimeCanvas {
    /// Creates a diagram linked to a timeline.
    pub(crate) fn new(playhead: Rc<Playhead>) -> Self {
        let state = ViewState {
            handle: None,
            lang: Lang::default(),
            theme: Theme::default(),
            size: (0.0, 0.0),
            scale: 1.0,
            is_playing: false,
            highlight: ResolvedHighlight::default(),
            window: None,
            is_window_chosen: false,
            has_read_link: false,
            is_manual: false,
            follows_cursor: true,
            last_cursor_us: 0,
            rows: Vec::new(),
            cache: None,
            hovered: None,
            focused: None,
            cone: None,
            marked_steps: Vec::new(),
            marked_run: None,
            frontier: None,
            dragged_nodes: Vec::new(),
            scene: None,
        };
        Self {
            canvas: NodeRef::default(),
            cursor_line: NodeRef::default(),
            caption: NodeRef::default(),
            live_region: NodeRef::default(),
            bracket: NodeRef::default(),
            playhead,
            painter: RefCell::default(),
            state: RefCell::new(state),
            drag_handle: Cell::new(None),
            dom_cache: RefCell::default(),
            paint_ms: Cell::new(0.0),
            repaint_fn: Cell::new(None),
            on_intent: RefCell::default(),
        }
    }

    /// Resets the window for another run.
    pub(crate) fn reset(&self) {
        let mut state = self.state.borrow_mut();
        state.window = None;
        state.is_window_chosen = false;
        state.has_read_link = false;
        state.hovered = None;
        state.focused = None;
        state.follows_cursor = true;
        state.frontier = None;
    }

    // Painting.

    /// Lays out the run's lanes for the viewport's height.
    pub(super) fn lay_out(&self, session: &Session) -> Vec<LanePlacement> {
        let rows = lane_rows(session);
        let full = rows.iter().filter(|row| !row.is_thin()).count().max(1) as f64;
        let thin = rows.len() as f64 - full;
        let preferred = if rows.len() < LANE_HEIGHTS.2 { LANE_HEIGHTS.0 } else { LANE_HEIGHTS.1 };
        let height =
            web_sys::window().and_then(|window| window.inner_height().ok()?.as_f64()).unwrap_or(900.0);
        let available = (height * HEIGHT_BUDGET.0).max(HEIGHT_BUDGET.1) - thin * spacetime::THIN_LANE_HEIGHT;
        place_lanes(rows, preferred.min((available / full).floor()).max(MIN_LANE_HEIGHT_PX))
    }

    /// Repaints after a possible change to the run, cursor, language or theme.
    pub(super) fn refresh(&self, handle: &SessionHandle, lang: Lang, theme: Theme, is_playing: bool) {
        {
            let session = handle.read();
            let mut state = self.state.borrow_mut();
            state.rows = self.lay_out(&session);
            if state.handle.as_ref() != Some(handle) {
                state.cone = None;
            }
            if state.marked_run.as_ref().is_some_and(|run| *run != session.spec_without_cursor()) {
                state.marked_steps = Vec::new();
                state.marked_run = None;
            }
            state.handle = Some(handle.clone());
            state.lang = lang;
            state.theme = theme;
            state.is_playing = is_playing;
            if is_playing {
                state.focused = None;
            }
            self.fit(&mut state);
            follow_cursor(&mut state, &session);
            state.read_link(&session);
        }
        self.repaint();
    }

    /// Returns whether a step has the keyboard focus.
    pub(super) fn has_focus(&self) -> bool {
        self.state.borrow().focused.is_some()
    }

    /// Resizes the canvas to its container and the device pixel ratio.
    fn fit(&self, state: &mut ViewState) {
        let Some(canvas) = self.canvas.cast::<HtmlCanvasElement>() else { return };
        let Some(container) = canvas.parent_element() else { return };
        let scale = web_sys::window().map_or(1.0, |window| window.device_pixel_ratio()).clamp(0.5, 4.0);
        let width = f64::from(container.client_width());
        let height = panel_frame(state, TimeWindow { from_us: 0, until_us: 1 }).height();
        if (width, height) == state.size && scale == state.scale && canvas.width() > 0 {
            return;
        }
        state.size = (width, height);
        state.scale = scale;
        canvas.set_width((width * scale).round() as u32);
        canvas.set_height((height * scale).round() as u32);
        for (name, length) in [("width", width), ("height", height)] {
            set_style(&canvas, name, &format!("{}px", format_length(length)));
        }
    }

    /// Collects and paints the visible window, and updates the caption.
    fn paint(&self) {
        let started_ms = host::now_ms();
        let mut state = self.state.borrow_mut();
        let Some((handle, window)) = state.handle.clone().zip(state.window) else { return };
        if state.size.0 <= 0.0 {
            return;
        }
        let session = handle.read();
        update_cache(&mut state, &session, &handle, window);
        let frame = PanelOptions {
            now_us: session.now_us(),
            cone_step: state.cone.as_ref().map(|(step, _)| *step),
            ..panel_frame(&state, window)
        };
        let mut scene = match state.cache.as_ref().map(|cache| &cache.data) {
            Some(WindowData::Chart(chart)) => {
                let cone = state.cone.as_ref().map(|(_, cone)| cone);
                spacetime::panel(&session, PanelContent::Detailed(chart, cone), &frame)
            }
            Some(WindowData::Density(density)) => {
                spacetime::panel(&session, PanelContent::Dense(density), &frame)
            }
            None => return,
        };
        let message = |id| {
            let message = state.chart()?.arrows.iter().find(|message| message.id == id)?;
            Some((message.from, message.to, message.body.name()))
        };
        state.highlight.dim_others(&mut scene, session.lab(), message);
        let mut caption = caption(&state, &session, window);
        if let Some(frontier) = &state.frontier {
            let cut_state = frontier.evaluate(&session);
            scene = draw_frontier(scene, &session, &frame, frontier, &cut_state);
            caption = cut_state.describe(&session, state.lang);
        }
        if let Err(reason) = self.paint_scene(&scene, state.theme, state.scale) {
            web_sys::console::warn_2(&"failed to paint the space-time diagram:".into(), &reason);
        }
        state.scene = Some(scene);
        state.write_link(&session, &self.on_intent.borrow());
        drop(state);
        self.set_caption(&self.caption, caption);
        self.update_cursor(&session);
        self.paint_ms.set(host::now_ms() - started_ms);
    }

    fn paint_scene(&self, scene: &Scene, theme: Theme, scale: f64) -> Result<(), JsValue> {
        let mut painter = self.painter.borrow_mut();
        if painter.is_none() {
            let Some(canvas) = self.canvas.cast::<HtmlCanvasElement>() else { return Ok(()) };
            let context = canvas.get_context("2d")?.ok_or("no 2d canvas")?;
            *painter = Some(Painter::new(context.dyn_into::<CanvasRenderingContext2d>()?));
        }
        match painter.as_mut() {
            Some(painter) => painter.paint(scene, theme, scale),
            None => Ok(()),
        }
    }

    /// Drops cached state after the canvas element was replaced or removed.
    pub(super) fn release_canvas(&self) {
        self.painter.replace(None);
        let mut state = self.state.borrow_mut();
        state.size = (0.0, 0.0);
        state.scene = None;
        state.hovered = None;
        state.focused = None;
        self.dom_cache.take();
    }

    /// Moves the cursor line. This is the only per-frame update.
    pub(crate) fn update_cursor(&self, session: &Session) {
        let state = self.state.borrow();
        let Some(window) = state.window.filter(|_| self.canvas.get().is_some()) else { return };
        let x = panel_frame(&state, window).x(session.now_us());
        let is_visible = (-0.5..=state.size.0 + 0.5).contains(&x);
        let transform = format!("translateX({}px)", format_length(if is_visible { x } else { -9999.0 }));
        let mut dom = self.dom_cache.borrow_mut();
        if let Some(line) = self.cursor_line.cast::<HtmlElement>().filter(|_| dom.cursor_line != transform) {
            set_style(&line, "transform", &transform);
            dom.cursor_line = transform;
        }
        self.update_bracket(window, &mut dom);
    }

    /// Positions the timeline bracket and its connecting lines around the visible window.
    fn update_bracket(&self, window: TimeWindow, dom: &mut DomCache) {
        let Some(bracket) = self.bracket.cast::<Element>() else { return };
        let from = self.playhead.x(window.from_us);
        let until = self.playhead.x(window.until_us);
        let key = format!("{} {}", format_length(from), format_length(until));
        if dom.bracket == key && bracket.first_element_child().is_some_and(|child| child.has_attribute("x")) {
            return;
        }
        dom.bracket = key;
        let mut part = bracket.first_element_child();
        while let Some(element) = part {
            position_bracket_part(&element, from, until.max(from + 2.0), &self.playhead);
            part = element.next_element_sibling();
        }
    }

    fn set_caption(&self, target: &NodeRef, text: String) {
        let mut dom = self.dom_cache.borrow_mut();
        if let Some(node) = target.cast::<Node>().filter(|_| dom.caption != text) {
            node.set_text_content(Some(&text));
            dom.caption = text;
        }
    }

    /// Enables repainting once the panel has mounted.
    pub(super) fn enable_repaint(&self) {
        self.repaint_fn.set(Some(Self::repaint));
    }

    fn repaint_if_loaded(&self) {
        if let Some(repaint) = self.repaint_fn.get() {
            repaint(self);
        }
    }

    /// Highlights an item and dims the rest, from the next paint on.
    pub(crate) fn set_highlight(&self, highlight: ResolvedHighlight) {
        self.state.borrow_mut().highlight = highlight;
    }

    /// Marks the steps cited by an explanation of `run`, until the run changes.
    pub(crate) fn mark_steps(&self, steps: Vec<u64>, run: RunSpec) {
        {
            let mut state = self.state.borrow_mut();
            state.marked_steps = steps;
            state.marked_run = Some(run);
        }
        self.repaint_if_loaded();
    }

    // Pointer input.

    /// Updates the hovered step. `None` means that the pointer left the canvas.
    pub(super) fn hover(&self, at: Option<Point>) {
        // A cut has its own caption and suppresses the causal cone.
        let at = at.filter(|_| self.state.borrow().frontier.is_none());
        let step = at.and_then(|at| self.step_at(at, false));
        let has_changed = self.state.borrow().hovered != step;
        if has_changed {
            self.state.borrow_mut().hovered = step;
            self.repaint();
        }
    }

    /// Computes the causal cone of the hovered or focused step, and paints.
    fn repaint(&self) {
        {
            let mut state = self.state.borrow_mut();
            let target = state.hovered.or(state.focused);
            if state.cone.as_ref().map(|(step, _)| *step) != target {
                let cone = target
                    .zip(state.handle.clone())
                    .zip(state.window)
                    .map(|((step, handle), window)| (step, spacetime::cone(&handle.read(), step, window)));
                state.cone = cone;
            }
        }
        self.paint();
    }

    /// Returns the step at a canvas position.
    fn step_at(&self, at: Point, is_touch: bool) -> Option<u64> {
        let state = self.state.borrow();
        let window = state.window?;
        let chart = state.chart()?;
        let frame = panel_frame(&state, window);
        let handle = state.handle.as_ref()?;
        let radius = if is_touch { STEP_HIT_RADIUS_PX.1 } else { STEP_HIT_RADIUS_PX.0 };
        let on_lane = frame.row_at(at.y).and_then(|placed| {
            let span_us = (frame.time(at.x - radius), frame.time(at.x + radius));
            nearest_step(&handle.read(), &placed.row.nodes, frame.time(at.x), span_us)
        });
        on_lane.or_else(|| {
            let message =
                state.message_at(at).and_then(|id| chart.arrows.iter().find(|message| message.id == id))?;
            match message.outcome {
                MessageOutcome::Received { step, .. } => Some(step),
                _ => message.sent_step,
            }
        })
    }

    /// Returns the intents for a click or tap at a canvas position.
    pub(super) fn on_tap(&self, at: Point, is_touch: bool) -> Vec<Intent> {
        let step = self.step_at(at, is_touch);
        let state = self.state.borrow();
        let Some((window, handle)) = state.window.zip(state.handle.clone()) else { return Vec::new() };
        let frame = panel_frame(&state, window);
        let is_on_lane = step.is_some_and(|step| {
            let session = handle.read();
            let entry = session.run().index().get(step as usize - 1);
            let node = entry.and_then(faultscope_sim::IndexEntry::node);
            frame.row_at(at.y).zip(node).is_some_and(|(placed, node)| placed.row.nodes.contains(&node))
        });
        match (step, state.message_at(at)) {
            (Some(step), _) if is_on_lane => step_intents(&handle.read(), step),
            (_, Some(id)) => state.message_intents(&handle.read(), id),
            _ => vec![Intent::SeekTime(frame.time(at.x.max(0.0).min(frame.width)))],
        }
    }

    /// Adds a vertical cut at the cursor, or removes the existing one.
    pub(super) fn toggle_cut(&self) {
        {
            let mut state = self.state.borrow_mut();
            let Some(handle) = state.handle.clone() else { return };
            let session = handle.read();
            state.frontier = match state.frontier.take() {
                Some(_) => None,
                None => Some(CutFrontier::at_time(&session, session.now_us())),
            };
            state.hovered = None;
            state.focused = None;
        }
        self.repaint();
    }

    /// Starts dragging the cut if it crosses a lane near `at`.
    pub(super) fn start_cut_drag(&self, at: Point) {
        let mut state = self.state.borrow_mut();
        let nodes = state.frontier.as_ref().zip(state.window).and_then(|(frontier, window)| {
            let frame = panel_frame(&state, window);
            frontier.handle_at(&frame, at, STEP_HIT_RADIUS_PX.1).map(|placed| placed.row.nodes.clone())
        });
        state.dragged_nodes = nodes.unwrap_or_default();
    }

    /// Moves the dragged point of the cut. Returns whether one is being dragged.
    pub(super) fn drag_cut(&self, x: f64) -> bool {
        {
            let mut state = self.state.borrow_mut();
            let Some((window, handle)) = state.window.zip(state.handle.clone()) else { return false };
            if state.dragged_nodes.is_empty() {
                return false;
            }
            let at_us =
                panel_frame(&state, window).time(x.max(0.0).min(state.size.0)).min(handle.read().end_us());
            let nodes = state.dragged_nodes.clone();
            if let Some(frontier) = &mut state.frontier {
                frontier.set_time(&nodes, at_us);
            }
        }
        self.repaint();
        true
    }

    /// Pans by `delta_px` pixels. Positive values show earlier times.
    pub(super) fn pan(&self, delta_px: f64) {
        {
            let mut state = self.state.borrow_mut();
            let Some((window, handle)) = state.window.zip(state.handle.clone()) else { return };
            let by_us = -(delta_px / state.size.0.max(1.0) * window.length_us() as f64) as i64;
            let session = handle.read();
            let window = panned(window, by_us, session.end_us());
            state.choose_window(window, &session);
        }
        self.repaint();
    }

    /// Scales the window's duration around an x position, else around the cursor if visible, else around the
    /// centre.
    pub(super) fn zoom(&self, around: Option<f64>, factor: f64) {
        {
            let mut state = self.state.borrow_mut();
            let Some((window, handle)) = state.window.zip(state.handle.clone()) else { return };
            let session = handle.read();
            let frame = panel_frame(&state, window);
            let cursor_us = Some(session.now_us()).filter(|&now_us| window.contains(now_us));
            let middle_us = u64::midpoint(window.from_us, window.until_us);
            let around_us = around.map(|x| frame.time(x)).or(cursor_us).unwrap_or(middle_us);
            let window = zoomed(window, around_us, factor, session.end_us());
            state.choose_window(window, &session);
        }
        self.repaint();
    }

    /// Toggles between the whole run and the default window around the cursor.
    pub(super) fn toggle_fit(&self) {
        {
            let mut state = self.state.borrow_mut();
            let Some(handle) = state.handle.clone() else { return };
            let session = handle.read();
            let whole = TimeWindow { from_us: 0, until_us: session.end_us().max(1) };
            state.is_window_chosen = state.window != Some(whole);
            state.window =
                Some(if state.is_window_chosen { whole } else { default_window(&state, &session) });
            state.follows_cursor = true;
            state.cone = None;
        }
        self.repaint();
    }

    pub(crate) fn start_bracket_drag(&self, drag_handle: DragHandle) {
        self.drag_handle.set(Some(drag_handle));
    }

    /// Ends a bracket drag. Returns whether one was in progress.
    pub(crate) fn end_bracket_drag(&self) -> bool {
        self.drag_handle.take().is_some()
    }

    /// Drags the bracket from `from_us` to `to_us`. Returns whether a drag is in progress.
    pub(crate) fn drag_bracket(&self, from_us: u64, to_us: u64) -> bool {
        let Some(drag_handle) = self.drag_handle.get() else { return false };
        {
            let mut state = self.state.borrow_mut();
            let Some((window, handle)) = state.window.zip(state.handle.clone()) else { return true };
            let session = handle.read();
            let end_us = session.end_us();
            let by_us = to_us as i64 - from_us as i64;
            let min_length_us = 1_000;
            let window = match drag_handle {
                DragHandle::Whole => panned(window, by_us, end_us),
                DragHandle::Start => {
                    TimeWindow { from_us: to_us.min(window.until_us.saturating_sub(min_length_us)), ..window }
                }
                DragHandle::End => {
                    TimeWindow { until_us: to_us.max(window.from_us + min_length_us), ..window }
                }
            };
            state.choose_window(window, &session);
        }
        self.repaint_if_loaded();
        true
    }

    // Keyboard input.

    /// Clears the focused step.
    pub(super) fn blur(&self) {
        if self.state.borrow_mut().focused.take().is_some() {
            self.repaint();
        }
    }

    /// Handles a key and returns the resulting intents, or `None` if the key had no effect.
    pub(super) fn on_key(&self, key: &str, shift: bool) -> Option<Vec<Intent>> {
        let width = self.state.borrow().size.0;
        match (key, shift) {
            ("ArrowLeft" | "ArrowRight", _) => self.move_focus(key == "ArrowRight", shift),
            ("ArrowUp" | "ArrowDown", false) => self.change_lane(key == "ArrowDown"),
            ("Home" | "End", false) => self.move_focus_to_edge(key == "End"),
            ("PageDown", false) => self.pan(-0.8 * width),
            ("PageUp", false) => self.pan(0.8 * width),
            ("+" | "=", _) => self.zoom(None, 0.5),
            ("-" | "_", _) => self.zoom(None, 2.0),
            ("Enter", false) => {
                let state = self.state.borrow();
                let handle = state.handle.clone()?;
                return Some(step_intents(&handle.read(), state.focused?));
            }
            ("Escape", false) => {
                self.state.borrow_mut().focused.take()?;
                self.repaint();
            }
            _ => return None,
        }
        Some(Vec::new())
    }

    /// Moves the focus along its lane, or along a message that the step sent or received.
    fn move_focus(&self, forward: bool, along_message: bool) {
        let next = self.next_focus(|state, session, focused| match (state.chart(), along_message) {
            (Some(chart), true) if forward => receiving_step(chart, focused),
            (Some(chart), true) => sending_step(chart, focused),
            (_, true) => None,
            (_, false) => {
                let row = state.row_of(session, focused)?;
                adjacent_step(session, &row.row.nodes, focused, forward)
            }
        });
        self.focus(next);
    }

    fn change_lane(&self, down: bool) {
        let next = self.next_focus(|state, session, focused| {
            let index = state.rows.iter().position(|row| state.row_of(session, focused) == Some(row))?;
            let window = state.window?;
            let at_us = session.run().index().get(focused as usize - 1)?.at_us;
            let mut others: Box<dyn Iterator<Item = &LanePlacement>> = if down {
                Box::new(state.rows[index + 1..].iter())
            } else {
                Box::new(state.rows[..index].iter().rev())
            };
            others.find_map(|row| {
                nearest_step(session, &row.row.nodes, at_us, (window.from_us, window.until_us))
            })
        });
        self.focus(next);
    }

    fn move_focus_to_edge(&self, is_end: bool) {
        let next = self.next_focus(|state, session, focused| {
            let row = state.row_of(session, focused)?;
            let window = state.window?;
            let edge_us = if is_end { window.until_us } else { window.from_us };
            nearest_step(session, &row.row.nodes, edge_us, (window.from_us, window.until_us))
        });
        self.focus(next);
    }

    /// Applies `next` to the focused step. If no step has the focus, returns the step at the cursor or the
    /// nearest visible one.
    fn next_focus(&self, next: impl FnOnce(&ViewState, &Session, u64) -> Option<u64>) -> Option<u64> {
        let state = self.state.borrow();
        let handle = state.handle.clone()?;
        let session = handle.read();
        match state.focused {
            Some(focused) => next(&state, &session, focused).or(Some(focused)),
            None => state.first_focus(&session),
        }
    }

    /// Focuses a step, scrolls it into view and announces it.
    fn focus(&self, step: Option<u64>) {
        let announcement = {
            let mut state = self.state.borrow_mut();
            let Some((step, handle)) = step.zip(state.handle.clone()) else { return };
            let session = handle.read();
            let Some(at_us) = session.run().index().get(step as usize - 1).map(|entry| entry.at_us) else {
                return;
            };
            state.focused = Some(step);
            state.hovered = None;
            let scrolled = state.window.map(|window| scrolled_to(window, at_us, false));
            if state.window != scrolled {
                state.window = scrolled;
                state.follows_cursor = false;
                state.cone = None;
            }
            let cone = state.window.map(|window| spacetime::cone(&session, step, window)).unwrap_or_default();
            let mut description = describe_cone(&session, step, &cone, state.lang);
            state.cone = Some((step, cone));
            // The cut follows the keyboard focus.
            let node =
                session.run().index().get(step as usize - 1).and_then(faultscope_sim::IndexEntry::node);
            let lang = state.lang;
            if let Some((frontier, node)) = state.frontier.as_mut().zip(node) {
                frontier.set_time(&[node], at_us);
                description = frontier.evaluate(&session).describe(&session, lang);
            }
            fill!(strings::ANNOUNCE_FOCUS, state.lang, time = format_time(at_us), cone = description)
        };
        self.paint();
        if let Some(node) = self.live_region.cast::<Node>() {
            node.set_text_content(Some(&announcement));
        }
    }

    /// Returns the window, level of detail, causal cone and lanes as JSON, for browser tests.
    pub(super) fn state_json(&self) -> String {
        let state = self.state.borrow();
        let window = state.window.unwrap_or(TimeWindow { from_us: 0, until_us: 0 });
        let lanes: Vec<_> =
            state.rows.iter().map(|placed| serde_json::json!([placed.row.name(), placed.middle()])).collect();
        let (past, future) =
            state.cone.as_ref().map_or((0, 0), |(_, cone)| (cone.past.len(), cone.future.len()));
        serde_json::json!({
            "from_us": window.from_us, "until_us": window.until_us, "is_single": state.chart().is_some(),
            "top": panel_frame(&state, window).top(), "lanes": lanes, "width": state.size.0,
            "cone_of": state.cone.as_ref().map(|(step, _)| step), "past": past, "future": future,
            "numbers": state.scene.as_ref().map(marker_labels), "paint_ms": self.paint_ms.get(),
        })
        .to_string()
    }
}

/// Returns the labels of the marked steps.
fn marker_labels(scene: &Scene) -> Vec<&str> {
    let labels = scene.layer(Layer::Selection).iter().filter_map(|mark| match &mark.shape {
        Shape::Text(text) => Some(&*text.content),
        _ => None,
    });
    labels.collect()
}

impl ViewState {
    fn choose_window(&mut self, window: TimeWindow, session: &Session) {
        self.window = Some(window);
        self.is_window_chosen = true;
        self.follows_cursor = window.contains(session.now_us());
        self.cone = None;
    }

    fn chart(&self) -> Option<&SpacetimeChart> {
        match &self.cache.as_ref()?.data {
            WindowData::Chart(chart) => Some(chart),
            WindowData::Density(_) => None,
        }
    }

    fn message_at(&self, at: Point) -> Option<u64> {
        match self.scene.as_ref()?.hit_test(at, MESSAGE_HIT_RADIUS_PX)? {
            HitTarget::Message(id) => Some(id),
            _ => None,
        }
    }

    /// Returns intents that select a message, first seeking to its send if it is not in flight.
    fn message_intents(&self, session: &Session, id: u64) -> Vec<Intent> {
        let select = Intent::Select(Selection::Message(id));
        if session.world().message_in_flight(id).is_some() {
            return vec![select];
        }
        let message = self.chart().and_then(|chart| chart.arrows.iter().find(|message| message.id == id));
        let seek = message
            .map(|message| message.sent_step.map_or(Intent::SeekTime(message.sent_us), Intent::SeekStep));
        seek.into_iter().chain([select]).collect()
    }

    /// Returns the lane that contains a step.
    fn row_of(&self, session: &Session, step: u64) -> Option<&LanePlacement> {
        let node = session.run().index().get(step as usize - 1)?.node()?;
        self.rows.iter().find(|placed| placed.row.nodes.contains(&node))
    }

    fn first_focus(&self, session: &Session) -> Option<u64> {
        let window = self.window?;
        let at_cursor = session.step();
        let is_visible =
            session.run().index().get((at_cursor as usize).wrapping_sub(1)).is_some_and(|entry| {
                window.contains(entry.at_us)
                    && entry.kind != faultscope_sim::StepKind::Lost
                    && self.row_of(session, at_cursor).is_some()
            });
        if is_visible {
            return Some(at_cursor);
        }
        let nodes: Vec<_> = self.rows.iter().flat_map(|placed| placed.row.nodes.iter().copied()).collect();
        nearest_step(session, &nodes, session.now_us(), (window.from_us, window.until_us))
    }
}

/// Returns intents that seek to a step and select its node.
fn step_intents(session: &Session, step: u64) -> Vec<Intent> {
    let entry = session.run().index().get(step as usize - 1);
    let node = entry.and_then(faultscope_sim::IndexEntry::node);
    let select = node.map(|node| Intent::SelectWithoutPopover(Selection::Node(node)));
    [Intent::SeekStep(step)].into_iter().chain(select).collect()
}

/// Returns a window around the cursor, sized to the canvas width.
fn default_window(state: &ViewState, session: &Session) -> TimeWindow {
    if state.is_manual {
        let from_us = session.now_us().saturating_sub(MANUAL_WINDOW_US / 2);
        return TimeWindow { from_us, until_us: from_us + MANUAL_WINDOW_US };
    }
    let steps = (state.size.0 / STEP_PX).clamp(40.0, 400.0) as u64;
    TimeWindow::fitting_steps(session, steps)
}

/// Scrolls the window to keep the cursor visible, if following is enabled.
fn follow_cursor(state: &mut ViewState, session: &Session) {
    let is_manual = session.panels().iter().any(|panel| panel == STEPS_PARAM);
    if std::mem::replace(&mut state.is_manual, is_manual) != is_manual {
        state.window = None;
    }
    let now_us = session.now_us();
    let window = state.window.unwrap_or_else(|| default_window(state, session));
    let has_moved = now_us != state.last_cursor_us;
    state.last_cursor_us = now_us;
    // Seeking manually re-enables following.
    state.follows_cursor |= has_moved && !state.is_playing;
    let window = if state.follows_cursor && has_moved {
        scrolled_to(window, now_us, state.is_playing)
    } else {
        window
    };
    if state.window != Some(window) {
        // The hovered step is no longer under the pointer.
        state.window = Some(window);
        state.cone = None;
        state.hovered = None;
    }
}

/// Collects the data for `window`, unless the cache covers it.
fn update_cache(state: &mut ViewState, session: &Session, handle: &SessionHandle, window: TimeWindow) {
    let is_detailed = window.steps(session) <= MAX_DETAILED_STEPS;
    let columns = (state.size.0 / COLUMN_WIDTH_PX).ceil().max(1.0) as usize;
    let is_cached = state.cache.as_ref().is_some_and(|cache| {
        let is_same = cache.handle == *handle && cache.lang == state.lang;
        is_same
            && match &cache.data {
                WindowData::Chart(chart) => {
                    is_detailed
                        && chart.window.from_us <= window.from_us
                        && window.until_us <= chart.window.until_us
                }
                WindowData::Density(density) => {
                    !is_detailed && density.window == window && cache.columns == columns
                }
            }
    });
    if is_cached {
        return;
    }
    let wide = with_margins(window);
    let should_prefetch = !state.is_playing && wide.steps(session) <= spacetime::MAX_STEPS;
    let chart = is_detailed
        .then(|| spacetime::chart(session, if should_prefetch { wide } else { window }, state.lang));
    let data = match chart {
        Some(Ok(chart)) => WindowData::Chart(chart),
        _ => WindowData::Density(spacetime::density(session, window, columns, state.lang)),
    };
    state.cache = Some(DataCache { handle: handle.clone(), lang: state.lang, columns, data });
}

fn panel_frame(state: &ViewState, window: TimeWindow) -> PanelOptions<'_> {
    PanelOptions {
        window,
        width: state.size.0,
        rows: &state.rows,
        lang: state.lang,
        now_us: u64::MAX,
        cone_step: None,
        cause_steps: &state.marked_steps,
    }
}

/// Returns the description of the causal cone, or a usage hint.
fn caption(state: &ViewState, session: &Session, window: TimeWindow) -> String {
    let steps = format_thousands(window.steps(session));
    match (&state.cone, state.chart()) {
        (Some((step, cone)), Some(_)) => describe_cone(session, *step, cone, state.lang),
        (_, Some(_)) => fill!(strings::DETAIL_CAPTION, state.lang, steps),
        (_, None) => fill!(strings::DENSITY_CAPTION, state.lang, steps),
    }
}

/// Positions one SVG element of the bracket according to its role.
fn position_bracket_part(part: &Element, from: f64, until: f64, playhead: &Playhead) {
    let set = |name: &str, value: String| {
        if part.set_attribute(name, &value).is_err() {
            web_sys::console::warn_1(&"failed to position the bracket".into());
        }
    };
    let width = until - from;
    match part.get_attribute("data-grip").as_deref() {
        Some("from") => set("x", format_length(from - 6.0)),
        Some("until") => set("x", format_length(until - 4.0)),
        Some("whole") => {
            set("x", format_length(from));
            set("width", format_length(width));
        }
        _ if part.tag_name() == "rect" => {
            set("x", format_length(from));
            set("width", format_length(width));
        }
        _ => {
            let (left, right) = playhead.ends();
            let top = part.get_attribute("data-top").unwrap_or_default();
            let [from, until, left, right] = [from, until, left, right].map(format_length);
            set("d", format!("M{from} {top}v8H{left}v5M{until} {top}v8H{right}v5"));
        }
    }
}

/// Sets a style through the CSSOM, since the content security policy forbids style attributes.
pub(super) fn set_style(element: &HtmlElement, name: &str, value: &str) {
    if element.style().set_property(name, value).is_err() {
        web_sys::console::warn_2(&"failed to set style property".into(), &name.into());
    }
}
