//! Decides where each waiting message rests on the [board](crate::render::diagram::board).
//!
//! A card is placed only where its own arrow passes through it, no other arrow does, and nothing else is drawn. A layout
//! is built in three stages:
//!
//! 1. The cards from before the latest move keep their places, unless the lab or a timer now needs those.
//! 2. Link by link, the [`search`] finds places for the other cards. It may bend the arrow, and may *fold* some
//!    messages into an envelope on the arrow.
//! 3. The messages that are still left go into [`envelopes`] beside their nodes.
//!
//! If that leaves messages without cards, the first two stages are tried again with ever greater [`Concession`]s. The
//! first to lose their cards are the *idle* messages, which their recipients would ignore.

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

/// The cached result of the search, which is too slow to repeat in every frame of a movement.
#[derive(Debug, Default)]
pub(super) struct Plan {
    /// The obstacles and the cards' sizes for which it holds.
    inputs: Vec<Rect>,
    concession: Concession,
    /// The fit of each link that has been searched, or `None` if it has nothing to place or no room.
    by_link: Vec<Option<Fit>>,
}

/// What a crowded board gives up to make room.
#[derive(Clone, Copy, Debug, Default)]
struct Concession {
    /// Whether the idle messages lose their cards.
    folds_idle: bool,
    /// Whether all cards are narrow.
    is_narrow: bool,
    /// Another message that loses its card.
    folded: Option<u64>,
}

impl Concession {
    /// Returns the concessions that are worth trying, the smallest first: none, folding the idle messages, also making
    /// the cards narrow, and also folding one older message. `live` are those of `stacks` that are not idle.
    fn in_order(stacks: &[Stack<'_>], live: &[&Stack<'_>]) -> Vec<Self> {
        let mut concessions = vec![Self::default()];
        if live.len() < stacks.len() {
            concessions.push(Self { folds_idle: true, ..Self::default() });
        }
        let narrow = Self { folds_idle: true, is_narrow: true, folded: None };
        concessions.push(narrow);
        if live.len() <= MAX_TRADED_STACKS {
            for stack in live.iter().filter(|stack| !is_newest(stack, stacks)) {
                concessions.push(Self { folded: Some(stack.oldest.id), ..narrow });
            }
        }
        concessions
    }

    /// Returns whether `stack` must go into an envelope.
    fn folds(self, stack: &Stack<'_>) -> bool {
        (self.folds_idle && stack.is_idle()) || stack.has(self.folded)
    }
}

/// Returns whether `stack` was sent at the same time as the last of `stacks`.
fn is_newest(stack: &Stack<'_>, stacks: &[Stack<'_>]) -> bool {
    stacks.last().is_some_and(|last| last.oldest.sent_us == stack.oldest.sent_us)
}

/// The numbers of stacks that a layout leaves without cards, the most important first.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
struct Shortfall {
    /// Those that the latest move has sent, unless they are idle.
    newest: usize,
    /// All that are not idle.
    live: usize,
}

/// A way to fit the unplaced stacks of a link onto its arrow.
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
        plan: &mut Plan,
    ) -> Self {
        let mut inputs = space.taken.clone();
        inputs.extend(stacks.iter().map(|stack| stack.size(diagram, &LARGE)));
        if plan.inputs != inputs {
            *plan = Plan { inputs, ..Self::best_plan(diagram, space, stacks, earlier) };
        }
        let (mut layout, mut rest) = Self::on_arrows(diagram, space, stacks, earlier, plan);
        for stack in stacks.iter().take(MAX_ARROWS) {
            layout.gather_broadcast(diagram, space, &mut rest, stack);
        }
        layout.widen_envelopes(space);
        layout.add_inboxes(diagram, space, rest);
        layout
    }

    /// Finds the smallest concession that gives cards to most of the newest messages, and then to most of the others that
    /// are not idle.
    fn best_plan(diagram: &Diagram<'_>, space: &Space, stacks: &'a [Stack<'a>], earlier: &[Spot]) -> Plan {
        let live: Vec<&Stack<'_>> = stacks.iter().filter(|stack| !stack.is_idle()).collect();
        let mut best = Plan::default();
        let mut least = Shortfall { newest: usize::MAX, live: usize::MAX };
        for concession in Concession::in_order(stacks, &live) {
            // An older card is given up only for the sake of the newest.
            let is_needless = least.newest == 0 && (least.live == 0 || concession.folded.is_some());
            if is_needless {
                break;
            }
            let mut plan = Plan { concession, ..Plan::default() };
            let (layout, _) = Self::on_arrows(diagram, &mut space.clone(), stacks, earlier, &mut plan);
            let missing = live.iter().filter(|stack| !layout.has_card(stack));
            let shortfall = Shortfall {
                newest: missing.clone().filter(|stack| is_newest(stack, stacks)).count(),
                live: missing.count(),
            };
            if shortfall < least {
                best = plan;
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
        plan: &mut Plan,
    ) -> (Self, Vec<&'a Stack<'a>>) {
        let mut layout = Self::default();
        let mut links = links(stacks);
        for index in 0..links.len() {
            layout.keep_cards(diagram, space, &mut links, index, earlier, plan.concession);
        }
        let has_arrows = links.len() <= MAX_ARROWS;
        if has_arrows {
            // Each link gets a provisional arrow, so that the cards of the links before it leave room for one.
            for link in links.iter_mut().filter(|link| link.arrow.is_none()) {
                let straightest = link.arrows(diagram, space).next();
                link.arrow = straightest;
            }
        }
        let rest = layout.place_new_cards(diagram, space, &mut links, earlier, plan);
        for link in links.iter().filter(|link| has_arrows || link.arrow.is_some()) {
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

    /// Puts the unplaced stacks of each link on its arrow, as `plan` says. A link that is not yet in the plan is searched
    /// and added to it. Returns the stacks that have no room.
    fn place_new_cards(
        &mut self,
        diagram: &Diagram<'_>,
        space: &mut Space,
        links: &mut [Link<'a>],
        earlier: &[Spot],
        plan: &mut Plan,
    ) -> Vec<&'a Stack<'a>> {
        let mut rest = Vec::new();
        for index in 0..links.len() {
            // Cards avoid the arrows of all links, so this link's own is removed during the search.
            let arrow = links[index].arrow.take();
            let link = &links[index];
            let is_planned = index < plan.by_link.len();
            if !is_planned {
                let mut fit = None;
                if arrow.is_some() && !link.unplaced.is_empty() {
                    let (from, to) = link.ends();
                    let reply = Arrow::of(diagram, (to, from));
                    let search =
                        Search { diagram, space, links, earlier, concession: plan.concession, reply };
                    fit = search.best(link);
                }
                plan.by_link.push(fit);
            }
            if let Some(fit) = &plan.by_link[index] {
                self.add_fit(space, fit, &link.unplaced);
                links[index].arrow = Some(fit.arrow);
            } else {
                rest.extend_from_slice(&link.unplaced);
                if !link.kept.is_empty() {
                    links[index].arrow = arrow;
                }
            }
        }
        rest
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
        concession: Concession,
    ) {
        let mut kept_arrow = None;
        for stack in links[index].stacks.clone() {
            let search = Search { diagram, space, links, earlier, concession, reply: None };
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
