//! Monitors of the order and reliability of deliveries.
//!
//! Agreement concerns runs in which a process stays crashed, where liveness is never decided. It is therefore checked
//! as an invariant: a delivered message must be able to reach every running process without the help of a crashed one.

use faultscope_lab::prelude::*;
use faultscope_protocol::broadcast::{BroadcastId, Message, Note};

use super::query::{Causality, Counts, Delivery, MAX_LAG, durable_state, is_within, process_index};
use super::strings::{evidence, message_name, property};
use super::{MAX_PROCESSES, Node, Step, World};

/// Returns the properties of all variants.
pub(super) fn all() -> Vec<Property> {
    vec![
        property::TOTAL_ORDER.always(Sequence::default(), total_order),
        property::CAUSAL_ORDER.always(Causality::default(), causal_order),
        property::FIFO_ORDER.always(Causality::default(), fifo_order),
        property::UNIFORM_AGREEMENT.always(true, agreement),
        property::AGREEMENT.always(false, agreement),
        property::INTEGRITY.always(Causality::default(), integrity),
        property::VALIDITY.eventually_on_request(Batch::default(), validity, |batch, world| {
            (!batch.is_delivered(world)).then_some(batch.due_us)
        }),
    ]
}

/// Returns the first violation that `check` finds among the deliveries of a step.
fn check_each(deliveries: &[Delivery], check: impl FnMut(&Delivery) -> Option<Observation>) -> Observation {
    if deliveries.is_empty() {
        return Observation::NotApplicable;
    }
    deliveries.iter().find_map(check).unwrap_or(Observation::Held)
}

fn integrity(causality: &mut Causality, world: World<'_>, step: Step<'_>) -> Observation {
    check_each(&causality.observe(world, step), |Delivery { process, id, is_spurious, .. }| {
        is_spurious
            .then(|| Observation::violated(evidence::Integrity { process, message: &message_name(id) }))
    })
}

fn fifo_order(causality: &mut Causality, world: World<'_>, step: Step<'_>) -> Observation {
    check_each(&causality.observe(world, step), |Delivery { process, id, missing, .. }| {
        let missing = &message_name(&missing.filter(|missing| missing.sender == id.sender)?);
        Some(Observation::violated(evidence::FifoOrder { process, message: &message_name(id), missing }))
    })
}

fn causal_order(causality: &mut Causality, world: World<'_>, step: Step<'_>) -> Observation {
    check_each(&causality.observe(world, step), |Delivery { process, id, missing, .. }| {
        let missing = &message_name(missing.as_ref()?);
        Some(Observation::violated(evidence::CausalOrder { process, message: &message_name(id), missing }))
    })
}

/// The sequence of messages that all processes must deliver.
#[derive(Clone, Default, Hash)]
struct Sequence {
    causality: Causality,
    /// The first delivery at each position that some process may still reach.
    first: VecMap<u32, (NodeId, BroadcastId)>,
}

fn total_order(
    Sequence { causality, first }: &mut Sequence,
    world: World<'_>,
    step: Step<'_>,
) -> Observation {
    let observation =
        check_each(&causality.observe(world, step), |&Delivery { process, id, position, .. }| {
            let (other_process, other_id) = first.get(&position).copied().unwrap_or((process, id));
            first.insert(position, (other_process, other_id));
            (other_id != id).then(|| {
                Observation::violated(evidence::TotalOrder {
                    process: &process,
                    message: &message_name(&id),
                    other_process: &other_process,
                    other_message: &message_name(&other_id),
                })
            })
        });
    if observation == Observation::Held {
        let max_lag = MAX_LAG * MAX_PROCESSES as u32;
        first.retain(|&position, _| {
            world.servers().any(|node| is_within(position, causality.delivered_count(node.id), max_lag))
        });
    }
    observation
}

