//! SWIM: one direct probe per period, indirect probes on timeout, and piggybacked membership updates.

use faultscope_core::NodeId;
use faultscope_core::collections::{VecMap, sort_by_key};

use super::message::{MembershipUpdate, Message, PeerStatus, Timer};
use super::note::Note;
use super::{Member, NodeEffects, Rule};

/// The number of confirmations that minimises the suspicion timeout (memberlist: the suspicion multiplier
/// minus two).
const MAX_CONFIRMATIONS: u8 = 2;
/// The timeout reduction for c = 0, 1 and 2 confirmations, in thousandths: log(1 + c) / log(1 + 2).
const TIMEOUT_REDUCTION_PERMILLE: [u64; MAX_CONFIRMATIONS as usize + 1] = [0, 631, 1_000];
/// The maximum factor by which poor local health stretches probe intervals and timeouts.
pub const MAX_HEALTH_MULTIPLIER: u32 = 8;
/// The number of members contacted per gossip round (memberlist: `GossipNodes`).
const GOSSIP_FANOUT: usize = 3;
/// The maximum number of updates per message, excluding the one about the receiver.
const MAX_PIGGYBACKED_UPDATES: usize = 6;

/// The outstanding probe of the current SWIM protocol period.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub struct Probe {
    /// The member being probed.
    pub target: NodeId,
    /// The probe's sequence number.
    pub number: u64,
    /// The number of indirect probers that have not responded, or `None` if none was asked.
    pub missing_nacks: Option<u32>,
}

/// SWIM state that is not specific to one peer.
#[derive(Clone, Debug, Default, PartialEq, Eq, Hash)]
pub struct Swim {
    /// The member's own incarnation number.
    pub incarnation: u32,
    /// Lifeguard's local health score. 0 is healthy.
    pub health: u32,
    /// The members left to probe in this round-robin pass.
    pub order: Vec<NodeId>,
    /// The outstanding probe, if any.
    pub probe: Option<Probe>,
    /// Probes made on behalf of others, mapped to the requester and its sequence number.
    pub relays: VecMap<u64, (NodeId, u64)>,
    /// The updates to disseminate, each with its remaining number of transmissions.
    pub pending_updates: Vec<(MembershipUpdate, u32)>,
}

impl Member {
    /// Scales a duration by the local health multiplier.
    fn scaled_us(&self, us: u64) -> u64 {
        us * u64::from(self.swim.health + 1)
    }

    fn adjust_local_health(&mut self, increase: u32, decrease: u32, fx: &NodeEffects<'_>) {
        if fx.params().is_enabled(Rule::LocalHealth) {
            self.swim.health =
                (self.swim.health + increase).saturating_sub(decrease).min(MAX_HEALTH_MULTIPLIER - 1);
        }
    }

    pub(super) fn begin_period(&mut self, fx: &mut NodeEffects<'_>) {
        if let Some(Probe { target, missing_nacks, .. }) = self.swim.probe.take() {
            self.adjust_local_health(missing_nacks.unwrap_or(1), 0, fx);
            if let Some(update) = self.make_update(target, PeerStatus::Suspected, fx) {
                self.apply_update(update, fx);
            }
        }
        self.ping_faulty_member(fx);
        if let Some(target) = self.next_target(fx) {
            self.round += 1;
            self.swim.probe = Some(Probe { target, number: self.round, missing_nacks: None });
            self.ping(target, self.round, fx);
            fx.set_timer(Timer::Ack, self.scaled_us(fx.params().ack_us));
        }
        fx.set_timer(Timer::Round, self.scaled_us(fx.params().interval_us));
    }

    /// Picks the next member in shuffled round-robin order, which bounds detection time.
    ///
    /// Without that rule the choice is uniformly random, as in the paper's basic protocol.
    fn next_target(&mut self, fx: &mut NodeEffects<'_>) -> Option<NodeId> {
        let peers = &self.peers;
        let is_member = |id: &NodeId| peers[id].status != PeerStatus::Faulty;
        self.swim.order.retain(is_member);
        if self.swim.order.is_empty() || !fx.params().is_enabled(Rule::RoundRobin) {
            self.swim.order = shuffled(self.peers_matching(|status| status != PeerStatus::Faulty), fx);
        }
        self.swim.order.pop()
    }

