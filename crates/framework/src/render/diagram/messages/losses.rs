//! Draws the red crosses at which messages were lost, and names a message if playback is paused at its loss.

use faultscope_lab::diagram::{Diagram, font};
use faultscope_scene::{ColorToken, HitTarget, Icon, Identity, Layer, Pen, Point, Rect, Style};
use faultscope_sim::{DroppedMessage, InFlightMessage, World};

use super::styled::{StyledMessage, route_of};
use crate::render::diagram::course::{Course, QueuePosition};
use crate::render::diagram::motion::dropped_marker;
use crate::render::diagram::partitions::PartitionShape;
use crate::render::diagram::places;
use crate::render::diagram::route::Route;
use crate::run::focus::Focus;
use crate::strings;

/// The fade-out time of a lost message, in microseconds of virtual time.
pub(super) const FADE_US: u64 = 20_000;
/// The opacity of the cross of a lost message that a lesson does not light.
const UNLIT_CROSS_OPACITY: f32 = 0.4;

/// Draws a cross at the recipient of each request that the lab has marked as unanswered.
pub(super) fn draw_unanswered(diagram: &mut Diagram<'_>, focus: &Focus, world: &World) {
    for (from, to) in std::mem::take(&mut diagram.unanswered) {
        // Requests across a partition end at its line, which needs no further mark.
        if world.is_partitioned(from, to) || focus.hidden_nodes.contains(&to) {
            continue;
        }
        let Some(route) = Route::between(diagram, from, to) else { continue };
        let at = cross_place(diagram, &route, 1.0);
        paint_cross(&mut diagram.scene.pen(Layer::Labels, HitTarget::None), at, 1.0);
    }
}

/// Draws the fading cross of a lost message where its token ended, and its tail if it `is_lit`. Returns the position of
/// the cross.
pub(super) fn draw_lost(
    diagram: &mut Diagram<'_>,
    lost: &DroppedMessage,
    styled: &StyledMessage<'_>,
    is_lit: bool,
    barriers: &[PartitionShape],
) -> Option<Point> {
    let size = styled.size(styled.token().as_ref());
    let route = route_of(diagram, &lost.message, size)?;
    let course = Course::new(&lost.message, route, size, QueuePosition::default(), barriers);
    let fraction =
        course.crossing().or_else(|| course.fraction(f64::from(lost.progress_permille) / 1000.0))?;
    let mut opacity = 1.0 - diagram.now_us().saturating_sub(lost.lost_us) as f32 / FADE_US as f32;
    if is_lit {
        let mut pen = diagram.scene.pen(Layer::Messages, HitTarget::None);
        route.draw_tail(pen.identify(Identity::EXACT), fraction, styled.look().tail().faded(opacity));
    } else {
        opacity *= UNLIT_CROSS_OPACITY;
    }
    let at = cross_place(diagram, &route, fraction);
    draw_cross(diagram, &lost.message, at, opacity);
    Some(at)
}

/// Returns the point at a fraction of a route, moved so that a cross there is in view.
pub(super) fn cross_place(diagram: &Diagram<'_>, route: &Route, fraction: f64) -> Point {
    Rect::from_center(route.at(fraction), 18.0, 18.0).moved_into(diagram.scene.viewport()).center()
}

pub(super) fn draw_cross(diagram: &mut Diagram<'_>, message: &InFlightMessage, at: Point, opacity: f32) {
    let mut pen = diagram.scene.pen(Layer::Labels, HitTarget::None);
    paint_cross(pen.identify(dropped_marker(HitTarget::Message(message.id))), at, opacity);
}

/// Names a lost message beside its `cross`. The label covers no text and, if that is possible right beside the cross,
/// no node. Without such a place, nothing is drawn.
pub(super) fn label_lost(diagram: &mut Diagram<'_>, name: &str, cross: Point) {
    let text = strings::LOST_MESSAGE.fill(diagram.lang(), &[("message", name)]);
    let font = font::CAPTION.bold().middle();
    let cross = Rect::from_center(cross, 14.0, 14.0);
    let size = (font.width_of(&text) + 8.0, 16.0);
    let within = |distance| {
        places::around(cross, size, diagram.scene.viewport(), 0.0, 4..distance)
            .filter(move |place| !place.intersects(cross))
    };
    let clear = within(16).find(|place| diagram.is_free(*place));
    let Some(bounds) = clear.or_else(|| within(32).find(|place| diagram.is_uncovered(*place))) else {
        return;
    };
    let mut pen = diagram.scene.pen(Layer::Labels, HitTarget::None);
    let body = Style::fill(ColorToken::Sheet).with_stroke(ColorToken::Danger, 1.5);
    pen.identify(Identity::EXACT).rect(bounds, 3.0, body);
    pen.text(bounds.center() + Point::new(0.0, 3.8), text, font, Style::fill(ColorToken::Danger));
}

/// Draws the cross at which a message was lost.
pub(in crate::render::diagram) fn paint_cross(pen: &mut Pen<'_>, at: Point, opacity: f32) {
    let stroke = Style::stroke(ColorToken::Danger, 1.5).faded(opacity);
    pen.circle(at, 7.0, stroke.with_fill(ColorToken::Sheet)).glyph(Icon::Cross, at, 14.0, stroke);
}
