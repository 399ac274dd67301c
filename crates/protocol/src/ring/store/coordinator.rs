//! The coordinator role of a storage node, which numbers and broadcasts views and runs one membership change
//! at a time.

use std::sync::Arc;

use faultscope_core::collections::{VecMap, VecSet};
use faultscope_core::{Effects, NodeId};

use super::Store;
use crate::ring::message::{Message, Note, RejectReason, Reply, Timer};
use crate::ring::range::RangeTable;
use crate::ring::view::{ChangeKind, Membership, MembershipChange, Phase, View};
use crate::ring::{Params, Ring, Rule, coordinator_id};

type NodeEffects<'a> = Effects<'a, Ring>;

/// The number of keys between the points of scheduled splits.
const SCHEDULED_RANGE_KEYS: u32 = 4;

/// The coordinator's state, in addition to its view.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub struct ViewCoordinator {
    queue: Vec<(ChangeKind, NodeId)>,
    acks: VecMap<NodeId, bool>,
    removals: Vec<(u64, NodeId)>,
    /// The command that awaits a split, and its split point.
    split: Option<(u64, u32)>,
}

impl ViewCoordinator {
    pub(super) fn new(queue: Vec<(ChangeKind, NodeId)>) -> Self {
        Self { queue, acks: VecMap::new(), removals: Vec::new(), split: None }
    }

    /// Returns the queued changes, which are durable.
    pub fn queue(&self) -> &[(ChangeKind, NodeId)] {
        &self.queue
    }

    /// Returns whether a change other than a move is queued for `node`.
    fn is_queued(&self, node: NodeId) -> bool {
        self.queue.iter().any(|&(kind, queued)| queued == node && !matches!(kind, ChangeKind::Move { .. }))
    }
}

/// The coordinator's next action.
enum Transition {
    Start(ChangeKind, NodeId),
    Skip,
    Switch(MembershipChange),
    Finish(MembershipChange),
}

impl Store {
    /// Queues a join or leave request. Idempotent, since nodes retry.
    pub(super) fn on_change_request(&mut self, kind: ChangeKind, node: NodeId, fx: &mut NodeEffects<'_>) {
        let is_in_progress = self
            .view
            .change()
            .is_some_and(|it| it.node == node && !matches!(it.kind, ChangeKind::Move { .. }));
        let is_possible = self.is_possible(kind, node);
        let Some(coordinator) = &mut self.coordinator else { return };
        if node.is_client() || !is_possible || is_in_progress || coordinator.is_queued(node) {
            return fx.send(node, Message::RingView { ring: self.view.clone() });
        }
        coordinator.queue.push((kind, node));
        self.persist(fx);
        self.advance(fx);
    }

    /// Declares a node dead. From the next view on, no node reads from it, waits for it or sends to it.
    pub(super) fn remove_node(&mut self, op: u64, node: NodeId, fx: &mut NodeEffects<'_>) {
        if let Some(reason) = self.removal_rejection(node, fx.id()) {
            return self.reject(op, reason, fx);
        }
        let Some(coordinator) = &mut self.coordinator else { return };
        coordinator.removals.push((op, node));
        if self.view.dead().contains(&node) {
            return;
        }
        coordinator.queue.retain(|&(_, queued)| queued != node);
        let own_change = self.view.change().filter(|change| change.node == node);
        let mut next = self.view.membership().clone();
        let is_aborted = match own_change.map(|change| (change.kind, change.phase)) {
            // No reads go to the joining node yet, so the join can be rolled back.
            Some((ChangeKind::Join | ChangeKind::Add { .. }, Phase::Copy)) => {
                next.change = None;
                true
            }
            None if !self.view.involves(node) => true,
            Some((ChangeKind::Leave, _)) => false,
            other => {
                // Completing the move would hand further keys to the dead node.
                if matches!(other, Some((ChangeKind::Move { .. }, Phase::Copy))) {
                    next.change = None;
                }
                coordinator.queue.insert(0, (ChangeKind::Remove, node));
                false
            }
        };
        if is_aborted {
            next.retired.insert(node)
        } else {
            next.dead.insert(node)
        };
        self.install_view(next, fx);
        if is_aborted {
            fx.note(Note::JoinAborted { node });
        }
        self.advance(fx);
    }

