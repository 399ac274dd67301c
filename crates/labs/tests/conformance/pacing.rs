//! Plays lessons and free runs on a virtual clock, and checks that a viewer can follow them.
//!
//! The checks know nothing of the planner. They see only the cursor position of each frame, and the messages and
//! node appearances of the run.

use std::collections::BTreeMap;

use faultscope_framework::lab::Lab;
use faultscope_framework::lab::i18n::Lang;
use faultscope_framework::run::lesson::{Lesson, LessonError, Player};
use faultscope_framework::run::playback::{CursorTransition, Pace, Playback, PlaybackTarget, TickOutcome};
use faultscope_framework::run::session::{CursorPosition, Session};
use faultscope_sim::{InFlightMessage, Node, World};

use crate::harness::{Check, once, per_lab};

pub(crate) const CHECKS: &[Check] = &[
    per_lab!(lessons_can_be_followed),
    per_lab!(opening_can_be_followed),
    once!(hurried_step_is_rejected),
    once!(text_and_directives_select_the_foreground),
];

const FRAME_US: u64 = 25_000;
/// The frames for which a foreground message or state change must be visible: 0.7 s.
const MIN_FRAMES: usize = 28;
/// The most frames that a step may take: 20 s.
const MAX_FRAMES: usize = 800;
/// The number of times that an event must be shown in full before it may be accelerated.
const SHOWN_REPEATS: usize = 3;
/// The number of accelerated messages above which a count must be displayed.
const MAX_UNCOUNTED: usize = 10;
/// The number of steps up to which every node is examined after every step, and not only the step's own.
const MAX_EXHAUSTIVE_STEPS: u64 = 500;

/// What a viewer sees during playback.
struct Recording {
    start: CursorPosition,
    frames: Vec<CursorPosition>,
    /// Whether a repetition's count was displayed.
    has_count: bool,
}

impl Recording {
    /// Plays until playback pauses, or for at most `max_frames`.
    fn new(session: &mut Session, target: PlaybackTarget, max_frames: usize) -> Self {
        let mut recording = Self { start: session.cursor_position(), frames: Vec::new(), has_count: false };
        let mut playback = Playback::default();
        playback.set_paced(true);
        playback.set_target(target);
        while recording.frames.len() < max_frames
            && playback.advance_by(session, FRAME_US, 50_000) == TickOutcome::Advanced
        {
            recording.frames.push(session.cursor_position());
            recording.has_count |=
                playback.fast_forward(session).is_some_and(|it| it.count_label().is_some());
        }
        recording
    }

    fn of_transition(session: &mut Session, transition: CursorTransition) -> Self {
        Self::new(session, PlaybackTarget::Transition(transition.with_lead_in()), MAX_FRAMES + 1)
    }

    /// Returns the frames that show the steps `from..until`.
    fn between(&self, from: u64, until: u64) -> &[CursorPosition] {
        let index = |step| self.frames.partition_point(|frame| frame.step < step);
        &self.frames[index(from)..index(until)]
    }

    /// Returns the foreground messages that are sent during playback. The session's cursor must be at
    /// the end.
    fn messages(&self, session: &Session) -> Vec<Event> {
        let launched = |world: &World, is_new: &dyn Fn(&InFlightMessage) -> bool| -> BTreeMap<_, _> {
            let style = |message: &InFlightMessage| {
                session.focus().message_style(session.variant(), world, message, Lang::En)
            };
            let new =
                world.messages_in_flight().filter(|message| is_new(message) && !style(message).is_background);
            new.map(|it| (it.id, (it.body.name().to_owned(), world.steps(), it.sent_us, it.arrives_us)))
                .collect()
        };
        let start = session.run().state_after(self.start.step).world;
        // Under manual scheduling no time passes, so an earlier step has already shown what is in flight.
        let mut flights =
            launched(&start, &|message| message.sent_us == self.start.now_us && !start.is_manual());
        let mut events = Vec::new();
        session.run().replay(self.start.step + 1, session.step(), |state, step| {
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
                events.push(Event { name, step: sent, frames });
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
            frames: self.between(step, u64::MAX).len(),
        });
        events.extend(unfinished.filter(|event| event.frames >= MIN_FRAMES));
        events
    }

