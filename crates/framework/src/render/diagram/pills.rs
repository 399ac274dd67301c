//! Chooses the form in which a message is drawn, and paints it as a pill or as a bare payload.
//!
//! So that a message does not flicker, one form is chosen for its whole flight, and it travels over the longest part
//! of its route on which that form covers no label. If there is no such part, the message travels as a dot, and its pill
//! stands beside the route as a callout.

use faultscope_lab::diagram::{Chip, Diagram, MessageStyle, Tint, font};
use faultscope_scene::{ColorToken, Identity, MarkRole, Pen, Point, Rect, Style, TextStyle};

use super::places;
use super::route::Route;

/// The number of forms that a message can have.
pub(super) const ALL_FORMS: usize = 3;
const PILL_HEIGHT: f64 = 22.0;
const PILL_FONT: TextStyle = font::BODY.bold().middle();
/// The length of track below which a pill hardly seems to move, in pixels.
const MIN_ROOMY_TRACK: f64 = 24.0;
/// The number of intervals in which a route is sampled.
const SAMPLES: usize = 20;
/// The share of the way between two nodes that must be clear for a form to be used at all.
const MIN_CLEAR_SHARE: f64 = 0.3;
/// The share that must be clear for a form to be preferred to less detailed ones.
const AMPLE_CLEAR_SHARE: f64 = 0.5;
/// The distances from a route within which a callout is sought, in pixels: beside the nodes, and then over them.
const CALLOUT_REACHES: [u16; 2] = [72, 200];

/// The colour and fill that a message's pill, dot and tail share.
#[derive(Clone, Copy)]
pub(super) struct Look {
    pub(super) tint: Tint,
    pub(super) is_reply: bool,
}

/// A label, a payload or both.
#[derive(Clone, Copy)]
pub(super) struct Pill<'a> {
    pub(super) label: &'a str,
    pub(super) payload: Option<&'a Chip>,
}

/// The flight of one message past the labels of a diagram.
pub(super) struct Flight {
    route: Route,
    view: Rect,
    /// The index of the form among [`Pill::forms`].
    form: usize,
    /// The fractions of the route between which the message is clear of both nodes.
    between: (f64, f64),
    /// The part of that on which it is also clear of labels.
    track: (f64, f64),
    /// The centre of the pill, if it stands beside the route.
    callout: Option<Point>,
}

impl<'a> Pill<'a> {
    /// Returns the forms of a message with their widths, the most detailed first.
    fn forms(style: &'a MessageStyle) -> impl Iterator<Item = (Self, f64)> {
        let (label, payload) = (style.label.as_str(), style.payload.as_ref());
        let count = if label.is_empty() || payload.is_none() { 1 } else { ALL_FORMS };
        let forms = [Self { label, payload }, Self { label: "", payload }, Self { label, payload: None }];
        forms.into_iter().take(count).map(|form| (form, form.width())).filter(|(_, width)| *width > 0.0)
    }

    fn width(self) -> f64 {
        let payload_width = self.payload.map_or(0.0, Chip::width);
        let padding = if self.payload.is_some() { 14.0 } else { 12.0 };
        match self.label {
            "" => payload_width,
            label => PILL_FONT.width_of(label) + padding + payload_width,
        }
    }

    /// Returns the width and height, in pixels.
    pub(super) fn size(self) -> (f64, f64) {
        (self.width(), PILL_HEIGHT)
    }

    pub(super) fn paint(self, pen: &mut Pen<'_>, mut bounds: Rect, look: Look, role: MarkRole) {
        let Self { label, payload } = self;
        let body = Identity { role, ..Identity::default() };
        let carried = Identity { datum: payload.map_or(0, Chip::digest), ..body };
        if label.is_empty() {
            return payload.into_iter().for_each(|payload| payload.draw(pen.identify(carried), bounds));
        }
        pen.identify(body).rect(bounds, PILL_HEIGHT / 2.0, look.body(look.tint.text()));
        if let Some(payload) = payload {
            bounds.take_right(7.0);
            payload.draw(pen.identify(carried), bounds.take_right(payload.width()).inset(0.0, 3.0));
            bounds.take_left(5.0);
        }
        let color = if look.is_reply { look.tint.text() } else { ColorToken::Sheet };
        let at = bounds.center() + Point::new(0.0, 4.1);
        pen.identify(body).text(at, label.to_owned(), PILL_FONT, Style::fill(color));
    }
}

