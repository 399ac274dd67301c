//! Faults that outlast a program's retries, or that hit every server.

use faultscope_core::NodeId;
use faultscope_lab::coding_task::ProbeKind;
use faultscope_sim::{Action, LinkSelector};

use super::requests::RESERVED_ITEM;
use super::traffic::Traffic;
use super::{Adversary, LASTING_LOSS_PPM};
use crate::analysis::program::FaultLevel;

/// The length of lasting message loss, in microseconds. It exceeds any reasonable timeout and a few retries.
const LASTING_LOSS_US: u64 = 7_000_000;
/// The length of a lasting partition or crash, in microseconds. Every fifth such partition is twice as long.
const OUTAGE_US: u64 = 16_000_000;
/// The times into an outage at which every server gets an update, in microseconds. A majority has recovered by then.
const OUTAGE_PROBES_US: [u64; 2] = [11_000_000, 13_000_000];
/// The time between two attempts at a request, in microseconds.
const RETRY_US: u64 = 1_000_000;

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
            self.probe_until_served(&self.peers(victim), kind);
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
        self.await_service();
        self.probe_all(ProbeKind::Query);
        self.probe_until_served(&self.servers.clone(), ProbeKind::Query);
    }

    fn probe_all(&mut self, kind: ProbeKind) {
        for server in self.servers.clone() {
            self.probe(server, RESERVED_ITEM, kind);
        }
    }

    /// Sends one request to `servers` in turn until it succeeds, or each has failed it after a majority should have
    /// recovered. The workload moves on to other data, so it does not notice data that stays unavailable.
    fn probe_until_served(&mut self, servers: &[NodeId], kind: ProbeKind) {
        let attempts = (OUTAGE_PROBES_US[0] / RETRY_US) as usize + servers.len();
        for &server in servers.iter().cycle().take(attempts) {
            let Some(op) = self.probe(server, RESERVED_ITEM, kind) else { return };
            if self
                .wait_for(RETRY_US, &mut |adversary, _| adversary.traffic.successes.contains(&op))
                .is_some()
            {
                break;
            }
        }
    }
}
