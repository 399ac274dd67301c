//! Draws each message in flight as one [token](super::tokens), with a tail behind it and a dotted path ahead. Requests
//! are solid and replies hollow, and routine traffic is a small dot. A lost message ends in a cross that fades out, and
//! is named if playback is paused at its loss.
//!
//! A token never leaves its [course](super::course), so it may pass over other things.
//!
//! If a lesson's [`Focus`] lights some types of message, all this applies only to those. The others are faint dots, which
//! are not drawn before they have left their senders. When the lesson's step has ended, no dot covers a text.

mod losses;
mod selection;
mod styled;
mod travelers;

use std::borrow::Cow;

use faultscope_core::collections::sort_by_key;
use faultscope_lab::Variant;
use faultscope_lab::appearance::FigurePhase;
use faultscope_lab::diagram::{Diagram, NameFitter};
use faultscope_lab::i18n::Wording;
use faultscope_scene::{ColorToken, HitTarget, Layer, Point, Rect, Style};
use faultscope_sim::{DeliveryOutcome, InFlightMessage, Node, Status, World};

pub(super) use self::losses::paint_cross;
use self::losses::{FADE_US, draw_lost, draw_unanswered, label_lost};
use self::selection::{draw_selection, label_pointed};
use self::styled::{BATCHED_RADIUS_PX, StyledMessage, is_unlit, name_of, shown_progress};
use self::travelers::{draw_travelers, place};
use super::course::{Course, QueuePosition};
use super::names;
use super::partitions::PartitionShape;
use super::route::Route;
use crate::run::focus::Focus;

/// The in-flight count above which the messages that a lesson has not lit remain dots after its step.
const MAX_RESTING_TOKENS: usize = 16;
/// The in-flight count above which messages are plain dots, batched by style.
const MAX_STYLED_MESSAGES: usize = 200;

/// What decides how each message of a frame is drawn.
struct Styler<'a> {
    variant: &'a dyn Variant,
    focus: &'a Focus,
    world: &'a World,
    wording: Wording<'a>,
    fit_names: Option<NameFitter<'a>>,
    /// Whether a lesson's step has ended with more than [`MAX_RESTING_TOKENS`] messages in flight.
    is_crowded_at_rest: bool,
    /// See [`Diagram::quiet_messages`].
    quiet_messages: Vec<u64>,
}

impl Styler<'_> {
    fn style<'m>(&self, message: &'m InFlightMessage) -> StyledMessage<'m> {
        let focus = self.focus;
        let style = focus.message_style(self.variant, self.world, message, self.wording);
        let mut style = names::in_message(style, self.fit_names);
        style.is_background |= self.quiet_messages.contains(&message.id);
        let is_faint = is_unlit(focus, message)
            || (focus.dims() && style.is_background)
            || (self.is_crowded_at_rest && !focus.lights(message.body.name()));
        StyledMessage { message, style, is_faint }
    }
}

/// Draws the messages that are in flight, and those that were lost a moment ago.
pub(super) fn draw(
    diagram: &mut Diagram<'_>,
    variant: &dyn Variant,
    focus: &Focus,
    world: &World,
    barriers: &[PartitionShape],
) {
    let now_us = diagram.now_us();
    let styler = Styler {
        variant,
        focus,
        world,
        wording: diagram.wording(),
        fit_names: diagram.source.fit_names,
        is_crowded_at_rest: focus.is_at_rest && world.messages_in_flight().nth(MAX_RESTING_TOKENS).is_some(),
        quiet_messages: std::mem::take(&mut diagram.quiet_messages),
    };
    draw_unanswered(diagram, focus, world);
    // Crosses fade in virtual time, so those in a figure that has stopped would stay for good. The figure cannot play on
    // until the last has faded, because retries may be lost without end.
    let shows_losses = diagram.options.figure != Some(FigurePhase::AtRest);
    let loss_to_name = if shows_losses { draw_recent_losses(diagram, &styler, barriers) } else { None };

    let current: Vec<_> = world.messages_in_flight().map(|message| as_of(world, message, now_us)).collect();
    let mut in_flight: Vec<&InFlightMessage> = current.iter().map(AsRef::as_ref).collect();
    in_flight.retain(|message| !is_hidden(focus, message) && !focus.withholds(world, message, now_us));
    in_flight.retain(|message| !diagram.drawn_messages.contains(&message.id));
    if !shows_losses {
        in_flight.retain(|message| message.held || message.outcome == DeliveryOutcome::Arrive);
    }
    if in_flight.len() > MAX_STYLED_MESSAGES {
        draw_batched(diagram, focus, &in_flight, barriers);
    } else {
        sort_by_key(&mut in_flight, |message| message.id);
        draw_styled(diagram, &styler, &in_flight, barriers);
    }

    // These labels come last, so that pointing and pausing move no caption.
    if let Some((styled, cross)) = loss_to_name {
        label_lost(diagram, name_of(&styled), cross);
    }
    let pointed = [diagram.options.selected_message, diagram.options.hovered_message];
    for message in in_flight.into_iter().filter(|message| pointed.contains(&Some(message.id))) {
        label_pointed(diagram, &styler.style(message));
    }
}

/// Draws the crosses that have not yet faded out. If playback is paused at the very moment of a loss, returns that
/// message and the position of its cross.
fn draw_recent_losses<'a>(
    diagram: &mut Diagram<'_>,
    styler: &Styler<'a>,
    barriers: &[PartitionShape],
) -> Option<(StyledMessage<'a>, Point)> {
    let now_us = diagram.now_us();
    let mut loss_to_name = None;
    for lost in styler.world.recently_dropped() {
        let has_faded = now_us >= lost.lost_us.saturating_add(FADE_US);
        if has_faded || is_hidden(styler.focus, &lost.message) {
            continue;
        }
        let styled = styler.style(&lost.message);
        let is_lit = !is_unlit(styler.focus, &lost.message);
        let Some(cross) = draw_lost(diagram, lost, &styled, is_lit, barriers) else { continue };
        if is_lit && lost.lost_us == now_us && diagram.options.is_paused {
            loss_to_name = Some((styled, cross));
        }
    }
    loss_to_name
}

/// Draws the messages, which are sorted by id, each in its own style.
fn draw_styled(
    diagram: &mut Diagram<'_>,
    styler: &Styler<'_>,
    in_flight: &[&InFlightMessage],
    barriers: &[PartitionShape],
) {
    let messages: Vec<StyledMessage<'_>> = in_flight.iter().map(|message| styler.style(message)).collect();
    let mut travelers = place(diagram, &messages, barriers);
    if styler.focus.is_at_rest {
        let view = diagram.scene.viewport();
        travelers.retain(|traveler| traveler.token.is_some() || diagram.is_uncovered(traveler.bounds(view)));
    }
    draw_travelers(diagram, styler.variant, &travelers);
}

/// Returns whether a lesson hides the sender or the recipient of a message.
fn is_hidden(focus: &Focus, message: &InFlightMessage) -> bool {
    focus.hidden_nodes.contains(&message.from) || focus.hidden_nodes.contains(&message.to)
}

/// Returns a message as it is at `now_us`: marked as waiting if it has reached a frozen or slow node by then. Such an
/// arrival is no step of the run, so whether the world has recorded it depends on how the cursor was reached.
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
