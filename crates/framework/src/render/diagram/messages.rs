//! Draws messages in flight, as dots with a tail behind them and a dotted path ahead. Requests are solid and replies
//! hollow. Some are [labelled](super::labels), and so is the one that the user points at. A lost message ends in a
//! cross that fades out, and is named if playback is paused at its loss.
//!
//! In a beat, all this applies only to the lit types. Other messages are faint dots, which are not drawn before they
//! have left their senders.

use std::borrow::Cow;

use faultscope_core::collections::{sort, sort_by_key};
use faultscope_lab::Variant;
use faultscope_lab::appearance::FigurePhase;
use faultscope_lab::diagram::{Chip, Diagram, MessageStyle, Tint, font};
use faultscope_lab::i18n::{Wording, fill};
use faultscope_lab::interaction::{Hotspot, Interaction};
use faultscope_lab::node_name;
use faultscope_scene::{
    ColorToken, HitTarget, Icon, Identity, Layer, MarkRole, Pen, Point, Rect, Shape, Style, digest,
};
use faultscope_sim::{Action, DeliveryOutcome, DroppedMessage, InFlightMessage, Node, Status, World};

use super::labels::{self, Candidate, Label, MAX_UNCROWDED};
use super::partitions::PartitionShape;
use super::pills::{ALL_FORMS, Flight, Look, Pill};
use super::route::Route;
use super::{links, names, places};
use crate::run::focus::Focus;
use crate::strings;

/// The fade-out time of a lost message, in microseconds of virtual time.
const FADE_US: u64 = 20_000;
/// The opacity of the cross of a lost message that a beat does not light.
const UNLIT_CROSS_OPACITY: f32 = 0.4;
/// The number of tails above which they become fainter, because they overlap.
const MAX_FULL_TAILS: f32 = 6.0;
/// The in-flight count above which messages are plain dots, batched by style.
const MAX_STYLED_MESSAGES: usize = 200;
/// The maximum number of queued messages drawn apart. Further ones overlap the last.
const MAX_VISIBLE_QUEUE: usize = 6;

/// A message in flight, and how it is drawn.
struct Traveler<'a> {
    /// Its position among the messages in flight, which tells a duplicate from its original.
    index: usize,
    message: &'a InFlightMessage,
    style: MessageStyle,
    route: Route,
    /// The fraction of its route that it has travelled.
    progress: f64,
    /// Whether it is outside the focus of a beat.
    is_faint: bool,
}

/// The label of a message in one frame.
struct PlacedLabel {
    /// The [`Traveler::index`] of the message.
    index: usize,
    /// The style, without any text that is not to be shown.
    style: MessageStyle,
    flight: Flight,
    /// The fraction of the route at which the message is drawn.
    progress: f64,
    bounds: Rect,
}

impl Traveler<'_> {
    /// Returns whether it has a tail and may have a label.
    const fn is_prominent(&self) -> bool {
        !(self.is_faint || self.style.is_background || self.message.waiting)
    }

    fn look(&self) -> Look {
        Look::of(&self.style, self.message.body.is_reply())
    }

    fn candidate(&self, focus: &Focus, has_room: bool) -> Candidate {
        let InFlightMessage { id, from, to, ordinal, sent_us, arrives_us, .. } = *self.message;
        let is_lost = self.message.outcome != DeliveryOutcome::Arrive;
        Candidate {
            index: self.index,
            id,
            from,
            to,
            ordinal,
            sent_us,
            ends_us: if is_lost { sent_us.midpoint(arrives_us) } else { arrives_us },
            kind: digest(self.message.body.name()),
            label: digest(&self.style.label),
            payload: self.style.payload.as_ref().map(|chip| digest((&chip.label, chip.tint.stroke()))),
            is_reply: self.message.body.is_reply(),
            is_held: self.message.held,
            has_room,
            is_named: focus.watches(self.message.body.name()),
        }
    }
}

