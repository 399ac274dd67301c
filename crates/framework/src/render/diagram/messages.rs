//! Draws each message in flight as one [token](super::tokens), with a tail behind it and a dotted path ahead. Requests
//! are solid and replies hollow, and routine traffic is a small dot. A lost message ends in a cross that fades out, and
//! is named if playback is paused at its loss.
//!
//! A token never leaves its [course](super::course), so it may pass over other things.
//!
//! In a beat, all this applies only to the lit types. Other messages are faint dots, which are not drawn before they
//! have left their senders. When the step has ended and the picture rests, no dot covers a text.

use std::borrow::Cow;

use faultscope_core::collections::sort_by_key;
use faultscope_lab::Variant;
use faultscope_lab::appearance::FigurePhase;
use faultscope_lab::diagram::{Chip, Diagram, MessageStyle, Tint, font};
use faultscope_lab::i18n::{Wording, fill};
use faultscope_lab::interaction::{Hotspot, Interaction};
use faultscope_lab::node_name;
use faultscope_scene::{ColorToken, HitTarget, Icon, Identity, Layer, MarkRole, Pen, Point, Rect, Style};
use faultscope_sim::{Action, DeliveryOutcome, DroppedMessage, InFlightMessage, Node, Status, World};

use super::captions::{self, Caption};
use super::course::{Course, QueuePosition, progress_at};
use super::motion::dropped_marker;
use super::partitions::PartitionShape;
use super::route::Route;
use super::tokens::{Look, Token};
use super::{links, names, places};
use crate::run::focus::Focus;
use crate::strings;

/// The fade-out time of a lost message, in microseconds of virtual time.
const FADE_US: u64 = 20_000;
/// The opacity of the cross of a lost message that a beat does not light.
const UNLIT_CROSS_OPACITY: f32 = 0.4;
/// The number of tails above which they become fainter, because they overlap.
const MAX_FULL_TAILS: f32 = 6.0;
/// The number of foreground messages above which they have no tails.
const MAX_TAILS: usize = 24;
/// The in-flight count above which the messages that a lesson has not lit remain dots after its step.
const MAX_RESTING_TOKENS: usize = 16;
/// The in-flight count above which messages are plain dots, batched by style.
const MAX_STYLED_MESSAGES: usize = 200;
/// The radius of such a dot.
const BATCHED_RADIUS_PX: f64 = 2.0;
/// The fraction of its flight at which a held message stops.
const HELD_PROGRESS: f64 = 0.5;
/// The length of the shortest route on which a token is seen to move, in pixels.
const MIN_ROUTE_PX: f64 = 56.0;

/// A message, and how it is drawn.
struct StyledMessage<'a> {
    message: &'a InFlightMessage,
    style: MessageStyle,
    /// Whether it is outside the focus of a beat.
    is_faint: bool,
}

/// A message in flight, in its place.
struct Traveler<'a> {
    styled: &'a StyledMessage<'a>,
    /// The token, unless the message is a dot.
    token: Option<Token<'a>>,
    course: Course,
    /// The fraction of its route that it has travelled.
    fraction: f64,
}

impl StyledMessage<'_> {
    fn look(&self) -> Look {
        Look::of(&self.style, self.message.body.is_reply())
    }

    /// Returns the token, unless the message is a dot.
    fn token(&self) -> Option<Token<'_>> {
        if self.is_faint || self.style.is_background { None } else { Some(Token::of(&self.style)) }
    }

    /// Returns whether a dot is of the smallest size. A request with a payload is larger, so that a stream shows each.
    fn is_small_dot(&self) -> bool {
        self.style.is_background && (self.style.payload.is_none() || self.message.body.is_reply())
    }

    fn dot_radius(&self) -> f64 {
        if self.is_small_dot() {
            3.0
        } else if self.is_faint {
            4.5
        } else {
            6.0
        }
    }

    /// Returns the width and height of `token`, or else of the dot, in pixels.
    fn size(&self, token: Option<&Token<'_>>) -> (f64, f64) {
        token.map_or((2.0 * self.dot_radius(), 2.0 * self.dot_radius()), Token::size)
    }
}

