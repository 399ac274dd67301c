//! Finds what a viewer should see in a part of a run: foreground messages and visible changes.

use std::hash::Hasher;

use faultscope_core::NodeId;
use faultscope_core::collections::VecMap;
use faultscope_lab::Variant;
use faultscope_lab::diagram::Tint;
use faultscope_lab::i18n::Lang;
use faultscope_sim::{
    Action, InFlightMessage, IndexEntry, Node, Payload, Run, ScheduledAction, StableHasher, Step, StepKind,
    World, stable_hash,
};

use super::CUE_US;
use crate::run::focus::Focus;
use crate::run::session::CursorPosition;

/// The in-flight count above which only a sample of the messages is followed.
pub(super) const MAX_FOLLOWED_MESSAGES: usize = 200;
/// The number of messages that stand for the others above that count.
const SAMPLED_MESSAGES: usize = 16;
/// The number of such samples per latency.
const SAMPLES_PER_LATENCY: u64 = 2;
/// The node count above which a step is assumed to change the appearance of its own node only.
const MAX_COMPARED_NODES: usize = 24;
/// The number of messages through which an event still counts as a consequence of an action.
const MAX_CONSEQUENCE_HOPS: u8 = 12;
/// The real time planned for a background message where nothing else happens, in microseconds.
const BACKGROUND_CUE_US: u64 = 350_000;
/// The largest ratio of real to virtual time for a background message, so that short flights do not stall a run.
const MAX_BACKGROUND_SLOWDOWN: u64 = 50;
/// The real time of the stop at a lab's deciding event, in microseconds.
const DECISION_US: u64 = 1_000_000;
/// The real time of the stop between a response and the broadcast that it causes, in microseconds. The diagram takes this
/// long to seat a vote.
const SEATING_US: u64 = 300_000;

/// A part of a run that needs real time.
#[derive(Clone, Copy, Debug)]
pub(super) struct Cue {
    pub(super) kind: CueKind,
    /// The message type, or the name of the note, timer or action behind a change.
    pub(super) name: &'static str,
    /// A hash that is equal for cues that repeat each other.
    pub(super) signature: u64,
    pub(super) start: CursorPosition,
    /// The last position at which the cue is visible. It may lie beyond the scanned part.
    pub(super) end: CursorPosition,
    /// The virtual time at which the cue began, in microseconds. It precedes `start` if the scan began later.
    pub(super) since_us: u64,
    /// The real time that the whole cue needs, in microseconds.
    pub(super) real_us: u64,
    /// Whether a chain of foreground messages leads from an action to the cue.
    pub(super) is_consequence: bool,
    /// Whether this is routine: an arrival, a change of a log or remark, or a state that lasts only for a disk write.
    pub(super) is_minor: bool,
    pub(super) is_accelerated: bool,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum CueKind {
    /// A message in flight.
    Message,
    /// The state after a visible change.
    Change,
    /// The state after a fault or repair, which makes earlier kinds of event worth seeing again.
    Fault,
    /// A stop between an event and the messages that it causes. Holds the node that alone stays lit, if any.
    Decision(Option<NodeId>),
}

/// A run, and how it is presented.
#[derive(Clone, Copy)]
pub(super) struct Source<'a> {
    pub(super) variant: &'a dyn Variant,
    pub(super) focus: &'a Focus,
    pub(super) run: &'a Run,
}

impl Source<'_> {
    /// Returns the usual duration of a message's flight, in microseconds.
    pub(super) fn latency_us(&self) -> u64 {
        self.run.config().network.latency.range_us.end.max(1)
    }

    /// Returns the position after all simulated steps up to `at_us`.
    pub(super) fn position_at(&self, at_us: u64) -> CursorPosition {
        CursorPosition { step: self.run.steps_until(at_us), now_us: at_us }
    }

    /// Returns the position just after a simulated step.
    pub(super) fn position_after(&self, step: u64) -> CursorPosition {
        let entry = step.checked_sub(1).and_then(|index| self.run.index().get(index as usize));
        CursorPosition { step, now_us: entry.map_or(0, |entry| entry.at_us) }
    }

    /// Returns the cue for the state at `start`, which lasts for one latency unless it is overwritten sooner.
    pub(super) fn change(&self, name: &'static str, signature: u64, start: CursorPosition) -> Cue {
        Cue {
            kind: CueKind::Change,
            name,
            signature,
            start,
            end: self.position_at(start.now_us.saturating_add(self.latency_us())),
            since_us: start.now_us,
            real_us: CUE_US,
            is_consequence: false,
            is_minor: false,
            is_accelerated: false,
        }
    }

    /// Returns the cues between two positions, ordered by their start. With `includes_background`, every message
    /// has one.
    pub(super) fn cues(
        self,
        from: CursorPosition,
        to: CursorPosition,
        includes_background: bool,
    ) -> Vec<Cue> {
        let start = self.run.state_after(from.step).world;
        let mut scanner = Scanner {
            source: self,
            includes_background,
            start: &start,
            cues: Vec::new(),
            flights: VecMap::new(),
            nodes: VecMap::new(),
            last_action: None,
            next_sample_us: 0,
        };
        scanner.add_messages(&start, 0, from, 0);
        self.run.replay(from.step + 1, to.step, |state, step| scanner.observe(&state.world, step));
        scanner.cues
    }
}

