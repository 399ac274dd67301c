//! An overlay of the Merkle tree that two replicas are comparing, with one row per level.

use faultscope_core::{NodeId, collections};
use faultscope_framework::lab::appearance::{Diagram, ScreenClass};
use faultscope_protocol::quorum::{MAX_KEYS, Message, Subtree};
use faultscope_scene::{ColorToken, HitTarget, Layer, Point, Rect, Style, TextStyle};

use super::World;
use super::state::{replicas, storage};

const LABEL: TextStyle = TextStyle::sans(11.0);
const ROW_HEIGHT: f64 = 18.0;

/// Draws the tree in a free area while a hash is in flight between two divergent replicas. Differing subtrees
/// are highlighted, and those being compared have a thick border.
pub(super) fn draw(world: World<'_>, diagram: &mut Diagram<'_>) {
    let hashes = world.messages_in_flight().filter_map(|message| match message.body {
        Message::Hash { branch, .. } => Some(((message.from, message.to), *branch)),
        _ => None,
    });
    let mut hashes: Vec<((NodeId, NodeId), Subtree)> = hashes.collect();
    collections::sort(&mut hashes);
    let differing = |&(pair, _): &((NodeId, NodeId), Subtree)| {
        let keys: Vec<u8> = (1..=MAX_KEYS).filter(|&key| differs(world, pair, key)).collect();
        (!keys.is_empty()).then_some((pair, keys))
    };
    let Some((pair, keys)) = hashes.iter().find_map(differing) else { return };
    let unit = if diagram.options.class == ScreenClass::Desktop { 27.0 } else { 18.0 };
    let (width, height) = (unit * f64::from(MAX_KEYS), ROW_HEIGHT * 5.0);
    let Some(corner) = find_free_position(diagram, width, height) else { return };
    let title = format!("{} ↔ {}", pair.0, pair.1);
    diagram.draw_label(
        Point::new(corner.x + width / 2.0, corner.y + 12.0),
        &title,
        LABEL.middle(),
        ColorToken::InkSoft,
        HitTarget::None,
    );
    let mut row = vec![Subtree::ROOT];
    for level in 1..=4 {
        for &branch in &row {
            let (first, last) = branch.key_range();
            let left = corner.x + unit * f64::from(first - 1);
            let rect = Rect::new(
                left + 1.0,
                corner.y + ROW_HEIGHT * f64::from(level) + 1.0,
                unit * f64::from(last - first + 1) - 2.0,
                ROW_HEIGHT - 2.0,
            );
            let is_compared = hashes.contains(&(pair, branch));
            // Hide the difference during a lesson question, since it would usually give away the answer.
            let is_revealed = is_compared || !diagram.options.is_question_open;
            let (fill, edge) = match is_revealed && keys.iter().any(|key| (first..=last).contains(key)) {
                true => (ColorToken::WarnWash, ColorToken::Warn),
                false => (ColorToken::Sunk, ColorToken::Control),
            };
            let style = Style::fill(fill).with_stroke(edge, if is_compared { 2.5 } else { 1.0 });
            let mut pen = diagram.scene.pen(Layer::Strips, HitTarget::None);
            pen.rect(rect, 0.0, style);
            let name = branch.to_string();
            if LABEL.width_of(&name) <= rect.width - 2.0 {
                pen.text(
                    Point::new(rect.center().x, rect.center().y + 4.0),
                    name,
                    LABEL.middle(),
                    Style::fill(ColorToken::Ink),
                );
            }
        }
        row = row.into_iter().flat_map(Subtree::children).collect();
    }
    diagram.reserve(Rect::new(corner.x, corner.y, width, height));
}

/// Returns whether both servers replicate `key` and hold different versions of it.
fn differs(world: World<'_>, (one, other): (NodeId, NodeId), key: u8) -> bool {
    let versions = |id: NodeId| world.node(id).and_then(storage).and_then(|(store, _)| store.get(&key));
    [one, other].iter().all(|id| replicas(world, key).any(|replica| replica == *id))
        && versions(one) != versions(other)
}

/// Returns the first free position, trying the centre and then the corners.
fn find_free_position(diagram: &Diagram<'_>, width: f64, height: f64) -> Option<Point> {
    let (middle, frame) = (diagram.center, diagram.options);
    let (y, correct) = (middle.y - height / 2.0, frame.width - width - 12.0);
    let candidates = [
        Point::new(middle.x - width / 2.0, y + 20.0),
        Point::new(middle.x - width / 2.0, y),
        Point::new(correct, 12.0),
        Point::new(12.0, 12.0),
        Point::new(correct, frame.height - height - 12.0),
        Point::new(12.0, frame.height - height - 12.0),
    ];
    candidates.into_iter().find(|at| diagram.is_free(Rect::new(at.x, at.y, width, height)))
}
