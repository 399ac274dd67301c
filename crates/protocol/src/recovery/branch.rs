//! A bank branch, which transfers money, takes checkpoints and rolls back after a crash.
//!
//! After a rollback, a branch announces its restored transfer totals. A peer that has received more than was
//! sent holds an orphan message and rolls back to before its arrival. How far this cascades depends on the
//! checkpointing protocol.

use faultscope_core::collections::{VecMap, VecSet};
use faultscope_core::{Input, NodeId};

use super::account::{Account, Checkpoint, Event, ProcessedOrder};
use super::message::{CheckpointReport, Command, Message, Order, Reply, Timer};
use super::note::Note;
use super::{CheckpointMethod, NodeEffects, RecoveryNode, Rule, Stable};

/// The number of independent checkpoints kept in addition to the initial one.
const MAX_INDEPENDENT_CHECKPOINTS: usize = 23;

/// A branch's durable state.
#[derive(Clone, Debug, Default, PartialEq, Eq, Hash)]
pub struct BranchStorage {
    /// The incarnation number: the number of rollbacks so far.
    pub incarnation: u32,
    /// The latest known incarnation of each peer.
    pub peer_incarnations: VecMap<NodeId, u32>,
    /// The peers that have not acknowledged a rollback, each with the lowest sent total that an
    /// unacknowledged rollback restored.
    pub unacked_rollbacks: VecMap<NodeId, u32>,
    /// The highest checkpoint number seen, so that none is reused.
    pub newest: u32,
    /// The number of the latest permanent checkpoint.
    pub recovery_line: u32,
    /// The checkpoints that may still be needed, oldest first.
    pub checkpoints: Vec<Checkpoint>,
    /// The events since the last checkpoint, under message logging.
    pub log: Vec<Event>,
}

/// A marker snapshot whose incoming channels are still being recorded.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub struct SnapshotInProgress {
    /// The local state and the channel contents recorded so far.
    pub checkpoint: Checkpoint,
    /// The peers whose marker has not arrived.
    pub open: VecSet<NodeId>,
}

/// The coordinator's view of a checkpoint in progress.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub struct CheckpointRound {
    /// The checkpoint number.
    pub number: u32,
    /// The reports received so far, by branch.
    pub reports: VecMap<NodeId, CheckpointReport>,
}

/// A bank branch: its account, its checkpoints and the progress of the checkpointing protocol.
#[derive(Clone, Debug, Default, PartialEq, Eq, Hash)]
pub struct BankBranch {
    /// The current application state.
    pub account: Account,
    /// The durable state, including writes still in progress.
    pub saved: BranchStorage,
    /// The transfer total that each peer has acknowledged.
    pub confirmed: VecMap<NodeId, u32>,
    /// The number of the last order answered for each client.
    pub answered: VecMap<NodeId, u32>,
    /// The tentative checkpoint whose outcome is still unknown.
    pub tentative: Option<u32>,
    /// The messages deferred until that outcome is known.
    pub deferred: Vec<(NodeId, Message)>,
    /// The marker snapshot in progress, if any.
    pub recording: Option<SnapshotInProgress>,
    /// The checkpoint round in progress. Only the coordinator has one.
    pub round: Option<CheckpointRound>,
    /// Whether the retransmission timer is running.
    pub will_retry: bool,
}

impl BankBranch {
    pub(super) fn boot(saved: BranchStorage, fx: &mut NodeEffects<'_>) -> Self {
        let account = Account::new(fx.node_config().peers());
        let mut branch = Self { account, saved, ..Self::default() };
        let servers = &fx.node_config().servers;
        // Stagger independent checkpoints.
        let index = servers.iter().position(|&id| id == fx.id()).unwrap_or(0) as u64;
        branch.schedule_checkpoint(fx.params().interval_us / servers.len().max(1) as u64 * index, fx);
        if branch.saved.checkpoints.is_empty() {
            branch.saved.peer_incarnations = fx.node_config().peers().map(|peer| (peer, 0)).collect();
            branch.push_checkpoint(Checkpoint {
                number: 1,
                account: branch.account.clone(),
                channels: VecMap::new(),
            });
            branch.saved.recovery_line = 1;
            branch.persist(true, fx);
        } else if fx.params().method == CheckpointMethod::Log {
            branch.replay(fx);
        } else {
            branch.roll_back(branch.saved.checkpoints.len() - 1, fx);
        }
        branch
    }