pub(super) fn draw(
    diagram: &mut Diagram<'_>,
    variant: &dyn Variant,
    focus: &Focus,
    world: &World,
    barriers: &[PartitionShape],
) {
    let (wording, now_us) = (diagram.wording(), diagram.now_us());
    let fit_names = diagram.source.fit_names;
    let style_of = |message: &InFlightMessage| {
        names::in_message(focus.message_style(variant, world, message, wording), fit_names)
    };
    let is_hidden = |message: &InFlightMessage| {
        focus.hidden_nodes.iter().any(|id| [message.from, message.to].contains(id))
    };
    for (from, to) in std::mem::take(&mut diagram.unanswered) {
        // Requests across a partition end at its line, which needs no further mark.
        let is_shown = !world.is_partitioned(from, to) && !focus.hidden_nodes.contains(&to);
        let Some(route) = Route::between(diagram, from, to).filter(|_| is_shown) else { continue };
        let at = Rect::from_center(route.at(1.0), 18.0, 18.0).moved_into(diagram.scene.viewport()).center();
        paint_cross(&mut diagram.scene.pen(Layer::Labels, HitTarget::None), at, 1.0);
    }
    // Losses fade in virtual time, which stops with a figure. It cannot wait for the last, because retries may never end.
    let shows_losses = diagram.options.figure != Some(FigurePhase::AtRest);
    let mut latest_loss = None;
    for lost in world.recently_dropped().filter(|lost| now_us < lost.lost_us.saturating_add(FADE_US)) {
        if !shows_losses || is_hidden(&lost.message) {
            continue;
        }
        let style = (!is_unlit(focus, &lost.message)).then(|| style_of(&lost.message));
        let cross = draw_lost(diagram, lost, style.as_ref(), barriers);
        if lost.lost_us == now_us && diagram.options.is_paused {
            latest_loss =
                style.zip(cross).map(|(style, cross)| (&lost.message, style, cross)).or(latest_loss);
        }
    }
    let current = Vec::from_iter(world.messages_in_flight().map(|message| as_of(world, message, now_us)));
    let mut in_flight: Vec<&InFlightMessage> = current.iter().map(AsRef::as_ref).collect();
    in_flight.retain(|message| !is_hidden(message) && !focus.withholds(world, message, now_us));
    in_flight.retain(|message| shows_losses || message.held || message.outcome == DeliveryOutcome::Arrive);
    let pointed = [diagram.options.selected_message, diagram.options.hovered_message];
    let pointed =
        Vec::from_iter(in_flight.iter().copied().filter(|message| pointed.contains(&Some(message.id))));
    if in_flight.len() > MAX_STYLED_MESSAGES {
        draw_batched(diagram, focus, &in_flight, barriers);
    } else {
        sort_by_key(&mut in_flight, |message| message.id);
        let travelers = travelers(diagram, focus, &in_flight, &style_of, barriers);
        draw_travelers(diagram, variant, focus, &travelers);
    }
    // These labels come last, so that pointing and pausing move no other.
    for message in pointed {
        label_pointed(diagram, message, &style_of(message));
    }
    if let Some((message, style, cross)) = latest_loss {
        label_lost(diagram, name_of(message, &style), cross);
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
fn name_of<'a>(message: &'a InFlightMessage, style: &'a MessageStyle) -> &'a str {
    if style.label.is_empty() { message.body.name() } else { &style.label }
}

/// Places the messages, which are sorted by id, on their routes.
fn travelers<'a>(
    diagram: &Diagram<'_>,
    focus: &Focus,
    in_flight: &[&'a InFlightMessage],
    style_of: &dyn Fn(&InFlightMessage) -> MessageStyle,
    barriers: &[PartitionShape],
) -> Vec<Traveler<'a>> {
    let mut travelers = Vec::new();
    for (index, &message) in in_flight.iter().enumerate() {
        let Some(route) = Route::of_message(diagram, message) else { continue };
        let mut progress = progress(diagram, message, &route, barriers);
        if message.waiting {
            let is_ahead = |other: &&&InFlightMessage| {
                other.waiting && (other.from, other.to) == (message.from, message.to)
            };
            let ahead = in_flight[..index].iter().filter(is_ahead).count().min(MAX_VISIBLE_QUEUE);
            progress =
                (progress - (6.0 + 13.0 * ahead as f64) / route.span().max(1.0)).max(progress.min(0.3));
        }
        let style = style_of(message);
        let is_faint = is_unlit(focus, message) || (focus.dims() && style.is_background);
        travelers.push(Traveler { index, message, style, route, progress, is_faint });
    }
    travelers
}

fn draw_travelers(
    diagram: &mut Diagram<'_>,
    variant: &dyn Variant,
    focus: &Focus,
    travelers: &[Traveler<'_>],
) {
    let prominent = Vec::from_iter(travelers.iter().filter(|traveler| traveler.is_prominent()));
    let labels = place_labels(diagram, focus, &prominent);
    let opacity = (MAX_FULL_TAILS / prominent.len() as f32).clamp(0.4, 1.0);
    let label_of = |traveler: &Traveler<'_>| labels.iter().position(|label| label.index == traveler.index);
    for traveler in travelers {
        let (message, label) = (traveler.message, label_of(traveler).map(|index| &labels[index]));
        let progress = label.map_or(traveler.progress, |label| label.progress);
        let (target, at) = (HitTarget::Message(message.id), traveler.route.at(progress));
        if traveler.is_prominent() && (prominent.len() <= MAX_UNCROWDED || label.is_some()) {
            let is_altered = links::is_altered(diagram.source.world, message.from, message.to);
            let color = if is_altered { ColorToken::Warn } else { ColorToken::Dot };
            let mut pen = diagram.scene.pen(Layer::Messages, target);
            traveler.route.draw(
                &mut pen,
                progress..1.0,
                Style::stroke(color, 1.4).dashed(0.5, 5.5).rounded().faded(opacity),
            );
            traveler.route.draw_tail(&mut pen, progress, traveler.look().tail().faded(opacity));
        }
        let bounds = match label {
            Some(label) if !label.flight.has_callout() => label.bounds,
            Some(label) => {
                draw_callout_line(&mut diagram.scene.pen(Layer::Labels, target), label.bounds, at);
                draw_dot(diagram, traveler, at)
            }
            None => draw_dot(diagram, traveler, at),
        };
        if message.held {
            let at = Rect::from_center(bounds.at(0.5, 0.0) - Point::new(0.0, 8.0), 14.0, 14.0);
            let at = at.moved_into(diagram.scene.viewport()).center();
            let style = Style::stroke(ColorToken::Warn, 1.5);
            diagram.scene.pen(Layer::Labels, target).glyph(Icon::Frozen, at, 12.0, style);
        }
        draw_selection(diagram, message, bounds);
        if diagram.holds_messages_on_tap
            && !message.waiting
            && (message.held || !traveler.style.is_background)
        {
            add_hold_hotspot(diagram, variant, message, bounds);
        }
    }
    // Pills are painted last, so that no dot covers their text.
    for traveler in prominent {
        let Some(label) = label_of(traveler).map(|index| &labels[index]) else { continue };
        // A payload continues into its recipient from the dot, not from the callout.
        let role = if label.flight.has_callout() { MarkRole::Exact } else { role_of(traveler.message) };
        if let Some(pill) = label.flight.pill(&label.style) {
            let mut pen = diagram.scene.pen(Layer::Labels, HitTarget::Message(traveler.message.id));
            pill.paint(&mut pen, label.bounds, traveler.look(), role);
        }
    }
}

/// Chooses which of the `prominent` messages are labelled, and sets space aside for their labels.
fn place_labels(diagram: &mut Diagram<'_>, focus: &Focus, prominent: &[&Traveler<'_>]) -> Vec<PlacedLabel> {
    let (view, obstacles) =
        (diagram.scene.viewport(), Vec::from_iter(diagram.occupied.iter().map(|it| it.0)));
    let has_room = |traveler: &Traveler<'_>| {
        (2..=MAX_UNCROWDED).contains(&prominent.len())
            && Flight::plan(view, &obstacles, traveler.route, &traveler.style, 1)
                .is_some_and(|it| it.has_room())
    };
    let candidates =
        Vec::from_iter(prominent.iter().map(|traveler| traveler.candidate(focus, has_room(traveler))));
    let mut placed = Vec::new();
    for Label { index, is_payload_only, is_required } in labels::choose(&candidates, focus.lights_anything())
    {
        let Some(traveler) = prominent.iter().find(|traveler| traveler.index == index) else { continue };
        let (message, route, mut style) = (traveler.message, traveler.route, traveler.style.clone());
        let is_named = is_required && focus.watches(message.body.name());
        if is_payload_only || style.is_broadcast && !is_named && !diagram.is_wide() {
            style.label.clear();
        } else if let Some(short) = style.short_label.filter(|_| !is_named && !diagram.is_wide()) {
            short.clone_into(&mut style.label);
        }
        let plan = |forms| {
            Flight::plan(view, &obstacles, route, &style, forms).or_else(|| {
                is_required.then(|| Flight::with_callout(diagram, &obstacles, route, &style, forms))?
            })
        };
        // A type that the text names keeps its label, even if that has to stand beside the route.
        let keeps_form = is_named || style.is_broadcast;
        let Some(flight) = keeps_form.then(|| plan(1)).flatten().or_else(|| plan(ALL_FORMS)) else {
            continue;
        };
        let progress = flight.progress(traveler.progress, message.outcome == DeliveryOutcome::Partitioned);
        if let Some(bounds) = flight.place(diagram, &style, progress) {
            diagram.occupied.push((bounds, None));
            placed.push(PlacedLabel { index, style, flight, progress, bounds });
        }
    }
    placed
}

