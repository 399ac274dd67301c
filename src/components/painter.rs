//! Paints a scene on a 2D canvas. All geometry and styling come from the scene.
//!
//! Canvas state changes are expensive, so the painter caches the state and batches consecutive marks of one
//! style into one path. During playback it paints only the parts that have changed.

use faultscope_controller::view::diagram::batching::{BatchedDot, css_font, font_key, is_batchable};
use faultscope_controller::view::diagram::damage::Damage;
use faultscope_controller::view::theme::system_color;
use faultscope_core::collections::VecMap;
use faultscope_scene::theme::{css_variable, hex};
use faultscope_scene::{
    Anchor, ArcSweep, ColorToken, HALO_WIDTH, HATCH_PITCH, HATCH_WIDTH, Icon, IconPaint, Mark, Point, Rect,
    Scene, Segment, Shape, Style, Text, TextStyle, arc_sweep,
};
use js_sys::Array;
use wasm_bindgen::prelude::*;
use web_sys::CanvasRenderingContext2d as Context;

use crate::prelude::*;
use crate::state::preferences::are_colors_forced;

#[wasm_bindgen]
extern "C" {
    /// A context binding without exception handling, for calls made thousands of times per frame that cannot
    /// throw. It takes strings that are already in JavaScript's heap.
    #[wasm_bindgen(extends = Context)]
    #[derive(Clone)]
    type Quick;
    #[wasm_bindgen(method, js_name = arc)]
    fn quick_arc(this: &Quick, x: f64, y: f64, radius: f64, start: f64, end: f64);
    #[wasm_bindgen(method, js_name = fillText)]
    fn quick_fill_text(this: &Quick, text: &JsValue, x: f64, y: f64, max_width: f64);
    #[wasm_bindgen(method, js_name = strokeText)]
    fn quick_stroke_text(this: &Quick, text: &JsValue, x: f64, y: f64, max_width: f64);
    #[wasm_bindgen(method, setter = fillStyle)]
    fn quick_set_fill_style(this: &Quick, color: &JsValue);
    #[wasm_bindgen(method, setter = strokeStyle)]
    fn quick_set_stroke_style(this: &Quick, color: &JsValue);
    #[wasm_bindgen(method, setter = font)]
    fn quick_set_font(this: &Quick, font: &JsValue);
    #[wasm_bindgen(method, setter = textAlign)]
    fn quick_set_text_align(this: &Quick, align: &JsValue);
    #[wasm_bindgen(method, setter = lineCap)]
    fn quick_set_line_cap(this: &Quick, cap: &JsValue);
    #[wasm_bindgen(method, setter = lineJoin)]
    fn quick_set_line_join(this: &Quick, join: &JsValue);
}

/// A quarter turn in radians. Canvas angles start at 3 o'clock and scene angles at 12.
const QUARTER_TURN: f64 = std::f64::consts::FRAC_PI_2;
const TURN: f64 = std::f64::consts::TAU;
/// The number of frames after which the whole canvas is painted, in case the browser has discarded its pixels.
const MAX_PARTIAL_PAINTS: u32 = 60;

/// A canvas context and its cached state.
pub(crate) struct Painter {
    context: Quick,
    theme: Theme,
    /// Whether forced-colours mode overrides the theme.
    has_forced_colors: bool,
    /// The colours and fonts of an embed's host page, which override the theme.
    host_tokens: Option<host::Tokens>,
    state: ContextState,
    /// CSS font strings, keyed by size in tenths of a pixel, weight and face.
    fonts: VecMap<(u32, u16, u8), JsValue>,
    strings: StringCache,
    damage: Damage,
    /// The number of frames since the whole canvas was painted.
    partial_paints: u32,
}

/// JavaScript copies of recent labels and colours. Most recur in every frame, and decoding one costs as much as
/// drawing it.
#[derive(Default)]
struct StringCache(VecMap<String, JsValue>);

impl StringCache {
    /// The number of strings at which the cache is emptied, since labels such as times never recur.
    const CAPACITY: usize = 512;

