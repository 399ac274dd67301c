//! The space-time diagram below the timeline: a lane per node, a line per message, and the causal past of a
//! step.
//!
//! This module has the Yew component with the lane names, buttons and listeners; [`SpacetimeCanvas`] draws
//! the diagram. The wheel zooms only with Control or a trackpad pinch, and otherwise scrolls the page.

mod canvas;
mod gesture;
mod lanes_menu;
mod legend;

pub(crate) use canvas::{DragHandle, SpacetimeCanvas};
use faultscope_controller::highlight::Highlight;
use faultscope_controller::view::spacetime::gesture::{Gesture, GestureTracker};
use faultscope_controller::view::spacetime::lanes::LaneCommand;
use faultscope_framework::render::spacetime::{LanePlacement, natural_order};
use faultscope_scene::Point;
use gloo::events::{EventListener, EventListenerOptions};
use wasm_bindgen::closure::Closure;
use web_sys::{HtmlElement, WheelEvent};

use crate::platform::test_api;
use crate::prelude::*;

/// The zoom exponent per pixel of wheel movement.
const ZOOM_PER_WHEEL_PX: f64 = 0.002;

/// Properties of [`SpaceTime`].
#[derive(Clone, PartialEq, Properties)]
pub(crate) struct SpaceTimeProps {
    pub(crate) handle: SessionHandle,
    pub(crate) lang: Lang,
    /// The resolved theme.
    pub(crate) theme: Theme,
    /// The timeline's width. A change triggers a new layout.
    pub(crate) width: f64,
    pub(crate) is_playing: bool,
    pub(crate) selection: Selection,
    pub(crate) highlight: Highlight,
    /// The diagram's canvas and view state.
    pub(crate) spacetime: Rc<SpacetimeCanvas>,
    /// Receives the user's intents.
    pub(crate) on_intent: Callback<Intent>,
}

/// An input event of the space-time panel.
pub(crate) enum Msg {
    PointerDown(PointerEvent),
    PointerMove(PointerEvent),
    PointerUp(PointerEvent),
    PointerLeave,
    Wheel(f64, f64),
    Key(String, bool),
    Blur,
    Zoom(f64),
    ZoomToFit,
    ToggleCut,
    ToggleCollapsed,
    Arrange(LaneCommand),
    LaneDragStart(PointerEvent),
    LaneDrag(PointerEvent),
    LaneDragEnd,
}

/// The space-time panel.
pub(crate) struct SpaceTime {
    gestures: GestureTracker,
    /// The lane being dragged by its name.
    dragged: Option<NodeId>,
    has_moved: bool,
    lane_names: NodeRef,
    surface: NodeRef,
    wheel_listener: Option<(Element, EventListener)>,
}

impl Component for SpaceTime {
    type Message = Msg;
    type Properties = SpaceTimeProps;

    fn create(ctx: &Context<Self>) -> Self {
        let spacetime = ctx.props().spacetime.clone();
        spacetime.enable_repaint();
        let state_json = Closure::<dyn FnMut() -> String>::new(move || spacetime.state_json());
        test_api::expose("faultscope_spacetime", state_json.into_js_value());
        Self {
            gestures: GestureTracker::default(),
            dragged: None,
            has_moved: false,
            lane_names: NodeRef::default(),
            surface: NodeRef::default(),
            wheel_listener: None,
        }
    }

    fn update(&mut self, ctx: &Context<Self>, msg: Msg) -> bool {
        let spacetime = &ctx.props().spacetime;
        match msg {
            Msg::PointerDown(event) => self.on_pointer_down(spacetime, &event),
            Msg::PointerMove(event) => self.on_pointer_move(spacetime, &event),
            Msg::PointerUp(event) => {
                if let Gesture::Tap(at, is_touch) = gesture::on_up(&mut self.gestures, &event) {
                    emit_all(ctx, spacetime.on_tap(at, is_touch));
                }
            }
            Msg::PointerLeave => spacetime.hover(None),
            Msg::Wheel(x, delta_y) => spacetime.zoom(Some(x), (delta_y * ZOOM_PER_WHEEL_PX).exp()),
            Msg::Key(key, shift) => {
                if let Some(intents) = spacetime.on_key(&key, shift) {
                    emit_all(ctx, intents);
                }
            }
            Msg::Blur => spacetime.blur(),
            Msg::Zoom(factor) => spacetime.zoom(None, factor),
            Msg::ZoomToFit => spacetime.toggle_fit(),
            Msg::ToggleCut => spacetime.toggle_cut(),
            Msg::ToggleCollapsed => {
                spacetime.set_collapsed(!spacetime.is_collapsed());
                ctx.props().on_intent.emit(Intent::ViewChanged);
                return true;
            }
            Msg::Arrange(command) => {
                let default_order = natural_order(&ctx.props().handle.read());
                spacetime.arrange(|arrangement| command.apply(arrangement, &default_order));
                ctx.props().on_intent.emit(Intent::ViewChanged);
                return true;
            }
            Msg::LaneDragStart(event) => self.start_lane_drag(&event),
            Msg::LaneDrag(event) => return self.drag_lane(ctx, &event),
            Msg::LaneDragEnd => {
                if let Some(node) = self.dragged.take() {
                    let select = Intent::SelectWithoutPopover(Selection::Node(node));
                    ctx.props().on_intent.emit(if self.has_moved { Intent::ViewChanged } else { select });
                    return true;
                }
            }
        }
        false
    }

