//! The picture of a run that waits for the user's next move. Messages rest on their links as cards, and timers and other
//! moves are buttons beside their nodes.

mod buttons;
mod cards;
mod space;

use std::cell::RefCell;
use std::rc::Rc;

use faultscope_core::NodeId;
use faultscope_lab::Variant;
use faultscope_lab::diagram::Diagram;
use faultscope_lab::interaction::Hotspot;

use self::cards::Places;
use self::space::Space;
use crate::run::focus::Focus;

/// The number of timers above which each node shows only its first, or the selected node one of each kind.
const MAX_TIMERS: usize = 5;

/// What a diagram offers while the user schedules the run step by step.
///
/// Each waiting message is a hit target. Equal messages on one link share a card, whose target is the oldest.
#[derive(Clone, Debug)]
pub struct Board {
    /// The moves that have a button. Earlier ones stand closer to their nodes.
    pub buttons: Vec<MoveButton>,
    /// The id of the message that a hint lights.
    pub lit_message: Option<u64>,
    /// The virtual time from which the messages sent are shown, in microseconds.
    pub shown_from_us: u64,
    places: Rc<RefCell<Places>>,
    /// The drawing code, so that only a page that creates a board downloads it.
    pub(super) draw: fn(&Self, &mut Diagram<'_>, &dyn Variant, &Focus),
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
        std::hint::black_box(Self { buttons, lit_message, shown_from_us: 0, places: Rc::default(), draw })
    }

    /// Keeps each card where `previous` last drew it, so that a move does not shift the others.
    pub fn continue_from(&mut self, previous: &Self) {
        self.places = Rc::clone(&previous.places);
    }
}

impl PartialEq for Board {
    fn eq(&self, other: &Self) -> bool {
        self.buttons == other.buttons
            && self.lit_message == other.lit_message
            && self.shown_from_us == other.shown_from_us
    }
}

fn draw(board: &Board, diagram: &mut Diagram<'_>, variant: &dyn Variant, focus: &Focus) {
    let mut space = Space::new(diagram, &focus.hidden_nodes);
    let is_crowded = board.buttons.iter().filter(|button| button.is_timer).count() > MAX_TIMERS;
    // What a tap or a hint adds comes after the cards, so that it displaces none.
    let mut later = Vec::new();
    for (index, button) in board.buttons.iter().enumerate() {
        let is_sibling = |other: &&MoveButton| other.is_timer && other.node == button.node;
        let mut earlier = board.buttons[..index].iter().filter(is_sibling);
        let is_shown = match diagram.options.selected {
            _ if button.is_lit || !(button.is_timer && is_crowded) => true,
            Some(node) => node == button.node && earlier.all(|other| other.text != button.text),
            None => earlier.next().is_none(),
        };
        let is_alone = if is_crowded {
            diagram.options.selected.is_none()
        } else {
            board.buttons.iter().filter(is_sibling).count() == 1
        };
        if !is_shown || focus.hidden_nodes.contains(&button.node) {
            continue;
        }
        if button.is_timer && (is_alone || !is_crowded) {
            buttons::draw(diagram, &mut space, button, is_alone);
        } else {
            later.push(button);
        }
    }
    cards::draw(board, diagram, &mut space, variant, focus);
    for button in later {
        buttons::draw(diagram, &mut space, button, false);
    }
}