    fn get(&mut self, text: &str) -> &JsValue {
        if self.0.len() >= Self::CAPACITY {
            self.0.clear();
        }
        self.0.entry(text.to_owned()).or_insert_with(|| text.into())
    }
}

/// The drawing state last set on the context.
#[derive(Default)]
struct ContextState {
    fill: Option<&'static str>,
    stroke: Option<&'static str>,
    width: f64,
    dash: Option<(f32, f32)>,
    round: bool,
    opacity: f32,
    font: Option<(u32, u16, u8)>,
    anchor: Option<Anchor>,
}

impl Painter {
    pub(crate) fn new(context: Context) -> Self {
        Self {
            context: context.unchecked_into(),
            theme: Theme::Light,
            has_forced_colors: false,
            host_tokens: None,
            state: ContextState::default(),
            fonts: VecMap::new(),
            strings: StringCache::default(),
            damage: Damage::default(),
            partial_paints: 0,
        }
    }

    /// Paints a scene at `scale` device pixels per scene unit.
    pub(crate) fn paint(&mut self, scene: &Scene, theme: Theme, scale: f64) -> Result<(), JsValue> {
        self.damage.forget();
        self.prepare(theme, scale)?;
        self.paint_within(scene, None)
    }

    /// Paints a scene on an opaque background, in the theme's own colours even if the user has forced others.
    pub(crate) fn paint_for_export(
        &mut self,
        scene: &Scene,
        theme: Theme,
        scale: f64,
    ) -> Result<(), JsValue> {
        self.damage.forget();
        self.prepare(theme, scale)?;
        self.has_forced_colors = false;
        self.host_tokens = None;
        self.paint_within(scene, None)?;
        // Text on an opaque canvas would get the coloured fringes that suit only this screen.
        self.context.set_global_composite_operation("destination-over")?;
        self.context.quick_set_fill_style(self.strings.get(hex(ColorToken::Sheet, theme)));
        self.context.fill_rect(0.0, 0.0, scene.width, scene.height);
        self.context.set_global_composite_operation("source-over")
    }

    /// Paints the parts of a scene that differ from the previous one.
    pub(crate) fn paint_changes(&mut self, scene: &Scene, theme: Theme, scale: f64) -> Result<(), JsValue> {
        let colors = (self.theme, self.has_forced_colors);
        self.prepare(theme, scale)?;
        self.partial_paints += 1;
        if colors != (self.theme, self.has_forced_colors) || self.partial_paints > MAX_PARTIAL_PAINTS {
            self.damage.forget();
            self.partial_paints = 0;
        }
        match self.damage.update(scene, scale) {
            Some(parts) if parts.is_empty() => Ok(()),
            parts => self.paint_within(scene, parts),
        }
    }

    fn prepare(&mut self, theme: Theme, scale: f64) -> Result<(), JsValue> {
        self.theme = theme;
        self.has_forced_colors = are_colors_forced();
        let host_tokens = host::tokens().filter(|_| !self.has_forced_colors);
        if self.host_tokens != host_tokens {
            self.host_tokens = host_tokens;
            self.fonts.clear();
            self.damage.forget();
        }
        self.context.set_transform(scale, 0.0, 0.0, scale, 0.0, 0.0)
    }

    /// Paints the given parts of the canvas, or all of it.
    fn paint_within(&mut self, scene: &Scene, parts: Option<Vec<Rect>>) -> Result<(), JsValue> {
        self.context.save();
        if let Some(parts) = parts {
            self.context.begin_path();
            for part in parts {
                self.context.rect(part.x, part.y, part.width, part.height);
            }
            self.context.clip();
        }
        let result = self.paint_damaged_marks(scene);
        self.context.restore();
        result
    }

