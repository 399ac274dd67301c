//! Hotspots that select events, add events and send messages.

use faultscope_lab::prelude::*;
use faultscope_protocol::clocks::logical::{EventKind, Vector};
use faultscope_sim::LinkSelector;

use super::focus::EVENTS;
use super::history::{Entry, EventHistory};
use super::layout::Layout;
use crate::World;
use crate::query::Event;
use crate::strings::{self, command_name, process_name};

/// Starts a selection for sending a message. The sender's number and its slot's index follow once they are chosen.
pub(super) const SENDING: u32 = 1;
const SLOT_LENGTH: f64 = 28.0;

/// A part of a timeline at which an event can be added.
#[derive(Clone, Copy)]
struct Slot {
    process: NodeId,
    /// 0 for the present, and otherwise the 1-based position on the timeline.
    index: u32,
    offset: f64,
    bounds: Rect,
    at_us: u64,
}

impl Slot {
    fn is_present(&self) -> bool {
        self.index == 0
    }

    fn selection(&self) -> Vec<u32> {
        vec![SENDING, self.process.number().into(), self.index]
    }

    fn apply(&self, actions: Vec<Action>) -> Interaction {
        if self.is_present() {
            Interaction::Act(actions)
        } else {
            Interaction::Insert(actions.into_iter().map(|action| (self.at_us, action)).collect())
        }
    }
}

fn slots(layout: &Layout<'_>, world: World<'_>, now_us: u64) -> Vec<Slot> {
    let mut slots: Vec<Slot> = Vec::new();
    for node in world.servers() {
        let process = node.id;
        let span = |from, to| {
            Rect::from_corners(layout.on_line(process, from), layout.on_line(process, to))
                .inflated(SLOT_LENGTH / 2.0)
        };
        for index in 1..=(layout.present / SLOT_LENGTH) as u32 {
            let offset = (f64::from(index) - 0.5) * SLOT_LENGTH;
            let at_us = layout.time_us(offset).filter(|&at_us| {
                slots.last().is_none_or(|last| (last.process, last.at_us) != (process, at_us))
            });
            slots.extend(at_us.map(|at_us| Slot {
                process,
                index,
                offset,
                bounds: span(offset, offset),
                at_us,
            }));
        }
        if node.status == Status::Up {
            let bounds = span(layout.present + SLOT_LENGTH / 2.0, layout.length - SLOT_LENGTH / 2.0);
            slots.push(Slot { process, index: 0, offset: layout.next_offset(), bounds, at_us: now_us });
        }
    }
    slots
}

/// Returns the interaction that sends a message. One in the past gets the latency that takes it to `to`.
fn send(world: World<'_>, history: &EventHistory, from: &Slot, to: &Slot) -> Interaction {
    let command = Action::command(from.process, &format!("{}.{}", command_name::SEND, to.process));
    if from.is_present() {
        return from.apply(vec![command]);
    }
    // Delaying the message by its id would go wrong once an earlier one is inserted.
    let set = |latency| Action::Latency {
        links: LinkSelector::One { from: from.process, to: to.process },
        latency,
    };
    let latency_us = to.at_us.saturating_sub(from.at_us);
    // `Restore` leaves no override on the link, but would also end other faults.
    let reset = if history.faults == 0 { Action::Restore } else { set(world.network().latency.clone()) };
    from.apply(vec![set(Latency::uniform(latency_us..latency_us)), command, reset])
}

/// Returns the entry that an event at `slot` would create, and its offset.
fn predict(world: World<'_>, history: &EventHistory, slot: &Slot, kind: EventKind) -> Option<(Entry, f64)> {
    let (&Slot { process, at_us, .. }, node) = (slot, world.node(slot.process)?);
    let next = history.entries.iter().find(|entry| entry.event.process == process && entry.at_us > at_us);
    let (previous, wall_us) = match next {
        Some(next) => (next.previous, next.wall_us.saturating_sub_unsigned(next.at_us - at_us)),
        None => (node.machine()?.clock, node.clock.wall_us(at_us)),
    };
    let result = node.params()?.next_timestamp(process, previous, kind.received(), wall_us);
    let event =
        Event { process, kind, timestamp: result.unwrap_or(previous), past: Vector::default(), send: None };
    let rejection = result.is_err().then_some(strings::REFUSED);
    Some((
        Entry { id: 0, event, rejection, previous, at_us, wall_us, message: None, is_lost: false },
        slot.offset,
    ))
}

