//! Runs that start with given terms, votes and logs instead of empty ones.

use super::Server;
use crate::raft::log::{Entry, Log, LogOperation};
use crate::raft::{InitialState, NodeEffects, Stable};

impl Server {
    /// Gives a booting server the state that the parameters specify, if any.
    pub(super) fn load_initial_state(&mut self, fx: &NodeEffects<'_>) {
        // The disk is also empty after a crash before the first write.
        let is_empty = self.current_term == 0 && self.voted_for.is_none() && self.log == Log::default();
        if is_empty && let Some(stable) = initial_state(fx) {
            self.current_term = stable.current_term;
            self.voted_for = stable.voted_for;
            self.log = stable.log;
            self.is_dirty = true;
        }
        if let Some(state) = given_state(fx)
            && !fx.is_restart()
        {
            self.commit_index = state.commit_index.into();
            // Initial entries are no-ops, so there is nothing to apply.
            self.last_applied = self.commit_index;
        }
    }
}

/// Returns the state that the parameters give this server, unless it starts empty.
fn initial_state(fx: &NodeEffects<'_>) -> Option<Stable> {
    if fx.params().unequal_logs {
        return Some(unequal_initial_state(fx));
    }
    given_state(fx).map(InitialState::to_stable)
}

/// Returns this server's element of `initial_states`, unless it is empty or the disk has been replaced.
fn given_state(fx: &NodeEffects<'_>) -> Option<InitialState> {
    let state = fx.params().initial_states.get(usize::from(fx.id().number()) - 1)?;
    (state.term > 0 && fx.has_original_disk()).then_some(*state)
}

/// Returns the initial state for unequal logs: `n1` has the most entries from term 1, and each later server
/// has one fewer.
fn unequal_initial_state(fx: &NodeEffects<'_>) -> Stable {
    let servers = &fx.node_config().servers;
    let Some(position) = servers.iter().position(|&server| server == fx.id()) else {
        return Stable::default();
    };
    Stable {
        current_term: 1,
        voted_for: servers.first().copied(),
        log: (position..servers.len()).map(|_| Entry { term: 1, op: LogOperation::Noop }).collect(),
        ..Stable::default()
    }
}