fn add_hold_hotspot(
    diagram: &mut Diagram<'_>,
    variant: &dyn Variant,
    message: &InFlightMessage,
    bounds: Rect,
) {
    let (text, action) = match message.held {
        true => (strings::HOTSPOT_RELEASE, Action::Release(message.message_id())),
        false => (strings::HOTSPOT_HOLD, Action::Hold(message.message_id())),
    };
    let name = |id| node_name(variant, diagram.source.world, id, diagram.lang());
    let wording = Wording { world: Some(diagram.source.world), ..diagram.wording() };
    let (number, content) = (message.id, variant.describe_message(&message.body, false, wording));
    let label =
        fill!(text, wording, from = name(message.from), to = name(message.to); number, message = content);
    let hotspot = Hotspot::new(label, Interaction::Act(vec![action])).keeping_selection();
    diagram.hotspot(None, bounds.inflated(7.0).moved_into(diagram.scene.viewport()), hotspot);
}

fn role_of(message: &InFlightMessage) -> MarkRole {
    MarkRole::Message(message.from.code(), message.to.code())
}

/// Draws a message as a dot, and returns its bounds.
fn draw_dot(diagram: &mut Diagram<'_>, traveler: &Traveler<'_>, at: Point) -> Rect {
    let (style, mut look) = (&traveler.style, traveler.look());
    let is_small = style.is_background && (style.payload.is_none() || look.is_reply);
    let radius = match traveler.is_faint {
        _ if is_small => 3.0,
        true => 4.5,
        false => 6.0,
    };
    look.is_reply &= !traveler.is_faint;
    let color = if is_small && look.tint == Tint::Neutral { ColorToken::Dot } else { look.color() };
    let body = look.body(color);
    let datum = style.payload.as_ref().map_or(0, Chip::digest);
    let mut pen = diagram.scene.pen(Layer::Labels, HitTarget::Message(traveler.message.id));
    pen.identify(Identity { name: 0, datum, role: role_of(traveler.message) });
    pen.circle(at, radius, if traveler.is_faint { body.dimmed() } else { body });
    Rect::from_center(at, 2.0 * radius, 2.0 * radius)
}