    fn paint_damaged_marks(&mut self, scene: &Scene) -> Result<(), JsValue> {
        // The context's state is restored after each frame, so do not trust the cache.
        self.state = ContextState { width: f64::NAN, opacity: f32::NAN, ..ContextState::default() };
        self.context.quick_set_line_join(self.strings.get("round"));
        self.context.clear_rect(0.0, 0.0, scene.width, scene.height);
        let is_due = |(index, mark): &(usize, &Mark)| mark.style.is_visible() && self.damage.touches(*index);
        let marks: Vec<&Mark> = scene.marks().enumerate().filter(is_due).map(|(_, mark)| mark).collect();
        let mut marks = marks.into_iter().peekable();
        while let Some(mark) = marks.next() {
            if let Some(dot) = BatchedDot::from_mark(mark)
                && marks.peek().is_some_and(|next| dot.batches_with(next, mark))
            {
                self.context.begin_path();
                self.trace_dot(dot, &mark.shape);
                while let Some(next) = marks.next_if(|next| dot.batches_with(next, mark)) {
                    self.trace_dot(dot, &next.shape);
                }
                self.stroke_dots(dot, &mark.style)?;
            } else if is_batchable(mark) {
                self.context.begin_path();
                self.trace(&mark.shape)?;
                while let Some(next) = marks.next_if(|next| next.style == mark.style && is_batchable(next)) {
                    self.trace(&next.shape)?;
                }
                self.fill_and_stroke(&mark.style)?;
            } else {
                for style in mark.style.passes() {
                    self.paint_mark(mark, &style)?;
                }
            }
        }
        Ok(())
    }

