//! An overlay of the Merkle tree that two replicas are comparing, with one row per level.

use faultscope_core::{NodeId, collections};
use faultscope_framework::lab::appearance::{ScreenClass};
use faultscope_protocol::quorum::{MAX_KEYS, Message, Subtree};
use faultscope_scene::{ColorToken, HitTarget, Layer, Point, Rect, Style, TextStyle};

use super::World;
use super::state::{replicas, storage};

const LABEL: TextStyle = TextStyle::sans(11.0);
const ROW_HEIGHT: f64 = 18.0;

/// Returns whether both servers replicate `key` and hold different versions of it.
fn differs(world: World<'_>, (one, other): (NodeId, NodeId), key: u8) -> bool {
    let versions = |id: NodeId| world.node(id).and_then(storage).and_then(|(store, _)| store.get(&key));
    [one, other].iter().all(|id| replicas(world, key).any(|replica| replica == *id))
        && versions(one) != versions(other)
}

