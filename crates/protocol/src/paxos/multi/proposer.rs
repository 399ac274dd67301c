//! The proposer, which leads if it is the lowest-numbered live proposer and follows otherwise.

use std::collections::VecDeque;

use faultscope_core::collections::{VecMap, VecSet};
use faultscope_core::{Input, NodeId};
use serde::Serialize;

use super::message::{Command, Entry, Message, Timer, Vote};
use super::note::Note;
use super::{Backoff, Ballot, LogReplica, MultiPaxosNode, NodeEffects, Rule, Stable, Tally};

/// The maximum number of entries returned for one `Fetch`.
const MAX_FETCH_ENTRIES: usize = 20;
/// The maximum number of requests queued until phase 1 completes.
const MAX_QUEUED_REQUESTS: usize = 64;

/// The phase of a proposer.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, Serialize)]
#[serde(rename_all = "lowercase")]
pub enum Phase {
    /// A lower-numbered proposer is alive.
    Following,
    /// Phase 1: waiting for promises from a majority.
    Preparing,
    /// Phase 2: proposing commands as they arrive.
    Leading,
    /// Backing off after being preempted or timing out.
    Waiting,
}

/// A proposer's state.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub struct Proposer {
    /// The highest round started (persistent).
    pub round: u32,
    /// The learned log and the state derived from it.
    pub replica: LogReplica,
    /// The current phase.
    pub phase: Phase,
    /// The ballot used in phases 1 and 2.
    pub ballot: Ballot,
    /// The highest ballot seen.
    pub highest: Ballot,
    /// The other proposers that are not suspected.
    pub up: VecSet<NodeId>,
    /// The promises for the current ballot, each with the proposals it reported.
    pub promises: VecMap<NodeId, Vec<(u64, Vote)>>,
    /// The slot for the next command.
    pub next_slot: u64,
    /// The entries proposed in the current ballot and not yet known to be chosen.
    pub proposals: VecMap<u64, Entry>,
    /// The acceptances received for `proposals`.
    pub tally: Tally,
    /// The requests queued until this proposer becomes leader, as (client, operation id, command).
    pub waiting: VecDeque<(NodeId, u64, Command)>,
}

impl Proposer {
    pub(super) fn boot(stable: Stable, fx: &mut NodeEffects<'_>) -> Self {
        let zero_ballot = Ballot { round: 0, proposer: fx.id() };
        let others: VecSet<NodeId> = other_proposers(fx).collect();
        for &other in &others {
            fx.set_timer(Timer::Suspect(other), fx.params().suspect_us);
        }
        let mut proposer = Self {
            round: stable.round,
            replica: LogReplica::new(stable.log),
            phase: Phase::Following,
            ballot: zero_ballot,
            highest: zero_ballot,
            up: others,
            promises: VecMap::new(),
            next_slot: 1,
            proposals: VecMap::new(),
            tally: Tally::new(),
            waiting: VecDeque::new(),
        };
        proposer.send_heartbeats(fx);
        if proposer.leader(fx) == fx.id() {
            proposer.begin_ballot(fx);
        }
        proposer
    }

    pub(super) fn handle(&mut self, input: Input<MultiPaxosNode>, fx: &mut NodeEffects<'_>) {
        match input {
            Input::Message { from, body } => self.on_message(from, body, fx),
            Input::Timer(Timer::Phase) => self.on_phase_timeout(fx),
            Input::Timer(Timer::Backoff) => self.retry(fx),
            Input::Timer(Timer::Alive) => self.send_heartbeats(fx),
            Input::Timer(Timer::Suspect(node)) => self.suspect(node, fx),
            Input::Timer(Timer::CatchUp | Timer::Retry) | Input::Command { .. } => {}
        }
    }

    fn on_message(&mut self, from: NodeId, body: Message, fx: &mut NodeEffects<'_>) {
        match body {
            Message::Request { op, body } => self.on_request(from, op, body, fx),
            Message::Promise { ballot, accepted } => self.on_promise(from, ballot, accepted, fx),
            Message::Accepted { ballot, slot, entry } => self.on_accepted(from, ballot, slot, entry, fx),
            Message::Nack { ballot, promised } => self.on_nack(ballot, promised, fx),
            Message::Alive { first_unchosen_slot } => self.on_alive(from, first_unchosen_slot, fx),
            Message::Fetch { slot } => self.on_fetch(from, slot, fx),
            Message::Chosen { slot, entry } => self.learn(slot, entry, fx),
            _ => {}
        }
    }

    // Leader detection.

    /// Returns the lowest-numbered unsuspected proposer, given this node's id.
    pub fn presumed_leader(&self, own_id: NodeId) -> NodeId {
        self.up.first().copied().map_or(own_id, |first| first.min(own_id))
    }

    fn leader(&self, fx: &NodeEffects<'_>) -> NodeId {
        self.presumed_leader(fx.id())
    }

    fn send_heartbeats(&mut self, fx: &mut NodeEffects<'_>) {
        let first_unchosen_slot = self.replica.first_unchosen_slot;
        for other in other_proposers(fx).chain(fx.params().learners()) {
            fx.send(other, Message::Alive { first_unchosen_slot });
        }
        fx.set_timer(Timer::Alive, fx.params().alive_us);
    }

