//! The proposer, which runs two phases per ballot and retries with a higher ballot on failure (§2.2, §2.4).

use faultscope_core::collections::{VecMap, VecSet};
use faultscope_core::{Input, NodeId};
use serde::Serialize;

use super::ballot::{Ballot, Tally, Vote};
use super::message::{Command, Message, Reply, Timer};
use super::note::Note;
use super::{Backoff, ByInstance, NodeEffects, Paxos, Rule, Stable, backoff_us};

/// The phase of an attempt.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, Serialize)]
#[serde(rename_all = "lowercase")]
pub enum Phase {
    /// Phase 1: waiting for promises from a majority.
    Preparing,
    /// Phase 2: waiting for acceptances from a majority.
    Accepting,
    /// Backing off after being preempted or timing out.
    Waiting,
}

/// A party waiting for the chosen value.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize)]
#[serde(rename_all = "lowercase")]
pub enum Requester {
    /// A client that sent a request.
    Client(NodeId),
    /// A command that the user submitted directly, by operation id.
    Command(u64),
}

/// A proposer's state for one undecided instance.
#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize)]
pub struct Attempt {
    /// The value to propose if no promise reports one.
    pub own: u32,
    /// The current ballot.
    pub ballot: Ballot,
    /// The current phase.
    pub phase: Phase,
    /// The number of ballots started in this incarnation, including the current one.
    pub tries: u32,
    /// The promises for the current ballot, each with the proposal it reported.
    pub promises: VecMap<NodeId, Option<Vote>>,
    /// The value proposed in phase 2.
    pub value: Option<u32>,
    /// The highest ballot seen.
    pub highest: Ballot,
    /// The acceptances received across all of this proposer's ballots.
    pub tally: Tally,
    /// The requesters waiting for the result.
    pub askers: VecSet<Requester>,
}

/// A proposer's state.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub struct Proposer {
    /// The highest round started in each instance (persistent).
    pub rounds: ByInstance<u32>,
    /// The attempts in progress, by instance.
    pub attempts: VecMap<u64, Attempt>,
    /// The chosen value and ballot of each learned instance.
    pub learned: ByInstance<Vote>,
}

impl Proposer {
    pub(super) fn boot(stable: Stable) -> Self {
        Self { rounds: stable.rounds, attempts: VecMap::new(), learned: ByInstance::new() }
    }

    pub(super) fn handle(&mut self, input: Input<Paxos>, fx: &mut NodeEffects<'_>) {
        match input {
            Input::Command { op, body: Command::Propose { instance, value } } => {
                self.propose(instance, value, Requester::Command(op), fx);
            }
            Input::Message { from, body } => self.on_message(from, body, fx),
            Input::Timer(Timer::Phase(instance)) => self.on_phase_timeout(instance, fx),
            Input::Timer(Timer::Backoff(instance)) => self.begin_ballot(instance, fx),
            Input::Timer(_) => {}
        }
    }

    fn on_message(&mut self, from: NodeId, body: Message, fx: &mut NodeEffects<'_>) {
        match body {
            Message::Request { instance, value } => {
                self.propose(instance, value, Requester::Client(from), fx);
            }
            Message::Promise { instance, ballot, accepted } => {
                self.on_promise(from, instance, ballot, accepted, fx);
            }
            Message::Accepted { instance, ballot, value } => {
                self.on_accepted(from, instance, Vote { ballot, value }, fx);
            }
            Message::Nack { instance, ballot, promised } => self.on_nack(instance, ballot, promised, fx),
            _ => {}
        }
    }

    /// Handles a request. If an attempt is already in progress, the requester joins it and its value is
    /// ignored.
    fn propose(&mut self, instance: u64, value: u32, requester: Requester, fx: &mut NodeEffects<'_>) {
        if let Some(vote) = self.learned.get(&instance) {
            return respond(requester, instance, vote.value, fx);
        }
        if let Some(attempt) = self.attempts.get_mut(&instance) {
            attempt.askers.insert(requester);
            return;
        }
        let zero_ballot = Ballot { round: 0, proposer: fx.id() };
        let attempt = Attempt {
            own: value,
            ballot: zero_ballot,
            phase: Phase::Waiting,
            tries: 0,
            promises: VecMap::new(),
            value: None,
            highest: zero_ballot,
            tally: Tally::default(),
            askers: VecSet::from([requester]),
        };
        self.attempts.insert(instance, attempt);
        self.begin_ballot(instance, fx);
    }