impl Traveler<'_> {
    /// Returns whether it has a tail, and may have a caption.
    const fn is_prominent(&self) -> bool {
        self.token.is_some() && !self.styled.message.waiting
    }

    fn bounds(&self, view: Rect) -> Rect {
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

pub(super) fn draw(
    diagram: &mut Diagram<'_>,
    variant: &dyn Variant,
    focus: &Focus,
    world: &World,
    barriers: &[PartitionShape],
) {
    let wording = diagram.wording();
    let now_us = diagram.now_us();
    let fit_names = diagram.source.fit_names;
    let style_of = |message: &InFlightMessage| {
        names::in_message(focus.message_style(variant, world, message, wording), fit_names)
    };
    let is_resting_crowd = focus.is_at_rest && world.messages_in_flight().nth(MAX_RESTING_TOKENS).is_some();
    let styled = |message| {
        let style = style_of(message);
        let is_faint = is_unlit(focus, message)
            || (focus.dims() && style.is_background)
            || (is_resting_crowd && !focus.lights(message.body.name()));
        StyledMessage { message, style, is_faint }
    };
    let is_hidden = |message: &InFlightMessage| {
        focus.hidden_nodes.iter().any(|id| [message.from, message.to].contains(id))
    };
    let current: Vec<_> = world.messages_in_flight().map(|message| as_of(world, message, now_us)).collect();
    draw_unanswered(diagram, focus, world);
    // Crosses fade in virtual time, so those in a figure that has stopped would stay for good. The figure cannot play on
    // until the last has faded, because retries may be lost without end.
    let shows_losses = diagram.options.figure != Some(FigurePhase::AtRest);
    let mut latest_loss = None;
    for lost in world.recently_dropped().filter(|lost| now_us < lost.lost_us.saturating_add(FADE_US)) {
        if !shows_losses || is_hidden(&lost.message) {
            continue;
        }
        let styled = styled(&lost.message);
        let is_lit = !is_unlit(focus, &lost.message);
        let Some(cross) = draw_lost(diagram, lost, &styled, is_lit, barriers) else { continue };
        if is_lit && lost.lost_us == now_us && diagram.options.is_paused {
            latest_loss = Some((styled, cross));
        }
    }
    let mut in_flight: Vec<&InFlightMessage> = current.iter().map(AsRef::as_ref).collect();
    in_flight.retain(|message| !is_hidden(message) && !focus.withholds(world, message, now_us));
    in_flight.retain(|message| shows_losses || message.held || message.outcome == DeliveryOutcome::Arrive);
    if in_flight.len() > MAX_STYLED_MESSAGES {
        draw_batched(diagram, focus, &in_flight, barriers);
    } else {
        sort_by_key(&mut in_flight, |message| message.id);
        let messages: Vec<StyledMessage<'_>> = in_flight.iter().map(|message| styled(message)).collect();
        let mut travelers = place(diagram, &messages, barriers);
        if focus.is_at_rest {
            let view = diagram.scene.viewport();
            travelers
                .retain(|traveler| traveler.token.is_some() || diagram.is_uncovered(traveler.bounds(view)));
        }
        draw_travelers(diagram, variant, &travelers);
    }
    // These labels come last, so that pointing and pausing move no caption.
    if let Some((styled, cross)) = latest_loss {
        label_lost(diagram, name_of(&styled), cross);
    }
    let pointed = [diagram.options.selected_message, diagram.options.hovered_message];
    for message in in_flight.into_iter().filter(|message| pointed.contains(&Some(message.id))) {
        label_pointed(diagram, &styled(message));
    }
}

/// Draws a cross at the recipient of each request that the lab has marked as unanswered.
fn draw_unanswered(diagram: &mut Diagram<'_>, focus: &Focus, world: &World) {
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

/// Marks a message as waiting if it has reached a frozen or slow node by `now_us`. That takes no step, so whether the world
/// knows it depends on how the cursor was reached.
fn as_of<'a>(world: &World, message: &'a InFlightMessage, now_us: u64) -> Cow<'a, InFlightMessage> {
    let defers = |node: &Node| node.status == Status::Paused || node.slow_processor_us().is_some();
    let has_arrived = message.arrives_us <= now_us && !message.held && !message.waiting && !world.is_manual();
    let mut current = Cow::Borrowed(message);
    if has_arrived && world.node(message.to).is_some_and(defers) && message.outcome == DeliveryOutcome::Arrive
    {
        current.to_mut().waiting = true;
    }
    current
}

fn is_unlit(focus: &Focus, message: &InFlightMessage) -> bool {
    focus.dims() && !focus.lights(message.body.name())
}

/// Returns a message's label or, if it has none, the name of its type.
fn name_of<'a>(StyledMessage { message, style, .. }: &'a StyledMessage<'_>) -> &'a str {
    if style.label.is_empty() { message.body.name() } else { &style.label }
}

/// Returns the fraction of its flight after which a message is drawn.
fn shown_progress(message: &InFlightMessage, now_us: u64) -> f64 {
    let progress = progress_at(message, now_us);
    if message.held { progress.min(HELD_PROGRESS) } else { progress }
}

/// Returns a route on which a token with this width and height has room to move, and stays in view.
fn route_of(diagram: &Diagram<'_>, message: &InFlightMessage, size: (f64, f64)) -> Option<Route> {
    let route = Route::of_message(diagram, message)?.at_least(MIN_ROUTE_PX);
    Some(route.within(places::centers(size, diagram.scene.viewport())))
}

/// Returns whether two messages would hide each other for as long as both are in flight.
fn coincide(world: &World, one: &InFlightMessage, other: &InFlightMessage) -> bool {
    let share_link = one.from == other.from && one.to == other.to;
    let are_simultaneous = one.sent_us == other.sent_us && one.arrives_us == other.arrives_us;
    let are_stopped = (one.waiting && other.waiting) || (one.held && other.held);
    share_link && (world.is_manual() || are_simultaneous || are_stopped)
}