    fn view(&self, ctx: &Context<Self>) -> Html {
        let SpaceTimeProps { handle, lang, spacetime, highlight, on_intent, .. } = ctx.props();
        let lang = *lang;
        let is_open = !spacetime.is_collapsed();
        let toggle = ctx.link().callback(|_: MouseEvent| Msg::ToggleCollapsed);
        html! {
            <section class="spacetime" aria-label={strings::SPACETIME_DIAGRAM.get(lang)}>
                <div class="spacetime-bar">
                    <button type="button" class="label spacetime-toggle" onclick={toggle} aria-expanded={is_open.to_string()}>
                        <svg class="icon" viewBox="0 0 16 16" aria-hidden="true"><path d={CHEVRON_ICON} /></svg>
                        { strings::SPACETIME_TITLE.get(lang) }
                    </button>
                    if is_open {
                        <p class="spacetime-caption" ref={spacetime.caption.clone()}></p>
                        { self.view_toolbar(ctx) }
                    }
                </div>
                if is_open {
                    <div class="spacetime-view">
                        { self.view_lane_names(ctx, &spacetime.lay_out(&handle.read())) }
                        { self.view_surface(ctx) }
                    </div>
                    { legend::legend(&handle.read(), *highlight, lang, on_intent) }
                }
                <p class="visually-hidden" id="spacetime-keys">{ strings::SPACETIME_KEYBOARD_HELP.get(lang) }</p>
                <p class="visually-hidden" aria-live="polite" ref={spacetime.live_region.clone()}></p>
            </section>
        }
    }

    fn rendered(&mut self, ctx: &Context<Self>, _first: bool) {
        let SpaceTimeProps { handle, lang, theme, is_playing, spacetime, .. } = ctx.props();
        let surface = self.surface.cast::<Element>();
        if self.wheel_listener.as_ref().map(|(element, _)| element) != surface.as_ref() {
            spacetime.release_canvas();
            self.wheel_listener = surface.map(|surface| (surface.clone(), listen_to_wheel(ctx, &surface)));
        }
        self.size_lane_names(&spacetime.lay_out(&handle.read()));
        spacetime.refresh(handle, *lang, *theme, *is_playing);
    }

    fn destroy(&mut self, ctx: &Context<Self>) {
        ctx.props().spacetime.release_canvas();
        test_api::remove("faultscope_spacetime");
    }
}

const CHEVRON_ICON: &str = "M4 6l4 4 4-4";
const MINUS_ICON: &str = "M3 8h10";
const PLUS_ICON: &str = "M3 8h10M8 3v10";
const CUT_ICON: &str = "M5 2v3l6 6v3M2 5h2M6 5h8M2 11h8M12 11h2";
const FIT_ICON: &str = "M2 3v10M14 3v10M5 8h6M7 5.5 4.5 8 7 10.5M9 5.5 11.5 8 9 10.5";

