//! A clip of a lesson's beats, which an embed plays like a video. A *beat* is one sentence with the event that it describes.
//!
//! The clip is one transition (a planned animation of the cursor), which is suspended rather than ended when it pauses or reaches its end. A reader who acts
//! leaves it for an ordinary run, until the scrubber or a restart leads back.

use faultscope_framework::run::focus::Focus;
use faultscope_framework::run::playback::{CursorTransition, PlaybackTarget};
use faultscope_lab::i18n::LocalizedString;
use faultscope_lesson::LessonClip;
use faultscope_lesson::language::sentence::{Sentence, Span, SpanKind};

use super::SharedState;

/// A lesson's clip, and what the page shows of it.
pub(crate) struct BeatClip {
    clip: LessonClip,
    /// The real time from the start at which the clip is, or was left, in microseconds.
    pub(crate) at_us: u64,
    /// The number of sentences that have appeared, or `None` if the reader has left the clip.
    told: Option<usize>,
    /// The lesson's title, which is the caption until the first sentence appears.
    title: LocalizedString,
}

impl BeatClip {
    /// Creates a clip that has yet to begin.
    pub(crate) const fn new(clip: LessonClip, title: LocalizedString) -> Self {
        Self { clip, at_us: 0, told: None, title }
    }
}

impl SharedState {
    /// Returns whether a clip of beats is playing or paused, and the reader has not left it.
    pub(crate) fn is_in_beat_clip(&self) -> bool {
        self.beat_clip.is_some() && self.player.playback.beat().is_some()
    }

    /// Stops a clip of beats where it is, so that the reader can take over. Returns whether the reader was in one.
    pub(crate) fn leave_beat_clip(&mut self) -> bool {
        let was_in_clip = self.is_in_beat_clip();
        if was_in_clip {
            self.player.stop();
        }
        was_in_clip
    }

    /// Returns the transition of the clip of beats, if there is one.
    pub(crate) fn beat_transition(&self) -> Option<&CursorTransition> {
        let planned = &self.beat_clip.as_ref()?.clip.transition;
        let playing = if self.is_in_beat_clip() { self.player.playback.transition() } else { None };
        Some(playing.unwrap_or(planned))
    }

    /// Returns the latest sentence of a clip of beats, or `None` for any other page. It is empty once the reader has
    /// left the clip.
    pub fn clip_caption(&self) -> Option<Sentence> {
        let BeatClip { clip, told, title, .. } = self.beat_clip.as_ref()?;
        let lang = self.environment.lang;
        Some(match *told {
            None => Sentence::default(),
            Some(0) => {
                Sentence { spans: vec![Span { text: title.get(lang).to_owned(), kind: SpanKind::Plain }] }
            }
            Some(count) => clip.beats.get(count - 1)?.sentence(&self.run.read(), lang),
        })
    }

    /// Returns the transition to play. Under reduced motion, it is the last frame of each beat.
    pub(crate) fn plan_beats(&self, beats: &CursorTransition) -> CursorTransition {
        let lang = self.environment.lang;
        let stills = self.environment.prefers_reduced_motion.then(|| beats.end_frames(lang));
        let mut transition = stills.flatten().unwrap_or_else(|| beats.clone());
        transition.set_lang(lang, 0);
        transition
    }

    /// Moves a clip of beats to `at_us` of real time from its start, or else to its last moment.
    pub(crate) fn seek_beats(&mut self, at_us: u64, plays: bool) {
        let Some(BeatClip { clip, .. }) = &self.beat_clip else { return };
        let transition = self.plan_beats(&clip.transition);
        // The reader may have changed the run.
        if !self.is_in_beat_clip() {
            self.replace_run(clip.session.fork());
        }
        self.enter_beats(transition, at_us, plays);
    }

    /// Returns the real time at which a clip of beats begins a one-based step, in microseconds, if it has that step.
    pub(crate) fn clip_step_start_us(&self, number: u64) -> Option<u64> {
        let clip = &self.beat_clip.as_ref()?.clip;
        let beat = clip.step_numbers.iter().position(|&step| step as u64 == number)?;
        let timings = self.plan_beats(&clip.transition).timings();
        Some(timings.iter().take(beat).map(|timing| timing.read_us + timing.play_us + timing.hold_us).sum())
    }

    /// Pauses a clip of beats at the cursor, which it keeps between its ends, unless the reader has changed the run.
    pub(crate) fn align_beats_with_cursor(&mut self) {
        let Some(BeatClip { clip, .. }) = &self.beat_clip else { return };
        if self.run.read().spec_without_cursor() != clip.session.spec_without_cursor() {
            return;
        }
        let transition = self.plan_beats(&clip.transition);
        let cursor = self.run.read().cursor_position();
        let position =
            clip.beats.first().map_or(cursor, |first| cursor.max(first.start)).min(transition.end());
        let at_us = transition.elapsed_us_at(cursor);
        self.enter_beats(transition, at_us, false);
        // Several steps can share one moment of the clip.
        self.run.handle.write(|session| session.go_to(position, u64::MAX));
    }

    /// Plays or pauses beats at `at_us` of real time from their start, or else at their last moment.
    pub(crate) fn enter_beats(&mut self, transition: CursorTransition, at_us: u64, plays: bool) {
        let at_us = at_us.min(transition.real_us().saturating_sub(1));
        self.run.handle.write(|session| {
            transition.seek(session, at_us);
            // A clip stays at its last moment, and so never reaches the focus that ends a step.
            if at_us + 1 == transition.real_us() {
                session.set_focus(Focus { is_at_rest: true, ..session.focus().clone() });
            }
        });
        self.player.playback.set_target(PlaybackTarget::Transition(transition));
        self.player.playback.set_elapsed_us(at_us);
        if !plays {
            self.player.playback.toggle_transition();
        }
    }

    /// Returns whether a clip of beats is at its last moment.
    pub(crate) fn have_beats_ended(&self) -> bool {
        let elapsed_us = self.player.playback.elapsed_us();
        self.is_in_beat_clip() && self.beat_transition().is_some_and(|it| elapsed_us + 1 >= it.real_us())
    }

    /// Keeps the last beat on the screen, or starts again if the clip loops.
    pub(crate) fn on_beats_end(&mut self) {
        let is_looping = self.is_clip_looping();
        self.seek_beats(if is_looping { 0 } else { u64::MAX }, is_looping);
    }

    /// Brings a clip's caption and scrubber up to date with playback. Returns whether the caption has changed.
    pub(crate) fn follow_beat_clip(&mut self) -> bool {
        let Some(shown) = &mut self.beat_clip else { return false };
        let told = self.player.playback.told_beats();
        match told {
            Some(_) => {
                shown.at_us = self.player.playback.elapsed_us();
                self.selection.lesson_nodes.clone_from(&self.run.read().focus().highlighted_nodes);
            }
            None if shown.told.is_some() => {
                self.run.handle.write(|session| session.set_focus(Focus::default()));
                self.selection.lesson_nodes.clear();
            }
            None => {}
        }
        let has_changed = shown.told != told;
        shown.told = told;
        has_changed
    }
}
