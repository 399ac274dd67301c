//! Decides where each waiting message rests.
//!
//! A card is placed only where its own arrow passes through it, no other arrow does, and nothing else is drawn. The
//! messages that find no such place share an envelope: on their arrow under the same conditions, or else at their
//! recipient, or else in a corner of the picture. A broadcast has a single envelope, at its sender.
//!
//! A card keeps its place from one move to the next, unless the lab or a timer needs it. New cards and arrows give way.
//! A message is *idle* if its recipient would ignore it. If one that is not idle lacks room, the idle ones go into
//! envelopes. Next, the cards become narrow, and at last an old one may go into an envelope in favour of the newest.

mod envelopes;
mod link;
mod search;

use faultscope_lab::diagram::Diagram;
use faultscope_scene::{Point, Rect};

use self::link::{Link, links};
use self::search::Search;
use super::arrow::Arrow;
use super::cards::{Form, LARGE, Stack};
use super::envelope::{Envelope, shortest_label};
use super::space::Space;

/// The number of busy links above which none has an arrow.
const MAX_ARROWS: usize = 24;
/// The number of stacks above which no card is given up for a newer one. Each try repeats the search.
const MAX_TRADED_STACKS: usize = 10;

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
}