    /// Returns a token's colour, or its name among the host page's tokens.
    fn color(&self, token: ColorToken) -> &'static str {
        match self.host_tokens {
            Some(_) => css_variable(token),
            None if self.has_forced_colors => system_color(token).unwrap_or_else(|| hex(token, self.theme)),
            None => hex(token, self.theme),
        }
    }

    /// Passes a result of [`Self::color`] to one of the context's setters.
    fn set_color(&mut self, color: &str, set: fn(&Quick, &JsValue)) {
        let color = self.strings.get(color);
        let of_host = self.host_tokens.as_ref().map(|tokens| tokens.get(color));
        set(&self.context, of_host.as_ref().unwrap_or(color));
    }

    fn paint_mark(&mut self, mark: &Mark, style: &Style) -> Result<(), JsValue> {
        match &mark.shape {
            Shape::Text(text) => self.paint_text(text, style),
            Shape::Glyph { icon, at, size } => self.paint_glyph(*icon, *at, *size, style),
            shape => {
                self.context.begin_path();
                self.trace(shape)?;
                if style.hatch {
                    self.paint_hatched(style, mark.bounds())
                } else {
                    self.fill_and_stroke(style)
                }
            }
        }
    }

    /// Adds a dot to the path as a short, thick line, which is cheaper than an arc or polygon when there are
    /// thousands.
    fn trace_dot(&self, dot: BatchedDot, shape: &Shape) {
        let (Shape::Circle { center, .. } | Shape::Diamond { center, .. }) = shape else { return };
        let half = dot.half_line();
        self.context.move_to(center.x - half, center.y - half);
        self.context.line_to(center.x + half, center.y + half);
    }

    fn stroke_dots(&mut self, dot: BatchedDot, style: &Style) -> Result<(), JsValue> {
        let Some(fill) = style.fill else { return Ok(()) };
        self.set_opacity(style.opacity);
        self.set_stroke(fill, dot.line_width());
        self.set_dash(None)?;
        self.set_round(dot.is_round);
        self.context.stroke();
        Ok(())
    }

    /// Adds a shape to the path.
    fn trace(&self, shape: &Shape) -> Result<(), JsValue> {
        match shape {
            Shape::Circle { center, radius } => {
                self.trace_circle(*center, *radius);
                Ok(())
            }
            Shape::Diamond { center, radius } => {
                self.trace_polygon(&Shape::diamond_corners(*center, *radius));
                Ok(())
            }
            Shape::Arc { center, radius, start, sweep } => {
                self.trace_arc(*center, *radius, *start, *sweep);
                Ok(())
            }
            Shape::Rect { rect, corner } => self.trace_rect(*rect, *corner),
            Shape::Line { from, to } => {
                self.context.move_to(from.x, from.y);
                self.context.line_to(to.x, to.y);
                Ok(())
            }
            Shape::Arrowhead { tip, direction, length, width } => {
                self.trace_polygon(&Shape::arrowhead_corners(*tip, *direction, *length, *width));
                Ok(())
            }
            Shape::Path(segments) => {
                self.trace_segments(segments.iter().copied());
                Ok(())
            }
            Shape::Text(_) | Shape::Glyph { .. } => Ok(()),
        }
    }

    fn trace_circle(&self, center: Point, radius: f64) {
        // A negative radius is the only input that throws.
        let radius = radius.max(0.0);
        self.context.move_to(center.x + radius, center.y);
        self.context.quick_arc(center.x, center.y, radius, 0.0, TURN);
    }

    fn trace_arc(&self, center: Point, radius: f64, start: f64, sweep: f64) {
        match arc_sweep(sweep) {
            ArcSweep::Nothing => {}
            ArcSweep::Whole => self.trace_circle(center, radius),
            ArcSweep::Part(sweep) => {
                let begin = center.polar(radius, start);
                self.context.move_to(begin.x, begin.y);
                let from = start * TURN - QUARTER_TURN;
                self.context.quick_arc(center.x, center.y, radius.max(0.0), from, from + sweep * TURN);
            }
        }
    }

    fn trace_rect(&self, rect: Rect, corner: f64) -> Result<(), JsValue> {
        let Rect { x, y, width, height } = rect;
        let corner = corner.min(width / 2.0).min(height / 2.0);
        if corner <= 0.0 {
            self.context.rect(x, y, width, height);
            return Ok(());
        }
        self.context.move_to(x + corner, y);
        self.context.arc_to(rect.right(), y, rect.right(), rect.bottom(), corner)?;
        self.context.arc_to(rect.right(), rect.bottom(), x, rect.bottom(), corner)?;
        self.context.arc_to(x, rect.bottom(), x, y, corner)?;
        self.context.arc_to(x, y, rect.right(), y, corner)?;
        self.context.close_path();
        Ok(())
    }

    fn trace_polygon(&self, corners: &[Point]) {
        for (index, corner) in corners.iter().enumerate() {
            if index == 0 {
                self.context.move_to(corner.x, corner.y);
            } else {
                self.context.line_to(corner.x, corner.y);
            }
        }
        self.context.close_path();
    }

    fn trace_segments(&self, segments: impl Iterator<Item = Segment>) {
        for segment in segments {
            match segment {
                Segment::Move(to) => self.context.move_to(to.x, to.y),
                Segment::Line(to) => self.context.line_to(to.x, to.y),
                Segment::Cubic(first, second, to) => {
                    self.context.bezier_curve_to(first.x, first.y, second.x, second.y, to.x, to.y);
                }
                Segment::Close => self.context.close_path(),
            }
        }
    }

    /// Fills and strokes the path.
    fn fill_and_stroke(&mut self, style: &Style) -> Result<(), JsValue> {
        self.set_opacity(style.opacity);
        if let Some(fill) = style.fill {
            self.set_fill(fill);
            self.context.fill();
        }
        self.stroke(style)
    }

    fn stroke(&mut self, style: &Style) -> Result<(), JsValue> {
        let Some(token) = style.stroke.filter(|_| style.stroke_width() > 0.0) else { return Ok(()) };
        self.set_stroke(token, style.stroke_width());
        self.set_dash(style.dash)?;
        self.set_round(style.round);
        self.context.stroke();
        Ok(())
    }

    /// Fills and strokes the path, then hatches it at 45 degrees.
    fn paint_hatched(&mut self, style: &Style, bounds: Rect) -> Result<(), JsValue> {
        self.fill_and_stroke(&Style { stroke: None, ..*style })?;
        self.stroke(style)?;
        self.context.save();
        self.context.clip();
        self.set_stroke(ColorToken::Hatch, HATCH_WIDTH);
        self.set_dash(None)?;
        self.context.begin_path();
        // `HATCH_PITCH` is the perpendicular distance between lines.
        let step = HATCH_PITCH * std::f64::consts::SQRT_2;
        // Each line has a constant x + y.
        let mut sum = ((bounds.x + bounds.y) / step).floor() * step;
        while sum < bounds.right() + bounds.bottom() {
            self.context.move_to(sum - bounds.y, bounds.y);
            self.context.line_to(sum - bounds.bottom(), bounds.bottom());
            sum += step;
        }
        self.context.stroke();
        self.context.restore();
        // Restoring the context made the cached state stale.
        self.state = ContextState { width: f64::NAN, opacity: f32::NAN, ..ContextState::default() };
        self.context.set_line_dash(&Array::new())?;
        self.context.quick_set_line_cap(self.strings.get("butt"));
        Ok(())
    }

    fn paint_text(&mut self, text: &Text, style: &Style) -> Result<(), JsValue> {
        self.set_opacity(style.opacity);
        self.set_font(text.text_style);
        // The layout assumes the default font, so a wider one is condensed.
        let max_width = if self.host_tokens.is_some() { text.bounds().width } else { f32::MAX.into() };
        if let Some(halo) = style.halo {
            self.set_stroke(halo, HALO_WIDTH);
            self.set_dash(None)?;
            self.context.quick_stroke_text(self.strings.get(&text.content), text.at.x, text.at.y, max_width);
        }
        if let Some(fill) = style.fill {
            self.set_fill(fill);
            self.context.quick_fill_text(self.strings.get(&text.content), text.at.x, text.at.y, max_width);
        }
        Ok(())
    }

    fn paint_glyph(&mut self, icon: Icon, at: Point, size: f64, style: &Style) -> Result<(), JsValue> {
        let line = Style { dash: None, hatch: false, ..*style }.rounded();
        for part in icon.parts() {
            let style = match part.paint {
                IconPaint::Stroke => Style { fill: None, ..line },
                IconPaint::FillAndStroke => line,
                IconPaint::Solid => Style { fill: style.stroke.or(style.fill), stroke: None, ..line },
            };
            if style.is_visible() {
                self.context.begin_path();
                self.trace_segments(Icon::transformed_outline(part, at, size));
                self.fill_and_stroke(&style)?;
            }
        }
        Ok(())
    }

    fn set_fill(&mut self, token: ColorToken) {
        let color = self.color(token);
        if self.state.fill != Some(color) {
            self.state.fill = Some(color);
            self.set_color(color, Quick::quick_set_fill_style);
        }
    }

    fn set_stroke(&mut self, token: ColorToken, width: f64) {
        let color = self.color(token);
        if self.state.stroke != Some(color) {
            self.state.stroke = Some(color);
            self.set_color(color, Quick::quick_set_stroke_style);
        }
        if self.state.width != width {
            self.state.width = width;
            self.context.set_line_width(width);
        }
    }

    fn set_dash(&mut self, dash: Option<(f32, f32)>) -> Result<(), JsValue> {
        if self.state.dash == dash {
            return Ok(());
        }
        self.state.dash = dash;
        let lengths = Array::new();
        if let Some((dash_length, gap_length)) = dash {
            lengths.push(&dash_length.into());
            lengths.push(&gap_length.into());
        }
        self.context.set_line_dash(&lengths)
    }

    fn set_round(&mut self, round: bool) {
        if self.state.round != round {
            self.state.round = round;
            self.context.quick_set_line_cap(self.strings.get(if round { "round" } else { "butt" }));
        }
    }

    fn set_opacity(&mut self, opacity: f32) {
        if self.state.opacity != opacity {
            self.state.opacity = opacity;
            self.context.set_global_alpha(f64::from(opacity));
        }
    }

    fn set_font(&mut self, text_style: TextStyle) {
        let key = font_key(text_style);
        if self.state.font != Some(key) {
            self.state.font = Some(key);
            let font = self.fonts.entry(key).or_insert_with(|| {
                let family = text_style.family;
                let tokens = self.host_tokens.as_ref();
                let of_host = tokens.and_then(|tokens| tokens.get(&family.css_variable().into()).as_string());
                css_font(text_style, of_host.as_deref().unwrap_or(family.css_font_stack())).into()
            });
            self.context.quick_set_font(font);
        }
        if self.state.anchor != Some(text_style.anchor) {
            self.state.anchor = Some(text_style.anchor);
            self.context.quick_set_text_align(self.strings.get(match text_style.anchor {
                Anchor::Start => "left",
                Anchor::Middle => "center",
                Anchor::End => "right",
            }));
        }
    }
}
