//! The view, a group chat. Each process is a phone that shows what it has delivered, above its hold-back queue
//! if the algorithm needs one. Messages travel below them.

mod fields;
mod history;
mod label;
mod layout;
mod phone;
mod queue;

use faultscope_lab::prelude::*;
use faultscope_protocol::broadcast::{Dependency, Message, Order, Process, Reliability, SEQUENCER};

use self::history::Chat;
use self::layout::Layout;
use super::model::BroadcastModel;
use super::strings::{self, variant};
use super::{Node, World, query};

impl LabView for BroadcastModel {
    type History = Chat;

    const FORMATTERS: Formatters<Process> =
        Formatters::new(strings::message, strings::note, strings::command, strings::reply);
    const STATE: StateFn<Process> = fields::state;
    const FIELDS: &'static [FieldGroup] = strings::FIELDS;
    const PARTS: &'static [&'static str] = &["queues", "counters", "composers"];
    const ANSWER_PARTS: &'static [&'static str] = &["swaps", "hint", "anomalies", "drafts", "reasons"];

    /// Lists the processes that are `behind` with their deliveries, those whose latest deliveries are `misordered`, and those
    /// whose history was `erased`. Counts the messages that are `held`, and says whether two chats have `swapped` messages.
    /// Unlike the monitors, this reads memory, which outlives a lost disk.
    fn summary(&self, world: World<'_>, chat: &Chat, _: &Settings) -> Map<String, Value> {
        let is_misordered = |id: &NodeId| chat.bubbles(*id).iter().any(|bubble| bubble.overtaken.is_some());
        let misordered: Vec<NodeId> = world.servers().map(|node| node.id).filter(is_misordered).collect();
        merge_fields([json!({
            "behind": behind(world),
            "misordered": misordered,
            "swapped": world.servers().any(|one| world.servers().any(|other| chat.has_swap(one.id, other.id))),
            "erased": chat.erased.iter().copied().collect::<Vec<_>>(),
            "held": world.messages_in_flight().filter(|message| message.held).count() as u64,
        })])
    }

    fn node_name(&self, _: World<'_>, node: Node<'_>, _: Lang) -> String {
        strings::process_name(node.id).to_owned()
    }

    fn appearance(&self, _: World<'_>, node: Node<'_>, wording: Wording<'_>) -> NodeAppearance {
        let is_sequencer = self.order == Order::Sequencer && node.id == SEQUENCER;
        let role =
            if is_sequencer { strings::VIEW_SEQUENCER } else { strings::VIEW_MEMBER }.get(wording.lang);
        let remark = match node.machine().map_or(0, |process| process.queue.held_back().count()) {
            0 => String::new(),
            count => fill!(strings::VIEW_HELD_BACK, wording.lang, count),
        };
        NodeAppearance { role: role.to_owned(), remark, ..NodeAppearance::default() }
    }

    fn draw(&self, world: World<'_>, chat: &Chat, diagram: &mut Diagram<'_>) {
        let holds_back = self.order != Order::Unordered
            || world.params().is_some_and(|params| params.reliability == Reliability::Uniform);
        let (mut area, count) =
            (diagram.area().inflated(4.0).centered(1_000.0, 620.0), world.servers().len());
        let headline =
            fill!(strings::VIEW_HEADLINE, diagram.lang(), current = count - behind(world).len(), count);
        diagram.optional_headline(&mut area, &headline, Tint::Neutral);
        let layout = Layout::new(diagram, area, count, holds_back);
        let mut left_rows = phone::Rows::new();
        for (index, node) in world.servers().enumerate() {
            let (phone, tray) = (layout.phone(index), layout.queue(index));
            let rows = phone::draw(diagram, phone, node, chat);
            if holds_back {
                diagram.part("queues", |diagram| {
                    queue::draw(diagram, tray, node, chat);
                    diagram.widgets(node.id).arrow(
                        tray.at(0.5, 0.0),
                        phone.at(0.5, 1.0),
                        ColorToken::Control,
                    );
                });
            }
            for (left, peer) in world.servers().enumerate().take(index) {
                diagram.route(peer.id, node.id, layout.link(left, index));
            }
            if index > 0 {
                let gap = Rect::from_corners(layout.phone(index - 1).at(1.0, 0.0), phone.at(0.0, 1.0));
                diagram.part("swaps", |diagram| phone::draw_swap(diagram, gap, node.id, &left_rows, &rows));
            }
            left_rows = rows;
        }
        // Otherwise a tap selects the message, so that it can be dropped.
        if diagram.may_suggest("hold") || diagram.may_suggest("release") {
            diagram.hold_messages_on_tap();
        }
        if !diagram.is_step_by_step() {
            diagram.part("hint", |diagram| draw_hint(diagram, layout.footer, world));
        }
    }

    fn message_style(&self, _: World<'_>, sent: InFlight<'_, Message>, wording: Wording<'_>) -> MessageStyle {
        let text = match sent.body {
            Message::Data { stamp, .. } => label::stamp(stamp, wording).unwrap_or_else(|| "Data".to_owned()),
            Message::Propose { priority, .. } => {
                format!("Propose {}", wording.value(&strings::priority_pair(priority)))
            }
            Message::Agreed { priority, .. } => {
                format!("Agreed {}", wording.value(&strings::priority_pair(priority)))
            }
            Message::Ack { .. } => return MessageStyle::background(),
        };
        MessageStyle::labeled(text).with_payload(label::chip(sent.body.id(), wording))
    }

    fn controls(&self, world: World<'_>, _: &Settings) -> Vec<Control> {
        let orders = [
            (strings::CONTROL_NONE, variant::BEST_EFFORT.id, self.order == Order::Unordered),
            (strings::CONTROL_FIFO, variant::FIFO.id, self.order == Order::Fifo),
            (strings::CONTROL_CAUSAL, variant::CAUSAL.id, self.order == Order::Causal),
            (strings::CONTROL_TOTAL, variant::TOTAL.id, matches!(self.order, Order::Sequencer | Order::Isis)),
        ];
        let orders = orders.map(|(label, id, is_selected)| (label, Interaction::Variant(id), is_selected));
        let mut traveling: Vec<_> = world
            .messages_in_flight()
            .filter(|message| !message.waiting && !matches!(message.body, Message::Ack { .. }))
            .collect();
        sort_by_key(&mut traveling, |message| (message.held, message.arrives_us, message.id));
        let slowest = traveling.last().map(|message| Action::Drop(message.message_id()));
        traveling.retain(|message| !message.held);
        vec![
            Control::switch("order", strings::CONTROL_ORDER, orders),
            Control::button("reverse-arrivals", strings::CONTROL_REVERSE, reverse_arrivals(&traveling)),
            Control::button("lose-message", strings::CONTROL_LOSE, slowest),
            Control::heal(&world),
        ]
    }
}

