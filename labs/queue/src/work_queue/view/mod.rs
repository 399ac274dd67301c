//! The view, whose diagram shows publishers, the broker's queue, and workers with their prefetched messages.
//!
//! Colour identifies the worker that a message was delivered to.

mod fields;
mod history;

use faultscope_lab::diagram::layout::Tier;
use faultscope_lab::prelude::*;
use faultscope_protocol::queue::work_queue::{BROKER, Command, Message, Stable, WORKER, WorkQueueNode};

use self::fields::state;
use self::history::WorkQueueHistory;
use super::model::WorkQueueModel;
use super::query::queued_messages;
use super::strings::{self, command};
use super::{Node, World};
use crate::next_value;
use crate::strings::{ACK, timer_name};
use crate::view::{MIN_FLOW_WIDTH, draw_headline, work_progress};

impl LabView for WorkQueueModel {
    type History = WorkQueueHistory;

    const FORMATTERS: Formatters<WorkQueueNode> =
        Formatters::new(strings::message, strings::note, command, strings::reply);
    const STATE: StateFn<WorkQueueNode> = state;
    const FIELDS: &'static [FieldGroup] = strings::FIELDS;

    fn node_name(&self, _: World<'_>, node: Node<'_>, lang: Lang) -> String {
        let name = match node.role() {
            _ if node.id.is_client() => strings::PUBLISHER,
            BROKER => strings::BROKER,
            _ => strings::WORKER,
        };
        name.get(lang).to_owned()
    }

    fn appearance(&self, world: World<'_>, node: Node<'_>, wording: Wording<'_>) -> NodeAppearance {
        let (text, count) = match node.machine() {
            Some(WorkQueueNode::Worker(worker)) => (strings::DONE, worker.processed),
            Some(WorkQueueNode::Publisher(publisher)) => {
                (strings::UNCONFIRMED, publisher.unconfirmed.len() as u64)
            }
            Some(WorkQueueNode::Broker(broker)) => (strings::QUEUED, broker.items.len() as u64),
            None => return NodeAppearance::default(),
        };
        let remark = fill!(text, wording.lang, count);
        // Questions about a work queue start from these counts.
        NodeAppearance {
            role: self.node_name(world, node, wording.lang),
            remark,
            remark_is_input: true,
            ..NodeAppearance::default()
        }
    }

    fn draw(&self, world: World<'_>, history: &WorkQueueHistory, diagram: &mut Diagram<'_>) {
        let Some(broker) = world.servers().next() else { return };
        let (publishers, workers) = (world.clients().len(), world.servers().len() - 1);
        let counts = [&history.sent, &history.processed, &history.processed_twice].map(PersistentSet::len);
        let area =
            draw_headline(diagram, counts, history.earlier_losses + history.lost.len() as u64, workers > 0);
        let rects = if area.width >= MIN_FLOW_WIDTH {
            let columns = [
                Tier::new(publishers, 130.0, 84.0),
                Tier::new(1, 390.0, 340.0),
                Tier::new(workers, 190.0, 96.0),
            ];
            layout::flow(area, &columns, 0.07 * area.width)
        } else {
            let rows = [
                Tier::new(publishers, 170.0, 62.0),
                Tier::new(1, area.width, 186.0),
                Tier::new(workers, 190.0, 100.0),
            ];
            layout::tiers(area, &rows, if diagram.is_short() { 14.0 } else { 36.0 })
        };
        let nodes = world.clients().chain(world.servers());
        for (node, rect) in nodes.zip(rects.into_iter().flatten()) {
            if node.id == broker.id {
                draw_broker(node, history, diagram, rect, workers);
                continue;
            }
            let mut style = diagram.node_style(node.id, NodeShape::Box);
            let inside = if node.id.is_client() {
                if rect.height < 50.0 && rect.width < 150.0 {
                    style.name.clear();
                }
                diagram.data_box(node.id, rect, style)
            } else {
                let crashes = history.poisoned.iter().filter(|&&worker| worker == node.id).count();
                if crashes > 0 && node.status == Status::Up {
                    style.status = fill!(strings::CRASHED, diagram.lang(), count = crashes);
                    style.status_tint = Tint::Danger;
                }
                if font::TITLE.width_of(&style.name) + font::BODY.width_of(&style.status) + 24.0 > rect.width
                {
                    style.name.clear();
                }
                let tint = worker_tint(node.id);
                diagram.node(node.id, rect, &NodeStyle { icon: Some(Icon::Server), tint, ..style })
            };
            draw_held_messages(node, diagram, inside);
            let color = if node.id.is_client() { ColorToken::Control } else { worker_tint(node.id).stroke() };
            diagram.styled_link(broker.id, node.id, Style::stroke(color, 1.5));
        }
    }

