//! What a viewer sees during playback, and whether it can be followed. The controller's tests use this file too.
//!
//! The checks know nothing of the planner. They see only the cursor position of each frame, and the messages and
//! node appearances of the run.

use std::collections::BTreeMap;

use faultscope_framework::run::focus::Focus;
use faultscope_framework::run::session::{CursorPosition, Session};
use faultscope_lab::i18n::Lang;
use faultscope_sim::{InFlightMessage, Node, StepKind, World};

/// The time for which a foreground message or state change must be visible, in microseconds.
const MIN_VISIBLE_US: u64 = 700_000;
/// The longest time for which a step or a move may play, in microseconds.
pub const MAX_PLAYING_US: u64 = 20_000_000;
/// The number of accelerated messages above which a count must be displayed.
const MAX_UNCOUNTED: usize = 10;
/// The number of steps up to which every node is examined after every step, and not only the step's own.
const MAX_EXHAUSTIVE_STEPS: u64 = 500;

/// What a viewer sees during playback.
pub struct Recording {
    /// The real time between frames, in microseconds.
    frame_us: u64,
    start: CursorPosition,
    pub frames: Vec<CursorPosition>,
    /// The last step that is examined. By default it is that of the last frame.
    pub end_step: u64,
    /// Whether the last state of each node must be shown during playback. Otherwise it counts as staying visible.
    pub must_show_end: bool,
    /// The focus with which the last frame was drawn.
    focus: Focus,
    /// Whether a repetition's count was displayed.
    has_count: bool,
}

impl Recording {
    pub fn new(session: &Session, frame_us: u64) -> Self {
        let (start, focus) = (session.cursor_position(), session.focus().clone());
        Self {
            frame_us,
            start,
            frames: Vec::new(),
            end_step: start.step,
            must_show_end: false,
            focus,
            has_count: false,
        }
    }

    pub fn add_frame(&mut self, session: &Session, has_count: bool) {
        self.frames.push(session.cursor_position());
        self.focus.clone_from(session.focus());
        self.end_step = session.step();
        self.has_count |= has_count;
    }

    /// Returns the real time that playback took, in microseconds.
    pub const fn real_us(&self) -> u64 {
        self.frames.len() as u64 * self.frame_us
    }

    /// Returns the frames that show the steps `from..until`.
    fn between(&self, from: u64, until: u64) -> &[CursorPosition] {
        let index = |step| self.frames.partition_point(|frame| frame.step < step);
        &self.frames[index(from)..index(until)]
    }

    /// Returns the foreground messages that are sent during playback.
    pub fn messages(&self, session: &Session) -> Vec<Event> {
        let launched = |world: &World, is_new: &dyn Fn(&InFlightMessage) -> bool| -> BTreeMap<_, _> {
            let style = |message: &InFlightMessage| {
                self.focus.message_style(session.variant(), world, message, Lang::En.into())
            };
            let new = world.messages_in_flight().filter(|message| {
                is_new(message) && self.focus.follows_message(message) && !style(message).is_background
            });
            new.map(|it| (it.id, (it.body.name().to_owned(), world.steps(), it.sent_us, it.arrives_us)))
                .collect()
        };
        let start = session.run().state_after(self.start.step).world;
        // Under manual scheduling no time passes, so an earlier step has already shown what is in flight.
        let mut flights =
            launched(&start, &|message| message.sent_us == self.start.now_us && !start.is_manual());
        let mut events = Vec::new();
        session.run().replay(self.start.step + 1, self.end_step, |state, step| {
            if let Some((name, sent, sent_us, arrives_us)) = step.message.and_then(|id| flights.remove(&id)) {
                let frames = self.between(sent, step.number);
                // A message that lingers at one end and then jumps cannot be followed either.
                let flight_us = step.at_us.min(arrives_us) - sent_us;
                let jumps = frames
                    .windows(2)
                    .map(|pair| pair[1].now_us.min(arrives_us).saturating_sub(pair[0].now_us));
                let jump_us = jumps.max().filter(|&jump_us| jump_us > flight_us / 20 + 1);
                let frames =
                    jump_us.map_or(frames.len(), |jump_us| frames.len().min((flight_us / jump_us) as usize));
                events.push(Event { name, step: sent, shown_us: frames as u64 * self.frame_us });
            }
            if !step.sent.is_empty() {
                flights.extend(launched(&state.world, &|message| {
                    step.sent.iter().any(|sent| sent.id == message.id)
                }));
            }
        });
        // A message that outlasts playback, for example in a paused node's inbox, may still have been shown.
        let unfinished = flights.into_values().map(|(name, step, ..)| Event {
            name,
            step,
            shown_us: self.between(step, u64::MAX).len() as u64 * self.frame_us,
        });
        events.extend(unfinished.filter(Event::is_shown));
        events
    }