impl SpaceTime {
    fn view_toolbar(&self, ctx: &Context<Self>) -> Html {
        let (lang, spacetime) = (ctx.props().lang, &ctx.props().spacetime);
        let button = |label: &'static str,
                      name: &'static str,
                      path: &'static str,
                      onclick: Callback<MouseEvent>| {
            html! {
                <button type="button" class="spacetime-btn" data-key={name} aria-label={label} title={label} {onclick}>
                    <svg class="icon" viewBox="0 0 16 16" aria-hidden="true"><path d={path} /></svg>
                </button>
            }
        };
        let zoom = |factor: f64| ctx.link().callback(move |_: MouseEvent| Msg::Zoom(factor));
        let fit = ctx.link().callback(|_: MouseEvent| Msg::ZoomToFit);
        let toggle_cut = ctx.link().callback(|_: MouseEvent| Msg::ToggleCut);
        let session = ctx.props().handle.read();
        let on_command = ctx.link().callback(Msg::Arrange);
        html! {
            <div class="spacetime-tools">
                { lanes_menu::menu(&spacetime.arrangement(), &session, lang, &on_command) }
                { button(strings::TOGGLE_CUT.get(lang), "across", CUT_ICON, toggle_cut) }
                { button(strings::ZOOM_OUT.get(lang), "out", MINUS_ICON, zoom(2.0)) }
                { button(strings::ZOOM_IN.get(lang), "in", PLUS_ICON, zoom(0.5)) }
                { button(strings::ZOOM_TO_FIT.get(lang), "whole", FIT_ICON, fit) }
            </div>
        }
    }

    /// Renders the lane names. Clicking one selects its node and dragging reorders it; keyboard users have
    /// the lanes menu and the node list.
    fn view_lane_names(&self, ctx: &Context<Self>, rows: &[LanePlacement]) -> Html {
        let lang = ctx.props().lang;
        let link = ctx.link();
        let name = |placed: &LanePlacement| {
            let id = placed.row.name();
            let name = match placed.row.nodes[..] {
                [node] => ctx.props().handle.read().node_name(node, lang),
                _ => id.clone(),
            };
            let first = placed.row.nodes.first().copied();
            let is_selected = first.is_some_and(|node| ctx.props().selection == Selection::Node(node));
            let class = classes!(
                placed.row.is_thin.then_some("thin"),
                is_selected.then_some("selected"),
                (self.dragged.is_some() && self.dragged == first).then_some("dragged")
            );
            html! {
                <li key={id.clone()} {class} data-lane={id.clone()}
                    title={fill!(strings::LANE_TOOLTIP, lang, node = name)}><span>{ &name }</span></li>
            }
        };
        html! {
            <ol class="lane-names" ref={self.lane_names.clone()} onpointerdown={link.callback(Msg::LaneDragStart)}
                onpointermove={link.callback(Msg::LaneDrag)} onpointerup={link.callback(|_: PointerEvent| Msg::LaneDragEnd)}
                onpointercancel={link.callback(|_: PointerEvent| Msg::LaneDragEnd)}>
                { for rows.iter().map(name) }
            </ol>
        }
    }

    fn view_surface(&self, ctx: &Context<Self>) -> Html {
        let (lang, spacetime, link) = (ctx.props().lang, &ctx.props().spacetime, ctx.link());
        let key_target = spacetime.clone();
        html! {
            <div class="spacetime-plot" ref={self.surface.clone()} role="application" tabindex="0"
                aria-label={strings::SPACETIME_DIAGRAM.get(lang)} aria-describedby="spacetime-keys"
                onpointerdown={link.callback(Msg::PointerDown)} onpointermove={link.callback(Msg::PointerMove)}
                onpointerup={link.callback(Msg::PointerUp)} onpointercancel={link.callback(Msg::PointerUp)}
                onpointerleave={link.callback(|_: PointerEvent| Msg::PointerLeave)}
                onkeydown={link.batch_callback(move |event: KeyboardEvent| {
                    let is_handled = handles_key(&event) && (event.key() != "Escape" || key_target.has_focus());
                    // Keep the key from scrolling or triggering the page's shortcuts.
                    is_handled.then(|| {
                        event.prevent_default();
                        Msg::Key(event.key(), event.shift_key())
                    })
                })} onblur={link.callback(|_: FocusEvent| Msg::Blur)}>
                <canvas ref={spacetime.canvas.clone()} aria-hidden="true" />
                <i class="spacetime-playhead" ref={spacetime.cursor_line.clone()} aria-hidden="true"></i>
            </div>
        }
    }

    /// Sets each name's height to that of its lane.
    fn size_lane_names(&self, rows: &[LanePlacement]) {
        let mut name = self.lane_names.cast::<Element>().and_then(|names| names.first_element_child());
        for placed in rows {
            let Some(element) = name else { return };
            if let Some(element) = element.dyn_ref::<HtmlElement>() {
                canvas::set_style(element, "height", &format!("{}px", placed.height));
            }
            name = element.next_element_sibling();
        }
    }