    /// Queues the move of a member's `token` or, without one, the addition of a server.
    pub(super) fn place_token(
        &mut self,
        op: u64,
        node: NodeId,
        token: Option<u32>,
        position: u32,
        fx: &mut NodeEffects<'_>,
    ) {
        let Some(coordinator) = &mut self.coordinator else {
            return self.reject(op, RejectReason::WrongNode, fx);
        };
        let planned = self.view.membership().after(&coordinator.queue);
        if let Some(reason) = token_rejection(fx.params(), &planned, node, token, position) {
            return self.reject(op, reason, fx);
        }
        let kind = token.map_or(ChangeKind::Add { position }, |token| ChangeKind::Move { token, position });
        coordinator.queue.push((kind, node));
        self.refused = None;
        self.persist(fx);
        fx.reply(op, Reply::Queued);
        self.advance(fx);
    }

    /// Splits a range, and replies once `node` has taken over the part from `at` onwards.
    pub(super) fn split(&mut self, op: u64, at: u32, node: NodeId, fx: &mut NodeEffects<'_>) {
        match self.split_rejection(at, node) {
            Some(reason) => self.reject(op, reason, fx),
            None => self.queue_split(Some(op), at, node, fx),
        }
    }

    /// Splits the last range for the next server in turn, unless another change is under way.
    pub(super) fn start_scheduled_split(&mut self, fx: &mut NodeEffects<'_>) {
        let (ranges, servers) = (self.view.membership().ranges.ranges(), &fx.node_config().servers);
        let next = ranges.last().zip(servers.iter().cycle().nth(ranges.len()));
        let next = next.map(|(&(start, _), &node)| (start + SCHEDULED_RANGE_KEYS, node));
        if let Some((at, node)) = next.filter(|&(at, node)| self.split_rejection(at, node).is_none()) {
            self.queue_split(None, at, node, fx);
        }
        self.schedule_split(fx);
    }

    fn schedule_split(&self, fx: &mut NodeEffects<'_>) {
        if fx.params().split_every_us > 0 && self.view.ranges_next().ranges().len() < RangeTable::MAX_RANGES {
            fx.set_timer(Timer::Split, fx.params().split_every_us);
        }
    }

    fn split_rejection(&self, at: u32, node: NodeId) -> Option<RejectReason> {
        let Some(coordinator) = &self.coordinator else { return Some(RejectReason::WrongNode) };
        if self.view.change().is_some() || !coordinator.queue.is_empty() {
            Some(RejectReason::Busy)
        } else {
            (!self.is_possible(ChangeKind::Split { at }, node)).then_some(RejectReason::CannotSplit)
        }
    }

    fn queue_split(&mut self, op: Option<u64>, at: u32, node: NodeId, fx: &mut NodeEffects<'_>) {
        let Some(coordinator) = &mut self.coordinator else { return };
        coordinator.queue.push((ChangeKind::Split { at }, node));
        coordinator.split = op.map(|op| (op, at));
        self.refused = None;
        self.persist(fx);
        self.advance(fx);
    }

    /// Returns whether the change is allowed and would have an effect.
    fn is_possible(&self, kind: ChangeKind, node: NodeId) -> bool {
        let is_member = self.view.members().contains(&node);
        match kind {
            ChangeKind::Move { .. } => is_member,
            ChangeKind::Join | ChangeKind::Add { .. } => {
                !is_member && !self.view.membership().retired.contains(&node)
            }
            ChangeKind::Leave | ChangeKind::Remove => is_member && self.view.can_leave(node),
            ChangeKind::Split { at } => {
                let Membership { ranges, retired, .. } = self.view.membership();
                let has_room = (1..RangeTable::MAX_RANGES).contains(&ranges.ranges().len());
                has_room && !ranges.is_split_at(at) && !retired.contains(&node)
            }
        }
    }