    fn on_alive(&mut self, from: NodeId, first_unchosen_slot: u64, fx: &mut NodeEffects<'_>) {
        self.up.insert(from);
        fx.set_timer(Timer::Suspect(from), fx.params().suspect_us);
        let slot = self.replica.first_unchosen_slot;
        if first_unchosen_slot > slot && fx.params().is_enabled(Rule::CatchUp) {
            fx.note(Note::Asked { slot });
            fx.send(from, Message::Fetch { slot });
        }
        let is_outranked = self.phase != Phase::Following && self.leader(fx) != fx.id();
        if is_outranked && fx.params().is_enabled(Rule::StepDown) {
            self.step_down(fx);
        }
    }

    fn suspect(&mut self, node: NodeId, fx: &mut NodeEffects<'_>) {
        if !fx.params().is_enabled(Rule::LeaderDetector) || !self.up.remove(&node) {
            return;
        }
        fx.note(Note::Suspected { node });
        if self.phase == Phase::Following && self.leader(fx) == fx.id() {
            self.begin_ballot(fx);
        }
    }

    fn step_down(&mut self, fx: &mut NodeEffects<'_>) {
        let leader = self.leader(fx);
        self.phase = Phase::Following;
        fx.cancel_timer(Timer::Phase);
        fx.cancel_timer(Timer::Backoff);
        fx.note(Note::SteppedDown { leader });
        for (client, op, _) in std::mem::take(&mut self.waiting) {
            fx.send(client, Message::NotLeader { op, leader });
        }
    }

    // Phase 1, run once for all slots.

    /// Starts phase 1, persisting the new round before sending it.
    fn begin_ballot(&mut self, fx: &mut NodeEffects<'_>) {
        self.round = self.round.max(self.highest.round).saturating_add(1);
        self.ballot = Ballot { round: self.round, proposer: fx.id() };
        self.highest = self.ballot;
        self.phase = Phase::Preparing;
        self.promises.clear();
        self.proposals.clear();
        self.tally.clear();
        let (ballot, from_slot) = (self.ballot, self.replica.first_unchosen_slot);
        if fx.params().is_enabled(Rule::Phase1a) {
            fx.persist_forced(self.stable());
        }
        fx.note(Note::BeganBallot { ballot, from_slot });
        for acceptor in fx.params().acceptors() {
            fx.send(acceptor, Message::Prepare { ballot, from_slot });
        }
        fx.set_timer(Timer::Phase, fx.params().phase_timeout_us);
    }

    fn on_promise(
        &mut self,
        from: NodeId,
        ballot: Ballot,
        accepted: Vec<(u64, Vote)>,
        fx: &mut NodeEffects<'_>,
    ) {
        if self.phase != Phase::Preparing || self.ballot != ballot {
            return;
        }
        self.promises.insert(from, accepted);
        if fx.params().is_majority(self.promises.len()) {
            self.become_leader(fx);
        }
    }

    /// Re-proposes the entries reported in the promises and fills gaps with no-ops.
    fn become_leader(&mut self, fx: &mut NodeEffects<'_>) {
        let mut reported: VecMap<u64, Vote> = VecMap::new();
        for (slot, vote) in self.promises.values().flatten() {
            let highest = reported.entry(*slot).or_insert(*vote);
            *highest = (*highest).max(*vote);
        }
        let last = reported.last_key_value().map_or(0, |(&slot, _)| slot).max(self.replica.last_slot());
        self.phase = Phase::Leading;
        self.next_slot = last + 1;
        fx.note(Note::BecameLeader { ballot: self.ballot, next_slot: self.next_slot });
        for slot in self.replica.first_unchosen_slot..=last {
            if self.replica.log.contains(slot) {
                continue;
            }
            let entry = match reported.get(&slot).filter(|_| fx.params().is_enabled(Rule::Phase2aBound)) {
                Some(&Vote { ballot, entry }) => {
                    fx.note(Note::TookOver { slot, ballot, entry });
                    entry
                }
                None if !fx.params().is_enabled(Rule::GapNoOp) => continue,
                None => {
                    fx.note(Note::FilledGap { slot });
                    Entry::Noop
                }
            };
            self.propose(slot, entry, fx);
        }
        for (client, op, body) in std::mem::take(&mut self.waiting) {
            self.on_request(client, op, body, fx);
        }
        fx.set_timer(Timer::Phase, fx.params().phase_timeout_us);
    }

    // Phase 2, one round trip per command.

