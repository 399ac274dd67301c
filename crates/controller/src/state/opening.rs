//! Plays the opening scenario for a link that names a lab but no run.
//!
//! The address bar keeps that link until the user pauses, changes something or may be about to copy it, so that a reload and the
//! browser's Back button also lead to a running lab.
//!
//! The *opening* is the run that a lab shows first. A *place* is a section of a lab, such as *Lessons* or *Play*, and each has a
//! short link. The *drawer* is the area of details that *Inspect* opens.

use faultscope_catalogue::places::{PLAY_PREFIX, Place};
use faultscope_framework::run::opening;
use faultscope_framework::run::perspective::Perspective;
use faultscope_framework::run::view::View;
use faultscope_sim::RunSpec;

use super::SharedState;
use super::embed::Clip;
use super::linked_view::PICKED;

impl SharedState {
    /// Skips the scenario's warm-up and, unless the user prefers reduced motion, starts playback. An embed plays
    /// only when its host asks it to.
    pub(crate) fn start_opening(&mut self) {
        if !self.environment.is_lab_link {
            return;
        }
        self.run.handle.write(opening::seek_start);
        if let Some(clip) = &mut self.clip {
            *clip = Clip::new(&self.run.read());
        } else if !self.environment.prefers_reduced_motion && !self.environment.is_play_link {
            self.play();
            self.opening = Some((Place::Lessons, self.run.read().spec_at_cursor()));
        }
    }

    /// Makes the link hold the moment of whatever is playing, because the user may be about to copy the address.
    pub(crate) fn link_present_moment(&mut self) {
        self.lesson.links_playing_step = true;
        let step = Some(self.run.read().step());
        if self.opening.take_if(|(_, opening)| opening.cursor != step).is_some() {
            self.run.is_edited = true;
        }
    }

    /// Returns the place's short link while its first run plays untouched, and `None` from then on.
    pub(crate) fn opening_link(&mut self, view: &View) -> Option<String> {
        let session = self.run.read();
        let (place, opening) = self.opening.as_ref()?;
        let is_play = *place == Place::Play;
        // The start of *Play* is quiet, so its cursor matters only in the drawer, or once the user has paused it.
        let opens_paused = self.environment.prefers_reduced_motion && opening.cursor == Some(session.step());
        let is_paused = !self.player.is_continuous() && !self.player.is_idle && !opens_paused;
        let is_as_opened =
            if is_play { !self.is_inspecting() && !is_paused } else { self.player.is_continuous() };
        let is_untouched = is_as_opened
            && RunSpec { cursor: None, ..opening.clone() } == session.spec_without_cursor()
            && !view.has(PICKED)
            && session.panels().is_empty()
            && session.perspective() == Perspective::default()
            && session.comparison().is_none();
        if !is_untouched {
            self.opening = None;
            return None;
        }
        let prefix = if is_play { PLAY_PREFIX } else { "" };
        Some(format!("{prefix}{}", session.lab().id))
    }
}
