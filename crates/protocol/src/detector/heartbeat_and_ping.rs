//! Detectors that rely only on direct observation: heartbeat, phi accrual and ping.

use faultscope_core::NodeId;

use super::message::{Message, PeerStatus, Timer};
use super::note::Note;
use super::{DetectionMethod, Member, NodeEffects, Rule};

/// The maximum factor by which false suspicions can increase the timeout.
const MAX_TIMEOUT_FACTOR: u32 = 4;
/// The number of recent ping results kept per peer.
pub(super) const PING_WINDOW: u32 = 10;
pub(super) const MAX_MISSES_IN_WINDOW: u32 = 5;

impl Member {
    fn peer_ids(&self) -> Vec<NodeId> {
        self.peers.keys().copied().collect()
    }

    // Heartbeats.

    pub(super) fn send_heartbeats(&mut self, fx: &mut NodeEffects<'_>) {
        for peer in self.peer_ids() {
            self.send(peer, Message::Heartbeat { life: self.generation }, fx);
        }
        fx.set_timer(Timer::Round, fx.params().interval_us);
    }

    /// Starts the silence timer of every peer, giving each a full timeout after boot.
    pub(super) fn start_silence_timers(&mut self, fx: &mut NodeEffects<'_>) {
        self.peer_ids().into_iter().for_each(|peer| self.reset_silence_timer(peer, fx));
    }

    fn reset_silence_timer(&self, id: NodeId, fx: &mut NodeEffects<'_>) {
        let timeout_us = fx.params().timeout_us;
        let mistakes = self.peers.get(&id).map_or(0, |peer| peer.mistakes);
        let increments = if fx.params().is_enabled(Rule::LearnTimeout) {
            mistakes.min(2 * MAX_TIMEOUT_FACTOR - 2)
        } else {
            0
        };
        fx.set_timer(Timer::Silence(id), timeout_us + timeout_us / 2 * u64::from(increments));
    }

    pub(super) fn on_heartbeat(&mut self, from: NodeId, generation: u32, fx: &mut NodeEffects<'_>) {
        self.record_generation(from, generation, fx);
        let Some(peer) = self.peers.get_mut(&from) else { return };
        let (was_trusted, mistakes) = (peer.status == PeerStatus::Trusted, peer.mistakes);
        peer.arrivals.record_heartbeat(was_trusted);
        self.trust(from, fx);
        if fx.params().method == DetectionMethod::Heartbeat {
            let was_false_suspicion = self.peers.get(&from).is_some_and(|peer| peer.mistakes > mistakes);
            if was_false_suspicion && fx.params().is_enabled(Rule::LearnTimeout) {
                fx.note(Note::Learnt { peer: from });
            }
            self.reset_silence_timer(from, fx);
        }
    }

    pub(super) fn on_phi_tick(&mut self, fx: &mut NodeEffects<'_>) {
        let params = fx.params();
        fx.set_timer(Timer::Look, params.tick_us);
        for (_, peer) in &mut self.peers {
            peer.arrivals.tick(params.tick_us, params.deviation_us, params.pause_us);
        }
        let suspects = self.peers.iter().filter(|(_, peer)| peer.arrivals.phi >= params.threshold * 100);
        let suspects: Vec<NodeId> = suspects.map(|(&id, _)| id).collect();
        suspects.into_iter().for_each(|peer| self.suspect(peer, fx));
    }

    // Pings.

    pub(super) fn ping_all(&mut self, fx: &mut NodeEffects<'_>) {
        let params = fx.params();
        self.round += 1;
        let number = self.round;
        for id in self.peer_ids() {
            let probe = if params.is_enabled(Rule::ProcessAnswers) {
                Message::Ping { number, life: self.generation, updates: Vec::new() }
            } else {
                Message::Syn { number }
            };
            let is_sent = self.send(id, probe, fx);
            if params.is_enabled(Rule::AwaitAck) {
                self.peers.entry(id).or_default().awaiting_ack = true;
            } else {
                // Without this rule, a successful send counts as an acknowledgement.
                self.record_ping_result(id, is_sent, fx);
            }
        }
        fx.set_timer(Timer::Ack, params.ack_us);
        fx.set_timer(Timer::Round, params.interval_us);
    }

    /// Handles an acknowledgement, ignoring those from earlier rounds.
    pub(super) fn on_ack(&mut self, from: NodeId, number: u64, fx: &mut NodeEffects<'_>) {
        let Some(peer) = self.peers.get_mut(&from).filter(|peer| peer.awaiting_ack && number == self.round)
        else {
            return;
        };
        peer.awaiting_ack = false;
        self.record_ping_result(from, true, fx);
    }

    /// Counts every outstanding ping as missed.
    pub(super) fn on_ack_timeout(&mut self, fx: &mut NodeEffects<'_>) {
        for id in self.peer_ids() {
            if std::mem::take(&mut self.peers.entry(id).or_default().awaiting_ack) {
                self.record_ping_result(id, false, fx);
            }
        }
    }

    fn record_ping_result(&mut self, id: NodeId, acked: bool, fx: &mut NodeEffects<'_>) {
        let params = fx.params();
        let Some(peer) = self.peers.get_mut(&id) else { return };
        peer.checks = (peer.checks << 1 | u16::from(!acked)) & ((1 << PING_WINDOW) - 1);
        let reaches_threshold = peer.checks.trailing_ones() >= params.misses
            || params.is_enabled(Rule::CountAll) && peer.checks.count_ones() >= MAX_MISSES_IN_WINDOW;
        if reaches_threshold {
            self.suspect(id, fx);
        } else if acked {
            self.trust(id, fx);
        }
    }
}
