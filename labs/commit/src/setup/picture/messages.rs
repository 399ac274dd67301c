//! Draws the messages as arrows, and finds room for their labels.
//!
//! Each type of message is labelled once, beside the first of its arrows that has room. To place a label, a few positions
//! along the arrow are tried in order of preference, and the first at which it covers nothing is taken. A position is that
//! of the middle of the text's baseline.

use faultscope_scene::{ColorToken, Layer, Point, Rect, Scene, Style};

use super::{Picture, SMALL, message_label, pen};
use crate::setup::round::{Event, EventKind, Sending};
use crate::setup::strings;

/// The distance from the middle of a label down to its baseline.
const BASELINE: f64 = 4.0;
/// The positions for a label on an arrow, as fractions of its length, best first.
const ON_ARROW: [f64; 7] = [0.5, 0.7, 0.3, 0.8, 0.2, 0.6, 0.4];
/// The positions for a label beside an arrow, in lanes from its start, best first.
const BESIDE_ARROW: [f64; 4] = [0.5, 0.3, 0.7, 0.9];
/// The distances along time by which a label may move to avoid an obstacle.
const SHIFTS: [f64; 4] = [0.0, 5.0, 10.0, 18.0];

/// A message in the diagram.
struct Arrow {
    name: &'static str,
    /// What the selected crash does to the message.
    sending: Sending,
    from: Point,
    to: Point,
}

impl Arrow {
    fn color(&self) -> ColorToken {
        if self.sending == Sending::Never {
            return ColorToken::Rule;
        }
        match self.name {
            "Yes" => ColorToken::Ok,
            "No" | "Abort" | "Failed" => ColorToken::Danger,
            "Commit" | "PreCommit" | "DoCommit" => ColorToken::Accent,
            _ => ColorToken::InkSoft,
        }
    }

    fn draw(&self, scene: &mut Scene) {
        let dash = match self.sending {
            Sending::OnTime => None,
            Sending::Later => Some((1.5, 3.0)),
            Sending::Never => Some((4.0, 4.0)),
        };
        let line = Style { dash, ..Style::stroke(self.color(), 1.6) };
        let mut pen = pen(scene, Layer::Messages);
        // The line ends inside the head, so that it does not blunt the tip.
        pen.line(self.from, self.to.towards(self.from, 6.0), line);
        pen.arrowhead(self.from, self.to, 8.0, 7.0, Style::fill(self.color()));
    }

    /// Returns whether any of a number of evenly spaced points on the arrow lies within `bounds`.
    fn passes_through(&self, bounds: Rect) -> bool {
        const PARTS: u32 = 64;
        (0..=PARTS).any(|part| bounds.contains(self.from.lerp(self.to, f64::from(part) / f64::from(PARTS))))
    }
}

