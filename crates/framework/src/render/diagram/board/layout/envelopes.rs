//! Places the envelopes that hold the messages without cards, after the cards have been placed.

use faultscope_lab::diagram::Diagram;
use faultscope_scene::Rect;

use super::Layout;
use crate::render::diagram::board::arrow::Arrow;
use crate::render::diagram::board::cards::{SMALL, Stack, node_name};
use crate::render::diagram::board::envelope::{Envelope, labels, message_count, shortest_label, wish};
use crate::render::diagram::board::space::{GAP, Space};

/// The number of recipients from which messages of one type share an envelope at their sender.
const MIN_BROADCAST: usize = 3;

impl<'a> Layout<'a> {
    /// Widens the envelopes on arrows to name their messages in full, where there is room.
    pub(super) fn widen_envelopes(&mut self, space: &mut Space) {
        for envelope in self.envelopes.iter_mut().filter(|it| it.is_on_arrow) {
            let old = envelope.bounds;
            let link = envelope.stacks[0].link();
            let suits_arrows = |place| {
                self.arrows.iter().all(|(arrow, stack)| {
                    if stack.link() == link { arrow.carries(place) } else { !arrow.crosses(place) }
                })
            };
            space.taken.retain(|it| *it != old.inflated(GAP));
            for label in labels(&envelope.stacks) {
                let width = wish(old.center(), &label).bounds.width.max(old.width);
                let places = [0.5, 0.25, 0.75, 0.0, 1.0].map(|share| Rect {
                    x: old.x - share * (width - old.width),
                    width,
                    ..old
                });
                if let Some(place) =
                    places.into_iter().find(|&place| space.is_free(place) && suits_arrows(place))
                {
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
        let is_alike = |it: &&Stack<'_>| it.oldest.from == model.oldest.from && it.kind() == model.kind();
        let is_replaced = |it: &Envelope<'_>| it.is_on_arrow && it.stacks.iter().all(is_alike);
        let folded = self.envelopes.iter().filter(|it| is_replaced(it)).flat_map(|it| &it.stacks);
        let stacks: Vec<_> = folded.chain(&*rest).copied().filter(is_alike).collect();
        let recipients =
            diagram.placements.iter().filter(|node| stacks.iter().any(|it| it.oldest.to == node.id));
        if recipients.count() < MIN_BROADCAST {
            return;
        }
        let Some(sender) = diagram.placement(model.oldest.from) else { return };
        let label = format!("{} ×{}", model.kind(), message_count(&stacks));
        // The new envelope may use the room of those that it replaces. If it still has none, they keep theirs.
        let taken = space.taken.clone();
        space.taken.retain(|area| {
            !self.envelopes.iter().any(|it| is_replaced(it) && it.bounds.inflated(GAP) == *area)
        });
        let Some(bounds) = space.beside(&sender, wish(diagram.middle_of_nodes(), &label)) else {
            space.taken = taken;
            return;
        };
        space.take(bounds);
        rest.retain(|it| !is_alike(it));
        self.envelopes.retain(|it| !is_replaced(it));
        self.envelopes.push(Envelope { bounds, label, is_on_arrow: false, stacks });
    }

    /// Puts `rest` into envelopes that touch their recipients. Those without room for one share the last.
    pub(super) fn add_inboxes(
        &mut self,
        diagram: &Diagram<'_>,
        space: &mut Space,
        mut rest: Vec<&'a Stack<'a>>,
    ) {
        for node in &diagram.placements {
            let stacks: Vec<_> = rest.iter().copied().filter(|it| it.oldest.to == node.id).collect();
            let Some(newest) = stacks.last() else { continue };
            let entrance =
                Arrow::of(diagram, newest.link()).map_or(node.bounds.at(1.0, 0.0), |it| it.at(1.0));
            let recipient = node_name(diagram, node.id, &SMALL);
            let addressed = labels(&stacks).into_iter().map(|label| format!("{label}→{recipient}"));
            let place = |label: String| Some((space.beside(node, wish(entrance, &label))?, label));
            if let Some((bounds, label)) = addressed.chain([shortest_label(&stacks)]).find_map(place) {
                rest.retain(|it| it.oldest.to != node.id);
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
