//! Widgets for quantities: clock faces, tallies of votes, bars and hash rings.

use faultscope_scene::{ColorToken, Icon, Identity, MarkRole, Point, Rect, Segment, Style, digest};

use super::{Tint, WidgetPainter, font};

/// The state of one vote in a tally.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub enum VoteState {
    /// Not received: a dashed circle.
    #[default]
    Missing,
    /// Granted: filled, with a tick.
    Yes,
    /// Refused or failed: red, with a cross.
    No,
}

/// One vote, acknowledgement or health check in a tally.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Vote {
    /// The voter's short name, such as `n2` or `A`, shown if it fits.
    pub label: String,
    /// Whether the vote is missing, granted or refused.
    pub state: VoteState,
    /// The colour of a granted vote.
    pub tint: Tint,
}

/// A range of a hash ring.
#[derive(Clone, Copy, Debug, PartialEq)]
pub struct HashRingArc {
    /// The start, in turns clockwise from the top.
    pub start: f64,
    /// The clockwise extent, in turns.
    pub sweep: f64,
    /// The owner's colour.
    pub tint: Tint,
    /// Whether the range is being handed over or is unavailable, and therefore dashed.
    pub is_pending: bool,
}

/// The smallest pitch at which a tally shows individual votes, in pixels.
const MIN_VOTE_PITCH: f64 = 9.0;
/// The extra space for a tally's threshold bar, in pixels.
const THRESHOLD_GAP: f64 = 6.0;

