//! Decides where each waiting message rests.
//!
//! A card is placed only where its own arrow passes through it, no other arrow does, and nothing else is drawn. The
//! messages that find no such place share an envelope: on their arrow under the same conditions, or else at their
//! recipient, or else in a corner of the picture. A broadcast has a single envelope, at its sender.
//!
//! A card keeps its place from one move to the next, unless the lab or a timer needs it. New cards and arrows give way.
//! A message is *idle* if its recipient would ignore it. If one that is not idle lacks room, the idle ones go into
//! envelopes. Next, the cards become narrow, and at last an old one may go into an envelope in favour of the newest.

use faultscope_core::NodeId;
use faultscope_core::collections::sort_by_key;
use faultscope_lab::diagram::Diagram;
use faultscope_scene::{Point, Rect};

use super::arrow::{Arrow, MIN_INSET};
use super::cards::{Form, LARGE, NARROW, SMALL, Stack, node_name};
use super::envelope::{Envelope, labels, message_count, shortest_label, wish};
use super::space::{GAP, Space};

/// The number of busy links above which none has an arrow.
const MAX_ARROWS: usize = 24;
/// The distances by which the middle of an arrow may give way, in pixels. Positive ones lead away from the opposite arrow.
const BENDS: [f64; 9] = [0.0, 14.0, -14.0, 28.0, -28.0, 44.0, -44.0, 64.0, -64.0];
/// The distance that a card keeps from the earlier centre of another, in pixels. It exceeds the reach of a tap.
const CLEARANCE: f64 = 9.0;
/// The number of recipients from which messages of one type share an envelope at their sender.
const MIN_BROADCAST: usize = 3;
/// The number of stacks above which no card is given up for a newer one. Each try repeats the search.
const MAX_TRADED_STACKS: usize = 10;
/// The fraction of its arrow at which a single card rests, which leaves room for the next behind it.
const RESTING_FRACTION: f64 = 0.7;
/// The distance by which a card gives way to the arrow of a future reply, in pixels.
const REPLY_DETOUR: f64 = 100.0;
/// The number of places that are tried along an arrow.
const STEPS: u32 = 32;

/// The places of all waiting messages.
#[derive(Default)]
pub(super) struct Layout<'a> {
    /// Each arrow, with the stack whose colour it has.
    pub(super) arrows: Vec<(Arrow, &'a Stack<'a>)>,
    pub(super) cards: Vec<Card<'a>>,
    pub(super) envelopes: Vec<Envelope<'a>>,
}

/// A stack that has a card of its own.
pub(super) struct Card<'a> {
    pub(super) bounds: Rect,
    pub(super) stack: &'a Stack<'a>,
    pub(super) form: &'static Form,
}

/// The messages from one node to another.
struct Link<'a> {
    /// At least one stack: the idle ones and then the others, each the oldest first.
    stacks: Vec<&'a Stack<'a>>,
    /// The arrow, which the cards of other links avoid.
    arrow: Option<Arrow>,
    /// The cards that have kept their places.
    kept: Vec<Rect>,
    /// The stacks that need a place, in the same order.
    unplaced: Vec<&'a Stack<'a>>,
}

/// Where the card of a message was drawn.
#[derive(Debug)]
pub(super) struct Spot {
    pub(super) message: u64,
    pub(super) center: Point,
    pub(super) form: &'static Form,
    /// The [bend](Arrow::bend) of its arrow.
    pub(super) bend: f64,
}

/// The result of the search for each link, which is too slow to repeat in every frame of a movement.
#[derive(Debug, Default)]
pub(super) struct Fits {
    /// The obstacles and the cards' sizes for which it holds.
    inputs: Vec<Rect>,
    saving: Saving,
    by_link: Vec<Option<Fit>>,
}

/// What a crowded board gives up to make room.
#[derive(Clone, Copy, Debug, Default)]
struct Saving {
    /// Whether the idle messages lose their cards.
    folds_idle: bool,
    /// Whether all cards are narrow.
    is_narrow: bool,
    /// Another message that loses its card.
    folded: Option<u64>,
}

impl Saving {
    fn folds(self, stack: &Stack<'_>) -> bool {
        (self.folds_idle && stack.is_idle()) || stack.has(self.folded)
    }
}

