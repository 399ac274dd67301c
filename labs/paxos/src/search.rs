//! The default scenarios of the state-space search.

use faultscope_lab::prelude::*;

/// Two proposers with different values and one ballot each.
pub(super) const TWO_PROPOSALS: SearchScenario =
    SearchScenario { commands: 2, ..SearchScenario::new("s1;learners=0;proposals=1") };

/// Two proposals, and an acceptor that restarts between them.
pub(super) const RESTART: SearchScenario = SearchScenario { crashes: 1, ..TWO_PROPOSALS };

/// One proposer that times out, backs off and starts a second ballot.
pub(super) const TWO_BALLOTS: SearchScenario = SearchScenario {
    timers: 2,
    commands: 1,
    ..SearchScenario::new("s1;proposers=1;learners=0;clients=1;proposals=1")
};