/// Draws the line from a `callout` to the edge of the dot that it names.
fn draw_callout_line(pen: &mut Pen<'_>, callout: Rect, dot: Point) {
    let nearest = Rect::from_center(dot, 0.0, 0.0).moved_into(callout.inset(8.0, 8.0)).center();
    pen.line(nearest, dot.towards(nearest, 6.0), Style::stroke(ColorToken::InkSoft, 1.0).faded(0.6));
}

/// Names a selected or hovered message beside its body, unless it is already labelled.
fn label_pointed(diagram: &mut Diagram<'_>, message: &InFlightMessage, style: &MessageStyle) {
    let (target, label) = (HitTarget::Message(message.id), name_of(message, style));
    let shows = |content: &str| {
        let mut marks = diagram.scene.layer(Layer::Labels).iter().filter(|mark| mark.hit_target == target);
        marks.any(|mark| matches!(&mark.shape, Shape::Text(text) if text.content == content))
    };
    let Some(body) = diagram.scene.body_of(target).filter(|_| !shows(label)) else { return };
    let payload = style.payload.as_ref().filter(|chip| !chip.label.is_empty() && !shows(&chip.label));
    let pill = Pill { label, payload };
    let Some(bounds) = claim_place_beside(diagram, body, pill.size(), 200) else { return };
    let mut pen = diagram.scene.pen(Layer::Labels, target);
    draw_callout_line(
        &mut pen,
        bounds,
        Rect::from_center(bounds.center(), 0.0, 0.0).moved_into(body.inflated(-5.0)).center(),
    );
    pill.paint(&mut pen, bounds, Look::of(style, message.body.is_reply()), MarkRole::Exact);
}

/// Sets space aside for a label within `reach` pixels of `subject`. It covers no text and, if that is possible right
/// beside the subject, no node.
fn claim_place_beside(
    diagram: &mut Diagram<'_>,
    subject: Rect,
    size: (f64, f64),
    reach: u16,
) -> Option<Rect> {
    let around = |reach| {
        places::around(subject, size, diagram.scene.viewport(), 0.0, 4..reach)
            .filter(move |place| !place.intersects(subject))
    };
    let place = around(16).find(|place| diagram.is_free(*place));
    let place = place.or_else(|| around(reach).find(|place| diagram.is_uncovered(*place)))?;
    diagram.occupied.push((place, None));
    Some(place)
}