impl Picture<'_> {
    /// Draws every message, and labels each type once.
    pub(super) fn draw_messages(&self, scene: &mut Scene) {
        let mut labelled = Vec::new();
        for arrow in self.arrows() {
            arrow.draw(scene);
            let label = message_label(arrow.name);
            if !labelled.contains(&arrow.name)
                && let Some(at) = self.place_beside(scene, arrow.from, arrow.to, &label)
            {
                let color = if arrow.sending == Sending::Never { ColorToken::Quiet } else { arrow.color() };
                pen(scene, Layer::Labels).text(
                    at,
                    label,
                    SMALL,
                    Style::fill(color).with_halo(ColorToken::Sheet),
                );
                labelled.push(arrow.name);
            }
        }
    }

    /// Says what each kind of dashed arrow means, at the first one that has room.
    pub(super) fn label_dashed_messages(&self, scene: &mut Scene) {
        for (sending, label) in [(Sending::Never, strings::NEVER_SENT), (Sending::Later, strings::SENT_LATER)]
        {
            let label = label.get(self.lang);
            let mut arrows = self.arrows().filter(|arrow| arrow.sending == sending);
            if let Some(at) = arrows.find_map(|arrow| self.place_on(scene, &arrow, label)) {
                let ink = Style::fill(ColorToken::InkSoft).with_halo(ColorToken::Sheet);
                pen(scene, Layer::Labels).text(at, label, SMALL, ink);
            }
        }
    }

    fn arrows(&self) -> impl Iterator<Item = Arrow> {
        self.placed().filter_map(|(event, along)| self.arrow(event, along))
    }

    /// Returns the arrow that starts with an event, if that is a send and the round has its receipt.
    fn arrow(&self, send: &Event, along: f64) -> Option<Arrow> {
        let EventKind::Send(id) = send.kind else { return None };
        let (_, arrival) = self.placed().find(|(event, _)| event.kind == EventKind::Receipt(id))?;
        let from = self.point(along, self.across(id.from));
        let to = self.point(arrival, self.across(id.to)).towards(from, 3.0);
        Some(Arrow { name: send.name, sending: self.crash().sending(send), from, to })
    }

    /// Returns a place for the label of a dashed arrow. Only on the arrow itself can it not be mistaken for a neighbour's.
    fn place_on(&self, scene: &Scene, arrow: &Arrow, label: &str) -> Option<Point> {
        let on_arrow: Vec<Point> = ON_ARROW
            .into_iter()
            .map(|part| arrow.from.lerp(arrow.to, part) + Point::new(0.0, BASELINE))
            .filter(|&at| !self.is_on_horizontal_lane(at))
            .collect();

        // Preferably, the label touches no other kind of arrow. To that end, it may start at its arrow instead of being centred.
        let half_label = self.forwards(if self.is_vertical { 0.0 } else { SMALL.width_of(label) / 2.0 });
        let mut unambiguous = on_arrow.clone();
        unambiguous.extend(on_arrow.iter().map(|&at| at + half_label));
        unambiguous.retain(|&at| !self.touches_other_kind(SMALL.bounds_of(at, label), arrow.sending));

        self.first_free(scene, &unambiguous, 0.0, label)
            .or_else(|| self.first_free(scene, &on_arrow, 1.0, label))
            .or_else(|| self.place_beside(scene, arrow.to, arrow.from, label))
    }

    /// Returns whether a lane would run through a label from end to end.
    fn is_on_horizontal_lane(&self, at: Point) -> bool {
        !self.is_vertical && self.lanes.iter().any(|&lane| (at.y - BASELINE - self.across(lane)).abs() < 12.0)
    }

    /// Returns whether an arrow that is not of the kind `sending` passes through `bounds`.
    fn touches_other_kind(&self, bounds: Rect, sending: Sending) -> bool {
        self.arrows().any(|arrow| arrow.sending != sending && arrow.passes_through(bounds))
    }

    /// Returns a free place beside an arrow, between the lane of `from` and the next one.
    fn place_beside(&self, scene: &Scene, from: Point, to: Point, label: &str) -> Option<Point> {
        // This is positive for the coordinator's requests, and negative for the replies.
        let distance_across = if self.is_vertical { to.x - from.x } else { to.y - from.y };
        // Requests are labelled before their arrow and replies after it, outside the V that they form.
        let gap = if self.is_vertical { 11.0 } else { SMALL.width_of(label) / 2.0 + 6.0 };
        let offset = self.forwards(-gap.copysign(distance_across)) + Point::new(0.0, BASELINE);
        let fraction_per_lane = self.lane_size() / distance_across.abs();
        let places = BESIDE_ARROW.map(|lanes| from.lerp(to, lanes * fraction_per_lane) + offset);
        self.first_free(scene, &places, -distance_across.signum(), label)
    }

    /// Returns the first of `places` that is free for a label, if necessary after a shift along time. `direction` is 1 to
    /// shift forwards, -1 to shift backwards, and 0 not to shift.
    fn first_free(&self, scene: &Scene, places: &[Point], direction: f64, label: &str) -> Option<Point> {
        let mut candidates = Vec::new();
        for shift in SHIFTS {
            candidates.extend(places.iter().map(|&at| at + self.forwards(shift * direction)));
        }
        // A label crosses the outline of the selected band only if nothing else is free.
        let band = self.band(self.selected);
        let mut on_outline = None;
        for at in candidates {
            let bounds = SMALL.bounds_of(at, label);
            if !is_free(scene, bounds) {
                continue;
            }
            if band.contains_rect(bounds) || !band.intersects(bounds) {
                return Some(at);
            }
            on_outline.get_or_insert(at);
        }
        on_outline
    }
}

/// Returns whether an area lies within the scene, and covers no label, record or crash.
fn is_free(scene: &Scene, bounds: Rect) -> bool {
    let mut obstacles = scene.layer(Layer::Labels).iter().chain(scene.layer(Layer::Nodes));
    scene.viewport().contains_rect(bounds) && !obstacles.any(|mark| mark.bounds().intersects(bounds))
}
