//! The timeline, which shows the whole run and acts as a slider for its cursor.
//!
//! The bar is tinted by epoch and marked with faults, decisions and violations, with message density above
//! it. [`Playhead`] moves the playhead outside Yew.

mod comparison;

pub(crate) use comparison::comparison_row;
use faultscope_controller::intent::BranchIntent;
use faultscope_controller::view::timeline::marks;
use faultscope_controller::view::timeline::marks::{
    BranchLine, COLUMN_WIDTH_PX, EpochSpan, MarkKind, TimelineMark,
};
use faultscope_controller::view::timeline::scale::{Scale, format_tick};
use faultscope_framework::run::session::BranchId;
use faultscope_lab::appearance::ScreenClass;
use faultscope_scene::ColorToken;
use faultscope_scene::theme::css_variable;
use web_sys::PointerEvent;

use crate::components::playhead::Playhead;
use crate::components::spacetime::{DragHandle, SpacetimeCanvas};
use crate::prelude::*;

/// The left and right margins, which align the bar with the lanes below.
const MARGINS_PX: (f64, f64) = (112.0, 24.0);
/// The margin on each side on a phone.
const NARROW_MARGIN_PX: f64 = 8.0;
/// The height of the lowest branch line above the bar, and the spacing between branch lines.
const BRANCH_OFFSETS_PX: (f64, f64) = (17.0, 12.0);
const BAR_HEIGHT_PX: f64 = 14.0;
/// The target distance between labelled ticks.
const TICK_SPACING_PX: f64 = 96.0;

/// The inputs of [`timeline`].
pub(crate) struct TimelineProps {
    pub(crate) handle: SessionHandle,
    pub(crate) lang: Lang,
    /// The screen size class.
    pub(crate) class: ScreenClass,
    /// The timeline's width, in pixels.
    pub(crate) width: f64,
    /// The elements updated every frame.
    pub(crate) playhead: Rc<Playhead>,
    /// The space-time diagram whose window the bracket marks.
    pub(crate) spacetime: Rc<SpacetimeCanvas>,
    /// Whether there is no space-time diagram below.
    pub(crate) is_standalone: bool,
    /// Receives the user's intents.
    pub(crate) on_intent: Callback<Intent>,
}

/// The timeline's vertical layout. Phones show only the bar.
#[derive(Clone, Copy)]
struct Layout {
    height: f64,
    bar_top: f64,
    is_full: bool,
    /// Whether the space-time diagram is below and provides the time axis.
    has_spacetime: bool,
}

impl Layout {
    fn new(class: ScreenClass, has_lanes: bool, branches: usize) -> Self {
        match class {
            ScreenClass::Phone => Self { height: 36.0, bar_top: 12.0, is_full: false, has_spacetime: false },
            ScreenClass::Tablet | ScreenClass::Desktop => {
                // Reserve space for one branch, so that the first fork does not shrink the diagram.
                let bar_top = 18.0 + BRANCH_OFFSETS_PX.1 * branches.max(1) as f64;
                let below = if has_lanes { 36.0 } else { 44.0 };
                Self { height: bar_top + below, bar_top, is_full: true, has_spacetime: has_lanes }
            }
        }
    }

    fn bar_center(self) -> f64 {
        self.bar_top + BAR_HEIGHT_PX / 2.0
    }
}

/// Renders the timeline.
pub(crate) fn timeline(props: &TimelineProps) -> Html {
    let session = props.handle.read();
    let (left, right) = margins(props.class);
    let scale = Scale::new(session.end_us(), left, props.width - left - right);
    // Freeze the scale during a drag, or the time under the pointer would shift.
    let scale = props.playhead.frozen_scale().unwrap_or(scale);
    props.playhead.set_scale(scale);
    let lines = marks::branches(&session, &scale, props.lang);
    let layout = Layout::new(props.class, !props.is_standalone, lines.len());
    let marks = marks::marks(&session, &scale, props.lang);
    let view_box = format!("0 0 {} {}", format_length(props.width.max(1.0)), format_length(layout.height));
    html! {
        <div class="timeline" role="slider" tabindex="0" aria-label={strings::TIMELINE.get(props.lang)}
            aria-valuemin="0" aria-valuemax={session.len().to_string()} aria-valuenow={session.step().to_string()}
            aria-valuetext={describe_cursor(&session, &marks, props.lang)}
            onkeydown={key_handler(&session, &marks, &props.on_intent)} onpointerup={release_handler(props)} onpointercancel={release_handler(props)}
            onpointerdown={drag_handler(props, scale, true)} onpointermove={drag_handler(props, scale, false)}>
            <svg viewBox={view_box} height={format_length(layout.height)} width={format_length(props.width)} aria-hidden="true">
                { defs() }
                if layout.is_full {
                    { render_branches(lines, &scale, layout) }{ render_density(&session, &scale, layout) }
                    if !layout.has_spacetime { { render_ticks(&scale, layout) } }
                    <text class="run" x="24" y={format_length(layout.bar_top + 11.0)}>{ strings::TIMELINE_RUN.get(props.lang) }</text>
                }
                { render_bar(&session, &scale, layout, &marks) }
                { for marks.iter().map(|mark| render_mark(mark, layout)) }
                if layout.has_spacetime { { render_bracket(&props.spacetime, layout) } }
                <g ref={props.playhead.marker.clone()} class="playhead">
                    <path d={format!("M0 {}v{}", format_length(layout.bar_top - 6.0), format_length(BAR_HEIGHT_PX + 12.0))} />
                    <path class="head" d={format!("M-5 {}h10l-5 7z", format_length(layout.bar_top - 9.0))} />
                </g>
            </svg>
        </div>
    }
}