    pub(super) fn handle(&mut self, input: Input<RecoveryNode>, fx: &mut NodeEffects<'_>) {
        match input {
            Input::Message { from, body } => self.on_message(from, body, fx),
            Input::Timer(Timer::Checkpoint) => self.start_checkpoint(fx),
            Input::Timer(Timer::Retry) => {
                self.will_retry = false;
                self.retransmit(fx);
            }
            Input::Timer(Timer::GiveUp) => {
                if let Some(round) = self.round.take() {
                    self.abort_round(round.number, fx);
                }
            }
            Input::Command { op, body: Command::Checkpoint }
                if !fx.params().is_coordinated() || fx.id() == coordinator(fx) =>
            {
                self.start_checkpoint(fx);
                fx.reply(op, Reply::Begun);
            }
            Input::Command { op, .. } => fx.reply(op, Reply::WrongRole),
        }
    }

    fn on_message(&mut self, from: NodeId, body: Message, fx: &mut NodeEffects<'_>) {
        match body {
            Message::Order { number, order } => self.on_order(from, number, order, fx),
            Message::Money { life, behind, total, .. } => {
                if self.is_current_incarnation(from, life, fx) && !self.overtakes_marker(from, behind, fx) {
                    self.receive_transfer(from, total, fx);
                    self.send_or_defer(from, self.ack_message(from), fx);
                }
            }
            Message::Received { life, of, total } => self.on_transfer_ack(from, life, of, total, fx),
            Message::TakeCheckpoint { number } => {
                if number > self.saved.newest {
                    self.take_tentative_checkpoint(number, fx);
                }
            }
            Message::Marker { life, number, total } => {
                if self.is_current_incarnation(from, life, fx) {
                    self.on_marker(from, number, total, fx);
                }
            }
            Message::Taken { number, state } => self.on_report(from, number, state, fx),
            Message::MakePermanent { number } => {
                self.make_permanent(number, false, fx);
                self.release_deferred(number, fx);
            }
            Message::Discard { number } => self.discard_checkpoint(number, fx),
            Message::RolledBack { life, sent, received } => {
                self.on_peer_rollback(from, life, sent, received, fx);
            }
            Message::Answer { .. } => {}
        }
    }

    // Transfers.

    fn on_order(&mut self, client: NodeId, number: u32, order: Order, fx: &mut NodeEffects<'_>) {
        let last_number = self.account.served.get(&client).map_or(0, |served| served.number);
        if number > last_number {
            self.apply_event(Event::Order { client, number, order }, fx);
            let is_done = self.account.served.get(&client).is_some_and(|served| served.is_done);
            if let (Order::Transfer { to, .. }, true) = (order, is_done) {
                self.send_or_defer(to, self.transfer_message(to), fx);
                self.schedule_retry(fx);
            }
        }
        let is_safe = !fx.params().is_enabled(Rule::OutputCommit)
            || fx.params().method == CheckpointMethod::Log
            || self
                .permanent_checkpoint()
                .and_then(|permanent| permanent.account.served.get(&client))
                .is_some_and(|entry| entry.number >= number);
        // A stale order must not be answered with the result of a later one.
        let served = self.account.served.get(&client).filter(|served| is_safe && served.number == number);
        if let Some(&served) = served {
            self.send_response(client, served, fx);
        }
    }

    fn send_response(
        &mut self,
        client: NodeId,
        ProcessedOrder { number, is_done }: ProcessedOrder,
        fx: &mut NodeEffects<'_>,
    ) {
        self.answered.insert(client, number);
        fx.send(client, Message::Answer { number, is_done });
    }

    /// Applies an event. Under message logging, it is made durable before any resulting output.
    fn apply_event(&mut self, event: Event, fx: &mut NodeEffects<'_>) {
        self.account.apply(event);
        if fx.params().method == CheckpointMethod::Log {
            self.saved.log.push(event);
            self.persist(fx.params().is_enabled(Rule::LogFirst), fx);
        }
    }

