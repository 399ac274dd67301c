//! Draws in-flight messages as dots on their paths. Responses are hollow, and lost messages fade out.

use faultscope_core::NodeId;
use faultscope_core::collections::sort_by_key;
use faultscope_scene::{Anchor, ColorToken, HitTarget, Icon, Layer, Pen, Point, Rect, Style, TextStyle};
use faultscope_sim::{DeliveryOutcome, DroppedMessage, InFlightMessage, World};

use super::large_cluster;
use super::partitions::PartitionLine;
use crate::lab::appearance::{Diagram, MIN_LABELED_RADIUS, ScreenClass};
use crate::lab::{Lab, Variant};

/// The fade-out time of a lost message, in microseconds of virtual time.
const FADE_US: u64 = 20_000;
/// The sideways offset that separates the two directions of a link, in pixels.
const DIRECTION_OFFSET: f64 = 6.0;

pub(super) fn draw(
    diagram: &mut Diagram<'_>,
    lab: &Lab,
    variant: &dyn Variant,
    world: &World,
    partition_lines: &[PartitionLine],
) {
    for lost in world.recently_dropped() {
        draw_lost(diagram, lab, lost, partition_lines);
    }
    let mut in_flight: Vec<&InFlightMessage> = world.messages_in_flight().collect();
    if in_flight.len() > large_cluster::MAX_DETAILED_MESSAGES {
        let paths: Vec<(&InFlightMessage, MessagePath, u8)> = in_flight
            .into_iter()
            .filter_map(|message| {
                Some((
                    message,
                    MessagePath::new(diagram, message, partition_lines)?,
                    message_color(lab, message),
                ))
            })
            .collect();
        return large_cluster::draw_messages(diagram, &paths);
    }
    sort_by_key(&mut in_flight, |message| message.id);
    let mut queues = InboxQueues::default();
    let hides_labels =
        in_flight.len() > MAX_LABELED_MESSAGES || diagram.options.class == ScreenClass::Miniature;
    let drawn: Vec<(&InFlightMessage, MessagePath, Point)> = in_flight
        .into_iter()
        .filter_map(|message| {
            let mut path = MessagePath::new(diagram, message, partition_lines)?;
            if message.waiting {
                path.step_back(queues.enqueue(message));
            }
            let at = draw_message(diagram, lab, message, &path);
            diagram.reserve(Rect::from_center(at, 9.0, 9.0));
            Some((message, path, at))
        })
        .collect();
    if !hides_labels {
        label_all(diagram, variant, &drawn);
    }
}

/// The in-flight count above which message labels are omitted.
const MAX_LABELED_MESSAGES: usize = 60;

