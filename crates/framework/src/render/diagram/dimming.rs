//! Removes what a lesson hides or masks, and dims what its beat does not light. Nothing changes place.
//!
//! A dimmed shape keeps 40% of its colours. Every text remains, and turns grey instead of fading, so that it keeps a
//! legible contrast. Faults and backgrounds are never dimmed.

use faultscope_core::NodeId;
use faultscope_lab::diagram::{Diagram, parts};
use faultscope_scene::{ColorToken, HitTarget, Layer, Mark, Rect, Shape, Text, Weight};

use super::marks::{is_background, owner_of, parts_of};
use crate::run::focus::Focus;

/// The font size from which a lower contrast is enough, in pixels (WCAG 2.2, 1.4.3).
const LARGE_TEXT_SIZE: f32 = 24.0;

/// Returns whether a mark shows a fault: it is red, a partition, or the badge of a frozen node.
fn is_fault(mark: &Mark) -> bool {
    [mark.style.fill, mark.style.stroke].contains(&Some(ColorToken::Danger))
        || matches!(mark.hit_target, HitTarget::Partition(_))
        || (mark.layer == Layer::Labels && mark.style.stroke == Some(ColorToken::Warn))
}

/// Returns whether each end of a link is among `nodes`. Any other mark has no ends.
fn ends_among(mark: &Mark, nodes: &[NodeId]) -> [bool; 2] {
    let HitTarget::Link(from, to) = mark.hit_target else { return [false; 2] };
    [from, to].map(|code| nodes.iter().any(|node| node.code() == code))
}

/// Removes hidden nodes, hidden and masked parts, and the texts of masked nodes' data.
pub(super) fn conceal(diagram: &mut Diagram<'_>, focus: &Focus) {
    let concealed = diagram.concealed_parts();
    let options = diagram.options;
    if concealed == 0 && focus.hidden_nodes.is_empty() && options.masked_nodes.is_empty() {
        return;
    }
    let is_among = |owner: Option<NodeId>, nodes: &[NodeId]| owner.is_some_and(|id| nodes.contains(&id));
    diagram.scene.retain(&|mark| {
        let is_data_text = mark.layer != Layer::Nodes && matches!(mark.shape, Shape::Text(_));
        let is_concealed = parts_of(mark) & concealed != 0
            || is_among(owner_of(mark), &focus.hidden_nodes)
            || ends_among(mark, &focus.hidden_nodes).contains(&true)
            || (is_data_text && is_among(owner_of(mark), &options.masked_nodes));
        !is_concealed
    });
    diagram.hotspots.retain(|placed| !is_among(placed.owner, &focus.hidden_nodes));
    // The captions of messages may use the space that has become free.
    let is_content = |mark: &&Mark| mark.layer >= Layer::Strips || matches!(mark.shape, Shape::Text(_));
    let contents: Vec<Rect> = diagram.scene.marks().filter(is_content).map(Mark::bounds).collect();
    diagram.occupied.retain(|(rect, _)| contents.iter().any(|bounds| bounds.intersects(*rect)));
}

/// Dims every mark that the focus does not light.
pub(super) fn dim(diagram: &mut Diagram<'_>, focus: &Focus) {
    if !focus.dims() {
        return;
    }
    let lit_parts = parts::groups_of(diagram.source.parts, &focus.lit_parts);
    let is_lit = |mark: &Mark| {
        let is_in_lit_part = parts_of(mark) & lit_parts != 0;
        match owner_of(mark) {
            Some(id) => focus.lit_nodes.contains(&id) || (is_in_lit_part && focus.lit_nodes.is_empty()),
            None => is_in_lit_part || ends_among(mark, &focus.lit_nodes) == [true; 2],
        }
    };
    for mark in diagram.scene.marks_mut() {
        if is_lit(mark) || is_fault(mark) || is_background(mark) {
            continue;
        }
        match &mut mark.shape {
            Shape::Text(text) => {
                text.text_style.weight = Weight::Regular;
                mark.style.fill = mark.style.fill.map(|color| dimmed_text_color(color, text));
            }
            _ => mark.style = mark.style.dimmed(),
        }
    }
}

fn dimmed_text_color(color: ColorToken, text: &Text) -> ColorToken {
    match color {
        // This text stands on a solid body, which is a middle tone when it is dimmed.
        ColorToken::Sheet | ColorToken::Paper | ColorToken::OnAccent | ColorToken::OnKey => ColorToken::Ink,
        _ if text.text_style.size >= LARGE_TEXT_SIZE => ColorToken::Dot,
        _ => ColorToken::Quiet,
    }
}