    fn on_request(&mut self, client: NodeId, op: u64, body: Command, fx: &mut NodeEffects<'_>) {
        if let Some(value) = self.replica.cached_result(client, op) {
            return fx.send(client, Message::Answer { op, value });
        }
        match self.phase {
            Phase::Following => fx.send(client, Message::NotLeader { op, leader: self.leader(fx) }),
            Phase::Preparing | Phase::Waiting => {
                let is_queued =
                    self.waiting.iter().any(|&(other, other_op, _)| (other, other_op) == (client, op));
                if !is_queued && self.waiting.len() < MAX_QUEUED_REQUESTS {
                    self.waiting.push_back((client, op, body));
                }
            }
            Phase::Leading => {
                let entry = Entry::Command { client, op, body };
                if !self.proposals.values().any(|other| *other == entry) {
                    let slot = self.next_slot;
                    self.next_slot += u64::from(fx.params().is_enabled(Rule::SteadyState));
                    fx.note(Note::Proposed { slot, entry });
                    self.propose(slot, entry, fx);
                }
            }
        }
    }

    fn propose(&mut self, slot: u64, entry: Entry, fx: &mut NodeEffects<'_>) {
        self.proposals.insert(slot, entry);
        self.send_accepts(slot, entry, fx);
    }

    fn send_accepts(&self, slot: u64, entry: Entry, fx: &mut NodeEffects<'_>) {
        for acceptor in fx.params().acceptors() {
            fx.send(acceptor, Message::Accept { ballot: self.ballot, slot, entry });
        }
    }

    fn on_accepted(
        &mut self,
        from: NodeId,
        ballot: Ballot,
        slot: u64,
        entry: Entry,
        fx: &mut NodeEffects<'_>,
    ) {
        let is_current_ballot = self.phase == Phase::Leading && self.ballot == ballot;
        if !is_current_ballot || self.proposals.get(&slot) != Some(&entry) {
            return;
        }
        let acceptors = self.tally.entry(slot).or_default();
        acceptors.insert(from);
        if !fx.params().is_chosen(acceptors.len()) {
            return;
        }
        self.learn(slot, entry, fx);
        for other in other_proposers(fx) {
            fx.send(other, Message::Chosen { slot, entry });
        }
    }

    /// Records a chosen entry. A leader also responds to the clients whose commands are applied as a result.
    fn learn(&mut self, slot: u64, entry: Entry, fx: &mut NodeEffects<'_>) {
        self.proposals.remove(&slot);
        self.tally.remove(&slot);
        let first_unapplied = self.replica.first_unchosen_slot;
        if !self.replica.learn(slot, entry) {
            return;
        }
        if self.replica.is_write_due() {
            fx.persist_lazily(self.stable());
        }
        fx.note(Note::Learned { slot, entry });
        if self.phase != Phase::Leading {
            return;
        }
        for applied in first_unapplied..self.replica.first_unchosen_slot {
            if let Some(&Entry::Command { client, op, .. }) = self.replica.log.get(applied)
                && let Some(value) = self.replica.cached_result(client, op)
            {
                fx.send(client, Message::Answer { op, value });
            }
        }
    }

    fn on_fetch(&mut self, from: NodeId, slot: u64, fx: &mut NodeEffects<'_>) {
        for (slot, &entry) in self.replica.log.iter_from(slot).take(MAX_FETCH_ENTRIES) {
            fx.send(from, Message::Chosen { slot, entry });
        }
    }

    // Rejections and timeouts.

    fn on_nack(&mut self, ballot: Ballot, promised: Ballot, fx: &mut NodeEffects<'_>) {
        self.highest = self.highest.max(promised);
        let is_active = matches!(self.phase, Phase::Preparing | Phase::Leading);
        if is_active && self.ballot == ballot {
            fx.note(Note::Overtaken { ballot, promised });
            self.back_off(fx);
        }
    }

    fn on_phase_timeout(&mut self, fx: &mut NodeEffects<'_>) {
        match self.phase {
            Phase::Preparing => {
                fx.note(Note::TimedOut { ballot: self.ballot });
                self.back_off(fx);
            }
            Phase::Leading => {
                let pending: Vec<(u64, Entry)> =
                    self.proposals.iter().map(|(&slot, &entry)| (slot, entry)).collect();
                for (slot, entry) in pending {
                    self.send_accepts(slot, entry, fx);
                }
                fx.set_timer(Timer::Phase, fx.params().phase_timeout_us);
            }
            Phase::Following | Phase::Waiting => {}
        }
    }

    fn back_off(&mut self, fx: &mut NodeEffects<'_>) {
        self.phase = Phase::Waiting;
        fx.cancel_timer(Timer::Phase);
        let backoff =
            if fx.params().is_enabled(Rule::OneProposer) { fx.params().backoff } else { Backoff::None };
        match super::super::backoff_us(backoff, fx.params().backoff_us, fx) {
            Some(after_us) => fx.set_timer(Timer::Backoff, after_us),
            None => self.retry(fx),
        }
    }

    fn retry(&mut self, fx: &mut NodeEffects<'_>) {
        if self.leader(fx) == fx.id() {
            self.begin_ballot(fx);
        } else {
            self.step_down(fx);
        }
    }

    fn stable(&self) -> Stable {
        Stable { round: self.round, log: self.replica.journal.clone(), ..Stable::default() }
    }
}

fn other_proposers(fx: &NodeEffects<'_>) -> impl Iterator<Item = NodeId> + use<> {
    let own_id = fx.id();
    fx.params().proposers().filter(move |&proposer| proposer != own_id)
}