    /// Phase 1a: persists the new round before sending it, so that no later incarnation reuses it.
    fn begin_ballot(&mut self, instance: u64, fx: &mut NodeEffects<'_>) {
        let Some(attempt) = self.attempts.get_mut(&instance) else { return };
        let last_round = self.rounds.get(&instance).copied().unwrap_or(0);
        let round = last_round.max(attempt.highest.round).saturating_add(1);
        let ballot = Ballot { round, proposer: fx.id() };
        attempt.ballot = ballot;
        attempt.highest = ballot;
        attempt.phase = Phase::Preparing;
        attempt.tries = attempt.tries.saturating_add(1);
        attempt.value = None;
        attempt.promises.clear();
        self.rounds.insert(instance, round);
        if fx.params().is_enabled(Rule::Phase1a) {
            fx.persist_forced(Stable { rounds: self.rounds.clone(), ..Stable::default() });
        }
        fx.note(Note::BeganBallot { instance, ballot });
        for acceptor in fx.params().acceptors() {
            fx.send(acceptor, Message::Prepare { instance, ballot });
        }
        fx.set_timer(Timer::Phase(instance), fx.params().phase_timeout_us);
    }

    fn on_promise(
        &mut self,
        from: NodeId,
        instance: u64,
        ballot: Ballot,
        accepted: Option<Vote>,
        fx: &mut NodeEffects<'_>,
    ) {
        let Some(attempt) = self.attempts.get_mut(&instance) else { return };
        if attempt.ballot != ballot || attempt.phase != Phase::Preparing {
            return;
        }
        attempt.promises.insert(from, accepted);
        if fx.params().is_majority(attempt.promises.len()) {
            attempt.send_accepts(instance, fx);
        }
    }

    fn on_accepted(&mut self, from: NodeId, instance: u64, vote: Vote, fx: &mut NodeEffects<'_>) {
        let Some(attempt) = self.attempts.get_mut(&instance) else { return };
        if attempt.tally.record(vote, from, fx.params()) {
            self.learn(instance, vote, fx);
        }
    }

    /// Records the chosen value and responds to all requesters.
    fn learn(&mut self, instance: u64, vote: Vote, fx: &mut NodeEffects<'_>) {
        let Some(attempt) = self.attempts.remove(&instance) else { return };
        self.learned.insert(instance, vote);
        fx.cancel_timer(Timer::Phase(instance));
        fx.cancel_timer(Timer::Backoff(instance));
        fx.note(Note::Learned { instance, ballot: vote.ballot, value: vote.value });
        for requester in attempt.askers {
            respond(requester, instance, vote.value, fx);
        }
    }

    fn on_nack(&mut self, instance: u64, ballot: Ballot, promised: Ballot, fx: &mut NodeEffects<'_>) {
        let Some(attempt) = self.attempts.get_mut(&instance) else { return };
        attempt.highest = attempt.highest.max(promised);
        if attempt.ballot == ballot && attempt.phase != Phase::Waiting {
            fx.note(Note::Overtaken { instance, ballot, promised });
            self.back_off(instance, fx);
        }
    }

    fn on_phase_timeout(&mut self, instance: u64, fx: &mut NodeEffects<'_>) {
        let Some(attempt) = self.attempts.get(&instance) else { return };
        fx.note(Note::TimedOut { instance, ballot: attempt.ballot });
        self.back_off(instance, fx);
    }

    /// Schedules the next ballot. Immediate retries can livelock, and a random delay lets one proposer finish
    /// (§2.4).
    fn back_off(&mut self, instance: u64, fx: &mut NodeEffects<'_>) {
        let range_us = fx.params().backoff_us;
        let backoff =
            if fx.params().is_enabled(Rule::OneProposer) { fx.params().backoff } else { Backoff::None };
        let Some(after_us) = backoff_us(backoff, range_us, fx) else {
            return self.begin_ballot(instance, fx);
        };
        let Some(attempt) = self.attempts.get_mut(&instance) else { return };
        attempt.phase = Phase::Waiting;
        fx.cancel_timer(Timer::Phase(instance));
        fx.set_timer(Timer::Backoff(instance), after_us);
    }
}

impl Attempt {
    /// Phase 2a: proposes the reported value with the highest ballot, or the proposer's own if none was
    /// reported.
    fn send_accepts(&mut self, instance: u64, fx: &mut NodeEffects<'_>) {
        let reported = self.promises.values().flatten().max().copied();
        let adopted = reported.filter(|_| fx.params().is_enabled(Rule::Phase2aBound));
        let (ballot, value) = (self.ballot, adopted.map_or(self.own, |vote| vote.value));
        self.phase = Phase::Accepting;
        self.value = Some(value);
        fx.note(match adopted {
            Some(vote) => Note::TookOver { instance, ballot, vote },
            None => Note::ProposedOwn { instance, ballot, value },
        });
        for acceptor in fx.params().acceptors() {
            fx.send(acceptor, Message::Accept { instance, ballot, value });
        }
        fx.set_timer(Timer::Phase(instance), fx.params().phase_timeout_us);
    }
}

fn respond(requester: Requester, instance: u64, value: u32, fx: &mut NodeEffects<'_>) {
    match requester {
        Requester::Client(client) => fx.send(client, Message::Answer { instance, value }),
        Requester::Command(op) => fx.reply(op, Reply::Chosen { instance, value }),
    }
}
