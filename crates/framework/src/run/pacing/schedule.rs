//! Divides a part of a run into segments, so that each cue gets its real time.

use faultscope_core::NodeId;
use faultscope_core::collections::{sort, sort_by_key};

use super::cues::{Cue, CueKind};
use super::easing::{self, Leg, SpeedProfile};
use super::{CUE_US, ROUTINE_CUE_US};
use crate::run::session::CursorPosition;

/// The real time that one latency takes between cues, before any compression, in microseconds.
pub(super) const IDLE_US_PER_LATENCY: u64 = 300_000;
/// The largest ratio of real to virtual time between cues, which applies if the latency is short.
const MAX_IDLE_SLOWDOWN: u64 = 20;
/// The real time that an accelerated message adds to the time between cues, in microseconds.
const IDLE_US_PER_REPEAT: u64 = 100_000;
/// The number of earlier cues that are searched for a repetition that is still in flight.
const MAX_EARLIER_CUES: usize = 64;
/// The real time that a cue may lack because the durations of its segments are rounded, in microseconds.
const MAX_ROUNDING_US: u64 = 2_000;

/// What a part of a transition spends its time on.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Subject {
    /// The pause in which the reader starts on a step's text, or finds what a beat lights.
    LeadIn,
    /// The pause in which a beat's sentence appears and is read.
    Reading,
    /// The pause after a beat's event.
    Hold,
    /// Messages of this type are in flight.
    Message(&'static str),
    /// A change stays visible. Holds the name of the note, timer, message or action that caused it.
    Change(&'static str),
    /// Time stands still at a deciding event. Holds the node that alone stays lit, if any.
    Decision(Option<NodeId>),
    /// Messages of this type repeat, accelerated.
    Repetition(&'static str),
    /// Nothing happens in the foreground.
    Idle,
}

/// A part of a transition. If its ends are equal, the picture stands still.
#[derive(Clone, Copy, Debug, PartialEq)]
pub(super) struct Segment {
    pub(super) from: CursorPosition,
    pub(super) to: CursorPosition,
    pub(super) real_us: u64,
    /// The part of `real_us` that no cue needs.
    pub(super) idle_us: u64,
    pub(super) subject: Subject,
    /// Whether a message that the viewer follows is in flight throughout.
    pub(super) has_message: bool,
    /// How the speed varies, or `None` if it is constant.
    pub(super) profile: Option<SpeedProfile>,
}

impl Segment {
    pub(super) const fn hold(at: CursorPosition, real_us: u64, subject: Subject) -> Self {
        Self { from: at, to: at, real_us, idle_us: 0, subject, has_message: false, profile: None }
    }

    pub(super) const fn virtual_us(&self) -> u64 {
        self.to.now_us - self.from.now_us
    }

    pub(super) const fn is_decision(&self) -> bool {
        matches!(self.subject, Subject::Decision(_))
    }

    /// Returns the virtual time that has passed after `elapsed_us`, which must be less than the duration.
    pub(super) fn virtual_us_at(&self, elapsed_us: u64) -> u64 {
        let Some(profile) = self.profile else { return scale(self.virtual_us(), elapsed_us, self.real_us) };
        let passed_us = profile.progress(elapsed_us as f64 / self.real_us as f64) * self.virtual_us() as f64;
        // Reaching the end would take every step of that instant, including those of later segments.
        (passed_us as u64).min(self.virtual_us().saturating_sub(1))
    }

    /// The inverse of [`Self::virtual_us_at`].
    pub(super) fn elapsed_us_at(&self, virtual_us: u64) -> u64 {
        match self.profile {
            Some(profile) => {
                (profile.time_of(virtual_us as f64 / self.virtual_us() as f64) * self.real_us as f64) as u64
            }
            None => scale(self.real_us, virtual_us, self.virtual_us()),
        }
    }

    /// Returns the ratio of virtual to real time after `elapsed_us`. The duration must be positive.
    pub(super) fn speed_at(&self, elapsed_us: u64) -> f64 {
        let share = self.profile.map_or(1.0, |it| it.speed(elapsed_us as f64 / self.real_us as f64));
        share * self.virtual_us() as f64 / self.real_us as f64
    }
}

/// Returns the real time that the segments take together, in microseconds.
pub(super) fn total_us(segments: &[Segment]) -> u64 {
    segments.iter().map(|segment| segment.real_us).sum()
}

/// Makes the speed change gradually, which adds some real time. See [`easing::join`] for `entry_speed`.
pub(super) fn ease(segments: &mut [Segment], entry_speed: Option<f64>) {
    let mut timed: Vec<&mut Segment> = segments.iter_mut().filter(|segment| segment.real_us > 0).collect();
    let mut legs: Vec<Leg> =
        timed.iter().map(|it| Leg::new(it.virtual_us(), it.real_us, it.has_message)).collect();
    easing::join(&mut legs, entry_speed);
    for (segment, leg) in timed.iter_mut().zip(legs) {
        if let Some((real_us, profile)) = leg.profile() {
            segment.real_us = real_us;
            segment.profile = Some(profile);
        }
    }
}

/// Speeds all segments up alike, if they take more than `max_us` of real time.
pub(super) fn limit(segments: &mut [Segment], max_us: u64) {
    let planned_us = total_us(segments);
    if planned_us > max_us {
        for segment in segments {
            segment.real_us = scale(segment.real_us, max_us, planned_us);
        }
    }
}

/// Returns `value * numerator / denominator`, without intermediate overflow.
pub(super) fn scale(value: u64, numerator: u64, denominator: u64) -> u64 {
    // Dividing 128-bit numbers is slow in WebAssembly.
    if let Some(product) = value.checked_mul(numerator) {
        return product / denominator.max(1);
    }
    let scaled = u128::from(value) * u128::from(numerator) / u128::from(denominator.max(1));
    u64::try_from(scaled).unwrap_or(u64::MAX)
}

/// Returns the segments between two positions. Cues must be ordered by their start, which is at or after `from`.
///
/// Each segment is as slow as the most demanding cue that covers it, so no message crosses a part of its route
/// faster than it would alone. A routine cue slows no message below the usual speed. The time between two cues takes at most `max_gap_us` of real time.
pub(super) fn segments(
    cues: &[Cue],
    from: CursorPosition,
    to: CursorPosition,
    latency_us: u64,
    max_gap_us: u64,
) -> Vec<Segment> {
    let mut shown: Vec<&Cue> = cues.iter().filter(|cue| !cue.is_accelerated && cue.start <= to).collect();
    // A stop at a deciding event comes first, because it also shows the changes that the event makes.
    sort_by_key(&mut shown, |cue| (cue.end.min(to), !matches!(cue.kind, CueKind::Decision(_))));
    let mut bounds = vec![from, to];
    bounds.extend(shown.iter().flat_map(|cue| [cue.start, cue.end.min(to)]));
    sort(&mut bounds);
    bounds.dedup();
    let index_of = |position: CursorPosition| bounds.partition_point(|bound| *bound < position.min(to));

    let segment =
        |pair: &[CursorPosition]| Segment { to: pair[1], ..Segment::hold(pair[0], 0, Subject::Idle) };
    let mut moves: Vec<Segment> = bounds.windows(2).map(segment).collect();
    let mut has_message_at = vec![false; bounds.len()];
    for cue in shown.iter().filter(|cue| cue.kind == CueKind::Message) {
        let (first, last) = (index_of(cue.start), index_of(cue.end));
        moves[first..last].iter_mut().for_each(|segment| segment.has_message = true);
        has_message_at[first..=last].fill(true);
    }
    for cue in &shown {
        for segment in &mut moves[index_of(cue.start)..index_of(cue.end)] {
            let mut real_us =
                scale(needed_us(cue, latency_us), segment.virtual_us(), cue.end.now_us - cue.since_us);
            if cue.is_minor && segment.has_message {
                real_us = real_us.min(scale(CUE_US, segment.virtual_us(), latency_us));
            }
            if real_us > segment.real_us {
                segment.real_us = real_us;
                segment.subject = subject(cue);
            }
        }
    }
    moves.iter_mut().for_each(|segment| add_idle_time(segment, cues, latency_us, max_gap_us));

    // A cue that takes no virtual time, or a change at the very end, gets its time from a hold.
    let (mut segments, mut ending) = (Vec::new(), shown.into_iter().peekable());
    let (mut reached_us, mut elapsed_us) = (Vec::with_capacity(bounds.len()), 0);
    for (index, &bound) in bounds.iter().enumerate() {
        reached_us.push(elapsed_us);
        while let Some(cue) = ending.next_if(|cue| cue.end.min(to) == bound) {
            let is_partial = cue.kind == CueKind::Message && (cue.start == from || cue.end > to);
            let has_message = has_message_at[index];
            let would_stall = cue.is_minor && has_message && bound < to;
            let shown_us = elapsed_us - reached_us[index_of(cue.start)];
            let missing_us = needed_us(cue, latency_us).saturating_sub(shown_us);
            if !is_partial && !would_stall && missing_us > MAX_ROUNDING_US {
                segments.push(Segment { has_message, ..Segment::hold(bound, missing_us, subject(cue)) });
                elapsed_us += missing_us;
            }
        }
        if let Some(segment) = moves.get(index) {
            segments.push(*segment);
            elapsed_us += segment.real_us - segment.idle_us;
        }
    }
    segments
}

/// Returns the real time that virtual time between cues takes before it is compressed. All are in microseconds.
pub(super) fn idle_us(virtual_us: u64, latency_us: u64) -> u64 {
    scale(IDLE_US_PER_LATENCY, virtual_us, latency_us).min(virtual_us.saturating_mul(MAX_IDLE_SLOWDOWN))
}

/// Returns the real time that a cue is to get, in microseconds. A routine one that is soon overwritten gets less.
fn needed_us(cue: &Cue, latency_us: u64) -> u64 {
    if !cue.is_minor {
        return cue.real_us;
    }
    scale(cue.real_us, cue.end.now_us - cue.since_us, latency_us).max(ROUTINE_CUE_US).min(cue.real_us)
}

const fn subject(cue: &Cue) -> Subject {
    match cue.kind {
        CueKind::Message => Subject::Message(cue.name),
        CueKind::Change | CueKind::Fault => Subject::Change(cue.name),
        CueKind::Decision(lit_node) => Subject::Decision(lit_node),
    }
}

/// Slows a segment that no cue needs, or only a long flight, so that time is still seen to pass.
fn add_idle_time(segment: &mut Segment, cues: &[Cue], latency_us: u64, max_gap_us: u64) {
    let (earlier, later) = cues.split_at(cues.partition_point(|cue| cue.start < segment.from));
    let in_flight = earlier.iter().rev().take(MAX_EARLIER_CUES).filter(|cue| cue.end > segment.from);
    let within = later.iter().take_while(|cue| cue.start < segment.to).chain(in_flight);
    let mut repeats = within.filter(|cue| cue.is_accelerated && cue.kind == CueKind::Message);
    let count = repeats.clone().filter(|cue| cue.start >= segment.from).count() as u64;
    let repeats_us = if segment.real_us == 0 { IDLE_US_PER_REPEAT * count } else { 0 };
    let real_us = idle_us(segment.virtual_us(), latency_us).max(repeats_us).min(max_gap_us);
    if real_us > segment.real_us {
        segment.idle_us = real_us - segment.real_us;
        segment.real_us = real_us;
        segment.subject = repeats.next().map_or(Subject::Idle, |cue| Subject::Repetition(cue.name));
    } else if repeats.next().is_some() {
        // A repeated message is watched like any other while something else keeps playback slow.
        segment.has_message = true;
    }
}
