//! Draws messages in flight: as pills with their payload while there are few, and otherwise as dots with one
//! pill for each type. Requests are filled and responses hollow. A lost message ends in a cross that fades out, and
//! is named if playback is paused at its loss.

use faultscope_core::collections::{sort, sort_by_key};
use faultscope_scene::{ColorToken, HitTarget, Icon, Identity, Layer, MarkRole, Pen, Point, Rect, Style};
use faultscope_sim::{Action, DeliveryOutcome, DroppedMessage, InFlightMessage, World};

use super::partitions::PartitionShape;
use super::pills::{ALL_FORMS, Flight, body_style};
use super::route::Route;
use crate::lab::Variant;
use crate::lab::diagram::{Chip, Diagram, MessageStyle, Tint, font};
use crate::lab::interaction::{Hotspot, Interaction};
use crate::run::focus::Focus;
use crate::run::session::node_name;
use crate::strings;

/// The fade-out time of a lost message, in microseconds of virtual time.
const FADE_US: u64 = 20_000;
/// The directions from its cross in which the label of a lost message may stand, the preferred one last.
const LABEL_SIDES: [(i8, i8); 8] = [(-1, 1), (-1, -1), (1, 1), (1, -1), (0, 1), (0, -1), (-1, 0), (1, 0)];
/// The largest number of messages drawn as pills, unless there are more types.
const MAX_PILLS: usize = 8;
/// The in-flight count above which messages have no trails.
const MAX_TRAILS: usize = 24;
/// The in-flight count above which messages are plain dots, batched by style.
const MAX_STYLED_MESSAGES: usize = 200;
/// The maximum number of queued messages drawn apart. Further ones overlap the last.
const MAX_VISIBLE_QUEUE: usize = 6;

pub(super) fn draw(
    diagram: &mut Diagram<'_>,
    variant: &dyn Variant,
    focus: &Focus,
    world: &World,
    barriers: &[PartitionShape],
) {
    let crosses =
        world.recently_dropped().filter_map(|lost| Some((lost, draw_lost(diagram, lost, barriers)?)));
    let crosses: Vec<(&DroppedMessage, Point)> = crosses.collect();
    draw_in_flight(diagram, variant, focus, world, barriers);
    // The label comes last, so that pausing moves no pill.
    if let Some(&(lost, at)) = crosses.last()
        && diagram.options.is_paused
        && lost.lost_us == diagram.now_us()
    {
        let label = focus.message_style(variant, world, &lost.message, diagram.lang()).label;
        label_lost(diagram, if label.is_empty() { lost.message.body.name() } else { &label }, at);
    }
}