/// How closely the viewer follows the event that caused a step.
#[derive(Clone, Copy, Default, PartialEq, Eq, PartialOrd, Ord)]
enum Cause {
    Ignored,
    #[default]
    Background,
    /// Holds the number of further messages through which it passes on an action's consequences.
    Foreground(u8),
}

/// Hashes of the parts of a node's appearance that change independently, at the indices below.
type Facets = [u64; 3];
const ROLE: usize = 0;
const LOG: usize = 1;
const REMARK: usize = 2;

struct NodeRecord {
    facets: Facets,
    /// The index of the cue for the latest change of each facet.
    cues: [Option<usize>; 3],
    /// The cause of the node's pending write or reply.
    cause: Cause,
}

struct Scanner<'a> {
    source: Source<'a>,
    includes_background: bool,
    start: &'a World,
    cues: Vec<Cue>,
    /// The cue index and cause of each message in flight that has a cue, by id.
    flights: VecMap<u64, (usize, Cause)>,
    nodes: VecMap<NodeId, NodeRecord>,
    /// The index of the latest action's cue.
    last_action: Option<usize>,
    /// The virtual time from which a crowd of messages is sampled again, in microseconds.
    next_sample_us: u64,
}

impl Scanner<'_> {
    fn observe(&mut self, world: &World, step: &Step) {
        let at = CursorPosition { step: step.number, now_us: step.at_us };
        self.add_release(step);
        let flight = step.message.and_then(|id| self.flights.remove(&id));
        let mut cause = self.cause_of(step, flight.map(|(_, cause)| cause));
        let hops = if let Cause::Foreground(hops) = cause { hops } else { 0 };
        if let Some(first) = step.sent.first()
            && self.add_messages(world, first.id, at, hops)
        {
            cause = cause.max(Cause::Foreground(0));
        }
        let input = step.timer.or(step.body.as_ref().map(Payload::name)).unwrap_or(step.kind.name());
        let name = step.notes.first().map_or(input, Payload::name);
        let signature = stable_hash(&(step.kind, input, name));
        let change = Cue { is_consequence: hops > 0, ..self.source.change(name, signature, at) };

        let mut causes_broadcast = false;
        if let Some((index, cause)) = flight {
            self.end_cue(index, at);
            let message = self.cues[index];
            if cause > Cause::Background {
                // A diagram may show an arrival in ways that no appearance reflects, such as a tally.
                let signature = stable_hash(&(message.signature, step.kind));
                self.cues.push(Cue { name: message.name, signature, is_minor: true, ..change });
                causes_broadcast = step.sent.len() > 1 && step.body.as_ref().is_some_and(Payload::is_reply);
            }
        }
        if let Some(action) = &step.action {
            self.add_action(world, action, change);
        }
        let entry = self.source.run.index().get(step.number as usize - 1);
        let is_followed =
            cause > Cause::Ignored && step.node.is_none_or(|id| self.source.focus.follows_node(id));
        if entry.is_some_and(|entry| entry.has_violation() || (entry.has_decision() && is_followed)) {
            self.cues.push(change);
        }
        let deciding_node = self.source.variant.deciding_node(world, step).filter(|_| is_followed);
        if deciding_node.is_some() || causes_broadcast {
            self.cues.push(Cue {
                kind: CueKind::Decision(deciding_node),
                signature: !change.signature,
                end: at,
                real_us: if deciding_node.is_some() { DECISION_US } else { SEATING_US },
                ..change
            });
        }
        // A lab may derive a node's appearance from the state of others, such as a coordinator's.
        let is_notable = cause > Cause::Background || !step.notes.is_empty();
        if is_notable && world.nodes().nth(MAX_COMPARED_NODES).is_none() {
            world.nodes().for_each(|node| self.compare(world, node, step, cause, change));
        } else if let Some(node) = step.node.and_then(|id| world.node(id)) {
            self.compare(world, node, step, cause, change);
        }
        if let Some(record) = step.node.and_then(|id| self.nodes.get_mut(&id))
            && (step.writes > 0 || cause != Cause::Background)
        {
            record.cause = cause;
        }
    }

    /// Adds a cue before `step` if it delivers a message in the instant of its release, so that the message is seen
    /// to cover the rest of its way.
    fn add_release(&mut self, step: &Step) {
        let (run, before) = (self.source.run, self.source.position_after(step.number - 1));
        let follows_action =
            || run.index().get(before.step.saturating_sub(1) as usize).is_some_and(IndexEntry::is_action);
        let is_release =
            |it: &ScheduledAction| it.time.at_us == step.at_us && matches!(it.action, Action::Release(_));
        if step.message.is_some()
            && step.action.is_none()
            && follows_action()
            && run.actions().iter().any(is_release)
        {
            self.cues.push(Cue { end: before, ..self.source.change("release", step.number, before) });
        }
    }

    fn cause_of(&self, step: &Step, flight: Option<Cause>) -> Cause {
        let focus = self.source.focus;
        let Some(node) = step.node.filter(|_| step.action.is_none()) else {
            return if step.action.is_some() {
                Cause::Foreground(MAX_CONSEQUENCE_HOPS)
            } else {
                Cause::Background
            };
        };
        match (step.kind, step.from.zip(step.body.as_ref())) {
            _ if focus.ignored_nodes.contains(&node) => Cause::Ignored,
            (_, Some((from, body))) if focus.ignores(body.name(), [from, node]) => Cause::Ignored,
            (StepKind::Durable | StepKind::Reply, _) => {
                self.nodes.get(&node).map(|record| record.cause).unwrap_or_default()
            }
            _ => flight.unwrap_or_default(),
        }
    }

    /// Adds a cue for each followed message in flight from `first_id` onwards. Returns whether any is foreground.
    fn add_messages(&mut self, world: &World, first_id: u64, at: CursorPosition, hops: u8) -> bool {
        let mut max_count = usize::MAX;
        if world.messages_in_flight().nth(MAX_FOLLOWED_MESSAGES).is_some() {
            if at.now_us < self.next_sample_us {
                return false;
            }
            self.next_sample_us =
                at.now_us.saturating_add(self.source.latency_us().div_ceil(SAMPLES_PER_LATENCY));
            max_count = SAMPLED_MESSAGES;
        }
        let Source { variant, focus, .. } = self.source;
        let mut has_foreground = false;
        let is_new = |message: &&InFlightMessage| message.id >= first_id && message.arrives_us >= at.now_us;
        for message in world.messages_in_flight().filter(is_new).take(max_count) {
            let style = focus.message_style(variant, world, message, Lang::En.into());
            if (style.is_background && !self.includes_background) || !focus.follows_message(message) {
                continue;
            }
            has_foreground |= !style.is_background;
            let (name, payload) = (message.body.name(), style.payload.as_ref());
            // A label tells the uses of one type apart, such as a granted and a refused vote.
            let label = payload.filter(|_| style.label.is_empty()).map_or(&style.label, |chip| &chip.label);
            let is_failure = payload.is_some_and(|chip| chip.tint == Tint::Danger);
            let signature = stable_hash(&(name, letters(label), payload.is_some(), is_failure));
            let flight_us = message.arrives_us.saturating_sub(message.sent_us);
            let (cause, real_us) = if style.is_background {
                (Cause::Background, BACKGROUND_CUE_US.min(flight_us.saturating_mul(MAX_BACKGROUND_SLOWDOWN)))
            } else {
                (Cause::Foreground(hops.saturating_sub(1)), CUE_US)
            };
            self.flights.insert(message.id, (self.cues.len(), cause));
            self.cues.push(Cue {
                kind: CueKind::Message,
                end: self.source.position_at(message.arrives_us),
                since_us: message.sent_us,
                real_us,
                is_consequence: hops > 0,
                ..self.source.change(name, signature, at)
            });
        }
        has_foreground
    }

    /// Adds an action's cue. Consecutive actions of one kind, such as the crashes of a zone, are shown together,
    /// except under manual scheduling, where their order is the point.
    fn add_action(&mut self, world: &World, action: &Action, change: Cue) {
        let name = action.verb();
        if let Some(last) = self.last_action.filter(|&last| world.is_manual() || self.cues[last].name != name)
        {
            self.end_cue(last, change.start);
        }
        let is_fault = !world.is_manual() && !matches!(action, Action::Command { .. });
        let kind = if is_fault { CueKind::Fault } else { CueKind::Change };
        self.last_action = Some(self.cues.len());
        self.cues.push(Cue { kind, name, signature: stable_hash(&(name, change.signature)), ..change });
    }

    /// Adds a cue if the step changed a node's appearance in a way that the viewer follows.
    fn compare(&mut self, world: &World, node: &Node, step: &Step, cause: Cause, change: Cue) {
        let Source { variant, focus, .. } = self.source;
        if focus.ignored_nodes.contains(&node.id) || !focus.follows_node(node.id) {
            return;
        }
        let (facets, role) = facets(variant, world, node);
        let start = self.start;
        let record = self.nodes.entry(node.id).or_insert_with(|| NodeRecord {
            facets: start.node(node.id).map(|node| self::facets(variant, start, node).0).unwrap_or_default(),
            cues: [None; 3],
            cause: Cause::Background,
        });
        let (before, earlier) = (std::mem::replace(&mut record.facets, facets), record.cues);
        let is_highlighted = focus.highlighted_nodes.contains(&node.id) || focus.lit_nodes.contains(&node.id);
        // Remarks include counters that routine traffic changes all the time.
        let follows_remark = cause > Cause::Background || is_highlighted || !step.notes.is_empty();
        let has_changed = [ROLE, LOG, REMARK].map(|facet| {
            let is_followed = facet == ROLE || (cause > Cause::Ignored && (facet == LOG || follows_remark));
            is_followed && before[facet] != facets[facet]
        });
        if !has_changed.contains(&true) {
            return;
        }
        let signature = stable_hash(&(change.signature, has_changed[ROLE].then_some(role), is_highlighted));
        for facet in (0..has_changed.len()).filter(|&facet| has_changed[facet]) {
            record.cues[facet] = Some(self.cues.len());
        }
        for facet in (0..has_changed.len()).filter(|&facet| has_changed[facet]) {
            // Like changes add up, as in a tally, so they share their time. Any other hides the one before.
            if let Some(index) =
                earlier[facet].filter(|&index| facet == ROLE || self.cues[index].signature != signature)
            {
                self.cues[index].is_minor |=
                    step.kind == StepKind::Durable && self.cues[index].end >= change.start;
                self.end_cue(index, change.start);
            }
        }
        self.cues.push(Cue { signature, is_minor: !has_changed[ROLE], ..change });
    }

    /// Ends a cue before the step that leads to `at`, unless it has already ended.
    fn end_cue(&mut self, index: usize, at: CursorPosition) {
        let cue = &mut self.cues[index];
        cue.end = cue.end.min(CursorPosition { step: at.step - 1, ..at }).max(cue.start);
    }
}

/// Returns a node's facets, and a hash of its role without numbers.
fn facets(variant: &dyn Variant, world: &World, node: &Node) -> (Facets, u64) {
    let look = variant.appearance(world, node, Lang::En.into());
    let marks = (node.status as u8, look.outline as u8, look.severity as u8, look.is_blocked);
    let log = look.cells.iter().fold(stable_hash(&(look.earlier_cells, look.commit_bar)), |log, cell| {
        stable_hash(&(log, &cell.label, cell.epoch, cell.is_tentative))
    });
    (
        [stable_hash(&(marks, look.epoch, &look.role)), log, stable_hash(&look.remark)],
        stable_hash(&(marks, letters(&look.role))),
    )
}

/// Returns a hash of the letters of `text`, so that labels that differ only in their numbers are equal.
pub(super) fn letters(text: &str) -> u64 {
    let mut hasher = StableHasher::new(0);
    text.bytes().filter(u8::is_ascii_alphabetic).for_each(|letter| hasher.write_u8(letter));
    hasher.finish()
}
