//! Timers for which the system waits. The next to fire is emphasised shortly before it does.

use faultscope_core::NodeId;
use faultscope_scene::{ColorToken, Point, Rect, Style};
use faultscope_sim::{ArmedTimer, DeliveryOutcome, Node, Status};

use super::{Diagram, WidgetPainter, font};

/// The share of a timeout that is left when its emphasis begins.
const URGENT_FROM: f64 = 0.55;
/// The share that is left when the emphasis is complete.
const URGENT_UNTIL: f64 = 0.4;

/// The state of an armed timer.
#[derive(Clone, Copy, Debug, Default, PartialEq)]
pub struct Countdown {
    /// The share of the timeout that is left, from 0 to 1.
    pub remaining: f64,
    /// The virtual time since the timer was set, in microseconds.
    pub elapsed_us: u64,
    /// How much the timer is emphasised, from 0 to 1.
    pub urgency: f32,
}

fn first_timer<'a>(node: &'a Node, name: &str) -> Option<&'a ArmedTimer> {
    node.timers().filter(|timer| node.timer_name(timer) == name).min_by_key(|timer| timer.fires_us)
}

impl Diagram<'_> {
    /// Returns the state of the next timer with this name that fires at a node, if any is armed.
    pub fn countdown(&self, id: NodeId, name: &str) -> Option<Countdown> {
        let node = self.source.world.node(id)?;
        let timer = first_timer(node, name)?;
        let total_us = timer.fires_us.saturating_sub(timer.set_us).max(1);
        let left_us = timer.fires_us.saturating_sub(self.now_us()).min(total_us);
        let remaining = left_us as f64 / total_us as f64;
        let urgency = match remaining < URGENT_FROM && self.awaits(node, timer) {
            true => ((URGENT_FROM - remaining) / (URGENT_FROM - URGENT_UNTIL)).min(1.0) as f32,
            false => 0.0,
        };
        Some(Countdown { remaining, elapsed_us: total_us - left_us, urgency })
    }

    /// Returns whether a timer is what happens next: no other of its kind fires sooner, and no server is about to make it
    /// obsolete.
    fn awaits(&self, node: &Node, timer: &ArmedTimer) -> bool {
        let (world, name) = (self.source.world, node.timer_name(timer));
        // The emphasis could give away the answer to a question.
        let is_asking = !self.options.masked_parts.is_empty() || !self.options.masked_nodes.is_empty();
        if is_asking || self.is_step_by_step() || node.status != Status::Up {
            return false;
        }
        let comes_first = |other: &Node| {
            first_timer(other, name).is_some_and(|it| it.fires_us < timer.fires_us)
                || other.pending_writes().any(|write| write.force)
        };
        let is_interrupted = world.messages_in_flight().any(|message| {
            message.to == node.id
                && !message.from.is_client()
                && !message.held
                && message.outcome == DeliveryOutcome::Arrive
                && message.arrives_us < timer.fires_us
        });
        !is_interrupted && !world.servers().filter(|other| other.status == Status::Up).any(comes_first)
    }
}

impl WidgetPainter<'_> {
    /// Emphasises the arc of a timer around a disc, if the timer is urgent. The glow extends `0.14 * radius` beyond the arc.
    pub fn urgent_arc(&mut self, center: Point, radius: f64, countdown: Countdown) {
        if countdown.urgency > 0.0 {
            let glow = Style::stroke(ColorToken::Warn, 0.28 * radius as f32).faded(0.25 * countdown.urgency);
            let arc = Style::stroke(ColorToken::Warn, 0.2 * radius as f32).rounded().faded(countdown.urgency);
            let mut widgets = self.nested(()).exact();
            widgets.pen().circle(center, radius, glow).arc(center, radius, 0.0, countdown.remaining, arc);
        }
    }

    /// Draws a timer as a small dial, followed by the first of `texts` that fits. They say what the timer will do.
    pub fn countdown(&mut self, rect: Rect, countdown: Countdown, texts: &[&str]) {
        const DIAL_WIDTH: f64 = 20.0;
        let width_of = |text: &str| DIAL_WIDTH + font::BODY.width_of(text) + 1.0;
        let text = texts.iter().find(|text| width_of(text) <= rect.width);
        let mut rect = rect.centered(text.map_or(DIAL_WIDTH, |text| width_of(text)), rect.height);
        self.reserve(rect);
        let (center, radius) = (rect.take_left(DIAL_WIDTH).at(0.4, 0.5), 5.5);
        let Countdown { remaining, urgency, .. } = countdown;
        self.pen().circle(center, radius, Style::stroke(ColorToken::Rule, 2.5));
        let mut dial = self.nested(()).exact();
        dial.pen().arc(center, radius, 0.0, remaining, Style::stroke(ColorToken::InkSoft, 2.5));
        if urgency > 0.0 {
            let glow = Style::fill(ColorToken::Warn).faded(0.25 * urgency);
            let arc = Style::stroke(ColorToken::Warn, 3.5).faded(urgency);
            dial.pen().circle(center, 1.6 * radius, glow).arc(center, radius, 0.0, remaining, arc);
        }
        if let Some(text) = text {
            self.text(
                rect,
                text,
                font::BODY,
                if urgency > 0.0 { ColorToken::Warn } else { ColorToken::InkSoft },
            );
        }
    }
}