    fn peers_matching(&self, predicate: impl Fn(PeerStatus) -> bool) -> Vec<NodeId> {
        self.peers.iter().filter(|(_, peer)| predicate(peer.status)).map(|(id, _)| *id).collect()
    }

    /// Pings a random faulty member so that, if it has recovered, it can refute its removal.
    fn ping_faulty_member(&mut self, fx: &mut NodeEffects<'_>) {
        let dead = self.peers_matching(|status| status == PeerStatus::Faulty);
        if !dead.is_empty() && fx.params().is_enabled(Rule::AskTheDead) {
            let index = fx.choose("dead member", dead.len() as u32) as usize;
            self.round += 1;
            self.ping(dead[index], self.round, fx);
        }
    }

    fn ping(&mut self, to: NodeId, number: u64, fx: &mut NodeEffects<'_>) {
        let updates = self.updates_for(to, fx);
        self.send(to, Message::Ping { number, life: self.generation, updates }, fx);
    }

    /// Sends pending updates to a few members. With piggybacking alone, a suspect may learn too late to
    /// refute.
    pub(super) fn gossip(&mut self, fx: &mut NodeEffects<'_>) {
        fx.set_timer(Timer::Gossip, fx.params().gossip_us);
        if self.swim.pending_updates.is_empty() {
            return;
        }
        let others = shuffled(self.peers_matching(|status| status != PeerStatus::Faulty), fx);
        for other in others.into_iter().take(GOSSIP_FANOUT) {
            let updates = self.updates_for(other, fx);
            if !updates.is_empty() {
                self.send(other, Message::Gossip { updates }, fx);
            }
        }
    }

    /// Asks other members to probe the target, which has not acknowledged, over their own links.
    pub(super) fn send_ping_reqs(&mut self, fx: &mut NodeEffects<'_>) {
        let Some(Probe { target, number, .. }) = self.swim.probe else { return };
        if !fx.params().is_enabled(Rule::Indirect) {
            return;
        }
        let mut helpers = self.peers_matching(|status| status != PeerStatus::Faulty);
        helpers.retain(|helper| *helper != target);
        let mut helpers = shuffled(helpers, fx);
        helpers.truncate(fx.params().indirect_probes as usize);
        let count = helpers.len() as u32;
        self.swim.probe = Some(Probe { target, number, missing_nacks: (count > 0).then_some(count) });
        if count > 0 {
            fx.note(Note::AskedOthers { peer: target, helpers: count });
        }
        for helper in helpers {
            let updates = self.updates_for(helper, fx);
            self.send(helper, Message::PingReq { number, target, updates }, fx);
        }
    }

    pub(super) fn on_swim_message(&mut self, from: NodeId, body: Message, fx: &mut NodeEffects<'_>) {
        match body {
            Message::Ping { number, life, updates } => {
                self.apply_updates(updates, fx);
                self.record_generation(from, life, fx);
                let updates = self.updates_for(from, fx);
                self.send(from, Message::Ack { number, about: fx.id(), life: self.generation, updates }, fx);
            }
            Message::PingReq { number, target, updates } => {
                self.apply_updates(updates, fx);
                self.round += 1;
                self.swim.relays.insert(self.round, (from, number));
                self.ping(target, self.round, fx);
                fx.set_timer(Timer::Relay(self.round), fx.params().ack_us);
            }
            Message::Ack { number, about, life, updates } => {
                self.apply_updates(updates, fx);
                self.record_generation(about, life, fx);
                if let Some((requester, requester_number)) = self.swim.relays.remove(&number) {
                    fx.cancel_timer(Timer::Relay(number));
                    let updates = self.updates_for(requester, fx);
                    self.send(requester, Message::Ack { number: requester_number, about, life, updates }, fx);
                } else if let Some(probe) = self.swim.probe.take_if(|probe| probe.number == number) {
                    // A direct acknowledgement is evidence of good local health.
                    self.adjust_local_health(0, u32::from(probe.missing_nacks.is_none()), fx);
                    fx.cancel_timer(Timer::Ack);
                }
            }
            Message::Nack { number } => {
                let probe = self.swim.probe.as_mut().filter(|probe| probe.number == number);
                if let Some(missing_nacks) = probe.and_then(|probe| probe.missing_nacks.as_mut()) {
                    *missing_nacks = missing_nacks.saturating_sub(1);
                }
            }
            Message::Gossip { updates } => self.apply_updates(updates, fx),
            Message::Heartbeat { .. } | Message::Syn { .. } | Message::SynAck { .. } => {}
        }
    }

