//! Chooses how long a run lasts when nobody says.

use faultscope_sim::RunSpec;

use crate::run::session::Session;

/// The shortest default length of a run, in microseconds.
pub const MIN_DEFAULT_US: u64 = 10_000_000;
/// The default time to keep running after the last action, in microseconds.
const AFTER_ACTIONS_US: u64 = 1_000_000;

/// Returns an end time that extends past the last action of `spec`. `session` has its variant and settings.
pub fn default_us(session: &Session, spec: &RunSpec) -> u64 {
    let last_us = spec.actions.last().map_or(0, |scheduled| scheduled.time.at_us);
    let after_us = session.variant().final_reads_us(session.settings()).unwrap_or(AFTER_ACTIONS_US);
    MIN_DEFAULT_US.max(last_us.saturating_add(after_us))
}
