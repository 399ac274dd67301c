//! Rounds after which one server, the *witness*, is the only member of the quorum that has the latest updates.
//!
//! The other servers otherwise hide whatever one has lost or applied twice. The witness has just taken a snapshot, or
//! has caught up from far behind, and may then get a late message and restart.

use faultscope_core::NodeId;
use faultscope_core::collections::sort_by_key;
use faultscope_lab::coding_task::{ProbeKind, RoleChange};

use super::Adversary;
use crate::FaultLevel;

/// The number of requests within which a program is expected to take a snapshot, if it takes any.
pub(super) const MAX_SNAPSHOT_INTERVAL: u64 = 110;
/// The most attempts at a request while a new quorum forms.
const MAX_ATTEMPTS: u64 = 3;

impl Adversary<'_> {
    /// Leaves a minority behind, and later makes it depend on a witness. Returns the server that led at first.
    pub(super) fn play_handover(&mut self) -> NodeId {
        let leader = self.serving_member();
        // The present minority may have a deposed leader, whose log conflicts with the snapshot that it will get.
        if self.quorum.len() == self.servers.len() || self.draws.one_in(2) {
            self.connect(leader);
        }
        let mut witness = self.draws.choose(&self.quorum).unwrap_or(leader);
        self.advance(witness);
        let counter = self.counter.item;
        if self.draws.one_in(2) {
            witness = self.catch_up();
            if !self.draws.one_in(4) {
                self.advance(witness);
            }
        }
        self.rely_on(witness);
        self.insist(counter, ProbeKind::Query);
        if self.counter.item != counter {
            self.insist(self.counter.item, ProbeKind::Query);
        }
        self.release(&|_| true);
        leader
    }

    /// Deposes the leader during an update, and then reads and perhaps overwrites the item. This shows if the update
    /// takes effect twice, or although it was refused. Returns that leader.
    pub(super) fn interrupt_leader(&mut self) -> NodeId {
        let (leader, item) = (self.serving_member(), self.new_item());
        self.insist(item, ProbeKind::Update);
        let server = self.draws.choose(&self.quorum).filter(|_| !self.task.search.only_leader_serves);
        let kind = if self.draws.one_in(3) { ProbeKind::Update } else { ProbeKind::Conditional };
        self.probe(server.unwrap_or(leader), item, kind);
        self.wait_for(2 * self.round_trip_us, &mut |_, event| {
            event.has_written && event.node != Some(leader)
        });
        self.separate(self.peers(leader));
        self.await_successor(None);
        self.insist(item, ProbeKind::Query);
        if self.draws.one_in(2) {
            self.insist(item, ProbeKind::Update);
        }
        self.heal();
        leader
    }

    /// Returns the member of the quorum that should get the next request.
    pub(super) fn serving_member(&mut self) -> NodeId {
        let leader = self.traffic.leader.filter(|leader| self.has_leader && self.quorum.contains(leader));
        leader.or_else(|| self.draws.choose(&self.quorum)).unwrap_or(self.servers[0])
    }

    /// Sends requests, usually until there is a new snapshot, and stops exactly there or a few requests later.
    pub(super) fn advance(&mut self, witness: NodeId) {
        let is_unknown = (self.traffic.successes.len() as u64) < MAX_SNAPSHOT_INTERVAL;
        if self.traffic.takes_snapshots && !self.draws.one_in(5) || self.seeks_snapshots() && is_unknown {
            let watched = if self.draws.one_in(3) { witness } else { self.serving_member() };
            self.traffic.compacted.clear();
            self.count_until(MAX_SNAPSHOT_INTERVAL, Some(watched));
            if self.draws.one_in(2) {
                self.wait_until(3 * self.round_trip_us, &|it| it.traffic.compacted.contains(&witness));
                return;
            }
        }
        let requests = self.draws.in_range(1..7);
        self.count_until(requests, None);
    }

    /// Sends up to `max_requests` to the counter, until several have failed or `watched` has compacted its data.
    pub(super) fn count_until(&mut self, max_requests: u64, watched: Option<NodeId>) {
        for _ in 0..max_requests {
            let is_done = watched.is_some_and(|server| self.traffic.compacted.contains(&server));
            if is_done || !self.retry(&Self::count) {
                break;
            }
        }
    }

    /// Makes an update depend on the minority, and holds some of the rare messages that this takes. Returns a member of
    /// that minority.
    fn catch_up(&mut self) -> NodeId {
        let leader = self.serving_member();
        self.join_minority(leader, leader);
        let (witness, item) = (self.quorum[0], self.new_item());
        self.interference.late_kinds = Some(Vec::new());
        self.insist(item, ProbeKind::Update);
        self.interference.late_kinds = None;
        witness
    }

    /// Puts a witness with the minority, usually after its late messages and a restart, and waits for a leader there.
    pub(super) fn rely_on(&mut self, witness: NodeId) {
        let leader = self.serving_member();
        self.join_minority(witness, leader);
        if !self.draws.one_in(4) {
            self.release(&|_| true);
        }
        self.wait(self.round_trip_us / 8);
        let restarts = self.level == FaultLevel::Crashes && !self.draws.one_in(4);
        if restarts {
            self.restart(witness);
        }
        if self.has_leader && (restarts || witness != leader) {
            self.await_successor(None);
        }
    }

    /// Forms a bare majority of a server and those outside the quorum, if possible without `avoided`.
    pub(super) fn join_minority(&mut self, server: NodeId, avoided: NodeId) {
        let mut quorum = self.shuffle(self.peers(server));
        sort_by_key(&mut quorum, |&peer| (self.quorum.contains(&peer), peer == avoided));
        quorum.truncate(self.servers.len() / 2);
        quorum.push(server);
        self.separate(quorum);
    }

    /// Sends a request until it succeeds, or the quorum proves to be stuck.
    pub(super) fn insist(&mut self, item: usize, kind: ProbeKind) {
        if !self.retry(&|adversary, server| adversary.probe(server, item, kind)) {
            self.demand_service(item, kind);
        }
    }

    /// Sends requests to the quorum until one succeeds, which may take an election. Returns whether one did.
    fn retry(&mut self, send: &dyn Fn(&mut Self, NodeId) -> Option<u64>) -> bool {
        (0..MAX_ATTEMPTS).any(|attempt| {
            if attempt > 0 {
                self.postpone_deadline();
            }
            let server = self.serving_member();
            let Some(op) = send(self, server) else { return false };
            self.wait_for(self.election_timeout_us / 2, &mut |adversary, event| match adversary.has_leader {
                true => {
                    adversary.traffic.successes.contains(&op)
                        || event.role_change == Some(RoleChange::Takeover)
                }
                false => !adversary.traffic.is_pending(op),
            });
            self.traffic.successes.contains(&op)
        })
    }
}
