//! Places the messages in flight on their routes, and draws them with their tails, paths and captions.

use faultscope_lab::diagram::{Chip, Diagram, Tint};
use faultscope_lab::i18n::{Wording, fill};
use faultscope_lab::interaction::{Hotspot, Interaction};
use faultscope_lab::{Variant, node_name};
use faultscope_scene::{ColorToken, HitTarget, Icon, Identity, Layer, Point, Rect, Style};
use faultscope_sim::{Action, InFlightMessage, World};

use super::losses::{cross_place, draw_cross};
use super::selection::draw_selection;
use super::styled::{StyledMessage, role_of, route_of, shown_progress};
use crate::render::diagram::captions::{self, Caption};
use crate::render::diagram::course::{Course, QueuePosition};
use crate::render::diagram::partitions::PartitionShape;
use crate::render::diagram::tokens::Token;
use crate::render::diagram::{links, places};
use crate::strings;

/// The number of tails above which they become fainter, because they overlap.
const MAX_FULL_TAILS: f32 = 6.0;
/// The number of foreground messages above which they have no tails.
const MAX_TAILS: usize = 24;

/// A message in flight, in its place.
pub(super) struct Traveler<'a> {
    styled: &'a StyledMessage<'a>,
    /// The token, unless the message is a dot.
    pub(super) token: Option<Token<'a>>,
    course: Course,
    /// The fraction of its route that it has travelled.
    fraction: f64,
}

impl Traveler<'_> {
    /// Returns whether it has a tail, and may have a caption.
    const fn is_prominent(&self) -> bool {
        self.token.is_some() && !self.styled.message.waiting
    }

    pub(super) fn bounds(&self, view: Rect) -> Rect {
        let center = self.course.route.at(self.fraction);
        let (width, height) = self.styled.size(self.token.as_ref());
        match self.token {
            Some(_) => places::at(center, (width, height), view),
            None => Rect::from_center(center, width, height),
        }
    }

    fn caption(&self) -> Option<Caption<'_>> {
        let StyledMessage { message, style, .. } = self.styled;
        if !self.is_prominent() || !self.token.as_ref()?.needs_caption() {
            return None;
        }
        Some(Caption {
            message,
            label: &style.label,
            color: self.styled.look().tint.text(),
            sender: self.course.route.ends[0],
        })
    }
}

/// Returns whether two messages would hide each other for as long as both are in flight.
fn coincide(world: &World, one: &InFlightMessage, other: &InFlightMessage) -> bool {
    let share_link = one.from == other.from && one.to == other.to;
    let are_simultaneous = one.sent_us == other.sent_us && one.arrives_us == other.arrives_us;
    let are_stopped = (one.waiting && other.waiting) || (one.held && other.held);
    share_link && (world.is_manual() || are_simultaneous || are_stopped)
}

/// Places the messages, which are sorted by id, on their routes. One that was already at or beyond the
/// border of a partition when that began, and will be dropped, is drawn as a cross instead.
pub(super) fn place<'a>(
    diagram: &mut Diagram<'_>,
    messages: &'a [StyledMessage<'a>],
    barriers: &[PartitionShape],
) -> Vec<Traveler<'a>> {
    let world = diagram.source.world;
    let mut travelers = Vec::new();
    for (index, styled) in messages.iter().enumerate() {
        let message = styled.message;
        let count = |others: &[StyledMessage<'_>]| {
            others.iter().filter(|other| coincide(world, message, other.message)).count()
        };
        let queue = QueuePosition { ahead: count(&messages[..index]), behind: count(&messages[index + 1..]) };
        let token = styled.token();
        let size = styled.size(token.as_ref());
        let Some(route) = route_of(diagram, message, size) else { continue };
        let course = Course::new(message, route, size, queue, barriers);
        if let Some(fraction) = course.fraction(shown_progress(message, diagram.now_us())) {
            travelers.push(Traveler { styled, token, course, fraction });
        } else if let Some(crossing) = course.crossing() {
            draw_cross(diagram, message, cross_place(diagram, &route, crossing), 1.0);
        }
    }
    travelers
}