    fn on_pointer_down(&mut self, spacetime: &SpacetimeCanvas, event: &PointerEvent) {
        let Some(surface) = self.surface.cast::<Element>() else { return };
        spacetime.start_cut_drag(canvas_position(event, &surface));
        gesture::on_down(&mut self.gestures, event, &surface);
    }

    fn on_pointer_move(&mut self, spacetime: &SpacetimeCanvas, event: &PointerEvent) {
        let Some(surface) = self.surface.cast::<Element>() else { return };
        match gesture::on_move(&mut self.gestures, event, &surface) {
            Gesture::Nothing | Gesture::Tap(..) => {}
            Gesture::Hover(at) => spacetime.hover(Some(at)),
            Gesture::Pan(_) if spacetime.drag_cut(canvas_position(event, &surface).x) => {}
            Gesture::Pan(by) => {
                spacetime.hover(None);
                spacetime.pan(by);
            }
            Gesture::Pinch(around, factor) => spacetime.zoom(Some(around), factor),
        }
    }

    fn start_lane_drag(&mut self, event: &PointerEvent) {
        let target = event.target_dyn_into::<Element>();
        let lane = target.and_then(|target| target.closest("[data-lane]").ok().flatten());
        let name = lane.and_then(|lane| lane.get_attribute("data-lane"));
        self.has_moved = false;
        self.dragged = name.filter(|_| event.is_primary()).and_then(|name| name.parse().ok());
    }

    /// Moves the dragged lane to the position under the pointer.
    fn drag_lane(&mut self, ctx: &Context<Self>, event: &PointerEvent) -> bool {
        let Some((node, names)) = self.dragged.zip(self.lane_names.cast::<Element>()) else { return false };
        if event.buttons() & 1 == 0 {
            self.dragged = None;
            return true;
        }
        // Capturing fails only if the pointer is already gone.
        let _ = names.set_pointer_capture(event.pointer_id());
        let props = ctx.props();
        let rows = props.spacetime.lay_out(&props.handle.read());
        let Some(first) = names.first_element_child() else { return false };
        let y = f64::from(event.client_y()) - first.get_bounding_client_rect().y();
        let Some(hovered) = rows.iter().find(|placed| y < placed.top + placed.height).or(rows.last()) else {
            return false;
        };
        if hovered.row.nodes.contains(&node) {
            return false;
        }
        self.has_moved = true;
        let default_order = natural_order(&props.handle.read());
        let target = hovered.row.nodes.first().copied();
        props.spacetime.arrange(|arrangement| {
            let index = arrangement.ordered(&default_order).iter().position(|other| Some(*other) == target);
            if let Some(index) = index {
                arrangement.move_to(&default_order, node, index);
            }
        });
        true
    }
}

fn emit_all(ctx: &Context<SpaceTime>, intents: Vec<Intent>) {
    for intent in intents {
        ctx.props().on_intent.emit(intent);
    }
}

/// Returns whether the diagram handles this key itself.
fn handles_key(event: &KeyboardEvent) -> bool {
    let is_plain = !event.ctrl_key() && !event.alt_key() && !event.meta_key();
    is_plain
        && matches!(
            event.key().as_str(),
            "ArrowLeft"
                | "ArrowRight"
                | "ArrowUp"
                | "ArrowDown"
                | "Home"
                | "End"
                | "PageUp"
                | "PageDown"
                | "+"
                | "="
                | "-"
                | "_"
                | "Enter"
                | "Escape"
        )
}

/// Zooms on wheel events with Control or Command held, leaving others to scroll the page.
fn listen_to_wheel(ctx: &Context<SpaceTime>, surface: &Element) -> EventListener {
    let link = ctx.link().clone();
    let element = surface.clone();
    let options = EventListenerOptions::enable_prevent_default();
    EventListener::new_with_options(surface, "wheel", options, move |event| {
        let Some(event) = event.dyn_ref::<WheelEvent>() else { return };
        if event.ctrl_key() || event.meta_key() {
            event.prevent_default();
            let x = f64::from(event.client_x()) - element.get_bounding_client_rect().x();
            link.send_message(Msg::Wheel(x, event.delta_y()));
        }
    })
}

/// Converts a pointer position to canvas coordinates.
fn canvas_position(event: &PointerEvent, surface: &Element) -> Point {
    let rect = surface.get_bounding_client_rect();
    Point::new(f64::from(event.client_x()) - rect.x(), f64::from(event.client_y()) - rect.y())
}
