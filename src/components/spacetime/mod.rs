//! The space-time diagram below the timeline: a lane per node, a line per message, and the causal past of a
//! step.
//!
//! This module has the Yew component with the lane names, buttons and listeners; [`SpacetimeCanvas`] draws
//! the diagram. The wheel zooms only with Control or a trackpad pinch, and otherwise scrolls the page.

mod canvas;
mod gesture;
mod legend;

pub(crate) use canvas::{DragHandle, SpacetimeCanvas};
use faultscope_controller::highlight::{Highlight, ResolvedHighlight};
use faultscope_controller::view::spacetime::gesture::{Gesture, GestureTracker};
use faultscope_framework::render::spacetime::LanePlacement;
use faultscope_scene::Point;
use gloo::events::{EventListener, EventListenerOptions};
use wasm_bindgen::closure::Closure;
use web_sys::{HtmlElement, WheelEvent};

use crate::platform::size_observer::PixelRatioObserver;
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
    PixelRatioChanged,
}

/// The space-time panel.
pub(crate) struct SpaceTime {
    gestures: GestureTracker,
    lane_names: NodeRef,
    surface: NodeRef,
    wheel_listener: Option<(Element, EventListener)>,
    _pixel_ratio: PixelRatioObserver,
}

impl Component for SpaceTime {
    type Message = Msg;
    type Properties = SpaceTimeProps;

    fn create(ctx: &Context<Self>) -> Self {
        let spacetime = ctx.props().spacetime.clone();
        spacetime.enable_repaint();
        let state_json = Closure::<dyn FnMut() -> String>::new(move || spacetime.state_json());
        test_api::expose("faultscope_spacetime", state_json.into_js_value());
        let link = ctx.link().clone();
        let on_ratio = Rc::new(move || link.send_message(Msg::PixelRatioChanged));
        Self {
            gestures: GestureTracker::default(),
            lane_names: NodeRef::default(),
            surface: NodeRef::default(),
            wheel_listener: None,
            _pixel_ratio: PixelRatioObserver::new(on_ratio),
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
            // Each render refits the canvas.
            Msg::PixelRatioChanged => return true,
        }
        false
    }

    fn view(&self, ctx: &Context<Self>) -> Html {
        let SpaceTimeProps { handle, lang, spacetime, highlight, on_intent, .. } = ctx.props();
        let lang = *lang;
        html! {
            <section class="spacetime" aria-label={strings::SPACETIME_DIAGRAM.get(lang)}>
                <div class="spacetime-bar">
                    <p class="spacetime-caption" ref={spacetime.caption.clone()}></p>
                    { self.view_toolbar(ctx) }
                </div>
                <div class="spacetime-view">
                    { self.view_lane_names(ctx, &spacetime.lay_out(&handle.read())) }
                    { self.view_surface(ctx) }
                </div>
                { legend::legend(&handle.read(), *highlight, lang, on_intent) }
                <p class="visually-hidden" id="spacetime-keys">{ strings::SPACETIME_KEYBOARD_HELP.get(lang) }</p>
                <p class="visually-hidden" aria-live="polite" ref={spacetime.live_region.clone()}></p>
            </section>
        }
    }

    fn rendered(&mut self, ctx: &Context<Self>, _first: bool) {
        let SpaceTimeProps { handle, lang, theme, is_playing, highlight, spacetime, on_intent, .. } =
            ctx.props();
        spacetime.set_highlight(ResolvedHighlight::resolve(*highlight, &handle.read()));
        spacetime.on_intent.replace(on_intent.clone());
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

const MINUS_ICON: &str = "M3 8h10";
const PLUS_ICON: &str = "M3 8h10M8 3v10";
const CUT_ICON: &str = "M5 2v3l6 6v3M2 5h2M6 5h8M2 11h8M12 11h2";
const FIT_ICON: &str = "M2 3v10M14 3v10M5 8h6M7 5.5 4.5 8 7 10.5M9 5.5 11.5 8 9 10.5";

impl SpaceTime {
    fn view_toolbar(&self, ctx: &Context<Self>) -> Html {
        let lang = ctx.props().lang;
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
        html! {
            <div class="spacetime-tools">
                { button(strings::TOGGLE_CUT.get(lang), "across", CUT_ICON, toggle_cut) }
                { button(strings::ZOOM_OUT.get(lang), "out", MINUS_ICON, zoom(2.0)) }
                { button(strings::ZOOM_IN.get(lang), "in", PLUS_ICON, zoom(0.5)) }
                { button(strings::ZOOM_TO_FIT.get(lang), "whole", FIT_ICON, fit) }
            </div>
        }
    }

    /// Renders the lane names. Clicking one selects its node; keyboard users have the node list.
    fn view_lane_names(&self, ctx: &Context<Self>, rows: &[LanePlacement]) -> Html {
        let SpaceTimeProps { handle, lang, selection, on_intent, .. } = ctx.props();
        let name = |placed: &LanePlacement| {
            let id = placed.row.name();
            let (name, onclick) = match placed.row.nodes[..] {
                [node] => {
                    let select = move |_: MouseEvent| Intent::SelectWithoutPopover(Selection::Node(node));
                    (handle.read().node_name(node, *lang), Some(on_intent.reform(select)))
                }
                _ => (id.clone(), None),
            };
            let is_selected = placed.row.nodes.iter().any(|&node| *selection == Selection::Node(node));
            let class = classes!(placed.row.is_thin().then_some("thin"), is_selected.then_some("selected"));
            html! {
                <li key={id.clone()} {class} data-lane={id.clone()} title={name.clone()} {onclick}><span>{ &name }</span></li>
            }
        };
        html! { <ol class="lane-names" ref={self.lane_names.clone()}>{ for rows.iter().map(name) }</ol> }
    }

    fn view_surface(&self, ctx: &Context<Self>) -> Html {
        let lang = ctx.props().lang;
        let spacetime = &ctx.props().spacetime;
        let link = ctx.link();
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
                canvas::set_style(element, "height", &format!("{}px", format_length(placed.height)));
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