/// Returns the left and right margins, in pixels.
fn margins(class: ScreenClass) -> (f64, f64) {
    match class {
        ScreenClass::Phone => (NARROW_MARGIN_PX, NARROW_MARGIN_PX),
        ScreenClass::Tablet | ScreenClass::Desktop => MARGINS_PX,
    }
}

/// Describes the cursor's position and any marks there, for screen readers.
fn describe_cursor(session: &Session, marks: &[TimelineMark], lang: Lang) -> String {
    let step = format_thousands(session.step());
    let total = format_thousands(session.len());
    let time = format_time(session.now_us());
    let position = fill!(strings::CURSOR_POSITION, lang, step, all = total, time);
    let at_cursor = marks.iter().filter(|mark| mark.at_us == session.now_us()).map(|mark| mark.label.clone());
    [position].into_iter().chain(at_cursor).collect::<Vec<_>>().join("; ")
}

/// Returns the slider's key handler. Arrows move by a step, or by a mark with Shift; page keys move by a
/// tenth of the run; Home and End go to its ends.
fn key_handler(
    session: &Session,
    marks: &[TimelineMark],
    on_intent: &Callback<Intent>,
) -> Callback<KeyboardEvent> {
    let on_intent = on_intent.clone();
    let now_us = session.now_us();
    let end_us = session.end_us();
    let len = session.len();
    let before_us = marks.iter().map(|mark| mark.at_us).filter(|&at_us| at_us < now_us).max();
    let after_us = marks.iter().map(|mark| mark.at_us).filter(|&at_us| at_us > now_us).min();
    Callback::from(move |event: KeyboardEvent| {
        if event.ctrl_key() || event.alt_key() || event.meta_key() {
            return;
        }
        let intent = match event.key().as_str() {
            "ArrowLeft" | "ArrowDown" if event.shift_key() => Intent::SeekTime(before_us.unwrap_or(now_us)),
            "ArrowRight" | "ArrowUp" if event.shift_key() => Intent::SeekTime(after_us.unwrap_or(now_us)),
            "ArrowLeft" | "ArrowDown" => Intent::StepBack,
            "ArrowRight" | "ArrowUp" => Intent::StepForward,
            // In presentation mode, a presenter's remote control sends these keys to navigate the lesson.
            "PageUp" | "PageDown" if is_in_presentation(&event) => return,
            "PageUp" => Intent::SeekTime(now_us.saturating_add(end_us / 10).min(end_us.max(now_us))),
            "PageDown" => Intent::SeekTime(now_us.saturating_sub(end_us / 10)),
            "Home" => Intent::SeekStep(0),
            "End" => Intent::SeekStep(len),
            _ => return,
        };
        // This also keeps the page's shortcuts from handling the key.
        event.prevent_default();
        on_intent.emit(intent);
    })
}

fn is_in_presentation(event: &KeyboardEvent) -> bool {
    event
        .target_dyn_into::<Element>()
        .is_some_and(|target| matches!(target.closest(".view-presentation"), Ok(Some(_))))
}