impl Look {
    pub(super) fn of(style: &MessageStyle, is_reply: bool) -> Self {
        let payload = style.payload.as_ref().filter(|_| style.tint == Tint::Neutral);
        Self { tint: payload.map_or(style.tint, |payload| payload.tint), is_reply }
    }

    /// Returns the colour of the dot.
    pub(super) fn color(self) -> ColorToken {
        if self.tint.stroke() == Tint::Neutral.stroke() { ColorToken::InkSoft } else { self.tint.stroke() }
    }

    /// Returns the style of a pill or dot: solid for a request and hollow for a reply.
    pub(super) fn body(self, color: ColorToken) -> Style {
        if self.is_reply {
            Style::fill(ColorToken::Sheet).with_stroke(color, 1.75)
        } else {
            Style::fill(color)
        }
    }

    pub(super) fn tail(self) -> Style {
        Style::fill(self.color()).faded(0.24)
    }
}

impl Flight {
    /// Chooses the most detailed form that is clear of `obstacles` for much of the way, and its track. Returns `None`
    /// if there is no such form among the first `forms`.
    pub(super) fn plan(
        view: Rect,
        obstacles: &[Rect],
        route: Route,
        style: &MessageStyle,
        forms: usize,
    ) -> Option<Self> {
        let fraction = |sample: usize| sample as f64 / SAMPLES as f64;
        let mut best: Option<(f64, Self)> = None;
        for (form, (_, width)) in Pill::forms(style).take(forms).enumerate() {
            let bounds = |sample| bounds_at(&route, fraction(sample), width, view);
            let is_between =
                |sample: &usize| !route.ends.iter().any(|end| end.inflated(-4.0).intersects(bounds(*sample)));
            let mut between = (0..=SAMPLES).filter(is_between);
            let Some(first) = between.next() else { continue };
            let last = between.next_back().unwrap_or(first);
            let (mut start, mut longest) = (first, (first, first));
            for sample in first..last.max(first + 1) {
                let swept = bounds(sample).union(bounds((sample + 1).min(last)));
                if obstacles.iter().any(|obstacle| obstacle.intersects(swept)) {
                    start = sample + 1;
                } else if sample + 1 - start > longest.1 - longest.0 {
                    longest = (start, sample + 1);
                }
            }
            let share = (longest.1 - longest.0) as f64 / (last - first).max(1) as f64;
            if share >= MIN_CLEAR_SHARE && best.as_ref().is_none_or(|(best_share, _)| share > *best_share) {
                let track = (fraction(longest.0), fraction(longest.1.min(last)));
                best = Some((
                    share,
                    Self {
                        route,
                        view,
                        form,
                        between: (fraction(first), fraction(last)),
                        track,
                        callout: None,
                    },
                ));
            }
            if share >= AMPLE_CLEAR_SHARE {
                break;
            }
        }
        best.map(|(_, flight)| flight)
    }

    /// Finds the place nearest to the middle of the route at which the most detailed of the first `forms` covers
    /// neither `obstacles` nor the route. It covers an empty part of a node only if there is no room nearby.
    pub(super) fn with_callout(
        diagram: &Diagram<'_>,
        obstacles: &[Rect],
        route: Route,
        style: &MessageStyle,
        forms: usize,
    ) -> Option<Self> {
        let (view, middle) = (diagram.scene.viewport(), Rect::from_center(route.at(0.5), 0.0, 0.0));
        let mut obstacles = obstacles.to_vec();
        obstacles
            .extend((1..8).map(|eighth| Rect::from_center(route.at(f64::from(eighth) / 8.0), 12.0, 12.0)));
        let without_nodes = obstacles.len();
        obstacles.extend(diagram.placements.iter().map(|placement| placement.bounds));
        for (form, (pill, _)) in Pill::forms(style).take(forms).enumerate() {
            for (obstacles, reach) in
                [&obstacles[..], &obstacles[..without_nodes]].into_iter().zip(CALLOUT_REACHES)
            {
                let is_free = |place: &Rect| !obstacles.iter().any(|obstacle| obstacle.intersects(*place));
                if let Some(place) = places::around(middle, pill.size(), view, 0.0, 8..reach).find(is_free) {
                    let (whole, callout) = ((0.0, 1.0), Some(place.center()));
                    return Some(Self { route, view, form, between: whole, track: whole, callout });
                }
            }
        }
        None
    }