/// Adds the hotspots of the timelines. Returns the send and receipt of the message under the pointer, if any.
pub(super) fn add_slots(
    diagram: &mut Diagram<'_>,
    layout: &Layout<'_>,
    world: World<'_>,
    history: &EventHistory,
) -> Option<[(Entry, f64); 2]> {
    let wording = diagram.wording();
    let (slots, lang) = (slots(layout, world, diagram.now_us()), diagram.lang());
    let source = slots.iter().find(|slot| slot.selection() == diagram.selection());
    let mut target = None;
    for slot in &slots {
        let (label, interaction) = match source {
            Some(from) if from.process != slot.process && (slot.is_present() || from.at_us < slot.at_us) => {
                (strings::RECEIVE_AT, send(world, history, from, slot))
            }
            Some(_) => continue,
            None if is_sending(diagram) => (strings::SEND_FROM, Interaction::Select(slot.selection())),
            None => {
                (strings::ADD_EVENT, slot.apply(vec![Action::command(slot.process, command_name::EVENT)]))
            }
        };
        let time = if slot.is_present() {
            strings::NOW.get(lang).to_owned()
        } else {
            format!("{}.{:03} ms", slot.at_us / 1000, slot.at_us % 1000)
        };
        let label = fill!(label, wording, process = process_name(slot.process), time);
        diagram.hotspot(None, slot.bounds, Hotspot::new(label, interaction).draggable(slot.selection()));
        if diagram.is_hovered(slot.bounds) {
            target = Some(*slot);
        }
        draw_slot(diagram, layout, slot);
    }
    let from = source?;
    diagram.widgets(None).exact().pen().circle(
        layout.on_line(from.process, from.offset),
        8.0,
        Style::fill(ColorToken::Accent),
    );
    let mut to = target.filter(|_| !diagram.is_masked("preview"))?;
    if from.is_present() {
        to.at_us = to.at_us.saturating_add(world.network().latency.range_us.start);
    }
    let sent = predict(world, history, from, EventKind::Send { to: to.process })
        .filter(|sent| sent.0.rejection.is_none())?;
    let kind = EventKind::Receive { from: from.process, sent: sent.0.event.timestamp };
    Some([sent, predict(world, history, &to, kind)?])
}

fn draw_slot(diagram: &mut Diagram<'_>, layout: &Layout<'_>, slot: &Slot) {
    let (center, is_sending) = (layout.on_line(slot.process, slot.offset), is_sending(diagram));
    let is_prominent = slot.is_present() || diagram.is_hovered(slot.bounds);
    let style = Style::stroke(ColorToken::Accent, 1.25);
    let mut widgets = diagram.widgets(None).behind().named(("slot", slot.process, slot.index));
    if is_prominent {
        let cross = Rect::from_center(center, 8.0, 8.0);
        let mut pen = widgets.pen();
        pen.circle(center, 9.0, style.with_fill(ColorToken::Sheet).dashed(3.0, 2.0));
        pen.line(cross.at(0.0, 0.5), cross.at(1.0, 0.5), style).line(
            cross.at(0.5, 0.0),
            cross.at(0.5, 1.0),
            style,
        );
    } else if is_sending {
        widgets.pen().circle(center, 3.5, style.with_fill(ColorToken::Sheet));
    }
}

fn is_sending(diagram: &Diagram<'_>) -> bool {
    diagram.selection().first() == Some(&SENDING)
}

/// Lets a first tap select an event, and a second one compare another with it. A drag sends a message
/// from just after the event, or from the present if the event is its process's latest.
pub(super) fn add_events(diagram: &mut Diagram<'_>, layout: &Layout<'_>, world: World<'_>) {
    let slots = slots(layout, world, diagram.now_us());
    for (entry, offset) in layout.events() {
        let (label, selection) = match *diagram.selection() {
            [SENDING, ..] => return,
            [EVENTS, id] if id == entry.id => (strings::DESELECT_EVENT, Vec::new()),
            [EVENTS, id] if layout.events().any(|(other, _)| other.id == id) => {
                (strings::COMPARE_EVENT, vec![EVENTS, id, entry.id])
            }
            _ => (strings::SELECT_EVENT, vec![EVENTS, entry.id]),
        };
        let label = fill!(label, diagram.wording(), event = entry.name(), timestamp = entry.event.timestamp);
        let process = entry.event.process;
        let is_latest = !layout.events().any(|(other, at)| other.event.process == process && at > offset);
        let drag_selection = slots
            .iter()
            .filter(|slot| slot.process == process)
            .find(|slot| slot.is_present() || (!is_latest && slot.at_us > entry.at_us))
            .map(Slot::selection);
        diagram.hotspot(
            None,
            layout.marker((entry, offset)).inflated(2.0),
            Hotspot { drag_selection, ..Hotspot::new(label, Interaction::Select(selection)) },
        );
    }
}

/// Draws the next instruction, and the button that replaces dragging with taps.
pub(super) fn draw_prompt(diagram: &mut Diagram<'_>, mut rect: Rect) {
    let (prompt, label, selection) = match diagram.selection() {
        [SENDING] => (strings::PROMPT_SENDER, strings::CANCEL_SENDING, Vec::new()),
        [SENDING, ..] => (strings::PROMPT_RECIPIENT, strings::CANCEL_SENDING, Vec::new()),
        _ => (strings::PROMPT, strings::START_SENDING, vec![SENDING]),
    };
    let (prompt, label) = (diagram.localize(prompt), diagram.localize(label));
    diagram.button(
        None,
        rect.take_right(60.0),
        label,
        false,
        Ok(Hotspot::new(label, Interaction::Select(selection))),
    );
    diagram.widgets(None).text(rect.inset(5.0, 0.0), prompt, font::BODY.end(), ColorToken::Accent);
}