/// Returns the drag handler. Dragging the bar seeks, snapping to a pressed mark and extending past the
/// simulated end; dragging the bracket's handles changes the space-time window.
fn drag_handler(props: &TimelineProps, scale: Scale, is_press: bool) -> Callback<PointerEvent> {
    let on_intent = props.on_intent.clone();
    let playhead = props.playhead.clone();
    let spacetime = props.spacetime.clone();
    Callback::from(move |event: PointerEvent| {
        let is_pressed = event.is_primary() && event.buttons() & 1 == 1;
        let target = event.target_dyn_into::<Element>();
        let closest =
            |selector: &str| target.as_ref().and_then(|element| element.closest(selector).ok().flatten());
        let Some(slider) = closest(".timeline").filter(|_| is_pressed) else { return };
        let x = f64::from(event.client_x()) - slider.get_bounding_client_rect().x();
        if is_press {
            let branch = closest("[data-branch]").and_then(|line| line.get_attribute("data-branch"));
            if let Some(id) = branch.and_then(|id| id.parse().ok()) {
                return on_intent.emit(Intent::Branch(BranchIntent::Switch(BranchId(id))));
            }
            // Capturing fails only if the pointer is already gone.
            let _ = slider.set_pointer_capture(event.pointer_id());
            playhead.start_drag(x);
            if let Some(handle) = closest("[data-grip]").and_then(|part| drag_handle_of(&part)) {
                return spacetime.start_bracket_drag(handle);
            }
            on_intent.emit(Intent::Pause);
        }
        let previous_x = playhead.drag_to(x);
        if spacetime.drag_bracket(scale.time(previous_x), scale.time(x)) {
            return;
        }
        let mark_us = closest("[data-at]").and_then(|mark| mark.get_attribute("data-at")?.parse().ok());
        on_intent.emit(Intent::SeekTime(
            mark_us.filter(|_| is_press).unwrap_or_else(|| scale.extrapolated_time(x)),
        ));
    })
}

/// Returns the drag handle that a bracket element represents.
fn drag_handle_of(part: &Element) -> Option<DragHandle> {
    match part.get_attribute("data-grip")?.as_str() {
        "from" => Some(DragHandle::Start),
        "until" => Some(DragHandle::End),
        "whole" => Some(DragHandle::Whole),
        _ => None,
    }
}

/// Returns the handler that ends a drag and unfreezes the scale.
fn release_handler(props: &TimelineProps) -> Callback<PointerEvent> {
    let on_intent = props.on_intent.clone();
    let playhead = props.playhead.clone();
    let spacetime = props.spacetime.clone();
    Callback::from(move |_: PointerEvent| {
        if playhead.end_drag() && !spacetime.end_bracket_drag() {
            on_intent.emit(Intent::ViewChanged);
        }
    })
}

/// Renders the bracket around the space-time window, with lines to that diagram's edges. [`SpacetimeCanvas`]
/// positions them.
fn render_bracket(spacetime: &SpacetimeCanvas, layout: Layout) -> Html {
    let top = format_length(layout.bar_top - 4.0);
    let height = format_length(BAR_HEIGHT_PX + 8.0);
    let bottom = layout.bar_top + BAR_HEIGHT_PX + 4.0;
    html! {
        <g class="bracket" ref={spacetime.bracket.clone()}>
            <rect y={top} {height} width="0" />
            <path data-top={format_length(bottom)} />
            <rect data-grip="whole" y={format_length(bottom)} height="14" width="0" />
            <rect data-grip="from" y={format_length(bottom)} height="14" width="10" />
            <rect data-grip="until" y={format_length(bottom)} height="14" width="10" />
        </g>
    }
}

fn defs() -> Html {
    html! {
        <defs>
            <pattern id="timeline-hatch" width="4" height="4" patternUnits="userSpaceOnUse"
                patternTransform="rotate(45)">
                <path d="M2 0v4" stroke="var(--hatch)" stroke-width="1.5" />
            </pattern>
        </defs>
    }
}

/// Renders each inactive branch as a line from its fork point to its end.
fn render_branches(lines: Vec<BranchLine>, scale: &Scale, layout: Layout) -> Html {
    let last = lines.len().saturating_sub(1);
    let right = scale.left + scale.width;
    let lines = lines.into_iter().enumerate().map(|(index, line)| {
        let y = layout.bar_top - BRANCH_OFFSETS_PX.0 - BRANCH_OFFSETS_PX.1 * (last - index) as f64;
        let path = format!("M{} {}V{}H{}", format_length(line.from), format_length(layout.bar_top), format_length(y), format_length(line.to));
        let label_overflows = line.to + 8.0 + 6.5 * line.label.chars().count() as f64 > right;
        let (x, anchor) = if label_overflows { (line.to - 8.0, "end") } else { (line.to + 8.0, "start") };
        html! {
            <g data-branch={line.id.0.to_string()}>
                <path d={path}><title>{ line.label.clone() }</title></path>
                <circle cx={format_length(line.to)} cy={format_length(y)} r="2" />
                <text x={format_length(x)} y={format_length(y + 4.0)} text-anchor={anchor}>{ line.label }</text>
            </g>
        }
    });
    html! { <g class="branches">{ for lines }</g> }
}