    /// Returns the changes of a node's status, role, outline or epoch. A state that lasts only until a disk write is durable
    /// is routine, and counts only if it is shown.
    fn role_changes(&self, session: &Session) -> Vec<Event> {
        let look = |world: &World, node: &Node| {
            let look = session.variant().appearance(world, node, Lang::En.into());
            (node.status, look.outline, look.role, look.epoch)
        };
        let event = |(status, outline, role, _): &(_, _, String, u64), step, until| Event {
            name: format!("{status:?} {outline:?} “{}”", role.replace(|ch: char| !ch.is_alphabetic(), "")),
            step,
            shown_us: self.between(step, until).len() as u64 * self.frame_us,
        };
        let start = session.run().state_after(self.start.step).world;
        let mut latest: BTreeMap<_, _> =
            start.nodes().map(|node| (node.id, (look(&start, node), None))).collect();
        let is_exhaustive = self.end_step - self.start.step <= MAX_EXHAUSTIVE_STEPS;
        let mut events = Vec::new();
        session.run().replay(self.start.step + 1, self.end_step, |state, step| {
            let nodes = state.world.nodes().filter(|node| is_exhaustive || step.node == Some(node.id));
            let is_followed = |id| self.focus.follows_node(id) && !self.focus.ignored_nodes.contains(&id);
            for node in nodes.filter(|node| is_followed(node.id)) {
                let now = look(&state.world, node);
                if latest.get(&node.id).is_none_or(|(before, _)| *before != now)
                    && let Some((before, Some(since))) = latest.insert(node.id, (now, Some(step.number)))
                {
                    let event = event(&before, since, step.number);
                    if step.kind != StepKind::Durable || event.is_shown() {
                        events.push(event);
                    }
                }
            }
        });
        let last = latest.values().filter_map(|(look, since)| Some(event(look, (*since)?, u64::MAX)));
        events.extend(last.filter(|event| self.must_show_end || event.is_shown()));
        events
    }

    /// Describes the first way in which playback breaks the rules. An event may be accelerated once its like has
    /// been shown `repeats` times.
    pub fn fault(&self, session: &Session, repeats: usize) -> Option<String> {
        if self.real_us() > MAX_PLAYING_US {
            return Some("it takes more than 20 s".to_owned());
        }
        self.hurried(session, repeats)
    }

    /// Like [`Recording::fault`], for playback that has no time limit.
    pub fn hurried(&self, session: &Session, repeats: usize) -> Option<String> {
        let messages = self.messages(session);
        let brief = messages.iter().filter(|event| event.shown_us < MIN_VISIBLE_US / 2).count();
        let uncounted =
            (brief > MAX_UNCOUNTED && !self.has_count).then(|| "a repetition has no count".to_owned());
        first_hurried(&messages, repeats)
            .or_else(|| first_hurried(&self.role_changes(session), repeats))
            .or(uncounted)
    }
}

/// A message or state, and for how long it is visible.
pub struct Event {
    /// A description that is equal for events that repeat each other.
    pub name: String,
    step: u64,
    shown_us: u64,
}

impl Event {
    pub const fn is_shown(&self) -> bool {
        self.shown_us >= MIN_VISIBLE_US
    }
}

/// Describes the first event that is too brief, although its like has not yet been shown `repeats` times.
fn first_hurried(events: &[Event], repeats: usize) -> Option<String> {
    let is_repetition = |event: &Event| {
        let is_shown =
            |other: &&Event| other.name == event.name && other.step < event.step && other.is_shown();
        events.iter().filter(is_shown).nth(repeats - 1).is_some()
    };
    let event = events.iter().find(|event| !event.is_shown() && !is_repetition(event))?;
    Some(format!("{} at step {} can be followed for {} ms", event.name, event.step, event.shown_us / 1_000))
}
