//! The data model of a space-time diagram, collected in one replay of its window.

use faultscope_core::NodeId;
use faultscope_core::collections::{VecMap, sort_by_key};
use faultscope_lab::appearance::Outline;
use faultscope_lab::i18n::{self, Lang};
use faultscope_sim::{
    Action, DeliveryOutcome, InFlightMessage, NetworkPartition, NodeAction, Payload, SimState, Status, Step,
    StepKind, World,
};

use super::{MAX_STEPS, TimeWindow, TooManySteps, lanes};
use crate::run::session::Session;
use crate::run::step_range::StepRange;

/// The contents of a space-time diagram.
#[derive(Clone, Debug)]
pub struct SpacetimeChart {
    /// The time range covered.
    pub window: TimeWindow,
    /// The lanes, from top to bottom.
    pub lanes: Vec<Lane>,
    /// The messages that overlap the window, in send order.
    pub arrows: Vec<MessageArrow>,
    /// The event markers on lanes, in step order.
    pub marks: Vec<EventMarker>,
    /// The interventions, in step order.
    pub interventions: Vec<Intervention>,
    /// The network partitions, each with its heal time, or `None` if it is still active.
    pub partitions: Vec<(NetworkPartition, Option<u64>)>,
}

/// One node's history over the window.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Lane {
    /// The node that the lane shows.
    pub node: NodeId,
    /// Contiguous segments, in time order.
    pub segments: Vec<LaneSegment>,
}

/// An interval during which a node's appearance is constant.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct LaneSegment {
    /// The start, in microseconds.
    pub from_us: u64,
    /// The end, in microseconds.
    pub until_us: u64,
    /// The node's status.
    pub status: Status,
    /// The node's epoch, or 0 for none.
    pub epoch: u64,
    /// The epoch's display label.
    pub epoch_label: String,
    /// The node's outline style in the main diagram.
    pub outline: Outline,
}

/// A message's path from sender to receiver.
#[derive(Clone, Debug)]
pub struct MessageArrow {
    /// The message's id in the run.
    pub id: u64,
    /// The sender.
    pub from: NodeId,
    /// The receiver.
    pub to: NodeId,
    /// The send time in microseconds, which may precede the window.
    pub sent_us: u64,
    /// The message's payload.
    pub body: Payload,
    /// The message's outcome at the end of the window.
    pub outcome: MessageOutcome,
    /// `(hold time, release time, fraction travelled)` for each hold. The release time is `None` while it is
    /// held.
    pub holds: Vec<(u64, Option<u64>, f64)>,
    /// The sending step, if it is inside the window.
    pub sent_step: Option<u64>,
}

/// A message's outcome at the end of the window.
#[derive(Clone, Copy, Debug, PartialEq)]
pub enum MessageOutcome {
    /// The message was delivered.
    Received {
        /// The delivery time, in microseconds.
        at_us: u64,
        /// The delivering step.
        step: u64,
    },
    /// The message was lost.
    Lost {
        /// The time of the loss, in microseconds.
        at_us: u64,
        /// The fraction of the path travelled, from 0 to 1.
        fraction: f64,
        /// The id of the partition that blocked the message, if any.
        partition: Option<u32>,
    },
    /// The message is still in flight.
    InFlight {
        /// The scheduled arrival time, in microseconds.
        arrives_us: u64,
    },
}

/// An event marker on a lane.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct EventMarker {
    /// The step number.
    pub step: u64,
    /// The step's time, in microseconds.
    pub at_us: u64,
    /// The node at which the step occurred.
    pub node: NodeId,
    /// The kind of event.
    pub kind: MarkKind,
}

/// The kind of an event marker, in increasing order of importance.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub enum MarkKind {
    /// A step that was not triggered by a message.
    Step,
    /// The node emitted a note.
    Note,
    /// The node made a decision.
    Decision,
    /// The node crashed.
    Crash,
    /// A property was violated.
    Violation,
}

/// A fault, repair or other action by the user or a script.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Intervention {
    /// The step number, or 0 if unknown.
    pub step: u64,
    /// The action's time, in microseconds.
    pub at_us: u64,
    /// The affected node, if there is exactly one.
    pub node: Option<NodeId>,
    /// A description that includes the node.
    pub label: String,
    /// Whether the action is a fault, a repair or neutral.
    pub effect: InterventionEffect,
}

/// The effect of an intervention.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum InterventionEffect {
    /// A loss, partition or crash.
    Harmful,
    /// A recovery from a fault.
    Repair,
    /// Any other change.
    Neutral,
}