fn render_density(session: &Session, scale: &Scale, layout: Layout) -> Html {
    let baseline = format_length(layout.bar_top - 2.0);
    let mut path = String::new();
    for (index, fraction) in marks::density(session, scale).into_iter().enumerate() {
        if fraction > 0.0 {
            let x = scale.left + index as f64 * COLUMN_WIDTH_PX + COLUMN_WIDTH_PX / 2.0;
            path.push_str(&format!(
                "M{} {baseline}v-{}",
                format_length(x),
                format_length(1.0 + fraction * 7.0)
            ));
        }
    }
    html! { <path class="density" d={path} /> }
}

fn render_ticks(scale: &Scale, layout: Layout) -> Html {
    let top = layout.bar_top + BAR_HEIGHT_PX;
    let text = layout.bar_top + BAR_HEIGHT_PX + 24.0;
    let tick = |at_us: u64| {
        let x = format_length(scale.x(at_us));
        // A centred label at the very end would be clipped.
        let is_last = scale.left + scale.width - scale.x(at_us) < 24.0;
        let (label_x, anchor) = match is_last {
            true => (format_length(scale.left + scale.width + 16.0), "end"),
            false => (x.clone(), "middle"),
        };
        html! {
            <g key={at_us}>
                <path d={format!("M{x} {}v5", format_length(top + 4.0))} />
                <text x={label_x} y={format_length(text)} text-anchor={anchor}>{ format_tick(at_us, scale) }</text>
            </g>
        }
    };
    html! { <g class="ticks">{ for scale.ticks(TICK_SPACING_PX).into_iter().map(tick) }</g> }
}

fn render_bar(session: &Session, scale: &Scale, layout: Layout, marks: &[TimelineMark]) -> Html {
    let end = scale.x(session.end_us());
    html! {
        <g class="bar">
            <rect class="timeline-track" x={format_length(scale.left)} y={format_length(layout.bar_top)} width={format_length(scale.width)} height={format_length(BAR_HEIGHT_PX)} />
            <rect class="played" x={format_length(scale.left)} y={format_length(layout.bar_top)} width={format_length(end - scale.left)} height={format_length(BAR_HEIGHT_PX)} />
            { for marks::epoch_spans(session, scale).iter().map(|span| render_epoch(span, layout, marks)) }
        </g>
    }
}

fn render_epoch(span: &EpochSpan, layout: Layout, marks: &[TimelineMark]) -> Html {
    let width = span.to - span.from;
    if span.epoch == 0 || width <= 0.0 {
        return Html::default();
    }
    let fill = css_var(ColorToken::Epoch(span.epoch));
    let color = css_var(ColorToken::EpochInk(span.epoch));
    html! {
        <g>
            <rect x={format_length(span.from)} y={format_length(layout.bar_top)} width={format_length(width)} height={format_length(BAR_HEIGHT_PX)} {fill} stroke={color.clone()} />
            if let Some(x) = marks::label_x(span, marks) {
                <text class="epoch-label" x={format_length(x)} y={format_length(layout.bar_top + 11.0)} fill={color}>{ &span.label }</text>
            }
        </g>
    }
}

fn render_mark(mark: &TimelineMark, layout: Layout) -> Html {
    let transform = format!("translate({} {})", format_length(mark.x), format_length(layout.bar_center()));
    let (class, shape) = match mark.kind {
        MarkKind::Crash => ("crash", html! { <rect x="-4" y="-7" width="8" height="14" /> }),
        MarkKind::Cut => ("cut", html! { <path d="M0-11v22" /> }),
        MarkKind::Fault => ("fault", html! { <path d="M0-9v18" /> }),
        MarkKind::Recovery => ("recovery", html! { <path d="M0-9v18" /> }),
        MarkKind::Command => ("command", html! { <path d="M0-7v-6M-3-10l3 3 3-3" /> }),
        MarkKind::Note => ("note", html! { <path d="M0 8.5v3" /> }),
        MarkKind::Decision => ("decision", html! { <path d={STAR_PATH} /> }),
        MarkKind::Violation => {
            ("violation", html! { <><circle r="7.5" /><path d="M-3-3l6 6M3-3l-6 6" /></> })
        }
    };
    html! {
        <g class={classes!("symbol", class)} transform={transform} data-at={mark.at_us.to_string()}>
            <title>{ &mark.label }</title>{ shape }
        </g>
    }
}

/// A star of radius 6 around the origin.
const STAR_PATH: &str = "M0-6 1.5-2.1 5.7-1.9 2.4.8 3.5 4.9 0 2.6-3.5 4.9-2.4.8-5.7-1.9-1.5-2.1Z";

fn css_var(color: ColorToken) -> String {
    format!("var({})", css_variable(color))
}
