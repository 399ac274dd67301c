//! Faults that outlast a program's retries, or that hit every server.

use faultscope_core::NodeId;
use faultscope_lab::coding_task::ProbeKind;
use faultscope_sim::{Action, LinkSelector};

use super::requests::RESERVED_ITEM;
use super::traffic::Traffic;
use super::{Adversary, LASTING_LOSS_PPM};
use crate::FaultLevel;

/// The length of lasting message loss, in microseconds. It exceeds any reasonable timeout and a few retries.
const LASTING_LOSS_US: u64 = 7_000_000;
/// The length of a lasting partition or crash, in microseconds. Every fifth such partition is twice as long.
const OUTAGE_US: u64 = 16_000_000;
/// The times into an outage at which every server gets an update, in microseconds. A majority has recovered by then.
const OUTAGE_PROBES_US: [u64; 2] = [11_000_000, 13_000_000];
/// The time between two attempts at a request, in microseconds.
const RETRY_US: u64 = 1_000_000;
/// The extra time that a quorum gets if it may be far behind: this many of the longest waits for a leader, and this many
/// microseconds for each request so far.
const GRACE_ELECTIONS: u64 = 6;
const GRACE_PER_REQUEST_US: u64 = 250_000;

impl Adversary<'_> {
    pub(super) fn lasting_loss(&mut self) {
        let loss = |probability_ppm| Action::Loss { links: LinkSelector::All, probability_ppm };
        self.wait_between(0..1_000_000);
        self.act(loss(LASTING_LOSS_PPM));
        self.wait(LASTING_LOSS_US);
        self.act(loss(0));
    }

    /// Removes one server for long. The victim rotates, so that some round hits a fixed leader.
    pub(super) fn outage(&mut self, round: u64) {
        let victim = self.servers[(round % self.servers.len() as u64) as usize];
        self.wait_between(0..1_000_000);
        let (start_us, crashes) = (self.now_us, self.level == FaultLevel::Crashes);
        if crashes {
            self.act(Action::crash(victim));
        } else {
            self.separate(self.peers(victim));
        }
        for kind in [ProbeKind::Update, ProbeKind::Query] {
            self.probe_until_served(&self.peers(victim), RESERVED_ITEM, kind);
        }
        for after_us in OUTAGE_PROBES_US {
            self.wait((start_us + after_us).saturating_sub(self.now_us));
            for server in self.servers.clone() {
                self.request(server, ProbeKind::Update);
            }
        }
        let is_doubled = !crashes && round % 5 == 4;
        self.wait((start_us + (OUTAGE_US << u8::from(is_doubled))).saturating_sub(self.now_us));
        self.act(if crashes { Action::Restart(victim) } else { Action::Heal });
    }

    /// Crashes every server soon after an update, and reads that update however long they take to recover. A server
    /// that sends a message ahead of a write crashes before that write is durable.
    pub(super) fn crash_all(&mut self) {
        self.wait_between(0..2_000_000);
        self.probe_all(ProbeKind::Update);
        let end_us = self.now_us + self.draws.in_range(self.round_trip_us..6 * self.round_trip_us);
        let mut running = self.servers.clone();
        while let Some(&first) = running.first() {
            let event =
                self.wait_for(end_us.saturating_sub(self.now_us), &mut |_, event| event.precedes_write);
            let node = event.and_then(|event| event.node).unwrap_or(first);
            running.retain(|&other| other != node);
            self.act(Action::crash(node));
        }
        self.wait_between(1_000..500_000);
        for node in self.servers.clone() {
            self.act(Action::Restart(node));
        }
        self.traffic = Traffic::new(&self.task.search);
        if self.task.search.has_keys {
            // A sparse workload may not try each kind of request at the right server in time.
            let is_serving = |adversary: &Self| adversary.traffic.is_serving();
            if !self.wait_until(4 * RETRY_US, &is_serving) {
                self.request_until(&is_serving);
            }
        } else {
            self.await_service();
        }
        self.probe_all(ProbeKind::Query);
        self.probe_until_served(&self.servers.clone(), RESERVED_ITEM, ProbeKind::Query);
    }

    fn probe_all(&mut self, kind: ProbeKind) {
        for server in self.servers.clone() {
            self.probe(server, RESERVED_ITEM, kind);
        }
    }

    /// Sends one request to `servers` in turn until it succeeds, or each has failed it after a majority should have
    /// recovered. The workload moves on to other data, so it does not notice data that stays unavailable. Returns
    /// whether it has succeeded.
    fn probe_until_served(&mut self, servers: &[NodeId], item: usize, kind: ProbeKind) -> bool {
        let attempts = (OUTAGE_PROBES_US[0] / RETRY_US) as usize + servers.len();
        servers.iter().cycle().take(attempts).any(|&server| self.is_served(server, item, kind, RETRY_US))
    }

    /// Sends a request, and returns whether it succeeds within `max_us`. Without clients, none can fail.
    fn is_served(&mut self, server: NodeId, item: usize, kind: ProbeKind, max_us: u64) -> bool {
        let op = self.probe(server, item, kind);
        self.wait_until(max_us, &|adversary| op.is_none_or(|op| adversary.traffic.successes.contains(&op)))
    }

    /// Adds no fault until the quorum serves a request, or has failed to for so long that the run fails. The next round
    /// would otherwise rescue a program that is stuck.
    pub(super) fn demand_service(&mut self, item: usize, kind: ProbeKind) {
        self.release(&|_| true);
        let interference = std::mem::take(&mut self.interference);
        let (quorum, start_us) = (self.quorum.clone(), self.now_us);
        let item = if kind == ProbeKind::Query { item } else { RESERVED_ITEM };
        // A correct program may need many elections, and then a heartbeat for each entry that a server lacks.
        let grace_us = GRACE_ELECTIONS * self.election_timeout_us
            + GRACE_PER_REQUEST_US * self.traffic.successes.len() as u64;
        for &server in quorum.iter().cycle() {
            let waited_us = self.now_us - start_us;
            self.postpone_deadline();
            if self.is_over()
                || self.is_served(server, item, kind, RETRY_US + (waited_us / 2).min(6 * RETRY_US))
            {
                break;
            }
            if waited_us >= grace_us {
                if !self.probe_until_served(&quorum, item, kind) {
                    // The last requests fail only when their client gives up.
                    self.wait(OUTAGE_US / 2);
                }
                break;
            }
        }
        self.interference = interference;
    }

    /// Restarts the time within which a majority must serve, by a repair that changes nothing.
    pub(super) fn postpone_deadline(&mut self) {
        self.act(Action::Restore);
    }
}