    /// Returns the changes of a node's status, role, outline or epoch. The session's cursor must be at the end.
    fn role_changes(&self, session: &Session) -> Vec<Event> {
        let look = |world: &World, node: &Node| {
            let look = session.variant().appearance(world, node, Lang::En);
            (node.status, look.outline, look.role, look.epoch)
        };
        let event = |(status, outline, role, _): &(_, _, String, u64), step, until| Event {
            name: format!("{status:?} {outline:?} “{}”", role.replace(|ch: char| !ch.is_alphabetic(), "")),
            step,
            frames: self.between(step, until).len(),
        };
        let start = session.run().state_after(self.start.step).world;
        let mut latest: BTreeMap<_, _> =
            start.nodes().map(|node| (node.id, (look(&start, node), None))).collect();
        let is_exhaustive = session.step() - self.start.step <= MAX_EXHAUSTIVE_STEPS;
        let mut events = Vec::new();
        session.run().replay(self.start.step + 1, session.step(), |state, step| {
            let nodes = state.world.nodes().filter(|node| is_exhaustive || step.node == Some(node.id));
            for node in nodes.filter(|node| !session.focus().ignored_nodes.contains(&node.id)) {
                let now = look(&state.world, node);
                if latest.get(&node.id).is_none_or(|(before, _)| *before != now)
                    && let Some((before, Some(since))) = latest.insert(node.id, (now, Some(step.number)))
                {
                    events.push(event(&before, since, step.number));
                }
            }
        });
        events.extend(latest.values().filter_map(|(look, since)| Some(event(look, (*since)?, u64::MAX))));
        events
    }

    /// Describes the first way in which playback breaks the rules for a lesson step.
    fn fault(&self, session: &Session) -> Option<String> {
        if self.frames.len() > MAX_FRAMES {
            return Some("it takes more than 20 s".to_owned());
        }
        let messages = self.messages(session);
        let brief = messages.iter().filter(|event| event.frames < MIN_FRAMES / 2).count();
        let uncounted =
            (brief > MAX_UNCOUNTED && !self.has_count).then(|| "a repetition has no count".to_owned());
        first_hurried(&messages).or_else(|| first_hurried(&self.role_changes(session))).or(uncounted)
    }
}

/// A message or state, and for how long it is visible.
struct Event {
    /// A description that is equal for events that repeat each other.
    name: String,
    step: u64,
    frames: usize,
}

/// Describes the first event that is too brief, although its like has not yet been shown three times.
fn first_hurried(events: &[Event]) -> Option<String> {
    let is_repetition = |event: &Event| {
        let is_shown = |other: &&Event| {
            other.name == event.name && other.step < event.step && other.frames >= MIN_FRAMES
        };
        events.iter().filter(is_shown).nth(SHOWN_REPEATS - 1).is_some()
    };
    let event = events.iter().find(|event| event.frames < MIN_FRAMES && !is_repetition(event))?;
    Some(format!(
        "{} at step {} can be followed for {} ms",
        event.name,
        event.step,
        event.frames as u64 * FRAME_US / 1_000
    ))
}

