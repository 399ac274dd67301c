//! The rules that a lab's picture obeys in every frame, judged from its marks.

mod ring;

use faultscope_scene::Scene;

use crate::prelude::*;

/// Describes each rule of its lab that the session's picture breaks.
pub(super) fn problems(session: &Session, scene: &Scene) -> Vec<String> {
    match session.lab().id {
        "ring" => ring::problems(session, scene),
        "commit" => Vec::from_iter(super::balances::problem(scene)),
        _ => Vec::new(),
    }
}
