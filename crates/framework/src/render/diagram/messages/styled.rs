//! How one message is drawn: as a token or a dot, how large, and on which route.

use faultscope_lab::diagram::{Diagram, MessageStyle};
use faultscope_scene::MarkRole;
use faultscope_sim::InFlightMessage;

use crate::render::diagram::course::progress_at;
use crate::render::diagram::places;
use crate::render::diagram::route::Route;
use crate::render::diagram::tokens::{Look, Token};
use crate::run::focus::Focus;

/// The radius of the dot of a message that is drawn in a batch.
pub(super) const BATCHED_RADIUS_PX: f64 = 2.0;
/// The fraction of its flight at which a held message stops.
const HELD_PROGRESS: f64 = 0.5;
/// The length of the shortest route on which a token is seen to move, in pixels.
const MIN_ROUTE_PX: f64 = 56.0;

/// A message, and how it is drawn.
pub(super) struct StyledMessage<'a> {
    pub(super) message: &'a InFlightMessage,
    pub(super) style: MessageStyle,
    /// Whether it is outside a lesson's focus.
    pub(super) is_faint: bool,
}

impl StyledMessage<'_> {
    pub(super) fn look(&self) -> Look {
        Look::of(&self.style, self.message.body.is_reply())
    }

    /// Returns the token, unless the message is a dot.
    pub(super) fn token(&self) -> Option<Token<'_>> {
        if self.is_faint || self.style.is_background { None } else { Some(Token::of(&self.style)) }
    }

    /// Returns whether a dot is of the smallest size. A request with a payload is larger, so that a stream shows each.
    pub(super) fn is_small_dot(&self) -> bool {
        self.style.is_background && (self.style.payload.is_none() || self.message.body.is_reply())
    }

    pub(super) fn dot_radius(&self) -> f64 {
        if self.is_small_dot() {
            3.0
        } else if self.is_faint {
            4.5
        } else {
            6.0
        }
    }

    /// Returns the width and height of `token`, or else of the dot, in pixels.
    pub(super) fn size(&self, token: Option<&Token<'_>>) -> (f64, f64) {
        token.map_or((2.0 * self.dot_radius(), 2.0 * self.dot_radius()), Token::size)
    }
}

/// Returns whether a lesson dims the picture, and does not light the type of this message.
pub(super) fn is_unlit(focus: &Focus, message: &InFlightMessage) -> bool {
    focus.dims() && !focus.lights(message.body.name())
}

/// Returns a message's label or, if it has none, the name of its type.
pub(super) fn name_of<'a>(StyledMessage { message, style, .. }: &'a StyledMessage<'_>) -> &'a str {
    if style.label.is_empty() { message.body.name() } else { &style.label }
}

/// Returns the fraction of its flight after which a message is drawn.
pub(super) fn shown_progress(message: &InFlightMessage, now_us: u64) -> f64 {
    let progress = progress_at(message, now_us);
    if message.held { progress.min(HELD_PROGRESS) } else { progress }
}

/// Returns a route on which a token with this width and height has room to move, and stays in view.
pub(super) fn route_of(diagram: &Diagram<'_>, message: &InFlightMessage, size: (f64, f64)) -> Option<Route> {
    let route = Route::of_message(diagram, message)?.at_least(MIN_ROUTE_PX);
    Some(route.within(places::centers(size, diagram.scene.viewport())))
}

/// Returns the role of a message's marks, which tells the animation who sent it and who receives it.
pub(super) fn role_of(message: &InFlightMessage) -> MarkRole {
    MarkRole::Message(message.from.code(), message.to.code())
}
