//! CheckQuorum: a leader that loses contact with a majority steps down, so that clients can move on
//! (dissertation §6.2).
//!
//! The leader keeps its election timer running and resets it each time a majority has responded. Without this
//! rule, a leader that can send but not receive suppresses elections while serving no requests.

use faultscope_core::NodeId;

use super::Server;
use crate::raft::NodeEffects;
use crate::raft::message::Timer;
use crate::raft::note::Note;

impl Server {
    /// Starts a new check period, after an election win or responses from a majority.
    pub(super) fn restart_quorum_check(&mut self, fx: &mut NodeEffects<'_>) {
        self.heard_from.clear();
        self.reset_election_timer(fx);
    }

    /// Records a follower's response in the leader's current term.
    pub(super) fn record_follower_contact(&mut self, from: NodeId, fx: &mut NodeEffects<'_>) {
        if !fx.params().checks_quorum() {
            return;
        }
        if fx.is_overdue(&Timer::Election) {
            // The leader resumed after the deadline, so this response is too late to count.
            fx.cancel_timer(Timer::Election);
            return self.on_quorum_timeout(fx);
        }
        self.heard_from.insert(from);
        if self.config.is_majority(|server| server == fx.id() || self.heard_from.contains(&server)) {
            self.restart_quorum_check(fx);
        }
    }

    /// Steps down because no majority responded in time, unless this server is a majority on its own.
    pub(super) fn on_quorum_timeout(&mut self, fx: &mut NodeEffects<'_>) {
        if !fx.params().checks_quorum() {
            return;
        }
        if self.is_sole_voter(fx.id()) {
            return self.restart_quorum_check(fx);
        }
        self.note(Note::HeardNoMajority { term: self.current_term }, fx);
        self.leader_id = None;
        self.become_follower(fx);
    }
}
