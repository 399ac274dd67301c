//! Plays the opening scenario for a link that names a lab but no run.
//!
//! The address bar keeps that link until the user pauses or changes something, so that a reload and the browser's
//! Back button also lead to a running lab.

use faultscope_catalogue::places::{PLAY_PREFIX, Place};
use faultscope_framework::run::opening;

use super::SharedState;
use super::embed::Clip;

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
            self.opening = Some((Place::Lessons, self.run.read().spec_without_cursor()));
        }
    }

    /// Returns the place's short link while its first run plays untouched, and `None` from then on.
    pub(crate) fn opening_link(&mut self) -> Option<String> {
        let session = self.run.read();
        let is_untouched = self.opening.as_ref().is_some_and(|(place, opening)| {
            // The start of *Play* is quiet, so its cursor matters only in the drawer.
            let is_as_opened =
                if *place == Place::Play { !self.is_inspecting() } else { self.player.is_continuous() };
            is_as_opened
                && *opening == session.spec_without_cursor()
                && session.panels().is_empty()
                && session.comparison().is_none()
        });
        self.opening.take_if(|_| !is_untouched);
        let (place, _) = self.opening.as_ref()?;
        Some([if *place == Place::Play { PLAY_PREFIX } else { "" }, session.lab().id].concat())
    }
}