    fn message_style(
        &self,
        world: World<'_>,
        sent: InFlight<'_, Message>,
        wording: Wording<'_>,
    ) -> MessageStyle {
        let labeled = |text: LocalizedText| MessageStyle::labeled(text.get(wording.lang));
        match *sent.body {
            Message::Publish { value, .. } => {
                labeled(strings::PUBLISH).with_payload(Chip::new(value.to_string(), Tint::Neutral))
            }
            Message::Deliver { place, value, times, .. } => match world.node(sent.to).and_then(Node::machine)
            {
                Some(WorkQueueNode::Worker(worker)) if worker.held.iter().all(|it| it.0 != place) => {
                    labeled(if times > 1 { strings::REDELIVER } else { strings::DELIVER })
                        .with_payload(Chip::new(value.to_string(), worker_tint(sent.to)))
                }
                // A retransmission changes nothing at a worker that is down or has the message.
                _ => MessageStyle::background(),
            },
            Message::Confirm { .. } => labeled(strings::CONFIRM),
            Message::Ack { .. } => labeled(ACK),
            Message::Consume { .. } | Message::Close { .. } => MessageStyle::background(),
        }
    }

    fn controls(&self, world: World<'_>, _: &Settings) -> Vec<Control> {
        let broker = world.servers().next();
        let worker = world.servers().find(|node| node.role() == WORKER && node.status == Status::Up);
        let newest = broker.and_then(queued_messages).and_then(|items| items.values().next_back());
        // The messages of an earlier press may not have reached the broker yet.
        let pending = world.pending_commands().map(|(_, command)| {
            let Command::Publish { value, count } = *command.body;
            (value, count)
        });
        let value = next_value(pending.chain(newest.map(|item| (item.value, 1))));
        let publisher = world.clients().next().map(|node| node.id);
        vec![
            Control::command("send", strings::PUBLISH_FIVE, &world, publisher, &format!("publish.{value}.5")),
            Control::crash("crash-worker", strings::CRASH_WORKER, &world, worker.map(|node| node.id)),
            Control::crash("crash-broker", strings::CRASH_BROKER, &world, broker.map(|node| node.id)),
            Control::heal(&world),
        ]
    }
}

fn worker_tint(id: NodeId) -> Tint {
    Tint::owner(usize::from(id.number().saturating_sub(2)))
}

/// Draws a publisher's unconfirmed messages, or a worker's prefetched ones and its progress on the first.
fn draw_held_messages(node: Node<'_>, diagram: &mut Diagram<'_>, mut rect: Rect) {
    let (lang, now_us) = (diagram.lang(), diagram.now_us());
    let mut widgets = diagram.widgets(node.id);
    let chips: Vec<Chip> = match node.machine() {
        Some(WorkQueueNode::Publisher(publisher)) => {
            if rect.height >= 36.0 && !publisher.unconfirmed.is_empty() {
                let caption = strings::AWAITING_CONFIRM.get(lang);
                widgets.text(rect.take_top(16.0), caption, font::CAPTION, ColorToken::InkSoft);
            }
            let chip = |value: u32| Chip::new(value.to_string(), Tint::Neutral).pending_if(true);
            publisher.unconfirmed.iter().map(|(_, value)| chip(*value)).collect()
        }
        Some(WorkQueueNode::Worker(worker)) => {
            let tint = worker_tint(node.id);
            if rect.height >= 30.0 {
                let progress = work_progress(
                    node.timers().find(|timer| node.timer_name(timer) == timer_name::WORK),
                    now_us,
                );
                widgets.bar(rect.take_bottom(4.0), progress, 0.0, tint);
                rect.take_bottom(4.0);
            }
            let state = |index| if index == 0 { ChipState::Emphasized } else { ChipState::Stored };
            let values = worker.held.iter().map(|(_, _, value, _)| value.to_string());
            values.enumerate().map(|(index, value)| Chip::new(value, tint).with_state(state(index))).collect()
        }
        _ => return,
    };
    widgets.chips(rect, &chips);
}

fn draw_broker(
    node: Node<'_>,
    history: &WorkQueueHistory,
    diagram: &mut Diagram<'_>,
    mut rect: Rect,
    workers: usize,
) {
    let (lang, wording) = (diagram.lang(), diagram.wording());
    let style = NodeStyle { icon: Some(Icon::Cylinder), ..diagram.node_style(node.id, NodeShape::Box) };
    // Lost and repeated messages go below the box, which stays level with the other nodes if there is room.
    rect.take_top(((rect.height - 140.0) / 2.0).min(rect.height - 236.0));
    let inside = diagram.node(node.id, rect.take_top((rect.height - 46.0).clamp(102.0, 140.0)), &style);
    rect.take_top(4.0);
    let mut widgets = diagram.widgets(node.id);
    draw_queue(node, &mut widgets, inside, workers, wording);
    let chip = |value: u32, tint, state| Chip::new(value.to_string(), tint).with_state(state);
    let lost: Vec<Chip> =
        history.lost.iter().map(|it| chip(it.value, Tint::Neutral, ChipState::Lost)).collect();
    let repeated: Vec<Chip> =
        history.repeated.iter().map(|&it| chip(it, Tint::Warn, ChipState::Stored)).collect();
    for (caption, color, chips) in
        [(strings::LOST, ColorToken::Danger, lost), (strings::REPEATED, ColorToken::Warn, repeated)]
    {
        if !chips.is_empty() && rect.height >= 36.0 {
            let mut row = rect.take_top(44.0);
            widgets.text(row.take_top(16.0), caption.get(lang), font::BODY.bold(), color);
            row.take_top(5.0);
            widgets.nested(color).chips(row, &chips);
        }
    }
}

