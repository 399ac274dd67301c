//! The *board*: the picture of a run that the user schedules step by step, while it waits for the next move.
//!
//! - Each link with waiting messages has a dotted *arrow*.
//! - A message lies on its arrow as a *card*, which the user taps to deliver it. Equal messages on one link form a
//!   *stack*, and share a card.
//! - Messages without room for a card share an *envelope*, which is open while one of them is selected.
//! - Timers and other moves are *buttons* beside their nodes.
//!
//! All of these go in the [space] that the lab left free, and [`layout`] decides where. A card keeps its place between
//! moves, so a board depends on the previous position, unlike any other picture.

mod arrow;
mod buttons;
mod cards;
mod envelope;
mod layout;
mod space;

use std::cell::RefCell;
use std::rc::Rc;

use faultscope_core::NodeId;
use faultscope_lab::Variant;
use faultscope_lab::diagram::Diagram;
use faultscope_lab::interaction::Hotspot;
use faultscope_scene::{HitTarget, Layer, Point, Rect, Shape, Style};

use self::cards::Stack;
use self::layout::{Card, Layout, Plan, Spot};
use self::space::Space;
use super::motion::dropped_marker;
use crate::run::focus::Focus;

/// The number of timers above which each node of a narrow diagram shows only one clock. The selected node shows one of
/// each kind.
const MAX_NARROW_TIMERS: usize = 3;
/// The same for a wide diagram.
const MAX_WIDE_TIMERS: usize = 5;

/// What a diagram offers while the user schedules the run step by step.
///
/// Equal messages on one link share a card, whose hit target is the oldest. Cards without room are in envelopes, and the one
/// with the selected message is open.
#[derive(Clone, Debug)]
pub struct Board {
    /// The moves that have a button. Earlier ones stand closer to their nodes.
    pub buttons: Vec<MoveButton>,
    /// The id of the message that a hint lights.
    pub lit_message: Option<u64>,
    /// The ids of the messages that their recipients would ignore, which are dimmed and get cards last.
    pub ignored_messages: Vec<u64>,
    /// The ids of the only messages to show, or `None` for all.
    pub shown_messages: Option<Vec<u64>>,
    places: Rc<RefCell<Places>>,
    /// The drawing code, so that only a page that creates a board downloads it.
    pub(super) draw: fn(&Self, &mut Diagram<'_>, &dyn Variant, &Focus),
}

/// Where the cards were drawn.
#[derive(Debug, Default)]
struct Places {
    /// The viewport of the latest frame.
    view: Rect,
    /// The run's fingerprint in the latest frame.
    fingerprint: u64,
    /// The places in the latest frame.
    latest: Vec<Spot>,
    /// The places before the latest move, for the messages that still wait.
    earlier: Vec<Spot>,
    /// The cached search for the places of the new cards.
    plan: Plan,
}

impl Places {
    /// Starts a frame. After a move, the latest places become the earlier ones. After a resize, all are forgotten.
    fn start_frame(&mut self, view: Rect, fingerprint: u64, stacks: &[Stack<'_>]) {
        if self.view == view && self.fingerprint == fingerprint {
            return;
        }
        self.earlier = std::mem::take(&mut self.latest);
        if self.view == view {
            self.earlier.retain(|spot| stacks.iter().any(|stack| stack.has(Some(spot.message))));
        } else {
            self.earlier.clear();
        }
        self.view = view;
        self.fingerprint = fingerprint;
        self.plan = Plan::default();
    }

    /// Records where `layout` has the card of each message.
    fn record(&mut self, layout: &Layout<'_>) {
        self.latest.clear();
        for &Card { bounds, stack, form } in &layout.cards {
            let center = bounds.center();
            let arrow = layout.arrows.iter().find(|(_, other)| other.link() == stack.link());
            let bend = arrow.map_or(0.0, |(arrow, _)| arrow.bend);
            self.latest.extend(stack.ids.iter().map(|&message| Spot { message, center, form, bend }));
        }
    }
}

/// A button beside a node.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct MoveButton {
    /// The node at which the move is made.
    pub node: NodeId,
    /// A short localised text.
    pub text: String,
    /// Whether it has a clock icon. If space is short, a node's only timer has no text.
    pub is_timer: bool,
    /// Whether a hint lights it.
    pub is_lit: bool,
    /// The accessible name and the effect.
    pub hotspot: Hotspot,
}

impl Board {
    /// Creates a board. Calling this links the code that draws it.
    pub fn new(buttons: Vec<MoveButton>, lit_message: Option<u64>) -> Self {
        // The optimiser would otherwise turn the only value of the pointer into a direct call.
        std::hint::black_box(Self {
            buttons,
            lit_message,
            ignored_messages: Vec::new(),
            shown_messages: None,
            places: Rc::default(),
            draw,
        })
    }

