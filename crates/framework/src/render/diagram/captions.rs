//! Names messages beside their senders, if their tokens are too small for their labels.
//!
//! A sender has one caption for each label, for as long as such a message is in flight. The place depends on the sender
//! and not on the tokens, so a caption stands still while they travel.

use faultscope_lab::diagram::{Diagram, font};
use faultscope_scene::{
    ColorToken, HitTarget, Identity, Layer, Mark, MarkRole, Point, Rect, Style, TextStyle, digest,
};
use faultscope_sim::InFlightMessage;

use super::halos::touches;
use super::places;

const FONT: TextStyle = font::BODY.bold().middle();
const LINE_HEIGHT_PX: f64 = 16.0;
/// The largest number of captions, unless there are more types of message.
const MAX_CAPTIONS: usize = 8;
/// The distance from its sender up to which a caption avoids nodes, in pixels. Further away, it would seem to be another's.
const MAX_CLEAR_DISTANCE: u16 = 24;
/// The distance from its sender beyond which a caption is left out, in pixels.
const MAX_DISTANCE: u16 = 200;
/// The distance that a caption keeps from the paths of messages if it can, in pixels.
const PATH_CLEARANCE_PX: f64 = 8.0;

/// A request for the caption of one message.
pub(super) struct Caption<'a> {
    pub(super) message: &'a InFlightMessage,
    pub(super) label: &'a str,
    pub(super) color: ColorToken,
    /// The bounds of the place that the message leaves.
    pub(super) sender: Rect,
}

/// Draws the captions, which are ordered from the oldest message to the newest.
pub(super) fn draw(diagram: &mut Diagram<'_>, captions: &[Caption<'_>]) {
    for caption in choose(captions) {
        let size = (FONT.width_of(caption.label) + 4.0, LINE_HEIGHT_PX);
        let Some(bounds) = find_place(diagram, caption.sender, size) else { continue };
        diagram.occupied.push((bounds, None));
        let style = Style::fill(caption.color).with_halo(ColorToken::Sheet);
        let mut pen = diagram.scene.pen(Layer::Labels, HitTarget::Message(caption.message.id));
        let baseline = bounds.center() + Point::new(0.0, 4.1);
        let identity = Identity { name: digest((caption.message.from, caption.label)), ..Identity::EXACT };
        pen.identify(identity).text(baseline, caption.label.to_owned(), FONT, style);
    }
}

/// Returns whether a mark is a caption. It has the same identity for as long as it is shown.
pub(super) const fn is_caption(mark: &Mark) -> bool {
    matches!((mark.hit_target, mark.identity.role), (HitTarget::Message(_), MarkRole::Exact))
        && mark.identity.name != 0
}

/// Returns the oldest caption for each sender and label. Beyond [`MAX_CAPTIONS`], it adds only those of new types.
fn choose<'a, 'b>(captions: &'a [Caption<'b>]) -> Vec<&'a Caption<'b>> {
    let mut chosen: Vec<&Caption<'_>> = Vec::new();
    for caption in captions {
        let is_repeated = chosen
            .iter()
            .any(|other| other.message.from == caption.message.from && other.label == caption.label);
        let is_new_type = chosen.iter().all(|other| other.message.body.name() != caption.message.body.name());
        if !is_repeated && (chosen.len() < MAX_CAPTIONS || is_new_type) {
            chosen.push(caption);
        }
    }
    chosen
}

/// Returns a place of `size` near `sender` that covers no text.
fn find_place(diagram: &Diagram<'_>, sender: Rect, size: (f64, f64)) -> Option<Rect> {
    // Messages fly between the nodes, so the outside is tried first.
    let outwards = diagram.middle_of_nodes().turn_to(sender.center());
    let within = |distance| places::around(sender, size, diagram.scene.viewport(), outwards, 4..distance);
    // The lines to all nodes stand for the paths, because those that are in use change while the caption is shown.
    let is_off_paths = |place: &Rect| {
        let mut others = diagram.placements.iter().filter(|other| other.bounds != sender);
        !others
            .any(|other| touches(sender.center(), other.bounds.center(), place.inflated(PATH_CLEARANCE_PX)))
    };
    let mut nearest = None;
    for place in within(MAX_CLEAR_DISTANCE).filter(|place| diagram.is_free(*place)) {
        if is_off_paths(&place) {
            return Some(place);
        }
        nearest.get_or_insert(place);
    }
    nearest.or_else(|| within(MAX_DISTANCE).find(|place| diagram.is_uncovered(*place)))
}