/// Labels messages, using one label for a broadcast or for nearby messages of the same type.
fn label_all(
    diagram: &mut Diagram<'_>,
    variant: &dyn Variant,
    drawn: &[(&InFlightMessage, MessagePath, Point)],
) {
    let mut labeled: Vec<(Point, NodeId, &'static str)> = Vec::new();
    for (message, path, at) in drawn {
        let name = message.body.name();
        let is_repeated = labeled.iter().any(|&(other, from, known)| {
            known == name && other.distance(*at) < if from == message.from { 130.0 } else { 34.0 }
        });
        if !is_repeated && draw_label(diagram, variant, message, path, *at) {
            labeled.push((*at, message.from, name));
        }
    }
}

/// The maximum queue depth drawn. Further messages overlap the last position.
const MAX_VISIBLE_QUEUE: usize = 6;

/// Per-link counts of the messages queued at paused nodes. The oldest is drawn nearest the node.
#[derive(Default)]
struct InboxQueues {
    waiting: Vec<(NodeId, NodeId, usize)>,
}

impl InboxQueues {
    /// Adds a message to its link's queue and returns the number ahead of it.
    fn enqueue(&mut self, message: &InFlightMessage) -> usize {
        let known = self.waiting.iter_mut().find(|(from, to, _)| (*from, *to) == (message.from, message.to));
        match known {
            Some((.., ahead)) => {
                *ahead += 1;
                *ahead
            }
            None => {
                self.waiting.push((message.from, message.to, 0));
                0
            }
        }
    }
}

/// A message's path in the diagram.
pub(super) struct MessagePath {
    start: Point,
    end: Point,
    /// The fraction of the path travelled.
    progress: f64,
}

impl MessagePath {
    fn new(
        diagram: &Diagram<'_>,
        message: &InFlightMessage,
        partition_lines: &[PartitionLine],
    ) -> Option<Self> {
        let (start, end) = endpoints(diagram, message)?;
        let total_us = (message.arrives_us - message.sent_us).max(1);
        let elapsed_us = diagram.options.now_us.saturating_sub(message.sent_us).min(total_us);
        let mut progress = elapsed_us as f64 / total_us as f64;
        if message.held {
            progress = progress.min(0.5);
        }
        Some(Self {
            start,
            end,
            progress: progress_to_partition(progress, message, start, end, partition_lines),
        })
    }

    /// Moves the message back to leave space for those queued ahead of it.
    fn step_back(&mut self, ahead: usize) {
        let space = 12.0 * ahead.min(MAX_VISIBLE_QUEUE) as f64 / self.start.distance(self.end).max(1.0);
        self.progress = (self.progress - space).max(self.progress.min(0.4));
    }

    pub(super) fn position(&self) -> Point {
        self.at(self.progress)
    }

    /// Returns the point `pixels` behind the message, clamped to the start.
    pub(super) fn tail_start(&self, pixels: f64) -> Point {
        let at = self.position();
        if at.distance(self.start) <= pixels { self.start } else { at.towards(self.start, pixels) }
    }

    fn at(&self, progress: f64) -> Point {
        self.start.lerp(self.end, progress)
    }
}

/// Rescales progress so that a blocked message stops on the partition's line.
fn progress_to_partition(
    progress: f64,
    message: &InFlightMessage,
    start: Point,
    end: Point,
    partition_lines: &[PartitionLine],
) -> f64 {
    if message.outcome != DeliveryOutcome::Partitioned {
        return progress;
    }
    let crossing = partition_lines
        .iter()
        .find(|partition| partition.blocks(message.from, message.to))
        .map_or(0.5, |partition| partition.crossing(start, end));
    (progress * 2.0).min(1.0) * crossing
}

/// Returns a path's endpoints on the node rims, offset sideways by direction.
fn endpoints(diagram: &Diagram<'_>, message: &InFlightMessage) -> Option<(Point, Point)> {
    let (from, to) = (diagram.placement(message.from)?, diagram.placement(message.to)?);
    if message.from == message.to {
        let out = from.center.polar(from.radius + 12.0, 0.1);
        return Some((out, from.center.polar(from.radius + 26.0, 0.15)));
    }
    let lane = from.center.direction(to.center).perpendicular()
        * if diagram.options.class == ScreenClass::Miniature || from.radius < MIN_LABELED_RADIUS {
            1.5
        } else {
            DIRECTION_OFFSET
        };
    Some((from.rim_towards(to.center) + lane, to.rim_towards(from.center) + lane))
}

fn message_color(lab: &Lab, message: &InFlightMessage) -> u8 {
    lab.message_kind(message.body.name()).map_or(7, |kind| kind.ink)
}

fn draw_message(
    diagram: &mut Diagram<'_>,
    lab: &Lab,
    message: &InFlightMessage,
    path: &MessagePath,
) -> Point {
    let kind = message_color(lab, message);
    let color = ColorToken::Kind(kind);
    let at = path.at(path.progress);
    let is_mini = diagram.options.class == ScreenClass::Miniature;
    let is_selected = diagram.options.selected_message == Some(message.id);
    let is_paused = diagram.options.is_paused;
    let mut pen = diagram.scene.pen(Layer::Messages, HitTarget::Message(message.id));
    pen.line(path.start, at, Style::stroke(color, if is_mini { 1.0 } else { 1.5 }).faded(0.75));
    pen.line(at, path.end, Style::stroke(color, 1.0).dashed(1.0, if is_mini { 3.0 } else { 5.0 }));
    // Draw the dot above log strips so that it is never hidden.
    let mut pen = diagram.scene.pen(Layer::Strips, HitTarget::Message(message.id));
    draw_dot(&mut pen, at, kind, message.body.is_reply(), if is_mini { 0.6 } else { 1.0 });
    let remaining = at.distance(path.end);
    if is_paused && !is_mini && remaining > 24.0 && !message.held {
        pen.arrowhead(at, at.towards(path.end, 18.0), 10.0, 8.0, Style::fill(color));
    }
    if message.held {
        pen.glyph(
            Icon::Frozen,
            Point::new(at.x, at.y - 14.0),
            12.0,
            Style::fill(ColorToken::Sheet).with_stroke(ColorToken::Warn, 1.5),
        );
    }
    if is_selected {
        let mut pen = diagram.scene.pen(Layer::Selection, HitTarget::Message(message.id));
        pen.circle(at, 13.0, Style::stroke(ColorToken::Accent, 2.0));
    }
    at
}

pub(super) fn draw_dot(pen: &mut Pen<'_>, at: Point, kind: u8, is_reply: bool, scale: f64) {
    let color = ColorToken::Kind(kind);
    let style =
        if is_reply { Style::fill(ColorToken::Sheet).with_stroke(color, 2.0) } else { Style::fill(color) };
    match (ColorToken::kind_is_diamond(kind), is_reply) {
        (true, _) => pen.diamond(at, 7.0 * scale, style),
        (false, true) => pen.circle(at, 5.5 * scale, style),
        (false, false) => pen.circle(at, 6.0 * scale, style),
    };
}

/// Draws a label beside the dot, preferring the link's outer side. Returns whether it fitted.
fn draw_label(
    diagram: &mut Diagram<'_>,
    variant: &dyn Variant,
    message: &InFlightMessage,
    path: &MessagePath,
    at: Point,
) -> bool {
    let content = variant.describe_message(&message.body, diagram.options.is_wide());
    let font = TextStyle::sans(12.0).bold();
    let normal = path.start.direction(path.end).perpendicular();
    // The outer side faces away from the diagram's centre.
    let outwards = at - diagram.center;
    let side = if normal.x * outwards.x + normal.y * outwards.y < 0.0 { -1.0 } else { 1.0 };
    let beside = |side: f64| {
        let position = at + normal * (side * 13.0);
        (
            Point::new(position.x, position.y + 4.0),
            if normal.x * side < -0.3 {
                Anchor::End
            } else if normal.x * side > 0.3 {
                Anchor::Start
            } else {
                Anchor::Middle
            },
        )
    };
    for (position, anchor) in [beside(side), beside(-side)] {
        let position = if anchor == Anchor::Middle {
            Point::new(position.x, position.y + normal.y * side * 3.0)
        } else {
            position
        };
        let anchored = TextStyle { anchor, ..font };
        if diagram.try_draw_label(
            &[position],
            &content,
            anchored,
            ColorToken::Ink,
            HitTarget::Message(message.id),
        ) {
            return true;
        }
    }
    false
}

fn draw_lost(diagram: &mut Diagram<'_>, lab: &Lab, lost: &DroppedMessage, partition_lines: &[PartitionLine]) {
    let since_us = diagram.options.now_us.saturating_sub(lost.lost_us);
    if since_us >= FADE_US {
        return;
    }
    let Some((start, end)) = endpoints(diagram, &lost.message) else { return };
    let opacity = 1.0 - since_us as f32 / FADE_US as f32;
    let progress = progress_to_partition(
        f64::from(lost.progress_permille) / 1000.0,
        &lost.message,
        start,
        end,
        partition_lines,
    );
    let scale = if diagram.options.class == ScreenClass::Miniature { 0.6 } else { 1.0 };
    let color = ColorToken::Kind(message_color(lab, &lost.message));
    let mut pen = diagram.scene.pen(Layer::Messages, HitTarget::None);
    draw_loss(&mut pen, (start, start.lerp(end, progress)), color, scale, opacity);
}

/// Draws a lost message's path, ending in a cross.
pub(super) fn draw_loss(
    pen: &mut Pen<'_>,
    (start, at): (Point, Point),
    color: ColorToken,
    scale: f64,
    opacity: f32,
) {
    pen.line(start, at, Style::stroke(color, 1.5).dashed(2.0, 3.0).faded(opacity));
    pen.circle(at, 6.0 * scale, Style::fill(ColorToken::Sheet).with_stroke(color, 1.5).faded(opacity));
    let arm = 3.2 * scale;
    for (x, y) in [(arm, arm), (arm, -arm)] {
        let (a, b) = (Point::new(at.x - x, at.y - y), Point::new(at.x + x, at.y + y));
        pen.line(a, b, Style::stroke(ColorToken::Danger, 1.5).faded(opacity));
    }
}
