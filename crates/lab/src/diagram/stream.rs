//! Streams of requests: the paths that they take, and the outcomes of the latest ones.

use faultscope_core::NodeId;
use faultscope_scene::{ColorToken, Icon, MarkRole, Point, Rect, Style};

use super::{Diagram, WidgetPainter};

/// The distance between two outcomes in a row, in pixels.
const OUTCOME_PITCH: f64 = 9.0;

/// Whether each of up to 32 recent requests succeeded.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub struct RecentOutcomes {
    /// One bit per request, set for a failure. The lowest is the newest.
    failures: u32,
    len: u32,
}

impl RecentOutcomes {
    /// Records the newest outcome.
    pub fn push(&mut self, is_ok: bool) {
        self.failures = self.failures << 1 | u32::from(!is_ok);
        self.len = (self.len + 1).min(u32::BITS);
    }
}

impl Diagram<'_> {
    /// Sets the path of the link and the messages between two nodes, as the control points of a cubic Bézier curve
    /// from `from` to `to`. The opposite direction shares it, unless that has its own.
    pub fn route(&mut self, from: NodeId, to: NodeId, mut points: [Point; 4]) {
        if from > to {
            points.reverse();
        }
        self.routes.push(((from, to), points));
    }

    /// Joins two nodes by a stream that is `width` pixels wide.
    pub fn stream(&mut self, from: NodeId, to: NodeId, width: f32, color: ColorToken) {
        self.styled_link(from, to, Style::stroke(color, width));
    }

    /// Draws a cross where the requests from `from` reach `to`, to show that they get no response.
    pub fn mark_unanswered(&mut self, from: NodeId, to: NodeId) {
        self.unanswered.push((from, to));
    }
}

impl WidgetPainter<'_> {
    /// Draws as many of the newest outcomes as fit, oldest first: a green bar for a success and a red cross for a
    /// failure. It needs 10 px of height.
    pub fn outcomes(&mut self, rect: Rect, outcomes: RecentOutcomes) {
        if rect.height < 10.0 {
            return;
        }
        let count = outcomes.len.min((rect.width / OUTCOME_PITCH) as u32);
        let mut row = self.part(0, 0, MarkRole::Exact);
        for index in 0..count {
            let at = Point::new(rect.x + OUTCOME_PITCH * (f64::from(index) + 0.5), rect.center().y);
            if outcomes.failures >> (count - 1 - index) & 1 == 0 {
                row.pen().rect(Rect::from_center(at, 5.0, 9.0), 1.5, Style::fill(ColorToken::Ok).faded(0.6));
            } else {
                row.pen().glyph(Icon::Cross, at, 15.0, Style::stroke(ColorToken::Danger, 2.0));
            }
        }
    }
}
