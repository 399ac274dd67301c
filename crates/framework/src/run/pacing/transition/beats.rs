//! Plans a lesson step that is written as beats. In each, the focus lights and the event plays. Only then does the sentence
//! appear, since it describes the last frame, which stays while it is read.

use faultscope_lab::i18n::Lang;

use super::{
    CursorTransition, MAX_GAP_US, MAX_IDLE_US, MAX_PLAYING_US, add_awaited_cues, find_cues, simulated_up_to,
};
use crate::run::focus::Focus;
use crate::run::pacing::cues::Source;
use crate::run::pacing::repetition::{self, Detail};
use crate::run::pacing::schedule::{self, IDLE_US_PER_LATENCY, Segment, Subject, scale};
use crate::run::pacing::{MAX_EVENT_US, dashboard};
use crate::run::session::{CursorPosition, Session};

/// The real time between the lighting of a focus and its event, in microseconds.
const LIGHTING_US: u64 = 400_000;
/// The least real time of an event, in microseconds.
const MIN_EVENT_US: u64 = 1_000_000;
/// The real time that an event exceeds only if its cues need more, in microseconds.
const USUAL_EVENT_US: u64 = 2_500_000;
/// The real time between cues that remains in a longer event, in microseconds.
const MIN_EVENT_IDLE_US: u64 = 500_000;
/// The real time for which a beat's last frame is held, in microseconds.
const HOLD_US: u64 = 600_000;
/// The real time for which a victory, commit or violation is held, in microseconds.
const LONG_HOLD_US: u64 = 1_200_000;

/// A beat that is to be planned.
pub struct BeatPlan<'a> {
    /// The position before the event.
    pub start: CursorPosition,
    /// The position after the event.
    pub end: CursorPosition,
    /// The positions that the beat waits for, which are never accelerated.
    pub waypoints: &'a [CursorPosition],
    /// What stays lit.
    pub focus: &'a Focus,
    /// The reading time in microseconds, in the order of [`Lang::ALL`]. A beat with neither that nor an event takes no
    /// time at all.
    pub reading_us: [u64; 2],
    /// Whether the pause after the event is lengthened.
    pub has_long_hold: bool,
    /// Whether the text is read before the event, as that of a step without beats is.
    pub is_text_first: bool,
}

/// The real time of the phases of a beat, in microseconds.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub struct BeatTiming {
    /// The pause for reading.
    pub read_us: u64,
    /// The event, from the lighting of its focus.
    pub play_us: u64,
    /// The pause that ends the beat.
    pub hold_us: u64,
}

/// What a transition knows of its beats. Each starts with a [`Subject::LeadIn`] segment and has one
/// [`Subject::Reading`] segment. Either may be empty.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(super) struct Beats {
    focuses: Vec<Focus>,
    end_focus: Focus,
    reading_us: Vec<[u64; 2]>,
    /// The language for which the reading is timed, or `None` if it is skipped.
    lang: Option<Lang>,
}

