//! Draws the messages as arrows, and finds room for their labels.

use faultscope_scene::{ColorToken, Layer, Point, Rect, Scene, Style};

use super::{Picture, SMALL, message_label, pen};
use crate::setup::round::{Event, EventKind, Sending};
use crate::setup::strings;

impl Picture<'_> {
    /// Returns the sending of each message, with the ends of its arrow.
    fn arrows(&self) -> impl Iterator<Item = (&Event, Point, Point)> {
        self.placed().filter_map(|(send, along)| {
            let EventKind::Send(id) = send.kind else { return None };
            let (_, arrival) = self.placed().find(|(event, _)| event.kind == EventKind::Receipt(id))?;
            let from = self.point(along, self.across(id.from));
            Some((send, from, self.point(arrival, self.across(id.to)).towards(from, 3.0)))
        })
    }

    /// Says what each kind of dashed arrow means, at the first one that has room.
    pub(super) fn label_dashed_messages(&self, scene: &mut Scene) {
        for (sending, label) in [(Sending::Never, strings::NEVER_SENT), (Sending::Later, strings::SENT_LATER)]
        {
            let label = label.get(self.lang);
            let mut arrows = self.arrows().filter(|(send, ..)| self.crash().sending(send) == sending);
            let place = arrows.find_map(|(_, from, to)| self.place_on_arrow(scene, from, to, label, sending));
            if let Some(at) = place {
                let ink = Style::fill(ColorToken::InkSoft).with_halo(ColorToken::Sheet);
                pen(scene, Layer::Labels).text(at, label, SMALL, ink);
            }
        }
    }

    /// Returns a place for the label of an arrow of the kind `sending`, preferably clear of other kinds of arrow.
    fn place_on_arrow(
        &self,
        scene: &Scene,
        from: Point,
        to: Point,
        label: &str,
        sending: Sending,
    ) -> Option<Point> {
        // Only a label on the arrow itself cannot be mistaken for that of a neighbour.
        let places =
            [0.5, 0.7, 0.3, 0.8, 0.2, 0.6, 0.4].map(|part| from.lerp(to, part) + Point::new(0.0, 4.0));
        let is_on_lane =
            |at: &Point| self.lanes.iter().any(|&lane| (at.y - 4.0 - self.across(lane)).abs() < 12.0);
        let places: Vec<_> = places.into_iter().filter(|at| self.is_vertical || !is_on_lane(at)).collect();
        let beside = self.forwards(if self.is_vertical { 0.0 } else { SMALL.width_of(label) / 2.0 });
        let is_clear = |at: &Point| !self.crosses_other_arrow(SMALL.bounds_of(*at, label), sending);
        let clear: Vec<Point> =
            places.iter().copied().chain(places.iter().map(|&at| at + beside)).filter(is_clear).collect();
        self.first_free(scene, &clear, 0.0, label)
            .or_else(|| self.first_free(scene, &places, 1.0, label))
            .or_else(|| self.free_place(scene, to, from, label))
    }

    /// Returns whether an arrow that is not of the kind `sending` passes through `bounds`.
    fn crosses_other_arrow(&self, bounds: Rect, sending: Sending) -> bool {
        let mut others = self.arrows().filter(|(send, ..)| self.crash().sending(send) != sending);
        others
            .any(|(_, from, to)| (0..=64).any(|part| bounds.contains(from.lerp(to, f64::from(part) / 64.0))))
    }

    pub(super) fn draw_messages(&self, scene: &mut Scene) {
        let mut labelled = Vec::new();
        for (send, from, to) in self.arrows() {
            let sending = self.crash().sending(send);
            let is_sent = sending != Sending::Never;
            let color = match send.name {
                _ if !is_sent => ColorToken::Rule,
                "Yes" => ColorToken::Ok,
                "No" | "Abort" | "Failed" => ColorToken::Danger,
                "Commit" | "PreCommit" | "DoCommit" => ColorToken::Accent,
                _ => ColorToken::InkSoft,
            };
            let dash = match sending {
                Sending::OnTime => None,
                Sending::Later => Some((1.5, 3.0)),
                Sending::Never => Some((4.0, 4.0)),
            };
            let line = Style { dash, ..Style::stroke(color, 1.6) };
            pen(scene, Layer::Messages).line(from, to.towards(from, 6.0), line).arrowhead(
                from,
                to,
                8.0,
                7.0,
                Style::fill(color),
            );
            if !labelled.contains(&send.name)
                && let Some(at) = self.free_place(scene, from, to, &message_label(send.name))
            {
                let ink =
                    Style::fill(if is_sent { color } else { ColorToken::Quiet }).with_halo(ColorToken::Sheet);
                pen(scene, Layer::Labels).text(at, message_label(send.name), SMALL, ink);
                labelled.push(send.name);
            }
        }
    }

    /// Returns a place by an arrow where a label covers no other label, record or crash.
    fn free_place(&self, scene: &Scene, from: Point, to: Point, label: &str) -> Option<Point> {
        let aside = if self.is_vertical { 11.0 } else { SMALL.width_of(label) / 2.0 + 6.0 };
        // Requests are labelled before their arrow and replies after it, outside the V that they form.
        let distance = if self.is_vertical { to.x - from.x } else { to.y - from.y };
        let offset = self.forwards(-aside.copysign(distance)) + Point::new(0.0, 4.0);
        let lane_fraction = self.lane_size() / distance.abs();
        let places = [0.5, 0.3, 0.7, 0.9].map(|lanes| from.lerp(to, lanes * lane_fraction) + offset);
        self.first_free(scene, &places, -distance.signum(), label)
    }

    /// Chooses among places for a label, which moves a little in `direction` along time to avoid an obstacle or
    /// the highlight's outline.
    fn first_free(&self, scene: &Scene, places: &[Point], direction: f64, label: &str) -> Option<Point> {
        let band = self.band(self.selected);
        let shifted = [0.0, 5.0, 10.0, 18.0]
            .into_iter()
            .flat_map(|shift| places.iter().map(move |&at| at + self.forwards(shift * direction)));
        let clear = shifted.clone().filter(|&at| {
            let bounds = SMALL.bounds_of(at, label);
            band.contains_rect(bounds) || !band.intersects(bounds)
        });
        clear.chain(shifted).find(|&at| {
            let bounds = SMALL.bounds_of(at, label);
            let mut obstacles = scene.layer(Layer::Labels).iter().chain(scene.layer(Layer::Nodes));
            scene.viewport().contains_rect(bounds) && !obstacles.any(|mark| mark.bounds().intersects(bounds))
        })
    }
}
