//! Finds the challenges that the user's latest moves meet.
//!
//! A challenge is met if one of its `reach` lines holds for the effects of a move. Those effects may come only after a
//! further move, so the few moves before the latest are judged again too.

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

/// Finds the challenges that the latest moves meet.
pub(super) struct Judge<'a> {
    /// The challenges that are still unmet.
    open: Vec<&'a Challenge>,
    pub(super) successes: Vec<Success>,
}

impl<'a> Judge<'a> {
    pub(super) fn new(script: &'a Script, session: &Session, is_met: &dyn Fn(&str) -> bool) -> Self {
        let open = script.challenges(session).filter(|challenge| !is_met(&challenge.id)).collect();
        Self { open, successes: Vec::new() }
    }

    /// Tests the open challenges on the effects of one move.
    pub(super) async fn test(&mut self, forecast: &Forecast<'_>) {
        for challenge in std::mem::take(&mut self.open) {
            match forecast.reach(&challenge.reach).await {
                Some(step) => self.successes.push(Success { challenge_id: challenge.id.clone(), step }),
                None => self.open.push(challenge),
            }
        }
    }

    /// Tests them on the few moves before the latest, simulated in `copy`. `moves` has the latest first.
    pub(super) async fn test_earlier_moves(
        &mut self,
        copy: &mut Session,
        moves: &[&Move],
        present_step: u64,
        slices: &Slices,
    ) {
        // Rescheduled actions arrive one by one, and each would repeat this work.
        let judged = moves.iter().take(JUDGED_MOVES).take_while(|it| it.kind != MoveKind::Reschedule);
        for (index, earlier) in judged.enumerate().skip(1) {
            if earlier.kind.is_chosen() && self.may_be_met_by(earlier) {
                let forecast =
                    Forecast::new(copy, &moves[index..], present_step, Horizon::Effects, slices).await;
                self.test(&forecast).await;
            }
        }
    }

    /// Returns whether a move is of a kind that an open challenge asks for, and so is worth simulating.
    fn may_be_met_by(&self, made: &Move) -> bool {
        let mut ways = self.open.iter().flat_map(|challenge| &challenge.reach);
        ways.any(|conditions| forecast::may_apply(conditions, made))
    }
}
