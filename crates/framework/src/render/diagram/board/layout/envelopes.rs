//! Places the envelopes that hold the messages without cards, after the cards have been placed.
//!
//! A broadcast has a single envelope at its sender, such as "RequestVote ×4". Other messages without room on their
//! arrows wait in an *inbox*, an envelope at their recipient, or else in a corner of the picture.

use faultscope_lab::diagram::{Diagram, NodePlacement};
use faultscope_scene::Rect;

use super::Layout;
use crate::render::diagram::board::arrow::Arrow;
use crate::render::diagram::board::cards::{SMALL, Stack, node_name};
use crate::render::diagram::board::envelope::{Envelope, labels, message_count, shortest_label, wish};
use crate::render::diagram::board::space::Space;

/// The number of recipients from which messages of one type share an envelope at their sender.
const MIN_BROADCAST: usize = 3;

impl<'a> Layout<'a> {
    /// Widens the envelopes on arrows to name their messages in full, where there is room.
    pub(super) fn widen_envelopes(&mut self, space: &mut Space) {
        for envelope in self.envelopes.iter_mut().filter(|envelope| envelope.is_on_arrow) {
            space.release(envelope.bounds);
            for label in labels(&envelope.stacks) {
                if let Some(place) = widened_place(envelope, &label, space, &self.arrows) {
                    envelope.bounds = place;
                    envelope.label = label;
                    break;
                }
            }
            space.take(envelope.bounds);
        }
    }

    /// Moves the messages without cards that have the sender and type of `model` into one envelope at that sender, if they
    /// are a broadcast and it has room.
    pub(super) fn gather_broadcast(
        &mut self,
        diagram: &Diagram<'_>,
        space: &mut Space,
        rest: &mut Vec<&'a Stack<'a>>,
        model: &Stack<'_>,
    ) {
        let is_alike =
            |stack: &Stack<'_>| stack.oldest.from == model.oldest.from && stack.kind() == model.kind();
        let is_replaced = |envelope: &Envelope<'_>| {
            envelope.is_on_arrow && envelope.stacks.iter().all(|stack| is_alike(stack))
        };
        let mut stacks: Vec<&'a Stack<'a>> = Vec::new();
        for envelope in self.envelopes.iter().filter(|envelope| is_replaced(envelope)) {
            stacks.extend_from_slice(&envelope.stacks);
        }
        stacks.extend(rest.iter().copied().filter(|stack| is_alike(stack)));
        let recipients =
            diagram.placements.iter().filter(|node| stacks.iter().any(|stack| stack.oldest.to == node.id));
        if recipients.count() < MIN_BROADCAST {
            return;
        }
        let Some(sender) = diagram.placement(model.oldest.from) else { return };
        let label = format!("{} ×{}", model.kind(), message_count(&stacks));
        // The new envelope may use the room of those that it replaces. If it still has none, they keep theirs.
        let taken = space.taken.clone();
        for envelope in self.envelopes.iter().filter(|envelope| is_replaced(envelope)) {
            space.release(envelope.bounds);
        }
        let Some(bounds) = space.beside(&sender, wish(diagram.middle_of_nodes(), &label)) else {
            space.taken = taken;
            return;
        };
        space.take(bounds);
        rest.retain(|stack| !is_alike(stack));
        self.envelopes.retain(|envelope| !is_replaced(envelope));
        self.envelopes.push(Envelope { bounds, label, is_on_arrow: false, stacks });
    }

    /// Puts `rest` into envelopes that touch their recipients. The messages of all recipients without room
    /// for one share a last envelope, near the bottom right corner.
    pub(super) fn add_inboxes(
        &mut self,
        diagram: &Diagram<'_>,
        space: &mut Space,
        mut rest: Vec<&'a Stack<'a>>,
    ) {
        for node in &diagram.placements {
            let stacks: Vec<_> = rest.iter().copied().filter(|stack| stack.oldest.to == node.id).collect();
            if let Some((bounds, label)) = inbox_place(diagram, space, node, &stacks) {
                rest.retain(|stack| stack.oldest.to != node.id);
                space.take(bounds);
                self.envelopes.push(Envelope { bounds, label, is_on_arrow: false, stacks });
            }
        }
        if !rest.is_empty() {
            let label = shortest_label(&rest);
            let bounds = space.anywhere(wish(diagram.area().at(1.0, 1.0), &label));
            space.take(bounds);
            self.envelopes.push(Envelope { bounds, label, is_on_arrow: false, stacks: rest });
        }
    }
}

/// Returns a place that includes that of `envelope` and is wide enough for `label`. It must be free, and lie on the
/// envelope's own arrow and on no other of `arrows`.
fn widened_place(
    envelope: &Envelope<'_>,
    label: &str,
    space: &Space,
    arrows: &[(Arrow, &Stack<'_>)],
) -> Option<Rect> {
    let old = envelope.bounds;
    let link = envelope.stacks[0].link();
    let width = wish(old.center(), label).bounds.width.max(old.width);
    // The envelope grows evenly to both sides if it can.
    for share_on_left in [0.5, 0.25, 0.75, 0.0, 1.0] {
        let place = Rect { x: old.x - share_on_left * (width - old.width), width, ..old };
        let suits = |(arrow, stack): &(Arrow, &Stack<'_>)| {
            if stack.link() == link { arrow.carries(place) } else { !arrow.crosses(place) }
        };
        if space.is_free(place) && arrows.iter().all(suits) {
            return Some(place);
        }
    }
    None
}

/// Returns a place beside `node` for the envelope with `stacks`, and the longest label that fits there. It is near the
/// point at which the newest of them would arrive.
fn inbox_place(
    diagram: &Diagram<'_>,
    space: &Space,
    node: &NodePlacement,
    stacks: &[&Stack<'_>],
) -> Option<(Rect, String)> {
    let newest = stacks.last()?;
    let entrance = Arrow::of(diagram, newest.link()).map_or(node.bounds.at(1.0, 0.0), |arrow| arrow.at(1.0));
    let recipient = node_name(diagram, node.id, &SMALL);
    let addressed = labels(stacks).into_iter().map(|label| format!("{label}→{recipient}"));
    for label in addressed.chain([shortest_label(stacks)]) {
        if let Some(bounds) = space.beside(node, wish(entrance, &label)) {
            return Some((bounds, label));
        }
    }
    None
}