/// Draws the queue with its front on the right and, if there are several workers, below each delivered message the
/// one that holds it.
fn draw_queue(
    node: Node<'_>,
    widgets: &mut WidgetPainter<'_>,
    mut rect: Rect,
    workers: usize,
    wording: Wording<'_>,
) {
    let Some(items) = queued_messages(node) else { return };
    let channels = match node.machine() {
        Some(WorkQueueNode::Broker(broker)) => broker.channels.iter().collect(),
        _ => Vec::new(),
    };
    let holder = |position| channels.iter().find(|(_, it)| it.unacked.contains(position)).map(|(id, _)| **id);
    let unacked: usize = channels.iter().map(|(_, channel)| channel.unacked.len()).sum();
    let mut caption = rect.take_top(16.0);
    widgets.text(
        caption.take_right(60.0),
        strings::FRONT.get(wording.lang),
        font::CAPTION.end(),
        ColorToken::Quiet,
    );
    let mut strip = rect.take_top((rect.height - 34.0).clamp(20.0, 36.0));
    let holders = rect.take_top(15.0);
    let digits = items.values().next_back().map_or(0, |item| item.value.to_string().len());
    let label_width = |place: u64| {
        let item = items.values().nth(place as usize);
        item.map_or(0.0, |item| font::CAPTION.width_of(&item.value.to_string()))
    };
    let cell_width = (7.0 * digits as f64 + 4.0).max(24.0);
    let mut window = StripWindow::fitting(strip.width, cell_width, &|_| 0, &label_width);
    // A message keeps its index as the queue advances, so that it slides towards the front.
    window.first =
        u64::from(u32::MAX).saturating_sub(items.iter().next().map_or(0, |(position, _)| *position));
    let hidden = (items.len() as u64).saturating_sub(window.slots);
    if hidden > 0 {
        widgets.text(caption, &format!("+{hidden}"), font::CAPTION, ColorToken::InkSoft);
    }
    if strip.height >= 32.0 {
        draw_rollers(widgets, strip.take_bottom(8.0), Tint::owner(0));
    }
    strip = strip.inset(0.0, 1.0);
    let visible: Vec<_> = items.iter().take(window.slots as usize).collect();
    let item_at = |slot: u64| visible.get((window.first + window.slots - 1 - slot) as usize);
    widgets.strip(strip, window, &|slot| {
        let (position, item) = item_at(slot)?;
        let worker = holder(position);
        Some(
            Chip::new(item.value.to_string(), worker.map_or(Tint::Neutral, worker_tint))
                .pending_if(worker.is_some()),
        )
    });
    for slot in window.indices().filter(|_| workers > 1) {
        let worker = item_at(slot).and_then(|(position, _)| holder(position));
        if let Some((worker, cell)) = worker.zip(window.cell(holders, slot)) {
            widgets.nested(slot).first_fitting(
                cell,
                &[&wording.value(&worker)],
                font::CAPTION.middle(),
                ColorToken::InkSoft,
            );
        }
    }
    draw_counts(node, widgets, rect, [items.len().saturating_sub(unacked), unacked], wording.lang);
}

/// Draws the broker's counts and, if there is room, the messages on its disk. These include any that were
/// acknowledged since the last write, which a crash brings back.
fn draw_counts(
    node: Node<'_>,
    widgets: &mut WidgetPainter<'_>,
    mut rect: Rect,
    [ready, unacked]: [usize; 2],
    lang: Lang,
) {
    let stored: Vec<Chip> = match node.durable() {
        Some(Stable::Broker(items, _)) => {
            items.values().map(|item| Chip::new(item.value.to_string(), Tint::Neutral)).collect()
        }
        _ => Vec::new(),
    };
    let counts = fill!(strings::QUEUE_COUNTS, lang, ready, unacked, stored = stored.len());
    if !stored.is_empty() && rect.height >= 36.0 && font::BODY.width_of(&counts) <= rect.width {
        let mut row = rect.take_bottom(20.0);
        widgets.text(row.take_left(34.0), strings::DISK.get(lang), font::CAPTION, ColorToken::InkSoft);
        widgets.nested("disk").chips(row, &stored);
    }
    widgets.paragraph(rect, &counts, font::BODY, ColorToken::InkSoft);
}

/// Draws the belt below a row of messages.
fn draw_rollers(widgets: &mut WidgetPainter<'_>, rect: Rect, tint: Tint) {
    let radius = rect.height / 2.0;
    widgets.pen().rect(rect, radius, Style::fill(tint.stroke()));
    for index in 0..=14 {
        let center = rect.inset(radius, 0.0).at(f64::from(index) / 14.0, 0.5);
        widgets.pen().circle(center, 0.6 * radius, Style::fill(ColorToken::Sheet));
    }
}
