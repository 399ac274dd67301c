//! Joins the beats of several steps into one transition, which plays without the reader's help.

use std::ops::RangeInclusive;

use faultscope_framework::run::playback::CursorTransition;
use faultscope_framework::run::session::Session;
use faultscope_lab::Lab;

use super::{PlayedBeat, Player};
use crate::{Lesson, LessonError, LessonErrorKind};

/// Some steps of a lesson, without their questions and exercises.
pub struct LessonClip {
    /// The run, which is simulated up to the last beat.
    pub session: Session,
    /// The beats, of which there is at least one.
    pub beats: Vec<PlayedBeat>,
    /// The one-based step of each beat.
    pub step_numbers: Vec<usize>,
    /// The transition through all beats, with time to read each.
    pub transition: CursorTransition,
}

impl LessonClip {
    /// Parses one-based steps such as `3` or `2-4`. An empty text and `true` stand for all `count` steps. Returns `None`
    /// if the text is malformed or names a step that does not exist.
    pub fn parse_steps(text: &str, count: usize) -> Option<RangeInclusive<usize>> {
        if matches!(text, "" | "true") {
            return Some(1..=count);
        }
        let (first, last) = text.split_once('-').unwrap_or((text, text));
        let first: usize = first.parse().ok()?;
        let last: usize = last.parse().ok()?;
        (1 <= first && first <= last && last <= count).then_some(first..=last)
    }

    /// Plans the clip of these one-based `steps`. Returns `None` if all of them are exercises.
    ///
    /// # Errors
    /// Returns [`LessonError`] if the lesson cannot be played that far, or the steps to be shown are in several runs.
    pub fn new(
        lab: &'static Lab,
        lesson: &Lesson,
        steps: &RangeInclusive<usize>,
    ) -> Result<Option<Self>, LessonError> {
        let (mut session, mut player) = Player::new(lab, lesson)?;
        let mut beats = Vec::new();
        let mut step_numbers = Vec::new();
        for (step, number) in lesson.steps.iter().zip(1..=*steps.end()) {
            if step.run.is_some() && !beats.is_empty() {
                // A clip leaves exercises out, so those may have runs of their own.
                let mut remaining = lesson.steps.iter().take(*steps.end()).skip(number - 1);
                if remaining.all(|step| step.goal.is_some()) {
                    break;
                }
                return Err(LessonError::new(step.run_line, LessonErrorKind::ClipSpansRuns));
            }
            if player.next(&mut session)? && steps.contains(&number) && player.goal().is_none() {
                for beat in player.beats().iter().filter(|beat| beat.is_shown_without_controls()) {
                    beat.add_to_clip(&mut beats);
                }
                step_numbers.resize(beats.len(), number);
            }
        }
        let Some(last) = beats.last() else { return Ok(None) };
        let plans: Vec<_> = beats.iter().map(PlayedBeat::plan).collect();
        let transition = CursorTransition::of_beats(&session, &plans, &last.focus, false).with_lead_in();
        Ok(Some(Self { session, beats, step_numbers, transition }))
    }
}