impl CursorTransition {
    /// Plans beats, without time for reading. Playing them sets the session's focus, which ends as `end_focus`.
    pub fn of_beats(
        session: &Session,
        plans: &[BeatPlan<'_>],
        end_focus: &Focus,
        is_dashboard: bool,
    ) -> Self {
        let here = session.cursor_position();
        let (start, end) =
            (plans.first().map_or(here, |plan| plan.start), plans.last().map_or(here, |plan| plan.end));
        let run = simulated_up_to(session, end);
        let source = Source { variant: session.variant(), focus: end_focus, run: &run };
        let mut segments = Vec::new();
        for plan in plans {
            segments.push(Segment::hold(plan.start, 0, Subject::LeadIn));
            segments.extend(plan.is_text_first.then_some(Segment::hold(plan.start, 0, Subject::Reading)));
            if plan.start < plan.end {
                segments.extend(event(Source { focus: plan.focus, ..source }, plan, is_dashboard));
            }
            segments.extend((!plan.is_text_first).then_some(Segment::hold(plan.end, 0, Subject::Reading)));
            if plan.start < plan.end || plan.reading_us != [0; 2] {
                let hold_us = if plan.has_long_hold { LONG_HOLD_US } else { HOLD_US };
                segments.push(Segment::hold(plan.end, hold_us, Subject::Hold));
            }
        }
        let beats = Beats {
            focuses: plans.iter().map(|plan| plan.focus.clone()).collect(),
            end_focus: end_focus.clone(),
            reading_us: plans.iter().map(|plan| plan.reading_us).collect(),
            lang: None,
        };
        Self {
            beats: Some(Box::new(beats)),
            ..Self::from_segments(&run, segments, start, end, source.latency_us())
        }
    }

    /// Gives each beat the time to find its focus, and to read its sentence in `lang`.
    pub(super) fn time_reading(&mut self, lang: Lang) {
        let Some(beats) = &mut self.beats else { return };
        beats.lang = Some(lang);
        let readings = self.segments.iter_mut().filter(|segment| segment.subject == Subject::Reading);
        for (segment, reading_us) in readings.zip(&beats.reading_us) {
            segment.real_us = reading_us[lang as usize];
        }
        for index in 1..self.segments.len() {
            if self.segments[index - 1].subject == Subject::LeadIn
                && self.segments[index].subject != Subject::Reading
            {
                self.segments[index - 1].real_us = LIGHTING_US;
            }
        }
    }

    /// Times the reading, if there is any, for `lang`. Returns the time that now corresponds to `elapsed_us`, both in
    /// microseconds. A sentence that was being read in another language starts again.
    pub fn set_lang(&mut self, lang: Lang, elapsed_us: u64) -> u64 {
        let is_other = self.beats.as_ref().and_then(|beats| beats.lang).is_some_and(|other| other != lang);
        let Some((index, offset_us)) = self.locate(elapsed_us).filter(|_| is_other) else {
            return elapsed_us;
        };
        self.time_reading(lang);
        let before_us: u64 = self.segments[..index].iter().map(|segment| segment.real_us).sum();
        before_us + if self.segments[index].subject == Subject::Reading { 0 } else { offset_us }
    }

    /// Returns the timing of each beat. A transition without beats counts as one.
    pub fn timings(&self) -> Vec<BeatTiming> {
        let (mut timings, mut timing) = (Vec::new(), BeatTiming::default());
        for (index, segment) in self.segments.iter().enumerate() {
            match segment.subject {
                Subject::LeadIn if self.beats.is_some() => {
                    timings.extend((index > 0).then_some(timing));
                    timing = BeatTiming { play_us: segment.real_us, ..BeatTiming::default() };
                }
                Subject::LeadIn | Subject::Reading => timing.read_us = segment.real_us,
                Subject::Hold => timing.hold_us += segment.real_us,
                _ => timing.play_us += segment.real_us,
            }
        }
        timings.push(timing);
        timings
    }

    /// Returns the zero-based index of the beat that plays `elapsed_us` after the start, if there is one.
    pub fn beat_at(&self, elapsed_us: u64) -> Option<usize> {
        self.count_begun(Subject::LeadIn, elapsed_us)?.checked_sub(1)
    }

    /// Returns the number of sentences that have appeared `elapsed_us` after the start, if a beat plays then.
    pub fn told_beats_at(&self, elapsed_us: u64) -> Option<usize> {
        self.count_begun(Subject::Reading, elapsed_us)
    }

    fn count_begun(&self, subject: Subject, elapsed_us: u64) -> Option<usize> {
        let (index, _) = self.beats.as_ref().and_then(|_| self.locate(elapsed_us))?;
        Some(self.segments[..=index].iter().filter(|segment| segment.subject == subject).count())
    }

    /// Returns the real time at which the sentence of the beat with this zero-based index appears, in microseconds.
    pub fn sentence_start_us(&self, beat: usize) -> Option<u64> {
        self.starts_us(&[Subject::Reading]).nth(beat)
    }

    /// Returns the real time at which each segment with one of these subjects starts, in microseconds.
    fn starts_us(&self, subjects: &[Subject]) -> impl Iterator<Item = u64> {
        let mut end_us = 0;
        self.segments.iter().filter_map(move |segment| {
            end_us += segment.real_us;
            subjects.contains(&segment.subject).then_some(end_us - segment.real_us)
        })
    }

    /// Gives the session the focus that applies `elapsed_us` after the start, if there are beats.
    pub(super) fn apply_focus(&self, session: &mut Session, elapsed_us: u64) {
        let Some(beats) = &self.beats else { return };
        let beat = self.beat_at(elapsed_us);
        let mut focus = beat.and_then(|index| beats.focuses.get(index)).unwrap_or(&beats.end_focus).clone();
        // A new note waits for the sentence, since it too describes the last frame.
        if let Some(index) = beat.filter(|_| self.told_beats_at(elapsed_us) == beat)
            && (index == 0 || beats.focuses[index - 1].note != focus.note)
        {
            focus.note = None;
        }
        if *session.focus() != focus {
            session.set_focus(focus);
        }
    }

    /// Returns the first time after `elapsed_us` at which an event starts or a sentence appears, in microseconds, unless
    /// that is the end.
    pub(in crate::run) fn next_start_us(&self, elapsed_us: u64) -> Option<u64> {
        let start_us = match self.beats {
            Some(_) => {
                self.starts_us(&[Subject::LeadIn, Subject::Reading]).find(|&at_us| at_us > elapsed_us)?
            }
            None => self.segments.first().filter(|first| first.subject == Subject::LeadIn)?.real_us,
        };
        (elapsed_us < start_us && start_us < self.real_us()).then_some(start_us)
    }

    /// Returns whether everything has been shown `elapsed_us` after the start, so that at most a pause remains.
    pub(in crate::run) fn has_shown_all(&self, elapsed_us: u64) -> bool {
        self.locate(elapsed_us).is_none()
            || self
                .beats
                .as_ref()
                .is_some_and(|beats| self.told_beats_at(elapsed_us) == Some(beats.focuses.len()))
    }

    /// Returns a transition that shows only the last frame of each beat, for as long as its sentence takes to read in
    /// `lang`. Returns `None` if there are no beats.
    pub fn end_frames(&self, lang: Lang) -> Option<Self> {
        self.beats.as_ref()?;
        let mut stills = self.clone();
        stills.segments.retain(|it| matches!(it.subject, Subject::LeadIn | Subject::Reading | Subject::Hold));
        for index in (1..stills.segments.len()).rev() {
            let Segment { from, subject, .. } = stills.segments[index];
            if subject != Subject::LeadIn {
                stills.segments[index - 1] = Segment::hold(from, 0, stills.segments[index - 1].subject);
            }
        }
        stills.time_reading(lang);
        Some(stills)
    }
}

/// Returns the segments of a beat's event. Only what its focus names has cues.
fn event(source: Source<'_>, plan: &BeatPlan<'_>, is_dashboard: bool) -> Vec<Segment> {
    let BeatPlan { start, end, waypoints, .. } = *plan;
    let (mut cues, latency_us) = match is_dashboard {
        true => (dashboard::cues(source, start, end), IDLE_US_PER_LATENCY),
        false => (find_cues(source, start, end), source.latency_us()),
    };
    add_awaited_cues(source, &mut cues, start, waypoints);
    let max_gap_us = if cues.is_empty() { MAX_IDLE_US } else { MAX_GAP_US };
    let (mut segments, mut cues_us) = (Vec::new(), 0);
    for detail in [Detail::AMPLE, Detail::FULL].into_iter().chain(Detail::REDUCED) {
        repetition::accelerate(&mut cues, waypoints, detail);
        segments = schedule::segments(&cues, start, end, latency_us, max_gap_us);
        // The beat's hold shows the last frame.
        segments.retain(|segment| segment.from < end);
        cues_us = segments.iter().map(|segment| segment.real_us - segment.idle_us).sum();
        if cues_us + MIN_EVENT_IDLE_US <= MAX_EVENT_US {
            break;
        }
    }
    let idle_us: u64 = segments.iter().map(|segment| segment.idle_us).sum();
    let kept_us = USUAL_EVENT_US.saturating_sub(cues_us).max(MIN_EVENT_IDLE_US).min(idle_us);
    let planned_us = cues_us + kept_us;
    // A cue gets twice its least time where the event can afford it.
    let total_us = (2 * planned_us).clamp(MIN_EVENT_US, USUAL_EVENT_US).max(planned_us).min(MAX_PLAYING_US);
    let mut missing_us = total_us;
    for segment in &mut segments {
        let real_us = segment.real_us - segment.idle_us + scale(segment.idle_us, kept_us, idle_us);
        segment.real_us = scale(real_us, total_us, planned_us);
        missing_us = missing_us.saturating_sub(segment.real_us);
    }
    // An event that takes no virtual time is seen as the marks move to their new places.
    segments.push(Segment::hold(end, missing_us, Subject::Change("until")));
    schedule::ease(&mut segments, None);
    schedule::limit(&mut segments, if total_us <= MAX_EVENT_US { MAX_EVENT_US } else { MAX_PLAYING_US });
    segments
}