fn draw_in_flight(
    diagram: &mut Diagram<'_>,
    variant: &dyn Variant,
    focus: &Focus,
    world: &World,
    barriers: &[PartitionShape],
) {
    let mut in_flight: Vec<&InFlightMessage> = world.messages_in_flight().collect();
    if in_flight.len() > MAX_STYLED_MESSAGES {
        return draw_batched(diagram, &in_flight, barriers);
    }
    sort_by_key(&mut in_flight, |message| message.id);
    let styles: Vec<MessageStyle> = in_flight
        .iter()
        .map(|message| focus.message_style(variant, world, message, diagram.lang()))
        .collect();
    let foreground = styles.iter().filter(|style| !style.is_background).count();
    let obstacles = occupied(diagram);
    let mut pills: Vec<(&InFlightMessage, _, _, _)> = Vec::new();
    // The samples of a crowd come first, so that they find room for their labels.
    let samples = if foreground > MAX_PILLS { samples(&in_flight, &styles) } else { Vec::new() };
    for index in samples.iter().copied().chain((0..in_flight.len()).filter(|index| !samples.contains(index)))
    {
        let (message, style) = (in_flight[index], &styles[index]);
        let Some(route) = Route::of_message(diagram, message) else { continue };
        let mut progress = progress(diagram, message, &route, barriers);
        if message.waiting {
            let is_ahead = |other: &&&InFlightMessage| {
                other.waiting && (other.from, other.to) == (message.from, message.to)
            };
            let ahead = in_flight[..index].iter().filter(is_ahead).count().min(MAX_VISIBLE_QUEUE);
            progress =
                (progress - (6.0 + 12.0 * ahead as f64) / route.span().max(1.0)).max(progress.min(0.3));
        }
        let (name, is_sample) = (message.body.name(), samples.contains(&index));
        let has_track = !style.is_background && !message.waiting && (foreground <= MAX_TRAILS || is_sample);
        let is_named = has_track && (foreground <= MAX_PILLS || is_sample);
        let plan = |forms| {
            let flight =
                has_track.then(|| Flight::plan(diagram.scene.viewport(), &obstacles, route, style, forms))?;
            flight.or_else(|| {
                is_named.then(|| Flight::with_callout(diagram, &obstacles, route, style, 0..forms))?
            })
        };
        // A type that the text names keeps its label, even if that has to stand beside the route.
        let flight = (is_named && focus.watches(name)).then(|| plan(1)).flatten().or_else(|| plan(ALL_FORMS));
        let is_stopped = message.outcome == DeliveryOutcome::Partitioned;
        let progress = flight.as_ref().map_or(progress, |flight| flight.progress(progress, is_stopped));
        let place = |flight: &Flight| Some((flight.form_at(diagram, style, progress)?, flight.has_callout()));
        let placed = flight.filter(|_| is_sample || pills.len() < MAX_PILLS).and_then(|flight| {
            place(&flight).or_else(|| {
                // Other pills have taken the room, but every type needs one label.
                let is_first = !pills.iter().any(|(other, ..)| other.body.name() == name);
                place(&is_first.then(|| {
                    Flight::with_callout(diagram, &occupied(diagram), route, style, flight.form())
                })??)
            })
        });
        let bounds = match placed {
            Some(((pill, bounds), has_callout)) => {
                diagram.occupied.push((bounds, None));
                // A payload continues into its recipient from the dot, not from the callout.
                pills.push((
                    message,
                    pill,
                    bounds,
                    if has_callout { MarkRole::Exact } else { role_of(message) },
                ));
                if has_callout {
                    draw_callout_dot(diagram, message, style, route.at(progress), bounds)
                } else {
                    bounds
                }
            }
            None => draw_dot(diagram, message, style, route.at(progress)),
        };
        let target = HitTarget::Message(message.id);
        if !style.is_background && foreground <= MAX_TRAILS {
            draw_trail(diagram, target, &route, progress, bounds);
        }
        if message.held {
            let at = Rect::from_center(bounds.at(0.5, 0.0) - Point::new(0.0, 8.0), 14.0, 14.0);
            let at = at.moved_into(diagram.scene.viewport()).center();
            diagram.scene.pen(Layer::Labels, target).glyph(
                Icon::Frozen,
                at,
                12.0,
                Style::stroke(ColorToken::Warn, 1.5),
            );
        }
        draw_selection(diagram, message, bounds);
        if diagram.holds_messages_on_tap && !message.waiting && (message.held || !style.is_background) {
            add_hold_hotspot(diagram, variant, message, bounds);
        }
    }
    // Pills are painted last, so that no dot covers their text.
    for (message, pill, bounds, role) in pills {
        let mut pen = diagram.scene.pen(Layer::Labels, HitTarget::Message(message.id));
        pill.paint(&mut pen, bounds, message.body.is_reply(), role);
    }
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
    let (number, content) = (message.id.to_string(), variant.describe_message(&message.body, false));
    let label = text.fill(
        diagram.lang(),
        &[
            ("number", &number),
            ("message", &content),
            ("from", &name(message.from)),
            ("to", &name(message.to)),
        ],
    );
    let hotspot = Hotspot::new(label, Interaction::Act(vec![action])).keeping_selection();
    diagram.hotspot(None, bounds.inflated(7.0).moved_into(diagram.scene.viewport()), hotspot);
}

fn occupied(diagram: &Diagram<'_>) -> Vec<Rect> {
    diagram.occupied.iter().map(|(rect, _)| *rect).collect()
}

/// Returns the index of one travelling foreground message of each type. It is the one whose id has the most trailing
/// zeros, so that in a stream the label stays with a message instead of passing to each in turn.
fn samples(in_flight: &[&InFlightMessage], styles: &[MessageStyle]) -> Vec<usize> {
    let mut samples: Vec<usize> = Vec::new();
    for (index, message) in in_flight.iter().enumerate() {
        if styles[index].is_background || message.waiting {
            continue;
        }
        match samples.iter_mut().find(|sample| in_flight[**sample].body.name() == message.body.name()) {
            Some(sample) if message.id.trailing_zeros() > in_flight[*sample].id.trailing_zeros() => {
                *sample = index;
            }
            Some(_) => {}
            None => samples.push(index),
        }
    }
    samples
}

fn role_of(message: &InFlightMessage) -> MarkRole {
    MarkRole::Message(message.from.code(), message.to.code())
}

/// Draws a message as a dot in its payload's colour, and returns its bounds.
fn draw_dot(diagram: &mut Diagram<'_>, message: &InFlightMessage, style: &MessageStyle, at: Point) -> Rect {
    let is_small = style.is_background && (style.payload.is_none() || message.body.is_reply());
    let (radius, quiet) = if is_small { (3.0, ColorToken::Dot) } else { (5.5, ColorToken::InkSoft) };
    let tint = style.payload.as_ref().map_or(Tint::Neutral, |payload| payload.tint);
    let color = if tint == Tint::Neutral { quiet } else { tint.stroke() };
    let datum = style.payload.as_ref().map_or(0, Chip::digest);
    let mut pen = diagram.scene.pen(Layer::Labels, HitTarget::Message(message.id));
    pen.identify(Identity { name: 0, datum, role: role_of(message) });
    pen.circle(at, radius, body_style(color, message.body.is_reply()));
    Rect::from_center(at, 2.0 * radius, 2.0 * radius)
}

