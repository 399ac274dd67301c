//! The faults of a finite test under Maelstrom's conventions.
//!
//! As in Maelstrom, they lose no message of a client or service, and come with no requests of their own. Each level
//! has only its own kind of fault, so that `partitions` demands no more than the challenge does.

use std::ops::Range;

use faultscope_core::NodeId;
use faultscope_sim::{Action, LinkSelector, MessageId};

use super::{Adversary, LASTING_LOSS_PPM};
use crate::FaultLevel;

/// The lengths of a run's successive faults in milliseconds, by seed. The longest is Maelstrom's mean interval, so that
/// exponential backoff still recovers before the final reads.
const SCHEDULES_MS: [&[u64]; 4] = [&[2_000], &[300, 600, 1_000], &[10_000], &[20, 4_000]];
/// The most requests that succeed before the next fault.
const MAX_GAP_REQUESTS: u64 = 10;
/// The longest wait for those requests, in microseconds.
const MAX_GAP_US: u64 = 1_000_000;
/// One in this many messages of a service is delayed.
const SERVICE_DELAY_SPACING: u64 = 16;
/// The length of that delay, in microseconds.
const SERVICE_DELAY_US: Range<u64> = 25_000..200_000;

impl Adversary<'_> {
    /// Injects and repairs the level's faults, starting while the clients still send updates.
    pub(super) fn play_maelstrom_faults(&mut self) {
        let seed = self.trial.seed;
        // Each schedule is tried both on one server and on several.
        let is_single = (seed % 2) == (seed / 4 % 2);
        for duration_ms in SCHEDULES_MS[(seed % 4) as usize] {
            let successes = self.traffic.successes.len() + self.draws.in_range(0..MAX_GAP_REQUESTS) as usize;
            self.wait_for(MAX_GAP_US, &mut |adversary, _| adversary.traffic.successes.len() > successes);
            let repairs = self.begin_fault(is_single);
            self.wait_for(duration_ms * 1_000, &mut |adversary, event| {
                adversary.delay_service_messages(&event.sent);
                false
            });
            for repair in repairs {
                self.act(repair);
            }
        }
    }

    /// At the level with late messages, delays some of those to and from services, so that other requests overtake them.
    fn delay_service_messages(&mut self, sent: &[MessageId]) {
        for &message in sent {
            if self.level == FaultLevel::Loss
                && !self.is_between_servers(message)
                && self.draws.one_in(SERVICE_DELAY_SPACING)
            {
                let by_us = self.draws.log_uniform(SERVICE_DELAY_US);
                self.schedule(0, Action::Delay { message, by_us });
            }
        }
    }

    /// Injects a fault, and returns its repairs.
    fn begin_fault(&mut self, is_single: bool) -> Vec<Action> {
        let count = self.servers.len();
        match self.level {
            FaultLevel::None => Vec::new(),
            FaultLevel::Partitions => {
                let (minority, rest) = self.split(if is_single { 1 } else { count / 2 });
                self.partition(minority, rest);
                vec![Action::Heal]
            }
            FaultLevel::Loss => {
                let victim = self.any_server();
                for peer in self.peers(victim) {
                    for (from, to) in [(peer, victim), (victim, peer)] {
                        let links = LinkSelector::One { from, to };
                        self.act(Action::Loss { links, probability_ppm: LASTING_LOSS_PPM });
                    }
                }
                vec![Action::Restore]
            }
            FaultLevel::Crashes => {
                // A program without a disk can recover only from a survivor or a service.
                let (victims, _) = self.split(if is_single { 1 } else { (count / 2).max(1) });
                for &node in &victims {
                    self.act(Action::Crash { node, keep: 0 });
                }
                victims.into_iter().map(Action::Restart).collect()
            }
        }
    }

    /// Returns `count` random servers, and the others.
    fn split(&mut self, count: usize) -> (Vec<NodeId>, Vec<NodeId>) {
        let mut rest = self.servers.clone();
        for _ in 0..count {
            rest.remove(self.draws.in_range(0..rest.len() as u64) as usize);
        }
        (self.servers.iter().copied().filter(|id| !rest.contains(id)).collect(), rest)
    }
}
