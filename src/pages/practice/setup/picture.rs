//! The picture of *Your case*, whose targets can be tapped and dragged.

use faultscope_practice::setup::{DRAGGABLE, Drawing, Edit, Target};
use faultscope_scene::{Point, Rect, SvgOptions, svg};

use crate::components::question::figure::{Positioned, use_available_size};
use crate::prelude::*;

/// The narrowest and the widest layout of a picture, in pixels.
const WIDTHS_PX: (f64, f64) = (320.0, 1_000.0);
/// The distance from which a press is a drag, in pixels.
const DRAG_PX: f64 = 8.0;
/// The room that is left for a scroll bar beside the picture, in pixels.
const SCROLL_BAR_PX: f64 = 16.0;
/// The widest layout of a picture that is then enlarged, in pixels. A wider one would have smaller text.
const ENLARGED_WIDTH_PX: f64 = 760.0;

/// How a picture is fitted to its area.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(super) enum Fit {
    /// It keeps its size.
    Scroll,
    /// It is scaled down if it is too wide.
    Shrink,
    /// It is as large as fits whole.
    Fill,
}

#[derive(PartialEq, Properties)]
pub(super) struct PictureProps {
    /// Draws the setup at a width in pixels.
    pub draw: Callback<f64, Drawing>,
    /// Returns what releasing a target at a point would do, at that width.
    pub drag: Callback<(Edit, Point, f64), Release>,
    pub lang: Lang,
    pub on_tap: Callback<Edit>,
    pub fit: Fit,
}

/// The picture, with a button over each target and a description for screen readers.
#[component]
pub(super) fn SetupPicture(PictureProps { draw, drag, lang, on_tap, fit }: &PictureProps) -> Html {
    let area = use_node_ref();
    let size = use_available_size(&area);
    let button = |Target { bounds, label, edit, .. }, zoom: f64, width: f64| {
        let target = edit.clone();
        let drag = (edit.key == DRAGGABLE).then(|| drag.reform(move |to: Point| (target.clone(), to, width)));
        html! { <TargetButton {bounds} {zoom} {label} {edit} {drag} on_tap={on_tap.clone()} /> }
    };
    let content = size.map(|(width, height)| {
        let widest = if *fit == Fit::Fill { ENLARGED_WIDTH_PX } else { WIDTHS_PX.1 };
        let drawn_width = (width - SCROLL_BAR_PX).clamp(WIDTHS_PX.0, widest);
        let Drawing { scene, description, targets } = draw.emit(drawn_width);
        let zoom = match fit {
            Fit::Scroll => 1.0,
            Fit::Shrink => (width / scene.width).min(1.0),
            Fit::Fill => (width / scene.width).min(height / scene.height),
        };
        let options = SvgOptions { background: None, use_css_variables: true, id_prefix: "setup-", language: lang.tag() };
        html! {
            <Positioned class="figure-picture" area={scene.viewport()} {zoom}>
                <ul class="visually-hidden">for line in description { <li>{ line }</li> }</ul>
                <div aria-hidden="true">{ Html::from_html_unchecked(svg(&scene, Theme::Light, &options).into()) }</div>
                <div>{ for targets.into_iter().map(|target| button(target, zoom, drawn_width)) }</div>
            </Positioned>
        }
    });
    html! { <div class="figure-area" ref={area} role="group" tabindex="0" aria-label={strings::QUESTION_FIGURE.get(*lang)}>{ content }</div> }
}

/// The caption and the effect of releasing a dragged target, if it has any.
type Release = Option<(String, Edit)>;

#[derive(PartialEq, Properties)]
struct TargetProps {
    bounds: Rect,
    zoom: f64,
    label: String,
    edit: Edit,
    /// Returns what a release at a point of the scene would do, if the target can be dragged.
    drag: Option<Callback<Point, Release>>,
    on_tap: Callback<Edit>,
}

/// The button over a target. While it is dragged, a caption follows the pointer.
#[component]
fn TargetButton(props: &TargetProps) -> Html {
    let bounds = props.bounds;
    let zoom = props.zoom;
    let caption = use_state_eq(|| None::<(Rect, String)>);
    // Where the current press began, and whether the latest one became a drag.
    let press = use_mut_ref(|| (None::<Point>, false));
    let on_pointer = props.drag.clone().map(|drag| {
        let press = press.clone();
        let set_caption = caption.setter();
        let on_tap = props.on_tap.clone();
        Callback::from(move |event: PointerEvent| {
            let button = event.target_unchecked_into::<Element>();
            let kind = event.type_();
            let rect = button.get_bounding_client_rect();
            let at = bounds.at(
                (f64::from(event.client_x()) - rect.x()) / rect.width(),
                (f64::from(event.client_y()) - rect.y()) / rect.height(),
            );
            if kind == "pointerdown" {
                let is_held = event.button() == 0 && button.set_pointer_capture(event.pointer_id()).is_ok();
                press.replace((is_held.then_some(at), false));
                return;
            }
            let (Some(start), was_drag) = *press.borrow() else { return };
            let is_drag = was_drag || start.distance(at) >= DRAG_PX;
            let is_held = kind == "pointermove";
            press.replace((is_held.then_some(start), is_drag));
            let (text, edit) = is_drag.then(|| drag.emit(at)).flatten().unzip();
            let area = Rect::from_center(at, bounds.height, bounds.height);
            set_caption.set((is_drag && is_held).then(|| (area, text.unwrap_or_default())));
            if let Some(edit) = edit.filter(|_| kind == "pointerup") {
                on_tap.emit(edit);
            }
        })
    });
    let edit = props.edit.clone();
    let on_tap = props.on_tap.clone();
    let onclick = move |event: MouseEvent| {
        // A drag ends with a click. One from the keyboard has no count.
        let (_, was_drag) = press.take();
        if !was_drag || event.detail() == 0 {
            on_tap.emit(edit.clone());
        }
    };
    html! {
        <>
            <Positioned class="setup-target" area={bounds} {zoom}>
                <button type="button" class={props.drag.as_ref().map(|_| "draggable")} title={props.label.clone()} aria-label={props.label.clone()} {onclick}
                    onpointerdown={on_pointer.clone()} onpointermove={on_pointer.clone()} onpointerup={on_pointer.clone()} onpointercancel={on_pointer.clone()} />
            </Positioned>
            if let Some((area, text)) = (*caption).clone() {
                <Positioned class="setup-dragged" {area} {zoom}><span>{ text }</span></Positioned>
            }
        </>
    }
}