/// Draws a message as a dot with a line to its `callout`, and returns the bounds of the dot.
fn draw_callout_dot(
    diagram: &mut Diagram<'_>,
    message: &InFlightMessage,
    style: &MessageStyle,
    at: Point,
    callout: Rect,
) -> Rect {
    let nearest = Rect::from_center(at, 0.0, 0.0).moved_into(callout.inset(8.0, 8.0)).center();
    let line = Style::stroke(ColorToken::InkSoft, 1.0).faded(0.6);
    diagram.scene.pen(Layer::Labels, HitTarget::Message(message.id)).line(nearest, at, line);
    draw_dot(diagram, message, style, at)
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

/// Draws the route solid behind a message and dotted ahead of it, with an arrowhead while playback is paused.
fn draw_trail(diagram: &mut Diagram<'_>, target: HitTarget, route: &Route, progress: f64, bounds: Rect) {
    let is_paused = diagram.options.is_paused;
    let mut pen = diagram.scene.pen(Layer::Messages, target);
    route.draw(&mut pen, 0.0..progress, Style::stroke(ColorToken::Quiet, 1.25));
    route.draw(&mut pen, progress..1.0, Style::stroke(ColorToken::Quiet, 1.0).dashed(1.5, 4.0));
    let mut ahead = (1..=32).map(|step| progress + (1.0 - progress) * f64::from(step) / 32.0);
    if is_paused && let Some(tip) = ahead.find(|&ahead| !bounds.inflated(11.0).contains(route.at(ahead))) {
        pen.arrowhead(route.at(tip - 0.01), route.at(tip), 8.0, 7.0, Style::fill(ColorToken::InkSoft));
    }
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
fn draw_batched(diagram: &mut Diagram<'_>, in_flight: &[&InFlightMessage], barriers: &[PartitionShape]) {
    let mut order: Vec<(bool, usize)> =
        in_flight.iter().map(|message| message.body.is_reply()).zip(0..).collect();
    sort(&mut order);
    for (is_reply, index) in order {
        let message = in_flight[index];
        let Some(route) = Route::of_message(diagram, message) else { continue };
        let at = route.at(progress(diagram, message, &route, barriers));
        let color = if is_reply { ColorToken::Dot } else { ColorToken::InkSoft };
        diagram.scene.pen(Layer::Labels, HitTarget::Message(message.id)).circle(at, 2.0, Style::fill(color));
        draw_selection(diagram, message, Rect::from_center(at, 8.0, 8.0));
    }
}

/// Draws the route and cross of a lost message until they have faded. Returns the position of the cross.
fn draw_lost(diagram: &mut Diagram<'_>, lost: &DroppedMessage, barriers: &[PartitionShape]) -> Option<Point> {
    let since_us = diagram.now_us().saturating_sub(lost.lost_us);
    if since_us >= FADE_US {
        return None;
    }
    let route = Route::of_message(diagram, &lost.message)?;
    let opacity = 1.0 - since_us as f32 / FADE_US as f32;
    let progress =
        stop_at_barrier(f64::from(lost.progress_permille) / 1000.0, &lost.message, &route, barriers);
    let trail = Style::stroke(ColorToken::Quiet, 1.25).dashed(2.0, 3.0).faded(opacity);
    route.draw(
        diagram.scene.pen(Layer::Messages, HitTarget::None).identify(Identity::EXACT),
        0.0..progress,
        trail,
    );
    let at = Rect::from_center(route.at(progress), 18.0, 18.0).moved_into(diagram.scene.viewport()).center();
    paint_cross(diagram.scene.pen(Layer::Labels, HitTarget::None).identify(Identity::EXACT), at, opacity);
    Some(at)
}

/// Names a lost message beside its `cross`, if possible clear of the nodes. Draws nothing if it would cover a text.
fn label_lost(diagram: &mut Diagram<'_>, name: &str, cross: Point) {
    let text = strings::LOST_MESSAGE.fill(diagram.lang(), &[("message", name)]);
    let font = font::CAPTION.bold().middle();
    let (width, height) = (font.width_of(&text) + 8.0, 16.0);
    let mut best = None;
    for (x, y) in LABEL_SIDES {
        let offset = Point::new(f64::from(x) * (width / 2.0 + 8.0), f64::from(y) * (height / 2.0 + 8.0));
        let bounds = Rect::from_center(cross + offset, width, height);
        if diagram.is_free(bounds) || (best.is_none() && diagram.is_uncovered(bounds)) {
            best = Some(bounds);
        }
    }
    let Some(bounds) = best else { return };
    diagram.occupied.push((bounds, None));
    let mut pen = diagram.scene.pen(Layer::Labels, HitTarget::None);
    pen.identify(Identity::EXACT).rect(bounds, 3.0, body_style(ColorToken::Danger, true));
    pen.text(bounds.center() + Point::new(0.0, 3.8), text, font, Style::fill(ColorToken::Danger));
}

/// Draws the cross at which a message was lost.
pub(super) fn paint_cross(pen: &mut Pen<'_>, at: Point, opacity: f32) {
    let stroke = Style::stroke(ColorToken::Danger, 1.5).faded(opacity);
    pen.circle(at, 7.0, stroke.with_fill(ColorToken::Sheet)).glyph(Icon::Cross, at, 14.0, stroke);
}