/// Plays a lesson as the page does, and describes what is wrong with each step.
fn lesson_faults(lab: &'static Lab, text: &str) -> Vec<String> {
    let lesson = Lesson::parse(text).expect("the lesson should parse");
    let (mut session, mut player) = Player::new(lab, &lesson).expect("the lesson should open");
    let mut faults = Vec::new();
    for (step, number) in lesson.steps.iter().zip(1..) {
        player.next(&mut session).expect("the step should play");
        let transition = player.transition(&mut session);
        let is_compressed = transition.overrun_us() > 0;
        let recording = Recording::of_transition(&mut session, transition);
        let fault = match step.pace {
            // A set-up step may be skipped, provided that it asks to watch nothing.
            Pace::Instant => {
                let narration = step.narration.get(Lang::En).to_lowercase();
                (narration.starts_with("watch") || narration.contains(". watch"))
                    .then(|| "it is instant, but asks to watch something".to_owned())
            }
            Pace::Quick => recording.fault(&session).or_else(|| Some("it uses `pace quick`".to_owned())),
            _ if is_compressed => Some("it needs more than 20 s".to_owned()),
            _ => recording.fault(&session),
        };
        faults.extend(fault.map(|fault| format!("{}/{} step {number}: {fault}", lab.id, lesson.id)));
    }
    faults
}

fn lessons_can_be_followed(lab: &'static Lab) {
    let faults: Vec<String> = lab.lessons.iter().flat_map(|source| lesson_faults(lab, source.text)).collect();
    assert!(faults.is_empty(), "\n{}", faults.join("\n"));
}

/// Continuous playback shows every foreground message, and never goes for long without a step.
fn opening_can_be_followed(lab: &'static Lab) {
    let mut session = faultscope_labs::open(lab.opening).expect("the opening should be valid");
    session.seek_step(session.boot_steps());
    session.discard_future();
    let recording = Recording::new(&mut session, PlaybackTarget::Continuous, 2 * MAX_FRAMES);
    assert_eq!(session.len(), session.step(), "playback should not reveal the future");
    let hurried = recording.messages(&session).into_iter().find(|event| event.frames < MIN_FRAMES);
    assert_eq!(hurried.map(|event| (event.name, event.step, event.frames)), None);
    let longest = recording.frames.chunk_by(|a, b| a.step == b.step).map(<[_]>::len).max().unwrap_or(0);
    assert!(longest as u64 * FRAME_US <= 3_000_000, "nothing happens for {longest} frames");
}

const ELECTION: &str =
    "run raft:basic;r1;s1;clients=0\nstep\n  until any.role = leader\n  text: An election.\n";

fn hurried_step_is_rejected() {
    assert_eq!(lesson_faults(crate::reference_lab(), ELECTION), [""; 0]);
    let faults = lesson_faults(crate::reference_lab(), &format!("{ELECTION}  pace quick\n"));
    assert!(faults.iter().any(|fault| fault.contains("RequestVote")), "{faults:?}");
}

fn text_and_directives_select_the_foreground() {
    let heartbeats = |lines: &str| {
        let text = format!("{ELECTION}step\n  until time >= 1s\n  {lines}\n");
        let (mut session, mut player) = Player::new(crate::reference_lab(), &Lesson::parse(&text)?)?;
        while player.next(&mut session)? {}
        let transition = player.transition(&mut session);
        let messages = Recording::of_transition(&mut session, transition).messages(&session);
        let is_shown = |event: &&Event| event.name == "AppendEntries" && event.frames >= MIN_FRAMES;
        Ok::<_, LessonError>(messages.iter().filter(is_shown).count() >= 3 * 4)
    };
    assert_eq!(heartbeats("text: Time passes."), Ok(false));
    assert_eq!(heartbeats("text: It sends AppendEntries."), Ok(true));
    assert_eq!(heartbeats("watch AppendEntries\n  text: Heartbeats."), Ok(true));
    assert_eq!(heartbeats("until arrives AppendEntries\n  text: Heartbeats."), Ok(true));
    assert_eq!(heartbeats("ignore AppendEntries\n  text: It sends AppendEntries."), Ok(false));
    let error = heartbeats("watch AppendEntry\n  text: Heartbeats.").expect_err("the type should be unknown");
    assert!(error.line == 7 && error.to_string().contains("AppendEntries"), "{error}");
}