impl WidgetPainter<'_> {
    /// Draws the largest clock face that fits. Its hand is `turns` clockwise from the top, and a wedge of at most one
    /// turn spans its difference from `reference_turns`.
    pub fn dial(&mut self, rect: Rect, turns: f64, reference_turns: f64, tint: Tint) {
        let (center, radius) = (rect.center(), (rect.width.min(rect.height) / 2.0 - 4.0).max(1.0));
        let mut pen = self.pen();
        pen.circle(center, radius, Style::stroke(tint.stroke(), 2.0).with_fill(ColorToken::Sheet));
        pen.identify(Identity::EXACT);
        let error = (turns - reference_turns).clamp(-1.0, 1.0);
        let rim =
            (0..=24).map(|step| center.polar(radius - 1.0, reference_turns + error * f64::from(step) / 24.0));
        pen.polyline(&rim.chain([center]).collect::<Vec<_>>(), true, Style::fill(tint.fill()));
        for tick in (0..10).map(|tick| f64::from(tick) / 10.0) {
            pen.line(
                center.polar(0.85 * radius, tick),
                center.polar(radius, tick),
                Style::stroke(ColorToken::Quiet, 1.0),
            );
        }
        let reference = Style::stroke(ColorToken::InkSoft, 1.0).dashed(2.0, 3.0);
        pen.line(center, center.polar(radius, reference_turns), reference);
        let (tip, hand) = (center.polar(radius - 1.0, turns), Style::stroke(tint.stroke(), 2.0));
        pen.line(center, tip, hand).circle(tip, 3.5, hand.with_fill(ColorToken::Sheet));
        pen.circle(center, 2.5, Style::fill(tint.stroke()));
    }

    /// Draws votes from the left, with a bar after the first `threshold` unless that is 0, and returns the width
    /// used. The circles are as large as the height allows. If they would be tiny, it draws a count: "5/9".
    pub fn tally(&mut self, rect: Rect, votes: &[Vote], threshold: usize) -> f64 {
        self.in_standard_part("votes", |widgets| widgets.draw_tally(rect, votes, threshold))
    }

    fn draw_tally(&mut self, rect: Rect, votes: &[Vote], threshold: usize) -> f64 {
        let pitch = ((rect.width - THRESHOLD_GAP) / votes.len().max(1) as f64).min(rect.height + 2.0);
        if pitch < MIN_VOTE_PITCH {
            let granted = votes.iter().filter(|vote| vote.state == VoteState::Yes).count();
            return self.text(
                rect,
                &format!("{granted}/{}", votes.len()),
                font::BODY.bold(),
                ColorToken::Ink,
            );
        }
        let radius = pitch / 2.0 - 1.5;
        for (index, vote) in votes.iter().enumerate() {
            let gap = if threshold > 0 && index >= threshold { THRESHOLD_GAP } else { 0.0 };
            let center = Point::new(rect.x + (index as f64 + 0.5) * pitch + gap, rect.center().y);
            let name = if vote.label.is_empty() { index as u32 } else { digest(&vote.label) };
            let datum = u32::from(vote.state != VoteState::Missing);
            self.part(name, datum, MarkRole::Vote).vote(center, radius, vote);
        }
        if (1..=votes.len()).contains(&threshold) {
            let x = rect.x + threshold as f64 * pitch + THRESHOLD_GAP / 2.0;
            self.nested("threshold").marker(rect.centered(0.0, 2.0 * radius), x, ColorToken::Ink);
        }
        let width = votes.len() as f64 * pitch + THRESHOLD_GAP;
        self.reserve(Rect { width, ..rect });
        width
    }

    fn vote(&mut self, center: Point, radius: f64, vote: &Vote) {
        let (tint, mark) = match vote.state {
            VoteState::Missing => (Tint::Neutral, None),
            VoteState::Yes => (vote.tint, Some((Icon::Tick, ColorToken::Ok))),
            VoteState::No => (Tint::Danger, Some((Icon::Cross, ColorToken::Danger))),
        };
        let style = match mark {
            Some(_) => Style::fill(tint.fill()).with_stroke(tint.stroke(), 1.5),
            None => Style::stroke(ColorToken::Control, 1.0).dashed(3.0, 2.5),
        };
        self.pen().circle(center, radius, style);
        let bounds = Rect::from_center(center, 2.0 * radius, 2.0 * radius);
        let color = if mark.is_some() { ColorToken::Ink } else { ColorToken::Quiet };
        let is_labeled = self.first_fitting(bounds, &[&vote.label], font::CAPTION.middle(), color) > 0.0;
        let Some((icon, color)) = mark else { return };
        if is_labeled {
            let at = center + Point::new(0.75 * radius, 0.75 * radius);
            let mut pen = self.pen();
            pen.circle(at, 4.5, Style::fill(color));
            pen.glyph(icon, at, 9.0, Style::stroke(ColorToken::Sheet, 1.3));
        } else {
            self.pen().glyph(icon, center, 1.8 * radius, Style::stroke(color, 1.5));
        }
    }

    /// Draws a horizontal bar whose solid part is `filled` and whose dashed part is a further `pending`, both as
    /// fractions of the width.
    pub fn bar(&mut self, mut rect: Rect, filled: f64, pending: f64, tint: Tint) {
        let (width, corner) = (rect.width, 2.0);
        self.pen().rect(rect, corner, Style::fill(ColorToken::Sunk));
        let outline = Style::fill(tint.fill()).with_stroke(tint.stroke(), 1.0).dashed(3.0, 2.0);
        for (name, fraction, style) in [(0, filled, Style::fill(tint.stroke())), (1, pending, outline)] {
            if fraction > 0.0 {
                let mut part = self.part(name, 0, MarkRole::Extent);
                part.pen().rect(rect.take_left(width * fraction), corner, style);
            }
        }
    }

    /// Draws a ring of owners' ranges, `width` pixels thick. Ranges that are long enough are separated by gaps.
    pub fn hash_ring(&mut self, center: Point, radius: f64, width: f32, arcs: &[HashRingArc]) {
        let gap = 2.0 / (std::f64::consts::TAU * radius.max(1.0));
        for arc in arcs {
            let gap = if arc.sweep > 6.0 * gap && arc.sweep < 1.0 { gap } else { 0.0 };
            let style = Style::stroke(arc.tint.stroke(), width);
            let style = if arc.is_pending { style.dashed(6.0, 4.0) } else { style };
            // A range that changes is a new mark, which extends over the old one and so leaves no hole in the ring.
            let name = digest((arc.start.to_bits(), arc.sweep.to_bits(), style.stroke, arc.is_pending));
            let mut part = self.part(name, 0, MarkRole::Extent);
            part.pen().arc(center, radius, arc.start + gap / 2.0, arc.sweep - gap, style);
        }
    }
}

/// Returns the outline of an upright cylinder whose ends are ellipses of half-height `depth`.
pub(super) fn cylinder(rect: Rect, depth: f64) -> Vec<Segment> {
    let (left, right, top, bottom) = (rect.x, rect.right(), rect.y + depth, rect.bottom() - depth);
    // A cubic with control points at 4/3 of the depth approximates half an ellipse.
    let half_ellipse = |from_x: f64, to_x: f64, y: f64, direction: f64| {
        let control_y = y + direction * depth * 4.0 / 3.0;
        Segment::Cubic(Point::new(from_x, control_y), Point::new(to_x, control_y), Point::new(to_x, y))
    };
    vec![
        Segment::Move(Point::new(left, top)),
        half_ellipse(left, right, top, -1.0),
        Segment::Line(Point::new(right, bottom)),
        half_ellipse(right, left, bottom, 1.0),
        Segment::Close,
        Segment::Move(Point::new(right, top)),
        half_ellipse(right, left, top, 1.0),
    ]
}
