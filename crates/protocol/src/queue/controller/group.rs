//! The consumer group coordinator, which assigns partitions and stores committed offsets (KIP-848).
//!
//! A partition is reassigned only after its owner releases it or its session expires. An expired member may
//! keep processing, but its stale epoch fences its commits.

use faultscope_core::NodeId;
use faultscope_core::collections::{VecMap, VecSet};

use super::Controller;
use crate::queue::message::{CorrelationId, Message, Timer};
use crate::queue::note::Note;
use crate::queue::{CommitMode, NodeEffects, Params, Rule, TopicPartition};

/// A member of the group.
#[derive(Clone, Debug, Default, PartialEq, Eq, Hash)]
pub struct Member {
    /// The group epoch at which the member's assignment last changed.
    pub epoch: u32,
    /// The partitions assigned to the member.
    pub assigned: VecSet<TopicPartition>,
    /// The assigned partitions, plus revoked ones that the member has not yet released.
    pub held: VecSet<TopicPartition>,
}

/// The coordinator's state for the consumer group.
#[derive(Clone, Debug, Default, PartialEq, Eq, Hash)]
pub struct Group {
    /// The group epoch, incremented whenever an assignment changes.
    pub epoch: u32,
    /// The current members, by node.
    pub members: VecMap<NodeId, Member>,
    /// The committed offset of each partition, which is the next record to process.
    pub offsets: VecMap<TopicPartition, u64>,
}

impl Group {
    pub(super) fn start_session_timers(&self, fx: &mut NodeEffects<'_>) {
        for &member in self.members.keys() {
            fx.set_timer(Timer::GroupSession(member), fx.params().session_us);
        }
    }

    /// Returns the member's round-robin share of its subscribed partitions, excluding those that another
    /// member still holds.
    fn assignment_for(&self, member: NodeId, params: &Params) -> VecSet<TopicPartition> {
        let subscribed = params.all_partitions().filter(|partition| params.subscribes(member, *partition));
        let is_assigned = |(index, partition): &(usize, TopicPartition)| {
            let mut subscribers = self.members.keys().filter(|other| params.subscribes(**other, *partition));
            let count = subscribers.clone().count().max(1);
            subscribers.nth(index % count) == Some(&member)
                && self.members.iter().all(|(other, it)| *other == member || !it.held.contains(partition))
        };
        subscribed.enumerate().filter(is_assigned).map(|(_, partition)| partition).collect()
    }
}

impl Controller {
    /// Handles a member's heartbeat. `owned` is trusted only if the member's epoch is current.
    pub(super) fn on_group_heartbeat(
        &mut self,
        from: NodeId,
        epoch: u32,
        owned: &[TopicPartition],
        is_leaving: bool,
        fx: &mut NodeEffects<'_>,
    ) {
        if is_leaving {
            return self.remove_member(from, fx);
        }
        if epoch == 0 {
            self.group.members.insert(from, Member::default());
        }
        let Some(member) = self.group.members.get_mut(&from) else {
            return fx
                .send(from, Message::ConsumerGroupHeartbeatResponse { epoch: 0, partitions: Vec::new() });
        };
        fx.set_timer(Timer::GroupSession(from), fx.params().session_us);
        if epoch == member.epoch {
            // Only shrink the set: a delayed heartbeat may list partitions that have since been reassigned.
            member.held.retain(|it| member.assigned.contains(it) || owned.contains(it));
        }
        let assignment = self.group.assignment_for(from, fx.params());
        let Some(member) = self.group.members.get_mut(&from) else { return };
        if assignment != member.assigned || member.epoch == 0 {
            self.group.epoch += 1;
            member.epoch = self.group.epoch;
            member.held = member.held.iter().chain(assignment.iter()).copied().collect();
            member.assigned = assignment;
            let partitions = member.assigned.iter().copied().collect();
            fx.note(Note::Assigned { member: from, epoch: member.epoch, partitions });
            self.persist(fx);
        }
        let Some(member) = self.group.members.get(&from) else { return };
        let offsets = &self.group.offsets;
        let partitions = member.assigned.iter().map(|it| (*it, offsets.get(it).copied())).collect();
        fx.send(from, Message::ConsumerGroupHeartbeatResponse { epoch: member.epoch, partitions });
    }

    /// Removes a member that left or timed out, freeing its partitions.
    pub(super) fn remove_member(&mut self, member: NodeId, fx: &mut NodeEffects<'_>) {
        if self.group.members.remove(&member).is_some() {
            fx.cancel_timer(Timer::GroupSession(member));
            self.persist(fx);
            fx.note(Note::Expelled { member });
        }
    }

    pub(super) fn commit_offset(
        &mut self,
        from: NodeId,
        epoch: u32,
        partition: TopicPartition,
        offset: u64,
        fx: &mut NodeEffects<'_>,
    ) {
        let member = self.group.members.get(&from);
        let is_owner = member.is_some_and(|it| it.epoch == epoch && it.held.contains(&partition));
        let is_ok = is_owner || !fx.params().is_enabled(Rule::MemberEpoch);
        if is_ok {
            self.group.offsets.insert(partition, offset);
            self.persist(fx);
            fx.note(Note::OffsetCommitted { member: from, partition, offset });
        } else {
            fx.note(Note::CommitRefused { member: from, partition, offset });
        }
        let drops_batch = !is_ok && fx.params().commits == CommitMode::Before;
        let correlation_id = CorrelationId(drops_batch.then_some(epoch.into()));
        fx.send(from, Message::OffsetCommitResponse { partition, offset, is_ok, correlation_id });
    }
}