/// Draws the messages from the bottom up: tails and paths, dots, captions, and tokens.
pub(super) fn draw_travelers(diagram: &mut Diagram<'_>, variant: &dyn Variant, travelers: &[Traveler<'_>]) {
    let view = diagram.scene.viewport();
    let prominent: Vec<&Traveler<'_>> = travelers.iter().filter(|traveler| traveler.is_prominent()).collect();
    if prominent.len() <= MAX_TAILS {
        let opacity = (MAX_FULL_TAILS / prominent.len() as f32).clamp(0.4, 1.0);
        for traveler in prominent {
            draw_path(diagram, traveler, opacity);
        }
    }
    // Dots are painted first, so that none covers a text.
    for traveler in travelers.iter().filter(|traveler| traveler.token.is_none()) {
        draw_dot(diagram, traveler.styled, traveler.bounds(view).center());
    }
    let captions: Vec<Caption<'_>> = travelers.iter().filter_map(Traveler::caption).collect();
    captions::draw(diagram, &captions);
    for traveler in travelers {
        draw_token_and_controls(diagram, variant, traveler);
    }
}

/// Draws a message's token, if it has one, and what shows that it is held or selected or can be tapped.
fn draw_token_and_controls(diagram: &mut Diagram<'_>, variant: &dyn Variant, traveler: &Traveler<'_>) {
    let view = diagram.scene.viewport();
    let StyledMessage { message, style, .. } = traveler.styled;
    let bounds = traveler.bounds(view);
    let mut pen = diagram.scene.pen(Layer::Labels, HitTarget::Message(message.id));
    if let Some(token) = &traveler.token {
        token.paint(&mut pen, bounds, traveler.styled.look(), role_of(message));
    }
    if message.held {
        let icon = Rect::from_center(bounds.at(0.5, 0.0) - Point::new(0.0, 8.0), 14.0, 14.0);
        let stroke = Style::stroke(ColorToken::Warn, 1.5);
        pen.identify(Identity::EXACT).glyph(Icon::Frozen, icon.moved_into(view).center(), 12.0, stroke);
    }
    draw_selection(diagram, message, bounds);
    if diagram.holds_messages_on_tap && !message.waiting && (message.held || !style.is_background) {
        add_hold_hotspot(diagram, variant, message, bounds);
    }
}

/// Draws the tail of a message, and the dotted path to where it will end.
fn draw_path(diagram: &mut Diagram<'_>, traveler: &Traveler<'_>, opacity: f32) {
    let Traveler { styled, course, fraction, .. } = traveler;
    let is_altered = links::is_altered(diagram.source.world, styled.message.from, styled.message.to);
    let color = if is_altered { ColorToken::Warn } else { ColorToken::Dot };
    let dotted = Style::stroke(color, 1.4).dashed(0.5, 5.5).rounded().faded(opacity);
    let mut pen = diagram.scene.pen(Layer::Messages, HitTarget::Message(styled.message.id));
    course.route.draw(&mut pen, *fraction..course.crossing().unwrap_or(1.0), dotted);
    course.route.draw_tail(&mut pen, fraction.max(0.0), styled.look().tail().faded(opacity));
}

/// Lets a tap on a message hold it, or release it if it is held.
fn add_hold_hotspot(
    diagram: &mut Diagram<'_>,
    variant: &dyn Variant,
    message: &InFlightMessage,
    bounds: Rect,
) {
    let (text, action) = if message.held {
        (strings::HOTSPOT_RELEASE, Action::Release(message.message_id()))
    } else {
        (strings::HOTSPOT_HOLD, Action::Hold(message.message_id()))
    };
    let name = |id| node_name(variant, diagram.source.world, id, diagram.lang());
    let wording = Wording { world: Some(diagram.source.world), ..diagram.wording() };
    let number = message.id;
    let content = variant.describe_message(&message.body, false, wording);
    let label =
        fill!(text, wording, from = name(message.from), to = name(message.to); number, message = content);
    let hotspot = Hotspot::new(label, Interaction::Act(vec![action])).keeping_selection();
    diagram.hotspot(None, bounds.inflated(7.0).moved_into(diagram.scene.viewport()), hotspot);
}

fn draw_dot(diagram: &mut Diagram<'_>, styled: &StyledMessage<'_>, at: Point) {
    let mut look = styled.look();
    if styled.is_faint {
        look.is_reply = false;
    }
    let is_grey = styled.is_small_dot() && look.tint == Tint::Neutral;
    let body = look.body(if is_grey { ColorToken::Dot } else { look.color() });
    let datum = styled.style.payload.as_ref().map_or(0, Chip::digest);
    let mut pen = diagram.scene.pen(Layer::Labels, HitTarget::Message(styled.message.id));
    pen.identify(Identity { name: 0, datum, role: role_of(styled.message) });
    pen.circle(at, styled.dot_radius(), if styled.is_faint { body.dimmed() } else { body });
}