/// Checks that every running process can still receive what another has delivered. Uniform agreement also counts the
/// deliveries of crashed processes.
fn agreement(&mut is_uniform: &mut bool, world: World<'_>, step: Step<'_>) -> Observation {
    let counted = || {
        let nodes = world.servers().filter(|node| is_uniform || node.machine().is_some());
        nodes.filter_map(|node| Some((node.id, &durable_state(node)?.queue)))
    };
    let delivered_by = |id| counted().find(|(_, queue)| queue.has_delivered(id)).map(|(other, _)| other);
    // Later messages need no check, and a group without a majority queues whole windows of them.
    let mut highest = Counts::default();
    for (_, queue) in counted() {
        for (highest, sender) in highest.iter_mut().zip(world.servers()) {
            *highest = queue.highest_delivered(sender.id).max(*highest);
        }
    }
    let stranded = world.servers().find_map(|node| {
        abandoned(world, node, highest)?.find_map(|id| {
            let other_process = delivered_by(id)?;
            (!may_arrive(world, id, node)).then_some((node.id, id, other_process))
        })
    });
    if let Some((process, id, other_process)) = &stranded {
        let message = &message_name(id);
        return if is_uniform {
            Observation::violated(evidence::UniformAgreement { process, message, other_process })
        } else {
            Observation::violated(evidence::Agreement { process, message, other_process })
        };
    }
    let has_delivered = step.notes().any(|note| matches!(note, Note::Delivered { .. }));
    if has_delivered { Observation::Held } else { Observation::NotApplicable }
}

/// Returns the messages up to `highest` that `node` has not received and no running process will resend to it, or
/// `None` if it is down or up to date. This runs at every step, so it reads each buffer once, not once per message.
fn abandoned(world: World<'_>, node: Node<'_>, highest: Counts) -> Option<impl Iterator<Item = BroadcastId>> {
    let queue = &node.machine()?.queue;
    if queue.delivered.iter().zip(&highest).all(|(count, highest)| count >= highest) {
        return None;
    }
    // For each sender, the flags start at its first undelivered message.
    let mut is_assured = [[false; MAX_LAG as usize]; MAX_PROCESSES];
    let mut assure = |id: BroadcastId| {
        let index = process_index(id.sender);
        let offset = id.sequence.checked_sub(queue.delivered[index] + 1);
        if let Some(flag) = offset.and_then(|offset| is_assured[index].get_mut(offset as usize)) {
            *flag = true;
        }
    };
    queue.received_after_prefix().for_each(&mut assure);
    for peer in world.servers().filter(|peer| peer.id != node.id).filter_map(Node::machine) {
        let resent = peer.unacknowledged.iter().filter(|(_, sent)| sent.recipients.contains(&node.id));
        resent.for_each(|(&id, _)| assure(id));
    }
    Some(world.servers().map(|sender| sender.id).flat_map(move |sender| {
        let index = process_index(sender);
        let sequences = (queue.delivered[index] + 1..=highest[index]).zip(is_assured[index]);
        sequences.filter_map(move |(sequence, is_assured)| {
            (!is_assured).then_some(BroadcastId { sender, sequence })
        })
    }))
}

/// Returns whether a copy of the message may still be on its way to `recipient`.
fn may_arrive(world: World<'_>, id: BroadcastId, recipient: Node<'_>) -> bool {
    recipient.waiting_inputs() > 0
        || world
            .messages_in_flight()
            .any(|message| matches!(message.body, Message::Data { .. }) && message.body.id() == id)
}

/// The messages that had been broadcast at some time. Under continuous load there is always a newer one in flight, so
/// validity is checked one batch at a time.
#[derive(Clone, Default, Hash)]
struct Batch {
    sent: Counts,
    /// When the batch becomes overdue.
    due_us: u64,
}

impl Batch {
    fn is_delivered(&self, world: World<'_>) -> bool {
        world.servers().all(|node| match durable_state(node) {
            Some(state) => state.queue.delivered.iter().zip(&self.sent).all(|(count, sent)| count >= sent),
            None => self.sent == Counts::default(),
        })
    }
}

fn validity(batch: &mut Batch, world: World<'_>, step: Step<'_>) -> Observation {
    let mut observation = Observation::NotApplicable;
    if batch.is_delivered(world) {
        if batch.sent != Counts::default() {
            observation = Observation::Held;
        }
        for node in world.servers() {
            batch.sent[process_index(node.id)] = durable_state(node).map_or(0, |state| state.sent);
        }
        // Without automatic broadcasts, there may be no later step in which to notice the deadline.
        let automatic = world.params().filter(|params| params.is_automatic);
        batch.due_us = automatic.map_or(0, |params| step.at_us + params.retry_us);
    }
    if step.at_us >= batch.due_us && !batch.is_delivered(world) { Observation::Pending } else { observation }
}