    /// Keeps each card where `previous` drew it, so that a hasty tap delivers no wrong message.
    pub fn continue_from(&mut self, previous: &Self) {
        self.places = Rc::clone(&previous.places);
    }
}

impl PartialEq for Board {
    fn eq(&self, other: &Self) -> bool {
        self.buttons == other.buttons
            && self.lit_message == other.lit_message
            && self.ignored_messages == other.ignored_messages
            && self.shown_messages == other.shown_messages
    }
}

/// Places and draws the buttons, arrows, cards and envelopes.
fn draw(board: &Board, diagram: &mut Diagram<'_>, variant: &dyn Variant, focus: &Focus) {
    let mut space = Space::new(diagram, &focus.hidden_nodes);
    let other_buttons = draw_timers(board, diagram, &mut space, focus);
    let stacks = cards::stacks(board, diagram, variant, focus);
    let world = diagram.source.world;
    let places = &mut *board.places.borrow_mut();
    places.start_frame(diagram.scene.viewport(), world.fingerprint(), &stacks);
    let layout = Layout::new(diagram, &mut space, &stacks, &places.earlier, &mut places.plan);
    places.record(&layout);
    for (arrow, stack) in &layout.arrows {
        arrow.draw(&mut diagram.scene, stack.link(), stack.color());
    }
    for card in &layout.cards {
        card.stack.draw(diagram, card.bounds, card.form);
    }
    for envelope in &layout.envelopes {
        envelope.draw(diagram);
    }
    // Buttons that appear on a tap or a hint are placed after the cards, so that no card moves to make room for them.
    for button in other_buttons {
        buttons::draw_anywhere(diagram, &mut space, button);
    }
    for envelope in &layout.envelopes {
        envelope.draw_contents(diagram);
    }
    // A card also disappears when its message is lost or moves into an envelope. An invisible marker tells `Motion` that
    // such a message was not delivered, so that its card does not travel to the recipient.
    for message in world.recently_dropped().map(|lost| &lost.message).chain(world.messages_in_flight()) {
        let mut pen = diagram.scene.pen(Layer::Messages, HitTarget::None);
        pen.identify(dropped_marker(HitTarget::Message(message.id)));
        pen.circle(Point::default(), 0.0, Style::default());
    }
}

/// Draws the timers that stand beside their nodes whatever is selected or lit. Returns the other buttons to be shown.
/// A timer without room is in its node's menu.
fn draw_timers<'a>(
    board: &'a Board,
    diagram: &mut Diagram<'_>,
    space: &mut Space,
    focus: &Focus,
) -> Vec<&'a MoveButton> {
    let max_timers = if diagram.is_wide() { MAX_WIDE_TIMERS } else { MAX_NARROW_TIMERS };
    let is_crowded = board.buttons.iter().filter(|button| button.is_timer).count() > max_timers;
    let mut other_buttons = Vec::new();
    for (index, button) in board.buttons.iter().enumerate() {
        if focus.hidden_nodes.contains(&button.node) {
            continue;
        }
        let mut earlier_timers = timers_at(&board.buttons[..index], button.node);
        let is_first_timer = earlier_timers.clone().next().is_none();
        if button.is_timer && (!is_crowded || is_first_timer) {
            let mut all_timers = timers_at(&board.buttons, button.node);
            let may_omit_text = is_crowded || all_timers.clone().count() == 1;
            let stands_for_different_timers = is_crowded && all_timers.any(|timer| timer.text != button.text);
            if stands_for_different_timers {
                buttons::draw_menu_clock(diagram, space, button);
            } else if buttons::draw_beside(diagram, space, button, may_omit_text) {
                continue;
            }
        }
        // The menu of the selected node lists each text once.
        let is_in_menu = diagram.options.selected == Some(button.node)
            && earlier_timers.all(|timer| timer.text != button.text);
        if is_in_menu || button.is_lit || !button.is_timer {
            other_buttons.push(button);
        }
    }
    other_buttons
}

/// Returns those of `buttons` that are timers of `node`.
fn timers_at(buttons: &[MoveButton], node: NodeId) -> impl Iterator<Item = &MoveButton> + Clone {
    buttons.iter().filter(move |button| button.is_timer && button.node == node)
}

/// Removes the texts that something drawn at `rect`, such as a menu, would cover.
fn remove_texts(diagram: &mut Diagram<'_>, rect: Rect) {
    diagram.scene.retain(&|mark| !matches!(&mark.shape, Shape::Text(text) if text.bounds().intersects(rect)));
}
