//! Searches for the places of one link's cards on its arrow.
//!
//! The search is four nested loops, from the most important choice to the least:
//!
//! 1. [`Search::best`] varies how many stacks are folded into an envelope, and wants as few as possible.
//! 2. [`Search::fit`] tries each size of card and each bend of the arrow, and takes the first that works.
//! 3. [`Search::line_up`] places the envelope and the cards on that arrow, one after another.
//! 4. [`Search::nearest_place`] tries points along the arrow for one of them.

use faultscope_lab::diagram::Diagram;
use faultscope_scene::{Point, Rect};

use super::link::Link;
use super::{Card, Concession, Fit, Spot};
use crate::render::diagram::board::arrow::{Arrow, MIN_INSET};
use crate::render::diagram::board::cards::{Form, LARGE, NARROW, SMALL, Stack};
use crate::render::diagram::board::envelope::{shortest_label, wish};
use crate::render::diagram::board::space::{GAP, Space};

/// The distance that a card keeps from the earlier centre of another, in pixels. It exceeds the reach of a tap.
const CLEARANCE: f64 = 9.0;
/// The fraction of its arrow at which a single card rests, which leaves room for the next behind it.
const RESTING_FRACTION: f64 = 0.7;
/// The penalty of a place that the arrow of a future reply would cross, in pixels of distance from the ideal place.
const REPLY_DETOUR: f64 = 100.0;
/// The number of places that are tried along an arrow.
const STEPS: u32 = 32;

/// What the cards of one link must avoid.
pub(super) struct Search<'a, 'd> {
    pub(super) diagram: &'a Diagram<'d>,
    pub(super) space: &'a Space,
    /// All links. The one that is being placed has no arrow.
    pub(super) links: &'a [Link<'a>],
    pub(super) earlier: &'a [Spot],
    pub(super) concession: Concession,
    /// The arrow that a reply would have.
    pub(super) reply: Option<Arrow>,
}

/// An envelope or card that needs a place on an arrow.
#[derive(Clone, Copy)]
struct Item {
    /// Only the width and height matter.
    size: Rect,
    /// The id of a card's oldest message, or `None` for an envelope.
    message: Option<u64>,
}

/// Where on an arrow its items would best lie.
#[derive(Clone, Copy)]
enum Packing {
    /// As near to the recipient as possible.
    AtHead,
    /// As near to the sender as possible.
    AtTail,
    /// Near their earlier places, or else near [`RESTING_FRACTION`].
    Loose,
}

