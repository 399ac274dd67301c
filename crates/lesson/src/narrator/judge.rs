//! Finds the challenges that the user's latest moves meet.
//!
//! A challenge is met if one of its `reach` lines holds for the effects of a move. Those effects may come only after a
//! further move, so the few moves before the latest are judged again too.

use std::pin::Pin;

use faultscope_framework::run::move_log::{Move, MoveKind};
use faultscope_framework::run::session::Session;

use super::forecast::{self, Forecast, Horizon};
use super::script::{Challenge, Script};
use super::slices::Slices;

/// The number of latest moves whose effects can meet a challenge.
const JUDGED_MOVES: usize = 3;

/// A challenge that the moves meet.
#[derive(Clone, Debug)]
pub(super) struct Success {
    pub(super) challenge_id: String,
    /// The step from which it is met.
    pub(super) step: u64,
}

/// Finds the challenges that the latest moves meet. A figure has none, and so does not download the implementation.
pub(super) trait Judge {
    /// Tests the open challenges on the effects of `moves`, of which the latest comes first. It simulates them in `copy`, and moves
    /// its cursor. `present_step` is the user's cursor.
    fn judge<'a>(
        &'a self,
        script: &'a Script,
        copy: &'a mut Session,
        moves: &'a [&'a Move],
        present_step: u64,
        slices: &'a Slices,
    ) -> Pin<Box<dyn Future<Output = Vec<Success>> + 'a>>;
}

/// The ids of the challenges that have been met before.
pub(super) struct MetChallenges(pub(super) Vec<String>);

impl Judge for MetChallenges {
    fn judge<'a>(
        &'a self,
        script: &'a Script,
        copy: &'a mut Session,
        moves: &'a [&'a Move],
        present_step: u64,
        slices: &'a Slices,
    ) -> Pin<Box<dyn Future<Output = Vec<Success>> + 'a>> {
        Box::pin(async move {
            let mut open = Vec::from_iter(script.challenges(copy).filter(|it| !self.0.contains(&it.id)));
            let mut successes = Vec::new();
            for index in judged_indexes(moves) {
                if !moves[index].kind.is_chosen() || !may_be_met_by(&open, moves[index]) {
                    continue;
                }
                let forecast =
                    Forecast::new(copy, &moves[index..], present_step, Horizon::Effects, slices).await;
                for challenge in std::mem::take(&mut open) {
                    match forecast.reach(&challenge.reach).await {
                        Some(step) => successes.push(Success { challenge_id: challenge.id.clone(), step }),
                        None => open.push(challenge),
                    }
                }
            }
            successes
        })
    }
}

/// Returns the indexes of the moves to judge: the few before the latest, and then that.
fn judged_indexes(moves: &[&Move]) -> impl Iterator<Item = usize> + use<> {
    // Rescheduled actions arrive one by one, and each would repeat this work.
    let count = moves.iter().take(JUDGED_MOVES).take_while(|it| it.kind != MoveKind::Reschedule).count();
    (1..count).chain((!moves.is_empty()).then_some(0))
}

/// Returns whether a move is of a kind that an open challenge asks for, and so is worth simulating.
fn may_be_met_by(open: &[&Challenge], made: &Move) -> bool {
    let mut ways = open.iter().flat_map(|challenge| &challenge.reach);
    ways.any(|conditions| forecast::may_apply(conditions, made))
}