/// Collects the diagram data for the simulated part of `window`.
///
/// # Errors
/// Returns [`TooManySteps`] if the window has more than [`MAX_STEPS`] steps.
pub fn chart(session: &Session, window: TimeWindow, lang: Lang) -> Result<SpacetimeChart, TooManySteps> {
    let until_us = window.until_us.max(window.from_us + 1);
    let window = TimeWindow { until_us, ..window };
    let span = StepRange::from_times(session, window.from_us, window.until_us);
    let steps = (span.last + 1).saturating_sub(span.first);
    if steps > MAX_STEPS {
        let offset = (span.first + MAX_STEPS - 2) as usize;
        let fits_until_us = session.run().index().get(offset).map_or(window.until_us, |entry| entry.at_us);
        return Err(TooManySteps { steps, fits_until_us });
    }
    let before = session.run().state_after(span.first - 1);
    let mut builder = ChartBuilder::new(session, window, lang);
    builder.begin(&before);
    let last = span.last.min(session.len());
    let mut after = before;
    session.run().replay(span.first, last, |sim_state, step| {
        builder.record_step(sim_state, step);
        if step.number == last {
            after = sim_state.clone();
        }
    });
    Ok(builder.finish(&after.world))
}

struct ChartBuilder<'a> {
    session: &'a Session,
    window: TimeWindow,
    lang: Lang,
    lanes: VecMap<NodeId, Vec<LaneSegment>>,
    /// Messages without a known outcome, by id.
    pending: VecMap<u64, MessageArrow>,
    arrows: Vec<MessageArrow>,
    marks: Vec<EventMarker>,
    interventions: Vec<Intervention>,
    partitions: Vec<(NetworkPartition, Option<u64>)>,
}

impl<'a> ChartBuilder<'a> {
    fn new(session: &'a Session, window: TimeWindow, lang: Lang) -> Self {
        Self {
            session,
            window,
            lang,
            lanes: VecMap::new(),
            pending: VecMap::new(),
            arrows: Vec::new(),
            marks: Vec::new(),
            interventions: Vec::new(),
            partitions: Vec::new(),
        }
    }

    /// Records the state at the start of the window.
    fn begin(&mut self, sim_state: &SimState) {
        let world = &sim_state.world;
        for id in world.nodes().map(|node| node.id) {
            self.record_appearance(world, id, self.window.from_us);
        }
        for message in world.messages_in_flight() {
            self.pending.insert(message.id, in_flight_arrow(message));
        }
        self.partitions.extend(world.partitions().iter().map(|partition| (partition.clone(), None)));
    }

    fn record_step(&mut self, sim_state: &SimState, step: &Step) {
        let world = &sim_state.world;
        match step.node {
            Some(node) => self.record_appearance(world, node, step.at_us),
            None => {
                for id in world.nodes().map(|node| node.id) {
                    self.record_appearance(world, id, step.at_us);
                }
            }
        }
        self.record_messages(world, step);
        if let Some(action) = &step.action {
            self.record_action(world, step, action);
        }
        self.record_mark(step);
    }

    /// Starts a new segment if the node's appearance has changed.
    fn record_appearance(&mut self, world: &World, id: NodeId, at_us: u64) {
        let span_us = (at_us, self.window.until_us);
        let Some(segment) = lane_segment(self.session, world, id, span_us, self.lang) else { return };
        let lane = self.lanes.entry(id).or_default();
        match lane.last_mut() {
            Some(last) if same_appearance(last, &segment) => return,
            Some(last) => last.until_us = at_us,
            None => {}
        }
        // Keep only the last of several changes at one instant.
        if lane.last().is_some_and(|last| last.from_us == at_us) {
            lane.pop();
        }
        lane.push(segment);
    }

    fn record_messages(&mut self, world: &World, step: &Step) {
        match (step.kind, step.message) {
            (StepKind::Deliver, Some(id)) => {
                self.finish_message(
                    world,
                    id,
                    MessageOutcome::Received { at_us: step.at_us, step: step.number },
                );
            }
            (StepKind::Lost, Some(id)) => {
                let (fraction, partition) = loss_details(world, id);
                self.finish_message(
                    world,
                    id,
                    MessageOutcome::Lost { at_us: step.at_us, fraction, partition },
                );
            }
            // A crash drops the node's queued messages without separate steps.
            (StepKind::Crash, _) => self.drop_queued_messages(world, step),
            _ => {}
        }
        for sent in &step.sent {
            let arrow = MessageArrow {
                id: sent.id,
                from: sent.from,
                to: sent.to,
                sent_us: step.at_us,
                body: sent.body.clone(),
                outcome: MessageOutcome::InFlight { arrives_us: step.at_us },
                holds: Vec::new(),
                sent_step: Some(step.number),
            };
            self.pending.insert(sent.id, arrow);
        }
    }

