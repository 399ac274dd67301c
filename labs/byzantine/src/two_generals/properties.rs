//! The monitor of coordinated attack.

use faultscope_lab::prelude::*;
use faultscope_protocol::byzantine::two_generals::{Note, sender};

use super::{Step, World};
use crate::strings::{evidence, property};

pub(super) fn all() -> Vec<Property> {
    vec![property::COORDINATED_ATTACK.always([None; 2], coordinated_attack)]
}

/// Compares the generals' `latest` decisions, each a round and whether he attacked, if they are for the same round.
fn coordinated_attack(
    latest: &mut [Option<(i64, bool)>; 2],
    world: World<'_>,
    step: Step<'_>,
) -> Observation {
    // Generals who have both restarted use a round's number again.
    if step.command().is_some() && world.params().is_some_and(|params| !params.is_automatic) {
        *latest = [None; 2];
    }
    let Some(&Note::Decided { round, attacks }) = step.notes().next() else {
        return Observation::NotApplicable;
    };
    latest[usize::from(step.node == Some(sender(1)))] = Some((round, attacks));
    let [Some(first), Some(second)] = *latest else { return Observation::NotApplicable };
    match [first, second] {
        [(first, _), (second, _)] if first != second => Observation::NotApplicable,
        [first, second] if first == second => Observation::Held,
        [_, (_, is_second)] => Observation::violated(evidence::CoordinatedAttack {
            node: &sender(is_second.into()),
            round: &round,
        }),
    }
}