    fn removal_rejection(&self, node: NodeId, own_id: NodeId) -> Option<RejectReason> {
        let Some(coordinator) = &self.coordinator else { return Some(RejectReason::WrongNode) };
        if node == own_id {
            Some(RejectReason::Coordinator)
        } else if !self.view.involves(node) && !coordinator.is_queued(node) {
            Some(RejectReason::NotAMember)
        } else if self.view.involves(node) && !self.view.dead().contains(&node) && !self.view.can_leave(node)
        {
            Some(RejectReason::NotTheLast)
        } else {
            None
        }
    }

    /// Records a member's view acknowledgement and transfer progress.
    pub(super) fn on_view_ack(&mut self, from: NodeId, view: u64, copied: bool, fx: &mut NodeEffects<'_>) {
        let Some(coordinator) = &mut self.coordinator else { return };
        if view > self.view.version() {
            return fx.send(from, Message::RingViewRequest); // The coordinator's disk was wiped.
        }
        if view == self.view.version() {
            *coordinator.acks.entry(from).or_default() |= copied;
            self.advance(fx);
        }
    }

    /// Takes every transition that is currently enabled.
    pub(super) fn advance(&mut self, fx: &mut NodeEffects<'_>) {
        while let Some(transition) = self.next_transition(fx) {
            self.apply_transition(transition, fx);
        }
        self.complete_commands(fx);
    }

    /// Collects acknowledgements again after a restart.
    pub(super) fn resume_coordinator(&mut self, fx: &mut NodeEffects<'_>) {
        if self.coordinator.is_some() {
            self.resend_view(fx);
            self.schedule_split(fx);
            self.advance(fx);
        }
    }

    /// Resends the view to members that have not acknowledged it or finished their transfers, and schedules a
    /// retry.
    pub(super) fn resend_view(&self, fx: &mut NodeEffects<'_>) {
        let pending = self.pending_members();
        if pending.is_empty() {
            return;
        }
        for node in pending {
            fx.send(node, Message::RingView { ring: self.view.clone() });
        }
        fx.set_timer(Timer::RingView, fx.params().retry_us());
    }

    fn next_transition(&self, fx: &NodeEffects<'_>) -> Option<Transition> {
        let coordinator = self.coordinator.as_ref()?;
        let waits = coordinator.queue.is_empty() || fx.params().is_enabled(Rule::OneChange);
        if waits && (!self.pending_members().is_empty() || !self.transfers_done()) {
            return None;
        }
        match self.view.change() {
            Some(change) if change.phase == Phase::Copy => Some(Transition::Switch(change)),
            Some(change) => Some(Transition::Finish(change)),
            None => coordinator.queue.first().map(|&(kind, node)| {
                if self.is_possible(kind, node) { Transition::Start(kind, node) } else { Transition::Skip }
            }),
        }
    }

    fn apply_transition(&mut self, transition: Transition, fx: &mut NodeEffects<'_>) {
        let mut next = self.view.membership().clone();
        match transition {
            Transition::Skip => {
                self.dequeue();
                self.persist(fx);
            }
            Transition::Start(kind, node) => {
                self.dequeue();
                let is_naive = !fx.params().algorithm.copies_first();
                let at_once = is_naive || !fx.params().is_enabled(Rule::CopyThenSwitch);
                let phase = if at_once { Phase::Move } else { Phase::Copy };
                next.change = Some(MembershipChange { kind, node, phase });
                self.install_view(next, fx);
                fx.note(Note::ChangeStarted { kind, node, at_once });
            }
            Transition::Switch(change) => {
                next.change = Some(MembershipChange { phase: Phase::Switch, ..change });
                self.install_view(next, fx);
                fx.note(Note::ReadsSwitched { node: change.node });
            }
            Transition::Finish(MembershipChange { kind, node, .. }) => {
                next = next.after(&[]);
                next.slots = self.view.slots_next();
                next.ranges = self.view.ranges_next().clone();
                if fx.params().only_last_can_leave() {
                    self.drop_invalid_leaves(next.members.last().copied());
                }
                self.install_view(next, fx);
                fx.note(Note::ChangeFinished { kind, node });
            }
        }
    }