/// Returns the fraction of its route that a message has travelled.
fn progress(
    diagram: &Diagram<'_>,
    message: &InFlightMessage,
    route: &Route,
    barriers: &[PartitionShape],
) -> f64 {
    let total_us = message.arrives_us.saturating_sub(message.sent_us).max(1);
    let elapsed = diagram.now_us().saturating_sub(message.sent_us).min(total_us) as f64 / total_us as f64;
    stop_at_barrier(if message.held { elapsed.min(0.5) } else { elapsed }, message, route, barriers)
}

/// Rescales progress so that a message that a partition drops halfway through its flight stops at the barrier.
/// One that was already on its way continues from where it was, and never goes back.
fn stop_at_barrier(
    progress: f64,
    message: &InFlightMessage,
    route: &Route,
    barriers: &[PartitionShape],
) -> f64 {
    if message.outcome != DeliveryOutcome::Partitioned {
        return progress;
    }
    let barrier = barriers.iter().find(|barrier| barrier.blocks(message.from, message.to));
    let (since_us, crossing) =
        barrier.map_or((0, 0.5), |barrier| (barrier.since_us(), barrier.crossing(route)));
    let total_us = message.arrives_us.saturating_sub(message.sent_us).max(1);
    let at_cut = since_us.saturating_sub(message.sent_us) as f64 / total_us as f64;
    if at_cut >= crossing.min(0.5) {
        return at_cut.min(1.0);
    }
    at_cut + (crossing - at_cut) * ((progress - at_cut) / (0.5 - at_cut)).clamp(0.0, 1.0)
}

fn draw_selection(diagram: &mut Diagram<'_>, message: &InFlightMessage, bounds: Rect) {
    if diagram.options.selected_message == Some(message.id) {
        let (ring, style) = (bounds.inflated(4.0), Style::stroke(ColorToken::Accent, 2.0));
        diagram.scene.pen(Layer::Selection, HitTarget::Message(message.id)).rect(
            ring,
            ring.height / 2.0,
            style,
        );
    }
}

/// Draws many messages as small dots, requests first, so that a painter can batch them.
fn draw_batched(
    diagram: &mut Diagram<'_>,
    focus: &Focus,
    in_flight: &[&InFlightMessage],
    barriers: &[PartitionShape],
) {
    let mut order: Vec<(bool, usize)> =
        in_flight.iter().map(|message| message.body.is_reply()).zip(0..).collect();
    sort(&mut order);
    for (is_reply, index) in order {
        let message = in_flight[index];
        let Some(route) = Route::of_message(diagram, message) else { continue };
        let at = route.at(progress(diagram, message, &route, barriers));
        let color = match is_reply {
            _ if is_unlit(focus, message) => ColorToken::Rule,
            true => ColorToken::Dot,
            false => ColorToken::InkSoft,
        };
        diagram.scene.pen(Layer::Labels, HitTarget::Message(message.id)).circle(at, 2.0, Style::fill(color));
        draw_selection(diagram, message, Rect::from_center(at, 8.0, 8.0));
    }
}

/// Draws the fading cross of a lost message, and its tail if it is lit and so has a `style`. Returns the position of
/// the cross.
fn draw_lost(
    diagram: &mut Diagram<'_>,
    lost: &DroppedMessage,
    style: Option<&MessageStyle>,
    barriers: &[PartitionShape],
) -> Option<Point> {
    let route = Route::of_message(diagram, &lost.message)?;
    let mut opacity = 1.0 - diagram.now_us().saturating_sub(lost.lost_us) as f32 / FADE_US as f32;
    let progress =
        stop_at_barrier(f64::from(lost.progress_permille) / 1000.0, &lost.message, &route, barriers);
    match style {
        Some(style) => {
            let tail = Look::of(style, false).tail().faded(opacity);
            let mut pen = diagram.scene.pen(Layer::Messages, HitTarget::None);
            route.draw_tail(pen.identify(Identity::EXACT), progress, tail);
        }
        None => opacity *= UNLIT_CROSS_OPACITY,
    }
    let at = Rect::from_center(route.at(progress), 18.0, 18.0).moved_into(diagram.scene.viewport()).center();
    paint_cross(diagram.scene.pen(Layer::Labels, HitTarget::None).identify(Identity::EXACT), at, opacity);
    Some(at)
}

/// Names a lost message beside its `cross`. Draws nothing if it would cover a text.
fn label_lost(diagram: &mut Diagram<'_>, name: &str, cross: Point) {
    let text = strings::LOST_MESSAGE.fill(diagram.lang(), &[("message", name)]);
    let font = font::CAPTION.bold().middle();
    let (cross, size) = (Rect::from_center(cross, 14.0, 14.0), (font.width_of(&text) + 8.0, 16.0));
    let Some(bounds) = claim_place_beside(diagram, cross, size, 32) else { return };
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