    fn receive_transfer(&mut self, from: NodeId, total: u32, fx: &mut NodeEffects<'_>) {
        let amount = total.saturating_sub(self.account.link(from).received);
        if amount == 0 {
            return;
        }
        if let Some(recording) = self.recording.as_mut().filter(|recording| recording.open.contains(&from))
            && fx.params().is_enabled(Rule::ChannelState)
        {
            *recording.checkpoint.channels.entry(from).or_default() += amount;
            fx.note(Note::Caught { from, amount });
        }
        self.apply_event(Event::Money { from, amount }, fx);
    }

    fn transfer_message(&self, to: NodeId) -> Message {
        let total = self.account.link(to).sent;
        let confirmed = self.confirmed.get(&to).copied().unwrap_or(0);
        let (life, behind) = (self.saved.incarnation, self.saved.newest);
        Message::Money { life, behind, amount: total.saturating_sub(confirmed), total }
    }

    fn ack_message(&self, from: NodeId) -> Message {
        let of = self.saved.peer_incarnations.get(&from).copied().unwrap_or(0);
        Message::Received { life: self.saved.incarnation, of, total: self.account.link(from).received }
    }

    fn on_transfer_ack(
        &mut self,
        from: NodeId,
        incarnation: u32,
        acked_incarnation: u32,
        total: u32,
        fx: &mut NodeEffects<'_>,
    ) {
        if acked_incarnation != self.saved.incarnation {
            return;
        }
        let acks_rollback = self.saved.unacked_rollbacks.remove(&from).is_some();
        if self.saved.peer_incarnations.get(&from) == Some(&incarnation) {
            let confirmed = self.confirmed.entry(from).or_default();
            *confirmed = total.max(*confirmed);
        }
        if acks_rollback {
            self.persist(false, fx);
            if self.has_unacked_transfer(from) {
                self.send_or_defer(from, self.transfer_message(from), fx);
            }
        }
    }

    /// Returns whether `peer` has yet to acknowledge some of the money sent to it.
    fn has_unacked_transfer(&self, peer: NodeId) -> bool {
        self.confirmed.get(&peer).copied().unwrap_or(0) < self.account.link(peer).sent
    }

    /// Sends a message, or defers it while a two-phase checkpoint is undecided.
    fn send_or_defer(&mut self, to: NodeId, message: Message, fx: &mut NodeEffects<'_>) {
        let params = fx.params();
        if self.tentative.is_some()
            && params.method == CheckpointMethod::TwoPhase
            && params.is_enabled(Rule::Silence)
        {
            self.deferred.push((to, message));
        } else {
            fx.send(to, message);
        }
    }

    /// Retransmits unacknowledged rollback announcements, transfers and checkpoint reports.
    fn retransmit(&mut self, fx: &mut NodeEffects<'_>) {
        let peers: Vec<NodeId> = self.account.links.keys().copied().collect();
        for peer in peers {
            let link = self.account.link(peer);
            if let Some(&sent) = self.saved.unacked_rollbacks.get(&peer) {
                let (life, received) = (self.saved.incarnation, link.received);
                fx.send(peer, Message::RolledBack { life, sent, received });
                self.schedule_retry(fx);
            } else if self.has_unacked_transfer(peer) {
                if self.deferred.is_empty() {
                    self.send_or_defer(peer, self.transfer_message(peer), fx);
                }
                self.schedule_retry(fx);
            }
        }
        if let Some(number) = self.tentative {
            self.send_report(number, fx);
            self.schedule_retry(fx);
        }
    }

    fn schedule_retry(&mut self, fx: &mut NodeEffects<'_>) {
        if !self.will_retry {
            self.will_retry = true;
            fx.set_timer(Timer::Retry, fx.params().timeout_us);
        }
    }

    // Checkpoints.

    fn start_checkpoint(&mut self, fx: &mut NodeEffects<'_>) {
        self.schedule_checkpoint(0, fx);
        if !fx.params().is_coordinated() {
            self.take_independent_checkpoint(fx);
        } else if self.round.is_none() {
            // Run one round at a time. Overlapping rounds might never finish and would accumulate checkpoints.
            self.begin_round(fx);
        }
    }