/// The numbers of stacks that a layout leaves without cards, the most important first.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
struct Shortfall {
    /// Those that the latest move has sent, unless they are idle.
    newest: usize,
    /// All that are not idle.
    live: usize,
}

/// A way to show a link.
#[derive(Clone, Debug)]
struct Fit {
    arrow: Arrow,
    form: &'static Form,
    /// The number of the first unplaced stacks that are in an envelope.
    folded: usize,
    /// The place of that envelope, if any, and then those of the cards.
    places: Vec<Rect>,
}

impl<'a> Layout<'a> {
    /// Gives each of `stacks` a card or an envelope, and takes their places from `space`. `earlier` has the cards
    /// before the latest move.
    pub(super) fn new(
        diagram: &Diagram<'_>,
        space: &mut Space,
        stacks: &'a [Stack<'a>],
        earlier: &[Spot],
        fits: &mut Fits,
    ) -> Self {
        let mut inputs = space.taken.clone();
        inputs.extend(stacks.iter().map(|stack| stack.size(diagram, &LARGE)));
        if fits.inputs != inputs {
            *fits = Fits { inputs, ..Self::search(diagram, space, stacks, earlier) };
        }
        let (mut layout, mut rest) = Self::on_arrows(diagram, space, stacks, earlier, fits);
        for stack in stacks.iter().take(MAX_ARROWS) {
            layout.gather_broadcast(diagram, space, &mut rest, stack);
        }
        layout.widen_envelopes(space);
        layout.add_inboxes(diagram, space, rest);
        layout
    }

    /// Finds the least saving that gives cards to most of the newest messages, and then to most of the others that are not idle.
    fn search(diagram: &Diagram<'_>, space: &Space, stacks: &'a [Stack<'a>], earlier: &[Spot]) -> Fits {
        let is_newest =
            |it: &&Stack<'_>| stacks.last().is_some_and(|last| last.oldest.sent_us == it.oldest.sent_us);
        let live: Vec<&Stack<'_>> = stacks.iter().filter(|it| !it.is_idle()).collect();
        let mut savings = vec![Saving::default()];
        if live.len() < stacks.len() {
            savings.push(Saving { folds_idle: true, ..Saving::default() });
        }
        let narrow = Saving { folds_idle: true, is_narrow: true, folded: None };
        savings.push(narrow);
        if live.len() <= MAX_TRADED_STACKS {
            let old = live.iter().filter(|it| !is_newest(it));
            savings.extend(old.map(|it| Saving { folded: Some(it.oldest.id), ..narrow }));
        }
        let mut best = Fits::default();
        let mut least = Shortfall { newest: usize::MAX, live: usize::MAX };
        for saving in savings {
            if least.newest == 0 && (least.live == 0 || saving.folded.is_some()) {
                break;
            }
            let mut fits = Fits { saving, ..Fits::default() };
            let (layout, _) = Self::on_arrows(diagram, &mut space.clone(), stacks, earlier, &mut fits);
            let missing = live.iter().copied().filter(|stack| !layout.has_card(stack));
            let shortfall =
                Shortfall { newest: missing.clone().filter(is_newest).count(), live: missing.count() };
            if shortfall < least {
                best = fits;
                least = shortfall;
            }
        }
        best
    }

    fn has_card(&self, stack: &Stack<'_>) -> bool {
        self.cards.iter().any(|card| card.stack.oldest.id == stack.oldest.id)
    }

    /// Places the arrows and what lies on them. Also returns the stacks that have no room there.
    fn on_arrows(
        diagram: &Diagram<'_>,
        space: &mut Space,
        stacks: &'a [Stack<'a>],
        earlier: &[Spot],
        fits: &mut Fits,
    ) -> (Self, Vec<&'a Stack<'a>>) {
        let mut layout = Self::default();
        let mut links = links(stacks);
        let mut rest = Vec::new();
        let saving = fits.saving;
        for index in 0..links.len() {
            layout.keep_cards(diagram, space, &mut links, index, earlier, saving);
        }
        let has_arrows = links.len() <= MAX_ARROWS;
        if has_arrows {
            for link in links.iter_mut().filter(|it| it.arrow.is_none()) {
                let straightest = link.arrows(diagram, space).next();
                link.arrow = straightest;
            }
        }
        for index in 0..links.len() {
            // Cards avoid the arrows of all links, so this link's own is removed during the search.
            let arrow = links[index].arrow.take();
            let link = &links[index];
            let is_cached = index < fits.by_link.len();
            if !is_cached {
                let fit = if arrow.is_some() && !link.unplaced.is_empty() {
                    let (from, to) = link.ends();
                    let reply = Arrow::of(diagram, (to, from));
                    Search { diagram, space, links: &links, earlier, saving, reply }.best(link)
                } else {
                    None
                };
                fits.by_link.push(fit);
            }
            if let Some(fit) = &fits.by_link[index] {
                layout.add_fit(space, fit, &link.unplaced);
                links[index].arrow = Some(fit.arrow);
            } else {
                rest.extend_from_slice(&link.unplaced);
                if !link.kept.is_empty() {
                    links[index].arrow = arrow;
                }
            }
        }
        for link in links.iter().filter(|it| has_arrows || it.arrow.is_some()) {
            // A link whose messages wait at their recipient still has an arrow, if one can avoid all cards.
            let arrow = link.arrow.or_else(|| link.arrows(diagram, space).next());
            if let Some(arrow) = arrow
                && let Some(stack) = Stack::foremost(&link.stacks)
            {
                layout.arrows.push((arrow, stack));
            }
        }
        (layout, rest)
    }

    /// Adds the envelope and the cards that `fit` has for the unplaced `stacks` of a link.
    fn add_fit(&mut self, space: &mut Space, fit: &Fit, stacks: &[&'a Stack<'a>]) {
        for &place in &fit.places {
            space.take_for_message(place);
        }
        let (folded, unfolded) = stacks.split_at(fit.folded);
        let mut places = fit.places.iter().copied();
        if !folded.is_empty()
            && let Some(bounds) = places.next()
        {
            let label = shortest_label(folded);
            self.envelopes.push(Envelope { bounds, label, is_on_arrow: true, stacks: folded.to_vec() });
        }
        for (bounds, &stack) in places.zip(unfolded) {
            self.cards.push(Card { bounds, stack, form: fit.form });
        }
    }

    /// Widens the envelopes on arrows to name their messages in full, where there is room.
    fn widen_envelopes(&mut self, space: &mut Space) {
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

    /// Leaves the cards of the link at `index` in those of their `earlier` places that are still clear.
    fn keep_cards(
        &mut self,
        diagram: &Diagram<'_>,
        space: &mut Space,
        links: &mut [Link<'a>],
        index: usize,
        earlier: &[Spot],
        saving: Saving,
    ) {
        let mut kept_arrow = None;
        for stack in links[index].stacks.clone() {
            let search = Search { diagram, space, links, earlier, saving, reply: None };
            let Some((arrow, card)) = search.earlier_card(&links[index], stack) else {
                links[index].unplaced.push(stack);
                continue;
            };
            kept_arrow = Some(arrow);
            space.take_for_message(card.bounds);
            links[index].kept.push(card.bounds);
            self.cards.push(card);
        }
        links[index].arrow = kept_arrow;
    }

    /// Moves the messages without cards that have the sender and type of `model` into one envelope at that sender, if they
    /// are a broadcast and it has room.
    fn gather_broadcast(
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
    fn add_inboxes(&mut self, diagram: &Diagram<'_>, space: &mut Space, mut rest: Vec<&'a Stack<'a>>) {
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

impl Link<'_> {
    /// Returns the sender and the recipient.
    fn ends(&self) -> (NodeId, NodeId) {
        self.stacks[0].link()
    }

    /// Returns the arrows that the link can have, the straightest first.
    fn arrows(&self, diagram: &Diagram<'_>, space: &Space) -> impl Iterator<Item = Arrow> {
        let direct = Arrow::of(diagram, self.ends());
        BENDS.into_iter().filter_map(move |bend| {
            let direct = direct.as_ref()?;
            direct.bent(diagram, bend).filter(|it| space.allows(it, direct, &self.kept))
        })
    }
}

/// Groups the stacks by link. Those with the newest messages come first, and those with only idle ones last.
fn links<'a>(stacks: &'a [Stack<'a>]) -> Vec<Link<'a>> {
    let mut links: Vec<Link<'a>> = Vec::new();
    for stack in stacks {
        match links.iter_mut().find(|link| link.ends() == stack.link()) {
            Some(link) => link.stacks.push(stack),
            None => {
                links.push(Link { stacks: vec![stack], arrow: None, kept: Vec::new(), unplaced: Vec::new() });
            }
        }
    }
    for link in &mut links {
        sort_by_key(&mut link.stacks, |stack| u64::from(!stack.is_idle()));
    }
    let newest_us =
        |link: &Link<'_>| link.stacks.last().filter(|it| !it.is_idle()).map(|it| it.oldest.sent_us);
    sort_by_key(&mut links, |link| u64::MAX - newest_us(link).map_or(0, |sent_us| sent_us + 1));
    links
}

/// What the cards of one link must avoid.
struct Search<'a, 'd> {
    diagram: &'a Diagram<'d>,
    space: &'a Space,
    /// All links. The one that is being placed has no arrow.
    links: &'a [Link<'a>],
    earlier: &'a [Spot],
    saving: Saving,
    /// The arrow that a reply would have.
    reply: Option<Arrow>,
}

/// An envelope or card that needs a place on an arrow.
#[derive(Clone, Copy)]
struct Item {
    /// Only the width and height matter.
    size: Rect,
    /// The id of a card's oldest message, or `None` for an envelope.
    message: Option<u64>,
}

impl Search<'_, '_> {
    /// Returns the card of `stack` in its earlier place, and its arrow, if both are still clear.
    fn earlier_card<'s>(&self, link: &Link<'_>, stack: &'s Stack<'s>) -> Option<(Arrow, Card<'s>)> {
        if self.saving.folds(stack) {
            return None;
        }
        let spot = self.earlier.iter().find(|it| stack.has(Some(it.message)))?;
        let direct = Arrow::of(self.diagram, stack.link())?;
        let arrow = direct.bent(self.diagram, spot.bend)?;
        if !self.space.allows(&arrow, &direct, &link.kept) {
            return None;
        }
        let forms = if self.saving.is_narrow { [&NARROW, spot.form] } else { [spot.form, &NARROW] };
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
    fn best(&self, link: &Link<'_>) -> Option<Fit> {
        let stacks = &link.unplaced;
        let (from, to) = link.ends();
        let is_two_way = self.links.iter().any(|it| it.arrow.is_some() && it.ends() == (to, from));
        let arrows: Vec<Arrow> =
            link.arrows(self.diagram, self.space).filter(|it| it.bend >= 0.0 || !is_two_way).collect();
        let min_folded = stacks.iter().rposition(|it| self.saving.folds(it)).map_or(0, |index| index + 1);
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
        if self.saving.is_narrow {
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
            let ends: &[_] = if items.len() > 1 { &[Some(1.0), Some(0.0), None] } else { &[None] };
            for arrow in arrows {
                if let Some(places) = ends.iter().find_map(|&end| self.line_up(arrow, &items, end)) {
                    return Some(Fit { arrow: *arrow, form, folded, places });
                }
            }
        }
        None
    }

    /// Places `items` on an arrow. They are packed towards the fraction `end`, if any, and otherwise stay near their
    /// earlier places or [`RESTING_FRACTION`].
    fn line_up(&self, arrow: &Arrow, items: &[Item], end: Option<f64>) -> Option<Vec<Rect>> {
        let mut places: Vec<Rect> = Vec::new();
        let stops: Vec<Point> = (1..STEPS).map(|step| arrow.at(f64::from(step) / f64::from(STEPS))).collect();
        for &item in items {
            let earlier = self.earlier.iter().find(|it| Some(it.message) == item.message);
            let ideal = match (end, earlier) {
                (Some(end), _) => arrow.at(end),
                (None, Some(spot)) => spot.center,
                (None, None) => arrow.at(RESTING_FRACTION),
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

    fn is_clear(&self, place: Rect, arrow: &Arrow, siblings: &[Rect]) -> bool {
        let padded = place.inflated(GAP);
        arrow.carries(place)
            && !siblings.iter().any(|it| it.intersects(padded))
            && self.space.is_free(place)
            && !self.links.iter().any(|link| link.arrow.as_ref().is_some_and(|it| it.crosses(padded)))
    }
}