/// Returns the delays after which `messages`, which are sorted by their time of arrival, arrive in the reverse order of sending.
fn reverse_arrivals(messages: &[InFlight<'_, Message>]) -> Vec<Action> {
    let [first, .., last] = messages else { return Vec::new() };
    // The arrivals take about as long as they would have. A message cannot be made faster, so they begin with the last.
    let gap_us = ((last.arrives_us - first.arrives_us) / (messages.len() as u64 - 1)).max(1);
    let mut delays = Vec::new();
    for message in messages {
        let sent_later = messages.iter().filter(|other| other.id > message.id).count() as u64;
        let by_us = (last.arrives_us - message.arrives_us).saturating_add(gap_us.saturating_mul(sent_later));
        if by_us > 0 {
            delays.push(Action::Delay { message: message.message_id(), by_us });
        }
    }
    delays
}

/// Returns the processes that have not delivered every message that was sent.
fn behind(world: World<'_>) -> Vec<NodeId> {
    let sent = || world.servers().map(|node| query::current_state(node).map_or(0, |process| process.sent));
    let behind = world.servers().filter(|&node| {
        let counts = query::current_state(node).map_or(&[][..], |process| &process.queue.delivered[..]);
        sent().enumerate().any(|(index, sent)| counts.get(index).copied().unwrap_or(0) < sent)
    });
    behind.map(|node| node.id).collect()
}

/// Names a held or awaited message that its recipient still lacks, and says what a tap does.
fn draw_hint(diagram: &mut Diagram<'_>, rect: Rect, world: World<'_>) {
    let is_awaited = |to, id| {
        let process = world.node(to).and_then(query::current_state);
        process.is_some_and(|process| {
            process.queue.held_back().any(|(.., needs)| needs == Dependency::Message(id))
        })
    };
    // A retransmitted or relayed copy may have overtaken the one in flight.
    let has_arrived = |to, id| {
        world.node(to).and_then(query::current_state).is_some_and(|process| {
            process.queue.has_delivered(id) || process.queue.received_after_prefix().any(|it| it == id)
        })
    };
    let late = world
        .messages_in_flight()
        .filter(|message| !has_arrived(message.to, message.body.id()))
        .filter(|message| matches!(*message.body, Message::Data { id, .. } if message.held || is_awaited(message.to, id)))
        .min_by_key(|message| (!message.held, message.id));
    let wording = diagram.wording();
    let (lang, is_any_held) = (diagram.lang(), world.messages_in_flight().any(|message| message.held));
    let has_target = is_any_held
        || world.messages_in_flight().any(|it| !it.waiting && !matches!(it.body, Message::Ack { .. }));
    if !has_target || !diagram.may_suggest(if is_any_held { "release" } else { "hold" }) {
        return;
    }
    let hint = if is_any_held { strings::VIEW_RELEASE_HINT } else { strings::VIEW_HOLD_HINT }.get(lang);
    let full = late.map_or_else(
        || hint.to_owned(),
        |message| {
            let name = strings::message_name(&message.body.id());
            fill!(
                strings::VIEW_ON_ITS_WAY,
                wording,
                message = name,
                name = strings::process_name(message.to),
                hint
            )
        },
    );
    diagram.widgets(None).first_fitting(rect, &[&full, hint], font::BODY.middle(), ColorToken::Accent);
}