    pub(super) fn on_relay_timeout(&mut self, number: u64, fx: &mut NodeEffects<'_>) {
        if let Some((requester, number)) = self.swim.relays.remove(&number) {
            self.send(requester, Message::Nack { number }, fx);
        }
    }

    // Dissemination.

    /// Builds an update that reports `member` as `status` in its latest known incarnation.
    fn make_update(
        &self,
        member: NodeId,
        status: PeerStatus,
        fx: &NodeEffects<'_>,
    ) -> Option<MembershipUpdate> {
        let peer = self.peers.get(&member)?;
        Some(MembershipUpdate {
            member,
            status,
            incarnation: peer.incarnation,
            generation: peer.generation,
            by: fx.id(),
        })
    }

    /// Returns the updates to piggyback: any suspicion of the receiver, then those transmitted least often.
    fn updates_for(&mut self, to: NodeId, fx: &NodeEffects<'_>) -> Vec<MembershipUpdate> {
        let suspected = self.peers.get(&to).filter(|peer| peer.status != PeerStatus::Trusted);
        let first = suspected.and_then(|peer| self.make_update(to, peer.status, fx));
        sort_by_key(&mut self.swim.pending_updates, |(_, remaining)| std::cmp::Reverse(*remaining));
        let piggybacked =
            self.swim.pending_updates.iter_mut().take(MAX_PIGGYBACKED_UPDATES).map(|(update, remaining)| {
                *remaining -= 1;
                *update
            });
        let updates = first.into_iter().chain(piggybacked).collect();
        self.swim.pending_updates.retain(|(_, remaining)| *remaining > 0);
        updates
    }

    fn enqueue_update(&mut self, update: MembershipUpdate) {
        // Transmit often enough to reach every member: four times the number of digits in the cluster size.
        let transmissions = 4 * (self.peers.len() as u64 + 1).ilog10().saturating_add(1);
        let is_confirmation = |old: &MembershipUpdate| {
            (old.status, old.incarnation) == (update.status, update.incarnation) && old.by != update.by
        };
        self.swim.pending_updates.retain(|(old, _)| old.member != update.member || is_confirmation(old));
        self.swim.pending_updates.push((update, transmissions));
    }

    fn apply_updates(&mut self, updates: Vec<MembershipUpdate>, fx: &mut NodeEffects<'_>) {
        updates.into_iter().for_each(|update| self.apply_update(update, fx));
    }

    fn apply_update(&mut self, update: MembershipUpdate, fx: &mut NodeEffects<'_>) {
        let MembershipUpdate { member, status, incarnation, generation, by } = update;
        if member == fx.id() {
            return self.refute(update, fx);
        }
        let Some(peer) = self.peers.get_mut(&member) else { return };
        match (status, peer.status) {
            (PeerStatus::Trusted, _) if incarnation > peer.incarnation => {
                peer.incarnation = incarnation;
                self.clear_suspicion(member, fx);
                self.record_generation(member, generation, fx);
                self.trust(member, fx);
            }
            (PeerStatus::Suspected, PeerStatus::Trusted) if incarnation >= peer.incarnation => {
                peer.incarnation = incarnation;
                peer.accusers = vec![by];
                peer.confirmations_needed = None;
                self.suspect(member, fx);
                self.start_suspicion_timers(member, fx);
            }
            (PeerStatus::Suspected, PeerStatus::Suspected)
                if incarnation == peer.incarnation && !peer.accusers.contains(&by) =>
            {
                peer.accusers.push(by);
                let (confirmations, needed) = (peer.accusers.len() as u8 - 1, peer.confirmations_needed);
                if confirmations <= MAX_CONFIRMATIONS && by != fx.id() {
                    fx.note(Note::Confirmed { peer: member, by });
                }
                if needed.is_some_and(|needed| confirmations >= needed) {
                    self.declare_faulty(member, fx);
                }
            }
            (PeerStatus::Faulty, PeerStatus::Trusted | PeerStatus::Suspected)
                if incarnation >= peer.incarnation =>
            {
                peer.incarnation = incarnation;
                self.suspect(member, fx);
                self.declare_faulty(member, fx);
            }
            _ => return,
        }
        self.enqueue_update(update);
    }