    /// Records a message's outcome. The message stays pending while a duplicate is in flight.
    fn finish_message(&mut self, world: &World, id: u64, outcome: MessageOutcome) {
        let Some(arrow) = self.pending.get(&id) else { return };
        self.arrows.push(MessageArrow { outcome, ..arrow.clone() });
        if world.message_in_flight(id).is_none() {
            self.pending.remove(&id);
        }
    }

    fn drop_queued_messages(&mut self, world: &World, step: &Step) {
        let at_node = self.pending.values().filter(|arrow| Some(arrow.to) == step.node);
        let dropped: Vec<u64> =
            at_node.map(|arrow| arrow.id).filter(|&id| world.message_in_flight(id).is_none()).collect();
        for id in dropped {
            self.finish_message(
                world,
                id,
                MessageOutcome::Lost { at_us: step.at_us, fraction: 1.0, partition: None },
            );
        }
    }

    fn record_action(&mut self, world: &World, step: &Step, action: &Action) {
        for (partition, until_us) in self.partitions.iter_mut().filter(|(_, until_us)| until_us.is_none()) {
            if !world.partitions().iter().any(|active| active.id == partition.id) {
                *until_us = Some(step.at_us);
            }
        }
        for partition in world.partitions() {
            if !self.partitions.iter().any(|(known, _)| known.id == partition.id) {
                self.partitions.push((partition.clone(), None));
            }
        }
        self.record_holds(world, step);
        if matches!(step.kind, StepKind::Command | StepKind::Reply) {
            return;
        }
        let wording = self.session.export_wording(self.lang);
        let what = i18n::describe_action(action, wording);
        let label = match step.node {
            Some(node) => wording.fill_with_verbatim("{node} {what}", &[("node", &node)], &[("what", &what)]),
            None => what,
        };
        let effect = effect_of(step.kind, action);
        self.interventions.push(Intervention {
            step: step.number,
            at_us: step.at_us,
            node: step.node,
            label,
            effect,
        });
    }

    fn record_holds(&mut self, world: &World, step: &Step) {
        for message in world.messages_in_flight() {
            let Some(arrow) = self.pending.get_mut(&message.id) else { continue };
            let is_open = arrow.holds.last().is_some_and(|(_, until, _)| until.is_none());
            if message.held && !is_open {
                arrow.holds.push((step.at_us, None, fraction_traveled(message, step.at_us)));
            } else if !message.held && is_open {
                close_hold(arrow, step.at_us);
            }
        }
    }

    fn record_mark(&mut self, step: &Step) {
        let Some(node) = step.node else { return };
        let is_violation = self
            .session
            .run()
            .index()
            .get(step.number as usize - 1)
            .is_some_and(faultscope_sim::IndexEntry::has_violation);
        let kind = if is_violation {
            MarkKind::Violation
        } else if step.kind == StepKind::Crash {
            MarkKind::Crash
        } else if step.notes.iter().any(Payload::is_decision) {
            MarkKind::Decision
        } else if !step.notes.is_empty() {
            MarkKind::Note
        } else if matches!(step.kind, StepKind::Deliver | StepKind::Lost) {
            return;
        } else {
            MarkKind::Step
        };
        self.marks.push(EventMarker { step: step.number, at_us: step.at_us, node, kind });
    }

    fn finish(mut self, world: &World) -> SpacetimeChart {
        // Add an arrow for each copy that is still in flight. One that waits for the user has no time of arrival.
        for message in world.messages_in_flight().filter(|_| !world.is_manual()) {
            let Some(arrow) = self.pending.get(&message.id) else { continue };
            let outcome = MessageOutcome::InFlight { arrives_us: message.arrives_us };
            self.arrows.push(MessageArrow { outcome, ..arrow.clone() });
        }
        for arrow in &mut self.arrows {
            if let MessageOutcome::Received { at_us, .. } | MessageOutcome::Lost { at_us, .. } = arrow.outcome
            {
                close_hold(arrow, at_us);
            }
        }
        sort_by_key(&mut self.arrows, |arrow| arrow.id);
        let order = lanes::order(world, self.partitions.first().map(|(partition, _)| partition));
        let lanes = order
            .into_iter()
            .map(|node| Lane { node, segments: self.lanes.remove(&node).unwrap_or_default() })
            .collect();
        SpacetimeChart {
            window: self.window,
            lanes,
            arrows: self.arrows,
            marks: self.marks,
            interventions: self.interventions,
            partitions: self.partitions,
        }
    }
}

