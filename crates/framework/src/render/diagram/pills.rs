//! Chooses the form in which a message is drawn, and paints it as a pill or as a bare payload.
//!
//! A message takes the most detailed form that covers nothing. So that it does not flicker or jump, all its forms
//! follow one track, and none is used for only a short stretch between two labels.

use faultscope_scene::{ColorToken, Identity, MarkRole, Pen, Point, Rect, Style};

use super::route::Route;
use crate::lab::diagram::{Chip, Diagram, MessageStyle, font};

const PILL_HEIGHT: f64 = 22.0;
/// The number of intervals in which a route is sampled.
const SAMPLES: usize = 20;
/// The smallest number of consecutive samples for which a form is worth using.
const MIN_CLEAR_SAMPLES: usize = 5;

/// A label, a payload or both.
#[derive(Clone, Copy)]
pub(super) struct Pill<'a> {
    pub(super) label: &'a str,
    pub(super) payload: Option<&'a Chip>,
}

/// The flight of one message past the labels of a diagram.
pub(super) struct Flight<'a> {
    route: Route,
    view: Rect,
    /// The texts and chips that are at rest.
    obstacles: &'a [Rect],
    /// The fractions of the route between which the message is clear of both nodes.
    track: (f64, f64),
}

impl<'a> Pill<'a> {
    /// Returns the forms of a message with their widths, the most detailed first.
    fn forms(style: &'a MessageStyle) -> impl Iterator<Item = (Self, f64)> {
        let (label, payload) = (style.label.as_str(), style.payload.as_ref());
        let count = if label.is_empty() || payload.is_none() { 1 } else { 3 };
        let forms = [Self { label, payload }, Self { label: "", payload }, Self { label, payload: None }];
        forms.into_iter().take(count).map(|form| (form, form.width())).filter(|(_, width)| *width > 0.0)
    }

    fn width(self) -> f64 {
        let payload_width = self.payload.map_or(0.0, Chip::width);
        let padding = if self.payload.is_some() { 14.0 } else { 12.0 };
        match self.label {
            "" => payload_width,
            label => font::CAPTION.bold().width_of(label) + padding + payload_width,
        }
    }

    /// Paints the pill, filled for a request and hollow for a reply.
    pub(super) fn paint(self, pen: &mut Pen<'_>, mut bounds: Rect, is_reply: bool, role: MarkRole) {
        let Self { label, payload } = self;
        let body = Identity { role, ..Identity::default() };
        let carried = Identity { datum: payload.map_or(0, Chip::digest), ..body };
        if label.is_empty() {
            return payload.into_iter().for_each(|payload| payload.draw(pen.identify(carried), bounds));
        }
        pen.identify(body).rect(bounds, PILL_HEIGHT / 2.0, body_style(ColorToken::InkSoft, is_reply));
        if let Some(payload) = payload {
            bounds.take_right(7.0);
            payload.draw(pen.identify(carried), bounds.take_right(payload.width()).inset(0.0, 3.0));
            bounds.take_left(5.0);
        }
        let color = if is_reply { ColorToken::Ink } else { ColorToken::Sheet };
        let at = bounds.center() + Point::new(0.0, 3.8);
        pen.identify(body).text(at, label.to_owned(), font::CAPTION.bold().middle(), Style::fill(color));
    }
}

/// Returns the style of a pill or dot.
pub(super) fn body_style(color: ColorToken, is_reply: bool) -> Style {
    if is_reply { Style::fill(ColorToken::Sheet).with_stroke(color, 1.5) } else { Style::fill(color) }
}

impl<'a> Flight<'a> {
    /// Lays out the track of the most detailed form that is ever usable. Returns `None` if there is no such form.
    pub(super) fn plan(
        diagram: &Diagram<'_>,
        obstacles: &'a [Rect],
        route: Route,
        style: &MessageStyle,
    ) -> Option<Self> {
        let whole =
            Self { route, view: diagram.scene.viewport().inset(4.0, 4.0), obstacles, track: (0.0, 1.0) };
        Pill::forms(style).find_map(|(_, width)| {
            let is_between = |progress: &f64| {
                !route.ends.iter().any(|end| end.inflated(-4.0).intersects(whole.bounds(*progress, width)))
            };
            let mut between = (0..=SAMPLES).map(|sample| sample as f64 / SAMPLES as f64).filter(is_between);
            let first = between.next()?;
            let flight = Self { track: (first, between.next_back().unwrap_or(first)), ..whole };
            let mut middles = (0..=SAMPLES).step_by(MIN_CLEAR_SAMPLES);
            middles.any(|sample| flight.stays_clear(sample, width)).then_some(flight)
        })
    }

    /// Returns the fraction of the route at which the message is drawn after that fraction of its flight. A message
    /// that `is_stopped` by a partition keeps its pace, so that it ends there.
    pub(super) fn progress(&self, elapsed: f64, is_stopped: bool) -> f64 {
        let (first, last) = self.track;
        if is_stopped { elapsed.clamp(first, last) } else { first + elapsed * (last - first) }
    }

    /// Returns the most detailed form that can be drawn at a fraction of the route, and its bounds.
    pub(super) fn form_at<'s>(
        &self,
        diagram: &Diagram<'_>,
        style: &'s MessageStyle,
        progress: f64,
    ) -> Option<(Pill<'s>, Rect)> {
        let (first, last) = self.track;
        let sample = ((progress - first) / (last - first).max(1e-9) * SAMPLES as f64).round() as usize;
        let mut forms = Pill::forms(style).map(|(form, width)| (form, self.bounds(progress, width)));
        forms.find(|(_, bounds)| diagram.is_uncovered(*bounds) && self.stays_clear(sample, bounds.width))
    }

    fn bounds(&self, progress: f64, width: f64) -> Rect {
        Rect::from_center(self.route.at(progress), width, PILL_HEIGHT).moved_into(self.view)
    }

    /// Returns whether a sample of the track is within a long enough stretch on which a form covers no obstacle.
    fn stays_clear(&self, sample: usize, width: f64) -> bool {
        let is_clear = |sample: &usize| {
            let bounds = self.bounds(self.progress(*sample as f64 / SAMPLES as f64, false), width);
            !self.obstacles.iter().any(|obstacle| obstacle.intersects(bounds))
        };
        let ahead = (sample..=SAMPLES).take(MIN_CLEAR_SAMPLES).take_while(is_clear).count();
        let missing = MIN_CLEAR_SAMPLES - ahead;
        ahead > 0 && (0..sample).rev().take(missing).take_while(is_clear).count() == missing
    }
}