    fn schedule_checkpoint(&self, offset_us: u64, fx: &mut NodeEffects<'_>) {
        let params = fx.params();
        if !params.is_periodic {
            return;
        }
        if !params.is_coordinated() {
            fx.set_timer(Timer::Checkpoint, params.interval_us.saturating_add(offset_us));
        } else if fx.id() == coordinator(fx) {
            fx.set_timer(Timer::Checkpoint, params.interval_us);
        }
    }

    fn push_checkpoint(&mut self, checkpoint: Checkpoint) {
        self.saved.newest = checkpoint.number.max(self.saved.newest);
        self.saved.checkpoints.push(checkpoint);
    }

    fn new_checkpoint(&self, number: u32) -> Checkpoint {
        Checkpoint { number, account: self.account.clone(), channels: VecMap::new() }
    }

    /// Returns the latest permanent checkpoint.
    fn permanent_checkpoint(&self) -> Option<&Checkpoint> {
        self.saved.checkpoints.iter().find(|checkpoint| checkpoint.number == self.saved.recovery_line)
    }

    fn persist(&self, force: bool, fx: &mut NodeEffects<'_>) {
        fx.persist(Stable { saved: self.saved.clone(), ..Stable::default() }, force);
    }

    /// Takes an uncoordinated checkpoint and treats it as permanent.
    ///
    /// With message logging it is never rolled back, so older checkpoints and the log are discarded.
    /// Otherwise a cascading rollback may still need the older ones.
    fn take_independent_checkpoint(&mut self, fx: &mut NodeEffects<'_>) {
        let number = self.saved.newest + 1;
        self.push_checkpoint(self.new_checkpoint(number));
        self.saved.recovery_line = number;
        if fx.params().method == CheckpointMethod::Log {
            self.saved.checkpoints.retain(|checkpoint| checkpoint.number == number);
            self.saved.log.clear();
        } else if self.saved.checkpoints.len() > MAX_INDEPENDENT_CHECKPOINTS + 1 {
            self.saved.checkpoints.remove(1);
        }
        self.persist(true, fx);
        fx.note(Note::Saved { number });
        self.release_responses(fx);
    }

    fn begin_round(&mut self, fx: &mut NodeEffects<'_>) {
        let number = self.saved.newest + 1;
        self.round = Some(CheckpointRound { number, reports: VecMap::new() });
        fx.set_timer(Timer::GiveUp, fx.params().timeout_us);
        if fx.params().method == CheckpointMethod::Markers {
            return self.start_snapshot(number, fx);
        }
        self.take_tentative_checkpoint(number, fx);
        fx.node_config().peers().for_each(|peer| fx.send(peer, Message::TakeCheckpoint { number }));
    }

    fn take_tentative_checkpoint(&mut self, number: u32, fx: &mut NodeEffects<'_>) {
        self.push_checkpoint(self.new_checkpoint(number));
        self.tentative = Some(number);
        self.persist(true, fx);
        fx.note(Note::Tentative { number });
        self.send_report(number, fx);
        self.schedule_retry(fx);
    }

    /// Records the local state and sends a marker on each channel. The number is persisted first so that it
    /// is recorded at most once.
    fn start_snapshot(&mut self, number: u32, fx: &mut NodeEffects<'_>) {
        self.saved.newest = number;
        let open = self.account.links.keys().copied().collect();
        self.recording = Some(SnapshotInProgress { checkpoint: self.new_checkpoint(number), open });
        self.persist(true, fx);
        fx.note(Note::Recorded { number });
        for (&peer, link) in &self.account.links {
            fx.send(peer, Message::Marker { life: self.saved.incarnation, number, total: link.sent });
        }
    }

    fn on_marker(&mut self, from: NodeId, number: u32, total: u32, fx: &mut NodeEffects<'_>) {
        // The marker's total makes up for transfers lost before it.
        self.receive_transfer(from, total, fx);
        if number > self.saved.newest {
            self.start_snapshot(number, fx);
        }
        let Some(recording) = self.recording.as_mut().filter(|entry| entry.checkpoint.number == number)
        else {
            return;
        };
        recording.open.remove(&from);
        if recording.open.is_empty()
            && let Some(recording) = self.recording.take()
        {
            self.push_checkpoint(recording.checkpoint);
            self.tentative = Some(number);
            self.persist(true, fx);
            self.send_report(number, fx);
            self.schedule_retry(fx);
        }
    }