/// Places the messages, which are sorted by id, on their routes. One that a partition has overtaken becomes a cross.
fn place<'a>(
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

fn draw_travelers(diagram: &mut Diagram<'_>, variant: &dyn Variant, travelers: &[Traveler<'_>]) {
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

fn role_of(message: &InFlightMessage) -> MarkRole {
    MarkRole::Message(message.from.code(), message.to.code())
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

/// Names a selected or hovered message just above its token, unless that already has the name.
fn label_pointed(diagram: &mut Diagram<'_>, styled: &StyledMessage<'_>) {
    let target = HitTarget::Message(styled.message.id);
    let Some(body) = diagram.scene.body_of(target) else { return };
    let token = styled.token();
    let is_drawn_in_full = token.is_some() && body.height > 2.0 * BATCHED_RADIUS_PX;
    if is_drawn_in_full && !styled.style.label.is_empty() && token.is_some_and(|it| !it.needs_caption()) {
        return;
    }
    let payload = if is_drawn_in_full {
        None
    } else {
        styled.style.payload.as_ref().filter(|chip| !chip.label.is_empty())
    };
    let label = Token::labeled(name_of(styled), payload);
    let view = diagram.scene.viewport();
    let size @ (_, height) = label.size();
    let offset = Point::new(0.0, body.height.midpoint(height) + 8.0);
    let above = places::at(body.center() - offset, size, view);
    let bounds = if above.intersects(body) { places::at(body.center() + offset, size, view) } else { above };
    label.paint(
        &mut diagram.scene.pen(Layer::Labels, target),
        bounds,
        styled.look(),
        role_of(styled.message),
    );
}

fn draw_selection(diagram: &mut Diagram<'_>, message: &InFlightMessage, bounds: Rect) {
    if diagram.options.selected_message == Some(message.id) {
        let ring = bounds.inflated(4.0);
        let mut pen = diagram.scene.pen(Layer::Selection, HitTarget::Message(message.id));
        pen.rect(ring, ring.height / 2.0, Style::stroke(ColorToken::Accent, 2.0));
    }
}

/// Draws many messages as small dots, requests first, so that a painter can batch them.
fn draw_batched(
    diagram: &mut Diagram<'_>,
    focus: &Focus,
    in_flight: &[&InFlightMessage],
    barriers: &[PartitionShape],
) {
    let requests = in_flight.iter().filter(|message| !message.body.is_reply());
    let replies = in_flight.iter().filter(|message| message.body.is_reply());
    for &message in requests.chain(replies) {
        let Some(route) = Route::of_message(diagram, message) else { continue };
        let progress = shown_progress(message, diagram.now_us());
        // Planning a course for each of thousands of dots would cost more than drawing them.
        let fraction = match message.outcome {
            DeliveryOutcome::Partitioned => {
                Course::new(message, route, (0.0, 0.0), QueuePosition::default(), barriers).fraction(progress)
            }
            _ => Some(progress),
        };
        let Some(at) = fraction.map(|fraction| route.at(fraction)) else { continue };
        let color = if is_unlit(focus, message) {
            ColorToken::Rule
        } else if message.body.is_reply() {
            ColorToken::Dot
        } else {
            ColorToken::InkSoft
        };
        let mut pen = diagram.scene.pen(Layer::Labels, HitTarget::Message(message.id));
        pen.circle(at, BATCHED_RADIUS_PX, Style::fill(color));
        draw_selection(diagram, message, Rect::from_center(at, 8.0, 8.0));
    }
}

/// Draws the fading cross of a lost message where its token ended, and its tail if it `is_lit`. Returns the position of
/// the cross.
fn draw_lost(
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
fn cross_place(diagram: &Diagram<'_>, route: &Route, fraction: f64) -> Point {
    Rect::from_center(route.at(fraction), 18.0, 18.0).moved_into(diagram.scene.viewport()).center()
}

fn draw_cross(diagram: &mut Diagram<'_>, message: &InFlightMessage, at: Point, opacity: f32) {
    let mut pen = diagram.scene.pen(Layer::Labels, HitTarget::None);
    paint_cross(pen.identify(dropped_marker(HitTarget::Message(message.id))), at, opacity);
}

/// Names a lost message beside its `cross`. The label covers no text and, if that is possible right beside the cross,
/// no node. Without such a place, nothing is drawn.
fn label_lost(diagram: &mut Diagram<'_>, name: &str, cross: Point) {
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
pub(super) fn paint_cross(pen: &mut Pen<'_>, at: Point, opacity: f32) {
    let stroke = Style::stroke(ColorToken::Danger, 1.5).faded(opacity);
    pen.circle(at, 7.0, stroke.with_fill(ColorToken::Sheet)).glyph(Icon::Cross, at, 14.0, stroke);
}