    /// Drops queued leave requests from nodes that are no longer the last member.
    fn drop_invalid_leaves(&mut self, last: Option<NodeId>) {
        if let Some(coordinator) = &mut self.coordinator {
            coordinator.queue.retain(|&(kind, node)| kind != ChangeKind::Leave || Some(node) == last);
        }
    }

    fn dequeue(&mut self) {
        if let Some(coordinator) = &mut self.coordinator {
            coordinator.queue.drain(..coordinator.queue.len().min(1));
        }
    }

    /// Adopts a new view and sends it to the participants of the old and new views.
    fn install_view(&mut self, membership: Membership, fx: &mut NodeEffects<'_>) {
        let view = View::new(fx.params(), self.view.version() + 1, membership);
        if let Some(coordinator) = &mut self.coordinator {
            coordinator.acks.clear();
        }
        let before = participants(&self.view);
        self.adopt_view(view, fx);
        let mut recipients: VecSet<NodeId> = before.union(&participants(&self.view)).copied().collect();
        recipients.remove(&coordinator_id(fx.node_config()));
        recipients.retain(|node| !self.view.dead().contains(node));
        for node in recipients {
            fx.send(node, Message::RingView { ring: Arc::clone(&self.view) });
        }
        fx.set_timer(Timer::RingView, fx.params().retry_us());
    }

    /// Returns the members that have not acknowledged the view or, in a copying phase, finished their
    /// transfers. Dead nodes are skipped, and the initial view needs no acknowledgement.
    fn pending_members(&self) -> Vec<NodeId> {
        let Some(coordinator) = &self.coordinator else { return Vec::new() };
        let own_id = self.view.members().first().copied();
        let is_pending = |node: &NodeId| match coordinator.acks.get(node) {
            Some(&copied) => self.view.is_copying() && !copied,
            None => self.view.version() > 1,
        };
        let waited_for = |node: &NodeId| Some(*node) != own_id && !self.view.dead().contains(node);
        participants(&self.view).into_iter().filter(waited_for).filter(is_pending).collect()
    }

    /// Replies to the removals and the split that are complete.
    fn complete_commands(&mut self, fx: &mut NodeEffects<'_>) {
        let view = &self.view;
        let Some(coordinator) = &mut self.coordinator else { return };
        let is_done = |&mut (_, node): &mut (u64, NodeId)| !view.involves(node);
        for (op, _) in coordinator.removals.extract_if(.., is_done) {
            fx.reply(op, Reply::Changed { view: view.version() });
        }
        if let Some((op, _)) = coordinator.split.take_if(|(_, at)| view.membership().ranges.is_split_at(*at))
        {
            fx.reply(op, Reply::Changed { view: view.version() });
        }
    }
}

/// Returns why [`Store::place_token`] is impossible in the `planned` membership, which follows all earlier changes.
fn token_rejection(
    params: &Params,
    planned: &Membership,
    node: NodeId,
    token: Option<u32>,
    position: u32,
) -> Option<RejectReason> {
    let placement = planned.placement(params);
    let token_count = |index| placement.points().iter().filter(|point| point.node as usize == index).count();
    let is_taken =
        placement.points().iter().any(|point| point.position == params.layout.size.hash_at(position));
    match (planned.members.iter().position(|&member| member == node), token) {
        _ if !params.accepts_tokens() => Some(RejectReason::FixedPositions),
        _ if position >= params.layout.size.0 => Some(RejectReason::NoSuchPosition),
        (None, Some(_)) => Some(RejectReason::NotAMember),
        (None, None) if planned.retired.contains(&node) => Some(RejectReason::Retired),
        (Some(_), None) => Some(RejectReason::AlreadyAMember),
        (Some(index), Some(token)) if token as usize >= token_count(index) => Some(RejectReason::NoSuchToken),
        _ => is_taken.then_some(RejectReason::PositionTaken),
    }
}

/// Returns the members before and after the pending change.
fn participants(view: &View) -> VecSet<NodeId> {
    view.members().iter().chain(view.members_next()).copied().collect()
}
