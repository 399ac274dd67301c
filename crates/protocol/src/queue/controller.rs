//! The controller, which tracks broker liveness, partition leaders and in-sync replicas.

pub(super) mod group;
pub(super) mod transaction;

use faultscope_core::collections::{VecMap, VecSet};
use faultscope_core::{Input, NodeId};

use self::group::Group;
use self::transaction::Transaction;
use super::message::{Message, Timer};
use super::note::{ElectionReason, Note};
use super::topic::Partition;
use super::{NodeEffects, Params, Queue, Reply, Rule, Stable, TopicPartition};

/// The controller's record of a broker.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Hash)]
pub struct Registration {
    /// The broker's boot count, or 0 before it registers.
    pub incarnation: u32,
    /// Whether the broker's session expired, which excludes it from leadership and the ISR.
    pub is_fenced: bool,
}

/// The controller's state, all of which is durable.
#[derive(Clone, Debug, Default, PartialEq, Eq, Hash)]
pub struct Controller {
    /// The metadata version, incremented on every change.
    pub version: u32,
    /// The metadata of each partition.
    pub partitions: Vec<Partition>,
    /// The registration of each broker.
    pub brokers: VecMap<NodeId, Registration>,
    /// The consumer group.
    pub group: Group,
    /// The most recently assigned producer ID.
    pub last_producer: u32,
    /// The transactions, by producer.
    pub transactions: VecMap<NodeId, Transaction>,
}

impl Controller {
    pub(super) fn boot(stable: Stable, fx: &mut NodeEffects<'_>) -> Self {
        let mut controller = match stable {
            Stable::Controller(controller) => *controller,
            _ => Self::new(fx.params()),
        };
        for (&broker, registration) in &controller.brokers {
            if !registration.is_fenced {
                fx.set_timer(Timer::Session(broker), fx.params().session_us);
            }
        }
        controller.group.start_session_timers(fx);
        controller.resume_transactions(fx);
        controller
    }

    /// Creates the initial metadata, with every broker in sync.
    fn new(params: &Params) -> Self {
        let partition = |partition_id| Partition {
            leader: params.initial_leader(partition_id),
            epoch: 1,
            isr: params.brokers().collect(),
            elr: VecSet::new(),
            last_leader: None,
        };
        Self {
            version: 1,
            partitions: params.all_partitions().map(partition).collect(),
            brokers: params.brokers().map(|broker| (broker, Registration::default())).collect(),
            ..Self::default()
        }
    }

    pub(super) fn handle(&mut self, input: Input<Queue>, fx: &mut NodeEffects<'_>) {
        match input {
            Input::Message { from, body: Message::BrokerRegistration { incarnation } } => {
                self.on_registration(from, incarnation, fx);
            }
            Input::Message { from, body: Message::BrokerHeartbeat { incarnation, version } } => {
                self.on_broker_heartbeat(from, incarnation, version, fx);
            }
            Input::Message { from, body: Message::AlterPartition { partition, epoch, version, isr } } => {
                self.on_alter_partition(from, partition, (epoch, version), &isr, fx);
            }
            Input::Timer(Timer::Session(broker)) => {
                if let Some(registration) = self.brokers.get_mut(&broker) {
                    registration.is_fenced = true;
                    fx.note(Note::Fenced { broker });
                    self.remove_from_isrs(broker, false, fx);
                }
            }
            Input::Message { from, body } => self.on_coordinator_message(from, body, fx),
            Input::Timer(Timer::GroupSession(member)) => self.remove_member(member, fx),
            Input::Timer(Timer::Transaction(client)) => self.on_transaction_timeout(client, fx),
            Input::Timer(Timer::Markers) => self.write_markers(fx),
            Input::Timer(_) => {}
            Input::Command { op, .. } => fx.reply(op, Reply::WrongRole),
        }
    }

    pub(super) fn persist(&self, fx: &mut NodeEffects<'_>) {
        fx.persist_forced(Stable::Controller(Box::new(self.clone())));
    }

    fn send_metadata(&self, broker: NodeId, fx: &mut NodeEffects<'_>) {
        let incarnation = self.brokers.get(&broker).map_or(0, |registration| registration.incarnation);
        let (version, partitions) = (self.version, self.partitions.clone());
        fx.send(broker, Message::PartitionChange { incarnation, version, partitions });
    }

    /// Registers a broker. A restarted one may have lost records, so it is removed from every ISR.
    fn on_registration(&mut self, broker: NodeId, incarnation: u32, fx: &mut NodeEffects<'_>) {
        let Some(registration) = self.brokers.get_mut(&broker) else { return };
        if incarnation <= registration.incarnation {
            return self.send_metadata(broker, fx);
        }
        let has_restarted = registration.incarnation > 0;
        let was_fenced = registration.is_fenced;
        *registration = Registration { incarnation, is_fenced: false };
        fx.set_timer(Timer::Session(broker), fx.params().session_us);
        if has_restarted || was_fenced {
            fx.note(Note::Registered { broker });
            self.remove_from_isrs(broker, has_restarted, fx);
        } else {
            self.persist(fx);
            self.send_metadata(broker, fx);
        }
    }

    fn on_broker_heartbeat(
        &mut self,
        broker: NodeId,
        incarnation: u32,
        version: u32,
        fx: &mut NodeEffects<'_>,
    ) {
        let Some(registration) =
            self.brokers.get_mut(&broker).filter(|registration| registration.incarnation == incarnation)
        else {
            return;
        };
        fx.set_timer(Timer::Session(broker), fx.params().session_us);
        if std::mem::take(&mut registration.is_fenced) {
            self.elect_leaders(fx);
        }
        if version < self.version {
            self.send_metadata(broker, fx);
        }
    }

