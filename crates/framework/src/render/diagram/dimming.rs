//! Applies a lesson's [`Focus`] to the marks that the lab has drawn. Nothing changes place.
//!
//! [`conceal`] removes what the lesson hides, and what a question *masks* because it would reveal the answer. [`dim`]
//! makes everything paler that the lesson does not *light*, that is, draw attention to.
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

/// Returns whether a mark is a link from or to one of `nodes`.
fn is_link_touching(mark: &Mark, nodes: &[NodeId]) -> bool {
    let HitTarget::Link(from, to) = mark.hit_target else { return false };
    has_code(nodes, from) || has_code(nodes, to)
}

/// Returns whether a mark is a link between two of `nodes`.
fn is_link_between(mark: &Mark, nodes: &[NodeId]) -> bool {
    let HitTarget::Link(from, to) = mark.hit_target else { return false };
    has_code(nodes, from) && has_code(nodes, to)
}

/// Returns whether one of `nodes` has this [code](NodeId::code).
fn has_code(nodes: &[NodeId], code: u16) -> bool {
    nodes.iter().any(|node| node.code() == code)
}

fn is_among(owner: Option<NodeId>, nodes: &[NodeId]) -> bool {
    owner.is_some_and(|id| nodes.contains(&id))
}

/// Removes hidden nodes with their links, and the parts that are hidden or masked. A masked node keeps its body and its
/// name, and loses only the texts of its data.
pub(super) fn conceal(diagram: &mut Diagram<'_>, focus: &Focus) {
    let concealed_parts = diagram.concealed_parts();
    let options = diagram.options;
    if concealed_parts == 0 && focus.hidden_nodes.is_empty() && options.masked_nodes.is_empty() {
        return;
    }
    diagram
        .scene
        .retain(&|mark| !is_concealed(mark, concealed_parts, &focus.hidden_nodes, &options.masked_nodes));
    diagram.hotspots.retain(|placed| !is_among(placed.owner, &focus.hidden_nodes));
    release_vacated_areas(diagram);
}

/// Returns whether a mark is to be removed. `concealed_parts` has a bit for each hidden or masked part.
fn is_concealed(mark: &Mark, concealed_parts: u32, hidden_nodes: &[NodeId], masked_nodes: &[NodeId]) -> bool {
    let owner = owner_of(mark);
    let is_in_concealed_part = parts_of(mark) & concealed_parts != 0;
    let is_data_text = mark.layer != Layer::Nodes && matches!(mark.shape, Shape::Text(_));
    is_in_concealed_part
        || is_among(owner, hidden_nodes)
        || is_link_touching(mark, hidden_nodes)
        || (is_data_text && is_among(owner, masked_nodes))
}

/// Forgets the occupied areas in which nothing is drawn any more, so that the captions of messages may use them.
fn release_vacated_areas(diagram: &mut Diagram<'_>) {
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
    for mark in diagram.scene.marks_mut() {
        if is_lit(mark, &focus.lit_nodes, lit_parts) || is_fault(mark) || is_background(mark) {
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

/// Returns whether the lesson draws attention to a mark. `lit_parts` has a bit for each lit part.
fn is_lit(mark: &Mark, lit_nodes: &[NodeId], lit_parts: u32) -> bool {
    let is_in_lit_part = parts_of(mark) & lit_parts != 0;
    match owner_of(mark) {
        // If the logs and n1 are lit, only the log of n1 is meant, so the logs of other nodes are dimmed.
        Some(id) => lit_nodes.contains(&id) || (is_in_lit_part && lit_nodes.is_empty()),
        None => is_in_lit_part || is_link_between(mark, lit_nodes),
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