    /// Refutes a suspicion of this member by announcing a higher incarnation, which only it can do.
    fn refute(&mut self, update: MembershipUpdate, fx: &mut NodeEffects<'_>) {
        if update.status == PeerStatus::Trusted || !fx.params().is_enabled(Rule::Refute) {
            return;
        }
        if update.incarnation >= self.swim.incarnation {
            self.swim.incarnation = update.incarnation.saturating_add(1);
            fx.note(Note::Refuted { incarnation: self.swim.incarnation });
        }
        let (member, incarnation) = (fx.id(), self.swim.incarnation);
        self.enqueue_update(MembershipUpdate {
            member,
            status: PeerStatus::Trusted,
            incarnation,
            generation: self.generation,
            by: member,
        });
    }

    /// Starts one suspicion timer for each possible number of confirmations. An unconfirmed suspicion lasts
    /// longest, as this member may be the unhealthy one.
    fn start_suspicion_timers(&mut self, member: NodeId, fx: &mut NodeEffects<'_>) {
        let (min_us, max_us) =
            (fx.params().suspicion_us, fx.params().max_suspicion_us.max(fx.params().suspicion_us));
        if !fx.params().is_enabled(Rule::Confirmations) {
            return fx.set_timer(Timer::Suspicion(member, 0), min_us);
        }
        for (confirmations, reduction) in (0..).zip(TIMEOUT_REDUCTION_PERMILLE) {
            fx.set_timer(
                Timer::Suspicion(member, confirmations),
                max_us - (max_us - min_us) * reduction / 1_000,
            );
        }
    }

    pub(super) fn on_suspicion_timeout(&mut self, member: NodeId, needed: u8, fx: &mut NodeEffects<'_>) {
        let Some(peer) = self.peers.get_mut(&member) else { return };
        peer.confirmations_needed = Some(needed);
        if peer.accusers.len() > usize::from(needed) {
            self.declare_faulty(member, fx);
            self.make_update(member, PeerStatus::Faulty, fx)
                .into_iter()
                .for_each(|update| self.enqueue_update(update));
        }
    }

    fn declare_faulty(&mut self, member: NodeId, fx: &mut NodeEffects<'_>) {
        self.clear_suspicion(member, fx);
        if let Some(peer) = self.peers.get_mut(&member) {
            peer.status = PeerStatus::Faulty;
            fx.note(Note::Buried { peer: member });
        }
    }

    /// Clears the accusers of `member` and cancels its suspicion timers.
    fn clear_suspicion(&mut self, member: NodeId, fx: &mut NodeEffects<'_>) {
        if let Some(peer) = self.peers.get_mut(&member).filter(|peer| !peer.accusers.is_empty()) {
            peer.accusers.clear();
            (0..=MAX_CONFIRMATIONS)
                .for_each(|confirmations| fx.cancel_timer(Timer::Suspicion(member, confirmations)));
        }
    }
}

/// Returns `ids` in random order.
fn shuffled(mut ids: Vec<NodeId>, fx: &mut NodeEffects<'_>) -> Vec<NodeId> {
    for index in (1..ids.len()).rev() {
        ids.swap(index, fx.choose("order", index as u32 + 1) as usize);
    }
    ids
}