fn close_hold(arrow: &mut MessageArrow, at_us: u64) {
    if let Some((_, until_us, _)) = arrow.holds.last_mut() {
        until_us.get_or_insert(at_us);
    }
}

/// Builds a segment from a node's current appearance.
pub(super) fn lane_segment(
    session: &Session,
    world: &World,
    id: NodeId,
    (from_us, until_us): (u64, u64),
    lang: Lang,
) -> Option<LaneSegment> {
    let node = world.node(id)?;
    let appearance = session.variant().appearance(world, node, lang.into());
    Some(LaneSegment {
        from_us,
        until_us,
        status: node.status,
        epoch: appearance.epoch,
        epoch_label: session.with_custom_names(&appearance.epoch_label, lang),
        outline: appearance.outline,
    })
}

pub(super) fn same_appearance(one: &LaneSegment, other: &LaneSegment) -> bool {
    one.status == other.status
        && one.epoch == other.epoch
        && one.outline == other.outline
        && one.epoch_label == other.epoch_label
}

fn in_flight_arrow(message: &InFlightMessage) -> MessageArrow {
    let holds = if message.held { vec![(message.sent_us, None, 0.5)] } else { Vec::new() };
    MessageArrow {
        id: message.id,
        from: message.from,
        to: message.to,
        sent_us: message.sent_us,
        body: message.body.clone(),
        outcome: MessageOutcome::InFlight { arrives_us: message.arrives_us },
        holds,
        sent_step: None,
    }
}

/// Returns the fraction travelled, capped at one half as for held messages in the main diagram.
fn fraction_traveled(message: &InFlightMessage, at_us: u64) -> f64 {
    let total_us = (message.arrives_us - message.sent_us).max(1);
    let elapsed_us = at_us.saturating_sub(message.sent_us).min(total_us);
    (elapsed_us as f64 / total_us as f64).min(0.5)
}

/// Describes a scheduled action without replaying it. Returns `None` for commands and scheduling actions.
pub(super) fn intervention_for(
    session: &Session,
    action: &Action,
    at_us: u64,
    lang: Lang,
) -> Option<Intervention> {
    let effect = match action {
        Action::Command { .. }
        | Action::Pick { .. }
        | Action::SetInboxOrder { .. }
        | Action::Fire { .. }
        | Action::Load(_)
        | Action::Manual
        | Action::Automatic => {
            return None;
        }
        Action::Crash { .. }
        | Action::Zone { node_action: NodeAction::Crash | NodeAction::Partition { .. }, .. } => {
            InterventionEffect::Harmful
        }
        Action::Restart(_)
        | Action::Resume(_)
        | Action::Zone { node_action: NodeAction::Restart | NodeAction::Resume, .. } => {
            InterventionEffect::Repair
        }
        other => effect_of(StepKind::Fault, other),
    };
    let label = i18n::describe_action_with_node(action, session.export_wording(lang));
    Some(Intervention { step: 0, at_us, node: action.node(), label, effect })
}

fn effect_of(kind: StepKind, action: &Action) -> InterventionEffect {
    match (kind, action) {
        (StepKind::Crash | StepKind::Lost, _) => InterventionEffect::Harmful,
        (StepKind::Restart | StepKind::Resume, _) => InterventionEffect::Repair,
        (_, Action::Partition { .. } | Action::Wipe(_) | Action::Drop(_) | Action::Loss { .. }) => {
            InterventionEffect::Harmful
        }
        (
            _,
            Action::Heal
            | Action::HealPartition(_)
            | Action::Release(_)
            | Action::Restore
            | Action::RepairAll,
        ) => InterventionEffect::Repair,
        _ => InterventionEffect::Neutral,
    }
}

/// Returns the fraction that a just-lost message travelled and the partition that blocked it, if any.
fn loss_details(world: &World, id: u64) -> (f64, Option<u32>) {
    let Some(lost) = world.recently_dropped().filter(|lost| lost.message.id == id).last() else {
        return (0.5, None);
    };
    let message = &lost.message;
    let is_cut = message.outcome == DeliveryOutcome::Partitioned;
    let partition =
        world.partitions().iter().find(|partition| is_cut && partition.blocks(message.from, message.to));
    (f64::from(lost.progress_permille) / 1000.0, partition.map(|partition| partition.id))
}