    /// Returns whether a transfer was sent after a marker that has not arrived. Such a transfer is dropped
    /// and retransmitted later.
    fn overtakes_marker(&self, from: NodeId, after_checkpoint: u32, fx: &NodeEffects<'_>) -> bool {
        let is_awaited = |entry: &SnapshotInProgress| {
            entry.checkpoint.number == after_checkpoint && entry.open.contains(&from)
        };
        fx.params().method == CheckpointMethod::Markers
            && fx.params().is_enabled(Rule::MarkerFirst)
            && (after_checkpoint > self.saved.newest || self.recording.as_ref().is_some_and(is_awaited))
    }

    /// Reports checkpoint `number` to the coordinator.
    fn send_report(&mut self, number: u32, fx: &mut NodeEffects<'_>) {
        let Some(checkpoint) = self.saved.checkpoints.iter().find(|entry| entry.number == number) else {
            return;
        };
        let Account { balance, links, .. } = &checkpoint.account;
        let in_flight = if fx.params().method == CheckpointMethod::Markers {
            checkpoint.channels.values().sum::<u32>() as i32
        } else {
            links.values().map(|link| link.sent as i32 - link.received as i32).sum()
        };
        let mut incarnations = self.saved.peer_incarnations.clone();
        incarnations.insert(fx.id(), self.saved.incarnation);
        let state = CheckpointReport { incarnations, balance: *balance, in_flight };
        if fx.id() == coordinator(fx) {
            self.on_report(fx.id(), number, state, fx);
        } else {
            fx.send(coordinator(fx), Message::Taken { number, state });
        }
    }

    /// Collects a report at the coordinator, and commits once all branches have reported and agree on all
    /// incarnations.
    fn on_report(&mut self, from: NodeId, number: u32, state: CheckpointReport, fx: &mut NodeEffects<'_>) {
        let Some(round) = self.round.as_mut().filter(|round| round.number == number) else {
            return if from == fx.id() {
                self.discard_checkpoint(number, fx);
            } else if number == self.saved.recovery_line {
                fx.send(from, Message::MakePermanent { number });
            } else {
                fx.send(from, Message::Discard { number });
            };
        };
        round.reports.insert(from, state);
        if round.reports.len() < fx.node_config().servers.len() {
            return;
        }
        let states = std::mem::take(&mut round.reports);
        self.round = None;
        fx.cancel_timer(Timer::GiveUp);
        let mut reports = states.values();
        let incarnations = reports.next().map(|first| &first.incarnations);
        if !reports.all(|state| Some(&state.incarnations) == incarnations) {
            return self.abort_round(number, fx);
        }
        self.make_permanent(number, true, fx);
        let balance = states.values().map(|state| state.balance).sum();
        let moving = states.values().map(|state| state.in_flight).sum();
        fx.note(Note::Permanent { number, balance, moving });
        fx.node_config().peers().for_each(|peer| fx.send(peer, Message::MakePermanent { number }));
        self.release_deferred(number, fx);
    }

    fn make_permanent(&mut self, number: u32, force: bool, fx: &mut NodeEffects<'_>) {
        if number > self.saved.recovery_line
            && self.saved.checkpoints.iter().any(|entry| entry.number == number)
        {
            self.saved.recovery_line = number;
            self.saved.checkpoints.retain(|checkpoint| checkpoint.number >= number);
            self.persist(force, fx);
            self.release_responses(fx);
        }
    }

    /// Sends the responses that the latest permanent checkpoint covers (output commit).
    fn release_responses(&mut self, fx: &mut NodeEffects<'_>) {
        let Some(permanent) = self.permanent_checkpoint() else { return };
        let is_new =
            |client: &NodeId, number: u32| self.answered.get(client).is_none_or(|&entry| entry < number);
        let served = permanent.account.served.iter().filter(|(client, served)| is_new(client, served.number));
        for (client, served) in served.map(|(&client, &served)| (client, served)).collect::<Vec<_>>() {
            fx.note(Note::Released { client });
            self.send_response(client, served, fx);
        }
    }

    /// Sends the deferred messages once the tentative checkpoint is decided.
    fn release_deferred(&mut self, number: u32, fx: &mut NodeEffects<'_>) {
        if self.tentative.is_some_and(|awaited| awaited <= number) {
            self.tentative = None;
            std::mem::take(&mut self.deferred).into_iter().for_each(|(to, message)| fx.send(to, message));
        }
    }

