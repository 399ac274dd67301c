//! Tells what a mark of the scene belongs to: a node, a named [part](parts) of the diagram, or the background.

use faultscope_core::NodeId;
use faultscope_lab::diagram::parts;
use faultscope_scene::{ColorToken, HitTarget, Mark, Shape};

/// Returns the node to which a mark belongs.
pub(super) fn owner_of(mark: &Mark) -> Option<NodeId> {
    match mark.hit_target {
        HitTarget::Node(code) | HitTarget::Part { node: code, .. } => NodeId::from_code(code),
        _ => None,
    }
}

/// Returns a bit for each part to which a mark belongs. A mark without a part or an owner is in the part `figure`.
pub(super) fn parts_of(mark: &Mark) -> u32 {
    let is_shared = matches!(mark.hit_target, HitTarget::None | HitTarget::Link(..) | HitTarget::Key(_));
    if mark.groups == 0 && is_shared { parts::FIGURE } else { mark.groups }
}

/// Returns whether a mark is only a backdrop for others.
pub(super) fn is_background(mark: &Mark) -> bool {
    let is_faint = |color| match color {
        ColorToken::Sheet | ColorToken::Paper => true,
        ColorToken::Sunk => mark.hit_target == HitTarget::None,
        _ => false,
    };
    !matches!(mark.shape, Shape::Text(_))
        && mark.style.fill.into_iter().chain(mark.style.stroke).all(is_faint)
}