    /// Returns whether the pill can be seen to travel.
    pub(super) fn has_room(&self) -> bool {
        (self.track.1 - self.track.0) * self.route.span() >= MIN_ROOMY_TRACK
    }

    /// Returns the planned form of the message.
    pub(super) fn pill<'s>(&self, style: &'s MessageStyle) -> Option<Pill<'s>> {
        Pill::forms(style).nth(self.form).map(|(pill, _)| pill)
    }

    /// Returns whether the message travels as a dot, with its pill beside the route.
    pub(super) const fn has_callout(&self) -> bool {
        self.callout.is_some()
    }

    /// Returns the fraction of the route at which the message is drawn after that fraction of its flight. A message
    /// that `is_stopped` by a partition keeps its pace, so that it ends there.
    pub(super) fn progress(&self, elapsed: f64, is_stopped: bool) -> f64 {
        let (first, last) = self.track;
        if is_stopped {
            elapsed.max(self.between.0).min(self.between.1)
        } else {
            first + elapsed * (last - first)
        }
    }

    /// Returns the bounds of the pill at a fraction of the route. While another message is in the way, it moves up or
    /// down as little as it can, or else sideways. Returns `None` if it finds no room.
    pub(super) fn place(&self, diagram: &Diagram<'_>, style: &MessageStyle, progress: f64) -> Option<Rect> {
        let center = self.callout.unwrap_or_else(|| self.route.at(progress));
        let size = self.pill(style)?.size();
        for direction in [(0.0, 2.0), (4.0, 0.0), (3.0, 2.0), (-3.0, 2.0)] {
            for attempt in 1_u8..50 {
                let steps = f64::from(attempt / 2) * if attempt.is_multiple_of(2) { -1.0 } else { 1.0 };
                let bounds =
                    places::at(center + Point::new(direction.0, direction.1) * steps, size, self.view);
                if diagram.is_uncovered(bounds) {
                    return Some(bounds);
                }
            }
        }
        None
    }
}

fn bounds_at(route: &Route, progress: f64, width: f64, view: Rect) -> Rect {
    places::at(route.at(progress), (width, PILL_HEIGHT), view)
}

#[cfg(test)]
mod tests {
    use faultscope_core::NodeId;
    use faultscope_lab::diagram::NodePlacement;

    use super::*;

    #[test]
    fn message_keeps_one_form_and_stays_clear_of_labels() {
        let disc = |y| NodePlacement {
            id: NodeId::server(1),
            bounds: Rect::from_center(Point::new(200.0, y), 40.0, 40.0),
            is_round: true,
            has_roof: false,
        };
        let (view, route) =
            (Rect::new(0.0, 0.0, 400.0, 400.0), Route::straight_between(disc(30.0), disc(370.0)));
        let style = MessageStyle::labeled("Transfer").with_payload(Chip::new("owl", Tint::Ok));
        let label = |y| Rect::new(230.0, y, 40.0, 14.0);
        for (obstacles, form) in [(vec![label(300.0)], 0), (vec![label(130.0), label(230.0)], 1)] {
            let flight = Flight::plan(view, &obstacles, route, &style, ALL_FORMS).unwrap();
            assert_eq!(flight.form, form);
            let (_, width) = Pill::forms(&style).nth(form).unwrap();
            for percent in 0..=100 {
                let bounds =
                    bounds_at(&route, flight.progress(f64::from(percent) / 100.0, false), width, view);
                assert!(!obstacles.iter().any(|obstacle| obstacle.intersects(bounds)), "{percent}%");
            }
        }
    }
}