    fn abort_round(&mut self, number: u32, fx: &mut NodeEffects<'_>) {
        fx.note(Note::Discarded { number });
        fx.node_config().peers().for_each(|peer| fx.send(peer, Message::Discard { number }));
        self.discard_checkpoint(number, fx);
    }

    fn discard_checkpoint(&mut self, number: u32, fx: &mut NodeEffects<'_>) {
        self.saved.newest = self.saved.newest.max(number);
        self.recording = self.recording.take().filter(|recording| recording.checkpoint.number != number);
        if number > self.saved.recovery_line {
            self.saved.checkpoints.retain(|checkpoint| checkpoint.number != number);
        }
        self.persist(false, fx);
        self.release_deferred(number, fx);
    }

    // Rollback.

    /// Recovers the account by replaying the log onto the last checkpoint.
    fn replay(&mut self, fx: &mut NodeEffects<'_>) {
        if let Some(last) = self.saved.checkpoints.last() {
            self.account = last.account.clone();
        }
        self.saved.log.iter().for_each(|&event| self.account.apply(event));
        fx.note(Note::Replayed { events: self.saved.log.len() as u32 });
        self.retransmit(fx);
    }

    /// Restores the checkpoint at `index` and announces the rollback.
    fn roll_back(&mut self, index: usize, fx: &mut NodeEffects<'_>) {
        let Some(checkpoint) = self.saved.checkpoints.get(index) else { return };
        let number = checkpoint.number;
        self.account = checkpoint.restored();
        let gone = (self.saved.checkpoints.len() - 1 - index) as u32;
        self.saved.checkpoints.truncate(index + 1);
        self.saved.recovery_line = self.saved.recovery_line.min(number);
        self.saved.incarnation += 1;
        for (&peer, link) in &self.account.links {
            let min_sent = self.saved.unacked_rollbacks.entry(peer).or_insert(link.sent);
            *min_sent = link.sent.min(*min_sent);
        }
        self.confirmed.clear();
        self.deferred.clear();
        self.tentative = None;
        self.recording = None;
        self.persist(true, fx);
        fx.note(Note::WentBack { number, gone });
        if let Some(round) = self.round.take() {
            fx.cancel_timer(Timer::GiveUp);
            self.abort_round(round.number, fx);
        }
        self.retransmit(fx);
    }

    fn on_peer_rollback(
        &mut self,
        from: NodeId,
        incarnation: u32,
        sent: u32,
        received: u32,
        fx: &mut NodeEffects<'_>,
    ) {
        if self.saved.peer_incarnations.get(&from).is_none_or(|&known| known < incarnation) {
            self.saved.peer_incarnations.insert(from, incarnation);
            self.confirmed.insert(from, received);
            self.recording = None;
            let surplus = self.account.link(from).received.saturating_sub(sent);
            if surplus > 0 && fx.params().is_enabled(Rule::UndoOrphans) {
                fx.note(Note::Orphan { from, amount: surplus });
                let is_consistent = |entry: &Checkpoint| entry.restored().link(from).received <= sent;
                self.roll_back(self.saved.checkpoints.iter().rposition(is_consistent).unwrap_or(0), fx);
            } else {
                self.persist(true, fx);
                if self.has_unacked_transfer(from) {
                    self.send_or_defer(from, self.transfer_message(from), fx);
                    self.schedule_retry(fx);
                }
            }
        }
        fx.send(from, self.ack_message(from));
    }

    /// Returns whether a message is from the sender's known incarnation. A newer one must be announced before
    /// it is accepted.
    fn is_current_incarnation(&self, from: NodeId, incarnation: u32, fx: &mut NodeEffects<'_>) -> bool {
        let known = self.saved.peer_incarnations.get(&from).copied().unwrap_or(0);
        if incarnation < known && fx.params().is_enabled(Rule::DropUndone) {
            fx.note(Note::Ignored { from });
            return false;
        }
        incarnation <= known
    }
}

/// Returns the branch that initiates coordinated checkpoints.
fn coordinator(fx: &NodeEffects<'_>) -> NodeId {
    fx.node_config().servers.first().copied().unwrap_or(fx.id())
}
