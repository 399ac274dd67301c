//! The picture of a run that waits for the user's next move. Messages rest on their links as cards, and timers and other
//! moves are buttons beside their nodes.
//!
//! Both go in the space that the lab left free. A card lies on its own arrow and on nothing else. Messages without such a place
//! share an *envelope*, which is open while one of them is selected. A card keeps its place between moves, so a board depends on
//! the previous position, unlike any other picture. On a crowded board, a card that is old, or that its recipient would ignore,
//! may go into an envelope to make room for the newest.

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
use self::layout::{Card, Fits, Layout, Spot};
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
    fits: Fits,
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
        self.fits = Fits::default();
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

fn draw(board: &Board, diagram: &mut Diagram<'_>, variant: &dyn Variant, focus: &Focus) {
    let mut space = Space::new(diagram, &focus.hidden_nodes);
    let later = draw_timers(board, diagram, &mut space, focus);
    let stacks = cards::stacks(board, diagram, variant, focus);
    let world = diagram.source.world;
    let places = &mut *board.places.borrow_mut();
    places.start_frame(diagram.scene.viewport(), world.fingerprint(), &stacks);
    let layout = Layout::new(diagram, &mut space, &stacks, &places.earlier, &mut places.fits);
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
    for button in later {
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
    let mut later = Vec::new();
    for (index, button) in board.buttons.iter().enumerate() {
        if focus.hidden_nodes.contains(&button.node) {
            continue;
        }
        let is_sibling = |other: &&MoveButton| other.is_timer && other.node == button.node;
        let mut earlier = board.buttons[..index].iter().filter(is_sibling);
        let is_first_timer = earlier.clone().next().is_none();
        let is_standing = button.is_timer && (!is_crowded || is_first_timer);
        let is_alone = is_crowded || board.buttons.iter().filter(is_sibling).count() == 1;
        let has_choice =
            is_crowded && board.buttons.iter().filter(is_sibling).any(|it| it.text != button.text);
        if is_standing && has_choice {
            buttons::draw_menu_clock(diagram, space, button);
        } else if is_standing && buttons::draw_beside(diagram, space, button, is_alone) {
            continue;
        }
        let is_in_menu =
            diagram.options.selected == Some(button.node) && earlier.all(|it| it.text != button.text);
        if is_in_menu || button.is_lit || !button.is_timer {
            later.push(button);
        }
    }
    later
}

/// Removes the texts that something drawn at `rect`, such as a menu, would cover.
fn remove_texts(diagram: &mut Diagram<'_>, rect: Rect) {
    diagram.scene.retain(&|mark| !matches!(&mark.shape, Shape::Text(text) if text.bounds().intersects(rect)));
}