    /// Removes a broker from every ISR and elects new leaders for its partitions.
    fn remove_from_isrs(&mut self, broker: NodeId, has_restarted: bool, fx: &mut NodeEffects<'_>) {
        let params = fx.params();
        for partition in &mut self.partitions {
            let mut isr = partition.isr.clone();
            isr.remove(&broker);
            partition.set_isr(isr, params);
            if has_restarted {
                // A restarted broker may have lost unflushed records, so it is no longer eligible.
                partition.elr.remove(&broker);
            }
            if partition.leader == Some(broker) {
                partition.leader = None;
                partition.last_leader = Some(broker);
                partition.epoch += 1;
            }
        }
        self.elect_leaders(fx);
    }

    /// Elects a leader for each leaderless partition and broadcasts the metadata.
    fn elect_leaders(&mut self, fx: &mut NodeEffects<'_>) {
        let params = fx.params();
        let is_live =
            |broker: &NodeId| self.brokers.get(broker).is_some_and(|registration| !registration.is_fenced);
        let live_brokers: Vec<NodeId> = params.brokers().filter(is_live).collect();
        for (partition_id, partition) in params.all_partitions().zip(&mut self.partitions) {
            if partition.leader.is_some() {
                continue;
            }
            let Some((leader, reason)) = partition.choose_leader(&live_brokers, params) else { continue };
            partition.leader = Some(leader);
            partition.epoch += 1;
            if reason != ElectionReason::InSync {
                partition.elr.remove(&leader);
                partition.isr = VecSet::from_iter([leader]);
            }
            fx.note(Note::Elected { partition: partition_id, leader, epoch: partition.epoch, why: reason });
        }
        self.publish_metadata(fx);
    }

    fn publish_metadata(&mut self, fx: &mut NodeEffects<'_>) {
        self.version += 1;
        self.persist(fx);
        let live_brokers = self
            .brokers
            .iter()
            .filter(|(_, registration)| !registration.is_fenced && registration.incarnation > 0);
        live_brokers.for_each(|(&broker, _)| self.send_metadata(broker, fx));
    }

    /// Applies a leader's ISR proposal if its epoch and the incarnations of any added brokers are current
    /// (KIP-903).
    fn on_alter_partition(
        &mut self,
        from: NodeId,
        partition_id: TopicPartition,
        epoch_and_version: (u32, u32),
        isr: &[(NodeId, u32)],
        fx: &mut NodeEffects<'_>,
    ) {
        let is_current = |(broker, incarnation): &(NodeId, u32)| {
            self.brokers.get(broker) == Some(&Registration { incarnation: *incarnation, is_fenced: false })
        };
        let Some(partition) = self.partitions.get(usize::from(partition_id)) else { return };
        if partition.leader != Some(from) || (partition.epoch, self.version) != epoch_and_version {
            return self.send_metadata(from, fx);
        }
        if !isr.iter().all(|it| partition.isr.contains(&it.0) || is_current(it)) {
            // A new metadata version lets the leader propose again.
            return self.publish_metadata(fx);
        }
        let Some(partition) = self.partitions.get_mut(usize::from(partition_id)) else { return };
        let new_isr: VecSet<NodeId> = isr.iter().map(|(broker, _)| *broker).collect();
        let has_shrunk = new_isr.len() < partition.isr.len();
        partition.set_isr(new_isr, fx.params());
        let isr: Vec<NodeId> = partition.isr.iter().copied().collect();
        fx.note(Note::IsrChanged { partition: partition_id, isr, has_shrunk });
        self.publish_metadata(fx);
    }
}

impl Partition {
    /// Updates the ISR and the eligible leader replicas.
    ///
    /// Nothing commits below `min.insync.replicas`, so a replica whose departure leaves the ISR too small
    /// still has every committed record (KIP-966). With that rule disabled, the last replica stays in the ISR
    /// even if it has lost data.
    fn set_isr(&mut self, isr: VecSet<NodeId>, params: &Params) {
        if !params.is_enabled(Rule::EligibleLeader) {
            if !isr.is_empty() {
                self.isr = isr;
            }
            return;
        }
        let old_isr = std::mem::replace(&mut self.isr, isr);
        if self.isr.len() >= params.min_isr() {
            self.elr.clear();
        } else {
            let candidates = old_isr.iter().chain(self.elr.iter()).copied();
            self.elr = candidates.filter(|broker| !self.isr.contains(broker)).collect();
        }
    }

    /// Chooses the next leader among the live brokers.
    fn choose_leader(&self, live_brokers: &[NodeId], params: &Params) -> Option<(NodeId, ElectionReason)> {
        let first = |predicate: &dyn Fn(&&NodeId) -> bool| live_brokers.iter().find(predicate).copied();
        let no_safe_candidate = self.isr.is_empty() && self.elr.is_empty();
        first(&|broker| self.isr.contains(*broker))
            .map(|leader| (leader, ElectionReason::InSync))
            .or_else(|| {
                first(&|broker| self.elr.contains(*broker)).map(|leader| (leader, ElectionReason::Eligible))
            })
            .or_else(|| {
                let is_last = |broker: &&NodeId| no_safe_candidate && self.last_leader == Some(**broker);
                first(&is_last).map(|leader| (leader, ElectionReason::LedLast))
            })
            .or_else(|| first(&|_| params.unclean).map(|leader| (leader, ElectionReason::Unclean)))
    }
}