impl Search<'_, '_> {
    /// Returns the card of `stack` in its earlier place, and its arrow, if both are still clear.
    pub(super) fn earlier_card<'s>(
        &self,
        link: &Link<'_>,
        stack: &'s Stack<'s>,
    ) -> Option<(Arrow, Card<'s>)> {
        if self.concession.folds(stack) {
            return None;
        }
        let spot = self.earlier.iter().find(|spot| stack.has(Some(spot.message)))?;
        let direct = Arrow::of(self.diagram, stack.link())?;
        let arrow = direct.bent(self.diagram, spot.bend)?;
        if !self.space.allows(&arrow, &direct, &link.kept) {
            return None;
        }
        let forms = if self.concession.is_narrow { [&NARROW, spot.form] } else { [spot.form, &NARROW] };
        for form in forms {
            let size = stack.size(self.diagram, form);
            let bounds = Rect::from_center(spot.center, size.width, size.height);
            if self.is_clear(bounds, &arrow, &[]) {
                return Some((arrow, Card { bounds, stack, form }));
            }
        }
        None
    }

    /// Returns the fit with the most cards, or `None` if not even an envelope has room.
    pub(super) fn best(&self, link: &Link<'_>) -> Option<Fit> {
        let stacks = &link.unplaced;
        let (from, to) = link.ends();
        let is_two_way = self.links.iter().any(|other| other.arrow.is_some() && other.ends() == (to, from));
        // A negative bend would lead towards the arrow in the opposite direction.
        let arrows: Vec<Arrow> =
            link.arrows(self.diagram, self.space).filter(|arrow| arrow.bend >= 0.0 || !is_two_way).collect();
        let min_folded =
            stacks.iter().rposition(|stack| self.concession.folds(stack)).map_or(0, |index| index + 1);
        // Start with all stacks in the envelope, and take out one after another for as long as they fit.
        let mut best = None;
        for folded in (min_folded..=stacks.len()).rev() {
            let Some(fit) = self.fit(&arrows, stacks, folded) else { break };
            best = Some(fit);
        }
        best
    }

    /// Returns the forms that cards may have, the largest first.
    fn forms(&self) -> &'static [&'static Form] {
        if self.concession.is_narrow {
            &[&NARROW]
        } else if self.diagram.is_wide() {
            &[&LARGE, &SMALL, &NARROW]
        } else {
            &[&SMALL, &NARROW]
        }
    }

    /// Finds the largest cards, and then the straightest arrow, with which all but `folded` stacks have a card.
    fn fit(&self, arrows: &[Arrow], stacks: &[&Stack<'_>], folded: usize) -> Option<Fit> {
        for &form in self.forms() {
            let mut items = Vec::new();
            if folded > 0 {
                let label = shortest_label(&stacks[..folded]);
                items.push(Item { size: wish(Point::default(), &label).bounds, message: None });
            }
            for stack in &stacks[folded..] {
                items.push(Item { size: stack.size(self.diagram, form), message: Some(stack.oldest.id) });
            }
            let packings: &[Packing] = if items.len() > 1 {
                &[Packing::AtHead, Packing::AtTail, Packing::Loose]
            } else {
                &[Packing::Loose]
            };
            for arrow in arrows {
                if let Some(places) =
                    packings.iter().find_map(|&packing| self.line_up(arrow, &items, packing))
                {
                    return Some(Fit { arrow: *arrow, form, folded, places });
                }
            }
        }
        None
    }

    /// Returns a place on `arrow` for each of `items`, if all have one.
    fn line_up(&self, arrow: &Arrow, items: &[Item], packing: Packing) -> Option<Vec<Rect>> {
        let mut places: Vec<Rect> = Vec::new();
        let stops: Vec<Point> = (1..STEPS).map(|step| arrow.at(f64::from(step) / f64::from(STEPS))).collect();
        for &item in items {
            let earlier = self.earlier.iter().find(|spot| Some(spot.message) == item.message);
            let ideal = match (packing, earlier) {
                (Packing::AtHead, _) => arrow.at(1.0),
                (Packing::AtTail, _) => arrow.at(0.0),
                (Packing::Loose, Some(spot)) => spot.center,
                (Packing::Loose, None) => arrow.at(RESTING_FRACTION),
            };
            places.push(self.nearest_place(arrow, &stops, item, ideal, &places)?);
        }
        Some(places)
    }

    /// Returns the clear place for `item` that is nearest to `ideal`, on or beside one of the arrow's `stops`.
    fn nearest_place(
        &self,
        arrow: &Arrow,
        stops: &[Point],
        item: Item,
        ideal: Point,
        siblings: &[Rect],
    ) -> Option<Rect> {
        let Rect { width, height, .. } = item.size;
        let side = arrow.side();
        // How far the item can move sideways with the arrow still passing well inside it.
        let leeway = Point::new(side.x * (width / 2.0 - MIN_INSET), side.y * (height / 2.0 - MIN_INSET));
        let mut best = None;
        let mut best_distance = f64::INFINITY;
        for shift in [0.0, 0.5, -0.5, 1.0, -1.0] {
            for &stop in stops {
                let center = stop + leeway * shift;
                let place = Rect::from_center(center, width, height);
                let mut distance = center.distance(ideal);
                if distance < best_distance && self.blocks_reply(place) {
                    distance += REPLY_DETOUR;
                }
                if distance < best_distance
                    && !self.displaces_other_card(item, place)
                    && self.is_clear(place, arrow, siblings)
                {
                    best = Some(place);
                    best_distance = distance;
                }
            }
        }
        best
    }

    fn blocks_reply(&self, place: Rect) -> bool {
        self.reply.is_some_and(|reply| reply.crosses(place.inflated(GAP)))
    }

    /// Returns whether a card at `place` would receive a tap that was aimed at another card before the latest move.
    fn displaces_other_card(&self, item: Item, place: Rect) -> bool {
        let Some(message) = item.message else { return false };
        self.earlier
            .iter()
            .any(|spot| spot.message != message && place.inflated(CLEARANCE).contains(spot.center))
    }

    /// Returns whether `place` lies on `arrow`, and on no other arrow, none of the `siblings` placed so far, and nothing else.
    fn is_clear(&self, place: Rect, arrow: &Arrow, siblings: &[Rect]) -> bool {
        let padded = place.inflated(GAP);
        arrow.carries(place)
            && !siblings.iter().any(|sibling| sibling.intersects(padded))
            && self.space.is_free(place)
            && !self.links.iter().any(|link| link.arrow.as_ref().is_some_and(|other| other.crosses(padded)))
    }
}
